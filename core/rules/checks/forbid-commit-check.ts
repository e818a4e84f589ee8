/** `forbidCommit`: a pattern that no commit message may contain. */

import { toSingleLine } from '../../model/entry/untrusted-text';
import { describePattern, toSummaryItem } from '../patterns/pattern-summary';
import type { Pattern } from '../patterns/patterns';
import type { CheckKind } from './check-kind';
import type { CommitCheck } from './commit-check';
import { readCommitPatterns } from './commit-patterns';

const MAX_QUOTE_LENGTH = 120;

const createCheck = (pattern: Pattern): CommitCheck => ({
  subject: 'commit',
  kind: 'forbidCommit',
  value: pattern.source,
  description: `Forbids in commit messages: ${pattern.source}`,
  summarize: () => toSummaryItem('Forbids ', ...describePattern(pattern.source), ' in commit messages'),
  pattern: pattern.source,
  size: pattern.size,
  findViolations: ({ message }) => {
    const match = pattern.find(message);
    if (match === undefined) return [];
    const visibleStart = match.start + Math.max(0, message.slice(match.start, match.end).search(/\S/));
    const lineStart = message.slice(0, visibleStart).lastIndexOf('\n') + 1;
    const quoteStart = Math.max(lineStart, visibleStart - MAX_QUOTE_LENGTH / 2);
    const [quotedLine = ''] = message.slice(quoteStart).split('\n', 1);
    return [{ detail: `The message contains: ${toSingleLine(quotedLine.toWellFormed(), MAX_QUOTE_LENGTH)}` }];
  },
});

export const FORBID_COMMIT_KIND: CheckKind = {
  name: 'forbidCommit',
  summary: 'An RE2 pattern that no commit message may contain.',
  snippet: "'${1:pattern}'",
  read: (setting, compiler) => readCommitPatterns('forbidCommit', setting, compiler).map(createCheck),
};
