/** Sanitizes entry text for the VS Code UI by removing invisible characters, command links and Markdown formatting. */

import { toSingleLine, toPlainTitle } from '../../core/model/entry/untrusted-text';
import { removeTitleCopy } from '../../core/model/fields/edit';
import { MAX_CONVERTED_CHARS, toPlainLine, toPlainText } from '../../core/model/fields/plain';
import { hideSecretTitle } from '../../core/model/protocol/secret-scanner';

/**
 * Converts text to a single line and disables `[text](command:…)` links, which would otherwise be clickable in
 * notifications and input boxes.
 */
export function toMessageText(text: string, maxLength = 200): string {
  return toSingleLine(text.replaceAll('](', '] ('), maxLength);
}

/** Formats one of the project's own titles for a message. It may not have passed the scan for secrets. */
export const toMessageTitle = (title: string, maxLength?: number): string =>
  toPlainTitle(hideSecretTitle(title), maxLength);

/** Escapes text like `$(zap)`, which VS Code would render as an icon. */
export const withoutIcons = (text: string): string => text.replaceAll(/\$\([a-z\d~-]+\)/gi, String.raw`\$&`);

/** Formats a title for a quick pick, without its inline Markdown. */
export const toQuickPickText = (markdown: string): string =>
  withoutIcons(toSingleLine(toPlainLine(markdown.slice(0, MAX_CONVERTED_CHARS))));

/** Formats lines of an entry's body for a quick pick. */
export const toExcerpt = (markdown: string, title: string): string =>
  withoutIcons(toSingleLine(toPlainText(removeTitleCopy(markdown, title))));

/** Converts a title to the name of an editor tab. Slashes become lookalikes, because the name is a URI path segment. */
export const toTabName = (title: string): string =>
  toPlainTitle(title, 60).replaceAll('/', '\u2215').replaceAll('\\', '\u29F5');
