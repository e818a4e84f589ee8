/** Applies `--add-guides` and `--drop-guides` to the paths that an operator has added to a mirror. */

import { HubError } from '../../core/base/errors';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { parseProjectPath } from './address';

export interface GuidePathChange {
  /** The project's folder in the repository. */
  readonly folder: string;
  readonly addGuides?: readonly string[] | undefined;
  readonly dropGuides?: readonly string[] | undefined;
}

export const changesGuidePaths = ({ addGuides, dropGuides }: Omit<GuidePathChange, 'folder'>): boolean =>
  addGuides !== undefined || dropGuides !== undefined;

/** Letter case is ignored, as it is when a page is matched. */
const normalizePath = (path: string): string => path.replace(/^\//, '').toLowerCase();

const includesPath = (paths: readonly string[], path: string): boolean =>
  paths.some((other) => normalizePath(other) === normalizePath(path));

/** Matches `./contracts` and `docs/api`, but not `contracts` or `contracts/`. */
const SEPARATOR_BEFORE_END = /[/\\]./;

/** Parses a path for `--add-guides`. `./contracts` becomes `/contracts`, because a bare name matches at any depth. */
function parseAddedPath(text: string, folder: string): string {
  const path = parseProjectPath(text, folder, '--add-guides');
  if (path === '') throw new HubError('usage', '--add-guides takes a folder, a file or a glob in the project.');
  const isAnchored = SEPARATOR_BEFORE_END.test(text.trim());
  return isAnchored && !path.includes('/') ? `/${path}` : path;
}

function createNotAddedError(path: string, addedPaths: readonly string[]): HubError {
  const message = `Nothing was changed, because "${toSingleLine(path)}" wasn't added with --add-guides.`;
  const added = addedPaths.length === 0 ? 'None were.' : `These were: ${toSingleLine(addedPaths.join(', '), 300)}.`;
  return new HubError('usage', message, { advice: `${added} To take another page from readers, use "ctx hub hide".` });
}

/** @throws HubError `usage` for a path that can't be added or dropped */
export function changeGuidePaths(
  addedPaths: readonly string[],
  { folder, addGuides = [], dropGuides = [] }: GuidePathChange,
): readonly string[] {
  const droppedPaths = dropGuides.map((text) => parseProjectPath(text, folder, '--drop-guides'));
  const unknownPath = droppedPaths.find((path) => !includesPath(addedPaths, path));
  if (unknownPath !== undefined) throw createNotAddedError(unknownPath, addedPaths);

  const keptPaths = addedPaths.filter((path) => !includesPath(droppedPaths, path));
  const newPaths = addGuides.map((text) => parseAddedPath(text, folder));
  // A path that is given again takes the place of its earlier spelling.
  const byNormalizedPath = new Map([...keptPaths, ...newPaths].map((path) => [normalizePath(path), path]));
  return [...byNormalizedPath.values()];
}
