/**
 * T15: an entry that contains a secret is saved locally, but is shared only if a user explicitly allows it. Entries
 * that contain ctx tokens are never shared.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import { buildInvitationLink } from '../../core/model/protocol/invitation-link';
import { formatToken } from '../../core/model/protocol/token';
import { changeConnection } from '../support/connection';
import { registerClient, startHub, type HubProcess } from '../support/hub-process';
import { invited } from '../support/people';
import { removeTempDirs, type Finished } from '../support/processes';
import { connect, logOf, newProject, succeeded, type CliProject } from '../support/projects';
import { rawSession } from '../support/raw-session';
import { CLEAN_TEXTS, secretSamples } from '../support/secret-samples';
import { shared } from '../support/shared-entry';

const SECRET_FOUND = 65;

interface Result {
  readonly id: string;
  readonly error?: { readonly code: string; readonly message: string };
}

const findLine = (project: CliProject, file: string, text: string): number =>
  project
    .read(file)
    .split('\n')
    .findIndex((line) => line.includes(text)) + 1;

describe('T15: secret scanning', () => {
  let hub: HubProcess;
  let project: CliProject;
  /** The output of all commands. */
  const said: string[] = [];

  const run = async (args: readonly string[], stdin?: string): Promise<Finished> => {
    const finished = await project.ctx(args, stdin);
    said.push(finished.stdout, finished.stderr);
    return finished;
  };
  const audit = (): string => fs.readFileSync(path.join(hub.dataDir, 'audit.jsonl'), 'utf8');
  const published = (): string => JSON.stringify(logOf(hub));

  before(async () => {
    hub = await startHub();
    project = await newProject('alpha');
    await connect(project, hub, ['--client', 'ada@laptop']);
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('the hub rejects at least 95 of 100 secrets from any client, with no false positives', async () => {
    const { token } = await registerClient(hub, 'raw', 'eve@desk');
    const session = await rawSession(hub.address, token);
    const ask = async (request: number, texts: readonly string[]): Promise<readonly Result[]> => {
      const entries = texts.map((text, at) => shared(`raw-${request}-${at}`, { content: `How to deploy\n\n${text}` }));
      return (await session.ask({ kind: 'publish', request, entries }))['results'] as readonly Result[];
    };
    const samples = secretSamples(15);
    const results = [
      ...(await ask(
        1,
        samples.slice(0, 40).map(({ text }) => text),
      )),
      ...(await ask(
        2,
        samples.slice(40).map(({ text }) => text),
      )),
    ];
    const refused = results.filter(({ error }) => error?.code === 'secret_found');
    assert.ok(samples.length >= 60 && results.length === samples.length);
    assert.ok(refused.length >= samples.length * 0.95, `${refused.length} of ${samples.length}`);
    for (const [at, { error }] of results.entries()) {
      for (const value of samples[at]?.values ?? []) assert.ok(!(error?.message ?? '').includes(value));
    }
    assert.deepEqual(
      (await ask(3, CLEAN_TEXTS)).filter(({ error }) => error !== undefined),
      [],
    );
    session.ws.terminate();
  });

  it('an entry with a secret is saved locally, but neither sent nor queued', async () => {
    const [sample] = secretSamples(2);
    const { text = '', values = [] } = sample ?? {};
    const finished = await run(['add', 'task', `Use ${text} for the upload`, '--share', '--json']);
    assert.equal(finished.code, SECRET_FOUND);
    const { share } = JSON.parse(finished.stdout) as { share: { state: string; code: string; reason: string } };
    assert.deepEqual([share.state, share.code], ['refused', 'secret_found']);
    const line = findLine(project, 'TASKS.md', text);
    assert.ok(share.reason.startsWith(`Line ${line} of .context/TASKS.md contains what looks like an AWS access key`));
    assert.ok(project.read('TASKS.md').includes(text), 'the local file is the truth');
    for (const file of ['hub/outbox.jsonl', 'hub/rejected.jsonl']) {
      assert.ok(!fs.existsSync(project.file(file)) || !project.read(file).includes(values[0] ?? ''), file);
    }
    assert.ok(!published().includes(text));
    assert.match(succeeded(await run(['connection', 'publish'])).stdout, /The outbox is empty/);
  });

  it("a message about a secret has the file's line, and no command repeats a title that has it", async () => {
    const shop = await newProject('titles');
    await connect(shop, hub);
    const value = /AKIA\w+/.exec(secretSamples(5)[0]?.text ?? '')?.[0] ?? assert.fail();
    succeeded(await shop.ctx(['add', 'learning', 'Keys expire', '-m', 'Rotate them.', '--id', 'keys', '--share']));
    fs.writeFileSync(shop.file('LEARNINGS.md'), shop.read('LEARNINGS.md').replace('Keys expire', `Use ${value}`));
    const place = `Line ${findLine(shop, 'LEARNINGS.md', value)} of .context/LEARNINGS.md`;
    const commands = [
      ['share --changed', place],
      ['share --changed --json', place],
      ['share --merged', place],
      ['share --changed --dry-run', 'a title that contains a secret'],
      ['share --merged --dry-run', 'a title that contains a secret'],
      ['status', 'a title that contains a secret'],
    ] as const;
    for (const [command, expected] of commands) {
      const { stdout, stderr } = await shop.ctx(command.split(' '));
      assert.ok(
        (stdout + stderr).includes(expected) && !(stdout + stderr).includes(value),
        `${command}: ${stdout}${stderr}`,
      );
    }

    // An ADR's file is named after its title, and that name would be in each message.
    const { stdout, stderr } = await shop.ctx([
      'add',
      'decision',
      `Use ${value}`,
      '-m',
      'It works.',
      '--adr',
      '--share',
    ]);
    assert.match(stderr, /on lines 1 and \d+ of docs\/adr\/0001-untitled\.md/);
    assert.ok(!(stdout + stderr).toLowerCase().includes(value.toLowerCase()), stdout + stderr);
  });

  it('an entry with a secret is rejected immediately even if the hub is offline', async () => {
    const away = await newProject('away');
    await connect(away, hub);
    await changeConnection(away, { hub_addr: '127.0.0.1:9' });
    const [, , sample] = secretSamples(3);
    const finished = await away.ctx(['connection', 'publish', 'learning', `Keys\n\n${sample?.text ?? ''}`]);
    assert.equal(finished.code, SECRET_FOUND, finished.stderr);
    assert.match(finished.stderr, /secret_found/);
  });

  it('a user can override the check, and the audit log records the user but not the secret', async () => {
    const [sample] = secretSamples(4);
    const text = sample?.text ?? '';
    const finished = succeeded(
      await run(['add', 'task', `Retire ${text}`, '--share', '--allow-secret', '--id', 'retired-key']),
    );
    assert.match(finished.stdout, /Shared as #\d+ \(retired-key\)/);
    assert.ok(published().includes(text));
    assert.ok(!published().includes('allow_secret'));
    const notes = audit()
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    const allowed = notes.filter(({ event }) => event === 'secret_allowed');
    assert.equal(allowed.length, 1);
    const { project: origin, client, entry_id, secret, line } = allowed[0] ?? {};
    assert.deepEqual(
      { origin, client, entry_id, secret, line },
      { origin: 'alpha', client: 'ada@laptop', entry_id: 'retired-key', secret: 'an AWS access key', line: 1 },
    );
    // The hub already has the entry, so publishing it again adds no audit event.
    succeeded(await run(['connection', 'publish', '--id', 'retired-key', '--allow-secret']));
    assert.equal(audit().split('secret_allowed').length, 2);
  });

  it('a ctx token or invitation cannot be shared with any flag or through any interface', async () => {
    const { token } = await registerClient(hub, 'raw', 'bob@desk');
    const line = await invited(hub, 'dan');
    for (const own of [
      token,
      hub.adminToken,
      line,
      buildInvitationLink(line),
      formatToken({ kind: 'ctl', id: '0f'.repeat(8), secret: 'c3'.repeat(32) }),
    ]) {
      const ways = [
        ['add', 'task', `Try ${own}`, '--share', '--allow-secret'],
        ['connection', 'publish', 'task', `Try ${own}`, '--allow-secret'],
      ];
      for (const way of ways) {
        const finished = await run(way);
        assert.equal(finished.code, SECRET_FOUND);
        assert.match(
          finished.stderr,
          /contains an? (?:ctx token|invitation), which grants access to a hub and can never be shared/,
        );
      }
      const session = await rawSession(hub.address, token);
      const entries = [shared('own-token', { content: `Try ${own}`, allow_secret: true })];
      const results = (await session.ask({ kind: 'publish', request: 1, entries }))['results'] as readonly Result[];
      assert.equal(results[0]?.error?.code, 'secret_found');
      session.ws.terminate();
      assert.ok(!published().includes(own));
      for (const place of [...said, audit(), hub.process.stdout(), hub.process.stderr()])
        assert.ok(!place.includes(own));
    }
  });

  it('the reason for a mark cannot contain a secret, because other users can read it', async () => {
    const session = await openSession({ address: hub.address, token: (await registerClient(hub, 'marks')).token });
    await session.publish([shared('m-1')]);
    const of = { origin: 'marks', type: 'decision', id: 'm-1' } as const;
    const [secret = ''] = secretSamples(1).map(({ text }) => text);
    await assert.rejects(session.mark({ mark: 'wrong', reason: `Now it is ${secret}`, of }), { code: 'secret_found' });
    await session.mark({ mark: 'wrong', reason: 'It has changed', of });
    await session.close();
  });

  it('no output, log or audit record contains a secret', async () => {
    const [rejected, allowed] = secretSamples(6).map(({ text }) => text);
    assert.equal((await run(['add', 'task', `Use ${rejected}`, '--share', '--json'])).code, SECRET_FOUND);
    succeeded(await run(['add', 'task', `Replace ${allowed}`, '--share', '--allow-secret']));
    const places = [...said, audit(), hub.process.stdout(), hub.process.stderr()].join('\n');
    assert.ok(places.includes('secret_found') && places.includes('secret_allowed'));
    // The other seeds cover whatever the other tests have sent to this hub.
    for (const seed of [2, 3, 4, 5, 6, 15]) {
      for (const { values } of secretSamples(seed)) for (const value of values) assert.ok(!places.includes(value));
    }
  });

  it('a message about a secret leaves out the title, which may be another one', async () => {
    const [sample] = secretSamples(5);
    const addArgs = ['add', 'learning', 'The vault opens to sesame', '-m', sample?.text ?? '', '--id', 'vault'];
    for (const args of [
      [...addArgs, '--share'],
      ['share', '--id', 'vault'],
    ]) {
      const { code, stderr } = await run(args);
      assert.equal(code, SECRET_FOUND, stderr);
      assert.match(stderr, /secret/);
      assert.doesNotMatch(stderr, /sesame/);
    }
  });

  it('entries from a file are scanned individually', async () => {
    const [sample] = secretSamples(5);
    const lines = [shared('file-clean'), shared('file-secret', { content: `Key\n\n${sample?.text ?? ''}` })];
    const file = path.join(project.dir, 'entries.jsonl');
    fs.writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    const finished = await run(['connection', 'publish', '--from', file]);
    assert.equal(finished.code, SECRET_FOUND);
    assert.match(finished.stderr, /entry file-secret was rejected \(secret_found\)/);
    const ids = logOf(hub).map(({ id }) => id);
    assert.deepEqual([ids.includes('file-clean'), ids.includes('file-secret')], [true, false]);
  });
});
