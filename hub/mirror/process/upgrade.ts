/**
 * Decides what a mirror does with "legacy entries" after an upgrade of ctx.
 *
 * An import or a mirror of 0.7.0 took each record (an ADR) apart into fields, whereas later versions publish it as a
 * whole document. So that the upgrade alone doesn't publish everything again, a legacy entry "waits": readers keep its
 * old text until its file changes, or an operator runs `ctx hub mirror --reread`.
 *
 * An "item" is an entry, record or rule in the branch's newest commit, and a "chain" is all versions of one entry on
 * the hub (see `tip.ts`). The "baseline" is the point at which the mirror was upgraded (see `baseline.ts`).
 */

import { groupBy } from '../../../core/base/group-by';
import { isRealNumber, parseLabel } from '../../../core/documents/records/number';
import { listParents } from '../../../core/documents/records/paths';
import { isDerivedId } from '../../../core/model/context-files/model';
import { parseMirrorMeta } from '../../../core/model/entry/mirror-meta';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { setStatusField } from '../../../core/model/fields/edit';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { findSuccessorReference } from '../../../core/model/lifecycle/references';
import { isRemoval } from '../../../core/model/lifecycle/verdicts';
import type { BaselineFacts } from './baseline';
import { type Chain, findLegacyPath, type ProjectChains, type TipItem } from './tip';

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

export class Upgrade {
  private readonly itemsByChain: ReadonlyMap<Chain | undefined, TipItem>;
  private readonly recordsByPath: ReadonlyMap<string, TipItem>;
  private readonly chainsByPath: ReadonlyMap<string | undefined, readonly Chain[]>;
  /** The records in folders from which readers have no record yet. See `listNewFolderItems`. */
  private readonly newFolderItems: ReadonlySet<TipItem>;
  /** The withheld versions that belong to no item. An erased text doesn't say which file it was a part of. */
  private readonly orphanIds: readonly string[];

  constructor(private readonly input: UpgradeInput) {
    const { items, chains } = input;
    const records = items.filter(({ kind }) => kind === 'record');
    this.itemsByChain = new Map(items.map((item) => [chains.find(item.id, item.kind), item]));
    this.recordsByPath = new Map(records.flatMap((item) => listPaths(item).map((file) => [file, item])));

    const derivedChains = chains.all.filter(({ id }) => isDerivedId(id));
    this.chainsByPath = groupBy(derivedChains, findShownPath);
    this.newFolderItems = new Set(this.listNewFolderItems(records));
    const orphans = derivedChains.filter((chain) => !this.itemsByChain.has(chain));
    this.orphanIds = orphans.flatMap((chain) => this.listWithheldIds(chain));
  }

  /** Returns the items with the flags that say how each may be published, such as `waits`. See `TipItem`. */
  markItems(): readonly TipItem[] {
    const { items, chains, isSameRecord, hadRecord, wasMirrored } = this.input;
    // A record that the first import has left out, such as one that was held back, belongs to it.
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
    const { baseline, isSameFile, isReadable, nonRecords } = this.input;

    // The entry was published as a whole document, but its file is no longer taken for a record. A template could pass
    // for record 0, and an explanation has no number. A file with a real number may just have been overwritten.
    const published = parseRecordContent(chain.shown?.content ?? '');
    if (published !== undefined && nonRecords.has(published.path) && !isRealNumber(parseLabel(published.label ?? '')))
      return { file: published.path, waits: false, wasNeverRecord: true };

    const file = findLegacyPath(chain);
    const meta = parseMirrorMeta(chain.shown ?? {});
    // A mirror of 0.7.0 left what users had shared alone while the branch had no `.context`.
    if (baseline.keepsText && meta === undefined)
      return { file: file ?? '.context', waits: true, wasNeverRecord: false };
    if (file === undefined) return undefined;

    // The entry's file has no record now. If the file is still readable, the old mirror took it for one by mistake.
    const { record } = this.recordsByPath.get(file) ?? {};
    if (record === undefined) {
      if (meta?.isRecord !== true || !isReadable(file)) return undefined;
      return { file, waits: baseline.keepsText, wasNeverRecord: true };
    }

    // The entry's file has a record, so the entry may be an old part of it. But a handwritten entry isn't, even if it
    // names that file as its `Source`.
    if (meta?.isRecord !== true && !isDerivedId(chain.id)) return undefined;
    const isSame = isSameFile(file);
    return { file: record.path, waits: baseline.keepsText && isSame, wasNeverRecord: record.key === '' || isSame };
  }

  /** Returns a waiting entry's text with a new status, if a change to another record has replaced or restored it. */
  updateStatus(chain: Chain): string | undefined {
    const { shown, lastFinal } = chain;
    const file = findLegacyPath(chain);
    if (file === undefined || shown === undefined || shown !== lastFinal) return undefined;

    // Find the entry's record. An entry that is only a part of a file takes the record of the whole file.
    const itemInFile = this.recordsByPath.get(file);
    const wholeFileItem = itemInFile?.record?.key === '' ? itemInFile : undefined;
    const item = this.itemsByChain.get(chain) ?? wholeFileItem;
    if (item?.record === undefined) return undefined;

    const oldSuccessor = this.findSuccessor(shown.content);
    const newSuccessor = this.findSuccessor(item.content);
    if (oldSuccessor === newSuccessor) return undefined;

    // The status is updated only if the difference comes from an edit to the new or the old successor's file.
    const isReplaced = this.hasChanged(item.record.replacedBy[0]?.path);
    const isRestored = typeof oldSuccessor === 'object' && this.hasChanged(findShownPath(oldSuccessor), oldSuccessor);
    if (!isReplaced && !isRestored) return undefined;
    return setStatusField(shown.content, parseRecordContent(item.content)?.fields.get('Status') ?? 'Accepted');
  }

  /**
   * Finds the entry that a text names as its replacement. Two IDs may name the same entry, so this returns its chain,
   * and the ID only if the hub has no such chain.
   */
  private findSuccessor(content: string): Chain | string | undefined {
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

    // An untouched entry whose text readers lack is one that 0.7.0 held back, because its scanner saw more secrets.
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
    return [...groupBy(records, findFolder).values()]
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
    const hasSiblings = record.key === '' && (this.chainsByPath.get(findShownPath(chain))?.length ?? 0) > 1;
    return !wasWhole || hasSiblings || isRemoval(chain.shown.content);
  }
}
