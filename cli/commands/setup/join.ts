/** `ctx join`: joins a hub with an invitation, once per machine. Projects can then connect without a token. */

import type { Command } from 'commander';
import { HubError, onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { joinWithInvitation, joinWithToken } from '../../../core/client/setup/join';
import type { MoveResult, MoveTarget } from '../../../core/client/setup/move-hub';
import type { JoinedHub } from '../../../core/client/state/joined-hubs';
import { promptSecret } from '../../../core/machine/terminal/process-io';
import { nameRepositories } from '../../../core/model/entry/untrusted-text';
import { parseHubAddress } from '../../../core/model/protocol/hub-address';
import { parseAccessString, parseInvitation, rejectBrowserLink } from '../../../core/model/protocol/invitation';
import { extractJoinText } from '../../../core/model/protocol/invitation-link';
import { parsePublicAddress } from '../../../core/model/protocol/public-address';
import { addCommand, createNoticePrinter, printResult, sanitizeLine } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { formatMovedProjects, type MoveFlags, moveProjects, moveToJson, printMoveWarnings } from './join-move';
import type { BrowserFlags } from './join-with-browser';

type JoinFlags = MoveFlags & Pick<BrowserFlags, 'input'> & Partial<BrowserFlags>;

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

function printJoined(
  fields: { readonly address: string; readonly client: string; readonly hub: string },
  message: string,
  move: MoveResult | undefined,
  flags: JoinFlags,
  io: ProgramIo,
): void {
  const text = `${sanitizeLine(message)}\n${move === undefined ? '' : formatMovedProjects(move)}`;
  printResult(flags, io, 'joined', { ...fields, ...(move && moveToJson(move)) }, text);
  if (move !== undefined) printMoveWarnings(move, io);
}

function printMove(move: MoveResult, flags: JoinFlags, io: ProgramIo): void {
  const { address, client, hubId: hub } = move;
  printJoined({ address, client, hub }, `The hub is now at ${address}.`, move, flags, io);
}

async function followAddress(text: string, flags: JoinFlags, io: ProgramIo): Promise<void> {
  const addresses = text.split(',').map((address) => parseHubAddress(address).text);
  const { move, refusal } = await moveProjects({ addresses }, flags, io);
  if (move !== undefined) printMove(move, flags, io);
  if (refusal !== undefined) throw refusal;
  if (move !== undefined) return;
  const advice = 'Ask for an invitation and run: ctx join <invitation>. Nothing was sent.';
  throw new HubError('usage', `This machine has not joined a hub that is now at ${text}.`, { advice });
}

/**
 * Moves the projects if the target is a hub that this machine already uses, at a new address. An invitation or a public
 * address may just as well belong to a new hub, so a refusal is only a warning.
 */
async function followIfMoved(target: MoveTarget, flags: JoinFlags, io: ProgramIo) {
  const { move, refusal } = await moveProjects(target, flags, io);
  if (refusal !== undefined) createNoticePrinter(io)(refusal.message);
  return move;
}

/** Like {@link followIfMoved}, after joining. The machine has joined either way, so a failure is only a warning. */
const followJoinedHub = (target: MoveTarget, flags: JoinFlags, io: ProgramIo): Promise<MoveResult | undefined> =>
  followIfMoved(target, flags, io).catch(
    onHubError(({ message }): undefined => {
      createNoticePrinter(io)(`Your existing projects were not moved. ${message}`);
    }),
  );

export async function runJoin(words: readonly string[], flags: JoinFlags, io: ProgramIo): Promise<void> {
  const text = (await readInvitationText(words, flags, io)).trim();
  rejectBrowserLink(text);
  // An invitation has a slash between the addresses and the code, as in `hub.example.org:9900/…`.
  const textWithoutScheme = text.replace(/^[a-z]+:\/\//i, '');
  const isPlainAddress = !/\/./s.test(textWithoutScheme);
  if (isPlainAddress) return followAddress(extractJoinText(text), flags, io);

  const accessString = parseAccessString(text);
  const publicAddress = accessString === undefined ? parsePublicAddress(text) : undefined;
  let hub: JoinedHub;
  let move: MoveResult | undefined;
  if (accessString !== undefined) hub = await joinWithToken(accessString, io);
  else if (publicAddress === undefined) {
    hub = await joinWithInvitation(parseInvitation(text), io);
    move = await followJoinedHub(hub, flags, io);
  } else {
    // Ignore a token that the hub rejects, because signing in below replaces it.
    move = await followIfMoved(publicAddress, flags, io).catch(onHubError(() => undefined, 'unauthenticated'));
    const { hasSignIn, joinWithBrowser } = await import('./join-with-browser');
    const isDone =
      (move?.hasMoved === true && move.isSignedIn) || (move !== undefined && !(await hasSignIn(publicAddress, io)));
    if (move !== undefined && isDone) {
      printMove(move, flags, io);
      return;
    }
    hub = await joinWithBrowser(publicAddress, { browser: true, ...flags }, io);
    if (move?.isExpired === true) move = await followJoinedHub(publicAddress, flags, io);
  }

  const { addresses, client, hub_id } = hub;
  const [address = ''] = addresses;
  const shownMove = move?.hasMoved === true ? move : undefined;
  printJoined(
    { address, client, hub: hub_id },
    `Joined the hub at ${address} as ${nameRepositories(client)}`,
    shownMove,
    flags,
    io,
  );
  if (flags.json === true || accessString !== undefined || shownMove !== undefined) return;
  io.stderr('You can now use "ctx search". To share from a project, run this in its directory: ctx init --share\n');
}

const HELP = `
Ask a hub operator for an invitation. Each invitation works once, on one
machine. Before sending anything, ctx verifies that it is connected to the hub
that issued the invitation.

If the hub has single sign-on, pass its public address instead, as printed by
"ctx hub address". ctx opens your browser. On a server, it shows an address to
open elsewhere. Run the same command when your sign-in has expired.

If the hub has moved, pass only its new address. All projects on this machine
switch to it, and resend the entries that it lacks. If the server can't prove
that it is your hub, ctx asks first.

Examples:
  $ ctx join hub.example.org:9900/…
  $ ctx join hub2.example.org`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'join', "Join your team's hub, or sign in to it", HELP)
    .argument('[invitation...]', 'The invitation or public address (- for standard input)')
    .option('--no-browser', 'Print the sign-in address instead of opening it')
    .option('--yes', "Move to a server that can't prove it is your hub")
    .option('--no-input', 'Never prompt')
    .option('--json', 'Print the result as JSON')
    .action((words: string[], flags: JoinFlags) => runJoin(words, flags, io));
}
