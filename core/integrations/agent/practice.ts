/** Tells agents that another project's convention doesn't bind this project. */

import { getPrecedence, OTHER_PRECEDENCE, type RankedEntry } from '../../reading/search/precedence';

/** Whether an entry is another project's convention, which this project hasn't agreed to follow. */
export const isOtherProjectConvention = (entry: Pick<RankedEntry, 'type' | 'origin' | 'rule'>): boolean =>
  entry.type === 'convention' && getPrecedence(entry) === OTHER_PRECEDENCE;

export const formatPractice = (origin: string): string => `${origin}'s practice`;

export const PRACTICE_NOTE = "A convention is its own project's practice, not a rule for other projects.";
