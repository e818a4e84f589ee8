// Defines what `npm test` and `.ci/run` run. campaign.mjs defines the third tier.
import fs from 'node:fs';
import path from 'node:path';
import { root } from '../prepare.mjs';
import { testRealAgents } from '../programs/real-agents.mjs';
import { CORES } from '../runner/scheduler.mjs';
import { listTests } from '../build/sources.mjs';
import { check, counted, mocha } from '../runner/suites.mjs';
import { ensureChrome } from '../programs/vscode-server.mjs';

process.chdir(root);

/** The two main end-to-end scenarios, plus a quick test for each of the most common failures. */
export const STORIES = [
  'integration/cli/sharing/share-and-receive',
  'integration/cluster/three-nodes',
  'fault-injection/failure-modes/no-leader',
  'fault-injection/failure-modes/hub-unreachable-on-share',
  'fault-injection/failure-modes/torn-tail',
  'fault-injection/failure-modes/entries-missing-after-restore',
  'fault-injection/failure-modes/no-duplicates',
].map((name) => `${name}.test.js`);

/** Test files and folders that only the campaign runs, because a change rarely breaks them and they are expensive. */
const CAMPAIGN_ONLY = [
  'fault-injection/floods/',
  'fault-injection/real-clusters/',
  'fault-injection/real-disks/',
  // Rare faults of a cluster. The Raft simulation covers the same logic in `.ci/run`.
  ...['behind-proxies', 'bootstrap', 'clients-during-failover', 'discarded-entries', 'lost-voter', 'max-nodes'].map(
    (name) => `integration/cluster/${name}.test`,
  ),
  'integration/postgres/failover.test',
  // Loads the model five times. `.ci/run` tests it on one hub.
  'integration/semantic/engines.test',
  // Tests that `.ci/run` already runs on another kind of hub or in another browser.
  ...['permissions', 'restore-access'].map((name) => `integration/cluster/${name}.test`),
  ...['failure-modes', 'permissions', 'restore-access'].map((name) => `integration/postgres/${name}.test`),
  'integration/web/firefox.test',
  'integration/web/hub-deployments.test',
  // `.ci/run` installs the npm package instead.
  'packaging/install/git-install.test',
  // A benchmark.
  'security/tls-cost.test',
  // `.ci/run` runs the same jobs against stand-ins for the code hosts.
  'real-forge/',
  // These wait for Prometheus's real delays, and for Keycloak to start.
  'real-services/',
  // Loads the model. `.ci/run` tests against a stand-in for the proxy.
  'real-proxy/',
];

const isCampaignOnly = (file) => CAMPAIGN_ONLY.some((prefix) => file.startsWith(prefix));

/** Lists the bundles of a folder's test files, relative to dist-test/, except for those in the `stories` suite. */
export const filesOf = (folder) =>
  listTests(path.posix.join('test', folder))
    .map((file) => file.replace(/^test\//, '').replace(/\.ts$/, '.js'))
    .filter((file) => !STORIES.includes(file) && !isCampaignOnly(file));

/**
 * Splits a suite into jobs of a few files. Smaller jobs keep all cores busy until the end, but each one has to start a
 * process and warm up its compiled code.
 */
export function inBatches(name, files, filesPerJob, env, node) {
  const count = Math.ceil(files.length / filesPerJob);
  return Array.from({ length: count }, (_, batch) => files.filter((_, index) => index % count === batch)).map(
    (batch) => ({ name, files: batch, run: () => mocha(name, batch, env, node) }),
  );
}

/** Creates a suite from a folder's tests, named after the last path segment, such as `cli` for `integration/cli`. */
const folder = (dir, filesPerJob = 10) => inBatches(path.basename(dir), filesOf(dir), filesPerJob);

const extension = (name, args, env) => ({
  name,
  run: () => counted(name, process.execPath, ['test/integration/extension/run.mjs', ...args], env),
});

/** Tests the web UI in a real browser, installing the browser first if necessary and possible. */
const web = {
  name: 'web',
  files: filesOf('integration/web'),
  run: () => mocha('web', web.files, { CTX_CHROME: ensureChrome() }),
};

const realAgents = {
  name: 'real-agents',
  files: filesOf('real-agents'),
  run: () => testRealAgents('real-agents'),
};

const npmScript = (name, script) => ({ name, run: () => check(name, 'npm', ['run', '--silent', script]) });

/** A test that awaits nothing has no deadline to miss on a busy machine. */
const isSynchronous = (file) =>
  !/\b(?:await|async)\b/.test(fs.readFileSync(`test/${file.replace(/js$/, 'ts')}`, 'utf8'));

/** These tables need Git or a hub for every row, so `npm test` leaves them to `.ci/run`. */
const SLOW_TABLES = [
  'integration/conformance/permissions/one-node.test.js',
  'integration/modules/client/operations/plans.test.js',
  'integration/modules/client/share-states/histories.test.js',
  'unit/hub/mirror/pass.test.js',
];
export const isQuick = (file) => !SLOW_TABLES.includes(file);

const unitFiles = filesOf('unit').filter(isQuick);
const synchronousUnitTests = inBatches('unit', unitFiles.filter(isSynchronous), 30);

const quickSuites = [
  ...inBatches('conformance', filesOf('integration/conformance').filter(isQuick), 4),
  ...inBatches('stories', STORIES, 4),
  ...inBatches('modules', filesOf('integration/modules').filter(isQuick), 4),
  ...inBatches(
    'unit',
    unitFiles.filter((file) => !isSynchronous(file)),
    15,
  ),
];

/**
 * Returns the two stages of a run. VS Code, browsers and AI agents take every core for seconds at a time, so tests that
 * have deadlines never run beside them. Each list starts with its longest jobs, so that the stage ends evenly.
 */
const stages = (processJobs, applicationJobs) => [
  { name: 'processes', jobs: processJobs, minJobs: CORES + 1, maxJobs: 3 * CORES },
  { name: 'editors, browsers and agents', jobs: applicationJobs, minJobs: CORES, maxJobs: CORES + 1 },
];

/** The extension host's suites for the main job: sharing entries and checking rules. */
const MAIN_JOB_IN_EDITOR = '^(?:activation|local hub|sharing|rule diagnostics) ';

export const TEST = stages(quickSuites, [
  extension('extension', ['--only', 'host'], { CTX_TEST_GREP: MAIN_JOB_IN_EDITOR }),
  ...synchronousUnitTests,
]);

export const CHECKS = [npmScript('lint', 'lint'), npmScript('types', 'types'), npmScript('format', 'format:check')];

/** It takes minutes, so it starts first and has a job of its own. */
const CHANGE_MATRIX = 'integration/cli/writing/change-matrix.test.js';
const otherCliFiles = filesOf('integration/cli').filter((file) => file !== CHANGE_MATRIX);

export const CI = stages(
  [
    ...inBatches('cli', [CHANGE_MATRIX], 1),
    ...folder('packaging/install', 4),
    ...folder('integration/semantic'),
    ...folder('integration/cluster', 5),
    ...folder('integration/postgres', 4),
    ...folder('fault-injection/team'),
    ...folder('fault-injection/mirror'),
    ...folder('compat', 5),
    ...folder('fault-injection/failure-modes'),
    ...folder('security'),
    ...inBatches('cli', otherCliFiles, 10),
    ...folder('integration/agents'),
    ...folder('integration/hub'),
    // The release test needs the VS Code server, which has been installed by now.
    ...folder('packaging/release'),
    ...inBatches('tables', SLOW_TABLES, 1),
    ...quickSuites,
  ],
  [
    realAgents,
    // A VS Code window costs about a minute of CPU time, so only the campaign runs the other workbench scenarios.
    extension('workbench', ['--only', 'ui', '--files', 'two-windows,unread,rule-diagnostics']),
    extension('extension', ['--only', 'host']),
    web,
    ...folder('fault-injection/simulation', 2),
    ...inBatches('mutant-anchors', filesOf('fault-injection/mutants'), 1),
    ...synchronousUnitTests,
  ],
);

/** Lists the test files that no tier runs, such as those in a new folder. The extension's runner finds its own. */
export function listUnscheduledTests() {
  const scheduled = new Set(CI.flatMap(({ jobs }) => jobs.flatMap(({ files = [] }) => files)));
  return filesOf('.').filter((file) => !scheduled.has(file) && !file.startsWith('integration/extension/'));
}
