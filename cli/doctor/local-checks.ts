/** The checks of this machine and of the project's files, connected or not. They change nothing. */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { projectName } from '../../core/client/state/connection-file';
import { findHubFolder } from '../../core/client/state/hub-folder';
import { KEY_BYTES, keyFile } from '../../core/client/state/signed-file';
import { Outbox } from '../../core/client/publish/outbox';
import { ownChanges } from '../../core/client/changes/local-changes';
import { readContextFile } from '../../core/client/project/context-file';
import { trackedFile } from '../../core/client/project/git';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { lineNumberAt } from '../../core/markdown/blocks';
import { diagnose } from '../../core/markdown/diagnose';
import { ENTRY_TYPES } from '../../core/entry/entry';
import { typeFacts } from '../../core/entry/entry-types';
import { ctxHome, isMarkedReadOnly, isOpenToOthers } from '../../core/machine/files/platform';
import type { ProgramIo } from '../../core/base/program-io';
import { commandOnPath, mayWrite } from '../agent-setup/path-check';
import { plural, shown } from '../common/output';
import { failed, type Finding, ok, skipped, warning } from './check-result';

/** With less space than this, a hub or an outbox will soon be full. */
const LITTLE_SPACE_BYTES = 100 * 1024 * 1024;
const NO_SPACE_BYTES = 1024 * 1024;
const MIN_NODE = [20, 18] as const;

export function checkVersion(version: string): Finding {
  const { node } = process.versions;
  const [major = 0, minor = 0] = node.split('.').map(Number);
  const what = `ctx ${shown(version)} on Node ${node}`;
  if (major > MIN_NODE[0] || (major === MIN_NODE[0] && minor >= MIN_NODE[1])) return ok(what);
  return failed(`${what} is too old`, `Install Node ${MIN_NODE.join('.')} or newer.`, 'config');
}

export async function checkUserFolder({ env }: ProgramIo): Promise<Finding> {
  const home = ctxHome(env);
  const name = shown(home);
  const stats = await fsp.stat(home).catch(() => undefined);
  if (stats === undefined) {
    if (mayWrite(path.dirname(home))) return ok(`${name} will be created when it is needed`);
    const next = 'Create it, or name another folder with CTX_HOME.';
    return failed(`${name} does not exist and cannot be created`, next, 'cannot_create');
  }
  if (!stats.isDirectory()) return failed(`${name} is not a folder`, 'Move it away.', 'cannot_create');
  if (!mayWrite(home))
    return failed(
      `${name} cannot be written by this user`,
      `Check its owner and mode: ls -ld ${name}`,
      'cannot_create',
    );
  // Root may write anywhere, so the mode counts as well.
  if (!isOpenToOthers(stats.mode)) return ok(`only this user can open ${name}`);
  return warning(`${name} is open to other users of this machine`, `Restrict access: chmod 700 ${name}`);
}

export async function checkKeyFile({ env }: ProgramIo): Promise<Finding> {
  const name = shown(keyFile(env));
  const stats = await fsp.lstat(keyFile(env)).catch(() => undefined);
  if (stats === undefined) return ok('none yet; the first registration creates it');
  if (!stats.isFile() || stats.size !== KEY_BYTES)
    return failed(`${name} is not a key of ${KEY_BYTES} bytes`, 'Register again: ctx connection register.', 'config');
  if (!isOpenToOthers(stats.mode)) return ok(name);
  return failed(`${name} can be read by other users of this machine`, `Restrict access: chmod 600 ${name}`, 'config');
}

/** In the nearest existing folder. */
async function spaceAt(dir: string): Promise<{ readonly place: string; readonly bytes: number }> {
  let place = path.resolve(dir);
  while (!fs.existsSync(place) && path.dirname(place) !== place) place = path.dirname(place);
  const stats = await fsp.statfs(place).catch(() => undefined);
  return { place, bytes: stats === undefined ? Infinity : stats.bavail * stats.bsize };
}

export async function checkDisk({ env, cwd }: ProgramIo): Promise<Finding> {
  const [here, home] = [await spaceAt(cwd), await spaceAt(ctxHome(env))];
  const { place, bytes } = home.bytes < here.bytes ? home : here;
  if (bytes === Infinity) return skipped('the free space is not known');
  const what = `${Math.floor(bytes / 1024 / 1024)} MiB free at ${shown(place)}`;
  if (bytes < NO_SPACE_BYTES) return failed(what, 'Free some space.', 'disk_full');
  return bytes < LITTLE_SPACE_BYTES ? warning(what, 'Free some space soon.') : ok(what);
}

/** If another program is named `ctx`, the user can run `ctx-hub`. */
export function checkCommand({ env }: ProgramIo): Finding {
  const command = commandOnPath(env);
  if (command === undefined) return skipped('no ctx on PATH');
  if (command.isOurs) return ok(shown(command.file));
  const next = 'Type "ctx-hub" instead of "ctx", or put the folder of this ctx first.';
  return warning(`"ctx" runs another program, which comes first on PATH: ${shown(command.file)}`, next);
}

async function writeProblem(file: string): Promise<Finding | undefined> {
  const name = shown(file);
  const fail = (why: string, next: string): Finding => failed(`${name} ${why}`, next, 'cannot_create');
  const stats = await fsp.lstat(file).catch(() => undefined);
  if (stats === undefined) return undefined;
  if (stats.isSymbolicLink()) return fail('is a symbolic link', 'Replace it with the real file.');
  if (isMarkedReadOnly(stats.mode)) return fail('is marked read-only', `Make it writable: chmod u+w ${name}`);
  return mayWrite(file) ? undefined : fail('cannot be written by this user', 'Check its owner and mode.');
}

const MAX_PROBLEMS = 10;

export async function checkContextFiles(paths: ProjectPaths): Promise<Finding> {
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
      problems.push(`\n${shown(`${typeFacts(type).file}:${lineNumberAt(read.text, span.start)}: ${message}`)}`);
  }
  const what = plural(entries, 'entry', 'entries');
  if (problems.length === 0) return ok(what);
  return warning(
    `${what}, ${plural(problems.length, 'problem')}:${problems.slice(0, MAX_PROBLEMS).join('')}`,
    problems.length > MAX_PROBLEMS
      ? 'Correct these, and run this again. The editor underlines them all.'
      : 'Correct them in these lines.',
  );
}

export async function checkGit(paths: ProjectPaths): Promise<Finding> {
  const tracked = await trackedFile(paths);
  if (tracked === undefined) return ok('tracks nothing in .context/hub');
  const next = 'Run: git rm -r --cached .context/hub, and commit that.';
  return failed(`tracks ${shown(tracked)}, so ctx writes nothing there`, next, 'config');
}

export async function checkOutbox(paths: ProjectPaths, { env }: ProgramIo): Promise<Finding> {
  const folder = findHubFolder(paths, env);
  if (folder === undefined) return ok('empty');
  const outbox = new Outbox(folder);
  const waiting = await outbox.count();
  const rejected = await outbox.rejected();
  const [first] = rejected;
  if (first !== undefined) {
    const { entry, error } = first;
    const what = `${plural(rejected.length, 'entry was', 'entries were')} refused by the hub; ${entry.id}: ${shown(error.message)}`;
    return warning(what, `Correct it, then run: ctx connection publish --id ${entry.id}`);
  }
  const foreign = (await outbox.foreign()).length;
  if (foreign > 0) {
    const what = `${shown(folder.outbox.file)} contains ${plural(foreign, 'line')} that ctx did not write here for you`;
    return warning(what, 'ctx does not send them, and moves them away when you share the next entry.');
  }
  if (waiting > 0)
    return warning(
      `${plural(waiting, 'entry waits', 'entries wait')} to be shared`,
      'Send them: ctx connection publish',
    );
  const project = await projectName(paths, env, () => undefined);
  const { length: unshared } = (await ownChanges(folder, project, new Date())).unshared;
  return ok(unshared === 0 ? 'empty' : `empty; ${plural(unshared, 'entry was', 'entries were')} never shared`);
}
