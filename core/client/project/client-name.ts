/** Builds the default client name, `<user>@<host>`, using only the allowed characters. */
import os from 'node:os';
import { isClientName, isProjectName, sanitizeName } from '../../entry/entry';

const FALLBACK = 'client';

function userName(env: Readonly<Record<string, string | undefined>>): string {
  const named = env['USER'] ?? env['USERNAME'];
  if (named !== undefined && named !== '') return named;
  try {
    return os.userInfo().username;
  } catch {
    return FALLBACK; // In a container, the user ID may have no name.
  }
}

const plain = (text: string): string => sanitizeName(text, 60);

/** Returns the name that distinguishes this machine from the user's other machines. */
export function machineName(host = os.hostname()): string {
  const name = plain(host.split('.')[0] ?? '');
  return isProjectName(name) ? name : 'machine';
}

export function defaultClientName(env: Readonly<Record<string, string | undefined>>, host = os.hostname()): string {
  const parts = [plain(userName(env)), plain(host.split('.')[0] ?? '')].filter((part) => part !== '');
  const name = parts.join('@');
  return isClientName(name) ? name : FALLBACK;
}
