/**
 * Decides whether an entry is news, and since when. News is what was shared or merged after its project's first import.
 * `ctx feed`, the editor, the web UI and agents all show this result.
 */

import { isBacklog, isRepeat } from '../entry/backlog';
import type { StoredEntry } from '../entry/entry';
import type { News } from '../entry/read-mark';
import type { EntryEvent } from '../entry/stage';
import type { DeclaredStage } from '../fields/status';
import { findSuccessorReference } from './references';

/** A version of an entry. One that exists only in the reader's checkout has no client and no time of arrival. */
export type Version = Pick<StoredEntry, 'origin' | 'id' | 'type' | 'content' | 'sequence' | 'timestamp'> & {
  readonly [Key in 'client' | 'received_at' | 'supersedes' | 'meta']?: StoredEntry[Key] | undefined;
} & { readonly declaredStage?: DeclaredStage | undefined };
type Versions = readonly Version[];

interface NewsFacts {
  readonly versions: Versions;
  /** The version whose text readers get. */
  readonly shown: Version;
  /** A change that isn't in effect yet, unless it only comes with the draft of a replacement. */
  readonly pending: Version | undefined;
  /** The version with which another entry took this one's place. */
  readonly claim: Version | undefined;
  /** Says whose work a version is, which isn't always the client that sent it. */
  readonly findSharer: (version: Version) => string | undefined;
  /** Names what one of the entry's own versions has brought. */
  readonly findEvent: (version: Version) => EntryEvent;
}

const isNewsVersion = (version: Version | undefined): version is Version =>
  version?.received_at !== undefined && !isBacklog(version);

/** Finds the version that makes the entry news: a pending change, or else the version that brought the current text. */
function findNewsVersion({ versions, shown, pending }: NewsFacts): Version | undefined {
  if (isNewsVersion(pending)) return pending;

  const original = versions.findLast(
    (version) => version.sequence <= shown.sequence && version.meta?.draft === undefined && !isRepeat(version),
  );
  const version = isRepeat(shown) ? original : shown;
  return isNewsVersion(version) ? version : undefined;
}

/** Whether a version is the first with a text that names its successor. A later edit is news of its own. */
function startsRetirement(versions: Versions, { content, sequence }: Version): boolean {
  const successor = findSuccessorReference(content);
  const previous = versions.findLast((version) => version.sequence < sequence && version.content !== content);
  return successor !== undefined && findSuccessorReference(previous?.content ?? '')?.id !== successor.id;
}

/**
 * Finds the last thing that has happened to an entry: one of its own versions, or a later claim to replace it.
 * @returns undefined if nothing has happened to the entry since it was imported
 */
export function findNews(facts: NewsFacts): News | undefined {
  const { versions, shown, claim, findSharer } = facts;
  const newsVersion = findNewsVersion(facts);
  const start = (newsVersion ?? shown).sequence;
  const ids = versions.filter(({ sequence }) => sequence >= start).map(({ id }) => id);
  const toNews = (version: Version): News => ({
    sequence: version.sequence,
    at: version.received_at ?? '',
    client: findSharer(version) ?? '',
    ids,
    event: version === claim ? 'replaced' : facts.findEvent(version),
  });
  if (!isNewsVersion(claim)) return newsVersion && toNews(newsVersion);

  const successor = { origin: claim.origin, id: claim.id };
  if (claim.sequence > start) return { ...toNews(claim), successor };
  if (newsVersion === undefined) return undefined;
  return startsRetirement(versions, newsVersion) ? { ...toNews(newsVersion), successor } : toNews(newsVersion);
}

/** Returns the sequence number of an entry's news for a reader who isn't shown the drafts of changes. */
export function findNewsInEffect({
  news,
  shown,
}: {
  readonly news: News | undefined;
  readonly shown: Version;
}): number | undefined {
  const isPending = news !== undefined && news.successor === undefined && news.sequence > shown.sequence;
  if (!isPending) return news?.sequence;
  return isBacklog(shown) ? undefined : shown.sequence;
}

const getImportDay = ({ received_at }: { readonly received_at: string }): string =>
  received_at.slice(0, 'YYYY-MM-DD'.length);

/** A feed shows the backlog that a project has shared on one day as one row. */
export const getImportKey = (backlog: { readonly origin: string; readonly received_at: string }): string =>
  `${backlog.origin} ${getImportDay(backlog)}`;
