/**
 * Finds out which guides (pages such as a README) have the same source file as an entry, or as a page that an operator
 * has hidden or redacted. Without this, a withheld text could reach readers again as a guide, for example after its
 * file was renamed or copied. A "hold" is a reason to keep a guide from readers.
 */

import { deriveRecordId } from '../../../core/documents/records/identity';
import { readRecords } from '../../../core/documents/records/read-records';
import type { FileTree, RecordLocation } from '../../../core/documents/records/record';
import { sha256 } from '../../../core/machine/files/sha256';
import type { HistoryReader, VersionLister } from '../../../core/machine/git/document-history';
import type { PublishedEntry } from '../../../core/model/entry/entry';
import { getSourcePath } from '../../../core/model/fields/parse';
import type { Chapter } from '../../guides/guide-file';
import type { GuideHold } from '../../state/guide-holds';
import type { WithheldText } from '../../withholding/withheld-text';
import type { GuideRequest, PlanRequest } from '../messages';
import type { ProjectChains, TipItem } from '../tip/tip';
import type { Tip } from './doubts';
import type { RecordGuard } from './record-guard';

/** What a pass has read and decided for its entries, which the planning of guides and images builds on. */
export interface PassFacts {
  readonly request: PlanRequest;
  /** The project's folder in the repository with a trailing slash, or '' for the root. */
  readonly prefix: string;
  readonly tip: Tip;
  readonly items: readonly TipItem[];
  readonly chains: ProjectChains;
  readonly withheld: WithheldText;
  readonly readHistory: HistoryReader;
  readonly listVersions: VersionLister;
  /** What the pass is about to publish. */
  readonly versions: readonly PublishedEntry[];
  /** The files whose entries or records the pass holds back, or can't publish. */
  readonly unpublishedFiles: ReadonlySet<string>;
  /** The IDs of the items that the pass holds back. */
  readonly heldIds: ReadonlySet<string>;
  /** The paths that withheld or unpublished records had before they were deleted. */
  readonly deletedRecords: readonly string[];
}

/** A guide's path, and every name that the same file has or had. */
interface Aliases {
  readonly path: string;
  readonly names: readonly string[];
}

/** An entry's ID, and the file that it says it came from. */
interface StatedSource {
  readonly id: string;
  readonly path: string;
}

/** Lists the source files that the log, the tip and past imports name. A redacted version no longer names its own. */
function listStatedSources({ chains, items, tip }: PassFacts): readonly StatedSource[] {
  const sources: StatedSource[] = [];
  const add = (id: string, path: string | undefined): void => {
    if (path !== undefined) sources.push({ id, path });
  };

  for (const { id, content, hiddenContent } of chains.versions) add(id, getSourcePath(hiddenContent ?? content));
  for (const { id, kind, file, content } of items) add(id, kind === 'entry' ? getSourcePath(content) : file);
  for (const [id, { source }] of tip.entries.importHistory) add(id, source);
  return sources;
}

/** Lists each guide's path, its former paths, and those of the files that have or had the same bytes. */
async function listAliases(
  facts: PassFacts,
  paths: readonly string[],
  { readsHistory }: { readonly readsHistory: boolean },
): Promise<readonly Aliases[]> {
  const { files } = facts.tip;
  const { formerPaths } = await facts.readHistory(readsHistory ? paths : []);
  const tipVersions = files.paths.map((path) => ({ path, blob: files.getBlob(path) }));
  const pastVersions = readsHistory ? await facts.listVersions() : [];
  const byBlob = Map.groupBy([...tipVersions, ...pastVersions], ({ blob }) => blob);

  return paths.map((path) => {
    const copies = byBlob.get(files.getBlob(path))?.map((copy) => copy.path) ?? [];
    return { path, names: [...new Set([...copies, ...(formerPaths.get(path) ?? [])])] };
  });
}

/**
 * Reads guides as if they were records, under each of their names, to learn the IDs that they would have. In a decision
 * log, an ID depends on the heading too, and the file's name decides whether it is such a log.
 */
async function readAsRecords(files: Tip['files'], guides: readonly Aliases[]): Promise<readonly RecordLocation[]> {
  const pathsByName = new Map(guides.flatMap(({ path, names }) => names.map((name) => [name, path] as const)));
  const getPath = (name: string): string => pathsByName.get(name) ?? '';
  const read: FileTree['read'] = async (names, maxBytes) => {
    const contents = await files.read(names.map(getPath), maxBytes);
    const contentsByName = new Map<string, () => Buffer>();
    for (const name of names) {
      const content = contents.get(getPath(name));
      if (content !== undefined) contentsByName.set(name, content);
    }
    return contentsByName;
  };

  const paths = [...pathsByName.keys()];
  return (await readRecords({ paths, read }, { folders: paths })).records;
}

/** Lists the guides that are a record's chapters, each with the IDs that the record has had. */
export function listChapters({ items, chains }: PassFacts, paths: readonly string[], guard: RecordGuard): Chapter[] {
  const itemsByFile = Map.groupBy(items, ({ file }) => file);
  const chapters: Chapter[] = [];
  for (const path of paths) {
    const records = guard.listOwners(path).flatMap((file) => itemsByFile.get(file) ?? []);
    if (records.length === 0) continue;
    const versions = records.flatMap(({ id }) => chains.find(id)?.versions ?? []);
    chapters.push({ path, recordIds: [...records, ...versions].map(({ id }) => id) });
  }
  return chapters;
}

/**
 * Traces each guide, under all of its names, to the operator's holds and to the entries that came from the same file.
 * @param changedPaths the guides that no earlier pass has published as they are
 * @returns the holds that apply to these guides now, and one for each version that came from a guide
 */
export async function traceGuides(
  facts: PassFacts,
  paths: readonly string[],
  changedPaths: ReadonlySet<string>,
  { holds }: GuideRequest,
): Promise<{ readonly active: ReadonlyMap<string, readonly GuideHold[]>; readonly sources: readonly GuideHold[] }> {
  const { chains } = facts;
  const { files } = facts.tip;
  const { project } = facts.request.settings;

  // List each guide's names. Git's history is read only if a former name could matter.
  const stated = Map.groupBy(listStatedSources(facts), ({ path }) => path);
  const hasWithheld = chains.versions.some(({ isWithheld }) => isWithheld);
  const readsHistory = hasWithheld || holds.length > 0 || [...stated.keys()].some((path) => !files.exists(path));
  const aliases = await listAliases(facts, paths, { readsHistory });

  // A redacted version no longer names its file, so it can be found only by the ID that the file would give it.
  const guidesToRead = hasWithheld ? aliases.filter(({ path }) => changedPaths.has(path)) : [];
  const records = await readAsRecords(files, guidesToRead);
  const recordsByPath = Map.groupBy(records, ({ path }) => path);

  /** Lists the IDs of the entries that name a file as their source, and those that it would have as a record. */
  const listEntryIds = (name: string): readonly string[] => {
    const statedIds = (stated.get(name) ?? []).map(({ id }) => id);
    const locations = [{ path: name, key: '' }, ...(recordsByPath.get(name) ?? [])];
    return [...statedIds, ...locations.map((location) => deriveRecordId(location, sha256))];
  };

  // A guide is held if any of its names has a hold, or if a version that came from it is withheld.
  const holdsByPath = Map.groupBy(holds, ({ path }) => path);
  const active = new Map<string, readonly GuideHold[]>();
  const sources: GuideHold[] = [];
  for (const { path, names } of aliases) {
    const guideHolds = names.flatMap((name) => holdsByPath.get(name) ?? []);
    const ids = names.flatMap(listEntryIds);
    const sourceChains = new Set(ids.map((id) => chains.find(id)).filter((chain) => chain !== undefined));

    for (const { versions } of sourceChains) {
      for (const { id, isWithheld } of versions) {
        const hold = { project, path, cause: 'source', entry: id } as const;
        sources.push(hold);
        if (isWithheld) guideHolds.push(hold);
      }
    }
    if (guideHolds.length > 0) active.set(path, guideHolds);
  }
  return { active, sources };
}
