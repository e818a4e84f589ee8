/** Works out what is usual among the records beside a new one. No I/O. */
import { classifyFieldName, normalizeFieldName } from '../formats/field-names';
import type { Outline } from './outline';

export interface Neighbor extends Outline {
  /** The number in its file name. */
  readonly digits: string | undefined;
}

export interface RecordStyle {
  /** The folder's template, or else its most typical record. */
  readonly model: Outline;
  readonly isTemplate: boolean;
  /** Newest first. */
  readonly neighbors: readonly Neighbor[];
}

/** Fewer records show no habit. */
export const MIN_NEIGHBORS = 3;
/** Habits drift, so only the latest records count. */
export const RECENT_NEIGHBORS = 10;

/** Returns what the spellings of a field's or section's name have in common. */
export const getNameKey = (name: string): string =>
  classifyFieldName(name) ?? normalizeFieldName(name).replace(/s?(?: optional)?$/, '');

/** Whether most neighbors pass the test. @returns undefined if there are too few to tell */
export const isUsual = (neighbors: readonly Outline[], test: (neighbor: Outline) => boolean): boolean | undefined =>
  neighbors.length < MIN_NEIGHBORS ? undefined : neighbors.filter(test).length > neighbors.length / 2;

const listTraits = ({ title, fields, sections }: Outline): ReadonlySet<string> =>
  new Set([
    `title ${title?.heading.level ?? 0}`,
    ...fields.map(({ form, line, start }) => `${form} ${line.text.slice(0, start - line.start).replaceAll(' ', '')}`),
    ...sections
      .filter(({ heading }) => heading.level <= Math.max(2, sections[0]?.heading.level ?? 0))
      .map(({ name, heading }) => `${heading.level} ${name}`),
  ]);

/** Finds the newest of the records that have the most of what is usual, since the very newest may be an exception. */
export function findTypical(neighbors: readonly Outline[]): Outline | undefined {
  const candidates = neighbors.filter(({ sections }) => sections.length > 0);
  const traits = candidates.map(listTraits);
  const isShared = (trait: string): boolean => traits.filter((set) => set.has(trait)).length > traits.length / 2;
  const scores = traits.map((set) => [...set].filter(isShared).length);
  return candidates[scores.indexOf(Math.max(...scores))];
}
