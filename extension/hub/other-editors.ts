/**
 * Finds out whether another editor, such as Cursor beside VS Code, also has the extension. Editors share the CLI's
 * copies and the local hub, so the uninstall hook asks before it removes them. Each editor leaves a small file that
 * says where its extensions are.
 */

import fs from 'node:fs';
import path from 'node:path';
import { listDirectory } from '../../core/machine/files/regular-file';
import { sha256Hex } from '../../core/machine/files/sha256';

const EDITOR_FILE_PREFIX = 'editor-';

/** Returns the file that contains the path of an editor's extensions folder. It stays the same across updates. */
export const getEditorFilePath = (home: string, extensionsDir: string): string =>
  path.join(home, 'bin', EDITOR_FILE_PREFIX + sha256Hex(extensionsDir).slice(0, 16));

function listSavedFolders(home: string): string[] {
  const binDir = path.join(home, 'bin');
  const editorFiles = listDirectory(binDir).filter(
    (name) => name.startsWith(EDITOR_FILE_PREFIX) && !name.endsWith('.tmp'),
  );
  return editorFiles.map((name) => fs.readFileSync(path.join(binDir, name), 'utf8'));
}

/** An editor names an extension's folder after its ID and version. */
const toExtensionId = (folderName: string): string => folderName.replace(/-\d+\.\d+\.\d+.*/, '');

/**
 * Whether another editor still has the extension. That editor runs its own uninstall hook later.
 * @param home the user's ctx directory
 */
export function isInOtherEditor(extensionDir: string, home: string): boolean {
  const id = toExtensionId(path.basename(extensionDir));
  const thisEditorFolder = fs.realpathSync.native(path.dirname(extensionDir));
  const hasExtension = (folder: string): boolean => listDirectory(folder).some((name) => toExtensionId(name) === id);
  return listSavedFolders(home)
    .filter(hasExtension)
    .some((folder) => fs.realpathSync.native(folder) !== thisEditorFolder);
}
