/**
 * `ctx connection register`: connects a project to a hub. It authenticates with the credentials from `ctx join` or with
 * the hub's admin token. The admin token is never stored.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellQuote } from '../../../core/base/shell-quote';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { isProjectFileCommitted } from '../../../core/client/project/project-file';
import { requireProjectName } from '../../../core/client/project/project-name';
import { findOrphanedOutboxes } from '../../../core/client/setup/moved-project';
import {
  readPreviousConnection,
  readPreviousHub,
  registerWithAdminToken as registerProject,
  type RegistrationResult,
  registerWithJoinedHub,
} from '../../../core/client/setup/registration';
import { buildFolderClientName, type Connection, getDefaultNames } from '../../../core/client/state/connection-file';
import { type DepartedHub, explainDepartedHub, findDepartedHub } from '../../../core/client/state/departed-hub';
import { ensureHubFolder } from '../../../core/client/state/hub-folder';
import { findJoinedHub } from '../../../core/client/state/joined-hubs';
import { findMainProject } from '../../../core/client/state/worktree-link';
import type { Env } from '../../../core/machine/files/platform';
import { readSmallFile } from '../../../core/machine/files/regular-file';
import { rememberAnswers } from '../../../core/machine/git/answers';
import { findLocalHub, localAddress } from '../../../core/machine/local-hub/control-client';
import { defaultDataDir } from '../../../core/machine/local-hub/default-data-dir';
import { promptSecret } from '../../../core/machine/terminal/process-io';
import { isClientName } from '../../../core/model/entry/entry';
import { nameRepositories } from '../../../core/model/entry/untrusted-text';
import { isLoopbackHost, parseHubAddress } from '../../../core/model/protocol/hub-address';
import { formatPendingApproval } from '../../../core/model/protocol/read-access';
import { requireToken } from '../../../core/model/protocol/token';
import { addCommand, printResult, createNoticePrinter, pluralize } from '../../common/output';
import { explainWorktreeName } from '../../common/worktree-name';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { offerLeftBehind, reportLeftBehind } from './left-behind';
import { type SubscriptionFlags, parseSubscriptionFlags, addSubscriptionFlags } from './subscription';

interface RegisterFlags extends SubscriptionFlags {
  readonly project?: string;
  readonly client?: string;
  readonly token?: string;
  readonly tokenFile?: string;
  readonly peers?: string;
  /** False with `--no-input`. */
  readonly input: boolean;
}

function checkClientName(client: string): void {
  if (!isClientName(client)) {
    const advice = 'Use a-z 0-9 . _ @ - and begin with a letter or digit, such as ada@laptop.';
    throw new HubError('usage', `"${client}" is not a valid client name. ${advice}`);
  }
}

/**
 * Reads the admin token from an option, standard input, a file or the environment.
 * @returns the token, along with a description of its source (`sourceLabel`) for error messages
 */
async function readAdminToken({ token, tokenFile }: RegisterFlags, stdinArgument: string | undefined, io: ProgramIo) {
  if (token !== undefined) return { text: token, sourceLabel: 'The value of --token' };
  if (stdinArgument === '-' || tokenFile === '-')
    return { text: await io.readStdin(), sourceLabel: 'The text on standard input' };
  if (tokenFile !== undefined) {
    const file = path.resolve(io.cwd, tokenFile);
    return { text: readSmallFile(file), sourceLabel: `The content of ${tokenFile}`, file };
  }
  const text = io.env['CTX_ADMIN_TOKEN'] ?? '';
  return text === '' ? undefined : { text, sourceLabel: 'The value of CTX_ADMIN_TOKEN' };
}

interface OperatedHub {
  readonly address: string;
  readonly text: string;
  readonly sourceLabel: string;
  readonly file: string;
  readonly departedHub?: DepartedHub;
}

/**
 * Finds a hub that this user operates: either the default local hub or a hub whose admin token file was used before.
 * Operators can read the token file, so they don't have to pass the token.
 * @param earlierConnection this project's connection, or its main worktree's connection
 */
async function findOperatedHub(
  env: Env,
  requestedAddress: string | undefined,
  earlierConnection: Connection | undefined,
): Promise<OperatedHub | undefined> {
  for (const file of [earlierConnection?.admin_token_file ?? '', path.join(defaultDataDir(env), 'admin.token')]) {
    if (!fs.existsSync(file)) continue;
    const departedHub = await findDepartedHub(env, path.dirname(file));
    const { address = '', adminToken: text = '' } = departedHub ?? {};
    if (departedHub !== undefined && parseHubAddress(requestedAddress ?? address).text === address)
      return { address, text, sourceLabel: `The content of ${file}`, file, departedHub };
    const hub = await findHubByTokenFile(file, requestedAddress, earlierConnection);
    if (hub !== undefined) return hub;
  }
  return undefined;
}

async function findHubByTokenFile(
  file: string,
  requestedAddress: string | undefined,
  earlierConnection: Connection | undefined,
) {
  const hub = await findLocalHub(path.dirname(file));
  // If the hub isn't running, the connection error explains how to start it.
  const earlierAddress = requestedAddress === undefined ? earlierConnection?.hub_addr : undefined;
  const address = hub.kind === 'running' ? localAddress(hub.file) : earlierAddress;
  if (address === undefined) return undefined;
  if (file !== earlierConnection?.admin_token_file && !isLoopbackHost(parseHubAddress(address).host)) return undefined;
  if (
    requestedAddress !== undefined &&
    parseHubAddress(requestedAddress).text.replace(/^localhost:/, '127.0.0.1:') !== address
  )
    return undefined;
  return { address, text: readSmallFile(file), sourceLabel: `The content of ${file}`, file };
}

function requireAddress(address: string | undefined): string {
  if (address !== undefined) return parseHubAddress(address).text;
  const localAdvice = 'Join one with an invitation (ctx join <invitation>), or start one here (ctx hub start --daemon)';
  const advice = 'If you operate a remote hub, pass its address and --token-file with its admin.token.';
  throw new HubError('usage', `This machine has not joined a hub and isn't running one. ${localAdvice}. ${advice}`);
}

async function promptForToken({ input: isInteractive }: RegisterFlags, io: ProgramIo) {
  const text = io.stdinIsTty && isInteractive ? await promptSecret('Hub admin token: ', io.signal) : undefined;
  if (text !== undefined) return { text, sourceLabel: 'The text that you entered', file: undefined };
  const advice = 'Use --token-file <file>, pass "-" to read standard input, or set CTX_ADMIN_TOKEN';
  const locationHint = "The token is in admin.token in the hub's data directory.";
  throw new HubError('usage', `The hub's admin token is required. ${advice}. ${locationHint}`);
}

async function runRegister(
  address: string | undefined,
  stdinArgument: string | undefined,
  flags: RegisterFlags,
  context: CommandContext,
) {
  const { io } = context;
  const { env, signal } = io;
  const paths = requireCurrentProject(context, true);
  if (stdinArgument !== undefined && stdinArgument !== '-') {
    const advice = 'Use --token-file, "-" or CTX_ADMIN_TOKEN.';
    throw new HubError('usage', `Don't pass the token as an argument, because other users could see it. ${advice}`);
  }

  const previousConnection = await readPreviousConnection(paths, env);
  // A linked worktree uses the same hub as its main worktree.
  const earlierConnection =
    previousConnection ?? (await readPreviousConnection(findMainProject(paths, env) ?? paths, env));
  const defaultNames = await getDefaultNames(paths, env);
  // The first question follows the prompt for a token, so no answer outlasts a wait for the user.
  const askGit = io.askGit ?? rememberAnswers();
  const project = flags.project === undefined ? undefined : requireProjectName(flags.project);
  const client = flags.client ?? previousConnection?.client ?? defaultNames.client;
  checkClientName(client);
  const registrationOptions = {
    project,
    subscription: parseSubscriptionFlags(flags),
    signal,
    askGit,
    onNotice: createNoticePrinter(io),
    log: (message: string) => io.stderr(`${message}\n`),
  };

  const adminToken = await readAdminToken(flags, stdinArgument, io);
  const joinedHub =
    adminToken === undefined ? await findJoinedHub(env, address, earlierConnection?.hub_addr) : undefined;
  if (joinedHub !== undefined && flags.client !== undefined) {
    throw new HubError(
      'usage',
      `This machine joined the hub as ${nameRepositories(joinedHub.client)}. --client requires the admin token.`,
    );
  }

  const registerAsAdmin = async (): Promise<RegistrationResult> => {
    const operatedHub = adminToken === undefined ? await findOperatedHub(env, address, earlierConnection) : undefined;
    const hubAddress = operatedHub?.address ?? requireAddress(address ?? earlierConnection?.hub_addr);
    const { text, sourceLabel, file } = adminToken ?? operatedHub ?? (await promptForToken(flags, io));
    requireToken(text, 'adm', sourceLabel);

    const peers = (flags.peers ?? '').split(',').filter((peer) => peer.trim() !== '');
    const registration = registerProject(paths, env, {
      ...registrationOptions,
      client,
      address: hubAddress,
      adminToken: text.trim(),
      adminTokenFile: file,
      peers: peers.map((peer) => parseHubAddress(peer).text),
      fallbackClient: flags.client === undefined ? buildFolderClientName(client, paths) : undefined,
      formerClient:
        flags.client === undefined && previousConnection === undefined ? defaultNames.accountClient : undefined,
    });
    return operatedHub?.departedHub === undefined
      ? registration
      : registration.catch(explainDepartedHub(operatedHub.departedHub));
  };
  const previousHub = await readPreviousHub(paths, env);
  const result = await (joinedHub === undefined
    ? registerAsAdmin()
    : registerWithJoinedHub(paths, env, joinedHub, registrationOptions));

  // A committed name was already checked against this clone's origin.
  const isNameConfirmed = project === undefined && (await isProjectFileCommitted(paths, askGit));
  printRegistration(result, isNameConfirmed, flags, io);
  const nameWarning = explainWorktreeName(paths, result.connection.project);
  if (nameWarning !== undefined) createNoticePrinter(io)(`${nameWarning.problem} ${nameWarning.advice}`);

  await warnAboutOrphanedEntries(paths, result.connection.project, io);
  if (previousHub === undefined) return;
  await reportLeftBehind(previousHub, paths, io);
  await offerLeftBehind(previousHub, paths, flags, context);
}

/** A rebuilt container has a new user key, but entries that were signed with the old key may still be queued. */
async function warnAboutOrphanedEntries(paths: ProjectPaths, project: string, io: ProgramIo): Promise<void> {
  for (const { file, entries } of await findOrphanedOutboxes(ensureHubFolder(paths, io.env), project)) {
    const pendingNotice = `${pluralize(entries.length, 'entry is', 'entries are')} queued in ${file}, which belongs to another user or a previous connection`;
    createNoticePrinter(io)(
      `${pendingNotice}. To send them: ctx share --from ${shellQuote(file)} (add --dry-run to preview).`,
    );
  }
}

const formatSubjectAndVerb = (people: readonly string[], verb: string): string =>
  `${people.map(nameRepositories).join(' and ')} ${people.length === 1 ? `${verb}s` : verb}`;

function printRegistration(
  { connection, clientId, isPending, others: otherPublishers, ...extraFields }: RegistrationResult,
  isNameConfirmed: boolean,
  flags: RegisterFlags,
  io: ProgramIo,
): void {
  const { project, client, hub_addr: address, hub_id: hubId } = connection;
  const { replaced: wasReplaced, taken: nameConflict } = extraFields;

  if (wasReplaced) {
    io.stderr(
      `ctx: warning: ${client} was already registered for project ${project} from another directory, and that token no longer works. ` +
        'If another user or machine relied on it, register again here with --client <name>, then register again there.\n',
    );
  }

  if (nameConflict !== undefined) {
    const advice = `To use a unique name: ctx connection register --project ${nameConflict.free}`;
    io.stderr(
      `ctx: ${formatSubjectAndVerb(nameConflict.by, 'share')} a different repository that is also named ${project}. ${advice}\n`,
    );
  } else if (otherPublishers.length > 0) {
    const advice = isNameConfirmed
      ? ''
      : ' If this is a different project, use a unique name: ctx connection register --project <name>';
    io.stderr(
      `ctx: ${formatSubjectAndVerb(otherPublishers, 'already share')} as ${project} and will be notified that you do too.${advice}\n`,
    );
  }

  const fields = {
    address,
    project,
    client,
    client_id: clientId,
    hub: hubId,
    others: otherPublishers,
    ...extraFields,
    ...(isPending && { pending_approval: true }),
  };
  if (isPending) createNoticePrinter(io)(formatPendingApproval(clientId));
  printResult(
    flags,
    io,
    'registered',
    fields,
    `Registered project ${project} as client ${nameRepositories(client)} at ${address}\n`,
  );
  if (flags.json === true) return;
  io.stderr('Share entries with "ctx add … --share". See what is new with "ctx feed".\n');
}

const HELP = `
You don't need an address or token after "ctx join", or on the hub's own
machine. It's safe to run this command again. Another --project name starts a
second project: it doesn't rename this one.

Examples:
  $ ctx connection register
  $ ctx connection register --project shop
  $ ctx connection register hub.example --token-file admin.token
  $ ssh hub cat .ctx/hub-data/admin.token |
      ctx connection register hub.example:9900 -
`;

export function addRegisterCommand(parentCommand: Command, context: CommandContext): void {
  const command = addCommand(parentCommand, 'register', 'Connect this project to a hub', HELP)
    .argument('[address]', 'Hub address, as host or host:port')
    .argument('[-]', 'Read the admin token from standard input')
    .option(
      '--project <name>',
      "Project name shown to other users (default: from .context/project.yml, or the folder's name)",
    )
    .option('--client <name>', 'Name for this user and machine (default: user@host)')
    .option(
      '--token <token>',
      'Admin token. Prefer --token-file, because other users on this machine can see command-line arguments',
    )
    .option('--token-file <file>', 'File with the admin token (- for standard input)')
    .option('--peers <addresses>', 'Additional comma-separated addresses for the same hub');
  addSubscriptionFlags(command)
    .option('--no-input', 'Never prompt')
    .option('--json', 'Print the result as JSON')
    .action((address: string | undefined, stdinArgument: string | undefined, flags: RegisterFlags) =>
      runRegister(address, stdinArgument, flags, context),
    );
}
