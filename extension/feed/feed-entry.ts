/** Reads entries from the cache as the rows of a view show them. Does not import `vscode`. */
import type { ProjectCache } from '../../core/client/cache/project-cache';
import { toArrivedEntry } from '../../core/client/feed/load-feed';
import { entryKey, type EntryType, type Flag, getTitle } from '../../core/entry/entry';
import { listLabels } from '../../core/entry/entry-warnings';
import type { ArrivedEntry } from '../../core/entry/read-mark';
import type { LifecycleFields, Stage } from '../../core/entry/stage';
import { getStageNotes } from '../../core/entry/stage-notes';
import { selectVersion } from '../../core/machine/cache-db/feed-queries';
import { selectFlags } from '../../core/machine/cache-db/flag-queries';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { readStep } from '../project/read-cache';

/** Identifies one project's connection, by the project's folder. */
export type SourceId = string;

/** Identifies an entry in the files of one of the workspace's projects. */
export interface LocalAddress {
  readonly source: SourceId;
  readonly id: string;
}

/** An entry's newest version. Its content stays on disk. */
export interface FeedEntry extends ArrivedEntry {
  readonly type: EntryType;
  /** The title of the text that counts. */
  readonly title: string;
  readonly stage: Stage;
  readonly number: number;
  readonly firstId: string;
  /** Any stage but current, and any change that doesn't count yet. */
  readonly labels: readonly string[];
  /** Whether the newest version only makes a draft count. */
  readonly isMerged: boolean;
  /** Whether a draft edit or retirement is waiting to be merged. */
  readonly hasDraftChange: boolean;
  readonly flag: Flag | undefined;
}

export const hasDraftChange = ({ draft, proposed }: LifecycleFields): boolean =>
  proposed !== undefined && draft?.branch !== undefined;

const ENTRIES_PER_STEP = 100;

function selectFeedEntries(sql: Sqlite, sequences: readonly number[]): FeedEntry[] {
  const [source, flags] = [new CachedVersions(sql), selectFlags(sql)];
  return source.loadBySequence(sequences).flatMap((versions) => {
    const { fields, shown } = source.lifecycles.describe(versions);
    const { entry } = selectVersion(sql, versions.at(-1) ?? shown) ?? {};
    if (entry === undefined) return [];
    const { stage, number = entry.sequence, first_id: firstId = entry.id } = fields;
    return {
      ...toArrivedEntry(entry),
      type: entry.type,
      title: getTitle(shown.content),
      stage,
      number,
      firstId,
      labels: listLabels({ stage, content: '' }, getStageNotes(fields)),
      isMerged: fields.merged === true,
      hasDraftChange: hasDraftChange(fields),
      // A draft edit doesn't answer a flag on the text that counts.
      flag: flags[entryKey(entry)] ?? flags[entryKey(shown)],
    };
  });
}

/** Loads entries in the given order. Leaves out a version that has been retracted, or is no longer the newest. */
export async function loadFeedEntries(cache: ProjectCache, sequences: readonly number[]): Promise<FeedEntry[]> {
  const entries = new Map<number, FeedEntry>();
  for (let start = 0; start < sequences.length; start += ENTRIES_PER_STEP) {
    const batch = sequences.slice(start, start + ENTRIES_PER_STEP);
    for (const entry of (await readStep(cache, (sql) => selectFeedEntries(sql, batch))) ?? [])
      entries.set(entry.sequence, entry);
  }
  return sequences.flatMap((sequence) => entries.get(sequence) ?? []);
}
