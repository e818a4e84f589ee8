/** `ctx join`: joins a hub with an invitation, once per machine. Projects can then connect without a token. */
import type { Command } from 'commander';
import { relocateHub, joinWithInvitation, joinWithToken } from '../../core/client/setup/join';
import type { JoinedHub } from '../../core/client/state/joined-hubs';
import { HubError } from '../../core/base/errors';
import { parseAccessString, parseInvitation } from '../../core/protocol/invitation';
import { promptSecret } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import { addCommand, printResult, type JsonFlag, sanitizeLine } from '../common/output';
import type { CommandContext } from './command-context';
import { parsePublicAddress } from '../../core/protocol/public-address';
import type { BrowserFlags } from './join-with-browser';

type JoinFlags = JsonFlag & Pick<BrowserFlags, 'input'> & Partial<BrowserFlags>;

async function readInvitationText(words: readonly string[], flags: JoinFlags, io: ProgramIo): Promise<string> {
  if (words.length === 1 && words[0] === '-') return io.readStdin();
  // An email client may have wrapped the invitation, splitting it into several words.
  if (words.length > 0) return words.join('');
  const envValue = io.env['CTX_JOIN'] ?? '';
  if (envValue !== '') return envValue;
  const answer = io.stdinIsTty && flags.input ? await promptSecret('Invitation: ', io.signal) : undefined;
  if (answer !== undefined) return answer;
  const inputAdvice = 'Pass it as an argument, pass "-" to read standard input, or set CTX_JOIN';
  const operatorAdvice = 'A hub operator can create one with: ctx hub invite <your name>';
  throw new HubError('usage', `An invitation is required. ${inputAdvice}. ${operatorAdvice}`);
}

export async function runJoin(words: readonly string[], flags: JoinFlags, io: ProgramIo): Promise<void> {
  const text = (await readInvitationText(words, flags, io)).trim();
  // An invitation has a slash between the addresses and the code.
  const isRelocation = !text.replace(/^[a-z]+:\/\//i, '').includes('/');
  const accessString = isRelocation ? undefined : parseAccessString(text);
  const joinHub = async (): Promise<JoinedHub> => {
    if (accessString !== undefined) return joinWithToken(accessString, io);
    const publicAddress = parsePublicAddress(text);
    if (publicAddress === undefined) return joinWithInvitation(parseInvitation(text), io);
    return (await import('./join-with-browser')).joinWithBrowser(publicAddress, { browser: true, ...flags }, io);
  };
  const { addresses, client, hub_id } = await (isRelocation ? relocateHub(text, io) : joinHub());
  const [address = ''] = addresses;
  const message = isRelocation
    ? `The hub is now at ${sanitizeLine(address)}. All connected projects on this machine will use this address.\n`
    : `Joined the hub at ${sanitizeLine(address)} as ${sanitizeLine(client)}\n`;
  printResult(flags, io, 'joined', { address, client, hub: hub_id }, message);
  if (flags.json === true || isRelocation || accessString !== undefined) return;
  io.stderr('You can now use "ctx search". To share from a project, run this in its directory: ctx init --share\n');
}

const HELP = `
Ask a hub operator for an invitation. Each invitation works once, on one
machine. Before sending anything, ctx verifies that it is connected to the hub
that issued the invitation.

If the hub has company sign-in, pass its public address instead, as printed by
"ctx hub address". ctx opens your browser. On a server, it shows an address to
open elsewhere. Run the same command when your sign-in has expired.

If the hub has moved, pass only its new address. All connected projects on this
machine then switch to that address.

Examples:
  $ ctx join hub.example.org:9900/…
  $ ctx join hub2.example.org`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'join', "Join your team's hub, or sign in to it", HELP)
    .argument('[invitation...]', 'The invitation or public address (- for standard input)')
    .option('--no-browser', 'Print the sign-in address instead of opening it')
    .option('--no-input', 'Never prompt')
    .option('--json', 'Print the result as JSON')
    .action((words: string[], flags: JoinFlags) => runJoin(words, flags, io));
}
