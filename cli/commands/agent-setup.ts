/** Implements `ctx agent install`, `uninstall` and `config`: selects the agents and reports which files change. */

import path from 'node:path';
import { formatInlineJson } from '../../core/base/inline-json';
import {
  type AgentName,
  AGENTS,
  CLIENT_NAMES,
  type AgentConfigFile,
} from '../../core/client/agent-files/agent-configs';
import { applyAgentEdits, type ConfigChange } from '../../core/client/agent-files/apply-edits';
import { asUpdateEdit, INSTRUCTION_LINES } from '../../core/client/agent-files/instruction-block';
import {
  containsRuleIndex,
  findInstructionTargets,
  listTextLinks,
} from '../../core/client/agent-files/instruction-targets';
import { createConfigEdit, detectAgents, findConfigTargets } from '../../core/client/agent-files/target-files';
import { projectPaths } from '../../core/client/project/project-directory';
import { checkRecords } from '../../core/client/records/load-records';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { listStaleGeneratedFiles } from '../../core/client/rules/instruction-source';
import type { Env } from '../../core/machine/files/platform';
import { findPathProblem } from '../agent-setup/path-check';
import { formatJsonOutput, type JsonFlag, sanitizeLine } from '../common/output';
import { warnIfIgnored } from '../common/warn-if-ignored';
import { requireCurrentProject, type CommandContext } from './command-context';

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
  const agentTitles = target.readers.length === 0 ? 'all agents' : target.readers.map(({ title }) => title).join(', ');
  const agentsLabel = target.inProject ? agentTitles : `${agentTitles}, for all your projects`;
  if (!dryRun) return `${pastTense} ${file} (${agentsLabel})\n`;

  const { formatLineDiff } = await import('../common/line-diff');
  const diff = formatLineDiff(decodeForDisplay(oldText), decodeForDisplay(newText));
  return `Would ${verb} ${file} (${agentsLabel})\n${diff}`;
}

/**
 * Returns the files to edit when uninstalling. Agents that share a config file are uninstalled together. An instruction
 * block is removed when the last agent that reads it is uninstalled.
 */
async function findUninstallTargets(agentNames: readonly AgentName[], root: string, env: Env) {
  // A target is a file to edit, and its `readers` are the agents that read it.
  const allTargets = findConfigTargets(CLIENT_NAMES, root, env);

  // Select the named agents, and those that share a config file with them. The skill's file has no config values, so
  // agents that only have that file in common can be uninstalled separately.
  const selectedAgents = allTargets
    .filter(({ config }) => config?.values.length !== 0)
    .filter(({ readers }) => agentNames.some((name) => readers.includes(AGENTS[name])))
    .flatMap(({ readers }) => readers);
  const selectedTargets = allTargets.filter(({ readers }) => readers.some((agent) => selectedAgents.includes(agent)));

  // A dry run shows what is installed. If only some agents are selected and none is installed, leave the instructions.
  const { changes } = await applyAgentEdits(allTargets, { root, env, isInstall: false, dryRun: true });
  const installedTargets = changes.filter(({ wasSetUp }) => wasSetUp).map(({ target }) => target);
  const isAnySelectedInstalled = installedTargets.some((target) => selectedTargets.includes(target));
  if (selectedTargets.length < allTargets.length && !isAnySelectedInstalled) return selectedTargets;

  // If no other agent stays installed, remove the instruction blocks too.
  const otherAgents = installedTargets
    .filter((target) => !selectedTargets.includes(target))
    .flatMap(({ readers }) => readers);
  const remainingAgents = CLIENT_NAMES.filter((name) => otherAgents.includes(AGENTS[name]));
  if (remainingAgents.length === 0) return [...selectedTargets, ...findInstructionTargets(agentNames, root, env)];

  // Keep the blocks that a remaining agent reads. If such a block only refers to a removed block, replace the reference
  // with the full text.
  const keptBlocks = findInstructionTargets(remainingAgents, root, env, await listRecordFolders(root, env));
  return [...selectedTargets, ...keptBlocks.map((target) => ({ ...target, edit: asUpdateEdit(target.edit) }))];
}

export async function runAgentSetup(options: SetupOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  const paths = requireCurrentProject(context);
  const { root } = paths;
  const isInstall = options.install === true;
  const dryRun = options.dryRun === true;

  // Choose the agents, and edit their files.
  const detectedAgents = detectAgents(root, io.env);
  const agentNames = options.client ?? (isInstall ? detectedAgents : CLIENT_NAMES);
  const agentsInUse = [...new Set([...agentNames, ...detectedAgents])];
  const targets = isInstall
    ? [
        ...findConfigTargets(agentNames, root, io.env),
        ...findInstructionTargets(agentsInUse, root, io.env, await listRecordFolders(root, io.env)),
      ]
    : await findUninstallTargets(agentNames, root, io.env);
  const { changes: allChanges, problems } = await applyAgentEdits(targets, { root, env: io.env, isInstall, dryRun });
  const changes = allChanges.filter(({ oldText, newText }) => oldText !== newText);

  // Refresh the rule index, which lists the project's rules for agents. Uninstalling affects it too: that frees up
  // lines for the index, and may remove an import of AGENTS.md that the index still needs.
  const affectsIndex = isInstall || (changes.length > 0 && containsRuleIndex(root));
  const shouldRefreshIndex = affectsIndex && !dryRun && hasRuleFiles(root);
  const refreshIndex = async (): Promise<readonly string[]> => {
    const { changeRules, openRuleCheckout } = await import('../common/open-checkout');
    return (await changeRules(await openRuleCheckout(paths, io), { kind: 'index' }, io)).files;
  };
  const indexFiles = shouldRefreshIndex ? await refreshIndex() : [];

  // Report problems and warnings.
  for (const { message } of problems) io.stderr(`ctx: ${sanitizeLine(message)}\n`);
  const editWarnings = allChanges.map(({ warning }) => warning).filter((warning) => warning !== undefined);
  // Refreshing the index already reports these files.
  const staleFileWarnings = dryRun || shouldRefreshIndex ? [] : listStaleGeneratedFiles(root);
  const linkWarnings = isInstall ? listTextLinks(root) : [];
  for (const warning of [...editWarnings, ...staleFileWarnings, ...linkWarnings]) {
    io.stderr(`ctx: warning: ${sanitizeLine(warning)}\n`);
  }
  const projectFiles = allChanges
    .filter(({ target, newText }) => target.inProject && newText !== undefined)
    .map(({ target }) => target.file);
  if (isInstall) await warnIfIgnored(paths, projectFiles, io);
  context.exit.code = problems[0]?.codeInfo.exit ?? 0;

  // Print the result, as JSON or as text.
  const hasAgents = agentNames.length > 0;
  const loginShellAgent = agentNames.map((name) => AGENTS[name]).find(({ hasLoginShell }) => hasLoginShell);
  const pathProblem = isInstall && hasAgents ? findPathProblem(io.env, loginShellAgent) : undefined;
  if (options.json === true) {
    const configFiles = changes.map(({ target }) => target.file);
    const indexPaths = indexFiles.map((file) => path.join(root, file));
    const changedFiles = [...new Set([...configFiles, ...indexPaths])];
    const advice = pathProblem?.advice ?? null;
    io.stdout(
      formatJsonOutput('agent_setup', {
        installed: isInstall,
        dry_run: dryRun,
        clients: agentNames,
        changed: changedFiles,
        next: advice,
      }),
    );
    return;
  }

  for (const change of changes) io.stdout(await describeChange(change, dryRun, io.cwd));
  if (indexFiles.length > 0) io.stdout(`Updated the rule index in ${indexFiles.join(', ')}\n`);
  if (!isInstall && shouldRefreshIndex) io.stderr('Kept the rule index, so that agents can still find your rules.\n');

  // Tell the user what to do next.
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
