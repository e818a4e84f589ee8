/** Reads the notes of site generators, such as `!!! warning "Title"` and `:::tip`. This module has no side effects. */

import type { Token, TokenizerExtension } from 'marked';
import { capitalize } from '../text/labels';

export interface NoteToken {
  readonly type: 'note';
  readonly raw: string;
  /** The GitHub alert that it looks like. */
  readonly alert: string;
  readonly title: Token[];
  readonly tokens: Token[];
}

const KINDS_BY_ALERT = {
  note: 'note info abstract aside example question quote seealso summary todo',
  tip: 'tip hint success',
  important: 'important',
  warning: 'warning attention',
  caution: 'caution danger bug error failure',
};
const ALERTS = new Map(
  Object.entries(KINDS_BY_ALERT).flatMap(([alert, kinds]) => kinds.split(' ').map((kind) => [kind, alert] as const)),
);

/** MkDocs indents a note's text. */
const INDENTED_NOTE = /^(?:!!!|\?\?\?\+?) ?(?<kind>[a-z]+)\b(?<title>.*)(?<text>(?:\n+(?: {4}|\t).*)*)/i;
/** Docusaurus, VitePress and MyST fence it. The search for its end stops at the next note, which keeps the time linear. */
const FENCED_NOTE =
  /^(?<fence>:{3,9}) ?\{?(?<kind>[a-z]+)(?![\w-])\}?(?<title>(?![^\n[ ]).*)(?<text>(?:\n(?!\k<fence>).*)*)\n\k<fence> *(?=\n|$)/i;

/** Includes the kind, because a color alone wouldn't tell every reader that a note is a warning. */
function formatTitle(kind: string, written: string): string {
  const title = written.trim().replace(/^"(.*)"$|^\[(.*)\]$/, '$1$2');
  return title === '' || title.toLowerCase() === kind ? capitalize(kind) : `${capitalize(kind)}: ${title}`;
}

export const noteExtension: TokenizerExtension = {
  name: 'note',
  level: 'block',
  tokenizer(source) {
    const match = INDENTED_NOTE.exec(source) ?? FENCED_NOTE.exec(source);
    const { fence, kind: writtenKind = '', title = '', text = '' } = match?.groups ?? {};
    const kind = writtenKind === 'admonition' ? 'note' : writtenKind.toLowerCase();
    const alert = ALERTS.get(kind);
    if (match === null || alert === undefined) return undefined;
    const markdown = fence === undefined ? text.replaceAll(/^(?: {4}|\t)/gm, '') : text;
    return {
      type: 'note',
      raw: match[0],
      alert,
      title: this.lexer.inline(formatTitle(kind, title)),
      tokens: this.lexer.blockTokens(markdown, []),
    } satisfies NoteToken;
  },
};
