/**
 * Updates the kept lines during a pass. A guide "keeps" a line that it already had when that line was withheld
 * elsewhere, and isn't held back for it. See `kept-lines.ts`.
 */

import type { Guide } from '../../../core/documents/guides/guide';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { hasCommittedPath } from '../../../core/machine/git/committed-files';
import { decodeGuide, readGuideFile } from '../../guides/guide-file';
import type { GuideHold } from '../../state/guide-holds';
import { listComparableLines } from '../../withholding/comparable-lines';
import { toFindingKey } from '../../withholding/guide-releases';
import { toCheckedText } from '../../withholding/guide-text';
import { formatKeptHashes, hashKeptLine, type KeptLines, readKeptHashes } from '../../withholding/kept-lines';
import type { GuideRequest, ProjectLog } from '../messages';
import { TipFiles } from '../tip/tip-files';
import { listFormerKeptLines } from './former-kept-lines';
import type { PassFacts } from './guide-sources';

/** Hashes all that is withheld, to notice a change. Erased lines are only ever added, so their number is enough. */
function hashWithheld({ erasedLines, withheldIds, guideHolds = [] }: ProjectLog): string {
  const erased = erasedLines.map(({ key, hashes }) => `${key} ${hashes.length}`);
  const hidden = guideHolds.flatMap(({ lines }) => lines?.hashes ?? []);
  return sha256Hex([...erased, ...withheldIds, ...hidden].sort().join('\n')).slice(0, 16);
}

/** Lists the paths whose indexed guide is what readers last got. An index may have missed another node's commit. */
async function listCurrentPaths(
  { request, withheld }: PassFacts,
  guideRequest: GuideRequest,
): Promise<ReadonlySet<string>> {
  const { clone, settings } = request;
  const { hashes, keptLines } = guideRequest;
  // After a pass of 0.10.0, only the index knows what readers have.
  if (keptLines === undefined || withheld.isEmpty || hashes.size === 0) return new Set(hashes.keys());

  const { guideCommit, folder } = settings;
  if (guideCommit === undefined || !(await hasCommittedPath(clone, guideCommit, folder))) return new Set();

  const published = await TipFiles.open(clone, folder, guideCommit);
  const heldPaths = new Set(keptLines.heldPaths);
  // A guide's hash starts with the parser's version and the file's blob. See `getHash` in `plan-guides.ts`.
  const getIndexedBlob = (path: string): string | undefined => hashes.get(path)?.split(' ')[1];
  const isCurrent = (path: string): boolean => getIndexedBlob(path) === published.getBlob(path);
  return new Set([...hashes.keys()].filter((path) => !heldPaths.has(path) && isCurrent(path)));
}

/** @returns undefined if the hub is just replacing the file, or it is lost */
function readStoredGuides({ indexFile }: GuideRequest): readonly Guide[] | undefined {
  try {
    return readGuideFile(indexFile).guides.map(({ json }) => decodeGuide(json));
  } catch {
    return undefined;
  }
}

export class KeptLineTracker {
  /** The hashes of each guide's kept lines, by path. */
  private readonly hashesByPath: Map<string, ReadonlySet<string>>;
  private readonly allowed: ReadonlySet<string>;
  /** What `hashWithheld` returned when the kept lines were last brought up to date. */
  private basis: string;
  /** Whether only Git's history can say which lines the guides keep, because neither the settings nor an index do. */
  private readonly isHistoryOnlySource: boolean;

  private constructor(
    private readonly facts: PassFacts,
    private readonly holds: ReadonlyMap<string, readonly GuideHold[]>,
    /** The paths for which the index has what readers got at the last pass. */
    readonly currentPaths: ReadonlySet<string>,
    previous: KeptLines | undefined,
  ) {
    this.isHistoryOnlySource = previous === undefined && currentPaths.size === 0;
    this.hashesByPath = new Map(readKeptHashes(previous));
    this.allowed = new Set(facts.request.allowed);
    this.basis = previous?.basis ?? '';
  }

  /** @param holds the reasons to keep each guide from readers, such as a redaction, by path */
  static async open(
    facts: PassFacts,
    guideRequest: GuideRequest,
    holds: ReadonlyMap<string, readonly GuideHold[]>,
  ): Promise<KeptLineTracker> {
    const currentPaths = await listCurrentPaths(facts, guideRequest);
    const tracker = new KeptLineTracker(facts, holds, currentPaths, guideRequest.keptLines);
    tracker.addMissedErasures(guideRequest);
    return tracker;
  }

  /** Finds a guide's kept lines in Git's history, if they are stored nowhere else. Call this before `findGuideHold`. */
  async addFormerLines(guide: Guide): Promise<void> {
    if (!this.isHistoryOnlySource || this.facts.withheld.isEmpty) return;
    const lines = await listFormerKeptLines(guide, this.facts);
    this.hashesByPath.set(guide.path, new Set(lines.map((line) => hashKeptLine(guide.path, line))));
  }

  has(path: string, line: string): boolean {
    return this.hashesByPath.get(path)?.has(hashKeptLine(path, line)) === true;
  }

  /**
   * Updates the kept lines of a guide that the pass publishes. The lines that it no longer has are dropped.
   * @param excused the withheld lines that didn't hold it back because they were kept
   */
  publish(guide: Guide, excused: readonly string[]): void {
    const hashes = excused.map((line) => hashKeptLine(guide.path, line));
    this.hashesByPath.set(guide.path, new Set([...hashes, ...this.hashWithheldLines(guide)]));
  }

  /** Returns the kept lines to store. A guide that readers don't get keeps nothing. */
  finish(publishedPaths: ReadonlySet<string>, heldPaths: readonly string[]): KeptLines {
    const pages = new Map([...this.hashesByPath].filter(([path]) => publishedPaths.has(path)));
    return { basis: this.basis, pages: formatKeptHashes(pages), heldPaths: heldPaths.toSorted() };
  }

  /**
   * Adds the lines that were withheld since the last pass, since the erasing node may have had no index, or an
   * older version. They come from the stored documents, since a newer parser may find text that readers never had.
   */
  private addMissedErasures(guideRequest: GuideRequest): void {
    const basis = hashWithheld(this.facts.request.log);
    if (basis === this.basis) return;

    const guides = this.facts.withheld.isEmpty || this.currentPaths.size === 0 ? [] : readStoredGuides(guideRequest);
    if (guides === undefined) return;

    for (const guide of guides.filter(({ path }) => this.currentPaths.has(path))) {
      const storedHashes = this.hashesByPath.get(guide.path) ?? [];
      this.hashesByPath.set(guide.path, new Set([...storedHashes, ...this.hashWithheldLines(guide)]));
    }
    this.basis = basis;
  }

  /** Hashes a guide's withheld lines, except the released ones, which must be held back again after a restore. */
  private hashWithheldLines(guide: Guide): readonly string[] {
    const { withheld } = this.facts;
    if (withheld.isEmpty) return [];
    const { path } = guide;
    const isReleased = (text: string): boolean =>
      this.allowed.has(toFindingKey(path, this.holds.get(path) ?? [], { cause: 'erased', text }));
    return listComparableLines(toCheckedText(guide))
      .filter((line) => withheld.find(line, false) !== undefined && !isReleased(line))
      .map((line) => hashKeptLine(path, line));
  }
}
