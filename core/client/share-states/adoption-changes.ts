/**
 * Decides which adoption entries a checkout sends. An adoption entry reports how this project follows one source of
 * rules, including its exceptions, so that the source's owners can see who uses their rules.
 *
 * A project has many clones and branches, but only one report per source. So only the default branch reports: the CI
 * job does if the project has a repository token, and otherwise the clone whose rule files changed last.
 */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import { isOnDefaultBranch } from '../../machine/git/default-branch';
import { readLastCommit } from '../../machine/git/file-history';
import { findRepositoryRoot } from '../../machine/git/repository';
import { getAdoptionKey, isAdoptionIdOf, toAdoptionId, toAdoptionKey } from '../../model/entry/adoption-id';
import type { PublishedEntry, StoredEntry } from '../../model/entry/entry';
import { getUtcTimestamp } from '../../model/entry/entry-time';
import { addSalt, listSaltedForms, type Salts } from '../../model/entry/salts';
import { formatAdoptionEntry, formatEndedAdoptionEntry } from '../../rules/adoption/adoption-entry';
import { describeAdoption } from '../../rules/adoption/adoption-facts';
import { isReviewedVersion } from '../../rules/following/hub-rules';
import { describeSourceSettings, getFollowedFile } from '../../rules/formats/followed-file';
import { RULES_CONFIG_FILE, RULES_DIR } from '../../rules/formats/model';
import {
  type CheckoutCommit,
  isOutdatedCheckout,
  parseCheckoutCommit,
  readCheckoutCommit,
} from '../history/checkout-commit';
import { readFollowedFile } from '../rules/followed-rules';
import { loadLocalRules } from '../rules/rule-files';
import type { ProjectLog } from '../rules/rule-log';

export interface AdoptionReporter {
  readonly root: string;
  /** Whether the project is connected with its repository token. */
  readonly isRepository: boolean;
  /** Whether the checkout is known to be the merged state, as with `ctx share --merged`. */
  readonly isMerged: boolean;
  readonly salts: Salts;
}

export interface AdoptionPlan {
  readonly entries: readonly PublishedEntry[];
  /** Messages that explain why a difference isn't reported. */
  readonly notices: readonly string[];
}

const EMPTY_PLAN: AdoptionPlan = { entries: [], notices: [] };
const BRANCH_NOTICE =
  'Rule adoption is reported only from the default branch. Unless a CI job shares on merge, run "ctx rules update" there after merging.';
const NO_COMMITS_NOTICE = 'To report rule adoption to the hub, commit, then run "ctx rules update".';
const OUTDATED_NOTICE =
  'Rule adoption wasn\'t reported, because this checkout is out of date. Pull, then run "ctx rules update".';

interface LocalAdoption {
  /** The entry text for each source, by key. Undefined if the pinned file can't be used. */
  readonly contents: ReadonlyMap<string, string | undefined>;
  /** The files and folders that the texts depend on. */
  readonly files: readonly string[];
}

/** @returns undefined if `rules.yml` is invalid, because a typo would make a source look unfollowed */
function readLocalAdoption(root: string, project: string): LocalAdoption | undefined {
  const { config, rules, problems } = loadLocalRules(root);
  if (problems.some(({ file, severity }) => file === RULES_CONFIG_FILE && severity === 'error')) return undefined;

  const contents = config.sources.map((source) => {
    const { pinned: pinnedFile } = readFollowedFile(root, source.name);
    const isUsable = pinnedFile?.settings === describeSourceSettings(source);
    const adoption = isUsable ? describeAdoption(source, pinnedFile, config.exceptions, rules) : undefined;
    const content = adoption && formatAdoptionEntry(project, source.name, adoption);
    return [toAdoptionKey(source.name, sha256Hex), content] as const;
  });

  const pinnedFiles = config.sources.map(({ name }) => getFollowedFile(name));
  const folders = [RULES_DIR, ...config.folders.map((folder) => folder.path)];
  return { contents: new Map(contents), files: [RULES_CONFIG_FILE, ...pinnedFiles, ...folders] };
}

/** Returns when the files were last edited, pulled or committed, in milliseconds. */
async function readChangeTimeMs(root: string, files: readonly string[]): Promise<number> {
  const editTimesMs = files.map((file) => fs.lstatSync(path.join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0);
  const commit = await readLastCommit(root, files).catch(onHubError(() => undefined));
  return Math.max(commit?.timeMs ?? 0, ...editTimesMs);
}

interface Difference {
  readonly key: string;
  readonly content: string;
  readonly newestVersion: StoredEntry | undefined;
}

/** Lists the sources whose adoption entry on the hub differs from what the local rule files say. */
function listDifferences(
  { contents }: LocalAdoption,
  log: ProjectLog,
  { isRepository, salts }: AdoptionReporter,
): Difference[] {
  const chains = Map.groupBy(log.adoptions, (version) => getAdoptionKey(version) ?? '');
  const withheldIds = [...log.withheldVersions.keys()];

  const differences: Difference[] = [];
  for (const key of new Set([...contents.keys(), ...chains.keys()])) {
    const content = contents.has(key) ? contents.get(key) : formatEndedAdoptionEntry(log.project, key);
    if (content === undefined) continue;

    const newestVersion = chains.get(key)?.at(-1);
    // The repository token restates what a working copy reported, so that the report becomes a reviewed one.
    const isReported = newestVersion?.content === content && (!isRepository || isReviewedVersion(newestVersion));
    if (isReported) continue;

    const forms = listSaltedForms(content, salts);
    const isWithheld = withheldIds.some((id) => forms.some((form) => isAdoptionIdOf(id, form, sha256Hex)));
    if (!isWithheld) differences.push({ key, content, newestVersion });
  }
  return differences;
}

function createVersion(
  { key, content, newestVersion }: Difference,
  head: CheckoutCommit | undefined,
  salts: Salts,
): PublishedEntry {
  return {
    id: toAdoptionId(key, newestVersion?.id ?? '', addSalt(content, salts), sha256Hex),
    type: 'convention',
    content,
    timestamp: new Date().toISOString(),
    ...(newestVersion && { supersedes: newestVersion.id }),
    ...(head && { meta: { via: head.via } }),
  };
}

/** Returns the adoption entries to send, or a notice that says why this checkout may not send them. */
export async function planAdoption(reporter: AdoptionReporter, log: ProjectLog): Promise<AdoptionPlan> {
  const { root, isRepository, isMerged } = reporter;
  const mayReport = isRepository ? isMerged : !log.hasRepositoryToken;
  if (!mayReport) return EMPTY_PLAN;

  const localAdoption = readLocalAdoption(root, log.project);
  if (localAdoption === undefined) return EMPTY_PLAN;

  const changedAtMs = isRepository ? Infinity : await readChangeTimeMs(root, localAdoption.files);
  // Files that are older than the hub's version may just lack a teammate's change.
  const differences = listDifferences(localAdoption, log, reporter).filter(
    ({ newestVersion }) => newestVersion === undefined || Date.parse(getUtcTimestamp(newestVersion)) < changedAtMs,
  );
  if (differences.length === 0) return EMPTY_PLAN;

  const head = await readCheckoutCommit(root);
  if (findRepositoryRoot(root) !== undefined) {
    // A repository without commits has no default branch yet.
    if (head === undefined) return { entries: [], notices: [NO_COMMITS_NOTICE] };
    if (!isMerged && !(await isOnDefaultBranch(root))) return { entries: [], notices: [BRANCH_NOTICE] };
    const lastReport = log.adoptions.findLast((version) => !isRepository || isReviewedVersion(version));
    const isOutdated = await isOutdatedCheckout(root, head, parseCheckoutCommit(lastReport?.meta?.via));
    if (isOutdated) return { entries: [], notices: [OUTDATED_NOTICE] };
  }
  return { entries: differences.map((difference) => createVersion(difference, head, reporter.salts)), notices: [] };
}
