/** Reads a project's own rule files and its `rules.yml`. */

import fs from 'node:fs';
import path from 'node:path';
import { requireText } from '../../base/decode';
import { HubError } from '../../base/errors';
import { getErrno, toFileError, withFileErrors } from '../../machine/files/file-errors';
import { isReachableDirectory } from '../../machine/files/folders';
import { readChecked } from '../../machine/files/regular-file';
import { findRepositoryRoot } from '../../machine/git/repository';
import { MAX_RULE_FILE_BYTES, MAX_RULE_FOLDER_ENTRIES } from '../../rules/base/limits';
import { EMPTY_RULES_CONFIG, parseRulesConfig, type RulesConfig } from '../../rules/formats/config';
import { type RuleProblem, RULES_CONFIG_FILE, RULES_DIR } from '../../rules/formats/model';
import { parseRuleFolders, type RuleFolderFile } from '../../rules/formats/rule-folder';

/**
 * Resolves symbolic links, which projects use to share rules between agents. Never follows a link out of the
 * repository.
 */
function resolveInsideRepository(root: string, file: string): string {
  const realRepositoryRoot = fs.realpathSync.native(findRepositoryRoot(root) ?? root);
  const target = withFileErrors('read', file, () => fs.realpathSync.native(path.join(root, file)));
  if (`${target}${path.sep}`.startsWith(path.join(realRepositoryRoot, path.sep))) return target;
  throw new HubError('bad_data', `${file} links to a location outside the repository. Replace it with a copy.`);
}

/**
 * @param file a project-relative path
 * @throws HubError if the file is missing, too large or not a regular file
 */
export function readRuleBytes(root: string, file: string, maxBytes = MAX_RULE_FILE_BYTES): Buffer {
  const validate = (stats: fs.Stats): void => {
    if (!stats.isFile()) throw new HubError('bad_data', 'This is not a regular file.');
    if (stats.size > maxBytes) throw new HubError('too_large', `The file is larger than ${maxBytes / 1024} KiB.`);
  };
  const target = resolveInsideRepository(root, file);
  // Rules are printed and shared, so a link must not expose a file such as `.env` or `.git/config`.
  const getFileType = (name: string): string =>
    path
      .extname(name)
      .toLowerCase()
      .replace(/^\.(?:mdc|markdown)$/, '.md');
  if (getFileType(target) !== getFileType(file))
    throw new HubError('bad_data', `${file} links to another type of file.`);
  return withFileErrors('read', file, () => readChecked(target, 0, validate).bytes);
}

function isPresent(root: string, file: string): boolean {
  try {
    return fs.lstatSync(path.join(root, file), { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    if (getErrno(error) === 'ENOTDIR') return false;
    throw toFileError(error, 'read', file);
  }
}

export function loadRulesConfig(root: string, problems: RuleProblem[]): RulesConfig {
  const reportProblem = (file: string, message: string): RulesConfig => {
    problems.push({ file, line: 1, severity: 'error', message });
    return EMPTY_RULES_CONFIG;
  };

  const misnamedFile = RULES_CONFIG_FILE.replace(/yml$/, 'yaml');
  if (isPresent(root, misnamedFile))
    reportProblem(misnamedFile, `This file is not read. Rename it to ${RULES_CONFIG_FILE}.`);
  if (!isPresent(root, RULES_CONFIG_FILE)) return EMPTY_RULES_CONFIG;

  try {
    const text = requireText(readRuleBytes(root, RULES_CONFIG_FILE));
    const parsedConfig = parseRulesConfig(text);
    problems.push(...parsedConfig.problems);
    return parsedConfig.config;
  } catch (error) {
    if (error instanceof HubError) return reportProblem(RULES_CONFIG_FILE, error.message);
    throw error;
  }
}

/** @param visitedFolders the real paths of folders that were already listed, so that links can't cause a loop */
function listRuleFolder(root: string, folder: string, visitedFolders: Set<string>): RuleFolderFile[] {
  const files: RuleFolderFile[] = [];
  const pendingSubfolders = [''];
  let entryCount = 0;
  for (let subfolder = pendingSubfolders.pop(); subfolder !== undefined; subfolder = pendingSubfolders.pop()) {
    const relativePath = path.posix.join(folder, subfolder);
    const realPath = resolveInsideRepository(root, relativePath);
    if (visitedFolders.has(realPath)) continue;
    visitedFolders.add(realPath);

    for (const entry of withFileErrors('read', relativePath, () => fs.readdirSync(realPath, { withFileTypes: true }))) {
      if (++entryCount > MAX_RULE_FOLDER_ENTRIES) {
        throw new HubError('too_large', `${folder} contains more than ${MAX_RULE_FOLDER_ENTRIES} files and folders.`);
      }
      if (entry.name.startsWith('.') || entry.name === 'node_modules') continue;

      const pathInFolder = path.posix.join(subfolder, entry.name);
      const file = path.posix.join(folder, pathInFolder);
      const isLinkedFolder = entry.isSymbolicLink() && isReachableDirectory(path.join(realPath, entry.name));
      if (entry.isDirectory() || isLinkedFolder) pendingSubfolders.push(pathInFolder);
      else files.push({ file, pathInFolder, read: () => readRuleBytes(root, file) });
    }
  }

  return files.sort((a, b) => (a.file < b.file ? -1 : 1));
}

function listRuleFiles(root: string, config: RulesConfig, problems: RuleProblem[]): RuleFolderFile[] {
  const visitedFolders = new Set<string>();
  const folders = config.folders.map(({ path: folder, line }) => ({ folder, file: RULES_CONFIG_FILE, line }));
  if (isPresent(root, RULES_DIR)) folders.unshift({ folder: RULES_DIR, file: RULES_DIR, line: 1 });

  const files: RuleFolderFile[] = [];
  for (const { folder, file, line } of folders) {
    try {
      files.push(...listRuleFolder(root, folder, visitedFolders));
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      problems.push({ file, line, severity: 'error', message: error.message });
    }
  }
  return files;
}

export function loadLocalRules(root: string) {
  const problems: RuleProblem[] = [];
  const config = loadRulesConfig(root, problems);
  const files = listRuleFiles(root, config, problems);
  const { rules, skippedFiles, problems: fileProblems } = parseRuleFolders(files);
  return { config, files, rules, skippedFiles, problems: [...problems, ...fileProblems] };
}
