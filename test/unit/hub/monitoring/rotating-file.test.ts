/** Tests a hub's rotating log files on a failing disk. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import { RotatingFile } from '../../../../hub/monitoring/logger';
import { removeTempDirs, tempDir } from '../../../support/processes';

const FILE_BYTES = 10 * 1024 * 1024;

describe('a rotating log', () => {
  let file: string;
  let failures: (string | undefined)[];
  let log: RotatingFile;

  beforeEach(() => {
    file = path.join(tempDir('ctx-log'), 'a.log');
    failures = [];
    log = new RotatingFile(file, (error) => failures.push(error?.message));
  });
  afterEach(() => {
    log.close();
    mock.restoreAll();
  });
  after(removeTempDirs);

  it('rewrites a partially written line once there is space', () => {
    log.write('one\n');
    mock.method(fs, 'writeFileSync', (fd: number) => {
      fs.writeSync(fd, 'tw');
      throw new Error('no space left');
    });
    log.write('two\n');
    mock.restoreAll();
    log.write('three\n');
    log.write('four\n');
    assert.deepEqual(failures, ['no space left', undefined]);
    assert.equal(fs.readFileSync(file, 'utf8'), 'one\ntwo\nthree\nfour\n');
  });

  it("keeps writing to a full file if rotation fails, and retries after another file's worth of data", () => {
    fs.writeFileSync(file, 'old\n');
    fs.truncateSync(file, FILE_BYTES);
    mock.method(fs, 'renameSync', () => {
      throw new Error('somebody has it open');
    });
    log.write('one\n');
    log.write('two\n');
    assert.deepEqual(failures, ['somebody has it open']);
    assert.equal(fs.statSync(file).size, FILE_BYTES + 'one\ntwo\n'.length);
    mock.restoreAll();
    log.write('x'.repeat(FILE_BYTES));
    assert.equal(fs.statSync(file).size, FILE_BYTES);
    assert.ok(fs.statSync(`${file}.1`).size > FILE_BYTES);
  });
});
