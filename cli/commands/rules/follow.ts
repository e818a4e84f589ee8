/** Implements `ctx rules follow`, `unfollow` and `update`. */

import { HubError, onHubError } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { updateRuleIndex } from '../../../core/client/agent-files/write-rule-index';
import {
  findReplacedSource,
  listRuleOffers,
  parseSourceArgument,
  type SourceOptions,
} from '../../../core/client/follow/follow-source';
import type { FetchContext } from '../../../core/client/follow/hub-source';
import {
  listChangedPinnedFiles,
  type PreparedUpdate,
  prepareUpdate,
  requireValidConfig,
} from '../../../core/client/follow/update-sources';
import { listUnfollowedFiles } from '../../../core/client/rules/followed-rules';
import { listStaleGeneratedFiles } from '../../../core/client/rules/instruction-source';
import { loadProjectRules } from '../../../core/client/rules/load-rules';
import { listUpdateWarnings } from '../../../core/rules/following/describe';
import type { SourceSettings } from '../../../core/rules/following/source-update';
import { requireSource, type RuleSource } from '../../../core/rules/formats/config';
import { getFollowedFile } from '../../../core/rules/formats/followed-file';
import { RULES_CONFIG_FILE } from '../../../core/rules/formats/model';
import { changeRules, openRuleCheckout } from '../../common/open-checkout';
import { type JsonFlag, printResult } from '../../common/output';
import { warnIfIgnored } from '../../common/warn-if-ignored';
import { type CommandContext, requireCurrentProject } from '../common/command-context';
import { toSafeLines, printWarnings } from './safe-lines';
import { formatUpdate, toUpdateJson } from './update-report';

export type FollowOptions = JsonFlag & SourceOptions & { readonly dryRun?: boolean };

export interface UpdateOptions extends JsonFlag {
  readonly check?: boolean;
  readonly offline?: boolean;
}

const MAX_CONCURRENT_FETCHES = 4;

const toFetchContext = (context: CommandContext): FetchContext => ({
  paths: requireCurrentProject(context),
  env: context.io.env,
  signal: context.io.signal,
});

/**
 * Fetches a source and sanitizes any error message, because the message may quote untrusted text from the source or its
 * server.
 */
const fetchSource = (source: SourceSettings, context: FetchContext): Promise<PreparedUpdate> =>
  prepareUpdate(source, context).catch(
    onHubError((cause) => {
      throw new HubError(cause.code, toSafeLines([cause.message]).trimEnd(), { cause });
    }),
  );

const formatWrittenFiles = (files: readonly string[]): string[] =>
  files.length === 0 ? [] : [`Updated ${files.join(', ')}`];

/** Lists exceptions for rules that were renamed or removed, and followed rules that a local rule overrides. */
function listRuleSetWarnings(root: string): string[] {
  const { problems, shadowed: shadowedRules } = loadProjectRules(root).set;
  return [
    ...problems.map(({ file, line, message }) => `${file}:${line}: ${message}`),
    ...shadowedRules.map(
      ({ rule, localRule }) => `${rule.id} doesn't apply here, because ${localRule.file} has the same name.`,
    ),
  ];
}

export async function listOfferedSources(options: FollowOptions, context: CommandContext): Promise<void> {
  const sourceOptions = [options.name, options.ref, options.folder, options.only, options.dryRun];
  if (sourceOptions.some((option) => option !== undefined)) {
    throw new HubError('usage', 'Name the source to follow: ctx rules follow <source>.');
  }

  const projects = await listRuleOffers(toFetchContext(context));
  const width = Math.max(0, ...projects.map(({ project }) => project.length));
  const rows = projects.map(({ project, rules: ruleCount, reviewed: isReviewed, followed: isFollowed }) => {
    const details = [pluralize(ruleCount, 'rule')];
    if (isReviewed) details.push('reviewed');
    if (isFollowed) details.push('followed');
    return `${project.padEnd(width)}  ${details.join(', ')}`;
  });

  const emptyMessage = 'No project on the hub shares rules yet. To share yours, run "ctx share --rules".';
  printResult(
    options,
    context.io,
    'rule_sources',
    { projects },
    toSafeLines(rows.length === 0 ? [emptyMessage] : rows),
  );
}

export async function followSource(argument: string, options: FollowOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  const fetchContext = toFetchContext(context);
  const { root } = fetchContext.paths;
  const source = parseSourceArgument(argument, options, root, io.cwd);
  // This throws if another source already has the name, which is better to learn before a slow fetch.
  findReplacedSource(requireValidConfig(root), source);
  const update = await fetchSource(source, fetchContext);
  if (options.dryRun === true) {
    const rules = update.nextSource.rules.map(({ rule }) => rule);
    printWarnings(io, listUpdateWarnings(update));
    return (await import('./try')).printDryRun(rules, options, context);
  }

  const checkout = await openRuleCheckout(fetchContext.paths, io);
  const { files } = await changeRules(checkout, { kind: 'follow', update }, io);
  const lines = [...formatUpdate(update), ...formatWrittenFiles(files)];
  printResult(options, io, 'rules_followed', { source: toUpdateJson(update), files }, toSafeLines(lines));
  printWarnings(io, [...listUpdateWarnings(update), ...listRuleSetWarnings(root)]);
  await warnIfIgnored(fetchContext.paths, [RULES_CONFIG_FILE, getFollowedFile(source.name)], io);
  printWarnings(io, await checkout.reportAdoption());
}

export async function unfollowSource(name: string, options: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const { root } = paths;
  const sourceName = requireSource(requireValidConfig(root), name).name;
  const checkout = await openRuleCheckout(paths, io);
  const { files } = await changeRules(checkout, { kind: 'unfollow', source: sourceName }, io);
  printResult(
    options,
    io,
    'rules_unfollowed',
    { source: sourceName, files },
    toSafeLines([`Stopped following ${sourceName}`, ...formatWrittenFiles(files)]),
  );
  printWarnings(io, await checkout.reportAdoption());
}

/** Fetches the sources a few at a time, and reports every source that failed. */
async function prepareAllUpdates(sources: readonly RuleSource[], context: FetchContext): Promise<PreparedUpdate[]> {
  const results: (PreparedUpdate | HubError)[] = [];
  for (let start = 0; start < sources.length; start += MAX_CONCURRENT_FETCHES) {
    const batch = sources.slice(start, start + MAX_CONCURRENT_FETCHES);
    const updatePromises = batch.map((source) => fetchSource(source, context).catch(onHubError((error) => error)));
    results.push(...(await Promise.all(updatePromises)));
  }

  const failures = results.filter((result) => result instanceof HubError);
  const updates = results.filter((result): result is PreparedUpdate => !(result instanceof HubError));
  if (failures[0] === undefined) return updates;

  const otherNames = updates.map(({ source }) => source.name).join(' ');
  const advice = otherNames === '' ? [] : [`To update the other sources, run "ctx rules update ${otherNames}".`];
  // The error printer puts "ctx: " only before the first line, so each further failure needs its own.
  throw new HubError(failures[0].code, [...failures.map(({ message }) => message), ...advice].join('\nctx: '));
}

interface UpdateResult {
  readonly updates: readonly PreparedUpdate[];
  /** The files that were written or, with `--check`, are out of date. */
  readonly files: readonly string[];
  readonly problems: readonly HubError[];
}

/** Fetches the sources and writes the generated files. Call {@link finishUpdate} afterward. */
export async function applySourceUpdates(
  names: readonly string[],
  { check: isCheckOnly = false, offline: isOffline = false }: UpdateOptions,
  context: CommandContext,
): Promise<UpdateResult> {
  const { io } = context;
  const fetchContext = toFetchContext(context);
  const { root } = fetchContext.paths;
  const config = requireValidConfig(root);
  const selectedSources =
    names.length === 0 ? config.sources : [...new Set(names.map((name) => requireSource(config, name)))];
  const updates = isOffline ? [] : await prepareAllUpdates(selectedSources, fetchContext);
  if (!isCheckOnly) {
    const checkout = await openRuleCheckout(fetchContext.paths, io);
    const { files, problems = [] } = await checkout.changeRules({ kind: 'update', updates });
    return { updates, files, problems };
  }

  const pinnedFiles = listChangedPinnedFiles(updates);
  // The index is built from the pinned files, so it can't be checked while those files are out of date.
  if (pinnedFiles.length > 0)
    return { updates, files: [...pinnedFiles, ...listUnfollowedFiles(root, config)], problems: [] };

  const { files, problems } = await updateRuleIndex(root, io.env, isCheckOnly);
  return { updates, files: [...listUnfollowedFiles(root, config), ...files], problems };
}

/**
 * Prints the warnings, and tells the sources' owners what the project follows.
 * @throws HubError the first problem
 */
export async function finishUpdate(
  result: UpdateResult,
  options: UpdateOptions,
  context: CommandContext,
): Promise<void> {
  const { io } = context;
  const fetchContext = toFetchContext(context);
  const { root } = fetchContext.paths;
  printWarnings(io, [
    ...result.updates.flatMap(listUpdateWarnings),
    ...listRuleSetWarnings(root),
    ...listStaleGeneratedFiles(root),
  ]);
  if (options.check !== true && options.offline !== true) {
    const checkout = await openRuleCheckout(fetchContext.paths, io);
    printWarnings(io, await checkout.reportAdoption());
  }
  if (result.problems[0] !== undefined) throw result.problems[0];
}

export async function updateSources(names: readonly string[], options: UpdateOptions, context: CommandContext) {
  const { io } = context;
  const { check: isCheckOnly = false, offline: isOffline = false } = options;
  const result = await applySourceUpdates(names, options, context);
  const { updates, files, problems } = result;

  let summary: readonly string[] = [];
  if (files.length > 0 && isCheckOnly)
    summary = [`Out of date: ${files.join(', ')}. Run "ctx rules update${isOffline ? ' --offline' : ''}".`];
  else if (files.length > 0) summary = formatWrittenFiles(files);
  else if (problems.length === 0 && updates.length === 0) summary = ['The generated rule files are up to date'];

  const json = {
    check: isCheckOnly,
    up_to_date: files.length + problems.length === 0,
    sources: updates.map(toUpdateJson),
    files,
  };
  printResult(options, io, 'rules_updated', json, toSafeLines([...updates.flatMap(formatUpdate), ...summary]));
  await finishUpdate(result, options, context);
  if (isCheckOnly && files.length > 0) context.exit.code = 1;
}
