/** The build preserves string literals, and the built code produces readable stack traces. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { ctx, removeTempDirs, tempDir } from '../../support/processes';
import { newProject, succeeded, type CliProject } from '../../support/projects';

interface Build {
  readonly bundleProducts: (outdir: string, plugins: [], define: Record<string, string>) => Promise<unknown>;
}

const CODE_LIKE_TEXT = 'import fs from "node:fs"; import("node:os"); export { a as b }; größer 漢字';

describe('the built CLI', () => {
  let project: CliProject;
  let dist: string;
  let cache: string;

  /** Runs a command twice. The second run uses the code cache that a successful first run leaves behind. */
  async function runTwice(args: readonly string[], nodeOptions = '') {
    const env = { ...project.env, NODE_OPTIONS: nodeOptions, CTX_CODE_CACHE: cache };
    const options = { cwd: project.dir, env, program: path.join(dist, 'ctx.js') };
    return [await ctx(args, options), await ctx(args, options)];
  }

  before(async () => {
    dist = tempDir('ctx-build');
    const { bundleProducts } = (await import(pathToFileURL(path.resolve('esbuild.mjs')).href)) as Build;
    await bundleProducts(dist, [], { CTX_VERSION: JSON.stringify(CODE_LIKE_TEXT) });
    project = await newProject('shop');
  });
  beforeEach(() => (cache = tempDir('ctx-code-cache')));
  after(removeTempDirs);

  it('preserves a string that looks like an import', async () => {
    // A bare --version is handled before the commands are loaded.
    for (const result of await runTwice(['list', '--version'])) {
      assert.equal(succeeded(result).stdout, `${CODE_LIKE_TEXT}\n`);
    }
    assert.equal(fs.readdirSync(cache).length, 1);
  });

  it('reports the function and line of a crash, with and without the code cache', async () => {
    const preload = path.join(tempDir(), 'break-stdout.cjs');
    fs.writeFileSync(preload, `process.stdout.write = () => { throw new Error('injected failure'); };`);
    const crash = () => runTwice(['list', '--json'], `--require ${JSON.stringify(preload)}`);
    const uncached = await crash();
    await runTwice(['list', '--json']);
    assert.equal(fs.readdirSync(cache).length, 1);
    const lines = fs.readFileSync(path.join(dist, 'commands.js'), 'utf8').split('\n');
    for (const { code, stderr } of [...uncached, ...(await crash())]) {
      assert.equal(code, 70, stderr);
      assert.match(stderr, /injected failure/);
      // The bundler appends a number to names that occur in several modules.
      const [, line] = /at runList\d* \(.*commands\.js:(\d+):\d+\)/.exec(stderr) ?? assert.fail(stderr);
      assert.match(lines[Number(line) - 1] ?? '', /^.{0,80}\.stdout\(.{0,160}$/);
    }
  });
});
