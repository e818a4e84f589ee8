/** `ctx uninstall`: lists what ctx added to a project, asks, and removes it. */

import type { Command } from 'commander';
import { HubError, onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { viewOutbox } from '../../../core/client/outbox/outbox-view';
import {
  chooseProjectRoot,
  findProject,
  type ProjectPaths,
  projectPaths,
} from '../../../core/client/project/project-directory';
import { findHubFolder } from '../../../core/client/state/hub-folder';
import { userHome } from '../../../core/machine/files/platform';
import { promptConfirm } from '../../../core/machine/terminal/process-io';
import { isAttended } from '../../../core/machine/terminal/prompts';
import {
  addCommand,
  createNoticePrinter,
  type JsonFlag,
  pluralize,
  printResult,
  sanitizeLine,
} from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { planRemoval, type Removal } from './uninstall-plan';

interface UninstallFlags extends JsonFlag {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

async function countPendingEntries(paths: ProjectPaths, { env }: ProgramIo): Promise<number> {
  const folder = findHubFolder(paths, env);
  return folder === undefined ? 0 : viewOutbox(folder).count();
}

async function confirmRemoval({ yes, json }: UninstallFlags, io: ProgramIo): Promise<boolean> {
  if (yes === true) return true;
  if (json !== true && isAttended({}, io)) return promptConfirm('Remove these? [y/N] ', io.signal);
  throw new HubError('usage', 'Nothing was removed.', { advice: 'To confirm, run: ctx uninstall --yes' });
}

async function runUninstall(flags: UninstallFlags, { io, exit }: CommandContext): Promise<void> {
  // The user may have deleted `.context` first.
  const paths = findProject(io.cwd, userHome(io.env)) ?? projectPaths(chooseProjectRoot(io.cwd));
  const { removals, kept, problems } = await planRemoval(paths, io.env);
  const pendingCount = await countPendingEntries(paths, io);
  const reportProblem = (error: HubError): void => {
    io.stderr(`ctx: ${sanitizeLine(error.message)}\n`);
    exit.code = error.codeInfo.exit;
  };

  if (flags.json !== true && removals.length > 0) {
    const lines = removals.map(({ description }) => `  ${sanitizeLine(description)}\n`);
    io.stdout(`ctx added these to ${sanitizeLine(paths.root)}:\n${lines.join('')}`);
  }
  problems.forEach(reportProblem);
  kept.forEach(createNoticePrinter(io));
  if (pendingCount > 0) {
    const subject = pluralize(pendingCount, "entry hasn't", "entries haven't");
    createNoticePrinter(io)(
      `${subject} reached the hub, and can't be sent without a connection. To send now: ctx sync`,
    );
  }

  const isDryRun = flags.dryRun === true;
  const isConfirmed = !isDryRun && removals.length > 0 && (await confirmRemoval(flags, io));
  const completedRemovals: Removal[] = [];
  if (isConfirmed) {
    for (const removal of removals) {
      await removal.remove().then(() => completedRemovals.push(removal), onHubError(reportProblem));
    }
  }

  const removed = (isDryRun ? removals : completedRemovals).map(({ description }) => description);
  const outcome = isConfirmed
    ? `Removed ${pluralize(completedRemovals.length, 'item')}. Your entries and rules stay in .context/, unless you delete that folder.`
    : 'Nothing was removed.';
  const text = removals.length === 0 ? `There is nothing to remove from ${sanitizeLine(paths.root)}.` : outcome;
  printResult(flags, io, 'uninstalled', { removed, kept, waiting: pendingCount, dry_run: isDryRun }, `${text}\n`);

  for (const followUp of new Set(completedRemovals.map((removal) => removal.followUp))) {
    if (followUp !== undefined) io.stderr(`${followUp}\n`);
  }
}

const HELP = `
Removes the agent settings and hooks, the block in AGENTS.md, the CI workflow,
the merge driver and the hub connection. Keeps your entries and rules, and files
that you have edited. Never deletes anything on a hub.

To remove ctx from this machine, do this in each project, then uninstall the
program and delete ~/.ctx. That folder also holds the data of a local hub, so
stop and back up such a hub first.

Examples:
  $ ctx uninstall --dry-run
  $ ctx uninstall`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'uninstall', 'Remove ctx from this project', HELP)
    .option('-y, --yes', "Don't ask for confirmation")
    .option('--dry-run', 'Only show what would be removed')
    .option('--json', 'Print the result as JSON')
    .action((flags: UninstallFlags) => runUninstall(flags, context));
}
