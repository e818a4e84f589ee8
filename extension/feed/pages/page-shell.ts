/** The empty document that every page starts as. It has none of a user's text. Does not import `vscode`. */

import { randomUUID } from 'node:crypto';

/** The bundles of `webview/page-main.tsx` and `webview/page.css`. */
declare const CTX_PAGE_SCRIPT: string;
declare const CTX_PAGE_STYLE: string;

/**
 * Returns a document that can't load anything, or run any script but ours.
 * @param diagramsUrl the address of the script that lays out diagrams, if the page has any
 */
export function createPageShell(diagramsUrl: string | undefined): string {
  const nonce = randomUUID();
  // The worker that lays out diagrams inherits this policy.
  const workerPolicy = diagramsUrl === undefined ? '' : '; worker-src blob:';
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src data:; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'${workerPolicy}">
<title>ctx Hub</title>
<style nonce="${nonce}">${CTX_PAGE_STYLE}</style>
</head>
<body>
<div id="page"></div>
<script nonce="${nonce}">${CTX_PAGE_SCRIPT}</script>
${diagramsUrl === undefined ? '' : `<script nonce="${nonce}" src="${diagramsUrl}"></script>`}
</body>
</html>`;
}
