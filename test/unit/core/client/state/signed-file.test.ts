import assert from 'node:assert/strict';
import fc from 'fast-check';
import { Signer } from '../../../../../core/client/state/signed-file';

const key = fc.uint8Array({ minLength: 32, maxLength: 32 });
const value = fc.dictionary(fc.string({ minLength: 1 }), fc.jsonValue(), { minKeys: 1 });

describe('signed files', () => {
  it('a signature is valid for only one key, path, file and set of fields', () => {
    fc.assert(
      fc.property(key, key, value, fc.nat(), (mine, theirs, said, at) => {
        const seal = new Signer(mine, '/shop');
        const line = seal.sign('outbox.jsonl', said);
        assert.deepEqual(seal.verify('outbox.jsonl', line), JSON.parse(JSON.stringify(said)));
        assert.equal(seal.verify('shared.jsonl', line), undefined);
        assert.equal(new Signer(mine, '/shop2').verify('outbox.jsonl', line), undefined);
        if (Buffer.compare(mine, theirs) !== 0) {
          assert.equal(new Signer(theirs, '/shop').verify('outbox.jsonl', line), undefined);
        }
        const cut = at % line.length;
        assert.equal(seal.verify('outbox.jsonl', line.slice(0, cut) + line.slice(cut + 1)), undefined);
      }),
    );
  });

  it('a signed line is JSON that other tools can read', () => {
    const line = new Signer(Buffer.alloc(32), '/shop').sign('outbox.jsonl', { id: 'a' });
    assert.match(line, /^\{"seal":"[\w-]{22}","id":"a"\}$/);
  });

  it('encrypted values can be decrypted and never appear in plaintext', () => {
    const seal = new Signer(Buffer.alloc(32), '/shop');
    const hidden = seal.encrypt('secret');
    assert.equal(seal.decrypt(hidden), 'secret');
    assert.ok(!Buffer.from(hidden, 'base64url').includes('secret'));
  });
});
