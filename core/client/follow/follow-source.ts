/**
 * Finds sources to follow, and adds a source to a project. A "source" is a Git repository or a hub project whose rules
 * this project applies to its own code. Following one lists it in `rules.yml` and "pins" it, which copies one version
 * of its rules into `.context/followed/`.
 */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { normalizeProjectName } from '../../machine/lookup/typed-names';
import { classifyGitAddress } from '../../rules/following/git-address';
import { resolveHubRules } from '../../rules/following/hub-rules';
import type { SourceSettings } from '../../rules/following/source-update';
import { parseRulesConfig, type RulesConfig } from '../../rules/formats/config';
import { editRulesConfig } from '../../rules/formats/edit-config';
import { describeSourceSettings } from '../../rules/formats/followed-file';
import { RULES_CONFIG_FILE, toRuleName } from '../../rules/formats/model';
import { readRuleLogs } from '../rules/rule-log';
import { type FetchContext, withReaderSession } from './hub-source';
import {
  listChangedPinnedFiles,
  prepareConfigEdit,
  type PreparedUpdate,
  requireValidConfig,
  writeUpdates,
} from './update-sources';

export interface SourceOptions {
  readonly name?: string | undefined;
  readonly ref?: string | undefined;
  readonly folder?: string | undefined;
  readonly only?: readonly string[] | undefined;
}

/** A project on the hub that shares rules. */
export interface RuleOffer {
  readonly project: string;
  readonly rules: number;
  readonly reviewed: boolean;
  readonly followed: boolean;
}

export async function listRuleOffers(context: FetchContext): Promise<RuleOffer[]> {
  const { sources } = requireValidConfig(context.paths.root);
  const logs = await withReaderSession(context, (session) => readRuleLogs(session));
  return logs
    .map((log) => ({
      project: log.project,
      rules: [...resolveHubRules(log, log.hasRepositoryToken).values()].filter(({ currentVersion }) => currentVersion)
        .length,
      reviewed: log.hasRepositoryToken,
      followed: sources.some(({ project }) => project === log.project),
    }))
    .filter(({ rules }) => rules > 0);
}

/**
 * Resolves a Git address. A relative path is stored relative to the project, so that it works from any folder and in
 * any clone.
 */
function resolveGitAddress(address: string, root: string, cwd: string) {
  if (classifyGitAddress(address) === 'remote') {
    return { git: address, name: address.split(/[/:]/).findLast((part) => part !== '') ?? '' };
  }
  const folder = path.resolve(cwd, address);
  const relativePath = toRelativePath(root, folder);
  // A relative path must start with "./" or "../": "standards" -> "./standards".
  const gitAddress =
    path.isAbsolute(address) || path.isAbsolute(relativePath) ? folder : relativePath.replace(/^(?!\.\.)/, './');
  return { git: gitAddress, name: path.basename(folder) };
}

const toConfigItem = ({ name, git, project, ref, folder, only }: SourceSettings) => ({
  name,
  git,
  project: project === name ? undefined : project,
  ref,
  folder,
  only,
});

/** Validates and normalizes the arguments by passing them through the `rules.yml` parser. */
export function parseSourceArgument(
  sourceArgument: string,
  options: SourceOptions,
  root: string,
  cwd: string,
): SourceSettings {
  // A project's name has no slash or colon, and doesn't start with a dot.
  const isGit = /[/\\:]|^\./.test(sourceArgument);
  const { git, name } = isGit ? resolveGitAddress(sourceArgument, root, cwd) : { git: undefined, name: sourceArgument };
  const { ref, folder, only = [] } = options;
  if ([sourceArgument, ref, folder, ...only].some((value) => value?.replaceAll(',', '').trim() === '')) {
    throw new HubError('usage', "The source, --ref, --folder and --only can't be empty.");
  }

  const project = isGit ? undefined : normalizeProjectName(sourceArgument);
  // Lists print a rule as `web/no-console` or `rule:no-console`.
  const ruleNames = only.map((names) => names.replaceAll(/(?<=^|,) *(?:[\w.-]+\/)?(?:rule:)?/g, ''));
  const newItem = {
    name: options.name ?? toRuleName(name.replace(/\.git$/, '')),
    git,
    project,
    ref,
    folder,
    only: ruleNames,
  };

  const [source] = parseRulesConfig(editRulesConfig('', { list: 'sources', remove: [], add: newItem })).config.sources;
  if (source === undefined) throw new Error('the edit has added a source');
  return source;
}

/**
 * Finds the source that a new one replaces.
 * @returns its index in the current configuration, or -1 if the source is new
 * @throws HubError `cannot_create` if another source has the same name
 */
export function findReplacedSource({ sources }: RulesConfig, source: SourceSettings): number {
  const index = sources.findIndex(({ name }) => name === source.name);
  const existingSource = sources[index];
  if (existingSource === undefined || (existingSource.git === source.git && existingSource.project === source.project))
    return index;
  const advice = `Choose another name with --name, or run "ctx rules unfollow ${source.name}" first.`;
  throw new HubError('cannot_create', `Another source is already named "${source.name}".`, { advice });
}

/**
 * Pins a source's rules and lists the source in `rules.yml`. Call this inside `withRulesLock`.
 * @returns the changed files
 */
export async function writeFollowedSource(root: string, update: PreparedUpdate): Promise<string[]> {
  const { source } = update;
  const config = requireValidConfig(root);
  const index = findReplacedSource(config, source);
  const existingSource = config.sources[index];
  const isListed =
    existingSource !== undefined && describeSourceSettings(existingSource) === describeSourceSettings(source);
  const edit = { list: 'sources', remove: index === -1 ? [] : [index], add: toConfigItem(source) } as const;
  const saveConfig = isListed ? undefined : prepareConfigEdit(root, edit);

  await writeUpdates(root, [update]);
  await saveConfig?.();

  const pinnedFiles = listChangedPinnedFiles([update]);
  return isListed ? pinnedFiles : [RULES_CONFIG_FILE, ...pinnedFiles];
}
