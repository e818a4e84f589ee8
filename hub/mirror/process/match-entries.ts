/** Finds the entry that each record or renamed entry already has, so that it keeps its number. */

import {
  deriveRecordId,
  type KnownEntry,
  matchRecords,
  type RecordName,
} from '../../../core/documents/records/identity';
import { sha256 } from '../../../core/machine/files/sha256';
import { getTitle } from '../../../core/model/entry/entry';
import { parseMirrorMeta } from '../../../core/model/entry/mirror-meta';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { isRemoval } from '../../../core/model/lifecycle/verdicts';
import { type Chain, type ProjectChains, type TipItem } from './tip';

/** Describes a chain, which is all versions of one entry, in the form that `matchRecords` compares with a record. */
function describeChain({ id, versions, shown, counting }: Chain): KnownEntry & { readonly id: string } {
  const version = shown ?? versions.findLast(({ isWithheld }) => !isWithheld);
  return {
    id,
    ids: [id, ...versions.map((other) => other.id)],
    path: version && findRecordPath(version),
    title: version && getTitle(version.content),
    draft: counting === undefined ? parseRecordContent(version?.content ?? '') : undefined,
  };
}

interface MatchInput {
  readonly entries: readonly TipItem[];
  /** The path that each imported entry in `.context` came from, by ID. */
  readonly copyPaths: ReadonlyMap<string, string>;
  readonly records: readonly RecordName[];
  readonly chains: ProjectChains;
  /** Whether a file is where the mirror looks for records, and gave no error. */
  readonly isReadable: (file: string) => boolean;
}

/** Finds each record's imported copy, and the IDs of all copies that give way to their files. */
function matchCopies({ entries, copyPaths, records, chains, isReadable }: MatchInput) {
  const copies: { id: string; ids: string[]; path: string; title: string }[] = [];
  for (const { id, content } of entries) {
    const path = copyPaths.get(id);
    if (path !== undefined) copies.push({ id, ids: [id], path, title: getTitle(content) });
  }
  const copiesByRecord = matchRecords(records, copies, sha256);

  const wholeRecords = records.filter(({ key }) => key === '');
  const wholeFiles = new Set(wholeRecords.flatMap(({ path, formerPaths = [] }) => [path, ...formerPaths]));
  // Earlier versions also made copies of a record's parts, and of files that aren't records.
  const leftovers = copies.filter(
    ({ id, path }) =>
      wholeFiles.has(path) || (isReadable(path) && parseMirrorMeta(chains.find(id)?.shown ?? {})?.isRecord),
  );
  return { copiesByRecord, replacedIds: new Set([...copiesByRecord.values(), ...leftovers].map(({ id }) => id)) };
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

/** Gives each entry and record of the tip its ID. No two get the same chain, and the entries choose first. */
export function matchEntries(input: MatchInput): Identities {
  const { entries: tipEntries, records, chains } = input;
  const { copiesByRecord, replacedIds } = matchCopies(input);

  /** The chains that are spoken for, and the IDs that new ones will have. */
  const claims = new Set<Chain | string>();
  const isFree = (id: string): boolean => !claims.has(chains.find(id) ?? id);
  // Takes an ID, or `id-2` if it is taken. That happens if a draft links two entries of the tip, or if a new record has
  // the path that another one had first.
  const claim = (id: string): string => {
    let freeId = id;
    for (let count = 2; !isFree(freeId); count++) freeId = `${id}-${count}`;
    claims.add(chains.find(freeId) ?? freeId);
    return freeId;
  };

  const ownEntries = tipEntries.filter(({ id }) => !replacedIds.has(id));
  const entryIds = new Map<TipItem, string>();
  for (const item of ownEntries.toSorted((a, b) => rankEntry(a, chains) - rankEntry(b, chains))) {
    const formerIds = chains.find(item.id) === undefined ? item.formerIds : undefined;
    entryIds.set(item, claim(formerIds?.find((id) => chains.find(id) !== undefined && isFree(id)) ?? item.id));
  }

  const recordIds = new Map<RecordName, string>();
  const decisions = chains.all.filter(({ kind, versions }) => kind === 'entry' && versions.at(-1)?.type === 'decision');
  const continueChains = (isWanted: (chain: Chain) => boolean): void => {
    const candidates = decisions.filter((chain) => !claims.has(chain) && isWanted(chain)).map(describeChain);
    const unmatched = records.filter((record) => !recordIds.has(record));
    for (const [record, { id }] of matchRecords(unmatched, candidates, sha256, records))
      recordIds.set(record, claim(id));
  };

  // A record continues, in this order: a published entry, its imported copy, a retired entry, or a draft.
  continueChains(({ counting, shown }) => counting !== undefined && !isRemoval(shown?.content));
  // Other entries refer to a copy by its ID.
  for (const [record, { id }] of copiesByRecord)
    if (!recordIds.has(record) && isFree(id)) recordIds.set(record, claim(id));
  continueChains(({ counting }) => counting !== undefined);
  continueChains(() => true);

  const entries = ownEntries.map((item) => {
    const id = entryIds.get(item) ?? item.id;
    return id === item.id ? item : { ...item, id, ownId: item.id };
  });
  return {
    entries,
    recordIds: records.map((record) => recordIds.get(record) ?? claim(deriveRecordId(record, sha256))),
  };
}
