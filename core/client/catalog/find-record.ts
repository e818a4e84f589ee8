/** Finds a decision record by what its team calls it, or by its path. */
import path from 'node:path';
import { HubError } from '../../base/errors';
import { escapeLine } from '../../entry/untrusted-text';
import { selectReferencedRecords } from '../../machine/cache-db/record-queries';
import { toRelativePath } from '../../machine/files/relative-path';
import { createEntryTest } from '../../view/entry-query';
import type { EntryView } from '../../view/entry-view';
import {
  keepNearest,
  isReferenced,
  keepBest,
  parseRecordReferences,
  keepMeant,
  type RecordReference,
} from '../../view/record-reference';
import type { CatalogSource } from './catalog-source';

const MAX_LISTED_CANDIDATES = 10;

/** Where a project has records of its own, a name without a project never means another project's. */
function loadCandidates(source: CatalogSource, reference: RecordReference): Promise<EntryView[]> {
  const { project } = source.options;
  return source.read({ project: reference.project }, ({ sql, view, localEntries, describeLocal, describeReceived }) => {
    const ownEntries = project === (reference.project ?? project) ? localEntries : [];
    const matches = ownEntries.filter((entry) => isReferenced(entry, reference));
    if (matches.length > 0 || sql === undefined || !view.types.includes('decision')) return describeLocal(matches);
    const origin = ownEntries.some(({ label }) => label !== undefined) ? project : reference.project;
    const localSequences = new Set(view.localSequences);
    const rows = selectReferencedRecords(sql, { ...reference, project: origin });
    const entries = describeReceived(rows.filter(({ entry }) => !localSequences.has(entry.sequence)));
    return entries.filter(createEntryTest({}, project));
  });
}

function createAmbiguityError(text: string, candidates: readonly EntryView[], project: string): HubError {
  const getPrefix = ({ origin = project, isRecord }: EntryView): string =>
    origin === project || isRecord === true ? '' : `${origin}/`;
  const [labels, paths] = (['label', 'path'] as const).map((field) =>
    candidates.flatMap((entry) => (entry[field] === undefined ? [] : getPrefix(entry) + entry[field])),
  );
  const names =
    [labels, paths].find((list) => new Set(list).size === candidates.length) ??
    candidates.map(({ id, name = id }) => name);
  const list = [...names.slice(0, MAX_LISTED_CANDIDATES), ...(names.length > MAX_LISTED_CANDIDATES ? ['…'] : [])];
  const problem = `"${text.trim()}" is ambiguous: ${names.length} records match it.`;
  return new HubError('usage', escapeLine(`${problem} Use one of these: ${list.join(', ')}`));
}

/** @throws HubError `usage` if several records match, and none is nearer to the user's folder than the others */
export async function findRecord(source: CatalogSource, text: string): Promise<EntryView | undefined> {
  const { paths, project, cwd } = source.options;
  const references = parseRecordReferences(text);
  const [{ path: typedPath } = {}] = references;
  const toProjectPath = (file: string): string => toRelativePath(paths.root, path.resolve(cwd ?? paths.root, file));
  const here = `${toProjectPath('.')}/`;
  const isOwn = ({ origin = project, isRecord }: EntryView): boolean => origin === project || isRecord === true;
  const readings: RecordReference[] =
    typedPath === undefined ? references : [{ path: toProjectPath(typedPath) }, ...references];
  for (const reference of readings) {
    const matches = keepMeant(keepBest(await loadCandidates(source, reference), isOwn), reference);
    const candidates = matches.every(isOwn) ? keepNearest(matches, here) : matches;
    if (candidates.length > 1) throw createAmbiguityError(text, candidates, project);
    if (candidates.length === 1) return candidates[0];
  }
  return undefined;
}
