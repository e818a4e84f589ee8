/**
 * What `ctx hub status` mentions although the hub is healthy. Unlike an alert, a note changes no exit code or probe.
 */

import { MINUTE_MS, pluralize } from '../../core/base/units';

/** Two minutes, less what a slow response may hide. */
const MIN_REPORTED_OFFSET_MS = 2 * MINUTE_MS - 1_000;

/** @returns undefined if the clocks agree well enough */
export function describeClockOffset(node: string, offsetMs: number, reference: string): string | undefined {
  if (Math.abs(offsetMs) < MIN_REPORTED_OFFSET_MS) return undefined;
  const minutes = pluralize(Math.round(Math.abs(offsetMs) / MINUTE_MS), 'minute');
  const direction = offsetMs > 0 ? 'ahead of' : 'behind';
  return `The clock of ${node} is ${minutes} ${direction} ${reference}, so invitations and sign-ins may expire at the wrong time. Synchronize the clocks.`;
}

export const describeRejectedEntries = (node: string, count: number): string =>
  `${pluralize(count, 'entry was', 'entries were')} never committed, and only ${node} has a copy. On that node, run: ctx hub rejected`;
