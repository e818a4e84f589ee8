/**
 * Checks that every guarantee and failure mode in docs/hosting/failure-modes.md has a test, and that every tested
 * failure mode is documented. docs/internals/test-coverage.md maps the guarantees to tests.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';
import { listCiParts } from '../support/tiers';

const DOCUMENT = fs.readFileSync('docs/hosting/failure-modes.md', 'utf8');
const COVERAGE = fs.readFileSync('docs/internals/test-coverage.md', 'utf8');

/** The cells of all table rows in a Markdown text, without header rows. */
function tableRows(text: string): string[][] {
  return [...text.matchAll(/^\|[-| ]+\|\n((?:\|.*\n)+)/gm)]
    .flatMap(([, body = '']) => body.trimEnd().split('\n'))
    .map((line) =>
      line
        .split(/(?<!\\)\|/)
        .slice(1, -1)
        .map((cell) => cell.trim()),
    );
}

const coverageTable = (heading: string): string[][] =>
  tableRows(COVERAGE.split(`\n## ${heading}\n`)[1]?.split('\n## ')[0] ?? '');

function testFiles(folder = 'test'): string[] {
  return fs.readdirSync(folder, { withFileTypes: true }).flatMap((item) => {
    const file = path.join(folder, item.name);
    if (item.isDirectory()) return item.name === 'node_modules' ? [] : testFiles(file);
    return file.endsWith('.test.ts') ? [file] : [];
  });
}

/** The imitations of Windows and macOS have only the compiler for Linux. */
const hasCompiler = fs.existsSync(`test/node_modules/@typescript/typescript-${process.platform}-${process.arch}`);
let compiler: API | undefined;

/**
 * Returns the titles of the `describe`, `story` and `it` calls in a file. The file is parsed, so comments and other
 * strings are ignored.
 */
function titlesIn(code: string): string[] {
  compiler ??= new API();
  using file = compiler.createSourceFile(path.resolve('test.ts'), code);
  const source = file.sourceFile;
  const titles: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node) && ['describe', 'story', 'it'].includes(node.expression.getText(source))) {
      titles.push(node.arguments[0]?.getText(source) ?? '');
    }
    node.forEachChild(visit);
  };
  visit(source);
  return titles;
}

const TEST_ID = /\b(?:FM-|T)\d\d\b/g;

/** The IDs of failure modes and security requirements that appear in test titles. */
function coveredBy(sources: readonly string[]): ReadonlySet<string> {
  const titles = sources.filter((code) => code.search(TEST_ID) !== -1).flatMap(titlesIn);
  return new Set(titles.flatMap((title) => title.match(TEST_ID) ?? []));
}

const listIdsIn = (files: readonly string[]): ReadonlySet<string> =>
  coveredBy(files.map((file) => fs.readFileSync(file, 'utf8')));

/** The failures that every hub's operator must expect, as opposed to those of an optional feature or a rare setup. */
const MAIN_FAILURE_MODES = {
  network: [10, 12, 13, 14, 15, 17, 18],
  storage: [20, 22, 23, 26],
  cluster: [30, 31, 32],
  tokens: [40, 41, 42, 43, 45],
  clocks: [50],
  diagnosis: [60, 61, 62, 63, 64, 65],
};

describe(`docs/hosting/failure-modes.md${hasCompiler ? '' : ' (needs TypeScript for this platform)'}`, () => {
  before(function () {
    if (!hasCompiler) this.skip();
  });

  const tablesWithIds = DOCUMENT.match(/^\| ID +\|.*\n(?:\|.*\n)+/gm) ?? [];
  const scenarios = tablesWithIds.flatMap(tableRows);
  const rows = scenarios.flatMap(([ids = '']) => ids.split(', '));

  it('lists each ID once, and has no empty cells', () => {
    assert.ok(rows.length > 40, `only ${rows.length} IDs`);
    assert.deepEqual(rows, [...new Set(rows)]);
    for (const cells of scenarios) assert.ok(cells.length === 3 && !cells.includes(''), cells.join(' | '));
  });

  it('every row is covered by a test', () => {
    const shown = listIdsIn(testFiles());
    assert.deepEqual(
      rows.filter((number) => !shown.has(number)),
      [],
    );
  });

  it('only test titles count as coverage', () => {
    const code = `
      /** FM-01 */
      describe('FM-02: a suite', () => {
        // it('FM-03', () => {});
        it.skip('FM-04', () => {});
        it('a test (FM-05)', () => read('FM-06'));
      });`;
    assert.deepEqual([...coveredBy([code])], ['FM-02', 'FM-05']);
  });

  it('every ID in the titles of the failure mode tests has a row', () => {
    const files = testFiles().filter(
      (file) => path.dirname(file) === path.normalize('test/fault-injection/failure-modes'),
    );
    const own = [...listIdsIn(files)].filter((id) => id.startsWith('FM-'));
    assert.ok(own.length > 15);
    assert.deepEqual(
      own.filter((number) => !rows.includes(number)),
      [],
    );
  });

  it('every guarantee and main failure mode has a test in .ci/run', () => {
    const guarantees = [...DOCUMENT.matchAll(/^- \*\*(.+?)\.\*\*/gm)].map(([, title]) => title);
    const covered = coverageTable('Guarantee coverage');
    assert.ok(guarantees.length > 5);
    assert.deepEqual(
      covered.map(([title]) => title),
      guarantees,
    );
    const parts = listCiParts();
    const shown = listIdsIn([...parts].filter((part) => part.endsWith('.test.ts')));
    for (const number of Object.values(MAIN_FAILURE_MODES).flat()) assert.ok(shown.has(`FM-${number}`), `FM-${number}`);
    for (const [title, tests = ''] of covered) {
      for (const name of tests.split(', ')) {
        const file = /^`(test\/.+)`$/.exec(name)?.[1];
        assert.ok(file === undefined ? shown.has(name) : parts.has(file), `${title}: ${name}`);
      }
    }
  });
});
