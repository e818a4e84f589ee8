// `npm run test:conformance`: runs every test case under $RAFT_TESTDATA. The last line of output is `N passed, N
// failed, N skipped`.

import { build, checkNode, ensureTestPackages } from '../prepare.mjs';
import { mocha } from '../runner/suites.mjs';

checkNode();
await ensureTestPackages();
build('--tests');
const { passed, failed, skipped } = await mocha('conformance', ['integration/conformance/**/*.test.js']);
console.log(`\n${passed} passed, ${failed} failed, ${skipped} skipped`);
process.exitCode = failed > 0 ? 1 : 0;
