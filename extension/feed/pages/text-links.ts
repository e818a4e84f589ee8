/** Turns the targets of an entry's or a guide's paths and citations into the links on its page. */

import { getFolderPrefix } from '../../../core/base/parent-folder';
import type { LocalPathTargets } from '../../../core/client/catalog/local-paths';
import { getTitle } from '../../../core/model/entry/entry';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { CitedRecords } from '../../../core/reading/code-links/cited-records';
import { isExternalNumber } from '../../../core/reading/code-links/mentions';
import type { LinkTarget, TextLinks } from '../../../core/reading/page/links';
import type { EntryView } from '../../../core/reading/view/entry-view';
import type { Project } from '../../project/project';
import type { SourceId } from '../entries/entry-actions';
import { createImageReader } from './page-images';
import { buildActionHref, buildFileHref, buildGuideFolderHref, buildGuideHref } from './page-links';

export interface LinkingPage {
  readonly source: SourceId;
  readonly origin: string;
  /** The page's own file. */
  readonly path: string | undefined;
  /** The checkout whose guides and records the page links to, if any. */
  readonly owner: Pick<Project, 'id' | 'records'> | undefined;
}

/** A path leads to the page of a record or a guide, or else to the local file, or else to the code host. */
export function toPathLinks(targets: LocalPathTargets, page: LinkingPage): ReadonlyMap<string, LinkTarget> {
  const { source, origin, owner } = page;
  const project = { source: owner?.id ?? source, project: origin, isLocal: owner !== undefined };

  const links = new Map<string, LinkTarget>();
  const readImage = createImageReader();
  for (const [text, target] of targets) {
    const { path, url, file, guide, guideFolder, line, heading } = target;
    // A decision log is one file with many ADRs, so its path doesn't name any one of them.
    const [fileRecord, secondRecord] = (owner?.records.all ?? []).filter((candidate) => candidate.path === path);
    const isOtherRecord = fileRecord !== undefined && secondRecord === undefined && path !== page.path;
    const record = isOtherRecord ? { ...fileRecord.entry, origin } : target.record;
    const fileHref = buildFileHref(source, origin, target);

    if (record !== undefined) {
      const title = getTitle(record.content);
      const href = buildActionHref('open', { source, entry: { ...record, title } }, heading);
      links.set(text, { href, tooltip: `Open the decision from ${path}`, title: toPlainTitle(title) });
    } else if (guide !== undefined) {
      const href = buildGuideHref({ ...project, path, title: guide.title, line, heading });
      links.set(text, { href, tooltip: `Open the guide ${path}` });
    } else if (guideFolder !== undefined) {
      const href = buildGuideFolderHref({ ...project, path: guideFolder });
      links.set(text, { href, tooltip: `List the guides in ${path}` });
    } else if (file !== undefined && fileHref !== undefined) {
      links.set(text, { href: fileHref, tooltip: `Open ${path} in ${origin}`, readImage: () => readImage(file) });
    } else if (url !== undefined) links.set(text, { href: url, tooltip: url, host: new URL(url).host });
  }
  return links;
}

/** @param mentioned the entries that the text may mention, to which its numbers and file names lead */
export function createMentionFinder(mentioned: readonly EntryView[], page: LinkingPage): TextLinks['findCited'] {
  if (mentioned.length === 0) return undefined;
  const { source, origin, path = '' } = page;
  const records = new CitedRecords(mentioned);
  const folder = getFolderPrefix(path);
  return (citation, line) => {
    const [record, other] = isExternalNumber(citation, line, origin)
      ? []
      : records.find(citation, folder, { lines: [line] });
    if (record === undefined || other !== undefined) return undefined;
    const href = buildActionHref('open', { source, entry: { ...record, origin } });
    return { href, tooltip: toPlainTitle(record.title) };
  };
}
