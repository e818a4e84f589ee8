/** How the action starts ctx, whatever Node.js the runner has. The other files here test the jobs themselves. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { sha256Hex } from '../../../../core/machine/files/sha256';
import { ACTION_MAIN, getInputVariables, type Values } from '../../../support/code-host/workflow';
import { type Finished, preloading, removeTempDirs, run, tempDir } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { writeFiles } from '../../../support/rule-project';

/** Stands in for ctx, and prints how it was started. */
const REPORTER = `console.log(JSON.stringify({ args: process.argv.slice(2), cwd: process.cwd(), env: process.env }));
  process.exitCode = Number(process.env.EXIT_CODE ?? 0);`;

interface Report {
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: Values;
}

const RELEASE = `node-v24.20.0-${process.platform}-${process.arch}`;
const OLD_NODE = { ...preloading('faults/other-node.cjs'), CTX_TEST_NODE_VERSION: '22.23.3' };

/** Writes a `node` that reports a version, and tells its scripts where it is from. */
function writeNode(folder: string, version: string, source: string): void {
  const script = `#!/bin/sh
    [ "$1" != --version ] || exec echo v${version}
    NODE_SOURCE=${source} exec '${process.execPath}' "$@"`;
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(path.join(folder, 'node'), script, { mode: 0o755 });
}

const readReport = (result: Finished): Report =>
  JSON.parse(succeeded(result).stdout.trim().split('\n').at(-1) ?? '') as Report;

describe('the action (needs a POSIX shell)', () => {
  const mirrorFiles = new Map<string, Buffer | string>();
  const mirror = http.createServer((request, response) => {
    const content = mirrorFiles.get(request.url ?? '');
    response.writeHead(content === undefined ? 404 : 200).end(content);
  });
  let dir: string;

  function runAction(inputs: Values, env: Values = {}): Promise<Finished> {
    const runnerEnv = {
      PATH: `${dir}/bin:${process.env['PATH'] ?? ''}`,
      RUNNER_TEMP: path.join(dir, 'temp'),
      NODEJS_ORG_MIRROR: `http://127.0.0.1:${(mirror.address() as AddressInfo).port}/`,
      ...getInputVariables({ job: 'check', ...inputs }, { 'github.token': 'job-token' }),
    };
    const command = [process.execPath, path.join(dir, 'action', ACTION_MAIN)];
    return run(command, { cwd: path.join(dir, 'workspace'), env: { ...runnerEnv, ...env } }).finished;
  }

  function publishNode(version = '24.20.0', checksum?: string): void {
    writeNode(path.join(dir, RELEASE, 'bin'), version, 'download');
    const archive = execFileSync('tar', ['-cz', RELEASE], { cwd: dir });
    const checksums = `0  node-v24.20.0-aix-ppc64.tar.gz\n${checksum ?? sha256Hex(archive)}  ${RELEASE}.tar.gz\n`;
    mirrorFiles.set('/latest-v24.x/SHASUMS256.txt', checksums).set(`/latest-v24.x/${RELEASE}.tar.gz`, archive);
  }

  before(async function () {
    if (process.platform === 'win32') this.skip();
    await once(mirror.listen(0, '127.0.0.1'), 'listening');
  });
  beforeEach(() => {
    dir = fs.realpathSync(tempDir());
    mirrorFiles.clear();
    for (const name of ['scripts/action', 'scripts/prepare.mjs'])
      fs.cpSync(name, path.join(dir, 'action', name), { recursive: true });
    writeFiles({ dir }, { 'action/dist/ctx.js': REPORTER, 'workspace/my api/README.md': '' });
    fs.mkdirSync(path.join(dir, 'temp'));
    writeNode(path.join(dir, 'bin'), '22.23.3', 'path');
  });
  after(() => {
    mirror.close();
    removeTempDirs();
  });

  it("passes its inputs on, and runs on the runner's own Node.js although the PATH has an old one", async () => {
    const inputs = { directory: 'my api', strict: 'true', comment: 'false', 'hub-token': 'hub-secret' };
    const { args, cwd, env } = readReport(await runAction(inputs, { CTX_HUB: 'hub', ACTIONS_RUNTIME_TOKEN: 'x' }));
    assert.deepEqual([args, cwd], [['ci', 'check', '--strict', '--no-comment'], path.join(dir, 'workspace/my api')]);
    assert.deepEqual([env['GITHUB_TOKEN'], env['CTX_JOIN'], env['CTX_HUB']], ['job-token', 'hub-secret', 'hub']);
    assert.doesNotMatch(Object.keys(env).join(), /NODE_SOURCE|INPUT_|RUNTIME_TOKEN/);
  });

  it("ends with ctx's exit code, or names a missing folder", async () => {
    assert.equal((await runAction({}, { EXIT_CODE: '75' })).code, 75);
    const { code, stderr } = await runAction({ directory: 'gone' });
    assert.equal(code, 78);
    assert.match(stderr, /gone doesn't exist/);
  });

  it("builds a version that isn't a release, without any token", async () => {
    fs.renameSync(path.join(dir, 'action/dist'), path.join(dir, 'built'));
    const build = `import fs from 'node:fs';
      fs.writeFileSync('${dir}/build-env', JSON.stringify(process.env));
      fs.renameSync('${dir}/built', '${dir}/action/dist');`;
    writeFiles({ dir }, { 'action/scripts/bundle.mjs': build });
    const result = await runAction({ 'source-token': 'a-token' }, { ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'id-token' });
    assert.equal(readReport(result).env['ACTIONS_ID_TOKEN_REQUEST_TOKEN'], 'id-token');
    assert.doesNotMatch(fs.readFileSync(path.join(dir, 'build-env'), 'utf8'), /-token/);
  });

  it('on an old Node.js, prefers a newer one on the PATH', async () => {
    writeNode(path.join(dir, 'bin'), '24.15.0', 'path');
    assert.equal(readReport(await runAction({}, OLD_NODE)).env['NODE_SOURCE'], 'path');
  });

  it('on an old Node.js, downloads one, and leaves nothing behind', async () => {
    publishNode();
    assert.equal(readReport(await runAction({}, OLD_NODE)).env['NODE_SOURCE'], 'download');
    assert.deepEqual(fs.readdirSync(path.join(dir, 'temp')), []);
  });

  for (const [fault, reason, publish] of [
    ['fails', /404/, () => undefined],
    ['is damaged', /checksum/, () => publishNode('24.20.0', 'f'.repeat(64))],
    ["can't be used", /doesn't run/, () => publishNode('24.1.0')],
  ] as const)
    it(`says what to do if the download ${fault}`, async () => {
      publish();
      const { code, stdout, stderr } = await runAction({}, OLD_NODE);
      assert.equal(code, 78);
      assert.match(stderr, /^Cannot download Node\.js: .* Install Node\.js 26 on the runner.*\n$/);
      assert.match(stderr, reason);
      assert.doesNotMatch(stdout, /"args"/);
    });
});
