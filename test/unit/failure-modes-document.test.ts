/**
 * docs/failure-modes.md and the tests have the same numbers: every promise has a test, and every tested failure mode is
 * documented.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import ts from 'typescript';

const DOCUMENT = fs.readFileSync('docs/failure-modes.md', 'utf8');

const rowsOf = (text: string): string[] => [...text.matchAll(/^\| (FM-\d\d) \|/gm)].map(([, number]) => number ?? '');

function testFiles(): string[] {
  return fs
    .readdirSync('test', { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .map((name) => path.join('test', name));
}

/** The titles of the `describe` and `it` calls in a source file. Parsing keeps comments and other strings out. */
function titlesIn(code: string): string[] {
  const source = ts.createSourceFile('test.ts', code, ts.ScriptTarget.Latest);
  const titles: string[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isCallExpression(node) && ['describe', 'it'].includes(node.expression.getText(source))) {
      titles.push(node.arguments[0]?.getText(source) ?? '');
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
  return titles;
}

const FAILURE_MODE = /\bFM-\d\d\b/g;

/** The failure modes that appear in test titles. */
function coveredBy(sources: readonly string[]): ReadonlySet<string> {
  const titles = sources.filter((code) => code.includes('FM-')).flatMap(titlesIn);
  return new Set(titles.flatMap((title) => title.match(FAILURE_MODE) ?? []));
}

const shownBy = (): ReadonlySet<string> => coveredBy(testFiles().map((file) => fs.readFileSync(file, 'utf8')));

describe('docs/failure-modes.md', () => {
  const rows = rowsOf(DOCUMENT);

  it('has each number once, in rising order within its table, with every cell filled', () => {
    assert.ok(rows.length > 40, `only ${rows.length} rows`);
    assert.equal(new Set(rows).size, rows.length);
    for (const line of DOCUMENT.split('\n').filter((each) => each.startsWith('| FM-'))) {
      const cells = line.split(/(?<!\\)\|/).slice(1, -1);
      assert.deepEqual([cells.length, cells.every((cell) => cell.trim() !== '')], [4, true], line);
    }
    for (const table of DOCUMENT.split('\n## ')) assert.deepEqual(rowsOf(table), rowsOf(table).toSorted());
  });

  it('every row is shown by a test', () => {
    const shown = shownBy();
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

  it('every failure mode with a test file of its own has a row', () => {
    const own = testFiles().flatMap((file) => /^FM-\d\d/.exec(path.basename(file)) ?? []);
    assert.ok(own.length > 15);
    assert.deepEqual(
      own.filter((number) => !rows.includes(number)),
      [],
    );
  });

  it('every promise names a test that is there', () => {
    const table =
      fs.readFileSync('docs/failure-modes.md', 'utf8').split('## What it promises')[1]?.split('\n## ')[0] ?? '';
    const promises = table
      .split('\n')
      .filter((line) => line.startsWith('| '))
      .slice(2);
    assert.ok(promises.length > 5, table);
    const shown = shownBy();
    const security = fs.readdirSync('test/security', { encoding: 'utf8' });
    for (const line of promises) {
      const names = line.split('|').at(-2)?.trim().split(', ') ?? [];
      for (const name of names) {
        assert.match(name, /^(FM|S|T)-?\d\d$/, line);
        const isThere = name.startsWith('FM') ? shown.has(name) : security.some((file) => file.startsWith(name));
        assert.ok(isThere, line);
      }
    }
  });
});
