/** Chooses which of a project's files are guides, for clones and mirrors. It reads only the settings. */
import { HubError } from '../base/errors';
import { toSingleLine } from '../entry/untrusted-text';
import { compareStrings } from '../markdown/fields';
import { isImportable } from '../records/formats/source-locations';
import { SETTINGS_FILE } from '../records/paths';
import type { FileTree, RecordFiles } from '../records/record';
import { createTranslationTest, findGuidePlace, GUIDE_PLACES, listGuardedNames } from './paths';
import type { GuideGlob, GuideSettings, SettingProblem } from './settings';

export interface FoundGuides {
  /** The most important come first. */
  readonly paths: readonly string[];
  /** Whether a file that the tree doesn't list would be taken. */
  readonly isGuide: (path: string) => boolean;
  /** About settings that were ignored, so that `paths` may have files that the team wanted left out. */
  readonly errors: readonly string[];
  /** About globs that have no effect. */
  readonly notes: readonly string[];
}

const MAX_SETTINGS_BYTES = 256 * 1024;
const MAX_MESSAGES = 10;
const DEFAULT_SETTINGS: GuideSettings = { isEnabled: true, added: [], excluded: [], problems: [] };

async function readSettings(tree: FileTree): Promise<GuideSettings> {
  if (!tree.paths.includes(SETTINGS_FILE)) return DEFAULT_SETTINGS;
  try {
    const bytes = (await tree.read([SETTINGS_FILE], MAX_SETTINGS_BYTES)).get(SETTINGS_FILE)?.();
    // The YAML parser and the glob engine are slow to load, and most projects need neither. A zero byte means UTF-16.
    if (bytes === undefined || !/guide|exclud|ignore|\0/i.test(new TextDecoder().decode(bytes)))
      return DEFAULT_SETTINGS;
    return (await import('./settings')).parseGuideSettings(bytes);
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return { ...DEFAULT_SETTINGS, problems: [{ line: 1, message: error.message }] };
  }
}

const formatProblems = (problems: readonly SettingProblem[]): string[] =>
  problems.slice(0, MAX_MESSAGES).map(({ line, message }) => `${SETTINGS_FILE}:${line}: ${message}`);

const isAddedBy = ({ text, matches }: GuideGlob, path: string): boolean =>
  matches(path) && listGuardedNames(path).every((name) => text.toLowerCase().includes(name.toLowerCase()));

/** @param recordFiles A record is never a guide. A file that may be one is a guide only if a setting names it. */
export async function findGuides(tree: FileTree, recordFiles: RecordFiles): Promise<FoundGuides> {
  const { isEnabled, added, excluded, problems } = await readSettings(tree);
  const documents = tree.paths.filter((path) => isImportable(path) && !/(?:^|\/)\.context\//.test(path));
  const records = new Set(recordFiles.taken);
  const doubtful = new Set(recordFiles.doubtful);
  const isTranslation = createTranslationTest(documents);
  const findPriority = (path: string): number | undefined => {
    if (!isEnabled || records.has(path) || excluded.some(({ matches }) => matches(path))) return undefined;
    if (added.some((glob) => isAddedBy(glob, path))) return 0;
    const place = doubtful.has(path) || isTranslation(path) ? undefined : findGuidePlace(path);
    return place && GUIDE_PLACES.indexOf(place);
  };
  const guides = documents.flatMap((path) => {
    const priority = findPriority(path);
    return priority === undefined ? [] : { path, priority, depth: path.split('/').length };
  });
  guides.sort((a, b) => a.priority - b.priority || a.depth - b.depth || compareStrings(a.path, b.path));
  const idleGlobs = [
    ...added.filter((glob) => !documents.some((path) => isAddedBy(glob, path) && !records.has(path))),
    ...excluded.filter(({ matches }) => !documents.some(matches)),
  ];
  return {
    paths: guides.map(({ path }) => path),
    isGuide: (path) => findPriority(path) !== undefined,
    errors: formatProblems(problems),
    notes: formatProblems(
      idleGlobs.map(({ text, line }) => ({
        line,
        message: `"${toSingleLine(text)}" matches no file that can be a guide.`,
      })),
    ),
  };
}
