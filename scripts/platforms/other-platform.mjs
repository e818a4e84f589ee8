// Runs test suites on an imitation of another operating system. Used by windows.mjs and macos.mjs, which accept:
//   --only unit,stories         run only these suites
//   --file unit/x.test.js       run a file from dist-test/, without building first (repeatable)

import { parseArgs } from 'node:util';
import { build, ensureTestPackages } from '../prepare.mjs';
import { withJobs } from '../runner/parts.mjs';
import { CORES, runStage } from '../runner/scheduler.mjs';
import { mochaSuite } from '../runner/suites.mjs';
import { close } from '../runner/summary.mjs';
import { filesOf, SLOW, STORIES } from '../tests/plan.mjs';

function listFiles(suite) {
  if (suite === 'stories') return STORIES;
  return filesOf(suite === 'unit' ? suite : `integration/${suite}`);
}

/**
 * @param node the command that starts Node.js
 * @param filesPerJob applies to all files except the quick unit tests
 */
export async function testOnPlatform(platform, suites, env, { node, filesPerJob = 4 } = {}) {
  const { values } = parseArgs({
    options: { only: { type: 'string' }, file: { type: 'string', multiple: true } },
  });
  const toSuites = (suite, files) => {
    const name = `${suite} on ${platform}`;
    const quickFiles = suite === 'unit' ? files.filter((file) => !SLOW.includes(file)) : [];
    const slowFiles = files.filter((file) => !quickFiles.includes(file));
    return [mochaSuite(name, slowFiles, filesPerJob, env, node), mochaSuite(name, quickFiles, 30, env, node)];
  };
  const runSuites = async (chosen) =>
    close(await runStage(withJobs({ name: platform, suites: chosen, maxJobs: 2 * CORES })));
  if (values.file !== undefined) return runSuites(toSuites('selected files', values.file));
  const names = values.only?.split(',') ?? suites;
  if (!names.every((name) => suites.includes(name))) {
    console.error(`Unknown suite in ${values.only}. Choose from: ${suites.join(', ')}.`);
    process.exit(64);
  }
  await ensureTestPackages();
  // The campaign has already built everything, and its other parts are using the files.
  if (process.env.CTX_RELIABILITY === undefined) build('--tests');
  await runSuites(names.flatMap((name) => toSuites(name, listFiles(name))));
}
