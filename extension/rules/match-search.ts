/** Keeps a rule's matches current with few searches of the whole project. Does not import `vscode`. */
import { toRelativePath } from '../../core/machine/files/relative-path';
import { isWithinFolder } from '../language/rules/document-projects';
import { mergeMatchLists } from './match-lists';
import type { MatchList, RulePageData, RuleReference, UnsavedFile } from './rule-info';
import type { RuleServiceClient } from './service-client';

/** After more changes than this, as in a branch switch, the project is searched again without looking at them. */
const MAX_CHANGED_PATHS = 1_000;

interface MatchQuery {
  readonly root: string;
  readonly reference: RuleReference;
  readonly rule: Pick<RulePageData, 'checks' | 'globs'>;
  readonly unsaved: readonly UnsavedFile[];
}

export class MatchSearch {
  private savedSearch: { readonly key: string; readonly result: Promise<MatchList | undefined> } | undefined;
  /** The absolute paths that have changed on disk since the last call to {@link find}. */
  private readonly changedPaths = new Set<string>();

  constructor(private readonly service: Pick<RuleServiceClient, 'call'>) {}

  /** Records that a file or folder was created, changed or deleted. */
  recordChange(absolutePath: string): void {
    this.changedPaths.add(absolutePath);
    if (this.changedPaths.size <= MAX_CHANGED_PATHS) return;
    this.savedSearch = undefined;
    this.changedPaths.clear();
  }

  /** Typing repeats only the search of the unsaved files. @returns undefined if the rule doesn't look at text */
  async find(query: MatchQuery): Promise<MatchList | undefined> {
    const { root, reference, unsaved } = query;
    const savedMatches = await this.findInSavedFiles(query);
    if (savedMatches === undefined || unsaved.length === 0) return savedMatches;
    const unsavedMatches = await this.service.call('findUnsavedMatches', root, reference, unsaved);
    return unsavedMatches === undefined ? savedMatches : mergeMatchLists(savedMatches, unsavedMatches);
  }

  private findInSavedFiles({ root, reference, rule, unsaved }: MatchQuery): Promise<MatchList | undefined> {
    const unsavedPaths = unsaved.map(({ file }) => file);
    const key = JSON.stringify([rule.checks, rule.globs, unsavedPaths]);
    const changedPaths = [...this.changedPaths]
      .filter((changedPath) => isWithinFolder(root, changedPath))
      .map((changedPath) => toRelativePath(root, changedPath));
    this.changedPaths.clear();
    const search = (): Promise<MatchList | undefined> =>
      this.service.call('findMatches', root, reference, unsavedPaths);
    // A build or a log writes files all the time, and those are usually ignored or outside the rule's globs.
    const searchIfStale = async (matches: MatchList | undefined): Promise<MatchList | undefined> => {
      if (matches === undefined || changedPaths.length === 0) return matches;
      const isStale = await this.service.call('areMatchesStale', root, reference, changedPaths, matches.files);
      return isStale ? search() : matches;
    };
    const result = this.savedSearch?.key === key ? this.savedSearch.result.then(searchIfStale, search) : search();
    this.savedSearch = { key, result };
    return result;
  }
}
