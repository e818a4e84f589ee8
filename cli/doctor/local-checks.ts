/** The `ctx doctor` checks that cover this machine and the project's files. They are read-only and don't need a hub. */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { getLineNumberAt } from '../../core/base/blocks';
import type { ProgramIo } from '../../core/base/program-io';
import { shellQuote } from '../../core/base/shell-quote';
import { readVersionNames, viewOutbox } from '../../core/client/outbox/outbox-view';
import { listContextFiles, readContextFiles } from '../../core/client/project/context-file';
import { describeDuplicateId, findDuplicateIds } from '../../core/client/project/duplicate-ids';
import { describeUnreadEntryFiles, suggestOneFilePerEntry } from '../../core/client/project/entry-files';
import { findTrackedFile } from '../../core/client/project/hub-directory';
import { findIgnoredFiles } from '../../core/client/project/ignored-files';
import { readLocalEntries } from '../../core/client/project/local-entries';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { loadProjectRules } from '../../core/client/rules/load-rules';
import { readProjectEntryStates } from '../../core/client/share-states/project-states';
import { isMirrored, readProjectName } from '../../core/client/state/connection-file';
import { findHubFolder } from '../../core/client/state/hub-folder';
import { KEY_BYTES, userKeyPath } from '../../core/client/state/signed-file';
import { formatStaleSource } from '../../core/integrations/import/stale-source';
import { ABSOLUTE_HOME_ADVICE, describeRelativeHome } from '../../core/machine/files/home-warning';
import { ctxHome, isMarkedReadOnly, isOpenToOthers } from '../../core/machine/files/platform';
import { rememberAnswers } from '../../core/machine/git/answers';
import { findBranchProblem } from '../../core/machine/git/branch-problems';
import { diagnose } from '../../core/model/context-files/diagnose';
import { ENTRY_TYPES } from '../../core/model/entry/entry';
import { RULES_CONFIG_FILE } from '../../core/rules/formats/model';
import { findCtxOnPath, canWrite } from '../agent-setup/path-check';
import { pluralize, sanitizeLine } from '../common/output';
import { findStaleSources, omitRecords } from '../import/stale-imports';
import { describeUnimportedThemes } from '../import/unimported-themes';
import { failedResult, type CheckResult, okResult, skippedResult, warningResult } from './check-result';

/** The threshold for the low disk space warning. Below it, a hub or outbox could soon run out of space. */
const LOW_SPACE_BYTES = 100 * 1024 * 1024;
const MIN_SPACE_BYTES = 1024 * 1024;

export const checkVersion = (version: string): CheckResult =>
  okResult(`ctx ${sanitizeLine(version)} on Node ${process.versions.node}`);

export async function checkUserFolder({ env }: ProgramIo): Promise<CheckResult> {
  const relativeHomeWarning = describeRelativeHome(env);
  if (relativeHomeWarning !== undefined) return warningResult(relativeHomeWarning, ABSOLUTE_HOME_ADVICE);

  const home = ctxHome(env);
  const displayPath = sanitizeLine(home);
  const stats = await fsp.stat(home).catch(() => undefined);
  if (stats === undefined) {
    if (canWrite(path.dirname(home))) return okResult(`${displayPath} will be created when needed`);
    const advice = 'Create it, or set CTX_HOME to a different folder.';
    return failedResult(`${displayPath} does not exist and cannot be created`, advice, 'cannot_create');
  }

  if (!stats.isDirectory())
    return failedResult(`${displayPath} is not a folder`, 'Move or rename it.', 'cannot_create');
  if (!canWrite(home))
    return failedResult(
      `${displayPath} is not writable by this user`,
      `Check its owner and mode: ls -ld ${shellQuote(displayPath)}`,
      'cannot_create',
    );

  // Check the file mode separately. Write access proves nothing about the mode, because root can write anywhere.
  if (!isOpenToOthers(stats.mode)) return okResult(`only this user can access ${displayPath}`);
  return warningResult(
    `${displayPath} is accessible to other users on this machine`,
    `Restrict access: chmod 700 ${shellQuote(displayPath)}`,
  );
}

export async function checkKeyFile({ env }: ProgramIo): Promise<CheckResult> {
  const displayPath = sanitizeLine(userKeyPath(env));
  const stats = await fsp.lstat(userKeyPath(env)).catch(() => undefined);
  if (stats === undefined) return okResult('not created yet (created on first registration)');

  if (!stats.isFile() || stats.size !== KEY_BYTES)
    return failedResult(
      `${displayPath} is not a valid ${KEY_BYTES}-byte key`,
      'Register again: ctx connection register.',
      'config',
    );

  if (!isOpenToOthers(stats.mode)) return okResult(displayPath);
  return failedResult(
    `${displayPath} is readable by other users on this machine`,
    `Restrict access: chmod 600 ${shellQuote(displayPath)}`,
    'config',
  );
}

/** Returns the free space at `dir` or its nearest existing parent. */
async function measureFreeSpace(dir: string): Promise<{ readonly existingDir: string; readonly bytes: number }> {
  let existingDir = path.resolve(dir);
  while (!fs.existsSync(existingDir) && path.dirname(existingDir) !== existingDir)
    existingDir = path.dirname(existingDir);
  const stats = await fsp.statfs(existingDir).catch(() => undefined);
  return { existingDir, bytes: stats === undefined ? Infinity : stats.bavail * stats.bsize };
}

export async function checkDisk({ env, cwd }: ProgramIo): Promise<CheckResult> {
  const projectSpace = await measureFreeSpace(cwd);
  const homeSpace = await measureFreeSpace(ctxHome(env));
  const { existingDir, bytes } = homeSpace.bytes < projectSpace.bytes ? homeSpace : projectSpace;
  if (bytes === Infinity) return skippedResult('free space unknown');
  const message = `${Math.floor(bytes / 1024 / 1024)} MiB free at ${sanitizeLine(existingDir)}`;
  if (bytes < MIN_SPACE_BYTES) return failedResult(message, 'Free up disk space.', 'disk_full');
  return bytes < LOW_SPACE_BYTES ? warningResult(message, 'Free up disk space soon.') : okResult(message);
}

/** Checks whether a different program named `ctx` comes first on the PATH. */
export function checkCommand({ env }: ProgramIo): CheckResult {
  const command = findCtxOnPath(env);
  if (command === undefined) return skippedResult('no ctx on PATH');
  if (command.isOurs) return okResult(sanitizeLine(command.file));
  const advice =
    'Use "ctx-hub" instead of "ctx", or move the directory that contains this ctx to the front of your PATH.';
  return warningResult(`a different program named "ctx" comes first on PATH: ${sanitizeLine(command.file)}`, advice);
}

async function findWriteProblem(file: string): Promise<CheckResult | undefined> {
  const displayPath = sanitizeLine(file);
  const fail = (problem: string, advice: string): CheckResult =>
    failedResult(`${displayPath} ${problem}`, advice, 'cannot_create');
  const stats = await fsp.lstat(file).catch(() => undefined);
  if (stats === undefined) return undefined;
  if (stats.isSymbolicLink()) return fail('is a symbolic link', 'Replace it with the real file.');
  if (isMarkedReadOnly(stats.mode))
    return fail('is marked read-only', `Make it writable: chmod u+w ${shellQuote(displayPath)}`);
  return canWrite(file) ? undefined : fail('is not writable by this user', 'Check its owner and mode.');
}

const MAX_PROBLEMS = 10;

export async function checkContextFiles(paths: ProjectPaths): Promise<CheckResult> {
  const files = ENTRY_TYPES.flatMap((type) => listContextFiles(paths, type));
  for (const file of [paths.contextDir, paths.hubDir, ...files]) {
    const problem = await findWriteProblem(file);
    if (problem !== undefined) return problem;
  }

  let entryCount = 0;
  const problems: string[] = [];
  for (const type of ENTRY_TYPES) {
    for (const { file, text, outline, document } of await readContextFiles(paths, type)) {
      const name = path.relative(paths.contextDir, file);
      entryCount += document.entries.length;
      for (const { span, message } of diagnose(document, text, outline))
        problems.push(`\n${sanitizeLine(`${name}:${getLineNumberAt(text, span.start)}: ${message}`)}`);
    }
  }

  // `diagnose` has already reported the duplicates within one file. The project name doesn't affect which IDs are equal.
  const duplicateGroups = findDuplicateIds(await readLocalEntries(paths, '')).filter(
    (group) => new Set(group.map(({ file }) => file)).size > 1,
  );
  for (const message of [...duplicateGroups.map(describeDuplicateId), ...(await describeUnreadEntryFiles(paths))])
    problems.push(`\n${sanitizeLine(message)}`);

  const entryCountText = pluralize(entryCount, 'entry', 'entries');
  if (problems.length === 0) return okResult(entryCountText);
  return warningResult(
    `${entryCountText}, ${pluralize(problems.length, 'problem')}:${problems.slice(0, MAX_PROBLEMS).join('')}`,
    problems.length > MAX_PROBLEMS
      ? 'Fix these problems and run "ctx doctor" again to see the rest. The extension underlines all of them.'
      : 'Fix the lines listed above.',
  );
}

/** Lists the files of the project's own and followed rules, and their configuration. */
function listRuleFiles({ root, contextDir }: ProjectPaths): string[] {
  const files = [RULES_CONFIG_FILE, ...loadProjectRules(root).set.rules.map(({ file }) => file)];
  const absolutePaths = new Set(files.map((file) => path.join(root, file)));
  return [...absolutePaths].filter((file) => file.startsWith(contextDir + path.sep) && fs.existsSync(file));
}

export async function checkGit(paths: ProjectPaths): Promise<CheckResult> {
  const trackedFile = await findTrackedFile(paths);
  if (trackedFile === undefined) {
    const entryFiles = ENTRY_TYPES.flatMap((type) => listContextFiles(paths, type));
    const ignoreWarning = await findIgnoredFiles(paths, [...entryFiles, ...listRuleFiles(paths)]);
    if (ignoreWarning !== undefined) return warningResult(ignoreWarning.problem, ignoreWarning.advice);
    const askGit = rememberAnswers();
    const branchProblem = await findBranchProblem(paths.root, askGit);
    if (branchProblem !== undefined) return warningResult(branchProblem.problem, branchProblem.advice);
    return { ...okResult('no files in .context/hub are tracked'), next: await suggestOneFilePerEntry(paths, askGit) };
  }
  const advice = 'Run "git rm -r --cached .context/hub" and commit the change.';
  return failedResult(`${sanitizeLine(trackedFile)} is tracked, so ctx won't write to .context/hub`, advice, 'config');
}

export async function checkImports(paths: ProjectPaths, { env, signal }: ProgramIo): Promise<CheckResult> {
  const themeWarning = await describeUnimportedThemes(paths, signal);
  if (themeWarning !== undefined) return warningResult(themeWarning.problem, themeWarning.advice);
  const staleSources = omitRecords(await findStaleSources(paths, signal), await isMirrored(paths, env));
  if (staleSources.length === 0) return okResult('imported entries match their sources');
  const lines = staleSources.slice(0, MAX_PROBLEMS).map((source) => `\n${sanitizeLine(formatStaleSource(source))}`);
  const message = `${pluralize(staleSources.length, 'file has', 'files have')} changed since the last import:`;
  return warningResult(message + lines.join(''), 'Update the entries: ctx import --changed');
}

export async function checkOutbox(paths: ProjectPaths, { env }: ProgramIo): Promise<CheckResult> {
  const folder = findHubFolder(paths, env);
  if (folder === undefined) return okResult('empty');

  const outbox = viewOutbox(folder);
  const pendingCount = await outbox.count();
  const rejections = await outbox.listRejected();
  const [firstRejection] = rejections;
  if (firstRejection !== undefined) {
    const { entry, error } = firstRejection;
    const names = await readVersionNames(folder);
    const message = `${pluralize(rejections.length, 'entry was', 'entries were')} rejected by the hub; ${names.getName(entry)}: ${sanitizeLine(error.message)}`;
    return warningResult(message, `Fix the entry, then run: ctx share --id ${names.getEntryId(entry)}`);
  }

  const unverifiedCount = (await outbox.listUnverifiedLines()).length;
  if (unverifiedCount > 0) {
    const message = `${sanitizeLine(folder.outbox.file)} contains ${pluralize(unverifiedCount, 'line')} not signed for this user and folder`;
    return warningResult(
      message,
      "ctx won't send these lines and will set them aside the next time you share an entry.",
    );
  }

  if (pendingCount > 0)
    return warningResult(
      `${pluralize(pendingCount, 'entry is', 'entries are')} queued`,
      'Send queued entries: ctx sync',
    );

  const project = await readProjectName(paths, env, () => undefined);
  const { items, conflicts } = await readProjectEntryStates(folder, project);
  const [conflict] = conflicts;
  if (conflict !== undefined) return warningResult(sanitizeLine(conflict), 'See all unshared changes: ctx status');
  const unsharedCount = items.filter((item) => item.versions.length === 0 && item.isMirrored !== true).length;
  return okResult(
    unsharedCount === 0 ? 'empty' : `empty; ${pluralize(unsharedCount, 'entry was', 'entries were')} never shared`,
  );
}
