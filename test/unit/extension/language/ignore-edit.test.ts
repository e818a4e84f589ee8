import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { checkText } from '../../../../core/rules/check';
import { createIgnoreEdit } from '../../../../extension/language/rules/ignore-edit';
import { makeRule, makeRuleSet } from '../../../support/rules';

const RULE = makeRule('x', 'forbid: BAD');

/** Ignores the line that contains `BAD`, or the whole file if there is none. */
function ignore(name: string, text: string, reason = 'why', languageId = ''): string | undefined {
  const document = TextDocument.create(`file:///${name}`, languageId, 1, text);
  const line = text.includes('BAD') ? document.positionAt(text.indexOf('BAD')).line : undefined;
  const edit = createIgnoreEdit(document, RULE, line, reason);
  return edit && TextDocument.applyEdits(document, [edit]);
}

describe('the quick fix that ignores a violation', () => {
  const cases: readonly (readonly [what: string, name: string, text: string, expected: string | undefined])[] = [
    ['keeps indentation and CRLF', 'a.py', 'a\r\n\tBAD\r\n', 'a\r\n\t# @\r\n\tBAD\r\n'],
    ['keeps a byte order mark first', 'a.cs', '\uFEFFBAD', '\uFEFF// @\nBAD'],
    ['closes a block comment', 'a.css', 'BAD', '/* @ */\nBAD'],
    ['knows a script in a page', 'a.vue', '<script>\nBAD', '<script>\n// @\nBAD'],
    ['knows markup after a script', 'a.vue', '<script></script>\nBAD', '<script></script>\n<!-- @ -->\nBAD'],
    ['knows JSX children', 'a.tsx', '<p>\nBAD', '<p>\n{/* @ */}\nBAD'],
    ['knows code in a JSX file', 'a.tsx', 'f(() =>\nBAD', 'f(() =>\n// @\nBAD'],
    ['does not break a continued line', 'a.sh', 'a \\\nBAD', 'a \\\nBAD # @'],
    ['is not offered in the middle of a continued line', 'a.sh', 'a \\\nBAD \\\nc', undefined],
    ['uses a comment line in a Dockerfile', 'Dockerfile', 'RUN a \\\nBAD \\\nc', 'RUN a \\\n# @\nBAD \\\nc'],
    ['is not offered for a shebang', 'a.sh', '#!/BAD', undefined],
    ['is not offered in JSON', 'a.json', 'BAD', undefined],
    ['puts a file comment below a shebang', 'a.sh', '#!/bin/sh', '#!/bin/sh\n# @\n'],
    ['keeps front matter first', 'a.md', '---\n---\n', '---\n---\n<!-- @ -->\n'],
    ['completes a comment without a reason', 'a.css', '/* ctx-ignore x:  */\nBAD', '/* @ */\nBAD'],
    ["keeps another rule's comment in range", 'a.sql', '-- ctx-ignore y: a\nBAD', '-- ctx-ignore y, x: a; why\nBAD'],
  ];
  for (const [what, name, text, expected] of cases) {
    it(what, () => assert.equal(ignore(name, text), expected?.replace('@', 'ctx-ignore x: why')));
  }

  it("prefers the editor's language to the file name", () => {
    assert.equal(ignore('deploy', 'BAD', 'why', 'shellscript'), '# ctx-ignore x: why\nBAD');
  });

  it('suppresses the violation whatever the reason contains, and the comment ends only once', async () => {
    const pieces = ['a', '*', '/', '-', '>', '#', '}', '%', '?', '\n', '\\', ' ', '$&'];
    const reasons = fc.array(fc.constantFrom(...pieces), { minLength: 1 }).map((parts) => parts.join(''));
    const names = fc.constantFrom('a.c', 'a.css', 'a.xml', 'a.j2', 'a.erb', 'a.hbs');
    await fc.assert(
      fc.property(names, reasons, (name, reason) => {
        fc.pre(reason.trim() !== '');
        const text = ignore(name, 'BAD', reason) ?? 'BAD';
        assert.deepEqual(checkText(makeRuleSet([RULE]), { path: name, text }).violations, []);
        assert.match(text, /^[^\n]*[^\\\n]\nBAD$/);
        assert.equal(text.match(/\*\/|-->|--\}\}|#\}|%>/g)?.length, name === 'a.c' ? undefined : 1, text);
      }),
    );
  });
});
