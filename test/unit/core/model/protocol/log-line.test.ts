import assert from 'node:assert/strict';
import fs from 'node:fs';
import * as fc from 'fast-check';
import { ENTRY_TYPES, type StoredMark, type StoredEntry } from '../../../../../core/model/entry/entry';
import {
  readAscii,
  hashContent,
  computeEmptyLogDigest,
  isRedactedLine,
  encodeJsonString,
  computeLineDigest,
  splitLine,
  decodeJsonString,
} from '../../../../../core/model/protocol/log-line';
import { ChainChecker } from '../../../../../hub/store/integrity/hash-chain';
import { lineText, type TextFields } from '../../../../support/line-text';
import { sha256 } from '../../../../support/sha256';

const HUB_ID = '018f6a3e-7c1b-7d2a-9b60-3f1c2d4e5a6b';
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (view: Uint8Array | undefined): string => new TextDecoder().decode(view);

const MARK: StoredMark = { kind: 'redacted', origin: 'alpha', type: 'decision', ids: ['e-1'] };

type Undigested = Omit<StoredEntry, 'digest'>;

const entry = (more: Partial<Undigested> = {}): Undigested => ({
  id: 'e-1',
  type: 'decision',
  content: 'Use UTC\n\nEverywhere.',
  origin: 'alpha',
  client: 'ada@laptop',
  timestamp: '2026-01-31T09:30:00+01:00',
  received_at: '2026-01-31T08:30:00.123Z',
  sequence: 1,
  ...more,
});

/** Computes the digest from a line's bytes alone, as a reader does. */
function recompute(line: Uint8Array, previous: string): string {
  const parts = splitLine(line);
  if (typeof parts === 'string') return parts;
  const head = text(line.subarray(parts.start, parts.headEnd));
  return computeLineDigest(
    sha256,
    previous,
    parts.batchFirst,
    head,
    text(line.subarray(parts.tailStart, parts.tailEnd)),
  );
}

function digestOf(line: Uint8Array): string | undefined {
  const parts = splitLine(line);
  return typeof parts === 'string' ? undefined : readAscii(line, parts.digestStart, parts.digestEnd);
}

const anyEntry = fc.record({
  id: fc.stringMatching(/^[A-Za-z0-9._:-]{1,128}$/),
  type: fc.constantFrom(...ENTRY_TYPES),
  content: fc.string({ unit: 'grapheme', minLength: 1, maxLength: 200 }),
  origin: fc.constant('alpha'),
  client: fc.constant('ada@laptop'),
  timestamp: fc.constant('2026-01-31T09:30:00Z'),
  received_at: fc.constant('2026-01-31T09:30:00.000Z'),
  sequence: fc.integer({ min: 1, max: 2 ** 40 }),
  meta: fc.option(fc.record({ display_name: fc.string({ maxLength: 40 }) }), { nil: undefined }),
}) as fc.Arbitrary<Undigested>;

describe('log line', () => {
  it('matches the golden file byte for byte', () => {
    const golden = fs.readFileSync('test/support/fixtures/golden/entries.jsonl', 'utf8').trimEnd().split('\n');
    const inputs: [TextFields, number][] = [
      [entry(), 1],
      [
        entry({
          id: 'e-2',
          type: 'task',
          sequence: 2,
          content: 'Quotes " and \\ and \u2028 and \u{1F600} and <tab>\t',
        }),
        2,
      ],
      [entry({ id: 'e-3', type: 'learning', sequence: 3, meta: { display_name: 'Ada', tool: 'cli' } }), 2],
      [entry({ id: 'e-4', type: 'convention', sequence: 4, supersedes: 'e-3' }), 4],
      [{ ...entry({ id: 'm-1', sequence: 5, content: 'It held a password.' }), type: 'mark', mark: MARK }, 5],
    ];
    let previous = computeEmptyLogDigest(HUB_ID, sha256);
    const lines = inputs.map(([input, batchFirst]) => {
      const line = lineText(sha256, input, previous, batchFirst);
      previous = line.digest;
      return line.text;
    });
    assert.deepEqual(lines, golden);
  });

  it('uses the documented field order', () => {
    const line = lineText(sha256, entry({ meta: { host: 'h' }, supersedes: 'e-0' }), '0.x', 1).text;
    assert.deepEqual(
      Object.keys(JSON.parse(line) as object).join(' '),
      'id type content content_sha256 origin client timestamp received_at sequence meta supersedes digest',
    );
  });

  it('splits into the bytes its digest is computed from', async () => {
    await fc.assert(
      fc.property(anyEntry, (input) => {
        const previous = computeEmptyLogDigest(HUB_ID, sha256);
        const line = lineText(sha256, input, previous, input.sequence);
        const parts = splitLine(bytes(line.text));
        assert.ok(typeof parts !== 'string');
        const value = text(bytes(line.text).subarray(parts.contentStart, parts.contentEnd));
        assert.equal(JSON.parse(`"${value}"`), input.content);
        assert.equal(digestOf(bytes(line.text)), line.digest);
        assert.deepEqual([parts.sequence, parts.batchFirst], [input.sequence, input.sequence]);
        assert.equal(recompute(bytes(line.text), previous), line.digest);
      }),
    );
  });

  it('detects any changed byte through the digest, the content hash or the format', () => {
    const checked = (line: Uint8Array): unknown =>
      new ChainChecker({ sequence: 0, digest: computeEmptyLogDigest(HUB_ID, sha256) }, []).check(line, 0, line.length);
    const fields = entry({ meta: { display_name: 'Ada' }, supersedes: 'e-0' });
    const original = bytes(lineText(sha256, fields, computeEmptyLogDigest(HUB_ID, sha256), 1).text);
    assert.notEqual(typeof checked(original), 'string');
    for (let at = 0; at < original.length; at++) {
      for (const flip of [1, 0x20, 0x80]) {
        const changed = original.slice();
        changed[at] = (changed[at] ?? 0) ^ flip;
        assert.equal(typeof checked(changed), 'string', `byte ${at} ^ ${flip}`);
      }
    }
  });

  it('keeps the hash chain intact when retracted text is replaced with spaces, and only spaces', () => {
    const previous = computeEmptyLogDigest(HUB_ID, sha256);
    const line = bytes(lineText(sha256, entry(), previous, 1).text);
    const parts = splitLine(line);
    assert.ok(typeof parts !== 'string');
    const check = (): unknown => new ChainChecker({ sequence: 0, digest: previous }, []).check(line, 0, line.length);
    line.fill(0x20, parts.contentStart, parts.contentEnd);
    assert.ok(isRedactedLine(line, parts));
    assert.notEqual(typeof check(), 'string');
    assert.equal(recompute(line, previous), digestOf(line));
    line[parts.contentStart] = 0x78;
    assert.equal(check(), 'its content does not match its hash');
  });

  it('reports missing fields', () => {
    const digest = '"digest":"1.aaaaaaaaaaaaaaaaaaaaaa"}';
    const head = '{"id":"a","type":"task",';
    const said = (line: string): unknown => splitLine(bytes(line));
    assert.equal(said(''), 'the trailing digest is missing');
    assert.equal(said(`{"x":1,${digest}`), 'the leading ID and type are missing');
    assert.equal(said(`${head}"x":1,${digest}`), 'the content field is missing');
    assert.equal(said(`${head}"content":"x\\",${digest}`), 'the content string is unterminated');
    const content = `${head}"content":"x","content_sha256":"${'a'.repeat(43)}",`;
    assert.equal(said(`${head}"content":"x","origin":"a",${digest}`), 'the content hash is missing');
    assert.equal(said(`${content}"client":"a",${digest}`), 'the origin field is missing');
    assert.equal(said(`${content}"origin":"a",${digest}`), 'the sequence field is missing');
  });

  it('accepts only the canonical encoding of content', () => {
    for (const sample of ['', 'Use UTC', '"quoted" \\ Grüße\n\u0001 \ufeff', '\ufeff'])
      assert.equal(decodeJsonString(encodeJsonString(sample)), sample);
    for (const other of ['"', '\n', '\\u0041', '\\/', '\\u000A', '\\ud800', '\\x'])
      assert.equal(decodeJsonString(bytes(other)), undefined);
  });

  it('serializes any content and meta as standard JSON', async () => {
    const any = fc.string({ unit: 'binary', maxLength: 30 });
    await fc.assert(
      fc.property(any, fc.option(any), (text, tool) => {
        const given = entry({ content: text, supersedes: 'e-0', ...(tool === null ? {} : { meta: { tool } }) });
        const { text: line, digest } = lineText(sha256, given, computeEmptyLogDigest(HUB_ID, sha256), 1);
        const { id, type, content, supersedes, meta, ...members } = given;
        const content_sha256 = hashContent(sha256, encodeJsonString(content));
        const optional = { ...(meta === undefined ? {} : { meta }), supersedes };
        const ordered = { id, type, content, content_sha256, ...members, ...optional, digest };
        assert.equal(line, JSON.stringify(ordered));
      }),
    );
  });
});
