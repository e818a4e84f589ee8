/**
 * Tests which changes `ctx hub restore` replays from audit logs in various states, and which changes it tells the
 * operator to redo.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { filesWith } from '../support/files-with';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { copyWithModes, removeTempDirs, tempDir } from '../support/processes';
import { Recording } from '../support/recording';
import {
  probeToken,
  readAuditLines,
  restoreBackup,
  type Restored,
  saveAuditLines,
  Scenario,
} from '../support/restore-scenario';

const READS_ALL = ['read shop/open', 'read hr/salaries'];

/** Takes a backup, makes one access change of each kind, and stops the hub. */
async function loseHub(hub: HubProcess) {
  const scenario = new Scenario(hub);
  await scenario.publish('shop', 'open');
  await scenario.publish('hr', 'salaries');
  await scenario.publish('hr', 'leaked');
  const tokens = {
    untouched: await scenario.register('blog', { client: 'bob@desk' }),
    repository: await scenario.inviteRepository('shop'),
    agent: await scenario.inviteAgent('helper'),
    invitation: await scenario.invite('ada'),
    demoted: await scenario.join(await scenario.invite('eve', 'operator')),
    revoked: await scenario.register('blog', { client: 'mal@desk' }),
  };
  const backup = await scenario.backUp();
  await scenario.inviteRepository('shop');
  await scenario.limit('helper', { origins: ['shop'] });
  await scenario.join(tokens.invitation);
  await scenario.control('person_role', { name: 'eve', role: 'reader' });
  await scenario.publish('hr', 'late');
  for (const id of ['leaked', 'late']) {
    await scenario.control('mark', { mark: 'redacted', reason: '', of: { origin: 'hr', id } });
  }
  await scenario.control('client_revoke', { client_id: tokens.revoked.id });
  await hub.stop();
  return { hub, backup, tokens, lines: readAuditLines(hub) };
}
type LostHub = Awaited<ReturnType<typeof loseHub>>;

const EXPECTED = {
  untouched: ['role reader', 'role writer', ...READS_ALL],
  repository: [],
  agent: ['role reader', 'read shop/open'],
  invitation: [],
  demoted: ['role reader', ...READS_ALL],
  revoked: [],
};
const NOTHING = { ...EXPECTED, untouched: [], agent: [], demoted: [] };

async function probeRestored({ tokens }: Pick<LostHub, 'tokens'>, { dataDir }: Restored): Promise<object> {
  const hub = await startHub({ dataDir });
  const probes = Object.entries(tokens).map(async ([name, token]) => [name, await probeToken(hub, token)] as const);
  return Object.fromEntries(await Promise.all(probes).finally(hub.kill9));
}

const codesOf = ({ redo }: Restored): readonly string[] => [...new Set(redo.map(({ code }) => code))].sort();
const readTable = ({ dataDir }: Restored): string => fs.readFileSync(path.join(dataDir, 'clients.json'), 'utf8');
const TO_REDO = ['admin_token', 'audit_log_ends', 'client_token', 'machine_token', 'repository_token'];

describe('a restore with an audit log', () => {
  let lost: LostHub;
  let complete: Restored;
  const restore = (lines: readonly string[]): Promise<Restored> => restoreBackup(lost.backup, [saveAuditLines(lines)]);

  before(async () => {
    lost = await loseHub(await startHub());
    complete = await restore(lost.lines);
  });
  after(removeTempDirs);

  it('replays every change, and lists the tokens that the backup lacks', async () => {
    assert.deepEqual(await probeRestored(lost, await restore(lost.lines)), EXPECTED);
    assert.deepEqual(codesOf(complete), TO_REDO);
    const subjects = complete.redo
      .filter(({ code }) => code !== 'client_token')
      .flatMap(({ subject }) => subject ?? []);
    assert.deepEqual(subjects, ['ada@laptop', 'shop']);
    assert.deepEqual(filesWith(complete.dataDir, 'Title of leaked'), []);
  });

  it('prints the same list as text', async () => {
    const flags = ['--audit-file', saveAuditLines(lost.lines), '--yes'];
    const { stdout } = await hubCommand(path.join(tempDir('ctx-restored'), 'data'), 'restore', lost.backup, ...flags);
    for (const { message } of complete.redo) assert.ok(stdout.includes(message), message);
  });

  it("reads rotated files, large files and a container's output", async () => {
    const noise = Array.from(
      { length: 20_000 },
      () => '{"level":30,"time":"2026-01-31T09:30:00Z","msg":"hub started"}',
    );
    const file = saveAuditLines([
      'ctx hub listening',
      ...noise,
      ...lost.lines.slice(-3).map((line) => `hub-1 | ${line}`),
    ]);
    fs.writeFileSync(`${file}.1`, lost.lines.slice(0, -3).join('\r\n'));
    const restored = await restoreBackup(lost.backup, [file]);
    // Each restore hashes erased lines with a new random key.
    const maskHashes = (table: string): string => table.replaceAll(/"(key|hashes)": ".+"/g, '$1');
    assert.equal(maskHashes(readTable(restored)), maskHashes(readTable(complete)));
    assert.deepEqual(restored.redo, complete.redo);
  });

  it('disables the tokens that a change in a lost file could affect', async () => {
    const restored = await restore(lost.lines.slice(-3));
    assert.deepEqual(await probeRestored(lost, restored), NOTHING);
    for (const code of ['audit_log_gap', 'tokens_disabled', 'agent_token']) assert.ok(codesOf(restored).includes(code));
  });

  it('disables all tokens if the last change is cut off', async () => {
    const last = lost.lines.findLastIndex((line) => line.includes('"access_state"'));
    const restored = await restore([...lost.lines.slice(0, last), lost.lines[last]?.slice(0, 100) ?? '']);
    assert.deepEqual(await probeRestored(lost, restored), NOTHING);
    for (const code of ['audit_log_corrupt', 'tokens_disabled']) assert.ok(codesOf(restored).includes(code));
  });

  it('notices an altered record', async () => {
    const lines = lost.lines.map((line) => line.replace('\\"origins\\":[\\"shop\\"]', '\\"origins\\":[\\"hr\\"]'));
    assert.ok(codesOf(await restore(lines)).includes('tokens_disabled'));
  });

  it("doesn't undo what the backup has because the audit log is older", async () => {
    const scenario = new Scenario(await startHub({ dataDir: (await restore(lost.lines)).dataDir }));
    await scenario.limit('helper', { types: ['task'] });
    const backup = await scenario.backUp();
    await scenario.hub.kill9();
    const restored = await restoreBackup(backup, [saveAuditLines(lost.lines)]);
    assert.deepEqual(await probeRestored(lost, restored), { ...EXPECTED, agent: ['role reader'] });
  });

  it('reports a missing audit log, and replays it in a second restore', async () => {
    const first = await restoreBackup(lost.backup, []);
    assert.deepEqual(codesOf(first), ['admin_token', 'no_audit_log']);
    const second = await restoreBackup(lost.backup, [saveAuditLines(lost.lines)], first.dataDir);
    assert.deepEqual(await probeRestored(lost, second), EXPECTED);
  });

  it('keeps the changes of a hub that was rolled back by hand', async () => {
    const dataDir = path.join(tempDir('ctx-copied'), 'data');
    fs.mkdirSync(dataDir, { mode: 0o700 });
    copyWithModes(lost.backup, dataDir);
    const scenario = new Scenario(await startHub({ dataDir }));
    await scenario.limit(lost.tokens.untouched.id, { types: ['task'] });
    await scenario.hub.kill9();
    const restored = await restore([...lost.lines, ...readAuditLines(scenario.hub)]);
    assert.deepEqual(await probeRestored(lost, restored), { ...EXPECTED, untouched: ['role reader', 'role writer'] });
    assert.ok(codesOf(restored).includes('audit_log_conflict'));
  });

  it('replays a redaction on a stopped hub, and leaves out a hub key that was replaced', async () => {
    const { dataDir } = await restore(lost.lines);
    fs.rmSync(path.join(dataDir, 'hub.key'));
    const hub = await startHub({ dataDir, args: ['--new-key'] });
    const { lines } = await operate<{ lines: readonly { event: string }[] }>(hub, 'audit');
    assert.deepEqual(
      lines.map(({ event }) => event),
      ['admin_token_made', 'hub_start'],
    );
    await hub.stop();
    await operate(hub, 'redact', 'shop/open', '--in', dataDir);
    const restored = await restore(readAuditLines(hub));
    assert.deepEqual(filesWith(restored.dataDir, 'Title of open'), []);
    assert.ok(codesOf(restored).includes('hub_key'));
    assert.equal(fs.existsSync(path.join(restored.dataDir, 'hub.key')), false);
  });

  it("rejects another hub's audit log", async () => {
    const file = saveAuditLines(lost.lines.map((line) => line.replace(/"hub":"[^"]+"/, '"hub":"another"')));
    const dataDir = path.join(tempDir('ctx-restored'), 'data');
    assert.equal((await hubCommand(dataDir, 'restore', lost.backup, '--audit-file', file, '--yes')).code, 78);
    assert.equal(fs.existsSync(path.join(dataDir, 'entries.jsonl')), false);
  });

  it('replays the audit log of a released version', async () => {
    const recording = await Recording.unpack<Pick<LostHub, 'tokens'>>('first-audit-log');
    const restored = await restoreBackup(recording.path('backup'), [recording.path('hub/audit.jsonl')]);
    assert.deepEqual(await probeRestored(recording.values, restored), EXPECTED);
    assert.deepEqual(codesOf(restored), [...TO_REDO, 'audit_log_legacy', 'mark'].sort());
  });
});
