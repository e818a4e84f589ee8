/** `ctx init --share`: finds the hub that a project should connect to, and starts a private one as a last resort. */

import fs from 'node:fs';
import path from 'node:path';
import { ERROR_CODE_INFO } from '../../../core/base/errors';
import type { Program, ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import { projectPaths } from '../../../core/client/project/project-directory';
import { isProjectFileCommitted } from '../../../core/client/project/project-file';
import { readAvailableHubs } from '../../../core/client/state/joined-hubs';
import { PROJECT_FILE } from '../../../core/machine/git/project-settings';
import { defaultDataDir } from '../../../core/machine/local-hub/default-data-dir';
import { mayInheritHost } from '../../../core/machine/local-hub/private-hub';
import { createPrompter, type InputFlags } from '../../../core/machine/terminal/prompts';
import { isLoopbackHost } from '../../../core/model/protocol/hub-address';
import { sanitizeLine } from '../../common/output';

const { exit: USAGE_EXIT_CODE } = ERROR_CODE_INFO.usage;

/** @returns undefined if nobody chose */
async function askWhichHub(
  addresses: readonly string[],
  flags: InputFlags,
  io: ProgramIo,
): Promise<string | undefined> {
  const prompter = createPrompter(flags, io);
  if (prompter === undefined) return undefined;
  const choices = addresses.map((address, index) => `  ${index + 1}  ${sanitizeLine(address)}\n`);
  io.stderr(`This machine has joined several hubs:\n${choices.join('')}`);
  const answer = await prompter.ask('Which one should this project use? ').finally(() => prompter.close());
  return addresses.find((address, index) => answer === String(index + 1) || answer === address);
}

/**
 * Asks for an invitation if the team probably has a hub. A committed project name shows that, because someone has then
 * connected this repository.
 * @returns undefined if the user has none, or wasn't asked
 */
async function askForInvitation(flags: InputFlags, io: ProgramIo): Promise<string | undefined> {
  const hasOwnHub = fs.existsSync(path.join(defaultDataDir(io.env), 'hub.id'));
  if (hasOwnHub || !(await isProjectFileCommitted(projectPaths(io.cwd)))) return undefined;
  const situation = `${PROJECT_FILE} is committed, so your team probably has a hub, but this machine hasn't joined one.`;
  const prompter = createPrompter(flags, io);
  if (prompter !== undefined) io.stderr(`${situation}\nA teammate can invite you with: ctx hub invite <your name>\n`);
  const question = 'Paste your invitation, or press Enter to start a private hub instead: ';
  const answer = await prompter?.ask(question).finally(() => prompter.close());
  if (answer === undefined) {
    io.stderr(
      `ctx: warning: ${situation} Starting a private hub, which your team can't see. To share with your team, ` +
        'ask for an invitation, run "ctx join <invitation>", and run this command again.\n',
    );
  }
  return answer === '' ? undefined : answer;
}

async function startOwnHub(run: Program, io: ProgramIo): Promise<number> {
  const { CTX_HUB_HOST: host = '', ...otherVariables } = io.env;
  const isIgnored = host.trim() !== '' && !isLoopbackHost(host) && !(await mayInheritHost(defaultDataDir(io.env)));
  if (isIgnored) io.stderr('ctx: warning: ignoring CTX_HUB_HOST. To open a private hub, run: ctx hub invite <name>\n');
  // Nobody here needs the admin token, which the hub would show on a terminal.
  return run(['hub', 'start', '--daemon'], { ...io, env: isIgnored ? otherVariables : io.env, stdoutIsTty: false });
}

/**
 * Connects a project. It first tries to register with the only hub that is known. If there are several, it asks which
 * one to use. If there is none, it joins the team's hub or starts a private one, and registers again.
 * @param io with the project's root as its working directory
 * @returns the exit code
 */
export async function connectToHub(
  run: Program,
  io: ProgramIo,
  flags: InputFlags,
  project: string | undefined,
): Promise<number> {
  const projectArgs = project === undefined ? [] : ['--project', project];
  const register = (commandIo: ProgramIo, ...address: readonly string[]): Promise<number> =>
    run(['register', ...address, '--no-input', ...projectArgs], commandIo);

  let errorOutput = '';
  const exitCode = await register({
    ...io,
    stderr: (text) => {
      errorOutput += text;
    },
  });

  // A usage error means that there is no single hub to use.
  const addresses =
    exitCode === USAGE_EXIT_CODE ? (await readAvailableHubs(io.env)).map((hub) => hub.addresses[0] ?? '') : [];
  if (exitCode !== USAGE_EXIT_CODE || addresses.length === 1) {
    io.stderr(errorOutput);
    return exitCode;
  }

  if (addresses.length > 1) {
    const chosenAddress = await askWhichHub(addresses, flags, io);
    if (chosenAddress !== undefined) return register(io, chosenAddress);
    const commands = addresses.map((address) => shellCommand`ctx connection register ${address} ${projectArgs}`);
    const list = commands.map((command) => `  ${sanitizeLine(command)}\n`).join('');
    io.stderr(
      `ctx: Not connected, because this machine has joined several hubs. Run one of these in ${sanitizeLine(io.cwd)}:\n${list}`,
    );
    return exitCode;
  }

  const invitation = await askForInvitation(flags, io);
  // With --json, `ctx join` doesn't go on to suggest this very command.
  const setupExitCode = await (invitation === undefined
    ? startOwnHub(run, io)
    : run(['join', '--json', '--', invitation], { ...io, stdout: () => undefined }));
  return setupExitCode === 0 ? register(io) : setupExitCode;
}
