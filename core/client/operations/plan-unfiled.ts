/**
 * Plans the changes that don't send a file's text: deleting an item, and retiring or keeping one that no file has. They
 * repeat the newest shared text, so an edit that was never shared stays private.
 */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import { readCommittedFile } from '../../machine/git/committed-files';
import { toLf } from '../../model/context-files/fields';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { WITHDRAW_TOOL } from '../../model/entry/stage';
import { getDeclaredStage, isSuperseded } from '../../model/entry/status';
import { setStatusField } from '../../model/fields/edit';
import { assertStatus, REMOVED_STATUS } from '../../model/lifecycle/verdicts';
import { formatDeletedRuleEntry } from '../../rules/formats/rule-entry';
import { VIA_NO_FILE } from '../history/provenance';
import { buildVersion } from '../outbox/build-version';
import { isQueuedFromElsewhere, type ItemLocation, type ProjectItem } from '../share-states/project-item';
import { SharedTexts } from '../share-states/shared-texts';
import { isFromOwnFile } from '../share-states/version-base';
import type { Change, Plan, Step } from './change';
import { assertUnambiguous } from './edit-files';
import type { LoadedProject } from './loaded-project';
import { assertNotRecord, findRecord } from './mirrored-records';
import { toSendingStep, toStep } from './share-rules';

/** What the user needs to know before a deletion. */
export interface DeletionPlan extends Plan {
  /** Has no location if the text is already gone from the files, so that only retiring it is left. */
  readonly item: ProjectItem;
  /** The mirrored record that the item is only a copy of. Deleting the copy changes nothing for readers. */
  readonly original: string | undefined;
  /** Whether the last commit or the index has this text, so that it can be restored. */
  readonly isInGit: boolean;
  /** Whether it is in the outbox and was never sent. Deleting it then also drops it from there. */
  readonly isQueued: boolean;
  /** The IDs by which the entries that it replaced may refer to it. */
  readonly replacementIds: readonly string[];
  /** Whether the hub has the text. Only a retraction erases it there. */
  readonly isShared: boolean;
  /** Whether readers still see it as current. */
  readonly canRetire: boolean;
  /** Whether readers have only drafts of it. Retiring it then needs no merge. */
  readonly isDraft: boolean;
}

async function hasCommittedText({ file, text }: ItemLocation): Promise<boolean> {
  // An empty revision means the index.
  for (const revision of ['HEAD', '']) {
    const storedText = await readCommittedFile(path.dirname(file), revision, path.basename(file)).catch(
      () => undefined,
    );
    if (storedText !== undefined && toLf(storedText).includes(toLf(text).trim())) return true;
  }
  return false;
}

const dropLastDrafts = async (loaded: LoadedProject, { versions }: ProjectItem): Promise<ProjectItem['versions']> =>
  (await SharedTexts.load(loaded.getFolder(), versions)).dropLastDrafts(versions);

/**
 * Returns the versions up to the one that readers are shown. That is the version in effect, or the newest draft if
 * there is none or it was retracted.
 */
async function listThroughShown(loaded: LoadedProject, item: ProjectItem): Promise<ProjectItem['versions']> {
  const versionsBeforeDrafts = await dropLastDrafts(loaded, item);
  return versionsBeforeDrafts.length === 0 || versionsBeforeDrafts.at(-1)?.redacted === true
    ? item.versions
    : versionsBeforeDrafts;
}

export async function isCurrentOnHub(loaded: LoadedProject, item: ProjectItem): Promise<boolean> {
  const { id, versions } = item;
  const newest = versions.at(-1);
  if (newest === undefined || newest.redacted === true) return false;
  if (isRuleEntryId(id)) return newest.sha256 !== sha256Hex(formatDeletedRuleEntry(id));
  const content = await loaded.getHistory().readNewestText(await listThroughShown(loaded, item));
  return content === undefined || getDeclaredStage({ type: newest.type, content }) !== 'obsolete';
}

export async function planDeletion(loaded: LoadedProject, { id }: Change<'delete'>): Promise<DeletionPlan> {
  const item = (await loaded.findContextItem(id)) ?? (await loaded.requireItem(id));
  const isInContext = item.location !== undefined && item.record === undefined;
  if (!isInContext) await assertNotRecord(loaded, await loaded.requireItem(id), 'delete');
  const original = await findRecord(loaded, item);
  await assertUnambiguous(loaded, item.id);

  const { location, content = '', versions } = item;
  const isQueued = versions.length > 0 && versions.every(({ sequence }) => sequence === undefined);
  const canRetire = original === undefined && !isQueued && (await isCurrentOnHub(loaded, item));
  const step: Step = {
    ...toStep(item),
    edit: location && { kind: 'delete' },
    unqueueReason: original !== undefined || isQueuedFromElsewhere(item) ? undefined : 'deleted',
  };
  return {
    steps: [step],
    item,
    original,
    // If it was replaced in turn, the entries before it stay obsolete.
    replacementIds:
      original !== undefined || isSuperseded(content) ? [] : [item.id, ...versions.map((version) => version.id)],
    isQueued,
    isInGit: location !== undefined && (await hasCommittedText(location)),
    isShared: original === undefined && !isQueued && versions.some(({ redacted }) => redacted !== true),
    canRetire,
    isDraft: canRetire && (await dropLastDrafts(loaded, item)).length === 0,
  };
}

/** @throws HubError `id_conflict` if this machine lacks the newest version */
async function requireNewestText(loaded: LoadedProject, item: ProjectItem): Promise<string> {
  const content = await loaded.getHistory().readNewestText(item.versions);
  if (content !== undefined) return content;
  const advice = 'Run "ctx sync", then try again.';
  throw new HubError(
    'id_conflict',
    `This machine doesn't have the newest version of entry ${loaded.getArgument(item)}.`,
    { advice },
  );
}

/**
 * Plans sending a shared text again as a new version.
 * @param hasFile false marks the version as having no file, so that no clone waits for it to be merged, or mistakes a
 * pull for a restore
 */
async function planSharedText(
  loaded: LoadedProject,
  item: ProjectItem,
  content: string,
  { hasFile }: { readonly hasFile: boolean },
): Promise<Step> {
  const { id, versions } = item;
  const text = { id: isRuleEntryId(id) ? id : (versions.at(-1)?.id ?? id), type: item.type, content, versions };
  if (await loaded.isWithheld(text)) throw new HubError('invalid', 'This text was retracted.');

  const repeatedText = buildVersion(text, await loaded.readSalts(), new Date(), { restates: true });
  const version = hasFile ? repeatedText : { ...repeatedText, meta: { via: VIA_NO_FILE } };
  return { ...toSendingStep(item, version), location: undefined };
}

/** Plans telling readers that an item no longer applies. Does nothing if they don't see it as current. */
export async function planRetirement(loaded: LoadedProject, item: ProjectItem, status: string): Promise<Step> {
  if (!(await isCurrentOnHub(loaded, item))) return toStep(item);
  const { id, location, state, versions } = item;
  const shownVersions = await listThroughShown(loaded, item);
  // A rule's deletion has no text, so it can't undo a correction from another branch.
  const content = isRuleEntryId(id)
    ? formatDeletedRuleEntry(id)
    : setStatusField(await requireNewestText(loaded, { ...item, versions: shownVersions }), status);
  assertStatus(loaded.getArgument(item), content, 'obsolete');

  // Only a file can have a draft.
  const hasDraft = shownVersions.length < versions.length;
  const hasFile = location !== undefined || versions.some(isFromOwnFile) || state === 'deleted' || hasDraft;
  return planSharedText(loaded, item, content, { hasFile });
}

/**
 * Plans keeping an item that was never merged. The text stays the same, so it still matches if it is merged after all.
 */
export const planKeeping = async (loaded: LoadedProject, item: ProjectItem): Promise<Step> =>
  planSharedText(loaded, item, await requireNewestText(loaded, item), { hasFile: false });

export async function planDeletionShare(loaded: LoadedProject, { id }: Change<'share deletion'>): Promise<Plan> {
  const item = await loaded.findItem(id);
  if (item === undefined) return { steps: [] };
  const step = await planRetirement(loaded, item, REMOVED_STATUS);
  const { version } = step;
  // If the entry has only drafts, withdraw it instead, because the draft's own branch still has it and may yet be
  // merged. A mirror notices that by itself.
  const mayBeMerged =
    item.state !== 'deleted' && (await dropLastDrafts(loaded, item)).length === 0 && !(await loaded.isMirrored());
  if (version === undefined || !mayBeMerged) return { steps: [step] };
  return { steps: [{ ...step, version: { ...version, meta: { ...version.meta, tool: WITHDRAW_TOOL } } }] };
}
