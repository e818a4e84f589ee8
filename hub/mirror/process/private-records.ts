/** Finds what readers still have of the records (ADRs), entries and rules that have become private, so that a pass can hide it. */

import { isImportable } from '../../../core/documents/records/formats/source-locations';
import { listPrivatePlaces } from '../../../core/documents/records/private-pages';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { type Chain, isPrivateItem, type ProjectChains, type TipItem } from '../tip/tip';
import type { FormerPaths, Tip } from './doubts';

/** Lists the private records' files, and the other documents in private places, to which a record may have moved. */
export function listPrivateFiles({ files, records }: Tip): readonly string[] {
  const taken = new Set(records.files.taken);
  const others = files.paths.filter(
    (file) => isImportable(file) && !taken.has(file) && listPrivatePlaces(file).length > 0,
  );
  return [...records.all.filter(({ isPrivate }) => isPrivate).map(({ path }) => path), ...others];
}

/** Finds the chains that came from a private file, including those that the hub has as parts of it. */
export function findPrivateChains(
  tip: Tip,
  items: readonly TipItem[],
  chains: ProjectChains,
  formerPaths: FormerPaths,
): ReadonlySet<Chain> {
  const privatePaths = new Set(listPrivateFiles(tip).flatMap((file) => [file, ...(formerPaths.get(file) ?? [])]));
  const itemsByChain = new Map(items.map((item) => [chains.find(item.id, item.kind), item]));

  // A rule's ID comes from its path, so a rule that has moved has left a chain behind.
  const privateItems = items.filter(isPrivateItem);
  const movedRules = privateItems.filter(({ kind }) => kind === 'rule');
  const leftChains = new Set(
    movedRules.flatMap(({ formerIds = [] }) => formerIds.map((id) => chains.find(id, 'rule'))),
  );

  const isPrivate = (chain: Chain): boolean => {
    const item = itemsByChain.get(chain);
    if (item !== undefined) return isPrivateItem(item);
    if (leftChains.has(chain)) return true;
    const newest = chain.versions.findLast(({ isWithheld }) => !isWithheld);
    return newest !== undefined && privatePaths.has(findRecordPath(newest) ?? '');
  };
  return new Set(privatePaths.size + privateItems.length === 0 ? [] : chains.all.filter(isPrivate));
}
