/**
 * Updates the kept lines during a pass. A guide "keeps" a line that it already had when that line was withheld
 * elsewhere, and isn't held back for it. See `kept-lines.ts`.
 */

import type { Guide } from '../../../core/documents/guides/guide';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { hasCommittedPath } from '../../../core/machine/git/committed-files';
import { decodeGuide, readGuideFile } from '../../guides/guide-file';
import type { GuideHold } from '../../state/guide-holds';
import { recoverKeptLines } from '../../upgrade/mirror/kept-lines';
import { listComparableLines } from '../../withholding/comparable-lines';
import { toFindingKey } from '../../withholding/guide-releases';
import { toCheckedText } from '../../withholding/guide-text';
import {
  formatKeptHashes,
  hashKeptLine,
  type KeptLines,
  type KeptLineState,
  readKeptHashes,
} from '../../withholding/kept-lines';
import type { GuideRequest, ProjectLog } from '../messages';
import { TipFiles } from '../tip/tip-files';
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
  { hashes }: GuideRequest,
  keptLines: KeptLines,
): Promise<ReadonlySet<string>> {
  const { clone, settings } = request;
  if (withheld.isEmpty || hashes.size === 0) return new Set(hashes.keys());

  const { guideCommit, folder } = settings;
  if (guideCommit === undefined || !(await hasCommittedPath(clone, guideCommit, folder))) return new Set();

  const published = await TipFiles.open(clone, folder, guideCommit);
  const heldPaths = new Set(keptLines.heldPaths);
  // A guide's hash starts with the parser's version and the file's blob. See `getHash` in `plan-guides.ts`.
  const getIndexedBlob = (path: string): string | undefined => hashes.get(path)?.split(' ')[1];
  const isCurrent = (path: string): boolean => getIndexedBlob(path) === published.getBlob(path);
  return new Set([...hashes.keys()].filter((path) => !heldPaths.has(path) && isCurrent(path)));
}

async function readState(
  facts: PassFacts,
  guideRequest: GuideRequest,
  paths: readonly string[],
): Promise<KeptLineState> {
  const { hashes, keptLines } = guideRequest;
  if (keptLines === undefined) {
    const source = {
      clone: facts.request.clone,
      prefix: facts.prefix,
      files: facts.tip.files,
      withheld: facts.withheld,
    };
    return recoverKeptLines(source, [...hashes.keys()], paths);
  }
  const currentPaths = await listCurrentPaths(facts, guideRequest, keptLines);
  return { basis: keptLines.basis, hashesByPath: readKeptHashes(keptLines), currentPaths };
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
  readonly currentPaths: KeptLineState['currentPaths'];

  private constructor(
    private readonly facts: PassFacts,
    private readonly holds: ReadonlyMap<string, readonly GuideHold[]>,
    state: KeptLineState,
  ) {
    this.hashesByPath = new Map(state.hashesByPath);
    this.allowed = new Set(facts.request.allowed);
    this.basis = state.basis;
    this.currentPaths = state.currentPaths;
  }

  /**
   * @param holds the reasons to keep each guide from readers, such as a redaction, by path
   * @param paths the guides that the pass may publish
   */
  static async open(
    facts: PassFacts,
    guideRequest: GuideRequest,
    holds: ReadonlyMap<string, readonly GuideHold[]>,
    paths: readonly string[],
  ): Promise<KeptLineTracker> {
    const tracker = new KeptLineTracker(facts, holds, await readState(facts, guideRequest, paths));
    tracker.addMissedErasures(guideRequest);
    return tracker;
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
   * Adds the lines that were withheld since the last pass, since the erasing node may have had no index. They
   * come from the stored documents, since a newer parser may find text that readers never had.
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
