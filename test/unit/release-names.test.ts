/** Keeps code for old programs from coming back: only migrations and frozen readers may know a release. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { listSourceFiles } from '../support/source-files';

const EXEMPT_FOLDER = /\/(?:upgrade|stored-forms)\//;
/** Matches a release such as `0.9.0` or `ctx 0.9`, but no part of an IP address, and no tag in an example. */
const RELEASE = /(?<![\w.])0\.[1-9]\d*\.\d+(?!\.?\d)|\b(?:ctx|versions?) 0\.[1-9]/i;

describe('a release', () => {
  it('is named only in the folders for migrations and stored forms', () => {
    const files = listSourceFiles().filter((file) => RELEASE.test(fs.readFileSync(file, 'utf8')));
    assert.ok(files.length > 0);
    assert.deepEqual(
      files.filter((file) => !EXEMPT_FOLDER.test(file)),
      [],
    );
  });
});
