/** Gives a document's relative links new destinations, and changes nothing else. An image stays an image. */

import { applySplices } from '../../model/context-files/insert';
import { HTML_LINK } from '../../model/context-files/linked-paths';
import {
  createCodeTest,
  decodePath,
  encodePath,
  LINK,
  LINK_DEFINITION,
  URL_START,
} from '../records/formats/rewrite-links';

export interface RelativeLink {
  /** From the document's folder. Only an image's may be absolute. */
  readonly file: string;
  readonly isImage: boolean;
}

/** Returns undefined to leave a link as it is. */
type FindNewPath = (link: RelativeLink) => string | undefined;

/** Some editors insert an image by its path on the author's machine. */
const ABSOLUTE_PATH = /^(?:\/(?!\/)|[a-z]:[\\/])/i;
/** Matches `![[file.png]]` and `![[file.png|label]]`. */
const WIKI_IMAGE = /!\[\[([^[\]|#\n]{1,400}\.(?:png|svg|jpe?g|gif|webp|avif))(?:\|([^[\]\n]{0,200}))?\]\]/gi;

function replaceOutsideCode(text: string, pattern: RegExp, replace: (match: RegExpExecArray) => string): string {
  const matches = [...text.matchAll(new RegExp(pattern, `${pattern.flags}d`))];
  if (matches.length === 0) return text;
  const isCode = createCodeTest(text);
  const splices = matches
    .filter(({ index }) => !isCode(index))
    .map((match) => ({ span: { start: match.index, end: match.index + match[0].length }, text: replace(match) }));
  return applySplices(text, splices);
}

/** @returns the new destination, with the old one's anchor */
function moveDestination(destination: string, isImage: boolean, findNewPath: FindNewPath): string | undefined {
  const file = decodePath(destination);
  const isRelative = file !== '' && !file.startsWith('/') && !URL_START.test(destination);
  if (!isRelative && !(isImage && ABSOLUTE_PATH.test(file))) return undefined;
  const newPath = findNewPath({ file, isImage });
  if (newPath === undefined) return undefined;
  const anchor = /(?<!\\)[?#].*/.exec(destination.trim())?.[0] ?? '';
  return encodePath(newPath).replaceAll('(', '%28').replaceAll(')', '%29') + anchor;
}

/**
 * Returns a matched link, definition or tag with its new destination.
 * @param match has the destination in its third group, or else in its second
 */
function moveMatch(match: RegExpExecArray, findNewPath: FindNewPath): string {
  const { 0: link, index } = match;
  const group = match[3] === undefined ? 2 : 3;
  const destination = moveDestination(match[group] ?? '', /^(?:!|<img)/i.test(link), findNewPath);
  const [start, end] = match.indices?.[group] ?? [];
  if (destination === undefined || start === undefined || end === undefined) return link;
  return link.slice(0, start - index) + destination + link.slice(end - index);
}

export function replaceRelativeLinks(text: string, findNewPath: FindNewPath): string {
  const move = (match: RegExpExecArray): string => moveMatch(match, findNewPath);
  const moveWithLabel = (match: RegExpExecArray): string => {
    const [, label = ''] = match;
    // The label may be an image.
    const newLabel = label.includes('](') ? replaceOutsideCode(label, LINK, move) : label;
    return move(match).replace(label, () => newLabel);
  };
  // Only note apps know this form, so it becomes an ordinary image.
  const moveWikiImage = ({ 0: embed, 1: file = '', 2: label = '' }: RegExpExecArray): string => {
    const destination = moveDestination(encodePath(file), true, findNewPath);
    return destination === undefined ? embed : `![${label}](${destination})`;
  };

  let result = replaceOutsideCode(text, LINK, moveWithLabel);
  result = replaceOutsideCode(result, LINK_DEFINITION, move);
  result = replaceOutsideCode(result, HTML_LINK, move);
  return replaceOutsideCode(result, WIKI_IMAGE, moveWikiImage);
}

export function listRelativeLinks(text: string): RelativeLink[] {
  const links: RelativeLink[] = [];
  // The callback returns undefined, so it sees each link and changes none.
  replaceRelativeLinks(text, (link) => void links.push(link));
  return links;
}
