/**
 * Tests what the audit log and the hub log record about rejected requests. Also checks that neither log can fill the
 * disk.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { startHub, type HubProcess } from '../support/hub-process';
import { ctx, removeTempDirs, tempDir, userEnv } from '../support/processes';

const FILE_BYTES = 10 * 1024 * 1024;
const FILES = 10;

interface Line {
  readonly event?: string;
  readonly why?: string;
  readonly times?: number;
}

function linesOf(text: string): Line[] {
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Line);
}

describe('audit log and hub log', () => {
  let hub: HubProcess;

  const get = (headers: Record<string, string>, target = '/v1/status'): Promise<{ status?: number; body: string }> =>
    new Promise((resolve, reject) => {
      http
        .get({ host: '127.0.0.1', port: hub.port, path: target, headers, agent: false }, (response) => {
          let body = '';
          response.setEncoding('utf8').on('data', (text: string) => (body += text));
          response.once('end', () => resolve({ status: response.statusCode ?? 0, body }));
        })
        .once('error', reject);
    });
  async function refused(times: number, status: number, headers: Record<string, string>): Promise<void> {
    for (let left = times; left > 0; left -= 50) {
      const answers = await Promise.all(Array.from({ length: Math.min(left, 50) }, () => get(headers)));
      assert.ok(answers.every((answer) => answer.status === status));
    }
  }

  after(removeTempDirs);

  it('summarizes a flood of rejected requests in a few lines, with a count', async () => {
    hub = await startHub();
    await refused(500, 403, { origin: 'https://evil.example' });
    await refused(300, 403, { host: 'rebind.evil.example' });
    await refused(40, 401, { authorization: 'Bearer guess' });
    await hub.stop();
    const audit = linesOf(fs.readFileSync(path.join(hub.dataDir, 'audit.jsonl'), 'utf8'));
    for (const [why, times] of Object.entries({ origin: 500, host: 300, token: 40 })) {
      const said = audit.filter((line) => line.event === 'refused' && line.why === why);
      assert.ok(said.length > 0 && said.length <= 3, `${said.length} lines of ${why}`);
      assert.equal(
        said.reduce((sum, line) => sum + (line.times ?? 0), 0),
        times,
      );
    }
    const log = hub.process.stderr().trim().split('\n');
    assert.ok(log.length < 20, `${log.length} lines of log`);
  });

  it('metrics count requests without a valid token', async () => {
    hub = await startHub();
    const failures = async (): Promise<string | undefined> =>
      /^ctx_hub_auth_failures_total (\d+)$/m.exec(
        (await get({ authorization: `Bearer ${hub.adminToken}` }, '/metrics')).body,
      )?.[1];
    assert.equal(await failures(), '0');
    await refused(3, 401, { authorization: 'Bearer guess' });
    assert.equal(await failures(), '3');
    await hub.stop();
  });

  it(`audit.jsonl and hub.log are each limited to ${FILES} files of 10 MiB`, async () => {
    const home = tempDir('ctx-full-logs');
    const dataDir = path.join(home, 'data');
    fs.mkdirSync(dataDir, { mode: 0o700 });
    const file = (name: string, at: number): string => path.join(dataDir, at === 0 ? name : `${name}.${at}`);
    const beginning = (name: string, at: number): string => fs.readFileSync(file(name, at), 'latin1').slice(0, 9);
    for (const name of ['audit.jsonl', 'hub.log']) {
      for (let at = 0; at < FILES; at++) fs.writeFileSync(file(name, at), `{"was":${at}}\n`, { mode: 0o600 });
      fs.truncateSync(file(name, 0), FILE_BYTES);
    }
    const hubCommand = async (...args: string[]): Promise<void> => {
      const done = await ctx(['hub', ...args, '--data-dir', dataDir], { cwd: home, env: userEnv(home) });
      assert.equal(done.code, 0, done.stderr);
    };
    await hubCommand('start', '--daemon', '--port', '0');
    await hubCommand('stop');
    for (const name of ['audit.jsonl', 'hub.log']) {
      assert.notEqual(beginning(name, 0), '{"was":0}');
      assert.ok(fs.statSync(file(name, 0)).size < FILE_BYTES);
      for (let at = 1; at < FILES; at++) assert.equal(beginning(name, at), `{"was":${at - 1}}`);
      assert.equal(fs.existsSync(file(name, FILES)), false);
      if (process.platform !== 'win32') assert.equal(fs.statSync(file(name, 0)).mode & 0o777, 0o600);
    }
  });
});
