/** Helpers for the commands that open or change a project's rule files. */

import { getErrorMessage } from '../../../core/base/errors';
import { showWarning } from '../../common/vscode-helpers';
import { showLocalEntry } from '../../feed/entries/entry-uri';
import type { RuleAddress } from '../../language/rule-links';
import { showRulePage } from '../../rules/rule-pages';
import type { RuleProject } from '../../rules/rule-project';
import type { RuleRow, RuleTarget } from '../../rules/rule-rows';
import { type App, requireTrust } from '../common/app';

/** Returns the target of a command that was run from a row of a rule view. */
export const getRuleTarget = (argument: unknown): RuleTarget | undefined =>
  typeof argument === 'object' && argument !== null ? (argument as RuleRow).target : undefined;

/**
 * Regenerates the rule index in AGENTS.md, and reloads the views. The rules are already saved, so a failure only
 * produces a warning.
 */
export async function refreshAgentIndex({ rules }: App, { id }: RuleProject): Promise<void> {
  const warnings = await rules.operations
    .call('updateIndex', id)
    .catch((error: unknown) => [`Couldn't update the rule index for agents. ${getErrorMessage(error)}`]);
  for (const warning of warnings) void showWarning(warning);
  await rules.workspace.byRoot(id)?.reload();
}

export async function updateRuleIndexCommand(app: App, argument: unknown): Promise<void> {
  const project = app.rules.workspace.byRoot(getRuleTarget(argument)?.root ?? '')?.project;
  if (project !== undefined && (await requireTrust())) await refreshAgentIndex(app, project);
}

/** Opens the page of the rule that is defined at a location, or the file itself if there is no valid rule. */
export async function openRule({ rules }: App, location: RuleAddress): Promise<void> {
  const rule = await rules.operations.call('findRule', location);
  await (rule === undefined ? showLocalEntry(location) : showRulePage(rule));
}
