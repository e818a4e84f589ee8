/** Renders changes to rules for review. All of the text is untrusted. Does not import `vscode`. */

import { renderDiff } from '../feed/pages/diff-html';
import { textToHtml, titleToHtml } from '../feed/pages/page-html';
import type { ChangeList, RuleTextChange } from './rule-info';
import { renderNotes } from './rule-page-html';

function renderChange({ title, description, oldText, newText }: RuleTextChange): string {
  return `<h2>${titleToHtml(title)}</h2>
<p class="muted">${textToHtml(description)}</p>
${renderDiff(oldText, newText)}`;
}

export const renderChanges = ({ summary, notes, changes }: ChangeList): string =>
  [`<h1>${textToHtml(summary)}</h1>`, renderNotes(notes), ...changes.map(renderChange)].join('\n');
