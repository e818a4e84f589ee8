/** Builds the default client name, `<user>@<host>`, using only the allowed characters. */

import os from 'node:os';
import { transliterate } from '../../machine/lookup/typed-names';
import { isClientName, sanitizeName } from '../../model/entry/entry';

const FALLBACK_NAME = 'client';

function readUserName(env: Readonly<Record<string, string | undefined>>): string {
  const accountName = env['USER'] ?? env['USERNAME'];
  if (accountName !== undefined && accountName !== '') return accountName;
  try {
    return os.userInfo().username;
  } catch {
    return FALLBACK_NAME; // In a container, the user ID may have no name.
  }
}

const sanitizePart = (text: string): string => sanitizeName(text, 60);

/** @param gitName Git's `user.name`, which teammates know better than the operating system account */
export function getDefaultClientName(
  env: Readonly<Record<string, string | undefined>>,
  host = os.hostname(),
  gitName = '',
): string {
  const gitUserName = sanitizePart(transliterate(gitName));
  const parts = [
    gitUserName === '' ? sanitizePart(readUserName(env)) : gitUserName,
    sanitizePart(host.split('.')[0] ?? ''),
  ].filter((part) => part !== '');
  const name = parts.join('@');
  return isClientName(name) ? name : FALLBACK_NAME;
}
