/** The suggestions for a new rule are valid, and match the file or text that they came from. */

import assert from 'node:assert/strict';
import { isRuleName } from '../../../../core/rules/formats/model';
import { compileGlobs, splitGlobList } from '../../../../core/rules/patterns/globs';
import { compilePattern } from '../../../../core/rules/patterns/patterns';
import {
  suggestRuleFromEntry,
  suggestGlob,
  suggestPattern,
  suggestRuleName,
} from '../../../../extension/rules/suggestions';

describe('suggestions for a new rule', () => {
  it('derive a short, valid name from any title', () => {
    assert.equal(suggestRuleName('Use TIMESTAMPTZ, never TIMESTAMP'), 'use-timestamptz');
    assert.equal(suggestRuleName("Don't call `console.log` in a request handler"), 'dont-call-console-log');
    assert.deepEqual(['!!!', 'README', 'nul'].map(suggestRuleName), ['rule', 'readme-rule', 'nul-rule']);
    for (const title of ['Größe', '日本語'.repeat(60), '../../x', `a${'𐐨'.repeat(40)}`])
      assert.ok(isRuleName(suggestRuleName(title)), title);
  });

  it('match files of the same kind', () => {
    assert.deepEqual(['db/1.sql', 'Dockerfile', '.env'].map(suggestGlob), ['**/*.sql', '**/Dockerfile', '**/.env']);
    for (const file of ['app/[id]', 'a/b.{x,y}', '!important', 'web/(shop)/page.tsx']) {
      assert.ok(compileGlobs(splitGlobList(suggestGlob(file)))(file), file);
    }
  });

  it('match the selected text literally, as whole words', () => {
    const matches = (selection: string, line: string): boolean =>
      compilePattern(suggestPattern(selection), 'forbid').test(line);
    assert.ok(matches('TIMESTAMP', 'at TIMESTAMP,'));
    assert.ok(!matches('TIMESTAMP', 'at TIMESTAMPTZ'));
    assert.ok(matches('  USER root\r\nCOPY . .', 'USER \troot'));
    for (let code = 33; code < 127; code++) {
      const text = `é${String.fromCharCode(code).repeat(2)}x`;
      assert.ok(matches(text, text) && !matches(text, 'é x'), text);
    }
    assert.deepEqual([' \n', 'x'.repeat(201)].map(suggestPattern), ['', '']);
  });

  it("turn an imported guideline's scope into globs, and drop its heading", () => {
    assert.deepEqual(suggestRuleFromEntry('No `eval`\n\nApplies to: `*.{js,ts}`, `bin/**`\n\nSection: Safety'), {
      title: 'No `eval`',
      body: '',
      globs: ['*.{js,ts}', 'bin/**'],
      pattern: '',
    });
  });

  it("guess neither a check nor a folder from an entry's English", () => {
    const title = 'Never use `fetch` in `src/api/`';
    assert.deepEqual(suggestRuleFromEntry(title), { title, body: '', globs: [], pattern: '' });
  });

  it("keep an entry's reasons and drop its metadata", () => {
    const fields = [
      '**Status**: Accepted',
      '**Context**: Off by\u200b a cent',
      '**Decision**: Use cents',
      '**About**: `app/[id].ts`, db/',
    ];
    assert.deepEqual(suggestRuleFromEntry(['Use cents', ...fields].join('\n\n')), {
      title: 'Use cents',
      body: '**Context**: Off by a cent',
      globs: ['app/?id?.ts', 'db/'],
      pattern: '',
    });
  });
});
