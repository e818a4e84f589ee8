/**
 * Sets up the merge driver. `.gitattributes` selects the driver, and the repository's local config has the command
 * for this machine. Without ctx, Git uses its normal text merge.
 */

import fs from 'node:fs';
import path from 'node:path';
import { quoteForPosixShell } from '../../base/shell-quote';
import { getErrno } from '../../machine/files/file-errors';
import { rejectsNodeOptions } from '../../machine/files/platform';
import { saveMergeDriver } from '../../machine/git/merge-driver';
import { findGit } from '../../machine/git/process';
import { findGitCommonDir, findRepositoryRoot } from '../../machine/git/repository';
import type { ProjectPaths } from './project-directory';

export const MERGE_ATTRIBUTES = `# git merges these files entry by entry if ctx is installed. "ctx init" in a clone sets that up.
/*.md merge=ctx
/imported.jsonl merge=union
`;

/**
 * The exit code for a conflict that needs manual resolution. Exit code 1 can't be used, because Node exits with 1 when
 * the script is missing.
 */
export const CONFLICT_EXIT_CODE = 3;

/**
 * Builds the merge driver's command. An update can remove any one installation, so the command tries this program, the
 * extension's launcher and the PATH. It looks for `ctx-hub`, because an unrelated `ctx` could report a merge that it
 * didn't do. If ctx has been uninstalled, the command falls back to `git merge-file`, so that no text is lost.
 */
function buildDriverCommand(script: string): string {
  const launcher = '"${CTX_HOME:-${USERPROFILE:-$HOME}/.ctx}/bin/ctx"';
  // Git expands `%` in the command.
  const quote = (file: string): string => quoteForPosixShell(file).replaceAll('%', '%%');
  const node = quote(process.execPath);
  const ctx = quote(script);
  const attempts = [
    [
      `test -x ${node} && test -f ${ctx}`,
      `${rejectsNodeOptions() ? 'env -u NODE_OPTIONS ' : ''}ELECTRON_RUN_AS_NODE=1 ${node} ${ctx}`,
    ],
    // A relative CTX_HOME would name a program in the repository.
    [`(cd / && test -x ${launcher})`, launcher],
    ['command -v ctx-hub >/dev/null', 'ctx-hub'],
  ].map(
    ([condition, program]) =>
      `${condition} && { ${program} merge-file %A %O %B %P %L; case $? in 0) exit 0;; ${CONFLICT_EXIT_CODE}) exit 1;; esac; }`,
  );
  const notice = `echo 'ctx did not run, so Git merges line by line. To repair the merge driver, run: ctx init' >&2`;
  return [...attempts, notice, 'git merge-file --marker-size=%L %A %O %B'].join('; ');
}

/**
 * Captures the value of `driver = …` in the section `[merge "ctx"]` of Git's configuration file. Asking Git instead
 * would slow down every ctx command.
 */
const DRIVER_SETTING = /^\[merge "ctx"\].*\r?\n(?:(?![ \t]*\[).*\r?\n)*?[ \t]*driver[ \t]*=(.*)/m;
/** Matches a command that any version of ctx has saved, and the paths in it. */
const CTX_DRIVER_COMMAND =
  /^ "(?:test -x .*?)?ELECTRON_RUN_AS_NODE=1 '(.+?)' '(.+?)' merge-file %A.*; git merge-file (?:--marker-size=%L )?%A %O %B"$/;

/** Undoes the escaping of a saved path: that of Git's configuration file, then the shell's, then Git's `%%`. */
const unquoteSavedPath = (text: string): string =>
  text.replaceAll(/\\(.)/g, '$1').replaceAll(`'\\''`, "'").replaceAll('%%', '%');

/** Whether ctx saved this command, and it no longer works or won't survive an update. A user's own command stays. */
function needsRepair(command: string): boolean {
  const savedPaths = CTX_DRIVER_COMMAND.exec(command)?.slice(1).map(unquoteSavedPath);
  if (savedPaths === undefined) return false;
  // Without this part, a saved command tries only one installation, or ignores the length of markers.
  return !command.includes('ctx-hub merge-file %A %O %B %P %L') || savedPaths.some((file) => !fs.existsSync(file));
}

/** Saves the driver's command. Never throws, because the only cost of a missing driver is more merge conflicts. */
function configureDriver(folder: string, mode: 'install' | 'repair'): void {
  try {
    const repository = findRepositoryRoot(folder);
    if (repository === undefined) return;
    const config = fs.readFileSync(path.join(findGitCommonDir(repository), 'config'), 'utf8');
    const command = DRIVER_SETTING.exec(config)?.[1];
    const needsSaving = command === undefined ? mode === 'install' : needsRepair(command);
    if (!needsSaving) return;

    const gitProgram = findGit();
    const script = path.join(__dirname, 'ctx.js');
    if (gitProgram === undefined || !fs.existsSync(script)) return;
    saveMergeDriver(gitProgram, repository, buildDriverCommand(script));
  } catch {
    // Saving can fail if, for example, the repository is read-only for this user.
  }
}

/** Installs the merge driver. Never throws. */
export function installMergeDriver({ root, contextDir }: ProjectPaths): void {
  try {
    // Write `.gitattributes` even if there is no repository yet, so that the first commit includes the file.
    fs.writeFileSync(path.join(contextDir, '.gitattributes'), MERGE_ATTRIBUTES, { flag: 'wx' });
  } catch (error) {
    if (getErrno(error) !== 'EEXIST') return;
  }
  configureDriver(root, 'install');
}

/** Updates a merge driver that an earlier or removed installation of ctx has set up. Never throws. */
export const repairMergeDriver = (folder: string): void => configureDriver(folder, 'repair');
