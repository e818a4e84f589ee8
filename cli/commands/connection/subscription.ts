/** `ctx connection subscribe` and `unsubscribe` select the entries that a project receives. */
import type { Command } from 'commander';
import type { Subscription } from '../../../core/protocol/read-access';
import { replaceConnection } from '../../../core/client/cache/cache-lifecycle';
import { requireConnection } from '../../../core/client/state/connection-file';
import { ENTRY_TYPES, isProjectName } from '../../../core/entry/entry';
import { HubError } from '../../../core/base/errors';
import { MAX_SUBSCRIBED_PROJECTS } from '../../../core/base/limits';
import { parseType } from '../../common/entry-options';
import { addCommand, printResult, type JsonFlag, pluralize } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../command-context';

export interface SubscriptionFlags extends JsonFlag {
  readonly from?: string;
  readonly days?: string;
}

export const addSubscriptionFlags = (command: Command): Command =>
  command
    .option('--from <projects>', 'receive only from these projects, separated by commas, or all')
    .option('--days <number>', 'skip entries that are older than this now, or all');

const MAX_DAYS = 36_500;

/** The limits that the flags set; `all` removes one. */
export function parseSubscriptionFlags({ from, days }: SubscriptionFlags): Subscription {
  const origins = from?.split(',').map((each) => each.trim()) ?? [];
  const strange = origins.find((each) => !isProjectName(each));
  if (strange !== undefined || origins.length > MAX_SUBSCRIBED_PROJECTS) {
    const what =
      strange === undefined ? `${origins.length} projects are too many` : `"${strange}" is not a valid project name`;
    const next = `--from takes up to ${MAX_SUBSCRIBED_PROJECTS} names, separated by commas, or all.`;
    throw new HubError('usage', `${what}. ${next}`);
  }
  const count = Number(days);
  if (days !== undefined && days !== 'all' && !(Number.isInteger(count) && count >= 1 && count <= MAX_DAYS)) {
    throw new HubError('usage', `--days ${days}: use a whole number from 1 to ${MAX_DAYS}, or all.`);
  }
  return {
    ...(from === undefined ? {} : { origins: from === 'all' ? undefined : origins }),
    ...(days === undefined ? {} : { days: days === 'all' ? undefined : count }),
  };
}

/** For example `decision, task from alpha, beta, of the last 90 days`. */
export function formatSubscription({ types = ENTRY_TYPES, origins, days }: Subscription): string {
  if (types.length === 0) return 'nothing';
  const from = origins === undefined ? '' : ` from ${origins.join(', ')}`;
  return `${types.join(', ')}${from}${days === undefined ? '' : `, of the last ${pluralize(days, 'day')}`}`;
}

async function change(words: readonly string[], isMore: boolean, flags: SubscriptionFlags, context: CommandContext) {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const connection = await requireConnection(paths, io.env);
  const limits = parseSubscriptionFlags(flags);
  if (words.length === 0 && Object.keys(limits).length === 0) {
    throw new HubError('usage', 'Name the types to receive, or use --from or --days.');
  }
  const named = words.flatMap((word) => (word.toLowerCase() === 'all' ? ENTRY_TYPES : parseType(word, ', or all')));
  const before = connection.types ?? ENTRY_TYPES;
  // The first subscription replaces "everything". Later ones are added.
  const kept = isMore ? (connection.types ?? []) : before.filter((type) => !named.includes(type));
  const wanted = isMore ? [...kept, ...named] : kept;
  const types = words.length === 0 ? connection.types : ENTRY_TYPES.filter((type) => wanted.includes(type));
  const changed = { ...connection, types, ...limits };
  await replaceConnection(paths, io.env, connection, changed);
  const { origins = 'all', days = 'all' } = changed;
  const dropped = before.filter((type) => types?.includes(type) === false);
  const no = dropped.length === 0 ? '' : ` (no longer to ${dropped.join(', ')})`;
  const text = `Subscribed to ${formatSubscription(changed)}${no}\n`;
  printResult(flags, io, 'subscription', { types: types ?? ENTRY_TYPES, from: origins, days }, text);
}

const SUBSCRIBE_HELP = `
By default, a project receives everything. Once you subscribe to some types, it receives only those. --from and --days
replace earlier values. With either, ctx fetches the received entries again.

Examples:
  $ ctx connection subscribe decision learning
  $ ctx connection subscribe all
  $ ctx connection subscribe --from shop,billing --days 90
`;

export function addSubscribeCommands(connection: Command, context: CommandContext): void {
  const types = `${ENTRY_TYPES.join(', ')}, or all`;
  const choosing = 'choose which entries to receive: by type, project and age';
  addSubscriptionFlags(addCommand(connection, 'subscribe', choosing, SUBSCRIBE_HELP))
    .argument('[type...]', types)
    .option('--json', 'print one line of JSON')
    .action((words: string[], flags: SubscriptionFlags) => change(words, true, flags, context));
  const example = '\nExample:\n  $ ctx connection unsubscribe task\n';
  addCommand(connection, 'unsubscribe', 'stop receiving entries of these types, and remove those received', example)
    .argument('<type...>', types)
    .option('--json', 'print one line of JSON')
    .action((words: string[], flags: JsonFlag) => change(words, false, flags, context));
}
