/** Reads which lines of a project's files a change touches. */

import { tryParseJson } from '../../base/try-parse-json';
import { NEARBY_LINES } from '../../reading/code-links/file-links';
import { queryGit } from './query';
import { splitNul, streamGitLines } from './stream';

export interface DiffLine {
  readonly sign: '+' | '-' | ' ';
  readonly text: string;
  /** Its number in the new file. For a removed line, that of the line which now follows it. */
  readonly line: number;
}

export interface ChangedFile {
  /** The lines of the new file that were added, or that are next to removed ones. */
  readonly ranges: { start: number; end: number }[];
  /** The changed lines and the {@link NEARBY_LINES} around them, as far as they pass the caller's test. */
  readonly lines: DiffLine[];
  /** Set if Git doesn't track the file yet. Then all of it is new, and the other fields are empty. */
  readonly isUntracked?: true;
}

/** Reads a name after `+++` or `---`. Git adds a tab after a name with spaces, and quotes an unusual one. */
function parseFileName(text: string): string | undefined {
  const name = text.startsWith('"') ? tryParseJson(text.trimEnd()) : text.replace(/\t$/, '');
  return typeof name === 'string' && name !== '/dev/null' ? name.slice('a/'.length) : undefined;
}

/** Records changed lines, and joins them with the previous range if the two touch. */
function addLine({ ranges }: ChangedFile, start: number, end: number): void {
  const last = ranges.at(-1);
  if (last !== undefined && start <= last.end + 1) last.end = Math.max(last.end, end);
  else ranges.push({ start, end });
}

/**
 * Lists the files that a change touches, and then reads its diff to find their lines.
 * @param diffArgs see `buildDiffArgs`
 * @param excludedPatterns patterns of tracked files to leave out
 * @returns the changed, deleted and untracked files, relative to `root`. A renamed file has both of its names.
 */
export async function readChangedLines(
  root: string,
  diffArgs: readonly string[],
  excludedPatterns: readonly string[],
  isWanted: (text: string) => boolean,
): Promise<Map<string, ChangedFile>> {
  const pathspecs = ['--', '.', ...excludedPatterns.map((pattern) => `:!${pattern}`)];
  const args = ['-c', 'core.quotePath=false', '-c', 'diff.suppressBlankEmpty=false', ...diffArgs, '--relative'];
  const [names, untrackedNames] = await Promise.all([
    queryGit(root, [...args, '--no-renames', '--name-only', '-z', ...pathspecs]),
    queryGit(root, ['ls-files', '--others', '--exclude-standard', '-z']),
  ]);

  const files = new Map<string, ChangedFile>([
    ...splitNul(names).map((name): [string, ChangedFile] => [name, { ranges: [], lines: [] }]),
    ...splitNul(untrackedNames).map((name): [string, ChangedFile] => [
      name,
      { ranges: [], lines: [], isUntracked: true },
    ]),
  ]);
  if (names !== '') await addDiffLines(files, root, args, pathspecs, isWanted);
  return files;
}

/** Reads the diff, and adds each file's changed lines to its item in `files`. */
async function addDiffLines(
  files: ReadonlyMap<string, ChangedFile>,
  root: string,
  args: readonly string[],
  pathspecs: readonly string[],
  isWanted: (text: string) => boolean,
): Promise<void> {
  const format = ['--no-color', '--find-renames', '--src-prefix=a/', '--dst-prefix=b/', '--inter-hunk-context=0'];
  let file: ChangedFile | undefined;
  /** The number that the next line has in the new file. */
  let line = 0;
  let isInHeader = true;
  /** Whether the previous row removed a line. A row that starts with `\` is only Git's note about a missing newline. */
  let hasRemoval = false;
  for await (const row of streamGitLines(root, [...args, ...format, `--unified=${NEARBY_LINES}`, ...pathspecs])) {
    const sign = row[0];
    const text = row.slice(1).replace(/\r$/, '');

    // An edited line is removed and added. Only a removal without an addition touches its neighbors.
    if (hasRemoval && file !== undefined && sign !== '+' && sign !== '-' && sign !== '\\')
      addLine(file, line - 1, line);
    if (sign !== '\\') hasRemoval = !isInHeader && sign === '-';

    if (row.startsWith('diff ')) {
      file = undefined;
      isInHeader = true;
    } else if (row.startsWith('@@')) {
      // A hunk's header, such as `@@ -10,4 +12,5 @@`, has the first line's number in the new file after the `+`.
      line = Number(/\+(\d+)/.exec(row)?.[1]);
      isInHeader = false;
    } else if (isInHeader && /^(?:---|\+\+\+) /.test(row)) file = files.get(parseFileName(row.slice(4)) ?? '') ?? file;
    else if (!isInHeader && file !== undefined && (sign === '+' || sign === '-' || sign === ' ')) {
      if (isWanted(text)) file.lines.push({ sign, text, line });
      if (sign === '+') addLine(file, line, line);
      if (sign !== '-') line++;
    }
  }
  if (hasRemoval && file !== undefined) addLine(file, line - 1, line);
}
