/** Finds the files in which a project has written down its guidelines: agent instructions, guides and skills. */

import fs from 'node:fs';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import {
  getAgentRuleFolder,
  isAgentInstructions,
  isContributorGuide,
  isProjectSkill,
} from '../../documents/records/formats/source-locations';
import type { GuidelineSources } from '../../integrations/agent/draft-procedure';
import { compareStrings } from '../../model/context-files/fields';
import { AGENT_BLOCK_BEGIN, AGENT_BLOCK_END } from '../../rules/base/agent-block';
import { listSearchedFiles } from './searched-files';

/** The skills that `ctx agent install` writes. */
const CTX_SKILL = /\/(?:team-knowledge|draft-rules)\/SKILL\.md$/;

/** Whether an instruction file has any text besides the block that ctx wrote. */
function hasOwnText(root: string, file: string): boolean {
  try {
    const absolutePath = path.join(root, file);
    const text = fs.statSync(absolutePath).isFile() ? fs.readFileSync(absolutePath, 'latin1').trim() : '';
    const isOnlyCtxBlock = text.startsWith(AGENT_BLOCK_BEGIN) && text.endsWith(AGENT_BLOCK_END);
    return text !== '' && !isOnlyCtxBlock;
  } catch {
    return false;
  }
}

/** Keeps one path for each file, and prefers the file itself to a link. Broken links are dropped. */
function omitLinkedCopies(root: string, files: readonly string[]): string[] {
  const realRoot = fs.realpathSync.native(root);
  const filesByRealPath = new Map<string, string>();
  for (const file of files) {
    const absolutePath = path.join(root, file);
    if (!fs.existsSync(absolutePath)) continue;
    const realPath = fs.realpathSync.native(absolutePath);
    const isLink = realPath !== path.join(realRoot, file);
    if (!isLink || !filesByRealPath.has(realPath)) filesByRealPath.set(realPath, file);
  }
  const keptFiles = new Set(filesByRealPath.values());
  return files.filter((file) => keptFiles.has(file));
}

const isTeamSkill = (file: string): boolean => isProjectSkill(file) && !CTX_SKILL.test(file);

/** Finds the files in which a project has written down its guidelines, with the shallowest first. */
async function listGuidelineFiles(root: string, askGit?: AskGit): Promise<string[]> {
  const getDepth = (file: string): number => file.split('/').length;
  const files = (await listSearchedFiles(root, askGit))
    .filter((file) => isAgentInstructions(file) || isContributorGuide(file) || isTeamSkill(file))
    .sort((a, b) => getDepth(a) - getDepth(b) || compareStrings(a, b));
  return omitLinkedCopies(root, files);
}

export async function findGuidelineSources(root: string, askGit?: AskGit): Promise<GuidelineSources> {
  const files = await listGuidelineFiles(root, askGit);
  const agentFiles = files.filter(isAgentInstructions);
  const otherFiles = files.filter((file) => !isAgentInstructions(file));
  const ruleFolders = agentFiles.map((file) => getAgentRuleFolder(file)).filter((folder) => folder !== undefined);
  return {
    instructionFiles: agentFiles.filter((file) => getAgentRuleFolder(file) === undefined && hasOwnText(root, file)),
    guides: otherFiles.filter((file) => !isTeamSkill(file)),
    skills: otherFiles.filter(isTeamSkill),
    ruleFolders: [...new Set(ruleFolders)],
  };
}
