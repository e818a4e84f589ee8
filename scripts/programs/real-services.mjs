// `node scripts/programs/real-services.mjs [test name…]`: runs the tests in test/real-services, against Debian's Prometheus and
// adr-tools, and a pinned Keycloak and log4brains.
// Mocha runs in namespaces that have no network except loopback, and that no process outlives.
//
// It needs root, and takes about ten minutes.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { ensureTestPackages, isStrict, loadBundler, root } from '../prepare.mjs';
import { failure } from '../runner/scheduler.mjs';
import { mocha } from '../runner/suites.mjs';
import { close } from '../runner/summary.mjs';
import { installMissing } from './debian.mjs';
import { isolate, succeeds } from './isolate.mjs';

const FOLDER = path.join(root, '.service-programs');
const PROGRAMS = {
  prometheus: 'prometheus',
  java: 'default-jre-headless',
  mvn: 'maven',
  chromium: 'chromium',
  ip: 'iproute2',
  adr: 'adr-tools',
};
const KEYCLOAK_VERSION = '26.5.6';
const KEYCLOAK_SHA256 = 'fa3dd5df90b9ac006712c2f0991be4e8a6cb30ac538e0439ce2f45fc40f4c692';
const LOG4BRAINS_VERSION = '1.1.0';
const ISOLATE = isolate('--map-root-user');

/**
 * Keycloak is published as a Maven artifact.
 * @returns its folder
 */
function installKeycloak() {
  const home = path.join(FOLDER, `keycloak-${KEYCLOAK_VERSION}`);
  const archive = path.join(FOLDER, `keycloak-quarkus-dist-${KEYCLOAK_VERSION}.tar.gz`);
  // The archive is removed last, so an interrupted installation is repeated.
  if (fs.existsSync(home) && !fs.existsSync(archive)) return home;
  fs.mkdirSync(FOLDER, { recursive: true });
  const options = { cwd: FOLDER, stdio: 'inherit' };
  const artifact = `-Dartifact=org.keycloak:keycloak-quarkus-dist:${KEYCLOAK_VERSION}:tar.gz`;
  execFileSync('mvn', ['--quiet', '--batch-mode', 'dependency:copy', artifact, '-DoutputDirectory=.'], options);
  if (createHash('sha256').update(fs.readFileSync(archive)).digest('hex') !== KEYCLOAK_SHA256)
    throw new Error(`${archive} has the wrong checksum.`);
  execFileSync('tar', ['--extract', '--file', archive], options);
  fs.rmSync(archive);
  return home;
}

/** @returns its script */
function installLog4brains() {
  const prefix = path.join(FOLDER, `log4brains-${LOG4BRAINS_VERSION}`);
  const script = path.join(prefix, 'node_modules/.bin/log4brains');
  const args = ['install', '--prefix', prefix, '--ignore-scripts', '--no-audit', `log4brains@${LOG4BRAINS_VERSION}`];
  if (!fs.existsSync(script)) execFileSync('npm', args, { stdio: 'inherit' });
  return script;
}

/** @param tests the names of bundled test files, such as `keycloak`, or `*` for all of them */
export function testRealServices(name, tests, env = {}) {
  const files = tests.map((test) => `real-services/${test}.test.js`);
  const problem = installMissing(PROGRAMS) ?? (succeeds(...ISOLATE, 'true') ? undefined : 'Cannot create namespaces.');
  if (problem === undefined) {
    const runs = (test) => tests.includes(test) || tests.includes('*');
    const programs = {
      ...(runs('keycloak') && { CTX_KEYCLOAK: installKeycloak() }),
      ...(runs('adr-tools') && { CTX_LOG4BRAINS: installLog4brains() }),
    };
    return mocha(name, files, { ...env, ...programs }, [...ISOLATE, process.execPath]);
  }
  console.log(problem);
  // Without the programs, the tests report themselves as not run.
  return isStrict ? failure(problem) : mocha(name, files, env);
}

if (process.argv[1] === import.meta.filename) {
  process.chdir(root);
  const available = fs.readdirSync('test/real-services').flatMap((file) => /^(.+)\.test\.ts$/.exec(file)?.[1] ?? []);
  const tests = process.argv.length > 2 ? process.argv.slice(2) : available;
  if (!tests.every((test) => available.includes(test))) {
    console.error(`Usage: node scripts/programs/real-services.mjs [${available.join('] [')}]`);
    process.exit(64);
  }
  await ensureTestPackages();
  const { bundleTests, updateProducts } = await loadBundler();
  await updateProducts();
  await bundleTests(
    tests.map((test) => `test/real-services/${test}.test.ts`),
    'dist-test',
  );
  close([await testRealServices('real-services', tests)]);
}
