/** Prints a human-readable line in the test output. */

import { SUITE_LINE } from '../support/suite-line';

export const say = (line: string): void => console.log(`${SUITE_LINE}      ${line}`);
