/** Finds a project's written guidelines. */
import fs from 'node:fs';
import path from 'node:path';
import type { GuidelineSources } from '../../agent/draft-procedure';
import { getAgentRuleFolder, isAgentInstructions, isContributorGuide } from '../../import/source-locations';
import { compareStrings } from '../../markdown/fields';
import { AGENT_BLOCK_BEGIN, AGENT_BLOCK_END } from '../../rules/agent-block';
import { listSearchedFiles } from './searched-files';

/** Whether an instruction file has any text besides the block that ctx wrote. */
function hasOwnText(root: string, file: string): boolean {
  try {
    const absolutePath = path.join(root, file);
    const text = fs.statSync(absolutePath).isFile() ? fs.readFileSync(absolutePath, 'latin1').trim() : '';
    return text !== '' && !(text.startsWith(AGENT_BLOCK_BEGIN) && text.endsWith(AGENT_BLOCK_END));
  } catch {
    return false;
  }
}

/** Finds the files in which a project has written down its guidelines, with the shallowest first. */
async function listGuidelineFiles(root: string): Promise<string[]> {
  const getDepth = (file: string): number => file.split('/').length;
  return (await listSearchedFiles(root))
    .filter((file) => (isAgentInstructions(file) || isContributorGuide(file)) && fs.existsSync(path.join(root, file)))
    .sort((a, b) => getDepth(a) - getDepth(b) || compareStrings(a, b));
}

export async function findGuidelineSources(root: string): Promise<GuidelineSources> {
  const files = await listGuidelineFiles(root);
  const instructionFiles = files.filter(isAgentInstructions);
  return {
    instructionFiles: instructionFiles.filter(
      (file) => getAgentRuleFolder(file) === undefined && hasOwnText(root, file),
    ),
    guides: files.filter((file) => !isAgentInstructions(file)),
    ruleFolders: [...new Set(instructionFiles.flatMap((file) => getAgentRuleFolder(file) ?? []))],
  };
}
