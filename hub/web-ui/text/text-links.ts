/** Tells where the paths, citations and links in an entry or a guide lead in the web UI. */

import { toGuidePage } from '../../../core/documents/guides/guide-link';
import { splitHref } from '../../../core/model/context-files/site-links';
import { IMAGE_PATH } from '../../../core/model/protocol/images';
import type { EntryDetail, EntryLink, GuideLink, TextTargets } from '../../../core/model/protocol/web-api';
import { isExternalNumber } from '../../../core/reading/code-links/citations';
import type { LinkTarget, TextLinks } from '../../../core/reading/page/links';
import { sectionHref } from '../common/text-anchors';
import { entryPage } from '../state/state';

/** The entry or guide that a text belongs to. */
export interface PageText extends Pick<EntryDetail, 'origin' | 'fields' | 'front_matter'>, TextTargets {
  /** The path of its URL. */
  readonly page: string;
  /** The line that a search result points to, from 1. */
  readonly passageLine?: number | undefined;
}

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

export function createTextLinks(source: PageText): TextLinks {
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
      return record === undefined || isExternalNumber(citation, line, source.origin) ? undefined : toLinkTarget(record);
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
