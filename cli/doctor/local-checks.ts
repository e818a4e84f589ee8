/** The checks of this machine and of the project's files, connected or not. They change nothing. */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { readProjectName } from '../../core/client/state/connection-file';
import { findHubFolder } from '../../core/client/state/hub-folder';
import { KEY_BYTES, userKeyPath } from '../../core/client/state/signed-file';
import { Outbox } from '../../core/client/publish/outbox';
import { findLocalChanges } from '../../core/client/changes/local-changes';
import { readContextFile } from '../../core/client/project/context-file';
import { findTrackedFile } from '../../core/client/project/git';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { lineNumberAt } from '../../core/markdown/blocks';
import { diagnose } from '../../core/markdown/diagnose';
import { ENTRY_TYPES } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { ctxHome, isMarkedReadOnly, isOpenToOthers } from '../../core/machine/files/platform';
import type { ProgramIo } from '../../core/base/program-io';
import { findCtxOnPath, canWrite } from '../agent-setup/path-check';
import { pluralize, sanitizeLine } from '../common/output';
import { failedResult, type CheckResult, okResult, skippedResult, warningResult } from './check-result';

/** With less space than this, a hub or an outbox will soon be full. */
const LITTLE_SPACE_BYTES = 100 * 1024 * 1024;
const NO_SPACE_BYTES = 1024 * 1024;
const MIN_NODE = [20, 18] as const;

export function checkVersion(version: string): CheckResult {
  const { node } = process.versions;
  const [major = 0, minor = 0] = node.split('.').map(Number);
  const what = `ctx ${sanitizeLine(version)} on Node ${node}`;
  if (major > MIN_NODE[0] || (major === MIN_NODE[0] && minor >= MIN_NODE[1])) return okResult(what);
  return failedResult(`${what} is too old`, `Install Node ${MIN_NODE.join('.')} or newer.`, 'config');
}

export async function checkUserFolder({ env }: ProgramIo): Promise<CheckResult> {
  const home = ctxHome(env);
  const name = sanitizeLine(home);
  const stats = await fsp.stat(home).catch(() => undefined);
  if (stats === undefined) {
    if (canWrite(path.dirname(home))) return okResult(`${name} will be created when it is needed`);
    const next = 'Create it, or name another folder with CTX_HOME.';
    return failedResult(`${name} does not exist and cannot be created`, next, 'cannot_create');
  }
  if (!stats.isDirectory()) return failedResult(`${name} is not a folder`, 'Move it away.', 'cannot_create');
  if (!canWrite(home))
    return failedResult(
      `${name} cannot be written by this user`,
      `Check its owner and mode: ls -ld ${name}`,
      'cannot_create',
    );
  // Root may write anywhere, so the mode counts as well.
  if (!isOpenToOthers(stats.mode)) return okResult(`only this user can open ${name}`);
  return warningResult(`${name} is open to other users of this machine`, `Restrict access: chmod 700 ${name}`);
}

export async function checkKeyFile({ env }: ProgramIo): Promise<CheckResult> {
  const name = sanitizeLine(userKeyPath(env));
  const stats = await fsp.lstat(userKeyPath(env)).catch(() => undefined);
  if (stats === undefined) return okResult('none yet; the first registration creates it');
  if (!stats.isFile() || stats.size !== KEY_BYTES)
    return failedResult(
      `${name} is not a key of ${KEY_BYTES} bytes`,
      'Register again: ctx connection register.',
      'config',
    );
  if (!isOpenToOthers(stats.mode)) return okResult(name);
  return failedResult(
    `${name} can be read by other users of this machine`,
    `Restrict access: chmod 600 ${name}`,
    'config',
  );
}

/** In the nearest existing folder. */
async function spaceAt(dir: string): Promise<{ readonly place: string; readonly bytes: number }> {
  let place = path.resolve(dir);
  while (!fs.existsSync(place) && path.dirname(place) !== place) place = path.dirname(place);
  const stats = await fsp.statfs(place).catch(() => undefined);
  return { place, bytes: stats === undefined ? Infinity : stats.bavail * stats.bsize };
}

export async function checkDisk({ env, cwd }: ProgramIo): Promise<CheckResult> {
  const [here, home] = [await spaceAt(cwd), await spaceAt(ctxHome(env))];
  const { place, bytes } = home.bytes < here.bytes ? home : here;
  if (bytes === Infinity) return skippedResult('the free space is not known');
  const what = `${Math.floor(bytes / 1024 / 1024)} MiB free at ${sanitizeLine(place)}`;
  if (bytes < NO_SPACE_BYTES) return failedResult(what, 'Free some space.', 'disk_full');
  return bytes < LITTLE_SPACE_BYTES ? warningResult(what, 'Free some space soon.') : okResult(what);
}

/** If another program is named `ctx`, the user can run `ctx-hub`. */
export function checkCommand({ env }: ProgramIo): CheckResult {
  const command = findCtxOnPath(env);
  if (command === undefined) return skippedResult('no ctx on PATH');
  if (command.isOurs) return okResult(sanitizeLine(command.file));
  const next = 'Type "ctx-hub" instead of "ctx", or put the folder of this ctx first.';
  return warningResult(`"ctx" runs another program, which comes first on PATH: ${sanitizeLine(command.file)}`, next);
}

async function writeProblem(file: string): Promise<CheckResult | undefined> {
  const name = sanitizeLine(file);
  const fail = (why: string, next: string): CheckResult => failedResult(`${name} ${why}`, next, 'cannot_create');
  const stats = await fsp.lstat(file).catch(() => undefined);
  if (stats === undefined) return undefined;
  if (stats.isSymbolicLink()) return fail('is a symbolic link', 'Replace it with the real file.');
  if (isMarkedReadOnly(stats.mode)) return fail('is marked read-only', `Make it writable: chmod u+w ${name}`);
  return canWrite(file) ? undefined : fail('cannot be written by this user', 'Check its owner and mode.');
}

const MAX_PROBLEMS = 10;

export async function checkContextFiles(paths: ProjectPaths): Promise<CheckResult> {
  for (const file of [paths.contextDir, paths.hubDir, ...Object.values(paths.files)]) {
    const problem = await writeProblem(file);
    if (problem !== undefined) return problem;
  }
  let entries = 0;
  const problems: string[] = [];
  for (const type of ENTRY_TYPES) {
    const read = await readContextFile(paths, type);
    if (read === undefined) continue;
    entries += read.document.entries.length;
    for (const { span, message } of diagnose(read.document, read.text, read.outline))
      problems.push(
        `\n${sanitizeLine(`${getTypeInfo(type).file}:${lineNumberAt(read.text, span.start)}: ${message}`)}`,
      );
  }
  const what = pluralize(entries, 'entry', 'entries');
  if (problems.length === 0) return okResult(what);
  return warningResult(
    `${what}, ${pluralize(problems.length, 'problem')}:${problems.slice(0, MAX_PROBLEMS).join('')}`,
    problems.length > MAX_PROBLEMS
      ? 'Correct these, and run this again. The editor underlines them all.'
      : 'Correct them in these lines.',
  );
}

export async function checkGit(paths: ProjectPaths): Promise<CheckResult> {
  const tracked = await findTrackedFile(paths);
  if (tracked === undefined) return okResult('tracks nothing in .context/hub');
  const next = 'Run: git rm -r --cached .context/hub, and commit that.';
  return failedResult(`tracks ${sanitizeLine(tracked)}, so ctx writes nothing there`, next, 'config');
}

export async function checkOutbox(paths: ProjectPaths, { env }: ProgramIo): Promise<CheckResult> {
  const folder = findHubFolder(paths, env);
  if (folder === undefined) return okResult('empty');
  const outbox = new Outbox(folder);
  const waiting = await outbox.count();
  const rejected = await outbox.rejected();
  const [first] = rejected;
  if (first !== undefined) {
    const { entry, error } = first;
    const what = `${pluralize(rejected.length, 'entry was', 'entries were')} refused by the hub; ${entry.id}: ${sanitizeLine(error.message)}`;
    return warningResult(what, `Correct it, then run: ctx connection publish --id ${entry.id}`);
  }
  const foreign = (await outbox.unverified()).length;
  if (foreign > 0) {
    const what = `${sanitizeLine(folder.outbox.file)} contains ${pluralize(foreign, 'line')} that ctx did not write here for you`;
    return warningResult(what, 'ctx does not send them, and moves them away when you share the next entry.');
  }
  if (waiting > 0)
    return warningResult(
      `${pluralize(waiting, 'entry waits', 'entries wait')} to be shared`,
      'Send them: ctx connection publish',
    );
  const project = await readProjectName(paths, env, () => undefined);
  const { length: unshared } = (await findLocalChanges(folder, project, new Date())).unshared;
  return okResult(unshared === 0 ? 'empty' : `empty; ${pluralize(unshared, 'entry was', 'entries were')} never shared`);
}
