/**
 * Decides whether the text in an item's file may be sent. The planners call `planWholeText` to send all of it, and
 * `planPartialChange` to send a change that ctx has made to a few fields. ("Rules" in this file's name are the ones
 * below, and not a project's rule files.) A bulk share gets the same answers from the items' states:
 * - After a retraction, sharing the entry again is a deliberate act.
 * - A change sends only itself, and not an edit that the user hasn't shared.
 * - An edit replaces a version only if it is based on it, or if that version is a draft.
 * - An entry is sent whole, so it waits for the user to join or separate the sections that follow it.
 */

import { shellCommand } from '../../base/shell-quote';
import { sha256Hex } from '../../machine/files/sha256';
import { isOnDefaultBranch, readCurrentBranch } from '../../machine/git/default-branch';
import { findFetchCommand } from '../../machine/git/missing-history';
import { removeEntryComments } from '../../model/context-files/comments';
import type { MetadataFields } from '../../model/context-files/metadata-fields';
import {
  describeLeftOutSections,
  describeSplitOffEntry,
  formatLeftOutNotice,
  formatSectionAdvice,
} from '../../model/context-files/section-notes';
import { getTitle, type PublishedEntry } from '../../model/entry/entry';
import { isRuleEntryId } from '../../model/entry/rule-id';
import type { Salts } from '../../model/entry/salts';
import { isOwnRetraction, formatRetractionAdvice } from '../../model/entry/shared-versions';
import { getDeclaredStage } from '../../model/entry/status';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { setField } from '../../model/fields/edit';
import { getField } from '../../model/fields/parse';
import { listForms, type TextForms } from '../../stored-forms/shares/legacy-text';
import { buildVersion } from '../outbox/build-version';
import { formatOverwriteAdvice } from '../outbox/entry-versions';
import { wasRetracted } from '../outbox/share-ledger';
import { stripFields } from '../outbox/strip-fields';
import { recognizeUnseenVersion } from '../outbox/unseen-versions';
import { describePrivate, isPrivate, type ProjectItem } from '../share-states/project-item';
import { SharedTexts } from '../share-states/shared-texts';
import type { ChangeArguments, Refusal, Step } from './change';
import type { LoadedProject } from './loaded-project';

/** An item with the text that it would send. */
export type ItemWithText = ProjectItem & TextForms;
type FieldName = keyof MetadataFields;
type ShareOptions = Omit<ChangeArguments['share'], 'ids'>;

export const toStep = ({ id, type, title, location }: ProjectItem): Step => ({ id, type, title, location });

/** Plans sending a version, which the caller has found to follow the rules. A private item is refused. */
export function toSendingStep(item: ProjectItem, version: PublishedEntry): Step {
  if (isPrivate(item)) return { ...toStep(item), refusal: { code: 'invalid', problem: describePrivate(item) } };

  const newest = item.versions.at(-1);
  const base = newest === undefined ? undefined : { id: newest.id, isRetracted: newest.redacted === true };
  return { ...toStep(item), version, base };
}

/**
 * Guards a step that sends an item's whole text. It is refused if sections below the entry would be left out, and gets
 * a warning if a part would be split off as another entry.
 */
export function requireWholeEntry(item: ProjectItem, step: Step): Step {
  const { title, leftOutSections, splitOffTitle } = item;
  if (step.version === undefined) return step;
  if (leftOutSections === undefined) {
    if (splitOffTitle === undefined) return step;
    return { ...step, warning: describeSplitOffEntry(title, splitOffTitle) };
  }
  const problem = describeLeftOutSections(title, leftOutSections);
  const advice = `${formatSectionAdvice(leftOutSections)} Then share the entry again.`;
  return { ...toStep(item), leftOutSections, refusal: { code: 'bad_data', problem, advice } };
}

export function toVersionStep(version: PublishedEntry): Step {
  const { id, type, content } = version;
  return { id, type, title: getTitle(content), version };
}

const toTextStep = (item: ItemWithText, salts: Salts): Step =>
  toSendingStep(item, buildVersion(item, salts, new Date()));

const quote = ({ title }: ProjectItem): string => `"${toSingleLine(title)}"`;

/** Names a retracted item by its ID, because its title may be a secret too. */
const nameRetracted = (id: string): string => (isRuleEntryId(id) ? id : `Entry ${id}`);

/** Whether the newest version has text that this checkout has never had. */
const lacksNewestVersion = ({ newerVersion, hasUnsharedEdit }: ProjectItem): boolean =>
  newerVersion !== undefined && !hasUnsharedEdit;

/**
 * Whether a revert has brought retracted text back into the file. A clone that never received the retracted version has
 * no hash of it, so there only Git shows the revert.
 */
const isRevertedToRetracted = ({ newerVersion }: ProjectItem): boolean => newerVersion?.revertedTo === 'retracted';

/** Plans sending an item's whole text. */
export async function planWholeText(
  loaded: LoadedProject,
  item: ItemWithText,
  options: ShareOptions = {},
): Promise<Step> {
  const { blocker, state, versions } = item;
  const { shouldReplace = false, originalText } = options;
  // An entry that ctx has just added is outside any merge conflict in its file.
  const isJustAdded = options.isAddition === true && versions.length === 0;
  if (blocker !== undefined && !isJustAdded)
    return { ...toStep(item), refusal: { code: 'bad_data', problem: blocker } };

  const step = toTextStep(item, await loaded.readSalts());
  if (step.refusal !== undefined) return step;
  const repeatsNewest = step.version?.id === versions.at(-1)?.id;
  if (repeatsNewest && state !== 'retracted') return step;

  if (await hasRetractedText(loaded, item)) {
    const noun = isRuleEntryId(item.id) ? 'rule' : 'entry';
    const advice = `Remove what had to be erased, and then share the ${noun} again.`;
    return { ...toStep(item), refusal: { code: 'invalid', problem: 'This text was retracted.', advice } };
  }
  if (state === 'retracted') return planAfterRetraction(loaded, item, options);

  // A mirrored project shares only drafts. They never conflict, because Git resolves conflicts before anything takes
  // effect.
  if (await loaded.isMirrored()) {
    const repetition = await planRepeatingTextInEffect(loaded, item);
    return repetition ?? step;
  }

  const isOutdated = wouldDiscardNewest(item);
  if (shouldReplace || !isOutdated) return step;
  if (await mayReplaceDraft(loaded, item)) return step;
  if (await isEditOfNewest(loaded, item, originalText)) return step;
  const refusal = await describeConflict(loaded, item);
  return { ...step, question: 'overwrite', refusal };
}

async function hasRetractedText(loaded: LoadedProject, item: ItemWithText): Promise<boolean> {
  if (isRevertedToRetracted(item)) return true;
  if (item.versions.length === 0) return false;
  return loaded.isWithheld(item);
}

function wouldDiscardNewest(item: ProjectItem): boolean {
  if (item.location !== undefined) return lacksNewestVersion(item);
  // A rule without a file sends its deletion, which would discard a version that this branch never had.
  return item.versions.length > 0 && !item.hasUnsharedEdit;
}

/** Whether the newer version is an unmerged draft and this is the default branch, whose text may always replace one. */
async function mayReplaceDraft(loaded: LoadedProject, { state, newerVersion }: ProjectItem): Promise<boolean> {
  const isOpenDraft = newerVersion?.draft !== undefined && newerVersion.merged !== true;
  if (state === 'diverged' || !isOpenDraft) return false;
  return isOnDefaultBranch(loaded.paths.root, loaded.askGit);
}

/** @param originalText the text before the edit, if ctx made the edit itself */
async function isEditOfNewest(
  loaded: LoadedProject,
  item: ItemWithText,
  originalText: string | undefined,
): Promise<boolean> {
  if (originalText === undefined) return false;
  const history = loaded.getHistory();
  if (isRuleEntryId(item.id)) {
    const newestText = await history.readNewestText(item.versions);
    return originalText === newestText;
  }
  const base = await history.findBase(item, item.versions, originalText);
  return base === 'newest';
}

async function describeConflict(loaded: LoadedProject, { id, versions }: ProjectItem): Promise<Refusal> {
  const argument = loaded.getArgument({ id, versions });
  const name = isRuleEntryId(id) ? id : `entry ${argument}`;
  const isFromOtherMachine = versions.at(-1)?.entry === undefined;
  const problem = isFromOtherMachine
    ? `Another machine has shared ${name} with different text, and your text isn't based on it.`
    : `A newer version of ${name} was shared from another branch or is in a stash, and your text isn't based on it.`;
  const fetchCommand = await findFetchCommand(loaded.paths.root);
  const advice = formatOverwriteAdvice(argument, fetchCommand);
  return { code: 'id_conflict', problem: `${problem} Your text is saved locally but wasn't shared.`, advice };
}

async function planAfterRetraction(
  loaded: LoadedProject,
  item: ItemWithText,
  { isDeliberate = false, shouldReplace = false }: ShareOptions,
): Promise<Step> {
  const { id, versions } = item;
  const newestId = versions.at(-1)?.id ?? '';
  const isOwn = isOwnRetraction(versions) && (await loaded.knewOfRetraction(newestId));
  if (isDeliberate && (shouldReplace || isOwn)) return toTextStep(item, await loaded.readSalts());
  const problem = `${nameRetracted(id)} was retracted, so your text wasn't shared.`;
  const advice = formatRetractionAdvice(id, versions);
  if (!isDeliberate) return { ...toStep(item), refusal: { problem, advice, code: 'invalid' } };
  return {
    ...toTextStep(item, await loaded.readSalts()),
    question: 'reshare',
    refusal: { problem, advice, code: 'id_conflict' },
  };
}

/**
 * Plans repeating the last version that isn't a draft, if the file has its text and a teammate has shared a draft
 * since. A new version with that text would hide the teammate's draft. The user's own draft may be undone that way.
 */
async function planRepeatingTextInEffect(loaded: LoadedProject, item: ItemWithText): Promise<Step | undefined> {
  if (item.isColleagues !== true) return undefined;
  const texts = await SharedTexts.load(loaded.getFolder(), item.versions);
  const versions = texts.dropLastDrafts(item.versions);
  const version = buildVersion({ ...item, versions }, await loaded.readSalts(), new Date());
  if (version.id !== versions.at(-1)?.id) return undefined;
  const hasDraft = texts.dropEndedDrafts(item.versions).length > versions.length;
  const step = toSendingStep(item, version);
  if (!hasDraft) return step;
  const command = shellCommand`ctx withdraw ${loaded.getArgument(item)}`;
  const warning = `Readers already have this text, and still see a teammate's draft of ${quote(item)}. To withdraw that: ${command}`;
  return { ...step, warning };
}

export interface PartialChange {
  /** The item before the change. */
  readonly item: ItemWithText;
  /** The ID and the text after the change. */
  readonly after: TextForms & Pick<ProjectItem, 'id'>;
  /** The fields that the change sets, whatever they were before. */
  readonly fields: readonly FieldName[];
  /** The fields' new values, to set in the shared text if the file has unshared edits. By default, nothing is sent then. */
  readonly values?: MetadataFields | undefined;
}

/** Plans sending a change to a part of an entry, if the entry was shared. */
export async function planPartialChange(loaded: LoadedProject, change: PartialChange): Promise<Step> {
  const { item, after } = change;
  const { id, blocker, state, versions, leftOutSections } = item;
  const step = toStep(item);
  if (versions.length === 0) return step;
  if (isPrivate(item)) return { ...step, held: describePrivate(item) };
  if (state === 'retracted')
    return { ...step, held: `${nameRetracted(id)} was retracted, so this change wasn't shared.` };
  if (blocker !== undefined) return { ...step, refusal: { code: 'bad_data', problem: blocker } };

  const version = buildVersion({ ...item, legacyContents: undefined, ...after }, await loaded.readSalts(), new Date());
  let sendingStep = toSendingStep(item, version);
  if (leftOutSections !== undefined) {
    sendingStep = { ...sendingStep, warning: formatLeftOutNotice(item.title, leftOutSections) };
  }
  // The change has undone an earlier change that readers never got.
  if (version.id === versions.at(-1)?.id) return step;

  const recognizedVersions = recognizeUnseenVersion(item, after.content, await loaded.readUnseen());
  if (isRevertedToRetracted(item) || wasRetracted(recognizedVersions, sha256Hex(after.content)))
    return { ...step, held: `${nameRetracted(id)} has text that was retracted, so this change wasn't shared.` };
  if (state === 'shared' || state === 'pending') return sendingStep;

  return guardPartialChange(loaded, change, sendingStep);
}

/**
 * Decides about a partial change to an entry whose file may differ from the shared text in other ways too. A version
 * has the whole text, so sending it could undo a newer version, or publish an edit that the user hasn't shared.
 * @param sendingStep the step to return if sending does neither
 */
async function guardPartialChange(loaded: LoadedProject, change: PartialChange, sendingStep: Step): Promise<Step> {
  const { item, fields } = change;
  const { type, versions } = item;
  const step = toStep(item);
  const newestText = await loaded.getHistory().readNewestText(versions, item);
  const comparesOnlyNewest = item.newerVersion?.merged === true && item.isMirrored !== true;
  const otherTexts = comparesOnlyNewest ? [] : await readTextInEffectAndDrafts(loaded, item);
  const sharedTexts = [newestText, ...otherTexts].filter((text) => text !== undefined);

  if (lacksNewestVersion(item)) {
    // A retirement that waited for its replacement may be all that differs, unless the newest version is one too.
    const isWaiting =
      item.awaitedId !== undefined && getDeclaredStage({ type, content: newestText ?? '' }) !== 'obsolete';
    const ignoredFields: FieldName[] = isWaiting ? ['status'] : [];
    if (!differsApartFrom(ignoredFields, item, sharedTexts)) return sendingStep;
    const refusal = await describeConflict(loaded, item);
    return { ...step, refusal };
  }
  if (!differsApartFrom(fields, item, sharedTexts)) return sendingStep;

  const command = shellCommand`ctx share --id ${loaded.getArgument(item)}`;
  const version = newestText === undefined ? undefined : await applyToSharedText(loaded, change, newestText);
  if (version !== undefined) {
    const warning = `${quote(item)} has other edits that aren't shared. To share them: ${command}`;
    return { ...toSendingStep(item, version), warning };
  }
  const held = `${quote(item)} has edits that aren't shared, so this change wasn't shared either. To share all of it: ${command}`;
  return { ...step, held };
}

/**
 * Builds the version that has only a change's fields, and otherwise the newest shared text.
 * @returns undefined if that isn't safe, or wouldn't tell readers what the file says
 */
async function applyToSharedText(
  loaded: LoadedProject,
  { item, after, fields, values }: PartialChange,
  sharedText: string,
): Promise<PublishedEntry | undefined> {
  const { type, versions } = item;
  const newest = versions.at(-1);
  // Readers don't have queued text yet, and the edit may have removed a part of it.
  if (values === undefined || newest?.sequence === undefined) return undefined;
  // Repeating another branch's draft would put its text into effect.
  const texts = await SharedTexts.load(loaded.getFolder(), [newest]);
  const draft = texts.getDraft(newest);
  if (draft !== undefined && draft !== (await readCurrentBranch(loaded.paths.root, loaded.askGit))) return undefined;

  const original = removeEntryComments(sharedText);
  let content = original;
  for (const field of fields) {
    const value = values[field] ?? '';
    if (value !== (getField(content, field) ?? '')) content = setField(content, field, value);
  }
  if (content === original) return undefined;
  if (getDeclaredStage({ type, content }) !== getDeclaredStage({ type, content: after.content })) return undefined;

  const text = { id: newest.id, type, content, versions };
  return (await loaded.isWithheld(text)) ? undefined : buildVersion(text, await loaded.readSalts(), new Date());
}

/** Returns the text in effect and the drafts that follow it, if a change to any of them may be sent. */
async function readTextInEffectAndDrafts(loaded: LoadedProject, { versions }: ProjectItem): Promise<readonly string[]> {
  const texts = await SharedTexts.load(loaded.getFolder(), versions);
  const getContents = (selection: ProjectItem['versions']): string[] =>
    selection.map((version) => texts.getContent(version)).filter((text) => text !== undefined);
  // In a mirrored project, an older text contains nothing private, and a draft of it overwrites nothing.
  if (await loaded.isMirrored()) return getContents(versions);

  const countBeforeDrafts = texts.dropLastDrafts(versions).length;
  if (countBeforeDrafts === 0 || countBeforeDrafts === versions.length) return [];
  // A change would take a queued draft's place, which only a change on the default branch may do.
  const isNewestQueued = versions.at(-1)?.sequence === undefined;
  if (isNewestQueued) {
    const isDefaultBranch = await isOnDefaultBranch(loaded.paths.root, loaded.askGit);
    if (!isDefaultBranch) return [];
  }
  return getContents(versions.slice(countBeforeDrafts - 1));
}

/** Whether an item's text differs from each of the shared texts in more than these fields and its formatting. */
function differsApartFrom(fields: readonly FieldName[], item: ItemWithText, sharedTexts: readonly string[]): boolean {
  const strippedTexts = sharedTexts.map((text) => stripFields(text, fields));
  const isShared = (text: string): boolean => strippedTexts.includes(stripFields(text, fields));
  return !listForms(item).some(isShared);
}

/** Plans a retirement that waits for its replacement. */
export function deferRetirement(item: ProjectItem, replacementId: string): Step {
  const condition =
    item.isMirrored === true
      ? 'its replacement is merged.'
      : `you share its replacement: ${shellCommand`ctx share --id ${replacementId}`}`;
  return { ...toStep(item), held: `Readers see ${quote(item)} as current until ${condition}` };
}
