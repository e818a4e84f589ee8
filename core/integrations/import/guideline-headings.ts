/** Keeps a guideline's headings in its text, because "Use four spaces" means little without "Python". */

import type { ParsedEntry } from '../../documents/records/formats/parsed-entries';

/** Matches headings that say nothing about the guidelines below them. */
const GENERIC_HEADING = /^(?:(?:agents?|claude|gemini)(?:\.md)?|rules|guidelines|instructions|conventions|general)?$/i;

/** Matches headings that reverse the meaning of the items below them. */
const PROHIBITION_HEADING = /^[^\p{L}]*(don['’]?t|do not|never|avoid)(?:'?s)?(?: do(?: this)?)?[^\p{L}]*$/iu;
const NEGATED_TITLE = /^[^\p{L}]*(?:don['’]?t|do not|never|avoid|no)\b/iu;

/** Matches headings that limit where a guideline applies: a language, a part of the system, or a path. */
const SCOPE_HEADING =
  /\b(?:python|(?:type|java)script|java|kotlin|go(?:lang)?|rust|ruby|php|swift|scala|dart|sql|css|html|yaml|shell|bash|terraform|docker|react|vue|front-?end|back-?end|server|client|mobile|android|ios|tests?|testing)\b|\bc(?:#|\+\+)|[`/]/i;

/**
 * Adds the headings to the entry's body, unless they only name the topic that it is filed under. A prohibition also
 * goes into the title, which is often shown alone.
 */
export function addHeadingContext({
  title,
  body,
  section,
  headings = [],
}: ParsedEntry): Pick<ParsedEntry, 'title' | 'body'> {
  const [, prohibition] = PROHIBITION_HEADING.exec(headings.at(-1) ?? '') ?? [];
  const needsProhibitionPrefix = prohibition !== undefined && !NEGATED_TITLE.test(title);
  const specificHeadings = headings.filter((heading) => !GENERIC_HEADING.test(heading));
  const headingPath = specificHeadings.join(' › ');
  const isRedundant = headingPath === '' || (headingPath === section && !SCOPE_HEADING.test(headingPath));
  const paragraphs = [body ?? '', isRedundant ? '' : `Section: ${headingPath}`].filter((text) => text !== '');
  return {
    title: needsProhibitionPrefix ? `${prohibition}: ${title}` : title,
    body: paragraphs.length === 0 ? undefined : paragraphs.join('\n\n'),
  };
}

/** Removes the paragraph that {@link addHeadingContext} adds. An imported entry may lack it. */
export const removeHeadingContext = (content: string): string => content.replace(/\n\nSection: (?:.|\n(?!\n))*$/, '');
