/**
 * FM-62: a hub that cannot start after a crash reports where the problem is (file, line and byte offset) and suggests a
 * working repair command.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { expectDown, expectHealthy } from '../../support/hub-health';
import { hubCommand, logEntries, logFile, openHub, published, refusedStart } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';

describe('FM-62: failed start after a crash', () => {
  after(removeTempDirs);

  it('following the error message is enough to get the hub running again', async () => {
    const { hub, session } = await openHub('alpha');
    for (let i = 1; i <= 5; i++) await session.publish([published(`e-${i}`)]);
    await hub.kill9();
    const text = fs.readFileSync(logFile(hub.dataDir), 'utf8');
    const at = text.indexOf('Title of e-3');
    fs.writeFileSync(logFile(hub.dataDir), text.replace('Title of e-3', 'Title of X-3'));
    const lineStart = text.lastIndexOf('\n', at) + 1;

    const { code, stdout, stderr } = await refusedStart(hub.dataDir);
    assert.deepEqual([code, stdout], [65, '']);
    assert.ok(stderr.includes(logFile(hub.dataDir)), stderr);
    assert.match(stderr, new RegExp(`line 3 at byte ${lineStart}\\b`));
    const command = /ctx hub (repair --\S+) --data-dir ([^\s\\"]+)/.exec(stderr);
    assert.ok(command !== null, stderr);
    assert.equal(path.resolve(command[2] ?? ''), hub.dataDir);
    await expectDown(hub);

    const repaired = await hubCommand(hub.dataDir, ...(command[1] ?? '').split(' '));
    assert.equal(repaired.code, 0, repaired.stderr);
    const again = await startHub({ dataDir: hub.dataDir });
    await expectHealthy(again);
    assert.deepEqual(
      logEntries(hub.dataDir).map(({ id }) => id),
      ['e-1', 'e-2', 'e-4', 'e-5'],
    );
    await again.kill9();
  });
});
