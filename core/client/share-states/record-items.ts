/**
 * Matches the decision records (ADRs) in the working tree with the versions that the project has shared, so that an ADR
 * can get a share state like any entry. An ADR has no ID comment: its ID is derived from its location. A renamed one is
 * matched with its versions anyway, and keeps the ID of the first.
 */

import path from 'node:path';
import { decodeTextFile } from '../../base/decode';
import { formatRecordContent, listRecordContents } from '../../documents/records/content';
import { deriveRecordId, type KnownEntry, matchRecords } from '../../documents/records/identity';
import type { DecisionRecord, RecordCollection, RecordLocation } from '../../documents/records/record';
import type { Env } from '../../machine/files/platform';
import { readSmallFileBytes } from '../../machine/files/regular-file';
import { sha256, sha256Hex } from '../../machine/files/sha256';
import { removeFormatting } from '../../model/context-files/formatting';
import { removeFrontMatterComments } from '../../model/context-files/front-matter-comments';
import { getTitle } from '../../model/entry/entry';
import { findRecordPath } from '../../model/entry/record-source';
import { isPlaceholder } from '../../model/entry/shared-versions';
import { getDeclaredStage } from '../../model/entry/status';
import { parseRecordContent } from '../../model/fields/record-content';
import { isRemoval } from '../../model/lifecycle/verdicts';
import type { EntryVersion, VersionIndex } from '../outbox/entry-versions';
import { wasRetracted } from '../outbox/share-ledger';
import type { ProjectPaths } from '../project/project-directory';
import { loadRecords } from '../records/load-records';
import { findFormerPaths } from '../records/record-history';
import { findHubFolder, type HubFolder } from '../state/hub-folder';
import type { ItemFacts, ProjectItem } from './project-item';
import { SharedTexts } from './shared-texts';

interface SharedChain extends KnownEntry {
  readonly versions: readonly EntryVersion[];
  readonly contents: readonly string[];
}

export type RecordFacts = ItemFacts &
  Pick<ProjectItem, 'location' | 'awaitedId'> & { readonly content: string; readonly record: DecisionRecord };

/**
 * Returns a record's text for comparing or sharing. If a shared version says the same, this returns that version's
 * exact text, so that the record doesn't look edited. The two can differ in the date and the authors, which may come
 * from Git, and so differ between clones and change with the first commit.
 */
export function toSharedForm(record: DecisionRecord, getId: RecordItems['getId'], shared: readonly string[]): string {
  const getComparableText = (text: string): string => {
    const { title, path: file, document = '' } = parseRecordContent(text) ?? {};
    return [
      title,
      file,
      getDeclaredStage({ content: text }),
      isRemoval(text),
      removeFormatting(removeFrontMatterComments(document)),
    ].join('\n');
  };

  const contents = listRecordContents(record, getId);
  const isSame = (text: string): boolean =>
    contents.some((localText) => text === localText || getComparableText(text) === getComparableText(localText));
  return shared.findLast(isSame) ?? contents[0];
}

/** A placeholder stands for a withheld version that this folder never received, so its type is unknown. */
const mayBeDecision = (versions: readonly EntryVersion[]): boolean =>
  versions.some(({ type }) => type === 'decision') || versions.every(isPlaceholder);

/** Lists the project's shared decisions, each with its versions and the path and title that readers see. */
async function listChains(folder: HubFolder, index: VersionIndex): Promise<SharedChain[]> {
  const chains = [...new Set(index.values())].filter(mayBeDecision);
  const texts = await SharedTexts.load(folder, chains.flat());
  return chains.map((versions) => {
    const contents = versions.map((version) => texts.getContent(version)).filter((text) => text !== undefined);
    const versionInEffect = texts.dropLastDrafts(versions).at(-1);
    const content = (versionInEffect && texts.getContent(versionInEffect)) ?? contents.at(-1);
    const file = content && findRecordPath({ type: 'decision', content });
    const draft = versionInEffect === undefined ? parseRecordContent(content ?? '') : undefined;
    const ids = versions.map(({ id }) => id);
    return { versions, contents, ids, draft, path: file, title: content && getTitle(content) };
  });
}

/** Matches records with shared entries as a mirror does, following the renames that Git shows. */
async function matchRenamedRecords<Entry extends KnownEntry>(
  paths: ProjectPaths,
  env: Env,
  records: readonly DecisionRecord[],
  entries: readonly Entry[],
): Promise<ReadonlyMap<DecisionRecord, Entry>> {
  const files = new Set(records.map(({ path }) => path));
  const sharedFiles = new Set(entries.map(({ path }) => path).filter((file) => file !== undefined));
  const isFileGone = [...sharedFiles].some((file) => !files.has(file));
  const newFiles = isFileGone ? [...files].filter((file) => !sharedFiles.has(file)) : [];
  const formerPaths = newFiles.length > 0 ? await findFormerPaths(paths, env, newFiles) : undefined;

  const names = records.map((record) => {
    const { path, key, title, summary } = record;
    return { path, key, title, summary, formerPaths: formerPaths?.get(path), record };
  });
  return new Map([...matchRecords(names, entries, sha256)].map(([{ record }, entry]) => [record, entry]));
}

export class RecordItems {
  private readonly chains = new Map<string, SharedChain>();
  private readonly recordsById = new Map<string, DecisionRecord>();
  private readonly labelCounts = new Map<string | undefined, number>();

  private constructor(
    private readonly root: string,
    readonly collection: RecordCollection,
    matches: ReadonlyMap<DecisionRecord, SharedChain>,
  ) {
    for (const record of collection.records) {
      this.labelCounts.set(record.label, (this.labelCounts.get(record.label) ?? 0) + 1);
      const id = deriveRecordId(record, sha256);
      const chain = matches.get(record);
      if (chain !== undefined) this.chains.set(id, chain);
      for (const alias of [id, ...(chain?.ids ?? [])]) this.recordsById.set(alias, record);
    }
  }

  /**
   * @param readVersions is called only if the project has records
   * @param preloaded the records, if the caller has already read them
   */
  static async load(
    paths: ProjectPaths,
    env: Env,
    readVersions: () => VersionIndex | Promise<VersionIndex>,
    preloaded?: RecordCollection,
  ): Promise<RecordItems> {
    const collection = preloaded ?? (await loadRecords(paths, env));
    const folder = findHubFolder(paths, env);
    const mayHaveShared = folder !== undefined && collection.records.length > 0;
    const chains = mayHaveShared ? await listChains(folder, await readVersions()) : [];
    return new RecordItems(paths.root, collection, await matchRenamedRecords(paths, env, collection.records, chains));
  }

  /** @param id the ID that is derived from the record's location, or that of any of its versions */
  find(id: string): DecisionRecord | undefined {
    return this.recordsById.get(id);
  }

  /** Whether several records have a label, as in two series. Messages then avoid it, because commands may refuse it. */
  isAmbiguous(label: string | undefined): boolean {
    return label !== undefined && (this.labelCounts.get(label) ?? 0) > 1;
  }

  readonly getId = (location: RecordLocation): string =>
    this.getChain(location)?.ids[0] ?? deriveRecordId(location, sha256);

  /**
   * Whether the hub has the record as an ordinary entry, which an import or an earlier mirror has converted it to,
   * instead of as its original document.
   */
  isConverted(location: RecordLocation): boolean {
    const content = this.getChain(location)?.contents.at(-1);
    return content !== undefined && parseRecordContent(content) === undefined;
  }

  getContent(record: DecisionRecord): string {
    const { versions = [], contents = [] } = this.getChain(record) ?? {};
    return this.findRetractedContent(record, versions) ?? toSharedForm(record, this.getId, contents);
  }

  /**
   * Returns the record's text in the form in which it was retracted, if it was. Its first commit may since have given
   * it an author and a date, so this also tries the text without those.
   */
  private findRetractedContent(record: DecisionRecord, versions: readonly EntryVersion[]): string | undefined {
    if (!versions.some(({ redacted }) => redacted)) return undefined;

    const readings = [{}, ...(record.formerReadings ?? [])];
    for (const earlierFacts of [{}, { authors: [] }, { date: undefined }, { authors: [], date: undefined }]) {
      for (const reading of readings) {
        const text = formatRecordContent({ ...record, ...reading, ...earlierFacts }, this.getId);
        if (wasRetracted(versions, sha256Hex(text))) return text;
      }
    }
    return undefined;
  }

  toFacts(record: DecisionRecord): RecordFacts {
    const { title, date } = record;
    const { versions = [], contents = [] } = this.getChain(record) ?? {};
    const file = path.join(this.root, record.path);
    const location = { file, line: 1, text: decodeTextFile(readSmallFileBytes(file)) ?? '' };

    // If an unshared record replaces this one, the retirement waits for it. Readers would otherwise have neither.
    const [successor] = record.replacedBy;
    const isCurrentForReaders = contents.slice(-1).some((content) => getDeclaredStage({ content }) !== 'obsolete');
    const awaitedId = isCurrentForReaders && successor && !this.getChain(successor) ? this.getId(successor) : undefined;
    return {
      id: this.getId(record),
      type: 'decision',
      title,
      date,
      content: this.getContent(record),
      versions,
      record,
      ...(record.isPrivate === true && { privateFile: record.path }),
      ...(this.isAmbiguous(record.label) && { hasAmbiguousLabel: true }),
      location,
      awaitedId,
    };
  }

  private getChain(location: RecordLocation): SharedChain | undefined {
    return this.chains.get(deriveRecordId(location, sha256));
  }
}
