/** Renders another project's guide like a decision record. Does not import `vscode`. */
import { escapeInvisible, escapeLine } from '../../core/entry/untrusted-text';
import type { GuideView } from '../../core/guides/guide';
import { toDocumentLine } from '../../core/guides/line-map';
import { escapeMarkdown, NO_LINKS } from './entry-markdown';
import { type Highlighter, renderPageHtml } from './entry-page-html';

/** @param line where the passage is in the guide's file */
export function renderGuideHtml(guide: GuideView, line: number, highlight: Highlighter): Promise<string> {
  const text = escapeInvisible(guide.document);
  const parts = {
    title: escapeMarkdown(escapeLine(guide.title)),
    byline: escapeMarkdown(escapeLine(`Guide · ${guide.project} · ${guide.path}`)),
    banner: '',
    actions: '',
    body: { isRecord: true, fields: [], frontMatter: '', text, passageLine: toDocumentLine(guide.lineMap, line) },
    sections: [],
  };
  return renderPageHtml(parts, NO_LINKS, highlight);
}
