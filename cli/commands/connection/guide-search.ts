/** `ctx connection guide-search`: shows or changes whether searches ask the hub for other projects' guides. */

import type { Command } from 'commander';
import { allowQueries, getQueryAccess, type QueryAccess } from '../../../core/client/catalog/query-access';
import { requireHubProject } from '../../../core/client/setup/reader-project';
import { requireConnection } from '../../../core/client/state/connection-file';
import { CONSENT_COMMANDS } from '../../../core/client/state/query-consent';
import { addCommand, type JsonFlag, printResult, sanitizeLine } from '../../common/output';
import { syncBeforeRead } from '../../common/sync-before-read';
import type { CommandContext } from '../common/command-context';
import { parseOnOff } from './semantic-search';

interface Flags extends JsonFlag {
  readonly agents?: boolean;
}

const describe = (subject: string, { state, purpose, connection }: QueryAccess): string =>
  state === 'on'
    ? `${subject} include other projects' guides. The queries go to the hub at ${sanitizeLine(connection.hub_addr)}.\n`
    : `${subject} leave out other projects' guides. To include them: ${CONSENT_COMMANDS[purpose]} on\n`;

async function run(setting: string | undefined, flags: Flags, { io }: CommandContext): Promise<void> {
  const isOn = parseOnOff(setting);
  const readerPaths = await syncBeforeRead(await requireHubProject(io.cwd, io.env), io);
  const connection = await requireConnection(readerPaths, io.env);

  if (isOn !== undefined) {
    if (flags.agents !== true) await allowQueries(io.env, connection, 'guide-search', isOn);
    if (flags.agents === true || !isOn) await allowQueries(io.env, connection, 'agent-guide-search', isOn);
  }

  const user = await getQueryAccess(connection, io.env, 'guide-search');
  const agents = await getQueryAccess(connection, io.env, 'agent-guide-search');
  const savedNote = isOn === undefined ? '' : 'Saved your choice for later. ';
  const text =
    user.state === 'not_offered'
      ? `${savedNote}The hub has no guides for you. Its operator can publish them: ctx hub mirror <url> --guides\n`
      : describe('Your searches', user) + describe("Your AI agents' searches", agents);
  printResult(flags, io, 'guide_search', { state: user.state, agents: agents.state }, text);
}

const HELP = `
To search the guides that its mirrors publish, a hub must receive your queries.
The setting applies to all your projects on that hub, in the terminal and in
the editor. AI agents that use ctx mcp need a separate "on", but "off" applies
to them too. Hooks never send a query.

Examples:
  $ ctx connection guide-search on
  $ ctx connection guide-search --agents on`;

export function addGuideSearchCommand(connectionCommand: Command, context: CommandContext): void {
  addCommand(connectionCommand, 'guide-search', "Choose whether to search other projects' guides", HELP)
    .argument('[on|off]', 'Leave out to show the current setting')
    .option('--agents', 'Change only the setting for AI agents')
    .option('--json', 'Print the result as JSON')
    .action((setting: string | undefined, flags: Flags) => run(setting, flags, context));
}
