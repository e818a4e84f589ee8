import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { gzipSync } from 'node:zlib';
import { decodeSourceText, looksBinary } from '../../../../../core/rules/base/source-text';

const TEXT = 'SELECT 1; -- fällig\nbad\n';
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const utf32 = (text: string): Buffer => Buffer.from(Uint32Array.from(text, (char) => char.codePointAt(0) ?? 0).buffer);
const noise = (seed: number, length: number): Buffer =>
  createHash('shake256', { outputLength: length }).update(String(seed)).digest();

describe('source text', () => {
  const encodings: Record<string, Buffer> = {
    'UTF-8': Buffer.from(TEXT),
    'UTF-8 with a byte order mark': Buffer.from(`\uFEFF${TEXT}`),
    'UTF-16LE': utf16(`\uFEFF${TEXT}`),
    'UTF-16BE': utf16(`\uFEFF${TEXT}`).swap16(),
    'UTF-32LE': utf32(`\uFEFF${TEXT}`),
    'UTF-32BE': utf32(`\uFEFF${TEXT}`).swap32(),
  };
  for (const [name, bytes] of Object.entries(encodings)) {
    it(`detects ${name}`, () => assert.deepEqual([looksBinary(bytes), decodeSourceText(bytes)], [false, TEXT]));
  }

  it('guesses nothing, and keeps the valid characters of a file that has invalid ones', () => {
    assert.equal(decodeSourceText(Buffer.concat([Buffer.from('日本 '), latin1('ä')])), '日本 \uFFFD');
    assert.equal(decodeSourceText(Buffer.concat([latin1('\xFF\xFE'), Buffer.from(TEXT)])), `\uFFFD\uFFFD${TEXT}`);
  });

  it('tells Windows-1252 from Latin-1, as Git does', () => {
    const decoded = ['CP1252', 'ISO-8859-1'].map((name) => decodeSourceText(latin1('\x93\x80'), name));
    assert.deepEqual(decoded, ['“€', '\x93\x80']);
  });

  it('uses a declared encoding, unless the file is plainly not in it', () => {
    assert.equal(decodeSourceText(latin1('\x93\xFA\x96\x7B'), 'CP932'), '日本');
    assert.equal(decodeSourceText(utf16('日本語の文章です\n'), 'UTF-16LE'), '日本語の文章です\n');
    assert.equal(decodeSourceText(Buffer.from(TEXT), 'UTF-16LE'), TEXT);
    assert.throws(() => decodeSourceText(latin1(TEXT), 'IBM1047'), /can't read the encoding "IBM1047"/);
  });

  it('reads text with stray NUL bytes', () => {
    const texts = ['\0\nbad\n', 'bad\0', 'a\0b\0 bad', `${'\0'.repeat(5000)}bad`, '#!/bin/sh\n\0\x01\x02\x03\nbad\n'];
    for (const text of texts) {
      assert.deepEqual([looksBinary(latin1(text)), decodeSourceText(latin1(text))], [false, text]);
    }
  });

  it('recognizes binary files', () => {
    const files = [
      gzipSync(TEXT),
      Buffer.alloc(100),
      fs.readFileSync('media/icon.png'),
      latin1(`%PDF-1.4\n${TEXT}\0`),
      latin1(`a.sql${'\0'.repeat(252)}ustar\0${TEXT.repeat(100)}`),
      ...Array.from({ length: 200 }, (_, seed) => Buffer.concat([noise(seed, 200 + seed * 40), Buffer.alloc(1)])),
    ];
    for (const [index, bytes] of files.entries()) assert.ok(looksBinary(bytes), `file ${index}`);
  });
});
