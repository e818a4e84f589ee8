import assert from 'node:assert/strict';
import type { StoredMark } from '../../../../../core/model/entry/entry';
import { decodeMark, encodeMark } from '../../../../../core/model/entry/mark-form';

const REPLY = '{"kind":"unflagged","origin":"shop","type":"decision","ids":[],"sequences":[],"reply":{"to":"v1"}}';
const ANSWER = '{"kind":"unflagged","origin":"shop","type":"decision","ids":["v1"],"sequences":[4]}';

describe("a mark's stored form", () => {
  it('is decoded as a reply to its version, and encoded with the same bytes', () => {
    const mark = decodeMark(JSON.parse(REPLY) as StoredMark);
    assert.deepEqual(mark, { kind: 'reply', origin: 'shop', type: 'decision', ids: ['v1'] });
    assert.equal(JSON.stringify(encodeMark({ ...mark, sequences: [4] })), REPLY);
  });

  it("keeps a reply's format, and takes an unknown one for plain text", () => {
    const withFormat = (format: string): string => REPLY.replace('"v1"', `"v1","format":"${format}"`);
    const mark = decodeMark(JSON.parse(withFormat('markdown')) as StoredMark);
    assert.equal(JSON.stringify(encodeMark({ ...mark, sequences: [4] })), withFormat('markdown'));
    assert.equal(decodeMark(JSON.parse(withFormat('rtf')) as StoredMark).format, undefined);
  });

  it('is unchanged for the answer that clears a flag', () => {
    const mark = decodeMark(JSON.parse(ANSWER) as StoredMark);
    assert.equal(JSON.stringify(mark), ANSWER);
    assert.equal(JSON.stringify(encodeMark(mark)), ANSWER);
  });
});
