/** The page on which the user reads a source's rules and chooses which of them to follow. */
import * as vscode from 'vscode';
import { textToHtml, titleToHtml, toHtmlDocument } from './page-html';
import type { MatchList, PendingUpdate, SourceOffer } from './rule-info';
import { formatMatchTotal, renderNotes, renderRuleDetails } from './rule-page-html';

const SCRIPT = `
const editor = acquireVsCodeApi();
const boxes = [...document.querySelectorAll('.offer input')];
const [all, button, partial] = ['all', 'follow', 'partial'].map((id) => document.getElementById(id));
const listChosen = () => boxes.flatMap((box, index) => (box.checked ? [index] : []));
document.addEventListener('change', ({ target }) => {
  if (target === all) for (const box of boxes) box.checked = all.checked;
  const { length } = listChosen();
  all.checked = length === boxes.length;
  all.indeterminate = length > 0 && !all.checked;
  partial.hidden = !all.indeterminate;
  button.disabled = length === 0;
  button.textContent = 'Follow ' + length + (length === 1 ? ' Rule' : ' Rules');
});
button.addEventListener('click', () => editor.postMessage(listChosen()));
window.addEventListener('message', ({ data }) => {
  for (const [index, count] of document.querySelectorAll('.count').entries()) count.textContent = data[index];
});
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
<button id="follow">Follow ${rules.length} ${rules.length === 1 ? 'Rule' : 'Rules'}</button>
<label${rules.length === 1 ? ' hidden' : ''}><input id="all" type="checkbox" checked> Select all</label>
<span id="partial" class="muted" hidden>Rules that the source adds later won't be followed.</span>
</div>
${rows.join('\n')}`;
}

export class FollowPage implements vscode.Disposable {
  private panel: vscode.WebviewPanel | undefined;
  private followAll: (() => void) | undefined;

  /**
   * @param counting resolves to each rule's matches in the project
   * @returns the names of the chosen rules, or undefined if the user closes the page
   */
  async ask(
    update: PendingUpdate,
    offer: SourceOffer,
    question: string,
    counting: Promise<readonly (MatchList | undefined)[]>,
  ): Promise<readonly string[] | undefined> {
    this.panel?.dispose();
    const options = { enableScripts: true, retainContextWhenHidden: true, localResourceRoots: [] };
    const panel = vscode.window.createWebviewPanel('ctxHubFollow', update.summary, vscode.ViewColumn.Active, options);
    const { webview } = panel;
    this.panel = panel;
    webview.html = toHtmlDocument(renderFollowPage(update, offer, question), SCRIPT);
    const describe = (matches: MatchList | undefined, index: number): string =>
      matches ? formatMatchTotal(matches) : offer.rules[index]?.severity === undefined ? 'no check' : 'checks changes';
    void counting
      .then((results) => results.map(describe))
      .catch(() => offer.rules.map(() => "couldn't count matches"))
      .then((labels) => this.panel === panel && webview.postMessage(labels));
    const names = offer.rules.map(({ name }) => name);
    try {
      return await new Promise((resolve) => {
        this.followAll = () => resolve(names);
        webview.onDidReceiveMessage((chosen: number[]) => resolve(names.filter((_, index) => chosen.includes(index))));
        panel.onDidDispose(() => resolve(undefined));
      });
    } finally {
      if (this.panel === panel) this.panel = undefined;
      panel.dispose();
    }
  }

  /** Follows all rules on the open page. */
  confirm(): void {
    if (this.panel?.active === true) this.followAll?.();
  }

  dispose(): void {
    this.panel?.dispose();
  }
}
