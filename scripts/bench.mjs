// `npm run bench [-- --only publish,fanout,… --quick]`: runs the benchmarks, even from a fresh clone. They are
// described in docs/benchmarks.md.
import { build, checkNode, ensureTestPackages, runOrEnd } from './prepare.mjs';
import { WITHOUT_CERTIFICATES } from './suites.mjs';

checkNode();
await ensureTestPackages();
build('--bench');
Object.assign(process.env, WITHOUT_CERTIFICATES);
runOrEnd(process.execPath, ['dist-test/bench/main.js', ...process.argv.slice(2)]);
