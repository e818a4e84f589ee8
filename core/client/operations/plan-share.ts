/** Plans the changes that only send: one item, all edits, a deletion, or text without a file. */
import { v7 as uuid } from 'uuid';
import { HubError } from '../../base/errors';
import { checkPublishedEntry, normalizeContent } from '../../entry/entry';
import { getEntryKind } from '../../entry/entry-kind';
import { isRuleEntryId } from '../../entry/rule-id';
import { toSingleLine } from '../../entry/untrusted-text';
import { isSupersededBy } from '../../review/references';
import type { ProjectItem } from '../share-states/project-item';
import { isNewAndCurrent, type ProjectStates } from '../share-states/project-states';
import { VIA_NO_FILE } from '../history/provenance';
import { buildVersion } from '../outbox/build-version';
import { viewOutbox } from '../outbox/outbox-view';
import type { Change, Plan, Step } from './change';
import type { LoadedProject } from './loaded-project';
import { type ItemWithText, planOwnChange, planWholeText, toSendingStep, toVersionStep } from './share-rules';

/** A rule without a file sends its deletion. */
async function addText(item: ProjectItem): Promise<ItemWithText> {
  if (item.content !== undefined) return { ...item, content: item.content };
  return { ...item, ...(await import('../share-states/rule-versions')).toRuleText(item) };
}

/** @throws HubError `bad_data` if there is nothing to send */
async function planById(loaded: LoadedProject, id: string, change: Change<'share'>): Promise<Step> {
  const item = await loaded.findItem(id);
  if (item?.content !== undefined) return planWholeText(loaded, await addText(item), change);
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
async function planRetirements(loaded: LoadedProject, steps: readonly Step[]): Promise<Step[]> {
  const newIds = steps.flatMap(({ id, version, base }) => (version !== undefined && base === undefined ? id : []));
  const mayReplace = (await loaded.readEntries()).some(({ entry }) => isSupersededBy(entry.content, newIds));
  if (!mayReplace) return [];
  const retirements: Step[] = [];
  const { items, blockedItems } = await loaded.readEntryStates();
  for (const candidate of [...items, ...blockedItems]) {
    const { id, awaitedId = '' } = candidate;
    if (!newIds.includes(awaitedId) || steps.some((step) => step.id === id)) continue;
    const item = await addText(candidate);
    retirements.push({ ...(await planOwnChange(loaded, { item, after: item, fields: ['status'] })), awaitedId });
  }
  return retirements;
}

export async function planShare(loaded: LoadedProject, change: Change<'share'>): Promise<Plan> {
  const steps: Step[] = [];
  for (const id of change.ids) steps.push(await planById(loaded, id, change));
  return { steps: [...steps, ...(await planRetirements(loaded, steps))] };
}

export interface EditsPlan extends Plan {
  /** The items that the steps send. */
  readonly items: readonly ProjectItem[];
  /** The items of the requested kinds that were never shared, and are obsolete or only of local use. */
  readonly leftOutItems: readonly ProjectItem[];
  readonly states: ProjectStates;
}

export async function planEditShare(loaded: LoadedProject, { kinds }: Change<'share edits'>): Promise<EditsPlan> {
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
  for (const item of items)
    steps.push({ ...toSendingStep(item, buildVersion(await addText(item), new Date())), awaitedId: item.awaitedId });
  const sentIds = new Set(items.map(({ id }) => id));
  const leftOutItems = candidates.filter(
    ({ id, state }) => kinds !== undefined && state === 'local' && !sentIds.has(id),
  );
  return { steps: [...steps, ...(await planRetirements(loaded, steps))], items, leftOutItems, states };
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
