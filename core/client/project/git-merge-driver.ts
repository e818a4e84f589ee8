/**
 * A Git merge driver that merges `.context` files entry by entry. `.gitattributes` selects the driver, and the
 * repository's local config holds the command for this machine. Without ctx, Git uses its normal text merge.
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { mergeContext, type MergeLines } from '../../markdown/merge';
import { ENTRY_TYPES } from '../../entry/entry';
import { getTypeInfo } from '../../entry/entry-types';
import { HubError } from '../../base/errors';
import { getErrno } from '../../machine/files/file-errors';
import { findGit, requireGit, runGitSync } from '../../git/process';
import { type ProjectPaths } from './project-directory';
import { findGitCommonDir, findRepositoryRoot } from '../../git/repository';
import { buildGitEnvironment } from '../../git/environment';

export const MERGE_ATTRIBUTES = `# git merges these files entry by entry if ctx is installed. "ctx init" in a clone sets that up.
/*.md merge=ctx
/imported.jsonl merge=union
`;

/**
 * The exit code for a conflict that needs manual resolution. Exit code 1 can't be used, because Node exits with 1 when
 * the script is missing.
 */
const CONFLICT_EXIT_CODE = 3;

const quoteForShell = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;

/**
 * Builds the merge driver's command. To avoid losing text, the command falls back to `git merge-file` if ctx has been
 * uninstalled.
 */
function buildDriverCommand(script: string): string {
  const ctxCommand = `ELECTRON_RUN_AS_NODE=1 ${quoteForShell(process.execPath)} ${quoteForShell(script)} merge-file %A %O %B %P`;
  return `${ctxCommand}; case $? in 0) exit 0;; ${CONFLICT_EXIT_CODE}) exit 1;; esac; git merge-file %A %O %B`;
}

/** Installs the merge driver. Never throws, because the only cost of a missing driver is more merge conflicts. */
export function installMergeDriver({ root, contextDir }: ProjectPaths): void {
  try {
    // Write `.gitattributes` even if there is no repository yet, so that the first commit includes the file.
    fs.writeFileSync(path.join(contextDir, '.gitattributes'), MERGE_ATTRIBUTES, { flag: 'wx' });
  } catch (error) {
    if (getErrno(error) !== 'EEXIST') return;
  }
  const repository = findRepositoryRoot(root);
  const gitProgram = findGit();
  const script = path.join(__dirname, 'ctx.js');
  if (repository === undefined || gitProgram === undefined || !fs.existsSync(script)) return;
  try {
    const config = fs.readFileSync(path.join(findGitCommonDir(repository), 'config'), 'utf8');
    const [, configuredNode = '', configuredScript = ''] = /'([^'\n]+)' '([^'\n]+)' merge-file %A/.exec(config) ?? [];
    if (fs.existsSync(configuredNode) && fs.existsSync(configuredScript)) return;
    const settings = { name: 'entries of .context, one by one', driver: buildDriverCommand(script) };
    const options = { cwd: repository, env: buildGitEnvironment(repository), stdio: 'pipe' } as const;
    for (const [name, value] of Object.entries(settings))
      runGitSync(gitProgram, ['config', '--local', `merge.ctx.${name}`, value], options);
  } catch {
    // Installation can fail if, for example, the repository is read-only for this user.
  }
}

/** Merges line by line with `git merge-file`. @returns the merged text, and whether it is free of conflicts */
function mergeByLines(
  gitProgram: string,
  oursFile: string,
  baseFile: string,
  theirsFile: string,
): { text: string; isClean: boolean } {
  const labelArgs = ['-L', 'ours', '-L', 'base', '-L', 'theirs'];
  try {
    return {
      text: runGitSync(gitProgram, ['merge-file', '-p', ...labelArgs, oursFile, baseFile, theirsFile]),
      isClean: true,
    };
  } catch (error) {
    const { status, stdout } = error as { readonly status?: number | null; readonly stdout?: Buffer };
    // The exit code is the number of conflicts, up to 127. Higher codes are errors.
    const isConflict = typeof status === 'number' && status < 128;
    if (isConflict && stdout !== undefined) return { text: stdout.toString(), isClean: false };
    throw error;
  }
}

/** Runs the `merge=ctx` driver. If Git's line merge is clean, its result is used unchanged. @returns the exit code */
export function runMergeDriver(args: readonly string[], cwd: string): number {
  const [oursFile, baseFile, theirsFile, targetPath] = args.map((arg) => path.resolve(cwd, arg));
  if (oursFile === undefined || baseFile === undefined || theirsFile === undefined || targetPath === undefined) {
    throw new HubError('usage', 'Git runs this command to merge .context files: ctx merge-file %A %O %B %P');
  }
  const gitProgram = requireGit('ctx needs Git to merge files. Install Git and try again.');
  const lineMerge = mergeByLines(gitProgram, oursFile, baseFile, theirsFile);
  const type = ENTRY_TYPES.find((entryType) => getTypeInfo(entryType).file === path.basename(targetPath));
  let result = lineMerge;
  if (!lineMerge.isClean && type !== undefined) {
    const tempFolder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-merge-'));
    const mergeLines: MergeLines = (...texts) => {
      const files = texts.map((text, index) => {
        const file = path.join(tempFolder, String(index));
        fs.writeFileSync(file, `${text}\n`);
        return file;
      }) as [string, string, string];
      const mergeResult = mergeByLines(gitProgram, files[1], files[0], files[2]);
      return { ...mergeResult, text: mergeResult.text.replace(/\n$/, '') };
    };
    try {
      const readText = (file: string): string => fs.readFileSync(file, 'utf8');
      result =
        mergeContext(
          type,
          { base: readText(baseFile), ours: readText(oursFile), theirs: readText(theirsFile) },
          mergeLines,
        ) ?? lineMerge;
    } finally {
      fs.rmSync(tempFolder, { recursive: true, force: true });
    }
  }
  fs.writeFileSync(oursFile, result.text);
  return result.isClean ? 0 : CONFLICT_EXIT_CODE;
}
