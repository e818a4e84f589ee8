/**
 * What the team has written, chosen to share and received. The model imports nothing from the product: it knows only
 * what the users did, what is in their files, and what is in the hub's log.
 */

import { isMerged, listOpenDrafts, type Merged } from './drafts';
import {
  describeText,
  isExactCopy,
  isRemoval,
  isSameText,
  isSuperseded,
  KINDS,
  parseText,
  type Text,
  type Texts,
  type Topic,
} from './texts';
import { expectThat, markExercised, Violation } from './violation';

export const FOLDERS = {
  ada: { user: 'ada', project: 'shop' },
  /** A linked worktree of Ada's clone. */
  task: { user: 'ada', project: 'shop' },
  bob: { user: 'bob', project: 'shop' },
  billing: { user: 'bob', project: 'billing' },
  cy: { user: 'cy', project: 'shop' },
  dee: { user: 'dee', project: 'shop' },
} as const;

export type FolderName = keyof typeof FOLDERS;
export type User = (typeof FOLDERS)[FolderName]['user'];
export const FOLDER_NAMES = Object.keys(FOLDERS) as readonly FolderName[];

export interface LogLine {
  readonly sequence: number;
  readonly client: string;
  readonly content: string;
  readonly meta?: Readonly<Partial<Record<'draft' | 'tool' | 'via', string | undefined>>> | undefined;
  readonly mark?: { readonly kind: string; readonly sequences?: readonly number[] | undefined } | undefined;
}

/** A user's choice to share something. Nothing may reach the hub without one. */
export interface Wish {
  /** Undefined once the folder has been removed. */
  folder: FolderName | undefined;
  readonly user: User;
  readonly topic: Topic;
  /** Undefined if only the status is to change, so that the word must be one that readers already have. */
  readonly word: string | undefined;
  readonly isRetired: boolean;
  /** Undefined if either will do, as for a restored entry, which gets its earlier status. */
  readonly isProposed?: boolean | undefined;
  /** The length of the hub's log when the user made the choice. */
  readonly afterSequence: number;
  /** Set if the choice was made on a branch, and is about a decision. */
  readonly merged?: Merged | undefined;
  /** Whether it may count at once even on a branch, because no merge will ever bring it to the default branch. */
  readonly mayCountNow?: boolean;
  /** Whether the user chose to share the entry again, although its newest version was retracted. */
  isDeliberate?: boolean;
  /** Whether the user chose to discard the newest version. */
  isOverwrite?: boolean;
  /** Whether ctx has said that it is pending. */
  isPromised?: boolean;
  /** The word that the user has typed over this one since. While the file has it, the queued text is held. */
  replacedBy?: string;
}

export interface Version extends Text {
  readonly sequence: number;
  readonly wish: Wish;
  readonly isDraft: boolean;
  /** Whether it only ends the drafts before it. They still count once they are merged. */
  readonly isWithdrawal: boolean;
  /** Whether it was shared by a folder whose files didn't have the entry. */
  readonly hasNoFile: boolean;
  isRetracted: boolean;
  /** The users who have run ctx online while readers could get it. */
  readonly receivers: Set<User>;
}

/** The erasure of an entry's newest version, and possibly of earlier ones. */
interface Retraction {
  readonly sequence: number;
  readonly versions: readonly Version[];
  /** The users whose machine has had the chance to hear of it. */
  readonly informedUsers: Set<string>;
}

type Arrival = Text & Pick<Version, 'isDraft' | 'isWithdrawal' | 'hasNoFile'>;

interface Fault {
  readonly kind: string;
  readonly detail: string;
}

export class Model {
  readonly files = new Map<FolderName, Texts>();
  readonly projects = new Map<Topic, string>();
  readonly ids = new Map<Topic, string>();
  /** The entry that each replacement replaced. */
  readonly replaced = new Map<Topic, Topic>();
  readonly offlineUsers = new Set<User>();
  /** The words that a user kept in a merge conflict, although the other side had deleted the entry. */
  readonly keptWords: string[] = [];
  wishes: Wish[] = [];
  /** Where ctx ran last. A worktree and its main checkout have the same name in the hub's log. */
  private activeFolder: FolderName | undefined;
  lastSequence = 0;
  private readonly log: Version[] = [];
  private readonly parents = new Map<string, readonly string[]>();
  private readonly flaggedTopics = new Set<Topic>();
  private readonly retractions = new Map<Topic, Retraction>();

  constructor(private readonly readMerged: (folder: FolderName, topic: Topic) => Merged) {}

  getFile(folder: FolderName, topic: Topic): Text | undefined {
    return this.files.get(folder)?.get(topic);
  }

  getVersions(topic: Topic): readonly Version[] {
    return this.log.filter((version) => version.topic === topic);
  }

  getNewest(topic: Topic): Version | undefined {
    return this.getVersions(topic).at(-1);
  }

  /** Returns the version that readers get. Users can retract only their own versions, which uncovers an earlier one. */
  getVisible(topic: Topic): Version | undefined {
    return this.getVersions(topic).findLast(({ isRetracted }) => !isRetracted);
  }

  /** Returns the last version that readers can see and that isn't a draft. */
  getFinal(topic: Topic): Version | undefined {
    return this.getVersions(topic).findLast(({ isRetracted, isDraft }) => !isRetracted && !isDraft);
  }

  /** Lists the drafts among these versions that a clone may make count if it finds them merged. */
  listOpenDrafts(topic: Topic, versions = this.getVersions(topic)): readonly Version[] {
    const visible = versions.filter(({ isRetracted }) => !isRetracted);
    return this.getNewest(topic)?.isRetracted === false ? listOpenDrafts(visible) : [];
  }

  describe(topic: Topic): string {
    const versions = this.getVersions(topic).map((version) => {
      const { sequence, wish, isDraft, isRetracted } = version;
      const notes = [wish.folder ?? wish.user, isDraft && 'draft', isRetracted && 'retracted'].filter(Boolean);
      return `#${sequence} ${describeText(version)} (${notes.join(', ')})`;
    });
    return `${topic}: ${versions.join('; ')}`;
  }

  getWishes(folder: FolderName, topic?: Topic): readonly Wish[] {
    return this.wishes.filter((wish) => wish.folder === folder && (topic ?? wish.topic) === wish.topic);
  }

  isOwn(folder: FolderName, topic: Topic): boolean {
    return this.projects.get(topic) === FOLDERS[folder].project;
  }

  isOffline(folder: FolderName): boolean {
    return this.offlineUsers.has(FOLDERS[folder].user);
  }

  isShallow(folder: FolderName): boolean {
    return folder === 'dee';
  }

  /** Whether a current entry has a flag that nobody has answered. */
  isFlagged(topic: Topic): boolean {
    return this.flaggedTopics.has(topic) && (this.getFinal(topic) ?? this.getNewest(topic))?.isRetired === false;
  }

  /** Whether the hub has what the user wanted to share, so that there was nothing to send. */
  isFulfilled({ topic, word, isRetired, isProposed }: Wish): boolean {
    return this.getVersions(topic).some(
      (version) =>
        version.isRetired === isRetired &&
        (isProposed ?? version.isProposed) === version.isProposed &&
        (word ?? version.word) === version.word,
    );
  }

  /** Whether the file's wording is on the hub, or the folder has queued it. */
  isWordShared(folder: FolderName, topic: Topic): boolean {
    const word = this.getFile(folder, topic)?.word;
    return [...this.getVersions(topic), ...this.getWishes(folder, topic)].some((text) => text.word === word);
  }

  /** Whether the file has a wording or a retirement that nobody has shared, and that the folder hasn't queued. */
  hasPrivateEdit(folder: FolderName, topic: Topic): boolean {
    const isRetired = this.getFile(folder, topic)?.isRetired;
    const texts = [...this.getVersions(topic), ...this.getWishes(folder, topic)];
    return !this.isWordShared(folder, topic) || !texts.some((text) => text.isRetired === isRetired);
  }

  /** Whether `ctx share --id` is deliberate: the folder shared a retracted version, and may know of the retraction. */
  maySharePastRetraction(folder: FolderName, topic: Topic): boolean {
    const { versions = [], informedUsers } = this.retractions.get(topic) ?? {};
    return informedUsers?.has(FOLDERS[folder].user) === true && versions.some(({ wish }) => wish.folder === folder);
  }

  predatesRetraction({ topic, afterSequence }: Wish): boolean {
    return afterSequence < (this.retractions.get(topic)?.sequence ?? 0);
  }

  /** Records that ctx is about to run in a folder. */
  activate(folder: FolderName): void {
    this.activeFolder = folder;
    if (this.isOffline(folder)) return;
    for (const { receivers, isRetracted } of this.log) if (!isRetracted) receivers.add(FOLDERS[folder].user);
    for (const { informedUsers } of this.retractions.values()) informedUsers.add(FOLDERS[folder].user);
  }

  /** @param parents the words that the author saw and replaced */
  createWord(...parents: readonly string[]): string {
    const word = `w${this.parents.size + 1}`;
    this.parents.set(word, parents);
    return word;
  }

  /** Whether a word is the base itself, or was written by someone who had seen it. */
  isBasedOn(word: string, base: string): boolean {
    return word === base || (this.parents.get(word) ?? []).some((parent) => this.isBasedOn(parent, base));
  }

  /** Whether the text comes from one that a user kept in a merge conflict with its deletion. */
  wasKept({ word }: Text): boolean {
    return this.keptWords.some((keptWord) => this.isBasedOn(word, keptWord));
  }

  withdraw(wishes: readonly Wish[]): void {
    this.wishes = this.wishes.filter((wish) => !wishes.includes(wish));
  }

  /** Records that a command has told its user about queued entries that the hub rejected. */
  recordRejections(folder: FolderName, stderr: string): void {
    for (const wish of this.getWishes(folder)) {
      // A message about a retraction has the entry's ID instead of its title.
      const names = [`${wish.topic}"`, `Entry ${this.ids.get(wish.topic) ?? wish.topic}`];
      if (names.some((name) => stderr.includes(`${name}, which was queued earlier, was rejected`)))
        wish.isPromised = false;
    }
  }

  /** Records that a folder was replaced. The new one has shared nothing. */
  forgetFolder(folder: FolderName): void {
    for (const wish of [...this.wishes, ...this.log.map((version) => version.wish)])
      if (wish.folder === folder) wish.folder = undefined;
  }

  /** Takes in the new lines of the hub's log, and checks that each one was wanted. */
  receive(lines: readonly LogLine[]): void {
    for (const line of lines.filter(({ sequence }) => sequence > this.lastSequence)) {
      const { sequence, client, content, mark, meta } = line;
      this.lastSequence = sequence;
      const versions = this.log.filter((old) => mark?.sequences?.includes(old.sequence) === true);
      for (const version of versions) {
        version.isRetracted ||= mark?.kind === 'redacted';
        if (mark?.kind === 'redacted' && version === this.getNewest(version.topic))
          this.retractions.set(version.topic, { sequence, versions, informedUsers: new Set(client.split('@', 1)) });
        this.flaggedTopics[mark?.kind === 'outdated' ? 'add' : 'delete'](version.topic);
      }
      const text = mark === undefined ? parseText(content) : undefined;
      if (text === undefined) continue;
      const arrival = {
        ...text,
        isDraft: meta?.draft !== undefined,
        isWithdrawal: meta?.tool?.startsWith('ctx-withdraw') === true,
        hasNoFile: meta?.via === 'no file',
      };
      if (meta?.tool === 'ctx-merge') this.addPromotion(arrival, line);
      else this.addVersion(arrival, line);
    }
  }

  /** Only this needs no wish: any clone may repeat a draft that it finds on the default branch. */
  private addPromotion(text: Arrival, { sequence, client }: LogLine): void {
    const { topic, word, isRetired } = text;
    const arrival = `${client} promoted ${topic} ${describeText(text)} as #${sequence}`;
    const versions = this.getVersions(topic).filter(({ isWithdrawal }) => !isWithdrawal);
    const isOpen = this.listOpenDrafts(topic, versions).some((draft) => isSameText(draft, text));
    expectThat(isOpen && !text.isDraft, '3: something other than a draft was promoted', arrival);
    const folder = FOLDER_NAMES.find((name) => client.startsWith(`${FOLDERS[name].user}@`) && this.isOwn(name, topic));
    if (folder === undefined || !isMerged(text, this.readMerged(folder, topic)))
      throw new Violation('5: an unmerged draft was promoted', arrival);
    const wish = { folder: undefined, user: FOLDERS[folder].user, topic, word, isRetired, afterSequence: sequence };
    this.append({ ...text, sequence, wish });
    // The check after a sync finds nothing if this has happened.
    markExercised('7');
  }

  private append(version: Omit<Version, 'isRetracted' | 'receivers'>): void {
    const { topic, verdict, isDraft } = version;
    const final = this.getFinal(topic);
    // A draft answers no flag on the text that counts.
    const isAnswer = (!isDraft || final === undefined) && verdict !== (final ?? this.getNewest(topic))?.verdict;
    if (KINDS[topic] === 'rule' || isAnswer) this.flaggedTopics.delete(topic);
    this.log.push({ ...version, isRetracted: false, receivers: new Set([version.wish.user]) });
  }

  private addVersion(text: Arrival, { sequence, client }: LogLine): void {
    const { topic, word, isRetired } = text;
    const isKnownWord = word === '' || this.getVersions(topic).some((old) => old.word === word);
    const matchingWishes = this.wishes.filter(
      (candidate) =>
        client.startsWith(`${candidate.user}@`) &&
        candidate.topic === topic &&
        candidate.isRetired === isRetired &&
        (candidate.isProposed ?? text.isProposed) === text.isProposed &&
        (candidate.word === undefined ? isKnownWord : candidate.word === word),
    );
    // If several of a user's folders wanted to share this text, the log doesn't say whose it is.
    const harmlessWishes = matchingWishes.filter((candidate) => this.findFault(text, candidate) === undefined);
    const candidates = harmlessWishes.length > 0 ? harmlessWishes : matchingWishes;
    const wish = candidates.findLast(({ folder }) => folder === this.activeFolder) ?? candidates.at(-1);
    const arrival = `${client} sent ${topic} ${describeText(text)} as #${sequence}`;
    const isPrivate = word !== '' && !isKnownWord && this.getVersions(topic).length > 0;
    expectThat(wish !== undefined || !isPrivate, '3: a private edit was published', arrival);
    expectThat(wish !== undefined, '3: something arrived that nobody chose to share', arrival);
    if (wish === undefined) return;
    const fileWord = wish.folder && this.getFile(wish.folder, topic)?.word;
    const isRemoved = !isKnownWord && wish.replacedBy !== undefined && wish.replacedBy === fileWord;
    expectThat(!isRemoved, '3: text arrived that its author had removed', arrival);
    // A machine that never had the chance to receive a text can't recognize it, and only an overwrite gets that far.
    const isKnown = (old: Version): boolean => wish.isOverwrite !== true || old.receivers.has(wish.user);
    const isErased = this.getVersions(topic).some((old) => old.isRetracted && isExactCopy(old, text) && isKnown(old));
    expectThat(!isErased || word === '', '3: retracted text arrived again', arrival);
    const fault = this.findFault(text, wish);
    if (fault !== undefined) throw new Violation(fault.kind, `${arrival}, ${fault.detail}`);
    this.withdraw([wish]);
    // A draft that was accepted in a folder that lacks it is still not that folder's work.
    if (text.hasNoFile && !isRemoval(text)) wish.folder = undefined;
    this.append({ ...text, sequence, wish });
  }

  private findFault(text: Arrival, wish: Wish): Fault | undefined {
    if (text.isDraft && wish.merged === undefined)
      return { kind: '5: something that should count is a draft', detail: `from ${wish.folder}` };
    if (!text.isDraft && !this.mayCount(text, wish))
      return { kind: '5: unmerged work counts', detail: `from a branch in ${wish.folder}` };
    const retraction = this.findBypassedRetraction(text, wish);
    if (retraction !== undefined)
      return { kind: '3: an edit of retracted text arrived', detail: `after retraction #${retraction.sequence}` };
    const lost = this.findLostEdit(text, wish);
    return lost && { kind: "4: a teammate's edit was lost", detail: `over ${describeText(lost)}` };
  }

  private mayCount(text: Text, { merged, mayCountNow = false }: Wish): boolean {
    // Deleting an entry that has never counted takes nothing from its readers.
    const isWithdrawal = isRemoval(text) && this.getFinal(text.topic) === undefined;
    return merged === undefined || mayCountNow || isWithdrawal || isMerged(text, merged);
  }

  /** An edit may still contain the secret, so only a deliberate choice made after the retraction may send one. */
  private findBypassedRetraction({ topic, word }: Text, wish: Wish): Retraction | undefined {
    const retraction = this.retractions.get(topic);
    if (retraction === undefined || word === '') return undefined;
    // An edit of a version that readers still get repeats nothing that was erased.
    const visibleWords = this.getVersions(topic).flatMap((old) => (old.isRetracted ? [] : old.word));
    const isOutlived = (erased: string): boolean =>
      visibleWords.some(
        (visible) => visible === erased || (this.isBasedOn(word, visible) && this.isBasedOn(visible, erased)),
      );
    const erasedWords = retraction.versions.map((old) => old.word).filter((old) => !isOutlived(old));
    if (visibleWords.length > 0 && !erasedWords.some((erased) => this.isBasedOn(word, erased))) return undefined;
    const needsConsent = this.getNewest(topic)?.isRetracted === true && wish.isDeliberate !== true;
    return needsConsent || this.predatesRetraction(wish) ? retraction : undefined;
  }

  /** Returns the last version from another folder, if the text's author hasn't seen it. */
  private findLostEdit(text: Arrival, wish: Wish): Version | undefined {
    if (wish.isOverwrite === true) return undefined;
    // Text that counts may replace a draft, and whoever edits that text needn't have seen the draft either.
    const hasCounted = this.getVersions(text.topic).some(({ isDraft }) => !isDraft);
    // A draft that was shared as an overwrite has already discarded the versions before it.
    const isOverwriteBase = (draft: Version): boolean =>
      draft.wish.isOverwrite === true && (draft.wish.folder === wish.folder || this.isBasedOn(text.word, draft.word));
    const openDrafts = (text.isDraft ? this.listOpenDrafts(text.topic) : []).filter(
      (draft) => !hasCounted || isOverwriteBase(draft),
    );
    const versions = this.getVersions(text.topic).filter(
      (version) => !version.isDraft || version.isRetracted || openDrafts.includes(version),
    );
    const last = versions.findLast(
      (version) => version.wish.folder !== wish.folder || version.wish.isOverwrite === true,
    );
    if (last === undefined || last.isRetracted || last.wish.folder === wish.folder || text.word === '')
      return undefined;
    // The folder has already chosen to discard that version, with a draft that this text comes from.
    const isOwnOverwrite = ({ sequence, word, wish: { folder, isOverwrite } }: Version): boolean =>
      sequence > last.sequence && isOverwrite === true && folder === wish.folder && this.isBasedOn(text.word, word);
    if (this.getVersions(text.topic).some(isOwnOverwrite)) return undefined;
    if (last.word !== '' && !this.isBasedOn(text.word, last.word)) return last;
    const undoesRetirement = last === versions.at(-1) && last.isRetired && !text.isRetired;
    const wasKept = last.word === '' && this.wasKept(text);
    return undoesRetirement && !isSuperseded(last) && !wasKept ? last : undefined;
  }
}
