// Called by `.ci/run`: checks the code, and then runs the suites at small scale. Requires root on Linux.
//   --all             also run the slow tests that main-tier.mts leaves out
//   --shard <i>/<n>   run only one of n shards, which together run everything once
//   --list            print the checks and tests instead of running them

import { parseArgs } from 'node:util';
import { checkNode, ensureTools, isStrict } from '../prepare.mjs';
import { installFromCondaForge } from '../programs/conda.mjs';
import {
  listBuildArgs,
  listParts,
  listSuites,
  printParts,
  selectParts,
  selectShard,
  withJobs,
} from '../runner/parts.mjs';
import { failure, print, runStage, runStages, startInBackground } from '../runner/scheduler.mjs';
import { check, install, prepare, wholeSuite } from '../runner/suites.mjs';
import { close, fileResults, NOTHING, total } from '../runner/summary.mjs';
import { saveTimes, sortLongestFirst, sumSeconds } from '../runner/times.mjs';
import { BUDGET_SECONDS, isInMainTier } from './main-tier.mts';
import { CI, listUnscheduledTests } from './plan.mjs';

/** Why the linters for workflows couldn't be installed. */
let linterProblem;

function lintWorkflows() {
  if (linterProblem === undefined) return check('actionlint', 'actionlint', []);
  print(`skipped: ${linterProblem}\n`);
  return { ...NOTHING, skipped: 1 };
}

const npmScript = (name, script) => wholeSuite(name, () => check(name, 'npm', ['run', '--silent', script]));

const CHECKS = [
  npmScript('lint', 'lint'),
  npmScript('types', 'types'),
  npmScript('format', 'format:check'),
  wholeSuite('actionlint', lintWorkflows),
  npmScript('tour', 'start'),
];

const WHOLE_RUN = [{ name: 'checks', suites: CHECKS, bail: true }, ...CI];
const MAIN_TIER = selectParts(WHOLE_RUN, isInMainTier);

function readOptions() {
  try {
    const { values } = parseArgs({
      options: { all: { type: 'boolean' }, shard: { type: 'string' }, list: { type: 'boolean' } },
    });
    const { shard = '1/1', list } = values;
    const tier = values.all ? WHOLE_RUN : MAIN_TIER;
    const [index, count] = shard.split('/').map(Number);
    if (!/^[1-9]\d*\/\d+$/.test(shard) || index > count)
      throw new Error(`Invalid shard "${shard}". Use one such as 3/8.`);
    if (count > listParts(tier).length) throw new Error(`There aren't enough tests for ${count} shards.`);
    return { plan: count === 1 ? tier : selectShard(tier, index, count), list };
  } catch (error) {
    console.error(`${error.message}\nUsage: .ci/run [--all] [--shard <i>/<n>] [--list]`);
    return process.exit(64);
  }
}

/** Adds the build to the checks' jobs. The tour also builds dist/, so the build must wait for it. */
function addBuild(jobs, testPlan) {
  const build = () => prepare('build', ['esbuild.mjs', ...listBuildArgs(testPlan)]);
  const tour = jobs.find(({ name }) => name === 'tour');
  if (tour === undefined) jobs.unshift({ name: 'build', run: build });
  else jobs[jobs.indexOf(tour)] = { ...tour, run: async () => total([await tour.run(), await build()]) };
}

async function runPlan(plan) {
  const parts = listParts(plan);
  const [checks, processes, applications] = plan.map(withJobs);
  addBuild(checks.jobs, plan.slice(1));
  const downloads = new Set(listSuites(plan).flatMap(({ download }) => download ?? []));
  processes.jobs.unshift(...[...downloads].map(install));

  // Tests in many suites are skipped without Debian's programs or the linters, so every shard installs them.
  const debianPackages = startInBackground(install('debian'));
  await ensureTools();
  linterProblem = installFromCondaForge(['actionlint', 'shellcheck']);
  const results = [...(await runStage(checks)), await debianPackages];
  if (isStrict && linterProblem !== undefined) results.push(failure(linterProblem));
  for (const file of listUnscheduledTests())
    results.push(failure(`No suite runs ${file}. Add it to scripts/tests/plan.mjs.`));

  if (total(results).failed > 0) console.log("\nThe tests didn't run, because a check failed.");
  else {
    results.push(...(await runStages([processes, applications])));
    saveTimes(listParts(WHOLE_RUN), [...results, ...fileResults]);
  }
  // A shard may get only files that are always skipped. The shard with a suite's longest file proves that it can run.
  const provenElsewhere = listSuites(WHOLE_RUN).filter((suite) => !parts.includes(sortLongestFirst(suite.parts)[0]));
  return close(results, { skippableSuites: provenElsewhere.map(({ name }) => name) });
}

/** Recorded times give the same verdict on every machine, and before the run has taken too long. */
function describeOverrun() {
  const seconds = Math.ceil(sumSeconds(listParts(MAIN_TIER)));
  if (seconds <= BUDGET_SECONDS) return undefined;
  return (
    `The recorded times of .ci/run add up to ${seconds} seconds, and its budget is ${BUDGET_SECONDS}. ` +
    'Make tests cheaper, or leave more of them to --all in scripts/tests/main-tier.mts.'
  );
}

checkNode();
const { plan, list } = readOptions();
const overrun = describeOverrun();
if (list) printParts(plan);
else if (overrun !== undefined) close([failure(overrun)]);
else await runPlan(plan);
