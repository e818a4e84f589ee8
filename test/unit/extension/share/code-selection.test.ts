/** Selected code reaches readers unchanged, whatever it contains and whichever entry type holds it. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { Lexer, type Tokens } from 'marked';
import { checkInputStructure, cleanInput } from '../../../../core/model/context-files/entry-input';
import { applySplice } from '../../../../core/model/context-files/insert';
import { parseContext } from '../../../../core/model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../../../core/model/entry/entry';
import { getDeclaredStage } from '../../../../core/model/entry/status';
import { getField } from '../../../../core/model/fields/parse';
import { layOutHeader } from '../../../../extension/feed/pages/page-layout';
import { addCodeSelection, type CodeSelection } from '../../../../extension/share/code-selection';
import { insertEntry } from '../../../support/insert-entry';

/** Writes an input to a file and returns the content that would be shared. */
function share(type: EntryType, selection: CodeSelection, file = '# Entries\n'): string {
  const empty = { type, id: 'new', date: '2026-06-01-120000', title: 'A title', fields: {} };
  const input = cleanInput(addCodeSelection(empty, selection));
  checkInputStructure(input);
  const { entries, conflicts } = parseContext(type, applySplice(file, insertEntry(file, input)));
  assert.deepEqual([entries.map(({ id }) => id), conflicts], [['new'], []]);
  return entries[0]?.content ?? '';
}

const select = (text: string, line = 1): CodeSelection => ({
  language: 'go',
  file: 'src/__pay__.go',
  parts: [{ text, line }],
});

const HOSTILE_LINES = [
  ...['```', '````', '`````ts', '~~~', '`', '---', '', '## [2026-01-01] Heading', '- [ ] item', '<!--', '-->'],
  ...['<!-- ctx:id=other -->', '**About**: other.go', '**Context**: x', '#include <a.h>', '#fff #priority:high'],
  ...['\tindented()', '\t\ttwice', '    spaces', '$1 ${2:x} \\', '<<<<<<< a\n=======\n>>>>>>> b', '<script>'],
];

describe('selected code', () => {
  it('is dedented and fenced, with its language, path and lines', () => {
    const selection = { ...select('\r\n    if (a) {\r\n      b();\r\n    }\r\n', 9), language: 'typescriptreact' };
    const code = '**Code**: `src/__pay__.go`, lines 10–12\n\n````tsx\nif (a) {\n  b();\n}\n````';
    assert.equal(share('convention', selection), `A title\n\n**About**: \`src/__pay__.go\`\n\n${code}`);
  });

  it('has one block for each cursor, and no path if it is from outside the project', () => {
    const parts = [
      { text: 'a()', line: 2 },
      { text: 'b()', line: 7 },
    ];
    const content = share('learning', { language: 'x`y', file: undefined, parts });
    assert.equal(content, 'A title\n\n**Code**: line 2\n\n````text\na()\n````\n\nline 7\n\n````text\nb()\n````');
  });

  it('survives saving, sharing and display for every type', async () => {
    const lines = fc.array(fc.constantFrom(...HOSTILE_LINES), { maxLength: 8 });
    const files = fc.constantFrom('# Entries\n', '# Entries\r\n');
    await fc.assert(
      fc.property(fc.constantFrom(...ENTRY_TYPES), lines, files, (type, middle, file) => {
        const code = ['first', ...middle, 'last'].join('\n');
        const content = share(type, select(code), file);
        assert.equal(getField(content, 'about'), '`src/__pay__.go`');
        assert.equal(getDeclaredStage({ content, type }), 'current');
        const shown = Lexer.lex(layOutHeader({ id: 'a', type, origin: 'shop', content }, {}, {}).source.text);
        const blocks = shown.filter((token): token is Tokens.Code => token.type === 'code');
        assert.deepEqual(
          blocks.map(({ lang, text }) => [lang, text]),
          [['go', code]],
        );
      }),
      { numRuns: 300, seed: 1 },
    );
  });
});
