/**
 * Plans the changes to parts of entries: a task's state, a correction, a verdict, or a field that ctx maintains.
 *
 * A "verdict" confirms that an entry still applies, or retires it. Start at `planUpdates`, which plans each update by
 * where its item is: in an entry file, in an ADR, or only on the hub.
 */

import { HubError, onHubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import type { DecisionRecord } from '../../documents/records/record';
import { formatLocalDay } from '../../model/context-files/entry-input';
import type { MetadataFields } from '../../model/context-files/metadata-fields';
import { updateEntry } from '../../model/context-files/update-entry';
import { isWrittenBy } from '../../model/entry/read-mark';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { getDeclaredStage } from '../../model/entry/status';
import { formatAuthor, toSingleLine } from '../../model/entry/untrusted-text';
import { getStaleNote, getField } from '../../model/fields/parse';
import { findRejection } from '../../model/fields/status-doubt';
import { assertStatus, buildConfirmedFields, buildRetiredFields } from '../../model/lifecycle/verdicts';
import { getTextForms } from '../../stored-forms/shares/legacy-text';
import { getLocalId } from '../project/local-entries';
import type { ProjectItem } from '../share-states/project-item';
import { isNewAndCurrent } from '../share-states/project-states';
import { SharedTexts } from '../share-states/shared-texts';
import { requireConnection } from '../state/connection-file';
import type { Change, EntryUpdate, Plan, Policy, Step, Verdict } from './change';
import type { LoadedProject } from './loaded-project';
import { assertNotRecord, findRecord } from './mirrored-records';
import { deferRetirement, type ItemWithText, planPartialChange, toStep } from './share-rules';
import { findPreviousStatus, hasLostReplacement, listRetirements, selectSuperseded } from './superseded-entries';

const getToday = (): string => formatLocalDay(new Date());

async function isFlagged(loaded: LoadedProject, { versions }: ProjectItem): Promise<boolean> {
  const { id } = versions.findLast(({ sequence = 0 }) => sequence > 0) ?? {};
  if (id === undefined) return false;
  const history = await loaded
    .getCatalog()
    .history({ origin: loaded.project, id })
    .catch(onHubError(() => undefined));
  return history?.entry.flag !== undefined;
}

/**
 * Returns the fields that confirm or retire an entry. Confirming makes an entry current again if it was retired, or if
 * its replacement is gone or obsolete. An entry that is obsolete for any other reason can't be confirmed.
 */
async function buildVerdictFields(
  loaded: LoadedProject,
  { id, type, title, content, versions }: ItemWithText,
  { verdict, state, correction }: EntryUpdate,
): Promise<MetadataFields> {
  if (verdict === undefined) return {};
  if (verdict.kind === 'retire')
    return buildRetiredFields(content, getToday(), verdict.reason, verdict.by && (await loaded.addTitle(verdict.by)));

  const fields = buildConfirmedFields(getToday());
  const isEdit = state !== undefined || correction !== undefined;
  if (isEdit || getDeclaredStage({ type, content }) !== 'obsolete') return fields;
  const status = getField(content, 'status') ?? '';
  // No user has accepted it, so undoing its rejection leaves a proposal.
  if (status.startsWith('Rejected on ')) return { ...fields, status: 'Proposed' };
  if (status.startsWith('Retired on ') || hasLostReplacement(await loaded.readEntries(), content))
    return { ...fields, status: await findPreviousStatus(loaded.getFolder(), type, versions) };
  throw createObsoleteError(loaded.getArgument({ id, versions }), title);
}

const createObsoleteError = (name: string, title: string): HubError =>
  new HubError('bad_data', `"${toSingleLine(title)}" is retired or replaced.`, {
    advice: shellCommand`To make it current again, and retire what replaced it: ctx accept ${name}`,
  });

/** Returns the ID of the unshared entry that a retirement would have to wait for. */
async function findAwaitedId(loaded: LoadedProject, verdict: Verdict | undefined): Promise<string | undefined> {
  if (verdict?.kind !== 'retire' || verdict.by === undefined || verdict.by.origin !== undefined) return undefined;
  const replacement = await loaded.findItem(verdict.by.id);
  // A replacement that is about to be added doesn't exist yet.
  return replacement === undefined || isNewAndCurrent(replacement) ? verdict.by.id : undefined;
}

interface UpdateOptions extends Omit<Change<'update'>, 'kind'> {
  /** The entries that the same plan sends. A retirement in favor of one of them needn't wait. */
  readonly sentIds?: ReadonlySet<string>;
}

/** Plans an update to an entry in a file: the edit, the version that shares it, and whether it clears a flag. */
async function planInFile(
  loaded: LoadedProject,
  item: ItemWithText,
  update: EntryUpdate,
  { isLocal = false, sentIds }: UpdateOptions,
  policy: Policy,
): Promise<Step> {
  const { verdict, state, correction, outcome } = update;
  if (state !== undefined && item.type !== 'task') throw new HubError('bad_data', 'Only tasks have a state.');
  const fields = { ...update.fields, ...(await buildVerdictFields(loaded, item, update)) };
  const edit = { kind: 'update', fields, state, correction, outcome } as const;

  const original = (await loaded.indexEntries()).get(item.id);
  if (original === undefined) throw new Error('expected an entry in a file');
  const { entry, source } = updateEntry(original, edit);
  if (verdict?.kind === 'retire') assertStatus(loaded.getArgument(item), entry.content, 'obsolete');
  else if (verdict !== undefined && fields.status !== undefined)
    assertStatus(loaded.getArgument(item), entry.content, 'current', 'proposed');
  const after = { id: getLocalId(entry, loaded.project), ...getTextForms(entry) };
  const isChanged = source.text !== original.source.text;

  const planSharing = async (): Promise<Step> => {
    const isTaskStateOnly = verdict === undefined && correction === undefined && update.fields === undefined;
    const sharesState = policy.sharesTaskState || update.sharesState === true;
    if (!isChanged || isLocal || (isTaskStateOnly && !sharesState)) return toStep(item);
    const awaitedId = item.versions.length === 0 ? undefined : await findAwaitedId(loaded, verdict);
    if (awaitedId !== undefined && sentIds?.has(awaitedId) !== true && item.state !== 'retracted')
      return deferRetirement(item, awaitedId);

    const names = Object.keys(fields) as (keyof MetadataFields)[];
    if (state !== undefined) names.push('status');
    return planPartialChange(loaded, {
      item,
      after,
      fields: names,
      values: policy.appliesVerdictToSharedText && verdict !== undefined ? fields : undefined,
    });
  };
  const step = await planSharing();

  // A version with a later date of confirmation clears a flag, but confirming twice in one day doesn't change the date.
  const hasLaterDate = (fields.confirmed ?? '') > (getField(item.content, 'confirmed') ?? '');
  const isClearedByVersion = step.version !== undefined && (verdict?.kind === 'retire' || hasLaterDate);
  let clearsFlag: Step['clearsFlag'];
  if (isClearedByVersion) clearsFlag = 'version';
  else if (verdict?.kind === 'confirm') clearsFlag = 'request';

  return {
    ...step,
    ...(verdict?.kind === 'retire' && findRejection(entry.content) !== undefined && { isRejection: true }),
    title: entry.title,
    edit,
    contents: { before: item.content, after: after.content },
    clearsFlag: verdict !== undefined && (await isFlagged(loaded, item)) ? clearsFlag : undefined,
  };
}

/**
 * Throws unless the user may retire an entry that isn't in the files. A teammate's entry may just be on a branch that
 * this clone hasn't fetched.
 */
async function assertMayRetire(loaded: LoadedProject, { state, versions }: ProjectItem): Promise<void> {
  if (state === 'unmerged' || state === 'deleted') return;
  const newestVersions = versions.slice(-1);
  const texts = await SharedTexts.load(loaded.getFolder(), newestVersions);
  const [client] = newestVersions.map((version) => texts.get(version)?.client);
  if (client !== undefined && isWrittenBy({ client }, await requireConnection(loaded.paths, loaded.options.env)))
    return;
  const advice = 'Pull or check out the branch that has it, or use "ctx flag" to report it as outdated.';
  const problem = `This entry isn't in your files, and ${formatAuthor(client ?? 'another user')} shared it.`;
  throw new HubError('usage', problem, { advice });
}

/** Confirms or retires a rule, or an entry that only the hub has. */
async function planWithoutFile(loaded: LoadedProject, item: ProjectItem, verdict: Verdict | undefined): Promise<Step> {
  const { id, state, location, newerVersion } = item;
  const { isCurrentOnHub, planKeeping, planRetirement } = await import('./plan-unfiled');
  const isRule = isRuleEntryId(id);
  const hasFlag = verdict !== undefined && (await isFlagged(loaded, item));

  if (verdict?.kind === 'confirm') {
    if (location === undefined && !(await isCurrentOnHub(loaded, item)))
      throw new HubError(
        'bad_data',
        `This ${isRule ? 'rule' : item.type} is retired. If it still applies, add it again.`,
      );
    const step = state === 'unmerged' && newerVersion === undefined ? await planKeeping(loaded, item) : toStep(item);
    return { ...step, location: undefined, clearsFlag: hasFlag ? 'request' : undefined };
  }

  if (isRule) {
    const advice = `Run "ctx edit ${id}" to change it, or "ctx delete ${id}" to retire it.`;
    throw new HubError('usage', 'A rule applies for as long as its file exists.', { advice });
  }
  if (verdict === undefined) {
    const advice = 'If it is on another branch, merge that first.';
    throw new HubError('usage', "This project shared the entry, but it isn't in this folder's files.", { advice });
  }

  if (!(await isCurrentOnHub(loaded, item))) return toStep(item);
  await assertMayRetire(loaded, item);
  // No file could keep the retirement until the replacement is shared.
  const awaitedId = await findAwaitedId(loaded, verdict);
  if (awaitedId !== undefined)
    throw new HubError('bad_data', "Its replacement isn't shared, so readers would be left with neither entry.", {
      advice: shellCommand`Share that first: ctx share --id ${awaitedId}`,
    });
  const { status = '' } = buildRetiredFields(item.content ?? '', getToday(), verdict.reason, verdict.by);
  return { ...(await planRetirement(loaded, item, status)), clearsFlag: hasFlag ? 'version' : undefined };
}

/** Plans an update to a decision record. It has none of ctx's fields, so it can only be confirmed or retired. */
async function planInRecord(
  loaded: LoadedProject,
  item: ProjectItem,
  record: DecisionRecord,
  update: EntryUpdate,
): Promise<Step> {
  const { verdict, state, correction, fields } = update;
  const isEdit = state !== undefined || correction !== undefined || fields !== undefined;
  if (isEdit) await assertNotRecord(loaded, item, 'edit');
  if (verdict?.kind === 'retire') {
    const { planRecordRetirement } = await import('./plan-record-status');
    return planRecordRetirement(loaded, item, record, verdict);
  }

  if (getDeclaredStage({ content: item.content ?? '' }) === 'obsolete')
    throw createObsoleteError(loaded.getArgument(item), item.title);
  const step = await planWithoutFile(loaded, item, verdict);
  const held = `An ADR has no date of confirmation, so ${toSingleLine(record.path, 300)} is unchanged.`;
  return step.clearsFlag === undefined ? { ...step, held } : step;
}

export async function planUpdates(loaded: LoadedProject, options: UpdateOptions, policy: Policy): Promise<Plan> {
  const stepsById = new Map<string, Step>();
  const updates = [...options.updates];
  // The loop also visits the retirements that it appends.
  for (const update of updates) {
    const item = await loaded.requireItem(update.id);
    const { id, content } = item;
    const replacement = update.verdict?.kind === 'retire' ? update.verdict.by : undefined;
    if (replacement?.origin === undefined && replacement?.id === id)
      throw new HubError('bad_data', 'An entry cannot replace itself.');
    if (item.record !== undefined) {
      stepsById.set(id, await planInRecord(loaded, item, item.record, update));
      continue;
    }

    // A change to the imported copy of a mirrored record would never reach readers, so its file is left alone.
    const isRecord = update.verdict?.kind === 'confirm' && (await findRecord(loaded, item)) !== undefined;
    const step =
      content === undefined || isRuleEntryId(id) || isRecord
        ? await planWithoutFile(loaded, item, policy.decidesWithoutFile ? update.verdict : undefined)
        : await planInFile(loaded, { ...item, content }, update, options, policy);
    stepsById.set(id, step);
    if (update.fields?.replaces !== undefined)
      updates.push(...(await listRetirements(loaded, [{ id, type: item.type, content: step.contents?.after ?? '' }])));
  }
  return { steps: [...stepsById.values()] };
}

/** Plans the updates that a user or an agent has asked for. */
export async function planRequestedUpdates(
  loaded: LoadedProject,
  change: Change<'update'>,
  policy: Policy,
): Promise<Plan> {
  for (const { id, verdict, correction } of change.updates) {
    if (verdict?.kind !== 'retire' && correction === undefined) continue;
    const item = await loaded.requireItem(id);
    if (item.record === undefined)
      await assertNotRecord(loaded, item, verdict?.kind === 'retire' ? 'change status' : 'edit');
  }
  return planUpdates(loaded, change, policy);
}

export async function planRestore(loaded: LoadedProject, change: Change<'restore'>, policy: Policy): Promise<Plan> {
  const updates: EntryUpdate[] = [];
  for (const { id, entry } of selectSuperseded(await loaded.readEntries(), change.replacementIds)) {
    const versions = (await loaded.readVersions()).get(id) ?? [];
    updates.push({ id, fields: { status: await findPreviousStatus(loaded.getFolder(), entry.type, versions) } });
  }
  return planUpdates(loaded, { ...change, updates }, policy);
}

export async function planWarnings(loaded: LoadedProject, policy: Policy): Promise<Plan> {
  const { reviewProject } = await import('../review/review');
  const findings = await reviewProject(loaded.getCatalog(), new Date());
  const entries = await loaded.indexEntries();

  const updates: EntryUpdate[] = [];
  for (const { entry, warning } of findings) {
    if (warning === undefined || getStaleNote(entry.content) !== undefined) continue;
    const isSharedFromFile = entry.shared_as !== undefined && entries.has(entry.id);
    if (isSharedFromFile) updates.push({ id: entry.id, fields: { 'not confirmed': warning } });
  }
  return planUpdates(loaded, { updates, isLocal: true }, policy);
}
