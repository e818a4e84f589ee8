/** Moves the read mark that 0.3 kept in each workspace's state into the file that all windows share. */

import type * as vscode from 'vscode';
import { updateReadMark } from '../../../core/client/cache/read-marks';
import type { ReadMark } from '../../../core/model/entry/read-mark';
import type { Project } from '../../project/project';

export async function moveWorkspaceReadMark(project: Project, workspaceState: vscode.Memento): Promise<void> {
  const key = `read:${project.id}:${project.connection?.hubId ?? ''}`;
  const oldMark = workspaceState.get<ReadMark>(key);
  if (oldMark === undefined) return;
  const newMark = await updateReadMark(project.paths, process.env, (mark) => mark, oldMark);
  if (newMark !== undefined) await workspaceState.update(key, undefined);
}
