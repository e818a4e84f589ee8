/** Orders guidelines by how well they would work as rules. Does not import `vscode`. */
import { pluralize } from '../../core/base/units';
import { toSingleLine } from '../../core/entry/untrusted-text';
import { type SuggestedCheck, suggestChecks } from './guideline-checks';
import type { Guideline, MatchList } from './rule-info';
import type { RuleServiceClient } from './service-client';

/** Each pattern adds to the time of the search. */
const MAX_COUNTED_GUIDELINES = 100;

export interface RankedGuideline {
  readonly guideline: Guideline;
  /** Whether the guideline names code to avoid. */
  readonly isCheckable: boolean;
  /** The matches of that code, once they have been counted. */
  readonly matches: MatchList | undefined;
}

const findBestCheck = ({ draft }: Guideline): SuggestedCheck | undefined =>
  suggestChecks(draft.title).find(({ isDiscouraged }) => isDiscouraged);

/** Puts violated guidelines first, then the other checkable ones, and otherwise keeps their order. */
export function rankGuidelines(
  guidelines: readonly Guideline[],
  matches: ReadonlyMap<Guideline, MatchList | undefined> = new Map(),
): RankedGuideline[] {
  const score = (item: RankedGuideline): number => Number(item.isCheckable) + Math.sign(item.matches?.count ?? 0);
  return guidelines
    .map((guideline) => ({
      guideline,
      isCheckable: findBestCheck(guideline) !== undefined,
      matches: matches.get(guideline),
    }))
    .sort((a, b) => score(b) - score(a));
}

export async function countGuidelineMatches(
  service: RuleServiceClient,
  root: string,
  guidelines: readonly Guideline[],
): Promise<RankedGuideline[]> {
  const trialRequests = guidelines
    .flatMap((guideline) => {
      const suggestion = findBestCheck(guideline);
      return suggestion === undefined ? [] : [{ guideline, suggestion, globs: guideline.draft.globs }];
    })
    .slice(0, MAX_COUNTED_GUIDELINES);
  const trials = await service.call('tryChecks', root, trialRequests);
  return rankGuidelines(
    guidelines,
    new Map(trialRequests.map(({ guideline }, index) => [guideline, trials[index]?.matches])),
  );
}

/** For example, "AGENTS.md has 23 guidelines". */
export function describeGuidelines(guidelines: readonly Guideline[]): string {
  const [firstFile = '', ...otherFiles] = new Set(guidelines.map(({ file }) => toSingleLine(file)));
  const otherFilesText = otherFiles.length === 1 ? otherFiles.join() : `${otherFiles.length} other files`;
  return `${firstFile} ${otherFiles.length === 0 ? 'has' : `and ${otherFilesText} have`} ${pluralize(guidelines.length, 'guideline')}`;
}
