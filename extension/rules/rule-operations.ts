/** The operations of the rule service. This module does not import `vscode`. */
import fs from 'node:fs';
import path from 'node:path';
import { formatDraftProcedure } from '../../core/agent/draft-procedure';
import { HubError } from '../../core/base/errors';
import { resolveRuleEntry } from '../../core/client/changes/rule-changes';
import {
  listRuleOffers,
  parseSourceArgument,
  type RuleOffer,
  writeFollowedSource,
} from '../../core/client/follow/follow-source';
import type { FetchContext } from '../../core/client/follow/hub-source';
import { reportAdoption } from '../../core/client/follow/report-adoption';
import {
  type PreparedUpdate,
  prepareUpdate,
  requireValidConfig,
  withRulesLock,
} from '../../core/client/follow/update-sources';
import { readRetractedRules } from '../../core/client/follow/withdrawn-rules';
import { findGuidelineSources } from '../../core/client/project/guideline-sources';
import { projectPaths } from '../../core/client/project/project-directory';
import { readVersions } from '../../core/client/outbox/entry-versions';
import { buildRuleFile, writeRuleFile } from '../../core/client/rules/create-rule';
import { loadProjectRules } from '../../core/client/rules/load-rules';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import type { PublishedEntry } from '../../core/entry/entry';
import { toRuleEntryId } from '../../core/entry/rule-id';
import type { Env } from '../../core/machine/files/platform';
import { listDirectory } from '../../core/machine/files/regular-file';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { RulesConfig } from '../../core/rules/config';
import { describeRuleException, describeRuleScope } from '../../core/rules/describe';
import { describeSourceSettings, formatFollowedFile, getFollowedFile } from '../../core/rules/followed-file';
import type { RuleDefinition } from '../../core/rules/format-rule';
import { hasChecks, type Rule, RULES_DIR } from '../../core/rules/model';
import { formatRuleEntry } from '../../core/rules/rule-entry';
import { findRuleException, type RuleSet } from '../../core/rules/rule-set';
import { formatCheckSummary } from '../../core/rules/rule-summary';
import type { SourceSettings } from '../../core/rules/source-update';
import type { RuleAddress } from '../language/rule-links';
import { findEnclosingProjects } from '../language/rules/document-projects';
import { findUnsharedEntries, type UnsharedEntry } from '../share/unshared-entries';
import { canAffectMatches, findMatchesInUnsaved, findProjectMatches } from './project-matches';
import type {
  DraftPreview,
  MatchList,
  PendingUpdate,
  RuleDetails,
  RulePageData,
  RuleReference,
  RulesSnapshot,
  SourceOffer,
  UnsavedFile,
} from './rule-info';
import { describeProjectRule, listAllRules, parseSharedRule, toRulePageData } from './rule-page-data';
import { suggestRuleName, toUnusedName } from './suggestions';
import { describeRuleUpdate, listOfferNotes } from './describe-update';

const MAX_EXCERPT_LENGTH = 600;

function toRuleDetails(root: string, rule: Rule, off: string | undefined): RuleDetails {
  const { id, name, source, title, body, line } = rule;
  return {
    ...{ id, name, source, title, line, root, off },
    excerpt: body.length > MAX_EXCERPT_LENGTH ? `${body.slice(0, MAX_EXCERPT_LENGTH).toWellFormed()}…` : body,
    scope: describeRuleScope(rule),
    severity: hasChecks(rule) ? rule.severity : undefined,
    checks: rule.checks.map(formatCheckSummary),
    path: path.join(root, rule.file),
    entry:
      source === undefined
        ? { id: toRuleEntryId(name, sha256Hex), sha256: sha256Hex(formatRuleEntry(rule)) }
        : undefined,
  };
}

/** @param file limits the list to the rules for this project-relative path */
function listRules(root: string, set: RuleSet, file?: string): RuleDetails[] {
  const appliesToFile = (rule: Rule): boolean => file === undefined || rule.matchesPath(file.normalize('NFC'));
  return [
    ...set.rules.filter(appliesToFile).map((rule) => {
      const exception = findRuleException(set, rule, file);
      return toRuleDetails(root, rule, exception && describeRuleException(exception));
    }),
    ...set.shadowed
      .filter(({ rule }) => appliesToFile(rule))
      .map(({ rule, localRule }) => toRuleDetails(root, rule, `Off: replaced by ${localRule.file}`)),
  ];
}

function computeFingerprint(root: string, { sources }: RulesConfig, name: string): string {
  const source = sources.find((candidate) => candidate.name === name);
  const stats = fs.statSync(path.join(root, getFollowedFile(name)), { throwIfNoEntry: false });
  return JSON.stringify([source && describeSourceSettings(source), stats?.ino, stats?.size, stats?.mtimeMs]);
}

const resolveReference = (root: string, reference: RuleReference): Rule | undefined =>
  'content' in reference
    ? parseSharedRule(reference.content, reference.origin)
    : listAllRules(loadProjectRules(root)).find(({ id }) => id === reference.id);

/** Avoids the names of followed rules too, because a local rule would replace them. */
function chooseRuleName(root: string, { title }: RuleDefinition): string {
  const files = listDirectory(path.join(root, RULES_DIR)).map((file) => path.parse(file).name.toLowerCase());
  const takenNames = [...loadProjectRules(root).set.rules.map(({ name }) => name), ...files];
  return toUnusedName(suggestRuleName(title), (candidate) => takenNames.includes(candidate));
}

interface FetchedUpdate {
  readonly id: string;
  readonly fingerprint: string;
  readonly update: PreparedUpdate;
}

export class RuleOperations {
  private readonly ruleSetsByRoot = new Map<string, RuleSet>();
  /** The latest fetch of each source, by the path of its pinned file. */
  private readonly fetchedUpdates = new Map<string, FetchedUpdate>();

  constructor(
    private readonly env: Env,
    private readonly signal: AbortSignal,
  ) {}

  /** Reads a project's rules, and keeps them for {@link matchFile} until the next call or {@link unload}. */
  async load(root: string): Promise<RulesSnapshot> {
    const { config, set, problems } = loadProjectRules(root);
    this.ruleSetsByRoot.set(root, set);
    const sources = config.sources.map(({ name, project, git }) => ({
      name,
      project,
      git,
      fingerprint: computeFingerprint(root, config, name),
    }));
    const followsHub = sources.some(({ project }) => project !== undefined);
    const warnings = followsHub ? await readRetractedRules(projectPaths(root), this.env) : [];
    const isRetracted = (rule: Rule): boolean =>
      warnings.some(({ file, line }) => file === rule.file && line === rule.line);
    return {
      rules: listRules(root, set),
      sources,
      folders: config.folders.map((folder) => folder.path),
      problems,
      retracted: set.rules.filter(isRetracted).map(({ id }) => id),
    };
  }

  unload(root: string): void {
    this.ruleSetsByRoot.delete(root);
  }

  /** Lists the rules for a project-relative path, including those that are turned off. */
  matchFile(root: string, file: string): RuleDetails[] {
    return listRules(root, this.ruleSetsByRoot.get(root) ?? loadProjectRules(root).set, file);
  }

  /** Finds the rule that is defined at a line, or else the only rule in that file. */
  findRule({ file, line }: RuleAddress): RuleDetails | undefined {
    const rulesInFile = findEnclosingProjects(file)
      .flatMap((root) => listRules(root, this.ruleSetsByRoot.get(root) ?? loadProjectRules(root).set))
      .filter((rule) => path.relative(rule.path, file) === '');
    return rulesInFile.find((rule) => rule.line === line || rule.source === undefined);
  }

  /** @returns undefined if there is no such rule, or if it is invalid */
  describe(root: string, reference: RuleReference): RulePageData | undefined {
    if ('content' in reference) {
      const sharedRule = parseSharedRule(reference.content, reference.origin);
      return sharedRule && toRulePageData(sharedRule, reference.source);
    }
    const rules = loadProjectRules(root);
    const rule = listAllRules(rules).find(({ id }) => id === reference.id);
    return rule && describeProjectRule(root, rules, rule);
  }

  async previewDraft(root: string, definition: RuleDefinition, source: string): Promise<DraftPreview> {
    const { rule, text } = buildRuleFile(chooseRuleName(root, definition), definition);
    const [matches] = await findProjectMatches(root, [rule]);
    return { rule: toRulePageData(rule, source), text, matches };
  }

  async findMatches(
    root: string,
    reference: RuleReference,
    excludedFiles: readonly string[] = [],
  ): Promise<MatchList | undefined> {
    const rule = resolveReference(root, reference);
    return rule && (await findProjectMatches(root, [rule], excludedFiles))[0];
  }

  async findUnsavedMatches(
    root: string,
    reference: RuleReference,
    unsaved: readonly UnsavedFile[],
  ): Promise<MatchList | undefined> {
    const rule = resolveReference(root, reference);
    return rule && findMatchesInUnsaved(root, rule, unsaved);
  }

  async areMatchesStale(
    root: string,
    reference: RuleReference,
    changedPaths: readonly string[],
    matchedFiles: readonly string[],
  ): Promise<boolean> {
    const rule = resolveReference(root, reference);
    return rule === undefined || canAffectMatches(root, rule, changedPaths, matchedFiles);
  }

  async formatDraftProcedure(root: string): Promise<string> {
    return formatDraftProcedure(await findGuidelineSources(root));
  }

  /** Describes the rules of the last {@link fetchSource}. */
  describeOffer(root: string, source: string): SourceOffer {
    const update = this.getFetchedUpdate(root, source);
    const rules = update.next.rules.map(({ rule }) => {
      const author = update.changes.find(({ after }) => after === rule)?.author;
      return toRulePageData(rule, author === undefined ? source : `${source}, by ${author}`);
    });
    return { rules, notes: listOfferNotes(update) };
  }

  countOfferMatches(root: string, source: string): Promise<(MatchList | undefined)[]> {
    return findProjectMatches(
      root,
      this.getFetchedUpdate(root, source).next.rules.map(({ rule }) => rule),
    );
  }

  listOffers(root: string): Promise<RuleOffer[]> {
    return listRuleOffers(this.getContext(root));
  }

  /** Fetches a followed source. @returns undefined if the source is up to date or is no longer followed */
  async checkSource(root: string, name: string): Promise<PendingUpdate | undefined> {
    const config = requireValidConfig(root);
    const source = config.sources.find((candidate) => candidate.name === name);
    return source && (await this.fetchUpdate(root, config, source));
  }

  /**
   * Fetches a hub project or a Git repository. If the project already follows it, its settings are kept.
   * @returns undefined if the project already follows the source and is up to date
   */
  async fetchSource(root: string, address: string, folder?: string): Promise<PendingUpdate | undefined> {
    const config = requireValidConfig(root);
    const source = parseSourceArgument(address, { folder }, root, root);
    const followedSource = config.sources.find(
      (other) =>
        other.project === source.project &&
        other.git === source.git &&
        (source.git === undefined || other.folder === source.folder),
    );
    const name = toUnusedName(source.name, (candidate) => config.sources.some((other) => other.name === candidate));
    return this.fetchUpdate(root, config, followedSource ?? { ...source, name });
  }

  /**
   * Writes exactly the update that was reviewed, without fetching it again.
   * @param only the names of the rules to follow, if the user chose some of them
   * @returns false, after writing nothing, if the source or the project's files have changed since the review began
   */
  async accept(
    root: string,
    { id, source }: Pick<PendingUpdate, 'id' | 'source'>,
    only?: readonly string[],
  ): Promise<boolean> {
    return withRulesLock(projectPaths(root), async () => {
      const fetchedUpdate = this.fetchedUpdates.get(path.join(root, getFollowedFile(source)));
      if (
        fetchedUpdate?.id !== id ||
        fetchedUpdate.fingerprint !== computeFingerprint(root, requireValidConfig(root), source)
      )
        return false;
      await writeFollowedSource(
        root,
        only === undefined ? fetchedUpdate.update : selectRules(fetchedUpdate.update, only),
      );
      return true;
    });
  }

  /** Writes a rule, under an unused name that is derived from its title. @returns the file's absolute path */
  async create(root: string, definition: RuleDefinition): Promise<string> {
    const existingRules = loadProjectRules(root);
    const { rule, text } = buildRuleFile(chooseRuleName(root, definition), definition);
    await writeRuleFile(root, rule, text, existingRules);
    return path.join(root, rule.file);
  }

  /**
   * Builds the entry that sharing a rule would send.
   * @param replace overwrite a newer version from another branch or machine
   * @returns the entry, and the text of the last shared version if this machine has it
   */
  async prepareShare(
    root: string,
    name: string,
    replace: boolean,
  ): Promise<{ readonly entry: PublishedEntry; readonly previous: string | undefined }> {
    if (!loadProjectRules(root).localRules.some((rule) => rule.name === name)) {
      throw new HubError('bad_data', `"${name}" is no longer a valid rule. Fix its file, then share it again.`);
    }
    const folder = ensureHubFolder(projectPaths(root), this.env);
    const entry = await resolveRuleEntry(folder, `rule:${name}`, replace);
    const newestVersion = (await readVersions(folder)).get(toRuleEntryId(name, sha256Hex))?.at(-1);
    return { entry, previous: newestVersion?.redacted === true ? undefined : newestVersion?.entry?.content };
  }

  /** Tells the hub which versions the project has pinned. @returns notices for the user */
  reportAdoption(root: string): Promise<readonly string[]> {
    return reportAdoption(this.getContext(root));
  }

  /** Leaves out a convention that was never shared and has become a rule, which would otherwise be listed twice. */
  async findUnshared(root: string, project: string): ReturnType<typeof findUnsharedEntries> {
    const unshared = await findUnsharedEntries(ensureHubFolder(projectPaths(root), this.env), project);
    const titles = new Set(loadProjectRules(root).localRules.map(({ title }) => title));
    const isReplaced = ({ kind, state, title }: UnsharedEntry): boolean =>
      kind === 'convention' && state === 'new' && titles.has(title);
    return { ...unshared, entries: unshared.entries.filter((entry) => !isReplaced(entry)) };
  }

  private getFetchedUpdate(root: string, source: string): PreparedUpdate {
    const fetched = this.fetchedUpdates.get(path.join(root, getFollowedFile(source)));
    if (fetched === undefined) throw new HubError('bad_data', `The rules from ${source} have changed. Try again.`);
    return fetched.update;
  }

  private getContext(root: string): FetchContext {
    return { paths: projectPaths(root), env: this.env, signal: this.signal };
  }

  private async fetchUpdate(
    root: string,
    config: RulesConfig,
    source: SourceSettings,
  ): Promise<PendingUpdate | undefined> {
    const key = path.join(root, getFollowedFile(source.name));
    const fingerprint = computeFingerprint(root, config, source.name);
    const update = await prepareUpdate(source, this.getContext(root));
    const isNewSource = !config.sources.some(({ name }) => name === source.name);
    if (update.text === undefined && !isNewSource) {
      this.fetchedUpdates.delete(key);
      return undefined;
    }
    const id = sha256Hex(`${fingerprint}\n${update.text ?? ''}`);
    this.fetchedUpdates.set(key, { id, fingerprint, update });
    return { id, ...describeRuleUpdate(update, isNewSource) };
  }
}

function selectRules(update: PreparedUpdate, only: readonly string[]): PreparedUpdate {
  const source = { ...update.source, only };
  const rules = update.next.rules.filter(({ rule }) => only.includes(rule.name));
  const next = { ...update.next, settings: describeSourceSettings(source), rules };
  return { ...update, source, next, text: formatFollowedFile(source.name, next, sha256Hex) };
}
