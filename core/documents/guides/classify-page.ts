/**
 * Decides whether a page is a guide. It is, unless there is a reason to leave it out, which is called an "omission".
 * Settings come first, then the rules about paths and text, and for a mirror a few more about publishing.
 *
 * An omission's `place` is the folder, file or glob that gives the reason. `marks` are the signs in a page's text (see
 * `page-marks.ts`).
 */

import { getParent } from '../../base/parent-folder';
import { getName } from '../records/paths';
import type { PageMarks } from './page-marks';
import { toWords } from './page-names';
import { type PageTree, isManualName } from './page-tree';
import { findDatedPlace, hasIncidentPath, isTopPage, listPathOmissions, listSensitiveOmissions } from './path-rules';
import type { Omission, Reason } from './reasons';
import type { GuideSettings } from './settings';

export type HoldReason = 'possible_record' | 'chapter' | 'new_page';

/** What a mirror knows beyond a checkout. */
export interface Publishing {
  /** Says why a page might give readers a text that they must not get. */
  readonly findHoldReason: (page: string) => HoldReason | undefined;
  /** Set if the operator has agreed only to these pages. They replace the rules about paths. */
  readonly agreedPaths?: ReadonlySet<string> | undefined;
}

export interface PageSettings extends Omit<GuideSettings, 'problems'> {
  readonly records: ReadonlySet<string>;
  readonly publishing?: Publishing | undefined;
}

/** If a project has too many guides, those with the lower priority are read first. */
export type PageClass = { readonly priority: 0 | 1 } | Omission;

/** A broad glob such as `**` doesn't override these. It has to spell out the name. */
const GUARDED_REASONS: ReadonlySet<Reason> = new Set([
  'hidden',
  'private',
  'agents',
  'changelog',
  'notice',
  'template',
]);

/** Matches the start of `docs archive` or `2019 archive`, which contain old pages. `email archive` is only a topic. */
const PAGE_ARCHIVE =
  /^(?:\d+|old|legacy|docs?|documentation|pages?|content|wiki|site|notes|adrs?|rfcs?|blog|news|posts?|meetings?) /;

const SITE_ROOT = /^(?:source|src|content|pages|site|website)$/i;

/** Whether a folder is inside a topic, as `billing/plans` is. A team's own plans and templates are at the top. */
function isBelowTopic(folder: string): boolean {
  const parentName = getName(getParent(folder));
  return parentName !== '' && !isManualName(parentName) && !SITE_ROOT.test(parentName);
}

/** Whether a page is in a manual that an app serves from the folder of its static files, as in `public/docs`. */
function isServedManual(page: string, folder: string): boolean {
  const [name = '', ...rest] = page.slice(folder.length + 1).split('/');
  return rest.length > 0 && isManualName(name);
}

/**
 * Tells a name that is only a page's topic, such as `billing/plans`, from one that says what kind of page it is.
 * @param marks absent until the page has been read
 */
function isOnlyTopic({ leftOut, place }: Omission, page: string, tree: PageTree, marks?: PageMarks): boolean {
  // In `request-id.md` and `leave/uk`, only the text can tell. The many pages of a translated site aren't worth reading.
  if (leftOut === 'translation') return !tree.isTranslatedWidely(place) && (marks === undefined || marks.isEnglish);
  if (place === page || tree.isSeries(place)) return false;
  const words = toWords(getName(place));
  if (leftOut === 'product') return /^(?:public|static)$/.test(words) && isServedManual(page, place);
  if (leftOut === 'archive') return /^\w+ archives?$/.test(words) && !PAGE_ARCHIVE.test(words);
  if (leftOut === 'plan') return words === 'plans' && isBelowTopic(place);
  if (leftOut !== 'template' || toWords(getName(page)).endsWith('template')) return false;
  return /^templates?$/.test(words) && isBelowTopic(place) && tree.isInManual(place);
}

/** Finds a built-in reason to leave a page out that no glob under `guides` overrides. */
function findDefaultOmission(
  page: string,
  tree: PageTree,
  { added, publishing }: PageSettings,
  marks: PageMarks | undefined,
): Omission | undefined {
  const globs = added.filter(({ matches }) => matches(page)).map(({ text }) => text.toLowerCase());
  const isNamed = ({ place }: Omission): boolean => globs.some((glob) => glob.includes(getName(place).toLowerCase()));

  // An operator agreed to publish what these rules allowed, so a mirror needs a glob for a page that they leave out.
  const omissions = listPathOmissions(page, tree).filter(
    (found) => publishing !== undefined || !isOnlyTopic(found, page, tree, marks),
  );
  if (marks?.folderReason !== undefined)
    omissions.push({ leftOut: marks.folderReason, place: getParent(page) || page });
  const omission = omissions.find((found) =>
    GUARDED_REASONS.has(found.leftOut) ? !isNamed(found) : globs.length === 0,
  );
  if (omission !== undefined || publishing === undefined) return omission;

  const sensitive = [...listSensitiveOmissions(page)];
  // Until its text is known, a dated page may be an incident report.
  const datedPlace = marks?.isIncidentReport === false && !hasIncidentPath(page) ? findDatedPlace(page) : undefined;
  if (datedPlace !== undefined) sensitive.push({ leftOut: 'dated', place: datedPlace });
  return sensitive.find((found) => !isNamed(found));
}

/** Finds a mirror's reason to leave a page out. No glob in the repository overrides these. */
function findPublishingReason(page: string, publishing: Publishing, marks: PageMarks | undefined): Reason | undefined {
  if (publishing.agreedPaths !== undefined && !publishing.agreedPaths.has(page)) return 'new_kind';
  const holdReason = publishing.findHoldReason(page);
  if (holdReason !== undefined) return holdReason;
  return marks?.isUnpublished() === true ? 'unpublished' : undefined;
}

/**
 * @param marks what the page's text says. Without them, the result is only a candidate, whose file is worth reading.
 */
export function classifyPage(page: string, tree: PageTree, settings: PageSettings, marks?: PageMarks): PageClass {
  const { isEnabled, added, excluded, records, publishing } = settings;
  const folder = getParent(page) || page;
  if (records.has(page)) return { leftOut: 'record', place: folder };
  if (!isEnabled) return { leftOut: 'off', place: '.' };
  const exclusion = excluded.find(({ matches }) => matches(page));
  if (exclusion !== undefined) return { leftOut: 'excluded', place: exclusion.text };

  const wasChosen = publishing?.agreedPaths?.has(page) === true;
  const omission = wasChosen ? undefined : findDefaultOmission(page, tree, settings, marks);
  if (omission !== undefined) return omission;

  const reason = publishing && findPublishingReason(page, publishing, marks);
  if (reason !== undefined) return { leftOut: reason, place: reason === 'unpublished' ? page : folder };
  return { priority: isTopPage(page) || added.some(({ matches }) => matches(page)) ? 0 : 1 };
}
