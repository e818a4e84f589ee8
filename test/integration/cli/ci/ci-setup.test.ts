/** `ctx ci setup`, and the validity of the CI configuration that we generate, document and use ourselves. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { planGitLabPipeline } from '../../../support/code-host/gitlab-runner';
import { formatSqlRule } from '../../../support/code-host/hosted-project';
import { ACTION_MAIN } from '../../../support/code-host/workflow';
import { listDocPages } from '../../../support/doc-pages';
import { commit, git } from '../../../support/git';
import { nodesOf, textOf } from '../../../support/markdown';
import { hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, projectAt, succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';

const SETUP = ['ci', 'setup', '--from', 'acme/ctx-hub@v1'];
const HUB = `hub.example.org:9900/${'k'.repeat(43)}`;
const hasLinters = ['actionlint', 'shellcheck'].every((name) => spawnSync(name, ['--version']).status === 0);

function createRepository(files: Record<string, string>, remote?: string): CliProject {
  const project = projectAt(tempDir());
  git(project, 'init', '-q');
  if (remote !== undefined) git(project, 'remote', 'add', 'origin', remote);
  writeFiles(project, files);
  return project;
}

const readFile = ({ dir }: CliProject, file: string): string => fs.readFileSync(path.join(dir, file), 'utf8');

const WORKFLOW = '.github/workflows/ctx.yml';
const readWorkflow = (project: CliProject) =>
  parse(readFile(project, WORKFLOW)) as { on: object; jobs: Record<string, { if: string; 'runs-on': unknown }> };

describe('ctx ci setup (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTempDirs);

  it('shares from the default branch, and writes nothing if it is unknown', async () => {
    const shop = createRepository({ [WORKFLOW]: '' });
    git(shop, 'switch', '-qc', 'stable');
    commit(shop);
    git(shop, 'switch', '-qc', 'add-ci');
    const { code, stderr } = await shop.ctx([...SETUP, '--connect']);
    assert.deepEqual([code, git(shop, 'status', '--porcelain')], [78, '']);
    assert.match(stderr, /init\.defaultBranch/);

    git(shop, 'remote', 'add', 'upstream', 'git@github.example:acme/shop.git');
    git(shop, 'update-ref', 'refs/remotes/upstream/stable', 'stable');
    git(shop, 'remote', 'set-head', 'upstream', 'stable');
    writeFiles(shop, { [WORKFLOW]: 'jobs:\n  share:\n    steps: [{ with: { command: share } }]\n' });
    succeeded(await shop.ctx([...SETUP, '--force']));
    assert.match(readFile(shop, WORKFLOW), /push: \{ branches: \['?stable'?\] \}/);
  });

  it("refuses to share from another branch than the host's default, but sets up the other jobs", async () => {
    const shop = createRepository({ 'a.txt': '' }, 'git@github.example:acme/shop.git');
    commit(shop);
    for (const name of ['main', 'develop']) git(shop, 'update-ref', `refs/remotes/origin/${name}`, 'HEAD');
    writeFiles(shop, { 'api/.context/project.yml': 'defaultBranch: develop\n' });
    for (const host of ['github', 'gitlab']) {
      const { code, stderr } = await shop.ctx([...SETUP, '--connect', '--host', host, 'api']);
      assert.deepEqual([code, git(shop, 'status', '--porcelain', '-uall')], [78, '?? api/.context/project.yml\n']);
      assert.match(stderr, /only from the code host's default branch, main, .* develop/);
    }
    succeeded(await shop.ctx([...SETUP, 'api']));
    git(shop, 'remote', 'set-head', 'origin', 'develop');
    writeFiles(shop, { '.github/workflows/ctx-api.yml': 'jobs: { share: {} }' });
    succeeded(await shop.ctx([...SETUP, '--force', 'api']));
    assert.match(readFile(shop, '.github/workflows/ctx-api.yml'), /branches: \['develop'\]/);
  });

  it("doesn't share from the default branch of a template", async () => {
    const shop = createRepository({ [WORKFLOW]: 'jobs: { share: {} }' }, 'git@github.example:acme/shop.git');
    commit(shop);
    git(shop, 'remote', 'add', 'upstream', 'git@github.example:acme/template.git');
    for (const name of ['origin/main', 'upstream/master']) git(shop, 'update-ref', `refs/remotes/${name}`, 'HEAD');
    succeeded(await shop.ctx([...SETUP, '--force']));
    assert.match(readFile(shop, WORKFLOW), /branches: \['main'\]/);
  });

  it('creates the project, follows a source, writes the index and the workflow, and is safe to repeat', async () => {
    const source = createRepository(formatSqlRule('Use TIMESTAMPTZ'));
    commit(source);
    const shop = createRepository({}, 'git@github.example:acme/shop.git');
    const args = [...SETUP, '--follow', path.relative(shop.dir, source.dir), 'services/api'];
    assert.match(succeeded(await shop.ctx(args)).stdout, /^Wrote \.github\/workflows\/ctx-services-api\.yml$/m);
    assert.match(readFile(shop, 'services/api/AGENTS.md'), /`\*\*\/\*\.sql`: 1 rule/);
    commit(shop);
    assert.match(succeeded(await shop.ctx(args)).stdout, /CI configuration is up to date/);

    const changed = await shop.ctx([...args, '--auto-merge']);
    assert.deepEqual([changed.code, git(shop, 'status', '--porcelain')], [73, '']);
    succeeded(await shop.ctx([...args, '--auto-merge', '--force']));
    assert.match(readFile(shop, '.github/workflows/ctx-services-api.yml'), /auto-merge: true/);
    succeeded(await shop.ctx([...args, '--auto-merge', '--one-file-per-entry']));
    assert.ok(fs.existsSync(path.join(shop.dir, 'services/api/.context/entries')));
  });

  for (const [host, file, current, shareJob] of [
    ['github', WORKFLOW, 'jobs: { share: {}, update: { steps: [{}, { with: { auto-merge: true } }] } }', /job: share/],
    ['gitlab', '.gitlab/ctx.yml', 'include: [{ inputs: { share: true, auto-merge: true } }]', /share: true/],
  ] as const) {
    it(`on ${host}, keeps the share job in a clone that isn't connected, and says that auto-merge is off`, async () => {
      const shop = createRepository({ [file]: current });
      const upgrade = [...SETUP, '--host', host, '--force'];
      assert.match(succeeded(await shop.ctx(upgrade)).stderr, /no longer merge automatically/);
      assert.match(readFile(shop, file), shareJob);
      const { stderr } = succeeded(await shop.ctx([...upgrade, '--runs-on', 'linux']));
      assert.doesNotMatch(stderr, /automatically|add --runs-on/);
    });
  }

  for (const [host, file, variable] of [
    ['github', WORKFLOW, '${{ vars.CTX_HUB }}'],
    ['gitlab', '.gitlab/ctx.yml', '$HUB_ADDRESS'],
  ] as const) {
    it(`on ${host}, asks for ID tokens only with --hub, and keeps the address or its variable`, async () => {
      const shop = createRepository({});
      const setup = [...SETUP, '--host', host];
      succeeded(await shop.ctx(setup));
      assert.doesNotMatch(readFile(shop, file), /id-token| hub:/);
      const { stderr } = succeeded(await shop.ctx([...setup, '--hub', ` ${HUB}\n`, '--force']));
      assert.match(stderr, /\| ctx hub link --from -$/m);
      assert.doesNotMatch(readFile(shop, file) + stderr, /CTX_JOIN|CTX_SHARE/);
      assert.match(succeeded(await shop.ctx(setup)).stdout, /up to date/);
      writeFiles(shop, { [file]: readFile(shop, file).replaceAll(`'${HUB}'`, variable) });
      succeeded(await shop.ctx([...setup, '--force']));
      assert.ok(readFile(shop, file).includes(`hub: "${variable}"`), readFile(shop, file));
    });
  }

  const STEP_INPUTS = ['strict: true', 'comment: false', 'hub-token: ${{ secrets.OUR_HUB }}'];
  for (const [host, file, anchor, inputs] of [
    ['github', WORKFLOW, /^( +)hub-token: .*/m, STEP_INPUTS],
    ['gitea', '.gitea/workflows/ctx.yml', /^( +)hub-token: .*/m, STEP_INPUTS],
    [
      'gitlab',
      '.gitlab/ctx.yml',
      /^( +)repository: .*/m,
      ['repository: $MIRROR', 'strict: true', 'image: our/node:26'],
    ],
  ] as const) {
    it(`on ${host}, keeps the inputs and the checkout action that it finds, except auto-merge`, async () => {
      const shop = createRepository({});
      const setUp = async (version: string, ...args: string[]): Promise<string> => {
        succeeded(await shop.ctx(['ci', 'setup', '--host', host, '--from', `acme/ctx-hub@${version}`, ...args]));
        return readFile(shop, file);
      };
      const generated = await setUp('v1', '--auto-merge');
      const edited = generated
        .replace(anchor, (_, indent: string) => inputs.map((input) => indent + input).join('\n'))
        .replaceAll('checkout@v7', 'checkout@0a1b2c3d');
      writeFiles(shop, { [file]: edited.replaceAll('\n', '\r\n') });

      const expected = edited.replaceAll('v1', 'v2').replace(/ +auto-merge: true\n/, '');
      const upgraded = await setUp('v2', '--force');
      assert.deepEqual(parse(upgraded), parse(expected));
      assert.equal(await setUp('v2'), upgraded);
    });
  }

  it("rejects --hub on Gitea, and anything but a hub's public address", async () => {
    const shop = createRepository({});
    for (const [host, address, message] of [
      ['gitea', HUB, /use hub tokens/],
      ['github', 'hub.example.org:9900', /ctx hub address/],
      ['github', '', /ctx hub address/],
    ] as const) {
      const { code, stderr } = await shop.ctx([...SETUP, '--host', host, '--hub', address]);
      assert.deepEqual([code, git(shop, 'status', '--porcelain')], [64, '']);
      assert.match(stderr, message);
    }
  });

  it("writes no workflow if the host is unknown or a source can't be followed", async () => {
    const shop = createRepository({}, 'https://git.example/acme/github-tools.git');
    assert.match((await shop.ctx(SETUP)).stderr, /Add --host github, gitea or gitlab/);
    assert.deepEqual(fs.readdirSync(shop.dir), ['.git']);
    const failed = await shop.ctx([...SETUP, '--host', 'github', '--follow', './missing']);
    assert.equal(failed.code, 69);
    assert.match(failed.stderr, /Setup stopped before writing the CI configuration/);
    assert.ok(!fs.existsSync(path.join(shop.dir, '.github')));
  });

  it('never creates a GitLab merge request pipeline that would hide failing tests in the branch pipeline', async () => {
    const pull = { number: 1, base: 'main' };
    const listJobs = async (pipeline: string | undefined): Promise<string[][]> => {
      const shop = createRepository(pipeline === undefined ? {} : { '.gitlab-ci.yml': pipeline });
      succeeded(await shop.ctx([...SETUP, '--host', 'gitlab']));
      return (['push', 'merge_request_event'] as const).map((source) => {
        const jobs = planGitLabPipeline((file) => readFile(shop, file), { source, branch: 'change', pull });
        assert.notEqual(jobs.get('ctx-check')?.allow_failure, true);
        return [...jobs.keys()];
      });
    };
    assert.deepEqual(await listJobs('test: { script: [a] }\n'), [['ctx-check', 'test'], []]);
    assert.deepEqual(await listJobs('test: { script: [a], rules: [{ if: $CI_MERGE_REQUEST_IID }] }\n'), [
      [],
      ['ctx-check', 'test'],
    ]);
    assert.deepEqual(await listJobs(undefined), [['ctx-check'], []]);
  });

  it("uses one of the GitLab pipeline's own stages", async () => {
    const shop = createRepository({ '.gitlab-ci.yml': 'stages: [.pre, verify, deploy]\n' });
    succeeded(await shop.ctx(SETUP));
    assert.match(readFile(shop, '.gitlab/ctx.yml'), /stage: 'verify'/);
  });

  it('runs only the check in a merge queue', async () => {
    const shop = createRepository({});
    succeeded(await shop.ctx([...SETUP, '--host', 'github']));
    const { on, jobs } = readWorkflow(shop);
    assert.ok('merge_group' in on);
    const inQueue = Object.entries(jobs).filter(([, job]) => /== 'merge_group'|!=/.test(job.if));
    assert.deepEqual(
      inQueue.map(([name]) => name),
      ['check'],
    );
  });

  it('chooses the runners, and keeps them when it replaces the workflow', async () => {
    const shop = createRepository({}, 'git@github.example:acme/shop.git');
    const listRunners = (): unknown[] => Object.values(readWorkflow(shop).jobs).map((job) => job['runs-on']);
    succeeded(await shop.ctx([...SETUP, '--runs-on', 'self-hosted, linux', '--runs-on', '2024']));
    const labels = ['self-hosted', 'linux', '2024'];
    assert.deepEqual(listRunners(), [labels, labels]);
    assert.match(succeeded(await shop.ctx(SETUP)).stdout, /up to date/);

    const edited = readFile(shop, WORKFLOW).replace(/runs-on: .*/, 'runs-on:\n      group: ${{ vars.RUNNERS }}');
    writeFiles(shop, { [WORKFLOW]: edited });
    succeeded(await shop.ctx([...SETUP, '--force', '--auto-merge']));
    assert.deepEqual(listRunners(), [{ group: '${{ vars.RUNNERS }}' }, labels]);
    for (const label of ['', 'a,', 'a\nb: c', '${{ x }}'])
      assert.equal((await shop.ctx([...SETUP, '--force', '--runs-on', label])).code, 64, label);

    succeeded(await shop.ctx([...SETUP, '--host', 'gitlab', '--runs-on', 'intranet']));
    succeeded(await shop.ctx([...SETUP, '--host', 'gitlab', '--force', '--auto-merge']));
    assert.match(readFile(shop, '.gitlab/ctx.yml'), /^\.ctx-job:\n {2}tags: \[intranet\]$/m);
  });

  for (const [existing, folder] of [
    ['README.md', '.gitea'],
    ['.github/workflows/test.yml', '.github'],
    ['.forgejo/workflows/test.yml', '.forgejo'],
  ] as const) {
    it(`on Gitea, writes to ${folder} in a repository with ${existing}, so that no workflow is hidden`, async () => {
      const shop = createRepository({ [existing]: '\n' }, 'git@gitea.example:acme/shop.git');
      assert.match(succeeded(await shop.ctx(SETUP)).stderr, /Gitea loads acme\/ctx-hub from github\.com/);
      const from = 'https://gitea.example:3000/acme/ctx-hub@v1';
      assert.doesNotMatch(succeeded(await shop.ctx([...SETUP, '--from', from, '--force'])).stderr, /github\.com/);
      assert.ok(readFile(shop, `${folder}/workflows/ctx.yml`).includes(`- uses: ${from}\n`));
      assert.match((await shop.ctx([...SETUP, '--from', from, '--host', 'github'])).stderr, /Only Gitea can load/);
    });
  }

  it("doesn't corrupt a .gitlab-ci.yml that isn't UTF-8", async () => {
    const shop = createRepository({});
    const file = path.join(shop.dir, '.gitlab-ci.yml');
    const bytes = Buffer.from('# Café\nstages: [test]\n', 'latin1');
    fs.writeFileSync(file, bytes);
    assert.match((await shop.ctx(SETUP)).stderr, /\.gitlab-ci\.yml is not UTF-8/);
    assert.deepEqual(fs.readFileSync(file), bytes);
  });

  it(`passes actionlint and shellcheck${hasLinters ? '' : " (they aren't installed)"}`, async function () {
    if (!hasLinters) this.skip();
    const shop = createRepository({ 'action.yml': fs.readFileSync('action.yml', 'utf8'), [ACTION_MAIN]: '' });
    succeeded(await shop.ctx([...SETUP, '--host', 'github', '--auto-merge', "it's here"]));
    succeeded(await shop.ctx([...SETUP, '--host', 'github', '--hub', HUB, 'linked']));
    const documented = listDocPages()
      .flatMap((page) => nodesOf(fs.readFileSync(page, 'utf8'), 'code').map(textOf))
      .filter((text) => /^on:/m.test(text) && /^jobs:/m.test(text));
    assert.ok(documented.length > 0);
    // actionlint doesn't check the scripts in a GitLab template, so wrap them in a workflow.
    succeeded(await shop.ctx([...SETUP, '--host', 'gitlab']));
    const jobs = (['change', 'main'] as const).flatMap((branch) => [
      ...planGitLabPipeline((file) => readFile(shop, file), { source: 'schedule', branch }).values(),
    ]);
    const scripts = jobs.map((job) => [...(job.before_script ?? []), ...(job.script ?? [])].join('\n'));
    // After GitLab fills in an input, shellcheck sees a comparison of two constants.
    const steps = scripts.map((run) => ({
      run: `# shellcheck disable=SC2050\n${run}`,
    }));
    const generated = path.join(shop.dir, '.github/workflows');
    const workflows = [
      ...fs.readdirSync(generated).map((file) => fs.readFileSync(path.join(generated, file), 'utf8')),
      ...documented,
      JSON.stringify({ on: 'push', jobs: { scripts: { 'runs-on': 'ubuntu-latest', steps } } }),
    ];
    // actionlint checks an action's inputs only if the action is local.
    for (const [index, text] of workflows.entries())
      writeFiles(shop, { [`.github/workflows/${index}.yml`]: text.replaceAll(/uses: acme\/ctx-hub@\S+/g, 'uses: ./') });
    const { status, stdout, stderr } = spawnSync('actionlint', ['-oneline'], { cwd: shop.dir, encoding: 'utf8' });
    assert.equal(status, 0, stdout + stderr);
  });
});
