/**
 * Matches the entries and records (ADRs) in a repository's newest commit with the entries that the hub already has, so
 * that each keeps its number and history, even after a rename. A "chain" is all versions of one entry on the hub.
 */

import {
  deriveRecordId,
  type KnownEntry,
  listRecordIds,
  matchRecords,
  type RecordName,
} from '../../../core/documents/records/identity';
import { sha256 } from '../../../core/machine/files/sha256';
import { getTitle } from '../../../core/model/entry/entry';
import { parseMirrorMeta } from '../../../core/model/entry/mirror-meta';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { isRemoval } from '../../../core/model/lifecycle/verdicts';
import { type Chain, type ProjectChains, type TipItem } from '../tip/tip';

/** Describes a chain, which is all versions of one entry, in the form that `matchRecords` compares with a record. */
function describeChain({ id, versions, shown, lastFinal }: Chain): KnownEntry & { readonly id: string } {
  const version = shown ?? versions.findLast(({ isWithheld }) => !isWithheld);
  return {
    id,
    ids: [id, ...versions.map((other) => other.id)],
    path: version && findRecordPath(version),
    title: version && getTitle(version.content),
    draft: lastFinal === undefined ? parseRecordContent(version?.content ?? '') : undefined,
  };
}

interface MatchInput {
  readonly entries: readonly TipItem[];
  /** The path that each imported entry in `.context` came from, by ID. */
  readonly copyPaths: ReadonlyMap<string, string>;
  readonly records: readonly RecordName[];
  readonly chains: ProjectChains;
  /** See `ProjectLog`. Something that has been renamed since keeps such an ID, so that it stays hidden. */
  readonly awaitedIds: ReadonlySet<string>;
  /** Whether a file is where the mirror looks for records, and gave no error. */
  readonly isReadable: (file: string) => boolean;
}

/**
 * An import copies a record into `.context`, so a repository may have both the record and its copy. The mirror then
 * publishes only the record. This finds each record's copy, and the IDs of all copies that are left out.
 */
function matchCopies({ entries, copyPaths, records, chains, isReadable }: MatchInput) {
  const copies: { id: string; ids: string[]; path: string; title: string }[] = [];
  for (const { id, content } of entries) {
    const path = copyPaths.get(id);
    if (path !== undefined) copies.push({ id, ids: [id], path, title: getTitle(content) });
  }
  const copiesByRecord = matchRecords(records, copies, sha256);

  // A record with an empty `key` is a whole file, and not one of several in a decision log such as `DECISIONS.md`.
  const wholeRecords = records.filter(({ key }) => key === '');
  const wholeFiles = new Set(wholeRecords.flatMap(({ path, formerPaths = [] }) => [path, ...formerPaths]));
  // A project may also have copies of a record's parts, and of files that aren't records.
  const leftovers = copies.filter(({ id, path }) => {
    if (wholeFiles.has(path)) return true;
    return isReadable(path) && parseMirrorMeta(chains.find(id)?.shown ?? {})?.isRecord === true;
  });
  const replacedCopies = [...copiesByRecord.values(), ...leftovers];
  return { copiesByRecord, replacedIds: new Set(replacedCopies.map(({ id }) => id)) };
}

export interface Identities {
  /** The entries in `.context`, without the copies of records. */
  readonly entries: readonly TipItem[];
  /** In the order of the records. */
  readonly recordIds: readonly string[];
}

/**
 * If two entries lead to one chain, the one with the lower rank gets it. An entry ranks lower if readers have its text,
 * and if it has the chain's first ID. Entries without a chain come last.
 */
function rankEntry({ id, content }: TipItem, chains: ProjectChains): number {
  const chain = chains.find(id);
  if (chain === undefined) return 3;

  let rank = 0;
  if (chain.shown?.content !== content) rank++;
  if (chain.id !== id) rank++;
  return rank;
}

/** Hands out IDs, so that no two entries or records get the same chain. */
class IdClaims {
  /** The chains that are taken, and the IDs that new chains will have. */
  private readonly claimed = new Set<Chain | string>();

  constructor(private readonly chains: ProjectChains) {}

  hasChain(chain: Chain): boolean {
    return this.claimed.has(chain);
  }

  isFree(id: string): boolean {
    return !this.claimed.has(this.chains.find(id) ?? id);
  }

  /**
   * Takes an ID, or `id-2` if it is taken. That happens if a draft links two entries of the tip, or if a new record has
   * the path that another one had first.
   */
  claim(id: string): string {
    let freeId = id;
    for (let count = 2; !this.isFree(freeId); count++) freeId = `${id}-${count}`;
    this.claimed.add(this.chains.find(freeId) ?? freeId);
    return freeId;
  }
}

/** Gives each entry its ID. If the hub doesn't know an entry's ID, a former ID that it knows is used instead. */
function assignEntryIds(
  entries: readonly TipItem[],
  { chains, awaitedIds }: MatchInput,
  claims: IdClaims,
): readonly TipItem[] {
  const isKnown = (id: string): boolean => chains.find(id) !== undefined || awaitedIds.has(id);
  const ids = new Map<TipItem, string>();
  for (const item of entries.toSorted((a, b) => rankEntry(a, chains) - rankEntry(b, chains))) {
    const formerIds = isKnown(item.id) ? undefined : item.formerIds;
    const publishedFormerId = formerIds?.find((id) => isKnown(id) && claims.isFree(id));
    ids.set(item, claims.claim(publishedFormerId ?? item.id));
  }

  return entries.map((item) => {
    const id = ids.get(item) ?? item.id;
    return id === item.id ? item : { ...item, id, presentId: item.id };
  });
}

/** Returns an ID for each record, in the order of the records. */
function assignRecordIds(
  { records, chains, awaitedIds }: MatchInput,
  copiesByRecord: ReadonlyMap<RecordName, { readonly id: string }>,
  claims: IdClaims,
): readonly string[] {
  const ids = new Map<RecordName, string>();
  const decisions = chains.all.filter(({ kind, versions }) => kind === 'entry' && versions.at(-1)?.type === 'decision');
  const continueChains = (isWanted: (chain: Chain) => boolean): void => {
    const candidates = decisions.filter((chain) => !claims.hasChain(chain) && isWanted(chain)).map(describeChain);
    const unmatched = records.filter((record) => !ids.has(record));
    for (const [record, { id }] of matchRecords(unmatched, candidates, sha256, records))
      ids.set(record, claims.claim(id));
  };

  // A record takes the ID of the first of these that it matches.
  // 1. A published entry that isn't retired.
  continueChains(({ lastFinal, shown }) => lastFinal !== undefined && !isRemoval(shown?.content));
  // 2. Its imported copy, because other entries refer to the copy by its ID.
  for (const [record, { id }] of copiesByRecord) {
    if (!ids.has(record) && claims.isFree(id)) ids.set(record, claims.claim(id));
  }
  // 3. A retired entry.
  continueChains(({ lastFinal }) => lastFinal !== undefined);
  // 4. An entry that has only drafts.
  continueChains(() => true);
  // 5. A hidden entry that a restore has lost.
  for (const record of awaitedIds.size > 0 ? records : []) {
    const id = listRecordIds(record, sha256).find((candidate) => awaitedIds.has(candidate) && claims.isFree(candidate));
    if (id !== undefined && !ids.has(record)) ids.set(record, claims.claim(id));
  }

  // Any other record is new.
  return records.map((record) => ids.get(record) ?? claims.claim(deriveRecordId(record, sha256)));
}

/** Gives each entry and record of the tip its ID. No two get the same chain, and the entries choose first. */
export function matchEntries(input: MatchInput): Identities {
  const { copiesByRecord, replacedIds } = matchCopies(input);
  const claims = new IdClaims(input.chains);

  const remainingEntries = input.entries.filter(({ id }) => !replacedIds.has(id));
  const entries = assignEntryIds(remainingEntries, input, claims);
  const recordIds = assignRecordIds(input, copiesByRecord, claims);
  return { entries, recordIds };
}
