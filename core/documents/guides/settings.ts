/** Reads `guides` and `excludeGuides` in `project.yml`. */

import { HubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import {
  compileGlobs,
  measureGlobs,
  type PathMatcher,
  splitGlobList,
  splitSpacedGlobs,
} from '../../rules/patterns/globs';
import { findSyntaxErrorLine, parseSettings, type SettingItem } from '../records/settings';

export interface GuideGlob {
  readonly text: string;
  /** Its line in `project.yml`. A glob from `--add-guides` has none. */
  readonly line?: number | undefined;
  readonly matches: PathMatcher;
}

export interface SettingProblem extends Pick<GuideGlob, 'line'> {
  /** Whole sentences. */
  readonly message: string;
}

export interface GuideSettings {
  readonly isEnabled: boolean;
  readonly added: readonly GuideGlob[];
  readonly excluded: readonly GuideGlob[];
  /** About what was ignored. */
  readonly problems: readonly SettingProblem[];
}

const KEYS = ['guides', 'excludeGuides'] as const;
const OFF = /^(?:false|no|off|none)$/i;
const ON = /^(?:true|yes|on)$/i;

/** Letter case is ignored, because it is on the file systems where many of these globs are written. */
function compileGlob(text: string, line?: number): GuideGlob {
  const isMatch = compileGlobs([text.toLowerCase()]);
  // `docs/internal/*` means the subfolders too, as it does in `.gitignore`.
  const isInMatchingFolder = text.endsWith('*') ? compileGlobs([`${text.toLowerCase()}/`]) : isMatch;
  const matches = (path: string): boolean =>
    [isMatch, isInMatchingFolder].some((test) => test(path.normalize().toLowerCase()));
  return { text, line, matches };
}

/** @throws HubError if the item isn't a list of globs */
function splitItem(key: (typeof KEYS)[number], { text }: Pick<SettingItem, 'text'>): readonly string[] {
  if (text === undefined)
    throw new HubError(
      'config',
      `"${key}" takes a list of globs, but this is empty or isn't one. Put a glob that starts with * or ! in quotes.`,
    );
  const globs = splitGlobList(text.replaceAll('\\', '/').replaceAll(/[\n;]/g, ',')).flatMap(splitSpacedGlobs);
  if (key === 'excludeGuides' && (ON.test(text) || globs.some((glob) => glob.startsWith('!'))))
    throw new HubError(
      'config',
      '"excludeGuides" takes globs without "!". To leave out all guides, set "guides: false".',
    );
  return globs.filter((glob) => glob !== '');
}

/**
 * Reads what a mirror's operator has added as if it were listed under `guides`.
 * @throws HubError if an item isn't a list of globs
 */
export function parseAddedGuides(items: readonly string[]): readonly GuideGlob[] {
  const globs = items.flatMap((text) => splitItem('guides', { text }));
  // `--drop-guides` must only ever take pages away, and dropping an exclusion would publish some.
  if (globs.some((glob) => glob.startsWith('!')))
    throw new HubError('usage', `--add-guides can't exclude pages. Use "ctx hub hide", or "excludeGuides".`);
  measureGlobs(globs);
  return globs.map((glob) => compileGlob(glob));
}

export function parseGuideSettings(bytes: Uint8Array): GuideSettings {
  const settings = parseSettings(bytes);
  const added: GuideGlob[] = [];
  const excluded: GuideGlob[] = [];
  const problems: SettingProblem[] = [];
  let isEnabled = true;
  if (settings === undefined) {
    const message = "This isn't valid YAML, or repeats a setting. Put a glob that starts with * or ! in quotes.";
    return { isEnabled, added, excluded, problems: [{ line: findSyntaxErrorLine(bytes), message }] };
  }

  for (const { text = '', line } of settings.unknownKeys)
    if (/guide|exclud|ignore/i.test(text))
      problems.push({ line, message: `"${toSingleLine(text, 40)}" isn't a setting. Use "guides" or "excludeGuides".` });

  for (const key of KEYS) {
    for (const item of settings.listItems(key)) {
      const { text = '', line } = item;
      if (key === 'guides' && OFF.test(text)) isEnabled = false;
      if (OFF.test(text) || (key === 'guides' && ON.test(text))) continue;

      try {
        const globs = splitItem(key, item);
        // Rejects too many globs before they are compiled.
        measureGlobs([...globs, ...[...added, ...excluded].map((glob) => glob.text)]);
        for (const glob of globs) {
          const list = key === 'guides' && !glob.startsWith('!') ? added : excluded;
          list.push(compileGlob(glob.replace(/^!+/, ''), line));
        }
      } catch (error) {
        if (!(error instanceof HubError)) throw error;
        problems.push({ line, message: error.message });
      }
    }
  }
  return { isEnabled, added, excluded, problems };
}
