/** `ctx connection subscribe` and `unsubscribe` select the entries that a project receives. */

import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import { MAX_SUBSCRIBED_PROJECTS } from '../../../core/base/limits';
import { replaceConnection } from '../../../core/client/cache/cache-lifecycle';
import { requireConnection } from '../../../core/client/state/connection-file';
import { normalizeProjectName } from '../../../core/machine/lookup/typed-names';
import { ENTRY_TYPES, isProjectName } from '../../../core/model/entry/entry';
import type { Subscription } from '../../../core/model/protocol/read-access';
import { parseType } from '../../common/entry-options';
import { addCommand, printResult, type JsonFlag, pluralize } from '../../common/output';
import { type CommandContext, requireCurrentProject } from '../common/command-context';

export interface SubscriptionFlags extends JsonFlag {
  readonly from?: string;
  readonly days?: string;
}

export const addSubscriptionFlags = (command: Command): Command =>
  command
    .option('--from <projects>', 'Receive only from these comma-separated projects, or "all"')
    .option('--days <number>', 'Skip existing entries older than <number> days ("all" removes the limit)');

const MAX_DAYS = 36_500;

/** Parses `--from` and `--days`. The value `all` removes a filter. */
export function parseSubscriptionFlags({ from, days }: SubscriptionFlags): Subscription {
  const origins = from?.split(',').map((name) => normalizeProjectName(name.trim())) ?? [];
  const invalidName = origins.find((origin) => !isProjectName(origin));
  if (invalidName !== undefined || origins.length > MAX_SUBSCRIBED_PROJECTS) {
    const problem =
      invalidName === undefined
        ? `Too many projects (${origins.length})`
        : `"${invalidName}" is not a valid project name`;
    const advice = `--from takes up to ${MAX_SUBSCRIBED_PROJECTS} comma-separated names, or "all".`;
    throw new HubError('usage', `${problem}. ${advice}`);
  }

  const dayCount = Number(days);
  const isDayCount = Number.isInteger(dayCount) && dayCount >= 1 && dayCount <= MAX_DAYS;
  if (days !== undefined && days !== 'all' && !isDayCount) {
    throw new HubError('usage', `--days must be a whole number from 1 to ${MAX_DAYS} or "all", not "${days}".`);
  }

  // An absent key keeps the connection's filter, and an undefined one removes it.
  const subscription: { origins?: Subscription['origins']; days?: Subscription['days'] } = {};
  if (from !== undefined) subscription.origins = from === 'all' ? undefined : origins;
  if (days !== undefined) subscription.days = days === 'all' ? undefined : dayCount;
  return subscription;
}

/** Formats a subscription, for example `decision, task from alpha, beta, last 90 days`. */
export function formatSubscription({ types = ENTRY_TYPES, origins, days }: Subscription): string {
  if (types.length === 0) return 'nothing';
  const originsText = origins === undefined ? '' : ` from ${origins.join(', ')}`;
  return `${types.join(', ')}${originsText}${days === undefined ? '' : `, last ${pluralize(days, 'day')}`}`;
}

async function changeSubscription(
  typeArgs: readonly string[],
  isSubscribing: boolean,
  flags: SubscriptionFlags,
  context: CommandContext,
) {
  const { io } = context;
  const paths = requireCurrentProject(context, true);
  const connection = await requireConnection(paths, io.env);
  const filters = parseSubscriptionFlags(flags);
  if (typeArgs.length === 0 && Object.keys(filters).length === 0) {
    throw new HubError('usage', 'Specify the types to receive, or use --from or --days.');
  }

  const namedTypes = typeArgs.flatMap((typeArg) =>
    typeArg.toLowerCase() === 'all' ? ENTRY_TYPES : parseType(typeArg, ', or all'),
  );
  const previousTypes = connection.types ?? ENTRY_TYPES;
  // If a project receives all types, subscribing narrows that to the named ones. Otherwise, it adds them.
  const receivesAll = ENTRY_TYPES.every((type) => previousTypes.includes(type));
  const keptTypes = receivesAll ? [] : previousTypes;
  const selectedTypes = isSubscribing
    ? [...keptTypes, ...namedTypes]
    : previousTypes.filter((type) => !namedTypes.includes(type));
  const types = typeArgs.length === 0 ? connection.types : ENTRY_TYPES.filter((type) => selectedTypes.includes(type));

  const newConnection = { ...connection, types, ...filters };
  await replaceConnection(paths, io.env, connection, newConnection);

  const { origins = 'all', days = 'all' } = newConnection;
  const droppedTypes = previousTypes.filter((type) => types !== undefined && !types.includes(type));
  const droppedText = droppedTypes.length === 0 ? '' : ` (unsubscribed from ${droppedTypes.join(', ')})`;
  const text = `Subscribed to ${formatSubscription(newConnection)}${droppedText}\n`;
  printResult(flags, io, 'subscription', { types: types ?? ENTRY_TYPES, from: origins, days }, text);
}

const SUBSCRIBE_HELP = `
By default, a project receives every entry. Once you subscribe to specific
types, it receives only those. Passing --from or --days replaces that option's
previous value and causes ctx to download the entries again.

Examples:
  $ ctx connection subscribe decision learning
  $ ctx connection subscribe all
  $ ctx connection subscribe --from shop,billing --days 90
`;

export function addSubscribeCommands(connectionCommand: Command, context: CommandContext): void {
  const typesHelp = `${ENTRY_TYPES.join(', ')}, or all`;
  addSubscriptionFlags(
    addCommand(connectionCommand, 'subscribe', 'Filter incoming entries by type, project or age', SUBSCRIBE_HELP),
  )
    .argument('[type...]', typesHelp)
    .option('--json', 'Print the result as JSON')
    .action((typeArgs: string[], flags: SubscriptionFlags) => changeSubscription(typeArgs, true, flags, context));
  const example = '\nExample:\n  $ ctx connection unsubscribe task\n';
  addCommand(connectionCommand, 'unsubscribe', 'Stop receiving the given types and delete local copies', example)
    .argument('<type...>', typesHelp)
    .option('--json', 'Print the result as JSON')
    .action((typeArgs: string[], flags: JsonFlag) => changeSubscription(typeArgs, false, flags, context));
}
