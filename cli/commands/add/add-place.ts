/** Decides whether `ctx add decision` writes an ADR, and asks if the project leaves that open. */

import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import type { NewEntry } from '../../../core/client/operations/change';
import type { Checkout } from '../../../core/client/operations/checkout';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { PROJECT_FILE } from '../../../core/machine/git/project-settings';
import type { Prompter } from '../../../core/machine/terminal/prompter';
import { sanitizeLine } from '../../common/output';
import type { AddFlags } from './add-input';

/** Where a new decision is written. */
interface Place {
  /** The folder of ADRs, or undefined for `.context`. */
  readonly folder?: string | undefined;
  /** To be called once the decision is written, so that a failure changes nothing. */
  readonly finish?: () => Promise<void> | void;
}

export const asksForAdr = ({ adr, adrFolder }: AddFlags): boolean => adr === true || adrFolder !== undefined;

/** @throws HubError `usage` if there are several, and nobody chooses */
async function chooseFolder(
  folders: readonly string[],
  root: string,
  io: ProgramIo,
  prompter: Prompter | undefined,
): Promise<string | undefined> {
  if (folders.length === 1) return folders[0];
  const names = folders.map((folder) => sanitizeLine(toRelativePath(io.cwd, path.join(root, folder))));
  if (prompter !== undefined) io.stderr(names.map((name, index) => `  ${index + 1}  ${name}\n`).join(''));
  const answer = await prompter?.ask('Which folder gets the ADR? ').finally(() => prompter.close());
  const choice = folders.find((_, index) => answer === String(index + 1) || answer === names[index]);
  if (choice !== undefined) return choice;
  throw new HubError('usage', `This project has ADRs in several folders: ${names.join(', ')}.`, {
    advice: shellCommand`Choose one, as in: --adr-folder ${names[0] ?? ''}`,
  });
}

export async function choosePlace(
  entry: NewEntry,
  checkout: Checkout,
  flags: AddFlags,
  io: ProgramIo,
  prompter: Prompter | undefined,
): Promise<Place> {
  const needsContext = entry.type !== 'decision' || entry.id !== undefined || flags.adr === false;
  if (needsContext && asksForAdr(flags))
    throw new HubError(
      'usage',
      "--id and --no-adr write to .context, so they can't be combined with --adr or --adr-folder.",
    );
  if (needsContext) return {};

  const { root } = checkout.paths;
  if (flags.adrFolder !== undefined) return { folder: toRelativePath(root, path.resolve(io.cwd, flags.adrFolder)) };
  const { usual, folders } = await checkout.findDecisionPlace({ ...entry, near: io.cwd });
  if (flags.adr === true || usual === 'adr') return { folder: await chooseFolder(folders, root, io, prompter) };
  if (usual === 'context') return {};

  const question = `Write new decisions as ADRs in ${sanitizeLine(folders.join(' or '))}, instead of in .context? [Y/n] `;
  const answer = await prompter?.ask(question).finally(() => prompter.close());
  if (answer === undefined) {
    const hint = `This project has ADRs. To write one, add --adr, or set "decisions: ${folders[0] ?? ''}" in ${PROJECT_FILE}.`;
    return { finish: () => io.stderr(`${sanitizeLine(hint)}\n`) };
  }

  const isYes = /^(?:y\w*)?$/i.test(answer); // An empty answer means yes.
  const folder = isYes ? await chooseFolder(folders, root, io, prompter) : undefined;
  const finish = async (): Promise<void> => {
    await checkout.saveDecisionPlace(folder);
    io.stderr(`Saved your answer as "decisions" in ${PROJECT_FILE}.\n`);
  };
  return { folder, finish };
}
