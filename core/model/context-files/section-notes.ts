/**
 * Formats the messages about "left-out sections", for the CLI, agents and the editor. Such a section was typed into an
 * entry, but its heading ends that entry. See `loose-sections.ts`.
 */

import { toSingleLine } from '../entry/untrusted-text';

/** The sections that follow an entry, and that the parser doesn't read as part of it. Plain data. */
export interface LeftOutSections {
  readonly titles: readonly string[];
  /** An absolute path. */
  readonly file: string;
  /** The line of the first heading. */
  readonly line: number;
  /** The level of the entry's heading. */
  readonly level: number;
  /** The sections as they are in the file. */
  readonly text: string;
}

/** The heading of text that follows an entry like a section, but that ctx doesn't offer to join. */
export interface SplitOffTitle {
  readonly text: string;
  /** What makes the text an entry of its own. Undefined if it is part of no entry. */
  readonly cause?: 'fields' | 'date' | undefined;
}

const MAX_NAMED_SECTIONS = 3;

/** Says how to fix one section or several by hand. */
export function formatJoinAdvice(level: number, count: number): string {
  const marker = '#'.repeat(level + 1);
  return count === 1
    ? `To include it, start its heading with "${marker}". To leave it out, add a "---" line above it.`
    : `To include them, start their headings with "${marker}". To leave them out, add a "---" line above the first.`;
}

/** Returns a sentence such as `The section "Rollout" isn't part of "Queue emails".` */
export function describeLeftOutSections(entryTitle: string, { titles }: LeftOutSections): string {
  const names = titles.slice(0, MAX_NAMED_SECTIONS).map((title) => `"${toSingleLine(title)}"`);
  if (titles.length > names.length) names.push(`${titles.length - names.length} more`);
  const subject =
    names.length === 1
      ? `The section ${names.join('')} isn't`
      : `The sections ${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''} aren't`;
  return `${subject} part of "${toSingleLine(entryTitle)}".`;
}

/** Says where the sections are, and how to fix them by hand. */
export const formatSectionAdvice = ({ titles, file, line, level }: LeftOutSections): string =>
  `${file}:${line}: ${formatJoinAdvice(level, titles.length)}`;

export const formatLeftOutNotice = (entryTitle: string, sections: LeftOutSections): string =>
  `${describeLeftOutSections(entryTitle, sections)} ${formatSectionAdvice(sections)}`;

export function describeSplitOffEntry(entryTitle: string, { text, cause }: SplitOffTitle): string {
  const [name, entryName] = [text, entryTitle].map((title) => `"${toSingleLine(title)}"`);
  const advice = 'To make it a section, move its heading down a level, and share again.';
  if (cause === undefined)
    return `${name} isn't part of ${entryName}, so readers don't get it. ${advice} To leave it out, add a "---" line above it.`;
  const reason = cause === 'date' ? 'starts with a date' : "has an entry's fields";
  return `${name} ${reason}, so it is an entry of its own, and not a section of ${entryName}. ${advice}`;
}
