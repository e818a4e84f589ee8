/** Makes the sections that follow an entry part of it. */

import { toLf } from './fields';
import { detectLineEnding } from './insert';
import type { EntryTail } from './loose-sections';
import type { Splice } from './model';
import { nestBody } from './nest-body';
import { separateStatus } from './separate-status';

/** Moves the sections' headings below the entry's level, with their subheadings. */
export function joinSections(text: string, { level, bodyStart, sections }: EntryTail): Splice {
  const { start = bodyStart } = sections[0]?.heading ?? {};
  const end = sections.at(-1)?.end ?? start;
  const oldBody = text.slice(bodyStart, start);
  const sectionText = text.slice(start, end);
  const nestedText = nestBody(toLf(sectionText), level).replaceAll('\n', detectLineEnding(sectionText));
  const body = separateStatus(oldBody + nestedText, oldBody);
  return body.startsWith(oldBody)
    ? { span: { start, end }, text: body.slice(oldBody.length) }
    : { span: { start: bodyStart, end }, text: body };
}
