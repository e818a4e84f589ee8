/** Determines which files the language server handles, and what they contain. This module has no side effects. */

import { relative } from 'node:path';
import { isEntryFileName } from '../../core/client/project/project-directory';
import type { EntryType } from '../../core/model/entry/entry';
import { ENTRY_TYPES, getTypeInfo } from '../../core/model/entry/entry-types';

export interface ContextFileKind {
  /** The folder that contains `.context`. */
  readonly root: string;
  readonly type: EntryType;
  /**
   * - `own`: a file that the project's users write, such as `.context/DECISIONS.md`.
   * - `mirror`: a generated file with other projects' entries, such as `.context/hub/decisions.md`. It has nothing to
   *   do with a hub's mirror of a repository.
   * - `archive`: a file in another subfolder of `.context`.
   */
  readonly role: 'own' | 'mirror' | 'archive';
}

const TYPES_BY_PLURAL = new Map(ENTRY_TYPES.map((type) => [getTypeInfo(type).plural.toLowerCase(), type]));
/**
 * Matches an entry file's path in `.context`, such as `DECISIONS.md` or `hub/decisions.md`. Captures the `hub` folder,
 * if the file is in it, and the plural of the entry type.
 */
const ENTRY_FILE = new RegExp(`^(?:(hub)/)?(?:(?:.*/)?)(${[...TYPES_BY_PLURAL.keys()].join('|')})[\\w.-]*\\.md$`, 'i');

/** @param file an absolute path with either kind of slash */
export function classifyContextFile(file: string): ContextFileKind | undefined {
  const path = file.replaceAll('\\', '/');
  const index = path.lastIndexOf('/.context/');
  if (index === -1) return undefined;

  const pathInContext = path.slice(index + '/.context/'.length);
  const [topFolder, folder = '', ...rest] = pathInContext.split('/');
  if (topFolder?.toLowerCase() === 'entries') {
    const type = isEntryFileName(rest.at(-1) ?? '') ? TYPES_BY_PLURAL.get(folder.toLowerCase()) : undefined;
    return type && { root: path.slice(0, index), type, role: 'own' };
  }

  const match = ENTRY_FILE.exec(pathInContext);
  const type = match === null ? undefined : TYPES_BY_PLURAL.get((match[2] ?? '').toLowerCase());
  if (match === null || type === undefined) return undefined;
  const root = path.slice(0, index);
  if (match[1] !== undefined) return { root, type, role: 'mirror' };
  return { root, type, role: pathInContext.includes('/') ? 'archive' : 'own' };
}

/** Whether a file is in this project's own `.context` folder, and not in that of a nested project. */
export const belongsToProject = (file: ContextFileKind, root: string): boolean => relative(root, file.root) === '';

/**
 * Returns the entry type to use when parsing a file. Mirror files are parsed as decisions, because all of their entries
 * have headings.
 */
export const getScanType = ({ type, role }: ContextFileKind): EntryType => (role === 'mirror' ? 'decision' : type);
