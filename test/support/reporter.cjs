// Extends Mocha's spec reporter. Writes the test counts as JSON to $CTX_TEST_RESULT, and ends the report with a list of
// skipped tests, retried tests and slow files.
const fs = require('node:fs');
const path = require('node:path');
const Mocha = require('mocha');

const TICKS_PER_SECOND = 100;
/** Test files that take longer than this to run are listed as slow. */
const SLOW_SECONDS = 5;

/**
 * Returns the CPU seconds used by this process and by any child processes that have exited. Child process time is
 * available only on Linux.
 */
function processorSeconds() {
  const { user, system } = process.cpuUsage();
  const own = (user + system) / 1e6;
  if (process.platform !== 'linux') return own;
  const fields = fs.readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ');
  return own + (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
}

/** Tracks the time spent in each test file. Mocha runs the files sequentially. */
class Stopwatch {
  sums = new Map();
  last = { seconds: performance.now() / 1_000, processor: processorSeconds() };

  /** Adds the time since the last call to the given file's total. */
  lap(file) {
    const now = { seconds: performance.now() / 1_000, processor: processorSeconds() };
    const { seconds, processor } = this.sums.get(file) ?? { seconds: 0, processor: 0 };
    this.sums.set(file, {
      seconds: seconds + now.seconds - this.last.seconds,
      processor: processor + now.processor - this.last.processor,
    });
    this.last = now;
  }

  /** Returns the report lines that list slow files. `scripts/suites.mjs` collects these lines. */
  slowFiles() {
    return [...this.sums]
      .filter(([, { seconds }]) => seconds >= SLOW_SECONDS)
      .sort(([, a], [, b]) => b.seconds - a.seconds)
      .map(([file, { seconds, processor }]) => {
        const name = path.relative('dist-test', file).replace(/\.js$/, '');
        return `${seconds.toFixed(0).padStart(6)} s, ${processor.toFixed(0)} s of CPU time: ${name}`;
      });
  }
}

module.exports = class CountingReporter extends Mocha.reporters.Spec {
  constructor(runner, options) {
    super(runner, options);
    const skipped = [];
    runner.on('pending', (test) => skipped.push(test.fullTitle()));
    const retried = [];
    runner.on('retry', (test, error) => retried.push(`${test.fullTitle()} (${error.message.split('\n')[0]})`));
    const watch = new Stopwatch();
    runner.on('suite end', (suite) => suite.parent?.root && watch.lap(suite.file));
    runner.once('end', () => {
      for (const title of retried) console.log(`  retried: ${title}`);
      for (const title of skipped) console.log(`  not run: ${title}`);
      for (const line of watch.slowFiles()) console.log(line);
      const { passes, failures } = runner.stats;
      if (process.env.CTX_TEST_RESULT) {
        fs.writeFileSync(
          process.env.CTX_TEST_RESULT,
          JSON.stringify({ passed: passes, failed: failures, skipped: skipped.length }),
        );
      }
    });
  }
};
