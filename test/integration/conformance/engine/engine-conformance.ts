/**
 * The conformance suite that every engine must pass. The suite covers the guarantees for `propose`, the log reader and
 * clients. Each engine's test file calls {@link engineConformance} with its own test harness, called a lab.
 */

import type { LogEngine } from '../../../../hub/engine/log-engine';
import { appendCases } from './append-cases';
import { clientCases } from './client-cases';
import { crashCases } from './crash-cases';
import type { EngineLab, MakeLab } from './engine-lab';
import { faultCases } from './fault-cases';
import { readCases } from './read-cases';

/** Runs a test case in its own lab, and always cleans up the lab afterward. */
export type InLab = (test: (lab: EngineLab, opened: LogEngine) => Promise<void>) => () => Promise<void>;

export function engineConformance(name: string, make: MakeLab): void {
  const inLab: InLab = (test) => async () => {
    const lab = await make();
    try {
      await test(lab, await lab.open());
    } finally {
      await lab.dispose();
    }
  };
  describe(`engine conformance: ${name}`, () => {
    appendCases(inLab);
    readCases(inLab);
    clientCases(inLab);
    crashCases(inLab);
    faultCases(inLab);
  });
}
