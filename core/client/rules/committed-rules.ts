/**
 * Loads a project's rules as they are in a commit. A check compares them with the current ones to find weakened rules,
 * and uses them if a sparse checkout lacks the rule files.
 */

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { decodeTextFile } from '../../base/decode';
import { HubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import { CommittedTree, listTreeEntries, type TreeEntry } from '../../machine/git/committed-tree';
import { formatLocalDay } from '../../model/context-files/entry-input';
import { MAX_FOLLOWED_FILE_BYTES, MAX_RULE_FILE_BYTES, MAX_TOTAL_RULE_SIZE } from '../../rules/base/limits';
import { EMPTY_RULES_CONFIG, parseRulesConfig } from '../../rules/formats/config';
import { getFollowedFile, parseFollowedFile } from '../../rules/formats/followed-file';
import { FOLLOWED_RULES_DIR, type Rule, RULES_CONFIG_FILE, RULES_DIR } from '../../rules/formats/model';
import { getRuleNameFromPath } from '../../rules/formats/rule-file';
import { parseRuleFolders, type RuleFolderFile } from '../../rules/formats/rule-folder';
import { createRuleSet, measureRules } from '../../rules/rule-set';
import type { ProjectRules } from './load-rules';
import { readWorkingTreeFile } from './working-tree';

export interface CommittedRules extends ProjectRules {
  /** The text of each source's file in `.context/followed`. */
  readonly followedTexts: ReadonlyMap<string, string>;
  /** All of the project's files in the commit. */
  readonly paths: readonly string[];
}

/** A project in a commit. `folder` is relative to the repository root. */
export interface CommittedProject {
  readonly repository: string;
  readonly commit: string;
  readonly folder: string;
}

const SHA1_LENGTH = 40;
/** Matches a path with a dot file, a dot folder or `node_modules` in it. */
const HIDDEN_PATH = /(?:^|\/)(?:\.|node_modules\/)/;

export const listRuleFolders = ({ config }: Pick<ProjectRules, 'config'>): string[] => [
  RULES_DIR,
  ...config.folders.map((folder) => folder.path),
];

/** The files and folders that define a project's rules. */
export const listRulePaths = (rules: Pick<ProjectRules, 'config'>): string[] => [
  RULES_CONFIG_FILE,
  FOLLOWED_RULES_DIR,
  ...listRuleFolders(rules),
];

/** Whether a file on disk has a committed blob's content. It computes Git's blob ID itself, which needs no process. */
function isSameOnDisk(repository: string, { path: file, blob, isLink }: TreeEntry): boolean {
  const content = isLink ? undefined : readWorkingTreeFile(repository, file, MAX_FOLLOWED_FILE_BYTES);
  if (content === undefined) return false;
  const algorithm = blob.length === SHA1_LENGTH ? 'sha1' : 'sha256';
  const matchesBlobId = (text: string): boolean =>
    createHash(algorithm).update(`blob ${text.length}\0${text}`, 'latin1').digest('hex') === blob;
  const text = content.bytes.toString('latin1');
  // Git may have converted the line endings on checkout.
  return matchesBlobId(text) || matchesBlobId(text.replaceAll('\r\n', '\n'));
}

/**
 * Whether the rule files on disk are those of a commit. This spares most checks from loading the rules twice. It reads
 * the files itself, because Git's diff leaves out ignored files and, with `--staged`, unstaged changes. False means
 * that the rules may differ.
 */
export async function areRulesCommitted(project: CommittedProject, rules: ProjectRules): Promise<boolean> {
  const { repository, commit, folder } = project;
  const toRepositoryPath = (file: string): string => path.posix.join(folder, file);
  const entries = await listTreeEntries(repository, commit, listRulePaths(rules).map(toRepositoryPath));
  const committedPaths = new Set(entries.map((entry) => entry.path));
  const currentPaths = [RULES_CONFIG_FILE, ...rules.localRules.map(({ file }) => file)].map(toRepositoryPath);
  return (
    currentPaths.every((file) => committedPaths.has(file) || !fs.existsSync(path.join(repository, file))) &&
    entries.every((entry) => isSameOnDisk(repository, entry))
  );
}

async function readRuleFolder(tree: CommittedTree, projectFolder: string, folder: string): Promise<RuleFolderFile[]> {
  const folderPath = path.posix.join(projectFolder, folder);
  const toPathInFolder = (entry: TreeEntry): string => path.posix.relative(`/${folderPath}`, `/${entry.path}`);
  const entries = (await tree.list(folderPath)).filter(
    (entry) => !HIDDEN_PATH.test(toPathInFolder(entry)) && getRuleNameFromPath(entry.path) !== undefined,
  );
  const contents = await tree.read(entries, MAX_RULE_FILE_BYTES);
  return entries.map((entry) => ({
    file: path.posix.join(folder, toPathInFolder(entry)),
    pathInFolder: toPathInFolder(entry),
    read: () => {
      const bytes = contents.get(entry.path);
      if (bytes !== undefined) return bytes;
      throw new HubError('too_large', `The file is larger than ${MAX_RULE_FILE_BYTES / 1024} KiB.`);
    },
  }));
}

/** @throws HubError if Git fails */
export async function loadCommittedRules({ repository, commit, folder }: CommittedProject): Promise<CommittedRules> {
  const tree = await CommittedTree.open(repository, commit);
  const readText = async (file: string, maxBytes: number): Promise<string | undefined> => {
    const repositoryPath = path.posix.join(folder, file);
    const entries = (await tree.list(repositoryPath)).filter((entry) => entry.path === repositoryPath);
    const bytes = (await tree.read(entries, maxBytes)).get(repositoryPath);
    return bytes && decodeTextFile(bytes);
  };

  const configText = await readText(RULES_CONFIG_FILE, MAX_RULE_FILE_BYTES);
  const parsedConfig =
    configText === undefined ? { config: EMPTY_RULES_CONFIG, problems: [] } : parseRulesConfig(configText);
  const { config } = parsedConfig;
  const filesPerFolder = await Promise.all(
    listRuleFolders({ config }).map((name) => readRuleFolder(tree, folder, name)),
  );
  const parsedFolders = parseRuleFolders(filesPerFolder.flat().map((file) => ({ ...file, isLenient: true })));
  const problems = [...parsedConfig.problems, ...parsedFolders.problems];

  const followedTexts = new Map<string, string>();
  const followedRules: Rule[] = [];
  for (const { name } of config.sources) {
    if (measureRules(followedRules) > MAX_TOTAL_RULE_SIZE) break;
    const text = (await readText(getFollowedFile(name), MAX_FOLLOWED_FILE_BYTES)) ?? '';
    const { pinned: pinnedSource, problems: fileProblems } = parseFollowedFile(name, text, sha256Hex);
    followedTexts.set(name, text);
    followedRules.push(...(pinnedSource?.rules.map(({ rule }) => rule) ?? []));
    problems.push(...fileProblems);
  }

  const today = formatLocalDay(new Date());
  const ruleSet = createRuleSet([...parsedFolders.rules, ...followedRules], config.exceptions, today);
  const ruleFiles = new Set([
    RULES_CONFIG_FILE,
    ...filesPerFolder.flat().map(({ file }) => file),
    ...config.sources.map(({ name }) => getFollowedFile(name)),
  ]);
  const prefix = folder === '' ? '' : `${folder}/`;
  return {
    config,
    set: ruleSet,
    localRules: parsedFolders.rules,
    problems: [...problems, ...ruleSet.problems],
    skippedFiles: parsedFolders.skippedFiles,
    isRuleFile: (file) => ruleFiles.has(file),
    followedTexts,
    paths: tree.entries
      .filter((entry) => entry.path.startsWith(prefix))
      .map((entry) => entry.path.slice(prefix.length)),
  };
}
