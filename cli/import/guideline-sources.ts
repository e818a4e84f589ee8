/** Finds a project's written guidelines, and tells the user how to turn them into checks. */
import fs from 'node:fs';
import path from 'node:path';
import type { GuidelineSources } from '../../core/agent/draft-procedure';
import { getAgentRuleFolder, isAgentInstructions, isContributorGuide } from '../../core/import/source-locations';
import { compareStrings } from '../../core/markdown/fields';
import { AGENT_BLOCK_BEGIN, AGENT_BLOCK_END } from '../../core/rules/agent-block';
import { readAgentFile } from '../agent-setup/target-files';
import { listSearchedFiles } from './source-files';

/** Whether an instruction file has any text besides the block that ctx wrote. */
function hasOwnText(root: string, file: string): boolean {
  const text = readAgentFile(root, file).trim();
  return text !== '' && !(text.startsWith(AGENT_BLOCK_BEGIN) && text.endsWith(AGENT_BLOCK_END));
}

/** Finds the files in which a project has written down its guidelines, with the shallowest first. */
export async function findGuidelineSources(root: string): Promise<GuidelineSources> {
  const depthOf = (file: string): number => file.split('/').length;
  const files = (await listSearchedFiles(root))
    .filter((file) => (isAgentInstructions(file) || isContributorGuide(file)) && fs.existsSync(path.join(root, file)))
    .sort((a, b) => depthOf(a) - depthOf(b) || compareStrings(a, b));
  const instructions = files.filter(isAgentInstructions);
  return {
    instructionFiles: instructions.filter((file) => getAgentRuleFolder(file) === undefined && hasOwnText(root, file)),
    guides: files.filter((file) => !isAgentInstructions(file)),
    ruleFolders: [...new Set(instructions.flatMap((file) => getAgentRuleFolder(file) ?? []))],
  };
}
