/** Looks up what a project's erasures have remembered. No I/O. */
import { createHmac } from 'node:crypto';
import { lazy } from '../../core/base/lazy';
import type { ClientTable } from '../state/client-table';
import { HASH_LENGTH, type HashGroup, splitHashes } from '../state/erased-lines';

/** Besides lines, a group remembers the holds of the share job that an operator has released. */
export type Remembered = `${'line' | 'release'} ${string}`;

export const hashWithKey = (key: string, text: Remembered): string =>
  createHmac('sha256', key).update(text).digest('base64url').slice(0, HASH_LENGTH);

export const listHashGroups = ({ erasedLines = [] }: ClientTable, project: string): readonly HashGroup[] =>
  erasedLines.filter((group) => group.project === project);

export class ErasedHashes {
  /** Most passes have no new text to look up. */
  private readonly listSets = lazy(() =>
    this.groups.map((group) => ({ ...group, hashes: new Set(splitHashes(group.hashes)) })),
  );

  constructor(private readonly groups: readonly HashGroup[]) {}

  /** @param isForRule otherwise, any writer could block a merged rule by sharing and retracting a line of it */
  has(text: Remembered, isForRule = false): boolean {
    return this.listSets().some(
      ({ by, key, hashes }) => (by === 'operator' || !isForRule) && hashes.has(hashWithKey(key, text)),
    );
  }
}
