/** `maxLines`: the most lines that a file may have. */

import { HubError } from '../../base/errors';
import { toSummaryItem } from '../patterns/pattern-summary';
import type { CheckKind, FileCheck } from './check-kind';
import { readSettingText, type RuleSetting } from './rule-settings';

/** Matches `1000`, `1,000` and `1_000`. */
const POSITIVE_NUMBER = /^[1-9](?:\d{0,8}|\d{0,2}(?:[,_]\d{3}){1,2})$/;

function readLimit(setting: RuleSetting): number {
  const text = readSettingText(setting);
  if (POSITIVE_NUMBER.test(text)) return Number(text.replaceAll(/[,_]/g, ''));
  throw new HubError('bad_data', 'Expected a whole number greater than 0, such as 500.');
}

/** Counts without splitting, because most files are within the limit and their lines are never needed. */
function countLines(text: string): number {
  let count = text === '' || text.endsWith('\n') ? 0 : 1;
  for (let index = text.indexOf('\n'); index !== -1; index = text.indexOf('\n', index + 1)) count++;
  return count;
}

const createCheck = (limit: number): FileCheck => ({
  subject: 'file',
  kind: 'maxLines',
  value: String(limit),
  description: `Maximum lines: ${limit}`,
  summarize: () => toSummaryItem(`Maximum lines: ${limit}`),
  pattern: String(limit),
  size: 0,
  findViolations: ({ text }) => {
    const lineCount = countLines(text);
    return lineCount > limit
      ? [{ detail: `This file has ${lineCount} lines, and the limit is ${limit}.`, amount: lineCount }]
      : [];
  },
});

export const MAX_LINES_KIND: CheckKind = {
  name: 'maxLines',
  summary: 'The most lines that a file may have. A file that is already longer may not grow.',
  snippet: '${1:500}',
  read: (setting) => [createCheck(readLimit(setting))],
  isAtLeastAsStrict: (newValue, oldValue) => Number(newValue) <= Number(oldValue),
};
