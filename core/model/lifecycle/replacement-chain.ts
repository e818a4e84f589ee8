/** Lists what an entry has replaced and what has replaced it, over any number of steps. */

import type { RelatedEntry, Stage } from '../entry/stage';
import { parseRecordContent } from '../fields/record-content';
import type { Lifecycle, Lifecycles, VersionName } from './lifecycle';
import { findSuccessorReference } from './references';

export interface ChainLink extends RelatedEntry {
  readonly stage: Stage;
  /** The day that a record states, or else the day of the entry's first version, as `YYYY-MM-DD`. */
  readonly date: string;
  /** Whether this is the entry whose chain was requested. */
  readonly isSelf: boolean;
  /** The links that directly replace this one. After a split or before a merge, that isn't simply the next link. */
  readonly successors: readonly RelatedEntry[];
}

/**
 * Lists everything that can be reached from the start, depth first, each item after all those that it leads to. It uses
 * its own stack, because a chain may be too long for recursion.
 */
function listInPostOrder(start: Lifecycle, listNext: (lifecycle: Lifecycle) => Lifecycle[]): Lifecycle[] {
  const seen = new Set([start]);
  const stack = [{ lifecycle: start, pending: listNext(start) }];
  const ordered: Lifecycle[] = [];
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const next = top.pending.pop();
    if (next === undefined) {
      ordered.push(top.lifecycle);
      stack.pop();
    } else if (!seen.has(next)) {
      seen.add(next);
      stack.push({ lifecycle: next, pending: listNext(next) });
    }
  }
  return ordered;
}

/**
 * The chain stays in the entry's project, because another project's replacement applies only there. It ends without a
 * trace at an entry that `lifecycles` doesn't have, such as one that the reader may not see.
 * @returns the oldest first, or nothing if the entry has neither a predecessor nor a successor
 */
export function listReplacementChain(lifecycles: Lifecycles, self: Lifecycle): readonly ChainLink[] {
  const { origin } = self.shown;
  const isInProject = (other: Lifecycle | undefined): other is Lifecycle => other?.shown.origin === origin;
  const listSuccessors = ({ replacements, fields, shown }: Lifecycle): Lifecycle[] => {
    const names: VersionName[] = replacements.map(({ project, id }) => ({ origin: project, id }));
    const reference = fields.successor && findSuccessorReference(shown.content);
    if (reference !== undefined) names.push({ origin: reference.origin ?? origin, id: reference.id });
    return [...new Set(names.map((name) => lifecycles.find(name)))].filter(isInProject);
  };

  const earlier = listInPostOrder(self, (entry) => lifecycles.listPredecessors(entry).filter(isInProject).reverse());
  const later = listInPostOrder(self, listSuccessors).reverse();
  const members = new Set([...earlier, ...later]);
  if (members.size === 1) return [];

  return [...members].map((member) => ({
    ...lifecycles.toRelated(member.versions),
    stage: member.fields.stage,
    date: parseRecordContent(member.shown.content)?.date ?? member.versions[0].timestamp.slice(0, 'YYYY-MM-DD'.length),
    isSelf: member === self,
    successors: listSuccessors(member)
      .filter((successor) => members.has(successor))
      .map(({ versions }) => lifecycles.toRelated(versions)),
  }));
}
