/** Times several jobs side by side. */

import { readChildCpuMs } from './command-cost';
import { median } from './statistics';

/**
 * Runs each job once per round, so that a busy machine slows all of them alike.
 * @returns the median times in ms
 */
export async function alternate(rounds: number, jobs: readonly (() => Promise<unknown>)[]) {
  const samples = jobs.map(() => ({ wall: [] as number[], cpu: [] as number[] }));
  for (let round = 0; round < rounds; round++) {
    for (const [index, job] of jobs.entries()) {
      const startedAt = performance.now();
      const cpuBefore = readChildCpuMs();
      await job();
      samples[index]?.wall.push(performance.now() - startedAt);
      samples[index]?.cpu.push(readChildCpuMs() - cpuBefore);
    }
  }
  return samples.map(({ wall, cpu }) => ({ wallMs: median(wall), childCpuMs: median(cpu) }));
}
