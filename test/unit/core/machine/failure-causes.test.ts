import assert from 'node:assert/strict';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { mock } from 'node:test';
import { Database } from '../../../../core/machine/database/database';
import { loadInstalledFile } from '../../../../core/machine/files/installed-files';
import { removeTempDirs, tempDir } from '../../../support/processes';

describe('the cause of a failure', () => {
  afterEach(() => mock.restoreAll());
  after(removeTempDirs);

  function failWithFreeSpace(mebibytes: number): Promise<never> {
    mock.method(fs, 'statfsSync', () => ({ bavail: mebibytes, bsize: 1024 * 1024, files: 10, ffree: 5 }));
    const database = new Database({
      file: path.join(tempDir(), 'notes.db'),
      resourceName: 'the notes',
      schema: { version: 1, statements: '' },
    });
    return database.write(() => {
      throw Object.assign(new Error('disk I/O error'), { code: 'ERR_SQLITE_ERROR' });
    });
  }

  it('is a full disk, even if the rollback has freed some space', () =>
    assert.rejects(failWithFreeSpace(3), { code: 'disk_full' }));

  it('may be a quota if the disk has free space', () =>
    assert.rejects(failWithFreeSpace(10_000), { code: 'io_failed', message: /quota/ }));

  it('is an update if a program file is missing', () => {
    const load = (): unknown => createRequire(path.join(tempDir(), 'ctx.js'))('./names.js');
    assert.throws(() => loadInstalledFile(load), { code: 'config', message: /Restart/ });
  });
});
