// Preloaded into a process (`NODE_OPTIONS=--require`) to give it a manual clock. The test writes a command to the file
// that $CTX_TEST_REMOTE_CLOCK points to, and this script deletes the file once it has carried out the command.
const fs = require('node:fs');
const { isMainThread } = require('node:worker_threads');
const { ManualClock } = require('../manual-clock.cjs');

const file = process.env.CTX_TEST_REMOTE_CLOCK;

async function poll(clock) {
  if (fs.existsSync(file)) {
    const [method, ms] = JSON.parse(fs.readFileSync(file, 'utf8'));
    await clock[method](ms);
    fs.rmSync(file);
  }
  setTimeout(poll, 20, clock).unref();
}

if (isMainThread) void poll(new ManualClock());
