/** Finds the decision record (ADR) that a file contains. */

import type * as vscode from 'vscode';
import { toRelativePath } from '../../core/machine/files/relative-path';
import type { WorkspaceProjects } from './projects';

/** @returns undefined unless the file is exactly one record, which a decision log isn't */
export function findRecordInFile(projects: WorkspaceProjects, uri: vscode.Uri) {
  const project = projects.findByUri(uri);
  if (project === undefined) return undefined;
  const file = toRelativePath(project.paths.root, uri.fsPath);
  const [record, other] = project.records.all.filter(({ path }) => path === file);
  return record === undefined || other !== undefined ? undefined : { project, record };
}
