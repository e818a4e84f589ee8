/**
 * The reasons that a path gives to leave a page out. The patterns match a name's words, so `Release_Notes.md` is
 * tested as `release notes`. A "manual" is a folder of documentation (see `PageTree.isManual`). In one, many names that
 * would rule out a folder among code are only topics, as in `docs/examples`.
 */

import { getParent } from '../../base/parent-folder';
import { isAgentInstructions, isRuleFile } from '../records/formats/source-locations';
import { getName, listParents } from '../records/paths';
import { PRIVATE_FOLDER, PRIVATE_NAME } from '../records/private-pages';
import { hasDate, isIndexName, removeExtension, toWords } from './page-names';
import { isVersionName, type PageTree } from './page-tree';
import type { Omission, Reason } from './reasons';

type Rules = readonly (readonly [Reason, RegExp])[];

/** Matches a name's words as a whole. */
const anyOf = (...alternatives: readonly string[]): RegExp => new RegExp(`^(?:${alternatives.join('|')})$`);

const findReason = (rules: Rules, words: string): Reason | undefined =>
  rules.find(([, pattern]) => pattern.test(words))?.[0];

/** These folders mean the same everywhere. */
const FOLDERS: Rules = [
  ['private', PRIVATE_FOLDER],
  ['old_version', anyOf('versioned \\w+(?: archived?)?')],
  [
    'archive',
    anyOf(
      '(?:\\w+ )?archive[ds]?|(?:archived|old|historical) (?:docs?|documentation)',
      'old|attic|historical',
      'deprecated|obsolete|discontinued',
      '.*\\((?:legacy|old|deprecated)\\)',
    ),
  ],
  ['draft', anyOf('drafts?|tmp|scratch')],
  ['meeting', anyOf('meeting (?:notes|minutes)(?: \\w+)?|minutes')],
  ['plan', anyOf('(?:(?:implementation|exec|execution|agent|ai|dev|work) )?plans|todos?|memory bank|openspec')],
  ['changelog', anyOf('change ?log d|news ?fragments|unreleased')],
  ['template', anyOf('(?:(?:page|doc|issue|pr|pull request) )?templates?|archetypes')],
  ['sample', anyOf('(?:\\w+ )?fixtures?|test ?data|example ?site')],
  ['third_party', anyOf('vendor(?:ed)?|node modules|site packages|bower components')],
  ['generated', anyOf('(?:auto ?)?generated')],
];

const TESTS = anyOf('(?:(?:\\w+ )?(?:tests?|e2e)|test ?suites?|spec)');

/** These leave a folder out only outside a manual. */
const FOLDERS_AMONG_CODE: Rules = [
  ['sample', anyOf('(?:\\w+ )?(?:examples?|samples?)|(?:sample|example) \\w+|demos?|skeleton|stubs|mocks')],
  // A code host gives the name `x-main` to a downloaded repository.
  ['third_party', anyOf('deps|extern(?:als?)?|pods|vendors|(?:third|3rd) ?party|themes?|fonts|.+ (?:main|master)')],
  ['product', anyOf('dist|build|views|static|public')],
  ['template', anyOf('\\w+ templates?|includes?|layouts|snippets')],
  ['agents', anyOf('skills|prompts')],
  ['archive', anyOf('legacy')],
  ['notice', anyOf('licen[cs]es')],
];

/** In a manual, these are topics, unless their pages form a series. */
const SERIES_FOLDERS: Rules = [
  ['changelog', anyOf('change ?logs?|changes|release ?notes|releases')],
  ['post', anyOf('blogs?|posts|news')],
  ['meeting', anyOf('meetings?')],
  ['plan', anyOf('tasks?|tickets|backlog|planning|sprints?')],
];
/** Posts often have no date in their name, but a manual has few pages about blogging. */
const MAX_PAGES_ABOUT_POSTS = 5;

const NAMES: Rules = [
  ['private', PRIVATE_NAME],
  ['changelog', anyOf('(?:\\w+ )?change ?log(?: (?:v?\\d.*|old|archive|api))?|release ?notes(?: v?\\d.*)?')],
  [
    'notice',
    anyOf(
      '(?:third ?party |mit )?(?:un)?licen[cs]e|third ?party (?:licen[cs]es|notices?)',
      'licen[cs]e (?:mit|apache|\\w?gpl|bsd).*',
    ),
  ],
  // A page such as "Email template" is about a feature.
  [
    'template',
    anyOf(
      '(?:(?:\\d+|page|doc|guide|readme|runbook|adr|rfc|issue|pr|\\w+ request|post ?mortem|.*(?:design|proposal|report)) )?template',
      'template (?:.* )?(?:report|post ?mortem|runbook|page)|404',
    ),
  ],
  ['agents', anyOf('skill')],
  ['plan', anyOf('todos?|(?:.* )?implementation (?:plan|summary)|plan')],
];

/** In the top folder or in capitals, these are a repository's standard files. Elsewhere, they are topics. */
const STANDARD_NAMES: Rules = [
  ['changelog', anyOf('changes|history|news|releases|change ?log .*|release ?notes .*')],
  [
    'notice',
    anyOf(
      'licen[cs]es|notices?|copying|copyright|patents|cla|dco|code ?of ?conduct',
      'authors|contributors|credits|thanks|sponsors|backers|adopters',
    ),
  ],
  ['plan', anyOf('backlog|progress|tasks')],
];

/** Only a mirror leaves these out. A team may not want everyone to read them, and not every mirror is previewed. */
const UNPUBLISHED_FOLDERS: Rules = [
  ['legal', anyOf('legal(?: \\w+)?|(?:(?:employment|customer|vendor|signed) )?(?:agreements|contracts)|ndas?')],
  [
    'people',
    anyOf(
      'hiring|recruit(?:ing|ment)|candidates|(?:\\w+ )?interviews?(?: notes)?',
      '(?:performance|peer|people|staff|employee|annual|salary|360) (?:reviews?|feedback)|appraisals|promotions',
      '1 (?:on |to )?1s?|1on1s?|one (?:on|to) ones?',
    ),
  ],
  ['meeting', anyOf('(?:\\w+ )?meetings?')],
  ['plan', anyOf('(?:\\w+ )?plans?|planning|roadmaps?|okrs?')],
];
const UNPUBLISHED_NAMES: Rules = [
  ['meeting', anyOf('(?:.* )?meeting (?:notes|minutes)|minutes')],
  ['people', anyOf('salaries|(?:.* )?interview notes')],
];

const INCIDENT = /(?:^|[ /])(?:incidents?|post ?mortems?|outages?|rcas?|pirs?|root cause)(?:[ /]|$)/;

/** Whether a page's path says that it reports an incident. */
export const hasIncidentPath = (page: string): boolean => INCIDENT.test(toWords(page));

/** Code hosts show these as if they were in the top folder. */
export const isTopPage = (page: string): boolean =>
  !page.includes('/') || /^\.github\/(?:readme|contributing|security)\.md$/i.test(page);

/** Whether a page in a folder of tests says how to run them. Pages further down belong to test data. */
function isAboutTests(page: string, folder: string, tree: PageTree): boolean {
  const [first = '', ...rest] = page.slice(folder.length + 1).split('/');
  if (rest.length > 0 && /^docs?$/i.test(first) && tree.isManual(`${folder}/${first}`)) return true;
  return rest.length <= 1 && /^(?:readme|testing|contributing)\./i.test(getName(page));
}

function findSeriesReason(page: string, folder: string, tree: PageTree): Reason | undefined {
  const reason = findReason(SERIES_FOLDERS, toWords(getName(folder)));
  if (reason === undefined || (reason === 'post' && hasIncidentPath(page))) return undefined;
  const item = page.slice(folder.length + 1);
  // In a manual, `releases/1.4.md` is a changelog, but `releases/checklist.md` is a guide.
  if (reason === 'changelog' && tree.isInManual(folder)) return /\d/.test(item) ? reason : undefined;
  const isBlog = reason === 'post' && tree.countPages(folder) > MAX_PAGES_ABOUT_POSTS;
  return !tree.isInManual(folder) || tree.isSeries(folder) || isBlog ? reason : undefined;
}

function findFolderReason(page: string, folder: string, tree: PageTree): Reason | undefined {
  const name = getName(folder);
  const words = toWords(name);
  if (name.startsWith('.')) return 'hidden';
  if (/^_(?:build|site)$/.test(name)) return 'generated';
  if (/^_(?:includes|layouts)$|\{\{/.test(name)) return 'template';
  if (tree.isTranslationFolder(folder)) return 'translation';
  if (tree.isOldVersion(folder)) return 'old_version';
  // A README there describes the code beside it.
  if (/^(?:views|tasks)$/.test(words) && /^readme\./i.test(getName(page)) && !tree.isSeries(folder)) return undefined;
  const reason = findReason(FOLDERS, words) ?? findSeriesReason(page, folder, tree);
  if (reason !== undefined || tree.isInManual(folder)) return reason;
  if (TESTS.test(words)) return isAboutTests(page, folder, tree) ? undefined : 'sample';
  return findReason(FOLDERS_AMONG_CODE, words);
}

function findNameReason(page: string, tree: PageTree): Reason | undefined {
  const name = getName(page);
  const stem = removeExtension(name);
  if (name.startsWith('.')) return 'hidden';
  if (/^\w+\.local\.md$/i.test(name)) return 'private';
  if (isAgentInstructions(page) || isRuleFile(page)) return 'agents';
  // These extensions are more often a public key's and an HTTP request's.
  if (/\.(?:asc|rest)$/i.test(name)) return 'product';
  if (tree.hasTranslatedName(page)) return 'translation';
  if (isVersionName(stem) && tree.isReleaseLog(getParent(page))) return 'changelog';
  const isStandard = isTopPage(page) || stem === stem.toUpperCase();
  return findReason(NAMES, toWords(name)) ?? (isStandard ? findReason(STANDARD_NAMES, toWords(name)) : undefined);
}

function listByPlace(
  page: string,
  findForFolder: (folder: string) => Reason | undefined,
  nameReason: Reason | undefined,
): readonly Omission[] {
  const folders = isTopPage(page) ? [] : listParents(page).reverse();
  const omissions: Omission[] = [];
  for (const place of folders) {
    const leftOut = findForFolder(place);
    if (leftOut !== undefined) omissions.push({ leftOut, place });
  }
  if (nameReason !== undefined) omissions.push({ leftOut: nameReason, place: page });
  return omissions;
}

/** Lists the reasons that apply everywhere, starting with the outermost folder's. */
export const listPathOmissions = (page: string, tree: PageTree): readonly Omission[] =>
  listByPlace(page, (folder) => findFolderReason(page, folder, tree), findNameReason(page, tree));

/** Lists the reasons that apply only to publishing. */
export function listSensitiveOmissions(page: string): readonly Omission[] {
  const findForFolder = (folder: string): Reason | undefined => {
    const words = toWords(getName(folder));
    // Among code, that is a component with API or smart contracts.
    if (words === 'contracts' && isIndexName(getName(page))) return undefined;
    return findReason(UNPUBLISHED_FOLDERS, words);
  };
  return listByPlace(page, findForFolder, findReason(UNPUBLISHED_NAMES, toWords(getName(page))));
}

/** Finds a reason in a folder's name that also keeps its images from a mirror's readers. */
export function findSensitiveFolderReason(folder: string): Reason | undefined {
  const words = toWords(getName(folder));
  const reason = findReason(FOLDERS, words);
  return reason === 'private' || reason === 'draft' ? reason : findReason(UNPUBLISHED_FOLDERS, words);
}

/** @returns the folder that contains the dated page or folder, if the path has a date */
export function findDatedPlace(page: string): string | undefined {
  const dated = [...listParents(page).reverse(), page].find((place) => hasDate(getName(place)));
  return dated === undefined ? undefined : getParent(dated) || dated;
}
