/** Helpers for the commands that open or change a project's rule files. */
import { getErrorMessage } from '../../core/base/errors';
import type { RuleDefinition } from '../../core/rules/format-rule';
import { showWarning } from '../common/vscode-helpers';
import { showLocalEntry } from '../feed/entry-document-provider';
import type { RuleAddress } from '../language/rule-links';
import { showIgnoredWarning } from '../project/ignored-warning';
import type { Project } from '../project/project';
import { showRulePage } from '../rules/rule-pages';
import type { RuleProject } from '../rules/rule-project';
import type { RuleRow, RuleTarget } from '../rules/rule-rows';
import { type App, ensureContextFolder } from './app';

export const RULE_COMMAND_TIMEOUT_MS = 60_000;

/** Returns the target of a command that was run from a row of a rule view. */
export const getRuleTarget = (argument: unknown): RuleTarget | undefined =>
  typeof argument === 'object' && argument !== null ? (argument as RuleRow).target : undefined;

/**
 * Regenerates the rule index in AGENTS.md, and reloads the views. The rules are already saved, so a failure only
 * produces a warning.
 */
export async function refreshAgentIndex({ hub, rules }: App, { id }: RuleProject): Promise<void> {
  await hub.runJsonCommand(id, ['rules', 'update', '--offline'], RULE_COMMAND_TIMEOUT_MS).catch((error: unknown) => {
    void showWarning(`Couldn't update the rule index for agents. ${getErrorMessage(error)}`);
  });
  await rules.workspace.byRoot(id)?.reload();
}

/** Writes a rule, and the project's `.context` folder if it has none. @returns the file's absolute path */
export async function createRuleFile(
  app: App,
  project: Project,
  definition: RuleDefinition,
  name?: string,
): Promise<string> {
  await ensureContextFolder(project);
  const file = await app.rules.service.call('create', project.id, definition, name);
  void showIgnoredWarning(project.paths, [file]);
  return file;
}

/** Opens the page of the rule that is defined at a location, or the file itself if there is no valid rule. */
export async function openRule({ rules }: App, location: RuleAddress): Promise<void> {
  const rule = await rules.service.call('findRule', location);
  await (rule === undefined ? showLocalEntry(location) : showRulePage(rule));
}
