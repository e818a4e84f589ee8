// Called by `.ci/run`: checks the code, and then runs the suites at small scale. Requires root on Linux.
import { installFromCondaForge } from '../programs/conda.mjs';
import { CHECKS, CI, listUnscheduledTests } from './plan.mjs';
import { checkNode, ensureTools, isStrict } from '../prepare.mjs';
import { failure, print, runStage, runStages, startInBackground } from '../runner/scheduler.mjs';
import { check, install, prepare } from '../runner/suites.mjs';
import { close, NOTHING, total } from '../runner/summary.mjs';

/** The tour (`npm start`) also builds dist/. */
const build = {
  name: 'tour and build',
  run: async () =>
    total([
      await check('tour', 'npm', ['start', '--silent']),
      await prepare('build', ['esbuild.mjs', '--if-changed', '--tests']),
    ]),
};

/** Also puts the linters on the PATH, for the tests of the workflows that ctx generates. */
function lintWorkflows() {
  const problem = installFromCondaForge(['actionlint', 'shellcheck']);
  if (problem === undefined) return check('actionlint', 'actionlint', []);
  if (isStrict) return failure(problem);
  print(`skipped: ${problem}\n`);
  return { ...NOTHING, skipped: 1 };
}

checkNode();
const debianPackages = startInBackground(install('debian'));
await ensureTools();
const results = await runStage({ name: 'checks', jobs: [...CHECKS, build], bail: true });
for (const file of listUnscheduledTests())
  results.push(failure(`No suite runs ${file}. Add it to scripts/tests/plan.mjs.`));
if (total(results).failed === 0) results.push(await lintWorkflows());
results.push(await debianPackages);
if (total(results).failed > 0) console.log("\nThe tests didn't run, because a check failed.");
else {
  const [processes, applications] = CI;
  const downloads = [install('vscode'), install('agents')];
  results.push(...(await runStages([{ ...processes, jobs: [...downloads, ...processes.jobs] }, applications])));
}
close(results);
