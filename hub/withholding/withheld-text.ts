/**
 * Recognizes lines that a project's readers must no longer see, so that the hub doesn't publish them again in another
 * text. Such a line was either erased for good, or belongs to an entry or a guide that an operator has hidden.
 *
 * Erased lines and hidden guides are known only by hashes. A hidden entry's text is still in the log.
 */

import { lazy } from '../../core/base/lazy';
import { sha256 } from '../../core/machine/files/sha256';
import { encodeJsonString, hashContent } from '../../core/model/protocol/log-line';
import { type HashGroup, splitHashes } from '../state/erased-lines';
import type { GuideHold } from '../state/guide-holds';
import { reduceBody } from './comparable-body';
import { listErasedLines } from './comparable-lines';
import { ErasedHashes, hashWithKey, type Remembered, toGuideErasureId } from './erased-hashes';

export interface WithheldVersion {
  readonly id: string;
  readonly sequence: number;
  /** The hash of its whole text, which an erased version still has. */
  readonly hash?: string | undefined;
  readonly sourceHash?: string | undefined;
  /** Such as `ADR-21`, if it is a record that is still in the repository. */
  readonly label?: string | undefined;
  /** The text of a hidden version, which is still in the log and so needs no hashes. Empty if the version is erased. */
  readonly hiddenContent?: string | undefined;
}

export interface WithheldFacts {
  /** The hashes of what was erased. */
  readonly groups: readonly HashGroup[];
  readonly versions: readonly WithheldVersion[];
  readonly guideHolds: readonly GuideHold[];
  /** Whether readers can see a line elsewhere anyway. Such a line holds nothing back. */
  readonly isReadable: (line: string) => boolean;
}

export interface Withholding {
  readonly cause: 'erased' | 'hidden';
  /** The entry or guide that had the line, if that is known. */
  readonly source: string | undefined;
}

const nameEntry = ({ sequence, label }: WithheldVersion): string =>
  label === undefined ? `entry #${sequence}` : `${label} (entry #${sequence})`;
const nameGuide = ({ project, path }: GuideHold): string => `${project}/${path}`;

/** Returns the text that is hashed for a line. The prefix tells it from other hashed things, such as pages. */
const toHashInput = (line: string): Remembered => `line ${line}`;

export class WithheldText {
  readonly erased: ErasedHashes;

  /** Maps each line of a hidden entry to that entry. */
  private readonly getHiddenLines = lazy(() => {
    const namesByLine = new Map<string, string>();
    for (const version of this.facts.versions) {
      if (!version.hiddenContent) continue;
      // Hiding withholds the same lines that erasing the version would.
      for (const line of listErasedLines(version.hiddenContent)) namesByLine.set(line, nameEntry(version));
    }
    return namesByLine;
  });

  /**
   * Maps each line's hash to the hidden guide that has the line. Hashes are made with a key (HMAC), so there is one map
   * for each hashing key. A project's hidden guides usually share one.
   */
  private readonly getHiddenHashes = lazy(() => {
    const namesByHashingKey = new Map<string, Map<string, string>>();
    for (const hold of this.facts.guideHolds) {
      if (hold.lines === undefined) continue;
      const names = namesByHashingKey.get(hold.lines.key) ?? new Map<string, string>();
      namesByHashingKey.set(hold.lines.key, names);
      for (const hash of splitHashes(hold.lines.hashes)) names.set(hash, nameGuide(hold));
    }
    return namesByHashingKey;
  });

  private readonly getHiddenBodies = lazy(
    () => new Set(this.facts.versions.map(({ hiddenContent = '' }) => reduceBody(hiddenContent))),
  );

  private readonly getVersionsByHash = lazy(
    () => new Map(this.facts.versions.map((version) => [version.hash, version])),
  );

  constructor(private readonly facts: WithheldFacts) {
    const listErasures = (): ReadonlyMap<string, string> =>
      new Map([
        ...facts.versions.map((version) => [version.id, nameEntry(version)] as const),
        ...facts.guideHolds.map((hold) => [toGuideErasureId(hold), nameGuide(hold)] as const),
      ]);
    this.erased = new ErasedHashes(facts.groups, listErasures);
  }

  get isEmpty(): boolean {
    return this.facts.groups.length === 0 && this.getHiddenLines().size === 0 && this.getHiddenHashes().size === 0;
  }

  get hasVersions(): boolean {
    return this.facts.versions.length > 0;
  }

  /** Finds a withheld version that had exactly this text. */
  findVersion(text: string): WithheldVersion | undefined {
    return this.getVersionsByHash().get(hashContent(sha256, encodeJsonString(text)));
  }

  /** Finds a withheld version that was made from the same file. */
  findSource(sourceHash: string | undefined): WithheldVersion | undefined {
    if (sourceHash === undefined) return undefined;
    return this.facts.versions.find((version) => version.sourceHash === sourceHash);
  }

  /**
   * Says whether a text has the body of an erased or hidden version.
   * @param isForRule see {@link find}
   */
  findBody(text: string, isForRule: boolean): Withholding['cause'] | undefined {
    const body = this.hasVersions ? reduceBody(text) : '';
    if (body === '') return undefined;
    if (this.erased.has(`body ${body}`, isForRule)) return 'erased';
    return this.getHiddenBodies().has(body) ? 'hidden' : undefined;
  }

  isReadable(line: string): boolean {
    return this.facts.isReadable(line);
  }

  /**
   * Says whether a line was erased or hidden, and with which entry or guide.
   *
   * @param line as `listPassages` reduces it
   * @param isForRule whether the line is in a rule. Of the erased lines, only those that an operator erased then apply.
   * Otherwise, any writer could block a merged rule by sharing and retracting a line of it.
   */
  find(line: string, isForRule: boolean): Withholding | undefined {
    const hashInput = toHashInput(line);
    if (this.erased.has(hashInput, isForRule)) return { cause: 'erased', source: this.erased.findErasure(hashInput) };

    const source = this.findHiddenGuide(line) ?? this.getHiddenLines().get(line);
    return source === undefined ? undefined : { cause: 'hidden', source };
  }

  private findHiddenGuide(line: string): string | undefined {
    for (const [hashingKey, names] of this.getHiddenHashes()) {
      const name = names.get(hashWithKey(hashingKey, toHashInput(line)));
      if (name !== undefined) return name;
    }
    return undefined;
  }
}

/** For a candidate that has no text, and whose own facts say all that is withheld. */
export const NO_WITHHELD_TEXT = new WithheldText({ groups: [], versions: [], guideHolds: [], isReadable: () => false });
