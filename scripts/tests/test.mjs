// `npm test`: runs the quick tests in two minutes. It works in a fresh clone, doesn't require root, and installs nothing
// outside the checkout. usage.mjs lists the ways to choose other tests.

import { build, checkNode, ensureTestPackages } from '../prepare.mjs';
import { listBuildArgs, listParts, listSuites, printParts, selectParts, withJobs } from '../runner/parts.mjs';
import { runStages } from '../runner/scheduler.mjs';
import { close } from '../runner/summary.mjs';
import { chooseChangedTests } from './changed.mjs';
import { CI, isQuick } from './plan.mjs';
import { testFiles } from './test-files.mjs';
import { exitWithUsage } from './usage.mjs';

const OTHER_COMMANDS = `These are the quick tests. To run the rest:
  npm test -- --changed                     The tests that your changes are likely to affect
  npm test -- --only slow,modules,stories   Slow unit and conformance tests, and more scenarios
  npm run test:extension                    The extension, in a real VS Code
  .ci/run                                   The checks and the main tests of every product (needs root)
  .ci/run --all                             Everything that must pass before a merge (needs root)`;

function chooseSuites(list = '') {
  const names = list.split(',');
  const known = listSuites(CI).map(({ name }) => name);
  const unknown = names.filter((name) => !known.includes(name));
  if (unknown.length > 0) exitWithUsage(`Unknown suite: ${unknown.join(', ')}. Choose from: ${known.join(', ')}.`);
  return { plan: selectParts(CI, (_, { name }) => names.includes(name)) };
}

/** @returns the plan, and a note on what it leaves out */
function chooseTests([option, value, ...extraArgs]) {
  if (extraArgs.length > 0) exitWithUsage(`Unexpected argument: ${extraArgs[0]}.`);
  if (option === '--only') return chooseSuites(value);
  if (option === '--changed') return chooseChangedTests(value);
  return { plan: selectParts(CI, isQuick), note: OTHER_COMMANDS };
}

async function testPlan({ plan, note }, isListing) {
  if (isListing || listParts(plan).length === 0) {
    printParts(plan);
    if (note !== undefined) console.error(note);
    return;
  }
  await ensureTestPackages();
  build(...listBuildArgs(plan));
  close(await runStages(plan.map(withJobs)), { note });
}

checkNode();
const args = process.argv.slice(2);
const choice = args.filter((arg) => arg !== '--list');
if ([undefined, '--only', '--changed'].includes(choice[0]))
  await testPlan(chooseTests(choice), args.includes('--list'));
else await testFiles(args);
