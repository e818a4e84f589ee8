/** Sign-in on real hubs with each engine. Consecutive requests go to different processes. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession, withSession } from '../../core/client/transport/hub-session';
import { sendSignInRequest, SIGN_IN_RETRY_MS } from '../../core/client/transport/sign-in-request';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { formatPublicAddress } from '../../core/model/protocol/public-address';
import { SIGN_IN_PATH, signedInSchema } from '../../core/model/protocol/sign-in';
import { formatToken, withTrust } from '../../core/model/protocol/token';
import { onEachLayout } from '../support/deployments';
import { published } from '../support/hub-log';
import type { HubProcess } from '../support/hub-process';
import { operate } from '../support/people';
import { until } from '../support/processes';
import { Scenario } from '../support/restore-scenario';
import {
  buildEnrollment,
  buildJobRequest,
  gitHubClaims,
  GITLAB_LINK,
  personClaims,
  SAMPLE_LINK,
  SSO_FLAGS,
} from '../support/sign-in/claims';
import { TestIssuer } from '../support/sign-in/issuer';
import { linkProject, postJob, postPerson, toPublicAddress } from '../support/sign-in/real-hub';
import { defineTokenTable, type SignInTarget } from '../support/sign-in/token-table';

onEachLayout('T27: signing in with an ID token', (getLayout) => {
  let target: SignInTarget;
  const issuers: TestIssuer[] = [];
  let turn = 0;
  const nextHub = (): HubProcess => getLayout().hubs[turn++ % getLayout().hubs.length] ?? assert.fail();
  const connect = (hub: HubProcess, token: string) =>
    openSession({ address: hub.address, token: withTrust(token, toPublicAddress(hub).trust) });
  const connectSoon = (hub: HubProcess, token: string) =>
    until('the node knows the token', () => connect(hub, token).catch(() => undefined));
  const startJob = async (claims = gitHubClaims(target.address)) => {
    const job = buildJobRequest(await target.issuer.sign(claims));
    await target.signInJob(job.request);
    return job;
  };

  before(async () => {
    const issuer = await TestIssuer.start();
    const stranger = await TestIssuer.start();
    issuers.push(issuer, stranger);
    await getLayout().restart(['--sso-issuer', issuer.url, ...SSO_FLAGS]);
    const { hubs } = getLayout();
    await until('the hub accepts changes', () =>
      linkProject(hubs[0], 'shop', { ...SAMPLE_LINK, issuer: issuer.url }).catch(() => undefined),
    );
    await linkProject(hubs[0], 'billing', { ...GITLAB_LINK, issuer: issuer.url });
    for (const hub of hubs)
      await until(
        'each node knows the links',
        async () => (await operate<{ links: object[] }>(hub, 'link')).links.length > 1,
      );
    target = {
      issuer,
      stranger,
      address: (await operate<{ address: string }>(hubs[0], 'address')).address,
      signInJob: (request) => postJob(nextHub(), request),
      signInPerson: (request, token) => postPerson(nextHub(), request, token),
      remove: (name, machine) => requestLocalHub(nextHub().dataDir, 'person_remove', { name, machine }),
    };
  });
  after(() => {
    for (const issuer of issuers) issuer.close();
  });

  defineTokenTable(() => target);

  // These come after the table, because the last two restart the hub and kill a node.
  describe('the hub', () => {
    it("accepts a job's token on every node, until the repository is unlinked", async () => {
      await linkProject(nextHub(), 'search', { ...SAMPLE_LINK, issuer: target.issuer.url, repository_id: '80' });
      const { token } = await startJob({ ...gitHubClaims(target.address), repository_id: '80' });
      const sessions = await Promise.all(getLayout().hubs.map((hub) => connectSoon(hub, token)));
      for (const [index, session] of sessions.entries()) {
        const [result] = await session.publish([published(`entry-${index}`)]);
        assert.ok(result !== undefined && 'sequence' in result);
        // A follower can pass on the leader's acknowledgment before it has applied the entry itself.
        const { client } = await until('the node has an entry', async () => (await session.syncPage({})).entries[0]);
        assert.equal(client, 'repository@@search');
      }
      await operate(nextHub(), 'unlink', 'search');
      for (const { closed } of sessions) assert.equal((await closed).error.code, 'unauthenticated');
    });

    it("refuses tokens that are made from a backup's files", async () => {
      const { request, token } = await startJob();
      const hub = nextHub();
      await (await connectSoon(hub, token)).close();
      const backup = await new Scenario(hub).backUp(getLayout().backupFlags);
      const files = fs.readdirSync(backup, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
      const text = files.map((file) => fs.readFileSync(path.join(file.parentPath, file.name), 'utf8')).join('\n');
      for (const secret of [token.split('_')[3], request.id_token.split('.')[2]])
        assert.ok(!text.includes(secret ?? ''));

      const { clients } = JSON.parse(fs.readFileSync(path.join(backup, 'clients.json'), 'utf8')) as {
        clients: { project: string; id: string; token_digest: string; jobs?: { id: string; token_digest: string }[] }[];
      };
      const linked = clients.find(({ project }) => project === 'shop');
      const job = linked?.jobs?.find(({ id }) => id === request.token.id);
      assert.ok(linked !== undefined && job !== undefined);
      for (const { id, token_digest: secret } of [linked, job])
        await assert.rejects(connect(hub, formatToken({ kind: 'cli', id, secret })), { code: 'unauthenticated' });
    });

    it('closes an open feed on every node when the sign-in expires, and says why', async () => {
      const { request, token } = await buildEnrollment(target.issuer, target.address, personClaims('leslie'));
      await target.signInPerson(request);
      await getLayout().restart(['--sso-issuer', target.issuer.url, ...SSO_FLAGS, '--sso-max-age', '1s']);
      const feeds = await Promise.all(getLayout().hubs.map((hub) => connectSoon(hub, token)));
      await Promise.all(feeds.map((feed) => feed.listen(undefined, undefined, () => undefined)));
      // Linking the account applies the shorter maximum age. The feeds are open by now, however slow this machine is.
      const identity = { name: 'leslie', subject: 'id-of-leslie' };
      await until('the hub accepts changes', () =>
        requestLocalHub(nextHub().dataDir, 'person_identity', identity).catch(() => undefined),
      );
      for (const { closed } of feeds) assert.match((await closed).error.message, /sign-in has expired/);
      for (const hub of getLayout().hubs) {
        const advice = `To sign in again, run: ctx join ${formatPublicAddress(toPublicAddress(hub))}`;
        await assert.rejects(connect(hub, token), { code: 'sign_in_expired', advice });
      }
    });

    it('writes sign-ins and refusals to the audit log, without any token', async () => {
      const { request } = await startJob();
      await assert.rejects(startJob({ ...gitHubClaims(target.address), repository_owner_id: '1' }));
      const { lines } = await operate<{ lines: Record<string, string>[] }>(nextHub(), 'audit');
      assert.ok(
        lines.some(
          ({ event, client_id, run }) => event === 'job_sign_in' && client_id === request.token.id && run === '302',
        ),
      );
      assert.ok(lines.some(({ why, message = '' }) => why === 'job sign-in: owner' && message.includes('acme/shop')));
      assert.doesNotMatch(JSON.stringify(lines), /eyJ|[0-9a-f]{64}/);
    });

    it('enrolls a machine once, and refuses a replay, if a node fails during the sign-in', async () => {
      const { hubs } = getLayout();
      if (hubs.length === 1) return;
      const job = await startJob();
      const { request } = await buildEnrollment(target.issuer, target.address, personClaims('frances'));
      const roles = await Promise.all(
        hubs.map((hub) =>
          withSession(openSession({ address: hub.address, token: hub.adminToken }), ({ hello }) =>
            Promise.resolve(hello.role),
          ),
        ),
      );
      const leader = hubs[roles.indexOf('leader')] ?? assert.fail('no leader');
      const survivor = hubs.find((hub) => hub !== leader) ?? assert.fail();
      const call = { path: SIGN_IN_PATH, body: request, responseSchema: signedInSchema, retryMs: SIGN_IN_RETRY_MS };
      const [{ response }] = await Promise.all([
        sendSignInRequest(toPublicAddress(survivor, leader), call),
        leader.kill9(),
      ]);
      assert.equal(response.client, 'frances@laptop');
      assert.equal((await postPerson(survivor, request)).client, 'frances@laptop');
      const { people } = await operate<{ people: { name: string; machines: object[] }[] }>(survivor, 'people');
      assert.equal(people.find(({ name }) => name === 'frances')?.machines.length, 1);
      await assert.rejects(postJob(survivor, buildJobRequest(job.request.id_token).request), /already used/);
    });
  });
});
