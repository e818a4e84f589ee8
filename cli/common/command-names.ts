/** Chooses how a suggested command names an entry, so that it works when it is pasted. */

import type { ProgramIo } from '../../core/base/program-io';
import type { Catalog } from '../../core/client/catalog/catalog';
import type { EntryKind } from '../../core/model/entry/entry-kind';
import { formatKindAndName, type NameFields } from '../../core/model/entry/entry-name';
import { type EntryView, getEntryNumber, getNewestSequence, getShortName } from '../../core/reading/view/entry-view';

/** Returns a record's label, if that opens this record here. */
export async function findUsableLabel(catalog: Catalog, entry: EntryView): Promise<string | undefined> {
  if (entry.label === undefined || entry.superseded_by !== undefined) return undefined;
  return (await catalog.getShortId(entry)) === getShortName(entry, catalog.project) ? entry.label : undefined;
}

/** Names an entry and its project in a heading. A label alone would be taken for one of the reader's own ADRs. */
export function formatHeadingName(kind: EntryKind, fields: NameFields, origin: string, project: string): string {
  if (fields.label !== undefined && origin !== project) return `${origin}/${fields.label}`;
  return `${formatKindAndName(kind, fields)} from ${origin}`;
}

/** Returns a record's name, if that opens this record here. Anything else goes by its number, or else its ID. */
export async function findCommandName(catalog: Catalog, entry: EntryView): Promise<string> {
  if ((await findUsableLabel(catalog, entry)) !== undefined) return getShortName(entry, catalog.project);
  return String(getEntryNumber(entry) ?? entry.id);
}

/**
 * Names all of a project's decisions with one query, which is faster than {@link findCommandName} for more than a few.
 * @returns the names by the sequence number of each decision's newest version
 */
export async function loadCommandNames(catalog: Catalog, project: string) {
  const { entries } = await catalog.list({ project, types: ['decision'], includesOlder: true });
  const shortIds = await catalog.listShortIds(entries);
  // A shell takes `#12` for a comment.
  const names = shortIds.map((shortId) => shortId.replace(/^#/, ''));
  return new Map(entries.map((entry, index) => [getNewestSequence(entry), names[index]]));
}

/** Makes the names of the entries' replacements safe to type. Piped rows stay as they are, because scripts may match them. */
export async function withPrintableLabels<E extends EntryView>(
  entries: readonly E[],
  catalog: Catalog,
  io: ProgramIo,
): Promise<readonly E[]> {
  if (!io.stdoutIsTty) return entries;
  return Promise.all(entries.map((entry) => catalog.withUsableLabels(entry)));
}
