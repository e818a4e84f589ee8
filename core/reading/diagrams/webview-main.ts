/**
 * Draws every `<pre><code class="language-mermaid">` of a VS Code webview, and again when the theme or the page changes.
 * The page's content security policy needs `worker-src blob:` and `img-src data:`. The worker inherits that policy, so it must not
 * have a `connect-src`.
 */

import { DiagramWorker } from './diagram-worker';
import { showDiagram } from './show-diagram';

/** The worker's code, which esbuild.mjs puts in the same file. A webview can start a worker only from a blob. */
declare function runDiagramWorker(): void;

const worker = new DiagramWorker(
  () => new Worker(URL.createObjectURL(new Blob([`(${runDiagramWorker.toString()})()`], { type: 'text/javascript' }))),
);

let diagrams: readonly { readonly container: HTMLElement; readonly source: string }[] = [];
let drawn: { readonly isDark: boolean; readonly controller: AbortController } | undefined;

function drawAll(): void {
  const newDiagrams = [...document.querySelectorAll('pre > code.language-mermaid')].map((code) => {
    const container = Object.assign(document.createElement('div'), { className: 'diagram' });
    code.parentElement?.replaceWith(container);
    return { container, source: code.textContent };
  });
  diagrams = [...diagrams.filter(({ container }) => container.isConnected), ...newDiagrams];

  const isDark = document.body.matches('.vscode-dark, .vscode-high-contrast:not(.vscode-high-contrast-light)');
  if (drawn?.isDark === isDark && newDiagrams.length === 0) return;
  drawn?.controller.abort();
  drawn = { isDark, controller: new AbortController() };
  for (const [index, { container, source }] of diagrams.entries())
    void showDiagram(container, { source, isDark, index }, worker, drawn.controller.signal);
}

drawAll();
new MutationObserver(drawAll).observe(document.body, { attributeFilter: ['class'] });
addEventListener('pagechange', drawAll);
