/** What a sign-in grants, and how that changes with time, links, the provider's keys and restores. */

import assert from 'node:assert/strict';
import { mintToken } from '../../../../core/machine/mint-token';
import { canRead } from '../../../../core/model/protocol/read-access';
import { parseSsoConfig } from '../../../../hub/config/sso-config';
import { executeCommand } from '../../../../hub/engine/log-engine';
import { SignInCodes } from '../../../../hub/server/access/sign-in-codes';
import { WebUiSignIn } from '../../../../hub/server/access/web-ui-sign-in';
import { hasPermission } from '../../../../hub/server/sessions/permissions';
import { createChallenge } from '../../../../hub/sign-in/challenge';
import { indexRowsById } from '../../../../hub/state/access-rows';
import { disableUnverified, restrictRows } from '../../../../hub/state/restrict-access';
import { dropUnusableTokens } from '../../../../hub/store/replay/redo';
import {
  buildEnrollment,
  buildJobRequest,
  gitHubClaims,
  MEMORY_HUB_KEY,
  personClaims,
  SAMPLE_LINK,
} from '../../../support/sign-in/claims';
import { type Claims, nowInSeconds, TestIssuer } from '../../../support/sign-in/issuer';
import { createMemoryHub, type MemoryHub } from '../../../support/sign-in/memory-hub';

describe('access after signing in', () => {
  let issuer: TestIssuer;
  let hub: MemoryHub;
  beforeEach(async () => {
    issuer = await TestIssuer.start();
    hub = createMemoryHub(issuer);
    await hub.link('shop', SAMPLE_LINK);
  });
  afterEach(() => issuer.close());

  const now = () => new Date().toISOString();
  const startJob = async (purpose: 'share' | 'read' = 'share', changes: Claims = {}) => {
    const job = buildJobRequest(await issuer.sign({ ...gitHubClaims(hub.address), ...changes }), purpose);
    await hub.signInJob(job.request);
    return job;
  };
  const enroll = async (name: string, changes: Claims = {}) => {
    const enrollment = await buildEnrollment(issuer, hub.address, { ...personClaims(name), ...changes });
    await hub.signInPerson(enrollment.request);
    return enrollment.token;
  };
  const register = async (project: string, client: string, person?: string) => {
    const { id, digest, text } = mintToken('cli');
    const record = { id, project, client, ...(person && { person }), token_digest: digest, created_at: now() };
    await executeCommand(hub.engine, { kind: 'register', record }, 'registered');
    return text();
  };
  const invite = async (name: string) => {
    const { id, digest, text } = mintToken('inv');
    const invitation = { id, token_digest: digest, created_at: now(), expires_at: '2999-01-01T00:00:00.000Z' };
    await executeCommand(hub.engine, { kind: 'invite', name, invitation }, 'person');
    return { id, token: text() };
  };
  const join = async (name: string) => {
    const { id, digest, text } = mintToken('mac');
    const machine = { id, name: 'desk', token_digest: digest, joined_at: now() };
    await executeCommand(
      hub.engine,
      { kind: 'join', invitationId: (await invite(name)).id, machine, from: '' },
      'person',
    );
    return text();
  };
  const linkAccount = (name: string, expires_at: string) => {
    const account = { issuer: issuer.url, subject: `id-of-${name}` };
    return executeCommand(
      hub.engine,
      { kind: 'identity', name, role: 'writer', account, expires_at, at: now() },
      'applied',
    );
  };
  const listAbilities = (token: string) => {
    const identity = hub.identify(token);
    if (identity === undefined) return [];
    const reads = ['shop', 'hr'].filter((origin) =>
      canRead(hub.auth.getReadFilter(identity), { origin, type: 'task' }),
    );
    return [
      ...reads,
      ...(['publish', 'mark', 'register', 'page_code'] as const).filter((action) => hasPermission(identity, action)),
    ];
  };

  describe('a job', () => {
    it('either shares as its project or reads, beside other jobs', async () => {
      const sharing = await startJob('share');
      const reading = await startJob('read');
      assert.deepEqual(listAbilities(sharing.token), ['shop', 'publish']);
      assert.deepEqual(listAbilities(reading.token), ['shop', 'hr']);
    });

    it("reads within the link's limits, also after linking again", async () => {
      const clientId = hub.state.clients.records[0]?.id ?? '';
      await executeCommand(hub.engine, { kind: 'grant', clientId, access: { limits: { origins: ['hr'] } } }, 'granted');
      await hub.link('shop', { ...SAMPLE_LINK, allow_public_reads: true });
      assert.deepEqual(listAbilities((await startJob('read', { repository_visibility: 'public' })).token), ['hr']);
    });

    it('loses access after 15 minutes, and is forgotten later', async () => {
      const startJobAgo = (minutes: number) => {
        hub.clock.offsetMs = -minutes * 60_000;
        return startJob('share', { iat: nowInSeconds() - minutes * 60 });
      };
      await startJobAgo(40);
      const expired = await startJobAgo(15.1);
      const current = await startJobAgo(14);
      assert.deepEqual(
        [expired, current].map(({ token }) => hub.identify(token) !== undefined),
        [false, true],
      );
      assert.equal(hub.state.clients.records[0]?.jobs?.length, 2);
    });

    it('loses access when the link changes, and its ID token stays used', async () => {
      const { request, token } = await startJob();
      await hub.link('shop', SAMPLE_LINK);
      assert.ok(hub.identify(token));
      await hub.link('shop', { ...SAMPLE_LINK, allow_public_reads: true });
      assert.equal(hub.identify(token), undefined);
      await assert.rejects(hub.signInJob(request), /already used/);
    });

    it('can still share when pull requests have reached their limit', async () => {
      for (let count = 0; count < 200; count++) await startJob('read');
      await assert.rejects(startJob('read'), { code: 'rate_limited' });
      await startJob('share');
    });

    it("doesn't reach the log with a used ID token", async () => {
      const { request } = await startJob();
      const count = hub.proposed.length;
      await hub.signInJob(request);
      await assert.rejects(hub.signInJob(buildJobRequest(request.id_token).request), /already used/);
      assert.equal(hub.proposed.length, count);
    });

    it('needs the right host name if the hub is behind a proxy', async () => {
      hub = createMemoryHub(issuer, 'ca');
      await hub.link('shop', SAMPLE_LINK);
      await startJob();
      for (const hosts of ['other.example.org', 'other.example.org,hub.example.org'])
        await assert.rejects(startJob('share', { aud: `ctx-hub:${hosts}/ca` }), /not for this hub/);
    });
  });

  describe('a link', () => {
    it("revokes the project's repository token, and allows no new one", async () => {
      const token = await register('hr', 'repository@@hr');
      await hub.link('hr', { ...SAMPLE_LINK, repository_id: '75' });
      assert.equal(hub.identify(token), undefined);
      await assert.rejects(register('hr', 'repository@@hr'), /ctx hub unlink hr/);
    });

    it('and its jobs get no web UI session, even from someone who has the hub key', async () => {
      const { request } = await startJob();
      await register('hr', 'ada@desk');
      const codes = new SignInCodes(hub.engine, () => MEMORY_HUB_KEY);
      const webUi = new WebUiSignIn(hub.auth, 'hub', () => MEMORY_HUB_KEY, codes);
      const ids = [...hub.state.clients.records.map(({ id }) => id), request.token.id];
      const getsSession = async (id: string) =>
        (await webUi.redeem(await codes.create({ kind: 'client', id }))) !== undefined;
      assert.deepEqual(await Promise.all(ids.map(getsSession)), [false, true, false]);
    });

    it('is the only one for its repository and folder', async () => {
      await assert.rejects(hub.link('hr', SAMPLE_LINK), /already linked to shop/);
      await hub.link('hr', { ...SAMPLE_LINK, folder: 'hr' });
    });
  });

  describe('a person', () => {
    it("loses the machine's project tokens with the machine, and gets them back by renewing it", async () => {
      hub.sso.maxAgeMs = 60_000;
      const current = await enroll('ada');
      const expired = await enroll('ada', { iat: nowInSeconds() - 120 });
      const tokens = [
        current,
        await register('shop', 'ada@laptop', 'ada'),
        expired,
        await register('shop', 'ada@laptop-2', 'ada'),
      ];
      const listValid = () => tokens.map((token) => hub.identify(token) !== undefined);
      assert.deepEqual(listValid(), [true, true, false, false]);
      await hub.signInPerson({ id_token: await issuer.sign(personClaims('ada')) }, expired);
      assert.deepEqual(listValid(), [true, true, true, true]);
    });

    it('needs every required claim, and one of the alternatives', async () => {
      const flags = {
        ssoRequire: ['hd=acme.org'],
        ssoRequireAny: ['groups=/engineering', 'groups=/data', 'roles=ctx'],
      };
      const { requiredClaims } =
        parseSsoConfig({ ssoIssuer: issuer.url, ssoClientId: 'ctx', ...flags }) ?? assert.fail();
      Object.assign(hub.sso, { requiredClaims });
      await enroll('ada', { hd: 'acme.org', groups: ['/data'] });
      await enroll('bob', { hd: 'acme.org', groups: undefined, roles: ['ctx'] });
      await assert.rejects(enroll('eve', { hd: 'example.org', groups: ['/data'] }), /It has hd="example.org"/);
      await assert.rejects(
        enroll('eve', { hd: 'acme.org', groups: ['/sales'] }),
        /groups=\/engineering or groups=\/data or roles=ctx.*It has groups="\/sales" and no "roles" claim/,
      );
    });

    it("isn't admitted more easily because a required claim was left empty", () => {
      const flags = { ssoIssuer: issuer.url, ssoClientId: 'ctx', ssoRequire: ['hd=acme.org'], ssoRequireAny: ['a=b'] };
      for (const name of ['ssoRequire', 'ssoRequireAny'])
        assert.throws(() => parseSsoConfig({ ...flags, [name]: [''] }), { code: 'usage' }, name);
    });

    it('gets the whole maximum age from a provider that backdates its tokens, or the reason', async () => {
      hub.sso.maxAgeMs = 120_000;
      const iat = nowInSeconds() - 300;
      const token = await enroll('ada', { iat, tid: 'a tenant at Entra' });
      assert.equal(hub.identify(token)?.expiresAt, new Date((iat + 420) * 1_000).toISOString());
      await assert.rejects(enroll('bob', { iat }), /dated 5 minutes ago.*--sso-max-age/);
    });

    it('must finish signing in within 15 minutes', async () => {
      const challenge = createChallenge(MEMORY_HUB_KEY, new Date(Date.now() - 16 * 60_000));
      const { request } = await buildEnrollment(issuer, hub.address, personClaims('ada'), challenge);
      await assert.rejects(hub.signInPerson(request), /last 15 minutes/);
    });

    it('is limited in how often they change the log', async () => {
      const token = await enroll('ada', { iat: nowInSeconds() - 10 });
      hub.clock.retryAfterMs = 1_000;
      await assert.rejects(enroll('ada'), { code: 'rate_limited' });
      await assert.rejects(hub.signInPerson({ id_token: await issuer.sign(personClaims('ada')) }, token), {
        code: 'rate_limited',
      });
    });

    it('never becomes an existing user by name', async () => {
      await join('ada');
      await register('shop', 'grace@desk');
      await assert.rejects(enroll('ada'), /ctx hub identity ada id-of-ada/);
      await assert.rejects(enroll('grace', { sub: "auth0|it's" }), /ctx hub identity grace -- "auth0\|it's"/);
    });

    it("gets an expiry on every token once an operator links the person's account", async () => {
      const tokens = [await register('hr', 'ada@old'), await join('ada'), await register('shop', 'ada@desk', 'ada')];
      tokens.push((await invite('ada')).token);
      assert.ok(tokens.every((token) => hub.identify(token)));
      await linkAccount('ada', '2020-01-01T00:00:00.000Z');
      assert.deepEqual(
        tokens.filter((token) => hub.identify(token)),
        [],
      );
      await hub.signInPerson({ id_token: await issuer.sign(personClaims('ada')) }, tokens[1]);
      assert.deepEqual(
        tokens.filter((token) => hub.identify(token)),
        tokens.slice(1, 3),
      );
    });

    it('needs a verified email address if the hub requires one', async () => {
      hub.sso.requiredClaims = [[{ claim: 'email', value: 'ada@example.org' }]];
      await assert.rejects(enroll('ada', { email: 'ada@example.org' }), /doesn't have email/);
      await enroll('ada', { email: 'ada@example.org', email_verified: true });
    });
  });

  describe("the provider's keys", () => {
    it('can be rotated, after which the old key is refused', async () => {
      await startJob();
      const oldToken = await issuer.sign(gitHubClaims(hub.address));
      issuer.rotateKey();
      hub.clock.monotonicMs += 10_000;
      await startJob();
      await assert.rejects(hub.signInJob(buildJobRequest(oldToken).request), /not signed/);
    });

    it('are used for at most 10 minutes of an outage, in which existing access continues', async () => {
      const token = await enroll('ada');
      issuer.isDown = true;
      hub.clock.monotonicMs += 9 * 60_000;
      await enroll('grace');
      hub.clock.monotonicMs += 60_000;
      await assert.rejects(enroll('alan'), { code: 'unreachable', message: /can't verify ID tokens.*HTTP 503/ });
      assert.ok(hub.identify(token));
      issuer.isDown = false;
      hub.clock.monotonicMs += 10_000;
      await enroll('alan');
    });

    for (const isDown of [false, true]) {
      it(`are fetched once in 10 seconds, however many tokens arrive while the provider is ${isDown ? 'down' : 'up'}`, async () => {
        issuer.isDown = isDown;
        const sendUnknownKey = async (kid: number) =>
          assert.rejects(
            hub.signInJob(buildJobRequest(await issuer.sign(gitHubClaims(hub.address), { kid: `${kid}` })).request),
          );
        for (let second = 0; second < 20; second++) {
          await Promise.all([1, 2, 3].map((index) => sendUnknownKey(second * 10 + index)));
          hub.clock.monotonicMs += 1_000;
        }
        // A fetch reads the configuration, and then the keys.
        assert.equal(issuer.requestCount, isDown ? 2 : 4);
      });
    }
  });

  describe('a restore', () => {
    const adopt = (table: typeof hub.state.clients) => hub.state.directory.setTable(table);

    it('ends the jobs, and refuses the ID tokens that it can no longer recognize', async () => {
      const { request, token } = await startJob('share', { iat: nowInSeconds() - 10 });
      adopt(dropUnusableTokens(hub.state.clients, new Date(Date.now() - 5_000).toISOString()).table);
      assert.equal(hub.identify(token), undefined);
      await assert.rejects(hub.signInJob(request), /before the hub was restored/);
      await startJob();
    });

    it('with a gap in the audit log blocks links and accounts until an operator confirms them', async () => {
      await enroll('ada');
      const { table, redoItems: redo } = dropUnusableTokens(
        disableUnverified(hub.state.clients, new Set()),
        '2020-01-01T00:00:00.000Z',
      );
      adopt(table);
      assert.deepEqual(
        redo.map(({ code }) => code),
        ['machine_token', 'identity', 'link'],
      );
      await assert.rejects(startJob(), /link the repository again/);
      await assert.rejects(enroll('ada'), /ctx hub identity ada id-of-ada/);
      await hub.link('shop', SAMPLE_LINK);
      await linkAccount('ada', '2999-01-01T00:00:00.000Z');
      await Promise.all([startJob(), enroll('ada')]);
    });

    it('with changes in an unclear order keeps the earlier expiry, and trusts neither account', async () => {
      const token = await join('ada');
      const unlinked = hub.state.clients;
      await linkAccount('ada', '2020-01-01T00:00:00.000Z');
      adopt(restrictRows(unlinked, indexRowsById(hub.state.clients)));
      assert.equal(hub.identify(token), undefined);
      await assert.rejects(enroll('ada'), /can't tell whether/);
    });
  });
});
