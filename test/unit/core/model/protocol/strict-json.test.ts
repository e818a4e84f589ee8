import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import { MAX_JSON_VALUES, parseStrictJson } from '../../../../../core/model/protocol/strict-json';
import { assertFast } from '../../../../support/rules';

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

function refused(text: string): boolean {
  try {
    parseStrictJson(text);
    return false;
  } catch (error) {
    if (error instanceof HubError && error.code === 'invalid') return true;
    throw error;
  }
}

/** Invalid inputs as [description, text], starting with those that JSON.parse would accept. */
const BAD: readonly (readonly [string, string])[] = [
  ['__proto__', '{"__proto__":{"x":1}}'],
  ['__proto__, escaped', '{"\\u005f_proto__":{"x":1}}'],
  ['constructor', '{"a":{"constructor":1}}'],
  ['prototype', '[{"prototype":1}]'],
  ['a key twice', '{"a":1,"b":2,"a":3}'],
  ['a key twice, escaped', '{"a":1,"\\u0061":3}'],
  ['a key twice, spaced', '{ "a" : 1 ,\n"a" : 3 }'],
  ['nine levels', nested(9)],
  ['a million levels', nested(1_000_000)],
  ['nine levels of objects', `${'{"a":'.repeat(9)}1${'}'.repeat(9)}`],
  ['65 keys', `{${Array.from({ length: 65 }, (_, i) => `"k${i}":0`).join(',')}}`],
  ['many values', `[${Array.from({ length: MAX_JSON_VALUES + 2 }, () => '0').join(',')}]`],
  ['lone high surrogate', '{"a":"\\ud800"}'],
  ['lone low surrogate', '{"a":["\\uDC00x"]}'],
  ['lone surrogate in a key', '{"\\ud800":1}'],
  ['swapped surrogates', '"\\udc00\\ud800"'],
  ['raw lone surrogate', '"\ud800"'],
  ['nothing', ''],
  ['half an object', '{"a":'],
  ['half a string', '{"a":"b'],
  ['half an escape', '"\\'],
  ['a bad escape in a key', '{"\\x":1}'],
  ['a trailing comma', '{"a":1,}'],
  ['two values', '{} {}'],
  ['a colon in an array', '["a":1]'],
  ['only a colon', ':'],
  ['single quotes', "{'a':1}"],
  ['NaN', '{"a":NaN}'],
  ['a comment', '{/* */"a":1}'],
  ['byte order mark', '\ufeff{}'],
  ['a raw control character', '"\u0001"'],
  ['closing first', ']['],
];

describe('strict JSON', () => {
  for (const [what, text] of BAD) it(`rejects ${what}`, () => assert.ok(refused(text)));

  it('immediately rejects a colon that does not follow a string, without rescanning the last string', () => {
    for (const text of ['{"a":1,"b":{:}}', '{"a"::1}', ':', '["a",{"b":1:']) {
      assert.throws(() => parseStrictJson(text), /a colon has no key/);
    }
  });

  it('prevents prototype pollution', () => {
    for (const [, text] of BAD) refused(text);
    assert.equal(({} as Record<string, unknown>)['x'], undefined);
  });

  it('accepts eight nesting levels, 64 keys and surrogate pairs', () => {
    assert.ok(!refused(nested(8)));
    assert.ok(!refused(`{${Array.from({ length: 64 }, (_, i) => `"k${i}":0`).join(',')}}`));
    assert.equal(parseStrictJson('"\\ud83d\\ude00"'), '\u{1f600}');
    assert.deepEqual(parseStrictJson('{"a":{"x":1},"b":{"x":1}}'), { a: { x: 1 }, b: { x: 1 } });
    assert.deepEqual(parseStrictJson('{"a":"a\\"b:{,\\\\"}'), { a: 'a"b:{,\\' });
  });

  it('agrees with JSON.parse on valid input', async () => {
    const json = fc
      .json({ maxDepth: 6, stringUnit: 'binary' })
      .filter((text) => !/__proto__|constructor|prototype/.test(text));
    await fc.assert(
      fc.property(json, (text) => {
        const keys = /"(?:[^"\\]|\\.)*"\s*:/g;
        fc.pre((text.match(keys) ?? []).length < 64);
        assert.deepEqual(parseStrictJson(text), JSON.parse(text));
      }),
    );
  });

  it('throws only its own error type', async () => {
    const piece = fc.constantFrom('{', '}', '[', ']', ':', ',', '"', '\\', 'a', '0', ' ', '\\u', 'd800', 'null');
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 40 }), (pieces) => void refused(pieces.join(''))),
      {
        numRuns: 2000,
      },
    );
  });

  it('stays linear on strings of quotes and backslashes', () => {
    const text = JSON.stringify('\\"'.repeat(1_000_000));
    assertFast(() => parseStrictJson(text));
  });
});
