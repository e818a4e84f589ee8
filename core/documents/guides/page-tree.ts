/**
 * Answers the questions about a folder that its name alone can't, by looking at the project's other pages. For example,
 * `docs/de` is a translation only if its pages also exist outside it. `path-rules.ts` and `classify-page.ts` ask these.
 *
 * A "manual" is a folder of documentation, as opposed to one of code with a README.
 */

import { compareNaturally } from '../../base/compare-naturally';
import { getParent } from '../../base/parent-folder';
import { getName, listParents } from '../records/paths';
import { hasDate, isIndexName, removeExtension, toWords } from './page-names';

const MANUAL_FOLDER =
  /^(?:(?:\w+ |tech|dev)?(?:docs?|documentation|guides?|handbook|(?:run|play)books?|manual)(?: \w+)?|wiki|how ?tos?|guidelines|contribut(?:e|ing)|architecture)$/;
/** How many ordinary pages make a folder a manual. Code has only a README and pages with names in capitals. */
const MIN_MANUAL_PAGES = 2;

const LANGUAGES =
  'ar|bg|bn|ca|cn|cs|da|de|el|es|fa|fi|fr|he|hi|hu|id|it|ja|jp|ko|kr|nb|nl|no|pl|pt|ro|ru|sk|sv|th|tr|tw|uk|vi|zh';
const LANGUAGE = `(?:${LANGUAGES})(?:[-_ ](?:[a-z]{2}|han[st]))?`;
const LANGUAGE_FOLDER = new RegExp(`^${LANGUAGE}$`, 'i');
const LANGUAGE_SUFFIX = new RegExp(`[._-]${LANGUAGE}(?=\\.\\w+$)`, 'i');
const TRANSLATIONS_FOLDER = /^(?:i18n|l10n|locales?|translat(?:ions?|ed \w+))$/;
/** With this many pages that match an original, a folder is a translation, even if most other originals are gone. */
const MIN_TRANSLATED_PAGES = 10;
/** Matches the `en/` in `docs/en/a.md`, or the `.en` in `docs/a.en.md`. */
const ENGLISH = /(?<=^|\/)en(?:[-_]\w\w)?\/|\.en(?=\.\w+$)/i;

/** Matches `v2`, `1.4`, `version-3.x` and `release-1.2.0-rc1`, but no numbered chapter. */
const VERSION = /^(?:(?:v|version|release)[-_ ]?\d+|\d+\.[\dx]+)(?:\.[\dx]+)*(?:-?(?:alpha|beta|rc)\.?\d*)?$/i;
const CURRENT_VERSION = /^(?:latest|current|stable|next|main|master|dev)$/i;

const join = (folder: string, name: string): string => (folder === '' ? name : `${folder}/${name}`);

const isMostly = <T>(items: readonly T[], test: (item: T) => boolean): boolean =>
  2 * items.filter(test).length > items.length;

export const isVersionName = (name: string): boolean => VERSION.test(name);

export const isManualName = (name: string): boolean => MANUAL_FOLDER.test(toWords(name));

/** Matches a name with a number or a version, such as `0042-login.md`, `1.4.md` or `sprint-7.md`. */
const LOG_ITEM_NAME = /\d{3}|\d\.\d|^[a-z]+[-_ ]?\d+\b/i;

export class PageTree {
  private readonly pagesByFolder: ReadonlyMap<string, readonly string[]>;
  /** Each folder's pages, including those in its subfolders. */
  private readonly descendants = new Map<string, string[]>();
  private readonly subfolders: ReadonlyMap<string, readonly string[]>;
  /** The pages' paths, without an `en` folder or suffix. */
  private readonly originals: ReadonlySet<string>;

  constructor(pages: readonly string[]) {
    this.pagesByFolder = Map.groupBy(pages, getParent);
    for (const page of pages) {
      for (const folder of listParents(page)) {
        const siblings = this.descendants.get(folder) ?? [];
        siblings.push(page);
        this.descendants.set(folder, siblings);
      }
    }
    this.subfolders = Map.groupBy([...this.descendants.keys()], getParent);
    this.originals = new Set(pages.map((page) => page.replace(ENGLISH, '')));
  }

  /** Whether a folder is written for readers, so that its subfolders are topics and not code. */
  readonly isManual = this.memoize((folder) => {
    if (folder === '') return false;
    const names = (this.pagesByFolder.get(folder) ?? []).map(getName);
    const ordinaryNames = names.filter((name) => /\p{Ll}/u.test(removeExtension(name)) && !/^readme/i.test(name));
    return isManualName(getName(folder)) || ordinaryNames.length >= MIN_MANUAL_PAGES;
  });

  readonly isInManual: (folder: string) => boolean = this.memoize(
    (folder) => folder !== '' && (this.isManual(getParent(folder)) || this.isInManual(getParent(folder))),
  );

  /** Whether most of a folder's pages have a date, a version or a ticket's number, as the items of a log do. */
  readonly isSeries = this.memoize((folder) =>
    isMostly(this.listItems(folder), (item) => hasDate(item) || LOG_ITEM_NAME.test(item)),
  );

  /** Whether most of a folder's pages are named after a version. */
  readonly isReleaseLog = this.memoize((folder) => {
    const names = (this.pagesByFolder.get(folder) ?? []).map((page) => removeExtension(getName(page)));
    // Chapters may be called 1.1 and 1.2.
    const isRelease = (name: string): boolean => isVersionName(name) && !/^\d+\.\d+$/.test(name);
    return names.filter(isRelease).length > 1 && isMostly(names, isRelease);
  });

  /** Whether a folder such as `de` is a translation. It needs originals, so a team may write in any one language. */
  readonly isTranslationFolder = this.memoize((folder) => {
    if (!LANGUAGE_FOLDER.test(getName(folder))) return false;
    const parent = getParent(folder);
    if (TRANSLATIONS_FOLDER.test(toWords(getName(parent)))) return true;
    return this.repeats(folder, parent) || this.countRepeats(folder, parent) >= MIN_TRANSLATED_PAGES;
  });

  /** Whether a folder is named after a version, and a newer or an unversioned copy is beside it. */
  readonly isOldVersion = this.memoize((folder) => {
    if (!isVersionName(getName(folder))) return false;
    const parent = getParent(folder);
    const newest = this.findNewestVersion(parent);
    return newest !== getName(folder) || this.repeats(folder, parent);
  });

  private readonly findNewestVersion = this.memoize((folder) => {
    const names = (this.subfolders.get(folder) ?? []).map(getName);
    const toNumber = (name: string): string => name.replace(/^\D+/, '');
    const versions = names.filter(isVersionName).sort((a, b) => compareNaturally(toNumber(a), toNumber(b)));
    return names.find((name) => CURRENT_VERSION.test(name)) ?? versions.at(-1);
  });

  private readonly countNamesWith = this.memoize(
    (suffix) => [...this.originals].filter((page) => LANGUAGE_SUFFIX.exec(page)?.[0] === suffix).length,
  );

  /**
   * Whether a translation is sure to be one by its path alone, because it is large or clearly named.
   * @param place a translated page or folder
   */
  isTranslatedWidely(place: string): boolean {
    if (TRANSLATIONS_FOLDER.test(toWords(getName(getParent(place))))) return true;
    const suffix = LANGUAGE_SUFFIX.exec(place)?.[0];
    if (suffix === undefined) return this.countPages(place) >= MIN_TRANSLATED_PAGES;
    // No English name ends like `README.de.md`.
    return suffix.startsWith('.') || this.countNamesWith(suffix) >= MIN_TRANSLATED_PAGES;
  }

  countPages(folder: string): number {
    return this.descendants.get(folder)?.length ?? 0;
  }

  hasTranslatedName(page: string): boolean {
    return LANGUAGE_SUFFIX.test(page) && this.originals.has(page.replace(LANGUAGE_SUFFIX, ''));
  }

  /** Lists the paths below a folder, apart from its own index. */
  private listItems(folder: string): readonly string[] {
    const items = (this.descendants.get(folder) ?? []).map((page) => page.slice(folder.length + 1));
    return items.filter((item) => !isIndexName(item));
  }

  /** Counts the pages of a folder that also exist in another. */
  private countRepeats(folder: string, other: string): number {
    const pages = this.descendants.get(folder) ?? [];
    return pages.filter((page) => this.originals.has(join(other, page.slice(folder.length + 1)))).length;
  }

  /** Whether most of a folder's pages also exist in another. */
  private repeats(folder: string, other: string): boolean {
    return 2 * this.countRepeats(folder, other) > this.countPages(folder);
  }

  /** Caches a function's results, because every page asks about each of its folders. */
  private memoize<T>(compute: (folder: string) => T): (folder: string) => T {
    const results = new Map<string, T>();
    return (folder) => {
      if (!results.has(folder)) results.set(folder, compute(folder));
      return results.get(folder) as T;
    };
  }
}
