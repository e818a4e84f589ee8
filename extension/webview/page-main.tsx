/** The script of every page in the editor. It prints what the extension sends. */

import { type ComponentChildren, type JSX, render } from 'preact';
import { Article } from '../../core/reading/components/article';
import { Host, type LinkProps } from '../../core/reading/components/page-host';
import { reveal } from '../../core/reading/components/reveal';
import { DiagramWorker } from '../../core/reading/diagrams/diagram-worker';
import { createConversationHost, restoreWriting, startWriting } from './conversation-host';
import { post } from './editor-api';
import { Inbox } from './inbox';
import { drawInbox } from './inbox-focus';
import type { MessageToPage, ShownPage } from './page-messages';
import { Question } from './question';
import { revealPlace } from './reveal-place';

/** Defined by diagrams.js, which only a page with a diagram loads. A webview can start a worker only from a blob. */
declare const runDiagramWorker: (() => void) | undefined;

const worker = new DiagramWorker(
  () => new Worker(URL.createObjectURL(new Blob([`(${String(runDiagramWorker)})()`], { type: 'text/javascript' }))),
);

/** VS Code opens an HTTPS link. It would ask for trust before any command, so the extension runs those itself. */
function Link(props: LinkProps): JSX.Element {
  const { href } = props;
  const onClick = (event: MouseEvent & { readonly currentTarget: Element }): void => {
    if (href.startsWith('https:')) return;
    event.preventDefault();
    event.stopPropagation();
    if (!href.startsWith('#')) return post({ kind: 'follow', href });
    // Several cards can have the same anchor, such as that of a footnote.
    const text = event.currentTarget.closest('.item') ?? document;
    const ids = [href.slice(1), new URLSearchParams(`id=${href.slice(1)}`).get('id')];
    reveal([...text.querySelectorAll<HTMLElement>('[id]')].find(({ id }) => ids.includes(id)));
  };
  return <a {...props} onClick={onClick} />;
}

function printPage(page: ShownPage): ComponentChildren {
  if (page.kind === 'inbox') return <Inbox page={page} />;
  return (
    <main class="entry">
      {page.kind === 'message' && <p class="verbatim">{page.text}</p>}
      {page.kind === 'question' && <Question page={page} />}
      {page.kind === 'article' && (
        <Article page={page.article} host={createConversationHost(page.article.conversation?.key ?? '')} />
      )}
    </main>
  );
}

let shownPage: ShownPage | undefined;

function draw(page = shownPage): void {
  const root = document.getElementById('page');
  if (page === undefined || root === null) return;
  shownPage = page;

  const isDark = document.body.matches('.vscode-dark, .vscode-high-contrast:not(.vscode-high-contrast-light)');
  const diagrams = typeof runDiagramWorker === 'function' ? { worker, isDark } : undefined;
  const print = (): void => render(<Host.Provider value={{ Link, diagrams }}>{printPage(page)}</Host.Provider>, root);
  if (page.kind === 'inbox') return drawInbox(page, print);
  print();
  if (page.kind !== 'article') return;
  revealPlace(page.place?.request ?? '', page.place?.anchor);
  restoreWriting();
}

addEventListener('message', ({ data: message }: MessageEvent<MessageToPage>) => {
  if (message.kind === 'draw') draw(message.page);
  // The button knows the user's choices, and does nothing while it is disabled.
  if (message.kind === 'confirm') document.getElementById('confirm')?.click();
  if (message.kind === 'focus' && startWriting(message.isObjection)) post({ kind: 'focused' });
});
// Diagrams need their script, and follow the theme.
addEventListener('load', () => draw());
new MutationObserver(() => draw()).observe(document.body, { attributeFilter: ['class'] });
post({ kind: 'ready' });
