/**
 * Carries out the plan from `plan.ts`: adds, changes and removes the mirrors of an organization's repositories. One
 * repository that fails doesn't stop the others.
 */

import { hasLimitedGuides, hasLimitedImages, type StoredMirror } from '../../data-dir/mirror-list';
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

const saveArchived = ({ context }: MirrorService, project: string, archived: boolean): Promise<void> =>
  changeMirror(context, project, (mirror) => ({ ...mirror, member: mirror.member && { ...mirror.member, archived } }));

/** Ends the pause after a restore. Adding the mirror again would do that too, but would also undo its archiving. */
const endRestorePause = ({ context }: MirrorService, project: string): Promise<void> =>
  changeMirror(context, project, (mirror) => ({ ...mirror, paused: false, position: context.hub.engine.head() }));

/**
 * Archives a mirror, unless its last pass failed. An archived mirror is no longer fetched, so it would never get the
 * commit that the pass missed. A later listing of the organization tries again.
 */
async function archive(mirrors: MirrorService, project: string): Promise<void> {
  if (mirrors.passes.find(project)?.failure !== undefined) return;
  await mirrors.archive(project);
  await saveArchived(mirrors, project, true);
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

  // Adding a mirror again ends both its archiving and its pause after a restore. So an archived mirror is added again
  // only to unarchive it.
  const addsAgain = kinds.includes(isArchived(mirrors.context, project) ? 'unarchive' : 'restart');
  if (addsAgain) {
    const { settings } = await mirrors.preview({ url, folder, project, continues: true });
    await mirrors.add(settings);
  } else if (kinds.includes('restart')) {
    await endRestorePause(mirrors, project);
  } else {
    await mirrors.update([project]);
  }

  if (kinds.includes('unarchive')) await saveArchived(mirrors, project, false);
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
  // Another node may take the organization over, or an operator may remove it, while the plan is being carried out.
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

  // Turn on guides and images, except where an operator has passed `--no-guides` since the preview.
  const starting = guideStarts
    .map(({ preview }) => preview.settings.project)
    .filter((project) => findMirror(mirrors.context, project)?.guides !== false);
  const listLacking = (lacks: (mirror: StoredMirror) => boolean): string[] =>
    mirrors.context.mirrors.all
      .filter((mirror) => starting.includes(mirror.project) && lacks(mirror))
      .map(({ project }) => project);

  const withoutGuides = listLacking((mirror) => mirror.guides !== true || hasLimitedGuides(mirror));
  if (withoutGuides.length > 0) await mirrors.setGuides(withoutGuides, true, organization.allGuides);
  const lacksImages = (mirror: StoredMirror): boolean =>
    mirror.images === undefined || (organization.allImages === true && hasLimitedImages(mirror));
  const withoutImages = organization.images === true ? listLacking(lacksImages) : [];
  if (withoutImages.length > 0) await mirrors.setImages(withoutImages, true, organization.allImages);

  await progress.map(starting, (project) => mirrors.update([project]));
  return problems.flat();
}
