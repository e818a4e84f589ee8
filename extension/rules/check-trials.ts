/** Tries the checks that guidelines suggest against a project's code. Does not import `vscode`. */
import { HubError } from '../../core/base/errors';
import { buildRuleFile } from '../../core/client/rules/create-rule';
import { listProjectFiles } from '../../core/client/rules/project-changes';
import type { Rule } from '../../core/rules/model';
import type { SuggestedCheck } from './guideline-checks';
import { findProjectMatches } from './project-matches';
import type { CheckTrial } from './rule-info';
import { suggestGlob, toDraftDefinition } from './suggestions';

/** Documents quote the code that they forbid, starting with the guideline itself. */
const EXCLUDE_DOCUMENTS_GLOB = '!**/*.{md,mdc,mdx,rst,adoc,txt}';
const EXCLUDE_INSTRUCTIONS_GLOB = '!.*rules';
const MAX_FILE_TYPES = 8;
/** File types that a guideline means together, even if only one of them has a match today. */
const FILE_TYPE_FAMILIES = [
  /\.[cm]?[jt]sx?$|\.vue$|\.svelte$/,
  /\.(?:c|cc|cpp|h|hpp)$/,
  /\.ya?ml$/,
  /\.s?css$/,
  /\.kts?$/,
];

export interface TrialRequest {
  readonly suggestion: SuggestedCheck;
  /** The files that the guideline is limited to. Empty if it applies to the whole project. */
  readonly globs: readonly string[];
}

const toSearchedGlobs = (globs: readonly string[]): string[] =>
  globs.some((glob) => /\b(?:md|mdc|mdx|rst|adoc|txt)\b/.test(glob))
    ? [...globs]
    : [...globs, EXCLUDE_DOCUMENTS_GLOB, EXCLUDE_INSTRUCTIONS_GLOB];

/** @returns undefined if the matches don't point to a few file types */
function narrowToFileTypes(matchedFiles: readonly string[], projectGlobs: readonly string[]): string[] | undefined {
  const globs = [...new Set(matchedFiles.map(suggestGlob))];
  const families = FILE_TYPE_FAMILIES.filter((family) => globs.some((glob) => family.test(glob)));
  const relatedGlobs = projectGlobs.filter((glob) => families.some((family) => family.test(glob)));
  return globs.length === 0 || globs.length > MAX_FILE_TYPES
    ? undefined
    : [...new Set([...globs, ...relatedGlobs])].sort();
}

/** @returns undefined if a glob is invalid. That is reported if the user creates the rule, and doesn't hold up the others. */
function buildTrialRule({ suggestion, globs }: TrialRequest, index: number): Rule | undefined {
  const draft = { title: 'Draft', body: '', globs: toSearchedGlobs(globs) };
  try {
    return buildRuleFile(`draft-${index}`, toDraftDefinition(draft, [suggestion.check])).rule;
  } catch (error) {
    if (error instanceof HubError) return undefined;
    throw error;
  }
}

/** Counts each check's matches, and suggests its globs. The project is read once. */
export async function trySuggestedChecks(root: string, requests: readonly TrialRequest[]): Promise<CheckTrial[]> {
  const rulesByRequest = requests.map(buildTrialRule);
  const rules = rulesByRequest.filter((rule) => rule !== undefined);
  const matchLists = await findProjectMatches(root, rules);
  const projectGlobs = [...new Set((await listProjectFiles(root, [])).map(suggestGlob))];
  return requests.map(({ suggestion, globs }, index) => {
    const matches = matchLists[rules.findIndex((rule) => rule === rulesByRequest[index])] ?? {
      count: 0,
      isComplete: false,
      files: [],
      listed: [],
    };
    const narrowedGlobs = globs.length === 0 ? narrowToFileTypes(matches.files, projectGlobs) : undefined;
    return { ...suggestion, matches, globs: narrowedGlobs ?? toSearchedGlobs(globs) };
  });
}
