/** The table of all kinds of check. A rule's checks are evaluated, listed and written in this order. */
import type { CheckKind } from './check-kind';
import { FORBID_KIND } from './forbid-check';
import { REQUIRE_KIND } from './require-check';

export const CHECK_KINDS: readonly CheckKind[] = [FORBID_KIND, REQUIRE_KIND];
