/** Checks, without running the mutants, that each one still changes the source and selects tests that can catch it. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'esbuild';

interface Mutant {
  readonly name: string;
  readonly tests: readonly string[];
  readonly grep?: string;
  readonly edits: readonly (readonly [place: string, find: string, replace: string])[];
}

const load = (file: string): Promise<unknown> => import(pathToFileURL(path.resolve(file)).href);

function listTestFiles(fileOrFolder: string): string[] {
  if (!fs.existsSync(fileOrFolder)) return [];
  const names = fs.statSync(fileOrFolder).isDirectory()
    ? fs.readdirSync(fileOrFolder, { recursive: true, encoding: 'utf8' })
    : [''];
  return names.map((name) => path.join(fileOrFolder, name)).filter((file) => file.endsWith('.test.ts'));
}

/**
 * Returns the full title of every test, prefixed with its file. Many titles are computed, so the files must be loaded.
 * A single bundle loads the code that they share only once.
 */
async function listTitles(files: readonly string[]): Promise<string[]> {
  const { bundleTests } = (await load('esbuild.mjs')) as {
    bundleTests: (entries: { in: string; out: string }[], outdir: string) => Promise<unknown>;
  };
  const folder = fs.mkdtempSync('dist-test/titles-');
  try {
    const entry = path.join(folder, 'entry.cjs');
    const suites = files.map(
      (file) => `describe(${JSON.stringify(file)}, () => void require(${JSON.stringify(path.resolve(file))}));`,
    );
    fs.writeFileSync(entry, suites.join('\n'));
    await bundleTests([{ in: entry, out: 'bundle' }], folder);
    const mocha = ['node_modules/mocha/bin/mocha.js', '--config', 'test/support/mocha.json', '--reporter', 'json'];
    const report = execFileSync(process.execPath, [...mocha, '--dry-run', path.join(folder, 'bundle.js')], {
      maxBuffer: 2 ** 28,
    });
    const { tests } = JSON.parse(report.toString()) as { tests: { fullTitle: string }[] };
    return tests.map(({ fullTitle }) => fullTitle);
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

describe('every mutant', () => {
  let mutants: readonly Mutant[];
  before(async () => {
    ({ mutants } = (await load('test/fault-injection/mutants/mutants.mjs')) as { mutants: readonly Mutant[] });
  });

  it('changes the source into valid code', async () => {
    const { edited } = (await load('test/fault-injection/mutants/patched.mjs')) as {
      edited: (edits: Mutant['edits']) => Map<string, string>;
    };
    const problems = mutants.flatMap(({ name, edits }) => {
      try {
        for (const [file, text] of edited(edits)) {
          assert.notEqual(text, fs.readFileSync(file, 'utf8'));
          transformSync(text, { loader: 'ts', logLevel: 'silent' });
        }
        return [];
      } catch (error) {
        return [`${name}: ${error instanceof Error ? error.message : String(error)}`];
      }
    });
    assert.deepEqual(problems, []);
  });

  it('lists only files and folders that have tests', () => {
    const withoutTests = mutants.flatMap(({ tests }) => tests).filter((test) => listTestFiles(test).length === 0);
    assert.deepEqual(withoutTests, []);
  });

  it('selects a test with its `grep`', async () => {
    const selections = mutants.flatMap(({ name, tests, grep }) =>
      grep === undefined ? [] : [{ name, pattern: new RegExp(grep), files: tests.flatMap(listTestFiles) }],
    );
    const titles = await listTitles([...new Set(selections.flatMap(({ files }) => files))]);
    const titlesIn = (file: string): string[] =>
      titles.filter((title) => title.startsWith(`${file} `)).map((title) => title.slice(file.length + 1));
    assert.deepEqual(
      selections.filter(({ pattern, files }) => !files.flatMap(titlesIn).some((title) => pattern.test(title))),
      [],
    );
  });
});
