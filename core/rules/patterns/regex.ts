/**
 * RE2 expressions that share one memory limit. re2js caches up to 8 MB of automaton states for each expression, and has
 * no way to limit the total.
 */

import type * as Re2 from 're2js';
import { lazy } from '../../base/lazy';
import { MAX_REGEX_CACHE_BYTES } from '../base/limits';

/** Loads re2js on first use, because most commands compile no expression. */
// oxlint-disable-next-line typescript/no-require-imports -- Matching is synchronous, so it can't use import().
export const loadRe2 = lazy(() => require('re2js') as typeof Re2);

type Automaton = ReturnType<Re2.RE2JS['re2']>['lazyDFA'];

export interface RegexMatch {
  readonly start: number;
  readonly end: number;
  /** Returns a group's text, which is empty if the group didn't take part in the match. */
  readonly getGroup: ((group: number | string) => string) | undefined;
}

export interface Regex {
  readonly test: (text: string) => boolean;
  /** Finds the first match only, because finding all matches takes quadratic time even with RE2. */
  readonly find: (text: string) => { readonly start: number; readonly end: number } | undefined;
  /** Finds the first match that starts at or after an offset. Anchors still see the text before that offset. */
  readonly findFrom: (text: string, offset: number) => RegexMatch | undefined;
  readonly describeGroups: () => { readonly count: number; readonly names: readonly string[] };
}

/** The automata that have cached states. The references are weak, so that unloaded rules can be garbage collected. */
const cachedAutomata = new Set<WeakRef<Automaton>>();
let cachedBytes = 0;

const measureCacheBytes = (automaton: Automaton | null): number =>
  automaton === null ? 0 : automaton.stateBudget - automaton.memBudget;

/** Clears the cached states. Clearing affects only speed, because states are rebuilt as needed during matching. */
function clearCaches(): void {
  for (const automatonRef of cachedAutomata) automatonRef.deref()?.clearCache();
  cachedAutomata.clear();
  cachedBytes = 0;
}

/** @throws RE2JSException for invalid syntax */
export function compileRegex(source: string, flags: number): Regex {
  const regex = loadRe2().RE2JS.compile(source, flags);
  const engine = regex.re2();

  let automatonRef: WeakRef<Automaton> | undefined;
  const test = (text: string): boolean => {
    const initialBytes = measureCacheBytes(engine.lazyDFA);
    const isMatch = regex.test(text);
    const addedBytes = measureCacheBytes(engine.lazyDFA) - initialBytes;
    if (addedBytes !== 0) {
      automatonRef ??= new WeakRef(engine.lazyDFA);
      cachedAutomata.add(automatonRef);
      cachedBytes += addedBytes;
      if (cachedBytes > MAX_REGEX_CACHE_BYTES) clearCaches();
    }
    return isMatch;
  };

  return {
    test,
    find: (text) => {
      // Call `test` first. It is the only method that uses the automaton, which is much faster than the engines that
      // find match positions.
      if (!test(text)) return undefined;
      const matcher = regex.matcher(text);
      return matcher.find() ? { start: matcher.start(), end: matcher.end() } : undefined;
    },
    findFrom: (text, offset) => {
      const matcher = regex.matcher(text);
      if (offset > text.length || !matcher.find(offset)) return undefined;
      return { start: matcher.start(), end: matcher.end(), getGroup: (group) => matcher.group(group) ?? '' };
    },
    describeGroups: () => ({ count: regex.groupCount(), names: Object.keys(regex.namedGroups()) }),
  };
}
