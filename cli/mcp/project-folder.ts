/** Finds the project that an agent works in. Agents start servers in many places: in the project, at home, or in `/`. */
import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { McpServer } from '@modelcontextprotocol/server';
import { requireReadableProject } from '../../core/client/query/reader-project';
import { findProject } from '../../core/client/project/project-directory';
import { HubError, onHubError } from '../../core/base/errors';
import { userHome } from '../../core/machine/files/platform';
import type { ProgramIo } from '../../core/base/program-io';

/** An agent that offers folders but does not answer must not keep its own question waiting. */
const ROOTS_TIMEOUT_MS = 1_000;

/** Cursor names the folders of its window in one variable. */
const foldersIn = (list = ''): string[] => list.split(list.includes(',') ? ',' : path.delimiter);

function folderOfUri(uri: string): string[] {
  try {
    return [fileURLToPath(uri)];
  } catch {
    // A folder on another machine.
    return [];
  }
}

/** The folders that the agent has open. Only agents of the protocol of 2025 tell them, so the calls are outdated. */
function rootsOf({ server }: McpServer): () => Promise<readonly string[]> {
  let isSilent = false;
  return async () => {
    // eslint-disable-next-line @typescript-eslint/no-deprecated
    if (isSilent || server.getClientCapabilities()?.roots === undefined) return [];
    try {
      // eslint-disable-next-line @typescript-eslint/no-deprecated
      const { roots } = await server.listRoots(undefined, { timeout: ROOTS_TIMEOUT_MS });
      return roots.map(({ uri }) => uri);
    } catch {
      isSilent = true;
      return [];
    }
  };
}

/** @param given the folder of `--project` @returns finds the agent's project, or else where this process was started */
export function createProjectResolver(
  server: McpServer,
  { cwd, env }: Pick<ProgramIo, 'cwd' | 'env'>,
  given: string | undefined,
): () => Promise<string> {
  const askRoots = rootsOf(server);
  const isProject = (dir: string): boolean => path.isAbsolute(dir) && findProject(dir, userHome(env)) !== undefined;
  return async () => {
    if (given !== undefined) {
      const chosen = path.resolve(cwd, given);
      if (fs.existsSync(chosen)) return chosen;
      throw new HubError('config', `There is no folder ${chosen}. Correct --project where this server is set up.`);
    }
    const named = env['CLAUDE_PROJECT_DIR'];
    if (named !== undefined && isProject(named)) return named;
    const roots = (await askRoots()).flatMap(folderOfUri);
    const folder = [...roots, ...foldersIn(env['WORKSPACE_FOLDER_PATHS'])].find(isProject) ?? cwd;
    // On a machine that has joined a hub, agents also read outside of projects.
    if (await requireReadableProject(folder, env).catch(onHubError(() => undefined, 'config'))) return folder;
    throw new HubError('config', `${cwd} is in no project. Give the path of yours in the argument "folder".`);
  };
}
