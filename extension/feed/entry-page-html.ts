/** Renders an entry's page as HTML. Does not import `vscode`. */
import type { Tokens } from 'marked';
import { createMarked } from './page-html';
import type { PageParts } from './page-markdown';

/** @param highlight renders a fenced code block as HTML, if it can */
export async function renderPageHtml(
  { title, byline, banner, actions, body, history }: PageParts,
  highlight: (fence: string) => PromiseLike<string | undefined>,
): Promise<string> {
  const highlighted = new Map<Tokens.Code, string>();
  const marked = createMarked().use({
    async: true,
    walkTokens: async (token) => {
      const code = token as Tokens.Code;
      const html = token.type === 'code' && code.lang !== 'text' ? await highlight(code.raw) : undefined;
      // Another extension may have turned the block into a diagram, which would hide its text.
      if (html?.startsWith('<pre') === true) highlighted.set(code, html);
    },
    renderer: { code: (code) => highlighted.get(code) ?? false },
  });
  const renderPart = async (name: string, markdown: string): Promise<string> =>
    markdown === '' ? '' : `<div class="${name}">${await marked.parse(markdown)}</div>`;
  const parts = await Promise.all([
    renderPart('byline muted', byline),
    renderPart('note', banner),
    renderPart('entry-actions', actions),
    renderPart('entry-text', body),
    renderPart('history muted', history),
  ]);
  return [`<h1>${await marked.parseInline(title)}</h1>`, ...parts].join('\n');
}
