/**
 * What the rule views and commands ask of the language server. Arguments and results travel as JSON.
 * This module does not import `vscode`.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { CancellationToken } from 'vscode-languageserver';
import { HubError } from '../../core/base/errors';
import { listRuleOffers, parseSourceArgument, type RuleOffer } from '../../core/client/follow/follow-source';
import type { FetchContext } from '../../core/client/follow/hub-source';
import { type PreparedUpdate, prepareUpdate, requireValidConfig } from '../../core/client/follow/update-sources';
import { readRetractedRules } from '../../core/client/follow/withheld-rules';
import type { Change, ChangeKind, Plan } from '../../core/client/operations/change';
import type { Checkout, Deletion, PlanOf } from '../../core/client/operations/checkout';
import { findGuidelineSources } from '../../core/client/project/guideline-sources';
import { projectPaths } from '../../core/client/project/project-directory';
import { buildRuleFile } from '../../core/client/rules/create-rule';
import type { ProjectRules } from '../../core/client/rules/load-rules';
import { readStatesOfRules } from '../../core/client/share-states/rule-states';
import { ensureHubFolder, type HubFolder } from '../../core/client/state/hub-folder';
import { formatDraftProcedure } from '../../core/integrations/agent/draft-procedure';
import type { Env } from '../../core/machine/files/platform';
import { listDirectory } from '../../core/machine/files/regular-file';
import { sha256Hex } from '../../core/machine/files/sha256';
import { toRuleEntryId } from '../../core/model/entry/rule-id';
import { formatAuthor } from '../../core/model/entry/untrusted-text';
import { describeRuleException, describeRuleScope } from '../../core/rules/following/describe';
import type { SourceSettings } from '../../core/rules/following/source-update';
import type { RulesConfig } from '../../core/rules/formats/config';
import { describeSourceSettings, formatFollowedFile, getFollowedFile } from '../../core/rules/formats/followed-file';
import type { RuleDefinition } from '../../core/rules/formats/format-rule';
import { hasChecks, hasPatterns, type Rule, RULES_DIR } from '../../core/rules/formats/model';
import { formatRuleEntry } from '../../core/rules/formats/rule-entry';
import { formatCheckSummary } from '../../core/rules/formats/rule-summary';
import { findRuleException, type RuleSet } from '../../core/rules/rule-set';
import { loadReadState } from '../feed/model/read-state';
import type { RuleAddress } from '../language/rule-links';
import { changeRules, openRuleCheckout } from '../language/rules/change-rules';
import { findEnclosingProjects } from '../language/rules/document-projects';
import { findRuleMatches, type MatchList } from '../language/rules/rule-matches';
import type { WatchedProjects } from '../language/rules/watched-projects';
import type { SavedShares } from '../language/share-states';
import { toSavedShares } from '../project/read-share-states';
import { findUnsharedEntries, type UnsharedEntry } from '../share/unshared-entries';
import { describeRuleUpdate, listOfferNotes } from './describe-update';
import type {
  NewRulePreview,
  PendingUpdate,
  RuleDetails,
  RulePageData,
  RuleReference,
  RulesSnapshot,
  SourceOffer,
} from './rule-info';
import { describeProjectRule, listAllRules, parseSharedRule, toRulePageData } from './rule-page-data';
import { suggestRuleName, toUnusedName } from './suggestions';

const MAX_EXCERPT_LENGTH = 600;
const MAX_LISTED_MATCHES = 200;

function toRuleDetails(root: string, set: RuleSet, rule: Rule, off: string | undefined): RuleDetails {
  const { id, name, source, title, body, line } = rule;
  return {
    id,
    name,
    source,
    title,
    line,
    root,
    off,
    hasException: set.exceptions.has(id),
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
      return toRuleDetails(root, set, rule, exception && describeRuleException(exception));
    }),
    ...set.shadowed
      .filter(({ rule }) => appliesToFile(rule))
      .map(({ rule, localRule }) => toRuleDetails(root, set, rule, `Off: replaced by ${localRule.file}`)),
  ];
}

function computeFingerprint(root: string, { sources }: RulesConfig, name: string): string {
  const source = sources.find((candidate) => candidate.name === name);
  const stats = fs.statSync(path.join(root, getFollowedFile(name)), { throwIfNoEntry: false });
  return JSON.stringify([source && describeSourceSettings(source), stats?.ino, stats?.size, stats?.mtimeMs]);
}

/**
 * Derives an unused name from a rule's title. It avoids the names of followed rules too, because a local rule would
 * replace them.
 */
function chooseRuleName(root: string, { set }: ProjectRules, { title }: RuleDefinition): string {
  const files = listDirectory(path.join(root, RULES_DIR)).map((file) => path.parse(file).name.toLowerCase());
  const takenNames = [...set.rules.map(({ name }) => name), ...files];
  return toUnusedName(suggestRuleName(title), (candidate) => takenNames.includes(candidate));
}

interface FetchedUpdate {
  readonly id: string;
  readonly fingerprint: string;
  readonly update: PreparedUpdate;
}

export interface OperationContext {
  readonly projects: WatchedProjects;
  readonly env: Env;
  readonly signal: AbortSignal;
  readonly trusts: (root: string) => boolean;
  /** Whether a document is waiting for its diagnostics. */
  readonly isBusy: () => boolean;
}

export class RuleOperations {
  /** The latest fetch of each source, by the path of its pinned file. */
  private readonly fetchedUpdates = new Map<string, FetchedUpdate>();

  constructor(private readonly context: OperationContext) {}

  /** Describes a project's rules. Until {@link unload}, the server reports each change to them. */
  async load(root: string): Promise<RulesSnapshot> {
    this.context.projects.retain(root);
    const { config, set, problems } = this.getRules(root);
    const sources = config.sources.map(({ name, project, git }) => ({
      name,
      project,
      git,
      fingerprint: computeFingerprint(root, config, name),
    }));

    const followsHub = sources.some(({ project }) => project !== undefined);
    const warnings = followsHub ? await readRetractedRules(projectPaths(root), this.context.env) : [];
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
    this.context.projects.release(root);
  }

  /** Lists the rules for a project-relative path, including those that are turned off. */
  matchFile(root: string, file: string): RuleDetails[] {
    return listRules(root, this.context.projects.get(root).rules.set, file);
  }

  getRule(root: string, id: string): RuleDetails | undefined {
    return listRules(root, this.getRules(root).set).find((rule) => rule.id === id);
  }

  /** Finds the rule that is defined at a line, or else the only rule in that file. */
  findRule({ file, line }: RuleAddress): RuleDetails | undefined {
    const rulesInFile = findEnclosingProjects(file)
      .flatMap((root) => listRules(root, this.context.projects.get(root).rules.set))
      .filter((rule) => path.relative(rule.path, file) === '');
    return rulesInFile.find((rule) => rule.line === line || rule.source === undefined);
  }

  /** @returns undefined if there is no such rule, or if it is invalid */
  describe(root: string, reference: RuleReference): RulePageData | undefined {
    if ('content' in reference) {
      const sharedRule = parseSharedRule(reference.content, reference.origin);
      return sharedRule && toRulePageData(sharedRule, reference.source);
    }
    const rules = this.getRules(root);
    const rule = listAllRules(rules).find(({ id }) => id === reference.id);
    return rule && describeProjectRule(root, rules, rule);
  }

  async previewNewRule(root: string, definition: RuleDefinition, source: string): Promise<NewRulePreview> {
    const { rule, text } = buildRuleFile(chooseRuleName(root, this.getRules(root), definition), definition);
    const [matches] = await this.search(root, [rule]);
    return { rule: toRulePageData(rule, source), text, matches };
  }

  /** @returns undefined if the rule doesn't look at the text of files, or if the search was canceled */
  async findMatches(root: string, reference: RuleReference, token?: CancellationToken): Promise<MatchList | undefined> {
    const rule =
      'content' in reference
        ? parseSharedRule(reference.content, reference.origin)
        : listAllRules(this.getRules(root)).find(({ id }) => id === reference.id);
    return rule && (await this.search(root, [rule], token))[0];
  }

  async formatDraftProcedure(root: string): Promise<string> {
    return formatDraftProcedure(await findGuidelineSources(root));
  }

  /** Describes the rules of the last {@link fetchSource}. */
  describeOffer(root: string, source: string): SourceOffer {
    const update = this.getFetchedUpdate(root, source);
    const rules = update.nextSource.rules.map(({ rule }) => {
      const author = update.changes.find(({ newRule }) => newRule === rule)?.author;
      return toRulePageData(rule, author === undefined ? source : `${source}, by ${formatAuthor(author)}`);
    });
    return { rules, notes: listOfferNotes(update) };
  }

  countOfferMatches(root: string, source: string): Promise<(MatchList | undefined)[]> {
    return this.search(
      root,
      this.getFetchedUpdate(root, source).nextSource.rules.map(({ rule }) => rule),
    );
  }

  listOffers(root: string): Promise<RuleOffer[]> {
    return listRuleOffers(this.getContext(root));
  }

  /**
   * Fetches a followed source.
   * @returns undefined if the source is up to date or is no longer followed
   */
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
    const fetchedUpdate = this.fetchedUpdates.get(path.join(root, getFollowedFile(source)));
    if (fetchedUpdate?.id !== id) return false;
    const update = only === undefined ? fetchedUpdate.update : selectRules(fetchedUpdate.update, only);
    const isStale = (): boolean =>
      fetchedUpdate.fingerprint !== computeFingerprint(root, requireValidConfig(root), source);
    return (await (await this.open(root)).changeRules({ kind: 'follow', update, isStale })).isChanged;
  }

  /**
   * Writes a rule, under an unused name that is derived from its title.
   * @returns the file's absolute path
   */
  async create(root: string, definition: RuleDefinition): Promise<string> {
    const { rule, text } = buildRuleFile(chooseRuleName(root, this.getRules(root), definition), definition);
    await (await this.open(root)).changeRules({ kind: 'add', rule, text });
    return path.join(root, rule.file);
  }

  /**
   * Removes all of a rule's exceptions.
   * @returns warnings for the user
   */
  async turnOn(root: string, id: string): Promise<string[]> {
    // A file outside the workspace has rule pages too, even in a trusted window.
    if (!this.context.trusts(root))
      throw new HubError('forbidden', "To turn on a rule, open its project's folder and trust it.");
    return changeRules(this.getContext(root), { kind: 'turn on', rule: id });
  }

  /** Plans a change that involves rules. The extension applies the plan, unless it deletes a rule. */
  async plan<K extends ChangeKind>(root: string, change: Change<K>): Promise<PlanOf<K>> {
    return (await this.open(root)).plan(change);
  }

  /** Deletes a rule and its exceptions. */
  async delete(root: string, plan: PlanOf<'delete'>): Promise<Deletion> {
    const checkout = await this.open(root);
    const deletion = await checkout.delete(plan);
    return { ...deletion, warnings: [...deletion.warnings, ...(await checkout.reportAdoption())] };
  }

  /** @returns warnings for the user */
  unfollow(root: string, source: string): Promise<string[]> {
    return changeRules(this.getContext(root), { kind: 'unfollow', source });
  }

  /**
   * Regenerates the rule index in `AGENTS.md`.
   * @returns warnings for the user
   */
  async updateIndex(root: string): Promise<readonly string[]> {
    return (await (await this.open(root)).changeRules({ kind: 'index' })).warnings;
  }

  /**
   * Plans sharing a rule.
   * @returns the plan, and the text of the last shared version if this machine has it
   */
  async planShare(root: string, name: string): Promise<{ readonly plan: Plan; readonly previous: string | undefined }> {
    if (!this.getRules(root).localRules.some((rule) => rule.name === name)) {
      throw new HubError('bad_data', `"${name}" is no longer a valid rule. Fix its file, then share it again.`);
    }
    const checkout = await this.open(root);
    const id = toRuleEntryId(name, sha256Hex);
    const plan = await checkout.plan({ kind: 'share', ids: [id], isDeliberate: true });
    return { plan, previous: (await checkout.findItem(id))?.versions.at(-1)?.entry?.content };
  }

  /**
   * Tells the hub which versions the project has pinned.
   * @returns notices for the user
   */
  async reportAdoption(root: string): Promise<readonly string[]> {
    return (await this.open(root)).reportAdoption();
  }

  /** Leaves out a convention that was never shared and has become a rule, which would otherwise be listed twice. */
  async findUnshared(root: string, project: string): ReturnType<typeof findUnsharedEntries> {
    const unshared = await findUnsharedEntries(this.getHubFolder(root), project);
    const titles = new Set(this.getRules(root).localRules.map(({ title }) => title));
    const isReplaced = ({ kind, state, title }: UnsharedEntry): boolean =>
      kind === 'convention' && state === 'local' && titles.has(title);
    return { ...unshared, entries: unshared.entries.filter((entry) => !isReplaced(entry)) };
  }

  /**
   * Reads the share state of the project's rules. This runs whenever an entry or a Git ref changes, so it reuses the
   * compiled rules.
   */
  async readShares(root: string): Promise<SavedShares> {
    return toSavedShares(await readStatesOfRules(this.getHubFolder(root), this.context.projects.getFresh(root).local));
  }

  loadReadState(root: string): ReturnType<typeof loadReadState> {
    return loadReadState(root);
  }

  private getRules(root: string): ProjectRules {
    return this.context.projects.getFresh(root).rules;
  }

  /** @returns a result for each rule, which is undefined if the rule doesn't look at the text of files */
  private async search(
    root: string,
    rules: readonly Rule[],
    token?: CancellationToken,
  ): Promise<(MatchList | undefined)[]> {
    const { projects, trusts, isBusy } = this.context;
    const textRules = rules.filter(hasPatterns);
    if (textRules.length === 0) return rules.map(() => undefined);
    // Listing the project's files runs Git.
    if (!trusts(root)) throw new HubError('forbidden', "To list the matches, open the project's folder and trust it.");
    const options = { limit: MAX_LISTED_MATCHES, isBusy, token };
    const lists = await findRuleMatches(projects.getFresh(root), textRules, options);
    return rules.map((rule) => lists?.[textRules.indexOf(rule)]);
  }

  private getFetchedUpdate(root: string, source: string): PreparedUpdate {
    const fetched = this.fetchedUpdates.get(path.join(root, getFollowedFile(source)));
    if (fetched === undefined) throw new HubError('bad_data', `The rules from ${source} have changed. Try again.`);
    return fetched.update;
  }

  private getHubFolder(root: string): HubFolder {
    return ensureHubFolder(projectPaths(root), this.context.env);
  }

  private open(root: string): Promise<Checkout> {
    return openRuleCheckout(this.getContext(root));
  }

  private getContext(root: string): FetchContext {
    return { paths: projectPaths(root), env: this.context.env, signal: this.context.signal };
  }

  private async fetchUpdate(
    root: string,
    config: RulesConfig,
    source: SourceSettings,
  ): Promise<PendingUpdate | undefined> {
    const pinnedFile = path.join(root, getFollowedFile(source.name));
    const fingerprint = computeFingerprint(root, config, source.name);
    const update = await prepareUpdate(source, this.getContext(root));
    const isNewSource = !config.sources.some(({ name }) => name === source.name);
    if (update.text === undefined && !isNewSource) {
      this.fetchedUpdates.delete(pinnedFile);
      return undefined;
    }
    const id = sha256Hex(`${fingerprint}\n${update.text ?? ''}`);
    this.fetchedUpdates.set(pinnedFile, { id, fingerprint, update });
    return { id, ...describeRuleUpdate(update, isNewSource) };
  }
}

function selectRules(update: PreparedUpdate, only: readonly string[]): PreparedUpdate {
  const source = { ...update.source, only };
  const rules = update.nextSource.rules.filter(({ rule }) => only.includes(rule.name));
  const next = { ...update.nextSource, settings: describeSourceSettings(source), rules };
  return { ...update, source, nextSource: next, text: formatFollowedFile(source.name, next, sha256Hex) };
}
