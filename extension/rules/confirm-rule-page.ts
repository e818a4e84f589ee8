/** The pages on which the user reads a rule, or changes to rules, before anything is written or shared. */

import { escapeInvisible, escapeLine } from '../../core/model/entry/untrusted-text';
import type { ArticleData } from '../../core/reading/page/page-data';
import { element } from '../../core/reading/page/tree';
import type { MatchList } from '../language/rules/rule-matches';
import type { PromptKind, PromptPage } from './prompt-page';
import type { ChangeList, NewRulePreview, PendingUpdate, RulePageData, SourceOffer } from './rule-info';
import { buildRuleTitle, formatMatchTotal, layOutChanges, layOutRule, layOutRuleText } from './rule-layout';

interface Confirmation {
  readonly kind: PromptKind;
  readonly question: string;
}

/** @param text exactly what will be sent or written */
function layOutWithText(rule: RulePageData, text: string, root = '', matches?: MatchList): ArticleData {
  const article = layOutRule({ root, rule: { ...rule, id: rule.name }, warnings: [], matches });
  const exactText = element('details', {}, element('summary', {}, 'Exact text'), {
    code: escapeInvisible(text),
    language: '',
  });
  return { ...article, text: { ...article.text, body: [article.text.body, exactText] } };
}

export async function confirmRule(
  page: PromptPage,
  { rule, text, ...confirmation }: Confirmation & Omit<NewRulePreview, 'matches'>,
): Promise<boolean> {
  return (await page.ask({ ...confirmation, name: rule.name, article: layOutWithText(rule, text) })) !== undefined;
}

/**
 * Shows a rule and its matches before it is written.
 * @returns undefined if the user closes the page
 */
export async function confirmNewRule(
  page: PromptPage,
  root: string,
  question: string,
  { rule, text, matches }: NewRulePreview,
): Promise<'confirm' | 'back' | undefined> {
  const article = layOutWithText(rule, text, root, matches);
  return (await page.ask({ kind: 'create', name: rule.name, question, article, backButton: 'Change Check…' }))?.kind;
}

export const confirmChanges = async (
  page: PromptPage,
  confirmation: Confirmation,
  changes: ChangeList,
): Promise<boolean> =>
  (await page.ask({ ...confirmation, name: changes.summary, article: layOutChanges(changes) })) !== undefined;

interface FollowRequest {
  readonly update: PendingUpdate;
  readonly offer: SourceOffer;
  readonly question: string;
  /** Each rule's matches in the project. */
  readonly pendingMatches: Promise<readonly (MatchList | undefined)[]>;
}

function describeMatches(rule: RulePageData, matches: MatchList | undefined): string {
  if (matches !== undefined) return formatMatchTotal(matches);
  return rule.checks.length === 0 ? 'no check' : 'checks changes';
}

/** @returns the names of the chosen rules, or undefined if the user closes the page */
export async function chooseRulesToFollow(
  page: PromptPage,
  { update: { summary }, offer: { rules, notes }, question, pendingMatches }: FollowRequest,
): Promise<readonly string[] | undefined> {
  const listOffers = (getCount: (rule: RulePageData, index: number) => string) =>
    rules.map((rule, index) => ({
      name: escapeLine(rule.name),
      title: buildRuleTitle(rule),
      text: layOutRuleText(rule),
      count: getCount(rule, index),
    }));
  const countedOffers = pendingMatches.then(
    (results) => listOffers((rule, index) => describeMatches(rule, results[index])),
    () => listOffers(() => "couldn't count matches"),
  );

  const article = { ...layOutChanges({ summary, notes, changes: [] }), facts: [escapeLine(question)] };
  const answer = await page.ask(
    { kind: 'follow', name: summary, question: '', article, offers: listOffers(() => 'counting…') },
    countedOffers,
  );
  if (answer?.kind !== 'confirm') return undefined;
  return rules.filter((_, index) => answer.chosen.includes(index)).map(({ name }) => name);
}
