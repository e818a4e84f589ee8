/** Checks, without running the mutants, that each one still changes the source and selects tests that can catch it. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'esbuild';
import { listCiParts } from '../../support/tiers';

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

  describe('has killers', () => {
    /** The files with a test that the mutant selects. */
    const killers = new Map<Mutant, string[]>();
    const listNamesOutside = (tier: ReadonlySet<string>): string[] =>
      mutants.filter((mutant) => killers.get(mutant)?.some((file) => !tier.has(file))).map(({ name }) => name);

    before(async () => {
      const searchedFiles = mutants.flatMap(({ tests, grep }) => (grep === undefined ? [] : tests));
      const titles = await listTitles([...new Set(searchedFiles.flatMap(listTestFiles))]);
      const titlesByFile = Map.groupBy(titles, (title) => title.slice(0, title.indexOf(' ')));
      const hasMatch = (file: string, grep: string): boolean =>
        (titlesByFile.get(file) ?? []).some((title) => new RegExp(grep).test(title.slice(file.length + 1)));
      for (const mutant of mutants) {
        const files = mutant.tests.flatMap(listTestFiles);
        killers.set(
          mutant,
          files.filter((file) => mutant.grep === undefined || hasMatch(file, mutant.grep)),
        );
      }
    });

    it('that its `grep` selects', () => {
      assert.deepEqual(
        mutants.filter((mutant) => killers.get(mutant)?.length === 0).map(({ name }) => name),
        [],
      );
    });

    it('in .ci/run --all', () => {
      assert.deepEqual(listNamesOutside(listCiParts('--all')), []);
    });

    it('in .ci/run, for nine in ten', () => {
      const names = listNamesOutside(listCiParts());
      assert.ok(names.length <= mutants.length / 10, `${names.length} of ${mutants.length}:\n${names.join('\n')}`);
    });
  });
});
