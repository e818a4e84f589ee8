/**
 * Finds the project that an agent is working in. Agents may start the server in the project, the home directory or `/`.
 */

import fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { McpServer } from '@modelcontextprotocol/server';
import { HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { findFirstProject, findRepository } from '../../core/client/records/find-project';
import { requireReadableProject } from '../../core/client/setup/reader-project';
import { userHome } from '../../core/machine/files/platform';

/** Keeps a tool call from hanging when a client advertises roots but never responds. */
const ROOTS_TIMEOUT_MS = 1_000;

/** Splits Cursor's list of workspace folders, which comes from an environment variable. */
const splitFolderList = (list = ''): string[] => list.split(list.includes(',') ? ',' : path.delimiter);

function toLocalFolder(uri: string): string[] {
  try {
    return [fileURLToPath(uri)];
  } catch {
    // The folder is on another machine.
    return [];
  }
}

/**
 * Returns a function that lists the agent's open folders. It uses deprecated calls because roots exist only in the 2025
 * version of the MCP protocol.
 */
function createRootLister({ server }: McpServer): () => Promise<readonly string[]> {
  let isUnresponsive = false;
  return async () => {
    // oxlint-disable-next-line typescript/no-deprecated
    if (isUnresponsive || server.getClientCapabilities()?.roots === undefined) return [];
    try {
      // oxlint-disable-next-line typescript/no-deprecated
      const { roots } = await server.listRoots(undefined, { timeout: ROOTS_TIMEOUT_MS });
      return roots.map(({ uri }) => uri);
    } catch {
      isUnresponsive = true;
      return [];
    }
  };
}

/** @param findsGuides whether any repository will do if the agent has no project open */
export type ProjectResolver = (findsGuides?: boolean) => Promise<string>;

/**
 * Creates a function that finds the agent's project. It tries these folders in order:
 * 1. the value of `--project`,
 * 2. the project that Claude Code names in `CLAUDE_PROJECT_DIR`,
 * 3. the first project among the folders that the agent has open,
 * 4. the working directory.
 * @param projectOption the value of `--project`
 */
export function createProjectResolver(
  server: McpServer,
  { cwd, env }: Pick<ProgramIo, 'cwd' | 'env'>,
  projectOption: string | undefined,
): ProjectResolver {
  const listRoots = createRootLister(server);
  const findFolder = async (folders: readonly string[]): Promise<string | undefined> => {
    const absoluteFolders = folders.filter((dir) => path.isAbsolute(dir));
    return (await findFirstProject(absoluteFolders, env))?.root;
  };
  return async (findsGuides = false) => {
    if (projectOption !== undefined) {
      const optionFolder = path.resolve(cwd, projectOption);
      if (fs.existsSync(optionFolder)) return optionFolder;
      throw new HubError(
        'config',
        `Folder ${optionFolder} does not exist. Fix --project in the MCP server configuration.`,
      );
    }

    const claudeProjectDir = await findFolder([env['CLAUDE_PROJECT_DIR'] ?? '']);
    if (claudeProjectDir !== undefined) return claudeProjectDir;

    const roots = (await listRoots()).flatMap(toLocalFolder);
    const openFolders = [...roots, ...splitFolderList(env['WORKSPACE_FOLDER_PATHS'])];
    const folder = (await findFolder(openFolders)) ?? cwd;
    if (findsGuides && folder === cwd && (await findFolder([cwd])) === undefined) {
      const isInRepository = (dir: string): boolean =>
        path.isAbsolute(dir) && findRepository(dir, userHome(env)) !== undefined;
      const repository = [env['CLAUDE_PROJECT_DIR'] ?? '', ...openFolders, cwd].find(isInRepository);
      if (repository !== undefined) return repository;
    }

    // On a machine that has joined a hub, agents can read entries even when they aren't running in a project.
    if (await requireReadableProject(folder, env).catch(onHubError(() => undefined, 'config'))) return folder;
    throw new HubError('config', `${cwd} is not in a project. Pass your project's path in the "folder" argument.`);
  };
}
