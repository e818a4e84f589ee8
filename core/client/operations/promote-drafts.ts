/**
 * Promotes merged drafts after a sync, which means sending their text again so that it takes effect for readers. Most
 * syncs only compare the stamps of the ledger and of Git's ref files with those of the last check, and find nothing to
 * do.
 */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { getFileStamp } from '../../machine/files/file-watch';
import { readRegularFile } from '../../machine/files/regular-file';
import { listRefFiles } from '../../machine/git/refs-stamp';
import type { ProjectPaths } from '../project/project-directory';
import { readConnection } from '../state/connection-file';
import { ensureHubFolder } from '../state/hub-folder';
import type { MergedDraft } from './change';
import type { CheckoutOptions } from './loaded-project';

/**
 * Call this only when the cache is up to date. A failure is only a notice, and the next sync tries again.
 * @param isForced looks even if neither Git's refs nor the project's shared versions seem to have changed
 */
export async function promoteDrafts(
  paths: ProjectPaths,
  options: CheckoutOptions,
  { isForced = false } = {},
): Promise<readonly MergedDraft[]> {
  const promote = async (): Promise<readonly MergedDraft[]> => {
    const refFiles = listRefFiles(paths.root);
    const connection = refFiles.length === 0 ? undefined : await readConnection(paths, options.env);
    if (connection === undefined || connection.mirrored === true) return [];

    const { dir, ledger } = ensureHubFolder(paths, options.env);
    const stampFile = path.join(dir, '.drafts-checked');
    const stamp = [ledger.file, ...refFiles].map(getFileStamp).join();
    if (!isForced && (await readRegularFile(stampFile))?.bytes.toString() === stamp) return [];

    const { openCheckout } = await import('./checkout');
    const { PERSON_POLICY } = await import('./change');
    const checkout = await openCheckout(paths, options, PERSON_POLICY);
    const { merged, mayRetry } = await checkout.promote();
    // A read-only checkout must stay readable.
    if (!mayRetry) await writeFileAtomic(stampFile, stamp).catch(() => undefined);
    return merged;
  };
  return promote().catch(
    onHubError(({ message }) => {
      options.onNotice?.(`Couldn't check for merged drafts. ${message}`);
      return [];
    }),
  );
}
