/** Semantic search without a working model: fallbacks, consent and start options. See also integration/semantic. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { EntryList } from '../../../core/model/protocol/web-api';
import { connectAgent, startAgent } from '../../support/agent-client';
import { makeAuthority, makePair } from '../../support/certificates';
import { statusOf } from '../../support/cluster-clients';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { serveModel, untilModelIs } from '../../support/model';
import { ctx, preloading, removeTempDirs, tempDir, userEnv } from '../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../support/projects';
import { story } from '../../support/story';
import { hasTerminal, startOnTerminal } from '../../support/terminal';
import { visitPage } from '../../support/web-ui-client';

/** Only a hub that has received the query, or that the client tried to send it to, causes this notice. */
const KEYWORDS_ONLY = /Showing keyword matches only/;

const readProblems = async (hub: HubProcess): Promise<string> =>
  (await statusOf({ address: hub.address, hub })).problems.join('\n');

async function search(project: CliProject, ...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = succeeded(await project.ctx(['search', ...args]));
  assert.match(stdout, /Store timestamps in UTC/);
  return stderr;
}

describe('semantic search without a model', () => {
  after(removeTempDirs);

  story('on a hub on another machine', () => {
    let hub: HubProcess;
    let ada: CliProject;
    let bob: CliProject;
    before(async () => {
      const args = ['--semantic-search', '--semantic-model', tempDir('ctx-no-model')];
      hub = await startHub({ args, env: preloading('other-host.cjs') });
      ada = await newProject('web');
      bob = await newProject('billing');
      for (const project of [ada, bob]) await connect(project, hub);
      succeeded(await ada.ctx(['add', 'decision', 'Store timestamps in UTC', '-m', 'Clocks differ.', '--share']));
      await untilModelIs(hub, 'failed');
    });
    after(() => hub.kill9());

    it('names the missing file to the operator', async () => {
      assert.match(await readProblems(hub), /tokenizer\.json is missing/);
    });

    it('sends no query without consent, and says how to give it if nothing is found', async () => {
      assert.doesNotMatch(await search(bob, 'timestamps'), KEYWORDS_ONLY);
      assert.match((await bob.ctx(['search', 'zeppelin'])).stderr, /ctx connection semantic-search on/);
    });

    it("falls back to keywords after one user's consent, which doesn't count for another", async () => {
      succeeded(await bob.ctx(['connection', 'semantic-search', 'on']));
      assert.match(await search(bob, 'timestamps'), KEYWORDS_ONLY);
      assert.doesNotMatch(await search(ada, 'timestamps'), KEYWORDS_ONLY);
    });

    it('never sends the query of --local, --all-words, a phrase or ctx mcp', async () => {
      assert.doesNotMatch((await bob.ctx(['search', 'timestamps', '--local'])).stderr, KEYWORDS_ONLY);
      assert.doesNotMatch(await search(bob, 'timestamps', '--all-words'), KEYWORDS_ONLY);
      assert.doesNotMatch(await search(bob, '"in UTC"'), KEYWORDS_ONLY);
      const agent = await startAgent(bob);
      const text = await agent.call('search_team_knowledge', { query: 'timestamps' }).finally(agent.close);
      assert.match(text, /Store timestamps in UTC/);
      assert.doesNotMatch(text, KEYWORDS_ONLY);
    });

    it('asks once on a terminal, and takes Enter for no (not run without script)', async function () {
      if (!hasTerminal) this.skip();
      const options = { cwd: ada.dir, env: ada.env };
      const first = startOnTerminal(['search', 'timestamps'], options);
      await first.says(/Send your search queries to this hub\?/);
      first.type('\r');
      assert.doesNotMatch(succeeded(await first.finished).stdout, KEYWORDS_ONLY);
      const second = succeeded(await startOnTerminal(['search', 'timestamps'], options).finished);
      assert.doesNotMatch(second.stdout, /Send your search queries/);
      assert.match((await ada.ctx(['connection', 'semantic-search', '--json'])).stdout, /"state":"off"/);
    });

    it('gives keyword results and the reason in the web UI and on /mcp', async () => {
      const { token } = await registerClient(hub, 'reader');
      const list = (await (await visitPage(hub.address, token)).get('/v1/entries?q=timestamps')).body as EntryList;
      assert.equal(list.rows.length, 1);
      assert.match(list.notice ?? '', KEYWORDS_ONLY);
      const agent = await connectAgent(hub.address, token);
      const text = await agent.call('search_team_knowledge', { query: 'timestamps' }).finally(agent.close);
      assert.match(text, /Store timestamps in UTC[^]*Showing keyword matches only/);
    });

    it('gives keyword results and the reason while the hub is frozen or offline', async () => {
      delete bob.env['CTX_WAIT_SECONDS'];
      if (process.platform !== 'win32') {
        hub.process.process.kill('SIGSTOP');
        assert.match(await search(bob, 'timestamps'), /didn't answer the semantic search in time/);
      }
      await hub.kill9();
      assert.match(await search(bob, 'timestamps'), KEYWORDS_ONLY);
    });

    it('stops sending queries when the user turns it off', async () => {
      succeeded(await bob.ctx(['connection', 'semantic-search', 'off']));
      assert.doesNotMatch(await search(bob, 'timestamps'), KEYWORDS_ONLY);
    });
  });

  it("rejects a download with the wrong checksum, keeps nothing of it, and never shows the mirror's login", async () => {
    const folder = tempDir('ctx-wrong-model');
    fs.writeFileSync(path.join(folder, 'tokenizer.json'), '{}');
    const { endpoint, requests, logins } = await serveModel(folder, 'main');
    const hub = await startHub({
      args: ['--semantic-search'],
      env: { HF_ENDPOINT: `${endpoint.replace('//', '//ada:hunter2/%#@')}/hunter3/` },
    });
    try {
      await untilModelIs(hub, 'failed');
      assert.match(await readProblems(hub), /tokenizer\.json from .*: the file has the wrong SHA-256 checksum/);
      assert.match(requests.join(' '), /^\/hunter3\/Xenova\S*\/[0-9a-f]{40}\/tokenizer\.json \S*\/main\/tokenizer/);
      assert.deepEqual([...logins], ['ada:hunter2/%#']);
      assert.doesNotMatch((await readProblems(hub)) + (await hub.stop()).stderr, /hunter/);
      assert.ok(!fs.existsSync(path.join(hub.dataDir, 'model/tokenizer.json')));
    } finally {
      await hub.kill9();
    }
  });

  it('rejects a mirror whose login and path run together, without quoting it', async () => {
    const hub = await startHub({ args: ['--semantic-search'], env: { HF_ENDPOINT: 'https://hunter2/x@127.0.0.1:1' } });
    try {
      await untilModelIs(hub, 'failed');
      assert.match(await readProblems(hub), /HF_ENDPOINT is not a valid URL.*%2F.*%40/);
      assert.doesNotMatch((await readProblems(hub)) + (await hub.stop()).stderr, /hunter/);
    } finally {
      await hub.kill9();
    }
  });

  it("trusts the system's certificate authorities for the download (needs Linux)", async function () {
    if (process.platform !== 'linux') this.skip();
    const folder = tempDir();
    const authority = await makeAuthority(folder, 'acme');
    const { certFile, keyFile } = await makePair(folder, 'mirror', { authority });
    const { endpoint } = await serveModel(folder, 'main', {
      cert: fs.readFileSync(certFile),
      key: fs.readFileSync(keyFile),
    });
    const env = { HF_ENDPOINT: endpoint, SSL_CERT_FILE: authority.file };
    const hub = await startHub({ args: ['--semantic-search'], env });
    try {
      await untilModelIs(hub, 'failed');
      assert.match(await readProblems(hub), /HTTP 404/);
    } finally {
      await hub.kill9();
    }
  });

  it("saves the options of a background hub, keeps its other ones, and deletes the vectors when it's turned off", async () => {
    const home = tempDir('ctx-home');
    const dataDir = path.join(home, '.ctx/hub-data');
    const model = tempDir('ctx-corrupt-model');
    fs.writeFileSync(path.join(model, 'tokenizer.json'), '{}');
    const run = (...args: readonly string[]) => ctx(['hub', ...args], { cwd: home, env: userEnv(home) });
    const startAndStop = async (...args: readonly string[]) => {
      const { stderr } = succeeded(await run('start', '--daemon', ...args));
      const { stdout: status } = await run('status');
      succeeded(await run('stop'));
      const flags = ['hub.start.json', 'protections.json'].flatMap((name) => {
        const { options } = JSON.parse(fs.readFileSync(path.join(dataDir, name), 'utf8')) as { options: object };
        return Object.keys(options);
      });
      return { stderr, status, flags: flags.sort() };
    };
    const allFlags = ['--approve-registrations', '--port', '--semantic-model', '--semantic-search'];
    await startAndStop('--port', '0', '--approve-registrations');
    const turnedOn = await startAndStop('--semantic-search', '--semantic-model', model);
    assert.deepEqual(turnedOn.flags, allFlags);
    assert.match(turnedOn.stderr, /warning: Search matches keywords only.*wrong SHA-256 checksum/);
    assert.doesNotMatch(turnedOn.stderr, /download/);
    const moved = await startAndStop('--semantic-model', path.join(model, 'mistyped'));
    assert.match(moved.stderr, /warning: Search matches keywords only.*mistyped.*is missing/);
    const restarted = await startAndStop();
    assert.deepEqual(restarted.flags, allFlags);
    assert.match(restarted.status, /^Search: +semantic/m);
    fs.writeFileSync(path.join(dataDir, 'entries.vectors'), '', { mode: 0o600 });
    const turnedOff = await startAndStop('--no-semantic-search');
    assert.deepEqual(turnedOff.flags, ['--approve-registrations', '--port']);
    assert.doesNotMatch(turnedOff.status, /^Search:/m);
    assert.ok(!fs.existsSync(path.join(dataDir, 'entries.vectors')));
  });
});
