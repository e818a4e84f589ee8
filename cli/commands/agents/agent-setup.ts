/** Implements `ctx agent install`, `uninstall` and `config`: selects the agents and reports which files change. */

import path from 'node:path';
import type { HubError } from '../../../core/base/errors';
import { formatInlineJson } from '../../../core/base/inline-json';
import type { ProgramIo } from '../../../core/base/program-io';
import {
  type AgentName,
  AGENTS,
  CLIENT_NAMES,
  type AgentConfigFile,
} from '../../../core/client/agent-files/agent-configs';
import { applyAgentEdits, type ConfigChange } from '../../../core/client/agent-files/apply-edits';
import { asUpdateEdit, INSTRUCTION_LINES } from '../../../core/client/agent-files/instruction-block';
import {
  containsRuleIndex,
  findInstructionTargets,
  listTextLinks,
} from '../../../core/client/agent-files/instruction-targets';
import { createConfigEdit, detectAgents, findConfigTargets } from '../../../core/client/agent-files/target-files';
import { type ProjectPaths, projectPaths } from '../../../core/client/project/project-directory';
import { checkRecords } from '../../../core/client/records/load-records';
import { hasRuleFiles } from '../../../core/client/rules/has-rule-files';
import { listStaleGeneratedFiles } from '../../../core/client/rules/instruction-source';
import type { Env } from '../../../core/machine/files/platform';
import { findPathProblem, type PathProblem } from '../../agent-setup/path-check';
import { formatJsonOutput, type JsonFlag, sanitizeLine } from '../../common/output';
import { warnIfIgnored } from '../../common/warn-if-ignored';
import { requireCurrentProject, type CommandContext } from '../common/command-context';

export interface SetupOptions extends JsonFlag {
  readonly install?: boolean;
  readonly uninstall?: boolean;
  readonly client?: readonly AgentName[];
  readonly dryRun?: boolean;
}

/** Decodes file contents for display. Config files are edited as Latin-1, which preserves every byte. */
const decodeForDisplay = (text = ''): string => Buffer.from(text, 'latin1').toString('utf8');

function chooseVerb(oldText: string | undefined, newText: string | undefined): 'create' | 'remove' | 'change' {
  if (oldText === undefined) return 'create';
  return newText === undefined ? 'remove' : 'change';
}

async function describeChange(change: ConfigChange, dryRun: boolean, cwd: string): Promise<string> {
  const { target, oldText, newText } = change;
  const verb = chooseVerb(oldText, newText);
  const pastTense = `${verb.charAt(0).toUpperCase()}${verb.slice(1)}d`;
  const file = sanitizeLine(target.inProject ? path.relative(cwd, target.file) : target.file);
  const agentTitles = target.agents.length === 0 ? 'all agents' : target.agents.map(({ title }) => title).join(', ');
  const agentsLabel = target.inProject ? agentTitles : `${agentTitles}, for all your projects`;
  if (!dryRun) return `${pastTense} ${file} (${agentsLabel})\n`;

  const { formatLineDiff } = await import('../../common/line-diff');
  const diff = formatLineDiff(decodeForDisplay(oldText), decodeForDisplay(newText));
  return `Would ${verb} ${file} (${agentsLabel})\n${diff}`;
}

/**
 * Returns the files to edit when uninstalling. Agents that share a config file are uninstalled together. An instruction
 * block is removed when the last agent that reads it is uninstalled.
 */
async function findUninstallTargets(agentNames: readonly AgentName[], root: string, env: Env) {
  // A target is a file to edit.
  const allTargets = findConfigTargets(CLIENT_NAMES, root, env);

  // Select the named agents, and those that share a config file with them. The skill's file has no config values, so
  // agents that only have that file in common can be uninstalled separately.
  const selectedAgents = allTargets
    .filter(({ config }) => config?.values.length !== 0)
    .filter(({ agents }) => agentNames.some((name) => agents.includes(AGENTS[name])))
    .flatMap(({ agents }) => agents);
  const selectedTargets = allTargets.filter(({ agents }) => agents.some((agent) => selectedAgents.includes(agent)));

  // A dry run shows what is installed. If only some agents are selected and none is installed, leave the instructions.
  const { changes } = await applyAgentEdits(allTargets, { root, env, isInstall: false, dryRun: true });
  const installedTargets = changes.filter(({ wasSetUp }) => wasSetUp).map(({ target }) => target);
  const isAnySelectedInstalled = installedTargets.some((target) => selectedTargets.includes(target));
  if (selectedTargets.length < allTargets.length && !isAnySelectedInstalled) return selectedTargets;

  // If no other agent stays installed, remove the instruction blocks too.
  const otherAgents = installedTargets
    .filter((target) => !selectedTargets.includes(target))
    .flatMap(({ agents }) => agents);
  const remainingAgents = CLIENT_NAMES.filter((name) => otherAgents.includes(AGENTS[name]));
  if (remainingAgents.length === 0) return [...selectedTargets, ...findInstructionTargets(agentNames, root, env)];

  // Keep the blocks that a remaining agent reads. If such a block only refers to a removed block, replace the reference
  // with the full text.
  const keptBlocks = findInstructionTargets(remainingAgents, root, env, await listRecordFolders(root, env));
  return [...selectedTargets, ...keptBlocks.map((target) => ({ ...target, edit: asUpdateEdit(target.edit) }))];
}

/** What `ctx agent install` or `uninstall` did, or would do in a dry run. */
interface SetupResult {
  readonly isInstall: boolean;
  readonly dryRun: boolean;
  readonly agentNames: readonly AgentName[];
  /** Every file that was considered, also those that were already right. */
  readonly allChanges: readonly ConfigChange[];
  readonly problems: readonly HubError[];
  readonly hasRefreshedIndex: boolean;
  /** The files in which the rule index changed, relative to the project. */
  readonly indexFiles: readonly string[];
}

/** Leaves out the files that were already right. */
const keepEdits = (allChanges: readonly ConfigChange[]): ConfigChange[] =>
  allChanges.filter(({ oldText, newText }) => oldText !== newText);

async function findInstallTargets(
  agentNames: readonly AgentName[],
  detectedAgents: readonly AgentName[],
  root: string,
  env: Env,
) {
  const agentsInUse = [...new Set([...agentNames, ...detectedAgents])];
  return [
    ...findConfigTargets(agentNames, root, env),
    ...findInstructionTargets(agentsInUse, root, env, await listRecordFolders(root, env)),
  ];
}

/** Refreshes the rule index, which lists the project's rules for agents. Returns the files that changed. */
async function refreshIndex(paths: ProjectPaths, io: ProgramIo): Promise<readonly string[]> {
  const { changeRules, openRuleCheckout } = await import('../../common/open-checkout');
  const { files } = await changeRules(await openRuleCheckout(paths, io), { kind: 'index' }, io);
  return files;
}

/** Chooses the agents, and edits their files. */
async function applySetup(options: SetupOptions, paths: ProjectPaths, io: ProgramIo): Promise<SetupResult> {
  const { root } = paths;
  const isInstall = options.install === true;
  const dryRun = options.dryRun === true;

  const detectedAgents = detectAgents(root, io.env);
  const agentNames = options.client ?? (isInstall ? detectedAgents : CLIENT_NAMES);
  const targets = isInstall
    ? await findInstallTargets(agentNames, detectedAgents, root, io.env)
    : await findUninstallTargets(agentNames, root, io.env);
  const { changes: allChanges, problems } = await applyAgentEdits(targets, { root, env: io.env, isInstall, dryRun });

  // Uninstalling affects the rule index too. It frees up lines for the index, and may remove an import of AGENTS.md
  // that the index still needs.
  const affectsIndex = isInstall || (keepEdits(allChanges).length > 0 && containsRuleIndex(root));
  const hasRefreshedIndex = affectsIndex && !dryRun && hasRuleFiles(root);
  const indexFiles = hasRefreshedIndex ? await refreshIndex(paths, io) : [];

  return { isInstall, dryRun, agentNames, allChanges, problems, hasRefreshedIndex, indexFiles };
}

async function printWarnings(result: SetupResult, paths: ProjectPaths, io: ProgramIo): Promise<void> {
  const { isInstall, dryRun, allChanges, problems, hasRefreshedIndex } = result;
  for (const { message } of problems) io.stderr(`ctx: ${sanitizeLine(message)}\n`);

  const editWarnings = allChanges.map(({ warning }) => warning).filter((warning) => warning !== undefined);
  // Refreshing the index already reports these files.
  const staleFileWarnings = dryRun || hasRefreshedIndex ? [] : listStaleGeneratedFiles(paths.root);
  const linkWarnings = isInstall ? listTextLinks(paths.root) : [];
  for (const warning of [...editWarnings, ...staleFileWarnings, ...linkWarnings]) {
    io.stderr(`ctx: warning: ${sanitizeLine(warning)}\n`);
  }

  for (const { target } of isInstall ? keepEdits(allChanges) : []) {
    if (target.config?.removalNote !== undefined) io.stderr(`${target.config.removalNote}\n`);
  }

  const projectFiles = allChanges
    .filter(({ target, newText }) => target.inProject && newText !== undefined)
    .map(({ target }) => target.file);
  if (isInstall) await warnIfIgnored(paths, projectFiles, io);
}

function formatSetupJson(result: SetupResult, root: string, pathProblem: PathProblem | undefined): string {
  const configFiles = keepEdits(result.allChanges).map(({ target }) => target.file);
  const indexPaths = result.indexFiles.map((file) => path.join(root, file));
  return formatJsonOutput('agent_setup', {
    installed: result.isInstall,
    dry_run: result.dryRun,
    clients: result.agentNames,
    changed: [...new Set([...configFiles, ...indexPaths])],
    next: pathProblem?.advice ?? null,
  });
}

async function printChanges(result: SetupResult, io: ProgramIo): Promise<void> {
  const { isInstall, dryRun, allChanges, hasRefreshedIndex, indexFiles } = result;
  for (const change of keepEdits(allChanges)) io.stdout(await describeChange(change, dryRun, io.cwd));
  if (indexFiles.length > 0) io.stdout(`Updated the rule index in ${indexFiles.join(', ')}\n`);
  if (!isInstall && hasRefreshedIndex) io.stderr('Kept the rule index, so that agents can still find your rules.\n');
}

function printNextStep(result: SetupResult, pathProblem: PathProblem | undefined, io: ProgramIo): void {
  const { isInstall, dryRun, agentNames, allChanges, problems, indexFiles } = result;
  const changes = keepEdits(allChanges);
  const hasAgents = agentNames.length > 0;
  if (!hasAgents) io.stderr(`No agents were detected. Choose one with --client: ${CLIENT_NAMES.join(', ')}.\n`);

  const hasInstalled = isInstall && !dryRun && hasAgents && changes.length > 0;
  if (pathProblem !== undefined) {
    io.stderr(`ctx: warning: ${sanitizeLine(pathProblem.message)}. ${sanitizeLine(pathProblem.advice)}\n`);
  } else if (hasInstalled && problems.length === 0) {
    io.stderr('Start a new agent session, and approve the ctx server if the agent asks.\n');
  }

  const hasChangedFiles = changes.length > 0 || indexFiles.length > 0;
  if (hasChangedFiles || problems.length > 0) return;
  io.stderr(isInstall ? 'Everything is already set up.\n' : 'There was nothing to remove.\n');
}

export async function runAgentSetup(options: SetupOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const result = await applySetup(options, paths, io);
  await printWarnings(result, paths, io);
  context.exit.code = result.problems[0]?.codeInfo.exit ?? 0;

  // The installed files start `ctx` by name, so the agents must find it on their PATH.
  const { isInstall, agentNames } = result;
  const loginShellAgent = agentNames.map((name) => AGENTS[name]).find(({ hasLoginShell }) => hasLoginShell);
  const pathProblem = isInstall && agentNames.length > 0 ? findPathProblem(io.env, loginShellAgent) : undefined;

  if (options.json === true) {
    io.stdout(formatSetupJson(result, paths.root, pathProblem));
    return;
  }
  await printChanges(result, io);
  printNextStep(result, pathProblem, io);
}

function formatConfigSnippet(config: AgentConfigFile): string {
  const { path: steps, value } = config.values[0] ?? { path: [], value: {} };
  const [parent, name] = steps.map(String);
  if (config.format === 'yaml') return `${parent}:\n  ${name}: ${formatInlineJson(value)}\n`;
  if (config.format === 'script') return `#!/bin/sh\n${Object.values(value).join('\n')}\n`;
  return createConfigEdit(config).insert(undefined) ?? '';
}

async function listRecordFolders(root: string, env: Env): Promise<readonly string[]> {
  const { count, read } = await checkRecords(projectPaths(root), env);
  return count === 0 ? [] : (await read()).collection.folders;
}

/** Prints an agent's config files and instructions, for manual setup. */
export function printAgentConfig(name: AgentName, { io }: Pick<CommandContext, 'io'>): void {
  const { title, files, instructionFiles, note } = AGENTS[name];
  const parts = [
    ...Object.entries(files).map(([file, config]) => [file, formatConfigSnippet(config)] as const),
    [instructionFiles.at(-1) ?? 'AGENTS.md', `${INSTRUCTION_LINES.join('\n')}\n`] as const,
  ];
  const texts = parts.map(([file, text]) => `\n## ${file}\n\n${text}`);
  io.stdout([`# ${title}\n`, ...texts, note === undefined ? '' : `\n${note}\n`].join(''));
}
