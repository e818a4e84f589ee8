/** Reads what a record takes its style and number from: its neighbors, the folder's template, and other branches. */
import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { findRepositoryRoot } from '../../git/repository';
import { listBranchFiles } from '../../git/committed-files';
import { withFileErrors } from '../../machine/files/file-errors';
import { listDirectory } from '../../machine/files/regular-file';
import type { DecisionRecord } from '../../records/record';
import { parseName } from '../../records/writing/file-name';
import { outlineRecord } from '../../records/writing/outline';
import type { Neighbor } from '../../records/writing/style';
import type { LoadedProject } from './loaded-project';
import { formatPath, isMarkdown, readRecordText } from './record-files';
import { isInFolder } from '../../records/paths';
import { listOtherWorktrees } from '../../git/worktrees';
import { isImportable } from '../../records/formats/source-locations';
import { getTopic, type Series } from '../../records/series';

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

/** Packages often link to one template. A link that leaves the repository could copy a private file into a record. */
function readLinkedText(root: string, file: string): string {
  const resolve = (place: string): string => withFileErrors('read', place, () => fs.realpathSync(place));
  const repository = resolve(findRepositoryRoot(root) ?? root);
  const target = path.relative(repository, resolve(path.join(root, file)));
  const parts = target.split(path.sep);
  if (parts[0] !== '..' && !path.isAbsolute(target) && isMarkdown(target))
    return readRecordText(repository, parts.join('/'));
  throw new HubError(
    'cannot_create',
    `The template ${formatPath(file)} is a symbolic link that doesn't lead to a Markdown file in this repository.`,
    { advice: 'Replace it with a copy.' },
  );
}

/**
 * @param home the folder of the series, whose template also serves its topics
 * @throws HubError if there is one, but it can't be used
 */
export function readTemplate(root: string, folder: string, home = folder): string | undefined {
  const list = (dir: string, pattern = TEMPLATE_NAME): string[] =>
    listDirectory(path.join(root, dir))
      .filter((name) => pattern.test(name))
      .sort((a, b) => a.length - b.length)
      .map((name) => posix.join(dir, name));
  const series = /rfc|^text$/i.test(folder) ? /rfc|0000/i : /adr|decision/i;
  const [file] = [
    ...list(folder, /^[._]?templates?$/).flatMap((dir) => [...list(dir), ...list(dir, /^(?:adr|decision)\.md$/)]),
    ...list(folder),
    ...list(home),
    ...[posix.dirname(folder), '.'].flatMap((dir) => list(dir)).filter((name) => series.test(posix.basename(name))),
  ];
  if (file === undefined) return undefined;
  const text = readLinkedText(root, file);
  if (outlineRecord(text).sections.length > 0 && !/^<{7} /m.test(text)) return text;
  throw new HubError('bad_data', `The template ${formatPath(file)} has no section headings, or has a merge conflict.`, {
    advice: 'Fix it, or delete it to follow the other records.',
  });
}

/** Deep enough for a topic, a status and a record's own folder. */
const MAX_DEPTH = 4;

const listFiles = (folder: string, depth = MAX_DEPTH): string[] =>
  listDirectory(folder)
    .filter((name) => !/^(?:\.git|node_modules)$/.test(name))
    .flatMap((name) => {
      const children = depth > 1 && !isImportable(name) ? listFiles(path.join(folder, name), depth - 1) : [];
      return children.length === 0 ? name : children.map((child) => `${name}/${child}`);
    });

/** Lists the documents whose numbers a new record must avoid: its series' files in every worktree and on every branch. */
export async function listTakenNames(
  { paths: { root }, options }: LoadedProject,
  folder: string,
  series: Series<DecisionRecord> | undefined,
): Promise<string[]> {
  const scope = (series?.home ?? getTopic(`${folder}/0001-new.md`)) || '.';
  const localFiles = [root, ...listOtherWorktrees(root)].flatMap((worktree) => listFiles(path.join(worktree, scope)));
  const warn = ({ message }: HubError): string[] => {
    options.onNotice?.(`Couldn't check which numbers other branches use. ${message}`);
    return [];
  };
  const branchFiles =
    findRepositoryRoot(root) === undefined ? [] : await listBranchFiles(root, scope).catch(onHubError(warn));
  return [...localFiles, ...branchFiles]
    .filter((file) => isImportable(file) || !/\.\w{1,10}$/.test(file))
    .filter((file) => series?.covers(posix.join(scope, file)) !== false)
    .map((file) => splitRecordPath(file)[1]);
}
