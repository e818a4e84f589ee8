/** Finds what an edit has changed, for the entry's card on the What's New page. Does not import `vscode`. */

import type { Catalog } from '../../../core/client/catalog/catalog';
import { entryKey } from '../../../core/model/entry/entry';
import { hasReadPast, type ReadMark } from '../../../core/model/entry/read-mark';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { isDraft, type Version } from '../../../core/model/lifecycle/lifecycle';
import type { PageNode } from '../../../core/reading/page/tree';
import type { ReceivedView } from '../../../core/reading/view/entry-view';
import { findHistory, findVersionChange } from '../entries/entry-page';
import { buildBriefDiff } from './build-diff';

interface ListedChange {
  readonly diff: PageNode;
  /** Whether the user has read the earlier text, so that the change is all that they need. */
  readonly isEnough: boolean;
}

const getWrittenText = ({ content }: Version): string => parseRecordContent(content)?.document ?? content;

/** Compares with the last text that the user has read, so that several edits are one change, or else with the one before. */
export async function describeListedChange(
  catalog: Catalog,
  entry: ReceivedView,
  mark: ReadMark,
): Promise<ListedChange | undefined> {
  // The banner of a retired entry says what has happened.
  if (entry.supersedes === undefined || entry.stage === 'obsolete') return undefined;
  const history = await findHistory(catalog, entry);
  if (history === undefined) return undefined;

  const { versions, newest } = history;
  const isRead = (version: Version): boolean =>
    hasReadPast(mark, version.sequence, entry) || mark.beyond.includes(entryKey(version));
  // An earlier draft may never have been in effect, and comparing with it would hide what has changed for readers.
  const lastRead = versions.findLast((version) => isRead(version) && !isDraft(version));
  const before = lastRead ?? findVersionChange(history, newest.id)?.before;
  if (before === undefined || before === 'file') return undefined;

  const diff = buildBriefDiff(getWrittenText(before), getWrittenText(newest));
  return diff === undefined ? undefined : { diff, isEnough: lastRead !== undefined };
}
