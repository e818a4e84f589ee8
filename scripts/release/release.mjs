// `npm run release -- 0.2.0`: runs the checks, builds the release and writes the artifacts to `release/0.2.0/`. This
// script doesn't publish the artifacts. Publish them manually, or push a tag to run .github/workflows/release.yml.
//
//   --repository URL   The GitHub repository. Needed only once, because it's saved in package.json.
//   --out DIR          Write the artifacts to a different folder.
//   --no-checks        Skip the checks, if `npm test` has already passed.
//   --schemas DIR      Read schemas from DIR/<host>/<path> instead of the network.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { build, checkNode, ensureTools, root, runOrExit } from '../prepare.mjs';
import { checkSchemas } from './schemas.mjs';

/** The longest description that the MCP registry accepts. */
const MAX_DESCRIPTION = 100;
const RELEASED = /^(?:\.claude-plugin|agent-plugin|notes\.md|server\.json|SHA256SUMS|ctx-hub-[\d.]+\.(?:tgz|vsix))$/;

function fail(reason) {
  console.error(`release: ${reason}`);
  process.exit(65);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    repository: { type: 'string' },
    out: { type: 'string' },
    'no-checks': { type: 'boolean', default: false },
    schemas: { type: 'string' },
  },
});
const [version = ''] = positionals;
if (!/^\d+\.\d+\.\d+$/.test(version)) fail('specify a version, for example: npm run release -- 0.2.0');

const resolveFromRoot = (...names) => path.join(root, ...names);
const readJson = (...names) => JSON.parse(fs.readFileSync(resolveFromRoot(...names), 'utf8'));
const json = (value) => `${JSON.stringify(value, null, 2)}\n`;
const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();

/** Returns this version's changelog section, without its heading. */
function readReleaseNotes() {
  const sections = fs.readFileSync(resolveFromRoot('CHANGELOG.md'), 'utf8').split(/^(?=## )/m);
  const section = sections.find(
    (candidate) => candidate.startsWith(`## ${version}`) && !/^\d/.test(candidate.slice(3 + version.length)),
  );
  if (section === undefined) fail(`CHANGELOG.md has no section "## ${version}"`);
  return section.replace(/^.*\n+/, '');
}

/** Updates every file that contains the version or the repository URL. */
function stamp() {
  const manifest = readJson('package.json');
  const url = (values.repository ?? manifest.repository?.url)?.replace(/^git\+|\.git$/g, '');
  const githubMatch = /^https:\/\/github\.com\/([\w.-]+\/[\w.-]+)$/.exec(url ?? '');
  if (url !== undefined && githubMatch === null) fail(`${url} must have the form https://github.com/owner/name`);
  const repository = url && {
    repository: { type: 'git', url: `git+${url}.git` },
    homepage: `${url}#readme`,
    bugs: { url: `${url}/issues` },
    // The MCP registry requires this field to match the name in the registry entry.
    mcpName: `io.github.${githubMatch[1]}`,
  };
  const stamped = { ...manifest, version, ...repository };
  fs.writeFileSync(resolveFromRoot('package.json'), json(stamped));
  // The version appears twice in the lockfile: at the top level and in the root package.
  for (const [file, maxReplacements] of [
    ['package-lock.json', 2],
    ...['portable/', '.claude-plugin/', '.codex-plugin/', 'antigravity/'].map((folder) => [
      `agent-plugin/${folder}plugin.json`,
      1,
    ]),
  ]) {
    let text = fs.readFileSync(resolveFromRoot(file), 'utf8');
    let matchCount = 0;
    text = text.replace(/"version": "[^"]+"/g, (match) =>
      matchCount++ < maxReplacements ? `"version": "${version}"` : match,
    );
    fs.writeFileSync(resolveFromRoot(file), text);
  }
  return stamped;
}

/** The MCP registry entry. Schema: https://static.modelcontextprotocol.io/schemas/2025-12-11/server.schema.json */
const registryEntry = ({ name, displayName, mcpName, repository }) => ({
  $schema: 'https://static.modelcontextprotocol.io/schemas/2025-12-11/server.schema.json',
  name: mcpName,
  title: displayName,
  description: readJson('agent-plugin', 'portable', 'plugin.json').description.slice(0, MAX_DESCRIPTION),
  version,
  repository: { url: repository.url.replace(/^git\+|\.git$/g, ''), source: 'github' },
  packages: [
    {
      registryType: 'npm',
      identifier: name,
      version,
      runtimeHint: 'npx',
      transport: { type: 'stdio' },
      packageArguments: [{ type: 'positional', value: 'mcp' }],
    },
  ],
});

checkNode();
const notes = readReleaseNotes();
const out = path.resolve(values.out ?? resolveFromRoot('release', version));
// The output folder is about to be emptied, so make sure that it contains only release artifacts.
if (fs.existsSync(out) && !fs.readdirSync(out).every((name) => RELEASED.test(name))) {
  fail(`${out} contains files that aren't release artifacts. Choose an empty folder`);
}
if (!values['no-checks']) {
  const changed = git('status', '--porcelain');
  if (changed !== '') fail(`commit or discard these changes first:\n${changed}`);
  runOrExit('npm', ['test', '--silent']);
}
await ensureTools();
const manifest = stamp();

fs.rmSync(out, { recursive: true, force: true });
fs.mkdirSync(out, { recursive: true });
// Copying these two folders lets the output folder serve as a plugin marketplace.
for (const name of ['.claude-plugin', 'agent-plugin'])
  fs.cpSync(resolveFromRoot(name), path.join(out, name), { recursive: true });
fs.writeFileSync(path.join(out, 'notes.md'), notes);
if (manifest.mcpName === undefined) {
  console.log(
    'Skipped server.json for the MCP registry, because package.json has no repository. Pass --repository URL.',
  );
} else fs.writeFileSync(path.join(out, 'server.json'), json(registryEntry(manifest)));
const { invalid, unchecked } = await checkSchemas(out, values.schemas);
if (invalid.length > 0) fail(`these files failed schema validation:\n${invalid.join('\n')}`);
if (unchecked.length > 0) console.log(`Skipped schema validation:\n  ${unchecked.join('\n  ')}`);

build();
runOrExit(process.execPath, ['scripts/release/package-cli.mjs', '--no-build', '--out', out]);
runOrExit(process.execPath, [
  'scripts/release/package.mjs',
  '--no-build',
  '--out',
  path.join(out, `ctx-hub-${version}.vsix`),
]);

const files = fs
  .readdirSync(out, { recursive: true })
  .filter((name) => fs.statSync(path.join(out, name)).isFile())
  .sort();
const sums = files.map((name) => {
  const sum = createHash('sha256')
    .update(fs.readFileSync(path.join(out, name)))
    .digest('hex');
  return `${sum}  ${name.replaceAll('\\', '/')}\n`;
});
fs.writeFileSync(path.join(out, 'SHA256SUMS'), sums.join(''));
console.log(`${out}:\n${[...files, 'SHA256SUMS'].map((name) => `  ${name}`).join('\n')}`);
if (!values['no-checks']) {
  console.log(
    `\nNext: git commit -am "Version ${version}" && node scripts/release/tag-release.mjs && git push origin HEAD v${version}`,
  );
}
