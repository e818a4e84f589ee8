import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { createGitHubHost } from '../../../../cli/ci/github';
import { FakeHost } from '../../../support/code-host/fake-host';
import { removeTempDirs } from '../../../support/processes';

describe('auto-merge on GitHub', () => {
  after(removeTempDirs);

  for (const [message, isMerged] of [
    ['Pull request is in clean status', true],
    ['Protected branch rules not configured for this branch', true],
    ['Pull request is in unstable status', true],
    ['Auto merge is not allowed for this repository', false],
  ] as const) {
    it(`${isMerged ? 'merges' : "doesn't merge"} immediately after the error "${message}"`, async () => {
      const reply = { default_branch: 'main', node_id: 'PR_1', errors: [{ message }] };
      const host = await new FakeHost(() => [200, reply]).start(false);
      const env = {
        GITHUB_SERVER_URL: host.serverUrl,
        GITHUB_API_URL: host.apiUrl,
        GITHUB_GRAPHQL_URL: `${host.apiUrl}/graphql`,
        GITHUB_REPOSITORY: 'acme/shop',
        GITHUB_EVENT_PATH: path.join(host.dir, 'event.json'),
      };
      fs.writeFileSync(env.GITHUB_EVENT_PATH, '{}');
      const github = createGitHubHost({ env, signal: new AbortController().signal });
      const merging = github.enableAutoMerge(1, 'abc').finally(() => host.stop());
      if (isMerged) assert.equal(await merging, true);
      else await assert.rejects(merging, /not allowed/);
      assert.equal(host.writes.includes('PUT /repos/acme/shop/pulls/1/merge'), isMerged);
    });
  }
});
