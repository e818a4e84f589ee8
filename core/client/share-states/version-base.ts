/**
 * Determines whether an entry's local text is based on the newest shared version. Say that Ada corrects an entry and
 * shares it, and Bob edits the same entry before he pulls. Sharing his text would undo her correction for all readers.
 * `outdated-versions.ts` repeats the check against the hub when the text is sent.
 *
 * A `chain` is the list of one entry's shared versions, oldest first. An "own" version is one that this folder shared.
 */

import type { AskGit } from '../../base/ask-git';
import { onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { sha256Hex } from '../../machine/files/sha256';
import { rememberAnswers } from '../../machine/git/answers';
import { readCurrentBranch } from '../../machine/git/default-branch';
import { listStashCommits } from '../../machine/git/revisions';
import { removeFormatting } from '../../model/context-files/formatting';
import { type ContextEntry, isDerivedId } from '../../model/context-files/model';
import { type EntryType, getTitle, type PublishedEntry } from '../../model/entry/entry';
import { findRecordPath } from '../../model/entry/record-source';
import { isMergeTool } from '../../model/entry/stage';
import { removeField } from '../../model/fields/edit';
import { parseRecordContent } from '../../model/fields/record-content';
import { isWithdrawal } from '../../model/lifecycle/draft-ends';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { includesChange } from '../../model/sync/text-changes';
import { getTextAsShared, getTextForms, listForms } from '../../stored-forms/shares/legacy-text';
import {
  type BranchHistory,
  type CommittedText,
  isDeletedInCommits,
  readBranchHistory,
  readRestoreTime,
} from '../history/entry-history';
import { VIA_NO_FILE } from '../history/provenance';
import { type EntryVersion, readVersions } from '../outbox/entry-versions';
import { findUnseen, recognizeCommittedVersions } from '../outbox/unseen-versions';
import { readContextFiles } from '../project/context-file';
import { getLocalId } from '../project/local-entries';
import { readSalts } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { containsNewestVersion } from './committed-version';
import { SharedTexts } from './shared-texts';

/** Which shared version the local text is based on. */
type VersionBase = 'newest' | 'older';

type LocalText = Pick<PublishedEntry, 'id' | 'type' | 'content'>;

/** Git records commit times in whole seconds. */
const SECOND_MS = 1_000;

/** `unknown` means that the text is in a later commit, but the clone lacks the history to tell where it began. */
export type TextAge = 'newer' | 'older' | 'unknown';

/**
 * Whether a commit was made after another machine shared this version.
 * @param commitMs epoch milliseconds
 */
export function isCommittedAfter(
  { received_at: sharedAt }: Pick<EntryVersion, 'received_at'>,
  commitMs: number | undefined,
): boolean {
  if (commitMs === undefined) return false;
  return sharedAt === undefined || Date.parse(sharedAt) < commitMs + SECOND_MS;
}

/** Whether a branch has brought a deleted entry back since its deletion was shared. */
export async function isRestoredAfter(
  { project }: HubFolder,
  { id, type, content }: LocalText,
  deletion: EntryVersion,
  ref: string,
): Promise<boolean> {
  return isCommittedAfter(deletion, await readRestoreTime(project, { id, type, title: getTitle(content) }, ref));
}

/** Strips the "not confirmed" field. A CI job adds this field without committing it, so it isn't on any branch. */
export const removeStaleWarning = (text: string): string => removeField(text, 'not confirmed');

/**
 * Whether this folder shared the version from its own file. A version that it only kept, repeated or promoted doesn't
 * qualify, because that may be a teammate's text.
 */
export const isFromOwnFile = ({ entry }: EntryVersion): boolean =>
  entry !== undefined && entry.meta?.via !== VIA_NO_FILE && !isMergeTool(entry.meta?.tool);

/**
 * Handles a file that has gone back to an earlier text, which undoes every version since. Say this folder shared A, a
 * teammate shared B, this folder shared C, and the file now has A again. Sharing A would undo B too, so the caller must
 * check that this branch has had B, even though the newest version is this folder's own.
 * @returns the versions up to the last one like B, or undefined if only this folder's versions would be undone
 */
export function listThroughUndoneVersion(
  chain: readonly EntryVersion[],
  hasLocalText: (version: EntryVersion) => boolean,
): readonly EntryVersion[] | undefined {
  const undoneIndex = chain.findLastIndex((version) => !isFromOwnFile(version) && version.redacted !== true);
  const localIndex = chain.findLastIndex(hasLocalText);
  return localIndex >= 0 && localIndex < undoneIndex ? chain.slice(0, undoneIndex + 1) : undefined;
}

/** Lists every ID that an entry has had. A derived ID changes with the title. */
export const listVersionIds = ({ id }: Pick<LocalText, 'id'>, chain: readonly EntryVersion[]): string[] => [
  ...new Set([id, ...chain.flatMap((version) => [version.id, version.supersedes ?? version.id])]),
];

/**
 * Like {@link containsNewestVersion}, for text that a formatter changed before it was committed.
 * @param newestText undefined if this machine doesn't have it
 */
export function containsReformatted(
  commits: readonly Pick<CommittedText, 'sha256' | 'content' | 'legacyContents'>[],
  chain: readonly EntryVersion[],
  newestText: string | undefined,
  normalize: (text: string) => string,
): boolean {
  if (newestText === undefined) return false;
  const newest = { sha256: sha256Hex(newestText) };
  const plainText = normalize(newestText);
  const committedTexts = [...new Set(commits.flatMap(listForms))];
  const matchingTexts = new Set(committedTexts.filter((text) => normalize(text) === plainText));

  // Treat each commit whose text differs only in formatting as if it had the newest version's exact text.
  const normalizedCommits = commits.map((commit) => {
    const isReformatted = listForms(commit).some((text) => matchingTexts.has(text));
    return isReformatted ? newest : commit;
  });
  return containsNewestVersion(normalizedCommits, chain);
}

/** What an entry's local text is compared with, when no commit on its branch has the newest version. */
interface Comparison {
  readonly textsByHash: ReadonlyMap<string, string>;
  readonly newestText: string | undefined;
  /** The texts from which the newest version may have been written. */
  readonly baseTexts: readonly string[];
  readonly commits: readonly CommittedText[];
  /** Whether the local text is exactly that of an earlier version. */
  readonly isOlderVersion: boolean;
}

/**
 * Lists the texts from which the newest version may have been written. A version that this branch has had is preferred.
 */
function listBaseTexts(
  earlierVersions: readonly EntryVersion[],
  commits: readonly CommittedText[],
  textsByHash: ReadonlyMap<string, string>,
): string[] {
  const lastCommitted = earlierVersions.findLast(({ sha256 }) => commits.some((commit) => commit.sha256 === sha256));
  const candidates = lastCommitted === undefined ? earlierVersions : [lastCommitted];
  const texts = candidates.map(({ sha256 }) => textsByHash.get(sha256)).filter((text) => text !== undefined);

  const [lastCommit] = commits;
  if (texts.length === 0 && lastCommit !== undefined) return [removeStaleWarning(lastCommit.content)];
  return texts;
}

/** Whether a text has the change that the newest version made, whichever of the base texts it was written from. */
function includesNewestChange(text: string, { newestText, baseTexts }: Comparison): boolean {
  if (newestText === undefined || baseTexts.length === 0) return false;
  return baseTexts.every((base) => includesChange(base, newestText, removeStaleWarning(text)));
}

/** Caches Git history so that it can be reused for many entries. Use one instance per command. */
export class VersionHistory {
  private readonly askGit: AskGit;
  private readonly fileEntries = new Map<EntryType, Promise<ReadonlyMap<string, ContextEntry>>>();

  constructor(
    private readonly folder: HubFolder,
    private readonly project: string,
  ) {
    // A sync client's folder doesn't remember Git's answers, and many entries need the same history.
    this.askGit = rememberAnswers(folder.askGit);
  }

  /**
   * Returns the committed text of all entries of one type.
   * @param refs revisions in `git log` syntax. Defaults to the current branch.
   */
  readHistory(type: EntryType, refs: readonly string[] = []): Promise<BranchHistory | undefined> {
    return this.askGit(readBranchHistory, this.folder.project, this.project, [type], refs);
  }

  private async readFileEntries(type: EntryType): Promise<ReadonlyMap<string, ContextEntry>> {
    // Unreadable files are reported when the entries are loaded.
    const files = await readContextFiles(this.folder.project, type).catch(onHubError(() => []));
    const entries = files.flatMap(({ document }) => document.entries);
    return new Map(entries.map((entry) => [getLocalId(entry, this.project), entry]));
  }

  /** Returns the legacy forms (see `TextForms`), if the entry's file has this text. */
  async findLegacyContents({ id, type, content }: LocalText): Promise<readonly string[] | undefined> {
    const entries = this.fileEntries.get(type) ?? this.readFileEntries(type);
    this.fileEntries.set(type, entries);
    const entry = (await entries).get(id);
    const forms = entry && getTextForms(entry);
    return forms?.content === content ? forms.legacyContents : undefined;
  }

  /**
   * Determines which version the local text is based on. It is the newest if:
   *
   * 1. a commit on this branch has that version, apart from formatting;
   * 2. the local text includes the change that the version made; or
   * 3. this folder shared the version, and the user hasn't since switched branches or stashed the file.
   *
   * Withdrawals, promoted drafts, imported copies and deletions are special cases, which are handled along the way.
   * @param originalText the original text, if ctx made the edit
   */
  async findBase(localText: LocalText, chain: readonly EntryVersion[], originalText?: string): Promise<VersionBase> {
    const newestVersion = chain.at(-1);
    if (newestVersion === undefined) return 'newest';
    if (originalText !== undefined && sha256Hex(originalText) === newestVersion.sha256) return 'newest';

    // The usual case: a commit on this branch has exactly the newest version.
    const commits = await this.listCommits(localText, chain);
    if (containsNewestVersion(commits, chain)) return 'newest';

    // A withdrawal only takes a draft out of feeds, so compare with the versions before it.
    const sharedTexts = await this.loadTexts(chain);
    if (isWithdrawal(sharedTexts.get(newestVersion))) return this.findBase(localText, chain.slice(0, -1), originalText);
    // If the newest version only promotes a draft, it is enough that this branch has had that draft.
    const draftIndex = sharedTexts.findPromotedDraftIndex(chain);
    if (draftIndex !== undefined && containsNewestVersion(commits, chain.slice(0, draftIndex + 1))) return 'newest';

    // An imported copy of a decision record needs its own comparison if the record itself was shared too.
    const isCopy = findRecordPath(localText) !== undefined && parseRecordContent(localText.content) === undefined;
    if (isCopy && chain.some((version) => sharedTexts.isFromRecord(version))) {
      // The parsers are slow to load.
      const { isCopyBasedOnNewest } = await import('./copy-base');
      if (await isCopyBasedOnNewest(this.folder.project, localText, chain, sharedTexts)) return 'newest';
    }

    // A deletion's text is never committed, so check whether this branch has restored the entry since.
    const wasDeleted = !isFromOwnFile(newestVersion) && isRemoval(sharedTexts.getContent(newestVersion));
    if (wasDeleted && (await isRestoredAfter(this.folder, localText, newestVersion, 'HEAD'))) return 'newest';
    // Retiring a deleted entry repeats the newest shared text, even if this folder's files never had it.
    const isOwnRemoval = isRemoval(newestVersion.entry?.content);
    if (isOwnRemoval && (await this.findBase(localText, chain.slice(0, -1), originalText)) === 'older') return 'older';

    // Repeat the first checks, this time ignoring formatting.
    const rawTextsByHash = mapTextsByHash(chain, sharedTexts, commits);
    const textsByHash = new Map([...rawTextsByHash].map(([hash, text]) => [hash, removeStaleWarning(text)]));
    const newestText = textsByHash.get(newestVersion.sha256);
    const plainText = newestText && removeFormatting(newestText);
    if (originalText !== undefined && removeFormatting(removeStaleWarning(originalText)) === plainText) return 'newest';
    if (containsReformatted(commits, chain, rawTextsByHash.get(newestVersion.sha256), removeFormatting))
      return 'newest';

    // No commit has the newest version, but the local text may still include the change that it made.
    const fullChain = await this.addUnseenVersions(localText, chain, commits);
    const earlierVersions = fullChain.slice(0, -1).filter(({ sha256 }) => sha256 !== newestVersion.sha256);
    const baseTexts = listBaseTexts(earlierVersions, commits, textsByHash);
    const localHash = sha256Hex(localText.content);
    const isOlderVersion = earlierVersions.some(({ sha256 }) => sha256 === localHash);
    const comparison = { textsByHash, newestText, baseTexts, commits, isOlderVersion };
    if (!isOlderVersion && includesNewestChange(localText.content, comparison)) return 'newest';

    // The texts don't decide it, so go by who shared the newest version.
    const hasGitHistory = (await this.readHistory(localText.type)) !== undefined;
    if (isFromOwnFile(newestVersion))
      return hasGitHistory ? this.findBaseAfterOwnVersion(localText, chain, comparison) : 'newest';
    if (hasGitHistory || isOlderVersion) return 'older';

    // Without Git, the same ID shows that the text came from the first version, unless that ID is derived from a
    // heading.
    const isCopyOfNewest = newestVersion.id === localText.id && !isDerivedId(localText.id);
    return isCopyOfNewest ? 'newest' : 'older';
  }

  private readonly readUnseen = lazy(async () =>
    findUnseen((await readVersions(this.folder)).values(), await readSalts(this.folder)),
  );

  /**
   * Adds the retracted versions that this branch has had, and the chain lacks, for example after a restore. Without
   * them, a correction would seem not to have removed anything, and an edit of the retracted text would include it.
   */
  private async addUnseenVersions(
    { id, type }: LocalText,
    chain: readonly EntryVersion[],
    commits: readonly CommittedText[],
  ): Promise<readonly EntryVersion[]> {
    if (!chain.some(({ redacted }) => redacted === true)) return chain;
    const texts = commits.map(({ content }) => content);
    return recognizeCommittedVersions({ id, type, versions: chain }, texts, await this.readUnseen());
  }

  /**
   * If the newest version was shared from this folder, the local text is an edit of that version, unless the user has
   * since switched branches or stashed the file.
   */
  private async findBaseAfterOwnVersion(
    localText: LocalText,
    chain: readonly EntryVersion[],
    comparison: Comparison,
  ): Promise<VersionBase> {
    const { textsByHash, commits, isOlderVersion } = comparison;

    // Going back to an earlier text must not undo a teammate's version that this branch never had.
    const localHash = sha256Hex(localText.content);
    const plainLocalText = removeFormatting(localText.content);
    const hasLocalText = (version: EntryVersion): boolean =>
      version.sha256 === localHash || removeFormatting(textsByHash.get(version.sha256) ?? '') === plainLocalText;
    const undoneChain = listThroughUndoneVersion(chain, hasLocalText);
    if (undoneChain !== undefined && (await this.findBase(localText, undoneChain)) === 'older') return 'older';

    // A stash with a text that this branch lacks suggests that the user has stashed the file.
    const isMissingHere = (text: CommittedText): boolean => !commits.some((commit) => commit.sha256 === text.sha256);
    const { project } = this.folder;
    const stashes = await listStashCommits(project.root, this.askGit);
    const stashed = stashes.length === 0 ? [] : await this.listCommits(localText, chain, [...stashes, '^HEAD']);
    if (stashed.some(isMissingHere)) return 'older';

    // A newer text or the deletion on another branch suggests that the user has switched branches. This branch's remote
    // copy doesn't show that, because it still has the original commit after an amend or a rebase.
    const remoteExclusions = isOlderVersion ? [] : await this.excludeRemoteCopy();
    const otherRefs = [...remoteExclusions, '--all', ...stashes, '^HEAD'];
    const isOwnRemoval = isRemoval(chain.at(-1)?.entry?.content);
    const localEntry = { ...localText, title: getTitle(localText.content) };
    if (isOwnRemoval && (await isDeletedInCommits(project, localEntry, otherRefs))) return 'older';

    const isNewer = (text: CommittedText): boolean => {
      if (text.sha256 === chain.at(-1)?.sha256) return true;
      return isMissingHere(text) && (isOlderVersion || includesNewestChange(text.content, comparison));
    };
    return (await this.listCommits(localText, chain, otherRefs)).some(isNewer) ? 'older' : 'newest';
  }

  /** Returns the `git log` arguments that leave out the current branch's copies on the remotes. */
  private async excludeRemoteCopy(): Promise<string[]> {
    const branch = (await readCurrentBranch(this.folder.project.root, this.askGit)) ?? 'HEAD';
    return [`--exclude=refs/remotes/*/${branch}`, '--exclude=refs/remotes/*/HEAD'];
  }

  /**
   * Returns the text of the newest version, unless it was retracted or this machine doesn't have it.
   * @param localEntry the entry in the file, whose commits are searched too
   */
  async readNewestText(chain: readonly EntryVersion[], localEntry?: Pick<LocalText, 'id' | 'type'>) {
    const newestVersion = chain.at(-1);
    if (newestVersion === undefined || newestVersion.redacted === true) return undefined;
    if (newestVersion.entry !== undefined) return newestVersion.entry.content;
    const commits = await this.listCommits(localEntry ?? newestVersion, chain);
    return mapTextsByHash(chain, await this.loadTexts(chain), commits).get(newestVersion.sha256);
  }

  /** Returns an entry's committed versions, newest first, each in the form in which it was shared. */
  async listCommits(
    localText: Pick<LocalText, 'id' | 'type'>,
    chain: readonly EntryVersion[],
    refs?: readonly string[],
  ): Promise<(CommittedText & { readonly sendableContent: string })[]> {
    const history = await this.readHistory(localText.type, refs);
    const recordTexts = await this.listRecordTexts(localText, chain);
    const commits =
      recordTexts.length > 0
        ? await (await this.openRecords()).listCommits(recordTexts, refs)
        : listVersionIds(localText, chain).flatMap((id) => history?.texts.get(id)?.commits ?? []);
    return commits
      .map((commit) => {
        const content = getTextAsShared(commit, chain);
        const sha256 = content === commit.content ? commit.sha256 : sha256Hex(content);
        return { ...commit, content, sha256, sendableContent: commit.content };
      })
      .sort((a, b) => a.position - b.position);
  }

  readonly openRecords = lazy(
    async () => new (await import('./committed-records')).CommittedRecords(this.folder.project.root),
  );

  /** Lists the local and shared texts of a decision record, and nothing for any other entry. */
  async listRecordTexts(
    { id, type, content }: Pick<LocalText, 'id' | 'type'> & { readonly content?: string | undefined },
    chain: readonly EntryVersion[],
  ): Promise<string[]> {
    if (type !== 'decision' || !isDerivedId(chain[0]?.id ?? id)) return [];
    if (content !== undefined && parseRecordContent(content) === undefined) return [];
    const texts = await this.loadTexts(chain);
    const sharedContents = chain.map((version) => texts.getContent(version));
    const contents = [content, ...sharedContents].filter((text) => text !== undefined);
    const isRecord = parseRecordContent(contents.at(-1) ?? '') !== undefined;
    return isRecord ? contents : [];
  }

  /** Loads the texts that other folders sent. The ledger has this folder's own, so most entries need no cache read. */
  private loadTexts(chain: readonly EntryVersion[]): Promise<SharedTexts> {
    return SharedTexts.load(
      this.folder,
      chain.filter(({ entry }) => entry === undefined),
    );
  }
}

/** Returns the text of each version that is available locally, keyed by hash. */
function mapTextsByHash(chain: readonly EntryVersion[], sharedTexts: SharedTexts, commits: readonly CommittedText[]) {
  const texts = new Set([
    ...chain.map((version) => sharedTexts.getContent(version)).filter((text) => text !== undefined),
    ...commits.map(({ content }) => content),
  ]);
  return new Map([...texts].map((text) => [sha256Hex(text), text]));
}
