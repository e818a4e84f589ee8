/**
 * Decides what becomes of legacy entries: those that an import or a mirror of 0.7.0 made by taking a record apart. They
 * keep their text until their file changes or an operator asks for a reread.
 */

import { groupBy } from '../../../core/base/group-by';
import { isOwnNumber, parseLabel } from '../../../core/documents/records/number';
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

  /** Says how each item may be published. */
  markItems(): readonly TipItem[] {
    const { items, chains, isSameRecord, hadRecord, wasMirrored } = this.input;
    // A record that the first import has left out, such as one that was held back, belongs to it.
    const wasMerged = wasMirrored ? hadRecord : isSameRecord;
    return items.map((item) => {
      const chain = chains.find(item.id, item.kind);
      if (this.mustWait(item, chain)) return { ...item, waits: true };
      if (item.record === undefined) return item;

      const isReread =
        chain?.shown !== undefined &&
        (item.formerContents?.includes(chain.shown.content) === true ||
          (findLegacyPath(chain) === item.file && isSameRecord(item.record)));
      const isOverdue = chain === undefined && wasMerged(item.record);
      return { ...item, isReread, isOverdue, withheldParts: this.mayHaveOrphans(item, chain) ? this.orphanIds : [] };
    });
  }

  /** Says what to do with a chain that has no item. Returns undefined if it is an ordinary deletion. */
  findLeftover(chain: Chain): Leftover | undefined {
    const { baseline, isSameFile, isReadable, nonRecords } = this.input;
    const published = parseRecordContent(chain.shown?.content ?? '');
    // A template could pass for record 0, and an explanation has no number. Any other record may have been overwritten.
    if (published !== undefined && nonRecords.has(published.path) && !isOwnNumber(parseLabel(published.label ?? '')))
      return { file: published.path, waits: false, wasNeverRecord: true };

    const file = findLegacyPath(chain);
    const meta = parseMirrorMeta(chain.shown ?? {});
    // A mirror of 0.7.0 left what users had shared alone while the branch had no `.context`.
    if (baseline.keepsText && meta === undefined)
      return { file: file ?? '.context', waits: true, wasNeverRecord: false };
    if (file === undefined) return undefined;

    const { record } = this.recordsByPath.get(file) ?? {};
    if (record === undefined) {
      if (meta?.isRecord !== true || !isReadable(file)) return undefined;
      return { file, waits: baseline.keepsText, wasNeverRecord: true };
    }

    // A handwritten entry may name a record as its `Source`.
    if (meta?.isRecord !== true && !isDerivedId(chain.id)) return undefined;
    const isSame = isSameFile(file);
    return { file: record.path, waits: baseline.keepsText && isSame, wasNeverRecord: record.key === '' || isSame };
  }

  /** Returns a waiting entry's text with a new status, if a change to another record has replaced or restored it. */
  updateStatus(chain: Chain): string | undefined {
    const { shown, counting } = chain;
    const file = findLegacyPath(chain);
    if (file === undefined || shown === undefined || shown !== counting) return undefined;

    const whole = this.recordsByPath.get(file);
    const item = this.itemsByChain.get(chain) ?? (whole?.record?.key === '' ? whole : undefined);
    if (item?.record === undefined) return undefined;

    const [oldId, newId] = [shown, item].map(({ content }) => findSuccessorReference(content)?.id);
    // Two IDs may name the same successor, so their chains are compared.
    const [before, after] = [oldId, newId].map((id) => this.input.chains.find(id ?? '') ?? id);
    const isReplaced = item.record.replacedBy.slice(0, 1).some(({ path }) => this.hasChanged(path));
    const oldSuccessor = typeof before === 'object' ? before : undefined;
    const isRestored = oldSuccessor !== undefined && this.hasChanged(findShownPath(oldSuccessor), oldSuccessor);
    if (before === after || !(isReplaced || isRestored)) return undefined;
    return setStatusField(shown.content, parseRecordContent(item.content)?.fields.get('Status') ?? 'Accepted');
  }

  /** Whether a file has changed since the baseline. An edit that was reverted counts if it has converted the entry. */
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
      const isBack = isRemoval(shown.content) && shown.sequence > baseline.sequence;
      return !isBack && isSameFile(item.file) && parseRecordContent(shown.content) === undefined;
    }

    // This is an entry that 0.7.0 held back, because its scanner took more for a secret.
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
      .filter((group) => group.every(({ id }) => chains.find(id)?.counting === undefined))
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

  /** Whether a record's file was split into several entries, or may have been, since it has none. */
  private mayHaveOrphans(item: TipItem, chain: Chain | undefined): boolean {
    const { record, ownId, formerIds = [] } = item;
    if (this.orphanIds.length === 0 || record === undefined) return false;
    if (chain?.shown === undefined) return this.input.hadRecord(record);
    if (parseRecordContent(chain.shown.content) !== undefined) return false;

    const wasWhole = chain.versions.some(({ id }) => id === ownId || formerIds.includes(id));
    const hasSiblings = record.key === '' && (this.chainsByPath.get(findShownPath(chain))?.length ?? 0) > 1;
    return !wasWhole || hasSiblings || isRemoval(chain.shown.content);
  }
}
