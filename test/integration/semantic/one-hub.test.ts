/** Semantic search with the real model, on one hub with two users. */

import assert from 'node:assert/strict';
import os from 'node:os';
import { isProcessAlive } from '../../../core/machine/files/platform';
import { changeAccess } from '../../support/access';
import { filesWith } from '../../support/files-with';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { MODEL_DIR, requireModel, serveModel, untilModelIs } from '../../support/model';
import { operate } from '../../support/people';
import { listChildProcesses } from '../../support/process-stats';
import { removeTempDirs, until } from '../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../support/projects';
import { story } from '../../support/story';
import {
  assertFoundEverywhere,
  OTHER_WORDS,
  postSimilar,
  readVectors,
  searchByMeaning,
  searchOnHub,
  shareReadmeDecision,
  untilSimilar,
  UTC,
} from './steps';

story('semantic search with the real model (not run if it cannot be downloaded)', () => {
  let hub: HubProcess;
  let token: string;
  let ada: CliProject;
  let bob: CliProject;
  let downloads: readonly string[];

  const findModelProcess = (): number => listChildProcesses(hub.process.process.pid ?? 0, 'model.js')[0] ?? NaN;
  const untilVectors = (count: number): Promise<readonly string[]> =>
    until(
      `${count} vectors are saved`,
      () => readVectors(hub).then((vectors) => vectors.length === count && vectors),
      90_000,
    );
  async function assertNotFound(reader: string): Promise<void> {
    for (const query of [OTHER_WORDS, 'time zones', 'timestmaps']) {
      const { list, text } = await searchOnHub(hub, reader, query);
      assert.deepEqual([list.rows, list.total], [[], 0]);
      assert.doesNotMatch(text, /UTC|timestamps/);
    }
  }

  before(requireModel);
  before(async () => {
    const server = await serveModel(MODEL_DIR);
    downloads = server.requests;
    hub = await startHub({ args: ['--semantic-search'], env: { HF_ENDPOINT: server.endpoint } });
    ada = await newProject('web');
    bob = await newProject('billing');
    for (const project of [ada, bob]) await connect(project, hub);
    ({ token } = await registerClient(hub, 'reader'));
    succeeded(
      await bob.ctx(['add', 'learning', 'Stripe retries webhooks', '-m', 'Handlers must be idempotent.', '--share']),
    );
    await untilSimilar(hub, token, 1);
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  let utcVector: string;
  it("finds the README's decision by other words in the CLI, the web UI and /mcp", async () => {
    const [otherVector] = await untilVectors(1);
    await shareReadmeDecision(ada);
    utcVector = (await untilVectors(2)).find((vector) => vector !== otherVector) ?? '';
    await assertFoundEverywhere(hub, token, bob);
    assert.match(await searchByMeaning(ada, OTHER_WORDS), new RegExp(UTC), "in the author's own project");
    assert.equal(downloads.length, 2);
    assert.ok(os.getPriority(findModelProcess()) >= os.constants.priority.PRIORITY_BELOW_NORMAL);
  });

  it('keeps related entries out of the keyword matches in JSON, drops weak ones, and applies filters', async () => {
    const json = JSON.parse(await searchByMeaning(bob, OTHER_WORDS, '--json')) as Record<
      string,
      { id: string; via: string }[]
    >;
    assert.deepEqual(
      [json['entries'], json['related']?.map(({ id, via }) => [id, via]), json['order']],
      [[], [['utc', 'meaning']], ['utc']],
    );
    assert.equal(await searchByMeaning(bob, 'kubernetes', 'ingress'), '');
    assert.equal(await searchByMeaning(bob, OTHER_WORDS, '--type', 'learning'), '');
  });

  it('never logs or stores a query', () => {
    assert.deepEqual(filesWith(hub.dataDir, OTHER_WORDS), []);
    assert.doesNotMatch(hub.process.stderr(), /daylight|time zones/);
  });

  it('rejects an overlong query, and a token that cannot read entries', async () => {
    assert.equal((await postSimilar(hub, token, { query: 'a '.repeat(201) })).status, 400);
    assert.equal((await postSimilar(hub, hub.adminToken, { query: 'time' })).status, 403);
  });

  it('never returns an entry that the reader may not read', async () => {
    const limited = await registerClient(hub, 'limited');
    await changeAccess(hub, 'grant', limited.clientId, '--origins', 'billing');
    assert.ok(!(await untilSimilar(hub, limited.token, 1)).includes('utc'));
    await assertNotFound(limited.token);
  });

  it('leaves out a hidden entry until it is unhidden', async () => {
    await operate(hub, 'hide', '2', '--reason', 'test');
    await assertNotFound(token);
    assert.ok(!(await untilSimilar(hub, token, 1)).includes('utc'));
    await operate(hub, 'unhide', '2');
    assert.equal((await untilSimilar(hub, token, 2))[0], 'utc');
  });

  it('gives keyword results when the model process is killed, and restarts it without a download', async () => {
    process.kill(findModelProcess(), 'SIGKILL');
    const { stdout, stderr } = await bob.ctx(['search', 'timestamps']);
    assert.match(stdout, new RegExp(UTC));
    assert.match(stderr, /Showing keyword matches only/);
    await untilModelIs(hub, 'ready');
    assert.equal((await untilSimilar(hub, token, 2))[0], 'utc');
    assert.equal(downloads.length, 2);
  });

  it('erases the vector of a retracted entry', async () => {
    assert.deepEqual(filesWith(hub.dataDir, utcVector), ['entries.vectors']);
    succeeded(await ada.ctx(['retract', 'utc']));
    await until('the vector is erased', () => filesWith(hub.dataDir, utcVector).length === 0, 90_000);
    await untilVectors(1);
    await assertNotFound(token);
    for (const query of [OTHER_WORDS, 'timestmaps']) assert.equal(await searchByMeaning(bob, query), '');
  });

  it('ends the model process when the hub is killed', async () => {
    const pid = findModelProcess();
    await hub.kill9();
    await until('the model process has ended', () => !isProcessAlive(pid), 90_000);
  });
});
