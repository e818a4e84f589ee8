/** `ctx join`: joins a hub with an invitation, once per machine. After that, projects connect without a secret. */
import type { Command } from 'commander';
import { relocateHub, joinWithInvitation, joinWithToken } from '../../core/client/setup/join';
import type { JoinedHub } from '../../core/client/state/joined-hubs';
import { HubError } from '../../core/base/errors';
import { parseAccessString, parseInvitation } from '../../core/protocol/invitation';
import { promptSecret } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import { addCommand, printResult, type JsonFlag, sanitizeLine } from '../common/output';
import type { CommandContext } from './command-context';

interface Flags extends JsonFlag {
  /** False with `--no-input`. */
  readonly input: boolean;
}

async function textOf(words: readonly string[], flags: Flags, io: ProgramIo): Promise<string> {
  if (words.length === 1 && words[0] === '-') return io.readStdin();
  // A mail program may have broken the line into several words.
  if (words.length > 0) return words.join('');
  const fromEnv = io.env['CTX_JOIN'] ?? '';
  if (fromEnv !== '') return fromEnv;
  if (io.stdinIsTty && flags.input) return promptSecret('The invitation that you were sent: ', io.signal);
  const ways = 'ctx join <line>, "-" to read it from standard input, or CTX_JOIN in the environment';
  const next = 'An operator of the hub makes one with: ctx hub invite <your name>';
  throw new HubError('usage', `Give the invitation: ${ways}. ${next}`);
}

export async function runJoin(words: readonly string[], flags: Flags, io: ProgramIo): Promise<void> {
  const text = (await textOf(words, flags, io)).trim();
  // An invitation has a slash between the addresses and the code.
  const hasMoved = !text.replace(/^[a-z]+:\/\//i, '').includes('/');
  const access = hasMoved ? undefined : parseAccessString(text);
  const joining = (): Promise<JoinedHub> =>
    access === undefined ? joinWithInvitation(parseInvitation(text), io) : joinWithToken(access, io);
  const { addresses, client, hub_id } = await (hasMoved ? relocateHub(text, io) : joining());
  const [address = ''] = addresses;
  const said = hasMoved
    ? `The hub is now at ${sanitizeLine(address)}. All projects that you connected on this machine use this address.\n`
    : `Joined the hub at ${sanitizeLine(address)} as ${sanitizeLine(client)}\n`;
  printResult(flags, io, 'joined', { address, client, hub: hub_id }, said);
  if (flags.json === true || hasMoved || access !== undefined) return;
  io.stderr('To connect a project, run in its folder: ctx connection register\n');
}

const HELP = `
An operator of the hub makes the invitation with "ctx hub invite <name>", and sends it to you. It works once, on one machine.
Before anything is sent, the hub proves that it is the one that the invitation names.

If the hub has moved, give only its new address. All projects that you connected on this machine then use it.

Examples:
  $ ctx join hub.example.org:9900/…
  $ ctx join hub2.example.org`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'join', 'join a hub with the invitation that you were sent; once per machine', HELP)
    .argument('[line...]', 'the invitation; - = standard input')
    .option('--no-input', 'never ask')
    .option('--json', 'print one line of JSON')
    .action((words: string[], flags: Flags) => runJoin(words, flags, io));
}
