/** Finds what ctx added to a project, and how to remove each part. Planning changes nothing. */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError, onHubError } from '../../../core/base/errors';
import { AGENT_NAMES, AGENTS, CLIENT_NAMES, HOOK_PATTERN } from '../../../core/client/agent-files/agent-configs';
import { applyAgentEdits } from '../../../core/client/agent-files/apply-edits';
import { removeAgentBlock } from '../../../core/client/agent-files/instruction-block';
import { createBlockTarget } from '../../../core/client/agent-files/instruction-targets';
import { AGENT_BLOCK_FILES, findConfigTargets, readAgentFile } from '../../../core/client/agent-files/target-files';
import { disconnect } from '../../../core/client/cache/cache-lifecycle';
import { MERGE_ATTRIBUTES } from '../../../core/client/project/merge-driver-setup';
import { CONTEXT_DIR, type ProjectPaths } from '../../../core/client/project/project-directory';
import { getClientId, readOwnConnection } from '../../../core/client/state/connection-file';
import { getProjectSuffix, getShareSecretName } from '../../../core/integrations/ci/project-slug';
import { isGeneratedWorkflow, removeGitLabInclude } from '../../../core/integrations/ci/remove-workflow';
import { writeFileAtomic } from '../../../core/machine/files/atomic-file';
import { rethrowFileError } from '../../../core/machine/files/file-errors';
import type { Env } from '../../../core/machine/files/platform';
import { listDirectory, readRegularFile } from '../../../core/machine/files/regular-file';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { readHooksPath } from '../../../core/machine/git/config';
import { listGitFiles } from '../../../core/machine/git/file-history';
import { hasMergeDriver, removeMergeDriver } from '../../../core/machine/git/merge-driver';
import { findGitCommonDir, findRepositoryRoot } from '../../../core/machine/git/repository';
import { listOtherWorktrees } from '../../../core/machine/git/worktrees';

export interface Removal {
  readonly description: string;
  readonly remove: () => Promise<unknown>;
  /** What is left for the user to do afterward. */
  readonly followUp?: string;
}

/** Something to remove, a sentence about something that stays, or the reason why a part couldn't be examined. */
type PlanItem = Removal | string | HubError;

export interface RemovalPlan {
  readonly removals: readonly Removal[];
  readonly kept: readonly string[];
  readonly problems: readonly HubError[];
}

const describeLeftover = (name: string): string =>
  `${name} still runs ctx. Remove ctx from that file, or it will fail once ctx is uninstalled.`;

/** Names the files into which the user has pasted the output of `ctx agent config`. */
function planManualAgentFiles(root: string): string[] {
  const listFiles = (agents: typeof AGENT_NAMES): string[] => agents.flatMap((name) => Object.keys(AGENTS[name].files));
  const installedFiles = listFiles(CLIENT_NAMES);
  return listFiles(AGENT_NAMES)
    .filter((name) => !installedFiles.includes(name))
    .filter((name) => [HOOK_PATTERN, /"ctx"\s*:/].some((pattern) => pattern.test(readAgentFile(root, name))))
    .map(describeLeftover);
}

async function planAgentFiles({ root }: ProjectPaths, env: Env): Promise<PlanItem[]> {
  const edit = { insert: (text: string | undefined) => text, remove: removeAgentBlock };
  const blockTargets = AGENT_BLOCK_FILES.flatMap((name) => [
    createBlockTarget(root, name, edit),
    // A generated instruction file has a copy of the block from its source.
    { agents: [], file: path.join(root, name), inProject: true, edit },
  ]);

  const request = { root, env, isInstall: false };
  const targets = [...findConfigTargets(CLIENT_NAMES, root, env), ...blockTargets];
  const { changes, problems } = await applyAgentEdits(targets, { ...request, dryRun: true });

  const items: PlanItem[] = [];
  for (const { target, oldText, newText, warning } of changes) {
    const name = target.inProject ? toRelativePath(root, target.file) : target.file;
    if (oldText === newText) {
      const isEdited = oldText !== undefined && target.inProject && target.config?.content !== undefined;
      if (isEdited) items.push(`${name} differs from what ctx writes, so it stays.`);
      else if (warning !== undefined) items.push(warning);
      continue;
    }

    const remove = async (): Promise<void> => {
      const [problem] = (await applyAgentEdits([target], { ...request, dryRun: false })).problems;
      if (problem !== undefined) throw problem;
    };
    const part = blockTargets.includes(target) ? 'The ctx block' : "ctx's settings and hooks";
    items.push({ description: newText === undefined ? name : `${part} in ${name}`, remove });
    if (warning !== undefined) items.push(warning);
  }
  return [...items, ...planManualAgentFiles(root), ...problems];
}

/** Reads a file, unless the way to it leads through a link, which a repository could use to redirect a deletion. */
async function readOwnFile(root: string, name: string): Promise<string | undefined> {
  const file = path.join(root, name);
  if (!fs.existsSync(file) || fs.realpathSync(file) !== path.join(fs.realpathSync(root), name)) return undefined;
  return (await readRegularFile(file))?.bytes.toString('utf8');
}

/** Deletes a file, along with the folders that it leaves empty. */
async function deleteFile(root: string, name: string): Promise<void> {
  await fsp.rm(path.join(root, name)).catch(rethrowFileError('delete', path.join(root, name)));
  for (let dir = path.dirname(name); dir !== '.' && dir !== CONTEXT_DIR; dir = path.dirname(dir))
    await fsp.rmdir(path.join(root, dir)).catch(() => undefined);
}

const WORKFLOW_FOLDERS = ['.github/workflows', '.gitea/workflows', '.forgejo/workflows', '.gitlab'];
const GITLAB_PIPELINE = '.gitlab-ci.yml';

async function planWorkflows({ root }: ProjectPaths): Promise<PlanItem[]> {
  const repository = findRepositoryRoot(root);
  if (repository === undefined) return [];

  const folder = toRelativePath(repository, root);
  const suffix = getProjectSuffix(folder, sha256Hex);
  const project = { folder, name: `ctx${suffix}`, shareSecretName: getShareSecretName(suffix) };
  const followUp = "On your Git host, delete ctx's secrets, and stop requiring its check for merges.";

  const items: PlanItem[] = [];
  for (const file of WORKFLOW_FOLDERS.map((workflowFolder) => `${workflowFolder}/${project.name}.yml`)) {
    const text = await readOwnFile(repository, file);
    if (text === undefined) continue;
    const pipeline = file.startsWith('.gitlab/') ? ((await readOwnFile(repository, GITLAB_PIPELINE)) ?? '') : '';
    const newPipeline = pipeline.includes(file) ? removeGitLabInclude(pipeline, file, project.name) : pipeline;

    if (!isGeneratedWorkflow(text, project, pipeline))
      items.push(`${file} differs from what ctx writes, so it stays. Delete it to stop the CI jobs.`);
    // A pipeline file that isn't UTF-8 couldn't be written back unchanged.
    else if (newPipeline === undefined || newPipeline.includes('\uFFFD'))
      items.push(`${file} stays, because ${GITLAB_PIPELINE} depends on it. Remove its include and jobs there first.`);
    else {
      const remove = async (): Promise<void> => {
        if (newPipeline !== pipeline && newPipeline === '') await deleteFile(repository, GITLAB_PIPELINE);
        else if (newPipeline !== pipeline) await writeFileAtomic(path.join(repository, GITLAB_PIPELINE), newPipeline);
        await deleteFile(repository, file);
      };
      const includeNote = newPipeline === pipeline ? '' : `, and its include in ${GITLAB_PIPELINE}`;
      items.push({ description: `The CI workflow ${file}${includeNote}`, remove, followUp });
    }
  }
  return items;
}

/** Describes another project or worktree that needs the merge driver. All worktrees share Git's configuration. */
async function findOtherDriverUser(repository: string, ownAttributesFile: string): Promise<string | undefined> {
  const usesDriver = async (worktree: string): Promise<boolean> =>
    ((await listGitFiles(worktree)) ?? [])
      .filter((name) => `/${name}`.endsWith(`/${CONTEXT_DIR}/.gitattributes`))
      .map((name) => path.join(worktree, name))
      .some((file) => file !== ownAttributesFile && fs.existsSync(file));
  if (await usesDriver(repository)) return 'another project in this repository';
  for (const worktree of listOtherWorktrees(repository))
    if (await usesDriver(worktree)) return `the worktree ${worktree}`;
  return undefined;
}

async function planMergeDriver({ root }: ProjectPaths): Promise<PlanItem[]> {
  const file = `${CONTEXT_DIR}/.gitattributes`;
  const text = (await readOwnFile(root, file))?.replaceAll('\r\n', '\n');
  const items: PlanItem[] = [];
  if (text === MERGE_ATTRIBUTES) items.push({ description: file, remove: () => deleteFile(root, file) });
  else if (text?.includes('merge=ctx') === true) items.push(`${file} differs from what ctx writes, so it stays.`);
  const repository = findRepositoryRoot(root);
  if (repository === undefined) return items;
  if (!(await hasMergeDriver(repository))) return items;
  const otherUser = await findOtherDriverUser(repository, path.join(root, file));
  if (otherUser !== undefined)
    return [...items, `The merge driver stays in Git's configuration, because ${otherUser} uses it.`];
  const remove = (): Promise<string> => removeMergeDriver(repository);
  return [...items, { description: "The merge driver in Git's configuration (merge.ctx)", remove }];
}

/** The files in which hook managers list their commands. */
const HOOK_MANAGER_FILE =
  /^(?:\.?(?:lefthook|lint-?staged|overcommit|pre-commit-config|prek|simple-git-hooks)[\w.-]*|package\.json)$/;
/** Matches a ctx command or the ID of our hook for pre-commit, outside a comment. */
const CTX_HOOK_COMMAND =
  /^(?:(?!(?<!\S)#).)*?\bctx(?:-check\b|(?:-hub(?:@\S+)?|\.cmd|\.js)?["']? +(?:check|feed|review|rules|share|status|sync)\b)/m;

/**
 * Warns about Git hooks that run ctx. They are the user's own scripts, so they stay, but they will block commits once
 * ctx is gone.
 */
async function planGitHooks({ root }: ProjectPaths): Promise<PlanItem[]> {
  const repository = findRepositoryRoot(root);
  if (repository === undefined) return [];
  const hooksPath = await readHooksPath(repository);
  const listFolders = (...folders: string[]): string[] =>
    folders.flatMap((folder) => listDirectory(path.resolve(repository, folder)).map((name) => path.join(folder, name)));
  const names = [
    ...listFolders(hooksPath ?? path.join(findGitCommonDir(repository), 'hooks'), '.husky'),
    // Lefthook has a folder of scripts for each hook.
    ...listFolders(...listFolders('.lefthook', '.lefthook-local')),
    ...listFolders('.', '.config', root).filter((name) => HOOK_MANAGER_FILE.test(path.basename(name))),
  ];
  return [...new Set(names.map((name) => toRelativePath(repository, path.resolve(repository, name))))]
    .filter((name) => CTX_HOOK_COMMAND.test(readAgentFile(repository, name)))
    .map(describeLeftover);
}

async function planConnection(paths: ProjectPaths, env: Env): Promise<PlanItem[]> {
  const remove = (): Promise<boolean> => disconnect(paths, env);
  const connection = await readOwnConnection(paths, env).catch(onHubError((error) => error, 'config'));
  if (connection === undefined) return [];
  if (connection instanceof HubError) return [{ description: 'The unusable hub connection', remove }];
  const description = `The connection to ${connection.hub_addr}, and the copies of other projects' entries`;
  const followUp = `Shared entries stay on the hub. An operator can revoke the token: ctx hub client revoke ${getClientId(connection)}`;
  return [{ description, remove, followUp }];
}

export async function planRemoval(paths: ProjectPaths, env: Env): Promise<RemovalPlan> {
  const items: PlanItem[] = [];
  for (const planPart of [planAgentFiles, planWorkflows, planMergeDriver, planGitHooks, planConnection])
    items.push(...(await planPart(paths, env).catch(onHubError((error) => [error]))));
  return {
    removals: items.filter((item): item is Removal => typeof item !== 'string' && !(item instanceof HubError)),
    kept: items.filter((item) => typeof item === 'string'),
    problems: items.filter((item) => item instanceof HubError),
  };
}
