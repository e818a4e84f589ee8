/** Rewrites relative links as repository paths, because they would break in `.context` and in other projects. */

import path from 'node:path';
import { unescape } from 'node:querystring';
import { scanBlocks } from '../../../base/blocks';
import { blankFencedCode } from '../../../base/code-fence';
import { HTML_LINK, LINK_DESTINATION, unescapeDestination } from '../../../model/context-files/linked-paths';
import { isInside } from '../../../model/context-files/outline';
import { PATH_WORD } from '../../../model/entry/path-words';
import { findCodeSpans } from '../../../model/fields/code-spans';
import { writeLink } from './markdown-writer';

export interface LinkResolver {
  /** Rewrites a text's links for the imported entry. */
  readonly rewrite: (text: string) => string;
  /** Returns the destination of a link label that the file defines. */
  readonly findDefinition: (label: string) => string | undefined;
  /** Returns a link's path in the project, '' for an anchor, and `undefined` for a URL. */
  readonly resolve: (destination: string) => string | undefined;
  /** Lists the paths in the project that the file's links lead to. */
  readonly listTargets: () => readonly string[];
  readonly exists: (file: string) => boolean;
}

/** Matches `[label]: target "Title"`. It captures the label, and the target with or without angle brackets. */
export const LINK_DEFINITION = /^ {0,3}\[(?!\^)([^[\]\n]+)\]:[ \t]*(?:<([^<>\n]+)>|([^\s<>]+))(?:[ \t]+["'(].*)?$/gm;
const LINK_TITLE = String.raw`(?:\s+(?:"[^"\n]{0,400}"|'[^'\n]{0,400}'))?`;
/**
 * Matches `[label](<target>)`, `[label](target)`, `[label][reference]` and `[label]`, and the same forms of an image.
 * It accepts spaces in a target, because people write them although Markdown doesn't allow them.
 */
export const LINK = new RegExp(
  String.raw`!?\[((?:[^[\]]|\[[^[\]]{0,1000}\]){0,1000})\](?:\( ?(?:<([^<>\n]{0,400})>|(${LINK_DESTINATION}|[^()<>"'\n]{0,400}))${LINK_TITLE} ?\)|\[([^[\]]*)\])?`,
  'g',
);

export const encodePath = (file: string): string => file.replaceAll(/[\s%#?]/g, encodeURIComponent);

/** Returns a function that tells whether an offset is in a code block or a code span. */
export function createCodeTest(text: string): (offset: number) => boolean {
  const spanLists = [scanBlocks(text).filter(({ kind }) => kind === 'code'), findCodeSpans(blankFencedCode(text))];
  return (offset) => spanLists.some((spans) => isInside(offset, spans));
}

/** Matches a destination outside the repository, such as `https://…`, `mailto:…` or `//host/…`. */
export const URL_START = /^(?:[a-z][a-z\d+.-]*:|\/\/|[^?#]*:\/\/)/i;

/** Returns a destination's path, without its escapes, its query and its anchor. */
export const decodePath = (destination: string): string =>
  unescape(unescapeDestination(destination.trim()).split(/[?#]/, 1)[0] ?? '');

/** Matches the module's folder in `docs/modules/ROOT/pages/a.adoc`, up to the slash before the pages. */
const ANTORA_MODULE = /^(?:.*\/)?modules\/[^/]+(?=\/pages\/)/;

/**
 * Rewrites `[Use Go](0003-go.md)` as `Use Go (doc/adr/0003-go.md)`.
 * @param fileText the full file, which may contain link definitions
 * @param exists whether the repository has a file or folder
 */
export function createLinkResolver(source: string, fileText: string, exists: (file: string) => boolean): LinkResolver {
  const targetsByLabel = new Map(
    [...fileText.matchAll(LINK_DEFINITION)].map(([, label = '', bracketed, target = bracketed ?? '']) => [
      label.toLowerCase(),
      target,
    ]),
  );

  // On an Antora site, links start at the module's `pages` folder, and images at its `images` folder.
  const [module] = ANTORA_MODULE.exec(source) ?? [];
  const antoraFolders =
    module === undefined ? [] : ['pages', 'images', 'assets/images'].map((name) => `${module}/${name}`);

  /** Returns '' for an anchor and `undefined` for a URL. */
  function resolve(target: string): string | undefined {
    if (target === '' || URL_START.test(target)) return undefined;
    const targetPath = decodePath(target);
    const folder = targetPath.startsWith('/') ? '/' : path.posix.dirname(source);
    const candidates = [folder, ...antoraFolders].map((base) => path.posix.join(base, targetPath).replace(/^\//, ''));
    const file = targetPath === '' ? '' : (candidates.find(exists) ?? candidates[0] ?? '');

    // `[license](LICENSE)` is a link, but `handlers[0](event)` is code.
    const looksLikePath = /[./#]/.test(target) && !/[*[\]^$|]/.test(targetPath);
    return looksLikePath || exists(file) ? file : undefined;
  }

  function formatLink(label: string, file: string): string {
    const text = file.endsWith(label.replaceAll('`', '')) ? file : `${label} (${file})`;
    // Readers couldn't tell where a path with spaces or parentheses ends, so it stays a link.
    const isRecognized = text.match(PATH_WORD)?.at(-1) === file;
    return isRecognized ? text : writeLink(label === '' ? file : label, `/${encodePath(file)}`);
  }

  /** @param canNest whether to also rewrite a link or image inside a label */
  function rewriteLinks(text: string, canNest: boolean): string {
    const isCode = createCodeTest(text);
    const rewrite = (
      link: string,
      label: string,
      bracketed?: string,
      plain?: string,
      reference?: string,
      offset = 0,
    ): string => {
      if (isCode(offset)) return link;

      const definitionLabel = reference === undefined || reference === '' ? label : reference;
      const target = bracketed ?? plain ?? targetsByLabel.get(definitionLabel.toLowerCase());
      // The label may be an image.
      const newLabel = canNest && label.includes('[') ? rewriteLinks(label, false) : label;
      const file = resolve(target ?? '');
      if (file === undefined) return link.replace(label, () => newLabel);
      return file === '' ? newLabel : formatLink(newLabel, file);
    };
    return text.replaceAll(LINK, rewrite);
  }

  function rewriteTags(text: string): string {
    const isCode = createCodeTest(text);
    return text.replaceAll(HTML_LINK, (tag, start: string, quote: string, target: string, offset: number) => {
      const file = isCode(offset) ? '' : (resolve(target) ?? '');
      return file === '' ? tag : `${start}${quote}${encodePath(file)}${quote}`;
    });
  }

  function rewriteText(text: string): string {
    if (!/[[<]/.test(text)) return text;
    const isCode = createCodeTest(text);
    const textWithoutDefinitions = text.replaceAll(
      LINK_DEFINITION,
      (line, _, bracketed: string | undefined, target: string | undefined, offset: number) =>
        isCode(offset) || resolve(bracketed ?? target ?? '') === undefined ? line : '',
    );
    return rewriteTags(rewriteLinks(textWithoutDefinitions, true));
  }

  function listTargets(): readonly string[] {
    const isCode = createCodeTest(fileText);
    const destinations: { index: number; text: string }[] = [];
    for (const pattern of [LINK, LINK_DEFINITION]) {
      for (const match of fileText.matchAll(pattern)) {
        const [, , bracketed, plain] = match;
        destinations.push({ index: match.index, text: bracketed ?? plain ?? '' });
      }
    }
    for (const match of fileText.matchAll(HTML_LINK)) destinations.push({ index: match.index, text: match[3] ?? '' });

    const files = destinations.filter(({ index }) => !isCode(index)).map(({ text }) => resolve(text) ?? '');
    const isOutsideOrRoot = (file: string): boolean => /^(?:$|\.\.?(?:\/|$))/.test(file);
    return [...new Set(files)].filter((file) => !isOutsideOrRoot(file));
  }

  return {
    listTargets,
    rewrite: rewriteText,
    resolve,
    exists,
    findDefinition: (label) => targetsByLabel.get(label.toLowerCase()),
  };
}
