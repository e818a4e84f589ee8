/** The test scale: small in `npm test`, or full with CTX_TEST_SCALE=full (`npm run campaign`). */

export const fullScale = process.env['CTX_TEST_SCALE'] === 'full';

export function scaled(small: number, full: number): number {
  return fullScale ? full : small;
}
