/**
 * Checks that every mutant in test/fault-injection/mutants still matches the source, produces valid code, and lists
 * tests that exist. A mutant that no longer matched would leave the code unchanged.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'esbuild';

interface Mutant {
  readonly name: string;
  readonly tests: readonly string[];
  readonly edits: readonly (readonly [place: string, find: string, replace: string])[];
}

const load = (name: string): Promise<unknown> =>
  import(pathToFileURL(path.resolve('test/fault-injection/mutants', name)).href);

it('every mutant matches its source anchor', async () => {
  const { edited } = (await load('patched.mjs')) as { edited: (edits: Mutant['edits']) => Map<string, string> };
  const { mutants } = (await load('mutants.mjs')) as { mutants: readonly Mutant[] };
  const lost = mutants.flatMap(({ name, tests, edits }) => {
    try {
      for (const [file, text] of edited(edits)) {
        assert.notEqual(text, fs.readFileSync(file, 'utf8'));
        transformSync(text, { loader: 'ts', logLevel: 'silent' });
      }
      for (const test of tests) assert.ok(fs.existsSync(test), `${test} is not there`);
      return [];
    } catch (error) {
      return [`${name}: ${error instanceof Error ? error.message : String(error)}`];
    }
  });
  assert.deepEqual(lost, []);
});
