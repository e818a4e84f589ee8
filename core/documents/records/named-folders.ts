/**
 * Reads the settings that tell `readRecords` where a project's decision records are: those in `.context/project.yml`,
 * and those of adr-tools (`.adr-dir`), Log4brains and Backstage.
 */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { getParent } from '../../base/parent-folder';
import { decodeSource } from './formats/source-text';
import { getName, isRecordSetting } from './paths';
import type { FileTree, SkippedFile } from './record';
import { parseSettings } from './settings';

export interface NamedFolder {
  /** A folder or a file. '' is the project's root. It matches no file if it leads out of the project. */
  readonly path: string;
  /** The file that names it, or undefined if the caller does. */
  readonly setting?: string;
  /** Set if it is listed under `records`. */
  readonly isListed?: boolean;
}

const MAX_SETTING_BYTES = 256 * 1024;
/** Matches the folder setting of Log4brains (`adrFolder: docs/adr`) or Backstage (`backstage.io/adr-location: …`). */
const FOLDER_LINE = /^[ \t-]*["']?(?:adrFolder|backstage\.io\/adr-location)["']?:[ \t]*["']?([^"'#\r\n]*)/gm;

function resolveFolder(base: string, name: string): string {
  const folder = path.posix.join(base, name.trim().replaceAll('\\', '/'), '.');
  return folder === '.' ? '' : folder.normalize('NFC');
}

/** Returns the folders that a `project.yml`, an `.adr-dir`, or a Log4brains or Backstage file names. */
function parseSetting(setting: string, bytes: Uint8Array): readonly NamedFolder[] {
  const toFolders = (base: string, names: readonly string[]): readonly NamedFolder[] =>
    names.map((name) => ({ path: resolveFolder(base, name), setting }));
  if (getName(setting) === 'project.yml') {
    const settings = parseSettings(bytes);
    if (settings === undefined) throw new HubError('bad_data', "It isn't valid YAML, so its settings were ignored.");
    const decisions = toFolders('.', settings.list('decisions')).filter((folder) => folder.path !== '.context');
    return [...toFolders('.', settings.list('records')).map((folder) => ({ ...folder, isListed: true })), ...decisions];
  }
  const text = decodeSource(bytes);
  const names =
    getName(setting) === '.adr-dir'
      ? text.trim().split(/[\r\n]/, 1)
      : [...text.matchAll(FOLDER_LINE)].map(([, name = '']) => name).filter((name) => name.trim() !== '');
  return toFolders(getParent(setting), names);
}

/** @param folders those that the caller names, which override all settings */
export async function listNamedFolders(
  tree: FileTree,
  folders: readonly string[],
  skipped: SkippedFile[],
): Promise<readonly NamedFolder[]> {
  if (folders.length > 0) return folders.map((name) => ({ path: resolveFolder('', name) }));
  return [...(await tree.read(tree.paths.filter(isRecordSetting), MAX_SETTING_BYTES))].flatMap(([setting, read]) => {
    try {
      return parseSetting(setting, read());
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      skipped.push({ path: setting, message: error.message, isError: true });
      return [];
    }
  });
}
