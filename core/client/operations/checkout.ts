/**
 * The one path for every change to a project's entries and rules. The CLI, the MCP server and the editor only parse,
 * ask and print:
 *
 *     const checkout = await openCheckout(paths, { env, tool: 'ctx' }, PERSON_POLICY);
 *     const identity = await checkout.identify('#12');
 *     const plan = await checkout.plan({ kind: 'share', ids: [identity.id] });
 *     const result = await checkout.apply(plan, { ask });
 *
 * The invariants of this folder:
 *
 * 1. Planning changes no entry and stores nothing on the hub, so a surface can show a plan and then drop it.
 * 2. A step fails with `locked` if its base (the newest version that it knew of) was retracted, or another version was
 *    queued, since it was planned. One that writes a file or has asked a question also fails if the text has changed.
 *    Otherwise, it could overwrite an edit, or send text that was just retracted. The outbox's sender checks for
 *    teammates' versions.
 * 3. Files are written first, and a version is in the outbox before it is sent, so an unreachable hub loses nothing.
 * 4. A change queues only itself, because an earlier edit in the same file may be private, and retracted text must not
 *    return. See `share-rules.ts`.
 * 5. A retirement isn't sent without the entry that replaces it, or readers would be left with neither.
 *
 * Modules are loaded on demand, because most commands need neither the rule engine nor a connection.
 */

import type { AskGit } from '../../base/ask-git';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { rememberAnswers } from '../../machine/git/answers';
import { findRepositoryRoot } from '../../machine/git/repository';
import { getSharedContent } from '../../model/context-files/parse';
import type { LeftOutSections } from '../../model/context-files/section-notes';
import type { EntryName, EntryType, FlagChange, Stance } from '../../model/entry/entry';
import type { MentionNotice } from '../../model/entry/mention-notice';
import { hasAtSign } from '../../model/entry/mentions';
import { getDeclaredStage } from '../../model/entry/status';
import type { EntryReference } from '../../model/lifecycle/references';
import { isRepositoryClient } from '../../model/protocol/roles';
import type { EntryView } from '../../reading/view/entry-view';
import type { Catalog } from '../catalog/catalog';
import type { LinkMove, MovedText } from '../project/document-links';
import type { LocalEntry } from '../project/local-entries';
import type { TextWithFiles, WrittenDocument } from '../project/pasted-files';
import type { ProjectPaths } from '../project/project-directory';
import type { PreviousHub } from '../setup/registration';
import type { ProjectItem } from '../share-states/project-item';
import { isNewAndCurrent } from '../share-states/project-states';
import { type Connection, readProjectName } from '../state/connection-file';
import type {
  Change,
  ChangeKind,
  ChangeResult,
  MergedDraft,
  Plan,
  Policy,
  ShareOutcome,
  Step,
  StepResult,
} from './change';
import type { RuleChange, RuleChangeResult } from './change-rules';
import { assertUnambiguous, editFiles } from './edit-files';
import type { FileKind, Identity } from './identify';
import type { ImportInput, ImportResult } from './import-entries';
import { type CheckoutOptions, LoadedProject } from './loaded-project';
import type { MentioningText } from './mention-notice';
import type { OwnDraft } from './own-drafts';
import type { DecisionPlace, PlaceHints } from './record-folders';
import type { SentReply } from './replies';
import type { SendOptions } from './send-steps';

type Planner<K extends ChangeKind> = (loaded: LoadedProject, change: Change<K>, policy: Policy) => Promise<Plan>;

/** The function that plans each kind of change. */
const PLANNERS = {
  add: async (...args) => (await import('./plan-add')).planAddition(...args),
  'add record': async (...args) => (await import('./plan-record')).planRecord(...args),
  copy: async (loaded, change) => (await import('./plan-add')).planCopy(loaded, change),
  edit: (_, { item, text }): Promise<Plan> => {
    const { id, type, title, location } = item;
    return Promise.resolve({ steps: [{ id, type, title, location, edit: { kind: 'replace', text } }] });
  },
  update: async (...args) => (await import('./plan-update')).planRequestedUpdates(...args),
  accept: async (...args) => (await import('./plan-accept')).planAcceptance(...args),
  promote: async (loaded) => (await import('./plan-promotion')).planPromotions(loaded),
  restore: async (...args) => (await import('./plan-update')).planRestore(...args),
  warn: async (loaded, _, policy) => (await import('./plan-update')).planWarnings(loaded, policy),
  delete: async (loaded, change) => (await import('./plan-unfiled')).planDeletion(loaded, change),
  unqueue: async (loaded, { id }): Promise<Plan> => {
    const { type, title } = await loaded.requireItem(id);
    return { steps: [{ id, type, title, unqueueReason: 'edited' }] };
  },
  'withdraw draft': async (loaded, change) => (await import('./plan-withdrawal')).planWithdrawal(loaded, change),
  share: async (...args) => (await import('./plan-share')).planShare(...args),
  'share edits': async (...args) => (await import('./plan-share')).planEditShare(...args),
  'share merged': async (loaded, change) => (await import('./plan-merge')).planMergeShare(loaded, change),
  'share deletion': async (loaded, change) => (await import('./plan-unfiled')).planDeletionShare(loaded, change),
  publish: async (_, change) => (await import('./plan-share')).planPublication(change),
  resend: async (_, change) => (await import('./plan-share')).planResend(change),
} satisfies { readonly [K in ChangeKind]: Planner<K> };

export type PlanOf<K extends ChangeKind> = Awaited<ReturnType<(typeof PLANNERS)[K]>>;

/** The result of deleting an item. It is plain data, like a plan. */
export interface Deletion extends Pick<RuleChangeResult, 'files' | 'warnings'> {
  /** Has nothing to send if readers don't see the item as current, or already have its retirement as a draft. */
  readonly retirement: Plan;
}

interface RestoredEntry {
  readonly id: string;
  readonly title: string;
  /** Whether readers still see the entry as superseded. */
  readonly unshared: boolean;
}

/** The wait for the hub is short, because the user is waiting for the editor or the first question. */
const LOOKUP_TIMEOUT_MS = 1_000;
const MAX_ATTEMPTS = 5;

export async function openCheckout(paths: ProjectPaths, options: CheckoutOptions, policy: Policy): Promise<Checkout> {
  const onNotice = options.onNotice ?? (() => undefined);
  const project = await readProjectName(paths, options.env, onNotice);
  return new Checkout(new LoadedProject(paths, project, options), policy);
}

export class Checkout {
  private hasReceived = false;

  constructor(
    private loaded: LoadedProject,
    private readonly policy: Policy,
  ) {}

  get paths(): ProjectPaths {
    return this.loaded.paths;
  }

  /** The project's name on the hub. */
  get project(): string {
    return this.loaded.project;
  }

  /**
   * Fetches teammates' versions and retractions if the hub responds in time. Sends nothing.
   * @returns whether the hub responded in time
   */
  async receive(timeoutMs = LOOKUP_TIMEOUT_MS): Promise<boolean> {
    const { loaded, isCurrent } = await this.loaded.receive(timeoutMs);
    this.loaded = loaded;
    this.hasReceived = true;
    return isCurrent;
  }

  /** Call this after something else has changed the files. */
  reload(): void {
    this.loaded = this.loaded.reload();
  }

  /** Has Git's answers for the current snapshot, or for all later ones too after {@link keepGitAnswers}. */
  get askGit(): AskGit {
    return this.loaded.askGit;
  }

  /** Reloads, and from then on asks Git each question only once. Call this when the user has finished typing. */
  keepGitAnswers(): void {
    this.loaded = this.loaded.reload({ askGit: rememberAnswers() });
  }

  /**
   * Finds what any identifier that ctx prints refers to.
   * @throws HubError `usage` if several entries match
   */
  async identify(reference: string): Promise<Identity | undefined> {
    const { identify } = await import('./identify');
    const receiveOnce = async (): Promise<LoadedProject> => {
      if (!this.hasReceived) await this.receive();
      return this.loaded;
    };
    return identify(this.loaded, reference, this.policy, receiveOnce);
  }

  /**
   * Resolves an identifier for the field `Replaces`, or for the status `Superseded by`.
   * @param prefersOwn takes this project's entry if another project's matches too, instead of failing
   */
  async findReference(reference: string, { prefersOwn = false } = {}): Promise<EntryReference | undefined> {
    const identity = await this.identify(reference);
    if (identity?.owner === 'another project') {
      const { entry } = identity;
      const newestId = entry.superseded_by ?? entry.id;
      return { origin: entry.origin, id: newestId };
    }
    if (!prefersOwn) {
      // The lookup throws if another project's entry matches too.
      const { lookUpAnywhere } = await import('./identify');
      await lookUpAnywhere(this.loaded, reference, this.policy);
    }
    return identity === undefined ? undefined : { id: identity.id };
  }

  /** Says what a name that {@link identify} didn't find refers to, if it looks like a file's path. */
  async identifyFile(reference: string): Promise<FileKind | undefined> {
    const { identifyFile } = await import('./identify');
    return identifyFile(this.loaded, reference);
  }

  /** Finds the folder on this machine in which the user can change another project's entry. */
  async findOwnerFolder(entry: EntryView): Promise<string | undefined> {
    const { findOwnerFolder } = await import('./identify');
    return findOwnerFolder(this.loaded, entry);
  }

  /**
   * Returns an entry or rule with its state and versions.
   * @param id the ID of any version
   */
  findItem(id: string): Promise<ProjectItem | undefined> {
    return this.loaded.findItem(id);
  }

  /** Like {@link findItem}, but returns no state. For a new entry, it doesn't parse the others. */
  async findContent(id: string): Promise<Pick<ProjectItem, 'id' | 'title' | 'content'> | undefined> {
    const nearbyEntries = await this.loaded.readEntriesAround(id);
    const entry = nearbyEntries.find((candidate) => candidate.id === id)?.entry;
    return entry === undefined ? this.findItem(id) : { id, title: entry.title, content: getSharedContent(entry) };
  }

  /**
   * Like {@link findItem}, for text that the user is about to edit.
   * @throws HubError `bad_data` if the item has copies
   */
  async findItemToEdit(id: string): Promise<ProjectItem> {
    const item = await this.loaded.requireItem(id);
    await assertUnambiguous(this.loaded, item.id);
    return item;
  }

  /** Returns the path of the decision record that an item comes from, relative to the project. */
  async findRecord(item: ProjectItem): Promise<string | undefined> {
    const { findRecord } = await import('./mirrored-records');
    return findRecord(this.loaded, item);
  }

  /**
   * Lists what the previous hub has and this one lacks, if it is still in the files and still applies. Nothing moves by
   * itself, because the new hub has other readers.
   */
  async listLeftBehind({ sharedIds }: PreviousHub): Promise<ProjectItem[]> {
    if (sharedIds.length === 0) return [];
    // A teammate may have shared the same files here already.
    await this.receive(REQUEST_TIMEOUT_MS);
    const items: ProjectItem[] = [];
    for (const id of sharedIds) {
      const item = await this.findItem(id);
      if (item !== undefined && isNewAndCurrent(item) && item.privateFile === undefined) items.push(item);
    }
    return items;
  }

  /** Says whether a new decision is an ADR, and in which folder. */
  async findDecisionPlace(hints: PlaceHints = {}): Promise<DecisionPlace> {
    const { findDecisionPlace } = await import('./record-folders');
    return findDecisionPlace(this.loaded, hints);
  }

  /**
   * Saves the user's answer in `project.yml`.
   * @param folder undefined for `.context`
   */
  async saveDecisionPlace(folder: string | undefined): Promise<void> {
    const { saveDecisionPlace } = await import('./record-folders');
    await saveDecisionPlace(this.paths, folder);
    this.reload();
  }

  /** Whether the hub publishes what is merged, so that nothing has to be shared. */
  isMirrored(): Promise<boolean> {
    return this.loaded.isMirrored();
  }

  /** Lists the entries in the files, without comparing them with anything. */
  listEntries(): Promise<readonly LocalEntry[]> {
    return this.loaded.readEntries();
  }

  /** Lists the entries that are marked as superseded by one of these versions. */
  async listSuperseded(replacementIds: readonly string[]): Promise<readonly LocalEntry[]> {
    const { selectSuperseded } = await import('./superseded-entries');
    const entries = await this.listEntries();
    return selectSuperseded(entries, replacementIds);
  }

  /** Names an item in a suggested command. */
  getArgument(item: Pick<ProjectItem, 'id' | 'versions'>): string {
    return this.loaded.getArgument(item);
  }

  /** Reads the project as it is after the last change. */
  get catalog(): Catalog {
    return this.loaded.getCatalog();
  }

  /** Lists the entries that are still flagged after these versions. An edit alone doesn't clear a flag. */
  async listFlaggedEdits(outcomes: readonly ShareOutcome[]) {
    const { findFlaggedEdits } = await import('./flagged-edits');
    return findFlaggedEdits(this.catalog, outcomes, () => this.receive());
  }

  /** See `predictDraft` in `mark-drafts.ts`. */
  async predictDraft(type: EntryType): Promise<string | undefined> {
    const { predictDraft } = await import('./mark-drafts');
    return predictDraft(this.loaded, type);
  }

  /** Gives a document's relative links the destinations that they need in this project. */
  async moveLinks(text: string, move: LinkMove): Promise<MovedText> {
    const { moveLinks } = await import('../project/document-links');
    return moveLinks(this.paths, text, move);
  }

  /** Copies the files that were pasted into a temporary document, and has `write` save the text that links to them. */
  async writeWithPastedFiles<T>(document: WrittenDocument, write: (moved: TextWithFiles) => Promise<T>): Promise<T> {
    const { writeWithPastedFiles } = await import('../project/pasted-files');
    return writeWithPastedFiles(this.paths, document, write);
  }

  /** Decides what a change would do. Changes no entry, and sends nothing. */
  async plan<K extends ChangeKind>(change: Change<K>): Promise<PlanOf<K>> {
    await this.receiveIfUnknown(change as Change);
    const { loaded } = this;
    const planner = PLANNERS[change.kind] as Planner<K>;
    const plan = (await planner(loaded, change, this.policy)) as PlanOf<K>;

    const hasVersions = plan.steps.some(({ version }) => version !== undefined);
    if (!hasVersions) return plan;
    const { markDrafts } = await import('./mark-drafts');
    return markDrafts(loaded, plan);
  }

  /**
   * Offers to make the sections that follow an entry part of it, and writes those that the user agrees to. Such
   * sections keep the entry from being shared, because readers would get only a part of its text.
   * @returns the plan, in which those entries are shared whole
   * @throws HubError `locked` if one of those entries has changed since the plan was made
   */
  async joinSections(plan: Plan, ask: (step: Step, sections: LeftOutSections) => Promise<boolean>): Promise<Plan> {
    const ids: string[] = [];
    for (const step of plan.steps) {
      const { id, leftOutSections } = step;
      if (leftOutSections === undefined) continue;
      const shouldJoin = await ask(step, leftOutSections);
      if (!shouldJoin) continue;
      const { writeJoinedEntry } = await import('./join-sections');
      await writeJoinedEntry(this.loaded, step, leftOutSections);
      ids.push(id);
    }

    if (ids.length === 0) return plan;
    // The user may have switched branches while the question was open.
    this.loaded = this.loaded.reload({ askGit: undefined });
    const joinedPlan = await this.plan({ ...plan.shareOptions, kind: 'share', ids });
    // A joined entry's new step takes the place of its old one.
    const stepsById = new Map(plan.steps.map((step) => [step.id, step]));
    for (const step of joinedPlan.steps) stepsById.set(step.id, step);
    return { ...plan, steps: [...stepsById.values()] };
  }

  /**
   * Writes the files, and then queues and sends. Once a file is written, a failure to share is an outcome.
   * @throws HubError `locked` if an item has changed since the plan was made
   */
  async apply(plan: Plan, options: SendOptions = {}): Promise<ChangeResult> {
    try {
      const savedSteps = await this.save(plan);
      const sourceNotes = await this.updateSources(plan);
      const { steps, totals } = await this.send(plan, savedSteps, options);
      const finishedSteps: StepResult[] = [];
      for (const step of steps) finishedSteps.push(await this.clearFlag(step));
      const outcomes = finishedSteps.map(({ outcome }) => outcome).filter((outcome) => outcome !== undefined);
      return { steps: finishedSteps, outcomes, totals, sourceNotes };
    } finally {
      this.reload();
    }
  }

  /** Plans and applies a change that needs no preview. */
  async change<K extends ChangeKind>(change: Change<K>, options?: SendOptions): Promise<ChangeResult> {
    for (let attempt = 1; ; attempt++) {
      const plan: Plan = await this.plan(change);
      const mayRetry = attempt < MAX_ATTEMPTS && isAllOrNothing(plan);
      try {
        return await this.apply(plan, options);
      } catch (error) {
        // Another process may have changed the entry first.
        const isLocked = error instanceof HubError && error.code === 'locked';
        if (!isLocked || !mayRetry) throw error;
      }
    }
  }

  /**
   * Deletes an item, and plans its retirement for readers. The caller applies that plan if the user agrees.
   * @param mustRetire fails before deleting anything if the retirement can't be planned
   */
  async delete(plan: PlanOf<'delete'>, { mustRetire = false } = {}): Promise<Deletion> {
    const { id, type, title } = plan.item;
    const planRetirement = async (): Promise<Plan> =>
      plan.canRetire ? this.plan({ kind: 'share deletion', id }) : { steps: [] };
    if (mustRetire) await planRetirement();

    const { steps } = await this.apply(plan);
    const ruleUpdate = steps[0]?.ruleUpdate;
    const toRefusedPlan = ({ code, message }: HubError): Plan => ({
      steps: [{ id, type, title, refusal: { code, problem: message } }],
    });
    // Plan it after the deletion, so that it repeats the shared text, and not an edit that was still queued.
    const retirement = await planRetirement().catch(onHubError(toRefusedPlan));
    return { files: ruleUpdate?.files ?? [], warnings: ruleUpdate?.warnings ?? [], retirement };
  }

  /** Adds and updates the entries that other files contain. Sharing them is a change of its own. */
  async import(input: ImportInput): Promise<ImportResult> {
    const { signal } = this.loaded.options;
    const { importSources } = await import('./import-entries');
    const { project } = this;
    const options = signal === undefined ? { project } : { project, signal };
    return importSources(this.paths, input, options).finally(() => this.reload());
  }

  /** Adds a rule, or changes which rules apply. Editing, deleting and sharing one are changes like those of entries. */
  async changeRules(change: RuleChange): Promise<RuleChangeResult> {
    const { changeRules } = await import('./change-rules');
    return changeRules(this.loaded, change).finally(() => this.reload());
  }

  /**
   * Tells the owners of followed rules which of them apply here.
   * @returns notices for the user
   */
  async reportAdoption(): Promise<readonly string[]> {
    const { env, signal = new AbortController().signal } = this.loaded.options;
    const { reportAdoption } = await import('../follow/report-adoption');
    return reportAdoption({ paths: this.paths, env, signal });
  }

  /**
   * Promotes the drafts that were merged, so that readers get them as current. The user didn't ask for this, so a
   * promotion that can't be sent doesn't stay queued.
   * @returns the promoted drafts, and whether the hub may accept the others later
   */
  async promote(): Promise<{ readonly merged: readonly MergedDraft[]; readonly mayRetry: boolean }> {
    const { steps, totals } = await this.change({ kind: 'promote' });
    await this.dropUnsent(steps);

    const merged: MergedDraft[] = [];
    for (const { title, version, outcome } of steps) {
      if (version === undefined || outcome?.kind !== 'shared') continue;
      merged.push({ title, isRetired: getDeclaredStage(version) === 'obsolete' });
    }
    if (merged.length > 0) await this.receive();
    return { merged, mayRetry: totals?.sendError?.codeInfo.retry === true };
  }

  /**
   * Withdraws a draft now or not at all. A queued withdrawal could hide work that its user has never seen.
   * @throws HubError if the hub doesn't confirm the withdrawal
   */
  async withdrawDraft(plan: PlanOf<'withdraw draft'>): Promise<void> {
    const { steps, outcomes } = await this.apply(plan);
    await this.dropUnsent(steps);

    const failure = outcomes.find((outcome) => outcome.kind !== 'shared');
    if (failure !== undefined) {
      const cause = failure.kind === 'pending' ? failure.reason : failure.error;
      throw new HubError(cause.code, `Couldn't withdraw the draft. ${cause.problem}`, { cause });
    }
    await this.receive();
  }

  /**
   * Removes an item's text from the rejected list.
   * @param id the ID of any version
   * @returns the number of texts
   */
  async dropRejected(id: string): Promise<number> {
    const { dropRejected } = await import('./unqueue');
    return dropRejected(this.loaded.getFolder(), id);
  }

  /** Lists the user's open drafts as of the last sync, and what has become of each. */
  async listOwnDrafts(): Promise<readonly OwnDraft[]> {
    const { listOwnDrafts } = await import('./own-drafts');
    return listOwnDrafts(this.loaded);
  }

  /**
   * Stops a CI job that has another project's token, even if it has nothing to send. A dry run only says so.
   * @throws HubError `config`
   */
  async requireOwnToken(connection: Connection, isDryRun: boolean): Promise<void> {
    if (!isRepositoryClient(connection)) return;
    const { options, getFolder } = this.loaded;
    const { connectAndCheck } = await import('../outbox/job-checkout');
    const error = await connectAndCheck(getFolder(), connection, { signal: options.signal, isDryRun });
    if (error === undefined) return;
    if (!isDryRun) throw error;
    options.onNotice?.(error.message);
  }

  /** Lists the files of those rules that have never been committed on this branch. */
  async listUncommittedRules(ruleIds: readonly string[]): Promise<string[]> {
    const { listUncommittedRules } = await import('../share-states/uncommitted-rules');
    return listUncommittedRules(this.loaded.getFolder(), ruleIds);
  }

  /**
   * Sends what the project's linked worktrees have queued. Call this before a sync, which then receives those entries.
   */
  async sendFromWorktrees(log: (message: string) => void) {
    const { signal = new AbortController().signal } = this.loaded.options;
    const { sendWorktreeOutboxes } = await import('../outbox/worktree-outboxes');
    return sendWorktreeOutboxes(this.loaded.getFolder(), { signal, log });
  }

  /** Lists the users and teams that a text can mention. If the hub doesn't give their names, lists those in the cache. */
  async listUserNames(): Promise<readonly string[]> {
    const { loadUserNames } = await import('./mention-notice');
    return loadUserNames(this.loaded);
  }

  /** Says whom the texts mention. Call it once they are shared. It asks the hub only if they mention anyone. */
  async describeMentions(texts: readonly MentioningText[]): Promise<MentionNotice> {
    if (!texts.some(({ content }) => hasAtSign(content))) return {};
    const { describeMentions } = await import('./mention-notice');
    return describeMentions(this.loaded, texts);
  }

  /**
   * Replies to any project's entry, and then receives the reply, so that it shows at once.
   * @throws HubError. Replies aren't queued, so keep the text for the user.
   */
  async reply(entry: EntryView, text: string, stance?: Stance): Promise<SentReply> {
    const { sendReply } = await import('./replies');
    const reply = await sendReply(this.loaded, entry, text, stance);
    await this.receive(REQUEST_TIMEOUT_MS);
    return reply;
  }

  /**
   * Erases the user's own reply, or the text of their flag or answer, from the hub and from this machine.
   * @returns the hub's warning, if any
   */
  async eraseNote(sequence: number): Promise<string | undefined> {
    const { eraseOwnNote } = await import('./replies');
    const warning = await eraseOwnNote(this.loaded, sequence);
    await this.receive(REQUEST_TIMEOUT_MS);
    return warning;
  }

  /** Sets or clears any project's flag, and then receives it, so that it shows at once. */
  async flag(entry: EntryName & Pick<EntryView, 'first_id'>, flag: FlagChange, reason = ''): Promise<void> {
    const { flagEntry } = await import('./flag-and-retract');
    await flagEntry(this.paths.root, entry, flag, reason, this.loaded.options);
    await this.receive(REQUEST_TIMEOUT_MS);
  }

  /**
   * Erases the versions of an entry that this user shared, and makes the entries that it superseded current again.
   * @returns the hub's report, the entries that are current again, and the images that remain in the project
   */
  async retract(id: string) {
    const versionIndex = await this.loaded.readVersions();
    const versions = versionIndex.get(id) ?? [];
    const ids = [id, ...versions.map((version) => version.id)];
    const { retractVersions } = await import('./flag-and-retract');
    const { listRemainingImages } = await import('./remaining-images');
    const images = await listRemainingImages(this.loaded, id, versions);
    const report = await retractVersions(this.paths.root, id, this.loaded.options).finally(() => this.reload());

    let restored: RestoredEntry[] = [];
    // Readers still have the entry if another user shared a version of it.
    if (report.others.length === 0) {
      // An unreadable file must not make a completed retraction look like a failure.
      restored = await this.restore(ids).catch(onHubError(() => []));
    }

    // Once the cache has the retraction, a hub that loses it is noticed.
    if (report.count > 0) await this.receive();

    // Restoring an entry removes the retracted title from its status.
    const restoredIds = new Set(restored.map((entry) => entry.id));
    const copies = report.copies.filter((copy) => copy.place === undefined || !restoredIds.has(copy.id));
    return { ...report, copies, restored, images };
  }

  /** Makes the entries that another one superseded current again. */
  async restore(replacementIds: readonly string[], isLocal = false): Promise<RestoredEntry[]> {
    const { steps } = await this.change({ kind: 'restore', replacementIds, isLocal });
    const restored: RestoredEntry[] = [];
    for (const { id, title } of steps) {
      const item = await this.findItem(id);
      const state = item?.state ?? 'local';
      const unshared = !['local', 'shared', 'pending', 'retracted'].includes(state);
      restored.push({ id, title, unshared });
    }
    return restored;
  }

  /**
   * Syncs before sharing an ID that the ledger lacks. Git may have brought an entry that a teammate has shared since
   * the last sync, and the hub would reject it as a new one.
   */
  private async receiveIfUnknown(change: Change): Promise<void> {
    if (change.kind !== 'share' || change.isAddition === true) return;
    if (this.hasReceived || findRepositoryRoot(this.paths.root) === undefined) return;

    const versions = await this.loaded.readVersions();
    const hasUnknownId = change.ids.some((id) => !versions.has(id));
    if (hasUnknownId) await this.receive();
  }

  /** Unqueues the versions that the hub hasn't accepted. They must repeat shared text, so that nothing is lost. */
  private async dropUnsent(steps: readonly StepResult[]): Promise<void> {
    const ids: string[] = [];
    for (const { version, outcome } of steps) {
      if (version !== undefined && outcome?.kind !== 'shared') ids.push(version.id);
    }
    if (ids.length === 0) return;
    const { unqueueVersions } = await import('./unqueue');
    await unqueueVersions(this.loaded.getFolder(), ids);
  }

  /** Does the local part of a plan: writes the files, and drops the queued versions that the plan makes obsolete. */
  private async save({ steps }: Plan): Promise<StepResult[]> {
    const recordEdits = steps.map(({ edit }) => edit).filter((edit) => edit?.kind === 'record');
    if (recordEdits.length === 0) return this.saveSteps(steps);
    const { writeRecords } = await import('./record-files');
    return writeRecords(this.loaded, recordEdits, () => this.saveSteps(steps));
  }

  /** Repeats a new status in the file that the entry was imported from. */
  private async updateSources({ steps }: Plan): Promise<string[]> {
    const editingSteps = steps.filter(({ edit }) => edit?.kind === 'update' || edit?.kind === 'replace');
    if (editingSteps.length === 0) return [];
    const loaded = this.loaded.reload();
    const { listChangedCopies } = await import('./changed-copies');
    const copies = await listChangedCopies(loaded, editingSteps);
    if (copies.length === 0) return [];

    const { updateSources } = await import('./imported-sources');
    const notes = await updateSources(loaded, copies);
    for (const note of notes) loaded.options.onSourceNote?.(note);
    return notes;
  }

  private async saveSteps(steps: readonly Step[]): Promise<StepResult[]> {
    const savedSteps: StepResult[] = [];
    for (const step of steps) {
      const editedStep = await editFiles(this.loaded, step);
      const savedStep = await this.unqueue(editedStep);
      savedSteps.push(savedStep);
    }
    return savedSteps;
  }

  private async unqueue(step: StepResult): Promise<StepResult> {
    if (step.unqueueReason === undefined) return step;
    const { unqueueDeleted, unqueueItem } = await import('./unqueue');
    const folder = this.loaded.getFolder();
    if (step.unqueueReason === 'edited') {
      const wasUnqueued = await unqueueItem(folder, step.id);
      return { ...step, wasUnqueued };
    }
    await unqueueDeleted(folder, step.id);
    return step;
  }

  private async send(
    plan: Plan,
    steps: readonly StepResult[],
    options: SendOptions,
  ): Promise<Omit<ChangeResult, 'outcomes'>> {
    const hasWork = options.sendsQueued === true || steps.some(needsOutcome);
    if (!hasWork) return { steps };

    const { sendSteps } = await import('./send-steps');
    const sending = sendSteps(this.loaded, plan, steps, options);
    const hasWritten = steps.some(({ isChanged }) => isChanged);
    if (!hasWritten) return sending;
    // The caller still has to report what was written, so an error becomes the steps' outcome.
    return sending.catch(onHubError((error) => ({ steps: refuseSteps(steps, error) })));
  }

  /** Clears the flag that a step answers. The result has `clearsFlag` only if the flag was or will be cleared. */
  private async clearFlag(step: StepResult): Promise<StepResult> {
    const { id, type, clearsFlag, outcome } = step;
    if (clearsFlag === undefined) return step;
    const stillFlagged: StepResult = { ...step, clearsFlag: undefined };
    if (outcome?.kind === 'refused') return stillFlagged;
    if (clearsFlag !== 'request') return outcome?.kind === 'shared' ? step : stillFlagged;

    try {
      await this.flag({ origin: this.project, type, id }, 'unflagged');
      return step;
    } catch (error) {
      // An error becomes an outcome only if the step has also edited a file.
      if (step.edit === undefined || !(error instanceof HubError)) throw error;
      return { ...stillFlagged, outcome: { kind: 'refused', id, error } };
    }
  }
}

/**
 * Whether a plan is safe to retry, because it has written nothing when it fails with `locked`. That is true of a single
 * update, and of edits to ADRs only, which are undone on failure.
 */
function isAllOrNothing({ steps }: Plan): boolean {
  if (steps.length === 1 && steps[0]?.edit?.kind === 'update') return true;
  return steps.length > 0 && steps.every(({ edit }) => edit?.kind === 'record');
}

/** Whether a step has a version to send, or a refusal to report. */
const needsOutcome = ({ version, refusal }: Step): boolean => version !== undefined || refusal !== undefined;

function refuseSteps(steps: readonly StepResult[], error: HubError): StepResult[] {
  return steps.map((step) => {
    if (!needsOutcome(step)) return step;
    return { ...step, outcome: { kind: 'refused', id: step.id, error } };
  });
}

export type { CheckoutOptions, MentioningText, MentionNotice, OwnDraft, RuleChange, RuleChangeResult, SendOptions };
