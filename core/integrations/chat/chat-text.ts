/** Keeps other people's text from acting in a chat, where it could otherwise ping a channel or become a link. */

/** Matches the places that make a word an address or a mention: in `https:/`, `a.com`, `www.` and `@all`. */
const ACTIVE_PLACES = /(?<=:)(?=\/)|(?=\.\p{L}{2})|(?<=www)(?=\.)|(?<=@)(?=\S)/giu;

/** Adds zero-width spaces, so the text looks the same. Slack turns a bare address into a link even in a code span. */
export const breakLinks = (text: string): string => text.replaceAll(ACTIVE_PLACES, '\u200B');

/** A backtick becomes an apostrophe, because Slack's code spans can't contain one. */
export const withoutBackticks = (text: string): string => text.replaceAll('`', "'");

/**
 * Replaces angle brackets with their wide forms. Mattermost rewrites `<a|b>` and `<!channel>` even in a code span, where
 * nothing can be escaped.
 */
export function widenAngleBrackets(text: string): string {
  if (!text.includes('<')) return text;
  return text.replaceAll('<', '\uFF1C').replaceAll('>', '\uFF1E');
}
