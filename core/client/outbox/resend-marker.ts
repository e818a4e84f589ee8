/**
 * A marker file that exists while the outbox has previously shared entries, such as after a hub restore. The hub may
 * have a newer version of any of these entries. While the marker exists, the sender therefore checks the hub for newer
 * versions of every queued entry, including entries that don't supersede an earlier version.
 */

import fs from 'node:fs';
import path from 'node:path';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { type HubFolder, createHubFolder } from '../state/hub-folder';

const getMarkerPath = ({ dir }: HubFolder): string => path.join(dir, '.back-fill');

export const isResending = (folder: HubFolder): boolean => fs.existsSync(getMarkerPath(folder));

export async function startResend(folder: HubFolder): Promise<void> {
  await createHubFolder(folder);
  await writeFileAtomic(getMarkerPath(folder), '', { mode: PRIVATE_FILE_MODE });
}

export function endResend(folder: HubFolder): void {
  withFileErrors('write', getMarkerPath(folder), () => fs.rmSync(getMarkerPath(folder), { force: true }));
}
