/**
 * Finds the queued versions whose entry the user has changed in its file since. Such a change may have removed something
 * that readers must not get. A change that only comes from switching branches or stashing isn't one.
 */

import { HubError, onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { shellCommand } from '../../base/shell-quote';
import { findPrivateFile, hasPrivateMark } from '../../documents/records/private-files';
import { rememberAnswers } from '../../machine/git/answers';
import { readCommittedFile } from '../../machine/git/committed-files';
import { readCurrentBranch } from '../../machine/git/default-branch';
import { listStashCommits, resolveRevision } from '../../machine/git/revisions';
import { getSharedContent } from '../../model/context-files/parse';
import type { PublishedEntry, QueuedSource } from '../../model/entry/entry';
import { formatDropAdvice, type RejectedResult } from '../../model/sync/outbox-batches';
import { readBranchTip } from '../history/entry-history';
import { readLocalEntries } from '../project/local-entries';
import type { HubFolder } from '../state/hub-folder';
import { findEntryId, type VersionIndex } from './entry-versions';
import { readSourceFile } from './queued-source';
import { hashContentWording, hashFileWording } from './wording-hash';

/** Use one instance per check. A "wording" is a hash from `wording-hash.ts`, or undefined if the entry is missing. */
export class ChangedSinceQueued {
  private readonly askGit = rememberAnswers();
  private readonly root: string;
  /** The outbox of a removed worktree is sent from its backup, and its files are gone. */
  private readonly hasFiles: boolean;

  constructor(
    private readonly folder: HubFolder,
    private readonly project: string,
    private readonly index: VersionIndex,
    /** Names an entry in a suggested command. */
    private readonly getArgument: (id: string) => string,
  ) {
    this.root = folder.project.root;
    this.hasFiles = folder.dir !== folder.backupDir;
  }

  private readonly readContents = lazy(async () => {
    const entries = await readLocalEntries(this.folder.project, this.project, { skipsUnreadable: true });
    // An entry in a private file counts as deleted.
    const shareable = entries.filter(({ source }) => findPrivateFile(source) === undefined);
    return new Map(shareable.map(({ id, entry }) => [id, getSharedContent(entry)]));
  });

  async isChanged(version: PublishedEntry, source: QueuedSource): Promise<boolean> {
    if (await this.isMarkedPrivate(version, source)) return true;

    const queued = source.wording ?? hashContentWording(version.content);
    const present = this.hasFiles ? await this.readInFiles(version, source) : undefined;
    if (present === queued) return false;
    if (source.branch === undefined) return true;

    const committed = await this.readCommitted(version, source, 'HEAD');
    const isEditedHere = this.hasFiles && present !== committed;
    if (!isEditedHere && (await this.isStashed(version, source, queued))) return false;
    const branch = (await readCurrentBranch(this.root, this.askGit)) ?? 'HEAD';
    if (this.hasFiles && branch === source.branch) return true;

    // The user has switched branches, so look at the one that was left.
    const tip = await this.askGit(resolveRevision, this.root, `refs/heads/${source.branch}`);
    const original = await this.readCommitted(version, source, source.commit);
    const left = tip === undefined ? original : await this.readCommitted(version, source, tip);
    // If the edit here is queued too, it is a draft, and readers still need the text of the branch that was left.
    const isNewest = this.index.get(version.id)?.at(-1)?.id === version.id;
    if (left === queued) return isEditedHere && committed === queued && isNewest;
    if (left !== original) return true;
    // Text that was never committed comes along with a switch.
    return present !== undefined && present !== original;
  }

  reject(version: PublishedEntry, reason = 'It has changed in its file since it was queued'): RejectedResult {
    const name = this.getArgument(findEntryId(version, this.index));
    const problem = `${reason}, so the queued text wasn't sent.`;
    const advice = `Share it again with "${shellCommand`ctx share --id ${name}`}". ${formatDropAdvice(name)}`;
    // Either rejection is forgotten once the hub has a later text of the entry.
    const code = version.supersedes === undefined ? 'invalid' : 'id_conflict';
    return { entry: version, error: new HubError(code, problem, { advice }) };
  }

  /** An ADR's wording leaves out its status, but `status: confidential` makes it private. */
  private async isMarkedPrivate({ type }: PublishedEntry, { file, wording }: QueuedSource): Promise<boolean> {
    if (type !== 'decision' || wording === undefined || !this.hasFiles) return false;
    const text = (await readSourceFile(this.root, file)) ?? '';
    return hasPrivateMark(file, text);
  }

  private async isStashed(version: PublishedEntry, source: QueuedSource, queued: string): Promise<boolean> {
    for (const stash of await listStashCommits(this.root, this.askGit)) {
      // A stash's third parent has the untracked files.
      for (const commit of [stash, `${stash}^3`]) {
        if ((await this.readCommitted(version, source, commit)) === queued) return true;
      }
    }
    return false;
  }

  private async readInFiles(version: PublishedEntry, source: QueuedSource): Promise<string | undefined> {
    if (source.wording === undefined) {
      const contents = await this.readContents();
      return this.findWording(version, (id) => contents.get(id));
    }
    const text = await readSourceFile(this.root, source.file);
    return text && hashFileWording(text);
  }

  private async readCommitted(
    version: PublishedEntry,
    source: QueuedSource,
    commit: string | undefined,
  ): Promise<string | undefined> {
    if (commit === undefined) return undefined;
    if (source.wording === undefined) {
      const texts = await this.askGit(readBranchTip, this.folder.project, this.project, version.type, commit);
      return this.findWording(version, (id) => texts?.get(id)?.content);
    }
    const text = await readCommittedFile(this.root, commit, `./${source.file}`).catch(onHubError(() => undefined));
    return text && hashFileWording(text);
  }

  /** Looks under every ID that the entry has had. A derived ID changes with the title. */
  private findWording(version: PublishedEntry, getContent: (id: string) => string | undefined): string | undefined {
    for (const { id, supersedes = id } of (this.index.get(version.id) ?? [version]).toReversed()) {
      const content = getContent(id) ?? getContent(supersedes);
      if (content !== undefined) return hashContentWording(content);
    }
    return undefined;
  }
}
