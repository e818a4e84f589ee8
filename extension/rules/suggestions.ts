/** Suggests the name, globs, pattern and text of a new rule. This module has no side effects. */
import path from 'node:path';
import { getTitle } from '../../core/entry/entry';
import { toSingleLine, removeInvisible } from '../../core/entry/untrusted-text';
import { removeHeadingContext } from '../../core/import/guideline-headings';
import { removeMetadataField } from '../../core/markdown/metadata-fields';
import type { CheckDefinition } from '../../core/rules/check-base';
import type { RuleDefinition } from '../../core/rules/format-rule';
import { MAX_RULE_TITLE_LENGTH } from '../../core/rules/limits';
import { toRuleName } from '../../core/rules/model';
import { listAboutPaths } from './about-paths';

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

/** Suggests a pattern that matches the selection's first line as whole words, with any spacing. */
export function suggestPattern(selection: string): string {
  const [line = ''] = selection.trim().split(/[\r\n]/, 1);
  const literal = line.trim();
  if (literal === '' || literal.length > MAX_LITERAL_LENGTH) return '';
  const escaped = literal.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`).replaceAll(/[ \t]+/g, String.raw`\s+`);
  const getWordBoundary = (edge: RegExp): string => (edge.test(literal) ? String.raw`\b` : '');
  return getWordBoundary(/^\w/) + escaped + getWordBoundary(/\w$/);
}

export interface RuleDraft {
  readonly title: string;
  readonly body: string;
  readonly globs: readonly string[];
}

export const toDraftDefinition = (draft: RuleDraft, checks: readonly CheckDefinition[]): RuleDefinition => ({
  ...draft,
  scope: draft.globs.length === 0 ? 'always' : 'globs',
  checks,
  severity: 'warning',
  examples: { pass: [], fail: [] },
});

/** The paragraph in which an imported guideline keeps the globs of its file. */
const APPLIES_TO = 'Applies to: `';

const MAX_SCOPED_TITLE_LENGTH = 2_000;
const FOLDER = String.raw`(?:\w[\w.-]*/)+(?![\w*])`;
const FOLDER_LIST = new RegExp(`\\b(?:in|inside|under) \`?${FOLDER}(?:\`?(?:,? (?:and|or)|,) \`?${FOLDER})*\`?`, 'gi');
const CLAUSE_BREAK = /[,;:.]\s|\s\(|\s[-–—]\s|—|\sand\s(?=never|don|do not|avoid|always|use)/i;
const NEGATION = /\b(?:never|don['’]?t|not|no|avoid)\b/i;
/** Matches the verbs with which a folder is where something goes, and not where a guideline applies. */
const PLACEMENT = /\b(?:put|place|keep|store|move|define|create|add|lives?|belongs?|go|goes|located)\b/i;

/** Whether the folders between two parts of a guideline limit the guideline's code, or belong to another statement. */
function isScopeBetween(before: string, after: string): boolean {
  const [clausesBefore, clausesAfter] = [before.split(CLAUSE_BREAK), after.split(CLAUSE_BREAK)];
  const clause = `${clausesBefore.pop() ?? ''} ${clausesAfter.shift() ?? ''}`;
  if (clause.trim() === '') return true;
  const prose = clause.replaceAll(/`[^`]*`/g, '');
  if (PLACEMENT.test(prose) && !NEGATION.test(prose)) return false;
  return clause.includes('`') || ![...clausesBefore, ...clausesAfter].join().includes('`');
}

/** Finds the folders in "Never use X in src/ or lib/", but not in "Use X only in src/" or "Put X in src/". */
function findNamedFolders(guideline: string): string[] {
  const title = guideline.slice(0, MAX_SCOPED_TITLE_LENGTH);
  if (/\b(?:only|except|outside|unless|but|allowed|fine)\b/i.test(title.replaceAll(/`[^`]*`/g, ''))) return [];
  const [folderList = ''] =
    [...title.matchAll(FOLDER_LIST)].find(({ index, 0: { length } }) =>
      isScopeBetween(title.slice(0, index), title.slice(index + length)),
    ) ?? [];
  return folderList.split(/[ `,]/).flatMap((word) => (word.endsWith('/') ? `${word}**` : []));
}

/** Keeps an entry's text, and drops the parts that describe the entry itself. The paths that it names become the globs. */
export function draftRuleFromEntry(content: string): RuleDraft {
  const text = removeInvisible(content);
  const title = getTitle(text);
  const fields = ['questions', 'about', 'replaces', 'confirmed', 'not confirmed', 'status'] as const;
  const bodyText = fields.reduce(removeMetadataField, text.slice(title.length)).trim();
  const paragraphs = removeHeadingContext(`\n\n${bodyText}`).trim().split('\n\n');
  const appliesTo = paragraphs.find((paragraph) => paragraph.startsWith(APPLIES_TO));
  const globs = [
    ...listAboutPaths(text).map((about) => (about.includes('*') ? about : toLiteralGlob(about))),
    ...[...(appliesTo ?? '').matchAll(/`([^`]+)`/g)].map(([, glob = '']) => glob),
  ];
  const body = paragraphs.filter((paragraph) => paragraph !== `**Decision**: ${title}` && paragraph !== appliesTo);
  return {
    title: toSingleLine(title, MAX_RULE_TITLE_LENGTH),
    // A title that is cut off is kept whole in the body.
    body: [...(title.length > MAX_RULE_TITLE_LENGTH ? [title] : []), ...body].join('\n\n').trim(),
    globs: globs.length > 0 ? globs : findNamedFolders(title),
  };
}
