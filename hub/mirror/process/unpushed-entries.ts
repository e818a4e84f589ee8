/**
 * Tells two kinds of entry apart that users shared before their project was mirrored, and that the branch lacks. One
 * that the branch has deleted is retired. One that it never had isn't pushed yet, and becomes a draft.
 */

import { CONTEXT_DIR } from '../../../core/client/project/project-directory';
import { removeExtension } from '../../../core/documents/guides/page-names';
import { getName } from '../../../core/documents/records/paths';
import type { VersionLister } from '../../../core/machine/git/document-history';
import { streamPatchLines } from '../../../core/machine/git/file-changes';
import { isDerivedId } from '../../../core/model/context-files/model';
import { getTitle } from '../../../core/model/entry/entry';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { RULE_ID_PREFIX } from '../../../core/model/entry/rule-id';
import { getDeclaredStage } from '../../../core/model/entry/status';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { isDemotion } from '../../../core/model/lifecycle/demotion';
import { isReviewedVersion } from '../../../core/rules/following/hub-rules';
import type { Chain, LoggedVersion, ProjectChains, TipItem } from '../tip/tip';

/** Reads the IDs, headings and tasks that commits have removed from `.context`. */
async function readRemoved(clone: string, prefix: string): Promise<{ ids: ReadonlySet<string>; titles: string }> {
  const ids = new Set<string>();
  const titleLines: string[] = [];
  for await (const line of streamPatchLines(clone, [`:(literal)${prefix}${CONTEXT_DIR}`])) {
    if (!line.startsWith('-')) continue;
    const [, id] = /ctx:id=(\S+)/.exec(line) ?? [];
    if (id !== undefined) ids.add(id);
    if (/^-\s*(?:#|[-*+] )/.test(line)) titleLines.push(line);
  }
  return { ids, titles: titleLines.join('\n') };
}

/** Whether only users have shared the entry, and readers still take it to apply. */
function isSharedByHand({ kind, shown, versions }: Chain): boolean {
  if (kind === 'adoption' || shown === undefined || getDeclaredStage(shown) === 'obsolete') return false;
  return !versions.some(isReviewedVersion);
}

/** Finds the chains that the branch never had, and that aren't drafts yet. */
export async function findUnpushedChains(
  { clone, prefix, listVersions }: { clone: string; prefix: string; listVersions: VersionLister },
  chains: ProjectChains,
  items: readonly TipItem[],
): Promise<ReadonlySet<Chain>> {
  const present = new Set(items.map(({ id, kind }) => chains.find(id, kind)));
  const missing = chains.all.filter((chain) => !present.has(chain) && isSharedByHand(chain) && !isDemoted(chain));
  if (missing.length === 0) return new Set();

  const removed = await readRemoved(clone, prefix);
  const paths = new Set((await listVersions()).map(({ path }) => path));
  const ruleFiles = [...paths].filter((path) => /(?:^|\/)rules\//.test(path));
  const ruleIds = new Set(ruleFiles.map((file) => RULE_ID_PREFIX + removeExtension(getName(file)).toLowerCase()));

  const wasOnBranch = (version: LoggedVersion): boolean => {
    const { id, content } = version;
    if (ruleIds.has(id) || removed.ids.has(id) || paths.has(findRecordPath(version) ?? '')) return true;
    // An entry without an ID comment has only its title to go by.
    const hasNoComment = isDerivedId(id) && !version.isWithheld && parseRecordContent(content) === undefined;
    return hasNoComment && removed.titles.includes(getTitle(content));
  };
  return new Set(missing.filter(({ versions }) => !versions.some(wasOnBranch)));
}

/** Whether a pass has made the entry a draft, and nothing has put it into effect since. */
export function isDemoted({ versions, lastFinal }: Chain): boolean {
  const demotion = versions.findLast(isDemotion);
  return demotion !== undefined && demotion.sequence > (lastFinal?.sequence ?? 0);
}
