/** What `ctx add … --file` does for a document besides reading it: its links move with it, and doubts are reported. */

import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import type { AddedItem, NewEntry } from '../../../core/client/operations/change';
import type { Checkout } from '../../../core/client/operations/checkout';
import type { ParsedDocument } from '../../../core/documents/authoring/entry-document';
import { findPathWithin } from '../../../core/machine/files/relative-path';
import { getStateLabel } from '../../../core/model/entry/stage';
import { getDeclaredStage } from '../../../core/model/entry/status';
import { createNoticePrinter, sanitizeLine } from '../../common/output';
import { type AddFlags, findDocumentFile } from './add-input';

const GUESSES = {
  section: 'its first heading, which may only start a section',
  'first line': 'its first line',
  'file name': "its file's name",
} as const;

const formatTitleCommand = ({ type }: NewEntry, { file = '-' }: AddFlags): string =>
  shellCommand`ctx add ${type} "…" --file ${file}`;

/** @throws HubError `invalid` if a document has no title */
export function requireDocumentTitle(entry: NewEntry, flags: AddFlags): void {
  if (entry.isWholeText !== true || entry.title !== '') return;
  const advice = `Start the text with "# " and the title, or run: ${sanitizeLine(formatTitleCommand(entry, flags))}`;
  throw new HubError('invalid', `A ${entry.type} needs a title.`, { advice });
}

/** @param adrFolder the folder of the ADR that gets the text, if any */
export async function moveDocumentLinks<Entry extends NewEntry>(
  entry: Entry,
  checkout: Checkout,
  adrFolder: string | undefined,
  flags: AddFlags,
  io: ProgramIo,
): Promise<Entry> {
  const file = findDocumentFile(flags, io);
  if (file === undefined) return entry;
  const { isDraftFile } = await import('../../common/draft-file');
  const move = (text: string): ReturnType<Checkout['moveLinks']> => {
    if (!isDraftFile(file)) return checkout.moveLinks(text, { from: path.dirname(file), to: adrFolder });
    // The user continues a text that couldn't be saved, and may have pasted images into it.
    return checkout.writeWithPastedFiles({ file, text, adrFolder }, (moved) => Promise.resolve(moved));
  };

  const body = await move(entry.body ?? '');
  for (const warning of body.warnings) createNoticePrinter(io)(warning);
  if (entry.source === undefined) return { ...entry, body: body.text };

  const { text } = await move(entry.source.text);
  const source = { ...entry.source, text, file: findPathWithin(checkout.paths.root, file) ?? path.basename(file) };
  return { ...entry, body: body.text, source };
}

/** Says what ctx has taken from a document that its author may not expect. */
export function reportDocumentFacts(
  entry: NewEntry & Pick<ParsedDocument, 'titleGuess'>,
  addition: AddedItem,
  flags: AddFlags,
  io: ProgramIo,
): void {
  const isDocument = entry.isWholeText === true || /^#{1,6} /m.test(entry.body ?? '');
  if (!isDocument || !addition.added) return;
  const { type, titleGuess } = entry;
  const editCommand = sanitizeLine(shellCommand`ctx edit ${addition.id}`);
  // An ADR finds its own heading.
  const isGuess = addition.record === undefined ? titleGuess !== undefined : titleGuess === 'file name';
  if (titleGuess !== undefined && isGuess && flags.edit !== true) {
    const nextTime = `Next time, start the text with a single "# " heading, or run: ${formatTitleCommand(entry, flags)}`;
    io.stderr(`The title is ${GUESSES[titleGuess]}. To change it: ${editCommand}\n${sanitizeLine(nextTime)}\n`);
  }

  const stage = getDeclaredStage({ type, content: addition.entry.content });
  if (stage !== 'current' && addition.record === undefined && flags['status'] === undefined)
    io.stderr(`By its status, this ${type} is ${getStateLabel({ stage }) ?? stage}. To change that: ${editCommand}\n`);
}
