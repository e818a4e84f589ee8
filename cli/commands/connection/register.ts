/** `ctx connection register` needs no secret after `ctx join`; otherwise the hub's admin token, which is not stored. */
import fs from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { buildFolderClientName, type Connection, getDefaultNames } from '../../../core/client/state/connection-file';
import { findOrphanedOutboxes } from '../../../core/client/setup/moved-project';
import { ensureHubFolder } from '../../../core/client/state/hub-folder';
import { findJoinedHub } from '../../../core/client/state/joined-hubs';
import { findMainWorktreeRoot, projectPaths } from '../../../core/client/project/project-directory';
import {
  readPreviousConnection,
  registerWithAdminToken as registerProject,
  type RegistrationResult,
  registerWithJoinedHub,
} from '../../../core/client/setup/registration';
import { isClientName, isProjectName } from '../../../core/entry/entry';
import { HubError } from '../../../core/base/errors';
import { isLoopbackHost, parseHubAddress } from '../../../core/protocol/hub-address';
import { readSmallFile } from '../../../core/machine/files/regular-file';
import type { Env } from '../../../core/machine/files/platform';
import { findLocalHub, localAddress, defaultDataDir } from '../../../core/machine/local-hub/control-client';
import { promptSecret } from '../../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../../core/base/program-io';
import { requireToken } from '../../../core/protocol/token';
import { addCommand, printResult, createNoticePrinter, pluralize } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../command-context';
import { type SubscriptionFlags, parseSubscriptionFlags, addSubscriptionFlags } from './subscription';

interface Flags extends SubscriptionFlags {
  readonly project?: string;
  readonly client?: string;
  readonly token?: string;
  readonly tokenFile?: string;
  readonly peers?: string;
  /** False with `--no-input`. */
  readonly input: boolean;
}

function checkNames(project: string, client: string): void {
  if (!isProjectName(project)) {
    const next = 'Use up to 64 characters of a-z 0-9 . _ - and begin with a letter or digit.';
    throw new HubError('usage', `"${project}" is not a valid project name. ${next}`);
  }
  if (!isClientName(client)) {
    const next = 'Use a-z 0-9 . _ @ - and begin with a letter or digit, such as ada@laptop.';
    throw new HubError('usage', `"${client}" is not a valid client name. ${next}`);
  }
}

/** It is used once and never stored, and need not be given as an argument. @returns also `what` it is, for messages */
async function givenToken({ token, tokenFile }: Flags, stdin: string | undefined, io: ProgramIo) {
  if (token !== undefined) return { text: token, what: 'The value of --token' };
  if (stdin === '-' || tokenFile === '-') return { text: await io.readStdin(), what: 'The text on standard input' };
  if (tokenFile !== undefined) {
    const file = path.resolve(io.cwd, tokenFile);
    return { text: readSmallFile(file), what: `The content of ${tokenFile}`, file };
  }
  const text = io.env['CTX_ADMIN_TOKEN'] ?? '';
  return text === '' ? undefined : { text, what: 'The value of CTX_ADMIN_TOKEN' };
}

/**
 * The hub that this user runs on this machine, or whose admin token was read from a file before. Its operator can read
 * that file, so need not name it.
 * @param known the connection of this project, or of the folder to which this worktree belongs
 */
async function findOwnHub(env: Env, wanted: string | undefined, known: Connection | undefined) {
  for (const file of [known?.admin_token_file ?? '', path.join(defaultDataDir(env), 'admin.token')]) {
    const found = fs.existsSync(file) ? await hubOf(file, wanted, known) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

async function hubOf(file: string, wanted: string | undefined, known: Connection | undefined) {
  const hub = await findLocalHub(path.dirname(file));
  // If it does not run, the attempt to connect says how to start it.
  const address = hub.kind === 'running' ? localAddress(hub.file) : wanted === undefined ? known?.hub_addr : undefined;
  if (address === undefined) return undefined;
  if (file !== known?.admin_token_file && !isLoopbackHost(parseHubAddress(address).host)) return undefined;
  if (wanted !== undefined && parseHubAddress(wanted).text.replace(/^localhost:/, '127.0.0.1:') !== address)
    return undefined;
  return { address, text: readSmallFile(file), what: `The content of ${file}`, file };
}

function requireAddress(address: string | undefined): string {
  if (address !== undefined) return parseHubAddress(address).text;
  const here = 'Use the invitation that you were sent (ctx join <line>), or start a hub here (ctx hub start --daemon)';
  const next = 'If you operate a hub elsewhere, give its address and --token-file with its admin.token.';
  throw new HubError('usage', `This machine has not joined a hub, and runs none. ${here}. ${next}`);
}

async function askForToken({ input }: Flags, io: ProgramIo) {
  if (io.stdinIsTty && input) {
    const text = await promptSecret('Admin token of the hub: ', io.signal);
    return { text, what: 'The text that you entered', file: undefined };
  }
  const ways = '--token-file <file>, "-" to read it from standard input, or CTX_ADMIN_TOKEN in the environment';
  const where = 'The hub printed it at its first start and keeps it in admin.token in its data directory.';
  throw new HubError('usage', `Give the hub's admin token: ${ways}. ${where}`);
}

async function register(address: string | undefined, stdin: string | undefined, flags: Flags, context: CommandContext) {
  const { io } = context;
  const { env, signal } = io;
  const paths = requireCurrentProject(context);
  if (stdin !== undefined && stdin !== '-') {
    const next = 'Use --token-file, "-" or CTX_ADMIN_TOKEN.';
    throw new HubError('usage', `Other users could see a token given as an argument. ${next}`);
  }
  const before = await readPreviousConnection(paths, env);
  // A linked worktree uses the same hub as its main folder.
  const known = before ?? (await readPreviousConnection(projectPaths(findMainWorktreeRoot(paths.root)), env));
  const names = await getDefaultNames(paths, env);
  const project = flags.project ?? before?.project ?? names.project;
  const client = flags.client ?? before?.client ?? names.client;
  checkNames(project, client);
  const wanted = { project, subscription: parseSubscriptionFlags(flags), signal };
  const given = await givenToken(flags, stdin, io);
  const joined = given === undefined ? await findJoinedHub(env, address, known?.hub_addr) : undefined;
  if (joined !== undefined && flags.client !== undefined) {
    throw new HubError('usage', `The hub knows this machine as ${joined.client}. --client needs the admin token.`);
  }
  const withToken = async (): Promise<RegistrationResult> => {
    const own = given === undefined ? await findOwnHub(env, address, known) : undefined;
    const at = own?.address ?? requireAddress(address ?? known?.hub_addr);
    const { text, what, file } = given ?? own ?? (await askForToken(flags, io));
    requireToken(text, 'adm', what);
    const peers = (flags.peers ?? '').split(',').filter((each) => each.trim() !== '');
    return registerProject(paths, env, {
      ...wanted,
      client,
      address: at,
      adminToken: text.trim(),
      adminTokenFile: file,
      peers: peers.map((each) => parseHubAddress(each).text),
      otherClient: flags.client === undefined ? buildFolderClientName(client, paths) : undefined,
    });
  };
  const registered = await (joined === undefined ? withToken() : registerWithJoinedHub(paths, env, joined, wanted));
  report(registered, flags, io);
  // A new container has a new key, but entries of the old one may still be waiting.
  for (const { file, entries } of await findOrphanedOutboxes(ensureHubFolder(paths, env), project)) {
    const what = `${pluralize(entries.length, 'entry waits', 'entries wait')} in ${file}, which belongs to another user, or to an earlier connection of yours`;
    createNoticePrinter(io)(
      `${what}. To send them: ctx connection publish --from ${file} (add --dry-run to see them first).`,
    );
  }
}

const doing = (people: readonly string[], verb: string): string =>
  `${people.join(' and ')} ${people.length === 1 ? `${verb}s` : verb}`;

function report({ connection, clientId, others, ...more }: RegistrationResult, flags: Flags, io: ProgramIo): void {
  const { project, client, hub_addr: address, hub_id: hub } = connection;
  const { replaced, taken } = more;
  if (replaced) {
    io.stderr(
      `ctx: warning: ${client} was already registered for project ${project} from another folder; that token no longer works. ` +
        'If another person or machine used it, register again here with --client <name>, and then there.\n',
    );
  }
  if (taken !== undefined) {
    const next = `To give this one a name of its own: ctx register --project ${taken.free}`;
    io.stderr(`ctx: ${project} is also the name of another repository, which ${doing(taken.by, 'share')}. ${next}\n`);
  } else if (others.length > 0) {
    const next = 'If this is another project, give it a name of its own: ctx connection register --project <name>';
    io.stderr(`ctx: ${doing(others, 'already share')} as ${project}, and will hear that you do too. ${next}\n`);
  }
  const members = { address, project, client, client_id: clientId, hub, others, ...more };
  printResult(flags, io, 'registered', members, `Registered project ${project} as client ${client} at ${address}\n`);
  if (flags.json === true) return;
  io.stderr('Share entries with "ctx add … --share", receive those of others with "ctx connection listen".\n');
}

const EXAMPLES = `
On the hub's own machine and after "ctx join", this needs neither an address nor a token.

Examples:
  $ ctx connection register
  $ ctx connection register --project shop
  $ ctx connection register hub.example --token-file admin.token
  $ ssh hub cat .ctx/hub-data/admin.token | ctx connection register hub.example:9900 -
`;

export function addRegisterCommand(connection: Command, context: CommandContext): void {
  const command = addCommand(connection, 'register', 'connect this project to a hub; safe to repeat', EXAMPLES)
    .argument('[address]', 'host or host:port; not needed on the hub\'s machine and after "ctx join"')
    .argument('[-]', 'read the admin token from standard input')
    .option('--project <name>', "name that others see as origin (default: the repository folder's name)")
    .option('--client <name>', 'name of this person and machine (default: user@host)')
    .option('--token <token>', 'the admin token; other users of this machine may see it, so prefer --token-file')
    .option('--token-file <file>', 'file that contains the admin token; - = standard input')
    .option('--peers <addresses>', 'more addresses of the same hub, separated by commas');
  addSubscriptionFlags(command)
    .option('--no-input', 'never ask')
    .option('--json', 'print one line of JSON')
    .action((address: string | undefined, stdin: string | undefined, flags: Flags) =>
      register(address, stdin, flags, context),
    );
}
