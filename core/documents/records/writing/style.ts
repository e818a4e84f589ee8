/**
 * Works out a team's habits from the "neighbors", which are the latest records in the folder that a new record goes to.
 * `template.ts` uses them to make the new record look like the others. The "model" is the document whose layout it
 * copies.
 */

import { classifyFieldName, normalizeFieldName } from '../formats/field-names';
import { getFieldMarkup, type Outline } from './outline';
import { findMostCommon } from './status-style';

export interface Neighbor extends Outline {
  /** The number in its file name, or else in its title. */
  readonly digits: string | undefined;
  /** Its name without the extension. */
  readonly stem?: string;
}

export interface RecordStyle {
  /** The folder's template while the latest records follow it, or else the most typical of those. */
  readonly model: Outline;
  readonly isTemplate: boolean;
  /** The folder's template. Its advice for each section is used even if it isn't the model. */
  readonly template: Outline | undefined;
  /** Newest first. */
  readonly neighbors: readonly Neighbor[];
}

/** Fewer records than this don't show a habit. */
export const MIN_NEIGHBORS = 3;
/** How many of the latest records show a team's habits, which change over time. */
export const RECENT_NEIGHBORS = 10;

/** Returns what the spellings of a field's or section's name have in common: `link` for "Links (optional)". */
export const getNameKey = (name: string): string =>
  classifyFieldName(name) ?? normalizeFieldName(name).replace(/s?(?: optional)?$/, '');

/**
 * Returns the value that the very latest records agree on, or else the one that most have, if there are enough to tell.
 * @param values newest first
 */
export function findHabit<T>(values: readonly T[]): T | undefined {
  if (values.length < MIN_NEIGHBORS) return undefined;
  if (new Set(values.slice(0, MIN_NEIGHBORS)).size === 1) return values[0];
  const common = findMostCommon(values);
  return values.filter((value) => value === common).length > values.length / 2 ? common : undefined;
}

/**
 * Whether the neighbors usually pass the test.
 * @returns undefined if there are too few to tell
 */
export const isUsual = (neighbors: readonly Outline[], test: (neighbor: Outline) => boolean): boolean | undefined =>
  neighbors.length < MIN_NEIGHBORS ? undefined : findHabit(neighbors.map(test)) === true;

/** Describes a record's layout as a set of strings: the level of its title, its labels and its main headings. */
const listTraits = ({ title, fields, sections }: Outline): ReadonlySet<string> =>
  new Set([
    `title ${title?.heading.level ?? 0}`,
    ...fields.map((field) => `${field.form} ${getFieldMarkup(field).before.replaceAll(' ', '')}`),
    ...sections
      .filter(({ heading }) => heading.level <= Math.max(2, sections[0]?.heading.level ?? 0))
      .map(({ name, heading }) => `${heading.level} ${name}`),
  ]);

/** Whether a record has named places for its text: sections, or labeled lines such as `**Decision:** …`. */
const hasLayout = ({ sections, fields }: Outline): boolean =>
  sections.length > 0 ||
  fields.some(({ name, form }) => form !== 'front matter' && classifyFieldName(name) === 'decision');

/**
 * Finds the newest of the records that have the most of what is usual, since the very newest may be an exception.
 * @returns the template, unless it lacks something that is usual
 */
export function findModel(neighbors: readonly Outline[], template: Outline | undefined): Outline | undefined {
  const records = neighbors.filter(hasLayout);
  if (template !== undefined && records.length < MIN_NEIGHBORS) return template;
  const traits = records.map(listTraits);
  const isShared = (trait: string): boolean =>
    findHabit(traits.map((set) => set.has(trait))) ?? traits.every((set) => set.has(trait));
  const candidates = template === undefined ? records : [template, ...records];
  const scores = candidates.map((candidate) => [...listTraits(candidate)].filter(isShared).length);
  return candidates[scores.indexOf(Math.max(...scores))];
}
