/** The part of `ctx retract` that erases one of the user's own replies, flags or answers. */

import { onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { requireReadableProject, resolveReaderProject } from '../../../core/client/setup/reader-project';
import { promptConfirm } from '../../../core/machine/terminal/process-io';
import { formatNoteText, getNoteNoun, isNoteBy } from '../../../core/model/entry/notes';
import { escapeLine } from '../../../core/model/entry/untrusted-text';
import { openCatalog } from '../../common/open-catalog';
import { openCommandCheckout } from '../../common/open-checkout';
import { type JsonFlag, printResult } from '../../common/output';
import { syncBeforeRead } from '../../common/sync-before-read';

const REMAINING_COPIES_NOTICE =
  "If it contained a secret, rotate it. Copies may remain in backups, and on machines that haven't synced yet.";

/** Finds a note by its number. Syncs only if this machine hasn't received that number yet. */
async function findNote(sequence: number, io: ProgramIo) {
  const paths = await requireReadableProject(io.cwd, io.env);
  const catalog = await openCatalog(paths, io, { reader: await resolveReaderProject(paths, io.env) });
  const { connection, progress } = (await catalog.readSummary()) ?? {};
  if (sequence > (progress?.cursor?.sequence ?? 0)) await syncBeforeRead(paths, io);

  const note = await catalog.findNote(sequence);
  // An entry's ID may be a number too, and then the command means that entry.
  if (note === undefined || (await catalog.findAll([String(sequence)])).some(({ id }) => id === String(sequence)))
    return undefined;
  return { catalog, note, isOwn: isNoteBy(note, connection?.client ?? '') };
}

/** @returns false if the argument isn't the number of a note */
export async function retractNote(argument: string, flags: JsonFlag, io: ProgramIo): Promise<boolean> {
  const [, digits] = /^#?([1-9]\d{0,14})$/.exec(argument) ?? [];
  if (digits === undefined) return false;
  // A broken file or cache must not keep anyone from retracting an entry, which reports such problems itself.
  const found = await findNote(Number(digits), io).catch(onHubError(() => undefined));
  if (found === undefined) return false;

  const { catalog, note, isOwn } = found;
  const { sequence, kind, text } = note;
  const noun = getNoteNoun(note);
  if (isOwn && text !== '' && io.stdinIsTty && io.stderrIsTty && flags.json !== true) {
    const question = `Note ${sequence} is your ${noun}: ${formatNoteText(text)}\nErasing can't be undone. Erase it for all readers? [y/N] `;
    if (!(await promptConfirm(question, io.signal, '--json'))) {
      io.stdout('Nothing was erased.\n');
      return true;
    }
  }
  const checkout = await openCommandCheckout(catalog.reader, io);
  const warning = await checkout.eraseNote(sequence);
  if (warning !== undefined) io.stderr(`ctx: warning: ${escapeLine(warning)}\n`);

  let summary = `Erased the text of your ${noun} (note ${sequence}). The ${noun} itself stays.\n${REMAINING_COPIES_NOTICE}`;
  if (kind === 'reply') summary = `Erased your reply (note ${sequence}).\n${REMAINING_COPIES_NOTICE}`;
  if (text === '') summary = `Your ${noun} (note ${sequence}) has no text to erase.`;
  printResult(flags, io, 'note_erased', { sequence, note: noun }, `${summary}\n`);
  return true;
}
