/** The pages on which the user reads a rule, or changes to rules, before anything is written or shared. */

import { toTabName } from '../common/safe-text';
import { textToHtml, titleToHtml } from '../feed/pages/page-html';
import { renderChanges } from './changes-page-html';
import type { PromptPage } from './prompt-page';
import type { ChangeList, NewRulePreview, RulePageData } from './rule-info';
import { renderMatches, renderRuleDetails } from './rule-page-html';

const BUTTON_LABELS = { share: 'Share Rule', create: 'Create Rule', update: 'Accept Update' } as const;

interface Confirmation {
  readonly kind: keyof typeof BUTTON_LABELS;
  readonly question: string;
}

interface RuleConfirmation extends Confirmation {
  readonly rule: RulePageData;
  /** Exactly what will be sent or written. */
  readonly text: string;
}

/** @param backLabel adds a button that returns to the previous step */
function ask(
  page: PromptPage,
  { kind, question }: Confirmation,
  title: string,
  body: string,
  backLabel?: string,
): Promise<'confirm' | 'back' | undefined> {
  const backButton = backLabel === undefined ? '' : `<button id="back" class="secondary">${backLabel}</button>`;
  const html = `<div class="actions"><button id="confirm">${BUTTON_LABELS[kind]}</button>${backButton}<span>${textToHtml(question)}</span></div>
${body}`;
  const script = `const getChoice = () => 'confirm';
document.getElementById('back')?.addEventListener('click', () => editor.postMessage('back'));`;
  return page.ask({ kind, title: toTabName(title), html, script });
}

const renderRule = (rule: RulePageData, text: string): string => `<h1>${titleToHtml(rule.title)}</h1>
<p class="muted">Rule ${textToHtml(rule.name)}</p>
${renderRuleDetails(rule)}
<details><summary class="muted">Exact text</summary><pre><code>${text.split('\n').map(textToHtml).join('\n')}</code></pre></details>`;

export async function confirmRule(page: PromptPage, confirmation: RuleConfirmation): Promise<boolean> {
  const { kind, rule, text } = confirmation;
  return (await ask(page, confirmation, `${BUTTON_LABELS[kind]} ${rule.name}`, renderRule(rule, text))) === 'confirm';
}

/**
 * Shows a rule and its matches before it is written.
 * @returns undefined if the user closes the page
 */
export function confirmNewRule(
  page: PromptPage,
  root: string,
  question: string,
  { rule, text, matches }: NewRulePreview,
): Promise<'confirm' | 'back' | undefined> {
  const body = renderRule(rule, text) + (matches === undefined ? '' : renderMatches(root, matches));
  return ask(page, { kind: 'create', question }, `${BUTTON_LABELS.create} ${rule.name}`, body, 'Change Check…');
}

export const confirmChanges = async (
  page: PromptPage,
  confirmation: Confirmation,
  changeList: ChangeList,
): Promise<boolean> => (await ask(page, confirmation, changeList.summary, renderChanges(changeList))) === 'confirm';
