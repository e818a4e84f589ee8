/** What readers must get. A draft matters only once it is erased. This imports nothing from the product. */

import { getKey, getRecordFile, type Text, type Tree } from './texts';

/** A version that the repository has published. It has no text if the branch had deleted the topic. */
interface Published {
  readonly text: Text | undefined;
  readonly isErased: boolean;
}

const hasKey = ({ text }: Published, key: string): boolean => text !== undefined && getKey(text) === key;

/** What the hub's log had before a pass, drafts included. */
export interface LogFacts {
  /** The revisions that any version still has. */
  readonly readableLines: ReadonlySet<string>;
  /** The key of each topic's newest version, if that is erased. */
  readonly erasedNewestKeys: ReadonlyMap<string, string>;
}

export class Model {
  /** Each topic's versions, oldest first. */
  private readonly histories: Map<string, readonly Published[]>;
  /** The keys of the erased texts, including those of drafts. */
  private readonly erasedKeys: Set<string>;
  /** The revisions in the erased texts. Each is in one line, which a rename doesn't change. */
  readonly erasedLines: Set<string>;
  /** The branch at the last pass. */
  private lastTip: Tree;

  constructor(other?: Model) {
    this.histories = new Map(other?.histories);
    this.erasedKeys = new Set(other?.erasedKeys);
    this.erasedLines = new Set(other?.erasedLines);
    this.lastTip = other?.lastTip ?? new Map();
  }

  /** Lists the texts that count. */
  listCounting(): readonly Text[] {
    return [...this.histories.keys()].flatMap((topic) => this.findCounting(topic) ?? []);
  }

  /**
   * @param allowedTopic a held topic that an operator has released
   * @returns the texts that the pass must hold back
   */
  runPass(tip: Tree, { readableLines, erasedNewestKeys }: LogFacts, allowedTopic?: string): readonly Text[] {
    for (const { topic } of this.listCounting()) if (!tip.has(topic)) this.publish(topic, undefined);
    for (const text of tip.values()) if (this.isAnotherRecord(text)) this.histories.delete(text.topic);
    this.lastTip = tip;
    const isErased = ({ revision }: Text): boolean => this.erasedLines.has(revision) && !readableLines.has(revision);
    const held = [...tip.values()].filter(
      (text) => text.topic !== allowedTopic && (isErased(text) || this.isHeld(text, erasedNewestKeys.get(text.topic))),
    );
    for (const text of tip.values()) if (!held.includes(text)) this.publish(text.topic, text);
    return held;
  }

  /**
   * Records that a text is gone from the hub.
   * @param hadCounted whether the repository's version is gone too
   */
  erase(topic: string, key: string, hadCounted: boolean): void {
    // A record's draft differs from the merged text, which also lists the authors from Git.
    if (hadCounted || !key.includes('docs/adr/')) this.erasedKeys.add(key);
    if (hadCounted) this.eraseVersions(topic, (version) => hasKey(version, key));
  }

  /** Records that an operator has erased every version of a topic. */
  redact(topic: string): void {
    this.eraseVersions(topic, () => true);
  }

  private getHistory(topic: string): readonly Published[] {
    return this.histories.get(topic) ?? [];
  }

  private findCounting(topic: string): Text | undefined {
    return this.getHistory(topic).findLast(({ isErased }) => !isErased)?.text;
  }

  private publish(topic: string, text: Text | undefined): void {
    this.histories.set(topic, [...this.getHistory(topic), { text, isErased: false }]);
  }

  private eraseVersions(topic: string, isSelected: (version: Published) => boolean): void {
    const erase = (version: Published): Published => (isSelected(version) ? { ...version, isErased: true } : version);
    this.histories.set(topic, this.getHistory(topic).map(erase));
  }

  /** A record that was erased and deleted has left only its paths, so one that arrives at another path is new. */
  private isAnotherRecord({ kind, topic, name }: Text): boolean {
    const history = this.getHistory(topic);
    if (kind !== 'record' || this.lastTip.has(topic)) return false;
    return history.every(({ text, isErased }) => isErased && text?.name !== name);
  }

  private isHeld(text: Text, erasedNewestKey: string | undefined): boolean {
    const history = this.getHistory(text.topic);
    const key = getKey(text);
    if (history.at(-1)?.isErased === true) return true;
    if (history.some((version) => !version.isErased && hasKey(version, key))) return false;
    if (this.erasedKeys.has(key)) return true;
    // After an erased draft, a record's next text waits too, because nothing shows that it was corrected.
    if (text.kind !== 'record' || erasedNewestKey === undefined) return false;
    return history.length > 0 || erasedNewestKey.endsWith(getRecordFile(text));
  }
}
