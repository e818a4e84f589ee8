/** The table of all kinds of check. A rule's checks are evaluated, listed and written in this order. */
import type { CheckKind } from './check-kind';
import { FORBID_CHANGE_KIND } from './forbid-change-check';
import { FORBID_KIND } from './forbid-check';
import { FORBID_COMMIT_KIND } from './forbid-commit-check';
import { MAX_LINES_KIND } from './max-lines-check';
import { REQUIRE_CHANGE_KIND } from './require-change-check';
import { REQUIRE_KIND } from './require-check';
import { REQUIRE_COMMIT_KIND } from './require-commit-check';

export const CHECK_KINDS: readonly CheckKind[] = [
  FORBID_KIND,
  REQUIRE_KIND,
  MAX_LINES_KIND,
  FORBID_CHANGE_KIND,
  REQUIRE_CHANGE_KIND,
  FORBID_COMMIT_KIND,
  REQUIRE_COMMIT_KIND,
];
