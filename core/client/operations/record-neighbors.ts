/**
 * Reads what a new ADR (a "record") takes its style from: the folder's template, and its "neighbors", which are the
 * latest ADRs beside it.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { convertToMarkdown } from '../../documents/records/formats/markup-to-markdown';
import type { RecordCollection } from '../../documents/records/record';
import { getSerial, type NamedRecord } from '../../documents/records/series';
import { getStem, parseName } from '../../documents/records/writing/file-name';
import { outlineRecord } from '../../documents/records/writing/outline';
import type { Neighbor } from '../../documents/records/writing/style';
import { withFileErrors } from '../../machine/files/file-errors';
import { listDirectory } from '../../machine/files/regular-file';
import { findRepositoryRoot } from '../../machine/git/repository';
import { findConflictMarkerLine } from '../../model/context-files/conflict-markers';
import { toLf } from '../../model/context-files/fields';
import { splitRecordPath } from '../records/numbering';
import { formatPath, isMarkdown, readRecordText } from './record-files';

const { posix } = path;
/** Only the latest records are read, because older ones may follow a style that the team has left. */
const MAX_NEIGHBORS = 30;

/**
 * Reads a record's outline. One in another format is converted to Markdown, so that the new record gets the same
 * sections.
 */
function readNeighbor(root: string, record: NamedRecord): Neighbor {
  const [, name] = splitRecordPath(record.path);
  const text = readRecordText(root, record.path);
  const serial = getSerial(record);
  return {
    ...outlineRecord(isMarkdown(name) ? text : convertToMarkdown(name, toLf(text)).markdown),
    digits: parseName(name).digits ?? (Number.isNaN(serial) ? undefined : String(serial)),
    stem: getStem(name),
  };
}

export function readNeighbors(root: string, records: readonly NamedRecord[]): Neighbor[] {
  const neighbors: Neighbor[] = [];
  for (const record of records.slice(0, MAX_NEIGHBORS)) {
    try {
      neighbors.push(readNeighbor(root, record));
    } catch (error) {
      // An unreadable record is left out, because the others show the style too.
      if (!(error instanceof HubError)) throw error;
    }
  }
  return neighbors;
}

/** Matches names such as `template.md`, `0000-template.md` and `adr-template-minimal.md`. */
const TEMPLATE_NAME =
  /^(?:[\d._ -]|m?adr|rfc|decision|record|[xnymd])*(?:template|vorlage)(?:[._ -]|adr|full|minimal|short|long)*\.(?:mdx?|markdown)$/i;

/**
 * Reads a template, which may be a symbolic link, because packages often share one. The link must stay in the
 * repository, or it could copy a private file into a record.
 */
function readLinkedText(root: string, file: string): string {
  const resolve = (place: string): string => withFileErrors('read', place, () => fs.realpathSync(place));
  const repository = resolve(findRepositoryRoot(root) ?? root);
  const target = path.relative(repository, resolve(path.join(root, file)));
  const parts = target.split(path.sep);
  if (parts[0] !== '..' && !path.isAbsolute(target) && isMarkdown(target))
    return readRecordText(repository, parts.join('/'));
  throw new HubError(
    'cannot_create',
    `The template ${formatPath(file)} is a symbolic link that doesn't lead to a Markdown file in this repository.`,
    { advice: 'Replace it with a copy.' },
  );
}

/**
 * Reads the template for a new record. It looks in the folder's `templates` subfolder, the folder itself and `home`.
 * Last come the parent folder and the project's root, where the name must also mention ADRs or RFCs.
 * @param home the folder of the series, whose template also serves its subfolders
 * @throws HubError if there is one, but it can't be used
 */
export function readTemplate(root: string, folder: string, home = folder): string | undefined {
  const list = (dir: string, pattern = TEMPLATE_NAME): string[] =>
    listDirectory(path.join(root, dir))
      .filter((name) => pattern.test(name))
      .sort((a, b) => a.length - b.length)
      .map((name) => posix.join(dir, name));
  // For a folder such as `rfcs` or `text`, a template further up is named like `0000-template.md`.
  const seriesName = /rfc|^text$/i.test(folder) ? /rfc|0000/i : /adr|decision/i;
  const [file] = [
    ...list(folder, /^[._]?templates?$/).flatMap((dir) => [...list(dir), ...list(dir, /^(?:adr|decision)\.md$/)]),
    ...list(folder),
    ...list(home),
    ...[posix.dirname(folder), '.'].flatMap((dir) => list(dir)).filter((name) => seriesName.test(posix.basename(name))),
  ];
  if (file === undefined) return undefined;

  const text = readLinkedText(root, file);
  if (outlineRecord(text).sections.length > 0 && findConflictMarkerLine(text) === undefined) return text;
  throw new HubError('bad_data', `The template ${formatPath(file)} has no section headings, or has a merge conflict.`, {
    advice: 'Fix it, or delete it to follow the other ADRs.',
  });
}

/** Finds a template that is named like the records that will follow it, such as `adr_0000.md`. */
export const findTemplateZero = ({ skipped }: RecordCollection, folder: string): NamedRecord | undefined =>
  skipped.find(({ path: file, isTemplate }) => {
    const [parent, name] = splitRecordPath(file);
    return isTemplate === true && parent === folder && isMarkdown(name) && Number(parseName(name).digits) === 0;
  });
