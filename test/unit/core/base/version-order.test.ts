/** Tests version comparison. ctx offers to replace a running hub only if the replacement is newer. */

import assert from 'node:assert/strict';
import { isOlderVersion } from '../../../../core/base/version-order';

describe('versions', () => {
  it('are compared numerically', () => {
    assert.equal(isOlderVersion('0.9.0', '0.10.0'), true);
    assert.equal(isOlderVersion('0.10.0', '0.9.0'), false);
    assert.equal(isOlderVersion('1.0.0', '0.9.9'), false);
    assert.equal(isOlderVersion('1.2.3', '1.2.4'), true);
  });

  it('a version is not older than itself', () => {
    assert.equal(isOlderVersion('1.2.3', '1.2.3'), false);
  });

  it('a prerelease is older than its release', () => {
    assert.equal(isOlderVersion('1.2.0-beta', '1.2.0'), true);
    assert.equal(isOlderVersion('1.2.0', '1.2.0-beta'), false);
    assert.equal(isOlderVersion('1.2.0', '1.3.0-beta'), true);
  });
});
