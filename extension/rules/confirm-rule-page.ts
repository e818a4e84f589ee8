/** The page on which the user reads one rule before it is shared or created. */
import { toTabName } from '../common/safe-text';
import { textToHtml, titleToHtml } from './page-html';
import type { PromptPage } from './prompt-page';
import type { RulePageData } from './rule-info';
import { renderRuleDetails } from './rule-page-html';

const BUTTON_LABELS = { share: 'Share Rule', create: 'Create Rule' } as const;

interface RuleConfirmation {
  readonly kind: keyof typeof BUTTON_LABELS;
  readonly question: string;
  readonly rule: RulePageData;
  /** Exactly what will be sent or written. */
  readonly text: string;
}

export async function confirmRule(
  page: PromptPage,
  { kind, question, rule, text }: RuleConfirmation,
): Promise<boolean> {
  const html = `<div class="actions"><button id="confirm">${BUTTON_LABELS[kind]}</button><span>${textToHtml(question)}</span></div>
<h1>${titleToHtml(rule.title)}</h1>
<p class="muted">Rule ${textToHtml(rule.name)}</p>
${renderRuleDetails(rule)}
<details><summary class="muted">Exact text</summary><pre><code>${text.split('\n').map(textToHtml).join('\n')}</code></pre></details>`;
  const title = toTabName(`${BUTTON_LABELS[kind]} ${rule.name}`);
  return (await page.ask({ kind, title, html, script: 'const getChoice = () => true;' })) === true;
}
