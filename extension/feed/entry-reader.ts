/** Finds the project through which an entry's document is read. */
import * as vscode from 'vscode';
import { onHubError } from '../../core/base/errors';
import { projectPaths } from '../../core/client/project/project-directory';
import { loadReports } from '../../core/client/query/load-reports';
import { readConnection } from '../../core/client/state/connection-file';
import { findNewestVersion, type Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { NO_SHARES } from '../project/read-share-states';
import type { SourceId } from './feed-model';

export type EntryReader = Pick<Project, 'id' | 'paths' | 'origin' | 'shares' | 'getReports' | 'findReceived'>;

/** A link from a chat opens in whichever window was used last, so its hub may be that of a project elsewhere. */
export async function findReader(projects: WorkspaceProjects, source: SourceId): Promise<EntryReader | undefined> {
  const project = projects.byId(source);
  if (project !== undefined || !vscode.workspace.isTrusted) return project;
  const paths = projectPaths(source);
  const connection = await readConnection(paths, process.env).catch(onHubError(() => undefined));
  if (connection === undefined) return undefined;
  const { getReports } = await loadReports(paths, connection.project, process.env);
  const findReceived: EntryReader['findReceived'] = (name) => findNewestVersion(paths, name, () => undefined);
  return { id: source, paths, origin: connection.project, shares: NO_SHARES, getReports, findReceived };
}
