/** Reads an entry's Markdown for display in the editor and in a terminal. No I/O. */
import { Lexer, type Token, type Tokens, walkTokens } from 'marked';

/** Rendering a longer entry would take seconds, so it is shown verbatim. */
export const MAX_RENDERED_LENGTH = 200_000;

/** Matches a field whose value starts with a list, a table, a quote, a heading or a fence on the label's line. */
const FIELD_WITH_BLOCK = /^(\*\*[^*\n]{1,60}\*\*:) (?=(?:[-*+>]|#{1,6}|\d{1,9}[.)]) |\||```)/;

/** Moves such a value to its own line, where Markdown recognizes it. Leaves code blocks as they are. */
function separateFieldBlocks(text: string): string {
  if (!new RegExp(FIELD_WITH_BLOCK, 'm').test(text)) return text;
  let fence: string | undefined;
  const lines = text.split('\n').map((line) => {
    const newLine = fence === undefined ? line.replace(FIELD_WITH_BLOCK, '$1\n\n') : line;
    const marker = /^ *(`{3,}|~{3,})/m.exec(newLine)?.[1];
    if (fence === undefined) fence = marker;
    else if (marker?.startsWith(fence) === true) fence = undefined;
    return newLine;
  });
  return lines.join('\n');
}

/**
 * Leaves out the definitions that links use, because those links show the same destination. Any other definition stays,
 * because it would otherwise be text that only agents see.
 * @throws on some input, such as a thousand nested block quotes
 */
export function lexEntry(text: string): Token[] {
  const tokens = Lexer.lex(separateFieldBlocks(text));
  const toKey = ({ href, title }: Pick<Tokens.Link, 'href' | 'title'>): string => `${href} ${title ?? ''}`;
  const usedKeys = new Set<string>();
  void walkTokens(tokens, (token) => {
    if (token.type === 'link' || token.type === 'image') usedKeys.add(toKey(token as Tokens.Link));
  });
  return tokens.filter((token) => token.type !== 'def' || !usedKeys.has(toKey(token as Tokens.Def)));
}

/** Returns the text below the title, without a `**Decision**` field that only repeats it, which 0.4.0 and earlier added. */
export function getDisplayedBody(content: string, title: string): string {
  const body = content.slice(title.length);
  const field = `\n\n**Decision**: ${title}`;
  const start = body.indexOf(field);
  const rest = body.slice(start + field.length);
  return start !== -1 && (rest === '' || rest.startsWith('\n\n**')) ? body.slice(0, start) + rest : body;
}
