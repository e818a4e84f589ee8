/** Keeps text that the user is writing in a temporary file, which stays if the text can't be saved. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { withFileErrors } from '../../core/machine/files/file-errors';
import type { Prompter } from '../../core/machine/terminal/prompter';
import { findEditor, runEditor } from '../../core/machine/terminal/text-editor';
import { detectBomEncoding, normalizeNewlines } from '../../core/rules/base/decode';
import { sanitizeBlock, sanitizeLine } from './output';
import { type InputFlags, isAttended } from './prompts';

/** Writes a file in a new folder that only this user can read. @returns its path */
export const writeDraftFile = (name: string, text: string): string =>
  withFileErrors('write to', os.tmpdir(), () => {
    const file = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-draft-')), name);
    fs.writeFileSync(file, text);
    return file;
  });

/** @throws HubError `bad_data` if the editor saved it in a legacy encoding */
function readDraftFile(file: string): string {
  const bytes = withFileErrors('read', file, () => fs.readFileSync(file));
  try {
    return normalizeNewlines(new TextDecoder(detectBomEncoding(bytes), { fatal: true }).decode(bytes));
  } catch (cause) {
    throw new HubError('bad_data', 'The file is not UTF-8 text. Save it as UTF-8.', { cause });
  }
}

interface EditorSession<T> {
  readonly fileName: string;
  readonly text: string;
  /** What to do instead, if there is no editor. */
  readonly alternative: string;
  /** Tells the user how to go on after a failure. */
  readonly describeDraft: (file: string) => string;
  /** Validates and saves the text, which has LF line endings. @throws HubError */
  readonly save: (text: string) => Promise<T>;
}

/**
 * Opens text in the user's editor and saves the result. If that fails, offers to edit it again.
 * @returns undefined if the user left the file empty or unchanged
 */
export async function editText<T>(
  { fileName, text, alternative, describeDraft, save }: EditorSession<T>,
  flags: InputFlags,
  io: ProgramIo,
  prompter: Prompter | undefined,
): Promise<T | undefined> {
  const editorOptions = { env: io.env, cwd: io.cwd, isAttended: isAttended(flags, io) };
  const editor = findEditor(io.env, editorOptions.isAttended);
  if (editor === undefined) {
    const problem = editorOptions.isAttended
      ? 'No editor was found. Set VISUAL or EDITOR.'
      : "An editor can't be opened without a terminal.";
    throw new HubError('usage', problem, { advice: alternative });
  }
  // Reading the signal installs its handlers, so Ctrl-C in the editor doesn't end ctx before it names the draft.
  const { signal } = io;
  const file = writeDraftFile(fileName, text);
  const isCanceled = (newText: string): boolean => ['', normalizeNewlines(text).trim()].includes(newText.trim());
  let isDraftNeeded = true;
  try {
    for (;;) {
      await runEditor(editor, file, editorOptions).catch((error: unknown) => {
        isDraftNeeded = fs.existsSync(file) && !isCanceled(fs.readFileSync(file, 'utf8'));
        throw error;
      });
      signal.throwIfAborted();
      try {
        const newText = readDraftFile(file);
        const result = isCanceled(newText) ? undefined : await save(newText);
        isDraftNeeded = false;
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
