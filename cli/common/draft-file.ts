/**
 * Lets the user write text in their editor. The text is in a temporary "draft file", which stays if the text can't be
 * saved. It has nothing to do with a draft on the hub, which is an unmerged version.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { requireText, normalizeNewlines } from '../../core/base/decode';
import { HubError } from '../../core/base/errors';
import { ENTRY_INPUT } from '../../core/base/input-limits';
import type { ProgramIo } from '../../core/base/program-io';
import { withFileErrors } from '../../core/machine/files/file-errors';
import { checkEntrySize, readInputFile } from '../../core/machine/files/read-input';
import { readGitEditor } from '../../core/machine/git/config';
import type { Prompter } from '../../core/machine/terminal/prompter';
import { hasKeyboard, type InputFlags } from '../../core/machine/terminal/prompts';
import { type Editor, findEditor, runEditor } from '../../core/machine/terminal/text-editor';
import { sanitizeBlock, sanitizeLine } from './output';

const DRAFT_PREFIX = 'ctx-draft-';

export const isDraftFile = (file: string): boolean => path.basename(path.dirname(file)).startsWith(DRAFT_PREFIX);

/**
 * Writes a file in a new folder that only this user can read.
 * @returns its path
 */
export const writeDraftFile = (name: string, text: string): string =>
  withFileErrors('write to', os.tmpdir(), () => {
    const file = path.join(fs.mkdtempSync(path.join(os.tmpdir(), DRAFT_PREFIX)), name);
    fs.writeFileSync(file, text);
    return file;
  });

/** @throws HubError `bad_data` if the editor saved it in a legacy encoding, or `too_large` */
async function readDraftFile(file: string): Promise<string> {
  const text = requireText(await readInputFile(file, ENTRY_INPUT));
  checkEntrySize(text, 'The text');
  return normalizeNewlines(text);
}

interface EditorSession<T> {
  readonly fileName: string;
  readonly text: string;
  /** Whether the text is already complete, so that saving the file without a change accepts it instead of canceling. */
  readonly acceptsUnchanged?: boolean;
  /** What to do instead, if there is no editor. */
  readonly alternative: string;
  /** Tells the user how to go on after a failure. */
  readonly describeDraft: (file: string) => string;
  /**
   * Validates and saves the text, which has LF line endings.
   * @param file is deleted afterward, with anything that the editor has put beside it
   * @throws HubError
   */
  readonly save: (text: string, file: string) => Promise<T>;
}

/**
 * An editor that exits sooner than this probably didn't wait, because nobody opens, reads and closes a file so fast.
 */
const MIN_EDITING_MS = 1_500;

const readModifiedTime = (file: string): number | undefined => fs.statSync(file, { throwIfNoEntry: false })?.mtimeMs;

/**
 * Sets a file's modification time back a little, so that a save is noticed even if the file system's times are coarse.
 * @returns a function that tells whether the file has been saved since
 */
function watchForSave(file: string): () => boolean {
  const earlier = new Date(Date.now() - 5_000);
  if (fs.existsSync(file)) withFileErrors('write to', file, () => fs.utimesSync(file, earlier, earlier));
  const timeMs = readModifiedTime(file);
  return () => readModifiedTime(file) !== timeMs;
}

const describeEarlyReturn = ({ command }: Editor): string =>
  `The editor (${command}) returned immediately. If it is still open, add its option to wait for the file, such as --wait.`;

/** @param alternative what to do instead, if there is no editor */
async function requireEditor(alternative: string, flags: InputFlags, io: ProgramIo): Promise<Editor> {
  const isAttended = hasKeyboard(flags, io);
  const editor = await findEditor(io.env, isAttended, () => readGitEditor(io.cwd, io.env));
  if (editor !== undefined) return editor;
  const problem = isAttended
    ? 'No editor was found. Set VISUAL or EDITOR.'
    : "An editor can't be opened without a terminal.";
  throw new HubError('usage', problem, { advice: alternative });
}

/** Opens one of the user's own files in their editor, and waits for it. */
export async function editFile(file: string, alternative: string, flags: InputFlags, io: ProgramIo): Promise<void> {
  const editor = await requireEditor(alternative, flags, io);
  await runEditor(editor.command, file, flags, io);
}

/**
 * Opens text in the user's editor and saves the result. If that fails, offers to edit it again.
 * @returns undefined if the user left the file empty or unchanged
 */
export async function editText<T>(
  { fileName, text, acceptsUnchanged = false, alternative, describeDraft, save }: EditorSession<T>,
  flags: InputFlags,
  io: ProgramIo,
  prompter: Prompter | undefined,
): Promise<T | undefined> {
  const editor = await requireEditor(alternative, flags, io);
  // Reading the signal installs its handlers, so Ctrl-C in the editor doesn't end ctx before it names the draft.
  const { signal } = io;
  const file = writeDraftFile(fileName, text);
  const isUnchanged = (newText: string): boolean => newText.trim() === normalizeNewlines(text).trim();

  let isDraftNeeded = true;
  try {
    for (;;) {
      const wasSaved = watchForSave(file);
      const startMs = performance.now();
      await runEditor(editor.command, file, flags, io).catch((error: unknown) => {
        isDraftNeeded = fs.existsSync(file) && !(editor.isInTerminal && isUnchanged(fs.readFileSync(file, 'utf8')));
        throw error;
      });
      signal.throwIfAborted();

      // A launcher can exit long before its window closes, so only a saved file shows that the editor has waited.
      const mayBeOpen = !editor.isInTerminal && !wasSaved();
      if (mayBeOpen && performance.now() - startMs < MIN_EDITING_MS)
        io.stderr(`${sanitizeLine(describeEarlyReturn(editor))}\n`);

      try {
        const newText = await readDraftFile(file);
        const isCanceled = newText.trim() === '' || (isUnchanged(newText) && !(acceptsUnchanged && wasSaved()));
        const result = isCanceled ? undefined : await save(newText, file);
        isDraftNeeded = mayBeOpen;
        return result;
      } catch (error) {
        const isFixable = error instanceof HubError && ['invalid', 'too_large', 'bad_data'].includes(error.code);
        if (!isFixable || prompter === undefined) throw error;
        io.stderr(`${sanitizeBlock(error.message)}\n`);
        if (!(await prompter.confirm('Edit it again?', true))) throw new HubError(error.code, 'Nothing was saved.');
      }
    }
  } finally {
    if (isDraftNeeded) io.stderr(`${sanitizeLine(describeDraft(file))}\n`);
    else fs.rmSync(path.dirname(file), { recursive: true, force: true });
  }
}
