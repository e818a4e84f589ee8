/** Finds a project's decision records in a list of its files, for `ctx import` and for mirrors. No I/O. */
import path from 'node:path';
import { compareStrings } from '../markdown/fields';
import {
  isAgentInstructions,
  isDefaultLocation,
  isImportable,
  isProjectFolder,
} from '../records/formats/source-locations';

/** Whether a file is the setting of adr-tools, which holds the path of the records. */
export const isAdrDirFile = (file: string): boolean => /(?:^|\/)\.adr-dir$/.test(file) && isProjectFolder(file);

/** Matches `0007-queue.md`, `ADR-7.md` and `0007-queue/README.md`, also in a subfolder. */
const NUMBERED_RECORD = /(?:^|\/)(?:[a-z]{1,8}[-_ ]?)?\d[^/]*(?:\/(?:readme|index)\.\w+)?$/i;

/** Returns the folder that an `.adr-dir` file names, with a trailing slash, or '' for the project's root. */
function parseAdrDir(file: string, text: string): string {
  const [name = ''] = text.trim().split(/[\r\n]/, 1);
  const folder = path.posix.join(path.posix.dirname(file), name.trim().replaceAll('\\', '/'), '/');
  return folder === './' ? '' : folder;
}

export interface FoundRecords {
  /** The files that may hold decisions, sorted by path. */
  readonly records: readonly string[];
  /** The `.adr-dir` files that name a folder without records. */
  readonly problems: readonly { readonly source: string; readonly reason: string }[];
}

/**
 * @param files the project's files, with `/` separators
 * @param adrDirTexts the text of each file for which {@link isAdrDirFile} is true
 */
export function findRecords(files: readonly string[], adrDirTexts: ReadonlyMap<string, string>): FoundRecords {
  const documents = files.filter(isImportable);
  const records = new Set(documents.filter((file) => isDefaultLocation(file) && !isAgentInstructions(file)));
  const problems = [...adrDirTexts].flatMap(([source, text]) => {
    const folder = parseAdrDir(source, text);
    // A folder such as `docs`, or the project's root, also has other documents.
    const isOwnFolder = source === `${folder}.adr-dir`;
    const namedRecords = documents.filter((file) => {
      if (!file.startsWith(folder)) return false;
      const name = file.slice(folder.length);
      if (isOwnFolder) return !name.includes('/') && NUMBERED_RECORD.test(name);
      return (
        !isAgentInstructions(file) && (!name.includes('/') || (NUMBERED_RECORD.test(name) && isProjectFolder(name)))
      );
    });
    for (const file of namedRecords) records.add(file);
    const reason = `It names the folder "${folder === '' ? '.' : folder}", but this project has no records there.`;
    return namedRecords.length === 0 ? [{ source, reason }] : [];
  });
  return { records: [...records].sort(compareStrings), problems };
}
