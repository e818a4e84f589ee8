/**
 * Carries the project's Git settings over to the temporary repository that fetches a source. That repository is in
 * another folder, so `includeIf` wouldn't select the user's SSH key, credentials or proxy there.
 */

import { onHubError } from '../../base/errors';
import type { FetchContext } from './hub-source';
import { runSourceGit } from './source-git';

interface GitSetting {
  readonly key: string;
  readonly value: string;
}

/** The settings that affect how Git connects, such as `core.sshCommand` and `http.proxy`. */
const CONNECTION_KEY = /^(?:core\.(?:sshcommand|askpass)$|(?:ssh|http|credential|url)\.)/;
/** The settings that are taken from a repository's own configuration. None of them names a program or a secret. */
const REPOSITORY_KEY = /^(?:url\..*\.insteadof|credential\.(?:.*\.)?(?:username|usehttppath))$/;
/** Git adds to these lists, unless an empty value clears them first. */
const LIST_KEY = /\.(?:helper|extraheader)$/;

/** Lists the connection settings in a folder. Settings from the environment apply everywhere, so they are omitted. */
async function listSettings(cwd: string, context: FetchContext): Promise<(GitSetting & { isTrusted: boolean })[]> {
  // Git before 2.26 can't list scopes. The fetch can still work with the user's general settings.
  const output = await runSourceGit({ cwd, args: ['config', '--list', '--show-scope', '--null'] }, context).catch(
    onHubError(() => ''),
  );

  // Each setting is printed as "scope\0key\nvalue\0". A key without a value means true.
  const matches = output.toString().matchAll(/([^\0]*)\0([^\0\n]*)(?:\n([^\0]*))?\0/gy);
  const settings: (GitSetting & { isTrusted: boolean })[] = [];
  for (const [, scope = '', key = '', value = 'true'] of matches) {
    if (scope === 'command' || !CONNECTION_KEY.test(key)) continue;
    const isFromRepository = scope === 'local' || scope === 'worktree';
    settings.push({ key, value, isTrusted: !isFromRepository || REPOSITORY_KEY.test(key) });
  }
  return settings;
}

/** @returns the settings to add to the temporary repository, and the project's settings that ctx doesn't use */
export async function readConnectionSettings(
  temporaryFolder: string,
  context: FetchContext,
): Promise<{ readonly settings: readonly GitSetting[]; readonly ignoredKeys: readonly string[] }> {
  const [projectSettings, generalSettings] = await Promise.all([
    listSettings(context.paths.root, context),
    listSettings(temporaryFolder, context),
  ]);
  const trustedSettings = projectSettings.filter(({ isTrusted }) => isTrusted);
  const ignoredKeys = [...new Set(projectSettings.filter(({ isTrusted }) => !isTrusted).map(({ key }) => key))];
  if (JSON.stringify(trustedSettings) === JSON.stringify(generalSettings)) return { settings: [], ignoredKeys };
  const listResets = generalSettings.filter(({ key }) => LIST_KEY.test(key)).map(({ key }) => ({ key, value: '' }));
  return { settings: [...listResets, ...trustedSettings], ignoredKeys };
}

/** Formats settings as the text of a Git configuration file. */
export function formatGitConfig(settings: readonly GitSetting[]): string {
  const quote = (text: string): string => `"${text.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;
  return settings
    .map(({ key, value }) => {
      const firstDot = key.indexOf('.');
      const lastDot = key.lastIndexOf('.');
      const subsection = firstDot === lastDot ? '' : ` ${quote(key.slice(firstDot + 1, lastDot))}`;
      return `[${key.slice(0, firstDot)}${subsection}]\n\t${key.slice(lastDot + 1)} = ${quote(value)}\n`;
    })
    .join('');
}
