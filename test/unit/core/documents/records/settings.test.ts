import assert from 'node:assert/strict';
import { parseSettings, updateSettings } from '../../../../../core/documents/records/settings';

describe('project settings', () => {
  const SPELLINGS = [
    'defaultBranch:\u00A0develop',
    'defaultBranch\u202F: develop\u00A0# the branch',
    '\u00A0defaultBranch:\u3000develop\u200B',
    '\uFEFFdefaultBranch:\tdevelop\r',
    'defaultBranch:develop',
    'defaultBranch\uFF1Adevelop',
    'defaultBranch = develop',
    'default_branch: “develop”',
    'Default-Branch: "develop"',
  ];
  for (const line of SPELLINGS)
    it(`reads ${encodeURI(line)}`, () => {
      const text = `name: shop\n${line}\n`;
      for (const bytes of [Buffer.from(text), Buffer.from(`\uFEFF${text}`, 'utf16le')]) {
        const settings = parseSettings(bytes);
        assert.deepEqual([settings?.get('name'), settings?.get('defaultBranch')], ['shop', 'develop']);
        assert.deepEqual(settings?.ignoredKeys, []);
      }
    });

  it('reads one folder or several', () => {
    const list = (text: string) => parseSettings(Buffer.from(text))?.list('records');
    assert.deepEqual(list('records: a'), ['a']);
    assert.deepEqual(list('records:\n\u00A0\u00A0-\u00A0a\n\u00A0\u00A0- b'), ['a', 'b']);
  });

  it('names the settings that have no effect, and rejects what is not a list of settings', () => {
    assert.deepEqual(parseSettings(Buffer.from('decision: a\ndefaultBranch: [a]'))?.ignoredKeys, [
      'decision',
      'defaultBranch',
    ]);
    for (const text of ['name: [', 'just text', 'decisions: a\nDecisions: b'])
      assert.equal(parseSettings(Buffer.from(text)), undefined);
  });

  it('keeps comments, other settings and line ends when one changes', () => {
    const bytes = Buffer.from('# Ours\r\nName: a\r\nfolder: x\r\nrecords: rfcs\r\n');
    assert.equal(
      updateSettings(bytes, { name: 'b', folder: undefined, decisions: 'adr' }),
      '# Ours\r\nName: b\r\nrecords: rfcs\r\ndecisions: adr\r\n',
    );
  });
});
