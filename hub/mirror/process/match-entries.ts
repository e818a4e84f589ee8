/** Finds the entry that each record or renamed entry already has, so that it keeps its number. No I/O. */
import { groupBy } from '../../../core/base/group-by';
import { getTitle } from '../../../core/entry/entry';
import { findRecordPath } from '../../../core/entry/record-source';
import { toPlainTitle } from '../../../core/entry/untrusted-text';
import { type Chain, type ProjectChains, type TipItem } from './tip';
import { isRemoval } from '../../../core/lifecycle/verdicts';

export interface RecordName {
  readonly file: string;
  readonly title: string;
  /** The ID that its path gives it. */
  readonly ownId: string;
  /** The paths and IDs that it had before Git shows a rename, newest first. */
  readonly formerFiles: readonly string[];
  readonly formerIds: readonly string[];
}

/** A chain or a committed copy that a record may continue. */
interface Candidate {
  readonly id: string;
  readonly ids: readonly string[];
  readonly file: string | undefined;
  readonly title: string | undefined;
}

const toTitleKey = (title: string): string => toPlainTitle(title).toLowerCase();

function describeChain({ id, versions, shown }: Chain): Candidate {
  const version = shown ?? versions.findLast(({ isWithheld }) => !isWithheld);
  const ids = [id, ...versions.map((other) => other.id)];
  return { id, ids, file: version && findRecordPath(version), title: version && toTitleKey(getTitle(version.content)) };
}

/** Pairs records with candidates, by the strongest evidence first. @param recordFiles the files that have records */
function pairRecords(
  records: readonly RecordName[],
  candidates: readonly Candidate[],
  recordFiles: ReadonlyMap<string, readonly RecordName[]>,
): Map<RecordName, Candidate> {
  const pairs = new Map<RecordName, Candidate>();
  const taken = new Set<Candidate>();
  const pairBy = (
    getKeys: (record: RecordName) => readonly string[],
    getCandidateKeys: (candidate: Candidate) => readonly string[],
    mustBeUnique = false,
  ): void => {
    const keyed = candidates.flatMap((candidate) =>
      taken.has(candidate) ? [] : getCandidateKeys(candidate).map((key) => ({ key, candidate })),
    );
    const candidatesByKey = groupBy(keyed, ({ key }) => key);
    const unpaired = records.filter((record) => !pairs.has(record));
    const rivals = groupBy(mustBeUnique ? unpaired : [], (record) => getKeys(record).join('\n'));
    for (const record of unpaired) {
      const keys = getKeys(record);
      const matches = keys.flatMap((key) => candidatesByKey.get(key) ?? []);
      if (mustBeUnique && (matches.length > 1 || rivals.get(keys.join('\n'))?.length !== 1)) continue;
      const { candidate } = matches.find((match) => !taken.has(match.candidate)) ?? {};
      if (candidate === undefined) continue;
      pairs.set(record, candidate);
      taken.add(candidate);
    }
  };
  const inFile = ({ file }: Candidate, values: readonly (string | undefined)[]): string[] =>
    file === undefined ? [] : values.map((value) => `${file}\n${value ?? ''}`);
  const pairByFile = (getFiles: (record: RecordName) => readonly string[]): void => {
    pairBy(
      (record) => getFiles(record).map((file) => `${file}\n${toTitleKey(record.title)}`),
      (candidate) => inFile(candidate, [candidate.title]),
    );
    // In a decision log, the path alone doesn't say which record is meant.
    pairBy(
      (record) => (recordFiles.get(record.file)?.length === 1 ? getFiles(record) : []),
      ({ file }) => (file === undefined ? [] : [file]),
    );
  };
  pairBy(
    ({ file, ownId }) => [`${file}\n${ownId}`],
    (candidate) => inFile(candidate, candidate.ids),
  );
  pairByFile(({ file }) => [file]);
  pairByFile(({ formerFiles }) => formerFiles);
  // An erased entry has neither a path nor a title.
  pairBy(
    ({ ownId, formerIds }) => [ownId, ...formerIds],
    ({ ids, file }) => (file !== undefined && recordFiles.has(file) ? [] : ids),
  );
  pairBy(
    ({ title }) => [toTitleKey(title)],
    ({ file, title }) => (file === undefined || title === undefined || recordFiles.has(file) ? [] : [title]),
    true,
  );
  return pairs;
}

export interface Identities {
  /** The entries in `.context`, without the copies of records. */
  readonly entries: readonly TipItem[];
  /** In the order of the records. */
  readonly recordIds: readonly string[];
}

/** @param copyPaths the path that each imported entry in `.context` came from, by ID */
export function matchEntries(
  tipEntries: readonly TipItem[],
  copyPaths: ReadonlyMap<string, string>,
  records: readonly RecordName[],
  chains: ProjectChains,
): Identities {
  const recordFiles = groupBy(records, ({ file }) => file);
  const copies = tipEntries
    .filter(({ id }) => copyPaths.has(id))
    .map(({ id, content }) => ({ id, ids: [id], file: copyPaths.get(id), title: toTitleKey(getTitle(content)) }));
  const copiesByRecord = pairRecords(records, copies, recordFiles);
  const replacedIds = new Set([...copiesByRecord.values()].map(({ id }) => id));

  /** The chains that are spoken for, and the IDs that new ones will have. */
  const claims = new Set<Chain | string>();
  const isFree = (id: string): boolean => !claims.has(chains.find(id) ?? id);
  // A draft can link two entries of the tip, and a new record can have the path that another one had first.
  const claim = (id: string): string => {
    let freeId = id;
    for (let count = 2; !isFree(freeId); count++) freeId = `${id}-${count}`;
    claims.add(chains.find(freeId) ?? freeId);
    return freeId;
  };

  const ownEntries = tipEntries.filter(({ id }) => !replacedIds.has(id));
  const rank = ({ id, content }: TipItem): number => {
    const chain = chains.find(id);
    return chain === undefined ? 3 : Number(chain.shown?.content !== content) + Number(chain.id !== id);
  };
  const entryIds = new Map<TipItem, string>();
  for (const item of ownEntries.toSorted((a, b) => rank(a) - rank(b))) {
    const formerIds = chains.find(item.id) === undefined ? item.formerIds : undefined;
    entryIds.set(item, claim(formerIds?.find((id) => chains.find(id) !== undefined && isFree(id)) ?? item.id));
  }

  const recordIds = new Map<RecordName, string>();
  const decisions = chains.all.filter(({ kind, versions }) => kind === 'entry' && versions.at(-1)?.type === 'decision');
  const continueChains = (isWanted: (chain: Chain) => boolean): void => {
    const candidates = decisions.filter((chain) => !claims.has(chain) && isWanted(chain)).map(describeChain);
    const unmatched = records.filter((record) => !recordIds.has(record));
    for (const [record, { id }] of pairRecords(unmatched, candidates, recordFiles)) recordIds.set(record, claim(id));
  };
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
  return { entries, recordIds: records.map((record) => recordIds.get(record) ?? claim(record.ownId)) };
}
