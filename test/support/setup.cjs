// Mocha loads this file before the tests.
const path = require('node:path');
const { configureGlobal } = require('fast-check');
const { optimizeLess, preferX25519 } = require('./optimize-less.cjs');

// A fixed seed makes failures of property tests reproducible. `npm run campaign` overrides it.
configureGlobal({ seed: Number(process.env.CTX_SEED ?? 1) });

// Hooks and `git bisect run` set these, which would point the tests' Git commands at the developer's own repository.
for (const name of ['GIT_DIR', 'GIT_WORK_TREE', 'GIT_INDEX_FILE', 'GIT_COMMON_DIR'])
  Reflect.deleteProperty(process.env, name);

// By default, a read waits only a second for the hub, which a busy machine can exceed. This gives it as long as a share.
// A test of the default deletes the variable from its user's environment.
process.env.CTX_WAIT_SECONDS = '5';

// Child processes inherit these variables, so they also reach the daemons and hooks that ctx itself starts. Without a
// shared cache, nearly every process would compile ctx again, because each test has a new home folder.
process.env.CTX_CODE_CACHE ??= path.join(__dirname, '../../dist-test/code-cache');
const preloads = ['code-cache.cjs'];

// Full-scale tests measure performance, so they keep the defaults.
if (process.env.CTX_TEST_SCALE !== 'full') {
  preloads.push('optimize-less.cjs');
  optimizeLess();
  preferX25519();
}

const options = preloads.map((name) => `--require ${JSON.stringify(path.join(__dirname, name))}`);
process.env.NODE_OPTIONS = [process.env.NODE_OPTIONS ?? '', ...options].join(' ').trim();
