/**
 * Makes an entry's images show in the preview of its document. An entry links to them from the project's root, but its
 * document is outside the project, and a preview loads only what is beside it. So the document links to copies, and
 * gets its original links back when it is written. Does not import `vscode`.
 */

import fs from 'node:fs';
import path from 'node:path';
import { findInCheckouts } from '../../core/client/catalog/local-paths';
import { replaceRelativeLinks } from '../../core/documents/authoring/relative-links';
import { IMAGE_LINK } from '../../core/model/context-files/linked-paths';

export interface ImageCopy {
  /** The copy's file name. */
  readonly name: string;
  /** The link in the entry, such as `/.context/images/chart.png`. */
  readonly link: string;
}

export function restoreImageLinks(text: string, images: readonly ImageCopy[] = []): string {
  if (images.length === 0) return text;
  return replaceRelativeLinks(text, ({ file }) => images.find(({ name }) => name === file)?.link);
}

/** Returns the text for a document, and the copies that it needs. */
export function linkToImageCopies(root: string, text: string): { text: string; images: ImageCopy[] } {
  const linksByName = new Map<string, string>();
  const linkedText = replaceRelativeLinks(text, ({ file: link }) => {
    if (!link.startsWith('/') || !IMAGE_LINK.test(link) || findInCheckouts([root], link) === undefined)
      return undefined;
    const name = path.posix.basename(link);
    if (!linksByName.has(name)) linksByName.set(name, link);
    return linksByName.get(name) === link ? name : undefined;
  });
  const images = [...linksByName].map(([name, link]) => ({ name, link }));

  // Opening and keeping an entry must not change it, which matters more than its preview.
  const isReversible = restoreImageLinks(linkedText, images) === text;
  return isReversible ? { text: linkedText, images } : { text, images: [] };
}

/** Copies the images beside a document. One that can't be copied is only missing from the preview. */
export async function copyImages(root: string, images: readonly ImageCopy[], documentFile: string): Promise<void> {
  for (const { name, link } of images) {
    const file = findInCheckouts([root], link);
    const copy = path.join(path.dirname(documentFile), name);
    if (file !== undefined) await fs.promises.copyFile(file, copy).catch(() => undefined);
  }
}
