/** A hub always accepts the default client name. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { getDefaultClientName } from '../../../../../core/client/project/client-name';
import { isClientName } from '../../../../../core/model/entry/entry';

describe('default client name', () => {
  it('is user@host, using only allowed characters', () => {
    assert.equal(getDefaultClientName({ USER: 'Ada' }, 'Laptop.local'), 'ada@laptop');
    assert.equal(getDefaultClientName({ USERNAME: 'Jörg Müller' }, 'PC 7'), 'jorg-muller@pc-7');
  });

  it("prefers Git's user name, unless nothing of it is left", () => {
    const names = ['Ada Lovelace', 'Иван Петров', 'ada@example.org', '***'];
    assert.deepEqual(
      names.map((name) => getDefaultClientName({ USER: 'root' }, 'vm', name)),
      ['ada-lovelace@vm', 'ivan-petrov@vm', 'ada-example.org@vm', 'root@vm'],
    );
  });

  it('is valid for any user name and hostname', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), fc.string(), (user, host) => {
        assert.ok(isClientName(getDefaultClientName({ USER: user }, host)));
        assert.ok(isClientName(getDefaultClientName({}, host, user)));
      }),
    );
  });
});
