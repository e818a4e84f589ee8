// Which tests run when. `npm test` runs those that find faults soonest, `.ci/run` adds the others at small size, and
// `npm run campaign` runs all that have a full size.
import fs from 'node:fs';
import path from 'node:path';
import { check, counted, mocha } from './suites.mjs';
import { ensureChrome } from './vscode-server.mjs';

/** The two main stories, and a quick test for each of the most common failures. */
const STORIES = [
  'integration/cli/share-and-receive',
  'integration/cluster/three-nodes',
  'fault-injection/failure-modes/no-leader',
  'fault-injection/failure-modes/hub-unreachable-on-share',
  'fault-injection/failure-modes/torn-tail',
  'fault-injection/failure-modes/entries-missing-after-restore',
  'fault-injection/failure-modes/no-duplicates',
].map((name) => `${name}.test.js`);

/** The test files of a folder, without those of the suite `stories`. */
function filesOf(folder) {
  const all = fs.readdirSync(path.join('dist-test', folder), { recursive: true });
  const tests = all.filter((file) => file.endsWith('.test.js')).sort();
  return tests.map((file) => [folder, ...file.split(path.sep)].join('/')).filter((file) => !STORIES.includes(file));
}

/** A suite with the tests of one folder. It's named after the last part of the path: `cli` for `integration/cli`. */
const folder = (dir) => {
  const name = path.basename(dir);
  return { name, run: () => mocha(name, filesOf(dir)) };
};

/** Two suites with every other file, because two processes share the cores better than one. */
const halves = (folder) =>
  [0, 1].map((half) => {
    const name = `${path.basename(folder)} ${half + 1}/2`;
    return {
      name,
      run: () =>
        mocha(
          name,
          filesOf(folder).filter((_, at) => at % 2 === half),
        ),
    };
  });

const extension = (name, legs) => ({
  name,
  run: () => counted(name, process.execPath, ['test/integration/extension/run.mjs', '--only', legs]),
});

/** The web UI in a real browser, which is installed where that is possible. */
const web = {
  name: 'web',
  run: () => {
    process.env.CTX_CHROME ??= ensureChrome();
    return mocha('web', ['integration/web/**/*.test.js']);
  },
};

const script = (name, npmScript) => ({ name, run: () => check(name, 'npm', ['run', '--silent', npmScript]) });

/** Runs at low priority, so that it uses what the others leave idle. */
const planted = {
  name: 'mutants of changed files',
  run: () =>
    counted('mutants of changed files', process.execPath, [
      'test/fault-injection/mutants/run.mjs',
      '--changed',
      '--minutes',
      '5',
    ]),
};

/** In both lists the longest suites start first, so that all lanes end at about the same time. */
export const TEST = [
  extension('extension', 'host'),
  ...halves('unit'),
  { name: 'stories', run: () => mocha('stories', STORIES) },
  folder('packaging/install'),
  ...['compat', 'fault-injection/simulation', 'integration/conformance'].map(folder),
];

export const CI = [
  extension('workbench', 'ui'),
  ...['fault-injection/failure-modes', 'integration/cli', 'security'].flatMap(halves),
  planted,
  ...['integration/cluster', 'integration/postgres', 'integration/agents'].map(folder),
  script('lint', 'lint'),
  extension('packed extension in the oldest VS Code', 'floor-vsix'),
  web,
  ...['integration/hub', 'fault-injection/floods', 'packaging/release'].map(folder),
  script('types', 'types'),
  script('format', 'format:check'),
];

/** `cli` chooses both of its halves. */
export const isNamed =
  (names) =>
  ({ name }) =>
    names.includes(name) || names.includes(name.replace(/ \d\/\d$/, ''));
