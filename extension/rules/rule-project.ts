/** The projects that the Rules view shows: those of the workspace folders, and projects nested in those folders. */

import * as vscode from 'vscode';
import { HubError } from '../../core/base/errors';
import { projectPaths } from '../../core/client/project/project-directory';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { findEnclosingProjects } from '../language/rules/document-projects';
import type { Project } from '../project/project';
import { NO_SHARES } from '../project/read-share-states';

export type RuleProject = Pick<Project, 'id' | 'name' | 'paths' | 'origin' | 'status' | 'connection' | 'shares'>;

/** The window keeps no connection or share state for a nested project. */
export function createNestedProject(root: string): RuleProject {
  const name = vscode.workspace.asRelativePath(root);
  return {
    id: root,
    name,
    origin: name,
    paths: projectPaths(root),
    status: { kind: 'notConnected' },
    connection: undefined,
    shares: NO_SHARES,
  };
}

/** Lists the roots of the projects that contain the active editor's file and have rules. */
export function listActiveRuleRoots(): string[] {
  const uri = vscode.window.activeTextEditor?.document.uri;
  try {
    return uri?.scheme === 'file' ? findEnclosingProjects(uri.fsPath).filter(hasRuleFiles) : [];
  } catch (error) {
    if (error instanceof HubError) return [];
    throw error;
  }
}
