/** The frame, style and escaping that the extension's pages share. Does not import `vscode`. */

import { randomUUID } from 'node:crypto';
import { Marked } from 'marked';
import { escapeInvisible, escapeLine } from '../../../core/model/entry/untrusted-text';
import { escapeHtml } from '../../../core/reading/page/print-html';
import { sanitizeInlineMarkdown, sanitizeMarkdown } from './entry-markdown';
import { ENTRY_PAGE_STYLE } from './entry-page-style';

/** Renders one line of untrusted text exactly as it is written. */
export const textToHtml = (text: string): string => escapeHtml(escapeLine(text.replaceAll('\t', ' ')));
export const codeToHtml = (text: string): string => `<code>${textToHtml(text)}</code>`;

/** The Markdown is already sanitized. These renderers are a second line of defense. */
export const createMarked = (): Marked =>
  new Marked({ renderer: { html: ({ text }) => escapeHtml(text), image: ({ text }) => escapeHtml(text) } });

const marked = createMarked();

export const titleToHtml = (title: string): string =>
  marked.parseInline(sanitizeInlineMarkdown(escapeLine(title)), { async: false });

/** Renders untrusted Markdown. Images and HTML become text, and links show their destination. */
export const markdownToHtml = (markdown: string): string =>
  marked.parse(sanitizeMarkdown(escapeInvisible(markdown)), { async: false });

export const toCommandUri = (command: string, ...args: readonly unknown[]): string =>
  `command:${command}?${encodeURIComponent(encodeURIComponent(JSON.stringify(args)))}`;

export const toCommandHref = (command: string, ...args: readonly unknown[]): string =>
  escapeHtml(toCommandUri(command, ...args));

const STYLE = `
body { max-width: 760px; padding: 12px 24px 32px; line-height: 1.5; overflow-wrap: anywhere; }
h1 { font-size: 1.6em; font-weight: 600; line-height: 1.35; margin: 8px 0 4px; }
h2, h3 { font-size: 1.1em; font-weight: 600; margin: 20px 0 6px; }
p, ul { margin: 8px 0; }
a { text-decoration: none; }
a:hover { text-decoration: underline; }
code { font-family: var(--vscode-editor-font-family); font-size: 0.92em; color: inherit; }
pre { padding: 8px 12px; overflow-x: auto; border-radius: 4px; background: var(--vscode-textCodeBlock-background); }
pre code { padding: 0; background: none; }
.muted, dt { color: var(--vscode-descriptionForeground); }
.note { padding: 6px 12px; border-left: 3px solid var(--vscode-editorWarning-foreground); background: var(--vscode-textBlockQuote-background); }
.note p { margin: 4px 0; }
hr { border: 0; border-top: 1px solid var(--vscode-panel-border); }
dl { display: grid; grid-template-columns: max-content 1fr; gap: 6px 20px; margin: 16px 0; }
dd { margin: 0; }
.matches { list-style: none; padding: 0; margin: 2px 0 10px; }
.matches a { display: flex; gap: 12px; align-items: baseline; padding: 1px 4px; color: inherit; text-decoration: none; }
.matches a:hover { background: var(--vscode-list-hoverBackground); }
.matches .muted { flex: none; min-width: 3ch; text-align: right; }
.matches code { padding: 0; background: none; white-space: pre; overflow: hidden; text-overflow: ellipsis; }
.diff { padding: 6px 0; border: 1px solid var(--vscode-panel-border); border-radius: 4px; font-family: var(--vscode-editor-font-family); font-size: 0.92em; white-space: pre-wrap; }
.diff > * { display: block; padding: 0 12px 0 28px; text-decoration: none; }
.diff > ::before { content: ' '; display: inline-block; width: 18px; margin-left: -18px; }
.diff ins::before { content: '+'; }
.diff del::before { content: '−'; }
.diff ins { background: var(--vscode-diffEditor-insertedLineBackground); }
.diff del { background: var(--vscode-diffEditor-removedLineBackground); }
.diff mark { forced-color-adjust: none; color: var(--vscode-foreground); font-weight: 600; background: var(--vscode-diffEditor-insertedTextBackground); }
.diff del mark { background: var(--vscode-diffEditor-removedTextBackground); }
/* High-contrast themes have borders instead of these backgrounds. */
.diff mark { outline: 1px dashed var(--vscode-diffEditor-insertedTextBorder, transparent); }
.diff del mark { outline-color: var(--vscode-diffEditor-removedTextBorder, transparent); }
.vscode-high-contrast .diff mark { background: none; }
.actions { position: sticky; top: 0; display: flex; gap: 16px; align-items: center; padding: 10px 0; background: var(--vscode-editor-background); }
.offer { display: flex; gap: 8px; align-items: baseline; padding: 8px 0; border-top: 1px solid var(--vscode-panel-border); }
.offer details { flex: 1; min-width: 0; }
.offer .count { float: right; margin-left: 16px; }
.vscode-dark input, .vscode-high-contrast:not(.vscode-high-contrast-light) input { color-scheme: dark; }
summary, label, button, input { cursor: pointer; }
input { margin: 0 4px 0 0; position: relative; top: 2px; accent-color: var(--vscode-button-background); }
.buttons { display: flex; flex-wrap: wrap; gap: 8px; margin: 12px 0; }
a.button { padding: 3px 12px; text-decoration: none; }
button, .button { flex: none; padding: 5px 14px; font: inherit; border: 1px solid var(--vscode-button-border, transparent); border-radius: 4px; color: var(--vscode-button-foreground); background: var(--vscode-button-background); }
button:hover { background: var(--vscode-button-hoverBackground); }
.secondary, a.secondary:hover { color: var(--vscode-button-secondaryForeground); background: var(--vscode-button-secondaryBackground); }
.secondary:hover, a.secondary:hover { background: var(--vscode-button-secondaryHoverBackground); }
button:disabled { opacity: 0.5; cursor: default; }
`;

/** A script's code, or the address of the one that draws diagrams, with any code to run before it. */
type PageScript = string | { readonly url: string; readonly code?: string | undefined };

/** Wraps HTML in a document that can't load anything, or run any script but the given one. */
export function toHtmlDocument(body: string, script?: PageScript, style = ''): string {
  const nonce = randomUUID();
  // The worker that lays out diagrams inherits this policy.
  const workerPolicy = typeof script === 'object' ? '; worker-src blob:' : '';

  const code = typeof script === 'object' ? script.code : script;
  let scriptTags = '';
  if (code !== undefined) scriptTags += `<script nonce="${nonce}">${code}</script>`;
  if (typeof script === 'object') scriptTags += `<script nonce="${nonce}" src="${escapeHtml(script.url)}"></script>`;

  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src data:; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'${workerPolicy}">
<style nonce="${nonce}">${STYLE}${ENTRY_PAGE_STYLE}${style}</style>
</head>
<body>
${body}
${scriptTags}
</body>
</html>`;
}
