/** `require`: a pattern that each file must contain. */
import type { CheckKind, FileCheck } from './check-kind';
import { readSettingPatterns } from './front-matter';
import type { Pattern } from './patterns';

const createCheck = (pattern: Pattern): FileCheck => ({
  subject: 'file',
  kind: 'require',
  value: pattern.source,
  description: `Requires: ${pattern.source}`,
  pattern: pattern.source,
  size: pattern.size,
  textPatterns: [pattern],
  findViolations: (file) =>
    file.contains(pattern) ? [] : [{ detail: `Nothing in this file matches: ${pattern.source}` }],
});

export const REQUIRE_KIND: CheckKind = {
  name: 'require',
  summary: 'An RE2 pattern that each file must contain.',
  snippet: "'${1:pattern}'",
  read: (setting, { compilePattern }) =>
    readSettingPatterns(setting).map((source) => createCheck(compilePattern(source, 'require', 'text'))),
};
