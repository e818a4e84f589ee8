// Extends Mocha's spec reporter. Writes each test file's counts, times and first failure as JSON to $CTX_TEST_RESULT,
// and ends the report with a list of skipped tests.
const fs = require('node:fs');
const { SourceMap } = require('node:module');
const path = require('node:path');
const Mocha = require('mocha');

const TICKS_PER_SECOND = 100;

/**
 * Returns the CPU seconds used by this process and by any child processes that have exited. Child process time is
 * available only on Linux.
 */
function cpuSeconds() {
  const { user, system } = process.cpuUsage();
  const own = (user + system) / 1e6;
  if (process.platform !== 'linux') return own;
  const fields = fs.readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ');
  return own + (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

const readClocks = () => ({ seconds: performance.now() / 1_000, cpuSeconds: cpuSeconds() });

/**
 * Rewrites the positions in a stack trace to point at the TypeScript source. Node's `--enable-source-maps` does the
 * same, but also slows down every test that passes.
 */
function mapStack(stack) {
  return stack.replaceAll(/([^\s(]*dist-test[^\s:]+\.js):(\d+):(\d+)/g, (position, bundle, line, column) => {
    if (!fs.existsSync(`${bundle}.map`)) return position;
    const map = new SourceMap(JSON.parse(fs.readFileSync(`${bundle}.map`, 'utf8')));
    const { originalSource, originalLine, originalColumn } = map.findEntry(line - 1, column - 1);
    if (originalSource === undefined) return position;
    return `${path.join(path.dirname(bundle), originalSource)}:${originalLine + 1}:${originalColumn + 1}`;
  });
}

module.exports = class CountingReporter extends Mocha.reporters.Spec {
  constructor(runner, options) {
    super(runner, options);
    const files = new Map();
    /** An error that is thrown outside of any suite has no file, and is recorded under the empty name. */
    const resultOf = ({ file }) => {
      const name = file ? path.relative('dist-test', file).replaceAll(path.sep, '/') : '';
      if (!files.has(name))
        files.set(name, { file: name, passed: 0, failed: 0, skipped: 0, seconds: 0, cpuSeconds: 0 });
      return files.get(name);
    };
    const skipped = [];
    let clocks = readClocks();
    // Mocha stops early if a test throws after it has passed.
    const unstarted = new Set(runner.suite.suites.filter((suite) => runner.grepTotal(suite) > 0));
    runner.on('suite', (suite) => unstarted.delete(suite));
    runner.on('pass', (test) => (resultOf(test).passed += 1));
    runner.on('pending', (test) => {
      resultOf(test).skipped += 1;
      skipped.push(test.fullTitle());
    });
    runner.on('fail', (test, error) => {
      const result = resultOf(test);
      result.failed += 1;
      result.failure ??= `${test.fullTitle()}: ${String(error.message).split('\n')[0]}`;
      if (typeof error.stack === 'string') Reflect.set(error, 'stack', mapStack(error.stack));
    });
    runner.on('suite end', (suite) => {
      if (!suite.parent?.root) return;
      const before = clocks;
      const result = resultOf(suite);
      clocks = readClocks();
      result.seconds += clocks.seconds - before.seconds;
      result.cpuSeconds += clocks.cpuSeconds - before.cpuSeconds;
    });
    runner.once('end', () => {
      for (const suite of unstarted) resultOf(suite).isUnfinished = true;
      for (const title of skipped) console.log(`  not run: ${title}`);
      if (process.env.CTX_TEST_RESULT)
        fs.writeFileSync(process.env.CTX_TEST_RESULT, JSON.stringify([...files.values()]));
    });
  }
};
