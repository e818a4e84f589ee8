/** The addresses that a hub announces are only hints. */

import assert from 'node:assert/strict';
import { filterUsableAddresses } from '../../../../../core/client/transport/address-failover';

describe('addresses that a hub advertises', () => {
  it('are normalized, and used only if valid', () => {
    const named = ['b:1', 'https://c:2', 'https://d', 'E', '::1', 'ftp://e', 'u:p@f', '', 'g/path', 'h:0', 'i j'];
    assert.deepEqual(filterUsableAddresses(named), ['b:1', 'c:2', 'd:443', 'e:9900', '[::1]:9900']);
  });
});
