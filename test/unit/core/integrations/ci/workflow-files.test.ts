import assert from 'node:assert/strict';
import { parseAllDocuments } from 'yaml';
import { addGitLabInclude, parseCtxOrigin } from '../../../../../core/integrations/ci/workflow-files';

const OURS = { local: '/.gitlab/ctx.yml' };
const add = (text: string): string => addGitLabInclude(text, '.gitlab/ctx.yml', 'ctx');

describe('CI configuration files', () => {
  const cases: readonly (readonly [name: string, text: string, others: readonly unknown[]])[] = [
    ['no include', 'stages: [a]\n', []],
    ['an empty include', 'include:\n', []],
    ['an empty list', 'include: []\n', []],
    ['a string', "include: 'a.yml' # ours\n", ['a.yml']],
    ['a flow list', 'include: [a.yml, b.yml]\n', ['a.yml', 'b.yml']],
    ['a flow map', 'include: { local: a.yml }\n', [{ local: 'a.yml' }]],
    ['a list', 'include:\n  # ours\n  - local: a.yml\n', [{ local: 'a.yml' }]],
    ['an unindented list', 'include:\n- a.yml\n', ['a.yml']],
    ['a map', 'include:\n  project: a/b\n  file:\n    - c.yml\n', [{ project: 'a/b', file: ['c.yml'] }]],
    ['a header', 'spec:\n  inputs: {}\n---\ninclude:\n  - a.yml\n', ['a.yml']],
  ];
  for (const [name, start, others] of cases) {
    it(`adds the include once to a .gitlab-ci.yml with ${name}`, () => {
      const job = '# Keep this\ntest:\n    script:   !reference [.a, script]\n';
      for (const convert of [(text: string) => text, (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`]) {
        const result = add(convert(start + job));
        const document = parseAllDocuments(result).at(-1);
        assert.deepEqual(document?.errors, []);
        assert.deepEqual((document.toJS() as { include: unknown }).include, [OURS, ...others]);
        assert.ok(result.replaceAll('\r', '').includes(`\n${job}`), result);
        assert.equal(add(result), result);
      }
    });
  }

  it('rejects an invalid .gitlab-ci.yml', () => {
    assert.throws(() => add('test: [\n'), /\.gitlab-ci\.yml is invalid/);
  });

  it('accepts a repository as a path or a GitHub URL, and rejects anything that could break the file', () => {
    assert.deepEqual(parseCtxOrigin('a/b/c@release/1', 'v2'), { path: 'a/b/c', ref: 'release/1', server: undefined });
    assert.deepEqual(parseCtxOrigin('https://github.com/a/b.git', 'v2'), {
      path: 'a/b',
      ref: 'v2',
      server: 'https://github.com',
    });
    for (const text of ['a', 'a/b@', 'a/b@v1\nrun: x', 'a/b #c'])
      assert.throws(() => parseCtxOrigin(text, 'v2'), /is not a repository/);
  });
});
