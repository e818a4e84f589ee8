/** `ctx hub prepare-rollback`: stops a cluster from writing what the previous version can't read. */

import type { Command } from 'commander';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { addHubCommand, type CommandFlags, type CommandRun, type HubCommandContext } from './command-helpers';

const TIMEOUT_MS = 60_000;

const HELP = `
Run this on any node before you roll a cluster, or hubs on PostgreSQL, back to
a version from 0.9.0 to 0.12.0. From then on, nobody can reply, and no note can
be erased. Each mirror stays on its node, and only that node has its guides.

It ends by itself once every node has been upgraded again. To stay on 0.10.0
or later, cancel it after the last node is rolled back.

Examples:
  $ ctx hub prepare-rollback
  $ ctx hub prepare-rollback --cancel`;

interface Preparation {
  /** False for a single hub. */
  readonly isNeeded: boolean;
  /** The addresses of the nodes that aren't running. */
  readonly silent: readonly string[];
  /** The projects whose mirrors are on a node that the hub no longer lists. */
  readonly unattended: readonly string[];
}

const STAYING_ADVICE =
  'Once every node is back on 0.10.0, 0.11.0 or 0.12.0, run "ctx hub prepare-rollback --cancel".\n';

function describe({ isNeeded, silent, unattended }: Preparation, isCanceled: boolean): string {
  if (!isNeeded) return 'A single hub needs no preparation. Nothing was changed.\n';
  if (isCanceled) return 'The nodes share their mirrors, take replies and erase notes again.\n';
  const warning =
    silent.length === 0 ? '' : `First start ${silent.join(', ')} with this version, so that it catches up.\n`;
  const mirrorWarning =
    unattended.length === 0
      ? ''
      : `No running node has the mirrors of ${unattended.join(', ')}. First start their node with this version. ` +
        'If it is gone, run "ctx hub prepare-rollback --cancel" and "ctx hub mirror --now", and prepare again.\n';
  return `Prepared. ${warning}${mirrorWarning}Wait until "ctx hub status" is healthy, then roll back one node at a time.\n${STAYING_ADVICE}`;
}

async function prepareRollback(run: CommandRun<CommandFlags<never, 'cancel'>>): Promise<void> {
  const cancel = run.flags.cancel === true;
  const result = (await requestLocalHub(run.dataDir, 'prepare_rollback', { cancel }, TIMEOUT_MS)) as Preparation;
  const fields = {
    prepared: result.isNeeded && !cancel,
    stopped_nodes: result.silent,
    unattended_mirrors: result.unattended,
  };
  run.printResult('hub_rollback', fields, describe(result, cancel));
}

export function addPrepareRollbackCommand(hub: Command, context: HubCommandContext): void {
  addHubCommand(
    hub,
    context,
    'prepare-rollback',
    'Prepare the nodes for the previous version',
    HELP,
    prepareRollback,
  ).option('--cancel', 'Undo the preparation');
}
