// Defines what `npm test` and `.ci/run --all` run. main-tier.mts and campaign.mjs define the other tiers.

import path from 'node:path';
import { listTests } from '../build/sources.mjs';
import { root } from '../prepare.mjs';
import { testRealAgents } from '../programs/real-agents.mjs';
import { ensureChrome } from '../programs/vscode-server.mjs';
import { listParts } from '../runner/parts.mjs';
import { CORES } from '../runner/scheduler.mjs';
import { counted, mocha, mochaSuite, wholeSuite } from '../runner/suites.mjs';

process.chdir(root);

/** The main job from end to end, through the built CLI and a real hub. */
export const MAIN_STORY = 'integration/cli/sharing/share-and-receive.test.js';

/** The two main end-to-end scenarios, plus a quick test for each of the most common failures. */
export const STORIES = [
  MAIN_STORY,
  ...[
    'integration/cluster/three-nodes',
    'fault-injection/failure-modes/no-leader',
    'fault-injection/failure-modes/hub-unreachable-on-share',
    'fault-injection/failure-modes/torn-tail',
    'fault-injection/failure-modes/entries-missing-after-restore',
    'fault-injection/failure-modes/no-duplicates',
  ].map((name) => `${name}.test.js`),
];

/** Test files and folders that only the campaign runs, because a change rarely breaks them and they are expensive. */
const CAMPAIGN_ONLY = [
  'fault-injection/floods/',
  'fault-injection/real-clusters/',
  'fault-injection/real-disks/',
  // Rare faults of a cluster. The Raft simulation covers the same logic in `.ci/run --all`.
  ...['behind-proxies', 'bootstrap', 'clients-during-failover', 'discarded-entries', 'lost-voter', 'max-nodes'].map(
    (name) => `integration/cluster/${name}.test`,
  ),
  // Loads the model five times. `.ci/run --all` tests it on one hub.
  'integration/semantic/engines.test',
  // Tests that `.ci/run --all` already runs on another kind of hub or in another browser.
  ...['permissions', 'restore-access'].map((name) => `integration/cluster/${name}.test`),
  ...['failure-modes', 'permissions', 'restore-access'].map((name) => `integration/postgres/${name}.test`),
  'integration/web/firefox.test',
  'integration/web/hub-deployments.test',
  // `.ci/run --all` installs the npm package instead.
  'packaging/install/git-install.test',
  // A benchmark.
  'security/tls-cost.test',
  // `.ci/run --all` runs the same jobs against stand-ins for the code hosts.
  'real-forge/',
  // These wait for Prometheus's real delays, and for Keycloak to start.
  'real-services/',
  // Loads the model. `.ci/run --all` tests against a stand-in for the proxy.
  'real-proxy/',
];

const isCampaignOnly = (file) => CAMPAIGN_ONLY.some((prefix) => file.startsWith(prefix));

/** Lists the bundles of a folder's test files, relative to dist-test/, except for those in the `stories` suite. */
export const filesOf = (folder) =>
  listTests(path.posix.join('test', folder))
    .map((file) => file.replace(/^test\//, '').replace(/\.ts$/, '.js'))
    .filter((file) => !STORIES.includes(file) && !isCampaignOnly(file));

/** The unit and conformance files that take the most CPU time, which `npm test` has no room for. */
export const SLOW = [
  'integration/conformance/engine/raft-cluster',
  'integration/conformance/permissions/one-node',
  'unit/core/base/blocks.oracle',
  'unit/core/client/agent-files/config-edit',
  'unit/core/client/cache/read-marks',
  'unit/core/client/local-index',
  'unit/core/machine/git/default-branch',
  'unit/core/documents/guides/parse-guide',
  'unit/core/integrations/import/arbitrary-text',
  'unit/core/integrations/import/replacements',
  'unit/core/machine/cache-db/queries',
  'unit/core/machine/cache-db/rebuild-cache',
  'unit/core/machine/cache-db/version-links',
  'unit/core/machine/database/database',
  'unit/core/model/context-files/add-inputs',
  'unit/core/model/context-files/merge-model',
  'unit/core/model/protocol/secret-scanner',
  'unit/core/rules/checks/pattern-options',
  'unit/core/rules/generated-files',
  'unit/core/rules/resource-limits',
  'unit/core/reading/search/search',
  'unit/core/reading/search/spellings',
  'unit/hub/mirror/guides',
  'unit/hub/mirror/limits',
  'unit/hub/mirror/pass',
  'unit/hub/mirror/private-pages',
  'unit/hub/mirror/upgrade',
  'unit/hub/web-data/entry-index',
  'unit/test-runner',
  'unit/test-selection',
].map((name) => `${name}.test.js`);

/** Whether `npm test` runs a part of `CI`. */
export const isQuick = (part, suite) => part === MAIN_STORY || ['unit', 'conformance'].includes(suite.name);

/** Creates a suite from a folder's tests, named after the last path segment, such as `cli` for `integration/cli`. */
function folder(dir, filesPerJob = 10) {
  const files = filesOf(dir).filter((file) => !SLOW.includes(file));
  return mochaSuite(path.basename(dir), files, filesPerJob);
}

/**
 * Marks a suite that downloads what it needs, so that `--changed` leaves it out.
 * @param download the group in install-programs.mjs that `.ci/run --all` fetches ahead of time
 */
const installing = (suite, download) => ({ ...suite, installsPrograms: true, download });

function extension(name, ...args) {
  const run = () => counted(name, process.execPath, ['test/integration/extension/run.mjs', ...args]);
  return installing(wholeSuite(name, run), 'vscode');
}

const realAgents = wholeSuite('real-agents', () => testRealAgents('real-agents'));

/** Tests the web UI in a real browser, installing the browser first if necessary and possible. */
const web = { ...folder('integration/web'), run: (files) => mocha('web', files, { CTX_CHROME: ensureChrome() }) };

/**
 * The two stages of a run. VS Code, browsers and AI agents take every core for seconds at a time, so tests that have
 * deadlines never run beside them.
 */
export const CI = [
  {
    name: 'processes',
    minJobs: CORES + 1,
    maxJobs: 3 * CORES,
    suites: [
      folder('unit', 60),
      folder('integration/conformance'),
      mochaSuite('slow', SLOW, 6),
      mochaSuite('stories', STORIES, 4),
      folder('integration/modules', 4),
      folder('integration/cli'),
      folder('integration/agents'),
      folder('integration/hub'),
      folder('integration/cluster', 5),
      folder('integration/postgres', 4),
      installing(folder('integration/semantic')),
      folder('fault-injection/team'),
      folder('fault-injection/mirror'),
      folder('fault-injection/failure-modes'),
      folder('compat', 5),
      folder('security'),
      installing(folder('packaging/install', 4)),
      installing(folder('packaging/release'), 'vscode'),
    ],
  },
  {
    name: 'editors, browsers and agents',
    minJobs: CORES,
    maxJobs: CORES + 1,
    suites: [
      installing(realAgents, 'agents'),
      // A VS Code window costs about a minute of CPU time, so only the campaign runs the other workbench scenarios.
      extension('two-windows', '--only', 'ui', '--files', 'two-windows'),
      extension('workbench', '--only', 'ui', '--files', 'unread,questions,rule-diagnostics'),
      extension('extension', '--only', 'host'),
      installing(web),
      folder('fault-injection/simulation', 2),
      mochaSuite('mutant-anchors', filesOf('fault-injection/mutants'), 1),
    ],
  },
];

/** The runners for the extension and for real agents find their own files. */
const HAS_OWN_RUNNER = /^(?:integration\/extension|real-agents)\//;

/** Lists the test files that no tier runs, such as those in a new folder. */
export function listUnscheduledTests() {
  const scheduled = new Set(listParts(CI));
  return filesOf('.').filter((file) => !scheduled.has(file) && !HAS_OWN_RUNNER.test(file));
}
