/** Loads what a change needs to know about a project: each thing once, and only when it is needed. */

import type { AskGit } from '../../base/ask-git';
import { HubError, onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import type { Env } from '../../machine/files/platform';
import { rememberAnswers } from '../../machine/git/answers';
import { getTitle } from '../../model/entry/entry';
import { getRuleEntryId, getRuleKey } from '../../model/entry/rule-id';
import { getItemArgument, isPlaceholder } from '../../model/entry/shared-versions';
import type { Wording } from '../../model/entry/wording';
import { getSourcePath } from '../../model/fields/parse';
import type { EntryReference } from '../../model/lifecycle/references';
import { getTextForms } from '../../stored-forms/shares/legacy-text';
import { Catalog } from '../catalog/catalog';
import { isWithheldText, type VersionedText } from '../outbox/build-version';
import { assertVersionsReadable, readVersions, type VersionIndex } from '../outbox/entry-versions';
import { findUnseen } from '../outbox/unseen-versions';
import { type LocalEntry, readLocalEntries } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import { readEntryStates } from '../share-states/entry-states';
import { findLeftOutText } from '../share-states/left-out-text';
import type { ItemFacts, ProjectItem } from '../share-states/project-item';
import { addRuleStates, type ProjectStates, readProjectEntryStates } from '../share-states/project-states';
import { SharedTexts } from '../share-states/shared-texts';
import { readIndexedVersions } from '../share-states/unsettled-states';
import { VersionHistory } from '../share-states/version-base';
import { isMirrored, readConnection, readSalts } from '../state/connection-file';
import { ensureHubFolder, findHubFolder, type HubFolder } from '../state/hub-folder';

export interface CheckoutOptions {
  readonly env: Env;
  /** Where a record's path starts, and which folder's record a number means. */
  readonly cwd?: string | undefined;
  /** The program that makes the changes, which is recorded with each version. */
  readonly tool: 'ctx' | 'mcp' | 'vscode';
  readonly signal?: AbortSignal | undefined;
  /** Decides how advice names an entry. The default is its ID. */
  readonly wording?: Wording | undefined;
  /** Receives warnings for the user. */
  readonly onNotice?: ((message: string) => void) | undefined;
  /** Receives each of a change's `sourceNotes`. */
  readonly onSourceNote?: ((message: string) => void) | undefined;
  /** Set by a command that keeps Git's answers across reloads. */
  readonly askGit?: AskGit | undefined;
  /** Receives the messages of a sync. */
  readonly log?: ((message: string) => void) | undefined;
}

const NO_STATES: ProjectStates = { items: [], blockedItems: [], conflicts: [] };

/** The state of an item that needs no comparison, because either the files or the hub lack it. */
const withOneSidedState = (item: ItemFacts): ProjectItem => ({
  ...item,
  state: getOneSidedState(item),
  hasUnsharedEdit: false,
});

function getOneSidedState({ versions }: ItemFacts): ProjectItem['state'] {
  const newest = versions.at(-1);
  if (newest === undefined) return 'local';
  if (newest.redacted === true) return 'retracted';
  return newest.sequence === undefined ? 'pending' : 'shared';
}

/** A snapshot. After a file, the outbox or the ledger has changed, call {@link reload}. */
export class LoadedProject {
  readonly askGit: AskGit;

  constructor(
    readonly paths: ProjectPaths,
    /** The project's name on the hub. */
    readonly project: string,
    readonly options: CheckoutOptions,
    /** The versions as they were before this command's first sync. See {@link knewOfRetraction}. */
    private readonly earlierVersions?: VersionIndex,
  ) {
    this.askGit = options.askGit ?? rememberAnswers();
  }

  /** @param changes apply to the new snapshot, and to all later ones */
  reload(changes: Pick<CheckoutOptions, 'askGit'> = {}): LoadedProject {
    return new LoadedProject(this.paths, this.project, { ...this.options, ...changes }, this.earlierVersions);
  }

  /**
   * Returns the project's hub folder. This creates the user's key if it is missing, so a purely local change must not
   * call it.
   */
  readonly getFolder = lazy((): HubFolder => ({
    ...ensureHubFolder(this.paths, this.options.env),
    askGit: this.askGit,
  }));

  readonly isMirrored = lazy(() => isMirrored(this.paths, this.options.env));
  readonly getCatalog = lazy(() => {
    const { paths, project, askGit, options } = this;
    return new Catalog({ paths, project, askGit, env: options.env, cwd: options.cwd });
  });

  readonly getHistory = lazy(() => new VersionHistory(this.getFolder(), this.project));

  readonly readVersions = lazy((): Promise<VersionIndex> => {
    const folder = findHubFolder(this.paths, this.options.env);
    return folder === undefined ? Promise.resolve(new Map()) : readVersions(folder);
  });

  /** Like {@link readVersions}, but the versions may lack their text. It is faster if the local index is up to date. */
  readonly readIndexedVersions = lazy((): Promise<VersionIndex> => {
    const folder = findHubFolder(this.paths, this.options.env);
    return folder === undefined ? Promise.resolve(new Map()) : readIndexedVersions(folder, this.project);
  });

  readonly readSalts = lazy(() => readSalts({ project: this.paths, env: this.options.env }));
  readonly readUnseen = lazy(async () => findUnseen((await this.readVersions()).values(), await this.readSalts()));

  /** Whether the hub withholds this very text, which is then never sent again. */
  async isWithheld(text: VersionedText): Promise<boolean> {
    return isWithheldText(text, await this.readVersions(), await this.readSalts());
  }

  private readonly readAllEntries = lazy(() => readLocalEntries(this.paths, this.project));

  /** Leaves out the files that can't be read. Reading the states reports those. */
  readonly readEntries = lazy(() =>
    this.readAllEntries().catch(
      onHubError(() => readLocalEntries(this.paths, this.project, { skipsUnreadable: true }), 'bad_data'),
    ),
  );

  private readonly nearbyEntriesById = new Map<string, Promise<readonly LocalEntry[]>>();

  /** Reads only the text that has an entry or refers to it. For a single entry, that is faster than reading all. */
  readEntriesAround(id: string): Promise<readonly LocalEntry[]> {
    const entries =
      this.nearbyEntriesById.get(id) ??
      readLocalEntries(this.paths, this.project, { skipsUnreadable: true, aroundId: id });
    this.nearbyEntriesById.set(id, entries);
    return entries;
  }

  readonly readEntryStates = lazy(async () =>
    readProjectEntryStates(this.getFolder(), this.project, {
      localEntries: await this.readAllEntries(),
      versions: await this.readVersions(),
    }),
  );

  /** Reads the decision records. Unlike {@link readRecords}, it doesn't look for their shared versions. */
  readonly readRecordCollection = lazy(async () => {
    const { env, onNotice } = this.options;
    const folder = findHubFolder(this.paths, env);
    // A damaged outbox must not block a local write. Sharing reads the versions itself, and fails then.
    if (folder !== undefined)
      await assertVersionsReadable(folder).catch(onHubError(({ message }) => onNotice?.(message)));

    const { loadRecords } = await import('../records/load-records');
    // The versions are read afresh, so that a record that was just retracted isn't cached.
    return loadRecords(this.paths, env, (hubFolder) => readIndexedVersions(hubFolder, this.project));
  });

  readonly readRecords = lazy(async () => {
    const { RecordItems } = await import('../share-states/record-items');
    const collection = await this.readRecordCollection();
    const tryReadingVersions = () => this.readVersions().catch(onHubError((): VersionIndex => new Map()));
    return RecordItems.load(this.paths, this.options.env, tryReadingVersions, collection);
  });

  readonly readRuleStates = lazy(() => addRuleStates(this.getFolder(), NO_STATES));

  /**
   * Includes invalid rules, which most need editing.
   * @returns each rule's file by the rule's ID
   */
  readonly readRuleFiles = lazy(async () => (await import('./rule-files')).listRuleFiles(this.paths.root));

  /** Maps IDs to entries. If two entries have the same ID, the first one wins. */
  readonly indexEntries = lazy(async () => {
    const entries = await this.readEntries();
    return new Map(entries.toReversed().map((entry) => [entry.id, entry]));
  });

  private readonly indexEntryStates = lazy(async () => {
    const { items, blockedItems } = await this.readEntryStates();
    const listIds = (item: ProjectItem): string[] => [item.id, ...item.versions.map(({ id }) => id)];
    const allItems = [...items, ...blockedItems].toReversed();
    return new Map(allItems.flatMap((item) => listIds(item).map((id) => [id, item] as const)));
  });

  async readStates(): Promise<ProjectStates> {
    const entryStates = await this.readEntryStates();
    const { items, blockedItems, conflicts } = await this.readRuleStates();
    return {
      ...entryStates,
      items: [...entryStates.items, ...items],
      blockedItems: [...entryStates.blockedItems, ...blockedItems],
      conflicts: [...entryStates.conflicts, ...conflicts],
    };
  }

  /** Whether the version was known to be retracted when the command began. */
  async knewOfRetraction(id: string): Promise<boolean> {
    const versions = this.earlierVersions ?? (await this.readVersions());
    return versions.get(id)?.some((version) => version.id === id && version.redacted === true) === true;
  }

  /**
   * Fetches teammates' versions and retractions. Sends nothing, because an entry may be queued and about to change.
   * @returns the project as it is afterward, and whether it is up to date
   */
  async receive(timeoutMs?: number): Promise<{ readonly loaded: LoadedProject; readonly isCurrent: boolean }> {
    const { env, signal, log = () => undefined } = this.options;
    const connection = await readConnection(this.paths, env).catch(onHubError(() => undefined));
    if (connection === undefined) return { loaded: this, isCurrent: false };

    const earlierVersions = this.earlierVersions ?? (await this.readVersions());
    const { attemptSync } = await import('../cache/catch-up');
    // The new snapshot loads nothing until it is used, which is after the sync.
    const loaded = new LoadedProject(this.paths, this.project, this.options, earlierVersions);
    const { failure } = await attemptSync(
      this.paths.root,
      { env, log, signal, askGit: loaded.askGit },
      timeoutMs,
      true,
    );
    return { loaded, isCurrent: failure === undefined };
  }

  /**
   * @param id the ID of any version of an entry, rule or decision record
   * @returns undefined if the project neither has it nor has shared it
   */
  async findItem(id: string): Promise<ProjectItem | undefined> {
    const item = await this.findContextItem(id);
    if (item === undefined) return this.findRecordItem(id);
    // The type of a withheld entry that this folder never received is unknown.
    const isTypeUnknown = item.content === undefined && item.versions.some(isPlaceholder);
    if ((item.type !== 'decision' && !isTypeUnknown) || item.record !== undefined) return item;
    // In a mirrored project, a record beats its imported copy.
    const mayBeRecord =
      item.content === undefined || (getSourcePath(item.content) !== undefined && (await this.isMirrored()));
    if (!mayBeRecord) return item;
    return (await this.findRecordItem(id)) ?? item;
  }

  /** Like {@link findItem}, but doesn't parse the other entries if this entry is new. */
  async findAddedItem(id: string): Promise<ProjectItem | undefined> {
    const nearbyEntries = await this.readEntriesAround(id);
    const localEntry = nearbyEntries.find((entry) => entry.id === id);
    // An imported copy may stand for a record.
    if (localEntry === undefined || getSourcePath(localEntry.entry.content) !== undefined) return this.findItem(id);
    const index = await this.readIndexedVersions();
    return (await this.describeIfNew(localEntry, index)) ?? this.findItem(id);
  }

  /** Returns the item of an entry that was surely never shared, and so needs no comparison. */
  private async describeIfNew(localEntry: LocalEntry, index: VersionIndex): Promise<ProjectItem | undefined> {
    // An entry without an ID comment may be a shared one with a new title.
    const hasUnknownId = localEntry.entry.id !== undefined && !index.has(localEntry.id);
    if (index.size > 0 && !hasUnknownId) return undefined;
    const { findPrivateFile } = await import('../../documents/records/private-files');
    const privateFile = findPrivateFile(localEntry.source);
    return { ...toNewItem(localEntry), privateFile, ...findLeftOutText(localEntry, this.project, index) };
  }

  private async findRecordItem(id: string): Promise<ProjectItem | undefined> {
    const records = await this.readRecords();
    const record = records.find(id);
    // Without a mirror, removing a shared copy retires the decision.
    if (record === undefined || (records.isConverted(record) && !(await this.isMirrored()))) return undefined;

    const facts = records.toFacts(record);
    if (facts.versions.length === 0) return withOneSidedState(facts);
    const query = { folder: this.getFolder(), project: this.project, versions: await this.readVersions() };
    const [state] = await readEntryStates({ ...query, entries: [facts], types: [] });
    return state && { ...facts, ...state };
  }

  /** Like {@link findItem}, but finds the imported copy of a mirrored record. */
  async findContextItem(id: string): Promise<ProjectItem | undefined> {
    const localEntry = (await this.indexEntries()).get(id);
    const ruleId = localEntry === undefined ? getRuleEntryId(id) : undefined;
    if (ruleId !== undefined) return this.findRule(ruleId);

    const index = await this.readVersions();
    const newItem = localEntry && (await this.describeIfNew(localEntry, index));
    const item = newItem ?? (await this.indexEntryStates()).get(id);
    if (item !== undefined) return item;

    const versions = index.get(id) ?? [];
    const newest = versions.at(-1);
    if (newest === undefined) return undefined;
    const content = (await SharedTexts.load(this.getFolder(), [newest])).getContent(newest);
    const title = getTitle(content ?? newest.id);
    return withOneSidedState({ id: newest.id, type: newest.type, title, content: undefined, versions });
  }

  /** Adds the title to a reference that will be written to a file, if the files already have that title. */
  async addTitle(reference: EntryReference): Promise<EntryReference> {
    const item = reference.origin === undefined ? await this.findItem(reference.id) : undefined;
    return item?.location === undefined || item.state === 'retracted' ? reference : { ...reference, title: item.title };
  }

  /** Names an item in a suggested command. */
  getArgument(item: Pick<ProjectItem, 'id' | 'versions'>): string {
    return getItemArgument(item, this.options.wording);
  }

  /** @throws HubError `bad_data` if the project neither has it nor has shared it */
  async requireItem(id: string): Promise<ProjectItem> {
    const item = await this.findItem(id);
    if (item === undefined) throw new HubError('bad_data', `This project has no entry or rule with the ID ${id}.`);
    return item;
  }

  private async findRule(id: string): Promise<ProjectItem | undefined> {
    const { groupVersionsByRule, locateRule } = await import('../share-states/rule-versions');
    const file = (await this.readRuleFiles()).get(id);
    const location = file === undefined ? undefined : locateRule(this.paths.root, file);
    const { items, blockedItems } = await this.readRuleStates();
    const item = [...items, ...blockedItems].find((candidate) => candidate.id === id);
    if (item !== undefined) return { ...item, location };

    const versions = groupVersionsByRule(await this.readVersions()).get(id) ?? [];
    if (location === undefined && versions.length === 0) return undefined;
    const facts = { id, type: 'convention', title: getRuleKey(id), content: undefined, versions } as const;
    return { ...withOneSidedState(facts), location };
  }
}

function toNewItem({ id, entry, location, blocker }: LocalEntry): ProjectItem {
  const { type, title, date } = entry;
  const facts = { id, type, title, date, ...getTextForms(entry), versions: [] };
  return { ...withOneSidedState(facts), location, blocker: blocker?.message };
}
