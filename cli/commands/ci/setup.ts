/** `ctx ci setup` takes a repository from nothing to following rules in CI, without prompts. */

import { isUtf8 } from 'node:buffer';
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import { shellQuote } from '../../../core/base/shell-quote';
import { requireValidConfig } from '../../../core/client/follow/update-sources';
import { findProject, projectPaths } from '../../../core/client/project/project-directory';
import { readConnection } from '../../../core/client/state/connection-file';
import { HUB_INPUTS, readWorkflow } from '../../../core/integrations/ci/kept-inputs';
import { getProjectSuffix, getShareSecretName } from '../../../core/integrations/ci/project-slug';
import {
  addGitLabInclude,
  type CtxOrigin,
  formatActionsWorkflow,
  formatGitLabInclude,
  parseCtxOrigin,
  readEnabledFeatures,
  type WorkflowOptions,
} from '../../../core/integrations/ci/workflow-files';
import { writeFileAtomic } from '../../../core/machine/files/atomic-file';
import { withFileErrors } from '../../../core/machine/files/file-errors';
import { userHome } from '../../../core/machine/files/platform';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { guessHostKind } from '../../../core/machine/git/code-host';
import { findHostDefaultBranch, readCurrentBranch, readMainRemoteUrl } from '../../../core/machine/git/default-branch';
import { readHeadCommit } from '../../../core/machine/git/recent-commits';
import { parseRemoteUrl } from '../../../core/machine/git/remote-url';
import { findRepositoryRoot } from '../../../core/machine/git/repository';
import { requireCheckedOut } from '../../../core/machine/git/sparse-checkout';
import { formatPublicAddress, requirePublicAddress } from '../../../core/model/protocol/public-address';
import { type JsonFlag, printResult, sanitizeLine } from '../../common/output';
import type { CommandContext } from '../common/command-context';
import { requireSharingBranch } from './job';

/** The `repository.url` in package.json, or '' if this build has none. */
declare const CTX_REPOSITORY: string;

type HostKind = 'github' | 'gitea' | 'gitlab';

export interface CiSetupOptions extends JsonFlag {
  readonly follow?: readonly string[];
  readonly connect?: boolean;
  readonly hub?: string;
  readonly oneFilePerEntry?: boolean;
  readonly host?: HostKind;
  readonly from?: string;
  readonly runsOn?: readonly string[];
  readonly autoMerge?: boolean;
  readonly force?: boolean;
}

interface PlannedFile {
  /** Relative to the repository root. */
  readonly file: string;
  readonly text: string;
}

const GITLAB_PIPELINE = '.gitlab-ci.yml';
/** Gitea and Forgejo read only the first of these folders that exists, so adding one could turn off other workflows. */
const GITEA_WORKFLOW_FOLDERS = ['.forgejo/workflows', '.gitea/workflows', '.github/workflows'];

const HOST_TOKENS: Readonly<Record<HostKind, readonly string[]>> = {
  github: ['CTX_UPDATE_TOKEN: optional, so that your workflows start on update pull requests'],
  gitea: ['CTX_UPDATE_TOKEN: an access token for update pull requests'],
  gitlab: [
    'CTX_COMMENT_TOKEN: an access token for comments',
    'CTX_UPDATE_TOKEN: an access token for update merge requests',
  ],
};

async function detectHostKind(repositoryRoot: string): Promise<HostKind> {
  const { hostname = '' } = parseRemoteUrl((await readMainRemoteUrl(repositoryRoot)) ?? '') ?? {};
  const kind = guessHostKind(hostname, repositoryRoot);
  if (kind !== undefined) return kind;
  throw new HubError('usage', "Can't tell where this repository is hosted. Add --host github, gitea or gitlab.");
}

/**
 * Finds the default branch's name. The current branch is often one made for this setup, so it is used only before the
 * first commit.
 */
async function findDefaultBranchName(cwd: string): Promise<string | undefined> {
  const defaultBranch = await findHostDefaultBranch(cwd);
  if (defaultBranch !== undefined || (await readHeadCommit(cwd)) !== undefined) return defaultBranch?.name;
  return readCurrentBranch(cwd);
}

function resolveOrigin(fromOption: string | undefined, version: string): CtxOrigin {
  const repository = fromOption ?? CTX_REPOSITORY.replace(/^git\+/, '');
  if (repository !== '') return parseCtxOrigin(repository, `v${version}`);
  const advice = 'Add --from <owner>/<name>@<version> to name the ctx Hub repository on your host.';
  throw new HubError('usage', "This build of ctx doesn't know where CI jobs can install it from.", { advice });
}

/** @returns '' if the file doesn't exist */
function readRepositoryFile(repositoryRoot: string, file: string): string {
  let currentPath = repositoryRoot;
  // A cloned repository could use a link to redirect our write.
  for (const segment of file.split('/')) {
    currentPath = path.join(currentPath, segment);
    if (fs.lstatSync(currentPath, { throwIfNoEntry: false })?.isSymbolicLink() === true)
      throw new HubError('cannot_create', `${currentPath} is a symbolic link, so ctx won't write there.`);
  }
  if (!fs.existsSync(currentPath)) return '';
  const bytes = withFileErrors('read', currentPath, () => fs.readFileSync(currentPath));
  if (isUtf8(bytes)) return bytes.toString('utf8');
  throw new HubError('bad_data', `${file} is not UTF-8 text. Save it as UTF-8 and try again.`);
}

function parseRunnerLabels(values: readonly string[]): string[] {
  const labels = values.flatMap((value) => value.split(',')).map((label) => label.trim());
  if (labels.every((label) => /^\w[\w .:/+-]*$/.test(label))) return labels;
  throw new HubError('usage', '--runs-on takes runner labels, such as: --runs-on self-hosted,linux');
}

function parseHubOption(text: string, host: HostKind): string {
  if (host !== 'gitea') return formatPublicAddress(requirePublicAddress(text, '--hub'));
  throw new HubError('usage', "Jobs on Gitea can't sign in with an ID token. Leave out --hub, and use hub tokens.");
}

function getWorkflowFolder(repositoryRoot: string, host: HostKind): string {
  if (host === 'github') return '.github/workflows';
  if (host === 'gitlab') return '.gitlab';
  return (
    GITEA_WORKFLOW_FOLDERS.find((folder) => fs.existsSync(path.join(repositoryRoot, folder))) ?? '.gitea/workflows'
  );
}

const getWorkflowFile = (repositoryRoot: string, host: HostKind, name: string): string =>
  `${getWorkflowFolder(repositoryRoot, host)}/${name}.yml`;

/**
 * Lists the files that need to change.
 * @throws HubError `cannot_create` instead of replacing someone's edits
 */
function planFiles(repositoryRoot: string, host: HostKind, workflow: WorkflowOptions, force: boolean): PlannedFile[] {
  const readFile = (file: string): string => readRepositoryFile(repositoryRoot, file);
  const file = getWorkflowFile(repositoryRoot, host, workflow.name);
  const pipeline = host === 'gitlab' ? readFile(GITLAB_PIPELINE) : '';
  const existingText = readFile(file).replaceAll('\r\n', '\n');
  const text =
    host === 'gitlab'
      ? formatGitLabInclude(workflow, pipeline, existingText)
      : formatActionsWorkflow(host, workflow, existingText);
  if (existingText !== '' && existingText !== text && !force) {
    throw new HubError('cannot_create', `${file} already exists with other settings. To replace it, add --force.`);
  }

  const updatedPipeline = host === 'gitlab' ? addGitLabInclude(pipeline, file, workflow.name) : pipeline;
  const plannedFiles: PlannedFile[] = [];
  if (existingText !== text) plannedFiles.push({ file, text });
  if (updatedPipeline !== pipeline) plannedFiles.push({ file: GITLAB_PIPELINE, text: updatedPipeline });
  return plannedFiles;
}

function listLinkSteps(host: HostKind, { folder }: WorkflowOptions, project?: string): string[] {
  const command = [host === 'gitlab' ? 'glab api projects/:id' : "gh api 'repos/{owner}/{repo}'", '| ctx hub link'];
  if (project !== undefined) command.push(project);
  command.push('--from -');
  if (folder !== '') command.push('--folder', sanitizeLine(shellQuote(folder)));

  return [
    "Protect the default branch. If the repository isn't linked yet, ask a hub operator to run this in a clone:",
    `  ${command.join(' ')}`,
  ];
}

/** @param project the project's name on the hub, if this clone is connected */
function listNextSteps(host: HostKind, root: string, workflow: WorkflowOptions, project?: string): string[] {
  const { origin, sharesEntries, shareSecretName, hubAddress, runnerLabels } = workflow;
  const { sources } = requireValidConfig(root);

  const secrets: string[] = [];
  const needsHubTokens = hubAddress === undefined;
  if (needsHubTokens && sharesEntries) {
    secrets.push(
      `${shareSecretName}: a repository token, from "ctx hub invite --repository ${project ?? '<project>'}"`,
    );
  }
  if (needsHubTokens && sources.some(({ git }) => git === undefined)) {
    secrets.push('CTX_JOIN: a read-only token, from "ctx hub invite ci --agent"');
  }
  if (sources.some(({ git }) => git !== undefined)) secrets.push('CTX_SOURCE_TOKEN: only for a private Git source');

  const lines = [`Next, commit the changes and set these ${host === 'gitlab' ? 'CI/CD variables' : 'secrets'}:`];
  for (const secret of [...secrets, ...HOST_TOKENS[host]]) lines.push(`  ${secret}`);
  if (!needsHubTokens) lines.push(...listLinkSteps(host, workflow, project));
  if (host === 'gitlab') lines.push('To get rule updates, add a pipeline schedule for the default branch.');
  if (sharesEntries && runnerLabels === undefined) {
    lines.push('The runners must be able to reach your hub. To choose them, add --runs-on <labels>.');
  }
  if (host === 'gitea' && origin.server === undefined) {
    lines.push(
      `Warning: Gitea loads ${origin.path} from github.com, unless its DEFAULT_ACTIONS_URL is "self".`,
      `To name your own server, use --from https://<host>/${origin.path}@${origin.ref}.`,
    );
  }
  return lines;
}

/**
 * Runs the commands that create `.context`, connect the project and follow the sources, as far as they are needed.
 * Stops at the first that fails, and leaves its exit code in the context.
 */
async function runSetupCommands(
  root: string,
  isConnected: boolean,
  options: CiSetupOptions,
  { io, exit, run }: CommandContext,
): Promise<void> {
  const stdout = options.json === true ? io.stderr : io.stdout;
  // A relative path to a source is relative to the current folder, but the steps run in the project.
  const sources = (options.follow ?? []).map((source) =>
    source.startsWith('.') ? `./${path.relative(root, path.resolve(io.cwd, source))}` : source,
  );
  const steps = sources.map((source) => ['rules', 'follow', '--', source]);
  if (sources.length === 0) steps.push(['rules', 'update', '--offline']);
  if (options.connect === true && !isConnected) steps.unshift(['connection', 'register', '--no-input']);

  const layoutArgs = options.oneFilePerEntry === true ? ['--one-file-per-entry'] : [];
  if (layoutArgs.length > 0 || !fs.existsSync(projectPaths(root).contextDir))
    exit.code = await run(['init', ...layoutArgs, root], { ...io, stdout });
  for (const step of steps) if (exit.code === 0) exit.code = await run(step, { ...io, stdout, cwd: root });
}

export async function setUpCi(
  folderArgument: string | undefined,
  options: CiSetupOptions,
  context: CommandContext,
): Promise<void> {
  const { io, exit } = context;
  const startDir = path.resolve(io.cwd, folderArgument ?? '.');
  const repositoryRoot = findRepositoryRoot(startDir);
  if (repositoryRoot === undefined) throw new HubError('config', 'Run this command in a Git repository.');
  const root =
    folderArgument === undefined ? (findProject(startDir, userHome(io.env))?.root ?? repositoryRoot) : startDir;
  const folder = toRelativePath(repositoryRoot, root);
  const host = options.host ?? (await detectHostKind(repositoryRoot));
  const isConnected = fs.existsSync(root) && (await readConnection(projectPaths(root), io.env)) !== undefined;
  const defaultBranch = await findDefaultBranchName(fs.existsSync(root) ? root : repositoryRoot);

  const suffix = getProjectSuffix(folder, sha256Hex);
  const workflowName = `ctx${suffix}`;
  const previousText = readRepositoryFile(repositoryRoot, getWorkflowFile(repositoryRoot, host, workflowName));
  const previousFeatures = readEnabledFeatures(previousText);
  const replacedInputs = options.hub === undefined ? [] : [...HUB_INPUTS];
  if (options.connect === true) replacedInputs.push('share');
  const workflow: WorkflowOptions = {
    origin: resolveOrigin(options.from, context.version),
    folder,
    name: workflowName,
    defaultBranch,
    // A connection belongs to one clone, so a fresh clone must not remove the repository's share job.
    sharesEntries: isConnected || options.connect === true || previousFeatures.sharesEntries,
    shareSecretName: getShareSecretName(suffix),
    hubAddress: options.hub === undefined ? previousFeatures.hubAddress : parseHubOption(options.hub, host),
    autoMerge: options.autoMerge === true,
    replacedInputs,
    scheduleMinute: Number.parseInt(sha256Hex(path.basename(root)).slice(0, 6), 16) % 60,
    runnerLabels: options.runsOn && parseRunnerLabels(options.runsOn),
  };

  // Plan first, so that a mistake in the options leaves the repository unchanged.
  if (workflow.sharesEntries && defaultBranch !== undefined) await requireSharingBranch(root, defaultBranch);
  const plannedFiles = planFiles(repositoryRoot, host, workflow, options.force === true);
  for (const { file } of plannedFiles) await requireCheckedOut(path.join(repositoryRoot, file));

  await runSetupCommands(root, isConnected, options, context);
  if (exit.code !== 0) {
    io.stderr('Setup stopped before writing the CI configuration. Fix the problem, then run this command again.\n');
    return;
  }

  for (const { file, text } of plannedFiles) {
    const targetPath = path.join(repositoryRoot, file);
    withFileErrors('create', targetPath, () => fs.mkdirSync(path.dirname(targetPath), { recursive: true }));
    await writeFileAtomic(targetPath, text);
  }

  const files = plannedFiles.map(({ file }) => file);
  const summary = files.length === 0 ? 'The CI configuration is up to date' : `Wrote ${sanitizeLine(files.join(', '))}`;
  printResult(options, io, 'ci_setup', { project: root, host, files }, `${summary}\n`);
  if (options.json !== true && files.length > 0) {
    const connection = await readConnection(projectPaths(root), io.env);
    io.stderr(`${listNextSteps(host, root, workflow, connection?.project).join('\n')}\n`);
  }
  if (readWorkflow(previousText) === undefined)
    io.stderr("Warning: The old file wasn't valid YAML, so its inputs weren't kept.\n");
  if (previousFeatures.autoMerge && !workflow.autoMerge)
    io.stderr('Warning: Updates no longer merge automatically. To undo this, run again with --auto-merge --force.\n');
}
