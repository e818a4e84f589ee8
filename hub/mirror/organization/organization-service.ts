/**
 * Adds and removes organizations, and keeps their mirrors in step with their repositories. An organization is a group
 * of repositories on a code host. A "listing" asks the host for them, about once an hour. `plan.ts` then works out
 * which mirrors to add or change, and `apply.ts` does it.
 */

import { randomUUID } from 'node:crypto';
import type { Logger } from 'pino';
import { HubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { HOUR_MS } from '../../../core/base/units';
import type { StoredMirror } from '../../data-dir/mirror-list';
import type { Organization } from '../../data-dir/organization-list';
import { CHECK_INTERVAL_MS } from '../limits';
import type { CallFailure } from '../messages';
import type { MirrorService } from '../mirror-service';
import { isArchived, toCallFailure, toHubError } from '../pass-context';
import { describeRestore } from '../pauses';
import type { RunnerNode } from '../sharing/silent-nodes';
import { applyPlan } from './apply';
import { checkPublicAccess, type PublicAccess } from './host-client';
import type { Organizations } from './organizations';
import { type Examination, type OrganizationPlan, planOrganization } from './plan';
import { Progress } from './progress';
import { type OrganizationRequest, resolveSettings } from './settings';

/** The pause before a listing that comes early, because one has failed or a mirror has. */
const RETRY_MS = 5 * CHECK_INTERVAL_MS;

type Outcome = Pick<
  OrganizationPlan,
  'repositoryCount' | 'hiddenCount' | 'leftOut' | 'problems' | 'unusedGlobs' | 'guideOnlyCount'
> & {
  readonly checkedAt: string;
};

export interface OrganizationStatus {
  readonly organization: Organization;
  readonly state: 'ok' | 'starting' | 'failing' | 'paused';
  readonly failure?: CallFailure | undefined;
  /** The node that lists it, if that is another one. */
  readonly node?: RunnerNode | undefined;
  /** What the last complete listing has found. */
  readonly outcome?: Outcome | undefined;
}

export interface OrganizationPreview extends Omit<OrganizationPlan, 'selection'> {
  readonly planId: string;
  /** Set if the organization has a token and public repositories. */
  readonly publicAccess?: PublicAccess | undefined;
}

/** What has happened to an organization since the hub started. */
interface Activity extends Pick<OrganizationStatus, 'failure' | 'outcome'> {
  /** When the next listing is due, on the clock of `performance.now()`. */
  readonly dueAtMs: number;
  /** The earliest time at which a mirror that starts to fail causes a listing. */
  readonly retryAtMs: number;
  /** The projects that were failing after the last listing. */
  readonly failingProjects: ReadonlySet<string>;
}

export class OrganizationService {
  readonly progress = new Progress();
  private readonly activities = new Map<string, Activity>();
  private readonly examinations = new Map<string, Examination>();
  private readonly queue = new SerialQueue();
  private readonly closing = new AbortController();
  private timer: NodeJS.Timeout | undefined;
  /** The plan that waits for an operator's answer. */
  private pending: (OrganizationPlan & { readonly planId: string }) | undefined;

  constructor(
    private readonly organizations: Organizations,
    private readonly mirrors: MirrorService,
    private readonly log: Logger,
  ) {}

  start(): void {
    this.update((url) => this.isDue(url)).catch((error: unknown) => this.log.error(toHubError(error).message));
    this.timer = setInterval(() => {
      // The error was logged at the start, and `ctx hub mirror` repeats it.
      if (this.queue.size === 0) this.update((url) => this.isDue(url)).catch(() => undefined);
    }, CHECK_INTERVAL_MS).unref();
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    this.closing.abort(new HubError('going_away', 'The hub is stopping.'));
    await this.queue.settled();
  }

  describe(): readonly OrganizationStatus[] {
    return this.organizations.all.map((organization) => {
      if (organization.paused) return { organization, state: 'paused', failure: describeRestore('organization') };
      if (!this.isRunHere(organization))
        return { organization, state: 'ok', node: this.mirrors.nodes.describe(organization.runner) };
      const { failure, outcome } = this.activities.get(organization.url) ?? {};
      if (failure) return { organization, state: 'failing', failure, outcome };
      return { organization, state: outcome ? 'ok' : 'starting', failure, outcome };
    });
  }

  async list(): Promise<readonly OrganizationStatus[]> {
    await this.organizations.load();
    return this.describe();
  }

  preview(request: OrganizationRequest): Promise<OrganizationPreview> {
    return this.enqueue(async () => {
      this.mirrors.context.process.backoff.reset();
      const organization = await resolveSettings(this.organizations, request, this.closing.signal);
      this.pending = { ...(await this.plan(organization, { isRequested: true })), planId: randomUUID() };
      const { selection, ...preview } = this.pending;
      const example = selection.find(({ isPrivate }) => !isPrivate);
      if (example === undefined || organization.tokenFile === undefined) return preview;
      return { ...preview, publicAccess: await checkPublicAccess(organization, example, this.closing.signal) };
    });
  }

  /**
   * Does what a preview has shown.
   * @returns the projects that it has added or changed
   */
  add(planId: string, declinesGuides = false, declinesImages = false): Promise<readonly string[]> {
    return this.enqueue(async () => {
      const plan = this.pending;
      if (plan?.planId !== planId)
        throw new HubError('config', 'Nothing was changed, because the preview is outdated. Run the command again.');
      this.pending = undefined;
      const organization = await this.organizations.claim({
        ...plan.organization,
        ...(declinesGuides && { guides: false }),
        ...(declinesImages && { images: false }),
      });
      const visibility = plan.organization.includesPrivate ? 'private' : 'public';
      this.mirrors.context.hub.audit.note('mirror_organization', { by: 'control', visibility });
      await this.apply({ ...plan, organization });
      const previewed = [...plan.additions, ...(plan.guideStarts ?? [])];
      return [...plan.changes, ...previewed.map(({ preview }) => preview.settings)].map(({ project }) => project);
    });
  }

  /**
   * Turns off an organization's guides or images. It needs no listing, so it works while the code host is down.
   * @returns whether the organization is followed
   */
  async stopPublishing(address: string, kind: 'guides' | 'images'): Promise<boolean> {
    await Promise.all([this.organizations.load(), this.mirrors.load()]);
    const stopMembers = (): Promise<void> => {
      const members = this.listMembers(this.organizations.find(address)?.url ?? '');
      const projects = members.filter((member) => member[kind] === true).map(({ project }) => project);
      if (kind === 'guides') return this.mirrors.setGuides(projects, undefined);
      return this.mirrors.setImages(projects, undefined);
    };

    // A listing that is under way can take minutes, and may add more mirrors. So stop the present mirrors now, and do
    // it again once that listing is done.
    await stopMembers();
    return this.enqueue(async () => {
      const organization = this.organizations.find(address);
      if (organization === undefined) return false;
      this.pending = undefined;
      await this.organizations.change(organization.url, (stored) =>
        this.withNewEpoch({ ...stored, images: undefined, [kind]: false }),
      );
      await stopMembers();
      return true;
    });
  }

  /** Deletes the clones of a preview that wasn't accepted. */
  discard(planId: string): Promise<void> {
    return this.enqueue(async () => {
      if (this.pending?.planId !== planId) return;
      const { additions } = this.pending;
      this.pending = undefined;
      for (const { preview } of additions) await this.mirrors.discard(preview.settings);
    });
  }

  /** Lists the organizations' repositories, and makes the changes. Each organization's failure goes into its status. */
  update(isSelected: (url: string) => boolean = () => true): Promise<void> {
    return this.enqueue(async () => {
      for (const organization of this.organizations.all) {
        if (organization.paused || !isSelected(organization.url)) continue;
        await this.plan(organization, { isRequested: false })
          .then(async (plan) => {
            // This node has just listed it, so it can take over.
            const claimed = this.isRunHere(organization) ? organization : await this.organizations.claim(organization);
            await this.apply({ ...plan, organization: claimed });
          })
          .catch((error: unknown) => this.handleFailure(organization, toHubError(error)));
      }
    });
  }

  /**
   * Stops following an organization, and removes its mirrors. Archived ones stay, or their entries would look current.
   * @returns the removed projects
   */
  remove(address: string): Promise<readonly string[] | undefined> {
    return this.enqueue(async () => {
      const { url } = this.organizations.find(address) ?? {};
      if (url === undefined) return undefined;
      await this.mirrors.load();

      // If another node runs it, stop that node from adding more mirrors.
      await this.organizations.change(url, (stored) => this.withNewEpoch(stored));
      const projects = this.listMembers(url)
        .map(({ project }) => project)
        .filter((project) => !isArchived(this.mirrors.context, project));
      for (const project of projects) await this.mirrors.remove(project);

      // The archived mirrors that remain no longer belong to an organization.
      await this.mirrors.context.mirrors.update((mirrors) =>
        mirrors.map((mirror) => (mirror.member?.organization === url ? { ...mirror, member: undefined } : mirror)),
      );
      await this.organizations.remove(url);
      this.activities.delete(url);
      this.pending = undefined;
      return projects;
    });
  }

  private enqueue<T>(work: () => Promise<T>): Promise<T> {
    return this.queue.run(async () => {
      await this.organizations.load();
      await this.mirrors.load().catch(() => undefined); // Whatever needs the mirrors reports that.
      return work();
    });
  }

  private isRunHere(organization: Organization): boolean {
    return this.mirrors.context.sharing.isRunHere(organization);
  }

  /** Raises the epoch of an organization that another node runs, which ends any plan that that node is carrying out. */
  private withNewEpoch(organization: Organization): Organization {
    return this.isRunHere(organization) ? organization : { ...organization, epoch: (organization.epoch ?? 0) + 1 };
  }

  private listMembers(url: string): readonly StoredMirror[] {
    return this.mirrors.context.mirrors.all.filter(({ member }) => member?.organization === url);
  }

  private listFailingProjects(url: string): readonly string[] {
    const projects = this.listMembers(url).map(({ project }) => project);
    return projects.filter((project) => this.mirrors.passes.find(project)?.failure !== undefined);
  }

  /**
   * Whether to list an organization now: on schedule, when its runner is gone, and early when a mirror starts
   * to fail, because its repository may have been renamed, deleted or made private.
   */
  private isDue(url: string): boolean {
    const activity = this.activities.get(url);
    const organization = this.organizations.find(url);
    if (organization !== undefined && !this.isRunHere(organization)) {
      if (!this.mirrors.nodes.isGone(organization.runner)) return false;
      // If this node's last attempt to take over has failed, wait until the next one is due.
      return !activity?.failure || performance.now() >= activity.dueAtMs;
    }

    if (activity === undefined || performance.now() >= activity.dueAtMs) return true;
    const isNew = (project: string): boolean => !activity.failingProjects.has(project);
    return performance.now() >= activity.retryAtMs && this.listFailingProjects(url).some(isNew);
  }

  private plan(
    organization: Organization,
    { isRequested }: { readonly isRequested: boolean },
  ): Promise<OrganizationPlan> {
    const { examinations, progress, closing } = this;
    return planOrganization(this.mirrors, organization, {
      isRequested,
      examinations,
      progress,
      signal: closing.signal,
    });
  }

  /** Carries out a plan, remembers which repositories have been mirrored, and schedules the next listing. */
  private async apply(plan: OrganizationPlan): Promise<void> {
    const { organization, selection, repositoryCount, hiddenCount, leftOut, unusedGlobs, changes, additions } = plan;
    const { url } = organization;
    // A waiting preview would repeat or undo these changes.
    if (changes.length + additions.length > 0 && this.pending?.organization.url === url) this.pending = undefined;
    this.organizations.selections.set(url, selection);

    const previousIds = this.listMembers(url)
      .map(({ member }) => member?.id)
      .filter((id) => id !== undefined);
    const problems = [
      ...plan.problems,
      ...(await applyPlan(this.mirrors, this.organizations, plan, this.progress, this.closing.signal)),
    ];

    // Remember which repositories have had a mirror, so that one that an operator removes isn't added again.
    const excludedIds = new Set(changes.filter(({ kinds }) => kinds.includes('remove')).map(({ member }) => member.id));
    const failedNames = new Set(problems.map(({ name }) => name));
    const addedIds = additions
      .filter(({ repository }) => !failedNames.has(repository.name))
      .map(({ repository }) => repository.id);
    const allIds = new Set([...organization.mirroredIds, ...previousIds, ...addedIds]);
    const mirroredIds = [...allIds].filter((id) => !excludedIds.has(id));
    if (mirroredIds.join() !== organization.mirroredIds.join())
      await this.organizations.change(url, (stored) => ({ ...stored, mirroredIds }));

    // Log the changes, and the problems that are new.
    for (const { project, kinds, member } of changes)
      this.log.info({ project, changes: kinds, pause: member.pause }, "a mirror's repository has changed");
    const previousProblemNames = new Set(this.activities.get(url)?.outcome?.problems.map(({ name }) => name));
    for (const { name, message } of problems)
      if (!previousProblemNames.has(name)) this.log.warn({ repository: name }, `repository not mirrored: ${message}`);

    const isRateLimited = problems.some(({ code }) => code === 'rate_limited');
    this.activities.set(url, {
      outcome: {
        repositoryCount,
        hiddenCount,
        leftOut,
        problems,
        unusedGlobs,
        guideOnlyCount: plan.guideOnlyCount,
        checkedAt: new Date().toISOString(),
      },
      dueAtMs: performance.now() + (isRateLimited ? RETRY_MS : HOUR_MS),
      retryAtMs: performance.now() + RETRY_MS,
      failingProjects: new Set(this.listFailingProjects(url)),
    });
  }

  private handleFailure({ url }: Organization, error: HubError): void {
    if (this.closing.signal.aborted) return;
    const { failure, outcome } = this.activities.get(url) ?? {};
    if (failure?.problem !== error.problem) this.log.warn(`listing an organization failed: ${error.problem}`);
    const dueAtMs = performance.now() + Math.max(RETRY_MS, error.retryAfterMs ?? 0);
    this.activities.set(url, {
      outcome,
      failure: toCallFailure(error),
      dueAtMs,
      retryAtMs: dueAtMs,
      failingProjects: new Set(),
    });
  }
}
