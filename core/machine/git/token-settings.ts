/** Gives Git a token through its environment, so that the token is in no argument and no file. */

import type { Env } from '../files/platform';

type GitSetting = readonly [key: string, value: string];

interface GitServer {
  readonly serverUrl: string;
  /** The user name that Git sends with a token. */
  readonly gitUser: string;
}

/** Adds Git settings to an environment, after any that it already has. */
export function addGitSettings(env: Env, settings: readonly GitSetting[]): Env {
  const existingCount = Number(env['GIT_CONFIG_COUNT'] ?? 0);
  const variables = settings.flatMap(([key, value], index): GitSetting[] => [
    [`GIT_CONFIG_KEY_${existingCount + index}`, key],
    [`GIT_CONFIG_VALUE_${existingCount + index}`, value],
  ]);
  return { ...env, ...Object.fromEntries(variables), GIT_CONFIG_COUNT: String(existingCount + settings.length) };
}

export const encodeGitLogin = (gitUser: string, token: string): string =>
  Buffer.from(`${gitUser}:${token}`).toString('base64');

/** Returns the settings that send a token to the host's server, and to no other server. */
export function getGitAuthSettings({ gitUser, serverUrl }: GitServer, token: string): GitSetting[] {
  if (token === '') return [];
  const key = `http.${serverUrl}/.extraheader`;
  // The empty value removes the header that a CI job's checkout step may have saved. Two headers would be rejected.
  return [
    [key, ''],
    [key, `Authorization: Basic ${encodeGitLogin(gitUser, token)}`],
  ];
}
