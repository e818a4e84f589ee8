/**
 * Decides whether the text in an item's file may be sent. A bulk share gets the same answers from the items' states:
 * - After a retraction, sharing the entry again is a deliberate act.
 * - A change sends only itself, and not an edit that the user hasn't shared.
 * - An edit replaces a version only if it is based on it, or if that version is a draft.
 * - An entry is sent whole, so it waits for the user to join or separate the sections that follow it.
 */

import { shellCommand } from '../../base/shell-quote';
import { getTitle, type PublishedEntry } from '../../entry/entry';
import { isRuleEntryId } from '../../entry/rule-id';
import { isOwnRetraction, formatRetractionAdvice } from '../../entry/shared-versions';
import { getDeclaredStage } from '../../entry/status';
import { toSingleLine } from '../../entry/untrusted-text';
import { isOnDefaultBranch } from '../../git/default-branch';
import { findFetchCommand } from '../../git/missing-history';
import { sha256Hex } from '../../machine/files/sha256';
import { removeFormatting } from '../../markdown/formatting';
import type { MetadataFields } from '../../markdown/metadata-fields';
import {
  describeLeftOutSections,
  describeSplitOffEntry,
  formatLeftOutNotice,
  formatSectionAdvice,
} from '../../markdown/section-notes';
import { omitStatus } from '../../records/writing/edit-status';
import { removeField } from '../../text/edit';
import { parseRecordContent } from '../../text/record-content';
import { buildVersion, isWithheldText } from '../outbox/build-version';
import { formatOverwriteAdvice } from '../outbox/entry-versions';
import { wasRetracted } from '../outbox/share-ledger';
import { recognizeUnseenVersion } from '../outbox/unseen-versions';
import { listForms, type TextForms } from '../project/legacy-text';
import type { ProjectItem } from '../share-states/project-item';
import { SharedTexts } from '../share-states/shared-texts';
import type { ChangeArguments, Refusal, Step } from './change';
import type { LoadedProject } from './loaded-project';

/** An item with the text that it would send. */
export type ItemWithText = ProjectItem & TextForms;
type FieldName = keyof MetadataFields;

export const toStep = ({ id, type, title, location }: ProjectItem): Step => ({ id, type, title, location });

/** Plans sending a version, which the caller has found to follow the rules. */
export function toSendingStep(item: ProjectItem, version: PublishedEntry): Step {
  const newest = item.versions.at(-1);
  return { ...toStep(item), version, base: newest && { id: newest.id, isRetracted: newest.redacted === true } };
}

/** Keeps a step that sends an item's whole text from losing or splitting some of it without a word. */
export function requireWholeEntry(item: ProjectItem, step: Step): Step {
  const { title, leftOutSections, splitOffTitle } = item;
  if (step.version === undefined) return step;
  if (leftOutSections === undefined)
    return splitOffTitle === undefined ? step : { ...step, warning: describeSplitOffEntry(title, splitOffTitle) };
  const problem = describeLeftOutSections(title, leftOutSections);
  const advice = `${formatSectionAdvice(leftOutSections)} Then share the entry again.`;
  return { ...toStep(item), leftOutSections, refusal: { code: 'bad_data', problem, advice } };
}

export function toVersionStep(version: PublishedEntry): Step {
  const { id, type, content } = version;
  return { id, type, title: getTitle(content), version };
}

const sendText = (item: ItemWithText): Step => toSendingStep(item, buildVersion(item, new Date()));

const quote = ({ title }: ProjectItem): string => `"${toSingleLine(title)}"`;

/** Whether the newest version has text that this checkout has never had. */
const lacksNewestVersion = ({ newerVersion, hasUnsharedEdit }: ProjectItem): boolean =>
  newerVersion !== undefined && !hasUnsharedEdit;

/** A clone that never received the retracted version has no hash of it, so there only Git shows this. */
const isRevertedToRetracted = ({ newerVersion }: ProjectItem): boolean => newerVersion?.revertedTo === 'retracted';

/** Returns the last text that counts and the drafts that follow it, if a change to any of them may be sent. */
async function readTextsSinceCounted(loaded: LoadedProject, { versions }: ProjectItem): Promise<readonly string[]> {
  const texts = await SharedTexts.load(loaded.getFolder(), versions);
  // An older text holds nothing private, and a draft of it overwrites nothing.
  if (await loaded.isMirrored()) return versions.flatMap((version) => texts.getContent(version) ?? []);
  const finalCount = texts.dropLastDrafts(versions).length;
  if (finalCount === 0 || finalCount === versions.length) return [];
  // A change would take a queued draft's place, which only the default branch's may do.
  if (versions.at(-1)?.sequence === undefined && !(await isOnDefaultBranch(loaded.paths.root))) return [];
  return versions.slice(finalCount - 1).flatMap((version) => texts.getContent(version) ?? []);
}

async function describeConflict({ paths }: LoadedProject, { id, versions }: ProjectItem): Promise<Refusal> {
  const name = isRuleEntryId(id) ? id : `entry ${id}`;
  const problem =
    versions.at(-1)?.entry === undefined
      ? `Another machine has shared ${name} with different text, and your text isn't based on it.`
      : `A newer version of ${name} was shared from another branch or is in a stash, and your text isn't based on it.`;
  const advice = formatOverwriteAdvice(id, await findFetchCommand(paths.root));
  return { code: 'id_conflict', problem: `${problem} Your text is saved locally but wasn't shared.`, advice };
}

async function planAfterRetraction(
  loaded: LoadedProject,
  item: ItemWithText,
  { isDeliberate = false, shouldReplace = false }: Omit<ChangeArguments['share'], 'ids'>,
): Promise<Step> {
  const { id, versions } = item;
  const isOwn = isOwnRetraction(versions) && (await loaded.knewOfRetraction(versions.at(-1)?.id ?? ''));
  if (isDeliberate && (shouldReplace || isOwn)) return sendText(item);
  const problem = `${isRuleEntryId(id) ? id : `Entry ${id}`} was retracted, so your text wasn't shared.`;
  const refusal = { problem, advice: formatRetractionAdvice(id, versions) };
  return isDeliberate
    ? { ...sendText(item), question: 'reshare', refusal: { ...refusal, code: 'id_conflict' } }
    : { ...toStep(item), refusal: { ...refusal, code: 'invalid' } };
}

/** Sharing the merged text goes back on the user's own draft, but must not hide a colleague's. */
async function findCountedRepetition(loaded: LoadedProject, item: ItemWithText): Promise<Step | undefined> {
  if (item.isColleagues !== true) return undefined;
  const texts = await SharedTexts.load(loaded.getFolder(), item.versions);
  const versions = texts.dropLastDrafts(item.versions);
  const version = buildVersion({ ...item, versions }, new Date());
  if (version.id !== versions.at(-1)?.id) return undefined;
  const hasDraft = texts.dropEndedDrafts(item.versions).length > versions.length;
  const warning = `Readers already have this text, and still see a teammate's draft of ${quote(item)}. To withdraw that: ${shellCommand`ctx withdraw ${item.id}`}`;
  return { ...toSendingStep(item, version), ...(hasDraft && { warning }) };
}

/** Plans sending an item's whole text. */
export async function planWholeText(
  loaded: LoadedProject,
  item: ItemWithText,
  options: Omit<ChangeArguments['share'], 'ids'> = {},
): Promise<Step> {
  const { blocker, state, versions } = item;
  const { shouldReplace = false, originalText } = options;
  if (blocker !== undefined && (options.isAddition !== true || versions.length > 0))
    return { ...toStep(item), refusal: { code: 'bad_data', problem: blocker } };
  const step = sendText(item);
  if (state !== 'retracted' && step.version?.id === versions.at(-1)?.id) return step;
  if (isRevertedToRetracted(item) || isWithheldText(item, await loaded.readVersions())) {
    const advice = `Remove what had to be erased, and then share the ${isRuleEntryId(item.id) ? 'rule' : 'entry'} again.`;
    return { ...toStep(item), refusal: { code: 'invalid', problem: 'This text was retracted.', advice } };
  }
  if (state === 'retracted') return planAfterRetraction(loaded, item, options);
  // Drafts never conflict, because Git resolves conflicts before anything counts.
  if (await loaded.isMirrored()) return (await findCountedRepetition(loaded, item)) ?? step;
  // A rule without a file sends its deletion, which would discard a version that this branch never had.
  const isOutdated =
    item.location === undefined ? versions.length > 0 && !item.hasUnsharedEdit : lacksNewestVersion(item);
  if (shouldReplace || !isOutdated) return step;
  // The default branch's text may always replace a draft.
  if (item.state !== 'diverged' && item.newerVersion?.draft !== undefined && item.newerVersion.merged !== true) {
    if (await isOnDefaultBranch(loaded.paths.root)) return step;
  }
  const isEditOfNewest =
    originalText !== undefined &&
    (isRuleEntryId(item.id)
      ? originalText === (await loaded.getHistory().readNewestText(versions))
      : (await loaded.getHistory().findBase(item, versions, originalText)) === 'newest');
  return isEditOfNewest ? step : { ...step, question: 'overwrite', refusal: await describeConflict(loaded, item) };
}

export interface OwnChange {
  /** The item before the change. */
  readonly item: ItemWithText;
  /** The ID and the text after the change. */
  readonly after: TextForms & Pick<ProjectItem, 'id'>;
  /** The fields that the change sets, whatever they were before. */
  readonly fields: readonly FieldName[];
  /** Whether unshared edits go along, unless the user objects. */
  readonly sendsEdits?: boolean;
}

/** Plans sending a change to a part of an entry, if the entry was shared. */
export async function planOwnChange(
  loaded: LoadedProject,
  { item, after, fields, sendsEdits = false }: OwnChange,
): Promise<Step> {
  const { id, type, blocker, state, versions, leftOutSections } = item;
  const step = toStep(item);
  if (versions.length === 0) return step;
  if (state === 'retracted') return { ...step, held: `${quote(item)} was retracted, so this change wasn't shared.` };
  if (blocker !== undefined) return { ...step, refusal: { code: 'bad_data', problem: blocker } };
  const sendingStep = {
    ...toSendingStep(item, buildVersion({ ...item, legacyContent: undefined, ...after }, new Date())),
    ...(leftOutSections && {
      warning: formatLeftOutNotice(item.title, leftOutSections),
    }),
  };
  // The change has undone one that readers never got.
  if (sendingStep.version?.id === versions.at(-1)?.id) return step;
  const knownVersions = recognizeUnseenVersion(item, after.content, await loaded.readUnseenIds());
  if (isRevertedToRetracted(item) || wasRetracted(knownVersions, sha256Hex(after.content)))
    return { ...step, held: `This text of ${quote(item)} was retracted, so this change wasn't shared.` };
  if (state === 'shared' || state === 'pending') return sendingStep;

  const newestText = await loaded.getHistory().readNewestText(versions, item);
  const otherTexts =
    item.newerVersion?.merged === true && item.isMirrored !== true ? [] : await readTextsSinceCounted(loaded, item);
  const differsApartFrom = (names: readonly FieldName[]): boolean => {
    // The after-merge job adds its warning without committing it.
    const strip = (text: string): string => {
      const record = names.includes('status') ? parseRecordContent(text) : undefined;
      if (record !== undefined) return `${record.title}\n${omitStatus(record.document)}`;
      return removeFormatting([...names, 'not confirmed' as const].reduce(removeField, text));
    };
    const baseTexts = [newestText, ...otherTexts].filter((text) => text !== undefined).map(strip);
    return listForms(item).every((text) => !baseTexts.includes(strip(text)));
  };
  if (lacksNewestVersion(item)) {
    // A retirement that waited for its replacement may be all that differs, unless the newest version is one too.
    const isWaiting =
      item.awaitedId !== undefined && getDeclaredStage({ type, content: newestText ?? '' }) !== 'obsolete';
    return differsApartFrom(isWaiting ? ['status'] : [])
      ? { ...step, refusal: await describeConflict(loaded, item) }
      : sendingStep;
  }
  if (!differsApartFrom(fields)) return sendingStep;
  const held = `${quote(item)} has edits that aren't shared, so this change wasn't shared either. To share all of it: ${shellCommand`ctx share --id ${id}`}`;
  const maySendEdits = sendsEdits && leftOutSections === undefined;
  return maySendEdits ? { ...sendingStep, question: 'unshared edits', held } : { ...step, held };
}

/** Plans a retirement that waits for its replacement. */
export const holdRetirement = (item: ProjectItem, replacementId: string): Step => ({
  ...toStep(item),
  held: `Readers see ${quote(item)} as current until ${item.isMirrored === true ? 'its replacement is merged.' : `you share its replacement: ${shellCommand`ctx share --id ${replacementId}`}`}`,
});
