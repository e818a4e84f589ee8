/**
 * The ID tokens that a hub must accept and refuse. The same table runs against the sign-in code alone, where the mutants
 * show that each check is needed, and against real hubs with each engine.
 */

import assert from 'node:assert/strict';
import { SignJWT, UnsecuredJWT } from 'jose';
import type {
  JobPurpose,
  JobSignInRequest,
  SignedInJob,
  SignedInMachine,
  SignInRequest,
} from '../../../core/model/protocol/sign-in';
import { buildEnrollment, buildJobRequest, gitHubClaims, gitLabClaims, personClaims } from './claims';
import { type Claims, nowInSeconds, type TestIssuer } from './issuer';

/** A hub that uses `issuer` for people, and has linked `shop` to `SAMPLE_LINK` and `billing` to `GITLAB_LINK` at it. */
export interface SignInTarget {
  readonly issuer: TestIssuer;
  /** An issuer that the hub doesn't know. */
  readonly stranger: TestIssuer;
  readonly address: string;
  readonly signInJob: (request: JobSignInRequest) => Promise<SignedInJob>;
  readonly signInPerson: (request: SignInRequest, machineToken?: string) => Promise<SignedInMachine>;
  readonly remove: (name: string, machine?: string) => Promise<unknown>;
}

const OTHER_HUB = `other.example.org:9900/${'k'.repeat(43)}`;
const PULL_REQUEST = 'refs/pull/7/merge';

const refused = (attempt: Promise<unknown>, message: RegExp) => assert.rejects(attempt, { code: 'forbidden', message });

type Forge = (target: SignInTarget, claims: Claims) => Promise<string> | string;

const withClaims =
  (getChanges: () => Claims): Forge =>
  ({ issuer }, claims) =>
    issuer.sign({ ...claims, ...getChanges() });

/** Tokens that are wrong for a person and for a job alike. */
const FORGED: readonly (readonly [name: string, forge: Forge, message: RegExp])[] = [
  ['text that is no token', () => 'ctx', /not an ID token/],
  [
    'a token with a deeply nested claim',
    () => `e30.${Buffer.from(`{"iss":${'['.repeat(20_000)}${']'.repeat(20_000)}}`).toString('base64url')}.`,
    /not an ID token|not linked/,
  ],
  ['an unsigned token', ({ issuer }, claims) => new UnsecuredJWT(issuer.complete(claims)).encode(), /not signed/],
  ["another issuer's token", ({ stranger }, claims) => stranger.sign(claims), /not signed|not linked/],
  [
    "another issuer's token that claims to be ours",
    ({ issuer, stranger }, claims) => stranger.sign({ ...claims, iss: issuer.url }, { kid: issuer.key.kid }),
    /not signed/,
  ],
  [
    'a token that brings its own key',
    ({ issuer, stranger }, claims) =>
      stranger.sign(
        { ...claims, iss: issuer.url },
        { jku: `${stranger.url}/keys`, jwk: stranger.key.publicKey.export({ format: 'jwk' }) },
      ),
    /not signed/,
  ],
  [
    'a token that uses the public key as a shared secret',
    ({ issuer }, claims) =>
      new SignJWT(issuer.complete(claims))
        .setProtectedHeader({ alg: 'HS256', kid: issuer.key.kid })
        .sign(issuer.key.publicKey.export({ type: 'spki', format: 'der' })),
    /not signed/,
  ],
  [
    "another tenant's token with the same key",
    withClaims(() => ({ iss: 'https://other.example.org' })),
    /is from|not linked/,
  ],
  ['an expired token', withClaims(() => ({ iat: nowInSeconds() - 400, exp: nowInSeconds() - 100 })), /expired/],
  ['an old token that has not expired', withClaims(() => ({ iat: nowInSeconds() - 1_000 })), /expired/],
  ['a token from the future', withClaims(() => ({ iat: nowInSeconds() + 200 })), /valid yet.*check the hub's clock/],
  ['a token without an expiry', withClaims(() => ({ exp: undefined })), /not an ID token/],
  ['a token without a subject', withClaims(() => ({ sub: undefined })), /not an ID token/],
  ['an access token', ({ issuer }, claims) => issuer.sign(claims, { typ: 'at+jwt' }), /not an ID token/],
  ['a logout token', withClaims(() => ({ events: {} })), /not an ID token/],
];

function defineJobCases(getTarget: () => SignInTarget): void {
  const signIn = async (claims: Claims, purpose: JobPurpose = 'share', folder = '') => {
    const { issuer, signInJob } = getTarget();
    return (await signInJob(buildJobRequest(await issuer.sign(claims), purpose, folder).request)).project;
  };
  const gitHub = (changes: Claims = {}, ref?: string) => ({ ...gitHubClaims(getTarget().address, ref), ...changes });
  const gitLab = (changes: Claims = {}, branch?: string) => ({
    ...gitLabClaims(getTarget().address, getTarget().issuer.url, branch),
    ...changes,
  });
  const pullRequest = (changes: Claims = {}) =>
    gitHub({ event_name: 'pull_request', ref_protected: 'false', ...changes }, PULL_REQUEST);

  it('lets the linked workflow on the protected branch share and read', async () => {
    for (const event_name of ['push', 'schedule', 'workflow_dispatch'])
      assert.equal(await signIn(gitHub({ event_name })), 'shop');
    for (const pipeline_source of ['push', 'schedule', 'web'])
      assert.equal(await signIn(gitLab({ pipeline_source })), 'billing');
    assert.equal(await signIn(gitHub({ event_name: 'schedule' }), 'read'), 'shop');
  });

  it('lets a pull request, a merge queue and a GitLab branch pipeline read', async () => {
    await signIn(pullRequest(), 'read');
    await signIn(gitHub({ event_name: 'merge_group' }, 'refs/heads/gh-readonly-queue/main/pr-7'), 'read');
    await signIn(gitLab({ pipeline_source: 'merge_request_event', ref_protected: 'false' }, 'fix'), 'read');
    await signIn(gitLab({ ref_protected: 'false' }, 'fix'), 'read');
  });

  it('keeps the link when the repository is renamed, and lets a public repository share', async () => {
    assert.equal(await signIn(gitHubClaims(getTarget().address, undefined, 'acme/store')), 'shop');
    assert.equal(await signIn(gitHub({ repository_visibility: 'public' })), 'shop');
  });

  for (const [name, forge, message] of FORGED) {
    it(`refuses ${name}`, async () => {
      await refused(getTarget().signInJob(buildJobRequest(await forge(getTarget(), gitHub())).request), message);
      assert.equal(getTarget().stranger.requestCount, 0);
    });
  }

  const workflow = (file: string, ref = 'refs/heads/main') => ({ workflow_ref: `${file}@${ref}` });
  const cases: readonly (readonly [string, () => Claims, RegExp, JobPurpose?])[] = [
    ["the host's default audience", () => gitHub({ aud: 'https://github.com/acme' }), /not for this hub/],
    ['a token that another hub relays', () => gitHub({ aud: `ctx-hub:${OTHER_HUB}` }), /not for this hub/],
    [
      "this hub's host without its key",
      () => gitHub({ aud: `ctx-hub:${getTarget().address.split('/')[0]}/ca` }),
      /not for this hub/,
    ],
    ['a second audience', () => gitHub({ aud: [`ctx-hub:${getTarget().address}`, 'other'] }), /not for this hub/],
    ['a token without an ID', () => gitHub({ jti: undefined }), /jti/],
    [
      'a new repository with the same name',
      () => gitHub({ repository_id: '75' }),
      /ctx hub link shop .*--repository-id 75/,
    ],
    ['a transferred repository', () => gitHub({ repository_owner_id: '66' }), /different owner/],
    [
      'a transferred repository that reads',
      () => pullRequest({ repository_owner_id: '66' }),
      /different owner/,
      'read',
    ],
    ['another protected branch', () => gitHub({}, 'refs/heads/release'), /linked branch is main/],
    ['a push to another branch that reads', () => gitHub({}, 'refs/heads/fix'), /linked branch is main/, 'read'],
    ['a tag named like the branch', () => gitHub({}, 'refs/tags/main'), /linked branch is main/],
    ['an unprotected branch', () => gitHub({ ref_protected: 'false' }), /not protected/],
    ['a token that omits the protection', () => gitHub({ ref_protected: undefined }), /no "ref_protected" claim/],
    ['another workflow', () => gitHub(workflow('acme/shop/.github/workflows/test.yml')), /linked workflow/],
    [
      "another repository's workflow",
      () => gitHub(workflow('acme/other/.github/workflows/ctx.yml')),
      /linked workflow/,
    ],
    [
      "another branch's workflow",
      () => gitHub(workflow('acme/shop/.github/workflows/ctx.yml', 'refs/heads/main2')),
      /linked workflow/,
    ],
    [
      'another workflow that reads',
      () => pullRequest(workflow('acme/shop/.github/workflows/ctx.yml.yml')),
      /linked workflow/,
      'read',
    ],
    ['a pull request that shares', () => gitHub({ event_name: 'pull_request' }), /can't share/],
    ['pull_request_target', () => gitHub({ event_name: 'pull_request_target' }), /can't sign in/],
    ['pull_request_target that reads', () => gitHub({ event_name: 'pull_request_target' }), /can't sign in/, 'read'],
    ['workflow_run', () => gitHub({ event_name: 'workflow_run' }), /can't sign in/, 'read'],
    ['Dependabot', () => pullRequest({ actor: 'dependabot[bot]' }), /Dependabot/, 'read'],
    ['a public repository that reads', () => pullRequest({ repository_visibility: 'public' }), /is public/, 'read'],
    ['an unknown visibility', () => pullRequest({ repository_visibility: undefined }), /is public/, 'read'],
    ['another group on GitLab', () => gitLab({ namespace_id: '73' }), /different owner/],
    [
      'a fork on GitLab',
      () => gitLab({ project_id: '21', pipeline_source: 'merge_request_event' }),
      /not linked/,
      'read',
    ],
    ["another project's job on GitLab", () => gitLab({ job_project_id: '21' }), /can't sign in/, 'read'],
    ['a branch pipeline on GitLab that shares', () => gitLab({}, 'fix'), /linked branch is main/],
    ['a tag on GitLab', () => gitLab({ ref_type: 'tag' }), /linked branch is main/],
    ['a tag on GitLab that reads', () => gitLab({ ref_type: 'tag' }), /linked branch is main/, 'read'],
    ['an unprotected branch on GitLab', () => gitLab({ ref_protected: 'false' }), /not protected/],
    ['a triggered pipeline on GitLab', () => gitLab({ pipeline_source: 'trigger' }), /can't sign in/],
    ["another project's pipeline file on GitLab", () => gitLab({ ci_config_ref_uri: null }), /linked workflow/],
  ];
  for (const [name, getClaims, message, purpose] of cases)
    it(`refuses ${name}`, () => refused(signIn(getClaims(), purpose), message));

  it("refuses a folder that isn't linked", () => refused(signIn(gitHub(), 'share', 'api'), /--folder api/));

  it('refuses a replayed token, but lets the job repeat its own request', async () => {
    const { issuer, signInJob } = getTarget();
    const { request } = buildJobRequest(await issuer.sign(gitHub()), 'read');
    const first = await signInJob(request);
    for (const purpose of ['read', 'share'] as const)
      await refused(signInJob(buildJobRequest(request.id_token, purpose).request), /already used/);
    await refused(signInJob({ ...request, purpose: 'share' }), /already used/);
    assert.deepEqual(await signInJob(request), first);
  });

  it("refuses a job that picks another job's ID", async () => {
    const { issuer, signInJob } = getTarget();
    const { request } = buildJobRequest(await issuer.sign(gitHub()));
    await signInJob(request);
    await refused(signInJob({ ...request, id_token: await issuer.sign(gitHub()) }), /already has this ID/);
  });
}

function definePersonCases(getTarget: () => SignInTarget): void {
  const prepare = (name: string, changes: Claims = {}, address = getTarget().address, challenge?: string) =>
    buildEnrollment(getTarget().issuer, address, { ...personClaims(name), ...changes }, challenge);
  const enroll = async (...args: Parameters<typeof prepare>) => {
    const enrollment = await prepare(...args);
    return { ...enrollment, ...(await getTarget().signInPerson(enrollment.request)) };
  };
  const renew = async (claims: Claims, token?: string) =>
    getTarget().signInPerson({ id_token: await getTarget().issuer.sign(claims) }, token);

  it('enrolls each machine once, as a writer', async () => {
    const { request, client, role } = await enroll('ada');
    assert.deepEqual([client, role], ['ada@laptop', 'writer']);
    assert.equal((await getTarget().signInPerson(request)).client, 'ada@laptop');
    assert.equal((await enroll('ada', { preferred_username: 'renamed' })).client, 'ada@laptop-2');
  });

  it('gives another account with the same name, or a reserved name, a user of its own', async () => {
    await enroll('grace');
    assert.equal((await enroll('grace', { sub: 'another' })).client, 'grace2@laptop');
    assert.equal((await enroll('admin')).client, 'admin2@laptop');
  });

  it('counts the maximum age from when the ID token was issued', async () => {
    const iat = nowInSeconds() - 600;
    const { token, expires_at } = await enroll('edsger', { iat });
    assert.equal(Date.parse(expires_at), iat * 1_000 + 7 * 86_400_000);
    const renewed = await renew({ ...personClaims('edsger'), iat: iat + 60 }, token);
    assert.equal(Date.parse(renewed.expires_at), Date.parse(expires_at) + 60_000);
    assert.equal((await renew({ ...personClaims('edsger'), iat }, token)).expires_at, renewed.expires_at);
  });

  for (const [name, forge, message] of FORGED) {
    it(`refuses ${name}`, async () => {
      const { request, nonce } = await prepare('eve');
      const id_token = await forge(getTarget(), { ...personClaims('eve'), nonce });
      await refused(getTarget().signInPerson({ ...request, id_token }), message);
      assert.equal(getTarget().stranger.requestCount, 0);
    });
  }

  const cases: readonly (readonly [string, Claims, RegExp])[] = [
    ['another client', { aud: 'wiki' }, /not to the client ctx/],
    ['a token that was issued to another client', { azp: 'wiki' }, /not to the client ctx/],
    ['a token for another audience that names our client', { aud: 'wiki', azp: 'ctx' }, /not to the client ctx/],
    ['a second audience', { aud: ['ctx', 'wiki'], azp: 'ctx' }, /not to the client ctx/],
    ['a missing claim', { groups: undefined }, /has no "groups" claim/],
    ['another group', { groups: ['engineering-guests'] }, /doesn't have groups=engineering/],
    ["a group's full path, and shows it", { groups: ['/engineering'] }, /It has groups="\/engineering"/],
    [
      'a similar group, and shows it first among many',
      { groups: [...Array.from({ length: 50 }, (_, index) => `team-${index}`), 'Engineering'] },
      /It has groups="Engineering", "team-0"/,
    ],
    ['a token without a nonce', { nonce: undefined }, /another hub or machine/],
  ];
  for (const [name, changes, message] of cases) it(`refuses ${name}`, () => refused(enroll('eve', changes), message));

  it('refuses a token that another hub relays', async () => {
    const { request } = await prepare('eve', {}, OTHER_HUB);
    await refused(getTarget().signInPerson(request), /another hub or address/);
    const readdressed = { ...request, enroll: { ...request.enroll, address: getTarget().address } };
    await refused(getTarget().signInPerson(readdressed), /another hub or machine/);
  });

  it('refuses a token that is replayed for another machine', async () => {
    const { request } = await enroll('barbara');
    const { machine } = (await prepare('barbara')).request.enroll;
    const replay = (change: object) =>
      getTarget().signInPerson({
        ...request,
        enroll: { ...request.enroll, machine: { ...request.enroll.machine, ...change } },
      });
    await refused(replay(machine), /another hub or machine/);
    await refused(replay({ id: machine.id }), /already used/);
  });

  it("refuses a machine that picks another machine's ID", async () => {
    const { machine_id: id } = await enroll('niklaus');
    const { request } = await prepare('eve');
    const machine = { ...request.enroll.machine, id };
    await refused(
      getTarget().signInPerson({ ...request, enroll: { ...request.enroll, machine } }),
      /already has this ID/,
    );
  });

  it('never enrolls a machine with a refreshed token', async () => {
    const { request, nonce, token } = await enroll('alan');
    await getTarget().remove('alan', 'laptop');
    const refreshed = { ...personClaims('alan'), nonce };
    await refused(renew(refreshed, token), /does not know this machine/);
    await refused(
      getTarget().signInPerson({ ...request, id_token: await getTarget().issuer.sign(refreshed) }),
      /already used/,
    );
    // The nonce fixes the challenge, and a client can't make one for later.
    const { challenge } = (await prepare('alan', {}, OTHER_HUB)).request.enroll;
    await refused(
      getTarget().signInPerson({ ...request, enroll: { ...request.enroll, challenge: `${challenge}x` } }),
      /another hub or machine/,
    );
    await refused(
      enroll('alan', {}, undefined, challenge.replace(/^\d+/, String(Date.now() + 1_000))),
      /last 15 minutes/,
    );
  });

  it("renews only with the machine's secret, the same account and the required claim", async () => {
    const { token } = await enroll('donald');
    await refused(renew(personClaims('donald')), /does not know this machine/);
    await refused(renew(personClaims('eve'), token), /not linked to the account/);
    await refused(renew({ ...personClaims('donald'), groups: [] }, token), /doesn't have groups/);
  });

  it('keeps a removed user out', async () => {
    await enroll('ken');
    await getTarget().remove('ken');
    await refused(enroll('ken', { preferred_username: 'new-name' }), /ken was removed/);
  });
}

export function defineTokenTable(getTarget: () => SignInTarget): void {
  describe('a CI job', () => defineJobCases(getTarget));
  describe('a person', () => definePersonCases(getTarget));
}
