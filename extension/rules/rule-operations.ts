/** The operations of the rule service. This module does not import `vscode`. */
import fs from 'node:fs';
import path from 'node:path';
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
import { projectPaths } from '../../core/client/project/project-directory';
import { readVersions } from '../../core/client/publish/entry-versions';
import { buildRuleFile, writeRuleFile } from '../../core/client/rules/create-rule';
import { loadProjectRules } from '../../core/client/rules/load-rules';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import type { PublishedEntry } from '../../core/entry/entry';
import { toRuleEntryId } from '../../core/entry/rule-id';
import type { Env } from '../../core/machine/files/platform';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { RulesConfig } from '../../core/rules/config';
import { describeRuleException, describeRuleScope } from '../../core/rules/describe';
import { describeSourceSettings, getFollowedFile } from '../../core/rules/followed-file';
import type { RuleDefinition } from '../../core/rules/format-rule';
import { hasChecks, type Rule, RULES_DIR } from '../../core/rules/model';
import { formatRuleEntry } from '../../core/rules/rule-entry';
import { findRuleException, type RuleSet } from '../../core/rules/rule-set';
import type { SourceSettings } from '../../core/rules/source-update';
import { findUnsharedEntries } from '../share/unshared-entries';
import type { PendingUpdate, RuleDetails, RulesSnapshot } from './rule-info';
import { suggestRuleName, toUnusedName } from './suggestions';
import { describeRuleUpdate } from './update-diff';

const MAX_EXCERPT_LENGTH = 600;

function toRuleDetails(root: string, rule: Rule, off: string | undefined): RuleDetails {
  const { id, name, source, title, body, line } = rule;
  return {
    ...{ id, name, source, title, line, root, off },
    excerpt: body.length > MAX_EXCERPT_LENGTH ? `${body.slice(0, MAX_EXCERPT_LENGTH).toWellFormed()}…` : body,
    scope: describeRuleScope(rule),
    severity: hasChecks(rule) ? rule.severity : undefined,
    checks: rule.checks.map(({ description }) => description),
    path: path.join(root, rule.file),
    entry:
      source === undefined
        ? { id: toRuleEntryId(name, sha256Hex), sha256: sha256Hex(formatRuleEntry(rule)) }
        : undefined,
  };
}

/** @param file limits the list to the rules for this project-relative path */
function listRules(root: string, set: RuleSet, file?: string): RuleDetails[] {
  const applies = (rule: Rule): boolean => file === undefined || rule.matchesPath(file.normalize('NFC'));
  return [
    ...set.rules.filter(applies).map((rule) => {
      const exception = findRuleException(set, rule, file);
      return toRuleDetails(root, rule, exception && describeRuleException(exception));
    }),
    ...set.shadowed
      .filter(({ rule }) => applies(rule))
      .map(({ rule, by }) => toRuleDetails(root, rule, `Off: replaced by ${by.file}`)),
  ];
}

function computeFingerprint(root: string, { sources }: RulesConfig, name: string): string {
  const source = sources.find((candidate) => candidate.name === name);
  const stats = fs.statSync(path.join(root, getFollowedFile(name)), { throwIfNoEntry: false });
  return JSON.stringify([source && describeSourceSettings(source), stats?.ino, stats?.size, stats?.mtimeMs]);
}

interface FetchedUpdate {
  readonly id: string;
  readonly fingerprint: string;
  readonly update: PreparedUpdate;
}

export class RuleOperations {
  private readonly loaded = new Map<string, RuleSet>();
  /** The latest fetch of each source, by the path of its pinned file. */
  private readonly fetched = new Map<string, FetchedUpdate>();

  constructor(
    private readonly env: Env,
    private readonly signal: AbortSignal,
  ) {}

  /** Reads a project's rules, and keeps them for {@link matchFile} until the next call or {@link unload}. */
  async load(root: string): Promise<RulesSnapshot> {
    const { config, set, problems } = loadProjectRules(root);
    this.loaded.set(root, set);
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
    this.loaded.delete(root);
  }

  /** Lists the rules for a project-relative path, including those that are turned off. */
  matchFile(root: string, file: string): RuleDetails[] {
    return listRules(root, this.loaded.get(root) ?? loadProjectRules(root).set, file);
  }

  listOffers(root: string): Promise<RuleOffer[]> {
    return listRuleOffers(this.getContext(root));
  }

  /** Fetches a followed source. @returns undefined if the source is up to date or is no longer followed */
  async checkSource(root: string, name: string): Promise<PendingUpdate | undefined> {
    const config = requireValidConfig(root);
    const source = config.sources.find((candidate) => candidate.name === name);
    return source && (await this.fetch(root, config, source));
  }

  /**
   * Fetches a hub project or a Git repository. If the project already follows it, its settings are kept.
   * @returns undefined if the project already follows the source and is up to date
   */
  async fetchSource(root: string, address: string, folder?: string): Promise<PendingUpdate | undefined> {
    const config = requireValidConfig(root);
    const source = parseSourceArgument(address, { folder }, root, root);
    const followed = config.sources.find(
      (other) =>
        other.project === source.project &&
        other.git === source.git &&
        (source.git === undefined || other.folder === source.folder),
    );
    const name = toUnusedName(source.name, (candidate) => config.sources.some((other) => other.name === candidate));
    return this.fetch(root, config, followed ?? { ...source, name });
  }

  /**
   * Writes exactly the update that was reviewed, without fetching it again.
   * @returns false, after writing nothing, if the source or the project's files have changed since the review began
   */
  async accept(root: string, { id, source }: Pick<PendingUpdate, 'id' | 'source'>): Promise<boolean> {
    return withRulesLock(projectPaths(root), async () => {
      const fetched = this.fetched.get(path.join(root, getFollowedFile(source)));
      if (fetched?.id !== id || fetched.fingerprint !== computeFingerprint(root, requireValidConfig(root), source))
        return false;
      await writeFollowedSource(root, fetched.update);
      return true;
    });
  }

  /** Writes a rule under an unused name that is derived from its title. @returns the file's absolute path */
  async create(root: string, definition: RuleDefinition): Promise<string> {
    const existing = loadProjectRules(root);
    // Avoid the names of followed rules too, because a local rule would replace them.
    const isTaken = (name: string): boolean =>
      existing.set.rules.some((rule) => rule.name === name) || fs.existsSync(path.join(root, RULES_DIR, `${name}.md`));
    const { rule, text } = buildRuleFile(toUnusedName(suggestRuleName(definition.title), isTaken), definition);
    await writeRuleFile(root, rule, text, existing);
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
    const newest = (await readVersions(folder)).get(toRuleEntryId(name, sha256Hex))?.at(-1);
    return { entry, previous: newest?.redacted === true ? undefined : newest?.entry?.content };
  }

  /** Tells the hub which versions the project has pinned. @returns notices for the user */
  reportAdoption(root: string): Promise<readonly string[]> {
    return reportAdoption(this.getContext(root));
  }

  findUnshared(root: string, project: string): ReturnType<typeof findUnsharedEntries> {
    return findUnsharedEntries(ensureHubFolder(projectPaths(root), this.env), project);
  }

  private getContext(root: string): FetchContext {
    return { paths: projectPaths(root), env: this.env, signal: this.signal };
  }

  private async fetch(root: string, config: RulesConfig, source: SourceSettings): Promise<PendingUpdate | undefined> {
    const key = path.join(root, getFollowedFile(source.name));
    const fingerprint = computeFingerprint(root, config, source.name);
    const update = await prepareUpdate(source, this.getContext(root));
    const isNewSource = !config.sources.some(({ name }) => name === source.name);
    if (update.text === undefined && !isNewSource) {
      this.fetched.delete(key);
      return undefined;
    }
    const id = sha256Hex(`${fingerprint}\n${update.text ?? ''}`);
    this.fetched.set(key, { id, fingerprint, update });
    // A new source may have a leftover pinned file. Nothing in that file applies yet, so show all of the rules.
    const changes = isNewSource ? listAsAdded(update) : update.changes;
    return { id, ...describeRuleUpdate({ ...update, changes }, isNewSource) };
  }
}

const listAsAdded = ({ next, changes }: PreparedUpdate): PreparedUpdate['changes'] =>
  next.rules.map(({ rule }) => {
    const author = changes.find(({ after }) => after === rule)?.author;
    return { kind: 'added', before: undefined, after: rule, author, reason: undefined };
  });
