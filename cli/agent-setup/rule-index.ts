/** Updates the rule index after a command has changed the rules. */
import type { ProgramIo } from '../../core/base/program-io';
import { syncRuleIndex } from '../../core/client/agent-files/write-rule-index';
import { createNoticePrinter } from '../common/output';

/** Prints a failure as a warning. @returns the changed files */
export async function refreshRuleIndex(root: string, io: ProgramIo): Promise<readonly string[]> {
  const { files, warnings } = await syncRuleIndex(root, io.env);
  for (const warning of warnings) createNoticePrinter(io)(warning);
  return files;
}
