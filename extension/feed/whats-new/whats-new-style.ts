/** The style of the What's New page, on top of that of an entry's page. */
export const WHATS_NEW_STYLE = `
body:has(.whats-new) { display: block; max-width: none; padding: 0 24px; --rule: color-mix(in srgb, var(--vscode-foreground) 16%, transparent); --bar-height: 56px; }
html { scroll-padding: 110px 0 56px; }
.whats-new { max-width: 860px; margin: 0 auto; }
.whats-new:empty::before { content: 'Loading…'; line-height: var(--bar-height); color: var(--vscode-descriptionForeground); }
.whats-new :is(h1, h2):focus { outline: none; }
.whats-new button:focus-visible { outline: 1px solid var(--vscode-focusBorder); outline-offset: 2px; }
.whats-new button { padding: 3px 12px; white-space: nowrap; }
.whats-new .quiet { padding: 2px 8px; border-color: transparent; color: var(--vscode-textLink-foreground); background: none; }
.whats-new .quiet:hover { background: var(--vscode-toolbar-hoverBackground); }
.whats-new .secondary { border-color: var(--vscode-button-border, var(--rule)); }

.bar { position: sticky; top: 0; z-index: 2; display: flex; gap: 8px; align-items: center; height: var(--bar-height); background: var(--vscode-editor-background); }
.bar h1 { margin: 0 4px 0 0; font-size: 1.5em; }
.bar :is(h1, .summary), .heading h2 { overflow: hidden; white-space: nowrap; text-overflow: ellipsis; }
.bar .summary { padding-top: 4px; }
.bar .quiet { margin-top: 4px; }
.bar .space { flex: 1; }

.project { margin-bottom: 16px; border: 1px solid var(--rule); border-radius: 6px; scroll-margin-top: -54px; }
.heading { position: sticky; top: var(--bar-height); z-index: 1; display: flex; gap: 10px; align-items: center; height: 36px; padding: 0 8px 0 16px; border-radius: 5px 5px 0 0; box-shadow: 0 1px var(--rule); background: color-mix(in srgb, var(--vscode-foreground) 5%, var(--vscode-editor-background)); }
.heading:last-child { border-radius: 5px; box-shadow: none; }
.heading h2 { margin: 0; font-size: 1.08em; }
.heading .count { flex: none; color: var(--vscode-descriptionForeground); }
.heading button { margin-left: auto; }

.item { position: relative; padding: 10px 16px 12px 32px; }
.item + :is(.item, .more) { border-top: 1px solid var(--rule); }
.item:has(:focus-visible) { box-shadow: inset 3px 0 var(--vscode-focusBorder); background: color-mix(in srgb, var(--vscode-focusBorder) 6%, transparent); }
.item .title .open:focus { outline-offset: 2px; }
.item .title { position: relative; margin: 0 260px 0 0; font-size: 1.08em; }
.item.unread .title::before { content: '' / 'Unread: '; position: absolute; top: 7px; left: -17px; border: 4px solid var(--vscode-textLink-foreground); border-radius: 50%; }
.item .title button, .item .title button:hover { padding: 0; border: 0; text-align: left; white-space: normal; background: none; }
.item .title button:hover { color: var(--vscode-textLink-foreground); text-decoration: underline; }
.item .tools { position: absolute; top: 8px; right: 8px; display: flex; visibility: hidden; }
.item:is(:hover, :focus-within) .tools, .for-you .tools { visibility: visible; }
.item:not(.unread) .mark { display: none; }
.item .steps { display: flex; flex-wrap: wrap; gap: 8px; margin-top: 10px; }
.item .diff { margin-top: 6px; }
.item .note p { margin: 6px 0; }
.for-you { border-color: color-mix(in srgb, var(--vscode-textLink-foreground) 55%, transparent); }
.for-you .item .title { margin-right: 0; }
.reason { margin: 0 0 2px; font-size: 0.92em; font-weight: 600; color: var(--vscode-textLink-foreground); }
.reason::first-letter { text-transform: uppercase; }
.reason.flag { color: var(--vscode-list-warningForeground, var(--vscode-editorWarning-foreground)); }
.reason.accepted { color: var(--vscode-charts-green); }
.reason.own { color: var(--vscode-descriptionForeground); }
.item .quote { margin: 6px 0; padding: 6px 10px; border-left: 3px solid var(--vscode-textLink-foreground); }
.item .remark { margin-bottom: 0; }
.item .conversation > p { margin: 8px 0 0; }
.note.answer { border-color: var(--vscode-charts-green); }
@media (max-width: 600px) { .item .title { margin-right: 0; } .item .tools { position: static; margin: 4px 0 0 -8px; } }
.item .entry-actions, .item .entry-actions p { margin: 4px 0 0; }
.item .title > .open:only-child:not(:hover) { color: var(--vscode-editor-foreground); }
.project:not(.for-you, .start) .item:not(.unread) .title { opacity: 0.7; }
.item .byline { margin: 0; font-size: 0.92em; }
.item .status { padding: 0 7px; font-weight: 400; }
.item .note { margin: 6px 0; padding: 1px 10px; }
.item .entry-text { margin: 0; font-size: 1em; line-height: 1.5; }
.item .entry-text > * { margin: 6px 0 0; }
.item .entry-text :is(h2, h3, h4, h5, h6), .item .entry-text:not(:has(h4)) .field { margin: 8px 0 0; padding: 0; border: 0; font-size: 1em; }
.item .entry-text:not(:has(h4)) .field { color: var(--vscode-descriptionForeground); }
/* A field's name starts the line of its value. */
.item .entry-text:not(:has(h4)) :is(.field, .field + p) { display: inline; }
.item .entry-text:not(:has(h4)) .field::before { content: ''; display: block; height: 5px; }
.item .entry-text:not(:has(h4)) .field::after { content: ': '; }
.item .entry-text pre { padding: 8px 12px; }
.item .entry-text .open { white-space: nowrap; }
.more { display: flex; gap: 8px; align-items: baseline; padding: 6px 24px; }
.start .more { padding-left: 32px; }
.start-bar { display: flex; gap: 12px; align-items: baseline; margin: 8px 0 10px; }
.project + .start-bar { margin-top: 32px; }
.start-bar h2 { margin: 0; font-size: 1.2em; }
.start-bar button { margin-left: auto; }

.hint { position: sticky; bottom: 0; z-index: 2; display: flex; gap: 14px; justify-content: center; padding: 7px 0; overflow: hidden; font-size: 0.92em; white-space: nowrap; background: var(--vscode-editor-background); }
.hint kbd { padding: 0 5px; border: 1px solid var(--rule); border-radius: 4px; font: inherit; color: inherit; background: none; box-shadow: none; vertical-align: baseline; }
.empty { padding-top: 18vh; text-align: center; }
.empty h2 { margin: 16px 0 4px; font-size: 1.3em; }
.empty .check { display: grid; place-items: center; width: 44px; height: 44px; margin: auto; border: 2px solid var(--vscode-charts-green); border-radius: 50%; }
.empty .check::before { content: ''; width: 9px; height: 18px; border: solid var(--vscode-charts-green); border-width: 0 2px 2px 0; transform: translateY(-2px) rotate(45deg); }
`;
