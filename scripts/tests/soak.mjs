// `npm run soak -- --hours N` (or `--minutes N`): repeats fault injection tests until time runs out or a round fails.
// Each round has three parts: simulations with new seeds; process kills, power failures and I/O errors on real hubs;
// and scenarios and failovers on real clusters. Metrics from all rounds are written to test-output/reliability.json.
// Some stages require root on Linux.

import fs from 'node:fs';
import path from 'node:path';
import { build, checkNode, ensureTestPackages, root } from '../prepare.mjs';
import { beginReliability, figuresOf, reliabilityEnv, writeReliability } from '../runner/reliability.mjs';
import { counted, mocha } from '../runner/suites.mjs';
import { close } from '../runner/summary.mjs';

const SIMULATION = 'simulation seeds';
const SEEDS_EACH_ROUND = 20_000;
/** The first simulation seed to use. Lower seeds are reserved for CI. Seeds are 32-bit integers. */
const FIRST_SEED = 1_000_000;

function milliseconds(args) {
  const value = (name) => {
    const index = args.indexOf(`--${name}`);
    return index === -1 ? 0 : Number(args[index + 1]);
  };
  const total = value('hours') * 3_600_000 + value('minutes') * 60_000;
  if (total > 0) return total;
  console.error('Specify a duration: npm run soak -- --hours 8, or --minutes 10 for a trial run.');
  process.exit(64);
}

/**
 * Returns a round's stages. A short trial run starts with the quickest stages, so that every stage gets a chance to
 * run.
 */
function stages(round, isTrial) {
  const seeds = isTrial ? 2_000 : SEEDS_EACH_ROUND;
  // Derive the seeds from the clock, so that every round uses different seeds.
  const from = FIRST_SEED + (Math.floor(Date.now() / 1000) % 4_000_000) * 1_000;
  const env = { ...reliabilityEnv, ...(isTrial ? {} : { CTX_TEST_SCALE: 'full' }) };
  const simulation = [
    'test/fault-injection/simulation/run.mjs',
    '--from',
    String(from),
    '--seeds',
    String(seeds),
    '--workers',
    '2',
  ];
  return [
    [SIMULATION, (name) => counted(name, process.execPath, simulation)],
    [
      'kills, power cuts, full disks, I/O errors',
      (name) => mocha(name, ['fault-injection/real-disks/**/*.test.js'], env),
    ],
    [
      'failovers of real clusters',
      (name) => mocha(name, ['fault-injection/real-clusters/failover-times.test.js'], env),
    ],
    ['scenarios of real clusters', (name) => mocha(name, ['fault-injection/real-clusters/scenarios.test.js'], env)],
  ].map(([name, run]) => [name, () => run(`round ${round}: ${name}`)]);
}

/** Accumulates the metrics that tests recorded, because the next round overwrites them. */
function keepNotes(sums) {
  const folder = reliabilityEnv.CTX_RELIABILITY;
  for (const file of fs.readdirSync(folder)) {
    const notes = JSON.parse(fs.readFileSync(path.join(folder, file), 'utf8'));
    const sum = (sums[file] ??= {});
    for (const [name, value] of Object.entries(notes)) {
      // For durations, keep the worst round's value.
      sum[name] = name.endsWith('_ms') ? Math.max(sum[name] ?? 0, value) : (sum[name] ?? 0) + value;
    }
    fs.rmSync(path.join(folder, file));
  }
}

process.chdir(root);
checkNode();
const durationMs = milliseconds(process.argv.slice(2));
const deadline = performance.now() + durationMs;
await ensureTestPackages();
build('--tests');
// When the soak test runs as part of a campaign, preserve the metrics from the campaign's other parts.
if (process.env.CTX_RELIABILITY === undefined) beginReliability();
const suites = {};
const sums = {};
let failed = false;
for (let round = 1; !failed && performance.now() < deadline; round++) {
  for (const [name, run] of stages(round, durationMs < 3_600_000)) {
    if (failed || performance.now() >= deadline) break;
    const counts = await run();
    const before = suites[name] ?? { rounds: 0, passed: 0, failed: 0, skipped: 0 };
    suites[name] = {
      rounds: before.rounds + 1,
      passed: before.passed + counts.passed,
      failed: before.failed + counts.failed,
      skipped: before.skipped + counts.skipped,
    };
    keepNotes(sums);
    failed = counts.failed > 0;
  }
}
for (const [file, sum] of Object.entries(sums)) {
  fs.writeFileSync(path.join(reliabilityEnv.CTX_RELIABILITY, file), JSON.stringify(sum));
}
const figures = { 'simulation-seeds': figuresOf(suites[SIMULATION], 'seeds', 'held', 'violations') };
console.log(`\n${writeReliability('npm run soak', suites, figures)}:`);
console.table(suites);
console.log(JSON.stringify(sums, undefined, 2));
close(Object.values(suites));
