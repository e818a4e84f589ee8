/**
 * Tells whether the current branch got its text of an entry or rule after a version was shared. Only the commit that
 * changed that very text counts. Any other commit, even to the same file, may come from someone who never saw the
 * version, and would make an outdated text look like a reply to it.
 */

import { onHubError } from '../../base/errors';
import { type DatedCommit, hasShallowHistory, listDatedCommits, readLastCommit } from '../../machine/git/file-history';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { parseRecordContent, renderRecordFields } from '../../model/fields/record-content';
import { listForms } from '../../stored-forms/shares/legacy-text';
import { readDeletionTime, readRestoreTime } from '../history/entry-history';
import type { EntryVersion } from '../outbox/entry-versions';
import type { HubFolder } from '../state/hub-folder';
import { MergedTexts } from './drafts';
import { toPlainText } from './plain-text';
import type { ItemFacts } from './project-item';
import { isCommittedAfter, listVersionIds, removeStaleWarning, type TextAge, VersionHistory } from './version-base';

type SharedVersion = Pick<EntryVersion, 'received_at'>;
type Item = Pick<ItemFacts, 'id' | 'type' | 'versions'>;

const toAge = (version: SharedVersion, timeMs: number | undefined): TextAge =>
  isCommittedAfter(version, timeMs) ? 'newer' : 'older';

/** Keeps what an ADR's file says. Its path and its number change without anyone having read it. */
function omitRecordName(content: string): string {
  const record = parseRecordContent(content);
  if (record === undefined) return content;
  return [record.document, record.title, ...renderRecordFields(record, ['Status'])].join('\n\n');
}

/** Use one instance per command. */
export class TextDater {
  private readonly root: string;
  private readonly history: VersionHistory;
  private readonly committedTexts: MergedTexts;

  constructor(
    private readonly folder: HubFolder,
    private readonly project: string,
  ) {
    this.root = folder.project.root;
    this.history = new VersionHistory(folder, project);
    this.committedTexts = new MergedTexts(folder, project, 'HEAD');
  }

  /**
   * Dates a text by the first commit that has it, apart from formatting and its file's name. A later one may only be the merge of a branch
   * that had the text before, which looks the same as a revert. A text that was never committed is `older`.
   */
  async dateText(item: Item, content: string, version: SharedVersion): Promise<TextAge> {
    const normalize = (text: string): string => toPlainText(item.id, omitRecordName(removeStaleWarning(text)));
    const plainText = normalize(content);
    const texts = await this.committedTexts.listCommits(item, isRuleEntryId(item.id) ? ['HEAD'] : []);
    const matches = texts.filter((text) => listForms(text).some((form) => normalize(form) === plainText));
    if (matches.length === 0) return 'older';
    const ids = new Set(matches.map(({ commit }) => commit));
    const commits = await listDatedCommits(this.root, ['--no-walk=unsorted', ...ids]);

    // Of commits in the same second, the last one in the log is the oldest.
    const [first] = commits.toReversed().sort((a, b) => a.writtenAtMs - b.writtenAtMs);
    if (first === undefined) return 'unknown';
    if (!isCommittedAfter(version, first.writtenAtMs)) return 'older';
    if (await this.isCutOff(commits)) return 'unknown';
    // A squashed history's first commit has every text, however old.
    if (first.parent === undefined) return 'unknown';

    // Only a file's latest commits are read, so an earlier one may have the text too.
    const earlierTexts = await new MergedTexts(this.folder, this.project, first.parent).read(item, content, normalize);
    return earlierTexts?.every((text) => normalize(text) !== plainText) === true ? 'newer' : 'unknown';
  }

  /** Whether one of the commits is a shallow clone's oldest, which seems to add every file. */
  private async isCutOff(commits: readonly DatedCommit[]): Promise<boolean> {
    return commits.some(({ parent }) => parent === undefined) && hasShallowHistory(this.root, this.folder.askGit);
  }

  /** @param lastContent the text that the entry had before it was deleted */
  async dateDeletion(item: Item, lastContent: string, version: SharedVersion): Promise<TextAge> {
    const record = parseRecordContent(lastContent);
    if (record !== undefined) {
      const commit = await readLastCommit(this.root, [`:(literal)${record.path}`]).catch(onHubError(() => undefined));
      return toAge(version, commit?.timeMs);
    }
    const entry = await this.findCommittedEntry(item);
    return toAge(version, entry && (await readDeletionTime(this.folder.project, entry, 'HEAD')));
  }

  /** Dates the return of an entry whose removal was shared. Its text is that of before, so that can't tell. */
  async dateRestoration(item: Item, content: string, removal: SharedVersion): Promise<TextAge> {
    const record = parseRecordContent(content);
    if (record !== undefined) {
      const options = ['--first-parent', '--no-renames', '--diff-filter=A', '--max-count=1', 'HEAD'];
      const additions = await listDatedCommits(this.root, options, [`:(literal)${record.path}`]);
      if (!isCommittedAfter(removal, additions[0]?.committedAtMs)) return 'older';
      return (await this.isCutOff(additions)) ? 'unknown' : 'newer';
    }
    const entry = await this.findCommittedEntry(item);
    const timeMs = entry && (await readRestoreTime(this.folder.project, entry, 'HEAD'));
    return timeMs === undefined ? this.dateText(item, content, removal) : toAge(removal, timeMs);
  }

  /** Finds the ID and the title under which the branch has had an entry. Its later versions have other IDs. */
  private async findCommittedEntry(item: Item) {
    const { texts } = (await this.history.readHistory(item.type)) ?? {};
    for (const id of listVersionIds(item, item.versions)) {
      const title = texts?.get(id)?.title;
      if (title !== undefined) return { id, type: item.type, title };
    }
    return undefined;
  }
}
