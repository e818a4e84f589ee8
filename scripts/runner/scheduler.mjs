// Runs jobs in parallel, as many as the CPU has room for. A job is `{ name, run }`, where `run` resolves with test
// counts. Jobs with the same name form a suite.

import { AsyncLocalStorage } from 'node:async_hooks';
import os from 'node:os';
import { createOutputScanner, NOTHING, stageResults, total } from './summary.mjs';

export const CORES = os.availableParallelism();

const SAMPLE_MS = 1_000;
/** Another job starts only if at least this many cores were idle during the last sample. */
const MIN_IDLE_CORES = 0.4;

/** The running job's `write` function and CPU time. */
const currentJob = new AsyncLocalStorage();
const scanOutsideJobs = createOutputScanner();

/** Prints text as part of the running job's output. */
export function print(text) {
  const job = currentJob.getStore();
  if (job !== undefined) return job.write(text);
  scanOutsideJobs(text);
  return void process.stdout.write(text);
}

/** Reports a failure that didn't come from a test. The summary recognizes the printed line by its first word. */
export function failure(reason) {
  print(`FAILED  ${reason}\n`);
  return { ...NOTHING, failed: 1 };
}

export function addCpuTime(seconds) {
  const job = currentJob.getStore();
  if (job !== undefined) job.cpuSeconds += seconds;
}

/** Returns how long all of the machine's cores have been busy and idle, in seconds. */
function readCpuTimes() {
  const sum = (getMs) => os.cpus().reduce((ms, { times }) => ms + getMs(times), 0) / 1_000;
  return { busy: sum(({ user, nice, sys, irq }) => user + nice + sys + irq), idle: sum(({ idle }) => idle) };
}

/** Runs a job. If other jobs may be printing too, its output is held back until it finishes. */
async function runJob({ name, run }, isAlone) {
  const scan = createOutputScanner();
  let output = '';
  const write = (text) => {
    scan(text);
    if (isAlone) process.stdout.write(text);
    else output += text;
  };
  const job = { write, cpuSeconds: 0 };
  const startedAt = performance.now();
  const counts = await currentJob.run(job, async () => {
    try {
      return await run();
    } catch (error) {
      // For example, a program couldn't be installed. The other jobs' results are still useful.
      return failure(`${name}: ${error.stack}`);
    }
  });
  process.stdout.write(output);
  return { name, ...counts, seconds: (performance.now() - startedAt) / 1_000, cpuSeconds: job.cpuSeconds };
}

/**
 * Starts a job that overlaps with stages.
 * @returns its result, once it has finished
 */
export const startInBackground = (job) => runJob(job, false);

function sumBySuite(results) {
  return [...new Set(results.map(({ name }) => name))].map((name) => {
    const suiteResults = results.filter((result) => result.name === name);
    const sum = (key) => suiteResults.reduce((seconds, result) => seconds + result[key], 0);
    return { name, ...total(suiteResults), seconds: sum('seconds'), cpuSeconds: sum('cpuSeconds') };
  });
}

/**
 * Runs a stage's jobs, starting them in order. At least `minJobs` run at a time. Tests spend much of their time waiting
 * for processes, so up to `maxJobs` run while the CPU has room. A fixed number would either leave cores idle, or
 * overload them and cause timeouts.
 * @param bail whether to start no more jobs once one has failed
 * @returns each suite's name, counts and times
 */
export async function runStage({ name, jobs, minJobs = CORES, maxJobs = minJobs, bail = false }) {
  if (jobs.length === 0) return [];
  console.log(`\n##### ${name}: ${[...new Set(jobs.map((job) => job.name))].join(', ')}`);
  const startedAt = performance.now();
  const cpuAtStart = readCpuTimes();
  const queue = [...jobs];
  const running = new Set();
  const results = [];
  const startNext = () => {
    const job = runJob(queue.shift(), maxJobs === 1 || jobs.length === 1).then((result) => {
      results.push(result);
      running.delete(job);
      if (bail && result.failed > 0) queue.length = 0;
    });
    running.add(job);
  };
  let previous = cpuAtStart;
  const sampler = setInterval(() => {
    const current = readCpuTimes();
    const idleCores = (current.idle - previous.idle) / (SAMPLE_MS / 1_000);
    previous = current;
    if (idleCores >= MIN_IDLE_CORES && queue.length > 0 && running.size < maxJobs) startNext();
  }, SAMPLE_MS);
  while (queue.length > 0 || running.size > 0) {
    while (queue.length > 0 && running.size < minJobs) startNext();
    // A job that the sampler starts in the meantime isn't part of this race, so look again after each sample.
    await Promise.race([...running, new Promise((resolve) => setTimeout(resolve, SAMPLE_MS).unref())]);
  }
  clearInterval(sampler);
  const seconds = (performance.now() - startedAt) / 1_000;
  stageResults.push({ name, seconds, cpuSeconds: readCpuTimes().busy - cpuAtStart.busy });
  return sumBySuite(results);
}

/** Runs stages one after another. */
export async function runStages(stages) {
  const results = [];
  for (const stage of stages) results.push(...(await runStage(stage)));
  return results;
}
