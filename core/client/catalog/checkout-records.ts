/**
 * Makes each of a checkout's decision records appear once. A record may have a "copy", which `ctx import` has written
 * to `.context`, and a "twin", which is the hub's entry for the same record. The table says which one is shown:
 *
 * | The project is | With a copy | With a twin                                        | With neither |
 * | -------------- | ----------- | -------------------------------------------------- | ------------ |
 * | mirrored       | the record  | the twin, whose text is the one in effect          | a draft      |
 * | connected      | the copy    | a local entry if the record was shared, else below | the record   |
 * | unconnected    | the copy    | the twin while it says the same, else the record   | the record   |
 */

import { onHubError } from '../../base/errors';
import { type KnownEntry, matchRecords } from '../../documents/records/identity';
import type { EntryReader } from '../../machine/cache-db/entry-reader';
import { type CachedChain, selectRecordChains, selectRepositoryIds } from '../../machine/cache-db/record-queries';
import type { Env } from '../../machine/files/platform';
import { sha256 } from '../../machine/files/sha256';
import { removeFrontMatterComments } from '../../model/context-files/front-matter-comments';
import { isDerivedId } from '../../model/context-files/model';
import { getTitle } from '../../model/entry/entry';
import { parseRecordContent } from '../../model/fields/record-content';
import { isDraft } from '../../model/lifecycle/lifecycle';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { describeRecord, type EntryView } from '../../reading/view/entry-view';
import type { ProjectCache } from '../cache/project-cache';
import type { IndexedEntry } from '../local-index/indexed-entry';
import type { LocalIndex } from '../local-index/local-index';
import type { IndexedRecord } from '../local-index/record-index';
import type { ProjectPaths } from '../project/project-directory';
import { findRepositoryId } from '../records/record-history';

/** The entries that a checkout's files have. */
export interface CheckoutFiles extends Pick<LocalIndex, 'versions'> {
  /** Those in `.context`, and then the records. */
  readonly entries: readonly IndexedEntry[];
  /** Maps the ID of a record or a copy that is left out to the entry that is shown in its place. */
  readonly aliases?: ReadonlyMap<string, IndexedEntry>;
  readonly twins?: ReadonlyMap<IndexedEntry, CachedChain>;
  /** The twins, and their duplicates in forks of the project. */
  readonly duplicates?: readonly CachedChain[];
  readonly isMirrored?: boolean;
  /** Set if the cache has all that the mirror has published, so that any other record is a draft. */
  readonly hasAllTwins?: boolean;
}

interface CheckoutContext {
  readonly paths: ProjectPaths;
  readonly project: string;
  readonly env: Env;
}

/** Lists the projects on the hub that may have these records, the most likely first. Forks have the same ID. */
async function listTwinProjects({ paths, project, env }: CheckoutContext, cache: ProjectCache): Promise<string[]> {
  const repositories = (await cache.entries.read(selectRepositoryIds)) ?? new Map<string, undefined>();
  const listClones = (id: string | undefined): string[] =>
    [...repositories.keys()].filter((name) => id !== undefined && repositories.get(name) === id);
  if (cache.connection.project === project) return [project, ...listClones(repositories.get(project))];
  if (repositories.size === 0) return [];

  const { readProjectFile } = await import('../project/project-file');
  const projectFile = await readProjectFile(paths).catch(onHubError(() => undefined));
  const id = await findRepositoryId(paths, env);
  const namesakeId = repositories.get(project);
  // A shallow clone has no ID, so its folder's name has to do.
  const isNamesake = id === undefined || namesakeId === undefined || id === namesakeId;

  const names: string[] = [];
  if (projectFile?.name !== undefined) names.push(projectFile.name);
  if (isNamesake) names.push(project);
  return [...names, ...listClones(id)];
}

function toMatchCandidate(chain: CachedChain): CachedChain & KnownEntry {
  const { entry } = chain.newest;
  const ids = chain.versions.map(({ id }) => id);
  const draft = isDraft(entry) ? { summary: '' } : undefined;
  return { ...chain, ids, draft, path: describeRecord(entry)?.path, title: getTitle(entry.content) };
}

/** Orders entries that have the same path: a current one first, then a draft, then a deleted one. */
function getRank({ newest: { entry } }: CachedChain): number {
  if (isRemoval(entry.content)) return 2;
  return isDraft(entry) ? 1 : 0;
}

/**
 * Whether shared content has a record's text. An imported copy, or what an earlier version mirrored, has no document to
 * compare, so the same title is enough.
 */
function hasSameText(record: IndexedEntry, content: string): boolean {
  const text = record.readText();
  const other = parseRecordContent(content);
  if (text === content) return true;
  return (
    getTitle(content) === record.title &&
    (other === undefined || removeFrontMatterComments(other.document) === parseRecordContent(text)?.document)
  );
}

/** Matches the records with the hub's entries. `duplicates` has the twins, and the same texts in other projects. */
async function findTwins(
  checkout: CheckoutContext,
  cache: ProjectCache,
  records: readonly IndexedRecord[],
  index: LocalIndex,
) {
  const twins = new Map<IndexedEntry, CachedChain>();
  const duplicates = [] as CachedChain[];
  const { project, mirrored } = cache.connection;
  const isConnected = project === checkout.project;
  for (const origin of new Set(await listTwinProjects(checkout, cache))) {
    const chains = (await cache.entries.read((sql) => selectRecordChains(sql, origin))) ?? [];
    const entries = chains.toSorted((a, b) => getRank(a) - getRank(b)).map(toMatchCandidate);
    for (const [record, chain] of matchRecords(records, entries, sha256)) {
      const { content } = chain.newest.entry;
      const isTwin = isConnected ? origin === project : !twins.has(record);
      const isShared = mirrored !== true && index.versions?.has(record.id) === true && parseRecordContent(content);
      if (isTwin && !isShared) twins.set(record, chain);
      if (isTwin || hasSameText(record, content)) duplicates.push(chain);
    }
  }
  return { twins, duplicates };
}

/** Maps each record to its imported copy in `.context`, if it has one. */
function findCopies(records: readonly IndexedRecord[], { entries }: LocalIndex): Map<IndexedEntry, IndexedEntry> {
  const copies = entries
    .filter(({ type, id, isIdDerived }) => type === 'decision' && isDerivedId(id) && isIdDerived !== true)
    .map((entry) => ({ entry, ids: [entry.id], path: entry.path, title: entry.title }));
  return new Map([...matchRecords(records, copies, sha256)].map(([record, { entry }]) => [record, entry]));
}

/** Whether the cache has synced, with a subscription that leaves out no decisions. */
async function hasAllDecisions({ connection: { types, days }, entries }: ProjectCache): Promise<boolean> {
  const includesDecisions = types === undefined || types.includes('decision');
  if (!includesDecisions || days !== undefined) return false;
  return (await entries.progress().catch(onHubError(() => undefined)))?.cursor !== undefined;
}

/**
 * Adds the checkout's decision records to its entries in `.context`, and finds each record's copy and twin.
 * @param cache its errors are reported when the entries are read
 */
export async function addRecords(
  checkout: CheckoutContext,
  index: LocalIndex,
  records: readonly IndexedRecord[],
  cache: ProjectCache | undefined,
): Promise<CheckoutFiles> {
  const found = cache && (await findTwins(checkout, cache, records, index).catch(onHubError(() => undefined)));
  const isMirrored = cache?.connection.mirrored === true && cache.connection.project === checkout.project;
  const pairs = [...findCopies(records, index)].map(([record, copy]) =>
    isMirrored ? { kept: record, omitted: copy } : { kept: copy, omitted: record },
  );
  const omittedEntries = new Set(pairs.map(({ omitted }) => omitted));
  return {
    ...found,
    entries: [...index.entries, ...records].filter((entry) => !omittedEntries.has(entry)),
    versions: index.versions,
    aliases: new Map(pairs.map(({ omitted, kept }) => [omitted.id, kept])),
    isMirrored,
    hasAllTwins: isMirrored && found !== undefined && (await hasAllDecisions(cache)),
  };
}

/** @returns the hub's entry for a record, or undefined if the record is to be shown as its file has it */
export function describeTwin(
  record: IndexedEntry,
  files: CheckoutFiles,
  entryReader: EntryReader,
  ambiguousIds?: ReadonlySet<unknown>,
): EntryView | undefined {
  const { newest } = files.twins?.get(record) ?? {};
  if (newest === undefined) return undefined;
  const twin = entryReader.describe(newest, ambiguousIds, { inCheckout: {} });
  const hasSameStatus = twin.declaredStage === record.declaredStage;
  if (files.isMirrored !== true) {
    const saysTheSame = hasSameStatus && twin.stage !== 'draft' && hasSameText(record, twin.content);
    return saysTheSame ? { ...twin, file: record.file, line: record.line } : undefined;
  }
  const versions = entryReader.shared.loadVersions(newest) ?? [];
  const isEdited = twin.stage !== 'obsolete' && !versions.some(({ content }) => hasSameText(record, content));
  if (!isEdited) return twin;
  // A changed status takes effect only when it is merged. Until then, showing that text would contradict the stage.
  const inCheckout = hasSameStatus ? { editedContent: record.readText() } : {};
  return entryReader.describe(newest, ambiguousIds, { inCheckout, share: { state: 'edited', versions: [] } });
}
