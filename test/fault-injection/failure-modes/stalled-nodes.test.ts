/**
 * FM-69: each way in which a node can stall, crossed with each way to use it. The node's clock is moved forward to get
 * past `--max-auth-age`. `.ci/run --all` tries one way for each engine, and the campaign tries all.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { MINUTE_MS } from '../../../core/base/units';
import { type HubSession, openSession, withSession } from '../../../core/client/transport/hub-session';
import { sendHttpRequest } from '../../../core/machine/local-hub/control-client';
import { splitTrust } from '../../../core/model/protocol/token';
import { createLinkSecret } from '../../../hub/sign-in/browser-link';
import { connectAgent } from '../../support/agent-client';
import { publishAnywhere, statusOf } from '../../support/cluster-clients';
import { diskFaultsImpossible } from '../../support/faults/disk-faults';
import { hubCommand, logFile, published } from '../../support/hub-log';
import { type HubProcess, type RegisteredClient, registerClient } from '../../support/hub-process';
import { isPostgresHere } from '../../support/postgres-server';
import { type Finished, removeTempDirs, type Running, until } from '../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../support/projects';
import { runCommand } from '../../support/run-command';
import { fullScale } from '../../support/scale';
import {
  type Deployment,
  type PostgresNode,
  type RaftDeployment,
  type RaftNode,
  type StallingNode,
  startStallingCluster,
  startStallingDatabaseHubs,
} from '../../support/stalling-nodes';
import { type PageVisitor, requestPage, signOut, visitPage } from '../../support/web-ui-client';

const PAST_MAX_AUTH_AGE_MS = 11 * MINUTE_MS;
const DEADLINE_MS = 60_000;

interface Way<Node, Nodes> {
  readonly title: string;
  readonly isInCi?: true;
  readonly choose?: (deployment: Nodes) => Promise<Node>;
  /** @param publish stores entries of that size through a healthy node, one at a time */
  readonly stall: (node: Node, deployment: Nodes, publish: (count: number, bytes: number) => Promise<void>) => unknown;
  /** Whether the node's process ends, so that it answers nothing. */
  readonly exits?: true;
  /** The node may apply the revocation, although it stays behind. */
  readonly mayReadRevocation?: true;
}

const RAFT_WAYS: readonly Way<RaftNode, RaftDeployment>[] = [
  { title: 'a full disk', isInCi: true, stall: ({ disk }) => disk.command('full /data/') },
  {
    title: "the leader's full disk",
    choose: (cluster) => cluster.findLeader(),
    stall: ({ disk }) => disk.command('full entries.jsonl'),
  },
  { title: 'a failed write', exits: true, stall: ({ disk }) => disk.command('write-eio raft/log') },
  { title: 'a hanging write', stall: ({ disk }) => disk.command('hang-sync raft/log') },
  {
    title: "the leader's hanging write",
    choose: (cluster) => cluster.findLeader(),
    stall: ({ disk }) => disk.command('hang-sync raft/log'),
  },
  {
    title: 'a long catch-up',
    stall: ({ disk }, _cluster, publish) => {
      // The hub writes a small entry on its main thread, which would freeze the whole node.
      disk.command('slow-write entries.jsonl');
      return publish(50, 70_000);
    },
  },
  { title: 'a partition', stall: (node, cluster) => cluster.cut(node) },
];

const POSTGRES_WAYS: readonly Way<PostgresNode, Deployment<PostgresNode>>[] = [
  {
    title: 'a long catch-up',
    mayReadRevocation: true,
    stall: async ({ proxy }, _hubs, publish) => {
      // Each round of a catch-up starts with the changes to access, so the revocation must come during a round.
      const { faults } = proxy;
      proxy.trickles = true;
      await publish(1, 1_000_000);
      await until('the hub reads the entry', () => proxy.faults > faults, DEADLINE_MS);
    },
  },
  {
    title: 'a hanging database',
    stall: ({ proxy }) => {
      proxy.mute = true;
      proxy.stall();
    },
  },
  {
    title: 'a partition',
    isInCi: true,
    stall: ({ proxy }) => {
      proxy.refuses = true;
      proxy.reset();
    },
  },
];

const ask = <T>({ address }: HubProcess, token: string, use: (session: HubSession) => Promise<T>): Promise<T> =>
  withSession(openSession({ address, token }), use);

/** @returns how the node greets the token: `current`, `behind`, or an error code */
const greet = (hub: HubProcess, token: string): Promise<string> =>
  ask(hub, token, ({ isLeaderless }) => Promise.resolve(isLeaderless ? 'behind' : 'current')).catch(
    (error: unknown) => (error as { code: string }).code,
  );

const untilGreets = (hub: HubProcess, token: string, greeting: string): Promise<unknown> =>
  until(`the node's greeting is "${greeting}"`, async () => (await greet(hub, token)) === greeting, DEADLINE_MS);

/** A write fails if it meets a change of leader, which an overloaded machine causes at any time. */
async function untilAccepted<T>(write: () => Promise<T>): Promise<T> {
  let lastError: unknown;
  const attempt = (): Promise<T | undefined> =>
    write().catch((error: unknown) => {
      lastError = error;
      return undefined;
    });
  return until('the hub accepts the write', attempt, DEADLINE_MS).catch(() => assert.fail(String(lastError)));
}

const register = (hub: HubProcess, project: string): Promise<RegisteredClient> =>
  untilAccepted(() => registerClient(hub, project));

async function untilHealthy({ nodes }: Deployment<StallingNode>): Promise<void> {
  for (const { hub } of nodes) {
    const isHealthy = (): Promise<boolean> =>
      ask(hub, hub.adminToken, async (session) => {
        const { troubles = [] } = await session.status();
        const hasProblem = troubles.some(({ name }) => name !== 'disk_low');
        return !hasProblem && !session.isLeaderless && session.hello.cluster.length === nodes.length;
      }).catch(() => false);
    await until('the node is healthy', isHealthy, DEADLINE_MS);
  }
}

async function searchAsAgent({ address }: HubProcess, token: string, query: string): Promise<string> {
  const agent = await connectAgent(address, token);
  return agent.call('search_team_knowledge', { query }).finally(agent.close);
}

const requestData = ({ address }: HubProcess, { headers }: PageVisitor, route: string): Promise<Response> =>
  fetch(`http://${address}${route}`, {
    headers: { ...headers, origin: `http://${address}` },
    signal: AbortSignal.timeout(DEADLINE_MS),
  });

async function requestStatusCode({ address }: HubProcess, route: string, fullToken: string): Promise<number> {
  return (await sendHttpRequest(address, route, { ...splitTrust(fullToken), timeoutMs: DEADLINE_MS })).status;
}

/** On a busy machine, a client may find no other node in time. It then warns, and doesn't claim to be up to date. */
async function syncUntilCurrent(project: CliProject): Promise<void> {
  const isCurrent = async (): Promise<boolean> => {
    const { code, stdout } = await project.ctx(['sync']);
    return code === 0 && stdout.startsWith('Up to date at');
  };
  await until('the project is up to date', isCurrent, DEADLINE_MS);
}

let lastRound = 0;

/** Stalls a node that has users, and then changes entries and access through another node. */
function describeWay<Node extends StallingNode, Nodes extends Deployment<Node>>(
  way: Way<Node, Nodes>,
  getDeployment: () => Nodes,
  chooseByDefault: (deployment: Nodes) => Promise<Node>,
  hasOwnLog: boolean,
): void {
  const round = ++lastRound;
  const retractedWord = `walrus${round}x`;
  const newWord = `wombat${round}x`;
  /** A node that has exited answers nothing, so only the clients have something to do. */
  const itIfRunning = (title: string, test: () => Promise<void>): unknown => way.exits ?? it(title, test);

  describe(way.title, function () {
    this.timeout(10 * DEADLINE_MS);
    let node: Node;
    let healthy: HubProcess;
    let author: RegisteredClient;
    let revoked: RegisteredClient;
    let revocation: Finished;
    let browser: PageVisitor;
    let revokedBrowser: PageVisitor;
    let agentToken: string;
    let projects: Readonly<Record<'reader' | 'retracting' | 'writer', CliProject>>;
    let listener: Running;

    async function connectProject(name: string): Promise<CliProject> {
      const project = await newProject(`${name}-${round}`);
      await untilAccepted(() => connect(project, { ...node.hub, address: node.name }).then(() => true));
      await syncUntilCurrent(project);
      return project;
    }

    async function connectUsers(): Promise<void> {
      author = await register(healthy, `author-${round}`);
      await publishAnywhere([healthy], author.token, published(`old-${round}`, `The ${retractedWord} is secret`));
      revoked = await register(healthy, `revoked-${round}`);
      await untilGreets(node.hub, revoked.token, 'current');
      browser = await untilAccepted(() => visitPage(node.hub.address, author.token));
      revokedBrowser = await untilAccepted(() => visitPage(node.hub.address, revoked.token));
      agentToken = splitTrust(revoked.token).token;
      // A full disk has no room for a new search index.
      const isIndexed = async (): Promise<boolean> =>
        (await searchAsAgent(node.hub, agentToken, retractedWord)).includes('is secret');
      await until('the entry is indexed', isIndexed, DEADLINE_MS);

      projects = {
        reader: await connectProject('reader'),
        retracting: await connectProject('retracting'),
        writer: await connectProject('writer'),
      };
      assert.match(succeeded(await projects.retracting.ctx(['list', '--all'])).stdout, new RegExp(retractedWord));
      listener = (await connectProject('listening')).start(['connection', 'listen']);
      await listener.says(/up to date at/, DEADLINE_MS);
    }

    async function publishBacklog(count: number, bytes: number): Promise<void> {
      const content = `Backlog\n\n${'la '.repeat(bytes / 3)}la`;
      for (let index = 0; index < count; index++)
        await publishAnywhere([healthy], author.token, published(`backlog-${round}-${index}`, content));
    }

    before(async () => {
      const deployment = getDeployment();
      await untilHealthy(deployment);
      node = await (way.choose ?? chooseByDefault)(deployment);
      healthy = deployment.nodes.find((other) => other !== node)?.hub ?? assert.fail('there is no other node');
      await connectUsers();

      await way.stall(node, deployment, publishBacklog);
      await publishAnywhere([healthy], author.token, published(`new-${round}`, `The ${newWord} is news`));
      const of = { origin: `author-${round}`, id: `old-${round}` };
      const retraction = { mark: 'redacted', reason: 'leaked', of } as const;
      await untilAccepted(() => ask(healthy, author.token, (session) => session.mark(retraction)));
      revocation = await untilAccepted(() =>
        hubCommand(healthy.dataDir, 'client', 'revoke', revoked.clientId).then(succeeded),
      );
      assert.equal(await greet(healthy, revoked.token), 'unauthenticated');
      assert.notEqual(await greet(node.hub, revoked.token), 'unauthenticated', 'the node is stalled');
    });
    after(async () => {
      (listener as Running | undefined)?.process.kill('SIGKILL');
      await getDeployment().heal();
    });

    describe('before --max-auth-age', () => {
      const untilLeft = (): Promise<unknown> =>
        untilGreets(node.hub, author.token, way.exits === true ? 'unreachable' : 'behind');

      it('revocation: names the node', () => {
        assert.ok(/not confirmed this change yet: (.*)\. A node/.exec(revocation.stderr)?.[1]?.includes(node.name));
      });

      it('sync: gets the new entry from another node', async () => {
        await untilLeft();
        await syncUntilCurrent(projects.reader);
        assert.match(succeeded(await projects.reader.ctx(['search', newWord])).stdout, /is news/);
      });

      it('listen: moves to another node', async () => {
        await listener.says(new RegExp(newWord), DEADLINE_MS);
      });

      it('share: stores the entry', async () => {
        await untilLeft();
        const title = `Name releases after rivers ${round}`;
        await projects.writer.ctx(['add', 'convention', title, '--share']);
        await syncUntilCurrent(projects.writer);
        await syncUntilCurrent(projects.reader);
        assert.ok(succeeded(await projects.reader.ctx(['list', '--all'])).stdout.includes(title));
      });

      it("retraction: removes the text from the node's clients", async () => {
        await untilLeft();
        await syncUntilCurrent(projects.retracting);
        const { stdout } = succeeded(await projects.retracting.ctx(['list', '--all']));
        assert.match(stdout, new RegExp(newWord));
        assert.doesNotMatch(stdout, new RegExp(retractedWord));
      });

      itIfRunning('web UI: is told that the node is behind', async () => {
        await untilLeft();
        const response = await requestData(node.hub, browser, hasOwnLog ? '/v1/entries' : '/v1/page/sign-in');
        assert.deepEqual([response.status, response.headers.get('ctx-hub-behind')], [200, 'true']);
      });

      // Without its database, a hub has no entries to answer with.
      if (hasOwnLog)
        itIfRunning('/mcp: answers with a warning', async () => {
          await untilLeft();
          assert.match(await searchAsAgent(node.hub, agentToken, 'secret'), /^Warning: .*newer entries may be missing/);
        });

      // A client that is told that its credential is invalid gives up, although another node would accept it.
      itIfRunning('a token or browser session that it lacks: gets a 503', async () => {
        await untilLeft();
        const { token } = await register(healthy, `newcomer-${round}`);
        const newBrowser = await untilAccepted(() => visitPage(healthy.address, token));
        const [statusCode, page] = await Promise.all([
          requestStatusCode(node.hub, '/v1/hello', token),
          requestData(node.hub, newBrowser, '/v1/entries'),
          assert.rejects(searchAsAgent(node.hub, splitTrust(token).token, newWord), /503/),
        ]);
        assert.deepEqual([statusCode, page.status], [503, 503]);
        assert.equal((await requestPage(node.hub.address, '/v1/page/sign-in')).status, 401, 'a visitor may sign in');
      });

      // These wait as long as a database may take to fail over.
      if (fullScale)
        itIfRunning('sign-in and sign-out: fail, and say so', async () => {
          await untilLeft();
          const { address } = node.hub;
          const { headers } = await untilAccepted(() => visitPage(healthy.address, author.token));
          const code = await ask(healthy, author.token, (session) => session.requestSignInCode());
          const [withCode, withLink, { ended }] = await Promise.all([
            requestPage(address, '/v1/page/sign-in', { body: { code } }),
            requestPage(address, '/v1/page/sign-in', { body: { link: createLinkSecret() } }),
            signOut(node.hub, headers['cookie'] ?? ''),
          ]);
          assert.deepEqual([withCode.status, withLink.status, ended], [503, 503, false]);
        });

      itIfRunning('status: is degraded, and not ready', async () => {
        const isUnready = async (): Promise<boolean> =>
          (await requestStatusCode(node.hub, '/readyz', node.hub.adminToken)) === 503;
        await until('the node is not ready', isUnready, DEADLINE_MS);
        assert.equal((await hubCommand(node.hub.dataDir, 'status', '--exit-code')).code, 1);
      });
    });

    describe('after --max-auth-age', () => {
      before(async () => {
        if (way.exits !== true) await node.clock.jump(PAST_MAX_AUTH_AGE_MS);
      });

      itIfRunning('revocation: rejects the token', async () => {
        // A hub that has read the revocation lacks the token, so it refuses the connection with a 503.
        const refusals = way.mayReadRevocation === true ? ['no_leader', 'unreachable'] : ['no_leader'];
        const answer = await greet(node.hub, revoked.token);
        assert.ok(refusals.includes(answer), answer);
        for (const route of ['/v1/hello', '/v1/status'])
          assert.equal(await requestStatusCode(node.hub, route, revoked.token), 503, route);
      });

      itIfRunning('status: says why it rejects a client token', async () => {
        const { dir: cwd, env } = await newProject(`status-${round}`);
        const tokenFile = path.join(cwd, 'client.token');
        fs.writeFileSync(tokenFile, author.token, { mode: 0o600 });
        const args = ['hub', 'status', '--addr', node.hub.address, '--token-file', tokenFile];
        assert.match(succeeded(await runCommand(args, { cwd, env })).stdout, /degraded\. .*--max-auth-age/);
      });

      itIfRunning('retraction: lets no client read the text', async () => {
        await assert.rejects(
          ask(node.hub, author.token, (session) => session.syncPage({})),
          { code: 'no_leader' },
        );
      });

      itIfRunning('web UI: rejects the browser session', async () => {
        const response = await requestData(node.hub, browser, '/v1/entries');
        assert.equal(response.status, 503);
        assert.match(await response.text(), /--max-auth-age/);
        assert.equal((await requestData(node.hub, revokedBrowser, '/v1/entries')).status, 503);
      });

      itIfRunning('/mcp: rejects the token', async () => {
        await assert.rejects(searchAsAgent(node.hub, agentToken, retractedWord), /503|--max-auth-age/);
      });

      itIfRunning('the admin token still works', async () => {
        assert.equal(await greet(node.hub, node.hub.adminToken), 'behind');
        assert.equal(await requestStatusCode(node.hub, '/v1/hello', node.hub.adminToken), 200);
      });

      it('sync and share: use another node', async () => {
        await projects.writer.ctx(['add', 'convention', `Review in pairs ${round}`, '--share']);
        await syncUntilCurrent(projects.writer);
        await listener.says(/Review in pairs/, DEADLINE_MS);
      });
    });

    describe('once the fault has ended', () => {
      it('serves clients again, without the revoked token or the retracted text', async () => {
        await getDeployment().heal();
        await untilGreets(node.hub, author.token, 'current');
        await untilGreets(node.hub, revoked.token, 'unauthenticated');
        const search = (): Promise<string> =>
          searchAsAgent(node.hub, splitTrust(author.token).token, `${newWord} ${retractedWord}`);
        const findsEntry = (): Promise<boolean> =>
          search().then(
            (text) => text.includes('is news'),
            (error: unknown) => {
              assert.match(String(error), /still indexing/);
              return false;
            },
          );
        await until('it finds the entry', findsEntry, DEADLINE_MS);
        assert.doesNotMatch(await search(), /is secret|^Warning/);
      });
    });
  });
}

const isTried = ({ isInCi }: { readonly isInCi?: true }): boolean => fullScale || isInCi === true;

const readStatus = ({ hub }: StallingNode): Promise<Finished> => hubCommand(hub.dataDir, 'status', '--exit-code');

async function untilStatusSays(node: StallingNode, pattern: RegExp): Promise<Finished> {
  const read = (): Promise<Finished | false> =>
    readStatus(node).then((status) => pattern.test(status.stdout) && status);
  return until(`the status matches ${pattern}`, read, DEADLINE_MS);
}

describe('FM-69: a stalled Raft node (needs Linux and a C compiler)', function () {
  this.timeout(10 * DEADLINE_MS);
  let cluster: RaftDeployment;
  before(async function () {
    if (diskFaultsImpossible() !== undefined) this.skip();
    cluster = await startStallingCluster();
  });
  after(async () => {
    await (cluster as RaftDeployment | undefined)?.close();
    removeTempDirs();
  });

  for (const way of RAFT_WAYS.filter(isTried))
    describeWay(
      way,
      () => cluster,
      () => cluster.findFollower(),
      true,
    );

  describe('with the other nodes', () => {
    let leader: RaftNode;
    let follower: RaftNode;
    let client: RegisteredClient;
    beforeEach(async () => {
      await untilHealthy(cluster);
      leader = await cluster.findLeader();
      follower = await cluster.findFollower();
      client = await register(leader.hub, `client-${++lastRound}`);
      for (const { hub } of cluster.nodes) await untilGreets(hub, client.token, 'current');
      // A client's first visit changes the client table, unless that write meets a change of leader.
      const isSeen = async (): Promise<boolean> => {
        await greet(leader.hub, client.token);
        const clients = await ask(leader.hub, leader.hub.adminToken, (session) => session.listClients()).catch(
          () => [],
        );
        return clients.some(({ client_id, last_seen }) => client_id === client.clientId && last_seen !== undefined);
      };
      await until('the client is recorded as seen', isSeen, DEADLINE_MS);
    });
    afterEach(() => cluster.heal());

    async function expectAfterMaxAuthAge(greeting: string): Promise<void> {
      for (const { hub } of cluster.nodes) await untilGreets(hub, client.token, 'behind');
      await Promise.all(cluster.nodes.map(({ clock }) => clock.jump(PAST_MAX_AUTH_AGE_MS)));
      for (const { hub } of cluster.nodes) await untilGreets(hub, client.token, greeting);
    }

    it('equal disks: every node serves reads with a warning, and the leader stays', async () => {
      const project = await newProject('equal');
      await untilAccepted(() => connect(project, follower.hub).then(() => true));
      for (const { disk } of cluster.nodes) disk.command('full entries.jsonl');
      const fallsBehind = async (): Promise<boolean> => {
        const publishing = ask(leader.hub, client.token, (session) => session.publish([published('no-room')]));
        await assert.rejects(publishing, { code: /no_leader|timeout/ });
        return /^Problem:.* space/m.test((await readStatus(leader)).stdout);
      };
      await until('an entry is committed, but not applied', fallsBehind, DEADLINE_MS);
      await expectAfterMaxAuthAge('behind');
      assert.match(succeeded(await project.ctx(['sync'])).stderr, /newer entries may be missing/);
      const hasLeader = async (): Promise<boolean> =>
        (await Promise.all(cluster.nodes.map(({ hub }) => statusOf({ hub, address: hub.address }, DEADLINE_MS)))).some(
          ({ role }) => role === 'leader',
        );
      if (fullScale) await until('there is a leader', hasLeader);
    });

    it('FM-20: a node with a full disk stops cleanly', async () => {
      follower.disk.command('full /data/');
      assert.equal((await follower.hub.stop()).code, 0);
      assert.ok(!fs.existsSync(path.join(follower.hub.dataDir, 'hub.lock')), '"ctx hub stop" waits for the lock');
    });

    if (fullScale) {
      it('a restart gives a node whose disk is still full no new --max-auth-age', async () => {
        await follower.hub.kill9();
        follower.disk.command('full entries.jsonl');
        await publishAnywhere([leader.hub], client.token, published('while-down'));
        await untilAccepted(() => hubCommand(leader.hub.dataDir, 'client', 'revoke', client.clientId).then(succeeded));
        await follower.restart();
        await untilGreets(follower.hub, client.token, 'no_leader');
        await untilStatusSays(follower, /^Problem: +This node's disk is full\. .*behind since it started/m);
        await untilStatusSays(leader, /is falling behind: its disk is full\. Run/);
        await cluster.heal();
        await untilGreets(follower.hub, client.token, 'unauthenticated');
      });

      it('equal disks: a node serves reads after a restart', async () => {
        await follower.hub.kill9();
        for (const { disk } of cluster.nodes) disk.command('full entries.jsonl');
        await assert.rejects(ask(leader.hub, client.token, (session) => session.publish([published('no-room-2')])));
        await follower.restart();
        await untilStatusSays(follower, /This node's disk is full/);
        await expectAfterMaxAuthAge('behind');
      });

      it('a node with a slow disk that keeps up stays in service', async () => {
        follower.disk.command('slow-sync raft/log');
        for (let count = 0; count < 10; count++) {
          const sequence = await publishAnywhere([leader.hub], client.token, published(`busy-${count}`));
          const hasEntry = (): Promise<boolean> =>
            ask(follower.hub, client.token, ({ isLeaderless, hello }) => {
              assert.equal(isLeaderless, false);
              return Promise.resolve(hello.head.sequence >= sequence);
            });
          await until('the node has the entry', hasEntry);
        }
      });

      it('equal disks: every node rejects tokens if a revocation is not applied', async () => {
        const other = await register(leader.hub, 'other');
        for (const { hub } of cluster.nodes) await untilGreets(hub, other.token, 'current');
        for (const { disk } of cluster.nodes) disk.command('full clients.json');
        await hubCommand(leader.hub.dataDir, 'client', 'revoke', other.clientId);
        await expectAfterMaxAuthAge('no_leader');
      });

      it('equal disks: every node serves reads although none can store a vote', async () => {
        for (const { disk } of cluster.nodes) disk.command('full raft/log');
        await hubCommand(leader.hub.dataDir, 'stepdown');
        await expectAfterMaxAuthAge('behind');
        assert.doesNotMatch((await readStatus(leader)).stdout, /hub recover/);
      });
    }

    it('FM-61: a follower names its broken link to the leader, and suggests no recovery', async () => {
      // The third node may take over on an overloaded machine, so cut the link to whichever node leads.
      const cutLink = async (): Promise<string | false> => {
        const { stdout: status } = await readStatus(follower);
        if (/its link to node \d+ \(.*\) is broken/.test(status)) return status;
        const currentLeader = await cluster.findLeader();
        if (currentLeader !== leader) {
          await cluster.heal();
          follower = leader;
          leader = currentLeader;
        }
        await cluster.cut(follower, [leader]);
        return false;
      };
      const stdout = await until('the status names the link', cutLink, DEADLINE_MS);
      assert.ok(stdout.includes(`Check the network between ${follower.name} and ${leader.name}`), stdout);
      assert.doesNotMatch(stdout, /hub recover/);
      if (!fullScale) return;
      const { code, stderr } = await hubCommand(follower.hub.dataDir, 'stepdown');
      assert.equal(code, 69);
      assert.doesNotMatch(stderr, /hub recover/);
    });

    it('FM-52: the status mentions a wrong clock, and stays healthy', async () => {
      follower.setWallClock(-300);
      const pattern = new RegExp(`^Note: +The clock of node \\d \\(${follower.name}\\) is 5 minutes behind`, 'm');
      for (const node of [leader, follower]) {
        const { stdout } = await untilStatusSays(node, pattern);
        assert.equal(stdout.match(/^Note:/gm)?.length, 1);
      }
      await until('the exit code is 0', async () => (await readStatus(leader)).code === 0);
    });

    it('FM-33: the status mentions rejected entries until they are replayed, and stays healthy', async () => {
      const entry = { ...published('in-vain'), origin: 'shop', client: 'ada@laptop' };
      const line = JSON.stringify({ ...entry, rejected_at: entry.timestamp, reason: 'overwritten' });
      fs.writeFileSync(`${logFile(follower.hub.dataDir)}.rejected`, `${line}\n`, { mode: 0o600 });
      const { stdout } = await untilStatusSays(leader, /^Note: +1 entry was never committed.*ctx hub rejected$/m);
      assert.ok(stdout.includes(`(${follower.name}) has a copy`));
      await until('the exit code is 0', async () => (await readStatus(leader)).code === 0);
      await untilAccepted(() => hubCommand(follower.hub.dataDir, 'rejected', '--replay').then(succeeded));
      await until('the note is gone', async () => !(await readStatus(leader)).stdout.includes('Note:'));
    });

    it('FM-42: a revocation names no node once all have it', async () => {
      const revoke = async (): Promise<boolean> =>
        (await hubCommand(follower.hub.dataDir, 'client', 'revoke', client.clientId)).stderr === '';
      await until('every node confirms', revoke, DEADLINE_MS);
      for (const { hub } of cluster.nodes) assert.equal(await greet(hub, client.token), 'unauthenticated');
    });

    it('FM-22: a node saves and reports a torn last line', async () => {
      const { dataDir } = follower.hub;
      await follower.hub.kill9();
      fs.appendFileSync(logFile(dataDir), '{"id":"torn-line","type":"lear');
      await follower.restart();
      await until('it warns', () => /truncated 30 bytes at byte \d+/.test(follower.hub.process.stderr()));
      const saved = fs.readdirSync(dataDir).filter((name) => name.startsWith('entries.jsonl.partial-'));
      const texts = saved.map((name) => fs.readFileSync(path.join(dataDir, name), 'utf8'));
      assert.ok(texts.includes('{"id":"torn-line","type":"lear'));
    });

    it('FM-41: a rotation names the nodes whose admin tokens still work', async () => {
      const { stdout, stderr } = succeeded(await hubCommand(follower.hub.dataDir, 'token', 'rotate', '--json'));
      const { token, other_nodes } = JSON.parse(stdout) as { token: string; other_nodes: string[] };
      follower.hub = { ...follower.hub, adminToken: token };
      const names = cluster.nodes.filter((node) => node !== follower).map(({ name }) => name);
      assert.deepEqual(other_nodes.toSorted(), names.toSorted());
      assert.ok(
        stderr.includes(`${other_nodes.join(', ')}. After a leak, run this on each of them: ctx hub token rotate`),
      );
    });
  });
});

describe('FM-69: a stalled hub on PostgreSQL (needs Linux, a C compiler and the package postgresql)', function () {
  this.timeout(10 * DEADLINE_MS);
  let hubs: Deployment<PostgresNode>;
  const getLast = (): PostgresNode => hubs.nodes.at(-1) ?? assert.fail('there is no hub');
  before(async function () {
    if (!isPostgresHere || diskFaultsImpossible() !== undefined) this.skip();
    hubs = await startStallingDatabaseHubs();
  });
  after(async () => {
    await (hubs as Deployment<PostgresNode> | undefined)?.close();
    removeTempDirs();
  });

  for (const way of POSTGRES_WAYS.filter(isTried))
    describeWay(
      way,
      () => hubs,
      () => Promise.resolve(getLast()),
      false,
    );

  describe('with the other hub', () => {
    beforeEach(() => untilHealthy(hubs));
    afterEach(() => hubs.heal());

    it('FM-42: a revocation names no hub once all have it', async () => {
      const { hub } = getLast();
      const revoke = async (): Promise<boolean> => {
        const { clientId } = await register(hub, `client-${++lastRound}`);
        return succeeded(await hubCommand(hub.dataDir, 'client', 'revoke', clientId)).stderr === '';
      };
      await until('every hub confirms', revoke);
    });

    it("FM-52: the status mentions a clock that differs from the database's", async () => {
      getLast().setWallClock(300);
      await untilStatusSays(getLast(), /^Note: +The clock of this hub is 5 minutes ahead of the database's/m);
    });
  });
});
