/** Leaves the data of embedded images out of a page, where it would be most of the text. */

import { blankFencedCode } from '../../base/code-fence';

/** Matches the destination of a Markdown image, a link definition or an HTML image. */
const EMBEDDED_IMAGE = /((?:\]\(|\]: {0,9}|src=)["'<]?data:image\/[\w.+-]{1,20};base64,)[a-z\d+/]+={0,2}/gi;
const OMITTED_IMAGE = /^data:image\/[\w.+-]{1,20};base64,…$/i;

export const EMBEDDED_IMAGE_NOTE = '(embedded images aren’t shown)';

/** Leaves code blocks as they are. */
export function omitImageData(text: string): string {
  if (text.search(EMBEDDED_IMAGE) === -1) return text;
  const prose = blankFencedCode(text);
  return text.replaceAll(EMBEDDED_IMAGE, (match, start: string, offset: number) =>
    prose[offset] === ' ' ? match : `${start}…`,
  );
}

export const isOmittedImage = (href: string): boolean => OMITTED_IMAGE.test(href);
