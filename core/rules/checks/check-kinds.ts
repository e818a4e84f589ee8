/** The table of all kinds of check. A rule's checks are evaluated, listed and written in this order. */

import { normalizeSettingKey } from '../base/misspellings';
import { ALSO_CHANGE_KIND } from './also-change-check';
import type { CheckKind } from './check-kind';
import { FORBID_CHANGE_KIND } from './forbid-change-check';
import { FORBID_KIND } from './forbid-check';
import { FORBID_COMMIT_KIND } from './forbid-commit-check';
import { MAX_LINES_KIND } from './max-lines-check';
import { MULTILINE_FORBID_KIND } from './multiline-forbid-check';
import { ONLY_CHANGED_BY_KIND } from './only-changed-by-check';
import { REQUIRE_CHANGE_KIND } from './require-change-check';
import { REQUIRE_KIND } from './require-check';
import { REQUIRE_COMMIT_KIND } from './require-commit-check';

export const CHECK_KINDS: readonly CheckKind[] = [
  FORBID_KIND,
  MULTILINE_FORBID_KIND,
  REQUIRE_KIND,
  MAX_LINES_KIND,
  FORBID_CHANGE_KIND,
  ONLY_CHANGED_BY_KIND,
  REQUIRE_CHANGE_KIND,
  ALSO_CHANGE_KIND,
  FORBID_COMMIT_KIND,
  REQUIRE_COMMIT_KIND,
];

export const findCheckKind = (key: string): CheckKind | undefined =>
  CHECK_KINDS.find(({ name }) => name.toLowerCase() === normalizeSettingKey(key));

const BASE_KINDS = new Map(CHECK_KINDS.map((kind) => [kind.name, kind.extends]));

/** Returns the same name for the kinds that can replace each other, such as `requireChange` and `alsoChange`. */
export const getBaseKind = (name: string): string => BASE_KINDS.get(name) ?? name;
