// `npm test -- --changed [<commit>]`: chooses the tests that a diff is likely to affect, and describes what is left out.
//
// It chooses:
// - Changed tests, and tests that use a changed helper or quote a changed file's path.
// - Unit, module and simulation tests that import a changed file, even indirectly.
// - Tests of the built products that import a changed file directly or are named after it, such as `ci-setup.test.ts`
//   for `setup.ts`. affected.mjs also links some source folders to test folders.
// - After any change to a product, the main sharing scenario and the checks of the layers and mutants.

import { spawnSync } from 'node:child_process';
import { PRODUCT_SOURCES, sourceOf } from '../build/sources.mjs';
import { listParts, listSuites, selectParts } from '../runner/parts.mjs';
import { findAffectedTests } from './affected.mjs';
import { CI, MAIN_STORY } from './plan.mjs';
import { exitWithUsage } from './usage.mjs';

/** Any change to a product can break these. */
const PRODUCT_TESTS = [MAIN_STORY, 'unit/layers.test.js', 'fault-injection/mutants/anchors.test.js'].map(sourceOf);

/** The commands for affected tests that this run leaves out, by folder. Only the campaign runs the remaining ones. */
const OTHER_COMMANDS = [
  ['test/integration/extension/', 'npm run test:extension'],
  ['test/real-agents/', 'npm test -- --only real-agents'],
];

function git(...args) {
  const { status, stdout, stderr, error } = spawnSync('git', args, { encoding: 'utf8', maxBuffer: Infinity });
  if (status !== 0) exitWithUsage(`"git ${args.join(' ')}" failed. ${error?.message ?? stderr.trim()}`);
  return stdout;
}

/** Lists the files that differ from where this branch left `base`, whether they are committed, edited or new. */
function listChangedFiles(base) {
  const start = git('merge-base', '--end-of-options', base, 'HEAD').trim();
  const tracked = git('diff', '--name-only', '--no-renames', '-z', start, '--');
  const untracked = git('ls-files', '--others', '--exclude-standard', '-z');
  return (tracked + untracked).split('\0').filter((file) => file !== '');
}

function findCommand(test) {
  const suite = listSuites(CI).find(({ parts }) => parts.map(sourceOf).includes(test));
  if (suite !== undefined) return `npm test -- --only ${suite.name}`;
  return OTHER_COMMANDS.find(([folder]) => test.startsWith(folder))?.[1] ?? 'npm run campaign';
}

function describeUnchosenSuites(chosen) {
  return listSuites(CI).flatMap(({ name, parts }) => {
    const count = parts.filter((part) => !chosen.has(sourceOf(part))).length;
    if (count === 0) return [];
    return count === parts.length ? name : `${name} (${count} of ${parts.length} files)`;
  });
}

const formatList = (heading, items) => (items.length === 0 ? [] : [`${heading}:`, ...items.map((item) => `  ${item}`)]);

/** @returns the plan, and a note on what it leaves out */
export function chooseChangedTests(base = 'main') {
  const files = listChangedFiles(base);
  if (files.length === 0)
    return {
      plan: [],
      note: `Nothing has changed since ${base}, so no tests ran. To test the last commit, run "npm test -- --changed HEAD~".`,
    };
  const testsByFile = findAffectedTests(files);
  const changesProduct = files.some((file) => PRODUCT_SOURCES.includes(file.split('/')[0]));
  const affected = new Set([...testsByFile.values(), changesProduct ? PRODUCT_TESTS : []].flat());
  const plan = selectParts(CI, (part, { installsPrograms }) => !installsPrograms && affected.has(sourceOf(part)));
  const chosen = new Set(listParts(plan).map(sourceOf));
  const commands = new Set([...affected].filter((test) => !chosen.has(test)).map(findCommand));
  const unmatched = files.filter((file) => testsByFile.get(file).length === 0);
  const lines = [
    `Files changed since ${base}: ${files.length}. Test files chosen: ${chosen.size}.`,
    `Left out, but in .ci/run --all: lint, types, format, ${describeUnchosenSuites(chosen).join(', ')}.`,
    ...formatList('Some affected tests need a download or take long. To run them', [...commands]),
    ...formatList('No tests were found for these changed files', unmatched),
  ];
  return { plan, note: lines.join('\n') };
}
