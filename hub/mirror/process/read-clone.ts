/** Reads a clone's `HEAD`, and gathers the facts from which a pass is planned. */
import path from 'node:path';
import { readCheckoutCommit } from '../../../core/client/history/checkout-commit';
import { CONTEXT_DIR, transliterate } from '../../../core/client/project/project-directory';
import { normalizeProjectName } from '../../../core/client/project/project-name';
import { isProjectName, type StoredEntry, toProjectName } from '../../../core/entry/entry';
import { findRecordPath } from '../../../core/entry/record-source';
import { parseMirrorMeta } from '../../../core/entry/mirror-meta';
import { linkReplacements } from '../../../core/import/link-replacements';
import { findLinkFolder } from '../../../core/markdown/linked-paths';
import { formatFileVia, parseFileVia } from '../../../core/entry/file-via';
import { createHistoryReader, type HistoryReader } from '../../../core/git/document-history';
import { readRepositoryId } from '../../../core/git/file-history';
import {
  MAX_PROJECT_FILE_BYTES,
  parseProjectFile,
  PROJECT_FILE,
  toBranchName,
} from '../../../core/git/project-settings';
import { isSameRepository, normalizeRemoteUrl } from '../../../core/git/remote-url';
import { decodeSource, deriveImportId } from '../../../core/import/convert-sources';
import { isAdrDirFile } from '../../../core/import/find-records';
import { isImportable } from '../../../core/records/formats/source-locations';
import { sha256 } from '../../../core/machine/files/sha256';
import { formatLocalDay } from '../../../core/markdown/draft';
import { isDerivedId } from '../../../core/markdown/model';
import { parseContext } from '../../../core/markdown/parse';
import { renderDraft } from '../../../core/markdown/render';
import { LF } from '../../../core/protocol/log-line';
import type { MirrorSettings } from '../../data-dir/mirror-list';
import type { CallRequest, FileProblem, PassPlan, PlanRequest, ProjectInfo, ProjectLog } from '../messages';
import { matchEntries, type RecordName } from './match-entries';
import { type PassInput, planPass } from './plan-pass';
import { readTipEntries, type TipEntries } from './read-entries';
import { findRecordFolder, readTipRecords, type TipRecords, toNote } from './read-records';
import { readTipRules, type TipRules } from './read-rules';
import { readFormerIds } from './renames';
import { type LoggedVersion, ProjectChains, requireItemCount, type TipItem } from './tip';
import { LINK_MESSAGE, TipFiles, tryRead } from './tip-files';
import { isRemoval } from '../../../core/lifecycle/verdicts';

const toPrefix = (folder: string): string => (folder === '' ? '' : `${folder}/`);

export async function inspectProject({ clone, url, folder }: CallRequest<'inspect'>): Promise<ProjectInfo> {
  const files = await TipFiles.open(clone, folder);
  const readFile = await files.readOne(PROJECT_FILE, MAX_PROJECT_FILE_BYTES);
  const bytes = readFile && tryRead(readFile, () => undefined);
  const readSetting = bytes && parseProjectFile(bytes);
  const [name, origin] = [normalizeProjectName(readSetting?.('name') ?? ''), readSetting?.('origin')];
  // The address of a local repository says nothing about where its clones push to.
  const isOtherRepository = origin !== undefined && !/^file:|^\/|^\w:[\\/]/.test(url) && !isSameRepository(origin, url);
  return {
    repository: await readRepositoryId(clone, toPrefix(folder)),
    defaultName: toProjectName(transliterate(path.posix.basename(folder || normalizeRemoteUrl(url)))),
    recordedName: isProjectName(name) ? name : undefined,
    isCopy: isOtherRepository || (readSetting?.('folder') ?? '') !== folder,
    defaultBranch: toBranchName(readSetting?.('defaultBranch')),
  };
}

function parseLog({ lines, withheldIds }: ProjectLog): ProjectChains {
  const [bytes, withheld] = [Buffer.from(lines.buffer, lines.byteOffset, lines.length), new Set(withheldIds)];
  const versions: LoggedVersion[] = [];
  for (let start = 0, end = bytes.indexOf(LF); end !== -1; start = end + 1, end = bytes.indexOf(LF, start)) {
    const version = JSON.parse(bytes.toString('utf8', start, end)) as StoredEntry;
    const isWithheld = withheld.has(version.id);
    versions.push({ ...version, content: isWithheld ? '' : version.content, isWithheld });
  }
  return new ProjectChains(versions);
}

interface Tip {
  readonly files: TipFiles;
  readonly entries: TipEntries;
  readonly records: TipRecords;
  readonly rules: TipRules;
}

type FormerPaths = ReadonlyMap<string, readonly string[]>;

const listKnownPaths = ({ all }: ProjectChains): ReadonlySet<string> =>
  new Set(all.flatMap(({ shown }) => (shown && !isRemoval(shown.content) ? (findRecordPath(shown) ?? []) : [])));

/** Only an entry's first version has its date, so the history is needed only for new records. */
async function findDates(files: readonly string[], chains: ProjectChains, readHistory: HistoryReader, now: Date) {
  const knownPaths = listKnownPaths(chains);
  const { origins } = await readHistory(files.filter((file) => !knownPaths.has(file)));
  return new Map(files.map((file) => [file, origins.get(file)?.day ?? formatLocalDay(now)]));
}

/** Reads Git's history only if something that the hub or a copy knows may have been renamed. */
async function readRenames(
  { clone, settings }: PlanRequest,
  tip: Tip,
  chains: ProjectChains,
  readHistory: HistoryReader,
) {
  const { files, entries, records, rules } = tip;
  const hasErasedEntry = chains.all.some(({ counting }) => counting?.isWithheld === true);
  const isPathGone = [...listKnownPaths(chains), ...entries.copyPaths.values()].some((file) => !files.exists(file));
  const tipPaths = [
    ...records.drafts.map(({ source }) => source),
    ...records.failures.keys(),
    ...rules.items.map(({ file }) => file),
  ];
  const { formerPaths } = await readHistory(hasErasedEntry || isPathGone ? tipPaths : []);
  const newEntries = entries.items.filter(({ id }) => chains.all.length > 0 && isDerivedId(id) && !chains.find(id));
  const formerIds = await readFormerIds(clone, toPrefix(settings.folder), settings.project, newEntries);
  return { formerPaths, formerIds };
}

/** Lists the tip's items, each with the ID that the hub knows it by. */
function identifyItems(
  { files, entries, records, rules }: Tip,
  chains: ProjectChains,
  formerPaths: FormerPaths,
  formerIds: ReadonlyMap<string, readonly string[]>,
): { readonly items: readonly TipItem[]; readonly notes: readonly FileProblem[] } {
  const recordNames = records.drafts.map(({ source, key, draft }): RecordName => {
    const formerFiles = formerPaths.get(source) ?? [];
    const ids = formerFiles.map((file) => deriveImportId(draft.type, file, key, sha256));
    return { file: source, title: draft.title, ownId: draft.id, formerFiles, formerIds: ids };
  });
  const tipEntries = entries.items.map((item) => ({
    ...item,
    formerIds: formerIds.get(item.id),
    linkFolder: findLinkFolder(item.content, item.file, files.exists),
  }));
  const matches = matchEntries(tipEntries, entries.copyPaths, recordNames, chains);
  const drafts = records.drafts.map((record, index) => ({
    ...record,
    draft: { ...record.draft, id: matches.recordIds[index] ?? record.draft.id },
  }));
  const linked = linkReplacements(drafts);
  const recordItems = linked.drafts.map(({ source, draft }, index): TipItem => {
    const { id, type, date } = draft;
    const content = parseContext(type, renderDraft(draft)).entries[0]?.content ?? '';
    const { ownId, formerIds: ids } = recordNames[index] ?? {};
    return { kind: 'record', id, type, content, file: source, date, ownId, formerIds: ids };
  });
  const ruleItems = rules.items.map((item) => ({
    ...item,
    formerIds: formerPaths.get(item.file)?.flatMap((file) => rules.findRuleId(file) ?? []),
  }));
  return { items: [...matches.entries, ...recordItems, ...ruleItems], notes: linked.notices.map(toNote) };
}

const reportMissingFolder = (file: string): FileProblem => ({
  file,
  message: 'It is missing, so nothing from it was retired. To retire all of it, commit the folder with only a README.',
});

function createDoubtFinder(tip: Tip, settings: MirrorSettings, formerPaths: FormerPaths): PassInput['findDoubt'] {
  const { files, entries, records, rules } = tip;
  const failures = new Map(
    [...records.failures].flatMap(([file, message]) =>
      [file, ...(formerPaths.get(file) ?? [])].map((name) => [name, { file, message }] as const),
    ),
  );
  const findMissingFolder = (folder: string): FileProblem | undefined => {
    const link = files.findLink(folder);
    if (link !== undefined) return { file: link, message: LINK_MESSAGE };
    return folder === '' || files.exists(folder) ? undefined : reportMissingFolder(folder);
  };
  return ({ kind }, shown) => {
    if (kind !== 'entry')
      return findMissingFolder(CONTEXT_DIR) ?? (kind === 'rule' ? rules.ruleProblems : rules.adoptionProblems)[0];
    const file = findRecordPath(shown);
    const doubt = entries.doubts.get(shown.type) ?? entries.findMove(shown.content);
    // A copy of a record was in `.context`, and a handwritten entry's `Source` may be anything.
    if (
      file === undefined ||
      parseMirrorMeta(shown)?.isRecord === false ||
      !isImportable(file) ||
      /^\.\.\/|^\w+:/.test(file)
    )
      return findMissingFolder(CONTEXT_DIR) ?? doubt;
    const adrDirProblem = records.problems.find((problem) => isAdrDirFile(problem.file));
    return (
      failures.get(file) ??
      findMissingFolder(findRecordFolder(file, settings.records)) ??
      (files.exists(file) ? adrDirProblem : undefined) ??
      doubt
    );
  };
}

/** Only operators see the mirror's address, so files get links only if a clone has shared the same repository's page. */
function findFilesUrl({ versions }: ProjectChains, url: string): string | undefined {
  const prefix = `${normalizeRemoteUrl(url)}/`;
  const vias = new Set(versions.filter(({ meta }) => meta?.draft === undefined).map(({ meta }) => meta?.via));
  return [...vias]
    .map((via) => parseFileVia(via)?.filesUrl)
    .findLast((filesUrl) => filesUrl !== undefined && normalizeRemoteUrl(filesUrl).startsWith(prefix));
}

const omitRepeats = (problems: readonly FileProblem[]): FileProblem[] => [
  ...new Map(problems.map((problem) => [`${problem.file}\n${problem.message}`, problem])).values(),
];

export async function planFromClone(request: PlanRequest): Promise<PassPlan> {
  const { clone, settings } = request;
  const { project, folder, url, repository } = settings;
  const now = new Date();
  const files = await TipFiles.open(clone, folder);
  const entries = await readTipEntries(files, project);
  const rules = await readTipRules(files, project);
  const chains = parseLog(request.log);
  const readHistory = createHistoryReader(clone, toPrefix(folder));
  const records = await readTipRecords(
    files,
    settings.records,
    (undated) => findDates(undated, chains, readHistory, now),
    now,
  );
  requireItemCount(entries.items.length - entries.copyPaths.size + rules.items.length + records.drafts.length);
  const tip = { files, entries, records, rules };
  const { formerPaths, formerIds } = await readRenames(request, tip, chains, readHistory);
  const { items, notes } = identifyItems(tip, chains, formerPaths, formerIds);
  const plan = planPass({
    project,
    items,
    chains,
    findDoubt: createDoubtFinder(tip, settings, formerPaths),
    readText: (file) =>
      tryRead(
        () => decodeSource(files.loaded.get(file) ?? Buffer.of()),
        () => undefined,
      ),
    allowed: new Set(request.allowed),
    via: {
      file: formatFileVia({ repository, filesUrl: findFilesUrl(chains, url) }),
      commit: (await readCheckoutCommit(clone))?.via ?? '',
    },
    now,
  });
  const count = (kind: TipItem['kind']): number => items.filter((item) => item.kind === kind).length;
  const guidelineCount = items.filter(({ id, isGuideline }) => isGuideline === true && !chains.find(id)).length;
  const guidelineNote = {
    file: CONTEXT_DIR,
    message: `Imported guidelines stay in their project until a user shares them (${guidelineCount}).`,
  };
  const nestedNotes = files.nestedProjects.map((file) => ({
    file,
    message: `It is a nested project, and is left out. To mirror it too, use --folder ${toPrefix(folder)}${file}.`,
  }));
  return {
    ...plan,
    found: { entries: count('entry') - guidelineCount, records: count('record'), rules: count('rule') },
    recordFolders: [
      ...new Set(records.drafts.map(({ source }) => findRecordFolder(source, settings.records) || source)),
    ],
    problems: omitRepeats(
      [entries.problems, rules.ruleProblems, rules.adoptionProblems, records.problems, plan.problems].flat(),
    ),
    notes: omitRepeats([...nestedNotes, ...records.notes, ...notes, ...(guidelineCount > 0 ? [guidelineNote] : [])]),
  };
}
