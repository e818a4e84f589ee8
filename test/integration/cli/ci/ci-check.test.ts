/** The check job, run from the action and the template against stand-ins for GitHub and GitLab. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { FakeHost, type FakePull } from '../../../support/code-host/fake-host';
import { GITHUB_API } from '../../../support/code-host/github-api';
import { type GitHubRun, runGitHubJob } from '../../../support/code-host/github-runner';
import { GITLAB_API } from '../../../support/code-host/gitlab-api';
import { addCtxRepository, type GitLabRun, runGitLabJob } from '../../../support/code-host/gitlab-runner';
import {
  assertJob,
  createHostedProject,
  formatSqlRule,
  type HostedProject,
} from '../../../support/code-host/hosted-project';
import type { JobResult } from '../../../support/code-host/job-machine';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { formatAdr } from '../../../support/record-repository';

const VIOLATION = { 'db/orders.sql': 'at TIMESTAMP\n' };

describe('the check job (needs Git and a POSIX shell)', function () {
  this.timeout(180_000);
  let host: FakeHost;
  let shop: HostedProject;

  async function setUp(kind: 'github' | 'gitlab'): Promise<void> {
    host = await new FakeHost(kind === 'github' ? GITHUB_API : GITLAB_API).start(false);
    shop = createHostedProject(host, 'shop');
    shop.push({
      ...formatSqlRule('Use TIMESTAMPTZ, says @ada ##[error]'),
      '.context/CONVENTIONS.md': '# Conventions\n\n- Connections come from `src/pool.ts`\n',
      '.gitlab-ci.yml': 'test:\n  script: [npm test]\n',
      'src/pool.ts': 'export const pool = 1;\n',
      'db/old.sql': 'at TIMESTAMP\n',
    });
    succeeded(await shop.ctx(['ci', 'setup', '--host', kind, '--from', 'acme/ctx-hub@v1']));
    shop.push();
  }

  function openPull(branch: string, files: Record<string, string>, fields: Partial<FakePull> = {}): FakePull {
    shop.switchTo(branch, fields.base ?? 'main');
    shop.push(files);
    return shop.repository.openPull({ branch, ...fields });
  }

  async function checkCommentLifecycle(check: (pull: FakePull) => Promise<JobResult>, output: RegExp): Promise<void> {
    // Enough comments for two pages. One of them looks like ours.
    const others = Array.from({ length: 101 }, (_, index) => ({
      id: host.createId(),
      user: 'bob',
      body: index === 0 ? '<!-- ctx review -->\nCopied from another pull request' : 'Looks good',
    }));
    const pull = openPull('orders', VIOLATION, { comments: structuredClone(others) });
    const first = await check(pull);
    assertJob(first, 1, output);
    assert.doesNotMatch(first.log, /old\.sql|##\[/);
    const comment = pull.comments[101];
    assert.match(comment?.body ?? '', /^- \*\*Error\*\* in `db\/orders\.sql:1`: `Use TIMESTAMPTZ, says @\u200Bada /m);

    host.writes.length = 0;
    host.failures.push([502, { message: 'Bad Gateway' }], [429, {}, { 'retry-after': '0' }]);
    const second = await check(pull);
    assertJob(second, 1);
    assert.doesNotMatch(second.log, /Couldn't/);
    assert.deepEqual([host.writes, host.failures], [[], []]);

    fs.rmSync(path.join(shop.dir, 'src/pool.ts'));
    shop.push({ 'db/orders.sql': 'at TIMESTAMPTZ\n' });
    assertJob(await check(pull), 0);
    assert.deepEqual(
      pull.comments.slice(101).map(({ id }) => id),
      [comment?.id],
    );
    assert.match(comment?.body ?? '', /^<!-- ctx review -->\n\n\*\*Worth.*\n\n- This removes `src\/pool\.ts`/);

    shop.push({ 'src/pool.ts': 'export const pool = 1;\n' });
    assertJob(await check(pull), 0);
    assert.deepEqual(pull.comments, others);
  }

  before(function () {
    if (!hasGit || process.platform === 'win32') this.skip();
  });
  after(removeTempDirs);

  describe('on GitHub', () => {
    const check = (pull: FakePull, options: Partial<GitHubRun> = {}) =>
      runGitHubJob(host, shop.repository, { job: 'check', event: 'pull_request', pull, ...options });

    before(() => setUp('github'));
    after(() => host.stop());

    it('annotates new violations in a shallow clone, and creates, updates and removes one comment', () =>
      checkCommentLifecycle(check, /^::error file=db\/orders\.sql,line=1,col=4,[^]*^db\/orders\.sql:1:4 /m));

    it('lists the cited records in place, in a repository without .context', async () => {
      shop.switchTo('plain', 'main');
      fs.rmSync(path.join(shop.dir, '.context'), { recursive: true });
      shop.push({ 'docs/adr/0007-queue.md': formatAdr('7. Use a queue') });
      const pull = openPull('jobs', { 'src/jobs.ts': '// See ADR-7.\n' }, { base: 'plain' });
      assertJob(await check(pull), 0);
      assert.match(pull.comments[0]?.body ?? '', /`ADR-7: Use a queue`\. Cited in `src\/jobs\.ts:1`/);
    });

    it('fails a pull request from a fork, and reports in the job summary', async () => {
      const pull = openPull('fork', VIOLATION, { isFork: true });
      const result = await check(pull);
      assertJob(result, 1, /^::warning::Couldn't update the comment\..* 403: .*read-only token/m);
      assert.match(result.summary, /Rule check: 1 error/);
      assert.deepEqual(pull.comments, []);
    });

    it('comments on a pull request that turns off a rule, with the violation that this hides', async () => {
      const exception = { '.context/rules.yml': 'exceptions:\n  - { rule: timestamptz, reason: Ask @ada }\n' };
      const pull = openPull('off', { ...VIOLATION, ...exception });
      assertJob(await check(pull), 0, /^::notice file=\.context\/rules\.yml,line=2,/m);
      assert.match(
        pull.comments[0]?.body ?? '',
        /Turns off timestamptz: Ask @\u200Bada`\n.*orders\.sql:1`: `Hidden error/,
      );
    });

    it('comments on a pull request that deletes .context', async () => {
      shop.switchTo('no-context', 'main');
      fs.rmSync(path.join(shop.dir, '.context'), { recursive: true });
      shop.push(VIOLATION);
      const pull = shop.repository.openPull({ branch: 'no-context' });
      assertJob(await check(pull), 0);
      assert.match(pull.comments[0]?.body ?? '', /Removes timestamptz`\n.*orders\.sql:1`: `Hidden error/);
    });

    it("doesn't pass by checking the base branch instead of the pull request", async () => {
      assertJob(
        await check(openPull('target', VIOLATION), { revision: 'main' }),
        78,
        /doesn't contain the pull request/,
      );
    });

    it('checks a project in a subfolder, with its own comment, even if the hub token is unusable', async () => {
      shop.switchTo('main');
      succeeded(await shop.ctx(['ci', 'setup', 'services/api', '--host', 'github', '--from', 'acme/ctx-hub@v1']));
      shop.push({ 'services/api/.context/rules/todo.md': "---\nforbid: 'TODO'\n---\n# File an issue\n" });
      const ofRoot = { id: host.createId(), user: 'github-actions[bot]', body: '<!-- ctx review -->\n\nThe root' };
      const pull = openPull(
        'api',
        { 'services/api/a.ts': '// TODO\n', 'b.ts': '// TODO\n' },
        { comments: [{ ...ofRoot }] },
      );
      const options = {
        workflow: 'ctx-services-api.yml',
        inputs: { strict: 'true' },
        secrets: { CTX_JOIN: 'not-a-hub-token' },
      };
      const result = await check(pull, options);
      assertJob(result, 1, /^::warning file=services\/api\/a\.ts,/m);
      assert.match(result.log, /Skipped entries from other projects/);
      assert.deepEqual(pull.comments[0], ofRoot);
      assert.match(pull.comments[1]?.body ?? '', /0 errors, 1 warning/);
    });
  });

  describe('on GitLab', () => {
    let secrets: Record<string, string>;
    const check = (pull: FakePull, options: Partial<GitLabRun> = {}) =>
      runGitLabJob(host, shop.repository, 'ctx-check', {
        source: 'push',
        branch: pull.branch,
        pull,
        secrets,
        ...options,
      });

    before(async () => {
      await setUp('gitlab');
      addCtxRepository(host);
      const token = host.createToken({ user: 'bot', repositories: ['acme/shop'], canPush: false, canPost: true });
      secrets = { CTX_COMMENT_TOKEN: `${token}\n` };
    });
    after(() => host.stop());

    it('finds the merge request of a branch pipeline, and creates, updates and removes one comment', () =>
      checkCommentLifecycle(check, /^db\/orders\.sql:1:4 {2}error/m));

    it('compares with the target branch in a merge request pipeline, and reports a missing token', async () => {
      openPull('release', VIOLATION);
      const pipeline = fs.readFileSync(path.join(shop.dir, '.gitlab-ci.yml'), 'utf8');
      const rules = 'test:\n  rules: [{ if: $CI_MERGE_REQUEST_IID }]\n';
      const files = { '.gitlab-ci.yml': pipeline.replace('test:\n', rules), 'db/fix.sql': 'at TIMESTAMP\n' };
      const result = await check(openPull('fix', files, { base: 'release' }), {
        source: 'merge_request_event',
        secrets: {},
      });
      assertJob(result, 1, /Couldn't comment, .* CTX_COMMENT_TOKEN\. A protected variable/);
      assert.match(result.log, /^db\/fix\.sql:1:4 [^]*^1 error\./m);
    });
  });
});
