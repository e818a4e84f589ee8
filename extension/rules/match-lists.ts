/** Describes the number of a rule's matches. This module has no side effects. */
import { pluralize } from '../../core/base/units';
import type { MatchList } from '../language/rules/rule-matches';

export function formatMatchTotal({ count, isComplete }: MatchList): string {
  if (count === 0) return isComplete ? 'no matches' : 'no matches (incomplete search)';
  return `${isComplete ? '' : 'at least '}${pluralize(count, 'match', 'matches')}`;
}
