import { lazy } from './lazy';

/** A collator is slow to create, and most commands need none. */
const getCollator = lazy(() => new Intl.Collator('en', { numeric: true }));

/** Compares names as people sort them, so that `ADR-9` comes before `ADR-10`. */
export const compareNaturally = (a: string, b: string): number => getCollator().compare(a, b);
