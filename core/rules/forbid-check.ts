/** `forbid`: a pattern that no line may match. */
import type { CheckKind, FileCheck } from './check-kind';
import { readSettingPatterns } from './front-matter';
import type { Pattern } from './patterns';

const createCheck = (pattern: Pattern): FileCheck => ({
  subject: 'file',
  kind: 'forbid',
  value: pattern.source,
  description: `Forbids: ${pattern.source}`,
  pattern: pattern.source,
  size: pattern.size,
  linePatterns: [pattern],
  findViolations: (file) => file.findLineMatches(pattern),
});

export const FORBID_KIND: CheckKind = {
  name: 'forbid',
  summary: 'An RE2 pattern that no line may match. Start it with (?i) to ignore case.',
  snippet: "'${1:pattern}'",
  read: (setting, { compilePattern }) =>
    readSettingPatterns(setting).map((source) => createCheck(compilePattern(source, 'forbid', 'line'))),
};
