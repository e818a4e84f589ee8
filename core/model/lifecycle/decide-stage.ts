/**
 * Decides an entry's stage, and gives the reason. Every rule is in `decideStage`, and nothing changes its result.
 *
 * `Lifecycles` gathers the facts of an entry's shared versions, and `buildEntryView` those of a file and a mirror.
 */

import type { Stage } from '../entry/stage';
import type { DeclaredStage } from '../fields/status';

export interface StageFacts {
  /** What the status in the entry's text says. See `getDeclaredStage`. */
  readonly declaredStage: DeclaredStage;
  /** Set for a task that is done or skipped in its file. */
  readonly isClosedTask?: boolean;
  /** Set if an entry of the same project has taken its place, even if its own text doesn't say so. */
  readonly isReplaced?: boolean;
  /** Set if its status names a successor that is still a draft or a proposal. */
  readonly awaitsSuccessor?: boolean;
  /** Set if its status names a successor that it has since replaced in turn. */
  readonly hasWonCycle?: boolean;
  /**
   * Set if every version was shared from a branch that wasn't merged. The sender marks such a version with `meta.draft`
   * (`mark-drafts.ts`). After the merge, a sync, a CI job or a mirror sends a version without the mark.
   */
  readonly isOnlyOnBranch?: boolean;
  /**
   * Set for an ADR in the reader's checkout that its project's mirror hasn't published, as far as a complete cache
   * shows. A mirror publishes what is merged.
   */
  readonly isMissingFromMirror?: boolean;
  /** Set for an ADR in the reader's checkout that is merged, but that the mirror reports as held back. */
  readonly isHeldAfterMerge?: boolean;
}

export type StageReason =
  | 'its status'
  | 'closed task'
  | 'replaced'
  | 'only on a branch'
  | 'missing from the mirror'
  | 'merged, but held back'
  | 'its successor is not in effect'
  | 'replaced its own successor';

export interface StageDecision {
  readonly stage: Stage;
  readonly reason: StageReason;
}

/** The first rule that applies decides. */
export function decideStage(facts: StageFacts): StageDecision {
  const { declaredStage } = facts;
  if (facts.isClosedTask) return { stage: 'obsolete', reason: 'closed task' };
  if (facts.isReplaced) return { stage: 'obsolete', reason: 'replaced' };

  const isRetirementSuspended = facts.awaitsSuccessor === true || facts.hasWonCycle === true;
  if (declaredStage === 'obsolete' && !isRetirementSuspended) return { stage: 'obsolete', reason: 'its status' };

  // The hub has at most a draft of such an ADR, but the reader has the merged file.
  const seemsUnmerged = facts.isOnlyOnBranch === true || facts.isMissingFromMirror === true;
  if (seemsUnmerged && facts.isHeldAfterMerge) return { stage: declaredStage, reason: 'merged, but held back' };
  if (facts.isOnlyOnBranch) return { stage: 'draft', reason: 'only on a branch' };
  if (facts.isMissingFromMirror) return { stage: 'draft', reason: 'missing from the mirror' };

  if (declaredStage !== 'obsolete') return { stage: declaredStage, reason: 'its status' };
  if (facts.hasWonCycle) return { stage: 'current', reason: 'replaced its own successor' };
  return { stage: 'current', reason: 'its successor is not in effect' };
}
