/** Plans the changes that send: one item, all edits, a deletion, or text without a file. */

import fs from 'node:fs';
import { v7 as uuid } from 'uuid';
import { HubError } from '../../base/errors';
import { checkPublishedEntry, normalizeContent } from '../../entry/entry';
import { getEntryKind } from '../../entry/entry-kind';
import { isRuleEntryId } from '../../entry/rule-id';
import { toSingleLine } from '../../entry/untrusted-text';
import { findSuccessorReference } from '../../lifecycle/references';
import { isBlankRecord } from '../../records/writing/outline';
import { VIA_NO_FILE } from '../history/provenance';
import { buildVersion } from '../outbox/build-version';
import { viewOutbox } from '../outbox/outbox-view';
import type { ProjectItem } from '../share-states/project-item';
import { isNewAndCurrent, type ProjectStates } from '../share-states/project-states';
import { toBulkStep } from './bulk-step';
import type { Change, Plan, Policy, Step } from './change';
import type { LoadedProject } from './loaded-project';
import { type ItemWithText, planOwnChange, planWholeText, requireWholeEntry, toVersionStep } from './share-rules';
import { listReplacedIds, listRetirements, type Replacement } from './superseded-entries';

/** A rule without a file sends its deletion. */
async function addText(item: ProjectItem): Promise<ItemWithText> {
  if (item.content !== undefined) return { ...item, content: item.content };
  return { ...item, ...(await import('../share-states/rule-versions')).toRuleText(item) };
}

/** @throws HubError `bad_data` if there is nothing to send */
async function planById(loaded: LoadedProject, id: string, change: Change<'share'>): Promise<Step> {
  const item = await loaded.findItem(id);
  if (item?.ownerId !== undefined) return planById(loaded, item.ownerId, change);
  // The outbox would create `.context`, and so change where the next decision goes.
  if (!fs.existsSync(loaded.paths.contextDir))
    throw new HubError('config', "This repository isn't connected to a hub.", {
      advice: 'Run "ctx init --share" first.',
    });
  if (item?.record !== undefined && item.versions.length === 0 && isBlankRecord(item.record.document))
    throw new HubError('invalid', `"${toSingleLine(item.title)}" has only empty sections. Write a sentence first.`);
  if (item?.content !== undefined)
    return requireWholeEntry(item, await planWholeText(loaded, await addText(item), change));
  if (isRuleEntryId(id)) {
    // While a rule file is invalid, a missing rule may just be unreadable.
    const [problem] = (await loaded.readRuleStates()).conflicts;
    if (item !== undefined && problem === undefined) return planWholeText(loaded, await addText(item), change);
    const advice = problem ?? 'Run "ctx rules" to list the rules.';
    throw new HubError('bad_data', `This project has no valid rule with the ID ${toSingleLine(id)}.`, { advice });
  }
  // Local files are the source of truth. Only if none has the entry is a stored copy sent again.
  const storedEntry =
    item?.versions.at(-1)?.entry ??
    (await viewOutbox(loaded.getFolder()).listRejected()).find(({ entry }) => entry.id === id)?.entry;
  if (storedEntry !== undefined) return toVersionStep(storedEntry);
  throw new HubError('bad_data', `This project has no entry with the ID ${id}. Run "ctx list" to see all IDs.`);
}

/** Plans the retirements that have waited for these new entries. */
async function planWaitingRetirements(loaded: LoadedProject, steps: readonly Step[]): Promise<Step[]> {
  const newIds = new Set(steps.flatMap(({ id, version, base }) => (version && base === undefined ? id : [])));
  const isReplaced = (content = ''): boolean => newIds.has(findSuccessorReference(content)?.id ?? '');
  if (!(await loaded.readEntries()).some(({ entry }) => isReplaced(entry.content))) return [];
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
    retirements.push({ ...(await planOwnChange(loaded, { item, after: item, fields: ['status'] })), awaitedId });
  }
  return retirements;
}

/** Plans the retirements of the shared decision records that these steps replace. Their files already say so. */
async function planRecordRetirements(loaded: LoadedProject, steps: readonly Step[]): Promise<Step[]> {
  const retirements: Step[] = [];
  for (const { id: awaitedId, version } of steps) {
    for (const id of version === undefined ? [] : listReplacedIds(version)) {
      const item = await loaded.findItem(id);
      if (item?.record === undefined || item.state !== 'edited' || steps.some((step) => step.id === item.id)) continue;
      const { planStatusShare } = await import('./plan-record-status');
      retirements.push({ ...(await planStatusShare(loaded, item, item.record)), awaitedId });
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
    const versions = (await loaded.readVersions()).get(base?.id ?? '') ?? [];
    const content = (await loaded.getHistory().readNewestText(versions)) ?? '';
    replacements.push({ id, type, content: version.content, earlierIds: listReplacedIds({ type, content }) });
  }
  return replacements;
}

/** Adds the retirements that go with these steps. A handwritten `Replaces` field then works like `--replaces`. */
async function addRetirements(loaded: LoadedProject, steps: readonly Step[], policy: Policy): Promise<Step[]> {
  const stepsById = new Map(
    [...steps, ...(await planWaitingRetirements(loaded, steps)), ...(await planRecordRetirements(loaded, steps))].map(
      (step) => [step.id, step],
    ),
  );
  const updates = await listRetirements(loaded, await listReplacements(loaded, steps));
  if (updates.length === 0) return [...stepsById.values()];
  const { steps: retirements } = await (
    await import('./plan-update')
  ).planUpdates(loaded, { updates, sentIds: new Set(stepsById.keys()) }, { ...policy, sendsEditsWithVerdict: false });
  for (const [index, retirement] of retirements.entries()) {
    const { id, edit, contents } = retirement;
    const verdict = updates[index]?.verdict;
    const ownStep = stepsById.get(id);
    const awaitedId = verdict?.kind === 'retire' ? verdict.by?.id : undefined;
    if (ownStep?.version === undefined || contents === undefined) stepsById.set(id, { ...retirement, awaitedId });
    else {
      // Its whole text was to be sent anyway, and now says that it is superseded.
      const text = { ...(await loaded.requireItem(id)), content: contents.after, legacyContent: undefined };
      stepsById.set(id, { ...ownStep, edit, contents, awaitedId, version: buildVersion(text, new Date()) });
    }
  }
  return [...stepsById.values()];
}

export async function planShare(loaded: LoadedProject, change: Change<'share'>, policy: Policy): Promise<Plan> {
  const steps: Step[] = [];
  for (const id of change.ids) {
    if (change.optionalIds?.has(id) === true && (await loaded.findItem(id))?.state === 'behind') continue;
    steps.push(await planById(loaded, id, change));
  }
  const { isDeliberate = false, shouldReplace = false, originalText } = change;
  return {
    steps: await addRetirements(loaded, steps, policy),
    shareOptions: { isDeliberate, shouldReplace, originalText },
  };
}

export interface EditsPlan extends Plan {
  /** The items that the steps send, or hold back because of their sections. */
  readonly items: readonly ProjectItem[];
  /** The items of the requested kinds that were never shared, and are obsolete or only of local use. */
  readonly leftOutItems: readonly ProjectItem[];
  readonly states: ProjectStates;
}

export async function planEditShare(
  loaded: LoadedProject,
  { kinds }: Change<'share edits'>,
  policy: Policy,
): Promise<EditsPlan> {
  const isRulesOnly = kinds?.every((kind) => kind === 'rule') === true;
  const states = await (isRulesOnly ? loaded.readRuleStates() : loaded.readStates());
  const candidates = states.items.filter((item) => kinds?.includes(getEntryKind(item)) !== false);
  const edits = candidates.filter(({ hasUnsharedEdit }) => hasUnsharedEdit);
  const additions = candidates.filter(
    (item) => kinds !== undefined && !item.hasUnsharedEdit && isNewAndCurrent(item) && item.isLocalGuideline !== true,
  );
  const newIds = new Set(additions.map(({ id }) => id));
  const retirements = candidates.filter(({ awaitedId = '', newerVersion }) => newIds.has(awaitedId) && !newerVersion);
  const items = [...edits, ...additions, ...retirements];
  const steps: Step[] = [];
  for (const item of items) steps.push(toBulkStep(item, buildVersion(await addText(item), new Date())));
  const sentIds = new Set(items.map(({ id }) => id));
  const leftOutItems = candidates.filter(
    ({ id, state }) => kinds !== undefined && state === 'local' && !sentIds.has(id),
  );
  return { steps: await addRetirements(loaded, steps, policy), items, leftOutItems, states };
}

export function planPublication({ type, content }: Change<'publish'>): Plan {
  const text = { id: uuid(), type, content: normalizeContent(content), versions: [] };
  const version = { ...buildVersion(text, new Date()), meta: { via: VIA_NO_FILE } };
  checkPublishedEntry(version);
  return { steps: [toVersionStep(version)] };
}

export const planResend = ({ entries }: Change<'resend'>): Plan => ({
  steps: entries.map(toVersionStep),
  isResend: true,
});
