/**
 * Plans the changes that send: one item, all edits, a deletion, or text without a file.
 *
 * `Checkout.plan` calls this. A "retirement" is a version that marks an entry as superseded. It is sent together with
 * the entry that replaces it, and waits until then (`awaitedId`).
 */

import fs from 'node:fs';
import { v7 as uuid } from 'uuid';
import { HubError } from '../../base/errors';
import { getRecordStage } from '../../documents/records/record';
import { isBlankRecord } from '../../documents/records/writing/outline';
import { removeEntryComments } from '../../model/context-files/comments';
import { addResentMark } from '../../model/entry/backlog';
import { checkPublishedEntry, normalizeContent } from '../../model/entry/entry';
import { getEntryKind } from '../../model/entry/entry-kind';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { findSuccessorReference, isSupersededBy } from '../../model/lifecycle/references';
import { VIA_NO_FILE } from '../history/provenance';
import { buildVersion } from '../outbox/build-version';
import { findEntryId } from '../outbox/entry-versions';
import { viewOutbox } from '../outbox/outbox-view';
import { listLocalImages } from '../project/link-folder';
import type { ProjectItem } from '../share-states/project-item';
import { isNewAndCurrent, type ProjectStates } from '../share-states/project-states';
import { toBulkStep } from './bulk-step';
import type { Change, Plan, Policy, Step } from './change';
import type { LoadedProject } from './loaded-project';
import { type ItemWithText, planPartialChange, planWholeText, requireWholeEntry, toVersionStep } from './share-rules';
import { listReplacedIds, listRetirements, type Replacement } from './superseded-entries';

/** Plans the change `share`: one step for each item, and the retirements of the entries that those items replace. */
export async function planShare(loaded: LoadedProject, change: Change<'share'>, policy: Policy): Promise<Plan> {
  const itemSteps: Step[] = [];
  for (const id of change.ids) {
    if (change.optionalIds?.has(id) === true) {
      const item = await loaded.findItem(id);
      if (item?.state === 'behind') continue;
    }
    itemSteps.push(await planById(loaded, id, change));
  }

  const { isDeliberate = false, shouldReplace = false, originalText } = change;
  const steps = await addRetirements(loaded, itemSteps, policy);
  return { steps, isAddition: change.isAddition, shareOptions: { isDeliberate, shouldReplace, originalText } };
}

/** @throws HubError `bad_data` if there is nothing to send */
async function planById(loaded: LoadedProject, id: string, change: Change<'share'>): Promise<Step> {
  const isOneAddition = change.isAddition === true && change.ids.length === 1;
  const item = await (isOneAddition ? loaded.findAddedItem(id) : loaded.findItem(id));
  if (item?.ownerId !== undefined) return planById(loaded, item.ownerId, change);

  // The outbox would create `.context`, and so change where the next decision goes.
  if (!fs.existsSync(loaded.paths.contextDir)) {
    const advice = 'Run "ctx init --share" first.';
    throw new HubError('config', "This repository isn't connected to a hub.", { advice });
  }
  if (item?.record !== undefined && item.versions.length === 0 && isBlankRecord(item.record.document))
    throw new HubError('invalid', `"${toSingleLine(item.title)}" has only empty sections. Write a sentence first.`);

  if (item?.content !== undefined) {
    const itemWithText = await addText(item);
    const step = await planWholeText(loaded, itemWithText, change);
    return addImageWarning(loaded, item, requireWholeEntry(item, step));
  }
  if (isRuleEntryId(id)) return planMissingRule(loaded, id, item, change);
  return planStoredCopy(loaded, id, item);
}

const IMAGE_NOTICE = 'The hub stores only text. Readers get the images from the code host, once you have pushed them.';

/**
 * Adds a warning if the entry links to local images. Decision records get none, because a mirror serves their images.
 */
function addImageWarning({ paths }: LoadedProject, { record, location }: ProjectItem, step: Step): Step {
  if (step.version === undefined || record !== undefined || location === undefined) return step;
  if (listLocalImages(paths, step.version.content, location.file).length === 0) return step;
  return { ...step, warning: [step.warning, IMAGE_NOTICE].filter(Boolean).join(' ') };
}

/** Plans sending the deletion of a rule that has no file. */
async function planMissingRule(
  loaded: LoadedProject,
  id: string,
  item: ProjectItem | undefined,
  change: Change<'share'>,
): Promise<Step> {
  // While a rule file is invalid, a missing rule may just be unreadable.
  const { conflicts } = await loaded.readRuleStates();
  const [problem] = conflicts;
  if (item === undefined || problem !== undefined) {
    const advice = problem ?? 'Run "ctx rules" to list the rules.';
    throw new HubError('bad_data', `This project has no valid rule with the ID ${toSingleLine(id)}.`, { advice });
  }
  const deletion = await addText(item);
  return planWholeText(loaded, deletion, change);
}

/**
 * Plans sending a stored copy again. Local files are the source of truth, so this is only for an entry that none has.
 */
async function planStoredCopy(loaded: LoadedProject, id: string, item: ProjectItem | undefined): Promise<Step> {
  const newestCopy = item?.versions.at(-1)?.entry;
  if (newestCopy !== undefined) return toVersionStep(newestCopy);
  const rejections = await viewOutbox(loaded.getFolder()).listRejected();
  const rejection = rejections.find(({ entry }) => entry.id === id);
  if (rejection !== undefined) return toVersionStep(rejection.entry);
  if (item?.versions.at(-1)?.redacted === true) {
    const advice = 'To share a corrected text, add it as a new entry.';
    throw new HubError('bad_data', `Entry ${id} was retracted or redacted, and no file here has it.`, { advice });
  }
  throw new HubError('bad_data', `This project has no entry with the ID ${id}. Run "ctx list" to see all IDs.`);
}

/** Adds the text that an item would send. A rule without a file sends its deletion. */
async function addText(item: ProjectItem): Promise<ItemWithText> {
  if (item.content !== undefined) return { ...item, content: item.content };
  const { toRuleText } = await import('../share-states/rule-versions');
  return { ...item, ...toRuleText(item) };
}

/** Adds the retirements that go with these steps. A handwritten `Replaces` field then works like `--replaces`. */
async function addRetirements(loaded: LoadedProject, steps: readonly Step[], policy: Policy): Promise<Step[]> {
  const waitingRetirements = await planWaitingRetirements(loaded, steps);
  const recordRetirements = await planRecordRetirements(loaded, steps);
  const heldRetirements = await planHeldRetirements(loaded, steps);
  const plannedSteps = [...steps, ...waitingRetirements, ...heldRetirements, ...recordRetirements];
  const stepsById = new Map(plannedSteps.map((step) => [step.id, step]));

  const replacements = await listReplacements(loaded, steps);
  const updates = await listRetirements(loaded, replacements);
  if (updates.length === 0) return [...stepsById.values()];

  const { planUpdates } = await import('./plan-update');
  const sentIds = new Set(stepsById.keys());
  const updatePlan = await planUpdates(loaded, { updates, sentIds }, { ...policy, appliesVerdictToSharedText: false });
  for (const [index, retirement] of updatePlan.steps.entries()) {
    const { id, edit, contents } = retirement;
    const verdict = updates[index]?.verdict;
    const awaitedId = verdict?.kind === 'retire' ? verdict.by?.id : undefined;
    const plannedStep = stepsById.get(id);
    if (plannedStep?.version === undefined || contents === undefined) {
      stepsById.set(id, { ...retirement, awaitedId });
      continue;
    }
    // The retired entry's whole text was to be sent anyway, and now says that the entry is superseded.
    const item = await loaded.requireItem(id);
    const retiredText = { ...item, content: contents.after, legacyContents: undefined };
    const version = buildVersion(retiredText, await loaded.readSalts(), new Date());
    stepsById.set(id, { ...plannedStep, edit, contents, awaitedId, version });
  }
  return [...stepsById.values()];
}

/** Plans the retirements that have waited for these new entries. */
async function planWaitingRetirements(loaded: LoadedProject, steps: readonly Step[]): Promise<Step[]> {
  const newSteps = steps.filter(({ version, base }) => version !== undefined && base === undefined);
  const newIds = new Set(newSteps.map(({ id }) => id));
  const [firstId] = newIds;
  if (firstId === undefined) return [];

  const localEntries = await (newIds.size === 1 ? loaded.readEntriesAround(firstId) : loaded.readEntries());
  const isReplaced = (content = ''): boolean => {
    const successor = findSuccessorReference(content);
    return successor !== undefined && newIds.has(successor.id);
  };
  if (!localEntries.some(({ entry }) => isReplaced(entry.content))) return [];

  const plannedIds = new Set(steps.map(({ id }) => id));
  const retirements: Step[] = [];
  const { items, blockedItems } = await loaded.readEntryStates();
  for (const candidate of [...items, ...blockedItems]) {
    if (candidate.record !== undefined) continue;
    const { id, awaitedId = '' } = candidate;
    // The user has to learn that the retirement of a retracted entry isn't sent.
    const isWaiting = newIds.has(awaitedId) || (candidate.state === 'retracted' && isReplaced(candidate.content));
    if (!isWaiting || plannedIds.has(id)) continue;
    const item = await addText(candidate);
    const retirement = await planPartialChange(loaded, { item, after: item, fields: ['status'] });
    retirements.push({ ...retirement, awaitedId });
  }
  return retirements;
}

/** Plans the retirements that were held along with an earlier try to send these edits. */
async function planHeldRetirements(loaded: LoadedProject, steps: readonly Step[]): Promise<Step[]> {
  const edits = steps.filter(({ version, base }) => version !== undefined && base !== undefined);
  if (edits.length === 0) return [];

  const retirements: Step[] = [];
  for (const { entry } of await viewOutbox(loaded.getFolder()).listRejected()) {
    const replacement = edits.find(({ id }) => isSupersededBy(entry.content, [id]));
    if (replacement === undefined) continue;
    const item = await loaded.findItem(findEntryId(entry, await loaded.readVersions()));
    if (item?.state !== 'rejected' || item.record !== undefined || steps.some(({ id }) => id === item.id)) continue;
    if (!isSupersededBy(item.content ?? '', [replacement.id])) continue;

    const after = await addText(item);
    const retirement = await planPartialChange(loaded, { item: after, after, fields: ['status'] });
    retirements.push({ ...retirement, awaitedId: replacement.id });
  }
  return retirements;
}

/** Plans the retirements of the shared decision records that these steps replace. Their files already say so. */
async function planRecordRetirements(loaded: LoadedProject, steps: readonly Step[]): Promise<Step[]> {
  const retirements: Step[] = [];
  for (const replacement of steps) {
    if (replacement.version === undefined) continue;
    for (const id of listReplacedIds(replacement.version)) {
      const item = await loaded.findItem(id);
      // A retirement is rejected if it was queued with a replacement that was then held.
      if (item?.record === undefined || !['edited', 'rejected'].includes(item.state)) continue;
      const isPlanned = steps.some((step) => step.id === item.id);
      if (isPlanned) continue;
      const { planStatusShare } = await import('./plan-record-status');
      const retirement = await planStatusShare(loaded, item, item.record);
      retirements.push({ ...retirement, awaitedId: replacement.id });
    }
  }
  return retirements;
}

/** Finds the steps that send a `Replaces` field from a file, each with what its last shared text replaced. */
async function listReplacements(loaded: LoadedProject, steps: readonly Step[]): Promise<Replacement[]> {
  const replacements: Replacement[] = [];
  for (const { id, type, version, location, refusal, base } of steps) {
    if (version === undefined || location === undefined || refusal !== undefined) continue;
    if (isRuleEntryId(id) || listReplacedIds(version).length === 0) continue;
    const versionIndex = await loaded.readVersions();
    const versions = versionIndex.get(base?.id ?? '') ?? [];
    const sharedText = await loaded.getHistory().readNewestText(versions);
    const earlierIds = listReplacedIds({ type, content: sharedText ?? '' });
    replacements.push({ id, type, content: version.content, earlierIds });
  }
  return replacements;
}

export interface EditsPlan extends Plan {
  /** The items that the steps send, or can't send because of the sections that follow them. */
  readonly items: readonly ProjectItem[];
  /** The items of the requested kinds that were never shared, and are obsolete or only of local use. */
  readonly leftOutItems: readonly ProjectItem[];
  /** If decisions were requested, the paths of the ADRs that were never shared. Each is shared only by its name. */
  readonly leftOutRecords: readonly string[];
  readonly states: ProjectStates;
}

/** Plans the change `share edits`. Items that were never shared are sent only if the change lists their kinds. */
export async function planEditShare(
  loaded: LoadedProject,
  { kinds }: Change<'share edits'>,
  policy: Policy,
): Promise<EditsPlan> {
  const isRulesOnly = kinds?.every((kind) => kind === 'rule') === true;
  const states = await (isRulesOnly ? loaded.readRuleStates() : loaded.readStates());
  const candidates = states.items.filter((item) => kinds === undefined || kinds.includes(getEntryKind(item)));
  const edits = candidates.filter(({ hasUnsharedEdit }) => hasUnsharedEdit);
  const additions = kinds === undefined ? [] : candidates.filter(isAddition);
  const newIds = new Set(additions.map(({ id }) => id));
  const retirements = candidates.filter(
    ({ awaitedId, newerVersion }) => awaitedId !== undefined && newIds.has(awaitedId) && newerVersion === undefined,
  );

  const items = [...edits, ...additions, ...retirements];

  const itemSteps: Step[] = [];
  for (const item of items) {
    const itemWithText = await addText(item);
    const version = buildVersion(itemWithText, await loaded.readSalts(), new Date());
    itemSteps.push(toBulkStep(item, version));
  }

  const sentIds = new Set(items.map(({ id }) => id));
  const isLeftOut = ({ id, state }: ProjectItem): boolean => state === 'local' && !sentIds.has(id);
  const leftOutItems = kinds === undefined ? [] : candidates.filter(isLeftOut);
  const steps = await addRetirements(loaded, itemSteps, policy);
  const leftOutRecords = kinds?.includes('decision') === true ? await listNewRecords(loaded, states) : [];
  return { steps, items, leftOutItems, leftOutRecords, states };
}

/** Lists the paths of the ADRs that still apply, and that neither the hub nor an imported copy has. */
async function listNewRecords(loaded: LoadedProject, { items, blockedItems }: ProjectStates): Promise<string[]> {
  const records = await loaded.readRecords();
  const entryIds = new Set([...items, ...blockedItems].map(({ id }) => id));
  const versions = await loaded.readVersions();
  const paths: string[] = [];
  for (const record of records.collection.records) {
    const id = records.getId(record);
    if (versions.has(id) || entryIds.has(id)) continue;
    if (record.isPrivate !== true && getRecordStage(record) !== 'obsolete') paths.push(record.path);
  }
  return paths;
}

const isAddition = (item: ProjectItem): boolean =>
  !item.hasUnsharedEdit && isNewAndCurrent(item) && item.isLocalGuideline !== true;

export function planPublication({ type, content }: Change<'publish'>): Plan {
  const text = { id: uuid(), type, content: removeEntryComments(normalizeContent(content)), versions: [] };
  const version = { ...buildVersion(text, [], new Date()), meta: { via: VIA_NO_FILE } };
  checkPublishedEntry(version);
  return { steps: [toVersionStep(version)] };
}

export const planResend = ({ entries }: Change<'resend'>): Plan => ({
  steps: entries.map(addResentMark).map(toVersionStep),
  isResend: true,
});
