/** The scanner skips most of a text. It must find the same words as a reader that looks at every character. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { findCandidates } from '../../../../../core/model/protocol/secret-candidates';
import { scaled } from '../../../../support/scale';
import { CLEAN_TEXTS, secretSamples } from '../../../../support/secret-samples';

const WORD = /[\w!#$%&*+./?@^~-]+/g;
const SEPARATORS = ' \n\t"\'`<>(){}[],;:=|\\\0\u007Fé€';

function countTransitions(word: string): number {
  const classes = word.replaceAll(/[a-z]/g, 'a').replaceAll(/[A-Z]/g, 'A').replaceAll(/\d/g, '0');
  const runs = classes.replaceAll(/[!#$%&+?@^~]/g, '!');
  let count = 0;
  let previous: string | undefined;
  for (const [index, current] of runs.split('').entries()) {
    if ('_./*-'.includes(current)) continue;
    const isCapitalizedWord = previous === 'A' && current === 'a' && runs[index - 2] !== 'A';
    if (previous !== undefined && current !== previous && !isCapitalizedWord) count++;
    previous = current;
  }
  return count;
}

function assertSameCandidates(text: string): void {
  const expected = [...text.matchAll(WORD)]
    .map(({ 0: word, index }) => ({ text: word, offset: index, transitionCount: countTransitions(word) }))
    .filter((word) => word.text.length >= (word.transitionCount > 0 ? 8 : 16));
  assert.deepEqual([...findCandidates(text)], expected);
}

describe('the words that may be secrets', () => {
  it('are all found in the samples', () => {
    for (const text of [...CLEAN_TEXTS, ...secretSamples(1).map((sample) => sample.text)]) assertSameCandidates(text);
  });

  it('are all found, whatever their lengths and separators', async () => {
    const word = fc.string({ unit: fc.constantFrom(...'aaabZZ09_-./*+@'.split('')), maxLength: 18, size: 'max' });
    const separator = fc.string({ unit: fc.constantFrom(...SEPARATORS.split(''), '😀'), maxLength: 3 });
    const text = fc.array(fc.tuple(word, separator)).map((parts) => parts.flat().join(''));
    await fc.assert(fc.property(text, assertSameCandidates), { seed: 1, numRuns: scaled(2_000, 100_000) });
  });
});
