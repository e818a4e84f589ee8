/** Splits a reference into a page and a heading. Most commands do that, so this file doesn't load the lexer. */

import { type PagePlace, parseGuideReference } from '../../documents/guides/guide';

export interface SectionReference {
  /** Any name of a guide or an entry. A path may end with a line, as in `docs/jobs.md:41`. */
  readonly page: string;
  readonly heading: string;
}

const FILE_AND_HEADING =
  /^(.+?\.(?:md[xc]?|markdown|mdown|mkd|adoc|asciidoc|asc|re?st|html|erb)(?::\d{1,9})?)#{1,6} ?([^ #].*)$/i;
/** In `shop#12`, the number is an entry's. */
const NAME_AND_HEADING = /^(.*[\w)])#(?! ?\d+\)?$)(.+)$/;

/** Splits `docs/jobs.md#retries`, `shop/ADR-41#context` or `#12#context`. */
export function parseSectionReference(text: string): SectionReference | undefined {
  const [, page, heading] = FILE_AND_HEADING.exec(text.trim()) ?? NAME_AND_HEADING.exec(text.trim()) ?? [];
  return page === undefined || heading === undefined ? undefined : { page, heading };
}

/** GitHub's way to name lines, as in `jobs.md#L41` or `jobs.md#L41-L50`. It isn't a heading. */
const LINE_FRAGMENT = /#L\d+(?:-L?\d+)?$/;

/** Splits an ID such as `docs/jobs.md:41` or `docs/jobs.md#retries`. */
export function parseGuideId(id: string): PagePlace & { readonly name: string } {
  // A heading follows a file's extension, so any earlier `#` is part of the path, as in `docs/c#/style.md`.
  const [, page = id, heading] = (LINE_FRAGMENT.test(id) ? undefined : FILE_AND_HEADING.exec(id.trim())) ?? [];
  return { ...parseGuideReference(page), heading };
}
