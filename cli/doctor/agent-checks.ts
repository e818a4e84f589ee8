/** Checks that agents can use the configuration written by `ctx agent install`. */

import path from 'node:path';
import * as z from 'zod';
import type { ProgramIo } from '../../core/base/program-io';
import { tryParseJson } from '../../core/base/try-parse-json';
import { type Agent, AGENTS, CLIENT_NAMES, HOOK_PATTERN } from '../../core/client/agent-files/agent-configs';
import { applyAgentEdits, type ConfigChange } from '../../core/client/agent-files/apply-edits';
import { listTextLinks } from '../../core/client/agent-files/instruction-targets';
import { findConfigTargets, readAgentFile } from '../../core/client/agent-files/target-files';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { listStaleGeneratedFiles } from '../../core/client/rules/instruction-source';
import type { Env } from '../../core/machine/files/platform';
import { formatTrial, listTrials, runTrial } from '../agent-setup/hook-trials';
import { findPathProblem, getAgentEnv } from '../agent-setup/path-check';
import { sanitizeLine } from '../common/output';
import { type CheckResult, okResult, skippedResult, warningResult } from './check-result';

const UPDATE_CTX_ADVICE = 'Update the ctx that is on your PATH.';

const formatAgentTitles = (agents: readonly Agent[]): string =>
  [...new Set(agents.map(({ title }) => title))].join(', ');
const listAgents = (changes: readonly ConfigChange[]): Agent[] => changes.flatMap(({ target }) => target.agents);

/** Runs the commands that each agent is configured to run ("trials"), and warns about the first that fails. */
async function checkResponses(
  changes: readonly ConfigChange[],
  root: string,
  env: Env,
): Promise<CheckResult | undefined> {
  const agentEnv = getAgentEnv(env);
  const trials = changes.flatMap(({ target }) => {
    const { agents, config = { values: [] } } = target;
    return agents.flatMap((agent) => listTrials(config, agent, env).map((trial) => ({ agent, trial })));
  });

  // Agents share most commands, so each command runs only once.
  const outcomesByTrial = new Map<string, ReturnType<typeof runTrial>>();
  const results = await Promise.all(
    trials.map(async ({ agent, trial }) => {
      const key = JSON.stringify(trial);
      const outcomePromise = outcomesByTrial.get(key) ?? runTrial(trial, root, agentEnv);
      outcomesByTrial.set(key, outcomePromise);
      return { agent, trial, outcome: await outcomePromise };
    }),
  );

  const failures = results.filter(({ outcome }) => outcome !== 'ok');
  const agents = failures.map(({ agent }) => agent);
  const [firstFailure] = failures;
  if (firstFailure === undefined) return undefined;

  const titles = formatAgentTitles(agents);
  const pathProblem = findPathProblem(
    env,
    agents.find(({ hasLoginShell }) => hasLoginShell),
  );
  if (pathProblem !== undefined)
    return warningResult(`${titles}: ${sanitizeLine(pathProblem.message)}`, sanitizeLine(pathProblem.advice));
  if (firstFailure.outcome === 'wrong format')
    return warningResult(`${titles}: the agent would ignore the response from ctx`, UPDATE_CTX_ADVICE);
  const advice = `Run this command to see the error: ${sanitizeLine(formatTrial(firstFailure.trial))}`;
  return warningResult(`${titles}: no response from ctx`, advice);
}

function lacksHooks({ target, oldText: currentText = '' }: ConfigChange): boolean {
  const commands = target.config?.values.map(({ value }) => String(Reflect.get(Object(value), 'command'))) ?? [];
  return commands.some((command) => HOOK_PATTERN.test(command) && !currentText.includes(command));
}

const claudeSettingsSchema = z.object({
  disableAllHooks: z.boolean().optional(),
  disabledMcpjsonServers: z.array(z.string()).optional(),
});

/**
 * Warns if Claude Code's settings turn off the hooks or the ctx server. Claude Code saves a declined server in the
 * local settings, where it overrides the project's approval.
 */
function checkClaudeSettings(root: string): CheckResult | undefined {
  for (const name of ['.claude/settings.local.json', '.claude/settings.json']) {
    const settings = claudeSettingsSchema.safeParse(tryParseJson(readAgentFile(root, name))).data;
    if (settings?.disableAllHooks === true)
      return warningResult('Claude Code: hooks are turned off', `Remove "disableAllHooks" from ${name}.`);
    if (settings?.disabledMcpjsonServers?.includes('ctx') === true)
      return warningResult(
        'Claude Code: the ctx server is turned off',
        `Remove "ctx" from "disabledMcpjsonServers" in ${name}.`,
      );
  }
  return undefined;
}

function checkHooks(changes: readonly ConfigChange[]): CheckResult | undefined {
  const outdatedAgents = listAgents(changes.filter(lacksHooks));
  if (outdatedAgents.length === 0) return undefined;
  const problem = `${formatAgentTitles(outdatedAgents)}: hooks are missing or out of date`;
  return warningResult(problem, 'Update them: ctx agent install');
}

function checkOutdated(changes: readonly ConfigChange[]): CheckResult | undefined {
  const outdatedAgents = listAgents(changes.filter(({ isOutdated }) => isOutdated));
  if (outdatedAgents.length === 0) return undefined;
  const problem = `${formatAgentTitles(outdatedAgents)}: the configuration is out of date`;
  return warningResult(problem, 'Update it: ctx agent install');
}

function checkInstructions(root: string): CheckResult | undefined {
  const [problem] = [...listTextLinks(root), ...listStaleGeneratedFiles(root)];
  return problem === undefined
    ? undefined
    : warningResult("agents don't get the current instructions", sanitizeLine(problem));
}

export async function checkAgents({ root }: ProjectPaths, { env, cwd }: ProgramIo): Promise<CheckResult> {
  const request = { root, env, isInstall: true, dryRun: true };
  const { changes, problems } = await applyAgentEdits(findConfigTargets(CLIENT_NAMES, root, env), request);

  // Symlinks to the user's own dotfiles aren't a problem.
  const problemMessages = problems.filter(({ subcode }) => subcode !== 'outside_project').map(({ message }) => message);
  for (const { oldText: currentText = '', warning } of changes) {
    if (warning !== undefined && currentText.includes('ctx')) problemMessages.push(warning);
  }
  if (problemMessages.length > 0)
    return warningResult(problemMessages.map(sanitizeLine).join('\n'), 'Fix the problem, then run: ctx agent install');

  const installedConfigs = changes.filter(({ wasSetUp }) => wasSetUp);
  const agents = listAgents(installedConfigs);
  if (agents.length === 0)
    return skippedResult('no agents are set up to search shared entries', 'Set them up: ctx agent install');

  const warning =
    (await checkResponses(installedConfigs, root, env)) ??
    checkHooks(installedConfigs) ??
    checkOutdated(installedConfigs) ??
    (agents.includes(AGENTS.claude) ? checkClaudeSettings(root) : undefined) ??
    checkInstructions(root);
  if (warning !== undefined) return warning;

  const result = okResult(`${formatAgentTitles(agents)}: ctx starts and responds`);
  const rootOnlyAgents = agents.filter(({ needsRootFolder }) => needsRootFolder);
  if (rootOnlyAgents.length > 0 && path.relative(root, cwd) !== '')
    return {
      ...result,
      next: `In a subfolder, ${formatAgentTitles(rootOnlyAgents)} won't run the hooks. Start in ${sanitizeLine(root)}.`,
    };
  return result;
}
