/** Finds what the web UI needs to render an entry or a guide: where its links lead, and a record's front matter. */

import { blankFencedCode } from '../../core/base/code-fence';
import { getFolderPrefix } from '../../core/base/parent-folder';
import type { ProjectPages } from '../../core/documents/guides/guide';
import { toFolderTitle } from '../../core/documents/guides/guide-folders';
import type { EntryReader } from '../../core/machine/cache-db/entry-reader';
import {
  describeEntryText,
  type LinkingEntry,
  describeGuideText,
  type LinkingText,
  resolvePathTargets,
} from '../../core/machine/cache-db/path-targets';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { hashEntryPage } from '../../core/machine/files/record-page-hash';
import type { PageDocument } from '../../core/model/context-files/linked-paths';
import type { StoredEntry } from '../../core/model/entry/entry';
import { escapeInvisible, toTitleLine } from '../../core/model/entry/untrusted-text';
import { SOURCE_MARKER, RECORD_MARKER } from '../../core/model/fields/markers';
import { getSourcePath } from '../../core/model/fields/parse';
import { parseRecordContent, splitDocument } from '../../core/model/fields/record-content';
import { canRead, type ReadFilter } from '../../core/model/protocol/read-access';
import type { EntryDetail, TextTargets } from '../../core/model/protocol/web-api';
import { type Citation, findCitations, isExternalNumber } from '../../core/reading/code-links/citations';
import { CitedRecords } from '../../core/reading/code-links/cited-records';
import { splitIntoParts } from '../../core/reading/code-links/mentions';
import type { ReceivedView } from '../../core/reading/view/entry-view';
import { CURRENT_CONDITION, READER_CTE, selectEntriesWhere, toEntryLink, toLimitParams } from './index-queries';

/** Each citation costs a lookup, and the entry's text is untrusted. */
const MAX_CITATIONS = 200;
const MAX_CANDIDATES = 1_000;
const MAX_SCANNED_LENGTH = 200_000;

interface Reader {
  readonly sql: Sqlite;
  readonly reader: ReadFilter;
  readonly entries: EntryReader;
}

const listNumbers = (text: string): number[] => (text.match(/\d+/g) ?? []).map(Number);

/** Lists the record numbers that are cited. For a path such as `0007-use-s3.md`, that is its first number. */
function listCitedNumbers(cited: readonly Citation[]): ReadonlySet<number> {
  const numbers = new Set<number>();
  for (const { target } of cited) {
    if (target.kind === 'number') numbers.add(target.number.value);
    if (target.kind !== 'path') continue;
    const [first] = listNumbers(target.name);
    if (first !== undefined) numbers.add(first);
  }
  return numbers;
}

/** Matches the start of a field up to the end of its line, in JSON text, where a line break is `\n`. */
const FIELD_LINE = /^\\n[^\\"]*/;

/**
 * Selects the project's decisions whose label or path has a cited number. SQLite scans the line of every decision, but
 * only these are parsed and described, so a page needn't wait for `ProjectIndex` after each change.
 */
function selectCandidates(
  { sql, reader, entries }: Reader,
  origin: string,
  cited: readonly Citation[],
): ReceivedView[] {
  const numbers = listCitedNumbers(cited);
  if (numbers.size === 0) return [];

  // Cut the label and source fields out of the stored JSON. Each starts a line, unlike any in the quoted document.
  const sequences = sql
    .all(
      `${READER_CTE} select sequence, substr(line, instr(line, '\\n${RECORD_MARKER}'), 60) label,
         substr(line, instr(line, '\\n${SOURCE_MARKER}'), 300) source
       from entries where origin = ? and +type = 'decision' and ${CURRENT_CONDITION}`,
      ...toLimitParams(reader),
      origin,
    )
    .filter(({ label, source }) =>
      [label, source].some((field) =>
        listNumbers(FIELD_LINE.exec(String(field))?.[0] ?? '').some((number) => numbers.has(number)),
      ),
    )
    .map(({ sequence }) => sequence);

  const batch = JSON.stringify(sequences.slice(-MAX_CANDIDATES));
  return selectEntriesWhere(sql, reader, 'sequence in (select value from json_each(?))', batch)
    .map((version) => entries.describeVersion(version))
    .filter(({ dormant }) => dormant !== true);
}

/** An entry, or a guide, which has neither an ID nor a label. */
interface CitingPage {
  readonly origin: string;
  readonly path: string;
  readonly id?: string;
  readonly label?: string | undefined;
}

/** Links each citation, such as `ADR-7`, to its record. Leaves out the entry itself, and any ambiguous citation. */
function listCitations(view: Reader, { id, origin, path, label }: CitingPage, text: string): EntryDetail['citations'] {
  const lines = splitIntoParts(blankFencedCode(text.slice(0, MAX_SCANNED_LENGTH)));
  const distinct = new Map(
    findCitations(lines)
      .filter((citation) => !isExternalNumber(citation, lines[citation.line - 1] ?? '', origin))
      .map((citation) => [citation.text, citation]),
  );
  const citations = [...distinct.values()].slice(0, MAX_CITATIONS);

  const records = new CitedRecords(selectCandidates(view, origin, citations));
  // Pass only the folder. With the file's name, all records in a file that has several would count as the citing one.
  const folder = getFolderPrefix(path);

  const links: EntryDetail['citations'][number][] = [];
  for (const citation of citations) {
    const [record, ...others] = records.find(citation, folder, { lines }) as ReceivedView[];
    if (record === undefined || others.length > 0) continue;
    // Compare the path and label too, because an earlier version of this record has another ID.
    const isSelf = record.id === id || (record.path === path && record.label === label);
    if (!isSelf) links.push([citation.text, toEntryLink(record)]);
  }
  return links;
}

type PageLink = NonNullable<TextTargets['guide_links']>[number];

/**
 * Finds where a text's relative links lead: to a guide, a folder of guides, a record or the code host. Records that the
 * reader can't read are ignored, so that they can't change where a link leads.
 */
export function listLinks(
  view: Reader | undefined,
  text: LinkingText,
  pages?: ProjectPages,
): Omit<TextTargets, 'citations'> {
  const { origin: project } = text;
  const sql = view !== undefined && canRead(view.reader, { origin: project, type: 'decision' }) ? view.sql : undefined;

  const paths: TextTargets['paths'][number][] = [];
  const guideLinks: PageLink[] = [];
  const folderLinks: PageLink[] = [];
  for (const [name, { guide, guideFolder, record, url }] of resolvePathTargets(sql, text, pages)) {
    if (guide !== undefined) guideLinks.push([name, { project, path: guide.path, title: toTitleLine(guide.title) }]);
    if (guideFolder !== undefined)
      folderLinks.push([name, { project, path: guideFolder, title: toTitleLine(toFolderTitle(guideFolder)) }]);
    const target = record === undefined ? url : toEntryLink(record);
    if (target !== undefined) paths.push([name, target]);
  }

  return {
    paths,
    ...(guideLinks.length > 0 && { guide_links: guideLinks }),
    ...(folderLinks.length > 0 && { folder_links: folderLinks }),
  };
}

export function buildTextDetails(
  view: Reader,
  entry: StoredEntry,
  notes: LinkingEntry['notes'],
): TextTargets & Pick<EntryDetail, 'front_matter' | 'record_hash'> {
  const { id, origin, content } = entry;
  const { document, label } = parseRecordContent(content) ?? {};
  return {
    ...listLinks(view, describeEntryText({ ...entry, notes })),
    citations: listCitations(view, { id, origin, label, path: getSourcePath(content) ?? '' }, document ?? content),
    front_matter: splitDocument(escapeInvisible(document ?? '')).frontMatter || undefined,
    record_hash: hashEntryPage(entry.type, content),
  };
}

export const buildGuideTargets = (
  view: Reader,
  origin: string,
  guide: PageDocument,
  pages: ProjectPages,
): TextTargets => ({
  ...listLinks(view, describeGuideText(origin, guide), pages),
  citations: listCitations(view, { origin, path: guide.path }, guide.document),
});
