/** Reads from `git log --raw` which blobs each commit has replaced. */

import { PLAIN_LOG } from './query';
import { splitNul } from './stream';

/** The command whose output {@link parseRawLog} reads. */
export const RAW_LOG: readonly string[] = [...PLAIN_LOG, '--format=%H', '--raw', '-z', '--no-abbrev', '--no-renames'];

/** On the side where the file doesn't exist, its blob and its mode are all zeros. */
export interface RawChange {
  readonly commit: string;
  readonly path: string;
  readonly oldBlob: string;
  readonly newBlob: string;
  readonly newMode: string;
}

export function parseRawLog(output: string): RawChange[] {
  const changes: RawChange[] = [];
  const fields = splitNul(output).values();
  let commit = '';
  for (const field of fields) {
    const [, newMode, oldBlob = '', newBlob = ''] = /^\s*:\d+ (\d+) (\w+) (\w+) [A-Z]$/.exec(field) ?? [];
    if (newMode === undefined) commit = field.trim();
    else changes.push({ commit, path: fields.next().value ?? '', oldBlob, newBlob, newMode });
  }
  return changes;
}
