/**
 * Compares an organization's repositories on the code host with the hub's mirrors, and works out which mirrors to add
 * or change. It changes nothing but the hub's private clones. `apply.ts` carries the plan out.
 */

import { type ErrorCode, HubError } from '../../../core/base/errors';
import { shellCommand } from '../../../core/base/shell-quote';
import { pluralize } from '../../../core/base/units';
import { hasLimitedGuides, hasLimitedImages, type StoredMirror } from '../../data-dir/mirror-list';
import type { Organization } from '../../data-dir/organization-list';
import { ProjectTakenError } from '../choose-project';
import type { MirrorService } from '../mirror-service';
import { isArchived, toHubError } from '../pass-context';
import type { MirrorPreview } from '../preview';
import { getCloneUrl, getRepositoryName, isSameAddress } from './address';
import {
  createFilter,
  createRepositoryFinder,
  listUnusedGlobs,
  type MemberChange,
  type Omission,
  planMemberChange,
} from './compare';
import { HostClient, type Listing, type Repository } from './host-client';
import type { Progress } from './progress';
import { ProjectNames } from './project-names';
import { surveyRepository, type SurveyResult } from './survey';
import { readTokenFile } from './token-file';

/** A repository that isn't mirrored, although an operator may expect it to be. */
export interface RepositoryProblem {
  readonly name: string;
  readonly message: string;
  /** Set if something failed, which is tried again. */
  readonly code?: ErrorCode | undefined;
}

export interface Addition {
  readonly repository: Repository;
  readonly preview: MirrorPreview;
}

interface Member {
  readonly mirror: StoredMirror;
  readonly repository: Repository;
}

export interface OrganizationPlan {
  readonly organization: Organization;
  readonly repositoryCount: number;
  /** How many more repositories the host reports than it lists. */
  readonly hiddenCount: number;
  /** The repositories that its settings allow. */
  readonly selection: readonly Repository[];
  readonly additions: readonly Addition[];
  readonly changes: readonly MemberChange[];
  /** The present mirrors that start to publish guides or images. Only a preview with guides has this and the next. */
  readonly guideStarts?: readonly Addition[];
  /** The projects whose own `--no-guides` stays in effect. */
  readonly guideOptOuts?: readonly string[];
  /** How many repositories are left out that `--guides` would make projects. */
  readonly guideOnlyCount: number;
  /** The names of the repositories that are left out, for each reason. */
  readonly leftOut: Readonly<Record<Omission | 'empty' | 'removed', readonly string[]>>;
  readonly problems: readonly RepositoryProblem[];
  readonly unusedGlobs: readonly string[];
}

/** The cached result of examining a repository. It stays valid until the repository has another commit. */
export interface Examination {
  readonly survey: SurveyResult;
  readonly problem?: RepositoryProblem;
}

/** The result of examining a new repository. It is undefined if the repository has nothing to publish. */
type Outcome = MirrorPreview | RepositoryProblem | undefined;

export interface PlanOptions {
  /** Whether an operator has asked for the plan and will confirm it. Otherwise, the hub applies it unattended. */
  readonly isRequested: boolean;
  /** By clone address. Planning updates them. */
  readonly examinations: Map<string, Examination>;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

const describeUnreadable = (token: string): string =>
  token === ''
    ? "Its code isn't public, or it has no repository. To read it, pass --token-file and --private."
    : "The token can't read its code. Give the token's account the Reporter role, or leave it out with --exclude.";

export function describeFailure(organization: Organization, name: string, error: unknown): RepositoryProblem {
  const { code, message } = toHubError(error);
  if (!(error instanceof ProjectTakenError)) return { name, message, code };
  const command = shellCommand`ctx hub mirror ${getCloneUrl(organization, name)}`;
  return { name, message: `${error.reason} To name its project: ${command} --project <name>` };
}

export const createTakenError = (project: string): HubError =>
  new ProjectTakenError(`${project} already has another mirror.`);

/** Says what a new mirror would take from its project, which only an operator may decide. */
function describeLoss({ retired, drafted = [], replaces, settings: { project } }: MirrorPreview): string | undefined {
  if (retired.length > 0) return `retire ${pluralize(retired.length, 'entry', 'entries')} of ${project}`;
  if (drafted.length > 0) return `make drafts of ${pluralize(drafted.length, 'entry', 'entries')} of ${project}`;
  return replaces && `revoke the ${replaces} of the share job in ${project}`;
}

/** Sorts new repositories by what examining them found. If two want the same project name, the first gets it. */
function sortByOutcome(
  organization: Organization,
  repositories: readonly Repository[],
  outcomes: ReadonlyMap<Repository, Outcome>,
): { additions: Addition[]; problems: RepositoryProblem[]; emptyNames: string[] } {
  const additionsByProject = new Map<string, Addition>();
  const problems: RepositoryProblem[] = [];
  const emptyNames: string[] = [];
  for (const repository of repositories) {
    const outcome = outcomes.get(repository);
    if (outcome === undefined) {
      emptyNames.push(repository.name);
      continue;
    }
    if (!('settings' in outcome)) {
      problems.push(outcome);
      continue;
    }

    const { project } = outcome.settings;
    if (additionsByProject.has(project))
      problems.push(describeFailure(organization, repository.name, createTakenError(project)));
    else additionsByProject.set(project, { repository, preview: outcome });
  }
  return { additions: [...additionsByProject.values()], problems, emptyNames };
}

class Planner {
  private guideOnlyCount = 0;

  constructor(
    private readonly mirrors: MirrorService,
    private readonly organization: Organization,
    private readonly token: string,
    private readonly options: PlanOptions,
  ) {}

  async plan(): Promise<OrganizationPlan> {
    const { organization, options } = this;
    const { repositories, hiddenCount } = await this.listRepositories();
    const unusedGlobs = listUnusedGlobs(organization, repositories);
    const { include } = organization;
    if (options.isRequested && include.length > 0 && include.every((glob) => unusedGlobs.includes(glob)))
      throw new HubError('usage', `No repository matches --include ${include.join(', ')}, so nothing was changed.`);

    // Compare the existing mirrors with their repositories.
    const findOmission = createFilter(organization);
    const findRepository = createRepositoryFinder(organization, repositories);
    const pairs = this.mirrors.context.mirrors.all.map((mirror) => ({ mirror, repository: findRepository(mirror) }));
    const changes: MemberChange[] = [];
    for (const { mirror, repository } of pairs) {
      const member = { ...mirror, isArchived: isArchived(this.mirrors.context, mirror.project) };
      const omission = repository && findOmission(repository);
      const change = planMemberChange(organization, member, repository, omission, options.isRequested);
      if (change !== undefined) changes.push(change);
    }

    // Examine the other repositories, except those that the settings leave out, or whose mirror was removed.
    const mirrored = new Set(pairs.map(({ repository }) => repository));
    const leftOut: Record<keyof OrganizationPlan['leftOut'], string[]> = {
      private: [],
      fork: [],
      excluded: [],
      empty: [],
      removed: [],
    };
    const mirroredPairs = pairs.filter(({ repository }) => repository !== undefined);
    const projects = new Set(mirroredPairs.map(({ mirror }) => mirror.project));
    const names = new ProjectNames(organization.url, repositories, projects, await this.listOrphans());

    const newcomers: Repository[] = [];
    for (const repository of repositories) {
      if (mirrored.has(repository)) continue;
      const isRemoved = organization.mirroredIds.includes(repository.id) && names.findOrphan(repository) === undefined;
      const omission = findOmission(repository);
      if (omission !== undefined) leftOut[omission].push(repository.name);
      else if (isRemoved) leftOut.removed.push(repository.name);
      else newcomers.push(repository);
    }
    const outcomes = await this.examineAll(newcomers, names);
    options.signal.throwIfAborted();

    const { additions, problems, emptyNames } = sortByOutcome(organization, newcomers, outcomes);
    leftOut.empty = emptyNames;

    // The mirrors that stay may gain guides or images.
    const selection = repositories.filter((repository) => findOmission(repository) === undefined);
    const members: Member[] = [];
    for (const { mirror, repository } of pairs)
      if (repository !== undefined && selection.includes(repository)) members.push({ mirror, repository });

    return {
      ...(await this.planGuides(members, names, problems)),
      guideOnlyCount: this.guideOnlyCount,
      organization,
      repositoryCount: repositories.length,
      hiddenCount,
      selection,
      additions,
      changes,
      leftOut,
      problems,
      unusedGlobs,
    };
  }

  /** Previews the existing mirrors that would gain guides or images. That happens only if an operator confirms it. */
  private async planGuides(
    members: readonly Member[],
    names: ProjectNames,
    problems: RepositoryProblem[],
  ): Promise<Pick<OrganizationPlan, 'guideStarts' | 'guideOptOuts'>> {
    const { mirrors, organization, options, token } = this;
    if (organization.guides !== true || !options.isRequested) return {};

    const allGuides = organization.allGuides === true;
    const allImages = organization.allImages === true;
    const gainsImages = (mirror: StoredMirror): boolean => {
      if (organization.images !== true || mirror.guides === false) return false;
      return mirror.images === undefined || (allImages && hasLimitedImages(mirror));
    };
    const gainsGuides = (mirror: StoredMirror): boolean =>
      mirror.guides === undefined || (allGuides && hasLimitedGuides(mirror));
    const undecided = members
      .filter(({ mirror }) => gainsGuides(mirror) || gainsImages(mirror))
      .filter(({ mirror }) => !isArchived(mirrors.context, mirror.project));

    const starts = await options.progress.map(undecided, async ({ mirror, repository }) => {
      const { folder, project } = mirror;
      const request = {
        url: getCloneUrl(organization, repository.name),
        folder,
        project,
        continues: true,
        guides: true,
        allGuides: allGuides || (mirror.guides === true && !hasLimitedGuides(mirror)),
        ...(gainsImages(mirror) && { images: true, allImages }),
      };
      const member = { organization: organization.url, id: repository.id };
      try {
        const preview = await mirrors.preview(request, { member, token, ...names.getChoices(repository) });
        return [{ repository, preview }];
      } catch (error) {
        const { message, ...problem } = describeFailure(organization, repository.name, error);
        problems.push({
          ...problem,
          message: `Its guides stay as they are until you run this command again. ${message}`,
        });
        return [];
      }
    });

    const guideOptOuts = members.filter(({ mirror }) => mirror.guides === false).map(({ mirror }) => mirror.project);
    return { guideStarts: starts.flat(), guideOptOuts };
  }

  private listRepositories(): Promise<Listing> {
    const { organization } = this;
    const mirroredNames = new Map<number, string>();
    for (const { url, member } of this.mirrors.context.mirrors.all) {
      if (member?.organization === organization.url && member.pause !== 'missing')
        mirroredNames.set(member.id, getRepositoryName(organization, url));
    }
    return new HostClient(organization, this.token, this.options.signal).listRepositories(mirroredNames);
  }

  /** The mirrors that an operator may take over, because their node seems to be gone. */
  private async listOrphans(): Promise<ReadonlySet<string>> {
    const statuses = this.options.isRequested ? await this.mirrors.list() : [];
    const orphans = statuses.filter(({ state, stale, folder }) => state === 'elsewhere' && stale && !folder);
    return new Set(orphans.map(({ project }) => project));
  }

  private async examineAll(
    repositories: readonly Repository[],
    names: ProjectNames,
  ): Promise<ReadonlyMap<Repository, Outcome>> {
    const { organization } = this;
    const { examinations, progress } = this.options;
    // A rate limit may end a listing early. If the repositories that had nothing last time came first, they could use
    // up the limit every time, and the others would never be reached.
    const getRank = ({ name }: Repository): number =>
      Number(examinations.get(getCloneUrl(organization, name))?.survey.isProject === false);
    const sorted = [...repositories].sort((a, b) => getRank(a) - getRank(b));
    const outcomes = await progress.map(sorted, (repository) =>
      names
        .enqueue(repository, () => this.examine(repository, names))
        .catch((error: unknown) => describeFailure(organization, repository.name, error)),
    );
    return new Map(sorted.map((repository, index) => [repository, outcomes[index]]));
  }

  /** Surveys a repository's tip, and previews its mirror if it has anything to publish. */
  private async examine(repository: Repository, names: ProjectNames): Promise<Outcome> {
    const { mirrors, organization, token } = this;
    const { examinations, isRequested, signal } = this.options;
    const { id, name, defaultBranch } = repository;
    if (repository.isUnreadable === true) return { name, message: describeUnreadable(token) };
    if (defaultBranch === undefined) return undefined;

    const url = getCloneUrl(organization, name);
    const previous = examinations.get(url);
    const survey = await surveyRepository(mirrors.context, { url, token }, defaultBranch, previous?.survey, signal);
    // A preview downloads the history. So while the commit is the same, an unattended run repeats the last problem.
    if (survey === previous?.survey && previous.problem !== undefined && !isRequested) return previous.problem;
    examinations.set(url, { survey });

    // Pass `--guides` on, but never `--no-guides`. That would become the mirror's own setting, and stay in effect if
    // the operator later turned guides on for the organization.
    const guides = organization.guides === true ? true : undefined;
    const allGuides = !hasLimitedGuides(organization);
    // A limited consent doesn't make a project of a repository that has only guides.
    const publishesGuides = guides === true && allGuides && survey.hasGuides === true;
    if (!survey.isProject && !publishesGuides) {
      if (survey.hasGuides === true) this.guideOnlyCount++;
      return survey.hint === undefined ? undefined : { name, message: survey.hint };
    }

    try {
      // A mirror may still have this address, from another repository that has since been renamed or deleted.
      const namesake = mirrors.context.mirrors.all.find((mirror) => isSameAddress(mirror.url, url));
      if (namesake !== undefined) throw createTakenError(namesake.project);
      const project = names.findOrphan(repository);
      const request = {
        url,
        folder: '',
        guides,
        allGuides,
        ...(guides && organization.images === true && { images: true, allImages: organization.allImages === true }),
        ...(project !== undefined && { project, continues: true }),
      };
      const member = { organization: organization.url, id };
      const preview = await mirrors.preview(request, { member, token, ...names.getChoices(repository) });
      names.planned.add(preview.settings.project);

      // Unattended, add a mirror only if that takes nothing from its project.
      const loss = isRequested ? undefined : describeLoss(preview);
      if (loss === undefined) return preview;
      const problem = {
        name,
        message: `Mirroring it would ${loss}. To confirm that: ${shellCommand`ctx hub mirror ${url}`}`,
      };
      examinations.set(url, { survey, problem });
      return problem;
    } catch (error) {
      const problem = describeFailure(organization, name, error);
      // Remember a problem that trying again wouldn't solve.
      if (problem.code === undefined || problem.code === 'too_large') examinations.set(url, { survey, problem });
      return problem;
    }
  }
}

/** @throws HubError if the list of repositories can't be read in full */
export async function planOrganization(
  mirrors: MirrorService,
  organization: Organization,
  options: PlanOptions,
): Promise<OrganizationPlan> {
  await mirrors.load();
  return new Planner(mirrors, organization, await readTokenFile(organization.tokenFile), options).plan();
}
