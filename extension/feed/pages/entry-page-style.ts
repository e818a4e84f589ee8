/** The style of an entry's page, which follows VS Code's Markdown preview. */
export const ENTRY_PAGE_STYLE = `
body:has(.entry) { max-width: none; display: flex; gap: 32px; align-items: flex-start; --rule: color-mix(in srgb, var(--vscode-foreground) 20%, transparent); }
.entry { flex: 0 1 900px; min-width: 0; }
.entry h1 { font-size: 1.9em; line-height: 1.25; }
.byline { margin: 8px 0 16px; }
.byline a { white-space: nowrap; }
.entry .current { --tone: var(--vscode-charts-green); }
.entry .uncertain { --tone: var(--vscode-editorWarning-foreground); }
.entry .obsolete { --tone: var(--vscode-descriptionForeground); }
.status { margin-right: 6px; padding: 2px 9px; border: 1px solid var(--tone); border-radius: 12px; font-weight: 600; color: var(--vscode-foreground); background: color-mix(in srgb, var(--tone) 14%, transparent); }
.lead { margin: 14px 0; font-size: 1.22em; }
.lead.obsolete { color: var(--tone); }
.entry-actions p { display: flex; gap: 16px; margin: 12px 0; }
.front-matter { margin: 12px 0; border-collapse: collapse; color: var(--vscode-descriptionForeground); }
.front-matter :is(th, td) { padding: 1px 16px 1px 0; text-align: left; vertical-align: top; }
.front-matter th { font-weight: 600; overflow-wrap: normal; }
.comment { margin: 8px 0; font-size: 12px; white-space: pre-wrap; color: var(--vscode-descriptionForeground); }

.outline ul { margin: 4px 0; padding: 0; list-style: none; }
.outline li { padding: 2px 0; line-height: 1.35; }
.outline .minor { padding-left: 14px; }
.outline .least { padding-left: 28px; }
.outline :not(.related) + .related { margin-top: 8px; padding-top: 8px; border-top: 1px solid var(--rule); }
details.outline summary { color: var(--vscode-descriptionForeground); }
details.outline ul { padding-left: 14px; }
nav.outline { display: none; flex: 0 0 190px; position: sticky; top: 12px; max-height: calc(100vh - 24px); overflow-y: auto; font-size: 0.92em; }
nav.outline ul { padding-left: 12px; border-left: 1px solid var(--rule); }
nav.outline a:not(:hover) { color: var(--vscode-descriptionForeground); }
/* The outline must not take room from a wide table or diagram. */
@media (min-width: 1120px) { nav.outline { display: block; } details.outline { display: none; } }

.entry-text { margin-top: 20px; font-size: 1.08em; line-height: 1.6; }
.entry-text :where(p, ul, ol, pre, .wide, .callout, blockquote, dl, figure, details:not(.comment)) { margin: 12px 0; }
.entry-text :is(h2, h3, h4, h5, h6) { margin: 24px 0 10px; font-size: 1em; font-weight: 600; line-height: 1.25; scroll-margin-top: 12px; }
.entry-text h2 { font-size: 1.45em; padding-bottom: 0.3em; border-bottom: 1px solid var(--rule); }
.entry-text h3 { font-size: 1.22em; }
.entry-text:not(:has(h4)) .field { margin: 16px 0 2px; font-size: 1em; }
.entry-text:not(:has(h4)) .field + p { margin-top: 0; }
.entry-text :is(ul, ol) { padding-left: 2em; }
.entry-text li :is(ul, ol) { margin: 2px 0; }
.entry-text li p { margin: 6px 0; }
.entry-text ul > .task { list-style: none; }
.entry-text ul > .task input { margin: 0 0.5em 0 -1.45em; cursor: default; }
.entry-text dl { display: block; }
.entry-text dd { margin-left: 2em; }
.entry-text img { max-width: 100%; }
/* An image from the hub has no file to open, so selecting it shows it at full size. */
.entry-text img[tabindex] { cursor: zoom-in; }
.entry-text img[tabindex]:focus { max-width: none; width: auto; cursor: default; }
/* A diagram with a transparent background is usually drawn in black. */
:is(.vscode-dark, .vscode-high-contrast) .entry-text :not(.diagram-frame) > img { background: white; }
.dead-link { text-decoration: underline dotted var(--vscode-descriptionForeground); text-underline-offset: 3px; }
.entry-text a code { color: inherit; }
.entry-text pre { padding: 12px 16px; line-height: 1.4; tab-size: 4; }
.entry-text .verbatim, .entry-text .verbatim code { white-space: pre-wrap; overflow-wrap: anywhere; }
.entry-text .code-label { margin-bottom: -10px; font-size: 0.9em; }
.entry-text kbd { padding: 1px 5px; border: 1px solid var(--rule); border-radius: 4px; font-size: 0.9em; }
.entry-text :is(sub, sup) { line-height: 0; }
.entry-text :is(blockquote, .callout) { padding: 0 14px; border-left: 3px solid var(--alert, var(--rule)); background: none; }
.callout-title { font-weight: 600; color: var(--alert); }
.callout-note { --alert: var(--vscode-editorInfo-foreground); }
.callout-tip { --alert: var(--vscode-charts-green); }
.callout-important { --alert: var(--vscode-charts-purple); }
.callout-warning { --alert: var(--vscode-editorWarning-foreground); }
.callout-caution { --alert: var(--vscode-editorError-foreground); }
.entry-text .word { white-space: nowrap; }
.entry-text .long { min-width: 11em; }
.entry-text table { border-collapse: collapse; overflow-wrap: normal; font-size: 0.93em; }
/* A tall table's scroll bar is out of sight, so a shadow shows that there is more. It is covered at the table's end. */
.entry-text .wide {
  overflow-x: auto;
  background: linear-gradient(var(--vscode-editor-background) 0 0) right / 16px 100% no-repeat local,
    linear-gradient(to left, var(--rule), transparent) right / 14px 100% no-repeat scroll;
}
.entry-text :is(th, td) { padding: 5px 10px; vertical-align: top; border: 1px solid var(--rule); }
.entry-text th { background: color-mix(in srgb, var(--vscode-foreground) 5%, transparent); }
.entry-text th:not([align]) { text-align: left; }
.entry-text .footnotes { margin-top: 24px; padding-top: 8px; border-top: 1px solid var(--rule); font-size: 0.9em; }
.footnotes li > p:last-of-type { display: inline; }
.passage { --mark: color-mix(in srgb, var(--vscode-editorWarning-foreground) 16%, transparent); background: var(--mark); outline: 1px dashed var(--vscode-contrastActiveBorder, transparent); outline-offset: 4px; scroll-margin-top: 50vh; }
div.passage { border-radius: 1px; box-shadow: 0 0 0 4px var(--mark); }

.diagram { margin: 12px 0; }
.diagram :is(summary, button) { font-size: 12px; color: var(--vscode-descriptionForeground); }
.entry-text .diagram details { margin: 4px 0; }
.diagram button, .diagram button:hover { padding: 0; border: 0; color: var(--vscode-textLink-foreground); background: none; }
.diagram button:not([hidden]) { display: block; margin: 4px 0 4px auto; }
.diagram-error { color: var(--vscode-editorWarning-foreground); }

.related ul { margin: 6px 0; padding: 0; list-style: none; }
section.related h2 { font-size: 1em; margin: 16px 0 0; }
section.related p { margin: 6px 0; }
section.related li { padding: 1px 0; }
section.related strong { color: var(--vscode-foreground); }
section.related:not(.related + *), section.conversation { margin-top: 28px; border-top: 1px solid var(--rule, var(--vscode-panel-border)); }
section.conversation h2 { margin: 16px 0 8px; font-size: 1.1em; }
.conversation { --frame: color-mix(in srgb, var(--vscode-foreground) 20%, transparent); }
/* A note's text stays inside its frame, so that it can't imitate the line that says who wrote another. */
.remark { margin: 10px 0; border: 1px solid var(--frame); border-radius: 4px; overflow: hidden; }
.remark.open-flag { border-color: var(--vscode-editorWarning-foreground); }
.remark > .writer { margin: 0; padding: 4px 12px; background: color-mix(in srgb, var(--vscode-foreground) 7%, transparent); }
.writer strong { color: var(--vscode-foreground); }
.remark-text { padding: 0 12px; overflow: hidden; white-space: pre-wrap; }
.remark-text :is(ul, ol, pre, blockquote, .wide) { margin: 8px 0; }
.remark-text :is(ul, ol) { padding-left: 2em; }
.remark-text li > :is(ul, ol) { margin: 0; }
.remark-text blockquote { padding: 0 12px; border-left: 3px solid var(--frame); background: none; }
.remark-text .wide { overflow-x: auto; }
.remark-text table { border-collapse: collapse; overflow-wrap: normal; }
.remark-text :is(th, td) { padding: 3px 10px; border: 1px solid var(--frame); }
/* A long reply must not push the other cards out of view. */
div.conversation .remark-text { max-height: 24em; overflow-y: auto; }

.reply-box { position: relative; margin-top: 16px; scroll-margin: 24px; }
.reply-box textarea { display: block; box-sizing: border-box; width: 100%; min-height: 5.5em; max-height: 60vh; field-sizing: content; padding: 8px 12px; resize: vertical; font: inherit; color: var(--vscode-input-foreground); background: var(--vscode-input-background); border: 1px solid var(--vscode-input-border, var(--frame)); border-radius: 4px; }
.reply-box textarea:focus { outline: 1px solid var(--vscode-focusBorder); outline-offset: -1px; }
.reply-box textarea::placeholder { color: var(--vscode-input-placeholderForeground); }
.reply-box .footer { display: flex; gap: 16px; align-items: center; justify-content: space-between; margin-top: 8px; }
.reply-box .footer span { font-size: 0.92em; }
.reply-box .problem { margin: 0; white-space: pre-wrap; color: var(--vscode-errorForeground); }
.reply-box .problem:not(:empty) { margin-top: 8px; }
#mention-list { position: absolute; z-index: 1; min-width: 200px; margin: 2px 0 0; padding: 2px; list-style: none; scroll-margin: 8px; color: var(--vscode-editorSuggestWidget-foreground); background: var(--vscode-editorSuggestWidget-background); border: 1px solid var(--vscode-editorSuggestWidget-border); border-radius: 4px; box-shadow: 0 2px 8px var(--vscode-widget-shadow); }
#mention-list li { padding: 2px 10px; cursor: pointer; }
#mention-list [aria-selected='true'] { color: var(--vscode-editorSuggestWidget-selectedForeground); background: var(--vscode-editorSuggestWidget-selectedBackground); outline: 1px dotted var(--vscode-contrastActiveBorder, transparent); }

.hljs-keyword, .hljs-literal, .hljs-type, .hljs-name, .hljs-built_in, .hljs-section { color: var(--vscode-textLink-foreground); }
.hljs-attr, .hljs-attribute, .hljs-variable, .hljs-template-variable { color: var(--vscode-symbolIcon-variableForeground); }
.hljs-string, .hljs-regexp { color: var(--vscode-debugTokenExpression-string); }
.hljs-number { color: var(--vscode-debugTokenExpression-number); }
.hljs-title { color: var(--vscode-symbolIcon-functionForeground); }
.hljs-comment, .hljs-meta { color: var(--vscode-descriptionForeground); font-style: italic; }
.hljs-addition { background: var(--vscode-diffEditor-insertedLineBackground); }
.hljs-deletion { background: var(--vscode-diffEditor-removedLineBackground); }
`;
