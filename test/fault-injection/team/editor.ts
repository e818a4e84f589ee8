/** Reads what the editor shows, through the extension's modules that don't need VS Code. */

import { readLocalEntries } from '../../../core/client/project/local-entries';
import { projectPaths } from '../../../core/client/project/project-directory';
import { ensureHubFolder } from '../../../core/client/state/hub-folder';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { getSharedContent } from '../../../core/model/context-files/parse';
import { getCurrentState, lensTitle } from '../../../extension/language/share-states';
import { readShares } from '../../../extension/project/read-share-states';
import { findUnsharedEntries } from '../../../extension/share/unshared-entries';
import { FOLDERS } from './model';
import { findTopic, type Topic } from './texts';
import type { Folder } from './world';

export interface EditorView {
  readonly lenses: ReadonlyMap<Topic | undefined, { readonly state: string; readonly title: string }>;
  /** The entries and rules in the checklist for sharing. */
  readonly offered: ReadonlySet<Topic | undefined>;
}

export async function readEditor({ name, dir, env }: Folder): Promise<EditorView> {
  const { project } = FOLDERS[name];
  const folder = ensureHubFolder(projectPaths(dir), env);
  const { states } = await readShares(folder);
  const entries = await readLocalEntries(folder.project, project);
  const unshared = await findUnsharedEntries(folder, project);
  return {
    lenses: new Map(
      entries.map(({ id, entry }) => {
        const sha256 = sha256Hex(getSharedContent(entry));
        return [
          findTopic(entry.title),
          { state: getCurrentState(states[id], sha256), title: lensTitle(states[id], sha256) },
        ];
      }),
    ),
    offered: new Set(unshared.entries.map(({ title }) => findTopic(title))),
  };
}
