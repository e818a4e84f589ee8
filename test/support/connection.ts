/** Reads and modifies the signed connection file of a project that was registered with the CLI. */

import { projectPaths } from '../../core/client/project/project-directory';
import { readConnection, writeConnection, type Connection } from '../../core/client/state/connection-file';
import { TEST_KEY } from './certificates';
import type { CliProject } from './projects';

export async function connectionOf(project: CliProject): Promise<Connection> {
  const connection = await readConnection(projectPaths(project.dir), project.env);
  if (connection === undefined) throw new Error(`${project.dir} is not connected`);
  return connection;
}

export async function changeConnection(project: CliProject, more: Partial<Connection>): Promise<void> {
  await writeConnection(projectPaths(project.dir), project.env, { ...(await connectionOf(project)), ...more });
}

/** Connects a project without registering it, for example to an address where no hub is running. */
export function makeConnection(project: CliProject, more: Partial<Connection>): Promise<void> {
  return writeConnection(projectPaths(project.dir), project.env, {
    hub_addr: '127.0.0.1:9',
    trust: TEST_KEY.trust,
    token: 'alpha',
    project: 'alpha',
    client: 'ada@laptop',
    hub_id: '11111111-1111-4111-8111-111111111111',
    ...more,
  });
}
