/**
 * Suggests turning a project's written guidelines into rules. `ctx init`, `ctx import` and `ctx rules` print this
 * advice.
 */

import type { AskGit } from '../../core/base/ask-git';
import type { ProgramIo } from '../../core/base/program-io';
import { pluralize } from '../../core/base/units';
import { findGuidelineSources } from '../../core/client/project/guideline-sources';
import { loadProjectRules } from '../../core/client/rules/load-rules';
import { hasChecks, RULES_CONFIG_FILE } from '../../core/rules/formats/model';
import { sanitizeLine } from '../common/output';

const MAX_LISTED_PATHS = 3;

function formatPathList(paths: readonly string[]): string {
  const omittedCount = paths.length - MAX_LISTED_PATHS;
  const names = omittedCount > 0 ? [...paths.slice(0, MAX_LISTED_PATHS), pluralize(omittedCount, 'other file')] : paths;
  return new Intl.ListFormat('en-GB').format(names);
}

/** @returns paragraphs of lines, which aren't sanitized yet */
export async function listGuidelineAdvice(
  root: string,
  projectRules = loadProjectRules(root),
  askGit?: AskGit,
): Promise<string[][]> {
  const { instructionFiles, ruleFolders } = await findGuidelineSources(root, askGit);
  const configuredFolders = projectRules.config.folders.map(({ path }) => path);
  const unusedFolders = ruleFolders.filter(
    (folder) => !configuredFolders.some((path) => `${path}/`.startsWith(`${folder}/`)),
  );
  const guidelinePaths = [...instructionFiles, ...ruleFolders];

  const sections: string[][] = [];
  if (unusedFolders.length > 0) {
    sections.push([
      `To use the rules in ${formatPathList(unusedFolders)} where they are, set this in ${RULES_CONFIG_FILE}:`,
      `  folders: [${[...configuredFolders, ...unusedFolders].join(', ')}]`,
    ]);
  }
  if (guidelinePaths.length > 0 && !projectRules.localRules.some(hasChecks)) {
    sections.push([
      `Found guidelines in ${formatPathList(guidelinePaths)}. Nothing checks them yet.`,
      'To turn them into checks, tell your AI agent: Run "ctx rules --draft" and follow it.',
    ]);
  }
  return sections;
}

export async function printGuidelineAdvice(root: string, io: ProgramIo, askGit = io.askGit): Promise<void> {
  const sections = await listGuidelineAdvice(root, loadProjectRules(root), askGit);
  for (const lines of sections) io.stderr(`\n${lines.map(sanitizeLine).join('\n')}\n`);
}
