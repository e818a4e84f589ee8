/** `requireCommit`: a pattern that each commit message must contain. */

import { describePattern, toSummaryItem } from '../patterns/pattern-summary';
import type { Pattern } from '../patterns/patterns';
import type { CheckKind } from './check-kind';
import type { CheckedCommit, CommitCheck } from './commit-check';
import { readCommitPatterns } from './commit-patterns';

/** The commits that `git rebase --autosquash` folds into another one. */
const FIXUP_SUBJECT = /^(?:fixup|squash|amend)! /;
/** GitHub apps, and names such as `acme-sync-bot`. After a space, Bot may be a surname. */
const BOT_NAME = /(?:\[bot\]|[-_](?:ro)?bot)$/i;
/** GitHub apps, GitLab's access tokens and service accounts, and addresses such as `bot@…` and `renovate-bot@…`. */
const BOT_EMAIL = /\[bot\]@|^(?:project|group)_?\d+_bot|^service_account_|(?:^|[-_])bot@/i;
/** Trailers in which a person vouches for a commit, as they are spelled in patterns such as `[Ss]igned-[Oo]ff-by`. */
const SIGN_OFF = /igned.{0,8}ff|(?:eviewed|cked|pproved|ested).{1,6}y\b/i;

/** Whether a person chose the message, and it will stay in the history. */
const hasAuthoredMessage = ({ message, isMerge, authorName, authorEmail }: CheckedCommit): boolean =>
  !isMerge && !FIXUP_SUBJECT.test(message) && !BOT_NAME.test(authorName) && !BOT_EMAIL.test(authorEmail);

const createCheck = (pattern: Pattern, ruleHasMessage: boolean): CommitCheck => ({
  subject: 'commit',
  kind: 'requireCommit',
  value: pattern.source,
  description: `Requires in commit messages: ${pattern.source}`,
  summarize: () => toSummaryItem('Requires ', ...describePattern(pattern.source), ' in commit messages'),
  pattern: pattern.source,
  size: pattern.size,
  needsPerson: SIGN_OFF.test(pattern.source),
  findViolations: (commit) => {
    if (!hasAuthoredMessage(commit) || pattern.test(commit.message)) return [];
    const detail = ruleHasMessage
      ? "The message doesn't match the rule's pattern"
      : `Nothing in the message matches: ${pattern.source}`;
    return [{ detail }];
  },
});

export const REQUIRE_COMMIT_KIND: CheckKind = {
  name: 'requireCommit',
  summary: 'An RE2 pattern that each commit message must contain, except for merge, fixup and bot commits.',
  snippet: "'${1:pattern}'",
  read: (setting, compiler, message) =>
    readCommitPatterns('requireCommit', setting, compiler).map((pattern) =>
      createCheck(pattern, message !== undefined),
    ),
};
