/** `ctx hub confirm-access`: lets the users of a restored or copied hub in. */

import type { Command } from 'commander';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { findLocalHub, requestLocalHub } from '../../core/machine/local-hub/control-client';
import { promptConfirm } from '../../core/machine/terminal/process-io';
import { nameRepositories } from '../../core/model/entry/untrusted-text';
import { dataFiles } from '../data-dir/data-directory';
import { readDatabaseMarker } from '../data-dir/database-marker';
import { nodeDisk } from '../data-dir/disk';
import { requireMeta } from '../data-dir/meta-file';
import { confirmAccess } from '../runtime/confirm-access';
import { isAccessUnconfirmed, listAccess } from '../state/unconfirmed-access';
import { addHubCommand, type CommandRun, type HubCommandContext } from './command-helpers';

const accessListSchema = z.object({ waiting: z.boolean(), access: z.array(z.string()) });
type AccessList = z.infer<typeof accessListSchema>;

const formatAccess = (access: readonly string[]): string =>
  access.map((line) => `  ${nameRepositories(line)}\n`).join('');

export function askAboutAccess(io: ProgramIo, access: readonly string[]): Promise<boolean> {
  io.stderr(`The hub can't know who was removed after the backup or copy was made. It has:\n${formatAccess(access)}`);
  return promptConfirm('Should all of them still have access? [y/N] ', io.signal);
}

async function confirmList(run: CommandRun, list: AccessList, confirm: () => Promise<unknown>): Promise<void> {
  const { io, flags, printResult } = run;
  const { waiting, access } = list;
  const fields = { confirmed: waiting, access };
  if (!waiting) {
    printResult('hub_access_confirmed', fields, "Access wasn't waiting, so nothing was changed.\n");
    return;
  }

  const isAsked = io.stdinIsTty && flags.json !== true;
  if (isAsked && !(await askAboutAccess(io, access))) {
    const advice =
      'With the hub running, remove the others (ctx hub remove, ctx hub client revoke, ctx hub unlink), and try again.';
    throw new HubError('usage', 'Nothing was confirmed.', { advice });
  }
  await confirm();
  const text = isAsked ? 'Confirmed access.\n' : `Confirmed access for:\n${formatAccess(access)}`;
  printResult('hub_access_confirmed', fields, text);
}

async function runConfirmAccess(run: CommandRun): Promise<void> {
  const { dataDir } = run;
  const isStopped = (await findLocalHub(dataDir)).kind === 'stopped';
  if (!isStopped || (await readDatabaseMarker(nodeDisk, dataDir)) !== undefined) {
    const list = accessListSchema.parse(await requestLocalHub(dataDir, 'access_list'));
    return confirmList(run, list, () => requestLocalHub(dataDir, 'access_confirm'));
  }

  // Opening an empty directory would create a hub in it.
  await requireMeta(nodeDisk, dataFiles(dataDir));
  return run.withStoppedHub('Start the node, and run the command again.', (engine) => {
    const { table } = engine.clients;
    const list = { waiting: isAccessUnconfirmed(table), access: listAccess(table) };
    return confirmList(run, list, () => confirmAccess(engine));
  });
}

const HELP = `
A hub that was copied, or restored without its own audit log, can't know who was
removed since. It lets nobody in until you run this command on its machine.
First check "ctx hub people", and remove anyone who has left.

Example:
  $ ctx hub confirm-access
`;

export function addConfirmAccessCommand(hub: Command, context: HubCommandContext): void {
  addHubCommand(hub, context, 'confirm-access', 'Let users into a restored or copied hub', HELP, runConfirmAccess);
}
