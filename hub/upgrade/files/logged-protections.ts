/**
 * Up to 0.13.0, a hub had no `protections.json`. A background start saved its protections in `hub.start.json`, and from
 * 0.6.0 on, every start wrote their names to the audit log.
 */

import { findLastStart } from '../../../core/machine/local-hub/hub-history';
import {
  isProtection,
  type Protections,
  readSavedStartOrCopy,
  type SavedStart,
} from '../../../core/machine/local-hub/saved-start';
import type { Disk } from '../../data-dir/disk';
import { readProtectionsFile } from '../../data-dir/protections-file';

/** These have no value, so their names are enough to keep them. */
const SWITCHES: readonly string[] = ['--approve-registrations', '--sso-allow-everyone', '--sso-required'];

async function readLoggedProtections(dataDir: string): Promise<Protections | undefined> {
  const saved = await readSavedStartOrCopy(dataDir);
  if (saved !== undefined) {
    const { options, not_saved } = saved.start;
    const protections = Object.entries(options).filter(([flag]) => isProtection(flag));
    return {
      options: Object.fromEntries(protections),
      not_saved: not_saved.filter(isProtection),
      isCopy: saved.isCopy,
    };
  }

  const flags = (await findLastStart(dataDir))?.protections?.split(' ').filter(isProtection);
  if (flags === undefined) return undefined;
  const options: SavedStart['options'] = {};
  for (const flag of SWITCHES) if (flags.includes(flag)) options[flag] = true;
  return { options, not_saved: flags.filter((flag) => !(flag in options)), isCopy: false };
}

/** @returns the protections of the last start, or undefined if nothing records them */
export const readProtections = async (disk: Disk, dataDir: string): Promise<Protections | undefined> =>
  (await readProtectionsFile(disk, dataDir)) ?? readLoggedProtections(dataDir);
