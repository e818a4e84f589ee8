/** Searches all entries that a project has on this machine: its own files, and what it has received. */
import { likeness } from '../../search/query';
import {
  type Filter,
  type Hit,
  NO_OTHERS,
  type Others,
  type Question,
  searchAmong,
  topicOf,
} from '../../search/search';
import { candidatesFor } from '../../machine/cache-db/queries';
import { ENTRY_TYPES } from '../../entry/entry';
import { HubError, onFault } from '../../base/errors';
import { known, type KnownEntry, type Wanted } from './load-entries';
import type { ProjectPaths } from '../project/project-directory';
import { findReceived } from '../cache/project-cache';

/** @throws HubError if the project has a cache that cannot be opened */
async function requireUsableCache(reader: ProjectPaths, env: Wanted['env']): Promise<void> {
  const cache = await findReceived(reader, env, () => undefined).catch(onFault(() => undefined));
  await cache?.entries.reading().catch(
    onFault((cause) => {
      throw new HubError(cause.code, `Cannot search entries from other projects. ${cause.message}`, { cause });
    }),
  );
}

/** @throws HubError instead of returning no hits when the cache is unusable: it may well hold matches */
export async function searchEntries(
  paths: ProjectPaths,
  question: Question,
  scope: Wanted & { readonly own: boolean; readonly received: boolean },
  filter: Filter,
): Promise<Hit<KnownEntry>[]> {
  let others: Others = NO_OTHERS;
  const { own, received } = await known(paths, scope, (sql, view) => {
    if (!scope.received) return [];
    const candidates = candidatesFor(sql, question, filter, view);
    ({ others } = candidates);
    return candidates.found;
  });
  const hits = searchAmong(question, [...own, ...received], filter, others);
  const wasCacheSearched = others !== NO_OTHERS;
  if (hits.length === 0 && scope.received && !wasCacheSearched)
    await requireUsableCache(scope.reader ?? paths, scope.env);
  return hits;
}

/** Of titles and texts together, which have 2 if they are equal. Others are only about similar things. */
const ALIKE = 0.9;
/** Titles such as "Testing" say nothing alone. */
const MIN_OF_TEXT = 0.1;
const CANDIDATES = 10;

/** Entries that say the same as a new one, or the opposite about the same thing: at most 3, the most similar first. */
export async function entriesLike(
  paths: ProjectPaths,
  { id, title, content }: Pick<KnownEntry, 'id' | 'title' | 'content'>,
  { project, env }: Pick<Wanted, 'project' | 'env'>,
): Promise<KnownEntry[]> {
  const place = { types: ENTRY_TYPES, project, env, archived: false, note: () => undefined };
  const scope = { ...place, own: true, received: true };
  const question = topicOf([title], content);
  // The new entry is written, whatever happens here.
  const hits = await searchEntries(paths, question, scope, { limit: CANDIDATES }).catch(onFault(() => []));
  const others = hits.map(({ entry }) => entry).filter((entry) => entry.id !== id);
  const isAlike = (other: KnownEntry): boolean => {
    const ofText = likeness(content, other.content);
    return ofText >= MIN_OF_TEXT && ofText + likeness(title, other.title) >= ALIKE;
  };
  return others.filter(isAlike).slice(0, 3);
}
