/** Finds out whether another editor, such as Cursor beside VS Code, shares the CLI's copies and the local hub. */

import fs from 'node:fs';
import path from 'node:path';
import { listDirectory } from '../../core/machine/files/regular-file';
import { sha256Hex } from '../../core/machine/files/sha256';

const RECORD_PREFIX = 'editor-';

/** Returns the file that holds the path of an editor's extensions folder. It stays the same across updates. */
export const getEditorRecordPath = (home: string, extensionsDir: string): string =>
  path.join(home, 'bin', RECORD_PREFIX + sha256Hex(extensionsDir).slice(0, 16));

function listRecordedFolders(home: string): string[] {
  const binDir = path.join(home, 'bin');
  const records = listDirectory(binDir).filter((name) => name.startsWith(RECORD_PREFIX) && !name.endsWith('.tmp'));
  return records.map((name) => fs.readFileSync(path.join(binDir, name), 'utf8'));
}

/** Lists folders such as `~/.cursor/extensions`, because versions before 0.12.0 leave no record. */
const listUsualFolders = (userDir: string): string[] =>
  listDirectory(userDir)
    .filter((name) => name.startsWith('.'))
    .map((name) => path.join(userDir, name, 'extensions'));

/** An editor names an extension's folder after its ID and version. */
const toExtensionId = (folderName: string): string => folderName.replace(/-\d+\.\d+\.\d+.*/, '');

/**
 * Whether another editor still has the extension. That editor runs its own uninstall hook later.
 * @param home the user's ctx directory
 */
export function isInOtherEditor(extensionDir: string, home: string, userDir: string): boolean {
  const id = toExtensionId(path.basename(extensionDir));
  const ownFolder = fs.realpathSync.native(path.dirname(extensionDir));
  const hasExtension = (folder: string): boolean => listDirectory(folder).some((name) => toExtensionId(name) === id);
  const folders = [...listRecordedFolders(home), ...listUsualFolders(userDir)];
  return folders.filter(hasExtension).some((folder) => fs.realpathSync.native(folder) !== ownFolder);
}
