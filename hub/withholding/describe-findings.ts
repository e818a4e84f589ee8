/**
 * Tells an operator where a text is held back and why, without repeating any of it. For example: "Line 12 was retracted
 * or redacted with ADR-21 (entry #40)."
 */

import { pluralize } from '../../core/base/units';
import { capitalize } from '../../core/model/fields/labels';
import { formatLineNumbers } from '../../core/model/protocol/secret-scanner';
import type { Finding } from './scan-text';

/** Up to this many lines are listed one by one, and more as ranges. */
const MAX_SINGLE_LINES = 10;
/** Lines this close together form one range, so that blank lines and a heading don't end it. */
const MAX_GAP = 4;

/** Formats line numbers, such as `12 lines (within 3–20, 41)`. None is left out, because a release covers them all. */
function formatLines(lines: readonly number[]): string {
  if (lines.length <= MAX_SINGLE_LINES) return formatLineNumbers(lines);

  const ranges: { readonly first: number; last: number }[] = [];
  for (const line of lines.toSorted((a, b) => a - b)) {
    const range = ranges.at(-1);
    if (range !== undefined && line - range.last <= MAX_GAP) range.last = line;
    else ranges.push({ first: line, last: line });
  }

  const names = ranges.map(({ first, last }) => (first === last ? String(first) : `${first}–${last}`));
  return `${lines.length} lines (within ${names.join(', ')})`;
}

function formatPlaces(findings: readonly Finding[]): { readonly places: string; readonly count: number } {
  const lines = new Set<number>();
  let unlocatedCount = 0;
  for (const { line } of findings) {
    if (line === undefined) unlocatedCount++;
    else lines.add(line);
  }

  const parts: string[] = [];
  if (lines.size > 0) parts.push(formatLines([...lines]));
  if (unlocatedCount > 0) parts.push(`${pluralize(unlocatedCount, 'line')} that ctx can't locate`);
  return { places: parts.join(', and '), count: lines.size + unlocatedCount };
}

/** @param findings all with the same cause and detail */
function describeGroup(findings: readonly Finding[]): string {
  const { cause, detail, isFinal = false } = findings[0] ?? {};
  const { places, count } = formatPlaces(findings);
  if (cause === 'secret') {
    const problem = `It may contain a secret (${detail}) on ${places}.`;
    return isFinal ? `${problem} Remove it.` : problem;
  }

  const verb = count === 1 ? 'was' : 'were';
  const action = cause === 'hidden' ? 'hidden' : 'retracted or redacted';
  const source = detail === undefined ? '' : ` with ${detail}`;
  return `${capitalize(places)} ${verb} ${action}${source}.`;
}

export const describeFindings = (findings: readonly Finding[]): string =>
  [...Map.groupBy(findings, ({ cause, detail }) => `${cause} ${detail}`).values()].map(describeGroup).join(' ');
