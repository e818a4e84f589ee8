/** `ctx connection semantic-search`: shows or changes whether this user's searches go to the hub. */

import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import { allowQueries, getQueryAccess, type QueryAccess } from '../../../core/client/catalog/query-access';
import { requireHubProject } from '../../../core/client/setup/reader-project';
import { requireConnection } from '../../../core/client/state/connection-file';
import { addCommand, type JsonFlag, printResult, sanitizeLine } from '../../common/output';
import { syncBeforeRead } from '../../common/sync-before-read';
import type { CommandContext } from '../common/command-context';

const DESCRIPTIONS: Readonly<Record<QueryAccess['state'], (hub: string) => string>> = {
  on: (hub) => `Semantic search is on. Your search queries go to the hub at ${hub}.`,
  off: () => 'Semantic search is off. It sends no search queries to the hub.',
  unanswered: (hub) =>
    `Semantic search is off. To send your search queries to the hub at ${hub}: ctx connection semantic-search on`,
  not_offered: (hub) =>
    `The hub at ${hub} doesn't offer semantic search. Its operator can turn it on: ctx hub start --semantic-search`,
};

/** @throws HubError `usage` */
export function parseOnOff(setting: string | undefined): boolean | undefined {
  if (setting === undefined) return undefined;
  if (/^(?:on|off)$/i.test(setting)) return setting.toLowerCase() === 'on';
  throw new HubError('usage', `The setting must be on or off, not "${sanitizeLine(setting)}".`);
}

async function run(setting: string | undefined, flags: JsonFlag, { io }: CommandContext): Promise<void> {
  const isOn = parseOnOff(setting);
  const readerPaths = await syncBeforeRead(await requireHubProject(io.cwd, io.env), io);
  const connection = await requireConnection(readerPaths, io.env);
  if (isOn !== undefined) await allowQueries(io.env, connection, 'semantic-search', isOn);
  const { state } = await getQueryAccess(connection, io.env, 'semantic-search');
  const savedNote = setting !== undefined && state === 'not_offered' ? 'Saved your choice for later. ' : '';
  const text = `${savedNote}${DESCRIPTIONS[state](sanitizeLine(connection.hub_addr))}\n`;
  printResult(flags, io, 'semantic_search', { state }, text);
}

const HELP = `
A hub that was started with --semantic-search also finds entries and guides
that say the same in other words, but it must receive your queries. The setting
applies to all your projects on that hub, in the terminal and in the editor.
Until you choose, the model reads only the queries that you send for guides.

Examples:
  $ ctx connection semantic-search
  $ ctx connection semantic-search off`;

export function addSemanticSearchCommand(connectionCommand: Command, context: CommandContext): void {
  addCommand(connectionCommand, 'semantic-search', 'Choose whether to search by meaning on the hub', HELP)
    .argument('[on|off]', 'Leave out to show the current setting')
    .option('--json', 'Print the result as JSON')
    .action((setting: string | undefined, flags: JsonFlag) => run(setting, flags, context));
}
