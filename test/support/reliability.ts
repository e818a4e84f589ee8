/** Records a suite's metrics for `reliability.json`: counts and timings, but no pass or fail results. */

import fs from 'node:fs';
import path from 'node:path';

export type Figures = Readonly<Record<string, number | string>>;

/**
 * Writes the metrics to a file in $CTX_RELIABILITY, for `npm run campaign` to aggregate. The file is named after the
 * stage. Does nothing if the variable is unset.
 */
export function noteFigures(stage: string, figures: Figures): void {
  const folder = process.env['CTX_RELIABILITY'];
  if (folder === undefined) return;
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(path.join(folder, `${stage}.json`), `${JSON.stringify(figures, undefined, 2)}\n`);
}

/** Computes a percentile using the nearest-rank method. */
export function percentile(values: readonly number[], percent: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil((percent / 100) * sorted.length) - 1)] ?? NaN;
}
