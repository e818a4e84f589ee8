/**
 * Lists the pages that an operator's `--guides` under version 0.9.0 covers, by that version's rules. The first pass of
 * a mirror with such a consent calls this, and stores the result as `agreedGuides`. Any change to the result could
 * publish a page that nobody agreed to.
 */

import { getParent } from '../../../core/base/parent-folder';
import { fitToLimits } from '../../../core/documents/guides/budget';
import type { PageReader, Pages } from '../../../core/documents/guides/find-guides';
import {
  isAgentInstructions,
  isImportable,
  isProjectFolder,
} from '../../../core/documents/records/formats/source-locations';
import { findHome, getName } from '../../../core/documents/records/paths';
import { compareStrings } from '../../../core/model/context-files/fields';

/** Builds a pattern that matches a whole name. Most patterns below are tested on the result of `toWords`. */
const anyOf = (...alternatives: readonly string[]): RegExp => new RegExp(`^(?:${alternatives.join('|')})$`);

const LANGUAGES =
  'ar|bg|bn|cn|cs|da|de|el|es|fa|fi|fr|he|hi|hu|id|it|ja|jp|ko|kr|nb|nl|pl|pt|ro|ru|sk|sv|th|tr|tw|uk|vi|zh';
/** A language with an optional region or script, such as `de`, `pt-br` or `zh_hans`. */
const LANGUAGE = `(?:${LANGUAGES})(?:[-_ ](?:[a-z]{2}|han[st]))?`;
const LANGUAGE_FOLDER = anyOf(LANGUAGE);
/** Matches the `.de` in `README.de.md`. */
const LANGUAGE_SUFFIX = new RegExp(`[._-]${LANGUAGE}(?=\\.\\w+$)`, 'i');

/** The top-level folders that contain guides, such as `docs`, `developer docs` or `wiki`. */
const GUIDE_FOLDER = anyOf(
  '(?:\\w+ |tech|dev)?(?:docs?|documentation|guides?|handbook|runbooks?|manual)(?: (?:src|site|dev|internal))?',
  'wiki|how ?tos?|guidelines|contribut(?:e|ing)|architecture',
);
/**
 * The folders that contain guides below the top level. There, a name such as `guides` is often the product's content.
 */
const COMPONENT_GUIDE_FOLDER = anyOf('docs?|documentation|runbooks?');
/** Matches names such as `private`, `team confidential notes` or `hr`. */
const PRIVATE_FOLDER =
  /(?:^| )(?:private|confidential)(?: (?:docs?|notes))?$|^(?:hr|personal|personnel|salaries|hiring)$/;
/**
 * The folders with outdated text, copies, or text that isn't the team's advice, such as `v1`, `archive` or `vendor`.
 */
const SKIPPED_FOLDER = anyOf(
  'v\\d+|(?:v|version |release )?\\d+ (?:\\d+|x)(?: .*)?|(?:19|20)\\d\\d(?: .*)?|versions|versioned \\w+',
  'i18n|l10n|locales?|translations?',
  '(?:\\w+ )?archive[ds]?|(?:archived|old) docs?|old|attic|deprecated|obsolete|legacy|drafts?|tmp|generated',
  'blogs?|posts|news|change ?logs?|changes|release ?notes|releases|licen[cs]es|legal|meetings?|meeting notes|minutes',
  '(?:\\w+ )?(?:examples?|samples?|fixtures?)|templates?|test ?data',
  '(?:\\w+ )?plans?|planning|tasks?|todos?',
  'vendor(?:ed)?|(?:third|3rd) ?party|node modules|site packages|bower components',
);
/** In a source tree, these folders contain other people's files. Inside a manual, the same names are only topics. */
const FOREIGN_FOLDER = anyOf(
  'deps|extern(?:als?)?|pods|vendors|themes?|static|public|fonts|skills|prompts|stubs|mocks|snapshots|\\w+ templates?',
  // A code host gives this name to a downloaded repository.
  '.+ (?:main|master)',
);
/** The pages that aren't guides in any folder, such as a changelog, a license or a template. */
const SKIPPED_NAME = anyOf(
  '(?:\\w+ )?change ?log(?: .*)?|changes|history|news|releases|release ?notes(?: .*)?',
  '(?:third ?party |mit )?(?:(?:un)?licen[cs]es?|notices?)|licen[cs]e (?:mit|apache|\\w?gpl|bsd).*|copying|copyright|patents|cla|dco',
  'code of conduct|authors|contributors|credits|thanks|sponsors|backers|adopters',
  // A page such as "Email template" is about a feature.
  '(?:(?:\\d+|page|doc|guide|readme|runbook|adr|rfc|issue|pr|\\w+ request|post ?mortem|.*(?:design|proposal|report)) )?template',
  'skill|sidebar|nav(?:bar)?|toc|404',
);
const WORKING_NOTE = anyOf('todos?|backlog|(?:.* )?implementation (?:plan|summary)|plan|progress');
/** Matches a name with `2024-03-15`, `20240315` or `15.03.2024`, or one that starts with `2024-03`. */
const DATED_NAME =
  /(?<!\d)(?:(?:19|20)\d\d([-_.]?)[01]\d\1[0-3]\d|\d\d[-_.]\d\d[-_.]20\d\d)|^(?:19|20)\d\d[-_][01]\d\D/;
const README = /^readme(?:[-_][a-z]{3,})?\.\w+$/i;
/** Matches `private` or `personal notes`. */
const PRIVATE_NAME = /^(?:private|confidential|personal)(?: notes)?$/;
/** Matches `notes.local.md`. */
const LOCAL_FILE = /^\w+\.local\.md$/i;
/** Matches a path below `_build` or `_site`. */
const BUILD_OUTPUT = /(?:^|\/)_(?:build|site)\//;
/** Matches the `en/` in `docs/en/a.md`, an `en-us/`, or the `.en` in `docs/a.en.md`. */
const ENGLISH_PART = /(?<=^|\/)en(?:[-_]\w\w)?\/|\.en(?=\.\w+$)/i;

/** `Tech_docs` becomes `tech docs`, and `release-notes.html.md` becomes `release notes`. */
const toWords = (name: string): string =>
  (isImportable(name) ? name.replace(/(?:\.html)?\.\w+$/, '') : name)
    .toLowerCase()
    .replaceAll(/[-_. ]+/g, ' ')
    .trim();

const listFolders = (file: string): readonly string[] => file.split('/').slice(0, -1);

/** Lists the hidden, private or skipped names in a path. A glob adds such a file only if it spells out all of them. */
function listGuardedNames(file: string): readonly string[] {
  const name = getName(file);
  const isOtherKind = name.startsWith('.') || SKIPPED_NAME.test(toWords(name)) || isAgentInstructions(file);
  const isPrivate = PRIVATE_NAME.test(toWords(name)) || LOCAL_FILE.test(name);

  const names = listFolders(file).filter((folder) => folder.startsWith('.') || PRIVATE_FOLDER.test(toWords(folder)));
  if (isOtherKind || isPrivate) names.push(name);
  return names;
}

/** Where guides are looked for. If a project has too many, those from the first places are read. */
const GUIDE_PLACES = ['root', 'manual', 'component'] as const;
type GuidePlace = (typeof GUIDE_PLACES)[number];

/** @returns undefined if a file isn't a guide by default */
function findGuidePlace(file: string): GuidePlace | undefined {
  // Code hosts show these as if they were at the root.
  if (/^\.github\/(?:readme|contributing|security)\.md$/i.test(file)) return 'root';

  // Judge the file's name.
  const name = getName(file);
  if (!isImportable(file) || /\.(?:asc|rest)$/i.test(name) || listGuardedNames(file).length > 0) return undefined;
  if (DATED_NAME.test(name) || WORKING_NOTE.test(toWords(name))) return undefined;

  // Judge its folders.
  const folders = listFolders(file);
  if (folders.length === 0) return 'root';
  const folderWords = folders.map(toWords);
  if (folderWords.some((words) => SKIPPED_FOLDER.test(words)) || BUILD_OUTPUT.test(file)) return undefined;
  // A page in a folder of ADRs is an index, a template or a note on an ADR, and not a guide.
  if (['adr', 'decisions'].includes(findHome(getParent(file))?.kind ?? '')) return undefined;
  if (GUIDE_FOLDER.test(folderWords[0] ?? '')) return 'manual';

  // What remains is a guide only as a component's README or manual, such as `api/README.md` or `api/docs/setup.md`.
  const manualIndex = folderWords.findIndex((words) => COMPONENT_GUIDE_FOLDER.test(words));
  if (manualIndex === -1 && !README.test(name)) return undefined;
  const component = manualIndex === -1 ? folders : folders.slice(0, manualIndex);
  // A test suite's own README says how to run it. Those below it belong to test data.
  const isWrittenByTeam = isProjectFolder(`${component.join('/')}/`) || /^(?:tests?|e2e)$/i.test(getParent(file));
  if (!isWrittenByTeam) return undefined;
  return component.some((folder) => FOREIGN_FOLDER.test(toWords(folder))) ? undefined : 'component';
}

/** Returns a path up to its first folder that is named like a language: `docs/de` for `docs/de/api/a.md`. */
function findLanguageFolder(file: string): string | undefined {
  const folders = listFolders(file);
  const index = folders.findIndex((folder) => LANGUAGE_FOLDER.test(folder.toLowerCase()));
  return index === -1 ? undefined : folders.slice(0, index + 1).join('/');
}

/**
 * Creates a test for translated copies. A name such as `it` or `de` is taken for a language only if the original pages
 * exist too, so a team that writes in one language keeps its guides.
 */
function createTranslationTest(files: readonly string[]): (file: string) => boolean {
  // Both `docs/en/a.md` and `docs/a.en.md` become `docs/a.md`.
  const originals = new Set(files.map((file) => file.replace(ENGLISH_PART, '')));

  /** How many more of a folder's pages have an original than have none. */
  const balances = new Map<string | undefined, number>();
  for (const file of files) {
    const folder = findLanguageFolder(file);
    if (folder === undefined) continue;
    const withoutLanguage = (getParent(folder) + file.slice(folder.length)).replace(/^\//, '');
    const hasOriginal = originals.has(withoutLanguage);
    balances.set(folder, (balances.get(folder) ?? 0) + (hasOriginal ? 1 : -1));
  }

  return (file) => {
    const isInTranslatedFolder = (balances.get(findLanguageFolder(file)) ?? 0) > 0;
    if (isInTranslatedFolder) return true;
    return LANGUAGE_SUFFIX.test(file) && originals.has(file.replace(LANGUAGE_SUFFIX, ''));
  };
}

/** @returns the most important first. If there were too many, 0.9.0 dropped those at the end. */
function listCandidates({ paths, settings }: Pages, doubtfulFiles: readonly string[]): readonly string[] {
  const { isEnabled, added, excluded, records } = settings;
  const documents = paths.filter(isImportable);
  const doubtful = new Set(doubtfulFiles);
  const isTranslation = createTranslationTest(documents);

  /** Returns a lower number for a more important guide, and undefined for a page that isn't one. */
  const findPriority = (path: string): number | undefined => {
    if (!isEnabled || records.has(path) || excluded.some(({ matches }) => matches(path))) return undefined;
    const isSpelledOut = (glob: string): boolean =>
      listGuardedNames(path).every((name) => glob.toLowerCase().includes(name.toLowerCase()));
    if (added.some(({ text, matches }) => matches(path) && isSpelledOut(text))) return 0;
    const place = doubtful.has(path) || isTranslation(path) ? undefined : findGuidePlace(path);
    return place === undefined ? undefined : GUIDE_PLACES.indexOf(place);
  };

  const guides: { path: string; priority: number; depth: number }[] = [];
  for (const path of documents) {
    const priority = findPriority(path);
    if (priority !== undefined) guides.push({ path, priority, depth: path.split('/').length });
  }
  guides.sort((a, b) => a.priority - b.priority || a.depth - b.depth || compareStrings(a.path, b.path));
  return guides.map(({ path }) => path);
}

/** @param doubtfulFiles the files that may be decision records */
export async function listAgreedGuides(
  pages: Pages,
  doubtfulFiles: readonly string[],
  reader: PageReader,
): Promise<readonly string[]> {
  const candidates = listCandidates(pages, doubtfulFiles);
  return fitToLimits(candidates, await reader.readSizes(candidates)).paths.toSorted();
}
