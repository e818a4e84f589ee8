/** Names this machine. */

import os from 'node:os';
import { isProjectName, sanitizeName } from '../model/entry/entry';

/** Returns the name that distinguishes this machine from the user's other machines. */
export function getMachineName(): string {
  const name = sanitizeName(os.hostname().split('.')[0] ?? '', 60);
  return isProjectName(name) ? name : 'machine';
}
