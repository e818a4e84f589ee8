/** `ctx hub client …`: lists, revokes and approves clients, and sets their read limits. Tokens are never printed. */

import type { Command } from 'commander';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { formatAuthor } from '../../core/model/entry/untrusted-text';
import { formatReadLimits } from '../../core/model/protocol/read-access';
import { type ClientInfo, unconfirmedFields } from '../../core/model/protocol/responses';
import { accessSchema } from '../../core/model/protocol/schemas';
import {
  addHubCommand,
  type HubCommandContext,
  type CommandFlags,
  type CommandRun,
  formatTable,
} from './command-helpers';
import { requestHub, type HubFlags, addRemoteFlags } from './hub-request';
import { parseProjectList, parseTypeList } from './list-flags';
import { warnOfUnconfirmedNodes } from './unconfirmed-nodes';

function formatClientState({ access, revoked_at }: Pick<ClientInfo, 'access' | 'revoked_at'>): string {
  if (revoked_at !== undefined) return `revoked ${revoked_at}`;
  const limits = formatReadLimits(access ?? {});
  return `${access?.pending === true ? 'pending' : 'active'}${limits === '' ? '' : ` (${limits})`}`;
}

async function listClients(run: CommandRun<HubFlags>): Promise<void> {
  const { clients, agents = [] } = await requestHub(run, { kind: 'client_list' }, 'clients');
  const rows = clients.map((client) => [
    client.client_id,
    client.project,
    formatAuthor(client.client),
    client.created_at,
    client.last_seen ?? '-',
    formatClientState(client),
  ]);
  for (const agent of agents) {
    rows.push([agent.name, '-', agent.client, agent.created_at, agent.last_seen ?? '-', formatClientState(agent)]);
  }
  const table = formatTable(['ID', 'PROJECT', 'CLIENT', 'REGISTERED', 'LAST SEEN', 'STATE'], rows);
  const emptyMessage = 'No clients are registered. Register one with: ctx connection register\n';
  run.printResult('hub_clients', { clients, agents }, rows.length === 0 ? emptyMessage : table);
}

async function revokeClient(run: CommandRun<HubFlags>, client_id: string): Promise<void> {
  const { unconfirmed_nodes } = await requestHub(run, { kind: 'client_revoke', client_id }, 'revoked');
  const text = `Client ${client_id} is revoked: its token no longer works and its sessions are closed.\n`;
  run.printResult('client_revoked', { client_id, unconfirmed_nodes }, text);
  warnOfUnconfirmedNodes(run, unconfirmed_nodes);
}

// Read limits can be changed only on the hub's machine, so that a stolen admin token can't grant access to entries.

const accessResponseSchema = z.object({
  client_id: z.string(),
  access: accessSchema.optional(),
  ...unconfirmedFields(),
});

async function changeAccess(run: CommandRun, action: string, verb: string, parameters: object): Promise<void> {
  const response = await requestLocalHub(run.dataDir, action, parameters);
  const { client_id, access = {}, unconfirmed_nodes } = accessResponseSchema.parse(response);
  const limits = formatReadLimits(access);
  const accessSummary =
    access.pending === true
      ? "can't read until approved (ctx hub client approve)"
      : `can read ${limits === '' ? 'all entries' : `only some entries (${limits})`}`;
  const text = `${verb} ${client_id}: ${accessSummary}. Open sessions will reconnect.\n`;
  run.printResult('client_access', { client_id, access, unconfirmed_nodes }, text);
  warnOfUnconfirmedNodes(run, unconfirmed_nodes);
}

/**
 * Parses a comma-separated list.
 * @throws HubError `usage` for the first invalid item
 */
function grantAccess(run: CommandRun<CommandFlags<'types' | 'origins', 'all'>>, client_id: string): Promise<void> {
  const { flags } = run;
  const types = parseTypeList(flags.types);
  const origins = parseProjectList(flags.origins, '--origins');
  if (types === undefined && origins === undefined && flags.all !== true) {
    throw new HubError('usage', 'Specify what the client can read with --types, --origins or --all.');
  }
  const all = flags.all === true ? true : undefined;
  return changeAccess(run, 'client_grant', 'Updated access for', { client_id, types, origins, all });
}

const LOCAL_ONLY_HELP = "\nThis command works only on the hub's machine.\n";
const HELP = {
  list: '\nAgents are listed by name, without a project. To revoke an agent, run\n"ctx hub remove <name>".\n\nExample:\n  $ ctx hub client list\n',
  revoke: '\nExample:\n  $ ctx hub client revoke 4f1c0d2e9a7b6c53\n',
  approve: `${LOCAL_ONLY_HELP}\nExamples:\n  $ ctx hub client list\n  $ ctx hub client approve 4f1c0d2e9a7b6c53\n`,
  grant: `${LOCAL_ONLY_HELP}
Limits that you don't specify stay unchanged. A client can always read its own
project's entries. This command doesn't approve a pending client.

Examples:
  $ ctx hub client grant 4f1c0d2e9a7b6c53 --types decision,convention
  $ ctx hub client grant 4f1c0d2e9a7b6c53 --origins backend,platform
  $ ctx hub client grant 4f1c0d2e9a7b6c53 --all
`,
};

export function addClientCommands(hub: Command, context: HubCommandContext): void {
  const clientCommand = hub.command('client').description('Manage clients and their read limits');

  addRemoteFlags(addHubCommand(clientCommand, context, 'list', 'List registered clients', HELP.list, listClients));
  addRemoteFlags(
    addHubCommand(
      clientCommand,
      context,
      'revoke <id>',
      "Revoke a client's token and close its sessions",
      HELP.revoke,
      revokeClient,
    ),
  );

  addHubCommand(
    clientCommand,
    context,
    'approve <id>',
    'Give a pending client read access',
    HELP.approve,
    (run, client_id) => changeAccess(run, 'client_approve', 'Approved', { client_id }),
  );
  addHubCommand(clientCommand, context, 'grant <id>', 'Limit what a client can read', HELP.grant, grantAccess)
    .option('--types <types>', 'Allow only these comma-separated entry types')
    .option('--origins <projects>', 'Allow only these comma-separated projects')
    .option('--all', 'Remove all limits');
}
