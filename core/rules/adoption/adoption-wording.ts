/** The wording of the adoption report, shared by the CLI, the web UI and the text of adoption entries. */

import { pluralize } from '../../base/units';
import type { AdoptionState, Follower, ReportedException } from '../../model/protocol/adoption-api';

export const ADOPTION_LABELS: Readonly<Record<AdoptionState, string>> = {
  current: 'current',
  behind: 'behind',
  pinned: 'pinned',
  off: 'off',
  not_following: 'not following',
};

/** The order in which rows are listed: the states that need attention come first. */
export const ATTENTION_ORDER: readonly AdoptionState[] = ['off', 'behind', 'current', 'pinned', 'not_following'];

export const GIT_SOURCE_NOTE = "The hub can't read Git repositories, so it can't tell which projects are behind.";

/** Describes where and for how long an exception applies, such as `off for db/ until 2030-03-31`. */
export function describeExceptionScope(
  { paths, until, override }: ReportedException,
  formatPath = (path: string): string => path,
): string {
  if (override) return 'overridden';
  const pathScope = paths.length === 0 ? '' : ` for ${paths.map((path) => formatPath(path)).join(', ')}`;
  return `off${pathScope}${until === null ? '' : ` until ${until}`}`;
}

/** Describes a project's state, such as `behind on 2 rules` or `current, follows 1 of 10 rules`. */
export function describeFollowerState({ state, outdated, followed_rules, source_rules }: Follower): string {
  const label = state === 'behind' ? `behind on ${pluralize(outdated, 'rule')}` : ADOPTION_LABELS[state];
  return followed_rules < source_rules ? `${label}, follows ${followed_rules} of ${source_rules} rules` : label;
}

/**
 * Describes when and from where a project reported its state. A hub source's version is a position in the log, which
 * means nothing to a reader, so only a Git commit is shown.
 */
export function describeFollowerReport({ state, version, reviewed }: Follower, day: string): readonly string[] {
  const report = `reported ${day}${reviewed ? '' : ' from a working copy'}`;
  return state === 'pinned' ? [`commit ${version}`, report] : [report];
}
