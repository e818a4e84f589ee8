/** Resolves the paths in an entry to other shared records and to pages on the project's code host. */
import type { StoredEntry } from '../../entry/entry';
import { parseFileVia } from '../../entry/file-via';
import { getSourcePath } from '../../text/parse';
import { SOURCE_MARKER, STATUS_MARKER } from '../../text/markers';
import { isImportable } from '../../records/formats/source-locations';
import { findLinkedPaths, type LinkedPath, toCodeHostUrl } from '../../markdown/linked-paths';
import type { Sqlite } from '../database/sqlite';
import { parseStoredEntry } from './stored-line';
import { NOT_A_RECORD_STATUS } from '../../lifecycle/verdicts';

export interface PathTarget extends LinkedPath {
  /** The newest version of the decision that was imported from this file. */
  readonly record?: StoredEntry | undefined;
  /** The file's page on the code host. */
  readonly url?: string | undefined;
}

/** Selects a project's decisions by their source. A file that holds several decisions stands for none of them. */
function selectRecords(sql: Sqlite, origin: string, files: readonly string[]): ReadonlyMap<string, StoredEntry> {
  if (files.length === 0) return new Map();
  // The label starts a line, which it doesn't in a record's quoted document.
  const toJsonText = (file: string): string => JSON.stringify(`\n${SOURCE_MARKER}${file}`).slice(1, -1);
  // Reads only the text after each label, because a project can have thousands of long records.
  const sources = sql.all(
    `select sequence, substr(line, instr(line, ?), 500) source from entries
     where origin = ? and +type = 'decision' and newest is null and instr(line, ?) and not instr(line, ?)`,
    toJsonText(''),
    origin,
    toJsonText(''),
    `\\n${STATUS_MARKER}${NOT_A_RECORD_STATUS}`,
  );
  return new Map(
    files.flatMap((file) => {
      const prefix = toJsonText(file);
      const records = sources
        .filter(({ source }) => String(source).startsWith(prefix))
        .slice(0, 2)
        .flatMap(({ sequence = null }) => sql.all('select line from entries where sequence = ?', sequence))
        .map(({ line }) => parseStoredEntry(line))
        .filter(({ content }) => getSourcePath(content) === file);
      return records.length === 1 ? records.map((record) => [file, record] as const) : [];
    }),
  );
}

/**
 * @param sql `undefined` if the reader has no cache, or may not read decisions
 * @param localLinkFolder see `findLinkFolder`, for a text that the reader has in a file
 * @returns the targets by the text that stands for them
 */
export function resolvePathTargets(
  sql: Sqlite | undefined,
  { origin, content, meta }: Pick<StoredEntry, 'origin' | 'content' | 'meta'>,
  localLinkFolder?: string,
): ReadonlyMap<string, PathTarget> {
  const { filesUrl, linkFolder = localLinkFolder } = parseFileVia(meta?.via) ?? {};
  const paths = [...findLinkedPaths(content, linkFolder)];
  const source = getSourcePath(content);
  const documents = paths.map(([, { path }]) => path).filter((path) => isImportable(path) && path !== source);
  const records = sql && selectRecords(sql, origin, documents);
  return new Map(
    paths.map(([text, linkedPath]) => {
      const url = linkedPath.isUncertain === true ? undefined : filesUrl && toCodeHostUrl(filesUrl, linkedPath);
      return [text, { ...linkedPath, record: records?.get(linkedPath.path), url }];
    }),
  );
}
