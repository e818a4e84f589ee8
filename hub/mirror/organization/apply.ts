/** Carries out an organization's plan. One repository that fails doesn't stop the others. */

import { hasFormerGuides, type StoredMirror } from '../../data-dir/mirror-list';
import type { MirrorService } from '../mirror-service';
import { changeMirror, findMirror, isArchived } from '../pass-context';
import type { MemberChange } from './compare';
import type { Organizations } from './organizations';
import {
  type Addition,
  createTakenError,
  describeFailure,
  type OrganizationPlan,
  type RepositoryProblem,
} from './plan';
import type { Progress } from './progress';

const recordArchived = ({ context }: MirrorService, project: string, archived: boolean): Promise<void> =>
  changeMirror(context, project, (mirror) => ({ ...mirror, member: mirror.member && { ...mirror.member, archived } }));

/** Ends the pause after a restore without adding the mirror again, which would also undo its archiving. */
const endRestorePause = ({ context }: MirrorService, project: string): Promise<void> =>
  changeMirror(context, project, (mirror) => ({ ...mirror, paused: false, position: context.hub.engine.head() }));

/** Archives a mirror, unless its last pass failed. It then lacks the last commit, so a later listing archives it. */
async function archive(mirrors: MirrorService, project: string): Promise<void> {
  if (mirrors.passes.find(project)?.failure !== undefined) return;
  await mirrors.archive(project);
  await recordArchived(mirrors, project, true);
}

async function add(mirrors: MirrorService, { repository, preview: { settings, replaces } }: Addition): Promise<void> {
  // The name may have been taken since the preview.
  const isMirrored = mirrors.context.hub.engine.clients.findMirror(settings.project) !== undefined;
  if (isMirrored && replaces !== 'mirror') throw createTakenError(settings.project);
  await mirrors.add(settings);
  if (repository.isArchived) await archive(mirrors, settings.project);
}

async function change(mirrors: MirrorService, { kinds, project, url, folder, member }: MemberChange): Promise<void> {
  const mirror = findMirror(mirrors.context, project);
  if (mirror === undefined) return;
  if (kinds.includes('remove')) {
    await mirrors.remove(project);
    return;
  }

  await mirrors.relink(project, url, member);
  const restarts = kinds.includes(isArchived(mirrors.context, project) ? 'unarchive' : 'restart');
  if (restarts) await mirrors.add((await mirrors.preview({ url, folder, project, continues: true })).settings);
  else if (kinds.includes('restart')) await endRestorePause(mirrors, project);
  else await mirrors.update([project]);
  if (kinds.includes('unarchive')) await recordArchived(mirrors, project, false);
  if (kinds.includes('archive')) await archive(mirrors, project);
}

/**
 * Changes and adds the plan's mirrors, and then turns on the guides and images that the operator has agreed to.
 * @returns the repositories that failed
 */
export async function applyPlan(
  mirrors: MirrorService,
  organizations: Organizations,
  { organization, changes, additions, guideStarts = [] }: OrganizationPlan,
  progress: Progress,
  signal: AbortSignal,
): Promise<readonly RepositoryProblem[]> {
  const requireCurrent = async (): Promise<void> => {
    await mirrors.load();
    organizations.requireCurrent(organization);
  };

  const steps = [
    ...changes.map((item) => ({ name: item.name, run: () => change(mirrors, item) })),
    ...additions.map((item) => ({ name: item.repository.name, run: () => add(mirrors, item) })),
  ];
  const problems = await progress.map(steps, async ({ name, run }) => {
    try {
      signal.throwIfAborted();
      await requireCurrent();
      await run();
      return [];
    } catch (error) {
      return [describeFailure(organization, name, error)];
    }
  });

  await requireCurrent();
  // An operator may have said no since the preview.
  const starting = guideStarts
    .map(({ preview }) => preview.settings.project)
    .filter((project) => findMirror(mirrors.context, project)?.guides !== false);
  const listLacking = (lacks: (mirror: StoredMirror) => boolean): string[] =>
    mirrors.context.mirrors.all
      .filter((mirror) => starting.includes(mirror.project) && lacks(mirror))
      .map(({ project }) => project);

  const withoutGuides = listLacking((mirror) => mirror.guides !== true || hasFormerGuides(mirror));
  if (withoutGuides.length > 0) await mirrors.setGuides(withoutGuides, true, organization.allGuides);
  const withoutImages = listLacking(({ images }) => organization.images === true && images === undefined);
  if (withoutImages.length > 0) await mirrors.setImages(withoutImages, true);

  await progress.map(starting, (project) => mirrors.update([project]));
  return problems.flat();
}
