import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { SignedFile, Signer } from '../../../../../core/client/state/signed-file';
import { removeTempDirs, tempDir } from '../../../../support/processes';

const key = fc.uint8Array({ minLength: 32, maxLength: 32 });
const value = fc.dictionary(fc.string({ minLength: 1 }), fc.jsonValue(), { minKeys: 1 });

describe('signed files', () => {
  it('a signature is valid for only one key, path, file and set of fields', async () => {
    await fc.assert(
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

  after(removeTempDirs);

  it('verifies only appended lines when it reads a file again, and all lines after any other change', async () => {
    let checkCount = 0;
    class CountingSigner extends Signer {
      override verify(file: string, line: string): object | undefined {
        checkCount++;
        return super.verify(file, line);
      }
    }
    const signer = new CountingSigner(Buffer.alloc(32), '/shop');
    const file = new SignedFile(path.join(tempDir(), 'shared.jsonl'), signer);
    const text = ['a', 'b', 'c'].map((id) => `${signer.sign('shared.jsonl', { id })}\n`).join('');
    // Another process may be in the middle of a line.
    for (let length = 0; length < text.length; length += 7) {
      fs.writeFileSync(file.file, text.slice(0, length));
      await file.read();
    }
    fs.writeFileSync(file.file, text);
    assert.deepEqual(await file.read(), { values: [{ id: 'a' }, { id: 'b' }, { id: 'c' }], unverifiedLines: [] });
    assert.equal(checkCount, 3);
    fs.writeFileSync(file.file, text.replace('"a"', '"x"'));
    assert.deepEqual((await file.read()).values, [{ id: 'b' }, { id: 'c' }]);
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
