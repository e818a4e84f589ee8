/** The fields that every check has, whatever it looks at, and the plain data that it is written as. */

import type { SummaryItem } from '../patterns/pattern-summary';
import type { SkipTarget } from '../patterns/skip';

/** A setting's value as plain data. Every scalar is a string. */
export type SettingValue = string | readonly SettingValue[] | { readonly [key: string]: SettingValue };

/** Returns the strings of a value that is one string or a list of them. */
export const listValues = (value: SettingValue | undefined): string[] =>
  [value].flat().filter((item) => typeof item === 'string');

export const isSubset = (items: readonly string[], allItems: readonly string[]): boolean =>
  items.every((item) => allItems.includes(item));

/** A check as plain data, from which rule files, pinned files and hub entries are written. */
export interface CheckDefinition {
  /** The name of the setting, such as `forbid`. */
  readonly kind: string;
  /** The value in its standard form. Several checks of one kind are written as a list of their values. */
  readonly value: SettingValue;
}

export interface CheckBase extends CheckDefinition {
  /** One line in plain words, such as "Forbids: TIMESTAMP". Untrusted. */
  readonly description: string;
  /** Describes the check for people who don't know pattern syntax. Untrusted. */
  readonly summarize: () => SummaryItem;
  /** The pattern, glob or limit as text. It identifies the check in JSON output. */
  readonly pattern: string;
  /** The text to report instead of the rule's title. */
  readonly message?: string | undefined;
  readonly skip?: readonly SkipTarget[];
  readonly hasFix?: boolean;
  /** The size of the check's patterns and globs, which counts toward `MAX_TOTAL_RULE_SIZE`. */
  readonly size: number;
}
