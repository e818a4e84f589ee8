import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import {
  crc32Hex,
  formatToken,
  parseToken,
  requireToken,
  TOKEN_KINDS,
  type Token,
} from '../../../../../core/model/protocol/token';

const hex = (length: number): fc.Arbitrary<string> =>
  fc
    .array(
      fc.nat(15).map((digit) => digit.toString(16)),
      { minLength: length, maxLength: length },
    )
    .map((all) => all.join(''));

const token: fc.Arbitrary<Token> = fc.record(
  { kind: fc.constantFrom(...TOKEN_KINDS), id: hex(16), secret: hex(64) },
  { noNullPrototype: true },
);

describe('token', () => {
  it('uses CRC-32 (ISO-HDLC) check digits', () => {
    assert.equal(crc32Hex('123456789'), 'cbf43926');
    assert.equal(crc32Hex(''), '00000000');
  });

  it('round-trips', async () => {
    await fc.assert(fc.property(token, (parts) => assert.deepEqual(parseToken(formatToken(parts)), parts)));
  });

  it('is rejected if any one character is changed, removed or added', async () => {
    await fc.assert(
      fc.property(token, fc.nat(), fc.constantFrom('0', 'f', 'g', '_', ' ', 'A', ''), (parts, at, put) => {
        const text = formatToken(parts);
        const where = at % text.length;
        const changed = text.slice(0, where) + put + text.slice(where + 1);
        if (changed !== text) assert.equal(parseToken(changed), undefined);
        assert.equal(parseToken(`${text}0`), undefined);
        assert.equal(parseToken(`${text}\n`), undefined);
      }),
    );
  });

  it('of the wrong kind is rejected without being echoed in the message', () => {
    const text = formatToken({ kind: 'cli', id: 'a'.repeat(16), secret: 'b'.repeat(64) });
    assert.throws(
      () => requireToken(text, 'adm', 'The token'),
      (error: unknown) => error instanceof HubError && error.code === 'usage' && !error.message.includes('bbbb'),
    );
    assert.throws(() => requireToken(text.slice(0, -1), 'cli', 'The token'), /mistyped or incomplete/);
    assert.equal(requireToken(` ${text}\n`, 'cli', 'The token').id, 'a'.repeat(16));
  });
});
