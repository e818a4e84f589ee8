/**
 * Tests the release guarantee: on a machine that has only Node, one command installs ctx and a second command shows an
 * entry that another project shared. The tests install and start each release artifact the way a user would.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { startAgent } from '../../support/agent-client';
import { freePorts } from '../../support/cluster-processes';
import { run, tempDir, userEnv } from '../../support/processes';
import { DECISION_FIELDS, succeeded } from '../../support/projects';
import { fullScale } from '../../support/scale';

/** The oldest Node version that runs the bundles and, in the campaign, the newest LTS version. */
const NODES = fullScale ? ['24.15.0', '26.15.1'] : ['24.15.0'];
const ENTRY = 'Prices are integers in cents';
const FROM_CACHE = ['--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error'];

interface Server {
  readonly command: string;
  readonly args: readonly string[];
}

/** The package metadata in an MCP registry entry. */
interface Package {
  readonly runtimeHint: string;
  readonly identifier: string;
  readonly version: string;
  readonly packageArguments: readonly { readonly value: string }[];
}

const readJson = (...names: readonly string[]): unknown => JSON.parse(fs.readFileSync(path.join(...names), 'utf8'));

/** Serves an npm registry that contains only our package, standing in for the public registry. */
async function serveRegistry(out: string, tarball: string): Promise<http.Server> {
  const { packages } = readJson(out, 'server.json') as { packages: readonly [Package] };
  const [{ identifier: name, version }] = packages;
  const server = http.createServer((request, response) => {
    const { port } = server.address() as AddressInfo;
    if (request.url?.endsWith('.tgz') === true) return void response.end(fs.readFileSync(tarball));
    const { bin } = readJson('package.json') as { bin: object };
    const dist = { tarball: `http://127.0.0.1:${port}/${name}.tgz` };
    const versions = { [version]: { name, version, bin, dist } };
    response.statusCode = request.url === `/${name}` ? 200 : 404;
    response.end(JSON.stringify({ name, 'dist-tags': { latest: version }, versions }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return server;
}

/**
 * Defines the installation tests for a release.
 * @param out the folder with the release artifacts
 */
export function findsFirstEntry(out: string, version: string): void {
  for (const node of NODES) {
    describe(`on a machine with Node ${node}`, () => {
      const home = tempDir('ctx-machine');
      const nodes = path.join(home, 'node');
      const prefix = path.join(home, 'prefix');
      const tarball = path.join(out, `ctx-hub-${version}.tgz`);
      let env: NodeJS.ProcessEnv;
      let registry: http.Server | undefined;

      const type = async (folder: string, program: string, ...args: readonly string[]): Promise<string> => {
        const cwd = path.join(home, folder);
        fs.mkdirSync(cwd, { recursive: true });
        const running = run([program, ...args], { cwd, env });
        running.process.stdin?.end();
        return succeeded(await running.finished).stdout;
      };
      const findsIt = async (server: Server): Promise<void> => {
        const { command, args } = server;
        assert.equal(args.at(-1), 'mcp');
        const project = { dir: path.join(home, 'billing'), env };
        const agent = await startAgent(project, '2025-11-25', { command: [command, ...args.slice(0, -1)] });
        assert.match(await agent.call('search_team_knowledge', { query: 'prices' }), new RegExp(ENTRY));
        await agent.close();
      };

      before(async () => {
        const PATH = [path.join(prefix, 'bin'), nodes, process.env['PATH']].join(path.delimiter);
        const own = { PATH, npm_config_prefix: prefix, CTX_HUB_PORT: String((await freePorts(1))[0]) };
        env = userEnv(home, own);
        const name = `node-linux-${process.arch}`;
        const packages = path.join(home, 'packages');
        fs.mkdirSync(packages);
        fs.writeFileSync(path.join(packages, 'package.json'), '{}');
        // Uses this machine's npm settings and cache.
        const installing = run(['npm', 'install', '--ignore-scripts', ...FROM_CACHE, `${name}@${node}`], {
          cwd: packages,
        });
        succeeded(await installing.finished);
        fs.symlinkSync(path.join(packages, 'node_modules', name, 'bin'), nodes);
        assert.equal(await type('shop', 'node', '--version'), `v${node}\n`);
        registry = await serveRegistry(out, tarball);
      });
      after(async () => {
        registry?.close();
        await type('shop', 'ctx', 'hub', 'stop');
      });

      it('the npm package: npm install -g, then ctx init --share', async () => {
        await type('shop', 'npm', 'install', '--global', '--offline', ...FROM_CACHE.slice(1), tarball);
        await type('shop', 'ctx', 'init', '--share');
        await type('shop', 'ctx', 'add', 'convention', ENTRY, '--share');
        assert.match(await type('billing', 'ctx', 'init', '--share'), new RegExp(ENTRY));
        assert.match(await type('billing', 'ctx', 'search', 'prices'), new RegExp(ENTRY));
      });

      it('the extension: code --install-extension, then the bundled ctx search', async () => {
        const editors = (await import(pathToFileURL(path.resolve('scripts/programs/vscode-server.mjs')).href)) as {
          readonly CURRENT_VERSION: string;
          readonly ensureServer: (version: string) => { readonly main: string; readonly node: string };
        };
        const editor = editors.ensureServer(editors.CURRENT_VERSION);
        const places = [
          '--extensions-dir',
          path.join(home, 'extensions'),
          '--server-data-dir',
          path.join(home, 'editor'),
        ];
        const vsix = path.join(out, `ctx-hub-${version}.vsix`);
        await type('billing', editor.node, editor.main, '--install-extension', vsix, ...places);
        const ctx = path.join(home, 'extensions', `ctx-hub.ctx-hub-${version}`, 'dist/ctx.js');
        assert.match(await type('billing', 'node', ctx, 'search', 'prices'), new RegExp(ENTRY));
      });

      it('the plugin: an agent starts its hook and its server', async () => {
        const plugin = path.join(out, 'agent-plugin');
        for (const file of ['.mcp.json', 'codex/mcp.json', 'portable/mcp.json', 'antigravity/mcp_config.json'])
          await findsIt((readJson(plugin, file) as { mcpServers: { ctx: Server } }).mcpServers.ctx);
        type Hooks = readonly [{ readonly hooks: readonly [{ readonly command: string }] }];
        const { hooks } = readJson(plugin, 'hooks/hooks.json') as { hooks: { SessionStart: Hooks } };
        // The session hook lists new decisions and learnings, but not conventions.
        await type('shop', 'ctx', 'add', 'decision', 'Invoices are immutable', ...DECISION_FIELDS, '--share');
        await type('billing', 'ctx', 'connection', 'sync');
        const output = await type('billing', 'sh', '-c', hooks.SessionStart[0].hooks[0].command);
        assert.match(output, /Invoices are immutable/);
      });

      it('the MCP registry entry: a client starts the npm package', async () => {
        const [listed] = (readJson(out, 'server.json') as { packages: readonly [Package] }).packages;
        env['npm_config_registry'] = `http://127.0.0.1:${((registry ?? assert.fail()).address() as AddressInfo).port}`;
        // Use an empty prefix, or npx would find the globally installed package.
        env['npm_config_prefix'] = path.join(home, 'no-packages');
        const args = ['--yes', `${listed.identifier}@${listed.version}`];
        await findsIt({
          command: listed.runtimeHint,
          args: [...args, ...listed.packageArguments.map(({ value }) => value)],
        });
      });
    });
  }
}
