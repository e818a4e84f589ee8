/**
 * Plans making an entry current in one step. The entry may be:
 *
 * - a draft, which was shared from a branch that isn't merged. It is sent again as a version that isn't a draft, which
 *   puts it into effect for readers.
 * - a proposal or an earlier decision. Its status is changed, and the entries that compete with it are retired.
 */

import { removeColorCodes } from '../../base/color-codes';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { isUnfilledCopy } from '../../documents/records/own-status';
import { type DecisionRecord, getRecordStage } from '../../documents/records/record';
import { removeFormatting } from '../../model/context-files/formatting';
import { getPersonName, getTitle, type PublishedEntry } from '../../model/entry/entry';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { ACCEPT_TOOL, type Stage } from '../../model/entry/stage';
import { formatBranch } from '../../model/entry/stage-notes';
import { getDeclaredStage } from '../../model/entry/status';
import { listStandingAgreements, type Tally } from '../../model/entry/tally';
import { toSafeName, toSingleLine } from '../../model/entry/untrusted-text';
import { setField } from '../../model/fields/edit';
import type { DeclaredStage } from '../../model/fields/status';
import { findDraftEnds, isWithdrawal } from '../../model/lifecycle/draft-ends';
import { findReplacedReferences, findSuccessorReference, isSupersededBy } from '../../model/lifecycle/references';
import { assertStatus } from '../../model/lifecycle/verdicts';
import { VIA_NO_FILE } from '../history/provenance';
import type { LocalEntry } from '../project/local-entries';
import type { ProjectItem } from '../share-states/project-item';
import { type SharedText, SharedTexts } from '../share-states/shared-texts';
import { type Change, type EntryUpdate, type Plan, type Policy, type Step, toError } from './change';
import type { LoadedProject } from './loaded-project';
import { assertNotRecord } from './mirrored-records';
import { buildVersionInEffect } from './plan-promotion';
import { planUpdates } from './plan-update';
import { toSendingStep } from './share-rules';

export interface AcceptPlan extends Plan {
  /** What the entry was. A `current` one may still have had entries to retire. */
  readonly was: Stage;
  /** The ID of the entry's own step. The other steps retire entries. */
  readonly id: string;
  readonly title: string;
  /** Says how the accepted text differs from the file's. */
  readonly note?: string | undefined;
  /** Who has agreed to the text that is accepted, and who objects. */
  readonly tally?: Tally | undefined;
  /** The line that is added to the file. */
  readonly outcome?: string | undefined;
}

/** Writes the outcome as one line. The names have no `@`, which would ask their users again. */
function formatOutcome(text: string, tally: Tally | undefined): string {
  const words = removeColorCodes(text).trim().replaceAll(/\s+/g, ' ');
  if (words === '') throw new HubError('usage', 'The outcome is empty, so nothing was accepted.');
  // Links are welcome, but HTML could hide the names, and a heading's or a fence's marker would change the file's parts.
  const sentence = words.replaceAll(/(`[^`]+`)|<(?=[!/?a-z])(?!https?:)|^[#>`~=*_+-]/gi, escapeMarker);

  const { objected = [] } = tally ?? {};
  const lists = Object.entries({
    Agreed: tally === undefined ? [] : listStandingAgreements(tally),
    Objected: objected.filter((voice) => !voice.earlier_text),
    'Objected to an earlier text': objected.filter((voice) => voice.earlier_text),
  }).flatMap(([label, voices]) =>
    voices.length === 0 ? [] : `${label}: ${voices.map(({ user }) => user).join(', ')}.`,
  );
  if (lists.length === 0) return sentence;
  return [/[\p{L}\p{N})`]$/u.test(sentence) ? `${sentence}.` : sentence, ...lists].join(' ');
}

const escapeMarker = (match: string, code?: string): string => code ?? `\\${match}`;

/** Only a decision says that it is accepted. For other types, the empty status removes the field. */
const getAcceptedStatus = ({ type }: ProjectItem): string => (type === 'decision' ? 'Accepted' : '');

/** An unchanged ADR's content is the one that was shared, in which an earlier release may have missed its status. */
function getFileStage({ type, record }: ProjectItem, content: string): DeclaredStage {
  const stage = getDeclaredStage({ type, content });
  return stage === 'current' && record !== undefined ? getRecordStage(record) : stage;
}

/**
 * Finds the "rivals" that accepting an entry has to retire: the current entries that it replaces, and those that have
 * replaced it or its predecessors, over any number of steps.
 */
async function findRivals(loaded: LoadedProject, { id, content = '' }: ProjectItem): Promise<readonly LocalEntry[]> {
  const entries = await loaded.readEntries();
  const index = await loaded.readVersions();
  const entriesById = await loaded.indexEntries();

  // A reference may name any version of an entry, while the files have only one ID for it.
  const toFileId = (versionId: string): string =>
    index.get(versionId)?.find((version) => entriesById.has(version.id))?.id ?? versionId;
  const listReplaced = (text: string): string[] =>
    findReplacedReferences(text)
      .filter(({ origin = loaded.project }) => origin === loaded.project)
      .map((reference) => toFileId(reference.id));
  // A successor is named in its predecessor's text, or claims in its own text to replace the predecessor.
  const listSuccessors = (predecessorId: string): string[] => {
    const predecessorText = entriesById.get(predecessorId)?.entry.content ?? '';
    const { origin, id: successorId } = findSuccessorReference(predecessorText) ?? {};
    const claimants = entries.filter(({ entry }) => listReplaced(entry.content).includes(predecessorId));
    const claimantIds = claimants.map((claimant) => claimant.id);
    if (origin !== undefined || successorId === undefined) return claimantIds;
    return [toFileId(successorId), ...claimantIds];
  };

  const isCurrent = getDeclaredStage({ type: 'decision', content }) === 'current';
  const relatedIds = new Set([id, ...listReplaced(content)]);
  // The loop also visits the IDs that it adds. If the entry is already current, its predecessors' other successors are
  // left alone, because two entries may have split a predecessor on purpose.
  for (const relatedId of relatedIds) {
    if (isCurrent && listReplaced(content).includes(relatedId)) continue;
    for (const successor of listSuccessors(relatedId)) relatedIds.add(successor);
  }
  return entries.filter(
    (entry) => entry.id !== id && relatedIds.has(entry.id) && getDeclaredStage(entry.entry) === 'current',
  );
}

async function findReplacedRecords(loaded: LoadedProject, { content = '' }: ProjectItem): Promise<ProjectItem[]> {
  const references = findReplacedReferences(content).filter(({ origin }) => origin === undefined);
  const items = await Promise.all(references.map(({ id }) => loaded.findItem(id)));
  return items
    .filter((item) => item !== undefined)
    .filter((item) => item.record !== undefined && getDeclaredStage({ content: item.content ?? '' }) === 'current');
}

/**
 * Finds the draft to accept, among those since the version in effect. If several branches have drafts, it takes the
 * latest one of the branch that has the file's text.
 */
async function findDraft(
  loaded: LoadedProject,
  { versions, content = '' }: ProjectItem,
): Promise<SharedText | undefined> {
  const texts = await SharedTexts.load(loaded.getFolder(), versions);
  const lastDrafts = versions
    .slice(texts.dropLastDrafts(versions).length)
    .map((version) => texts.get(version))
    .filter((text) => text !== undefined);
  const hasFileText = (draft: SharedText): boolean => removeFormatting(draft.content) === removeFormatting(content);

  // Readers no longer see a draft that has ended, for example by being withdrawn. It can still be accepted if the entry
  // has nothing but such drafts, or if the file has its text.
  const endedDrafts = findDraftEnds(lastDrafts, Date.now());
  const hasOnlyEndedDrafts = endedDrafts.size === versions.length;
  const isAcceptable = (draft: SharedText): boolean =>
    !endedDrafts.has(draft) || hasOnlyEndedDrafts || hasFileText(draft);
  const candidates = lastDrafts.filter((draft) => !isWithdrawal(draft) && isAcceptable(draft));

  const closestDraft = candidates.findLast(hasFileText) ?? candidates.at(-1);
  const branch = closestDraft?.meta?.draft;
  return candidates.findLast(({ meta }) => meta?.draft === branch);
}

/**
 * Plans putting an item's draft into effect, if it has one. It sends the draft's text, and no unshared edit from the
 * file.
 * @param select returns the text to send, or undefined to leave the draft as it is
 */
async function planTakingEffect(
  loaded: LoadedProject,
  item: ProjectItem,
  draft: SharedText | undefined,
  select: (draft: PublishedEntry) => string | undefined,
): Promise<Step | undefined> {
  const { type, versions, state } = item;
  const content = draft && select(draft);
  if (draft === undefined || content === undefined) return undefined;
  const text = { id: draft.id, type, content, versions };
  if (await loaded.isWithheld(text)) throw new HubError('invalid', 'This text was retracted.');
  const isInFile = item.location !== undefined && item.newerVersion === undefined && state !== 'deleted';
  const version = {
    ...buildVersionInEffect(text, await loaded.readSalts()),
    meta: { tool: ACCEPT_TOOL, ...(!isInFile && { via: VIA_NO_FILE }) },
  };
  return { ...toSendingStep(item, version), location: isInFile ? item.location : undefined, takesEffectNow: true };
}

/**
 * Plans accepting a draft. If the entries that it replaces were retired in drafts too, those take effect along with it.
 */
async function planDraft(loaded: LoadedProject, item: ProjectItem, draft: SharedText): Promise<readonly Step[]> {
  const step = await planTakingEffect(loaded, item, draft, () => {
    const status = getDeclaredStage(draft);
    if (status === 'obsolete') return undefined;
    return status === 'proposed' ? setField(draft.content, 'status', getAcceptedStatus(item)) : draft.content;
  });
  if (step?.version === undefined) return [];
  assertStatus(loaded.getArgument(item), step.version.content, 'current');

  const ids = [item.id, ...item.versions.map(({ id }) => id)];
  const steps = [step];
  for (const { origin, id } of findReplacedReferences(step.version.content)) {
    if (origin !== undefined) continue;
    const predecessor = await loaded.findItem(id);
    if (predecessor === undefined) continue;

    const predecessorDraft = await findDraft(loaded, predecessor);
    const retirement = await planTakingEffect(loaded, predecessor, predecessorDraft, ({ content }) =>
      isSupersededBy(content, ids) ? content : undefined,
    );
    if (retirement !== undefined) steps.push({ ...retirement, awaitedId: item.id });
  }
  return steps;
}

/** Returns a note if the accepted draft's text isn't the one in the user's file, so that nobody accepts it unawares. */
function describeDraft(item: ProjectItem, draft: SharedText): string | undefined {
  if (removeFormatting(draft.content) === removeFormatting(item.content ?? '')) return undefined;
  const author = toSafeName(getPersonName(draft.client ?? ''));
  const branch = formatBranch(draft.meta?.draft ?? '');
  const source = `Your files don't have the accepted text, which ${author} shared from ${branch}.`;
  return getDeclaredStage(draft) === 'proposed'
    ? `${source} The file there still says that it is proposed, so accept it again after the merge.`
    : source;
}

const createBehindError = (title: string): HubError =>
  new HubError(
    'id_conflict',
    `"${toSingleLine(title)}" has a newer version than this checkout, so nothing was changed.`,
    { advice: 'Pull or merge it first.' },
  );

async function planRecordSteps(
  loaded: LoadedProject,
  item: ProjectItem,
  record: DecisionRecord,
  status: DeclaredStage,
  outcome: string | undefined,
  policy: Policy,
): Promise<Step[]> {
  const { listReplacedEntryIds, planRecordAcceptance } = await import('./plan-record-status');
  const verdict = { kind: 'retire', by: { id: item.id } } as const;
  const updates = (await listReplacedEntryIds(loaded, record)).map((id) => ({ id, verdict }));
  const { steps: retirements } = await planUpdates(
    loaded,
    { updates },
    { ...policy, appliesVerdictToSharedText: false },
  );
  const steps = [
    ...(await planRecordAcceptance(loaded, item, record, status, outcome)),
    ...retirements.map((step) => ({ ...step, awaitedId: item.id })),
  ];
  assertNoRefusal(steps);
  return steps;
}

function assertNoRefusal(steps: readonly Step[]): void {
  const { refusal, title = '' } = steps.find((step) => step.refusal !== undefined) ?? {};
  if (refusal !== undefined) throw refusal.code === 'id_conflict' ? createBehindError(title) : toError(refusal);
}

/** Whether a newer version is in effect for readers, so that the user has to pull it before changing the status. */
function mustPullFirst(item: ProjectItem): boolean {
  const { content, state, newerVersion } = item;
  const isBehind =
    newerVersion !== undefined && newerVersion.draft === undefined && !item.hasUnsharedEdit && state !== 'unmerged';
  // If the newer version only marks this text as accepted, the file may be updated. That acceptance was made outside
  // the proposal's branch, so no commit has it, and no pull could bring it.
  const lacksOnlyAcceptance =
    newerVersion?.merged !== true &&
    newerVersion?.content === setField(content ?? '', 'status', getAcceptedStatus(item));
  return isBehind && !lacksOnlyAcceptance;
}

/** Plans accepting an entry in `.context`, and retiring its rivals. */
async function planEntrySteps(
  loaded: LoadedProject,
  item: ProjectItem,
  status: Stage,
  outcome: string | undefined,
  policy: Policy,
): Promise<Step[]> {
  const { id } = item;
  const isSettled = status === 'current' && !isUnfilledCopy(item.content ?? '');
  const fields = isSettled ? {} : { status: getAcceptedStatus(item) };
  const acceptance: EntryUpdate[] = isSettled && outcome === undefined ? [] : [{ id, fields, outcome }];
  const rivals = [...(await findRivals(loaded, item)), ...(await findReplacedRecords(loaded, item))];
  const retirements = rivals.map((rival): EntryUpdate => ({
    id: rival.id,
    verdict: { kind: 'retire', by: { id } },
  }));
  const { steps } = await planUpdates(
    loaded,
    { updates: [...acceptance, ...retirements] },
    { ...policy, appliesVerdictToSharedText: false },
  );
  assertNoRefusal(steps);

  const acceptStep = steps.find((step) => step.id === id);
  if (acceptStep?.contents !== undefined) assertStatus(loaded.getArgument(item), acceptStep.contents.after, 'current');

  // The retirements are sent only along with the accepted entry, unless readers already see that entry as current.
  const hasNothingToSend = acceptStep?.version === undefined && acceptStep?.held === undefined;
  const isCurrentForReaders = item.versions.length > 0 && hasNothingToSend;
  const awaitedId = isCurrentForReaders ? undefined : id;
  return steps.map((step) => (step.id === id ? step : { ...step, awaitedId }));
}

/** An unreachable hub or an unusable cache stops only an outcome, whose names would be wrong for good. */
async function loadTally(loaded: LoadedProject, item: ProjectItem, isNeeded: boolean): Promise<Tally | undefined> {
  const { id } = item.versions.findLast(({ sequence = 0 }) => sequence > 0) ?? {};
  if (id === undefined) return undefined;
  if (isNeeded && !(await loaded.receive(REQUEST_TIMEOUT_MS)).isCurrent)
    throw new HubError('unreachable', "Couldn't ask the hub who has agreed, so nothing was accepted.", {
      advice: 'Try again when it is reachable, or accept without an outcome and add that later.',
    });
  const tally = loaded.getCatalog().countVoices({ origin: loaded.project, id }, item.content);
  return isNeeded ? tally : tally.catch(onHubError(() => undefined));
}

/** Puts a draft into effect with the text that a step has edited, instead of with the text that was shared. */
function takeEffectNow(step: Step): Step {
  const { version } = step;
  if (version === undefined) return step;
  return { ...step, version: { ...version, meta: { ...version.meta, tool: ACCEPT_TOOL } }, takesEffectNow: true };
}

/** @throws HubError if the entry can't be made current from this checkout. Nothing is written then. */
export async function planAcceptance(
  loaded: LoadedProject,
  change: Change<'accept'>,
  policy: Policy,
): Promise<AcceptPlan> {
  const item = await loaded.requireItem(change.id);
  const { id, type, title, content, state } = item;
  const name = `"${toSingleLine(title)}"`;
  if (isRuleEntryId(id) && (await findDraft(loaded, item)) === undefined)
    throw new HubError('usage', 'A rule applies for as long as its file exists, so there is nothing to accept.');
  if (type === 'task')
    throw new HubError('usage', `${name} is a task.`, {
      advice: `To reopen it: ctx task reopen ${loaded.getArgument(item)}`,
    });
  if (item.record === undefined) await assertNotRecord(loaded, item, 'change status');

  // Accept a shared draft, unless the file itself says that the entry is proposed or obsolete.
  const isMirrored = await loaded.isMirrored();
  const status = content === undefined ? undefined : getFileStage(item, content);
  const draft = status === 'proposed' || status === 'obsolete' ? undefined : await findDraft(loaded, item);
  const draftSteps = draft === undefined ? [] : await planDraft(loaded, item, draft);
  const acceptedText = draftSteps[0]?.version?.content;
  const tally = await loadTally(loaded, item, change.outcome !== undefined);
  const outcome = change.outcome === undefined ? undefined : formatOutcome(change.outcome, tally);
  if (isMirrored && acceptedText !== undefined && outcome === undefined) {
    const advice = `${loaded.project} is mirrored, so a draft becomes current only when it is merged. To warn readers now, flag the entry that it replaces.`;
    throw new HubError('usage', `${name} has a draft, which can't be accepted here.`, { advice });
  }
  const note = draft && describeDraft(item, draft);
  if (acceptedText !== undefined && outcome === undefined)
    return { steps: draftSteps, was: 'draft', id, title: getTitle(acceptedText), note, tally };
  if (acceptedText !== undefined && note !== undefined)
    throw new HubError('bad_data', `Your files don't have the draft of ${name}, so they can't take its outcome.`, {
      advice: 'Check out the branch that has it, and share your edits.',
    });

  // Otherwise, change the status in the entry's file, which has to exist and be up to date.
  if (status === undefined) {
    const advice = state === 'deleted' ? 'Restore it with Git first.' : 'Pull, or check out the branch that has it.';
    throw new HubError('bad_data', `${name} isn't in this folder's files.`, { advice });
  }
  if (mustPullFirst(item) && !isMirrored) throw createBehindError(title);

  const steps =
    item.record === undefined
      ? await planEntrySteps(loaded, item, status, outcome, policy)
      : await planRecordSteps(loaded, item, item.record, status, outcome, policy);
  if (acceptedText === undefined || isMirrored) return { steps, was: status, id, title, tally, outcome };
  const ownSteps = steps.filter((step) => step.id === id).map(takeEffectNow);
  return { steps: [...ownSteps, ...draftSteps.slice(1)], was: 'draft', id, title, tally, outcome };
}
