/** Turns a file into a guide, with the decoding and the converters of records. No I/O. */
import { scanBlocks } from '../base/blocks';
import { HubError } from '../base/errors';
import { omitImageData } from '../entry/embedded-images';
import { removeDocumentComments } from '../markdown/comments';
import { findConflicts } from '../markdown/conflict-markers';
import { toLf } from '../markdown/fields';
import { splitFrontMatter } from '../markdown/front-matter';
import { convertToMarkdown } from '../records/formats/markup-to-markdown';
import { decodeSource, isOnlyPointer, normalizeText } from '../records/formats/source-text';
import { convertFileNameToTitle } from '../records/formats/titles';
import { getName, getParent } from '../records/paths';
import { toPlainText } from '../records/plain-text';
import type { Guide } from './guide';
import { buildLineMap } from './line-map';
import { removeFrontMatterComments } from '../markdown/front-matter-comments';

const MAX_TITLE_LENGTH = 200;
/** Badges and a logo may come first. */
const MAX_TITLE_OFFSET = 8 * 1024;

/** Leaves out badges, anchors and template code. */
const toTitle = (markdown = ''): string =>
  toPlainText(markdown.slice(0, 10 * MAX_TITLE_LENGTH).replaceAll(/!\[[^[\]]*\](?:\([^()]*\)|\[[^[\]]*\])/g, ''))
    .replaceAll(/\[\](?:\([^()]*\)|\[[^[\]]*\])|\{ ?[#:][^{}]*\}|<%[^%]*%>|\{\{[^{}]*\}\}|`/g, '')
    .trim()
    .replace(/ [·|–—-]$/, '')
    .slice(0, MAX_TITLE_LENGTH)
    .toWellFormed();

/** The rest of the front matter is for site generators, so it isn't parsed. */
function splitSettings(markdown: string): { readonly title: string; readonly body: string } {
  const { frontMatter = '', body = markdown } = splitFrontMatter(markdown) ?? {};
  // A page may also start with a horizontal rule.
  if (!/^["\w-]+ ?[:=]/m.test(frontMatter)) return { title: '', body: markdown };
  const [, double, single, plain] =
    /^title ?[:=] *(?:"(.*?)(?<!\\)"|'(.*?)'(?= |$)|([^\s>|#].*))/im.exec(frontMatter) ?? [];
  return { title: toTitle(double ?? single?.replaceAll("''", "'") ?? plain?.split(' #')[0]), body };
}

function toFallbackTitle(path: string): string {
  const isIndex = /^(?:readme|_?index)\./i.test(getName(path)) && path.includes('/');
  return convertFileNameToTitle(getName(isIndex ? getParent(path) : path).replace('.html.', '.')).replaceAll(
    /\s/g,
    ' ',
  );
}

/** A first heading such as "Installation" in the middle of a page names only its section. */
function splitTitle(path: string, markdown: string): { readonly title: string; readonly body: string } {
  const { title: statedTitle, body } = splitSettings(markdown);
  const opening = body.slice(0, MAX_TITLE_OFFSET);
  const [first, ...others] = scanBlocks(opening).filter((block) => block.kind === 'heading');
  const htmlTitle = toTitle(/<h1\b[^<>]*>([^]{1,1000}?)<\/h1>/i.exec(opening.slice(0, first?.start))?.[1]);
  const isTitle = first !== undefined && (first.level === 1 || others.every(({ level }) => level > first.level));
  const isOnTop = first?.level === 1 || body.slice(0, first?.start).trim() === '';
  const heading = isTitle && isOnTop ? toTitle(body.slice(first.textStart, first.textEnd)) : '';
  const title = statedTitle || htmlTitle || heading || toFallbackTitle(path);
  const isRepeated = first !== undefined && title === heading && title.length < MAX_TITLE_LENGTH;
  return { title, body: isRepeated ? body.slice(0, first.start) + body.slice(first.end) : body };
}

/**
 * @returns undefined if the file has no text of its own
 * @throws HubError if it isn't text, or exceeds a converter's limit
 */
export function parseGuide(path: string, bytes: Uint8Array): Guide | undefined {
  const source = toLf(decodeSource(bytes));
  if (source.includes('\0')) throw new HubError('bad_data', "It isn't text. Save it as UTF-8.");
  if (findConflicts(source).length > 0) throw new HubError('bad_data', 'It has an unresolved merge conflict.');
  const isMdx = /\.mdx$/i.test(path);
  // Editors don't count these as line ends.
  const text = removeFrontMatterComments(normalizeText(source.replaceAll(/[\u2028\u2029]/g, ' ')));
  const markdown = removeDocumentComments(isMdx ? text : convertToMarkdown(path, text).markdown, isMdx);
  if (markdown.trim() === '' || isOnlyPointer(source)) return undefined;
  const { title, body } = splitTitle(path, omitImageData(markdown));
  // Docusaurus reads every Markdown file as MDX.
  const page = body.replace(/^(?:\s*import .*['"];?$)+/my, '');
  if (/^<Redirect [^<>]*>;?$/.test(page.trim())) return undefined;
  const document = page.slice(page.lastIndexOf('\n', page.search(/\S/)) + 1).trimEnd();
  return { path, title, document, lineMap: buildLineMap(document, source) };
}
