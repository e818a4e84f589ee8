/** What `ctx hub invite` offers around an invitation: opening a private hub, a first mirror, and one file per entry. */

import { onHubError } from '../../core/base/errors';
import { enableOneFilePerEntry, ONE_FILE_OFFER, takeOneFileOffer } from '../../core/client/project/entry-files';
import { findProject } from '../../core/client/project/project-directory';
import { userHome } from '../../core/machine/files/platform';
import { findLocalHub, readLocalStatus } from '../../core/machine/local-hub/control-client';
import { formatOpenAdvice, planOpening } from '../../core/machine/local-hub/private-hub';
import { readSavedStart } from '../../core/machine/local-hub/saved-start';
import { createPrompter } from '../../core/machine/terminal/prompts';
import { startDaemon } from '../runtime/serve';
import type { CommandRun } from './command-helpers';
import { findAddressedDepartedHub, type HubFlags } from './hub-request';
import { stopHub } from './start';

type InviteRun = CommandRun<HubFlags<'address', 'input'>>;

/** Returns the hub that the command addresses, if it runs on this machine. */
async function findAddressedHub(run: InviteRun) {
  const isLocal = run.flags.addr === undefined && (await findAddressedDepartedHub(run)) === undefined;
  const hub = isLocal ? await findLocalHub(run.dataDir) : undefined;
  return hub?.kind === 'running' ? hub.file : undefined;
}

/** Offers to restart a private background hub on the network, with all of its other options. */
export async function offerToOpenHub(run: InviteRun): Promise<void> {
  const { io, flags, dataDir } = run;
  const prompter = flags.address === undefined ? createPrompter(flags, io) : undefined;
  const hub = prompter && (await findAddressedHub(run));
  const plan = hub?.only_here === true ? await planOpening(dataDir, hub, io.env) : undefined;
  if (plan === undefined) return;

  io.stderr(`This hub is private: only this machine can reach it.\n${plan.explanation}\n`);
  if ((await prompter?.confirm('Restart the hub and open it to your network?')) !== true) return;

  // Standard output is for the invitation.
  const restartIo = { ...io, stdout: io.stderr };
  const start = (args: readonly string[]): Promise<number> =>
    startDaemon(dataDir, { io: restartIo, argv: args.slice(1) });
  await stopHub(dataDir, restartIo);
  await start(plan.openArguments).catch(
    onHubError(async (error) => {
      await start(plan.privateArguments);
      throw error;
    }),
  );
  io.stderr('\n');
}

export async function warnAboutPrivateHub(run: InviteRun): Promise<void> {
  const hub = await findAddressedHub(run);
  const advice = formatOpenAdvice(run.dataDir, hub?.port ?? 0, hub && (await readSavedStart(run.dataDir)));
  run.io.stderr(
    "ctx: warning: this hub listens only on this machine, so the invitation won't work from other machines. " +
      `${advice}\nThen create a new invitation.\n`,
  );
}

/**
 * Suggests a first mirror, but only on the hub's machine, because no other can add one. Errors are ignored, because the
 * invitation has already been created.
 */
export async function suggestMirror(run: InviteRun): Promise<void> {
  const hub = await findAddressedHub(run);
  const status = hub && (await readLocalStatus(hub).catch(onHubError(() => undefined)));
  if (status !== undefined && status.mirrors === undefined)
    run.io.stderr('To give readers whatever is merged, mirror a repository: ctx hub mirror <url>\n');
}

export async function offerOneFilePerEntry({ io, flags }: InviteRun): Promise<void> {
  const paths = flags.json === true ? undefined : findProject(io.cwd, userHome(io.env));
  if (paths === undefined || !(await takeOneFileOffer(paths, io.env))) return;

  io.stderr(`\n${ONE_FILE_OFFER}\n`);
  if ((await createPrompter(flags, io)?.confirm('Write each new entry to its own file?')) === true) {
    await enableOneFilePerEntry(paths);
    io.stderr('New entries go to their own files. Commit .context/entries, so that every clone does the same.\n');
  } else io.stderr('To switch a project, run: ctx init --one-file-per-entry\n');
}
