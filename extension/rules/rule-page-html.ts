/** Renders a rule's page. All of the rule's text is untrusted. Does not import `vscode`. */

import path from 'node:path';
import { pluralize } from '../../core/base/units';
import { type SummaryField, summarizeRule } from '../../core/rules/formats/summary-fields';
import type { SummaryText } from '../../core/rules/patterns/pattern-summary';
import { CONVERSATION_COMMANDS } from '../feed/pages/conversation-html';
import { codeToHtml, markdownToHtml, textToHtml, titleToHtml, toCommandHref } from '../feed/pages/page-html';
import type { MatchList } from '../language/rules/rule-matches';
import type { RuleDetails, RulePageData } from './rule-info';

/** Takes a {@link FileRange}. */
export const OPEN_MATCH_COMMAND = 'ctxHub.openRuleMatch';

const ACTIONS = {
  edit: ['Edit', 'ctxHub.editRule'],
  turnOff: ['Turn Off…', 'ctxHub.turnOffRule'],
  turnOn: ['Turn On', 'ctxHub.turnOnRule'],
  delete: ['Delete…', 'ctxHub.deleteRule'],
} as const;

/** The only commands that a rule's page can run. */
export const PAGE_COMMANDS = [
  OPEN_MATCH_COMMAND,
  ...Object.values(CONVERSATION_COMMANDS),
  ...Object.values(ACTIONS).map(([, command]) => command),
];

export interface FileRange {
  /** An absolute path. */
  readonly file: string;
  /** One-based, like the columns. */
  readonly line: number;
  readonly column: number;
  readonly endColumn: number;
}

const renderCode = (code: string): string => code.split(/\r?\n/).map(codeToHtml).join('<br>');

const renderText = (text: SummaryText): string =>
  text.map((part) => (typeof part === 'string' ? textToHtml(part) : renderCode(part.code))).join('');

function renderField({ name, items }: SummaryField): string {
  const lines = items.flatMap(({ text, notes }) => [
    `<div>${renderText(text)}</div>`,
    ...notes.map((note) => `<div class="muted">${renderText(note)}</div>`),
  ]);
  return lines.length === 0 ? '' : `<dt>${name}</dt><dd>${lines.join('')}</dd>`;
}

/** Renders everything but the title and the matches. */
export function renderRuleDetails(rule: RulePageData): string {
  const toField = (name: string, lines: readonly string[]): SummaryField => ({
    name,
    items: lines.map((line) => ({ text: [line], notes: [] })),
  });
  const fields = [...summarizeRule(rule), toField('Source', [rule.source]), toField('Exceptions', rule.exceptions)];
  return `${markdownToHtml(rule.body)}<dl>${fields.map(renderField).join('')}</dl>`;
}

export function formatMatchTotal({ count, isComplete }: MatchList): string {
  if (count === 0) return isComplete ? 'no matches' : 'no matches (incomplete search)';
  return `${isComplete ? '' : 'at least '}${pluralize(count, 'match', 'matches')}`;
}

export function renderMatches(root: string, matches: MatchList): string {
  const groups = [...Map.groupBy(matches.listed, ({ file }) => file)].map(([file, fileMatches]) => {
    const rows = fileMatches.map(({ text, line, column, endColumn }) => {
      const href = toCommandHref(OPEN_MATCH_COMMAND, { file: path.join(root, file), line, column, endColumn });
      return `<li><a href="${href}" title="Go to line ${line}"><span class="muted">${line}</span>${codeToHtml(text)}</a></li>`;
    });
    return `<div>${textToHtml(file)}</div><ul class="matches">${rows.join('')}</ul>`;
  });

  const unlistedCount = matches.count - matches.listed.length;
  const unlistedHtml =
    unlistedCount > 0
      ? `<p class="muted">${unlistedCount} more. To list them all, run <code>ctx check --all</code>.</p>`
      : '';
  const totalText = formatMatchTotal(matches).replace(/^./, (letter) => letter.toUpperCase());
  return `<h2>${totalText} in this project</h2>${groups.join('')}${unlistedHtml}`;
}

export interface RulePageContent {
  /** The replies, flags and answers of a rule in the feed, as HTML. */
  readonly conversation?: string | undefined;
  readonly root: string;
  readonly rule: RulePageData;
  /** Undefined for a rule in the feed, which the project can't change. */
  readonly details?: Pick<RuleDetails, 'source' | 'off' | 'hasException'> | undefined;
  /** Plain text to show above the rule. */
  readonly warnings: readonly string[];
  /** A string says why the matches aren't shown. */
  readonly matches: MatchList | string | undefined;
}

export const renderNotes = (notes: readonly string[]): string =>
  notes.map((note) => `<p class="note">${textToHtml(note)}</p>`).join('');

function renderActions({ root, rule, details }: RulePageContent): string {
  if (details === undefined) return '';
  const isLocalRule = details.source === undefined;
  const actions: (readonly [label: string, command: string])[] = [];
  if (isLocalRule) actions.push(ACTIONS.edit);
  if (details.off === undefined) actions.push(ACTIONS.turnOff);
  if (details.hasException) actions.push(ACTIONS.turnOn);
  if (isLocalRule) actions.push(ACTIONS.delete);

  const links = actions.map(([label, command]) => {
    const href = toCommandHref(command, { target: { root, ruleId: rule.id } });
    return `<a class="button secondary" href="${href}">${label}</a>`;
  });
  return `<p class="buttons">${links.join('')}</p>`;
}

export function renderRulePage(content: RulePageContent): string {
  const { root, rule, details, warnings, matches } = content;
  const place = details === undefined ? '' : ` in ${textToHtml(path.basename(root))}`;
  const notes = details?.off === undefined ? warnings : [...warnings, details.off];
  return [
    `<h1>${titleToHtml(rule.title)}</h1>`,
    `<p class="muted">Rule ${textToHtml(rule.id)}${place}</p>`,
    renderActions(content),
    renderNotes(notes),
    renderRuleDetails({ ...rule, exceptions: rule.exceptions.filter((exception) => exception !== details?.off) }),
    content.conversation ?? '',
    typeof matches === 'string' ? `<p class="muted">${textToHtml(matches)}</p>` : '',
    typeof matches === 'object' ? renderMatches(root, matches) : '',
  ].join('\n');
}
