/** Shows flags to the owner of the flagged entries, with the commands that answer them. */

import type { Catalog, OpenFlag } from '../../core/client/catalog/catalog';
import type { EntryKind } from '../../core/model/entry/entry-kind';
import { describeOmittedNotes, formatUndatedNote } from '../../core/model/entry/notes';
import { toSingleLine, toTitleLine } from '../../core/model/entry/untrusted-text';
import { findCommandName } from './command-names';
import { type TerminalStyle, wrapBelowRow } from './terminal-style';

function formatReviewAdvice(kind: EntryKind, id: string, recordFile?: string): string {
  if (recordFile !== undefined)
    return `If it still applies: ctx review confirm ${id}. If not, change the status in ${toSingleLine(recordFile, 300)}, and merge that.`;
  const [problem, command] = kind === 'rule' ? ['To change it:', 'edit'] : ['If not:', 'retire'];
  return `If it still applies: ctx review confirm ${id}. ${problem} ctx ${command} ${id}`;
}

/**
 * @param id an identifier that is safe to print
 * @param recordFile the file that a mirror reads the entry from, which ctx can't always change
 */
export const formatFlagAnswers = (kind: EntryKind, id: string, recordFile?: string): string[] => [
  formatReviewAdvice(kind, id, recordFile),
  `To answer: ctx flag ${id} none "<answer>"`,
];

export const describeOmittedInShow = (count: number): string =>
  `${describeOmittedNotes(count)} To see all, add --all-notes.`;

const MAX_LISTED_FLAGS = 10;

/** Formats the lines below a heading. Outside a project, each flag names the project in which to answer it. */
export async function formatOpenFlags(
  flags: readonly OpenFlag[],
  catalog: Catalog,
  style: TerminalStyle,
): Promise<string[]> {
  const lines: string[] = [];
  for (const entry of flags.slice(0, MAX_LISTED_FLAGS)) {
    const { origin, kind, title, notes, omitted, record } = entry;
    const isInThisProject = origin === catalog.project;
    const name = await catalog.getShortId(entry);
    const answers = formatFlagAnswers(kind, await findCommandName(catalog, entry), record);

    lines.push(`  ${name}  ${kind}  ${isInThisProject ? '' : `${origin}  `}${toTitleLine(title)}`);
    if (omitted !== 0) lines.push(`    ${describeOmittedNotes(omitted)}`);
    for (const note of notes) lines.push(...wrapBelowRow(formatUndatedNote(note), style));
    for (const answer of answers) lines.push(`    ${answer}${isInThisProject ? '' : ` (in ${origin})`}`);
  }

  const moreCount = flags.length - MAX_LISTED_FLAGS;
  return moreCount > 0 ? [...lines, `  and ${moreCount} more: ctx review --limit ${flags.length}`] : lines;
}
