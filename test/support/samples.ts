/**
 * Loads our own `.context` fixtures, plus real `.context` files from a folder next to the repository if that folder
 * exists. Both sets use the same formats.
 */
import fs from 'node:fs';
import path from 'node:path';
import type { EntryType } from '../../core/entry/entry';

export interface SampleFile {
  readonly name: string;
  readonly type: EntryType;
  readonly text: string;
}

/** The samples folder: `$CTX_SAMPLES`, or `../shared/samples/real-context` by default. */
const SAMPLES_DIR = process.env['CTX_SAMPLES'] ?? path.resolve('..', 'shared', 'samples', 'real-context');
const FIXTURES_DIR = path.resolve('test/support/fixtures/context');

function typeOf(name: string): EntryType {
  const lower = name.toLowerCase();
  if (lower.startsWith('decision')) return 'decision';
  if (lower.startsWith('learning')) return 'learning';
  return lower.startsWith('task') ? 'task' : 'convention';
}

function readAll(dir: string): SampleFile[] {
  return fs
    .readdirSync(dir)
    .filter((name) => name.endsWith('.md'))
    .sort()
    .map((name) => ({ name, type: typeOf(name), text: fs.readFileSync(path.join(dir, name), 'utf8') }));
}

export const fixtures = (): SampleFile[] => readAll(FIXTURES_DIR);

/** Returns the samples, or `undefined` if this machine doesn't have them. */
const samples = (): SampleFile[] | undefined => (fs.existsSync(SAMPLES_DIR) ? readAll(SAMPLES_DIR) : undefined);

/**
 * Defines a test that uses the real sample files. If the files are missing, the test is skipped with a clear message.
 */
export function withSamples(what: string, test: (files: readonly SampleFile[]) => void): void {
  const files = samples();
  if (files !== undefined) it(`${what} (real files)`, () => test(files));
  else it.skip(`${what} — SKIPPED: NO REAL FILES AT ${SAMPLES_DIR}, set CTX_SAMPLES`, () => undefined);
}
