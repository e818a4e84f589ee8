/**
 * The one path for every change to a project's entries and rules. The CLI, the MCP server and the editor only parse,
 * ask and print:
 *
 *     const checkout = await openCheckout(paths, { env, tool: 'ctx' }, PERSON_POLICY);
 *     const identity = await checkout.identify('#12');
 *     const plan = await checkout.plan({ kind: 'share', ids: [identity.id] });
 *     const result = await checkout.apply(plan, { ask });
 *
 * Modules are loaded on demand, because most commands need neither the rule engine nor a connection.
 */

import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { EntryName, EntryType, FlagChange } from '../../entry/entry';
import { getDeclaredStage } from '../../entry/status';
import { findRepositoryRoot } from '../../git/repository';
import type { EntryReference } from '../../lifecycle/references';
import type { LeftOutSections } from '../../markdown/section-notes';
import type { EntryView } from '../../view/entry-view';
import type { Catalog } from '../catalog/catalog';
import type { LocalEntry } from '../project/local-entries';
import type { ProjectPaths } from '../project/project-directory';
import type { ProjectItem } from '../share-states/project-item';
import { readProjectName } from '../state/connection-file';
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
import type { Identity } from './identify';
import type { ImportInput, ImportResult } from './import-entries';
import { type CheckoutOptions, LoadedProject } from './loaded-project';
import type { OwnDraft } from './own-drafts';
import type { DecisionPlace, PlaceHints } from './record-folders';
import type { SendOptions } from './send-steps';

type Planner<K extends ChangeKind> = (loaded: LoadedProject, change: Change<K>, policy: Policy) => Promise<Plan>;

const PLANNERS = {
  add: async (...args) => (await import('./plan-add')).planAddition(...args),
  'add record': async (...args) => (await import('./plan-record')).planRecord(...args),
  copy: async (loaded, change) => (await import('./plan-add')).planCopy(loaded, change),
  edit: (_, { item: { id, type, title, location }, text }): Promise<Plan> =>
    Promise.resolve({ steps: [{ id, type, title, location, edit: { kind: 'replace', text } }] }),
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

/** Plain data, like a plan. */
export interface Deletion extends Pick<RuleChangeResult, 'files' | 'warnings'> {
  /** Has nothing to send if readers don't see the item as current, or already have its retirement as a draft. */
  readonly retirement: Plan;
}

/** Short, because the user is waiting for the editor or the first question. */
const LOOKUP_TIMEOUT_MS = 1_000;
const MAX_ATTEMPTS = 5;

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
   * @returns whether it did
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

  /**
   * Finds what any identifier that ctx prints refers to.
   * @throws HubError `usage` if several entries match
   */
  async identify(reference: string): Promise<Identity | undefined> {
    return (await import('./identify')).identify(this.loaded, reference, this.policy, async () => {
      if (!this.hasReceived) await this.receive();
      return this.loaded;
    });
  }

  /**
   * Resolves an identifier for the field `Replaces`, or for the status `Superseded by`.
   * @param prefersOwn takes this project's entry if another project's matches too, instead of failing
   */
  async findReference(reference: string, { prefersOwn = false } = {}): Promise<EntryReference | undefined> {
    const identity = await this.identify(reference);
    if (identity?.owner === 'another project') {
      const { origin, id, superseded_by: newestId = id } = identity.entry;
      return { origin, id: newestId };
    }
    if (!prefersOwn) await (await import('./identify')).lookUpAnywhere(this.loaded, reference, this.policy);
    return identity && { id: identity.id };
  }

  /** Finds the folder on this machine in which the user can change another project's entry. */
  async findOwnerFolder(entry: EntryView): Promise<string | undefined> {
    return (await import('./identify')).findOwnerFolder(this.loaded, entry);
  }

  /**
   * Returns an entry or rule with its state and versions.
   * @param id the ID of any version
   */
  findItem(id: string): Promise<ProjectItem | undefined> {
    return this.loaded.findItem(id);
  }

  /**
   * Like {@link findItem}, for text that the user is about to edit.
   * @throws HubError `bad_data` if it has copies
   */
  async findItemToEdit(id: string): Promise<ProjectItem> {
    const item = await this.loaded.requireItem(id);
    await assertUnambiguous(this.loaded, item.id);
    return item;
  }

  /** Returns the path of the decision record that an item comes from, relative to the project. */
  async findRecord(item: ProjectItem): Promise<string | undefined> {
    return (await import('./mirrored-records')).findRecord(this.loaded, item);
  }

  /** Says whether a new decision is an ADR, and in which folder. */
  async findDecisionPlace(hints: PlaceHints = {}): Promise<DecisionPlace> {
    return (await import('./record-folders')).findDecisionPlace(this.loaded, hints);
  }

  /**
   * Saves the user's answer in `project.yml`.
   * @param folder undefined for `.context`
   */
  async saveDecisionPlace(folder: string | undefined): Promise<void> {
    await (await import('./record-folders')).saveDecisionPlace(this.paths, folder);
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
    return (await import('./superseded-entries')).selectSuperseded(await this.listEntries(), replacementIds);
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

  /** See `predictDraft`. */
  async predictDraft(type: EntryType): Promise<string | undefined> {
    return (await import('./mark-drafts')).predictDraft(this.loaded, type);
  }

  /** Decides what a change would do. Changes no entry, and sends nothing. */
  async plan<K extends ChangeKind>(change: Change<K>): Promise<PlanOf<K>> {
    await this.receiveIfUnknown(change as Change);
    const { loaded } = this;
    const plan = (await (PLANNERS[change.kind] as Planner<K>)(loaded, change, this.policy)) as PlanOf<K>;
    const hasVersions = plan.steps.some(({ version }) => version !== undefined);
    return hasVersions ? (await import('./mark-drafts')).markDrafts(loaded, plan) : plan;
  }

  /**
   * Offers to join the sections that hold entries back, and writes those that the user agrees to.
   * @returns the plan, in which those entries are shared whole
   * @throws HubError `locked` if one has changed since the plan was made
   */
  async joinSections(plan: Plan, ask: (step: Step, sections: LeftOutSections) => Promise<boolean>): Promise<Plan> {
    const ids: string[] = [];
    for (const step of plan.steps) {
      const { id, leftOutSections } = step;
      if (leftOutSections === undefined || !(await ask(step, leftOutSections))) continue;
      await (await import('./join-sections')).writeJoinedEntry(this.loaded, step, leftOutSections);
      ids.push(id);
    }
    if (ids.length === 0) return plan;
    this.reload();
    const { steps } = await this.plan({ ...plan.shareOptions, kind: 'share', ids });
    return { ...plan, steps: [...new Map([...plan.steps, ...steps].map((step) => [step.id, step])).values()] };
  }

  /**
   * Writes the files, and then queues and sends. Once a file is written, a failure to share is an outcome.
   * @throws HubError `locked` if an item has changed since the plan was made
   */
  async apply(plan: Plan, options: SendOptions = {}): Promise<ChangeResult> {
    try {
      const savedSteps = await this.save(plan);
      const { steps, totals } = await this.send(plan, savedSteps, options);
      const finishedSteps: StepResult[] = [];
      for (const step of steps) finishedSteps.push(await this.clearFlag(step));
      return { steps: finishedSteps, outcomes: finishedSteps.flatMap(({ outcome }) => outcome ?? []), totals };
    } finally {
      this.reload();
    }
  }

  /** Plans and applies a change that needs no preview. */
  async change<K extends ChangeKind>(change: Change<K>, options?: SendOptions): Promise<ChangeResult> {
    for (let attempt = 1; ; attempt++) {
      const plan: Plan = await this.plan(change);
      // Another process may change the entry first. With one step, or only records, nothing has been written then.
      const kinds = plan.steps.map(({ edit }) => edit?.kind);
      const mayRetry = attempt < MAX_ATTEMPTS && (kinds.join() === 'update' || [...new Set(kinds)].join() === 'record');
      const result = await this.apply(plan, options).catch(
        onHubError((error) => (mayRetry ? undefined : Promise.reject(error)), 'locked'),
      );
      if (result !== undefined) return result;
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
    const { files = [], warnings = [] } = (await this.apply(plan)).steps[0]?.ruleUpdate ?? {};
    // Only now does the retirement repeat the shared text, and not an edit that was still queued.
    const retirement = await planRetirement().catch(
      onHubError(({ code, message }) => ({ steps: [{ id, type, title, refusal: { code, problem: message } }] })),
    );
    return { files, warnings, retirement };
  }

  /** Adds and updates the entries that other files contain. Sharing them is a change of its own. */
  async import(input: ImportInput): Promise<ImportResult> {
    const { signal } = this.loaded.options;
    const { importSources } = await import('./import-entries');
    const options = { project: this.project, ...(signal && { signal }) };
    return importSources(this.paths, input, options).finally(() => this.reload());
  }

  /** Adds a rule, or changes which rules apply. Editing, deleting and sharing one are changes like those of entries. */
  async changeRules(change: RuleChange): Promise<RuleChangeResult> {
    return (await import('./change-rules')).changeRules(this.loaded, change).finally(() => this.reload());
  }

  /**
   * Tells the owners of followed rules which of them apply here.
   * @returns notices for the user
   */
  async reportAdoption(): Promise<readonly string[]> {
    const { env, signal = new AbortController().signal } = this.loaded.options;
    return (await import('../follow/report-adoption')).reportAdoption({ paths: this.paths, env, signal });
  }

  /**
   * Makes merged drafts count. Nobody has asked for that, so nothing stays queued.
   * @returns what now counts, and whether the hub may accept the others later
   */
  async promote(): Promise<{ readonly merged: readonly MergedDraft[]; readonly mayRetry: boolean }> {
    const { steps, totals } = await this.change({ kind: 'promote' });
    await this.dropUnsent(steps);
    const merged = steps.flatMap(({ title, version, outcome }) =>
      version !== undefined && outcome?.kind === 'shared'
        ? { title, isRetired: getDeclaredStage(version) === 'obsolete' }
        : [],
    );
    if (merged.length > 0) await this.receive();
    return { merged, mayRetry: totals?.sendError?.codeInfo.retry === true };
  }

  /**
   * Withdraws a draft now or not at all. A queued withdrawal could hide work that its user has never seen.
   * @throws HubError if the hub doesn't confirm it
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
    return (await import('./unqueue')).dropRejected(this.loaded.getFolder(), id);
  }

  /** Lists the user's open drafts as of the last sync, and what has become of each. */
  async listOwnDrafts(): Promise<readonly OwnDraft[]> {
    return (await import('./own-drafts')).listOwnDrafts(this.loaded);
  }

  /** Lists the files of those rules that have never been committed on this branch. */
  async listUncommittedRules(ruleIds: readonly string[]): Promise<string[]> {
    return (await import('../share-states/uncommitted-rules')).listUncommittedRules(this.loaded.getFolder(), ruleIds);
  }

  /** Sends what the project's linked worktrees have queued. Call it before a sync, which then receives those entries. */
  async sendFromWorktrees(log: (message: string) => void) {
    const { signal = new AbortController().signal } = this.loaded.options;
    return (await import('../outbox/worktree-outboxes')).sendWorktreeOutboxes(this.loaded.getFolder(), { signal, log });
  }

  /** Sets or clears any project's flag, and then receives it, so that it shows at once. */
  async flag(entry: EntryName, flag: FlagChange, reason = ''): Promise<void> {
    const { flagEntry } = await import('./flag-and-retract');
    await flagEntry(this.paths.root, entry, flag, reason, this.loaded.options);
    await this.receive(REQUEST_TIMEOUT_MS);
  }

  /**
   * Erases the versions of an entry that this user shared, and makes the entries that it superseded current again.
   * @returns the hub's report, and those entries. `unshared` says that readers still see one as superseded.
   */
  async retract(id: string) {
    const ids = [id, ...((await this.loaded.readVersions()).get(id) ?? []).map((version) => version.id)];
    const { retractVersions } = await import('./flag-and-retract');
    const report = await retractVersions(this.paths.root, id, this.loaded.options).finally(() => this.reload());
    // Readers still have the entry if another user shared a version of it. An unreadable file must not make a completed
    // retraction look like a failure.
    const restored = report.others.length > 0 ? [] : await this.restore(ids).catch(onHubError(() => []));
    // Restoring an entry removes the retracted title from its status.
    const copies = report.copies.filter(
      (copy) => copy.place === undefined || !restored.some((entry) => entry.id === copy.id),
    );
    return { ...report, copies, restored };
  }

  /** Makes the entries that another one superseded current again. See {@link retract} for the result. */
  async restore(replacementIds: readonly string[], isLocal = false) {
    const { steps } = await this.change({ kind: 'restore', replacementIds, isLocal });
    const restored: { readonly id: string; readonly title: string; readonly unshared: boolean }[] = [];
    for (const { id, title } of steps) {
      const { state = 'local' } = (await this.findItem(id)) ?? {};
      restored.push({ id, title, unshared: !['local', 'shared', 'pending', 'retracted'].includes(state) });
    }
    return restored;
  }

  /** Git may have brought entries that a teammate has shared since the last sync. The hub would reject them as new. */
  private async receiveIfUnknown(change: Change): Promise<void> {
    if (change.kind !== 'share' || change.isAddition === true) return;
    if (this.hasReceived || findRepositoryRoot(this.paths.root) === undefined) return;
    const versions = await this.loaded.readVersions();
    if (!change.ids.every((id) => versions.has(id))) await this.receive();
  }

  /** Only for versions that repeat shared text, so that nothing is lost. */
  private async dropUnsent(steps: readonly StepResult[]): Promise<void> {
    const ids = steps.flatMap(({ version, outcome }) =>
      version !== undefined && outcome?.kind !== 'shared' ? version.id : [],
    );
    if (ids.length > 0) await (await import('./unqueue')).unqueueVersions(this.loaded.getFolder(), ids);
  }

  private async save({ steps }: Plan): Promise<StepResult[]> {
    const saveSteps = async (): Promise<StepResult[]> => {
      const savedSteps: StepResult[] = [];
      for (const step of steps) savedSteps.push(await this.unqueue(await editFiles(this.loaded, step)));
      return savedSteps;
    };
    const records = steps.flatMap(({ edit }) => (edit?.kind === 'record' ? edit : []));
    return records.length === 0
      ? saveSteps()
      : (await import('./record-files')).writeRecords(this.loaded, records, saveSteps);
  }

  private async unqueue(step: StepResult): Promise<StepResult> {
    if (step.unqueueReason === undefined) return step;
    const { unqueueDeleted, unqueueItem } = await import('./unqueue');
    if (step.unqueueReason === 'edited')
      return { ...step, wasUnqueued: await unqueueItem(this.loaded.getFolder(), step.id) };
    await unqueueDeleted(this.loaded.getFolder(), step.id);
    return step;
  }

  private async send(
    plan: Plan,
    steps: readonly StepResult[],
    options: SendOptions,
  ): Promise<Omit<ChangeResult, 'outcomes'>> {
    if (options.sendsQueued !== true && steps.every(({ version, refusal }) => (version ?? refusal) === undefined))
      return { steps };
    const sending = (await import('./send-steps')).sendSteps(this.loaded, plan, steps, options);
    if (!steps.some(({ isChanged }) => isChanged)) return sending;
    const refuse = (step: StepResult, error: HubError): StepResult =>
      (step.version ?? step.refusal) === undefined
        ? step
        : { ...step, outcome: { kind: 'refused', id: step.id, error } };
    return sending.catch(onHubError((error) => ({ steps: steps.map((step) => refuse(step, error)) })));
  }

  private async clearFlag(step: StepResult): Promise<StepResult> {
    const { id, type, clearsFlag, outcome } = step;
    if (clearsFlag === undefined) return step;
    if (outcome?.kind === 'refused' || (clearsFlag === 'version' && outcome?.kind !== 'shared'))
      return { ...step, clearsFlag: undefined };
    if (clearsFlag === 'version') return step;
    const clearing = this.flag({ origin: this.project, type, id }, 'unflagged').then(() => step);
    if (step.edit === undefined) return clearing;
    return clearing.catch(
      onHubError((error): StepResult => ({ ...step, clearsFlag: undefined, outcome: { kind: 'refused', id, error } })),
    );
  }
}

export async function openCheckout(paths: ProjectPaths, options: CheckoutOptions, policy: Policy): Promise<Checkout> {
  const project = await readProjectName(paths, options.env, options.onNotice ?? (() => undefined));
  return new Checkout(new LoadedProject(paths, project, options), policy);
}

export type { CheckoutOptions, OwnDraft, RuleChange, RuleChangeResult, SendOptions };
