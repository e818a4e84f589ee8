/**
 * Checks the shape of parsed JSON, for the few files and responses that every search reads. Everything else uses zod,
 * which is slow to load.
 */

type Guard<T> = (value: unknown) => value is T;

export const isString = (value: unknown): value is string => typeof value === 'string';

export const isNumber = (value: unknown): value is number => Number.isFinite(value);

export const optional =
  <T>(isPresent: Guard<T>): Guard<T | undefined> =>
  (value): value is T | undefined =>
    value === undefined || isPresent(value);

export const arrayOf =
  <T>(isItem: Guard<T>, minLength = 0): Guard<readonly T[]> =>
  (value): value is readonly T[] =>
    Array.isArray(value) && value.length >= minLength && value.every(isItem);

/** Requires a guard for each field of the type. The object may have other fields too. */
export const objectOf =
  <T>(guards: { readonly [Field in keyof T]-?: Guard<T[Field]> }): Guard<T> =>
  (value): value is T =>
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    Object.entries<Guard<unknown>>(guards).every(([field, isValid]) => isValid(Reflect.get(value, field)));
