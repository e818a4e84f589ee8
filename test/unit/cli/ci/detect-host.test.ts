import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { CodeHost } from '../../../../cli/ci/code-host';
import { detectCodeHost } from '../../../../cli/ci/detect-host';
import { FakeHost } from '../../../support/code-host/fake-host';
import { removeTempDirs } from '../../../support/processes';

const BRANCH = 'ctx/update-rules';

/** Returns a pull request that has the fields of every host. */
const createPull = (number: number, branch: string, base: string, repository: string | null): object => ({
  number,
  html_url: '',
  title: '',
  body: '',
  merged_at: null,
  base: { ref: base },
  head: { ref: branch, sha: '', repo: repository === null ? null : { full_name: repository } },
  iid: number,
  web_url: '',
  description: '',
  sha: '',
  source_branch: branch,
  target_branch: base,
  source_project_id: repository === 'Acme/Shop' ? 1 : 2,
  target_project_id: 1,
});

const UNRELATED = [
  createPull(9, 'feature', 'main', 'Acme/Shop'),
  createPull(8, `${BRANCH}-api`, 'main', 'Acme/Shop'),
  createPull(7, BRANCH, 'release', 'Acme/Shop'),
  createPull(6, BRANCH, 'main', 'acme/shop-fork'),
  createPull(5, BRANCH, 'main', null),
];

describe('the code host of a job', () => {
  let server: FakeHost;
  let pulls: readonly object[];

  function detect(variables: Record<string, string>, apiPath = '', event: object = {}): CodeHost {
    const env = {
      GITHUB_SERVER_URL: `${server.serverUrl}/`,
      GITHUB_API_URL: server.apiUrl + apiPath,
      GITHUB_REPOSITORY: 'acme/shop',
      GITHUB_EVENT_PATH: path.join(server.dir, 'event.json'),
      CI_API_V4_URL: server.apiUrl,
      CI_SERVER_URL: server.serverUrl,
      CI_PROJECT_ID: '1',
      CI_PROJECT_URL: `${server.serverUrl}/acme/shop`,
      ...variables,
    };
    fs.writeFileSync(env.GITHUB_EVENT_PATH, JSON.stringify(event));
    return detectCodeHost({ env, signal: new AbortController().signal }, 'CTX_UPDATE_TOKEN');
  }

  before(async () => {
    // This server ignores every filter.
    server = await new FakeHost(({ route }) => {
      if (route.endsWith('/timeline')) return [200, []];
      return [200, pulls.map((pull) => ({ ...pull, state: route.endsWith('/pulls') ? 'open' : 'opened' }))];
    }).start(false);
  });
  after(() => {
    server.stop();
    removeTempDirs();
  });

  for (const [name, variables, apiPath] of [
    ['GitHub', ['GITHUB_ACTIONS'], '/api/v3'],
    ['Gitea', ['GITHUB_ACTIONS', 'GITEA_ACTIONS'], ''],
    ['Gitea', ['GITHUB_ACTIONS', 'FORGEJO_ACTIONS'], ''],
    ['Gitea', ['GITHUB_ACTIONS'], '/api/v1'],
    ['GitLab', ['GITLAB_CI'], ''],
  ] as const) {
    it(`is ${name} with ${variables.join(' and ')}, and finds only the pull request from the job's branch`, async () => {
      const host = detect(Object.fromEntries(variables.map((variable) => [variable, 'true'])), apiPath);
      assert.deepEqual([host.name, host.gitUrl], [name, `${server.serverUrl}/acme/shop.git`]);
      pulls = UNRELATED;
      assert.equal(await host.findPullRequest(BRANCH, 'main'), undefined);
      pulls = [...UNRELATED, createPull(1, BRANCH, 'main', 'Acme/Shop')];
      assert.equal((await host.findPullRequest(BRANCH, 'main'))?.number, 1);
    });
  }

  it("compares a merge queue with the queue's own base branch, and has no pull request to comment on", async () => {
    const event = { merge_group: { base_ref: 'refs/heads/release/2', head_sha: 'abc' } };
    const host = detect(
      { GITHUB_ACTIONS: 'true', GITHUB_REF: 'refs/heads/gh-readonly-queue/release/2/pr-1' },
      '',
      event,
    );
    assert.deepEqual(
      [await host.findTarget(), host.branch],
      [{ baseBranch: 'release/2', requiredCommit: 'abc' }, undefined],
    );
  });
});
