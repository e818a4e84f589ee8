// Prepares Markdown for the extension's page in VS Code. That page strips every link and image whose URL isn't HTTP(S),
// including relative paths and data: URLs, so it can't show files from the VSIX.

import path from 'node:path';

const RELATIVE_LINK = /(!?)\[([^[\]]*)\]\((?!https?:|#)([^)\s]+)\)/g;
/** A comment with a text drawing, which replaces the image above it if the repository isn't public. */
const IMAGE_SUBSTITUTE = /<!-- without images\n([^]*?)\n-->/g;

/**
 * If the repository is public, makes links relative to the repository root, so that vsce can turn them into HTTPS URLs.
 * Otherwise, replaces each link with its text, and each image with its substitute or with nothing.
 * @param {string} markdown
 * @param {string} source the file's path in the repository
 * @param {boolean} hasRepository
 * @returns {string}
 */
export function forPackage(markdown, source, hasRepository) {
  const page = markdown.replaceAll(IMAGE_SUBSTITUTE, hasRepository ? '' : '$1');
  return page.replaceAll(RELATIVE_LINK, (_, bang, text, target) => {
    if (hasRepository) return `${bang}[${text}](${path.posix.join(path.posix.dirname(source), target)})`;
    return bang === '' ? text : '';
  });
}
