/**
 * Decides what to share, for the CLI, the editor and the CI job. The plans follow from each entry's share state. An
 * edit becomes a new version that supersedes the newest shared one, unless the edit is based on an older version:
 * sharing that would undo a correction for all readers. `share.ts` sends the result. Planning can also add a warning to
 * an entry's file, if a review finds that the entry may be out of date.
 */
import { HubError } from '../../base/errors';
import { checkPublishedEntry, type PublishedEntry } from '../../entry/entry';
import { type EntryKind, getEntryKind } from '../../entry/entry-kind';
import { toEntryTimestamp } from '../../entry/entry-time';
import { isRuleEntryId, RULE_ID_PREFIX } from '../../entry/rule-id';
import { getEntryStatus, getStaleNote } from '../../entry/status';
import { buildVersionChains } from '../../entry/version-chains';
import { isDerivedId } from '../../markdown/model';
import { addRuleStates, type ProjectItem, type ProjectStates, readProjectEntryStates } from '../changes/project-states';
import { VersionHistory } from '../changes/version-base';
import { readVersions, toVersionedEntry } from '../outbox/entry-versions';
import { Outbox } from '../outbox/outbox';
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
  const history = new VersionHistory(folder, project);
  if (shouldReplace) return toVersionedEntry(entry, versions, true, await history.findLegacyContent(entry));
  return history.createNextVersion(entry, versions, originalText);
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
    return (await import('../changes/rule-states')).resolveRuleEntry(folder, id, shouldReplace);

  // The file stores the first version's ID, but the user may pass the ID of any version.
  const versions = (await readVersions(folder)).get(id) ?? [];
  const localEntry = localEntries.find(
    (entry) => entry.id === id || versions.some((version) => version.id === entry.id),
  );
  if (localEntry !== undefined) {
    const now = new Date();
    // If an entry has no ID comment, changing its title also changes its ID.
    const mayBeRenamed = versions.length === 0 && isDerivedId(id);
    const states = mayBeRenamed ? await readProjectEntryStates(folder, project) : undefined;
    const supersedes = states?.items.find((item) => item.id === id)?.versions.at(-1)?.id;
    const entry = { ...toPublishedEntry(localEntry, now), ...(supersedes && { supersedes }) };
    return planEntryShare(folder, entry, { shouldReplace, originalText });
  }
  const storedEntry =
    versions.find((version) => version.id === id)?.entry ??
    (await new Outbox(folder).listRejected()).find(({ entry }) => entry.id === id)?.entry;
  if (storedEntry !== undefined) return storedEntry;
  throw new HubError('bad_data', `This project has no entry with the ID ${id}. Run "ctx list" to see all IDs.`);
}

/** Whether an entry has never been shared, and is neither obsolete nor a finished task. */
export const isNewAndCurrent = ({ type, content, versions }: ProjectItem): boolean =>
  versions.length === 0 && content !== undefined && getEntryStatus({ type, content }) !== 'past';

/** Builds the version that sends an entry's text, whatever its newest version is. */
export function buildNextVersion({ id, type, content = '', date, versions }: ProjectItem): PublishedEntry {
  const entry = { id, type, content, timestamp: toEntryTimestamp({ id, date }, new Date()) };
  const [index, newest] = [buildVersionChains(versions), versions.at(-1)];
  // A new title has given the entry a new derived ID.
  if (newest !== undefined && !index.has(id)) return { ...entry, supersedes: newest.id };
  return toVersionedEntry(entry, index, true);
}

export interface PlannedShare {
  readonly item: ProjectItem;
  readonly nextVersion: PublishedEntry;
}

/** Builds the versions that send these new or edited entries and rules, and these rules' deletions. */
export async function planItemShares(items: readonly ProjectItem[]): Promise<readonly PlannedShare[]> {
  const rules = items.some(({ id }) => isRuleEntryId(id)) ? await import('../changes/rule-versions') : undefined;
  return items.map((item) => ({
    item,
    nextVersion: rules !== undefined && isRuleEntryId(item.id) ? rules.buildRuleVersion(item) : buildNextVersion(item),
  }));
}

interface EditPlan {
  readonly shares: readonly PlannedShare[];
  readonly states: ProjectStates;
}

/**
 * Plans `ctx share --changed`, `--type` or `--rules`.
 * @param kinds shares only these kinds, including entries that were never shared
 */
export async function planEditShare(context: PlanContext, kinds: readonly EntryKind[] | undefined): Promise<EditPlan> {
  const isRulesOnly = kinds?.every((kind) => kind === 'rule') === true;
  const entryStates = isRulesOnly
    ? { items: [], blockedItems: [], conflicts: [] }
    : await readStatesWithWarnings(context);
  const states = await addRuleStates(context.folder, entryStates);
  const edits = states.items.filter(({ hasUnsharedEdit }) => hasUnsharedEdit);
  const additions = states.items.filter(
    (item) => kinds !== undefined && !item.hasUnsharedEdit && isNewAndCurrent(item) && item.isLocalGuideline !== true,
  );
  const items = [...edits, ...additions].filter((item) => kinds?.includes(getEntryKind(item)) !== false);
  return { states, shares: await planItemShares(items) };
}

/** Adds a warning for other projects to each shared entry that mentions deleted code, then reads the entries' states. */
export async function readStatesWithWarnings(context: PlanContext): Promise<ProjectStates> {
  const { folder, project, signal, previewWarning } = context;
  const { project: paths, env } = folder;
  const findings = await reviewProject(paths, { project, env, onWarning: () => undefined }, new Date());
  for (const { entry, warning } of findings) {
    if (warning === undefined || getStaleNote(entry.content) !== undefined || entry.shared_as === undefined) continue;
    if (previewWarning === undefined)
      await setLocalMetadata(paths, entry, { 'not confirmed': warning }, { project, signal });
    else previewWarning(entry.title, warning);
  }
  return readProjectEntryStates(folder, project);
}
