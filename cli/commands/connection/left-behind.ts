/** After a project has moved to another hub: says what isn't shared there yet, and offers to share it. */

import { onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import type { PreviousHub } from '../../../core/client/setup/registration';
import type { ProjectItem } from '../../../core/client/share-states/project-item';
import { readConnection } from '../../../core/client/state/connection-file';
import { createPrompter, type InputFlags } from '../../../core/machine/terminal/prompts';
import { createNoticePrinter, pluralize, sanitizeLine } from '../../common/output';
import type { CommandContext } from '../common/command-context';

/** An ADR's ID comes from its path, so an ADR of another project may have the same one. */
function toReference({ id, record, hasAmbiguousLabel }: ProjectItem): string {
  if (record === undefined) return id;
  return hasAmbiguousLabel === true ? record.path : (record.label ?? record.path);
}

const toIdOptions = (items: readonly ProjectItem[]): string[] => items.flatMap((item) => ['--id', toReference(item)]);

/** The project is connected either way, so a failure is only a warning. */
async function findLeftBehind(previousHub: PreviousHub, paths: ProjectPaths, io: ProgramIo): Promise<ProjectItem[]> {
  if ((await readConnection(paths, io.env))?.hub_id === previousHub.id) return [];
  const { openCommandCheckout } = await import('../../common/open-checkout');
  const checkout = await openCommandCheckout(paths, io);
  return checkout.listLeftBehind(previousHub).catch(
    onHubError(({ message }) => {
      createNoticePrinter(io)(`Couldn't check what is only on the previous hub. ${message}`);
      return [];
    }),
  );
}

export async function reportLeftBehind(previousHub: PreviousHub, paths: ProjectPaths, io: ProgramIo): Promise<void> {
  const items = await findLeftBehind(previousHub, paths, io);
  if (items.length === 0) return;
  const advice = shellCommand`To share: ctx share ${toIdOptions(items)}`;
  const subject = pluralize(items.length, 'entry was', 'entries were');
  io.stderr(
    `${subject} shared with ${sanitizeLine(previousHub.address)}, but not with this hub yet. ${sanitizeLine(advice)}\n`,
  );
}

/** Asks the question that follows {@link reportLeftBehind}. */
export async function offerLeftBehind(
  previousHub: PreviousHub,
  paths: ProjectPaths,
  flags: InputFlags,
  { io, exit, run }: CommandContext,
): Promise<void> {
  const prompter = createPrompter(flags, io);
  const items = prompter === undefined ? [] : await findLeftBehind(previousHub, paths, io);
  if (items.length === 0) return;
  const question = `Share ${items.length === 1 ? 'it' : 'them'} with this hub now?`;
  if ((await prompter?.confirm(question)) === true) exit.code = await run(['share', ...toIdOptions(items)], io);
}
