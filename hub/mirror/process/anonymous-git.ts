/**
 * Builds an environment in which Git has none of the hub user's credentials. A fetch that succeeds in it proves that
 * the repository is public.
 */

import os from 'node:os';
import type { Env } from '../../../core/machine/files/platform';
import { addGitSettings } from '../../../core/machine/git/token-settings';

/** How to reach a server, and what to trust. Many other settings can sign in, such as `insteadOf` and `cookieFile`. */
const KEPT_SETTING = new RegExp(
  `^(?:${[
    'http\\.(?:.+\\.)?(?:proxy\\w*|curloptresolve|version)',
    'http\\.(?:.+\\.)?(?:ssl(?:cainfo|capath|verify|backend|version|cipherlist)|schannel\\w+|pinnedpubkey)',
    'safe\\.directory|core\\.longpaths|protocol\\..+|(?:fetch|transfer)\\.fsck.+',
  ].join('|')})$`,
);
const PERSONAL_VARIABLE = /^(?:HOME|XDG_CONFIG_HOME|GIT_CONFIG_\w+|GIT_SSL_(?:CERT|KEY)\w*)$/i;

/**
 * @param userSettings the output of `git config --list --null`
 * @param home a folder without files. Git has no option to ignore `~/.netrc`.
 */
export function createAnonymousEnv(userSettings: string, home: string): Env {
  const userHome = process.env['HOME'] ?? os.homedir();
  const settings: [key: string, value: string][] = [];
  for (const setting of userSettings.split('\0')) {
    const [key = '', value = 'true'] = setting.split('\n');
    if (KEPT_SETTING.test(key)) settings.push([key, value.replace(/^~(?=\/)/, () => userHome)]);
  }

  const variables = Object.entries(process.env).filter(([name]) => !PERSONAL_VARIABLE.test(name));
  const env = { ...Object.fromEntries(variables), HOME: home, GIT_CONFIG_NOSYSTEM: '1' };
  // By default, Git tries the user's Kerberos ticket.
  return addGitSettings(env, [...settings, ['http.emptyAuth', 'false']]);
}
