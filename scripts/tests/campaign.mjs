// `npm run campaign [-- --only part,part]`: runs all scalable tests at full size, which takes hours. Run the whole
// campaign before a release, and run the relevant parts after changing the store, the consensus code or the client.
// Some parts require root on Linux. Test counts and measurements are written to test-output/reliability.json.

import { build, checkNode, ensureTools, isStrict, root } from '../prepare.mjs';
import { testWithCurrentGit } from '../programs/current-git.mjs';
import { installMissing, TEST_PROGRAMS } from '../programs/debian.mjs';
import { testRealAgents } from '../programs/real-agents.mjs';
import { testRealForge } from '../programs/real-forge.mjs';
import { testRealServices } from '../programs/real-services.mjs';
import { ensureChrome } from '../programs/vscode-server.mjs';
import { beginReliability, figuresOf, reliabilityEnv, writeReliability } from '../runner/reliability.mjs';
import { failure, runStages } from '../runner/scheduler.mjs';
import { counted, mocha } from '../runner/suites.mjs';
import { close } from '../runner/summary.mjs';

const env = { CTX_TEST_SCALE: 'full', ...reliabilityEnv };
const patternsOf = (...folders) => folders.map((folder) => `${folder}/**/*.test.js`);
const tests = (name, ...folders) => ({ name, run: () => mocha(name, patternsOf(...folders), env) });
const node = (name, ...args) => ({ name, run: () => counted(name, process.execPath, args, reliabilityEnv) });

/** Each stage lists its slowest parts first. As in plan.mjs, tests that have deadlines never run beside VS Code. */
const STAGES = [
  {
    name: 'parts that use one core each',
    minJobs: 2,
    jobs: [
      tests('promises', 'unit', 'integration/modules', 'integration/cli', 'integration/agents', 'compat'),
      tests('team', 'fault-injection/team'),
      tests('mirror', 'fault-injection/mirror'),
      { name: 'current-git', run: () => testWithCurrentGit('current-git') },
      tests('failure-modes', 'fault-injection/failure-modes'),
      tests('simulation', 'fault-injection/simulation', 'integration/conformance/engine'),
      node('seeds', 'test/fault-injection/simulation/run.mjs', '--seeds', '50000'),
      tests('disks', 'fault-injection/real-disks'),
      tests('floods', 'fault-injection/floods'),
      { name: 'hubs', run: () => mocha('hubs', patternsOf('integration/cluster', 'integration/hub')) },
      node('windows', 'scripts/platforms/windows.mjs'),
      node('macos', 'scripts/platforms/macos.mjs'),
      node('canaries', 'test/fault-injection/mutants/canaries.mjs'),
    ],
  },
  {
    name: 'editors, browsers and agents',
    minJobs: 2,
    jobs: [
      node('oldest-vscode', 'test/integration/extension/run.mjs', '--only', 'floor-host,floor-vsix,floor-ui'),
      node('workbench', 'test/integration/extension/run.mjs', '--only', 'ui'),
      { name: 'real-agents', run: () => testRealAgents('real-agents', { all: true }) },
      tests('web', 'integration/web'),
    ],
  },
  {
    name: 'parts that measure time or use all cores',
    minJobs: 1,
    jobs: [
      tests('clusters', 'fault-injection/real-clusters'),
      tests('postgres', 'integration/postgres'),
      tests('semantic', 'integration/semantic'),
      { name: 'real-forge', run: () => testRealForge('real-forge', ['*'], env) },
      { name: 'real-services', run: () => testRealServices('real-services', ['*'], env) },
      tests('real-proxy', 'real-proxy'),
      tests('packaging', 'packaging'),
      tests('security', 'security'),
      node('mutants', 'test/fault-injection/mutants/run.mjs'),
      node('soak', 'scripts/tests/soak.mjs', '--minutes', '30'),
    ],
  },
];

const PROGRAMS = {
  ...TEST_PROGRAMS,
  cc: 'gcc',
  'mkfs.ext4': 'e2fsprogs',
  'firefox-esr': 'firefox-esr',
  haproxy: 'haproxy',
  tinyproxy: 'tinyproxy-bin',
};

function parseChosenParts() {
  const all = STAGES.flatMap(({ jobs }) => jobs.map(({ name }) => name));
  const [option, value = '', ...extraArgs] = process.argv.slice(2);
  if (option === undefined) return all;
  if (option === '--list') {
    console.log(JSON.stringify(all));
    process.exit(0);
  }
  const names = value.split(',');
  if (option === '--only' && extraArgs.length === 0 && names.every((name) => all.includes(name))) return names;
  console.error(`Usage: npm run campaign [-- --list | --only <part>[,<part>]]\nParts: ${all.join(', ')}`);
  process.exit(64);
}

process.chdir(root);
checkNode();
const names = parseChosenParts();
const problem = installMissing(PROGRAMS, ['libc6-dev']);
if (problem !== undefined) console.log(problem);
if (names.includes('web')) process.env.CTX_CHROME = ensureChrome();
await ensureTools();
build('--tests');
beginReliability();
const isChosen = ({ name }) => names.includes(name);
const results = await runStages(STAGES.map((stage) => ({ ...stage, jobs: stage.jobs.filter(isChosen) })));
const findResult = (part) => results.find(({ name }) => name === part);
const figures = {
  'simulation-seeds': figuresOf(findResult('seeds'), 'seeds', 'held', 'violations'),
  mutants: figuresOf(findResult('mutants'), 'planted', 'killed', 'survived'),
  canaries: figuresOf(findResult('canaries'), 'looked_for', 'found', 'missed'),
};
const suites = Object.fromEntries(results.map(({ name, ...counts }) => [name, counts]));
console.log(`\nResults: ${writeReliability('npm run campaign', suites, figures)}`);
close(isStrict && problem !== undefined ? [...results, failure(problem)] : results);
