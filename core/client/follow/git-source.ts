/**
 * Fetches the rules that are committed in a Git repository, for a project that follows it as a source of rules.
 * `hub-source.ts` does the same for a project on the hub. `update-sources.ts` compares the result with the pinned
 * rules.
 */

import fs from 'node:fs';
import path from 'node:path';
import { requireText } from '../../base/decode';
import { HubError } from '../../base/errors';
import { shellQuote } from '../../base/shell-quote';
import { pluralize } from '../../base/units';
import { isShallowClone } from '../../machine/git/process';
import { PLAIN_LOG } from '../../machine/git/query';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { MAX_RULE_FOLDER_ENTRIES, MAX_RULES } from '../../rules/base/limits';
import {
  createSourceSizeError,
  type FetchedSource,
  type RuleRemoval,
  type SourceSettings,
} from '../../rules/following/source-update';
import { parseRulesConfig } from '../../rules/formats/config';
import { getFollowedFile } from '../../rules/formats/followed-file';
import { describeMisreadRule, RULES_CONFIG_FILE, RULES_DIR } from '../../rules/formats/model';
import { getRuleNameFromPath } from '../../rules/formats/rule-file';
import { parseRuleFolders } from '../../rules/formats/rule-folder';
import type { FetchContext } from './hub-source';
import { type SourceRepository, withSourceRepository } from './source-repository';

/** The folders to suggest when a repository has no rules in `.context/rules`. */
const COMMON_FOLDERS = ['.cursor/rules', '.claude/rules', '.github/instructions', 'rules', 'standards'];
const MAX_AUTHOR_COMMITS = 200;

/**
 * Reads files from the commit. Follows symbolic links only within the commit.
 * @returns each file's content, or undefined if its path doesn't resolve to a file
 */
async function readFiles({ commit, run }: SourceRepository, files: readonly string[]): Promise<(Buffer | undefined)[]> {
  const prefix = (await run(['rev-parse', '--show-prefix'])).toString().replace(/\n$/, '');
  const objectNames = files.map((file) => `${commit}:${prefix}${file}\n`);
  const output = await run(['cat-file', '--batch', '--follow-symlinks'], objectNames.join(''));
  let offset = 0;
  return files.map(() => {
    const start = output.indexOf('\n', offset) + 1;
    // Each object has a header line, such as "<id> blob 120", and then its content and a newline.
    const [, type, size] = /^(?:[0-9a-f]+ )?([a-z]+) (\d+)\n$/.exec(output.toString('utf8', offset, start)) ?? [];
    offset = size === undefined ? start : start + Number(size) + 1;
    return type === 'blob' ? output.subarray(start, offset - 1) : undefined;
  });
}

/**
 * Lists a folder's files. `links` lists the symbolic links and submodules, whose contents aren't included. If the
 * folder itself is a link or submodule, `links` contains the folder.
 */
async function listFolder({ commit, run }: SourceRepository, folder: string) {
  // Each line looks like "100644 blob <id>\t<path>". A regular file's mode starts with 100.
  const treeLines = (await run(['ls-tree', '-r', '-z', commit, '--', folder])).toString().split('\0').slice(0, -1);
  const toPath = (line: string): string => line.slice(line.indexOf('\t') + 1);
  return {
    files: treeLines.map(toPath).filter((file) => file !== folder),
    isFile: treeLines.some((line) => line.startsWith('100') && toPath(line) === folder),
    blobs: new Map(treeLines.map((line) => [toPath(line), / blob (\w+)\t/.exec(line)?.[1]])),
    links: treeLines.filter((line) => !line.startsWith('100')).map(toPath),
  };
}

/**
 * Lists the source's own rule folders. Following isn't transitive, so any rules that the source itself follows are
 * excluded.
 */
async function listRuleFolders(repository: SourceRepository): Promise<string[]> {
  const [bytes] = await readFiles(repository, [RULES_CONFIG_FILE]);
  if (bytes === undefined) return [RULES_DIR];
  const { config, problems } = parseRulesConfig(requireText(bytes, `Its ${RULES_CONFIG_FILE}`));
  const [problem] = problems;
  if (problem === undefined) return [RULES_DIR, ...config.folders.map((folder) => folder.path)];
  throw new HubError('bad_data', `Its ${problem.file} is invalid at line ${problem.line}: ${problem.message}`);
}

/** Matches a path with a dot file, a dot folder, `node_modules` or a control character in it. */
const SKIPPED_PATH = /(?:^|\/)(?:\.|node_modules\/)|\p{Cc}/u;

/** Selects the rule files and names their rules, using the same naming conventions as for local rule files. */
function selectRuleFiles(folders: readonly string[], files: Iterable<string>) {
  const ruleFiles: { file: string; pathInFolder: string; name: string }[] = [];
  for (const file of files) {
    const folder = folders.find((candidate) => candidate === '.' || file.startsWith(`${candidate}/`));
    if (folder === undefined) continue;

    const pathInFolder = path.posix.relative(`/${folder}`, `/${file}`);
    const name = getRuleNameFromPath(pathInFolder);
    if (name !== undefined && !SKIPPED_PATH.test(pathInFolder)) ruleFiles.push({ file, pathInFolder, name });
  }
  return ruleFiles;
}

/**
 * Finds out who last changed or deleted each rule. Ignores the oldest fetched commit, because a shallow fetch makes
 * that commit look as if it added every file.
 */
async function readAuthors(
  { commit, run }: SourceRepository,
  folders: readonly string[],
): Promise<Map<string, string>> {
  const isShallow = await isShallowClone(run);
  const formatOptions = ['-z', '--format=%x00%x00%P %an', '--name-only', '--no-renames', '--relative'];
  const log = await run([
    ...PLAIN_LOG,
    `--max-count=${MAX_AUTHOR_COMMITS}`,
    ...formatOptions,
    commit,
    '--',
    ...folders,
  ]);

  const authorsByRule = new Map<string, string>();
  // The format starts each commit with two zero bytes, and a single one separates its files.
  for (const commitText of log.toString().split(/\0{2,}/)) {
    const [header = '', ...files] = commitText.split(/\0\n?/);
    // The header is "<parents> <author>", so it starts with a space if the commit has no parents.
    if (isShallow && header.startsWith(' ')) continue;
    const author = toSingleLine(header.replace(/^(?:[0-9a-f]{40,} )+/, ''), 60);
    for (const { name } of selectRuleFiles(folders, files)) {
      if (!authorsByRule.has(name)) authorsByRule.set(name, author);
    }
  }
  return authorsByRule;
}

/**
 * Throws an error for a source with no rules. An empty result is never accepted, because a moved folder looks the same
 * as a folder whose rules were all deleted.
 */
async function failWithoutRules(
  repository: SourceRepository,
  folders: readonly string[],
  isFollowed: boolean,
): Promise<never> {
  const suggestedFolders: string[] = [];
  for (const folder of [RULES_DIR, ...COMMON_FOLDERS].filter((candidate) => !folders.includes(candidate))) {
    if ((await listFolder(repository, folder)).files.some((file) => getRuleNameFromPath(file)))
      suggestedFolders.push(folder);
  }
  const advice =
    suggestedFolders[0] === undefined
      ? `Commit them there, or select another folder with --folder.${isFollowed ? ' You can also unfollow the source.' : ''}`
      : `To follow the rules in ${suggestedFolders.join(' or ')}, use "ctx rules follow" with --folder ${shellQuote(suggestedFolders[0])}.`;
  throw new HubError('bad_data', `It has no committed rules in ${toSingleLine(folders.join(', '))}.`, { advice });
}

function createNotFolderError(file: string): HubError {
  const name = getRuleNameFromPath(path.posix.basename(file));
  const suggestedFlags = toSingleLine(`--folder ${shellQuote(path.posix.dirname(file))} --only ${name ?? ''}`);
  const advice =
    name === undefined ? 'Select a folder of Markdown files.' : `To follow only that file, use ${suggestedFlags}.`;
  return new HubError('bad_data', `${toSingleLine(file)} is a file, not a folder.`, { advice });
}

/**
 * Leaves out each `SKILL.md` and the files that belong to it. A skill has no globs, so it would become a rule for every
 * change. A project that already follows nothing but skills keeps them, or else its updates would start to fail.
 */
function omitSkills<File extends { readonly file: string }>(
  files: readonly File[],
  isFollowed: boolean,
  notices: string[],
): readonly File[] {
  const skillFiles = files.filter(({ file }) => path.posix.basename(file) === 'SKILL.md');
  const skillFolders = new Set(skillFiles.map(({ file }) => path.posix.dirname(file)));
  if (skillFolders.size === 0) return files;

  const isInSkill = (file: string): boolean =>
    file !== '.' && (skillFolders.has(path.posix.dirname(file)) || isInSkill(path.posix.dirname(file)));
  const ruleFiles = files.filter(({ file }) => !isInSkill(file));

  const explanation = "Skills aren't rules: an agent loads a skill for one task, but a rule applies to every change.";
  const skillCount = pluralize(skillFolders.size, 'skill');
  if (ruleFiles.length === 0 && !isFollowed) {
    const advice = `${explanation} Install skills with your agent, or select a folder of rules with --folder.`;
    throw new HubError('bad_data', `It has ${skillCount} there, and no rules.`, { advice });
  }
  notices.push(ruleFiles.length > 0 ? `Skipped ${skillCount}. ${explanation}` : `${explanation} Unfollow this source.`);
  return ruleFiles.length > 0 ? ruleFiles : files;
}

/**
 * Lists all files in the rule folders.
 * @param notices receives a message for each link that is skipped
 * @returns each file's blob ID, which is undefined for a submodule
 */
async function listFolderFiles(
  repository: SourceRepository,
  folders: readonly string[],
  isFollowed: boolean,
  notices: string[],
): Promise<ReadonlyMap<string, string | undefined>> {
  const blobIdsByFile = new Map<string, string | undefined>();
  for (const folder of folders) {
    const { files, isFile, blobs, links } = await listFolder(repository, folder);
    if (isFile) throw createNotFolderError(folder);
    if (files.length > MAX_RULE_FOLDER_ENTRIES) {
      throw new HubError('too_large', `${toSingleLine(folder)} has more than ${MAX_RULE_FOLDER_ENTRIES} files.`);
    }
    // The folder was probably moved or replaced by a link, so don't treat its rules as deleted. Only `.context/rules`
    // is allowed to be missing.
    if (files.length === 0 && (folder !== RULES_DIR || links.length > 0)) {
      return failWithoutRules(repository, [folder], isFollowed);
    }
    for (const file of files) blobIdsByFile.set(file, blobs.get(file));
    for (const link of links.filter((file) => getRuleNameFromPath(file) === undefined)) {
      notices.push(`Skipped ${toSingleLine(link)}: linked folders and submodules can't be followed.`);
    }
  }
  return blobIdsByFile;
}

/** @param isFollowed whether the project has already pinned this source, as opposed to starting to follow it */
async function readRules(
  repository: SourceRepository,
  source: SourceSettings,
  isFollowed: boolean,
): Promise<FetchedSource> {
  const folders = source.folder === undefined ? await listRuleFolders(repository) : [source.folder];
  const notices: string[] = [];
  const blobIdsByFile = await listFolderFiles(repository, folders, isFollowed, notices);

  const markdownFiles = selectRuleFiles(folders, blobIdsByFile.keys());
  const allRuleFiles = omitSkills(markdownFiles, isFollowed, notices);
  if (allRuleFiles.length === 0) return failWithoutRules(repository, folders, isFollowed);
  const selectedFiles = allRuleFiles.filter(({ name }) => source.only.length === 0 || source.only.includes(name));
  if (selectedFiles.length > MAX_RULES) {
    throw new HubError('too_large', `It has more than ${MAX_RULES} rule files. Select some with --folder or --only.`);
  }

  const selectedPaths = selectedFiles.map(({ file }) => file);
  await repository.download(selectedPaths.map((file) => blobIdsByFile.get(file)).filter((id) => id !== undefined));
  const contents = await readFiles(repository, selectedPaths);
  const readContent = (index: number): Buffer => {
    const bytes = contents[index];
    if (bytes === undefined) throw new HubError('bad_data', "The link doesn't lead to a file in the repository.");
    return bytes;
  };

  // Rules keep their original scope, except that a folder selected with --folder is treated as a standalone rule set.
  const hasFolderScope = source.folder === undefined;
  const files = selectedFiles.map((ruleFile, index) => ({
    ...ruleFile,
    hasFolderScope,
    read: () => readContent(index),
  }));
  const parsedFolders = parseRuleFolders(files, source.name);

  // The parser stops at its size limit, and any files left unparsed must not be taken for deleted.
  const parsedFiles = new Set(
    [...parsedFolders.rules, ...parsedFolders.skippedFiles, ...parsedFolders.problems].map(({ file }) => file),
  );
  if (selectedFiles.some(({ file }) => !parsedFiles.has(file))) throw createSourceSizeError();

  const errorsByName = new Map<string, string>();
  for (const problem of parsedFolders.problems) {
    const { file, line, severity, message } = problem;
    const name = selectedFiles.find((ruleFile) => ruleFile.file === file)?.name ?? '';
    notices.push(...describeMisreadRule(name, [problem]));
    if (severity === 'error') errorsByName.set(name, `${toSingleLine(file)}:${line}: ${message}`);
  }

  const authorsByRule = await readAuthors(repository, folders);
  const deletedRules = [...authorsByRule].filter(([name]) => !allRuleFiles.some((ruleFile) => ruleFile.name === name));
  return {
    version: repository.commit,
    reviewed: true,
    rules: parsedFolders.rules
      .filter(({ name }) => !errorsByName.has(name))
      .map((rule) => ({ rule, entryId: undefined, author: authorsByRule.get(rule.name) })),
    errorsByName,
    removals: new Map(
      deletedRules.map(([name, author]): [string, RuleRemoval] => [name, { reason: 'deleted', author }]),
    ),
    notices,
  };
}

export function fetchGitSource(address: string, source: SourceSettings, context: FetchContext): Promise<FetchedSource> {
  const isFollowed = fs.existsSync(path.join(context.paths.root, getFollowedFile(source.name)));
  return withSourceRepository(address, source.ref, context, (repository) => readRules(repository, source, isFollowed));
}
