/**
 * What the team has written, chosen to share and received. The model imports nothing from the product: it knows only
 * what the users did, what is in their files, and what is in the hub's log.
 */
import { describeText, isSameText, isSuperseded, KINDS, parseText, type Text, type Texts, type Topic } from './texts';
import { expectThat } from './violation';

export const FOLDERS = {
  ada: { user: 'ada', project: 'shop' },
  /** A linked worktree of Ada's clone. */
  task: { user: 'ada', project: 'shop' },
  bob: { user: 'bob', project: 'shop' },
  billing: { user: 'bob', project: 'billing' },
  cy: { user: 'cy', project: 'shop' },
} as const;

export type FolderName = keyof typeof FOLDERS;
export type User = (typeof FOLDERS)[FolderName]['user'];
export const FOLDER_NAMES = Object.keys(FOLDERS) as readonly FolderName[];

export interface LogLine {
  readonly sequence: number;
  readonly client: string;
  readonly content: string;
  readonly mark?: { readonly kind: string; readonly sequences?: readonly number[] | undefined } | undefined;
}

/** A user's choice to share something. Nothing may reach the hub without one. */
export interface Wish {
  /** Undefined once the worktree has been removed. */
  folder: FolderName | undefined;
  readonly user: User;
  readonly topic: Topic;
  /** Undefined if only the status is to change, so that the word must be one that readers already have. */
  readonly word: string | undefined;
  readonly isRetired: boolean;
  /** Whether the user chose to discard the newest version. */
  isOverwrite?: boolean;
  /** Whether ctx has said that it is pending. */
  isPromised?: boolean;
}

export interface Version extends Text {
  readonly sequence: number;
  readonly wish: Wish;
  isRetracted: boolean;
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
  activeFolder: FolderName | undefined;
  private readonly log: Version[] = [];
  private readonly parents = new Map<string, readonly string[]>();
  private readonly flaggedTopics = new Set<Topic>();
  private lastSequence = 0;

  /** @param releasedUser the user who runs the previous release */
  constructor(readonly releasedUser: User | undefined) {}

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

  getWishes(folder: FolderName, topic?: Topic): readonly Wish[] {
    return this.wishes.filter((wish) => wish.folder === folder && (topic ?? wish.topic) === wish.topic);
  }

  isOwn(folder: FolderName, topic: Topic): boolean {
    return this.projects.get(topic) === FOLDERS[folder].project;
  }

  isOffline(folder: FolderName): boolean {
    return this.offlineUsers.has(FOLDERS[folder].user);
  }

  isReleased(folder: FolderName): boolean {
    return FOLDERS[folder].user === this.releasedUser;
  }

  /** Whether a current entry has a flag that nobody has answered. */
  isFlagged(topic: Topic): boolean {
    return this.flaggedTopics.has(topic) && this.getNewest(topic)?.isRetired === false;
  }

  /** Whether the hub has what the user wanted to share, so that there was nothing to send. */
  isFulfilled({ topic, word, isRetired }: Wish): boolean {
    return this.getVersions(topic).some(
      (version) => version.isRetired === isRetired && (word ?? version.word) === version.word,
    );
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

  /** Records that the worktree was removed. The new one has shared nothing. */
  forgetWorktree(): void {
    for (const wish of [...this.wishes, ...this.log.map((version) => version.wish)])
      if (wish.folder === 'task') wish.folder = undefined;
  }

  /** Takes in the new lines of the hub's log, and checks that each one was wanted. */
  receive(lines: readonly LogLine[]): void {
    for (const { sequence, client, content, mark } of lines.filter((line) => line.sequence > this.lastSequence)) {
      this.lastSequence = sequence;
      for (const version of this.log.filter((old) => mark?.sequences?.includes(old.sequence) === true)) {
        version.isRetracted ||= mark?.kind === 'redacted';
        this.flaggedTopics[mark?.kind === 'outdated' ? 'add' : 'delete'](version.topic);
      }
      const text = mark === undefined ? parseText(content) : undefined;
      if (text !== undefined) this.addVersion(text, sequence, client);
    }
  }

  private addVersion(text: Text, sequence: number, client: string): void {
    const { topic, word, isRetired } = text;
    const isKnownWord = word === '' || this.getVersions(topic).some((old) => old.word === word);
    const matchingWishes = this.wishes.filter(
      (candidate) =>
        client.startsWith(`${candidate.user}@`) &&
        candidate.topic === topic &&
        candidate.isRetired === isRetired &&
        (candidate.word === undefined ? isKnownWord : candidate.word === word),
    );
    // If several of a user's folders wanted to share this text, the log doesn't say whose it is.
    const harmlessWishes = matchingWishes.filter((candidate) => this.findLostEdit(text, candidate) === undefined);
    const candidates = harmlessWishes.length > 0 ? harmlessWishes : matchingWishes;
    const wish = candidates.findLast(({ folder }) => folder === this.activeFolder) ?? candidates.at(-1);
    const arrival = `${client} sent ${topic} ${describeText(text)} as #${sequence}`;
    expectThat(wish !== undefined, '3: something arrived that nobody chose to share', arrival);
    if (wish === undefined) return;
    const isErased = this.getVersions(topic).some((old) => old.isRetracted && isSameText(old, text));
    expectThat(!isErased || word === '', '3: retracted text arrived again', arrival);
    const lost = this.findLostEdit(text, wish);
    expectThat(lost === undefined, "4: a teammate's edit was lost", `${arrival}, over ${describeText(lost)}`);
    this.withdraw([wish]);
    if (KINDS[topic] === 'rule' || text.verdict !== this.getNewest(topic)?.verdict) this.flaggedTopics.delete(topic);
    this.log.push({ ...text, sequence, wish, isRetracted: false });
  }

  /** Returns the last version from another folder, if the text's author hasn't seen it. */
  private findLostEdit(text: Text, wish: Wish): Version | undefined {
    if (wish.isOverwrite === true || wish.user === this.releasedUser) return undefined;
    const last = this.getVersions(text.topic).findLast(
      (version) =>
        version.wish.folder !== wish.folder ||
        version.wish.isOverwrite === true ||
        version.wish.user === this.releasedUser,
    );
    if (last === undefined || last.isRetracted || last.wish.folder === wish.folder || text.word === '')
      return undefined;
    if (last.word !== '' && !this.isBasedOn(text.word, last.word)) return last;
    const undoesRetirement = last === this.getNewest(text.topic) && last.isRetired && !text.isRetired;
    const wasKept = last.word === '' && this.wasKept(text);
    return undoesRetirement && !isSuperseded(last) && !wasKept ? last : undefined;
  }
}
