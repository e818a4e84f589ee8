/** Finds the folder on this machine in which the user can edit an entry of another project. */
import { onHubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import type { ProjectPaths } from '../project/project-directory';
import { listConnectedProjects } from '../state/connected-projects';
import { readConnection } from '../state/connection-file';
import { findLocalItem } from './local-item';

/** Prefers a folder whose files have the entry, and a main checkout to its worktrees. */
export async function findOwnCheckout(
  paths: ProjectPaths,
  env: Env,
  { origin = '', id }: { readonly origin?: string | undefined; readonly id: string },
): Promise<string | undefined> {
  const currentConnection = await readConnection(paths, env).catch(onHubError(() => undefined));
  if (origin === '' || origin === currentConnection?.project) return undefined;
  const folders = (await listConnectedProjects(env))
    .filter(
      ({ connection: { hub_id, project } }) => project === origin && hub_id === (currentConnection?.hub_id ?? hub_id),
    )
    .sort((a, b) => Number(a.link !== undefined) - Number(b.link !== undefined))
    .flatMap(({ folder }) => folder ?? []);
  for (const folder of folders) {
    const lookup = await findLocalItem(folder, origin, id).catch(onHubError(() => undefined));
    if (lookup?.item !== undefined) return folder.realRoot;
  }
  return folders[0]?.realRoot;
}
