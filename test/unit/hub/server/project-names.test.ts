/** Which projects a checkout matches, and which checkouts a job may share. */

import assert from 'node:assert/strict';
import type { RepositoryIdentity } from '../../../../core/model/protocol/repository-identity';
import { type JobCheckout, judgeJobCheckout, listMatchingProjects } from '../../../../hub/server/access/project-names';
import { NO_CLIENTS, withCheckout } from '../../../../hub/state/client-table';
import { record } from '../../../support/entries';

const SHOP = { repository: 'shop', remote: 'acme/shop', host: 'forge' };
const FORK = { ...SHOP, remote: 'bob/shop' };
const BILLING = { repository: 'billing', remote: 'acme/billing', host: 'forge' };
const UNKNOWN = { repository: 'new', remote: 'acme/new' };
const REVOKED = { revoked_at: '2026-02-01T00:00:00.000Z' };

const shop = record('1', { project: 'shop', ...SHOP });
const billing = record('2', { project: 'billing', ...BILLING });
const fork = record('3', { project: 'fork', ...FORK });

describe("a checkout's projects", () => {
  const list = (identity: RepositoryIdentity, ...records: (typeof shop)[]): string =>
    listMatchingProjects([shop, billing, ...records], identity)
      .map(({ name, match }) => `${name} ${match}`)
      .join(', ');

  const CASES: Record<string, readonly [RepositoryIdentity, string]> = {
    'a second clone': [SHOP, 'shop remote'],
    'a shallow clone through an SSH alias': [{ remote: SHOP.remote }, 'shop remote'],
    'a rewritten history': [{ ...SHOP, repository: 'rewritten' }, 'shop remote'],
    'a copy without a remote': [{ repository: SHOP.repository }, 'shop likely'],
    'a move to another server': [{ ...SHOP, host: 'other' }, 'shop likely'],
    'a fork or a renamed repository': [FORK, 'shop fork'],
    'a namesake on another server': [{ ...SHOP, repository: 'other', host: 'other' }, ''],
    "another repository, or a monorepo's other folder": [UNKNOWN, ''],
    'a folder outside of Git': [{}, ''],
  };
  for (const [name, [identity, expected]] of Object.entries(CASES))
    it(`are found for ${name}`, () => assert.equal(list(identity), expected));

  it('are on the server that any of their clones has named', () => {
    const aliased = record('4', { project: 'shop', repository: SHOP.repository, remote: SHOP.remote });
    assert.equal(list({ ...SHOP, repository: 'other', host: 'other' }, aliased), '');
  });

  it("are a fork's own, and leave out one that was connected by mistake", () => {
    assert.equal(list(FORK, fork), 'shop fork, fork remote');
    const second = record('4', { project: 'shop-main', ...SHOP });
    assert.equal(list(SHOP, second), 'shop remote, shop-main remote');
    assert.equal(list(SHOP, { ...second, ...REVOKED }), 'shop remote');
    assert.equal(list(FORK, { ...fork, ...REVOKED }), 'shop fork, fork remote');
  });
});

describe("a job's checkout", () => {
  const mistake = record('4', { project: 'shop', ...BILLING, ...REVOKED });
  const judge = (identity: RepositoryIdentity, more: Partial<JobCheckout> = {}) =>
    judgeJobCheckout([shop, billing, fork, mistake], {
      identity,
      project: 'shop',
      isNamed: false,
      isNewCredential: false,
      ...more,
    });

  const CASES: Record<string, readonly [RepositoryIdentity, Partial<JobCheckout>, string]> = {
    'a rewritten history': [{ ...SHOP, repository: 'rewritten' }, {}, 'known'],
    'a renamed or moved repository': [{ ...SHOP, remote: 'new/store' }, {}, 'known'],
    'a shallow clone': [{ remote: SHOP.remote }, {}, 'known'],
    'a shallow clone after a move': [{ remote: 'new/store' }, {}, 'possible'],
    'a clone without a remote': [{ repository: 'rewritten' }, {}, 'possible'],
    'a fork with its own project and token': [FORK, { project: 'fork' }, 'known'],
    'a project that nobody has connected': [BILLING, { project: 'new' }, 'possible'],
    "a new token's first job": [UNKNOWN, { isNewCredential: true }, 'known'],
    'a new token in a repository that names it': [BILLING, { isNewCredential: true, isNamed: true }, 'known'],
    'another repository': [UNKNOWN, {}, 'foreign'],
    'another repository with the same project name': [UNKNOWN, { isNamed: true }, 'foreign'],
    'a shallow clone of another project': [{ remote: BILLING.remote }, {}, 'foreign'],
    "a fork with the original's token": [FORK, {}, 'foreign'],
    'another project, even with a new token': [BILLING, { isNewCredential: true }, 'foreign'],
  };
  for (const [name, [identity, more, expected]] of Object.entries(CASES))
    it(`is ${expected} for ${name}`, () => assert.equal(judge(identity, more), expected));

  it("doesn't use up a token that has replaced the job's", () => {
    const table = { ...NO_CLIENTS, records: [{ ...shop, is_unused: true } as const] };
    const command = { clientId: shop.id, token_digest: shop.token_digest, remote: 'new/store' };
    assert.equal(withCheckout(table, { ...command, token_digest: 'older' }), table);
    const [used] = withCheckout(table, command).records;
    assert.deepEqual([used?.is_unused, used?.repository, used?.remote], [undefined, 'shop', 'new/store']);
  });
});
