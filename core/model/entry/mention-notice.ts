/** Tells a text's writer whom its mentions reach. */

import { abbreviateList } from '../../base/units';
import { EVERYONE, listNamesOf } from './mentions';

/** Sentences for the writer. One with read limits gets none, because the hub doesn't tell them who its users are. */
export interface MentionNotice {
  /** Such as `Mentions ada and bob.` */
  readonly summary?: string | undefined;
  /** Names the mentions that reach no user, or that couldn't be checked. */
  readonly warning?: string | undefined;
}

/** The names after an `@` in some texts, and the hub's answer to `user_names` for their entry. */
export interface CheckedMentions {
  readonly mentions: Iterable<string>;
  readonly users: {
    readonly names: readonly string[];
    readonly teams?: readonly string[] | undefined;
    readonly without_access?: readonly string[] | undefined;
  };
}

const MAX_LISTED_NAMES = 10;

export const formatNames = (names: Iterable<string>, prefix = '', limit = MAX_LISTED_NAMES): string =>
  new Intl.ListFormat('en-GB').format(
    abbreviateList(
      [...names].map((name) => prefix + name),
      limit,
      '',
    ),
  );

interface Outcome {
  readonly notified: Set<string>;
  readonly withoutAccess: Set<string>;
  /** The names after an `@` that are no user's. */
  readonly unmatched: Set<string>;
}

function toNotice({ notified, withoutAccess, unmatched }: Outcome): MentionNotice {
  const warnings: string[] = [];
  if (withoutAccess.size > 0) {
    const verb = withoutAccess.size === 1 ? "wasn't" : "weren't";
    warnings.push(`${formatNames(withoutAccess)} ${verb} notified, because their read limits exclude the entry.`);
  }
  if (unmatched.size > 0)
    warnings.push(`${formatNames(unmatched, '@')} ${unmatched.size === 1 ? 'matches' : 'match'} no user on this hub.`);
  return {
    summary: notified.size === 0 ? undefined : `Mentions ${formatNames([...notified].sort())}.`,
    warning: warnings.length === 0 ? undefined : warnings.join(' '),
  };
}

const describeTeam = (name: string): string =>
  name === EVERYONE ? 'everyone who can read it' : `the users of ${name} who can read it`;

export function summarizeMentions(checked: readonly CheckedMentions[]): MentionNotice {
  const outcome: Outcome = { notified: new Set(), withoutAccess: new Set(), unmatched: new Set() };
  for (const { mentions, users } of checked) {
    const isUser = (name: string): boolean => users.names.includes(name);
    for (const mention of mentions) {
      const matches = users.names.filter((user) => listNamesOf(user, isUser).includes(mention));
      if (users.teams?.includes(mention) === true) outcome.notified.add(describeTeam(mention));
      else if (matches.length === 0) outcome.unmatched.add(mention);
      for (const user of matches)
        (users.without_access?.includes(user) === true ? outcome.withoutAccess : outcome.notified).add(user);
    }
  }
  return toNotice(outcome);
}
