/** Finds a decision record by what its team calls it, or by its path. */

import { HubError } from '../../base/errors';
import { formatLabel } from '../../documents/records/number';
import { escapeLine } from '../../model/entry/untrusted-text';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { type EntryView, isInCheckout } from '../../reading/view/entry-view';
import {
  keepNearest,
  keepBest,
  parseRecordReferences,
  keepMeant,
  type RecordReference,
} from '../../reading/view/record-reference';
import type { EntrySource } from './entry-source';

const MAX_LISTED_CANDIDATES = 10;

function createAmbiguityError(text: string, candidates: readonly EntryView[], project: string): HubError {
  const getPrefix = ({ origin = project, isRecord }: EntryView): string =>
    origin === project || isRecord === true ? '' : `${origin}/`;
  const listNames = (field: 'label' | 'path'): string[] =>
    candidates.filter((entry) => entry[field] !== undefined).map((entry) => `${getPrefix(entry)}${entry[field]}`);
  // Use the first kind of name that tells all candidates apart.
  const names =
    [listNames('label'), listNames('path')].find((list) => new Set(list).size === candidates.length) ??
    candidates.map(({ id, name = id }) => name);

  const list = names.slice(0, MAX_LISTED_CANDIDATES);
  if (names.length > MAX_LISTED_CANDIDATES) list.push('…');

  const problem = `"${text.trim()}" is ambiguous: ${names.length} ADRs match it.`;
  return new HubError('usage', escapeLine(`${problem} Use one of these: ${list.join(', ')}`));
}

/**
 * Lists the records of other branches that have the label of this checkout's draft. Until one of them is merged and
 * renumbered, a teammate who says "ADR-2" may mean either.
 */
async function listRivals(source: EntrySource, record: EntryView, reference: RecordReference): Promise<EntryView[]> {
  if (reference.number === undefined || record.draft === undefined || !isInCheckout(record)) return [];
  const { project, loadRecordsElsewhere } = source.checkout ?? {};
  const others = (await loadRecordsElsewhere?.({ ...reference, project })) ?? [];
  return others.filter(({ label, content }) => label === record.label && !isRemoval(content));
}

/** Lists other projects' records that have the very name, if this one only fits it, as `RFC-27` fits "ADR-27". */
async function listExactMatches(
  source: EntrySource,
  record: EntryView,
  reference: RecordReference,
): Promise<EntryView[]> {
  const name = reference.number && formatLabel(reference.number);
  if (name === undefined || reference.project !== undefined || record.label === name) return [];
  const others = (await source.checkout?.loadRecordsElsewhere(reference)) ?? [];
  return others.filter(({ label, origin }) => label === name && origin !== source.checkout?.project);
}

/**
 * Tries each way to read the text as a label or a path. The project's own records win over others, and among those, the
 * ones nearest to the user's folder.
 * @throws HubError `usage` if several records match, and none is nearer to the user's folder than the others
 */
export async function findRecord(
  source: EntrySource,
  text: string,
  { willWrite }: { readonly willWrite: boolean },
): Promise<EntryView | undefined> {
  const { project = '', toProjectPath = (file: string) => file } = source.checkout ?? {};
  const references = parseRecordReferences(text);
  const typedPath = references[0]?.path;
  const here = `${toProjectPath('.')}/`;
  const isLocal = ({ origin = project, isRecord }: EntryView): boolean => origin === project || isRecord === true;
  const readings: RecordReference[] =
    typedPath === undefined || source.checkout === undefined
      ? references
      : [{ path: toProjectPath(typedPath) }, ...references];
  for (const reference of readings) {
    const matches = keepMeant(keepBest(await source.loadRecords(reference), isLocal), reference);
    const candidates = matches.every(isLocal) ? keepNearest(matches, here) : matches;
    if (candidates.length > 1) throw createAmbiguityError(text, candidates, project);
    const [record] = candidates;
    if (record === undefined) continue;

    const exactMatches = willWrite ? await listExactMatches(source, record, reference) : [];
    if (exactMatches.length > 0) throw createAmbiguityError(text, [record, ...exactMatches], project);

    const namesakes = [record, ...(willWrite ? await listRivals(source, record, reference) : [])];
    const hasRival = keepNearest(namesakes, here).some((nearest) => nearest !== record);
    if (hasRival) throw createAmbiguityError(text, namesakes, project);
    return record;
  }
  return undefined;
}
