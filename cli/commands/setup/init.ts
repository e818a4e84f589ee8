/** `ctx init`: creates `.context/` and its entry files. Existing files are never changed. */

import fs from 'node:fs';
import path from 'node:path';
import { type Command, Option } from 'commander';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellQuote } from '../../../core/base/shell-quote';
import { createContextFiles } from '../../../core/client/project/context-file';
import {
  enableOneFilePerEntry,
  hasMainFiles,
  suggestOneFilePerEntry,
  usesOneFilePerEntry,
} from '../../../core/client/project/entry-files';
import { createHubDir } from '../../../core/client/project/hub-directory';
import { installMergeDriver } from '../../../core/client/project/merge-driver-setup';
import {
  findProject,
  chooseProjectRoot,
  type ProjectPaths,
  projectPaths,
} from '../../../core/client/project/project-directory';
import { requireProjectName } from '../../../core/client/project/project-name';
import { requireReadableProject } from '../../../core/client/setup/reader-project';
import { readPreviousHub } from '../../../core/client/setup/registration';
import {
  isMirrored,
  LOST_KEY_REASON,
  readConnection,
  usesRepositoryToken,
  wasConnectedWithAnotherKey,
} from '../../../core/client/state/connection-file';
import { userHome } from '../../../core/machine/files/platform';
import { requireCheckedOut } from '../../../core/machine/git/sparse-checkout';
import { type InputFlags } from '../../../core/machine/terminal/prompts';
import { formatEntryRows } from '../../common/entry-output';
import { openCatalog } from '../../common/open-catalog';
import { addCommand, pluralize, printResult, sanitizeLine } from '../../common/output';
import { syncBeforeRead } from '../../common/sync-before-read';
import { warnIfIgnored } from '../../common/warn-if-ignored';
import { warnAboutThemes } from '../../import/unimported-themes';
import type { CommandContext } from '../common/command-context';
import { SUMMARIES } from '../common/summaries';
import { offerLeftBehind } from '../connection/left-behind';
import { connectToHub } from './init-connect';

interface InitFlags extends InputFlags {
  readonly share?: boolean;
  readonly project?: string;
  readonly oneFilePerEntry?: boolean;
  readonly oneFilePerType?: boolean;
}

const MAX_SHOWN_ENTRIES = 5;

/** Prints the latest entries from other projects, so that a new user immediately sees what the hub is for. */
async function printNewestEntries(io: ProgramIo): Promise<void> {
  const paths = await requireReadableProject(io.cwd, io.env);
  const catalog = await openCatalog(paths, io, { reader: await syncBeforeRead(paths, io) });
  const { entries } = await catalog.list({ source: 'hub' });
  const hubEntries = entries.filter(({ origin }) => origin !== catalog.project);
  if (hubEntries.length === 0) return;
  const newestEntries = hubEntries
    .toSorted((a, b) => (b.sequence ?? 0) - (a.sequence ?? 0))
    .slice(0, MAX_SHOWN_ENTRIES);
  const rows = await formatEntryRows(catalog, newestEntries, {}, io);
  io.stdout(`\nLatest entries from other projects (find more with "ctx search"):\n${rows.join('')}`);
}

const ONE_FILE_NOTE = 'New entries go to their own files in .context/entries. Existing entries stay where they are.';

/** @returns the exit code, or undefined if the project keeps its connection */
async function connect(
  paths: ProjectPaths,
  register: () => Promise<number>,
  io: ProgramIo,
): Promise<number | undefined> {
  await requireCheckedOut(paths.contextDir);
  await createHubDir(paths);
  // A repository token can't register again. `connectToHub` would then find no hub, and fall back to starting a local
  // one, to which the project would move.
  if (await usesRepositoryToken(paths, io.env)) {
    io.stderr(
      'This project is already connected with a repository token. To connect as yourself, run "ctx connection unregister" first.\n',
    );
    return undefined;
  }
  if (await wasConnectedWithAnotherKey(paths, io.env))
    io.stderr(`ctx: warning: this project needs a new connection. ${LOST_KEY_REASON}.\n`);
  return register();
}

async function suggestMirror(paths: ProjectPaths, io: ProgramIo): Promise<void> {
  const { records } = await (await import('../../../core/client/records/load-records')).loadRecords(paths, io.env);
  if (records.length === 0) return;
  io.stderr(
    `\nThis project has ${pluralize(records.length, 'ADR')}, and connecting shares none. To share all that are merged, run this on the hub's machine:\n  ctx hub mirror <repository URL>\n`,
  );
}

/** Returns the project in the given folder, or else the one around the working directory, or else a new one. */
function choosePaths(folder: string | undefined, io: ProgramIo): ProjectPaths {
  if (folder !== undefined) return projectPaths(path.resolve(io.cwd, folder));
  return findProject(io.cwd, userHome(io.env)) ?? projectPaths(chooseProjectRoot(io.cwd));
}

/** @returns the files that were created */
async function createFiles(paths: ProjectPaths, flags: InitFlags, hasMirror: boolean): Promise<readonly string[]> {
  if (hasMirror && fs.existsSync(path.join(paths.contextDir, '.gitattributes'))) installMergeDriver(paths);

  // A mirrored project gets no empty entry files. Every clone runs this command, and those files would make `git pull`
  // fail once a teammate commits theirs.
  const oneFilePerType = flags.oneFilePerType === true;
  const createdFiles = hasMirror && !oneFilePerType ? [] : [...(await createContextFiles(paths, { oneFilePerType }))];
  if (flags.oneFilePerEntry === true) createdFiles.push(...(await enableOneFilePerEntry(paths)));
  return createdFiles;
}

/** @param name the project's name on the hub, if it has connected */
function printCreatedFiles(
  paths: ProjectPaths,
  name: string | undefined,
  files: readonly string[],
  flags: InitFlags,
  io: ProgramIo,
): void {
  const text = files.map((file) => `Created ${sanitizeLine(path.relative(io.cwd, file))}\n`).join('');
  printResult(flags, io, 'initialized', { project: paths.root, name, created: files }, text);
  if (flags.json !== true && flags.share !== true && files.length === 0)
    io.stderr(`${sanitizeLine(paths.contextDir)} already exists. No files were changed.\n`);
}

/** Points out that the argument was taken as a folder, in case the user meant it as the project's name. */
function printSubprojectNotice(paths: ProjectPaths, io: ProgramIo): void {
  const name = sanitizeLine(path.basename(paths.root));
  io.stderr(
    `${name} is a new folder with its own project. To name this project instead: ctx init --share --project ${shellQuote(name)}\n`,
  );
}

async function describeLayout(paths: ProjectPaths, flags: InitFlags): Promise<string | undefined> {
  if (flags.oneFilePerEntry === true) return ONE_FILE_NOTE;
  // A mirrored project has no files yet, and gets its layout with its first entry.
  const needsNoAdvice = flags.oneFilePerType === true || !hasMainFiles(paths);
  return needsNoAdvice ? undefined : suggestOneFilePerEntry(paths);
}

async function printAdvice(paths: ProjectPaths, flags: InitFlags, io: ProgramIo): Promise<void> {
  const advice = await describeLayout(paths, flags);
  if (flags.json !== true && advice !== undefined) io.stderr(`${advice}\n`);
  await warnIfIgnored(paths, Object.values(paths.files), io);
  await warnAboutThemes(paths, io);
  if (flags.json !== true) await (await import('../../import/guideline-advice')).printGuidelineAdvice(paths.root, io);
}

async function runInit(folder: string | undefined, flags: InitFlags, context: CommandContext): Promise<void> {
  const { io, exit, run } = context;
  if (flags.project !== undefined && flags.share !== true) throw new HubError('usage', '--project needs --share.');
  // Check the name first. `connectToHub` takes a usage error from registering to mean that there is no hub yet, so an
  // invalid name would make it start one.
  const project = flags.project === undefined ? undefined : requireProjectName(flags.project);

  const paths = choosePaths(folder, io);
  if (flags.oneFilePerType === true && usesOneFilePerEntry(paths))
    throw new HubError(
      'config',
      'This project already has one file per entry. To switch, delete .context/entries/README.md first.',
    );
  const isNewSubproject = !fs.existsSync(paths.root) && findProject(io.cwd, userHome(io.env)) !== undefined;

  const previousHub =
    flags.share === true && fs.existsSync(paths.root) ? await readPreviousHub(paths, io.env) : undefined;
  // The exit code is undefined if there was no attempt to connect.
  const projectIo = { ...io, stdout: flags.json === true ? io.stderr : io.stdout, cwd: paths.root };
  const connectExitCode =
    flags.share === true ? await connect(paths, () => connectToHub(run, projectIo, flags, project), io) : undefined;

  const hasMirror = flags.share === true && (await isMirrored(paths, io.env));
  const createdFiles = await createFiles(paths, flags, hasMirror);

  const isConnected = flags.share === true && (connectExitCode ?? 0) === 0;
  const name = isConnected ? (await readConnection(paths, io.env))?.project : undefined;
  printCreatedFiles(paths, name, createdFiles, flags, io);
  if (flags.json !== true && isNewSubproject) printSubprojectNotice(paths, io);
  await printAdvice(paths, flags, io);
  exit.code = connectExitCode ?? 0;

  const hasJustConnected = connectExitCode === 0;
  if (!hasJustConnected) return;
  // Registering has reported these entries, but it runs without prompts.
  if (previousHub !== undefined) await offerLeftBehind(previousHub, paths, flags, { ...context, io: projectIo });
  if (!hasMirror) await suggestMirror(paths, io);
  await printNewestEntries(projectIo);
}

export function addTo(program: Command, context: CommandContext): void {
  const help =
    '\nExamples:\n  $ ctx init\n  $ ctx init --share\n  $ ctx init --one-file-per-entry\n  $ ctx init services/api';
  addCommand(program, 'init', SUMMARIES.init, help)
    .argument('[folder]', 'Project directory, for repositories with several projects (default: the repository root)')
    .option('--share', 'Also connect to a hub, starting a local one if needed')
    .option(
      '--project <name>',
      "With --share, the project's name (default: from .context/project.yml, or the folder's name)",
    )
    .option(
      '--one-file-per-entry',
      "Write each new entry to its own file, so that pull requests don't conflict (default for a new project with a Git remote)",
    )
    .addOption(
      new Option('--one-file-per-type', 'Keep the entries of each type in one file, such as DECISIONS.md').conflicts(
        'oneFilePerEntry',
      ),
    )
    .option('--json', 'Print the result as JSON')
    .option('--no-input', 'Never prompt')
    .action((folder: string | undefined, flags: InitFlags) => runInit(folder, flags, context));
}
