// `npm run bench [-- --only publish,fanout,… --quick]`: runs the benchmarks described in docs/reference/benchmarks.md.
// This script works even in a fresh clone.

import { build, checkNode, ensureTestPackages, runOrExit } from '../prepare.mjs';
import { WITHOUT_CERTIFICATES } from '../runner/suites.mjs';

checkNode();
await ensureTestPackages();
build('--bench');
Object.assign(process.env, WITHOUT_CERTIFICATES);
runOrExit(process.execPath, ['dist-test/bench/main.js', ...process.argv.slice(2)]);
