import assert from 'node:assert/strict';
import { decodeText } from '../../../../../core/model/entry/text-symbols';

describe('a character reference', () => {
  it('is decoded once, unless it is unknown or invisible', () => {
    const text = '&alpha; &amp;rarr; &notit; &rlm; &zwj; &NewLine; Ge&shy;rät';
    assert.equal(decodeText({ raw: text, text }), 'α &rarr; &notit; &rlm; &zwj; &NewLine; Gerät');
  });
});
