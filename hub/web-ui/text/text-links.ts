/** Tells where the paths, citations and links in an entry or a guide lead in the web UI. */

import { toGuidePage } from '../../../core/documents/guides/guide-link';
import { splitHref } from '../../../core/model/context-files/site-links';
import { IMAGE_PATH } from '../../../core/model/protocol/images';
import type { EntryLink, GuideLink, TextTargets } from '../../../core/model/protocol/web-api';
import { isExternalNumber } from '../../../core/reading/code-links/citations';
import type { LinkTarget, TextLinks } from '../../../core/reading/page/links';
import { buildHref, type PageText } from '../../../core/reading/page/page-data';
import { element, type PageNode } from '../../../core/reading/page/tree';
import { sectionHref } from '../common/text-anchors';
import { entryHref, entryPage } from '../state/state';

export const buildEntryHref = ({ sequence, title }: Pick<EntryLink, 'sequence' | 'title'>): PageNode =>
  buildHref(entryHref(sequence), element('bdi', {}, title));

/** Shows a text unformatted until the Markdown parser has loaded. */
export const buildUnformatted = (text: string): PageText => ({
  isDocument: false,
  outline: [],
  body: element('p', { class: 'unformatted' }, text),
});

/** A string is a file's URL on its code host. */
type Target = EntryLink | GuideLink | string;

function toLinkTarget(target: Target, section = ''): LinkTarget {
  if (typeof target !== 'string') {
    const page = 'sequence' in target ? entryPage(target.sequence) : toGuidePage(target);
    return { href: sectionHref(page, section), tooltip: target.title };
  }
  return { href: target, tooltip: target, host: new URL(target).host };
}

function createImageFinder({ page, listed }: NonNullable<TextTargets['images']>): TextLinks['findImage'] {
  const images = new Map(listed?.map((image) => [image.src, image]));
  return (src) => {
    const { file, problem = 'the hub has yet to read it' } = images.get(src) ?? {};
    if (file === undefined) return { problem };
    // `v` gives each version of the image its own address, so that an open page loads a new version.
    return { ...file, uri: `${IMAGE_PATH}?${new URLSearchParams({ ...page, src, v: file.blob.slice(0, 12) })}` };
  };
}

export function createTextLinks(source: TextTargets, origin: string): TextLinks {
  const paths = new Map<string, Target>([
    ...source.paths,
    ...(source.guide_links ?? []),
    ...(source.folder_links ?? []),
  ]);
  const citations = new Map(source.citations);
  return {
    paths: new Map(Array.from(paths, ([path, target]) => [path, toLinkTarget(target)])),
    findImage: source.images && createImageFinder(source.images),
    missingImageNote: 'in the repository; the hub has no images',
    findCited: (citation, line) => {
      const record = citations.get(citation.text);
      return record === undefined || isExternalNumber(citation, line, origin) ? undefined : toLinkTarget(record);
    },
    findTarget: (href) => {
      const { file, heading } = splitHref(href);
      const byPath = paths.get(href);
      // A relative link that leads to no page may name a record that has been renamed, so look for it by its number.
      const leadsToPage = typeof byPath === 'object';
      const mayBeRenamed = !leadsToPage && !URL.canParse(href);
      const target = mayBeRenamed ? (citations.get(file) ?? byPath) : byPath;
      return target === undefined ? undefined : toLinkTarget(target, heading);
    },
  };
}
