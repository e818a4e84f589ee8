/** The page on which the user reads a source's rules and chooses which of them to follow. */

import { textToHtml, titleToHtml } from '../feed/pages/page-html';
import type { MatchList } from '../language/rules/rule-matches';
import type { PromptPage } from './prompt-page';
import type { PendingUpdate, SourceOffer } from './rule-info';
import { formatMatchTotal, renderNotes, renderRuleDetails } from './rule-page-html';

const SCRIPT = `
const boxes = [...document.querySelectorAll('.offer input')];
const [all, partial] = ['all', 'partial'].map((id) => document.getElementById(id));
const getChoice = () => boxes.flatMap((box, index) => (box.checked ? [index] : []));
document.addEventListener('change', ({ target }) => {
  if (target === all) for (const box of boxes) box.checked = all.checked;
  const { length } = getChoice();
  all.checked = length === boxes.length;
  all.indeterminate = length > 0 && !all.checked;
  partial.hidden = !all.indeterminate;
  button.disabled = length === 0;
  button.textContent = 'Follow ' + length + (length === 1 ? ' Rule' : ' Rules');
});
function onData(labels) {
  for (const [index, count] of document.querySelectorAll('.count').entries()) count.textContent = labels[index];
}
`;

function renderFollowPage({ summary }: PendingUpdate, { rules, notes }: SourceOffer, question: string): string {
  const rows = rules.map(
    (rule) => `<div class="offer">
<input type="checkbox" checked aria-label="Follow ${textToHtml(rule.name)}">
<details${rules.length === 1 ? ' open' : ''}>
<summary><span class="count muted">counting…</span>${titleToHtml(rule.title)}</summary>
${renderRuleDetails(rule)}
</details>
</div>`,
  );
  return `<h1>${textToHtml(summary)}</h1>
<p>${textToHtml(question)}</p>
${renderNotes(notes)}
<div class="actions">
<button id="confirm">Follow ${rules.length} ${rules.length === 1 ? 'Rule' : 'Rules'}</button>
<label${rules.length === 1 ? ' hidden' : ''}><input id="all" type="checkbox" checked> Select all</label>
<span id="partial" class="muted" hidden>Rules that the source adds later won't be followed.</span>
</div>
${rows.join('\n')}`;
}

interface FollowRequest {
  readonly update: PendingUpdate;
  readonly offer: SourceOffer;
  readonly question: string;
  /** Each rule's matches in the project. */
  readonly pendingMatches: Promise<readonly (MatchList | undefined)[]>;
}

/** @returns the names of the chosen rules, or undefined if the user closes the page */
export async function chooseRulesToFollow(
  page: PromptPage,
  { update, offer, question, pendingMatches }: FollowRequest,
): Promise<readonly string[] | undefined> {
  const formatMatchLabel = (matches: MatchList | undefined, index: number): string => {
    if (matches) return formatMatchTotal(matches);
    return offer.rules[index]?.checks.length === 0 ? 'no check' : 'checks changes';
  };
  const pendingLabels = pendingMatches.then(
    (results) => results.map(formatMatchLabel),
    () => offer.rules.map(() => "couldn't count matches"),
  );

  const html = renderFollowPage(update, offer, question);
  const checkedIndexes = await page.ask<number[]>({
    kind: 'follow',
    title: update.summary,
    html,
    script: SCRIPT,
    data: pendingLabels,
  });
  return checkedIndexes && offer.rules.filter((_, index) => checkedIndexes.includes(index)).map(({ name }) => name);
}
