/** An import, a replay and a resend pass the same checks as a share, before any engine stores their text. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { type HubSession, openSession } from '../../../core/client/transport/hub-session';
import type { PublishedEntry, StampedEntry } from '../../../core/model/entry/entry';
import { JOB_TOOL } from '../../../core/model/entry/stage';
import { rejectedFile } from '../../support/cluster-clients';
import { entry } from '../../support/entries';
import { hubCommand, logText, saveLog } from '../../support/hub-log';
import { registerClient } from '../../support/hub-process';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { type Deployment, needsPostgres, RestorableHub } from '../../support/restorable-hub';

const LEAK = 'walrus-seven';
/** After any erasure of this test. */
const LATER = '2099-01-01T00:00:00Z';

interface Report {
  readonly stored: number;
  readonly left_out: readonly { readonly id: string; readonly reason: string }[];
}

const leaking = (id: string, more: Partial<StampedEntry> = {}): StampedEntry =>
  entry(id, { content: `Title of ${id}\n\nThe code of ${id} is ${LEAK}.`, ...more });

const withoutClient = ({ id, type, content, timestamp, supersedes }: StampedEntry): PublishedEntry => ({
  id,
  type,
  content,
  timestamp,
  ...(supersedes !== undefined && { supersedes }),
});

function writeLines(file: string, lines: readonly object[]): string {
  fs.writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''), { mode: 0o600 });
  return file;
}

function defineTests(deployment: Deployment): void {
  let server: PostgresServer | undefined;
  let hub: RestorableHub;

  const operate = async (...args: readonly string[]) => succeeded(await hubCommand(hub.dataDir, ...args));

  async function asAda<T>(work: (session: HubSession) => Promise<T>): Promise<T> {
    const { token } = await registerClient(hub.first, 'alpha', 'ada@laptop');
    const session = await openSession({ address: hub.first.address, token });
    return work(session).finally(() => session.close());
  }

  async function listServed(prefix: string): Promise<string[]> {
    await hub.settle();
    const { token } = await registerClient(hub.first, 'web');
    const session = await openSession({ address: hub.first.address, token });
    const { entries } = await session.syncPage({}).finally(() => session.close());
    return entries.map(({ id }) => id).filter((id) => id.startsWith(prefix));
  }

  /** Runs a command, and checks that its text names every version that its JSON lists as left out. */
  async function readReport(...args: readonly string[]): Promise<Report> {
    const { stdout, stderr } = await hubCommand(hub.dataDir, ...args, '--json');
    assert.notEqual(stdout, '', stderr);
    const report = JSON.parse(stdout) as Report;
    for (const { id, reason } of report.left_out) assert.ok(stderr.includes(`${reason} (alpha/${id})`), stderr);
    return report;
  }

  const importAll = (...versions: readonly StampedEntry[]): Promise<Report> =>
    readReport('import', writeLines(path.join(tempDir('ctx-import'), 'journal.jsonl'), versions));

  /** Writes the lines as a node does, with the content after the origin. */
  function discard(...versions: readonly StampedEntry[]): string {
    const lines = versions.map(({ content, ...rest }) => ({ ...rest, content, rejected_at: LATER, reason: 'Lost' }));
    return writeLines(rejectedFile(hub), lines);
  }

  function replayAll(...versions: readonly StampedEntry[]): Promise<Report> {
    const file = discard(...versions);
    return readReport('rejected', '--replay').finally(() => fs.rmSync(file));
  }

  const listLeftOut = ({ left_out }: Report): string[] => left_out.map(({ id }) => id);

  before(async function () {
    if (needsPostgres(deployment) && !isPostgresHere) this.skip();
    if (needsPostgres(deployment)) server = await PostgresServer.start();
    hub = await RestorableHub.start(deployment, server);
  });
  after(async () => {
    await (hub as RestorableHub | undefined)?.stop('kill9');
    await server?.stop();
    removeTempDirs();
  });

  it('imports and replays a correction, and reports every version that may have erased text', async () => {
    for (const [id, send] of Object.entries({ imported: importAll, replayed: replayAll })) {
      const meta = { source_hash: id };
      await importAll(leaking(id, { meta }));
      await operate('redact', `alpha/${id}`);

      const edits = Array.from({ length: 25 }, (_, index) =>
        leaking(`${id}-${index + 1}`, { supersedes: index === 0 ? id : `${id}-${index}` }),
      ).reverse();
      const sameText = { ...leaking(id), id: `${id}-again`, supersedes: id, timestamp: LATER };
      const sameFile = leaking(`${id}-reparsed`, { supersedes: id, timestamp: LATER, meta });
      const correction = entry(`${id}-clean`, { supersedes: id, timestamp: LATER });
      const report = await send(...edits, sameText, sameFile, correction, entry(`${id}-other`));

      assert.deepEqual(listLeftOut(report), [...edits.map((edit) => edit.id), sameText.id, sameFile.id]);
      assert.deepEqual(await listServed(id), [correction.id, `${id}-other`]);
    }
    assert.ok(!(await hub.readLog()).includes(LEAK));
  });

  it('keeps erased text out of the log and the Raft log, whichever version brings it', async () => {
    await importAll(leaking('door'), entry('door-taken', { supersedes: 'gate' }));
    await operate('redact', 'alpha/door');
    const findLeaks = (): string[] =>
      hub.nodes.flatMap(({ dataDir }) =>
        fs
          .readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
          .filter((name) => /^(entries\.jsonl|raft)/.test(name))
          .map((name) => path.join(dataDir, name))
          .filter((file) => fs.statSync(file, { throwIfNoEntry: false })?.isFile() === true)
          .filter((file) => fs.readFileSync(file).includes(LEAK)),
      );
    const isPurging = ({ dataDir }: { dataDir: string }) => fs.existsSync(path.join(dataDir, 'entries.redacting'));
    await hub.settle();
    await until('the erasure is complete', () => !hub.nodes.some(isPurging));

    const versions = [
      leaking('door'),
      leaking('door', { content: `Other ${LEAK}` }),
      leaking('door-2', { supersedes: 'door' }),
      leaking('door-taken', { supersedes: 'door' }),
    ];
    const results = await asAda((session) => session.publish(versions.map(withoutClient)));
    assert.deepEqual(
      results.map((result) => ('error' in result ? result.error.code : result.withheld)),
      ['redacted', 'id_conflict', 'invalid', 'id_conflict'],
    );
    await hub.settle();
    assert.deepEqual(findLeaks(), []);
  });

  it("covers the earlier versions that the hub lacked, except a teammate's after a retraction", async () => {
    const names = ['old-redacted', 'old-retracted', 'old-teammate', 'old-hidden'];
    await importAll(...names.map((id) => entry(`${id}-3`, { supersedes: `${id}-2` })));
    await operate('redact', 'alpha/old-redacted-3');
    await operate('hide', 'alpha/old-hidden-3');
    for (const id of ['old-retracted-3', 'old-teammate-3'])
      await asAda((session) => session.mark({ mark: 'redacted', reason: '', of: { origin: 'alpha', id } }));

    const earlierVersions = names.flatMap((id) => {
      const client = id === 'old-retracted' ? 'ada@desk' : 'bob@desk';
      return [entry(`${id}-1`, { client }), entry(`${id}-2`, { client, supersedes: `${id}-1` })];
    });
    const report = await importAll(...earlierVersions);
    assert.deepEqual(listLeftOut(report), ['old-redacted-1', 'old-redacted-2', 'old-retracted-1', 'old-retracted-2']);
    assert.deepEqual(await listServed('old-'), ['old-teammate-1', 'old-teammate-2']);

    await operate('unhide', 'alpha/old-hidden-3');
    assert.deepEqual(await listServed('old-hidden'), ['old-hidden-3', 'old-hidden-1', 'old-hidden-2']);
  });

  it("rejects an erased edit's text under another ID, as a clone with another salt sends it", async () => {
    const edit = leaking('salt-2', { supersedes: 'salt-1', client: 'ada@laptop' });
    await importAll(entry('salt-1', { client: 'bob@desk' }), edit);
    await asAda((session) => session.mark({ mark: 'redacted', reason: '', of: { origin: 'alpha', id: edit.id } }));

    const correction = entry('salt-clean', { supersedes: 'salt-1' });
    const report = await importAll({ ...edit, id: 'salt-again', timestamp: LATER }, correction);
    assert.deepEqual(listLeftOut(report), ['salt-again']);
    assert.deepEqual(await listServed('salt-'), ['salt-1', 'salt-clean']);
  });

  it('rejects erased and hidden text under another ID and title, whoever sends it', async () => {
    for (const command of ['redact', 'hide']) {
      const retitle = (id: string): StampedEntry => entry(id, { content: `Title of ${id}\n\nTo ${command}.` });
      await importAll(retitle(`${command}-first`));
      await operate(command, `alpha/${command}-first`);

      assert.deepEqual(listLeftOut(await importAll(retitle(`${command}-imported`))), [`${command}-imported`]);
      const job = { ...retitle(`${command}-job`), meta: { tool: JOB_TOOL } };
      await asAda((session) =>
        session.publish([withoutClient(retitle(`${command}-shared`)), { ...withoutClient(job), meta: job.meta }]),
      );
      assert.deepEqual(await listServed(`${command}-`), []);
    }
  });

  if (deployment !== 'a single hub') return;

  it("erases an entry's discarded edits with it, and no other discarded entry", async () => {
    await importAll(leaking('lost'));
    const edits = [leaking('lost-2', { supersedes: 'lost' }), leaking('lost-3', { supersedes: 'lost-2' })];
    const file = discard(...edits, entry('lost', { origin: 'beta' }), entry('lost-2', { origin: 'beta' }));
    await operate('redact', 'alpha/lost');
    assert.ok(!fs.readFileSync(file, 'utf8').includes(LEAK));

    const report = await readReport('rejected', '--replay');
    assert.deepEqual([report.stored, listLeftOut(report)], [2, ['lost-2', 'lost-3']]);
  });

  it('leaves out an erased version whose line a repair has dropped, also while the hub is stopped', async () => {
    await importAll(leaking('dropped'), entry('after-dropped'));
    await operate('redact', 'alpha/dropped');
    await hub.stop();
    const lines = logText(hub.dataDir).map((line) => line.replace('{"id":"dropped"', '{"id":"?ropped"'));
    saveLog(hub.dataDir, lines);
    await operate('repair', '--quarantine');

    const report = await importAll(leaking('dropped'), leaking('dropped-2', { supersedes: 'dropped' }));
    assert.deepEqual(listLeftOut(report), ['dropped', 'dropped-2']);
    await hub.startMissing();
    assert.deepEqual(await listServed('dropped'), []);
  });
}

for (const deployment of ['a single hub', 'Raft', 'PostgreSQL'] as const)
  describe(`the log's entrance, with ${deployment}`, () => defineTests(deployment));
