/** Renders a rule's page. All of the rule's text is untrusted. Does not import `vscode`. */
import path from 'node:path';
import { groupBy } from '../../core/base/group-by';
import { pluralize } from '../../core/base/units';
import { codeToHtml, markdownToHtml, textToHtml, titleToHtml, toCommandHref } from './page-html';
import type { MatchList, RulePageData } from './rule-info';

/** The only command that a rule's page can run, with a {@link FileRange}. */
export const OPEN_MATCH_COMMAND = 'ctxHub.openRuleMatch';

export interface FileRange {
  /** An absolute path. */
  readonly file: string;
  /** One-based, like the columns. */
  readonly line: number;
  readonly column: number;
  readonly endColumn: number;
}

export function formatMatchTotal({ count, isComplete }: MatchList): string {
  if (count === 0) return isComplete ? 'no matches' : 'no matches (incomplete search)';
  return `${isComplete ? '' : 'at least '}${pluralize(count, 'match', 'matches')}`;
}

/** Returns the text that a pattern stands for, or else the pattern, if it has wildcards. */
function toLiteral(pattern: string): string {
  const isLiteral = /^(?:[^\\^$.*+?()[\]{}|]|\\[^\w]|\\b|\\s\+)*$/.test(pattern);
  const unescape = (_escape: string, text: string): string => (text === 'b' ? '' : text === 's+' ? ' ' : text);
  return isLiteral ? pattern.replaceAll(/\\(s\+|.)/g, unescape) : pattern;
}

function renderCheck({ description, pattern }: RulePageData['checks'][number]): string {
  const start = description.indexOf(`: ${pattern}`);
  if (start === -1) return textToHtml(description);
  const notes = description.slice(start + 2 + pattern.length).trim();
  const [first = '', ...rest] = notes.replace(/^\((.*)\)$/, '$1.');
  const details =
    notes === '' ? '' : `<br><span class="muted">${textToHtml(first.toUpperCase() + rest.join(''))}</span>`;
  const source = pattern.replace(/^\(\?i\)/, '');
  const code = codeToHtml(toLiteral(source)) + (source === pattern ? '' : ' in any letter case');
  return `${textToHtml(description.slice(0, start))} ${code}${details}`;
}

/** Agents read a check's message, so the user must be able to read it before following the rule. */
const renderMessage = ({ message }: RulePageData['checks'][number]): string =>
  message === undefined ? '' : `<br><span class="muted">Message: ${textToHtml(message)}</span>`;

/** An example can have several lines. */
const renderExample = (example: string): string => example.trimEnd().split(/\r?\n/).map(codeToHtml).join('<br>');

function renderFiles({ scope, globs }: RulePageData): string {
  if (scope !== 'globs') return scope === 'always' ? 'All files' : 'None. Agents read the rule when it seems relevant.';
  const included = globs.filter((glob) => !glob.startsWith('!')).map(codeToHtml);
  const excluded = globs.filter((glob) => glob.startsWith('!')).map((glob) => codeToHtml(glob.slice(1)));
  return (included.join(', ') || 'All files') + (excluded.length === 0 ? '' : `, except ${excluded.join(', ')}`);
}

const SEVERITIES = { error: 'Error', warning: 'Warning' } as const;

/** Renders everything but the title and the matches. */
export function renderRuleDetails(rule: RulePageData): string {
  const { body, checks, severity, examples, exceptions, source } = rule;
  const rows: readonly (readonly [name: string, lines: readonly string[]])[] = [
    [
      'Checks',
      checks.length > 0
        ? checks.map((check) => renderCheck(check) + renderMessage(check))
        : ['None. Agents read the rule, but nothing is underlined.'],
    ],
    ['Files', [renderFiles(rule)]],
    ['Severity', severity === undefined ? [] : [SEVERITIES[severity]]],
    ['Not allowed', examples.fail.map(renderExample)],
    ['Allowed', examples.pass.map(renderExample)],
    ['Source', [textToHtml(source)]],
    ['Exceptions', exceptions.map(textToHtml)],
  ];
  const facts = rows
    .filter(([, lines]) => lines.length > 0)
    .map(([name, lines]) => `<dt>${name}</dt><dd>${lines.map((line) => `<div>${line}</div>`).join('')}</dd>`);
  return `${markdownToHtml(body)}<dl>${facts.join('')}</dl>`;
}

function renderMatches(root: string, matches: MatchList): string {
  const groups = [...groupBy(matches.listed, ({ file }) => file)].map(([file, inFile]) => {
    const rows = inFile.map(({ text, line, column, endColumn }) => {
      const href = toCommandHref(OPEN_MATCH_COMMAND, { file: path.join(root, file), line, column, endColumn });
      return `<li><a href="${href}" title="Go to line ${line}"><span class="muted">${line}</span>${codeToHtml(text)}</a></li>`;
    });
    return `<div>${textToHtml(file)}</div><ul class="matches">${rows.join('')}</ul>`;
  });
  const hidden = matches.count - matches.listed.length;
  const more =
    hidden > 0 ? `<p class="muted">${hidden} more. To list them all, run <code>ctx check --all</code>.</p>` : '';
  const total = formatMatchTotal(matches).replace(/^./, (letter) => letter.toUpperCase());
  return `<h2>${total} in this project</h2>${groups.join('')}${more}`;
}

export interface RulePageContent {
  readonly root: string;
  readonly rule: RulePageData;
  /** Plain text to show above the rule. */
  readonly warnings: readonly string[];
  /** A string says why the matches aren't shown. */
  readonly matches: MatchList | string | undefined;
}

export const renderNotes = (notes: readonly string[]): string =>
  notes.map((note) => `<p class="note">${textToHtml(note)}</p>`).join('');

export function renderRulePage({ root, rule, warnings, matches }: RulePageContent): string {
  const range = { file: rule.definition, line: 1, column: 1, endColumn: 1 };
  const edit =
    rule.definition === undefined
      ? ''
      : ` · <a href="${toCommandHref(OPEN_MATCH_COMMAND, range)}" title="Open the rule's file">Edit</a>`;
  return [
    `<h1>${titleToHtml(rule.title)}</h1>`,
    `<p class="muted">Rule ${textToHtml(rule.id)}${edit}</p>`,
    renderNotes(warnings),
    renderRuleDetails(rule),
    typeof matches === 'string' ? `<p class="muted">${textToHtml(matches)}</p>` : '',
    typeof matches === 'object' ? renderMatches(root, matches) : '',
  ].join('\n');
}
