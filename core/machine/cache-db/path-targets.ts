/**
 * Resolves the paths and links in an entry or a guide to the project's ADRs ("records"), its guides and its code host.
 */

import { lazy } from '../../base/lazy';
import { tryParseJson } from '../../base/try-parse-json';
import { type GuideName, NO_PAGES, type ProjectPages } from '../../documents/guides/guide';
import { isPage } from '../../documents/guides/page-names';
import {
  findDocumentLinks,
  findGuidePaths,
  findLinkedPaths,
  IMAGE_LINK,
  type LinkedPath,
  type PageDocument,
  toCodeHostUrl,
} from '../../model/context-files/linked-paths';
import { splitHref } from '../../model/context-files/site-links';
import type { StoredEntry } from '../../model/entry/entry';
import { parseFileVia } from '../../model/entry/file-via';
import type { ReplyText } from '../../model/entry/notes';
import { SOURCE_MARKER, STATUS_MARKER } from '../../model/fields/markers';
import { getSourcePath } from '../../model/fields/parse';
import { parseRecordContent } from '../../model/fields/record-content';
import { NOT_A_RECORD_STATUS } from '../../model/lifecycle/verdicts';
import { createFolderFinder, PageFinder } from '../../reading/page/page-finder';
import type { Sqlite } from '../database/sqlite';
import { parseStoredEntry } from './stored-line';

export interface PathTarget extends LinkedPath {
  /** The anchor or the heading that a link names. */
  readonly heading?: string | undefined;
  /** The newest version of the decision that was imported from this file. */
  readonly record?: StoredEntry | undefined;
  readonly guide?: GuideName | undefined;
  /** Set if a link leads to a folder that has guides, but no README. It ends with a slash. */
  readonly guideFolder?: string | undefined;
  /** The file's page on the code host. */
  readonly url?: string | undefined;
}

/** An entry or a guide, as far as its links are concerned. */
export interface LinkingText {
  readonly origin: string;
  /** The file that an entry comes from. A link to it doesn't lead back to the entry. */
  readonly source?: string | undefined;
  readonly paths: ReadonlyMap<string, LinkedPath>;
  /** Only the links in a document may have been written for a website. */
  readonly page?: PageDocument | undefined;
  readonly filesUrl?: string | undefined;
}

export interface LinkingEntry extends Pick<StoredEntry, 'origin' | 'content' | 'meta'> {
  /** The notes that are shown with it. */
  readonly notes?: readonly ReplyText[] | undefined;
}

/** @param localLinkFolder see `findLinkFolder`, for a text that the reader has in a file */
export function describeEntryText(
  { origin, content, meta, notes = [] }: LinkingEntry,
  localLinkFolder?: string,
): LinkingText {
  const { filesUrl, linkFolder = localLinkFolder } = parseFileVia(meta?.via) ?? {};
  const replies = notes.filter(({ format }) => format === 'markdown').map(({ text }) => text);
  const paths = findLinkedPaths(content, linkFolder, replies);
  return { origin, source: getSourcePath(content), paths, page: parseRecordContent(content), filesUrl };
}

export const describeGuideText = (origin: string, guide: PageDocument): LinkingText => ({
  origin,
  paths: findGuidePaths(guide),
  page: guide,
});

type LinkedPlace = Omit<PathTarget, 'record' | 'guide' | 'url'>;

const toJsonText = (text: string): string => JSON.stringify(text).slice(1, -1);

/** Lists the sequence numbers of a project's decisions by their source. */
function selectSources(sql: Sqlite, origin: string): ReadonlyMap<string, readonly { sequence: number }[]> {
  // The label starts a line, which it doesn't in a record's quoted document.
  const label = toJsonText(`\n${SOURCE_MARKER}`);
  // Reads only the text after each label, because a project can have thousands of long records.
  const rows = sql.all(
    `select sequence, substr(line, instr(line, ?) + ?, 500) source from entries
     where origin = ? and +type = 'decision' and newest is null and instr(line, ?) and not instr(line, ?)`,
    label,
    label.length,
    origin,
    label,
    `\\n${STATUS_MARKER}${NOT_A_RECORD_STATUS}`,
  );
  const sources = rows.map(({ sequence, source }) => {
    // The source is part of a JSON string, so read up to the closing quote or the next `\n`.
    const [line = ''] = /^(?:[^"\\]|\\[^n])*/.exec(String(source)) ?? [];
    const path = tryParseJson(`"${line}"`);
    return { sequence: Number(sequence), path: typeof path === 'string' ? path.trim() : '' };
  });
  return Map.groupBy(sources, ({ path }) => path);
}

/**
 * Selects the decision that was imported from a file. Returns undefined if several were, because a link to the file
 * then means none in particular.
 */
function selectRecord(sql: Sqlite, file: string, rows: readonly { sequence: number }[] = []): StoredEntry | undefined {
  const [record, other] = rows
    .slice(0, 2)
    .flatMap(({ sequence }) => sql.all('select line from entries where sequence = ?', sequence))
    .map(({ line }) => parseStoredEntry(line))
    .filter(({ content }) => getSourcePath(content) === file);
  return other === undefined ? record : undefined;
}

const listPageLinks = ({ page }: LinkingText): (readonly [href: string, literal: LinkedPath | undefined])[] =>
  page === undefined ? [] : [...findDocumentLinks(page)];

/** Whether a text may link to another page. This quick test saves looking up the project's guides for most entries. */
export const mayLinkToPage = (text: LinkingText): boolean =>
  [...text.paths.values()].some(({ path }) => isPage(path) && path !== text.page?.path) ||
  listPageLinks(text).some(([href]) => !IMAGE_LINK.test(href));

/**
 * @param sql `undefined` if the reader has no cache, or may not read decisions
 * @returns the targets by the text that stands for them
 */
export function resolvePathTargets(
  sql: Sqlite | undefined,
  text: LinkingText,
  { guides, recordPaths = [], filesUrl: projectUrl }: ProjectPages = NO_PAGES,
): ReadonlyMap<string, PathTarget> {
  const { origin, source, page, filesUrl = projectUrl } = text;
  const getSources = lazy(() => sql && selectSources(sql, origin));
  const getGuides = lazy(() => new Map(guides.map((guide) => [guide.path, guide])));
  const getFinder = lazy(() => {
    const records = [...(getSources()?.keys() ?? []), ...recordPaths].filter(isPage).map((path) => ({ path }));
    return new PageFinder([...records, ...guides]);
  });
  const getFolderFinder = lazy(() => createFolderFinder(guides));

  // A link in a document leads to a record or guide, or else to a folder of guides, or else to its literal path.
  const findPlace = (href: string, literal: LinkedPath | undefined): LinkedPlace | undefined => {
    if (IMAGE_LINK.test(href)) return literal;
    const from = page?.path ?? '';
    const pagePath = getFinder().find(href, from);
    const guideFolder = pagePath === undefined ? getFolderFinder()(href, from) : undefined;
    if (guideFolder !== undefined) return { path: guideFolder.slice(0, -1), guideFolder };

    const path = pagePath ?? literal?.path;
    const heading = literal?.line === undefined ? splitHref(href).heading : '';
    return path === undefined ? undefined : { path, line: literal?.line, ...(heading !== '' && { heading }) };
  };

  const paths = new Map<string, LinkedPlace>(text.paths);
  for (const [href, literal] of listPageLinks(text)) {
    const place = findPlace(href, literal);
    if (place !== undefined) paths.set(href, place);
  }

  // Add each place's URL on the code host, and the record or guide that is in its file.
  const toTarget = (linked: LinkedPlace): PathTarget => {
    const { path, heading, isUncertain } = linked;
    const fragment = heading === undefined ? '' : `#${encodeURIComponent(heading.toWellFormed())}`;
    const url = isUncertain === true ? undefined : filesUrl && toCodeHostUrl(filesUrl, linked) + fragment;
    if (!isPage(path)) return { ...linked, url };

    const record = path === source ? undefined : sql && selectRecord(sql, path, getSources()?.get(path));
    return { ...linked, url, record, guide: record === undefined ? getGuides().get(path) : undefined };
  };
  return new Map(Array.from(paths, ([name, linked]) => [name, toTarget(linked)]));
}
