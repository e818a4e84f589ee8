// `npm run test:conformance`: runs every test case under $RAFT_TESTDATA. The last line of output is `N passed, N
// failed, N skipped`.
//
// The cases are those of etcd-io/raft (Apache-2.0). Those for features that we lack, such as joint consensus, are
// skipped.
//
//   git clone https://github.com/etcd-io/raft ../raft
//   git -C ../raft checkout cdfbeed3149e6dd1c7881853d8ed5993ffcd6be2
//   RAFT_TESTDATA=../raft npm run test:conformance

import { build, checkNode, ensureTestPackages } from '../prepare.mjs';
import { mocha } from '../runner/suites.mjs';

checkNode();
await ensureTestPackages();
build('--tests');
const { passed, failed, skipped } = await mocha('conformance', ['integration/conformance/**/*.test.js']);
console.log(`\n${passed} passed, ${failed} failed, ${skipped} skipped`);
process.exitCode = failed > 0 ? 1 : 0;
