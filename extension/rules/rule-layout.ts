/** Lays out the pages that show rules. All of a rule's text is untrusted. Does not import `vscode`. */

import path from 'node:path';
import { pluralize } from '../../core/base/units';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { capitalize } from '../../core/model/fields/labels';
import { buildTitle } from '../../core/reading/page/build-page';
import { buildRuleText } from '../../core/reading/page/build-rule';
import {
  type ArticleData,
  buildField,
  buildHref,
  type PageSection,
  type PageText,
} from '../../core/reading/page/page-data';
import { element, type PageNode } from '../../core/reading/page/tree';
import { buildDiff } from '../feed/pages/build-diff';
import { toCommandUri } from '../feed/pages/command-link';
import type { MatchList } from '../language/rules/rule-matches';
import type { ChangeList, RuleDetails, RulePageData } from './rule-info';

/** Takes a {@link FileRange}. */
export const OPEN_MATCH_COMMAND = 'ctxHub.openRuleMatch';

const ACTIONS = {
  edit: ['Edit', 'ctxHub.editRule'],
  turnOff: ['Turn Off…', 'ctxHub.turnOffRule'],
  turnOn: ['Turn On', 'ctxHub.turnOnRule'],
  delete: ['Delete…', 'ctxHub.deleteRule'],
} as const;

/** The only commands that a rule's page can run. */
export const PAGE_COMMANDS = [OPEN_MATCH_COMMAND, ...Object.values(ACTIONS).map(([, command]) => command)];

export interface FileRange {
  /** An absolute path. */
  readonly file: string;
  /** One-based, like the columns. */
  readonly line: number;
  readonly column: number;
  readonly endColumn: number;
}

export interface RulePageContent {
  readonly root: string;
  readonly rule: RulePageData;
  /** Undefined for a rule in the feed, which the project can't change. */
  readonly details?: Pick<RuleDetails, 'source' | 'off' | 'hasException'> | undefined;
  /** Plain text to show above the rule. */
  readonly warnings: readonly string[];
  /** A string says why the matches aren't shown. */
  readonly matches: MatchList | string | undefined;
}

export const buildRuleTitle = ({ title }: Pick<RulePageData, 'title'>): PageNode => buildTitle(escapeLine(title));

export function layOutRuleText(rule: RulePageData): PageText {
  const exceptions = rule.exceptions.map((exception) => element('p', {}, escapeLine(exception)));
  const fields = [
    buildField('Source', escapeLine(rule.source)),
    exceptions.length === 0 ? [] : buildField('Exceptions', exceptions),
  ];
  return buildRuleText(rule, rule.body, fields, {});
}

export function formatMatchTotal({ count, isComplete }: MatchList): string {
  if (count === 0) return isComplete ? 'no matches' : 'no matches (incomplete search)';
  return `${isComplete ? '' : 'at least '}${pluralize(count, 'match', 'matches')}`;
}

function layOutMatches(root: string, matches: MatchList | string): PageSection {
  if (typeof matches === 'string') return { title: 'Matches', items: [escapeLine(matches)] };
  const items = [...Map.groupBy(matches.listed, ({ file }) => file)].map(([file, fileMatches]): PageNode => {
    const links = fileMatches.map(({ text, line, column, endColumn }) => {
      const href = toCommandUri(OPEN_MATCH_COMMAND, { file: path.join(root, file), line, column, endColumn });
      const code = element('code', {}, escapeLine(text.replaceAll('\t', ' ')));
      return element('a', { href, class: 'match', title: `Go to line ${line}` }, `${line}  `, code);
    });
    return [escapeLine(file), links];
  });

  const unlistedCount = matches.count - matches.listed.length;
  if (unlistedCount > 0)
    items.push([`${unlistedCount} more. To list them all, run `, element('code', {}, 'ctx check --all'), '.']);
  return {
    title: `${capitalize(formatMatchTotal(matches))} in this project`,
    items: items.length === 0 ? [''] : items,
  };
}

function listActions({ root, rule, details }: RulePageContent): PageNode[] {
  if (details === undefined) return [];
  const isLocalRule = details.source === undefined;
  const actions: (readonly [label: string, command: string])[] = [];
  if (isLocalRule) actions.push(ACTIONS.edit);
  if (details.off === undefined) actions.push(ACTIONS.turnOff);
  if (details.hasException) actions.push(ACTIONS.turnOn);
  if (isLocalRule) actions.push(ACTIONS.delete);
  return actions.map(([label, command]) =>
    buildHref(toCommandUri(command, { target: { root, ruleId: rule.id } }), label),
  );
}

export function layOutRule(content: RulePageContent): ArticleData {
  const { root, rule, details, warnings, matches } = content;
  const place = details === undefined ? '' : ` in ${path.basename(root)}`;
  return {
    title: buildRuleTitle(rule),
    facts: [escapeLine(`Rule ${rule.id}${place}`)],
    caveat: details?.off && escapeLine(details.off),
    notices: warnings.map(escapeLine),
    actions: listActions(content),
    text: layOutRuleText({ ...rule, exceptions: rule.exceptions.filter((exception) => exception !== details?.off) }),
    sections: matches === undefined ? [] : [layOutMatches(root, matches)],
  };
}

export function layOutChanges({ summary, notes, changes }: ChangeList): ArticleData {
  const body = changes.map((change) => [
    element('h2', {}, buildRuleTitle(change)),
    element('p', { class: 'muted' }, escapeLine(change.description)),
    buildDiff(change.oldText, change.newText),
  ]);
  return {
    title: escapeLine(summary),
    facts: [],
    notices: notes.map(escapeLine),
    text: { isDocument: false, outline: [], body },
  };
}
