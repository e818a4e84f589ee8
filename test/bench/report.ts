/** Builds result rows from the benchmark rounds, and outputs the rows as a table and as JSON. */

import fs from 'node:fs';
import path from 'node:path';
import { compare, keepQuiet, type Comparison, type Finished } from './rounds';

export interface Goal {
  readonly kind: 'at least' | 'at most';
  /** The value is a ratio if the row compares two contenders. Otherwise, the value is in the row's unit. */
  readonly value: number;
}

export const atLeast = (value: number): Goal => ({ kind: 'at least', value });
export const atMost = (value: number): Goal => ({ kind: 'at most', value });

export interface Row {
  readonly group: string;
  readonly name: string;
  /** The contender compared with the hub. Absent for a hub-only measurement. */
  readonly against?: string;
  readonly unit: string;
  readonly ours?: number;
  readonly other?: number;
  /** The ratio of the hub's result to the other contender's result (the median across rounds). */
  readonly ratio?: number;
  readonly spread?: readonly [number, number];
  readonly goal?: Goal;
  readonly reached?: boolean;
  /** The durability that each contender guarantees when it acknowledges an entry. */
  readonly durability: string;
  readonly rounds?: { readonly kept: number; readonly discarded: number; readonly noisy: boolean };
  /** The reason that there is no result, or a caveat about the result. */
  readonly note?: string;
}

export interface ComparisonSpec {
  readonly group: string;
  readonly name: string;
  readonly ours: string;
  readonly other: string;
  readonly measure?: 'rate' | 'time';
  readonly unit: string;
  readonly goal?: Goal;
  readonly durability: string;
  readonly note?: string;
}

const meets = (goal: Goal, value: number): boolean =>
  goal.kind === 'at least' ? value >= goal.value : value <= goal.value;

/**
 * Builds a row that compares two contenders.
 * @param wanted the number of quiet rounds requested
 */
export function comparisonRow(finished: Finished, wanted: number, spec: ComparisonSpec): Row {
  const { group, name, unit, goal, durability, note } = spec;
  const base = { group, name, against: spec.other, unit, durability, ...(goal && { goal }), ...(note && { note }) };
  const kept = keepQuiet(finished.rounds, wanted);
  const comparison = compare(kept.rounds, spec.ours, spec.other, spec.measure ?? 'rate');
  if (comparison === undefined) {
    const reasons = [spec.ours, spec.other].flatMap((who) => {
      const failure = finished.failures.get(who);
      return failure === undefined ? [] : [`${who}: ${failure}`];
    });
    return { ...base, note: reasons.join('; ') || 'not measured' };
  }
  return {
    ...base,
    ...figures(comparison),
    ...(goal && { reached: meets(goal, comparison.ratio) }),
    rounds: { kept: comparison.rounds, discarded: kept.discarded, noisy: kept.noisy },
  };
}

const figures = ({ ours, other, ratio, spread }: Comparison): Pick<Row, 'ours' | 'other' | 'ratio' | 'spread'> => ({
  ours,
  other,
  ratio,
  spread,
});

/** Builds a row for a standalone measurement, such as memory, CPU usage or latency. */
export function figureRow(row: Omit<Row, 'reached'> & { readonly ours: number }): Row {
  return row.goal === undefined ? row : { ...row, reached: meets(row.goal, row.ours) };
}

/** Builds a row for a measurement that was skipped, with the reason. */
export function missingRow(row: Pick<Row, 'group' | 'name' | 'goal' | 'against'> & { readonly note: string }): Row {
  return { unit: '', durability: '', ...row };
}

export function formatNumber(value: number): string {
  if (value === 0) return '0';
  const size = Math.abs(value);
  if (size >= 1000) return Math.round(value).toLocaleString('en-US');
  if (size >= 100) return value.toFixed(0);
  if (size >= 10) return value.toFixed(1);
  return size >= 0.1 ? value.toFixed(2) : value.toPrecision(2);
}

const withUnit = (value: number | undefined, unit: string): string =>
  value === undefined ? '–' : `${formatNumber(value)} ${unit}`.trim();

function formatGoal({ goal }: Row): string {
  if (goal === undefined) return '';
  return `${goal.kind === 'at least' ? '≥' : '≤'} ${formatNumber(goal.value)}`;
}

function formatRatio({ ratio, spread }: Row): string {
  if (ratio === undefined) return '–';
  return spread === undefined ? formatNumber(ratio) : `${formatNumber(ratio)} (${spread.map(formatNumber).join('–')})`;
}

function verdict({ reached, rounds, ratio, ours }: Row): string {
  const noisy = rounds?.noisy === true ? ', noisy' : '';
  if (ratio === undefined && ours === undefined) return 'not measured';
  if (reached === undefined) return `no goal${noisy}`;
  return `${reached ? 'met' : 'MISSED'}${noisy}`;
}

const HEADINGS = ['workload', 'hub', 'compared with', 'its result', 'ratio (quartiles)', 'goal', 'verdict'] as const;

/** Formats one table per group, followed by the durability guarantees and notes. */
export function formatTable(group: string, rows: readonly Row[]): string {
  const cells = rows.map((row) => [
    row.name,
    withUnit(row.ours, row.unit),
    row.against ?? '',
    row.against === undefined ? '' : withUnit(row.other, row.unit),
    row.against === undefined ? '' : formatRatio(row),
    formatGoal(row),
    verdict(row),
  ]);
  const table = [[...HEADINGS], ...cells];
  const widths = HEADINGS.map((_, column) => Math.max(...table.map((line) => (line[column] ?? '').length)));
  const lines = table.map((line) =>
    line
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  lines.splice(1, 0, widths.map((width) => '-'.repeat(width)).join('  '));
  return [`== ${group}`, ...lines, ...footnotes(rows)].join('\n');
}

function footnotes(rows: readonly Row[]): string[] {
  const notes = rows.flatMap((row) => {
    const parts = [row.durability, row.note ?? '', roundsNote(row)].filter((part) => part !== '');
    return parts.length === 0
      ? []
      : [`  ${row.name}${row.against === undefined ? '' : ` / ${row.against}`}: ${parts.join('; ')}`];
  });
  return [...new Set(notes)];
}

function roundsNote({ rounds, against }: Row): string {
  if (rounds === undefined) return '';
  return against === undefined
    ? `${rounds.kept} samples`
    : `${rounds.kept} rounds kept, ${rounds.discarded} discarded as noisy`;
}

export function writeJson(file: string, machine: Record<string, string | number>, rows: readonly Row[]): void {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, `${JSON.stringify({ schemaVersion: 1, kind: 'bench', machine, rows }, null, 2)}\n`);
}
