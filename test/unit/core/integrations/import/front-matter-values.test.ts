import assert from 'node:assert/strict';
import { readFrontMatter } from '../../../../../core/documents/records/formats/front-matter-fields';
import { parseImportFile } from '../../../../../core/integrations/import/parse-file';
import { formatRuleFile, toRuleDefinition } from '../../../../../core/rules/formats/format-rule';
import { parseRuleFile } from '../../../../../core/rules/formats/rule-file';

const readValues = (text: string) => readFrontMatter(text).settings.map(({ name, text: value }) => [name, value]);
const parseRule = (settings: string) =>
  parseRuleFile(`---\n${settings}\n---\nRetry only once.\n`, { file: '.context/rules/a.md', name: 'a' });

describe('front matter values', () => {
  const asWritten = ['1.10', '0123', '1e3', '0x1F', '0o17', '+5', '.5', '.inf', '12345678901234567890', 'True', '#31'];
  for (const value of [...asWritten, 'see #31 and #32', 'C# and F#'])
    it(`imports ${value} as written`, () => {
      assert.deepEqual(readValues(`---\nid: ${value}\n---\n`), [['id', value]]);
      assert.deepEqual(readValues(`---\nid: [${value}, a]\n---\n`), [['id', `${value}, a`]]);
      assert.deepEqual(readValues(`---\nid:\n  - ${value}\n---\n`), [['id', value]]);
      assert.deepEqual(readValues(`+++\nid = ${value}\n+++\n`), [['id', value]]);
      assert.ok(readValues(`---\nid:\n  ${value.replace(/^#/, 'no')}: ${value}\n---\n`)[0]?.[1]?.includes(value));
    });

  it('reads the front matter forms that other tools accept', () => {
    for (const start of [
      '---\nstatus: rejected\n...',
      '---\nstatus: rejected\n-----',
      '<!-- A\nlicense -->\n<!-- lint off -->\n\n---\nstatus: rejected\n---',
      '---\nstatus：rejected\n---',
    ]) {
      const text = `${start}\n# Title\n\n---\n\nText\n`;
      assert.deepEqual(readValues(text), [['status', 'rejected']], start);
      assert.match(readFrontMatter(text).text, /^# Title$/m);
    }
  });

  it('still drops comments and empty values', () => {
    const text = '---\n#1 comes first\nstatus: accepted # or rejected\nowner: ~\nteam: null\ntitle: "A #1" #2\n---\n';
    assert.deepEqual(readValues(text), [
      ['status', 'accepted'],
      ['title', 'A #1'],
    ]);
  });

  for (const name of ['статус', '状态', 'κατάσταση', 'स्थिति', 'الحالة', 'état'])
    it(`reads a field named ${name}`, () => {
      assert.deepEqual(readValues(`---\n${name}: 1.10\n---\n`), [[name, '1.10']]);
      assert.deepEqual(readValues(`---\n${name}: a: b\n---\n`), [[name, 'a: b']]);
      assert.deepEqual(readValues(`+++\n${name} = "a"\n+++\n`), [[name, 'a']]);
      const { rule, problems } = parseRule(`${name}: a\nglobs: '*.js'`);
      assert.deepEqual([rule?.globs, problems], [['*.js'], []]);
      assert.equal(parseRule(`${name}: a`).rule?.title, 'Retry only once.');
      // A setting's name is written without quotes, so followers don't get this one.
      assert.ok(rule && !formatRuleFile(toRuleDefinition(rule), rule.otherSettings).includes(name));
    });

  for (const globs of ['*.ts *.tsx', '*.ts; *.tsx', '"*.ts *.tsx"', '*.ts|*.tsx', '["*.ts *.tsx"]', '*.ts,*.tsx'])
    it(`imports ${globs} as two globs`, () => {
      const text = `---\nglobs: ${globs}\n---\n- Always use named exports in components.\n`;
      assert.match(JSON.stringify(parseImportFile('.windsurf/rules/a.md', text)), /Applies to: `\*\.ts`, `\*\.tsx`/);
    });

  for (const [written, title] of [
    ['title: Never repeat #31 in billing', 'Never repeat #31 in billing'],
    ['description: #31 must not recur', '#31 must not recur'],
    ['title: Tell #billing first # a comment', 'Tell #billing first'],
    ['title: See #31\n  and #32\n# a comment', 'See #31 and #32'],
    ['title: "See #31" #32', 'See #31'],
    ['title: 1.10', '1.10'],
  ] as const)
    it(`reads ${JSON.stringify(written)} in a rule and in an import`, () => {
      assert.equal(parseRule(written).rule?.title, title);
      assert.equal(readValues(`---\n${written}\n---\n`)[0]?.[1], title);
    });
});
