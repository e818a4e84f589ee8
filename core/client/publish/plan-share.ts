/**
 * Decides what to share, for the CLI, the editor and the CI job. The project's files are compared with the versions in
 * the ledger and the outbox. An edit becomes a new version that supersedes the newest shared one, unless the edit is
 * based on an older version: sharing that would undo a correction for all readers. `share.ts` sends the result.
 * Planning can also add a warning to an entry's file, if a review finds that the entry may be out of date.
 */
import { HubError } from '../../base/errors';
import { checkPublishedEntry, type PublishedEntry } from '../../entry/entry';
import { type EntryKind, getEntryKind } from '../../entry/entry-kind';
import { isRuleEntryId, RULE_ID_PREFIX } from '../../entry/rule-id';
import { getStaleNote } from '../../entry/status';
import { isDerivedId } from '../../markdown/model';
import { findLocalChanges, type LocalChanges, type NamedEntry } from '../changes/local-changes';
import { addRuleChanges, usesRules } from '../changes/project-changes';
import { VersionHistory } from '../changes/version-base';
import { readVersions, toVersionedEntry } from '../outbox/entry-versions';
import { Outbox } from '../outbox/outbox';
import { describeUnreadEntryFiles } from '../project/entry-files';
import { readLocalEntries, requireShareable, setLocalMetadata, toPublishedEntry } from '../project/local-entries';
import { readProjectName } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { reviewProject } from '../query/review';

export interface VersionOptions {
  /** Whether the user has asked to overwrite the newest version unconditionally. */
  readonly shouldReplace?: boolean | undefined;
  /** The text before the edit, if ctx made the edit itself. */
  readonly originalText?: string | undefined;
}

/**
 * Plans sharing one local entry.
 * @returns the entry as it was last sent, or a new version if the entry has changed since then
 * @throws HubError `id_conflict` if the entry isn't based on the newest version, or another code if it is invalid
 */
export async function planEntryShare(
  folder: HubFolder,
  entry: PublishedEntry,
  { shouldReplace = false, originalText }: VersionOptions = {},
): Promise<PublishedEntry> {
  checkPublishedEntry(entry);
  const versions = await readVersions(folder);
  const project = await readProjectName(folder.project, folder.env, () => undefined);
  // The text may be that of a copy, which must not replace the original.
  if (versions.has(entry.id)) await requireShareable(folder.project, project, entry.id);
  if (shouldReplace) return toVersionedEntry(entry, versions, true);
  return new VersionHistory(folder, project).createNextVersion(entry, versions, originalText);
}

export interface PlanContext {
  readonly folder: HubFolder;
  /** The project's name on the hub. */
  readonly project: string;
  readonly signal: AbortSignal;
  /** Set for a dry run, which changes no files. Receives each warning that a real run would add to an entry. */
  readonly previewWarning?: ((title: string, warning: string) => void) | undefined;
}

interface ShareByIdOptions extends Pick<VersionOptions, 'originalText'> {
  readonly shouldReplace: boolean;
  /** Turns a number or an ID prefix into an ID. */
  readonly resolveId: (localIds: readonly string[]) => Promise<string>;
}

/**
 * Plans `ctx share --id <id>`. Local files are the source of truth. Only if no file contains the entry are the pending,
 * shared and rejected entries searched.
 */
export async function planShareById(
  { folder, project }: PlanContext,
  reference: string,
  { shouldReplace, originalText, resolveId }: ShareByIdOptions,
): Promise<PublishedEntry> {
  const localEntries = await readLocalEntries(folder.project, project);
  const localIds = localEntries.map((entry) => entry.id);
  const isRuleReference = reference.startsWith(RULE_ID_PREFIX);
  const id = isRuleReference ? reference : await resolveId(localIds);
  if ((isRuleReference || isRuleEntryId(id)) && !localIds.includes(id))
    return (await import('../changes/rule-changes')).resolveRuleEntry(folder, id, shouldReplace);

  // The file stores the first version's ID, but the user may pass the ID of any version.
  const versions = (await readVersions(folder)).get(id) ?? [];
  const localEntry = localEntries.find(
    (entry) => entry.id === id || versions.some((version) => version.id === entry.id),
  );
  if (localEntry !== undefined) {
    const now = new Date();
    // If an entry has no ID comment, changing its title also changes its ID.
    const mayBeRenamed = versions.length === 0 && isDerivedId(id);
    const changes = mayBeRenamed ? await findLocalChanges(folder, project, now) : undefined;
    const { supersedes } = changes?.contested.find((entry) => entry.id === id) ?? {};
    const entry = { ...toPublishedEntry(localEntry, now), ...(supersedes && { supersedes }) };
    return planEntryShare(folder, entry, { shouldReplace, originalText });
  }
  const storedEntry =
    versions.find((version) => version.id === id)?.entry ??
    (await new Outbox(folder).listRejected()).find(({ entry }) => entry.id === id)?.entry;
  if (storedEntry !== undefined) return storedEntry;
  throw new HubError('bad_data', `This project has no entry with the ID ${id}. Run "ctx list" to see all IDs.`);
}

/** Plans `ctx share --changed`. The entries and rules in `changed` are the ones to share. */
export const planEditShare = async (context: PlanContext): Promise<LocalChanges> =>
  addRuleChanges(context.folder, await findChangesWithWarnings(context));

/** Plans a share with `--type` or `--rules`. An entry or rule that has never been shared counts as changed. */
export async function planKindShare(context: PlanContext, kinds: readonly EntryKind[]): Promise<LocalChanges> {
  const findOnlyRuleChanges = async (): Promise<LocalChanges> => {
    const { readRuleVersions } = await import('../changes/rule-versions');
    return (await import('../changes/rule-changes')).findRuleChanges(await readRuleVersions(context.folder));
  };
  const changes = await (kinds.every((kind) => kind === 'rule') ? findOnlyRuleChanges() : planEditShare(context));
  const newEntries = changes.unshared.flatMap(({ versionOnMerge, ...entry }) =>
    versionOnMerge && entry.isLocalGuideline !== true
      ? [{ ...entry, state: undefined, nextVersion: versionOnMerge }]
      : [],
  );
  const changedEntries = [...changes.changed, ...newEntries].filter((entry) => kinds.includes(getEntryKind(entry)));
  return { ...changes, changed: changedEntries, unshared: [] };
}

interface ShareCandidate {
  readonly entry: NamedEntry;
  readonly nextVersion: PublishedEntry;
  readonly state: 'new' | 'edited';
}

interface ChecklistPlan extends Pick<LocalChanges, 'contested' | 'conflicts'> {
  /** Edits come first. Obsolete entries and finished tasks that were never shared are left out. */
  readonly candidates: readonly ShareCandidate[];
}

/** Plans the editor's checklist, from which the user picks the entries and rules to share. */
export async function planChecklistShare(folder: HubFolder, project: string): Promise<ChecklistPlan> {
  const entryChanges = await findLocalChanges(folder, project, new Date());
  const { changed: changedEntries, unshared: unsharedEntries, contested } = await addRuleChanges(folder, entryChanges);
  const edits = changedEntries.map((entry): ShareCandidate => ({
    entry,
    nextVersion: entry.nextVersion,
    state: 'edited',
  }));
  const additions = unsharedEntries.flatMap((entry): ShareCandidate[] =>
    entry.versionOnMerge === undefined ? [] : [{ entry, nextVersion: entry.versionOnMerge, state: 'new' }],
  );
  return { candidates: [...edits, ...additions], contested, conflicts: entryChanges.conflicts };
}

interface MergeShareOptions {
  /** Lets the caller account for imported files, whose history says more than that of `.context`. */
  readonly adjustChanges?: ((changes: LocalChanges) => Promise<LocalChanges>) | undefined;
  /** Receives what won't be shared, grouped by reason: first the entries, then the rules. */
  readonly onSkipped: (skippedChanges: Partial<LocalChanges>) => void;
}

interface MergePlan {
  readonly entries: readonly PublishedEntry[];
  readonly notices: readonly string[];
  /** Whether a merge conflict, a duplicate ID, a moved entry or an invalid rule keeps something from being shared. */
  readonly hasConflicts: boolean;
}

/**
 * Plans `ctx share --merged`, which the CI job runs to make the hub match the branch. Unlike the other plans, this one
 * includes new and deleted entries, and may override a draft that was shared from another branch.
 */
export async function planMergeShare(
  context: PlanContext,
  { adjustChanges, onSkipped }: MergeShareOptions,
): Promise<MergePlan> {
  const { folder, signal } = context;
  const localChanges = await findChangesWithWarnings(context);
  const changes = (await adjustChanges?.(localChanges)) ?? localChanges;
  const { changed, contested, removed, behind, unshared, retracted, conflicts } = changes;
  const isSkipped = ({ versionOnMerge }: NamedEntry): boolean => versionOnMerge === undefined;
  onSkipped({
    contested: contested.filter(isSkipped),
    removed: removed.filter(isSkipped),
    behind: behind.filter(isSkipped),
    retracted,
    conflicts,
  });

  const rulePlan = (await usesRules(folder))
    ? await (await import('../changes/merged-rules')).planMergedRules(folder, signal)
    : undefined;
  if (rulePlan !== undefined) onSkipped(rulePlan.skipped);

  const newEntries = unshared.filter(({ isLocalGuideline }) => isLocalGuideline !== true);
  return {
    entries: [
      ...changed.map(({ nextVersion }) => nextVersion),
      ...[...contested, ...removed, ...newEntries, ...behind].flatMap(({ versionOnMerge }) => versionOnMerge ?? []),
      ...(rulePlan?.entries ?? []),
    ],
    notices: [...describeUnreadEntryFiles(folder.project), ...(rulePlan?.notices ?? [])],
    hasConflicts: conflicts.length + (rulePlan?.skipped.conflicts.length ?? 0) > 0,
  };
}

/** Adds a warning for other projects to each shared entry that mentions deleted code, then finds the local changes. */
async function findChangesWithWarnings({
  folder,
  project,
  signal,
  previewWarning,
}: PlanContext): Promise<LocalChanges> {
  const { project: paths, env } = folder;
  const changes = await findLocalChanges(folder, project, new Date());
  const findings = await reviewProject(paths, { project, env, onWarning: () => undefined }, new Date(), changes);
  let hasEditedFiles = false;
  for (const { entry, warning } of findings) {
    if (warning === undefined || getStaleNote(entry.content) !== undefined || entry.shared_as === undefined) continue;
    if (previewWarning !== undefined) previewWarning(entry.title, warning);
    else {
      await setLocalMetadata(paths, entry, { 'not confirmed': warning }, { project, signal });
      hasEditedFiles = true;
    }
  }
  return hasEditedFiles ? findLocalChanges(folder, project, new Date()) : changes;
}
