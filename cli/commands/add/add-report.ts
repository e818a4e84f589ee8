/** What `ctx add` prints about a new entry, as text and as JSON. */

import path from 'node:path';
import type { ProgramIo } from '../../../core/base/program-io';
import type { Catalog } from '../../../core/client/catalog/catalog';
import type { AddedItem, ChangeResult } from '../../../core/client/operations/change';
import type { EntryType } from '../../../core/model/entry/entry';
import { getDeclaredStage } from '../../../core/model/entry/status';
import { toTitleLine } from '../../../core/model/entry/untrusted-text';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { formatJsonOutput, sanitizeLine, sanitizeTitle } from '../../common/output';
import { reportSuperseded } from '../common/share-report';

/**
 * Says where the entry was written.
 * @param willShare if so, a person is about to be told the entry's number, and needs no ID
 */
export async function formatAddition(
  type: EntryType,
  addition: AddedItem,
  willShare: boolean,
  catalog: Catalog,
  io: ProgramIo,
): Promise<string> {
  const title = sanitizeTitle(addition.entry.title);
  const file = path.relative(io.cwd, addition.file);
  if (addition.record !== undefined) {
    const { label } = addition.record;
    const showsLabel = label !== undefined && (!io.stdoutIsTty || (await catalog.isUsableLabel(label, addition.id)));
    const place = sanitizeLine(`${showsLabel ? label : type} in ${file}`);
    return `Added ${place}: ${title}\n`;
  }
  const location = sanitizeLine(`${file}:${addition.line}`);
  const name = io.stdoutIsTty && willShare ? title : `${title} (${addition.id})`;
  return addition.added ? `Added ${type} to ${location}: ${name}\n` : `Already in ${location}: ${name}\n`;
}

/** Prints the notes, and what else changed. Outside a terminal, that is only if the new entry is an ADR, or replaces one. */
export function reportRecordChanges({ record, notes = [] }: AddedItem, result: ChangeResult, io: ProgramIo): void {
  const recordEdits = result.steps.filter((step) => step.edit?.kind === 'record');
  const steps = record === undefined && !io.stderrIsTty ? recordEdits : result.steps;
  reportSuperseded({ steps }, io);
  for (const note of notes) io.stderr(`${sanitizeLine(note)}\n`);
}

function formatSimilarEntry(entry: EntryView, shortId: string | undefined): string {
  const name = shortId ?? entry.label ?? entry.name ?? entry.id;
  const project = entry.origin ?? 'this project';
  return `  ${name}  ${project}  ${toTitleLine(entry.title)}\n`;
}

const canBeRetiredHere = (entry: EntryView): boolean =>
  entry.source !== 'hub' && getDeclaredStage(entry) !== 'obsolete';

/** @param shortIds empty outside a terminal, because scripts may look for the ID */
export function formatSimilarEntries(entries: readonly EntryView[], shortIds: readonly string[]): string {
  if (entries.length === 0) return '';
  const rows = entries.map((entry, index) => formatSimilarEntry(entry, shortIds[index])).join('');
  const list = `Similar entries (${entries.length}):\n${rows}`;
  if (!entries.some(canBeRetiredHere)) return list;
  return `${list}If the new entry replaces one of these: ctx retire <id> --by <new id>\n`;
}

const similarEntryToJson = ({ id, type, title, origin }: EntryView): object => ({
  id,
  type,
  title,
  origin: origin ?? null,
});

/** @param share the outcome of sharing, if that was tried. Fields that are undefined are left out. */
export function formatAdditionJson(
  type: EntryType,
  addition: AddedItem,
  similarEntries: readonly EntryView[],
  share: object | undefined,
): string {
  return formatJsonOutput('added', {
    id: addition.id,
    type,
    title: sanitizeTitle(addition.entry.title),
    file: addition.file,
    line: addition.line,
    added: addition.added,
    label: addition.record?.label,
    path: addition.record?.path,
    like: similarEntries.map(similarEntryToJson),
    share,
  });
}
