/** Reads what a record takes its style and number from: its neighbors, the folder's template, and other branches. */
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { findRepositoryRoot } from '../../git/repository';
import { listBranchFiles } from '../../git/committed-files';
import { listDirectory } from '../../machine/files/regular-file';
import type { DecisionRecord } from '../../records/record';
import { parseName } from '../../records/writing/file-name';
import { outlineRecord } from '../../records/writing/outline';
import type { Neighbor } from '../../records/writing/template-header';
import type { LoadedProject } from './loaded-project';
import { formatPath, isMarkdown, readRecordText } from './record-files';
import { getFolderStatus, getName, isInFolder } from '../../records/paths';

const { posix } = path;
/** Older records may follow a style that the team has left. */
const MAX_NEIGHBORS = 30;

/** Splits a record's path into its collection's folder and its name, which includes a folder of its own. */
export function splitRecordPath(file: string): readonly [folder: string, name: string] {
  const parent = posix.dirname(file);
  const isNumbered = (name: string): boolean => (parseName(name).digits ?? parseName(name).date) !== undefined;
  const hasOwnFolder =
    /\/(?:readme|index)\.\w+$/i.test(file) ||
    (!isNumbered(posix.basename(file)) && isNumbered(`${posix.basename(parent)}.md`));
  const folder = hasOwnFolder ? posix.dirname(parent) : parent;
  return [folder, posix.relative(folder, file)];
}

/** @returns the paths of the folder's records, newest first */
export function listNeighbors(records: readonly DecisionRecord[], folder: string): string[] {
  const { compare } = new Intl.Collator('en', { numeric: true });
  const nested = records.filter((record) => record.key === '' && isInFolder(record.path, folder));
  const direct = nested.filter((record) => splitRecordPath(record.path)[0] === folder);
  const ranked = (direct.length > 0 ? direct : nested).map((record) => {
    const { digits, date } = parseName(splitRecordPath(record.path)[1]);
    return { file: record.path, rank: digits ?? date ?? `0 ${record.date ?? ''}` };
  });
  return ranked
    .sort((a, b) => compare(a.rank, b.rank))
    .map(({ file }) => file)
    .toReversed();
}

export const readNeighbors = (root: string, files: readonly string[]): Neighbor[] =>
  files
    .filter(isMarkdown)
    .slice(0, MAX_NEIGHBORS)
    .flatMap((file) => {
      try {
        return { ...outlineRecord(readRecordText(root, file)), digits: parseName(splitRecordPath(file)[1]).digits };
      } catch (error) {
        return onHubError(() => [])(error); // The others show the style too.
      }
    });

const TEMPLATE_NAME =
  /^(?:[\d._ -]|m?adr|rfc|decision|record|[xnymd])*(?:template|vorlage)(?:[._ -]|adr|full|minimal|short|long)*\.(?:mdx?|markdown)$/i;

/** @throws HubError if there is one, but it can't be used */
export function readTemplate(root: string, folder: string): string | undefined {
  const list = (dir: string, pattern = TEMPLATE_NAME): string[] =>
    listDirectory(path.join(root, dir))
      .filter((name) => pattern.test(name))
      .sort((a, b) => a.length - b.length)
      .map((name) => posix.join(dir, name));
  const series = /rfc|^text$/i.test(folder) ? /rfc|0000/i : /adr|decision/i;
  const [file] = [
    ...list(folder, /^[._]?templates?$/).flatMap((dir) => [...list(dir), ...list(dir, /^(?:adr|decision)\.md$/)]),
    ...list(folder),
    ...[posix.dirname(folder), '.'].flatMap((dir) => list(dir)).filter((name) => series.test(posix.basename(name))),
  ];
  if (file === undefined) return undefined;
  const text = readRecordText(root, file);
  if (outlineRecord(text).sections.length > 0 && !/^<{7} /m.test(text)) return text;
  throw new HubError('bad_data', `The template ${formatPath(file)} has no section headings, or has a merge conflict.`, {
    advice: 'Fix it, or delete it to follow the newest record.',
  });
}

/** Lists the documents whose numbers a new record must avoid. */
export async function listTakenNames({ paths: { root }, options }: LoadedProject, folder: string): Promise<string[]> {
  const scope = getFolderStatus(getName(folder)) === undefined ? folder : posix.dirname(folder);
  const localFiles = listDirectory(path.join(root, scope)).flatMap((name) => [
    name,
    ...listDirectory(path.join(root, scope, name)).map((child) => `${name}/${child}`),
  ]);
  const warn = ({ message }: HubError): string[] => {
    options.onNotice?.(`Couldn't check which numbers other branches use. ${message}`);
    return [];
  };
  const branchFiles =
    findRepositoryRoot(root) === undefined ? [] : await listBranchFiles(root, scope).catch(onHubError(warn));
  return [...localFiles, ...branchFiles]
    .filter((file) => isMarkdown(file) || /\.(?:adoc|asciidoc|rst)$/i.test(file))
    .map((file) => splitRecordPath(file)[1]);
}
