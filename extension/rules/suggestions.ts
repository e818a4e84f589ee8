/** Suggests the name, globs, pattern and text of a new rule. This module has no side effects. */

import path from 'node:path';
import { removeHeadingContext } from '../../core/integrations/import/guideline-headings';
import { listAboutPaths } from '../../core/model/context-files/about-paths';
import { getTitle } from '../../core/model/entry/entry';
import { toSingleLine, removeInvisible } from '../../core/model/entry/untrusted-text';
import { removeField } from '../../core/model/fields/edit';
import { METADATA_FIELD_NAMES } from '../../core/model/fields/field-table';
import { renderField } from '../../core/model/fields/labels';
import { MAX_RULE_TITLE_LENGTH } from '../../core/rules/base/limits';
import type { RuleDefinition } from '../../core/rules/formats/format-rule';
import { toRuleName } from '../../core/rules/formats/model';

const MAX_NAME_WORDS = 5;
const MAX_NAME_LENGTH = 40;
/** A longer selection is unlikely to appear again exactly as written. */
const MAX_LITERAL_LENGTH = 200;
/** Windows can't create files with these names, and `README.md` isn't read as a rule. */
const RESERVED_NAME = /^(?:con|prn|aux|nul|com\d|lpt\d|readme)$/;

/** Matches the words that start a new phrase, and that a name shouldn't end with. */
const LINKING_WORD = /^(?:a|an|and|as|at|by|for|from|in|instead|of|on|or|over|the|to|when|with)$/;

/** Uses the title's first clause, so "Use TIMESTAMPTZ, never TIMESTAMP" gives `use-timestamptz`. */
export function suggestRuleName(title: string): string {
  // A one-word prefix, as in "SQL: use TIMESTAMPTZ", doesn't end the clause.
  const [clause = ''] = title.replace(/^(\S+):/, '$1').split(/[,;:.]\s/);
  const words = toRuleName(clause.replaceAll(/['’]/g, '')).split(/[-.]/).slice(0, MAX_NAME_WORDS);
  while (words.length > 1 && LINKING_WORD.test(words.at(-1) ?? '')) words.pop();
  const name = toRuleName(words.join('-').slice(0, MAX_NAME_LENGTH));
  return name === '' || RESERVED_NAME.test(name) ? toRuleName(`${name} rule`) : name;
}

export function toUnusedName(name: string, isTaken: (candidate: string) => boolean): string {
  let candidate = name;
  for (let number = 2; isTaken(candidate); number++) candidate = `${name}-${number}`;
  return candidate;
}

/** Replaces glob syntax with `?`, which matches the character without the need for escaping. */
const toLiteralGlob = (text: string): string => text.replaceAll(/[*[\]{}()!,\\]/g, '?');

/** Suggests all files of the same kind: those with the same extension, or else with the same name. */
export function suggestGlob(file: string): string {
  const extension = path.extname(file);
  return extension === '' ? `**/${toLiteralGlob(path.basename(file))}` : `**/*${toLiteralGlob(extension)}`;
}

const REGEX_SYNTAX = /[\\^$.*+?()[\]{}|]/g;

/** Suggests a pattern that matches the selection's first line as whole words, with any spacing. */
export function suggestPattern(selection: string): string {
  const [line = ''] = selection.trim().split(/[\r\n]/, 1);
  const literal = line.trim();
  if (literal === '' || literal.length > MAX_LITERAL_LENGTH) return '';

  const escaped = literal.replaceAll(REGEX_SYNTAX, String.raw`\$&`);
  const withAnySpacing = escaped.replaceAll(/[ \t]+/g, String.raw`\s+`);
  const startBoundary = /^\w/.test(literal) ? String.raw`\b` : '';
  const endBoundary = /\w$/.test(literal) ? String.raw`\b` : '';
  return startBoundary + withAnySpacing + endBoundary;
}

export interface NewRuleInput {
  readonly title: string;
  readonly body: string;
  readonly globs: readonly string[];
  /** The pattern to forbid. Empty for a rule without a check. */
  readonly pattern: string;
}

export const toRuleDefinition = ({ pattern, ...input }: NewRuleInput): RuleDefinition => ({
  ...input,
  scope: input.globs.length === 0 ? 'always' : 'globs',
  checks: pattern === '' ? [] : [{ kind: 'forbid', value: pattern }],
  severity: 'warning',
  examples: { pass: [], fail: [] },
});

/** The paragraph in which an imported guideline keeps the globs of its file. */
const APPLIES_TO = 'Applies to: `';
const CODE_SPAN = /`([^`]+)`/g;

/** Keeps an entry's text, and drops the parts that describe the entry itself. The paths in its fields become the globs. */
export function suggestRuleFromEntry(content: string): NewRuleInput {
  const text = removeInvisible(content);
  const title = getTitle(text);
  const bodyText = METADATA_FIELD_NAMES.reduce(removeField, text.slice(title.length)).trim();
  const paragraphs = removeHeadingContext(`\n\n${bodyText}`).trim().split('\n\n');

  const appliesTo = paragraphs.find((paragraph) => paragraph.startsWith(APPLIES_TO));
  const globs = listAboutPaths(text).map((about) => (about.includes('*') ? about : toLiteralGlob(about)));
  for (const [, glob = ''] of appliesTo?.matchAll(CODE_SPAN) ?? []) globs.push(glob);

  const body = paragraphs.filter(
    (paragraph) => paragraph !== renderField('decision', title) && paragraph !== appliesTo,
  );
  // A title that is cut off is kept whole in the body.
  if (title.length > MAX_RULE_TITLE_LENGTH) body.unshift(title);
  return {
    title: toSingleLine(title, MAX_RULE_TITLE_LENGTH),
    body: body.join('\n\n').trim(),
    globs,
    pattern: '',
  };
}
