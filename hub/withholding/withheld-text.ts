/** What was taken from a project's readers: its erased lines, and those of its hidden entries and guides. */

import { lazy } from '../../core/base/lazy';
import { type HashGroup, splitHashes } from '../state/erased-lines';
import type { GuideHold } from '../state/guide-holds';
import { listErasedLines } from './comparable-lines';
import { ErasedHashes, hashWithKey, toGuideErasureId } from './erased-hashes';

export interface WithheldVersion {
  readonly id: string;
  readonly sequence: number;
  /** Such as `ADR-21`, if it is a record that is still in the repository. */
  readonly label?: string | undefined;
  /** Empty if it is erased. A hidden version is still in the log, so it needs no hashes. */
  readonly hiddenContent?: string | undefined;
}

export interface WithheldFacts {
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

export class WithheldText {
  readonly erased: ErasedHashes;

  /** Maps each line of a hidden entry to that entry. */
  private readonly getHiddenLines = lazy(() => {
    const namesByLine = new Map<string, string>();
    for (const version of this.facts.versions) {
      if (!version.hiddenContent) continue;
      for (const line of listErasedLines(version.hiddenContent)) namesByLine.set(line, nameEntry(version));
    }
    return namesByLine;
  });

  /** For each key, maps a hash to the hidden guide that has it. A project's holds usually share one key. */
  private readonly getHiddenHashes = lazy(() => {
    const namesByKey = new Map<string, Map<string, string>>();
    for (const hold of this.facts.guideHolds) {
      if (hold.lines === undefined) continue;
      const names = namesByKey.get(hold.lines.key) ?? new Map<string, string>();
      namesByKey.set(hold.lines.key, names);
      for (const hash of splitHashes(hold.lines.hashes)) names.set(hash, nameGuide(hold));
    }
    return namesByKey;
  });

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

  isReadable(line: string): boolean {
    return this.facts.isReadable(line);
  }

  /**
   * Says whether a line was erased or hidden, and with which entry or guide.
   *
   * @param line as `listPassages` reduces it
   */
  find(line: string, isForRule: boolean): Withholding | undefined {
    if (this.erased.has(`line ${line}`, isForRule))
      return { cause: 'erased', source: this.erased.findErasure(`line ${line}`) };

    const source = this.findHiddenGuide(line) ?? this.getHiddenLines().get(line);
    return source === undefined ? undefined : { cause: 'hidden', source };
  }

  private findHiddenGuide(line: string): string | undefined {
    for (const [key, names] of this.getHiddenHashes()) {
      const name = names.get(hashWithKey(key, `line ${line}`));
      if (name !== undefined) return name;
    }
    return undefined;
  }
}
