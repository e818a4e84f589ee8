/** Offers to switch a project to one file per entry, so that its pull requests don't conflict. */

import { getErrorMessage } from '../../../core/base/errors';
import {
  enableOneFilePerEntry,
  hasMainFiles,
  ONE_FILE_OFFER,
  usesOneFilePerEntry,
} from '../../../core/client/project/entry-files';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { findDefaultBranch, readCurrentBranch } from '../../../core/machine/git/default-branch';
import { queueNotification } from '../../common/notification-queue';
import { DISMISS_ACTION, showInfo, showSuccess } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import type { App } from '../common/app';

const OFFERED_PROJECTS_KEY = 'oneFileOffered';
const MAX_REMEMBERED_OFFERS = 200;

export async function showOneFileOffer(paths: ProjectPaths): Promise<void> {
  const run = async (): Promise<void> => {
    await enableOneFilePerEntry(paths);
    showSuccess('New entries get their own files. Commit .context/entries');
  };
  await showInfo(ONE_FILE_OFFER, { title: 'Use One File per Entry', run }, { ...DISMISS_ACTION, title: 'Not Now' });
}

async function isOnBranch({ root }: ProjectPaths): Promise<boolean> {
  const [branch, defaultBranch] = await Promise.all([readCurrentBranch(root), findDefaultBranch(root)]);
  return branch !== undefined && defaultBranch !== undefined && branch !== defaultBranch.name;
}

/** Makes the offer after a project's first share from a branch other than the default one. */
export async function offerOneFileOnBranch({ context, log }: App, { id, name, paths }: Project): Promise<void> {
  const listOfferedIds = (): readonly string[] => context.globalState.get(OFFERED_PROJECTS_KEY, []);
  if (usesOneFilePerEntry(paths) || !hasMainFiles(paths)) return;
  try {
    if (listOfferedIds().includes(id) || !(await isOnBranch(paths))) return;
    await context.globalState.update(OFFERED_PROJECTS_KEY, [...listOfferedIds().slice(-MAX_REMEMBERED_OFFERS), id]);
    await queueNotification(() => showOneFileOffer(paths));
  } catch (error) {
    log.error(`${name}: can't offer one file per entry: ${getErrorMessage(error)}`);
  }
}
