/** A connected project folder, for testing the client library without the CLI. */

import fs from 'node:fs';
import path from 'node:path';
import { projectPaths, type ProjectPaths } from '../../core/client/project/project-directory';
import { writeConnection, type Connection } from '../../core/client/state/connection-file';
import { ensureHubFolder, type HubFolder } from '../../core/client/state/hub-folder';
import { TEST_KEY } from './certificates';
import { tempDir } from './processes';

export interface TestProject {
  readonly dir: string;
  readonly paths: ProjectPaths;
  readonly env: Readonly<Record<string, string>>;
  readonly folder: HubFolder;
  readonly connect: (more?: Partial<Connection>) => Promise<void>;
}

/** Creates a local entry by writing a decision to the project's file. */
export function keepOwn(
  { files }: ProjectPaths,
  { id, content }: { readonly id: string; readonly content: string },
): void {
  fs.appendFileSync(files.decision, `\n## [2026-01-31] ${content.split('\n', 1)[0]}\n\n<!-- ctx:id=${id} -->\n`);
}

export function makeProject(name = 'alpha'): TestProject {
  const home = tempDir('ctx-client');
  const dir = path.join(home, name);
  fs.mkdirSync(path.join(dir, '.context'), { recursive: true });
  const paths = projectPaths(dir);
  const env = { HOME: home, USERPROFILE: home };
  const connect = (more: Partial<Connection> = {}): Promise<void> =>
    writeConnection(paths, env, {
      hub_addr: '127.0.0.1:9',
      trust: TEST_KEY.trust,
      token: name,
      project: name,
      client: 'ada@laptop',
      hub_id: '11111111-1111-4111-8111-111111111111',
      ...more,
    });
  return { dir, paths, env, folder: ensureHubFolder(paths, env), connect };
}
