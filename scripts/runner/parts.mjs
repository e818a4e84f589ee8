// Divides a plan into shards and jobs. A plan is a list of stages, each with suites `{ name, parts, partsPerJob, run }`.
// A part is the smallest thing that can run alone: a bundled test file, or a suite that can't be split, such as `lint`.

import { sourceOf } from '../build/sources.mjs';
import { secondsOf, sortLongestFirst, sumSeconds } from './times.mjs';

/** About this many jobs run at a time on two cores, as they did when the times were recorded. */
const CONCURRENT_JOBS = 3;
/** A job should have at most this share of its stage's work, or the stage would end with idle cores. */
const MAX_JOB_SHARE = 1 / (2 * CONCURRENT_JOBS);
/** Less work than this isn't worth starting another process for. */
const MIN_JOB_SECONDS = 10;

const isFile = (part) => part.endsWith('.test.js');

export const listSuites = (plan) => plan.flatMap(({ suites }) => suites);

export const listParts = (plan) => listSuites(plan).flatMap(({ parts }) => parts);

/** Returns the plan with only the parts for which `isChosen(part, suite)` is true. */
export const selectParts = (plan, isChosen) =>
  plan.map((stage) => ({
    ...stage,
    suites: stage.suites
      .map((suite) => ({ ...suite, parts: suite.parts.filter((part) => isChosen(part, suite)) }))
      .filter(({ parts }) => parts.length > 0),
  }));

/** Splits parts into groups of similar time. Starting with the longest, each part joins the group that then ends first. */
function distribute(parts, count, estimateSeconds) {
  const groups = Array.from({ length: count }, () => []);
  for (const part of sortLongestFirst(parts)) {
    const estimates = groups.map((group) => (group.length === 0 ? 0 : estimateSeconds([...group, part])));
    groups[estimates.indexOf(Math.min(...estimates))].push(part);
  }
  return groups;
}

/** Returns the plan of one shard, counted from 1. It depends only on the checkout, so all machines agree. */
export function selectShard(plan, shard, count) {
  const stages = plan.map((stage) => new Set(listParts([stage])));
  // Stages run one after another, and none ends before its longest part.
  const estimateStage = (parts) => Math.max(sumSeconds(parts) / CONCURRENT_JOBS, ...parts.map(secondsOf));
  const estimateShard = (parts) =>
    stages.reduce((sum, stage) => sum + estimateStage(parts.filter((part) => stage.has(part))), 0);
  const chosen = distribute(listParts(plan), count, estimateShard)[shard - 1];
  return selectParts(plan, (part) => chosen.includes(part));
}

/**
 * Gives a stage its jobs, longest first. Smaller jobs keep all cores busy until the end, but each one has to start a
 * process and warm up its compiled code.
 */
export function withJobs(stage) {
  const jobSeconds = Math.max(MIN_JOB_SECONDS, sumSeconds(listParts([stage])) * MAX_JOB_SHARE);
  const jobs = stage.suites.flatMap(({ name, parts, partsPerJob = 1, run }) => {
    const count = Math.ceil(Math.max(parts.length / partsPerJob, sumSeconds(parts) / jobSeconds));
    return distribute(parts, Math.min(count, parts.length), sumSeconds).map((batch) => ({
      name,
      parts: batch,
      run: () => run(batch.toSorted()),
    }));
  });
  return { ...stage, jobs: jobs.sort((a, b) => sumSeconds(b.parts) - sumSeconds(a.parts)) };
}

/** Returns the arguments for esbuild.mjs that build what a plan needs. A suite without a list of files may need any test. */
export function listBuildArgs(plan) {
  const parts = listParts(plan);
  return ['--if-changed', '--tests', ...(parts.every(isFile) ? parts.map(sourceOf) : [])];
}

/** Prints what the plan's jobs would run, one part per line. */
export function printParts(plan) {
  const parts = plan.flatMap((stage) => withJobs(stage).jobs).flatMap((job) => job.parts);
  for (const part of parts.sort()) console.log(isFile(part) ? sourceOf(part) : part);
}
