/**
 * A marker file that exists while the outbox holds entries that were shared before, such as after a restore. The hub may
 * have newer versions of any of them, so the sender checks even those that supersede nothing.
 */
import fs from 'node:fs';
import path from 'node:path';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { onFile } from '../../machine/files/file-errors';
import { PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { type HubFolder, makeHubFolder } from '../state/hub-folder';

const markerOf = ({ dir }: HubFolder): string => path.join(dir, '.back-fill');

export const isBackFilling = (folder: HubFolder): boolean => fs.existsSync(markerOf(folder));

export async function startBackFill(folder: HubFolder): Promise<void> {
  await makeHubFolder(folder);
  await writeFileAtomic(markerOf(folder), '', { mode: PRIVATE_FILE_MODE });
}

export function endBackFill(folder: HubFolder): void {
  onFile('write', markerOf(folder), () => fs.rmSync(markerOf(folder), { force: true }));
}
