/**
 * Converts between a declared stage, which is what an entry's status means, and its released name in JSON and the
 * cache. That field is called `standing`, and has other values. Use it only for what is stored or sent.
 */

import type { DeclaredStage } from '../fields/status';

const STANDINGS = { current: 'holds', proposed: 'proposed', obsolete: 'past' } as const;
const STAGES_BY_STANDING: ReadonlyMap<unknown, DeclaredStage> = new Map([
  ['holds', 'current'],
  ['proposed', 'proposed'],
  ['past', 'obsolete'],
]);

export type Standing = (typeof STANDINGS)[DeclaredStage];

export const toStanding = (stage: DeclaredStage): Standing => STANDINGS[stage];

/** @returns undefined for any other value, such as the null of a row that isn't indexed yet */
export const parseStanding = (value: unknown): DeclaredStage | undefined => STAGES_BY_STANDING.get(value);
