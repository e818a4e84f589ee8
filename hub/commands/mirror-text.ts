/** What `ctx hub mirror` prints. Paths, titles and Git's errors come from a repository, so they are escaped. */

import { shellCommand } from '../../core/base/shell-quote';
import { formatUtcTime, pluralize, shortenCommit } from '../../core/base/units';
import { formatFolderCounts, formatOmissions as formatPageOmissions } from '../../core/documents/guides/page-summary';
import { canBeAdded } from '../../core/documents/guides/reasons';
import { hasLogin, hideLogins } from '../../core/machine/git/remote-url';
import { escapeLine, toSingleLine } from '../../core/model/entry/untrusted-text';
import type { Wording } from '../../core/model/entry/wording';
import type { MirrorSettings } from '../data-dir/mirror-list';
import type { CallFailure, FileProblem, GuideReport, PassReport } from '../mirror/messages';
import type { MirrorStatus } from '../mirror/mirror-service';
import type { MirrorPreview } from '../mirror/preview';
import type { RunnerNode } from '../mirror/sharing/silent-nodes';
import { addReleaseAdvice } from '../withholding/release-command';

const MAX_LISTED = 10;
/** A preview lists more folders than a report, because an operator must see what is about to be published. */
const MAX_PREVIEWED_FOLDERS = 40;
const MAX_LISTED_FOLDERS = 5;

const countEntries = (count: number): string => pluralize(count, 'entry', 'entries');

export function formatList(heading: string, items: readonly string[], limit = MAX_LISTED): string[] {
  if (items.length === 0) return [];

  const listed = items.slice(0, limit);
  if (items.length > limit) listed.push(`and ${items.length - limit} more (--json lists all)`);
  return [heading, ...listed.map((item) => `  ${item}`)];
}

const formatProblem = ({ file, message }: FileProblem): string => `${file}: ${message}`;

/** Builds the command that adds ADR folders. It repeats the current ones, because `--records` replaces the list. */
function formatAddCommand(settings: MirrorSettings, { recordFolders }: PassReport, added: readonly string[]): string {
  const { url, project, branch, followsDefault, folder, records } = settings;
  const currentPaths = records.length > 0 ? records : recordFolders;
  const paths = new Set([...currentPaths, ...added]);

  const options: string[] = [];
  if (followsDefault === false) options.push('--branch', branch);
  if (folder !== '') options.push('--folder', folder);
  for (const file of paths) options.push('--records', file || '.');
  return shellCommand`ctx hub mirror ${hideLogins(url)} --project ${project} ${options}`;
}

/**
 * Reports what readers don't get from a pass: ADRs that weren't found, folders left out, and files awaiting a reread.
 */
function formatOmissions(report: PassReport, settings: MirrorSettings): string[] {
  const { found, leftOut, waiting, guides } = report;
  const hasGuides = settings.guides === true && (guides?.count ?? 0) > 0;
  const describe = (folder: FileProblem): string =>
    `${formatProblem(folder)} To add it: ${formatAddCommand(settings, report, [folder.file])}`;
  const noRecords = `No ADRs were found. If there are any: ${formatAddCommand(settings, report, [])} --records <folder>`;
  const reread = `ctx now reads ${pluralize(waiting.length, 'file')} differently, and readers keep what they had. To preview the change: ctx hub mirror --reread`;

  const lines: string[] = [];
  if (found.records + leftOut.length === 0 && !hasGuides) lines.push(noRecords);
  lines.push(...formatList('Left out:', leftOut.map(describe)));
  if (waiting.length > 0) lines.push(reread);
  return lines;
}

const formatFindings = ({ held, problems }: PassReport, project: string): string[] => [
  ...formatList(
    'Held back:',
    held.map((entry) => addReleaseAdvice(`${entry.id} in ${formatProblem(entry)}`, project, entry.id, entry.key)),
  ),
  ...formatList('Problems (readers keep what they had):', problems.map(formatProblem)),
];

export const formatGuideFindings = ({ held, skipped, errors, notes }: GuideReport, limit = MAX_LISTED): string[] => [
  ...formatList('No guides are published:', errors, limit),
  ...formatList('Guides held back:', held.map(formatProblem), limit),
  ...formatList('Guides skipped:', skipped.map(formatProblem), limit),
  ...formatList('Notes about guides:', notes, limit),
];

export function formatImages({ images }: GuideReport, settings: MirrorSettings, limit = MAX_LISTED): string[] {
  if (images === undefined) return [];
  const count = pluralize(images.count, 'image');
  if (settings.images !== true) return images.count === 0 ? [] : [`Not published without --images: ${count}`];
  const awaiting = pluralize(images.awaitingCount ?? 0, 'entry', 'entries');
  return [
    `Publishes ${count}.${images.count === 0 ? '' : " ctx can't check a screenshot for secrets."}`,
    ...(images.awaitingCount ? [`Not published until you repeat --images: the images of ${awaiting}`] : []),
    ...formatList('Images held back:', images.held.map(formatProblem), limit),
    ...formatList('Images not shown:', images.skipped.map(formatProblem), limit),
  ];
}

export const describeGuides = ({ count, folders }: GuideReport, maxFolders = MAX_PREVIEWED_FOLDERS): string =>
  folders === undefined ? pluralize(count, 'guide') : formatFolderCounts(folders, maxFolders);

/** Suggests `--add-guides`. It names no path, because an operator might run it without having looked at the pages. */
export function adviseAddingGuides({ leftOut = [] }: GuideReport, project: string): string[] {
  if (!leftOut.some(({ reason }) => canBeAdded(reason))) return [];
  return [shellCommand`To publish some of them: ctx hub mirror --project ${project} --add-guides <path>`];
}

const formatAddedGuides = ({ addedGuides = [] }: MirrorSettings): string[] =>
  addedGuides.length === 0 ? [] : [`Added with --add-guides: ${addedGuides.join(', ')}`];

function formatGuideOmissions(report: GuideReport, project: string): string[] {
  const { leftOut = [], awaitingCount = 0 } = report;
  const command = shellCommand`ctx hub mirror --project ${project} --guides`;
  const awaiting = `ctx now reads ${pluralize(awaitingCount, 'more page')} as guides. To preview and publish them: ${command}`;
  const others = leftOut.filter(({ reason }) => reason !== 'new_kind');

  const lines: string[] = [];
  if (others.length > 0) lines.push(`Pages left out: ${formatPageOmissions(others)}`);
  lines.push(...adviseAddingGuides(report, project));
  if (awaitingCount > 0) lines.push(awaiting);
  return lines;
}

function formatGuidePreview({ guides, guideChanges, settings }: MirrorPreview): string[] {
  if (guides === undefined) return [];
  const links = guides.filesUrl === undefined ? [] : [`Readers of its guides get links to ${guides.filesUrl}`];
  if (settings.guides !== true) {
    if (guides.count === 0) return [];
    return [`Not published without --guides: ${describeGuides(guides)}`, ...links, ...formatImages(guides, settings)];
  }

  return [
    `Publishes ${describeGuides(guides)}`,
    ...formatList('Guides that readers gain:', guideChanges?.gained ?? []),
    ...formatList('Guides that readers lose:', guideChanges?.lost ?? []),
    ...formatAddedGuides(settings),
    ...links,
    ...formatGuideOmissions(guides, settings.project),
    ...formatGuideFindings(guides),
    ...formatImages(guides, settings),
  ];
}

/** Returns the last pass's report on guides, without the guides or images that have been turned off since. */
function findGuideReport({ settings, lastPass }: Omit<MirrorStatus, 'state'>): GuideReport | undefined {
  if (settings?.guides !== true) return undefined;
  const report = lastPass?.guides;
  if (report === undefined || settings.images === true) return report;
  return { ...report, images: undefined };
}

export const formatLines = (heading: string, lines: readonly string[]): string =>
  [heading, ...lines.map((line) => `  ${line}`)].map((line) => `${escapeLine(line)}\n`).join('');

const formatSource = ({ url, folder }: MirrorSettings): string =>
  hideLogins(url) + (folder === '' ? '' : `, folder ${folder}`);

const formatBranch = (branch: string, commit: string | undefined): string =>
  commit === undefined ? branch : `${branch} at ${shortenCommit(commit)}`;

const REPLACED_PUBLISHERS = {
  token: "Revokes the project's repository token. Remove the share job from its CI.",
  link: "Unlinks the project's CI jobs. Remove the share job, and give other jobs a read-only token.",
  mirror: "Replaces the project's present mirror.",
} as const;

/** Whether a mirror has guides but no entries. "Published 0" is then left out, because it would seem to mean guides. */
function hasOnlyGuides(
  { found, publishedIds, retired, drafted = [], guides }: PassReport,
  settings: MirrorSettings | undefined,
): boolean {
  const entryCount =
    found.records + found.entries + found.rules + publishedIds.length + retired.length + drafted.length;
  return entryCount === 0 && settings?.guides === true && guides !== undefined;
}

function formatChanges({ publishedIds, rereadCount, retired, drafted = [] }: PassReport): string[] {
  const missing: string[] = [];
  const leftovers: string[] = [];
  for (const { title, file } of retired) {
    if (file === undefined) missing.push(toSingleLine(title));
    else leftovers.push(`${toSingleLine(title)} (${file})`);
  }

  const converted =
    rereadCount === 0 ? '' : ` (${rereadCount} converted to the text as written, with the same numbers and flags)`;
  const lines = [`To publish: ${publishedIds.length}${converted}`];
  const draftTitles = drafted.map(({ title }) => toSingleLine(title));
  lines.push(...formatList(`To make drafts, because they aren't pushed yet: ${drafted.length}`, draftTitles));
  lines.push(...formatList(`To retire, because the branch doesn't have them: ${missing.length}`, missing));
  if (missing.length > 0) lines.push('Merging a retired entry makes it current again.');
  lines.push(...formatList(`To retire, because they aren't ADRs of their own: ${leftovers.length}`, leftovers));
  return lines;
}

export function formatReaders(readers: readonly string[]): string {
  const names = readers.length === 0 ? '' : `${toSingleLine(readers.join(', '), 300)}, and `;
  return `Readers: ${names}anyone invited later without read limits`;
}

export const MERGE_NOTICE = 'Anyone who can merge can publish. Everything else becomes a draft.';

export function formatPreview(preview: MirrorPreview, isReread: boolean, wording: Wording): string {
  const { settings, commit, found, recordFolders, notes, readers, replaces } = preview;
  const folders = recordFolders.length === 0 ? '' : ` (in ${toSingleLine(recordFolders.join(', '), 300)})`;
  const heading = `${isReread ? 'Reread' : 'Mirror'} ${formatSource(settings)} as the project ${settings.project}`;

  const lines = [
    `Branch: ${formatBranch(settings.branch, commit)}`,
    `Found: ${pluralize(found.records, wording.adrInFull)}${folders}, ${countEntries(found.entries)} and ${pluralize(found.rules, 'rule')}`,
    ...formatOmissions(preview, settings),
  ];
  if (!hasOnlyGuides(preview, settings)) lines.push(...formatChanges(preview));
  lines.push(
    ...formatFindings(preview, settings.project),
    ...formatGuidePreview(preview),
    ...formatList('Notes:', notes.map(formatProblem)),
    formatReaders(readers),
  );

  if (replaces !== undefined && !isReread) lines.push(REPLACED_PUBLISHERS[replaces]);
  if (preview.isUnrelated === true) lines.push('Warning: the branch has no commit in common with what was mirrored.');
  if (preview.wasArchived === true) lines.push('The project is then no longer archived.');
  lines.push(MERGE_NOTICE);
  return formatLines(heading, lines);
}

function describeState({ state, stale }: MirrorStatus): string {
  if (state === 'elsewhere') return stale ? 'stale, and not run by this hub process' : 'run by another node';
  return state === 'ok' ? 'up to date' : state;
}

function formatNotices({ project, settings, otherDefaultBranch, reachWarning }: MirrorStatus): string[] {
  if (settings === undefined) return [];
  const command = shellCommand`ctx hub mirror ${hideLogins(settings.url)} --project ${project}`;
  const branchNotice = `The repository's default branch is ${otherDefaultBranch}. To follow it: ${command} --branch HEAD. To stay, name the present branch instead.`;

  const notices: string[] = [];
  if (reachWarning !== undefined)
    notices.push(
      `Warning: ${reachWarning}. Give every node read access, so that each can serve its guides and take over.`,
    );
  if (otherDefaultBranch !== undefined) notices.push(branchNotice);
  if (hasLogin(settings.url))
    notices.push(`Its stored address has a user name, which may be a token. To drop it: ${command}`);
  return notices;
}

const countHeldImages = (guides: GuideReport | undefined): number => guides?.images?.held.length ?? 0;

/** Whether one line says all there is to say about a mirror. */
export function isUneventful(status: MirrorStatus): boolean {
  const { held = [], problems = [], leftOut = [], waiting = [] } = status.lastPass ?? {};
  const findingCount = held.length + problems.length + leftOut.length + waiting.length + formatNotices(status).length;
  const guides = findGuideReport(status);
  const guideFindingCount = guides === undefined ? 0 : formatGuideFindings(guides).length + countHeldImages(guides);
  if (guideFindingCount > 0) return false;
  return findingCount === 0 && status.failure === undefined && !status.stale;
}

/** Leaves out a part of a report if the command has printed all of it already, in a preview. */
export const omitPrinted = (lines: readonly string[], printedLines: ReadonlySet<string>): readonly string[] =>
  lines.every((line) => printedLines.has(escapeLine(line).trim())) ? [] : lines;

/** Says how many guides are published. Their folders are listed too, unless a preview has just shown them. */
function formatGuideCount(guides: GuideReport, printedLines: ReadonlySet<string>): string {
  const [error = ''] = guides.errors;
  if (printedLines.has(escapeLine(`Publishes ${describeGuides(guides)}`)))
    return `Readers get ${pluralize(guides.count, 'guide')}. ${error}`.trim();
  return `Publishes ${describeGuides(guides, MAX_LISTED_FOLDERS)}`;
}

function formatPass(status: MirrorStatus, printedLines: ReadonlySet<string>): readonly string[] {
  const { project, settings, lastPass } = status;
  const guides = findGuideReport(status);

  const parts: (readonly string[])[] = [];
  if (lastPass) {
    if (settings) parts.push(formatOmissions(lastPass, settings));
    parts.push(formatFindings(lastPass, project));
  }
  if (guides) {
    parts.push([formatGuideCount(guides, printedLines)]);
    if (settings) parts.push(formatAddedGuides(settings));
    parts.push(formatGuideOmissions(guides, project), formatGuideFindings(guides));
    if (settings) parts.push(formatImages(guides, settings));
  }
  return parts.flatMap((lines) => omitPrinted(lines, printedLines));
}

/** @param isUpdate whether to say what the last pass has changed */
export function formatMirror(status: MirrorStatus, isUpdate: boolean, printedLines: ReadonlySet<string>): string {
  const { project, branch, commit, checked_at, settings, failure, lastPass, state, stale } = status;
  const lastSuccess = checked_at === undefined ? 'no success yet' : `last success ${formatUtcTime(checked_at)}`;
  const takeOver = `If its node is gone for good, add it here: ctx hub mirror <url> --project ${project}`;

  const lines: string[] = [];
  if (settings !== undefined) lines.push(formatSource(settings));
  lines.push(`${formatBranch(branch, commit)}, ${lastSuccess}`);

  if (state === 'elsewhere') {
    if (stale) lines.push(takeOver);
  } else {
    lines.push(...describeRunner(status.node, stale));
  }

  if (failure) lines.push(failure.problem);
  if (failure?.advice !== undefined) lines.push(failure.advice);

  const hasPassedHere = state === 'ok' && status.node === undefined;
  if (isUpdate && hasPassedHere && lastPass !== undefined && !hasOnlyGuides(lastPass, settings)) {
    const { publishedIds, retired, drafted = [] } = lastPass;
    lines.push(`Published ${publishedIds.length}, retired ${retired.length}.`);
    if (drafted.length > 0) lines.push(`Made drafts, because they aren't pushed yet: ${drafted.length}`);
  }

  lines.push(...formatNotices(status), ...formatPass(status, printedLines));
  return formatLines(`${project}: ${describeState(status)}`, lines);
}

/** Summarizes a mirror in one line, for `ctx hub status`. */
export function summarizeMirror(status: Omit<MirrorStatus, 'state'>): string {
  const { project, branch, commit, checked_at, stale, archived, lastPass } = status;
  const { held = [], problems = [] } = lastPass ?? {};
  const since = checked_at === undefined ? '' : ` since ${formatUtcTime(checked_at)}`;
  const guides = findGuideReport(status);

  const parts = [project, formatBranch(branch, commit)];
  if (guides) parts.push(pluralize(guides.count, 'guide'));
  if (guides && guides.held.length > 0) parts.push(`${pluralize(guides.held.length, 'guide')} held back`);
  if (countHeldImages(guides) > 0) parts.push(`${pluralize(countHeldImages(guides), 'image')} held back`);
  if (archived) parts.push('archived');
  if (stale) parts.push(`stale${since}`);
  if (held.length > 0) parts.push(`${countEntries(held.length)} held back`);
  if (problems.length > 0) parts.push(pluralize(problems.length, 'problem'));
  if (status.reachWarning !== undefined) parts.push(status.reachWarning);
  return escapeLine(parts.join(', '));
}

function needsAttention({ stale, lastPass, reachWarning }: Omit<MirrorStatus, 'state'>): boolean {
  if (stale || reachWarning !== undefined) return true;
  return lastPass !== undefined && lastPass.held.length + lastPass.problems.length > 0;
}

/** With many mirrors, only those that need attention get a line. */
export function summarizeMirrors(mirrors: readonly Omit<MirrorStatus, 'state'>[]): readonly string[] {
  if (mirrors.length <= MAX_LISTED) return mirrors.map(summarizeMirror);
  const listed = mirrors.filter(needsAttention).slice(0, MAX_LISTED);
  return [...listed.map(summarizeMirror), `${mirrors.length} in all. To list them: ctx hub mirror`];
}

export const toErrorJson = ({ code, problem, advice = '' }: CallFailure): object => ({
  code,
  message: `${problem} ${advice}`.trim(),
});

const toGuidesJson = (settings: MirrorSettings, report: GuideReport | undefined): object => ({
  enabled: settings.guides,
  added: settings.addedGuides,
  ...(report && {
    count: report.count,
    more_than_readme: report.isMoreThanReadme,
    folders: report.folders,
    left_out: report.leftOut?.map(({ reason, count, places }) => ({ reason, count, places })),
    awaiting: report.awaitingCount,
    indexed: report.indexedCount,
    held: report.held.map(({ file, reason, message }) => ({ file, reason, message })),
    skipped: report.skipped,
    errors: report.errors,
    notes: report.notes,
  }),
});

function toImagesJson(enabled: boolean | undefined, { images }: Partial<GuideReport> = {}): object | undefined {
  if (enabled === undefined && (images?.count ?? 0) === 0) return undefined;
  const held = images?.held.map(({ file, reason, message }) => ({ file, reason, message }));
  return { enabled, count: images?.count, held, skipped: images?.skipped };
}

function toReportJson(report: PassReport) {
  const { found, recordFolders, leftOut, publishedIds, waiting, retired, held, problems, notes } = report;
  const heldEntries = held.map(({ id, file, reason, message }) => ({ id, file, reason, message }));
  return {
    found,
    record_folders: recordFolders,
    left_out: leftOut,
    published: publishedIds.length,
    awaiting_reread: waiting,
    retired,
    drafted: report.drafted,
    held: heldEntries,
    problems,
    notes,
  };
}

/** Says which other node runs a mirror or follows an organization, if any does. */
export function describeRunner(node: RunnerNode | undefined, isStale = false): readonly string[] {
  if (node === undefined) return [];
  const name = node.address === undefined ? 'another node' : `node ${node.address}`;
  if (node.silent)
    return [
      `Runs on ${name}, which isn't answering. After three minutes, a node that can fetch it takes over. To do that now: ctx hub mirror --now`,
    ];
  const advice = isStale ? ' To try it here, and see the cause: ctx hub mirror --now' : '';
  return [`Runs on ${name}.${advice}`];
}

export function toMirrorJson(status: MirrorStatus): object {
  const { project, state, stale, branch, commit, checked_at, settings, failure, lastPass } = status;
  return {
    project,
    state,
    stale,
    url: settings && hideLogins(settings.url),
    branch,
    folder: status.folder ?? settings?.folder ?? '',
    records: settings?.records,
    commit,
    checked_at,
    error: failure && toErrorJson(failure),
    organization: settings?.member?.organization,
    node: status.node,
    warning: status.reachWarning,
    other_default_branch: status.otherDefaultBranch,
    guides: settings?.guides === undefined ? undefined : toGuidesJson(settings, findGuideReport(status)),
    images: toImagesJson(settings?.images, findGuideReport(status)),
    last_pass: lastPass && toReportJson(lastPass),
  };
}

export function toPreviewJson(preview: MirrorPreview): object {
  const { settings, commit, replaces, readers } = preview;
  const { project, url, branch, folder, records } = settings;
  return {
    project,
    url: hideLogins(url),
    branch,
    folder,
    records,
    commit,
    replaces,
    readers,
    unrelated: preview.isUnrelated,
    guides: toGuidesJson(settings, preview.guides),
    guide_changes: preview.guideChanges,
    images: toImagesJson(settings.images, preview.guides),
    converted: preview.rereadCount,
    ...toReportJson(preview),
  };
}
