/** Sanitizes entry text for the VS Code UI by removing invisible characters, command links and Markdown formatting. */
import { toSingleLine as visibleOneLine, toPlainTitle } from '../../core/entry/untrusted-text';

/**
 * Converts text to a single line and disables `[text](command:…)` links, which would otherwise be clickable in
 * notifications and input boxes.
 */
export function toMessageText(text: string, maxLength = 200): string {
  return visibleOneLine(text.replaceAll('](', '] ('), maxLength);
}

/** Removes the bold markers from field labels, so `**Context**: …` becomes `Context: …`. */
const plainFields = (content: string): string => content.replaceAll(/^\*\*([^*\n]{1,60})\*\*(?=:)/gm, '$1');

/** Escapes text like `$(zap)`, which VS Code would render as an icon. */
export const withoutIcons = (text: string): string => text.replaceAll(/\$\([a-z\d~-]+\)/gi, String.raw`\$&`);

/** Formats a title or excerpt for a quick pick. */
export const toQuickPickText = (text: string): string => withoutIcons(toPlainTitle(plainFields(text)));
