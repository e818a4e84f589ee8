/** Reads decision records from files in memory. */

import { type ReadOptions, readRecords } from '../../core/documents/records/read-records';
import type { RecordCollection } from '../../core/documents/records/record';

/** A record without a date, which therefore comes from its first commit. */
export const adr = (title: string, status = 'Accepted', decision = 'We switch in May.'): string =>
  `# ${title}\n\n## Status\n\n${status}\n\n## Context\n\nIt is slow.\n\n## Decision\n\n${decision}\n`;

export const readFiles = (
  files: Readonly<Record<string, string | Buffer>>,
  options?: ReadOptions,
): Promise<RecordCollection> =>
  readRecords(
    {
      paths: Object.keys(files),
      read: (paths) => Promise.resolve(new Map(paths.map((path) => [path, () => Buffer.from(files[path] ?? '')]))),
      findOrigins: (paths) =>
        Promise.resolve(new Map(paths.map((path) => [path, { day: '2020-01-02', author: 'Kim' }]))),
    },
    options,
  );
