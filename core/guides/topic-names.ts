/** Tells a name that is only a page's topic, such as `billing/plans`, from one that says what kind of page it is. */

import { getName, getParent } from '../records/paths';
import type { PageMarks } from './page-marks';
import { toWords } from './page-names';
import { isManualName, type PageTree } from './page-tree';
import type { Omission } from './reasons';

/** An archive of pages says that it has pages, or how old they are. */
const PAGE_ARCHIVE =
  /^(?:\d+|old|legacy|docs?|documentation|pages?|content|wiki|site|notes|adrs?|rfcs?|blog|news|posts?|meetings?) /;

const SITE_ROOT = /^(?:source|src|content|pages|site|website)$/i;

/** A team keeps its plans and its page templates at the top of a repository, a manual or a site. */
function isBelowTopic(folder: string): boolean {
  const parentName = getName(getParent(folder));
  return parentName !== '' && !isManualName(parentName) && !SITE_ROOT.test(parentName);
}

/** @param marks absent until the page has been read */
export function isOnlyTopic({ leftOut, place }: Omission, page: string, tree: PageTree, marks?: PageMarks): boolean {
  // In `request-id.md` and `leave/uk`, only the text can tell. The many pages of a translated site aren't worth reading.
  if (leftOut === 'translation') return !tree.isTranslatedWidely(place) && marks?.isEnglish !== false;
  if (place === page || tree.isSeries(place)) return false;
  const words = toWords(getName(place));
  if (leftOut === 'archive') return /^\w+ archives?$/.test(words) && !PAGE_ARCHIVE.test(words);
  if (leftOut === 'plan') return words === 'plans' && isBelowTopic(place);
  if (leftOut !== 'template' || toWords(getName(page)).endsWith('template')) return false;
  return /^templates?$/.test(words) && isBelowTopic(place) && tree.isInManual(place);
}
