/**
 * Tests that `npm run release` writes the artifacts for every distribution channel to one folder. The release is built
 * in a copy of the working tree.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { agentPlugins } from '../../support/agent-plugins';
import { listDocPages } from '../../support/doc-pages';
import { git } from '../../support/git';
import { brokenLinks } from '../../support/links';
import { removeTempDirs, tempDir } from '../../support/processes';
import { findsFirstEntry } from './first-entry';

const VERSION = '7.8.9';
const REPOSITORY = 'https://github.com/acme/ctx-hub';
const SCHEMA = 'static.modelcontextprotocol.io/schemas/2025-12-11/server.schema.json';

/** Lists the top-level files and folders that a release needs. Ignored folders hold gigabytes of test programs. */
function listReleaseSources(): string[] {
  const files = git('.', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  const names = new Set(['dist', ...files.split('\0').map((file) => file.split('/')[0] ?? '')]);
  return [...names].filter((name) => name !== 'test' && fs.existsSync(name));
}

const ALLOWED = [
  'ARCHITECTURE.md',
  'CHANGELOG.md',
  'CONTRIBUTING.md',
  'LICENSE',
  'README.md',
  'SECURITY.md',
  ...Object.keys(agentPlugins()).filter((name) => name.startsWith('agent-plugin/')),
  'agent-plugin/.claude-plugin/icon.png',
  'agent-plugin/README.md',
  'agent-plugin/skills/team-knowledge/SKILL.md',
  'dist/ThirdPartyNotices.txt',
  'dist/commands.js',
  'dist/ctx.js',
  'dist/diagrams.js',
  'dist/english-words.js',
  'dist/extension.js',
  'dist/hub.js',
  'dist/language-server.js',
  'dist/mcp.js',
  'dist/mirror.js',
  'dist/model.js',
  'dist/names.js',
  'dist/onnxruntime.wasm',
  'dist/page-index.js',
  'dist/uninstall.js',
  ...listDocPages(),
  'media/activity.svg',
  'media/icon.png',
  'media/pictures/agents-dark.png',
  'media/pictures/agents-light.png',
  'media/pictures/code-dark.png',
  'media/pictures/code-light.png',
  'media/pictures/document-light.png',
  'media/pictures/entry-light.png',
  'media/pictures/feed-dark.png',
  'media/pictures/feed-light.png',
  'media/pictures/invite-dark.png',
  'media/pictures/invite-light.png',
  'media/pictures/news-light.png',
  'media/pictures/page.png',
  'media/pictures/rules-light.png',
  'media/pictures/search-dark.png',
  'media/pictures/search-light.png',
  'media/pictures/share-light.png',
  'media/pictures/violation-dark.png',
  'media/pictures/violation-light.png',
  'media/pictures/write-dark.png',
  'media/pictures/write-light.png',
  'package.json',
];

/** Files that are renamed during packaging. */
const PACKED_AS: Readonly<Record<string, string>> = {
  'CHANGELOG.md': 'changelog.md',
  'README.md': 'readme.md',
  LICENSE: 'LICENSE.txt',
};

/** Lists the file names in a ZIP file's central directory. */
function namesIn(file: string): readonly string[] {
  const bytes = fs.readFileSync(file);
  const names: string[] = [];
  for (let at = bytes.indexOf('PK\u0001\u0002'); at !== -1; at = bytes.indexOf('PK\u0001\u0002', at + 46))
    names.push(bytes.toString('utf8', at + 46, at + 46 + bytes.readUInt16LE(at + 28)));
  return names;
}

describe('a release', function () {
  this.timeout(300_000);
  const copy = tempDir('ctx-release');
  const out = path.join(copy, 'release', VERSION);
  const vsix = path.join(out, `ctx-hub-${VERSION}.vsix`);
  const schemas = path.join(copy, 'schemas');
  const release = (...args: readonly string[]): SpawnSyncReturns<string> => {
    // A release changes the version number in the lockfile, so restore the lockfile that the packages were installed
    // from.
    fs.copyFileSync('package-lock.json', path.join(copy, 'package-lock.json'));
    const words = ['scripts/release/release.mjs', ...args, '--no-checks', '--schemas', schemas];
    return spawnSync(process.execPath, words, { cwd: copy, encoding: 'utf8' });
  };
  const readJson = (...names: readonly string[]): Record<string, unknown> =>
    JSON.parse(fs.readFileSync(path.join(...names), 'utf8')) as Record<string, unknown>;
  const writeSchema = (address: string, schema: object): void => {
    fs.mkdirSync(path.join(schemas, path.dirname(address)), { recursive: true });
    fs.writeFileSync(path.join(schemas, address), JSON.stringify(schema));
  };

  before(() => {
    execFileSync(process.execPath, ['scripts/build/tools.mjs']);
    for (const name of listReleaseSources()) fs.cpSync(name, path.join(copy, name), { recursive: true });
    fs.mkdirSync(path.join(copy, 'test'));
    for (const name of ['package.json', 'package-lock.json'])
      fs.copyFileSync(path.join('test', name), path.join(copy, 'test', name));
    // Link each package separately, so that nothing done in the copy can remove this tree's packages.
    for (const folder of ['node_modules', 'test/node_modules']) {
      fs.mkdirSync(path.join(copy, folder));
      for (const name of fs.readdirSync(folder))
        fs.symlinkSync(path.resolve(folder, name), path.join(copy, folder, name), 'junction');
    }
  });
  after(removeTempDirs);

  it('requires a version that is in the changelog', () => {
    assert.match(release('next').stderr, /specify a version/);
    assert.match(release(VERSION).stderr, /CHANGELOG\.md has no section "## 7\.8\.9"/);
  });

  it("fails if a file does not match its registry's schema", () => {
    const changelog = path.join(copy, 'CHANGELOG.md');
    const text = fs.readFileSync(changelog, 'utf8').replace(/^(?=## )/m, `## ${VERSION}\n\n- Something new\n\n`);
    fs.writeFileSync(changelog, text);
    writeSchema(SCHEMA, { required: ['something-new'] });
    const { status, stderr } = release(VERSION, '--repository', REPOSITORY, '--out', path.join(copy, 'refused'));
    assert.equal(status, 65);
    assert.match(stderr, /^server\.json: .*something-new/m);
  });

  it('does not empty a folder that contains unrelated files', () => {
    const { status, stderr } = release(VERSION, '--out', path.join(copy, 'docs'));
    assert.equal(status, 65);
    assert.match(stderr, /docs contains files that aren't release artifacts/);
    assert.ok(fs.existsSync(path.join(copy, 'docs', 'hosting', 'team.md')));
  });

  it('contains the package, the extension, registry entries, release notes and checksums', () => {
    writeSchema(SCHEMA, { required: ['name', 'packages'] });
    const { status, stderr, stdout } = release(VERSION, '--repository', REPOSITORY);
    assert.equal(status, 0, stderr);
    assert.match(stdout, /^Skipped schema validation:\n {2}\.claude-plugin\/marketplace\.json: https:/m);
    assert.match(stdout, /^ {2}agent-plugin\/antigravity\/plugin\.json: no known schema$/m);
    assert.doesNotMatch(stdout, /^ {2}server\.json: /m);
    assert.deepEqual(fs.readdirSync(out).sort(), [
      '.claude-plugin',
      'SHA256SUMS',
      'agent-plugin',
      `ctx-hub-${VERSION}.tgz`,
      `ctx-hub-${VERSION}.vsix`,
      'notes.md',
      'server.json',
    ]);
    assert.equal(fs.readFileSync(path.join(out, 'notes.md'), 'utf8').trim(), '- Something new');
    execFileSync('sha256sum', ['--check', '--quiet', 'SHA256SUMS'], { cwd: out });
    for (const folder of ['portable', '.claude-plugin', '.codex-plugin', 'antigravity'])
      assert.equal(readJson(out, 'agent-plugin', folder, 'plugin.json')['version'], VERSION, folder);
  });

  it('the MCP registry entry and the npm package reference each other', () => {
    const packed = execFileSync('tar', ['-xzOf', `ctx-hub-${VERSION}.tgz`, 'package/package.json'], { cwd: out });
    const manifest = JSON.parse(packed.toString()) as Record<string, unknown>;
    const entry = readJson(out, 'server.json');
    assert.equal(entry['name'], 'io.github.acme/ctx-hub');
    assert.equal(manifest['mcpName'], entry['name']);
    const [npm] = entry['packages'] as readonly Record<string, unknown>[];
    assert.deepEqual([npm?.['identifier'], npm?.['version']], [manifest['name'], manifest['version']]);
  });

  it('the extension contains only allowlisted files and is under 13 MiB', () => {
    const folder = 'extension/';
    const packed = namesIn(vsix).filter((name) => name.startsWith(folder));
    const files = packed.map((name) => name.slice(folder.length));
    assert.deepEqual(files.sort(), ALLOWED.map((name) => PACKED_AS[name] ?? name).sort());
    assert.deepEqual(brokenLinks('extension/README.md', ALLOWED), []);
    const { size } = fs.statSync(vsix);
    assert.ok(size > 100_000 && size <= 13 * 1024 * 1024, `${size} bytes`);
  });

  findsFirstEntry(out, VERSION);
});
