/**
 * FM-26 and FM-27: a hub refuses to start if its files come from different points in time or from different hubs, and
 * reports which file is behind and by how much. A crash never leaves the files mismatched.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { shellCommand } from '../../../core/base/shell-quote';
import { openSession } from '../../../core/client/transport/hub-session';
import { expectDown, expectHealthy } from '../../support/hub-health';
import {
  filledData,
  hubCommand,
  logFile,
  logText,
  publishEach,
  published,
  readJson,
  refusedStart,
} from '../../support/hub-log';
import { registerClient, startHub } from '../../support/hub-process';
import { copyWithModes, removeTempDirs, tempDir } from '../../support/processes';

/** @returns the data directory, and an older copy of it with fewer entries */
async function older(): Promise<{ dataDir: string; backup: string }> {
  const dataDir = await filledData(3);
  const backup = path.join(tempDir('ctx-backup'), 'older');
  copyWithModes(dataDir, backup);
  const hub = await startHub({ dataDir });
  const { token } = await registerClient(hub, 'alpha');
  await publishEach(hub, token, [published('e-4'), published('e-5')]);
  await hub.stop();
  return { dataDir, backup };
}

const copy = (from: string, to: string, name: string): void =>
  fs.copyFileSync(path.join(from, name), path.join(to, name));

async function refusedWith(dataDir: string, message: RegExp): Promise<string> {
  const { code, stdout, stderr } = await refusedStart(dataDir);
  assert.deepEqual([code, stdout], [65, '']);
  assert.match(stderr, message);
  assert.match(stderr, /ctx hub repair --|from a backup/);
  return stderr;
}

describe('FM-26: mismatched files', () => {
  after(removeTempDirs);

  it('reports how many entries and bytes an older entries.jsonl is behind meta.json', async () => {
    const { dataDir, backup } = await older();
    const bytes = fs.statSync(logFile(dataDir)).size - fs.statSync(logFile(backup)).size;
    copy(backup, dataDir, 'entries.jsonl');
    await refusedWith(dataDir, new RegExp(`entries\\.jsonl is behind meta\\.json by 2 entries \\(${bytes} bytes\\)`));
  });

  it('reports that an older meta.json is behind entries.jsonl', async () => {
    const { dataDir, backup } = await older();
    copy(backup, dataDir, 'meta.json');
    await refusedWith(dataDir, /meta\.json is behind entries\.jsonl by 2 entries \(\d+ bytes\)/);
    await expectDown({ dataDir });
  });

  it('detects an entries.jsonl truncated between lines or within a line', async () => {
    const dataDir = await filledData(4);
    const whole = fs.readFileSync(logFile(dataDir));
    fs.truncateSync(logFile(dataDir), whole.length - 20);
    const message = await refusedWith(dataDir, /entries\.jsonl is behind meta\.json by 1 entries \(20 bytes\)/);
    const [, mode = ''] = /ctx hub repair (--\S+)/.exec(message) ?? [];
    const copied = path.join(tempDir('ctx-data'), 'data');
    copyWithModes(dataDir, copied);
    assert.equal((await hubCommand(copied, 'repair', mode)).code, 0, 'the command that the refusal names mends it');
    await (await startHub({ dataDir: copied })).stop();
    fs.truncateSync(logFile(dataDir), 0);
    await refusedWith(dataDir, /entries\.jsonl is behind meta\.json by 4 entries/);
  });

  it('detects a missing entries.jsonl, meta.json or hub.id', async () => {
    for (const [name, message] of [
      ['entries.jsonl', /entries\.jsonl is missing, but meta\.json records 2 entries/],
      ['meta.json', /meta\.json is missing/],
      ['hub.id', /hub\.id is missing/],
    ] as const) {
      const dataDir = await filledData(2);
      fs.rmSync(path.join(dataDir, name));
      await refusedWith(dataDir, message);
      assert.equal(fs.existsSync(path.join(dataDir, name)), false);
    }
  });

  it("detects another hub's meta.json", async () => {
    const dataDir = await filledData(2);
    const other = await filledData(2);
    copy(other, dataDir, 'meta.json');
    const id = readJson(path.join(other, 'meta.json'))['hub_id'];
    await refusedWith(dataDir, new RegExp(`belongs to another hub: it has the ID ${String(id)}`));
  });

  it('detects a diverged history of the same hub', async () => {
    const { dataDir, backup } = await older();
    const hub = await startHub({ dataDir: backup });
    const { token } = await registerClient(hub, 'alpha');
    await publishEach(hub, token, [published('x-4'), published('x-5')]);
    await hub.stop();
    copy(backup, dataDir, 'entries.jsonl');
    await refusedWith(dataDir, /different histories/);
  });

  it('does not readmit revoked clients from an older clients.json, and starts from a set of older files only once that is confirmed', async () => {
    const dataDir = await filledData(1);
    const hub = await startHub({ dataDir });
    const { clientId, token } = await registerClient(hub, 'gamma');
    const target = path.join(tempDir('ctx-backup'), 'monday');
    const { stderr: next } = await hubCommand(dataDir, 'backup', target);
    assert.ok(next.includes(shellCommand`ctx hub restore ${target}`), next);
    for (const end of ['stop', 'kill9'] as const) {
      const running = end === 'stop' ? hub : await startHub({ dataDir });
      if (end === 'stop') assert.equal((await hubCommand(dataDir, 'client', 'revoke', clientId)).code, 0);
      else await registerClient(running, 'delta');
      await running[end]();
      const newest = fs.readFileSync(path.join(dataDir, 'clients.json'));
      copy(target, dataDir, 'clients.json');
      const refusal = await refusedWith(dataDir, /clients\.json is older than the last version/);
      assert.match(refusal, /gamma tester@here \([0-9a-f]{16}\) no longer revoked/);
      fs.writeFileSync(path.join(dataDir, 'clients.json'), newest);
    }
    for (const name of fs.readdirSync(target)) copy(target, dataDir, name);
    const restored = await startHub({ dataDir });
    assert.match(restored.process.stderr(), /no longer revoked/);
    assert.match(restored.process.stderr(), /ctx hub confirm-access/);
    assert.equal((await hubCommand(dataDir, 'confirm-access')).code, 0);
    await (await openSession({ address: restored.address, token })).close();
    await restored.stop();
  });

  it('detects a manually changed sequence number in meta.json', async () => {
    const dataDir = await filledData(2);
    const file = path.join(dataDir, 'meta.json');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('"sequence": 2', '"sequence": 9'));
    await refusedWith(dataDir, /meta\.json records sequence 9/);
  });

  it('detects invalid JSON in meta.json or clients.json', async () => {
    for (const name of ['meta.json', 'clients.json']) {
      const dataDir = await filledData(1);
      fs.writeFileSync(path.join(dataDir, name), '{"format":1,', { mode: 0o600 });
      const { code, stderr } = await refusedStart(dataDir);
      assert.equal(code, 65);
      assert.ok(stderr.includes(path.join(dataDir, name)));
    }
  });

  it('rejects other formats, and explains how to migrate entries from an older one', async () => {
    for (const [name, newest] of [
      ['meta.json', 4],
      ['clients.json', 2],
    ] as const) {
      const dataDir = await filledData(1);
      const file = path.join(dataDir, name);
      const clients = '{"format": 2, "version": 1, "clients": []}\n';
      if (name === 'clients.json') fs.writeFileSync(file, clients, { mode: 0o600 });
      for (const [format, says] of [
        [newest + 1, `a newer hub \\(format ${newest + 1}; this version reads ${newest}\\)\\. Upgrade ctx\\.`],
        [
          1,
          `a preview of ctx Hub \\(format 1; this version reads ${newest}\\)\\. .*ctx hub import \\S+entries\\.jsonl`,
        ],
      ] as const) {
        fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/"format": \d/, `"format": ${format}`));
        const { code, stderr } = await refusedStart(dataDir);
        assert.equal(code, 76);
        assert.match(stderr, new RegExp(`${name} was written by ${says}`));
      }
    }
  });

  it('reports no mismatch after a kill -9 at any point', async () => {
    const dataDir = path.join(tempDir('ctx-kill'), 'data');
    for (let round = 0; round < 6; round++) {
      const hub = await startHub({ dataDir });
      if (round % 3 !== 2) {
        const { token } = await registerClient(hub, 'alpha');
        await publishEach(hub, token, [published(`r-${round}`)]);
      }
      await (round % 2 === 0 ? hub.kill9() : hub.stop());
    }
    const last = await startHub({ dataDir });
    assert.equal((await last.stop()).code, 0);
    assert.equal(logText(dataDir).length, 4);
  });
});

describe('FM-27: rebuilding meta.json', () => {
  after(removeTempDirs);

  for (const [name, spoil] of [
    ['missing', (file: string) => fs.rmSync(file)],
    ['unreadable', (file: string) => fs.writeFileSync(file, 'oops')],
    [
      'of another hub',
      (file: string) => {
        const other = (_: string, first: string): string => `"hub_id": "${first === 'f' ? 'e' : 'f'}`;
        fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/"hub_id": "(.)/, other));
      },
    ],
  ] as const) {
    it(`${name}: is rebuilt from entries.jsonl and hub.id, and the hub starts`, async () => {
      const dataDir = await filledData(3);
      spoil(path.join(dataDir, 'meta.json'));
      assert.equal((await refusedStart(dataDir)).code, 65);
      const { code, stdout, stderr } = await hubCommand(dataDir, 'repair', '--rebuild-meta');
      assert.equal(code, 0, stderr);
      assert.match(stdout, /the log ends at sequence 3/);
      const hub = await startHub({ dataDir });
      const { token } = await registerClient(hub, 'alpha');
      await publishEach(hub, token, [published('e-4')]);
      await expectHealthy(hub);
      await hub.stop();
      assert.equal((await hubCommand(dataDir, 'verify')).code, 0);
    });
  }

  it('resolves a mismatch in favor of entries.jsonl, and never reuses sequence numbers', async () => {
    const { dataDir, backup } = await older();
    copy(backup, dataDir, 'entries.jsonl');
    const { code, stdout } = await hubCommand(dataDir, 'repair', '--rebuild-meta');
    assert.equal(code, 0);
    assert.match(stdout, /at the end of the log: sequences 4 to 5 lost/);
    const hub = await startHub({ dataDir });
    const { token } = await registerClient(hub, 'alpha');
    await publishEach(hub, token, [published('e-6')]);
    await hub.stop();
    assert.match(logText(dataDir)[3] ?? '', /"sequence":6/);
  });

  it('restores a missing hub.id from meta.json', async () => {
    const dataDir = await filledData(2);
    const id = fs.readFileSync(path.join(dataDir, 'hub.id'), 'utf8');
    fs.rmSync(path.join(dataDir, 'hub.id'));
    assert.equal((await hubCommand(dataDir, 'repair', '--rebuild-meta')).code, 0);
    assert.equal(fs.readFileSync(path.join(dataDir, 'hub.id'), 'utf8'), id);
    await (await startHub({ dataDir })).stop();
  });

  it('fails if the log is corrupt', async () => {
    const dataDir = await filledData(3);
    fs.rmSync(path.join(dataDir, 'meta.json'));
    fs.writeFileSync(logFile(dataDir), fs.readFileSync(logFile(dataDir), 'utf8').replace('Body', 'Bode'));
    const { code, stderr } = await hubCommand(dataDir, 'repair', '--rebuild-meta');
    assert.equal(code, 65);
    assert.match(stderr, /line 1 at byte 0: .*--quarantine/);
  });
});
