// `npm test`: runs the main suites in a few minutes. This script works in a fresh clone and doesn't require root. To
// run specific suites from plan.mjs, use `npm test -- --only unit,cli`. To run specific files, see test-files.mjs.
import { CI, TEST } from './plan.mjs';
import { build, checkNode, ensureTestPackages } from '../prepare.mjs';
import { runStage, runStages, startInBackground } from '../runner/scheduler.mjs';
import { install } from '../runner/suites.mjs';
import { close } from '../runner/summary.mjs';
import { testFiles } from './test-files.mjs';

async function buildAll() {
  await ensureTestPackages();
  build('--tests');
}

async function testSuites(names) {
  const known = new Set(CI.flatMap(({ jobs }) => jobs.map(({ name }) => name)));
  const unknown = names.filter((name) => !known.has(name));
  if (unknown.length > 0) {
    console.error(`Unknown suite: ${unknown.join(', ')}. Choose from: ${[...known].join(', ')}.`);
    process.exit(64);
  }
  await buildAll();
  close(
    await runStages(CI.map((stage) => ({ ...stage, jobs: stage.jobs.filter(({ name }) => names.includes(name)) }))),
  );
}

async function testMainSuites() {
  const downloads = [install('browser'), install('vscode')].map(startInBackground);
  await buildAll();
  const [processes, applications] = TEST;
  close([...(await runStage(processes)), ...(await Promise.all(downloads)), ...(await runStage(applications))]);
}

checkNode();
const args = process.argv.slice(2);
if (args.length === 0) await testMainSuites();
else if (args[0] === '--only') await testSuites((args[1] ?? '').split(','));
else await testFiles(args);
