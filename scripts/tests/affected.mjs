// Guesses which test files a changed file affects.

import fs from 'node:fs';
import path from 'node:path';
import { listImports, listLoadedFiles } from '../build/imports.mjs';
import { listTests } from '../build/sources.mjs';

/** These tests call the source, so their imports show what they cover. The others run a whole built product. */
const CALLS_SOURCE =
  /^test\/(?:unit|fault-injection\/simulation|integration\/(?:modules|conformance\/(?:engine|raft)))\//;

/** Links that neither imports nor names show: changed files, and how the paths of their tests start. */
const AREAS = [
  [/^(?:docs\/.*|[^/]*)\.md$/, 'test/unit/document-links'],
  [/^(?:scripts\/(?:tests|runner|build)|\.ci)\//, 'test/unit/test-'],
  [/^(?:esbuild\.mjs|(?:test\/)?package-lock\.json|test\/support\/(?:mocha\.json|setup\.cjs))$/, 'test/unit/'],
  [/^(?:docs\/.*|README)\.md$/, 'test/packaging/install/docs-examples'],
  [/^core\/client\/operations\//, 'test/integration/cli/writing/'],
  [/^core\/client\/catalog\//, 'test/integration/cli/reading/'],
  [/^core\/client\/records\//, 'test/integration/cli/records/'],
  [/^hub\/(?:server|runtime|commands)\//, 'test/integration/hub/'],
  [/^hub\/engine\/postgres\//, 'test/integration/postgres/'],
  [/^hub\/web-ui\//, 'test/integration/web/'],
  [/^cli\/(?:mcp|agent-hooks|agent-setup)\//, 'test/integration/agents/'],
  [/^extension\//, 'test/integration/extension/'],
];

/** Returns a file's name as `-word-word-`, in the singular, so that names can be compared by whole words. */
const toWords = (name) => `-${name.replace(/(?:-command)?\..*/, '')}-`.replaceAll('s-', '-');

/** Whether a test is named after a command or module, as `ci-setup.test.ts` is after `setup.ts`. */
const isNamedAfter = (test, file) =>
  /^(?:core|hub|cli)\//.test(file) && toWords(path.posix.basename(test)).includes(toWords(path.posix.basename(file)));

/** Returns a function that tells whether a change to a file is likely to affect this test. */
function createMatcher(test) {
  const code = fs.readFileSync(test, 'utf8');
  const loaded = new Set(listLoadedFiles(test));
  const covers = (file) =>
    CALLS_SOURCE.test(test) || file.startsWith('test/')
      ? loaded.has(file)
      : listImports(test).includes(file) || isNamedAfter(test, file);
  // Many tests create a README.md or package.json of their own, so such a name counts only where it is read.
  const reads = (file) => code.includes(file.includes('/') ? `'${file}'` : `readFileSync('${file}'`);
  const isInArea = (file) => AREAS.some(([sources, prefix]) => sources.test(file) && test.startsWith(prefix));
  return (file) => covers(file) || reads(file) || isInArea(file);
}

/** Maps each changed file to the test files that it is likely to affect. */
export function findAffectedTests(changedFiles) {
  const tests = listTests('test').map((test) => ({ test, isAffectedBy: createMatcher(test) }));
  const findTests = (file) => tests.filter(({ isAffectedBy }) => isAffectedBy(file)).map(({ test }) => test);
  return new Map(changedFiles.map((file) => [file, findTests(file)]));
}
