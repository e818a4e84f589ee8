/**
 * Looks up the text and author of a project's shared versions. The ledger, which lists the versions that the hub has,
 * stores the text only of those that this folder sent. For a teammate's version it has a hash, so the text comes from
 * the cache of received entries.
 */

import { onHubError } from '../../base/errors';
import { selectLines } from '../../machine/cache-db/queries';
import { parseStoredEntry } from '../../machine/cache-db/stored-line';
import type { PublishedEntry, StoredEntry } from '../../model/entry/entry';
import { findMirroredRecord } from '../../model/entry/record-source';
import { parseRecordContent } from '../../model/fields/record-content';
import { findDraftEnds } from '../../model/lifecycle/draft-ends';
import { findProjectCache } from '../cache/project-cache';
import type { EntryVersion } from '../outbox/entry-versions';
import type { HubFolder } from '../state/hub-folder';

/** A version that this folder has just sent isn't in the cache yet, so it lacks the hub's fields. */
export type SharedText = PublishedEntry & Partial<Pick<StoredEntry, 'client' | 'received_at'>>;

export class SharedTexts {
  private constructor(
    private readonly entriesById: ReadonlyMap<string, StoredEntry>,
    /** This folder's name on the hub. */
    readonly ownClient: string | undefined,
  ) {}

  /** An unusable cache is ignored here, because it is reported when entries are read. */
  static async load({ project, env }: HubFolder, versions: readonly EntryVersion[]): Promise<SharedTexts> {
    const readCache = async (): Promise<SharedTexts | undefined> => {
      const cache = await findProjectCache(project, env, () => undefined);
      const sequences = versions.map(({ sequence }) => sequence).filter((sequence) => sequence !== undefined);
      const entries = ((await cache?.entries.read((sql) => selectLines(sql, sequences))) ?? []).map(parseStoredEntry);
      // After a restore, a sequence number may belong to another entry.
      const projectEntries = entries.filter(({ origin }) => origin === cache?.connection.project);
      return new SharedTexts(new Map(projectEntries.map((entry) => [entry.id, entry])), cache?.connection.client);
    };
    const texts = versions.length === 0 ? undefined : await readCache().catch(onHubError(() => undefined));
    return texts ?? new SharedTexts(new Map(), undefined);
  }

  /** @returns undefined if the version was retracted, or this machine doesn't have it */
  get({ id, entry, redacted }: EntryVersion): SharedText | undefined {
    if (redacted === true) return undefined;
    const received = this.entriesById.get(id);
    if (received !== undefined) return received;
    if (entry === undefined) return undefined;
    return this.ownClient ? { ...entry, client: this.ownClient } : { ...entry };
  }

  /**
   * Returns the branch that a version is a draft of.
   * @returns undefined if it isn't a draft, and an empty string if it is one but the branch is unknown
   */
  getDraft(version: EntryVersion | undefined): string | undefined {
    return version && this.get(version)?.meta?.draft;
  }

  /** Returns the versions up to the last one that isn't a draft. */
  dropLastDrafts(versions: readonly EntryVersion[]): readonly EntryVersion[] {
    return versions.slice(0, versions.findLastIndex((version) => this.getDraft(version) === undefined) + 1);
  }

  /** Returns the versions up to the last one that isn't an expired or withdrawn draft. */
  dropEndedDrafts(versions: readonly EntryVersion[]): readonly EntryVersion[] {
    const texts = versions.map((version) => this.get(version) ?? {});
    const ends = findDraftEnds(texts, Date.now());
    return versions.slice(0, texts.findLastIndex((text) => !ends.has(text)) + 1);
  }

  /**
   * A merged draft is promoted by sharing its text again as a regular version. If the newest version is such a
   * promotion, this returns the index of its draft. Any drafts after that one stay open.
   */
  findPromotedDraftIndex(versions: readonly EntryVersion[]): number | undefined {
    const newest = versions.at(-1);
    if (newest === undefined || this.getDraft(newest) !== undefined) return undefined;
    const start = this.dropLastDrafts(versions.slice(0, -1)).length;
    const index = versions.slice(0, -1).findLastIndex(({ sha256 }) => sha256 === newest.sha256);
    return index >= start ? index : undefined;
  }

  getContent(version: EntryVersion): string | undefined {
    return this.get(version)?.content;
  }

  /** Whether a version was published from a decision record's own file, by a mirror or by a user. */
  isFromRecord(version: EntryVersion): boolean {
    const stored = this.get(version);
    if (stored !== undefined && findMirroredRecord(stored) !== undefined) return true;
    return parseRecordContent(this.getContent(version) ?? '') !== undefined;
  }
}
