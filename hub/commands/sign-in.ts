/** `ctx hub address` and `ctx hub identity`, which help people sign in with the company's OpenID provider. */

import type { Command } from 'commander';
import { formatUtcTime } from '../../core/base/units';
import { buildInvitationLink } from '../../core/model/protocol/invitation-link';
import { requirePublicAddress } from '../../core/model/protocol/public-address';
import { isLoopbackOnly } from '../network/advertised-addresses';
import { addHubCommand, type CommandRun, type HubCommandContext } from './command-helpers';
import { addRemoteFlags, type HubFlags, requestHub } from './hub-request';

async function printAddress(run: CommandRun<HubFlags>): Promise<void> {
  const { address } = await requestHub(run, { kind: 'address' }, 'address');
  run.printResult('hub_address', { address, link: buildInvitationLink(address) }, `${address}\n`);
  if (!isLoopbackOnly(requirePublicAddress(address, "The hub's response").addresses)) return;
  run.io.stderr(
    'ctx: warning: this address works only on this machine. Restart the hub with --host 0.0.0.0 or --public-address.\n',
  );
}

async function linkAccount(run: CommandRun<HubFlags>, name: string, subject: string): Promise<void> {
  const { expires_at } = await requestHub(run, { kind: 'person_identity', name, subject: subject.trim() }, 'identity');
  const text = `${name} can now sign in. Their existing tokens expire by ${formatUtcTime(expires_at)}, unless they sign in on each machine.\n`;
  run.printResult('hub_identity', { name, subject: subject.trim(), expires_at }, text);
}

const ADDRESS_HELP = `
The address includes the hub key's fingerprint. It isn't a secret. Users pass
it to "ctx join" to sign in, and "ctx ci setup --hub" writes it into workflows.

Example:
  $ ctx hub address
`;

const IDENTITY_HELP = `
Use this for a user who joined with an invitation, or to choose a new user's
name. The subject is the account's ID at the provider. If a user tries to sign
in first, the error message shows the whole command. Confirm who sent it to you,
because that account gets all of the user's access.

Example:
  $ ctx hub identity ada 248289761001
`;

export function addSignInCommands(hub: Command, context: HubCommandContext): void {
  addRemoteFlags(addHubCommand(hub, context, 'address', "Print the hub's public address", ADDRESS_HELP, printAddress));
  const summary = 'Link a user to their company account';
  addRemoteFlags(addHubCommand(hub, context, 'identity <name> <subject>', summary, IDENTITY_HELP, linkAccount));
}
