// `npm test`: runs the main suites in a few minutes. This script works in a fresh clone and doesn't require root. To
// run specific suites from plan.mjs, use `npm test -- --only unit,cli`. To run specific files, see test-files.mjs.
import { build, checkNode, ensureTestPackages } from './prepare.mjs';
import { CI, TEST, isNamed } from './plan.mjs';
import { testFiles } from './test-files.mjs';
import { close, runSuites } from './suites.mjs';

function chosen() {
  const at = process.argv.indexOf('--only');
  if (at === -1) return TEST;
  const names = (process.argv[at + 1] ?? '').split(',');
  const all = [...TEST, ...CI];
  const unknown = names.filter((name) => !all.some(isNamed([name])));
  if (unknown.length > 0) {
    console.error(`Unknown suite: ${unknown.join(', ')}. Choose from: ${all.map(({ name }) => name).join(', ')}.`);
    process.exit(64);
  }
  return all.filter(isNamed(names));
}

checkNode();
const args = process.argv.slice(2);
if (args.length > 0 && args[0] !== '--only') await testFiles(args);
else {
  const picked = chosen();
  await ensureTestPackages();
  build('--tests');
  close(await runSuites(picked));
}
