import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import picomatch from 'picomatch';
import { HubError } from '../../../../../core/base/errors';
import { compileGlobs, prefixGlob } from '../../../../../core/rules/patterns/globs';
import { assertFast } from '../../../../support/rules';

describe('rule globs', () => {
  const cases: readonly (readonly [globs: string[], matching: string[], others: string[]])[] = [
    [['*.sql'], ['a.sql', 'db/a.sql', '.hidden/.a.sql', 'new\nline/a.sql'], ['a.sqlx', 'a.SQL', 'a.sql/b']],
    [['db/*.sql'], ['db/a.sql'], ['x/db/a.sql', 'db/x/a.sql']],
    [
      ['/*.md', './*.txt'],
      ['a.md', 'a.txt'],
      ['docs/a.md', 'docs/a.txt'],
    ],
    [['db/'], ['db/a', 'x/db/y/a'], ['db', 'dbx/a']],
    [['src/api'], ['src/api', 'src/api/a/b.ts'], ['src/apis', 'x/src/api']],
    [['src/*'], ['src/a'], ['src/a/b']],
    [['src/**/test/*.{ts,tsx}'], ['src/test/a.ts', 'src/a/b/test/a.tsx'], ['src/test/a.js']],
    [['{**/a,b/{c,d}.x,Dockerfile}'], ['a', 'x/a', 'b/d.x', 'x/Dockerfile'], ['x/b/c.x']],
    [['!db/legacy/**', '**/*.sql'], ['db/a.sql'], ['db/legacy/a.sql', 'a.ts']],
    [['!*.md'], ['a.ts'], ['docs/a.md']],
    [['app/(auth)/[id]/+page.ts'], ['app/(auth)/[id]/+page.ts'], ['app/auth/[id]/+page.ts']],
    [
      ['v[0-9]?.txt', '[!a-z].c'],
      ['v1a.txt', '1.c'],
      ['va1.txt', 'a.c'],
    ],
    [
      ['a|b', 'c$^', '\\*.x'],
      ['a|b', 'c$^', '*.x'],
      ['a', 'y.x'],
    ],
    [['cafe\u0301 menu/*'], ['café menu/a'], ['cafe menu/a']],
  ];
  for (const [globs, matching, others] of cases) {
    it(`matches ${globs.join(' ')}`, () => {
      assert.deepEqual([...matching, ...others].filter(compileGlobs(globs)), matching);
    });
  }

  it('rejects globs that would silently match nothing', () => {
    for (const glob of ['src\\api\\*.ts', '../x/*', '*.{ts', '*.@(ts|js)', '[z-a]', '!', 'a\u001Bb', 'a'.repeat(501)]) {
      assert.throws(() => compileGlobs([glob]), { code: 'bad_data' }, glob);
    }
  });

  it('takes linear time, and rejects excessive brace expansion', () => {
    assertFast(() => {
      assert.equal(compileGlobs([`${'*a'.repeat(100)}*b`])(`b${'a'.repeat(4000)}`), false);
      assert.equal(compileGlobs([`${'**/a/'.repeat(90)}b`])(`b/${'a/'.repeat(2000)}c`), false);
      assert.throws(() => compileGlobs(['{a,b}'.repeat(100)]), /Too many globs/);
      assert.throws(() => compileGlobs(['{,}'.repeat(160)]), /Too many globs/);
    });
  });

  it('scopes a glob to a folder whose name contains glob syntax', () => {
    const matches = compileGlobs(['*.ts', '!old/**'].map((glob) => prefixGlob('apps/{a,b}', glob)));
    const paths = ['apps/{a,b}/x/y.ts', 'apps/a/y.ts', 'apps/{a,b}/old/y.ts'];
    assert.deepEqual(paths.filter(matches), ['apps/{a,b}/x/y.ts']);
  });

  it('agrees with picomatch on anchored globs', async () => {
    const join = (segments: string[]): string => segments.join('/');
    const folders = fc.array(fc.constantFrom('a', 'b', '*', '**', '?', 'a*', '{a,.b}', '[ab]'), {
      minLength: 1,
      maxLength: 3,
    });
    const paths = fc.array(fc.constantFrom('a', 'b', 'ab', '.b', 'a.x'), { minLength: 1, maxLength: 4 }).map(join);
    await fc.assert(
      fc.property(
        folders,
        fc.constantFrom('*', '*.x', 'a*', '?'),
        fc.array(paths, { minLength: 20 }),
        (start, end, files) => {
          const glob = join([...start, end]);
          const expected = picomatch(glob, { dot: true });
          assert.deepEqual(
            files.filter(compileGlobs([glob])),
            files.filter((file) => expected(file)),
          );
        },
      ),
    );
  });

  it('compiles or rejects any text', async () => {
    const unit = fc.constantFrom(...'*?[]{}()!,/\\.^$|+@-:"aé '.split(''), '**', '[:alpha:]');
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 12 }), (glob) => {
        try {
          compileGlobs([glob])('a/b');
        } catch (error) {
          assert.ok(error instanceof HubError, String(error));
        }
      }),
      { numRuns: 1000 },
    );
  });
});

describe('a glob for dotfiles', () => {
  it('may have a wildcard right after the dot', () => {
    const files = ['.npmrc', 'a/.bashrc', 'a/npmrc', '.env'];
    assert.deepEqual(files.filter(compileGlobs(['.*rc'])), ['.npmrc', 'a/.bashrc']);
    assert.deepEqual(files.filter(compileGlobs(['**/.*'])), ['.npmrc', 'a/.bashrc', '.env']);
  });
});
