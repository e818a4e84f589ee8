/**
 * Keeps a person's new version from bringing back a withheld version of the same entry. The sender may not know of it: an
 * author isn't told of a hide, and a stale clone may have erased text only from Git. What a repository sends passes the
 * gate instead (`hub/withholding/gate.ts`), which is stricter, but lets an operator release it.
 */

import { HubError } from '../../core/base/errors';
import { sha256 } from '../../core/machine/files/sha256';
import { entryKey, isEntryId, type PublishedEntry } from '../../core/model/entry/entry';
import { isBookkeepingField } from '../../core/model/fields/field-table';
import { readLabelKey } from '../../core/model/fields/labels';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { encodeJsonString, hashContent } from '../../core/model/protocol/log-line';
import { type LogLine, parseLineTail, parseStoredEntry } from '../store/log-reader';
import { reduceLine } from '../withholding/comparable-lines';
import type { HubContext } from './hub-context';

type Hub = Pick<HubContext, 'engine' | 'hiddenEntries'>;

/** Each takes a lookup. */
const MAX_EARLIER_VERSIONS = 100;

/** Lists the stored versions before an entry, newest first. Those in its own batch aren't stored yet. */
async function listEarlierVersions(
  { engine }: Hub,
  origin: string,
  entry: PublishedEntry,
  batch: ReadonlyMap<string, PublishedEntry>,
): Promise<LogLine[]> {
  const lines: LogLine[] = [];
  let id = entry.supersedes;
  for (let count = 0; id !== undefined && isEntryId(id) && count < MAX_EARLIER_VERSIONS; count++) {
    const line = await engine.find({ origin, id });
    if (line !== undefined) lines.push(line);
    id = line === undefined ? batch.get(id)?.supersedes : parseLineTail(line).supersedes;
  }
  return lines;
}

/** Lists the lines that its author wrote. A status, a date or a ticked box changes without anyone reading the rest. */
function listOwnLines(content: string): string[] {
  const record = parseRecordContent(content);
  const status = reduceLine(record?.fields.get('Status') ?? '');
  return (record === undefined ? content : `${record.title}\n${record.document}`)
    .split('\n')
    .filter((line) => !isBookkeepingField(readLabelKey(line)))
    .map(reduceLine)
    .filter((line) => line !== '' && line !== status);
}

function hasAllInOrder(text: string, lines: readonly string[]): boolean {
  let offset = 0;
  for (const line of lines) {
    const start = text.indexOf(line, offset);
    if (start === -1) return false;
    offset = start + line.length;
  }
  return true;
}

/** Finds a hidden version from which a text has removed nothing that readers lack. Any other text is a correction. */
function findUncorrected(
  content: string,
  hidden: readonly LogLine[],
  readable: readonly LogLine[],
): LogLine | undefined {
  const readLines = (version: LogLine): string[] => listOwnLines(parseStoredEntry(version).content);
  const readableLines = new Set(readable.flatMap(readLines));
  const text = listOwnLines(content).join('');
  return hidden.find((version) => {
    const hiddenLines = readLines(version).filter((line) => !readableLines.has(line));
    return hiddenLines.length > 0 && hasAllInOrder(text, hiddenLines);
  });
}

function findRepeat(
  { hiddenEntries }: Hub,
  { content }: PublishedEntry,
  versions: readonly LogLine[],
): HubError | undefined {
  const id = versions.at(-1)?.id ?? '';
  const readable = versions.filter((version) => !hiddenEntries.keys.has(entryKey(version)));
  const erased = versions.filter((version) => hiddenEntries.isRedacted(version));
  const hidden = versions.filter((version) => !readable.includes(version) && !erased.includes(version));

  const hash = hashContent(sha256, encodeJsonString(content));
  if (erased.some((version) => parseLineTail(version).content_sha256 === hash))
    return new HubError('invalid', `This text of entry ${id} was retracted. Correct it, then share it again.`);
  if (hidden.length === 0 || findUncorrected(content, hidden, readable) === undefined) return undefined;
  const advice = 'Correct the text and share it again, or ask the operator to unhide it.';
  return new HubError('invalid', `An operator has hidden entry ${id}, and this version repeats its text. ${advice}`);
}

/** Returns the rejections of the new versions that have an erased version's exact text, or all of a hidden one's. */
export async function findRepeatedVersions(
  hub: Hub,
  origin: string,
  entries: readonly PublishedEntry[],
): Promise<ReadonlyMap<PublishedEntry, HubError>> {
  const { engine, hiddenEntries } = hub;
  const rejections = new Map<PublishedEntry, HubError>();
  if (!hiddenEntries.hasWithheld(origin)) return rejections;

  const batch = new Map(entries.map((entry) => [entry.id, entry]));
  for (const entry of entries) {
    const name = { origin, id: entry.id };
    if (entry.supersedes === undefined || !isEntryId(entry.id) || hiddenEntries.isWithheld(name)) continue;
    const rejection = findRepeat(hub, entry, await listEarlierVersions(hub, origin, entry, batch));
    // A client resends the versions that the hub already has after a restore.
    if (rejection !== undefined && (await engine.find(name)) === undefined) rejections.set(entry, rejection);
  }
  return rejections;
}
