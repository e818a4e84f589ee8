/** Tells where the paths, citations and links in an entry's text lead in the web UI. */
import { isExternalNumber } from '../../core/code-links/citations';
import type { LinkTarget, TextLinks } from '../../core/page/links';
import type { EntryDetail, EntryLink } from '../../core/protocol/web-api';
import { entryPage } from './state';
import { sectionHref } from './text-anchors';

/** The entry or guide that a text belongs to. */
export interface PageText
  extends Pick<EntryDetail, 'origin' | 'fields'>, Partial<Pick<EntryDetail, 'front_matter' | 'paths' | 'citations'>> {
  /** The path of its URL. */
  readonly page: string;
  readonly findGuide?: (href: string) => string | undefined;
  /** The line that a search result points to, from 1. */
  readonly passageLine?: number | undefined;
}

/** @param target an entry, or a file's URL on its code host */
function toLinkTarget(target: EntryLink | string, section = ''): LinkTarget {
  if (typeof target !== 'string')
    return { href: sectionHref(entryPage(target.sequence), section), tooltip: target.title };
  const href = section === '' || target.includes('#') ? target : `${target}#${section}`;
  return { href, tooltip: href, host: new URL(href).host };
}

export function createTextLinks(source: PageText): TextLinks {
  const paths = new Map(source.paths);
  const citations = new Map(source.citations);
  return {
    paths: new Map(Array.from(paths, ([path, target]) => [path, toLinkTarget(target)])),
    missingImageNote: 'in the repository; the hub has no images',
    findCited: (citation, line) => {
      const record = citations.get(citation.text);
      return record === undefined || isExternalNumber(citation, line, source.origin) ? undefined : toLinkTarget(record);
    },
    findTarget: (href) => {
      const [file = '', section = ''] = href.split('#', 2);
      const guidePage = source.findGuide?.(file);
      if (guidePage !== undefined) return { href: sectionHref(guidePage, section), tooltip: href };
      const path = paths.get(href);
      // A link written for the project's website, such as `0023-queue.html`, names no file.
      const target = typeof path === 'object' || URL.canParse(href) ? path : (citations.get(file) ?? path);
      return target === undefined ? undefined : toLinkTarget(target, section);
    },
  };
}
