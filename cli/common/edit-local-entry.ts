/** Edits a local entry in its file. If the entry was shared, the edit is shared as a new version. */
import { parseText, type ParsedText } from '../../core/markdown/add-drafts';
import { findHiddenTextProblems } from '../../core/markdown/diagnose';
import { formatLocalDay } from '../../core/markdown/draft';
import { applySplice, detectLineEnding } from '../../core/markdown/insert';
import type { ContextEntry, Span, TaskState } from '../../core/markdown/model';
import { getBodyIndent, getMetadataField, type MetadataFields } from '../../core/markdown/metadata-fields';
import { getSharedContent } from '../../core/markdown/parse';
import { removeOldTitleCopy } from '../../core/markdown/replace-entry';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import {
  toPublishedEntry,
  type ChangedEntry,
  updateLocalEntry,
  requireLocalEntry,
  readLocalEntries,
  getLocalId,
  setLocalMetadata,
  setLocalTaskState,
} from '../../core/client/project/local-entries';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { ShareOutcome } from '../../core/client/publish/share';
import { findOwnCheckout } from '../../core/client/publish/own-checkout';
import { findPreviousStatus, hasLostReplacement } from '../../core/client/publish/superseded-entries';
import { readVersions } from '../../core/client/outbox/entry-versions';
import { HubError, onHubError } from '../../core/base/errors';
import { escapeLine, toSingleLine } from '../../core/entry/untrusted-text';
import type { ProgramIo } from '../../core/base/program-io';
import { buildRetiredFields } from '../../core/review/verdicts';
import { getEntryStatus } from '../../core/entry/status';
import { toShareOptions } from './share-options';

export const getToday = (): string => formatLocalDay(new Date());

export interface TargetProject {
  readonly paths: ProjectPaths;
  /** The project name. */
  readonly project: string;
}

/** The changes to make to a local entry. */
export interface LocalEdit {
  readonly metadata?: MetadataFields;
  /** The new state, for a task. */
  readonly state?: TaskState | undefined;
  /** Whether to share the change even if that also shares an earlier edit of the entry. */
  readonly sendsOtherEdits?: boolean;
  readonly correction?: { readonly oldText: string; readonly newText: string } | undefined;
}

export interface LocalEditResult extends ChangedEntry {
  /** The result of sharing the edit, or `undefined` if the entry was never shared. */
  readonly outcome: ShareOutcome | undefined;
}

/**
 * Locates `searchText` within an entry. Differences in whitespace are ignored, because the text that agents see is
 * wrapped and indented differently from the file.
 */
function findUniqueSpan(searchText: string, text: string, { span }: ContextEntry): Span {
  const escapedText = searchText.trim().replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`);
  const pattern = new RegExp(escapedText.replaceAll(/\s+/g, String.raw`\s+`), 'gu');
  const matches = escapedText === '' ? [] : [...text.slice(span.start, span.end).matchAll(pattern)];
  const [firstMatch] = matches;
  if (firstMatch === undefined) throw new HubError('bad_data', 'The entry does not contain this text.');
  if (matches.length > 1)
    throw new HubError(
      'bad_data',
      `The entry contains this text ${matches.length} times. Include more of the surrounding text.`,
    );
  const start = span.start + firstMatch.index;
  return { start, end: start + firstMatch[0].length };
}

/** Counts the Markdown constructs, such as unclosed code fences, that hide subsequent text from the parser. */
const countHiddenTextProblems = ({ document, text, outline }: ParsedText): number =>
  findHiddenTextProblems(document, text, outline).length;

/**
 * Replaces part of an entry's text.
 * @throws HubError `bad_data` if the text doesn't occur exactly once, or if the edit would change entry boundaries
 */
const correctText = (
  { paths, project }: TargetProject,
  { id, type }: ProjectEntry,
  correction: NonNullable<LocalEdit['correction']>,
  signal: AbortSignal,
): Promise<ChangedEntry> =>
  updateLocalEntry(paths, type, { project, signal }, (entries) => {
    const { entry, source } = requireLocalEntry(id, entries, paths.contextDir);
    const { text } = source;
    const span = findUniqueSpan(correction.oldText, text, entry);
    const indent = getBodyIndent(type, text, entry);
    const lines = correction.newText.trim().split(/\r?\n/);
    const indentedLines = lines.map((line, index) => (index === 0 || line === '' ? line : indent + line));
    const newText = applySplice(text, { span, text: indentedLines.join(detectLineEnding(text)) });
    const newSource = parseText(type, newText);
    const correctedEntry = newSource.document.entries.find((candidate) => candidate.span.start === entry.span.start);
    const keepsBoundaries =
      newSource.document.entries.length === source.document.entries.length &&
      countHiddenTextProblems(newSource) === countHiddenTextProblems(source);
    if (correctedEntry === undefined || !keepsBoundaries || correctedEntry.id !== entry.id) {
      throw new HubError('bad_data', 'This text would end the entry early or merge it with the next one.');
    }
    return {
      id: getLocalId(correctedEntry, project),
      entry: correctedEntry,
      source,
      newText: removeOldTitleCopy(newText, entry, correctedEntry),
    };
  });

/**
 * Shares an edit if the entry was shared before.
 * @param id the entry's current ID, which changes with its title if the file has no ID comment
 */
async function shareChange({ paths, project }: TargetProject, originalEntry: ProjectEntry, id: string, io: ProgramIo) {
  const newestVersion = (await readVersions(ensureHubFolder(paths, io.env))).get(originalEntry.id)?.at(-1);
  const savedEntry = (await readLocalEntries(paths, project)).find((candidate) => candidate.id === id);
  // A retracted entry is shared again only if the user explicitly runs `ctx share --id <id>`.
  if (newestVersion === undefined || newestVersion.redacted === true || savedEntry === undefined) return undefined;
  const supersedesField = id === originalEntry.id ? {} : { supersedes: newestVersion.id };
  const entry = { ...toPublishedEntry(savedEntry, new Date()), ...supersedesField };
  const { shareLocalEntry } = await import('../../core/client/publish/share');
  return shareLocalEntry(paths, entry, { ...toShareOptions(io), originalText: getSharedContent(originalEntry) });
}

/**
 * Adjusts the metadata so that confirming makes an entry current again if it was retired, or if its replacement is gone
 * or obsolete. An entry that is obsolete for any other reason can't be confirmed.
 */
async function reconcileStatus(
  metadata: MetadataFields,
  { id, type, title, content }: ProjectEntry,
  target: TargetProject,
  io: ProgramIo,
): Promise<MetadataFields> {
  if (metadata.confirmed === undefined || getEntryStatus({ type, content }) !== 'past') return metadata;
  if (
    content.includes('**Status**: Retired on ') ||
    (await hasLostReplacement(target.paths, target.project, content))
  ) {
    const folder = ensureHubFolder(target.paths, io.env);
    const versions = (await readVersions(folder)).get(id) ?? [];
    return { ...metadata, status: await findPreviousStatus(folder, type, versions) };
  }
  throw new HubError(
    'bad_data',
    `"${toSingleLine(title)}" is marked as obsolete. If it still applies, change its status first.`,
  );
}

/**
 * Applies an edit and shares it. The edit is saved even if sharing fails.
 * @throws HubError `usage` for an entry from another project
 */
export async function editLocalEntry(
  targetProject: TargetProject,
  originalEntry: ProjectEntry,
  { metadata = {}, state, correction, sendsOtherEdits = false }: LocalEdit,
  io: ProgramIo,
): Promise<LocalEditResult> {
  const { paths, project } = targetProject;
  const { id, type, source, origin = '', flag } = originalEntry;
  if (source !== 'local') {
    const otherRoot = await findOwnCheckout(paths, io.env, originalEntry);
    const advice =
      otherRoot === undefined
        ? 'Use "ctx flag" to report it as outdated or wrong.'
        : `That project is in ${escapeLine(otherRoot)}, so edit it there.`;
    throw new HubError('usage', `This entry belongs to ${origin}, so you can't edit it. ${advice}`);
  }
  if (metadata.status?.includes(`(${id})`) === true) throw new HubError('bad_data', 'An entry cannot replace itself.');
  const editOptions = { project, signal: io.signal };
  const correctionResult = correction && (await correctText(targetProject, originalEntry, correction, io.signal));
  const currentId = correctionResult?.id ?? id;
  const stateResult = state && (await setLocalTaskState(paths, currentId, state, editOptions));
  const reconciledMetadata =
    correctionResult || stateResult ? metadata : await reconcileStatus(metadata, originalEntry, targetProject, io);
  const metadataResult = await setLocalMetadata(paths, { id: currentId, type }, reconciledMetadata, editOptions);
  const hasChanged = [correctionResult, stateResult, metadataResult].some((result) => result?.changed === true);
  const notifyHub = async (): Promise<ShareOutcome | undefined> => {
    const isPrivate = !sendsOtherEdits && ['edited', 'rejected'].includes(originalEntry.share_state ?? '');
    if (hasChanged && isPrivate)
      io.stderr(`Entry ${id} has edits that you haven't shared, so this change wasn't shared either.\n`);
    const shareOutcome =
      hasChanged && !isPrivate ? await shareChange(targetProject, originalEntry, currentId, io) : undefined;
    // A version with a later confirmation date clears the entry's flag. However, confirming an entry twice in one day
    // doesn't change the date, so the flag must be cleared explicitly.
    const isSameDay =
      metadata.confirmed !== undefined &&
      metadata.confirmed <= (getMetadataField(originalEntry.content, 'confirmed') ?? '');
    if (isSameDay && flag !== undefined && shareOutcome?.kind !== 'refused') {
      const { flagSharedEntry } = await import('./hub-operations');
      await flagSharedEntry(paths.root, { origin: project, type, id: currentId }, 'unflagged', '', io);
    }
    return shareOutcome;
  };
  const outcome = await notifyHub().catch(onHubError((error) => ({ kind: 'refused', id: currentId, error }) as const));
  return { ...metadataResult, changed: hasChanged, outcome };
}

/**
 * Marks local entries as superseded by a new one. Entries from other projects are not changed.
 * @returns the updates that the hub rejected
 */
export async function supersedeLocalEntries(
  targetProject: TargetProject,
  replacedEntries: readonly ProjectEntry[],
  successor: { readonly id: string },
  io: ProgramIo,
) {
  const rejections = [];
  for (const entry of replacedEntries.filter(({ source }) => source === 'local')) {
    const { outcome } = await editLocalEntry(
      targetProject,
      entry,
      { metadata: buildRetiredFields(getToday(), '', successor) },
      io,
    );
    if (outcome?.kind === 'refused') rejections.push({ ...outcome, entry });
  }
  return rejections;
}
