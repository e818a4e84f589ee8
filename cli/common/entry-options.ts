/** Command-line options and arguments that select entries. */

import { Option, type Command } from 'commander';
import { HubError } from '../../core/base/errors';
import type { RuleMode } from '../../core/client/catalog/catalog';
import { parseProjectFilter } from '../../core/machine/lookup/typed-names';
import { ENTRY_TYPES, type EntryType, isEntryType, isProjectName } from '../../core/model/entry/entry';
import { type EntryKind, toEntryType } from '../../core/model/entry/entry-kind';
import { type Stage, STAGES } from '../../core/model/entry/stage';
import { parseStanding } from '../../core/model/entry/standing';
import { classifyStatusText } from '../../core/model/fields/status';
import type { EntryQuery } from '../../core/reading/view/entry-query';
import { type JsonFlag, sanitizeLine } from './output';
import { parseSinceTime } from './parse-since';

export const IDENTIFIER_HELP = 'Entry number (12 for #12), ID, ID prefix or rule name';

export interface BrowseOptions extends JsonFlag {
  readonly local?: boolean;
  readonly hub?: boolean;
  /** Whether to include earlier versions. */
  readonly all?: boolean;
}

/**
 * Parses an entry type, singular or plural.
 * @param extraChoices additional valid values, for the error message
 * @throws HubError `usage`
 */
export function parseType(argument: string, extraChoices = ''): EntryType {
  const type = argument.toLowerCase().replace(/s$/, '');
  if (isEntryType(type)) return type;
  throw new HubError(
    'usage',
    `"${argument}" is not an entry type. The types are: ${ENTRY_TYPES.join(', ')}${extraChoices}.`,
  );
}

/** Like {@link parseType}, but also accepts `rule`. */
export const parseKind = (argument: string): EntryKind =>
  /^rules?$/i.test(argument) ? 'rule' : parseType(argument, ', rule');

/** Like {@link parseKind}, but also accepts `guide`. */
export function parseResultKind(argument: string): EntryKind | 'guide' {
  if (/^guides?$/i.test(argument)) return 'guide';
  return /^rules?$/i.test(argument) ? 'rule' : parseType(argument, ', rule, guide');
}

export function parseLimit(limit: string): number {
  if (/^[1-9]\d{0,8}$/.test(limit)) return Number(limit);
  throw new HubError('usage', `--limit must be a whole number above 0, not "${sanitizeLine(limit)}".`);
}

/** Like {@link parseKind}, for a command whose argument is easily mistaken for a project. */
export function parseKindArgument(argument: string | undefined, command: string): EntryKind | undefined {
  try {
    return argument === undefined ? undefined : parseKind(argument);
  } catch (error) {
    if (!(error instanceof HubError) || !isProjectName(argument ?? '')) throw error;
    const advice = `For one project's entries, run "ctx ${command} --project ${argument ?? ''}".`;
    throw new HubError('usage', error.message, { advice });
  }
}

export interface FilterOptions {
  readonly project?: string;
  readonly since?: string;
  readonly limit?: string;
  readonly status?: string;
  readonly author?: string;
}

/** Accepts the status that people write in their files, and the released values of `standing`, too. */
function parseStage(text: string): Stage {
  const word = text.trim().toLowerCase();
  const stage =
    STAGES.find((name) => [name, `${name}s`].includes(word)) ?? parseStanding(word) ?? classifyStatusText(word);
  if (stage !== undefined) return stage;
  throw new HubError('usage', `--status must be one of ${STAGES.join(', ')}, not "${sanitizeLine(text)}".`);
}

/** Adds the filters that `list` and `search` share. */
export const addStageOptions = (command: Command): Command =>
  command
    .option('--status <stage>', `Only entries of one stage: ${STAGES.join(', ')}`)
    .option('--author <name>', 'Only entries that this user shared first');

/** Adds the filters that `feed`, `list` and `search` share. */
export const addFilterOptions = (command: Command, limitHelp = 'Maximum number of entries, newest first'): Command =>
  command
    .option('--project <name>', 'Only entries from the named project')
    .option('--since <date>', 'Only entries since this date or period, such as 2026-01-31, monday or 30d')
    .option('--limit <count>', limitHelp);

function toSource(isLocalOnly: boolean, isHubOnly: boolean): 'local' | 'hub' | undefined {
  if (isLocalOnly) return 'local';
  return isHubOnly ? 'hub' : undefined;
}

/** @throws HubError `usage` */
export function parseEntryQuery(kind: EntryKind | undefined, options: BrowseOptions & FilterOptions): EntryQuery {
  const { local, hub, all, project, since, limit, status, author } = options;
  return {
    source: toSource(local === true, hub === true),
    types: kind && [toEntryType(kind)],
    kind,
    project: parseProjectFilter(project),
    since: since === undefined ? undefined : parseSinceTime(since, new Date()),
    stage: status === undefined ? undefined : parseStage(status),
    author: author?.trim().toLowerCase(),
    includesEarlierVersions: all,
    limit: limit === undefined ? undefined : parseLimit(limit),
  };
}

export const addSourceOptions = (command: Command): Command =>
  command
    .option('--json', 'Print the result as JSON')
    .addOption(new Option('--local', 'Only entries from this project').conflicts('hub'))
    .option('--hub', 'Only entries from other projects')
    .option('--all', 'Include older entries and earlier versions');

/**
 * Chooses which rules a query includes. Only a query for rules includes the unshared ones, because those are in their
 * own files, which are slow to read.
 */
export const toRuleMode = ({ kind, source }: EntryQuery): RuleMode =>
  kind === 'rule' && source !== 'hub' ? 'unshared too' : 'shared';

/** Returns the kind to filter by. In JSON, a rule still has the type `convention`, and programs select it that way. */
export const toKindFilter = (kind: EntryKind | undefined, { json }: JsonFlag): EntryKind | undefined =>
  json === true && kind === 'convention' ? undefined : kind;
