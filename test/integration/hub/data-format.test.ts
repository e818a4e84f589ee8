/** The data directory's format keeps an older hub out, and keeps the way back open until a hub of this version starts. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DATA_FORMAT } from '../../../hub/data-dir/meta-file';
import { backupTarget, hubCommand } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { removeTempDirs, tempDir } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { unpackReleased } from '../../support/released';

const readJson = (folder: string, name: string) =>
  JSON.parse(fs.readFileSync(path.join(folder, name), 'utf8')) as { format: number };
const readFormat = (folder: string): number => readJson(folder, 'meta.json').format;

describe("the data directory's format", () => {
  after(removeTempDirs);

  it('is raised by a start and by a restore, but not by a backup or by a command on a stopped hub', async () => {
    const dataDir = unpackReleased('bdfb97d').path('hub');
    const backup = backupTarget();
    succeeded(await hubCommand(dataDir, 'backup', backup));
    succeeded(await hubCommand(dataDir, 'redact', '1', '--in', backup));
    assert.deepEqual([dataDir, backup].map(readFormat), [2, 2]);

    await (await startHub({ dataDir })).kill9();
    const restored = path.join(tempDir('ctx-restored'), 'data');
    succeeded(await hubCommand(restored, 'restore', backup, '--yes'));
    assert.deepEqual([dataDir, restored, backup].map(readFormat), [DATA_FORMAT, DATA_FORMAT, 2]);
    // The previous release reads this file when it restores, so that removed users stay removed.
    assert.equal(readJson(restored, 'clients.json').format, 2);
  });

  it('stops a hub if it is newer, and the log stays as it is', async () => {
    const dataDir = unpackReleased('bdfb97d').path('hub');
    const meta = JSON.stringify({ ...readJson(dataDir, 'meta.json'), format: DATA_FORMAT + 1 });
    fs.writeFileSync(path.join(dataDir, 'meta.json'), meta);
    const log = fs.readFileSync(path.join(dataDir, 'entries.jsonl'));

    await assert.rejects(startHub({ dataDir }), /written by a newer hub.*Upgrade ctx/);
    assert.equal(fs.readFileSync(path.join(dataDir, 'meta.json'), 'utf8'), meta);
    assert.deepEqual(fs.readFileSync(path.join(dataDir, 'entries.jsonl')), log);
  });
});
