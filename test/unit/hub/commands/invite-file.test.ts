/** Tests the shared spreadsheet reader through the list of users to invite. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import { parseInviteFile } from '../../../../hub/commands/invite-file';

const read = (content: string | Buffer): string[] =>
  parseInviteFile(typeof content === 'string' ? Buffer.from(content) : content, 'team.csv').map(
    ({ name, role = '-' }) => `${name} ${role}`,
  );

describe('a list of users from a spreadsheet', () => {
  const plain = 'name,role\nada,reader\nbob,\n';
  const forms: Readonly<Record<string, string | Buffer>> = {
    'no header': 'ada,reader\nbob',
    'semicolons and CR line ends': 'ada;Reader\rbob\r',
    'tabs and an empty first column': '\tada\treader\n\tbob\t\n\t\t\n',
    'a reordered header in capitals': 'ROLE,NAME\nreader,ada\n,bob',
    'extra columns with quoted delimiters': 'Name,Note,User name,Role\n"L, Ada","a;\n""b""",ada,reader\nB,,bob,',
    'an unknown header for the role': 'Name;Team;Level\nada;web;reader\nbob;web;',
    'a title, a comment and a delimiter hint': 'sep=;\nOur team, March\n\n#;Name;Role\n1;ada;reader\n# eve\n2;bob;',
    'row numbers and no header': '1,ada,reader\n2,bob,',
    'spaces around quotes': '"ada" , "reader" \n bob ',
    'a code fence': `\`\`\`csv\n${plain}\`\`\``,
    'a repeated header': 'name,role\nada,reader\nname,role\nbob,',
    'a byte order mark': `\uFEFF${plain}`,
    'UTF-16LE': Buffer.from(`\uFEFF${plain}`, 'utf16le'),
    'UTF-16BE': Buffer.from(`\uFEFF${plain}`, 'utf16le').swap16(),
    'Latin-1 in an unused column': Buffer.from('name,city,role\nada,Köln,reader\nbob,,', 'latin1'),
  };
  for (const [form, content] of Object.entries(forms))
    it(`may have ${form}`, () => {
      assert.deepEqual(read(content), ['ada reader', 'bob -']);
    });

  it('does not mistake a user for a header', () => {
    assert.deepEqual(read('ada\nuser\nbob'), ['ada -', 'user -', 'bob -']);
    assert.deepEqual(read('user,reader\nbob;writer'), ['user reader', 'bob writer']);
  });

  it('is rejected with the cause if it cannot be understood', () => {
    assert.throws(() => read('ada\n"bob,reader\neve'), /team\.csv: line 2 has a quote that isn't closed/);
    assert.throws(() => read('ada,"reader\nbob,"writer'), /line 1 has a quote/);
    assert.throws(() => read('email,role\na@example.org,reader'), /Name the columns "name" and "role"/);
    assert.throws(() => read('role\nreader\nwriter'), /lacks a required column/);
    assert.throws(() => read('name,name\nada,bob'), /"name" twice/);
    assert.throws(() => read('name,role,role\nada,reader,operator'), /line 2 has more than one role/);
    assert.throws(() => read('PK\u0003\u0004\u0014\0'), /save it as CSV/);
    assert.throws(() => read(Buffer.from('jörg', 'latin1')), /line 1 is not UTF-8/);
  });

  it('is read or rejected, whatever it contains', () => {
    const pieces = ['name', 'role', 'ada', 'reader', ',', ';', '\t', '"', '\n', '\r', ' ', '#'];
    let seed = 1;
    const pick = (): string => {
      seed = (seed * 48_271) % 2_147_483_647;
      return pieces[seed % pieces.length] ?? '';
    };
    for (let round = 0; round < 300; round++) {
      const text = Array.from({ length: 12 }, pick).join('');
      try {
        assert.doesNotMatch(read(text).join(), /[\r\n\t]/);
      } catch (error) {
        assert.ok(error instanceof HubError, JSON.stringify(text));
      }
    }
  });
});
