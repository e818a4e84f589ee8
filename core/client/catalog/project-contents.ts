/** Groups a project's shared entries by kind and stage, in steps between which other work can run. */

import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { type EntrySummary, selectEntrySummaries } from '../../machine/cache-db/project-totals';
import { CachedVersions } from '../../machine/cache-db/version-source';
import type { Sqlite } from '../../machine/database/sqlite';
import { type EntryKind, ENTRY_KINDS, getEntryKind } from '../../model/entry/entry-kind';
import { isOpenProposal, type Stage } from '../../model/entry/stage';
import type { Versions } from '../../model/lifecycle/lifecycle';
import type { CatalogSource } from './catalog-source';

/** Current entries are grouped by their kind, and all others by their stage. */
export type Category = EntryKind | Exclude<Stage, 'current'>;

/** The sequence numbers in each category that has any, starting with the entry that was written last. */
export type ProjectContents = readonly (readonly [Category, readonly number[]])[];

const CATEGORIES: readonly Category[] = [...ENTRY_KINDS, 'proposed', 'draft', 'obsolete'];
const ENTRIES_PER_STEP = 250;

const getLastSequence = (versions: Versions): number => versions.at(-1)?.sequence ?? 0;

/** Gives each entry its category. Only the entries whose status doesn't tell their stage are parsed. */
function categorize(sql: Sqlite, summaries: readonly EntrySummary[], claimedSequences: ReadonlySet<number>) {
  const source = new CachedVersions(sql, { nowMs: Date.now() });
  const unclear = summaries.filter(
    ({ declaredStage, sequence }) => declaredStage === undefined || claimedSequences.has(sequence),
  );
  const lifecycles = new Map(
    source
      .loadBySequence(unclear.map(({ sequence }) => sequence))
      .map((versions) => [getLastSequence(versions), source.lifecycles.describe(versions)]),
  );
  return summaries.map((summary) => {
    const { fields, versions } = lifecycles.get(summary.sequence) ?? {};
    const isProposal = fields !== undefined && isOpenProposal(fields);
    const stage = isProposal ? 'proposed' : (fields?.stage ?? summary.declaredStage ?? 'current');
    return {
      ...summary,
      isListed: fields?.dormant !== true,
      category: stage === 'current' ? getEntryKind(versions?.at(-1) ?? summary) : stage,
    };
  });
}

export async function loadProjectContents(source: CatalogSource, origin: string): Promise<ProjectContents> {
  const cache = await source.findCache();
  const readStep = async <T>(work: (sql: Sqlite) => T): Promise<T | undefined> => {
    await yieldToEventLoop();
    return cache?.entries.read(work);
  };
  const claimedSequences = new Set(
    await readStep((sql) => new CachedVersions(sql).listClaimed([origin]).map(getLastSequence)),
  );

  const entries: ReturnType<typeof categorize> = [];
  for (let isDone = false; !isDone;) {
    const batch = await readStep((sql) => {
      const summaries = selectEntrySummaries(sql, origin, entries.at(-1)?.sequence ?? 0, ENTRIES_PER_STEP);
      return categorize(sql, summaries, claimedSequences);
    });
    entries.push(...(batch ?? []));
    isDone = batch?.length !== ENTRIES_PER_STEP;
  }

  // The entry that was written last comes first.
  entries.sort((a, b) => Number(a.written < b.written) - Number(a.written > b.written) || b.sequence - a.sequence);
  const listedEntries = entries.filter(({ isListed }) => isListed);
  const groups = Map.groupBy(listedEntries, ({ category }) => category);

  const contents: ProjectContents[number][] = [];
  for (const category of CATEGORIES) {
    const sequences = groups.get(category)?.map(({ sequence }) => sequence);
    if (sequences !== undefined) contents.push([category, sequences]);
  }
  return contents;
}
