/** Version 0.2.0 ignores links and expiry, so no node of that version may serve clients of a hub that uses them. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../core/client/transport/hub-session';
import { formatPublicAddress } from '../../core/model/protocol/public-address';
import { statusOf, whoLeads } from '../support/cluster-clients';
import { freePorts, secretFileIn, startNode } from '../support/cluster-processes';
import { expectHealthy } from '../support/hub-health';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { invited } from '../support/people';
import { isPostgresHere, PostgresServer } from '../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { newProject, succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { Scenario } from '../support/restore-scenario';
import { runCommand } from '../support/run-command';
import { buildEnrollment, personClaims, SSO_FLAGS } from '../support/sign-in/claims';
import { TestIssuer } from '../support/sign-in/issuer';
import { postPerson, toPublicAddress } from '../support/sign-in/real-hub';
import { story } from '../support/story';

const MAX_NEW_PROJECTS = 20;

describe('sign-in and version 0.2.0', () => {
  const started: HubProcess[] = [];
  let issuer: TestIssuer;
  let oldProgram: string;
  let ssoFlags: readonly string[];

  async function keep(starting: Promise<HubProcess>): Promise<HubProcess> {
    const hub = await starting;
    started.push(hub);
    return hub;
  }

  /** Each of the changes that version 0.2.0 would ignore. It returns the error message, or '' if it succeeds. */
  function listChanges(hub: HubProcess): readonly (() => Promise<string>)[] {
    const operate = async (...args: readonly string[]): Promise<string> => {
      const { code, stderr } = await hubCommand(hub.dataDir, ...args);
      return code === 0 ? '' : stderr;
    };
    const signIn = async (): Promise<string> => {
      const address = formatPublicAddress(toPublicAddress(hub));
      const { request } = await buildEnrollment(issuer, address, personClaims('grace'));
      return postPerson(hub, request).then(() => '', String);
    };
    return [
      () => operate('link', 'shop', '--repository-id', '74', '--owner-id', '65', '--issuer', issuer.url),
      () => operate('identity', 'alan', 'id-of-alan'),
      signIn,
    ];
  }

  async function assertRefused(hub: HubProcess, message: string): Promise<void> {
    for (const change of listChanges(hub)) {
      const error = await change();
      assert.ok(error.includes(message), `"${error}" lacks "${message}"`);
    }
    assert.match(succeeded(await hubCommand(hub.dataDir, 'link')).stdout, /No repositories are linked/);
    assert.doesNotMatch(succeeded(await hubCommand(hub.dataDir, 'people')).stdout, /alan|grace/);
  }

  async function waitUntilAccepted(hub: HubProcess): Promise<void> {
    for (const change of listChanges(hub))
      await until('the hub accepts the change', async () => (await change()) === '');
  }

  const stopHubs = (): Promise<unknown> => Promise.all(started.splice(0).map((hub) => hub.kill9()));

  before(async () => {
    issuer = await TestIssuer.start();
    oldProgram = unpackReleasedProgram('160c66d');
    ssoFlags = ['--sso-issuer', issuer.url, ...SSO_FLAGS, '--sso-max-age', '1s'];
  });
  after(() => {
    (issuer as TestIssuer | undefined)?.close();
    removeTempDirs();
  });

  story('in a cluster', () => {
    let folder: string;
    let secretFile: string;
    let first: HubProcess;
    let third: HubProcess;

    function start(port: number, program?: string, peers?: readonly string[]): Promise<HubProcess> {
      const dataDir = path.join(folder, String(port), 'data');
      fs.mkdirSync(path.dirname(dataDir), { recursive: true });
      const args = ['--max-auth-age', '3s', ...(program === undefined ? ssoFlags : [])];
      return keep(
        startNode({
          dataDir,
          port,
          secretFile,
          program,
          args,
          ...(peers && { peers }),
        }),
      );
    }

    const toNode = (hub: HubProcess) => ({ address: hub.address, hub });

    before(async () => {
      folder = tempDir('ctx-mixed');
      secretFile = secretFileIn(folder);
      const [a = 0, b = 0, c = 0] = await freePorts(3);
      const peers = [a, b, c].map((port) => `127.0.0.1:${port}`);
      const hubs = await Promise.all([
        start(a, undefined, peers),
        start(b, undefined, peers),
        start(c, oldProgram, peers),
      ]);
      [first, , third] = hubs;
      await whoLeads(hubs.map(toNode));
      for (const hub of hubs)
        await until('the node has joined', async () => (await statusOf(toNode(hub))).problems.length === 0);
    });
    after(stopHubs);

    it('refuses links, accounts and sign-ins, and names the old node', () =>
      assertRefused(first, `The node at ${third.address} runs an older ctx`));

    it('advises an upgrade when a newer command is sent to the old node', async () => {
      const link = ['link', 'shop', '--repository-id', '74', '--owner-id', '65'];
      for (const args of [['address'], link, ['identity', 'alan', 'id-of-alan']]) {
        for (const remoteFlags of [[], ['--addr', third.address, '--token-file', third.adminTokenFile]]) {
          const { code, stderr } = await hubCommand(third.dataDir, ...args, ...remoteFlags);
          assert.equal(code, 76, stderr);
          assert.match(stderr, /Upgrade the hub/);
        }
      }
    });

    it('names the version of a node that was rolled back before it applied a newer command', async () => {
      await third.stop();
      third = await start(third.port);
      await expectHealthy(first, third);
      await third.stop();
      const scenario = new Scenario(first);
      const operator = await scenario.join(await scenario.invite('olga', 'operator'));
      // Only a command of version 3 lets an operator exceed a user's daily number of new projects.
      for (let index = 0; index <= MAX_NEW_PROJECTS; index++) await scenario.register(`app-${index}`, {}, operator);
      third = await start(third.port, oldProgram);
      await until('the version is named', async () =>
        (await statusOf(toNode(first))).problems
          .join()
          .includes(`(${third.address}) is falling behind: it runs ctx 0.2.0`),
      );
    });

    it('accepts them once the node is upgraded', async () => {
      await third.stop();
      third = await start(third.port);
      await waitUntilAccepted(first);
    });

    it("stops a 0.2.0 client's project token when its machine expires, and keeps what the client wrote", async () => {
      const { dir, env, read } = await newProject('billing');
      const run = (...args: readonly string[]) => runCommand(args, { cwd: dir, env, program: oldProgram });
      succeeded(await run('join', await invited(first, 'ada')));
      succeeded(await run('connection', 'register', first.address));
      succeeded(await run('connection', 'sync'));
      succeeded(await hubCommand(first.dataDir, 'identity', 'ada', 'id-of-ada'));
      const { stderr } = await until('the token has expired', async () => {
        const result = await run('connection', 'sync');
        return result.code === 0 ? undefined : result;
      });
      assert.match(stderr, /expired|rejected|not accept/);
      await run('add', 'convention', 'Written after the expiry', '--share');
      assert.match(read('CONVENTIONS.md'), /Written after the expiry/);
      assert.doesNotMatch(fs.readFileSync(path.join(first.dataDir, 'entries.jsonl'), 'utf8'), /after the expiry/);
    });

    it("doesn't let a node that is rolled back serve clients", async () => {
      const { token } = await registerClient(first, 'news');
      const isAccepted = (): Promise<boolean> =>
        openSession({ address: third.address, token, timeoutMs: 2_000 }).then(
          (session) => session.close().then(() => true),
          () => false,
        );
      await until('the upgraded node accepts the client', isAccepted);
      await third.stop();
      third = await start(third.port, oldProgram);
      await until('the old node is told to upgrade', async () =>
        (await statusOf(toNode(third))).problems.join().includes('must be upgraded'),
      );
      await until('the old node rejects all clients', async () => !(await isAccepted()));
      assert.match((await statusOf(toNode(first))).problems.join(), /too old for the cluster's linked repositories/);
    });
  });

  describe('on PostgreSQL (not run where there is none: install the package postgresql)', () => {
    let server: PostgresServer | undefined;

    before(async function () {
      if (!isPostgresHere) this.skip();
      server = await PostgresServer.start();
    });
    after(async () => {
      await stopHubs();
      await server?.stop();
    });

    it('refuses links, accounts and sign-ins while an old hub runs, and then locks old hubs out', async () => {
      const urlFile = path.join(tempDir('ctx-url'), 'database.url');
      fs.writeFileSync(urlFile, server?.url('sign_in') ?? '', { mode: 0o600 });
      const args = ['--engine', 'postgres', '--engine-url-file', urlFile, '--secrets', path.dirname(urlFile)];
      const startOld = (): Promise<HubProcess> => keep(startHub({ args, program: oldProgram }));
      const old = await startOld();
      const hub = await keep(startHub({ args: [...args, ...ssoFlags] }));
      await assertRefused(hub, 'runs an older ctx');
      await old.stop();
      await waitUntilAccepted(hub);
      await assert.rejects(startOld(), /written by a newer hub/);
    });
  });
});
