/** The pages on which the user reads a rule, or changes to rules, before anything is written or shared. */
import { toTabName } from '../common/safe-text';
import { renderChanges } from './changes-page-html';
import { textToHtml, titleToHtml } from './page-html';
import type { PromptPage } from './prompt-page';
import type { ChangeList, RulePageData } from './rule-info';
import { renderRuleDetails } from './rule-page-html';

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

async function confirm(
  page: PromptPage,
  { kind, question }: Confirmation,
  title: string,
  body: string,
): Promise<boolean> {
  const html = `<div class="actions"><button id="confirm">${BUTTON_LABELS[kind]}</button><span>${textToHtml(question)}</span></div>
${body}`;
  return (await page.ask({ kind, title: toTabName(title), html, script: 'const getChoice = () => true;' })) === true;
}

export function confirmRule(page: PromptPage, confirmation: RuleConfirmation): Promise<boolean> {
  const { kind, rule, text } = confirmation;
  const body = `<h1>${titleToHtml(rule.title)}</h1>
<p class="muted">Rule ${textToHtml(rule.name)}</p>
${renderRuleDetails(rule)}
<details><summary class="muted">Exact text</summary><pre><code>${text.split('\n').map(textToHtml).join('\n')}</code></pre></details>`;
  return confirm(page, confirmation, `${BUTTON_LABELS[kind]} ${rule.name}`, body);
}

export const confirmChanges = (
  page: PromptPage,
  confirmation: Confirmation,
  changeList: ChangeList,
): Promise<boolean> => confirm(page, confirmation, changeList.summary, renderChanges(changeList));
