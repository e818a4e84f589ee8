/**
 * Chooses which of a project's pages are guides, for checkouts and mirrors. A "page" is any file in a documentation
 * format, and a "guide" is one that ctx searches and shows, such as a README.
 *
 * `listPages` reads the settings, `findCandidates` judges the pages by their paths, and `findGuides` also by their
 * text. All I/O goes through the caller's `FileTree` and `PageReader`.
 */

import { HubError } from '../../base/errors';
import { getAt } from '../../base/get-at';
import { pluralize } from '../../base/units';
import { compareStrings } from '../../model/context-files/fields';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { SETTINGS_FILE } from '../records/paths';
import type { FileTree } from '../records/record';
import { fitToLimits, interleaveFolders } from './budget';
import { classifyPage, type PageSettings } from './classify-page';
import { MAX_GUIDE_BYTES, MAX_GUIDES } from './limits';
import { readPageMarks } from './page-marks';
import { isPage } from './page-names';
import { countByFolder } from './page-summary';
import { PageTree } from './page-tree';
import type { Omission } from './reasons';
import type { GuideGlob, GuideSettings, SettingProblem } from './settings';

/** A project's pages, and what decides about them. */
export interface Pages {
  readonly paths: readonly string[];
  readonly tree: PageTree;
  readonly settings: PageSettings;
  /** The problems with settings that had to be ignored. A guide may then be a file that the team wanted left out. */
  readonly errors: readonly string[];
}

export interface PageReader {
  readonly read: FileTree['read'];
  /** Returns a function that gives each of these files' size in bytes. */
  readonly readSizes: (files: readonly string[]) => Promise<(file: string) => number>;
}

export interface FoundGuides {
  /** The most important come first. */
  readonly paths: readonly string[];
  readonly leftOut: ReadonlyMap<string, Omission>;
  /** About the limits, and globs that have no effect. */
  readonly notes: readonly string[];
}

const MAX_SETTINGS_BYTES = 256 * 1024;
const MAX_MESSAGES = 10;
const DEFAULT_SETTINGS: GuideSettings = { isEnabled: true, added: [], excluded: [], problems: [] };

/** Matches a `project.yml` that may have settings for guides. A zero byte means UTF-16, which this can't search. */
const MAY_HAVE_GUIDE_SETTINGS = /guide|exclud|ignore|\0/i;

async function readSettings(tree: FileTree): Promise<GuideSettings> {
  if (!tree.paths.includes(SETTINGS_FILE)) return DEFAULT_SETTINGS;
  try {
    const bytes = (await tree.read([SETTINGS_FILE], MAX_SETTINGS_BYTES)).get(SETTINGS_FILE)?.();
    // The YAML parser and the glob engine are slow to load, and most projects need neither.
    if (bytes === undefined || !MAY_HAVE_GUIDE_SETTINGS.test(new TextDecoder().decode(bytes))) return DEFAULT_SETTINGS;
    return (await import('./settings')).parseGuideSettings(bytes);
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return { ...DEFAULT_SETTINGS, problems: [{ line: 1, message: error.message }] };
  }
}

function formatProblem({ line, message }: SettingProblem): string {
  const source = line === undefined ? '--add-guides' : `${SETTINGS_FILE}:${line}`;
  return `${source}: ${message}`;
}

const formatProblems = (problems: readonly SettingProblem[]): string[] =>
  problems.slice(0, MAX_MESSAGES).map(formatProblem);

/**
 * Reads only the settings.
 * @param records the files of the decision records
 */
export async function listPages(tree: FileTree, records: readonly string[]): Promise<Pages> {
  const { problems, ...settings } = await readSettings(tree);
  const paths = tree.paths.filter((path) => isPage(path) && !/(?:^|\/)\.context\//.test(path)).sort(compareStrings);
  return {
    paths,
    tree: new PageTree(paths),
    settings: { ...settings, records: new Set(records) },
    errors: formatProblems(problems),
  };
}

/** Lists the pages that may be guides, by their paths alone. It ignores the limits. */
export function findCandidates({ paths, tree, settings }: Pages): FoundGuides {
  const byPriority: readonly [string[], string[]] = [[], []];
  const leftOut = new Map<string, Omission>();
  for (const path of paths) {
    const result = classifyPage(path, tree, settings);
    if ('leftOut' in result) leftOut.set(path, result);
    else byPriority[result.priority].push(path);
  }

  const isUsed = ({ matches }: GuideGlob): boolean => byPriority[0].some(matches);
  const isMatched = ({ matches }: GuideGlob): boolean => paths.some(matches);
  const unusedGlobs = [
    ...settings.added.filter((glob) => !isUsed(glob)),
    ...settings.excluded.filter((glob) => !isMatched(glob)),
  ];
  const problems = unusedGlobs.map(({ text, line }) => ({
    line,
    message: `"${toSingleLine(text)}" matches no file that can be a guide.`,
  }));

  return { paths: byPriority.flatMap((group) => interleaveFolders(group)), leftOut, notes: formatProblems(problems) };
}

function describeLimit(excess: readonly string[], limit: string): string {
  const { folder, count } = getAt(countByFolder(excess), 0);
  const place = folder === '' || 2 * count <= excess.length ? '' : `, mostly in ${toSingleLine(folder)}`;
  const advice = 'To make room, list folders under "excludeGuides" in .context/project.yml.';
  return `Left out ${pluralize(excess.length, 'guide')}${place}, because the limit is ${limit}. ${advice}`;
}

/** Skips the files that can't be read. They stay guides here, and fail when they are parsed. */
function* listReadable(files: ReadonlyMap<string, () => Uint8Array>): Generator<readonly [string, Uint8Array]> {
  for (const [path, read] of files) {
    try {
      yield [path, read()];
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
    }
  }
}

/** Takes the candidates that fit the limits, reads them, and leaves out those whose text gives a reason to. */
export async function findGuides(pages: Pages, reader: PageReader): Promise<FoundGuides> {
  const candidates = findCandidates(pages);
  const getSize = await reader.readSizes(candidates.paths.slice(0, MAX_GUIDES));
  const { paths: fitting, limit } = fitToLimits(candidates.paths, getSize);
  const marks = readPageMarks(listReadable(await reader.read(fitting, MAX_GUIDE_BYTES)));

  const leftOut = new Map(candidates.leftOut);
  for (const path of fitting) {
    const result = classifyPage(path, pages.tree, pages.settings, marks.get(path));
    if ('leftOut' in result) leftOut.set(path, result);
  }

  const excess = candidates.paths.slice(fitting.length);
  for (const path of excess) leftOut.set(path, { leftOut: 'limit', place: path.split('/', 1)[0] ?? '' });
  return {
    paths: fitting.filter((path) => !leftOut.has(path)),
    leftOut,
    notes: limit === undefined ? candidates.notes : [describeLimit(excess, limit), ...candidates.notes],
  };
}
