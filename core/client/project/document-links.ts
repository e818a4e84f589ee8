/**
 * Keeps a document's relative links working once its text is in another file. An entry's links then start at the
 * project's root, which works in both layouts and for readers of any version.
 */

import fs from 'node:fs';
import path from 'node:path';
import { listRelativeLinks, type RelativeLink, replaceRelativeLinks } from '../../documents/authoring/relative-links';
import { findPathWithin } from '../../machine/files/relative-path';
import type { ProjectPaths } from './project-directory';

export interface LinkMove {
  /** The folder in which the document was written. */
  readonly from: string;
  /** The folder of the ADR that gets the text, from the project's root. Undefined for an entry. */
  readonly to?: string | undefined;
  /** The entry's text before an edit. Its links already start at the entry's file. */
  readonly oldText?: string | undefined;
  /** Returns the copy of a file that the project should have. */
  readonly adopt?: ((file: string) => string | undefined) | undefined;
}

export interface MovedText {
  readonly text: string;
  /** The links that won't work for readers. */
  readonly warnings: readonly string[];
}

/**
 * Rewrites a text's relative links for its new file. A link whose target isn't beside the document stays as it is,
 * because it may already be written for the new file.
 */
export function moveLinks({ root, contextDir }: ProjectPaths, text: string, move: LinkMove): MovedText {
  const { from, to, oldText = '', adopt } = move;
  const oldFiles = new Set(listRelativeLinks(oldText).map(({ file }) => file));
  const warnings = new Set<string>();
  const newFolders = to === undefined ? [root, contextDir] : [root, path.join(root, to)];

  const findNewPath = ({ file, isImage }: RelativeLink): string | undefined => {
    if (file.startsWith('/') && fs.existsSync(path.join(root, file))) return undefined;
    const target = path.resolve(from, file);
    const isPresent = fs.existsSync(target);
    // A new paste may have the name of a file that the entry already shows.
    if (oldFiles.has(file) && (!isPresent || file.startsWith('..') || path.isAbsolute(file))) return undefined;
    if (!isPresent) {
      const isMissing = !newFolders.some((folder) => fs.existsSync(path.join(folder, file)));
      if (isImage && isMissing) warnings.add(`The image ${file} wasn't found, so readers won't see it.`);
      return undefined;
    }

    const projectPath = findPathWithin(root, adopt?.(target) ?? target);
    if (projectPath === undefined) {
      warnings.add(`${file} is outside the project, so readers won't get it. Copy it in, and change the link.`);
      return undefined;
    }
    return to === undefined ? `/${projectPath}` : path.posix.relative(`/${to}`, `/${projectPath}`) || '.';
  };

  return { text: replaceRelativeLinks(text, findNewPath), warnings: [...warnings] };
}
