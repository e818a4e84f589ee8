/**
 * Reads the versions and replacements of cached entries for `Lifecycles`, only as far as it asks for them.
 *
 * `Lifecycles` works out an entry's stage from those. A "claimant" is an entry whose `Replaces` field names another
 * one, which is then "claimed".
 */

import { lazy } from '../../base/lazy';
import { entryKey, type StoredEntry } from '../../model/entry/entry';
import { getUtcTimestamp } from '../../model/entry/entry-time';
import { MIRROR_TOOL_PREFIX } from '../../model/entry/mirror-meta';
import {
  isDraft,
  Lifecycles,
  type Version,
  type VersionName,
  type Versions,
  type VersionSource,
} from '../../model/lifecycle/lifecycle';
import { findReplacedReferences } from '../../model/lifecycle/references';
import { repositoryClientName } from '../../model/protocol/roles';
import type { Sqlite, SqlValue } from '../database/sqlite';
import { selectVersion } from './feed-queries';
import { CLAIM_CONDITION, fromIndex } from './partial-indexes';
import { CACHED_ENTRY_COLUMNS, type CachedEntry, toCachedEntry } from './queries';

/** The entries in the reader's own checkout, which take the place of their shared versions. */
export interface CheckoutEntries {
  readonly find: (name: VersionName) => Versions | undefined;
  /** The entries that may have a `Replaces` field. */
  readonly listClaimants: () => readonly Version[];
  readonly listIds: (versions: Versions) => readonly string[];
}

interface SourceOptions {
  readonly canRead?: ((entry: StoredEntry) => boolean) | undefined;
  readonly checkout?: CheckoutEntries;
  /** Set for readers, from whom old drafts are hidden. */
  readonly nowMs?: number;
}

const toVersion = ({ entry, declaredStage }: CachedEntry): Version => ({
  ...entry,
  timestamp: getUtcTimestamp(entry),
  declaredStage,
});

/** Loads entries' versions on demand and remembers them, so use an instance for one transaction only. */
export class CachedVersions implements VersionSource {
  readonly lifecycles: Lifecycles;
  private readonly mirroredByOrigin = new Map<string, boolean>();

  /** @param sql undefined if the project has no cache */
  constructor(
    private readonly sql: Sqlite | undefined,
    private readonly options: SourceOptions = {},
    private readonly rowsByKey = new Map<string, CachedEntry>(),
    private readonly versionsByKey = new Map<string, Versions | undefined>(),
  ) {
    this.lifecycles = new Lifecycles(this, options.nowMs);
  }

  /** Creates a source in which a checkout's files take precedence. What either source has loaded, both have. */
  withCheckout(checkout: CheckoutEntries): CachedVersions {
    return new CachedVersions(this.sql, { ...this.options, checkout }, this.rowsByKey, this.versionsByKey);
  }

  findVersions(name: VersionName): Versions | undefined {
    const key = entryKey(name);
    const fileVersions = this.options.checkout?.find(name);
    if (fileVersions !== undefined || this.versionsByKey.has(key)) return fileVersions ?? this.versionsByKey.get(key);
    // A file keeps the first version's ID, so other entries use that ID even after that version was retracted or hidden.
    const cachedEntry =
      this.findRow(name) ?? this.select('where origin = ? and supersedes = ? limit 1', name.origin, name.id)[0];
    return cachedEntry && this.loadVersions(cachedEntry);
  }

  /** Finds one version. A version that was loaded isn't read and parsed again, which takes long for a large entry. */
  findRow(name: VersionName): CachedEntry | undefined {
    return this.rowsByKey.get(entryKey(name)) ?? (this.sql && selectVersion(this.sql, name));
  }

  /** Like {@link findVersions}, but needs no query for an entry that has only one version. */
  loadVersions(cachedEntry: CachedEntry): Versions | undefined {
    const { entry, newestId } = cachedEntry;
    if (this.versionsByKey.has(entryKey(entry))) return this.versionsByKey.get(entryKey(entry));
    const rows =
      newestId === undefined && entry.supersedes === undefined
        ? [cachedEntry]
        : this.selectChain(entry.origin, newestId ?? entry.id);
    const { canRead = () => true } = this.options;
    const [first, ...later] = rows.filter((row) => canRead(row.entry)).map(toVersion);
    const versions: Versions | undefined = first && [first, ...later];
    for (const row of rows) {
      this.rowsByKey.set(entryKey(row.entry), row);
      this.versionsByKey.set(entryKey(row.entry), versions);
    }
    return versions;
  }

  listClaimants(versions: Versions): readonly Versions[] {
    const claimants = this.indexClaimants();
    if (claimants.size === 0) return [];
    const [{ origin }] = versions;
    const names = this.listIds(versions).flatMap((id) => claimants.get(entryKey({ origin, id })) ?? []);
    return [...new Set(names.map((name) => this.findVersions(name)))].filter((found) => found !== undefined);
  }

  isMirrored(origin: string): boolean {
    const query = `select 1 from entries where origin = ? and instr(line, ?) and json_extract(line, '$.client') = ? limit 1`;
    const isMirrored =
      this.mirroredByOrigin.get(origin) ??
      this.sql?.all(query, origin, `"tool":"${MIRROR_TOOL_PREFIX}`, repositoryClientName(origin)).length === 1;
    this.mirroredByOrigin.set(origin, isMirrored);
    return isMirrored;
  }

  /** Lists every ID by which other entries may refer to an entry. */
  listIds(versions: Versions): readonly string[] {
    const fileIds = versions[0].isInFile === true ? this.options.checkout?.listIds(versions) : undefined;
    return fileIds ?? [...this.listMissingFirstId(versions), ...versions.map(({ id }) => id)];
  }

  /** Loads many entries with one query. */
  loadBySequence(sequences: readonly number[]): readonly Versions[] {
    if (sequences.length === 0) return [];
    return this.loadAll('where sequence in (select value from json_each(?))', JSON.stringify(sequences));
  }

  listDrafts(origin: string): readonly Versions[] {
    return this.loadDrafts('origin = ? and newest is null', origin).filter((versions) =>
      versions.slice(-1).some(isDraft),
    );
  }

  /** Lists the entries in which any version is a draft. */
  listEverDrafted(origin: string): readonly Versions[] {
    return this.loadDrafts('origin = ?', origin);
  }

  /** Lists the entries that a `Replaces` field names. */
  listClaimed(origins?: readonly string[]): readonly Versions[] {
    const claimed = [...this.indexClaimants().keys()].map((key) => {
      const [origin = '', id = ''] = key.split('/');
      return origins === undefined || origins.includes(origin) ? this.findVersions({ origin, id }) : undefined;
    });
    return [...new Set(claimed)].filter((versions) => versions !== undefined);
  }

  /** Adds the entries that a search must rank along with its candidates: their draft edits and their successors. */
  addRelated(matches: readonly CachedEntry[]): readonly CachedEntry[] {
    const rows = new Map(this.addDraftEdits(matches).map((row) => [entryKey(row.entry), row]));
    for (const row of rows.values()) {
      const versions = this.loadVersions(row);
      const { project: origin, id = '' } = (versions && this.lifecycles.describe(versions).fields.successor) ?? {};
      if (origin === undefined || rows.has(entryKey({ origin, id })) || this.options.checkout?.find({ origin, id }))
        continue;
      const successor = this.sql && selectVersion(this.sql, { origin, id });
      if (successor !== undefined) rows.set(entryKey({ origin, id }), successor);
    }
    return [...rows.values()];
  }

  /**
   * Adds the newest version of each search candidate that is an earlier version, but still has the text in effect. The
   * index finds a draft edit only by the words that it proposes.
   */
  private addDraftEdits(candidates: readonly CachedEntry[]): readonly CachedEntry[] {
    const rows = new Map(candidates.map((candidate) => [entryKey(candidate.entry), candidate]));
    for (const candidate of candidates) {
      const { origin, id } = candidate.entry;
      const newest = { origin, id: candidate.newestId ?? id };
      const versions = rows.has(entryKey(newest)) ? undefined : this.loadVersions(candidate);
      const isInEffect = versions !== undefined && this.lifecycles.describe(versions).shown.id === id;
      const newestRow = isInEffect ? this.sql && selectVersion(this.sql, newest) : undefined;
      if (newestRow !== undefined) rows.set(entryKey(newest), newestRow);
    }
    return [...rows.values()];
  }

  /**
   * If the reader lacks an entry's first version, returns the ID that the oldest remaining one supersedes. It reads the
   * `supersedes` column, because the stored line may still name a version that was removed too.
   */
  private listMissingFirstId([{ supersedes, sequence }]: Versions): string[] {
    if (supersedes === undefined || this.sql === undefined) return [];
    return this.sql
      .all('select supersedes from entries where sequence = ?', sequence)
      .map((row) => String(row['supersedes']));
  }

  private select(clauses: string, ...values: readonly SqlValue[]): CachedEntry[] {
    return this.sql?.all(`select ${CACHED_ENTRY_COLUMNS} from entries ${clauses}`, ...values).map(toCachedEntry) ?? [];
  }

  private loadAll(clauses: string, ...values: readonly SqlValue[]): Versions[] {
    const loaded = this.select(clauses, ...values).map((row) => this.loadVersions(row));
    return [...new Set(loaded)].filter((versions) => versions !== undefined);
  }

  private loadDrafts(condition: string, origin: string): Versions[] {
    if (this.sql === undefined) return [];
    return this.loadAll(`where sequence in (select sequence ${fromIndex('drafted')} and ${condition})`, origin);
  }

  private selectChain(origin: string, newestId: string): CachedEntry[] {
    const sequences = `select sequence from entries where id = ? and +origin = ?
      union all select sequence from entries indexed by replaced where origin = ? and newest = ?`;
    return this.select(`where sequence in (${sequences}) order by sequence`, newestId, origin, origin, newestId);
  }

  /** Maps the key of each version that a `Replaces` field names to the versions that have the field. */
  private readonly indexClaimants = lazy(() => {
    const rows = this.select(`where sequence in (select sequence from entries where ${CLAIM_CONDITION})`);
    const claimants = new Map<string, VersionName[]>();
    for (const claimant of [...(this.options.checkout?.listClaimants() ?? []), ...rows.map(({ entry }) => entry)]) {
      for (const { origin = claimant.origin, id } of findReplacedReferences(claimant.content)) {
        const names = claimants.get(entryKey({ origin, id })) ?? [];
        names.push({ origin: claimant.origin, id: claimant.id });
        claimants.set(entryKey({ origin, id }), names);
      }
    }
    return claimants;
  });
}
