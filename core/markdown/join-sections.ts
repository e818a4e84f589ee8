/** Makes the sections that follow an entry part of it. No I/O. */

import { toLf } from './fields';
import { detectLineEnding } from './insert';
import type { EntryTail } from './loose-sections';
import type { Splice } from './model';
import { nestBody } from './nest-body';

/** Moves the sections' headings below the entry's level, with their subheadings. */
export function joinSections(text: string, { level, sections }: Pick<EntryTail, 'level' | 'sections'>): Splice {
  const span = { start: sections[0]?.heading.start ?? 0, end: sections.at(-1)?.end ?? 0 };
  const sectionText = text.slice(span.start, span.end);
  return { span, text: nestBody(toLf(sectionText), level).replaceAll('\n', detectLineEnding(sectionText)) };
}
