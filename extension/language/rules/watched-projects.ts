/**
 * Keeps each project's rules loaded, and notices when they or the checked-out commit change. The server watches the
 * files itself, because many editors can't.
 */

import fs from 'node:fs';
import path from 'node:path';
import { decodeTextFile } from '../../../core/base/decode';
import { HubError } from '../../../core/base/errors';
import { resolveExistingPart } from '../../../core/client/rules/checked-files';
import { loadProjectRules, type ProjectRules } from '../../../core/client/rules/load-rules';
import { loadLocalRules, loadRulesConfig, readRuleBytes } from '../../../core/client/rules/rule-files';
import { getFileStamp, watchFiles } from '../../../core/machine/files/file-watch';
import { findGitCommonDir, findRepositoryRoot } from '../../../core/machine/git/repository';
import { formatLocalDay } from '../../../core/model/context-files/entry-input';
import { MAIN_INSTRUCTION_FILE } from '../../../core/rules/base/agent-block';
import { MAX_RULE_FOLDER_ENTRIES } from '../../../core/rules/base/limits';
import type { RulesConfig } from '../../../core/rules/formats/config';
import { FOLLOWED_RULES_DIR, RULES_CONFIG_FILE, RULES_DIR } from '../../../core/rules/formats/model';

/** A snapshot, which is replaced whenever the rules change. */
export interface WatchedProject {
  /** The root as the editor spells it, which may go through a symbolic link. */
  readonly root: string;
  readonly realRoot: string;
  readonly rules: ProjectRules;
  /** The project's own part of `rules`. */
  readonly local: ReturnType<typeof loadLocalRules>;
  /** The saved text of `rules.yml`, or undefined if the file is missing or unreadable. */
  readonly configText: string | undefined;
  /** The day on which the rules were loaded, because exceptions expire. */
  readonly today: string;
}

const getToday = (): string => formatLocalDay(new Date());

export const listRuleFolderPaths = ({ folders }: RulesConfig): string[] => [
  RULES_DIR,
  ...folders.map((folder) => folder.path),
];

export const isSkippedRuleFolderEntry = (name: string): boolean => name.startsWith('.') || name === 'node_modules';

/** Returns the fallback if a path can't be read. Loading the rules, or running Git, reports the cause. */
function readOr<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

/** Lists a folder, its subfolders and their Markdown files. A folder is listed as `name/.`, so it is watched too. */
function listWatchedPaths(rootFolder: string): string[] {
  const paths = [rootFolder];
  const folders = new Set([resolveExistingPart(rootFolder)]);
  let entryCount = 0;

  for (const folder of folders) {
    paths.push(`${folder}${path.sep}.`);
    for (const entry of readOr([], () => fs.readdirSync(folder, { withFileTypes: true }))) {
      if (++entryCount > MAX_RULE_FOLDER_ENTRIES) return paths;
      if (isSkippedRuleFolderEntry(entry.name)) continue;

      const file = path.join(folder, entry.name);
      const target = entry.isSymbolicLink() ? resolveExistingPart(file) : file;
      if (/\.(?:md|mdc|markdown)$/i.test(entry.name)) paths.push(target);
      else if (!entry.isFile()) folders.add(target);
    }
  }
  return paths;
}

/** Lists the files that change when HEAD moves, a merge starts or ends, or other files become ignored. */
function listGitStatePaths(repository: string, root: string): string[] {
  /** Returns what the pattern captures in a file, or '' if the file is missing, is a folder or doesn't match. */
  const readPointer = (file: string, pattern: RegExp): string =>
    readOr('', () => (fs.statSync(file).isFile() ? (pattern.exec(fs.readFileSync(file, 'utf8'))?.[1] ?? '') : ''));
  // In a worktree or a submodule, `.git` is a file with a line such as "gitdir: ../main/.git/worktrees/fix".
  const dotGitPath = path.join(repository, '.git');
  const gitDir = path.resolve(repository, readPointer(dotGitPath, /^gitdir: (.*)/) || dotGitPath);
  const isDotGitFile = readPointer(dotGitPath, /^(gitdir)/) !== '';
  const commonDir = isDotGitFile ? readOr(gitDir, () => findGitCommonDir(repository)) : gitDir;
  // `HEAD` has a line such as "ref: refs/heads/main", unless it is detached.
  const branch = readPointer(path.join(gitDir, 'HEAD'), /^ref: (.*)/) || 'HEAD';
  return [
    ...['HEAD', 'MERGE_HEAD', 'reftable/tables.list'].map((name) => path.join(gitDir, name)),
    ...[branch, 'packed-refs', 'reftable/tables.list', 'info/exclude'].map((name) => path.join(commonDir, name)),
    ...[repository, root].flatMap((folder) => ['.gitignore', '.gitattributes'].map((name) => path.join(folder, name))),
  ];
}

function readConfigText(root: string): string | undefined {
  try {
    return decodeTextFile(readRuleBytes(root, RULES_CONFIG_FILE));
  } catch (error) {
    if (error instanceof HubError) return undefined;
    throw error;
  }
}

interface RuleWatcher {
  readonly stop: () => void;
  readonly hasChanged: () => boolean;
}

export class WatchedProjects {
  private readonly loadedProjects = new Map<string, WatchedProject>();
  private readonly ruleWatchers = new Map<string, RuleWatcher[]>();
  private readonly gitWatchers = new Map<string, () => void>();

  private readonly retainedRoots = new Set<string>();

  constructor(
    private readonly listeners: { readonly rulesChanged: (root: string) => void; readonly gitChanged: () => void },
  ) {}

  get(root: string): WatchedProject {
    const cachedProject = this.loadedProjects.get(root);
    const today = getToday();
    if (cachedProject?.today === today) return cachedProject;
    this.unload(root);

    // Watch before reading, so that no change is missed.
    const watchers: RuleWatcher[] = [];
    const watch = (files: readonly string[]): void => {
      const readStamps = (): string => files.map(getFileStamp).join();
      const stamps = readStamps();
      watchers.push({ stop: watchFiles(files, () => this.reload(root)), hasChanged: () => readStamps() !== stamps });
    };
    const inProject = (file: string): string => path.join(root, file);

    this.ruleWatchers.set(root, watchers);
    watch([RULES_CONFIG_FILE, MAIN_INSTRUCTION_FILE].map(inProject));
    const folders = [FOLLOWED_RULES_DIR, ...listRuleFolderPaths(loadRulesConfig(root, []))];
    watch(folders.map(inProject).flatMap(listWatchedPaths));
    if (!this.gitWatchers.has(root)) this.watchGit(root);

    const realRoot = resolveExistingPart(root);
    const local = loadLocalRules(root);
    const rules = loadProjectRules(root, local);
    const project = { root, realRoot, rules, local, configText: readConfigText(root), today };
    this.loadedProjects.set(root, project);
    return project;
  }

  /** Like {@link get}, but also sees a change that the watcher hasn't reported yet. Unchanged rules aren't compiled again. */
  getFresh(root: string): WatchedProject {
    if (this.ruleWatchers.get(root)?.some(({ hasChanged }) => hasChanged()) === true) this.reload(root);
    return this.get(root);
  }

  /** Keeps a project loaded while none of its files is open, until {@link release}. */
  retain(root: string): void {
    this.retainedRoots.add(root);
  }

  release(root: string): void {
    this.retainedRoots.delete(root);
    this.keepOnly((otherRoot) => otherRoot !== root);
    // An open file may still need the project, and loads it again.
    this.listeners.rulesChanged(root);
  }

  /** The rules are read again when they are next needed. */
  reload(root: string): void {
    this.unload(root);
    this.listeners.rulesChanged(root);
  }

  /** Forgets the other projects, and stops watching their files. */
  keepOnly(isNeeded: (root: string) => boolean): void {
    for (const root of new Set([...this.ruleWatchers.keys(), ...this.gitWatchers.keys()])) {
      if (this.retainedRoots.has(root) || isNeeded(root)) continue;
      this.unload(root);
      this.gitWatchers.get(root)?.();
      this.gitWatchers.delete(root);
    }
  }

  private unload(root: string): void {
    for (const { stop } of this.ruleWatchers.get(root) ?? []) stop();
    this.ruleWatchers.delete(root);
    this.loadedProjects.delete(root);
  }

  private watchGit(root: string): void {
    this.gitWatchers.get(root)?.();
    const realRoot = resolveExistingPart(root);
    // Without a repository, watch for `git init`.
    const files = listGitStatePaths(findRepositoryRoot(realRoot) ?? realRoot, realRoot);
    const stop = watchFiles(files, () => {
      // HEAD may now point to another branch.
      this.watchGit(root);
      this.listeners.gitChanged();
    });
    this.gitWatchers.set(root, stop);
  }
}
