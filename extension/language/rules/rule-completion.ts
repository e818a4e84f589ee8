/** Completion in a rule file: a template for an empty file, and the settings and their values in the front matter. */

import { type CompletionItem, CompletionItemKind, InsertTextFormat, type Position, Range } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { findFrontMatter } from '../../../core/model/context-files/front-matter';
import { CHECK_KINDS } from '../../../core/rules/checks/check-kinds';

type Suggestion = readonly [label: string, snippet: string, documentation: string];

const TEMPLATE: Suggestion = [
  'New rule',
  "---\nglobs: ['${1:**/*.sql}']\nforbid: '${2:pattern}'\nseverity: warning\n---\n\n# ${3:Title}\n\n${4:Reason}\n",
  'A rule with globs, a pattern, a title and a reason.',
];

const CHECKS = CHECK_KINDS.map(({ name, snippet, summary }): Suggestion => [name, `${name}: ${snippet}`, summary]);

const SETTINGS: readonly Suggestion[] = [
  ['globs', "globs: ['${1:**/*.sql}']", 'The files that the rule applies to. Start a glob with ! to exclude files.'],
  ...CHECKS,
  ['exclude', "exclude: ['${1:vendor/}']", 'Files that the rule does not apply to, like a ! glob.'],
  ['severity', 'severity: ${1:error}', 'Either warning (the default) or error, which fails "ctx check".'],
  ['examples', "examples:\n  pass: ['${1:good}']\n  fail: ['${2:bad}']", 'Snippets that test the patterns.'],
  ['alwaysApply', 'alwaysApply: ${1:true}', 'Applies the rule to every file, even if it has globs.'],
];

const EXAMPLE_LISTS: readonly Suggestion[] = [
  ['pass', "pass: ['${1:good}']", 'Snippets that follow the rule.'],
  ['fail', "fail: ['${1:bad}']", 'Snippets that break the rule.'],
];

const PATTERN_OPTIONS: readonly Suggestion[] = [
  ['pattern', "pattern: '${1:pattern}'", 'The RE2 pattern to look for.'],
  ['when', "when: '${1:pattern}'", 'Checks only the files that contain this pattern.'],
  [
    'unless',
    "unless: '${1:pattern}'",
    'Allows a match if its line or the comment above it has this pattern. For require, exempts the file.',
  ],
  ['skip', 'skip: [${1:tests, comments}]', 'Skips any of tests, generated, comments and strings.'],
  ['message', "message: '${1:text}'", "The text to report instead of the rule's title."],
];

const ON_OPTION: Suggestion = ['on', 'on: [${1:add}]', 'Checks only these changes: add, edit or delete.'];

const ALSO_CHANGE_OPTIONS: readonly Suggestion[] = [
  ['files', "files: '${1:docs.json}'", 'Globs. One of these files must be added or edited too.'],
  ON_OPTION,
  ['addedLine', "addedLine: '${1:pattern}'", 'Applies only if an added or edited line matches.'],
  ['removedLine', "removedLine: '${1:pattern}'", 'Applies only if a removed or edited line matches.'],
  ['exceptAuthors', "exceptAuthors: ['${1:renovate[bot]}']", 'The commit authors who are exempt.'],
  ...PATTERN_OPTIONS.filter(([label]) => label === 'skip' || label === 'message'),
];

/** The settings that can be nested in another one. */
const NESTED_SETTINGS = new Map<string, readonly Suggestion[]>([
  ['examples', EXAMPLE_LISTS],
  ['checks', CHECKS],
  ['require', PATTERN_OPTIONS],
  ['multilineforbid', [...PATTERN_OPTIONS, ['lines', 'lines: ${1:2}', 'How many lines the patterns see at a time.']]],
  ['onlychangedby', [['authors', "authors: ['${1:release-bot}']", 'Their names or email addresses.'], ON_OPTION]],
  ['alsochange', ALSO_CHANGE_OPTIONS],
  [
    'forbid',
    [...PATTERN_OPTIONS, ['fix', "fix: '${1:text}'", 'The text that replaces a match. $1 is the first group.']],
  ],
]);

const SETTING_VALUES = new Map<string, readonly Suggestion[]>([
  [
    'skip',
    [
      ['tests', 'tests', "Test files, and Rust's test modules."],
      ['generated', 'generated', "Files with a generator's notice or the linguist-generated attribute."],
      ['comments', 'comments', 'Matches that start in a comment.'],
      ['strings', 'strings', 'Matches that start in a string.'],
    ],
  ],
  [
    'forbidchange',
    [
      ['add', 'add', 'These files must not be created.'],
      ['edit', 'edit', 'These files must not be edited once they are merged.'],
      ['delete', 'delete', 'These files must not be deleted or renamed.'],
    ],
  ],
  [
    'severity',
    [
      ['error', 'error', 'A violation fails "ctx check".'],
      ['warning', 'warning', 'A violation fails only "ctx check --strict".'],
    ],
  ],
  [
    'alwaysapply',
    [
      ['true', 'true', 'The rule applies to every file.'],
      ['false', 'false', 'The rule applies to its globs, or on demand if it has none.'],
    ],
  ],
]);

/** Matches a line that is waiting for a value, such as `severity: ` or `  skip: [tests, `, and captures the key. */
const KEY_BEFORE_VALUE = /^[\s-]*(\w+): +(?:\[[\w, ]*)?$/;
/** Matches indentation, with or without a list item's dash. */
const INDENT_ONLY = /^\s*(?:- +)?$/;
/** Matches a key at any depth, such as `  - pattern:`, and captures its indentation and its name. */
const INDENTED_KEY = /^([\s-]*)(\w+):/;
/** Matches a snippet's tab stop, such as `${1:error}`, and captures its default text. */
const TAB_STOP = /\$\{\d:([^${}]*)\}/g;

const getSettingName = (line: string): string | undefined => /^(\w+):/.exec(line)?.[1]?.toLowerCase();

/** Finds the setting that a line is nested in: the nearest one above it that is indented less. */
function findParentSetting(linesAbove: readonly string[], indentWidth: number): string | undefined {
  for (const text of linesAbove.toReversed()) {
    const [, indent = '', key] = INDENTED_KEY.exec(text) ?? [];
    if (key !== undefined && indent.length < indentWidth) return key.toLowerCase();
  }
  return undefined;
}

/** @param before the current line up to the word that is being typed */
function listSuggestions(lines: readonly string[], line: number, before: string): readonly Suggestion[] {
  const isEmptyFile = lines.every((text, index) => index === line || text.trim() === '');
  if (isEmptyFile) return before === '' ? [TEMPLATE] : [];

  const { start = lines.length, end = lines.length } = findFrontMatter(lines) ?? {};
  if (line < start || line >= end) return [];

  // At the start of a line, offer the settings that the rule doesn't have yet.
  if (before === '') {
    const presentSettings = lines.slice(start, end).map(getSettingName);
    return SETTINGS.filter(([label]) => !presentSettings.includes(label.toLowerCase()));
  }

  // After a key, offer its values.
  const typedKey = KEY_BEFORE_VALUE.exec(before)?.[1];
  if (typedKey !== undefined) return SETTING_VALUES.get(typedKey.toLowerCase()) ?? [];

  // On an indented line, offer what can be nested in the setting above.
  if (!INDENT_ONLY.test(before)) return [];
  const parentSetting = findParentSetting(lines.slice(start, line), before.length) ?? '';
  return NESTED_SETTINGS.get(parentSetting) ?? SETTING_VALUES.get(parentSetting) ?? [];
}

export function getRuleCompletions(document: TextDocument, position: Position, hasSnippets: boolean): CompletionItem[] {
  const lines = document.getText().split(/\r\n|[\n\r]/);
  const typedText = (lines[position.line] ?? '').slice(0, position.character);
  const typedWord = typedText.split(/\W/).at(-1) ?? '';
  const start = typedText.length - typedWord.length;
  const range = Range.create(position.line, start, position.line, position.character);
  return listSuggestions(lines, position.line, typedText.slice(0, start)).map(([label, snippet, documentation]) => ({
    label,
    documentation,
    kind: label === snippet ? CompletionItemKind.Value : CompletionItemKind.Property,
    insertTextFormat: hasSnippets ? InsertTextFormat.Snippet : InsertTextFormat.PlainText,
    textEdit: { range, newText: hasSnippets ? snippet : snippet.replaceAll(TAB_STOP, '$1') },
  }));
}
