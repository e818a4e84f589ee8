/**
 * Reads the newest commit (the "tip") of a mirror's private clone, and plans a pass from it: what to publish, retire
 * and hold back. Start at `planFromClone`, which gathers the facts and hands them to `planPass` and `planGuides`.
 *
 * An "item" is an entry, record (ADR) or rule at the tip. A "chain" is all versions of one entry in the hub's log.
 */

import path from 'node:path';
import { readCheckoutCommit } from '../../../core/client/history/checkout-commit';
import { CONTEXT_DIR } from '../../../core/client/project/project-directory';
import { listCandidates } from '../../../core/documents/records/candidates';
import { listRecordContents } from '../../../core/documents/records/content';
import { isImportable } from '../../../core/documents/records/formats/source-locations';
import { decodeSource } from '../../../core/documents/records/formats/source-text';
import { deriveRecordId, listRecordIds } from '../../../core/documents/records/identity';
import { isInFolder } from '../../../core/documents/records/paths';
import type { RecordLocation } from '../../../core/documents/records/record';
import { sha256 } from '../../../core/machine/files/sha256';
import {
  createHistoryReader,
  createVersionLister,
  type HistoryReader,
} from '../../../core/machine/git/document-history';
import { listRepositoryIds } from '../../../core/machine/git/file-history';
import {
  MAX_PROJECT_FILE_BYTES,
  parseProjectFile,
  PROJECT_FILE,
  toBranchName,
} from '../../../core/machine/git/project-settings';
import { isSameRepository, normalizeRemoteUrl } from '../../../core/machine/git/remote-url';
import { transliterate, normalizeProjectName } from '../../../core/machine/lookup/typed-names';
import { findLinkFolder } from '../../../core/model/context-files/linked-paths';
import { isDerivedId } from '../../../core/model/context-files/model';
import { isProjectName, type StoredEntry, toProjectName } from '../../../core/model/entry/entry';
import { formatFileVia, parseFileVia } from '../../../core/model/entry/file-via';
import { isReread } from '../../../core/model/entry/mirror-meta';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { isRemoval } from '../../../core/model/lifecycle/verdicts';
import { findLogLines } from '../../../core/model/protocol/log-line';
import { readBaseline } from '../../stored-forms/baseline';
import { Upgrade } from '../../stored-forms/legacy-entries';
import { createLegacyLayout } from '../../stored-forms/legacy-layout';
import type { CallRequest, FileProblem, PassPlan, PlanRequest, ProjectInfo, ProjectLog } from '../messages';
import {
  type Chain,
  formatLocation,
  isPrivateItem,
  type LoggedVersion,
  ProjectChains,
  requireItemCount,
  type TipItem,
} from '../tip/tip';
import { TipFiles, tryRead } from '../tip/tip-files';
import { findWithheldRecords, listDeleted, listUnpublishedRecords, markFormerChapters } from './deleted-records';
import { createDoubtFinder, type FormerPaths, type Tip } from './doubts';
import type { PassFacts } from './guide-sources';
import { matchEntries } from './match-entries';
import { findOrigins } from './origins';
import { planGuides } from './plan-guides';
import { planPass } from './plan-pass';
import { findPrivateChains, listPrivateFiles } from './private-records';
import { readTipEntries } from './read-entries';
import { readTipRecords } from './read-records';
import { readTipRules } from './read-rules';
import { readWithheldText } from './read-withheld';
import { readFormerIds } from './renames';
import { requireRelatedHistory, requireSameFolders } from './same-source';
import { findUnpushedChains } from './unpushed-entries';

/** Turns a project's folder into the start of its files' paths: `api/` for `api`, and nothing for the root. */
const toPrefix = (folder: string): string => (folder === '' ? '' : `${folder}/`);

/** Matches the address of a repository on this machine: `file:///srv/shop`, `/srv/shop` or `C:\shop`. */
const LOCAL_ADDRESS = /^file:|^\/|^\w:[\\/]/;

/** Reads what a clone says about the project in one of its folders, mostly from `project.yml`. */
export async function inspectProject({ clone, url, folder }: CallRequest<'inspect'>): Promise<ProjectInfo> {
  const files = await TipFiles.open(clone, folder);
  const readFile = await files.readOne(PROJECT_FILE, MAX_PROJECT_FILE_BYTES);
  const bytes = readFile && tryRead(readFile);
  const readSetting = bytes && parseProjectFile(bytes);
  const name = normalizeProjectName(readSetting?.('name') ?? '');
  const origin = readSetting?.('origin');
  // The address of a local repository says nothing about where its clones push to.
  const isOtherRepository = origin !== undefined && !LOCAL_ADDRESS.test(url) && !isSameRepository(origin, url);
  return {
    repositories: await listRepositoryIds(clone, toPrefix(folder)),
    defaultName: toProjectName(transliterate(path.posix.basename(folder || normalizeRemoteUrl(url)))),
    recordedName: isProjectName(name) ? name : undefined,
    isCopy: isOtherRepository || (readSetting?.('folder') ?? '') !== folder,
    defaultBranch: toBranchName(readSetting?.('defaultBranch')),
  };
}

/** Parses a project's lines of the hub's log. A withheld version's text is moved from `content` to `hiddenContent`. */
function parseLog({ lines, withheldIds }: ProjectLog): ProjectChains {
  const bytes = Buffer.from(lines.buffer, lines.byteOffset, lines.length);
  const withheld = new Set(withheldIds);
  const versions: LoggedVersion[] = [];
  for (const [start, end] of findLogLines(bytes)) {
    const version = JSON.parse(bytes.toString('utf8', start, end)) as StoredEntry;
    const isWithheld = withheld.has(version.id);
    const hiddenContent = isWithheld ? version.content.trim() : undefined;
    versions.push({ ...version, content: isWithheld ? '' : version.content, isWithheld, hiddenContent });
  }
  return new ProjectChains(versions);
}

/** Lists the files of the records that readers have. */
function listPublishedPaths({ all }: ProjectChains): ReadonlySet<string> {
  const paths = new Set<string>();
  for (const { shown } of all) {
    if (shown === undefined || isRemoval(shown.content)) continue;
    const file = findRecordPath(shown);
    if (file !== undefined) paths.add(file);
  }
  return paths;
}

/** Lists the files of the records that the hub has only as drafts. */
function listDraftPaths({ all }: ProjectChains): readonly string[] {
  const drafts = all.filter(({ lastFinal }) => lastFinal === undefined).flatMap(({ versions }) => versions);
  return drafts.map((draft) => findRecordPath(draft)).filter((file) => file !== undefined);
}

/** Finds the former paths and IDs of the tip's items. It reads Git's history only if something may be renamed. */
async function readRenames(
  { clone, settings, log }: PlanRequest,
  tip: Tip,
  chains: ProjectChains,
  readHistory: HistoryReader,
) {
  const { files, entries, records, rules } = tip;
  // An erased or lost version doesn't name its file, so it can only be matched through the IDs of former paths.
  const hasLostEntry = (log.awaitedIds ?? []).length > 0;
  const hasErasedEntry = chains.all.some(
    ({ lastFinal, versions }) => (lastFinal ?? versions.at(-1))?.isWithheld === true,
  );

  // A draft's file may have been renamed in review. That matters only in the pass that first sees the record.
  const publishedPaths = listPublishedPaths(chains);
  const hasNewRecord = records.all.some((record) => !publishedPaths.has(record.path));
  const draftPaths = hasNewRecord ? listDraftPaths(chains) : [];
  const isPathGone = [...publishedPaths, ...draftPaths, ...entries.copyPaths.values()].some(
    (file) => !files.exists(file),
  );

  const tipPaths = [
    ...records.all.map((record) => record.path),
    ...records.failures.keys(),
    ...listPrivateFiles(tip),
    ...rules.items.map(({ file }) => file),
  ];
  const mayHaveMoved = hasErasedEntry || hasLostEntry || isPathGone || rules.items.some(isPrivateItem);
  const { formerPaths } = await readHistory(mayHaveMoved ? tipPaths : []);

  // A derived ID depends on the entry's heading, so an ID that the hub doesn't know may only mean a new heading.
  const knowsEntries = chains.all.length > 0 || hasLostEntry;
  const newEntries = entries.items.filter(({ id }) => knowsEntries && isDerivedId(id) && !chains.find(id));
  const formerIds = await readFormerIds(clone, toPrefix(settings.folder), settings.project, newEntries);
  return { formerPaths, formerIds };
}

/** Lists the tip's items, each with the ID that the hub knows it by. */
function identifyItems(
  { files, entries, records, rules, isReadable }: Tip,
  chains: ProjectChains,
  formerPaths: FormerPaths,
  formerIds: ReadonlyMap<string, readonly string[]>,
  awaitedIds: ReadonlySet<string>,
): readonly TipItem[] {
  // Match the entries and records with the chains that they continue.
  const tipRecords = records.all.map((record) => ({ ...record, formerPaths: formerPaths.get(record.path) }));
  const tipEntries = entries.items.map((item) => ({
    ...item,
    formerIds: formerIds.get(item.id),
    linkFolder: findLinkFolder(item.content, item.file, files.exists),
  }));
  const matches = matchEntries({
    entries: tipEntries,
    copyPaths: entries.copyPaths,
    records: tipRecords,
    chains,
    awaitedIds,
    isReadable,
  });

  // Turn each record into an item. Its content refers to other records by the IDs that were just chosen.
  const recordIds = new Map(tipRecords.map((record, index) => [formatLocation(record), matches.recordIds[index]]));
  const getId = (location: RecordLocation): string =>
    recordIds.get(formatLocation(location)) ?? deriveRecordId(location, sha256);
  const recordItems = tipRecords.map((record): TipItem => {
    const { path: file, date } = record;
    const [presentId, ...ids] = listRecordIds(record, sha256);
    const [content, ...formerContents] = listRecordContents(record, getId);
    return {
      kind: 'record',
      id: getId(record),
      type: 'decision',
      content,
      formerContents,
      file,
      date,
      presentId,
      formerIds: ids,
      record,
    };
  });

  const ruleItems = rules.items.map((item) => {
    const ids = formerPaths.get(item.file)?.map(rules.findRuleId);
    return { ...item, formerIds: ids?.filter((id) => id !== undefined) };
  });
  return [...matches.entries, ...recordItems, ...ruleItems];
}

/**
 * Finds the address under which readers get links to the repository's files. Only operators may see the mirror's own
 * address, so this looks for a matching one that a published version has already made known.
 */
function findFilesUrl({ versions }: ProjectChains, url: string): string | undefined {
  const prefix = `${normalizeRemoteUrl(url)}/`;
  const finalVersions = versions.filter(({ meta }) => meta?.draft === undefined);
  const vias = new Set(finalVersions.map(({ meta }) => meta?.via));
  return [...vias]
    .map((via) => parseFileVia(via)?.filesUrl)
    .findLast((filesUrl) => filesUrl !== undefined && normalizeRemoteUrl(filesUrl).startsWith(prefix));
}

const omitRepeats = (problems: readonly FileProblem[]): FileProblem[] => [
  ...new Map(problems.map((problem) => [`${problem.file}\n${problem.message}`, problem])).values(),
];

/** Reports the documents that aren't read because a control character hides their extension or their folder's name. */
function listBadNames({ files, records }: Tip): readonly FileProblem[] {
  const folders = [CONTEXT_DIR, ...records.folders];
  const isDocument = (file: string): boolean =>
    isImportable(file) &&
    (folders.some((folder) => isInFolder(file, folder)) || listCandidates([file], new Set()).length > 0);
  const hasControlCharacter = (file: string): boolean => /\p{Cc}/u.test(file);
  const withoutControlCharacters = (file: string): string => file.replaceAll(/\p{Cc}/gu, '');
  return files.paths
    .filter((file) => hasControlCharacter(file) && !files.loaded.has(file))
    .filter((file) => isDocument(withoutControlCharacters(file)))
    .map((file) => ({ file, message: "It isn't read, because its path has a control character. Rename it." }));
}

async function readTip({ clone, settings }: PlanRequest, readHistory: HistoryReader): Promise<Tip> {
  const { project, folder, records: namedPaths } = settings;
  const files = await TipFiles.open(clone, folder);
  const entries = await readTipEntries(files, project);
  const rules = await readTipRules(files, project);
  const records = await readTipRecords(files, namedPaths, (paths) => findOrigins(clone, paths, readHistory));
  requireItemCount(entries.items.length - entries.copyPaths.size + rules.items.length + records.all.length);

  const paths = new Set(files.paths);
  const brokenFiles = new Set(records.problems.map(({ file }) => file));
  const isNamed = (file: string): boolean =>
    namedPaths.length === 0 || namedPaths.some((named) => isInFolder(file, named));
  const isReadable = (file: string): boolean => paths.has(file) && isNamed(file) && !brokenFiles.has(file);
  return { files, entries, records, rules, isReadable };
}

/** Builds the part of the operator's report that says what the commit has, and what was left out. */
function describeTip({ files, records }: Tip, items: readonly TipItem[], chains: ProjectChains, folder: string) {
  const count = (kind: TipItem['kind']): number =>
    items.filter((item) => item.kind === kind && !isPrivateItem(item)).length;
  const guidelineCount = items.filter(
    (item) => item.isGuideline === true && !isPrivateItem(item) && !chains.find(item.id),
  ).length;

  const nestedProjectNotes = files.nestedProjects.map((file) => ({
    file,
    message: `It is a nested project, and is left out. To mirror it too, use --folder ${toPrefix(folder)}${file}.`,
  }));
  const privateNotes = items.filter(isPrivateItem).map(({ file }) => ({
    file,
    message: "It is private, because of its front matter or its path, so it isn't published.",
  }));
  const notes: FileProblem[] = [...nestedProjectNotes, ...privateNotes, ...records.notes];
  if (guidelineCount > 0) {
    const message = `Imported guidelines stay in their project until a user shares them (${guidelineCount}).`;
    notes.push({ file: CONTEXT_DIR, message });
  }

  return {
    found: { entries: count('entry') - guidelineCount, records: count('record'), rules: count('rule') },
    recordFolders: records.folders,
    leftOut: records.leftOut,
    notes: omitRepeats(notes),
  };
}

/** Lists one ID for each chain of which readers still get a version. */
const listReadableIds = (chains: Iterable<Chain>): string[] =>
  [...chains]
    .map(({ versions }) => versions.find(({ isWithheld }) => !isWithheld)?.id)
    .filter((id) => id !== undefined);

/** Plans a whole pass: reads the tip and the log, gives each item its ID, then plans the entries and the guides. */
export async function planFromClone(request: PlanRequest): Promise<PassPlan> {
  const { clone, settings } = request;
  const { project, folder, url, repository } = settings;
  const prefix = toPrefix(folder);
  await requireRelatedHistory(request, prefix);

  // Read the two sides that are compared: the tip, and the hub's log.
  const readHistory = createHistoryReader(clone, prefix);
  const listVersions = createVersionLister(clone, prefix);
  const tip = await readTip(request, readHistory);
  const { files, entries, records, rules, isReadable } = tip;
  const chains = parseLog(request.log);
  if (request.mayLackRecords === true) requireSameFolders(tip, listPublishedPaths(chains));

  // Give each item its ID, following renames.
  const { formerPaths, formerIds } = await readRenames(request, tip, chains, readHistory);
  const items = identifyItems(tip, chains, formerPaths, formerIds, new Set(request.log.awaitedIds));

  // Prepare to recognize the items that differ only because ctx was upgraded.
  const namedRecords = items.map(({ record }) => record).filter((record) => record !== undefined);
  const facts = await readBaseline(request, files, namedRecords, chains);
  const upgrade = new Upgrade({
    ...facts,
    items,
    chains,
    recordFolders: records.folders,
    nonRecords: records.nonRecords,
    isReadable,
  });

  // Gather the retracted, redacted and hidden texts, which must not be published again.
  const { withheld, templateLines } = await readWithheldText(request, tip, chains, items);
  const readText = (file: string): string | undefined =>
    tryRead(() => decodeSource(files.loaded.get(file) ?? Buffer.of()));

  // If a record that readers didn't get is deleted, its chapters must not be published as records of their own.
  const withheldRecords = await findWithheldRecords({ readHistory, listVersions }, tip, chains, items);
  const missingRecords = await listDeleted(tip, settings.unpublishedRecords ?? []);
  const goneRecords = [...new Set([...withheldRecords, ...missingRecords])];
  const markedItems = await markFormerChapters(request, tip, chains, upgrade.markItems(), goneRecords, readHistory);

  const privateChains = findPrivateChains(tip, items, chains, formerPaths);
  const plan = planPass({
    project,
    salts: [request.log.salt],
    items: markedItems,
    chains,
    privateChains,
    unpushedChains: await findUnpushedChains({ clone, prefix, listVersions }, chains, items),
    upgrade,
    findDoubt: createDoubtFinder(tip, settings, formerPaths),
    withheld,
    readText,
    listLegacyContents: createLegacyLayout(items, readText, files.exists),
    allowed: new Set(request.allowed),
    via: {
      file: formatFileVia({ repository, filesUrl: findFilesUrl(chains, url) }),
      commit: (await readCheckoutCommit(clone))?.via ?? '',
    },
    now: new Date(),
    hasPassed: request.lastCommit !== undefined,
  });

  // Complete the plan with the report, and with what the next pass must remember.
  const { versions } = plan;
  const unpublishedFiles = new Set(
    [...plan.held, ...plan.problems, ...items.filter(isPrivateItem)].map(({ file }) => file),
  );
  const unpublishedRecords = await listUnpublishedRecords(tip, readHistory, unpublishedFiles, missingRecords);
  const deletedRecords = [...withheldRecords, ...unpublishedRecords.filter((file) => missingRecords.includes(file))];

  const problems = [
    ...entries.problems,
    ...rules.ruleProblems,
    ...rules.adoptionProblems,
    ...records.problems,
    ...listBadNames(tip),
    ...plan.problems,
  ];
  const entryPlan: PassPlan = {
    ...plan,
    ...describeTip(tip, items, chains, folder),
    baseline: facts.baseline,
    templateLines,
    unpublishedRecords,
    privateIds: listReadableIds(privateChains),
    rereadCount: plan.versions.filter(isReread).length,
    problems: omitRepeats(problems),
  };
  if (request.guides === undefined) return entryPlan;

  // Guides come last, because a record that this pass holds back must not reach readers as a guide.
  const passFacts: PassFacts = {
    request,
    prefix,
    tip,
    items,
    chains,
    withheld,
    readHistory,
    listVersions,
    versions,
    unpublishedFiles,
    heldIds: new Set(plan.held.map(({ id }) => id)),
    deletedRecords,
  };
  return { ...entryPlan, ...(await planGuides(passFacts, request.guides)) };
}
