/** Gets the text of a new entry from the user: with questions, or in their editor. */

import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellQuote } from '../../../core/base/shell-quote';
import type { NewEntry } from '../../../core/client/operations/change';
import type { Checkout } from '../../../core/client/operations/checkout';
import { type NewText, parseNewDocument, renderTemplate } from '../../../core/documents/authoring/entry-document';
import { isWholeDocument } from '../../../core/documents/records/writing/whole-document';
import type { Prompter } from '../../../core/machine/terminal/prompter';
import { hasExplanation } from '../../../core/model/context-files/completeness';
import { readInputParts } from '../../../core/model/context-files/entry-input';
import { isPlaceholder } from '../../../core/model/context-files/fields';
import { listInputFields, listAskedFields } from '../../../core/model/fields/field-table';
import { capitalize } from '../../../core/model/fields/labels';
import { editText, writeDraftFile } from '../../common/draft-file';
import { createNoticePrinter, sanitizeLine } from '../../common/output';
import { type AddFlags, formatCustomOptions } from './add-input';

export type EditableEntry = NewText & Pick<NewEntry, 'source'>;

function renderWithHelp(entry: EditableEntry): string {
  const advice =
    listAskedFields(entry.type).length === 0
      ? 'Any text below is optional.'
      : 'One sentence below, or in any field, is enough. Empty fields are dropped.';
  const lines = ['The first line is the title.', advice, 'To cancel, empty the file, or close it without saving.'];
  return renderTemplate(entry, lines.join('\n'));
}

const describeDraft = ({ type }: EditableEntry, file: string, flags: AddFlags): string =>
  `Your text is in ${file}. To continue: ctx add ${type} --edit --file ${shellQuote(file)}${formatCustomOptions(type, flags)}`;

interface Target<T> {
  readonly checkout: Checkout;
  readonly adrFolder: string | undefined;
  readonly save: (entry: EditableEntry) => Promise<T>;
}

/** @throws HubError `invalid` if the user cancels */
export async function addInEditor<T>(
  entry: EditableEntry,
  { checkout, adrFolder, save }: Target<T>,
  flags: AddFlags,
  io: ProgramIo,
  prompter: Prompter | undefined,
): Promise<T> {
  const { type, fields, source } = entry;
  // A whole ADR is edited as it is, and the options apply afterward.
  const document = isWholeDocument(source) ? source : undefined;
  const parse = (text: string): EditableEntry => {
    const parsed = { type, ...parseNewDocument(type, text) };
    if (document === undefined) return parsed;

    const title = document.hasTitle ? parsed.title : entry.title;
    return { ...parsed, title, fields, source: { ...document, text } };
  };

  const isComplete = !isPlaceholder(entry.title) && hasExplanation(readInputParts(entry));
  const result = await editText(
    {
      fileName: `${type}.md`,
      text: document?.text ?? renderWithHelp(entry),
      acceptsUnchanged: isComplete,
      alternative: 'Pass the text with -m or --file instead.',
      describeDraft: (file) => describeDraft(entry, file, flags),
      save: (text, file) =>
        checkout.writeWithPastedFiles({ file, text, adrFolder }, (moved) => {
          for (const warning of moved.warnings) createNoticePrinter(io)(warning);
          return save(parse(moved.text));
        }),
    },
    flags,
    io,
    prompter,
  );
  if (result !== undefined) return result;

  const advice = isComplete ? 'To add the text as it is, save the file before you close it.' : undefined;
  throw new HubError(
    'invalid',
    'Nothing was added, because the file was empty or unchanged.',
    advice ? { advice } : {},
  );
}

/** Asks for the fields. Without any answer, saving fails as it does outside a terminal. */
export async function addWithPrompts<T>(
  entry: EditableEntry,
  save: (entry: EditableEntry) => Promise<T>,
  flags: AddFlags,
  io: ProgramIo,
  prompter: Prompter,
): Promise<T> {
  io.stderr('One answer is enough. Press Enter to skip a question.\n');
  const answers: Record<string, string> = {};
  const getEntry = (): EditableEntry => ({ ...entry, fields: { ...entry.fields, ...answers } });
  try {
    for (const field of listInputFields(entry.type)) {
      if (field.role !== 'explanation' || field.question === undefined) continue;
      const { name, question } = field;
      const answer = (await prompter.ask(`${capitalize(name)} (${question}): `)) ?? '';
      // People also skip a question with "-" or "n/a".
      if (!isPlaceholder(answer)) answers[name] = answer;
    }
    prompter.close();
    return await save(getEntry());
  } catch (error) {
    prompter.close();
    if (Object.keys(answers).length > 0) keepAnswers(getEntry(), flags, io);
    throw error;
  }
}

function keepAnswers(entry: EditableEntry, flags: AddFlags, io: ProgramIo): void {
  try {
    const file = writeDraftFile(`${entry.type}.md`, renderWithHelp(entry));
    io.stderr(`${sanitizeLine(describeDraft(entry, file, flags))}\n`);
  } catch (error) {
    // The answers are still on the screen, and the first error matters more.
    if (!(error instanceof HubError)) throw error;
  }
}
