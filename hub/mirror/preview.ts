/**
 * Previews a mirror before it is added or changed: works out its settings, and what its first pass (one update from the
 * repository) would publish. It changes nothing but the hub's private clone of the repository.
 */

import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { isRepositoryClient } from '../../core/model/protocol/roles';
import { projectSchema } from '../../core/model/protocol/schemas';
import {
  hasLimitedGuides,
  hasLimitedImages,
  type Membership,
  type MirrorSettings,
  type StoredMirror,
} from '../data-dir/mirror-list';
import type { ClientDirectory } from '../state/client-directory';
import { inheritWithheld } from '../withholding/merge-withheld';
import { changeGuidePaths, changesGuidePaths } from './added-guides';
import { createUnrelatedHistoryError, parseBranchName } from './address';
import { chooseProject, type Newcomer } from './choose-project';
import type { CloneSource } from './clones';
import type { BranchTip, GuideRequest, GuideUpdate, PassPlan, PassReport, ProjectInfo, Remote } from './messages';
import { findMirror, getRemote, isArchived, type PassContext, retryWithNewClone } from './pass-context';
import { readProjectLog } from './project-log';
import { findBaseline, findLastCommit } from './run-pass';

export const previewRequestSchema = z.object({
  url: z.string(),
  folder: z.string(),
  project: projectSchema.optional(),
  /** `HEAD` is the default branch. */
  branch: z.string().optional(),
  records: z.array(z.string()).readonly().optional(),
  guides: z.boolean().optional(),
  /** False if `guides` only passes on an organization's limited consent. See `hasLimitedGuides`. */
  allGuides: z.boolean().optional(),
  addGuides: z.array(z.string()).readonly().optional(),
  dropGuides: z.array(z.string()).readonly().optional(),
  images: z.boolean().optional(),
  /** False if `images` only passes on an organization's limited consent. See `hasLimitedImages`. */
  allImages: z.boolean().optional(),
  reread: z.boolean().optional(),
  /**
   * Set if an existing mirror is only being continued. No operator has typed the address, so none has confirmed that it
   * may now have an unrelated history, and the preview fails if it does.
   */
  continues: z.boolean().optional(),
});
export type PreviewRequest = Readonly<z.infer<typeof previewRequestSchema>>;

/** The paths of the guides that readers would gain and lose. */
interface GuideChanges {
  readonly gained: readonly string[];
  readonly lost: readonly string[];
}

export interface MirrorPreview extends PassReport {
  readonly settings: MirrorSettings;
  readonly commit: string;
  /** What publishes for the repository now, and will be revoked. */
  readonly replaces: 'token' | 'link' | 'mirror' | undefined;
  /** Whether the project's mirror had another history. */
  readonly isUnrelated?: boolean;
  readonly wasArchived?: boolean;
  /** Set if the mirror publishes guides both before and after. */
  readonly guideChanges?: GuideChanges | undefined;
  /** The users, and the clients without a user, who may read the project. */
  readonly readers: readonly string[];
}

const listGuideChanges = ({ hashes }: GuideRequest, { changed, removed }: GuideUpdate): GuideChanges => ({
  gained: changed.map(({ path }) => path).filter((path) => !hashes.has(path)),
  lost: removed,
});

function listReaders(clients: ClientDirectory, project: string): readonly string[] {
  const mayRead = ({ access }: Pick<ReturnType<ClientDirectory['list']>[number], 'access'>): boolean => {
    if (access?.pending === true) return false;
    return access?.origins === undefined || access.origins.includes(project);
  };

  const names = new Set<string>();
  for (const person of clients.table.people) {
    if (person.removed_at === undefined && mayRead(person)) names.add(person.name);
  }
  for (const client of clients.list()) {
    if (clients.findActive(client.id) === undefined || isRepositoryClient(client)) continue;
    const isProjectMember = client.project === project && client.is_guest !== true;
    if (mayRead(client) || isProjectMember) names.add(client.person ?? client.client);
  }
  return [...names].sort();
}

/** What the hub already knows about the repository that is previewed. */
interface PreviewBasis {
  /** The mirror whose settings apply unless the request has others. */
  readonly existing: StoredMirror | undefined;
  readonly newcomer: Newcomer | undefined;
}

type BranchChoice = Partial<Pick<MirrorSettings, 'branch' | 'followsDefault'>>;
type BranchInfo = ProjectInfo & BranchTip & Pick<MirrorSettings, 'followsDefault'>;

/** @param previous the project's mirror, of which the hub knows only the branch if it runs on another node */
function chooseBranch({ branch }: PreviewRequest, previous: BranchChoice | undefined): BranchChoice {
  if (branch === 'HEAD') return { followsDefault: true };
  if (branch !== undefined) return { branch, followsDefault: false };
  if (previous?.followsDefault === true) return { followsDefault: true };
  return previous ?? {};
}

/** Fetches the chosen branch. Without a choice, that is the one that `project.yml` names, or the host's default. */
async function fetchBranch(
  context: PassContext,
  source: CloneSource & Remote,
  choice: BranchChoice,
  signal: AbortSignal,
): Promise<BranchInfo> {
  const { process } = context;
  const clone = context.clones.getPath(source);
  const read = async (branch: string | undefined): Promise<ProjectInfo & BranchTip> => {
    const remoteTip = await process.call('check', { ...source, clone, branch }, signal);
    const tip = await process.call('fetch', { ...remoteTip, ...source, clone }, signal);
    const project = await process.call('inspect', { clone, url: source.url, folder: source.folder }, signal);
    return { ...project, ...tip };
  };

  const info = await retryWithNewClone(clone, () => read(choice.branch));
  const hasChoice = choice.branch !== undefined || choice.followsDefault === true;
  if (hasChoice) return { ...info, followsDefault: choice.followsDefault };

  // `info.branch` is now the host's default branch, and `info.defaultBranch` is the one that `project.yml` names.
  if (info.defaultBranch === undefined) return { ...info, followsDefault: true };
  if (info.defaultBranch === info.branch) return info;
  return { ...(await read(parseBranchName(info.defaultBranch))), followsDefault: false };
}

/** Finds the organization that a mirror belongs to. A paused membership isn't kept when the mirror is added again. */
function findMembership(
  { organizations }: PassContext,
  url: string,
  { existing, newcomer }: PreviewBasis,
): Membership | undefined {
  const keepsMembership = existing?.url === url && existing.member?.pause === undefined;
  const existingMember = keepsMembership ? existing.member : undefined;
  return newcomer?.member ?? existingMember ?? organizations.findMember(url)?.member;
}

export async function previewMirror(
  context: PassContext,
  request: PreviewRequest,
  basis: PreviewBasis,
  signal: AbortSignal,
): Promise<MirrorPreview> {
  const { hub, process } = context;
  const { clients } = hub.engine;
  const { existing, newcomer } = basis;
  const { url, folder, records = existing?.records ?? [] } = request;

  // Fetch the branch.
  const namedProject = request.project ?? existing?.project;
  // The client table knows a project's mirror even if another node runs it.
  const registered = clients.findMirror(namedProject ?? '')?.mirror;
  const isSameFolder = (registered?.folder ?? '') === folder;
  const previous = existing ?? (isSameFolder ? registered : undefined);
  const source = { url, folder, member: findMembership(context, url, basis) };
  const remote = { url, folder, token: newcomer?.token ?? (await getRemote(context, source)).token };
  const choice = chooseBranch(request, previous);
  const info = await fetchBranch(context, remote, choice, signal);
  const { branch, followsDefault, commit, repositories } = info;

  // Work out the settings. An option that the request omits keeps the existing mirror's value.
  const hasEntries = async (name: string): Promise<boolean> => (await hub.lines.count(name)).versions > 0;
  const project = namedProject ?? (await chooseProject(info, clients, hasEntries, newcomer));
  const baseline = existing && findBaseline(context, existing);
  const isUnrelated =
    previous?.repository !== undefined && repositories.length > 0 && !repositories.includes(previous.repository);

  // If the history is unrelated, the operator's consent to guides and images was for another repository.
  const relatedMirror = isUnrelated ? undefined : existing;
  const guides = request.guides ?? relatedMirror?.guides;
  if (request.images === true && guides !== true)
    throw new HubError('usage', 'Nothing was changed, because --images needs --guides.');
  const guideOptions = guides === true ? relatedMirror : undefined;
  const images = request.images ?? guideOptions?.images;
  // A limited consent to images or guides stays limited until its option is repeated.
  const keepsLimitedImages =
    request.images === undefined && guideOptions !== undefined && hasLimitedImages(guideOptions);

  const repository = repositories.at(-1);
  const keepsLimitedGuides =
    request.guides === undefined && relatedMirror !== undefined && hasLimitedGuides(relatedMirror);
  // Added paths would have no effect while the consent is limited.
  if (request.addGuides !== undefined && (guides !== true || keepsLimitedGuides))
    throw new HubError('usage', 'Nothing was changed, because --add-guides needs --guides.');
  const keptPaths = guideOptions?.addedGuides;
  const addedGuides = changesGuidePaths(request) ? changeGuidePaths(keptPaths ?? [], request) : keptPaths;

  const settings = {
    ...source,
    project,
    branch,
    followsDefault,
    records,
    repository,
    baseline,
    guides,
    allGuides: request.allGuides ?? !keepsLimitedGuides,
    addedGuides,
    images,
    allImages: request.allImages ?? !keepsLimitedImages,
    guideCommit: relatedMirror?.guideCommit,
    pinnedPaths: relatedMirror?.pinnedPaths,
    agreedGuides: relatedMirror?.agreedGuides,
    templateLines: existing?.templateLines,
  };
  if (isUnrelated && request.continues === true) throw createUnrelatedHistoryError(settings);

  // Plan the first pass, without storing anything.
  const changesRecordFolders = records.join('\n') !== (existing?.records ?? records).join('\n');
  const replacesOtherNodesMirror = previous !== undefined && existing === undefined;
  const planRequest = {
    clone: context.clones.getPath(source),
    settings: inheritWithheld(findMirror(context, project), settings),
    log: await readProjectLog(hub, project, await hub.lines.count(project)),
    allowed: existing?.allowed ?? [],
    guides: await context.guides.prepare(project, existing?.keptLines, true),
    lastCommit: findLastCommit(context, project),
    // A change of `--records` implies `--reread`. Otherwise the files that wait for a reread would ignore the change.
    reread: request.reread === true || changesRecordFolders,
    mayLackRecords: replacesOtherNodesMirror && request.records === undefined && !isUnrelated,
  };
  const plan = (): Promise<PassPlan> => process.call('plan', planRequest, signal);
  const fetchAndPlan = (): Promise<PassPlan> => fetchBranch(context, remote, choice, signal).then(plan);
  const { versions: _, guideUpdate, ...report } = await retryWithNewClone(planRequest.clone, plan, fetchAndPlan);

  const keepsGuides = existing?.guides === true && guideUpdate !== undefined;
  return {
    ...report,
    // These two lists may be too long for the request that adds the mirror, which keeps the stored ones.
    settings: {
      ...settings,
      baseline: report.baseline,
      ...report.guideCheck,
      agreedGuides: undefined,
      shadowedImages: undefined,
    },
    commit,
    replaces: hub.mirrorAdmin.findPublisherKind(project),
    isUnrelated,
    wasArchived: isArchived(context, project),
    guideChanges: keepsGuides ? listGuideChanges(planRequest.guides, guideUpdate) : undefined,
    readers: listReaders(clients, project),
  };
}
