/**
 * Decides what a mirror does with "legacy entries" after an upgrade of ctx.
 *
 * A legacy entry is a record (an ADR) that ctx 0.7.0 took apart into fields. A mirror now publishes a record as a whole
 * document, so every such text differs from the one on the hub. The upgrade alone must not publish them all again.
 *
 * For example, take `0002-buy.md`, which the hub has as a legacy entry:
 *
 * 1. The file in the branch's newest commit is an "item", and the entry's versions on the hub are its "chain". Readers
 *    get the chain's `shown` version, which has the old fields (see `tip.ts`).
 * 2. The upgrade sets a "baseline": that moment's commit and log position. Its `keepsText` is set (see `baseline.ts`).
 * 3. While the file is as it was at the baseline, the item "waits": the mirror leaves the old text in place. It only
 *    updates the status, if an edit to another record replaces this one (`updateStatus`).
 * 4. The whole document is published once the file is edited, or an operator clears `keepsText` with `--reread`. If the
 *    record wasn't edited, the item gets `isReread`, so that readers don't see it as news.
 *
 * A file that was split into several entries leaves chains without an item. `findLeftover` decides about those.
 */

import { isRealNumber, parseLabel } from '../../core/documents/records/number';
import { listParents } from '../../core/documents/records/paths';
import { isDerivedId } from '../../core/model/context-files/model';
import { parseMirrorMeta } from '../../core/model/entry/mirror-meta';
import { findRecordPath } from '../../core/model/entry/record-source';
import { setStatusField } from '../../core/model/fields/edit';
import { parseRecordContent } from '../../core/model/fields/record-content';
import { findSuccessorReference } from '../../core/model/lifecycle/references';
import { isRemoval } from '../../core/model/lifecycle/verdicts';
import { type Chain, findLegacyPath, type ProjectChains, type TipItem } from '../mirror/tip/tip';
import type { BaselineFacts } from './baseline';

interface UpgradeInput extends BaselineFacts {
  readonly items: readonly TipItem[];
  readonly chains: ProjectChains;
  readonly recordFolders: readonly string[];
  readonly nonRecords: ReadonlySet<string>;
  /** Whether a file is where the mirror looks for records, and gave no error. */
  readonly isReadable: (file: string) => boolean;
}

/** An entry that has no item of its own, although its file may still be there. */
export interface Leftover {
  readonly file: string;
  /** Whether readers keep its text until a reread, instead of seeing it retired. */
  readonly waits: boolean;
  /** Set for a template, a note, or a part of a record. */
  readonly wasNeverRecord: boolean;
}

const listPaths = ({ file, record }: TipItem): readonly string[] => [file, ...(record?.formerPaths ?? [])];
const findShownPath = ({ shown }: Chain): string | undefined => shown && findRecordPath(shown);

/** Whether a record fills its file. Only one in a decision log, a file with several records, has a key. */
const isWholeFile = (record: TipItem['record']): boolean => record?.key === '';

/** The entry that replaces another: its chain, or only its ID if the hub doesn't have it. */
type Successor = Chain | string | undefined;

const isOnHub = (successor: Successor): successor is Chain => typeof successor === 'object';

export class Upgrade {
  private readonly itemsByChain: ReadonlyMap<Chain | undefined, TipItem>;
  private readonly recordsByPath: ReadonlyMap<string, TipItem>;
  private readonly chainsByPath: ReadonlyMap<string | undefined, readonly Chain[]>;
  /** The records in folders from which readers have no record yet. See `listNewFolderItems`. */
  private readonly newFolderItems: ReadonlySet<TipItem>;
  /**
   * The withheld (retracted, redacted or hidden) versions that belong to no item. An erased text doesn't say which file
   * it was a part of.
   */
  private readonly orphanIds: readonly string[];

  constructor(private readonly input: UpgradeInput) {
    const { items, chains } = input;
    const records = items.filter(({ kind }) => kind === 'record');
    this.itemsByChain = new Map(items.map((item) => [chains.find(item.id, item.kind), item]));
    this.recordsByPath = new Map(records.flatMap((item) => listPaths(item).map((file) => [file, item])));

    const derivedChains = chains.all.filter(({ id }) => isDerivedId(id));
    this.chainsByPath = Map.groupBy(derivedChains, findShownPath);
    this.newFolderItems = new Set(this.listNewFolderItems(records));
    const orphans = derivedChains.filter((chain) => !this.itemsByChain.has(chain));
    this.orphanIds = orphans.flatMap((chain) => this.listWithheldIds(chain));
  }

  /** Returns the items with the flags that say how each may be published, such as `waits`. See `TipItem`. */
  markItems(): readonly TipItem[] {
    const { items, chains, isSameRecord, hadRecord, wasMirrored } = this.input;
    // A record is "overdue" if the hub lacks it although it was merged before the baseline, for example because it had
    // a secret. It is published as backlog, not as news. If nothing was mirrored before, it must also be unedited.
    const wasMerged = wasMirrored ? hadRecord : isSameRecord;
    return items.map((item) => {
      const chain = chains.find(item.id, item.kind);
      if (this.mustWait(item, chain)) return { ...item, waits: true };
      if (item.record === undefined) return item;

      const isReread = chain !== undefined && this.isShownInOldLayout(item, item.record, chain);
      const isOverdue = chain === undefined && wasMerged(item.record);
      const withheldParts = this.mayHaveOrphans(item, chain) ? this.orphanIds : [];
      return { ...item, isReread, isOverdue, withheldParts };
    });
  }

  /** Says what to do with a chain that has no item. Returns undefined if it is an ordinary deletion. */
  findLeftover(chain: Chain): Leftover | undefined {
    const nonRecordFile = this.findNonRecordFile(chain);
    if (nonRecordFile !== undefined) return { file: nonRecordFile, waits: false, wasNeverRecord: true };

    const file = findLegacyPath(chain);
    const meta = parseMirrorMeta(chain.shown ?? {});
    // An entry without a mirror's metadata was shared by a user. The upgrade alone must not retire it, even if the
    // branch has no `.context` that could contain it.
    if (this.input.baseline.keepsText && meta === undefined)
      return { file: file ?? '.context', waits: true, wasNeverRecord: false };
    if (file === undefined) return undefined;

    return this.findLegacyLeftover(chain, file, meta?.isRecord === true);
  }

  /** Returns the file of an entry that was published as a whole document, but is a template or an explanation. */
  private findNonRecordFile({ shown }: Chain): string | undefined {
    const published = parseRecordContent(shown?.content ?? '');
    if (published === undefined || !this.input.nonRecords.has(published.path)) return undefined;

    // A template can pass for record 0, and an explanation has no number. A file with a real number was a record, and
    // may just have been overwritten.
    return isRealNumber(parseLabel(published.label ?? '')) ? undefined : published.path;
  }

  /** Says what to do with a legacy entry that has no item, depending on what its file is now. */
  private findLegacyLeftover(chain: Chain, file: string, wasMirroredAsRecord: boolean): Leftover | undefined {
    const { baseline, isSameFile, isReadable } = this.input;
    const record = this.recordsByPath.get(file)?.record;

    // The file has no record. If it is still readable, the mirror took it for one by mistake.
    if (record === undefined) {
      if (!wasMirroredAsRecord || !isReadable(file)) return undefined;
      return { file, waits: baseline.keepsText, wasNeverRecord: true };
    }

    // The file has a record, so the entry may be an old part of it. But a handwritten entry isn't, even if it names
    // that file as its `Source`.
    if (!wasMirroredAsRecord && !isDerivedId(chain.id)) return undefined;
    const isSame = isSameFile(file);
    return { file: record.path, waits: baseline.keepsText && isSame, wasNeverRecord: isWholeFile(record) || isSame };
  }

  /** Returns a waiting entry's text with a new status, if a change to another record has replaced or restored it. */
  updateStatus(chain: Chain): string | undefined {
    const { shown, lastFinal } = chain;
    const file = findLegacyPath(chain);
    const isNewestWithheld = shown !== lastFinal;
    if (file === undefined || shown === undefined || isNewestWithheld) return undefined;

    // Find the entry's record. An entry that is only a part of a file takes the record of the whole file.
    const itemInFile = this.recordsByPath.get(file);
    const wholeFileItem = isWholeFile(itemInFile?.record) ? itemInFile : undefined;
    const item = this.itemsByChain.get(chain) ?? wholeFileItem;
    if (item?.record === undefined) return undefined;

    const oldSuccessor = this.findSuccessor(shown.content);
    const newSuccessor = this.findSuccessor(item.content);
    if (oldSuccessor === newSuccessor) return undefined;

    // The status is updated only if the difference comes from an edit to the new or the old successor's file.
    const isReplaced = this.hasChanged(item.record.replacedBy[0]?.path);
    const isRestored = isOnHub(oldSuccessor) && this.hasChanged(findShownPath(oldSuccessor), oldSuccessor);
    if (!isReplaced && !isRestored) return undefined;
    return setStatusField(shown.content, parseRecordContent(item.content)?.fields.get('Status') ?? 'Accepted');
  }

  /**
   * Finds the entry that a text names as its replacement. Two IDs may name the same entry, so this returns its chain,
   * and the ID only if the hub has no such chain.
   */
  private findSuccessor(content: string): Successor {
    const id = findSuccessorReference(content)?.id;
    return this.input.chains.find(id ?? '') ?? id;
  }

  /** Whether readers already have this record, unedited, as an earlier version of ctx laid it out. */
  private isShownInOldLayout(item: TipItem, record: NonNullable<TipItem['record']>, chain: Chain): boolean {
    if (chain.shown === undefined) return false;
    if (item.formerContents?.includes(chain.shown.content) === true) return true;
    return findLegacyPath(chain) === item.file && this.input.isSameRecord(record);
  }

  /**
   * Whether a file has changed since the baseline. If its entry was published as a whole document since, the file must
   * have been edited, so this is true even if that edit was reverted.
   */
  private hasChanged(file: string | undefined, chain?: Chain): boolean {
    if (file === undefined) return false;
    const item = this.recordsByPath.get(file);
    if (item !== undefined && this.newFolderItems.has(item)) return false;
    return !this.input.isSameFile(file) || parseRecordContent(chain?.shown?.content ?? '') !== undefined;
  }

  /** Whether an item would be published only because ctx reads it differently now, and not because of an edit. */
  private mustWait(item: TipItem, chain: Chain | undefined): boolean {
    const { baseline, isSameFile, isSameRecord } = this.input;
    if (!baseline.keepsText) return false;

    const { shown, versions = [] } = chain ?? {};
    if (item.record !== undefined) {
      if (this.newFolderItems.has(item)) return true;
      if (shown === undefined) return isSameRecord(item.record);
      const wasRetiredSinceBaseline = isRemoval(shown.content) && shown.sequence > baseline.sequence;
      if (wasRetiredSinceBaseline) return false;
      // A text that doesn't parse as a whole document is a legacy one.
      return isSameFile(item.file) && parseRecordContent(shown.content) === undefined;
    }

    // If readers lack the text of an untouched entry, the mirror didn't publish it before the upgrade, because it
    // seemed to have a secret. A secret scanner that now accepts the text is no reason to publish it.
    const isUntouched = isSameFile(item.file) && versions.every(({ sequence }) => sequence <= baseline.sequence);
    return (
      item.kind === 'entry' &&
      isUntouched &&
      shown?.content !== item.content &&
      parseMirrorMeta(shown ?? {})?.isRecord !== true
    );
  }

  /** Lists the records in the folders that had records at the baseline, of which readers got none. */
  private listNewFolderItems(records: readonly TipItem[]): readonly TipItem[] {
    const { chains, recordFolders, hadRecord } = this.input;
    const folders = new Set(recordFolders);
    const findFolder = ({ file }: TipItem) => [file, ...listParents(file)].find((folder) => folders.has(folder));
    return [...Map.groupBy(records, findFolder).values()]
      .filter((group) => group.some(({ record }) => record !== undefined && hadRecord(record)))
      .filter((group) => group.every(({ id }) => chains.find(id)?.lastFinal === undefined))
      .flat();
  }

  /** Lists an entry's withheld versions from before the baseline, unless a later text has corrected them. */
  private listWithheldIds({ versions }: Chain): string[] {
    const lastText = versions.findLastIndex(
      ({ isWithheld, content, meta }) => !isWithheld && meta?.draft === undefined && !isRemoval(content),
    );
    return versions
      .slice(lastText + 1)
      .filter(
        ({ isWithheld, type, sequence }) =>
          isWithheld && type === 'decision' && sequence <= this.input.baseline.sequence,
      )
      .map(({ id }) => id);
  }

  /**
   * Whether one of the `orphanIds` may be a part of this record: its file was split into several entries, or readers
   * have no entry of it that could show otherwise.
   */
  private mayHaveOrphans(item: TipItem, chain: Chain | undefined): boolean {
    const { record, presentId, formerIds = [] } = item;
    if (this.orphanIds.length === 0 || record === undefined) return false;
    if (chain?.shown === undefined) return this.input.hadRecord(record);
    if (parseRecordContent(chain.shown.content) !== undefined) return false;

    const wasWhole = chain.versions.some(({ id }) => id === presentId || formerIds.includes(id));
    const hasSiblings = isWholeFile(record) && (this.chainsByPath.get(findShownPath(chain))?.length ?? 0) > 1;
    return !wasWhole || hasSiblings || isRemoval(chain.shown.content);
  }
}
