import assert from 'node:assert/strict';
import { parseGuide } from '../../../../../core/documents/guides/parse-guide';
import { formatRecordContent } from '../../../../../core/documents/records/content';
import { parseSource } from '../../../../../core/integrations/import/convert-sources';
import { removeFrontMatterComments } from '../../../../../core/model/context-files/front-matter-comments';
import { formatRuleEntry } from '../../../../../core/rules/formats/rule-entry';
import { parseRuleFile } from '../../../../../core/rules/formats/rule-file';
import { readFiles } from '../../../../support/record-trees';

const BODY = '\n# Use one carrier\n\n## Context\n\nThree are too many.\n\n## Decision\n\nUse one.\n';
const yaml = (settings: string): string => `---\n${settings}\n---\n${BODY}`;

describe('comments in front matter', () => {
  it('are in no record and no guide', async () => {
    const files = [
      ...[
        '# haggle\nstatus: accepted',
        '\n#haggle\n\nstatus: accepted',
        '# status: haggle',
        'status: accepted # haggle',
        'title: ADR: One carrier # haggle\nstatus: accepted #haggle',
        'deciders: # haggle\n  # haggle\n  - O\'Neil # don\'t haggle\n  - "Bo" # haggle',
        'tags: [a, "b", # haggle\n  c] # haggle',
        'note: | # haggle\n  Text\n# haggle\nstatus: accepted',
        'note: "unclosed\n# haggle\nstatus: accepted',
        'note: "two\n  lines" # haggle',
      ].map((settings) => ['md', yaml(settings)]),
      ['md', `<!-- License -->\n${yaml('# haggle\nstatus: accepted')}`.replaceAll('\n', '\r\n')],
      ['mdx', `+++\n# haggle\nstatus = "accepted"# haggle\n+++\n${BODY}`],
      ['adoc', `---\n# haggle\nstatus: accepted\n---\n${BODY.replaceAll('#', '=')}`],
    ];
    for (const [extension = '', text = ''] of files) {
      const file = `docs/adr/0001-carrier.${extension}`;
      const { records } = await readFiles({ [file]: text });
      const contents = records.map((record) => formatRecordContent(record, () => ''));
      for (const published of [contents.join(), JSON.stringify(parseGuide(file, Buffer.from(text)))]) {
        assert.match(published, /Three are too many/, text);
        assert.doesNotMatch(published, /haggle/, text);
      }
    }
  });

  it('are in no imported entry and no shared rule', () => {
    const text = yaml('# haggle\nteam: a: b\nstatus: accepted # haggle');
    const imported = JSON.stringify(
      parseSource({ source: 'adr/0001-a.md', text }, () => false),
      (key, value: unknown) => (key === 'sourceText' ? undefined : value),
    );
    const rules = [yaml('# haggle'), '---\ndescription: Carriers: one # haggle\n---\nThree are too many.'].map(
      (source) =>
        formatRuleEntry(parseRuleFile(source, { file: '.context/rules/a.md', name: 'a' }).rule ?? assert.fail(source)),
    );
    for (const published of [imported, ...rules]) {
      assert.match(published, /Three are too many/);
      assert.doesNotMatch(published, /haggle/);
    }
  });

  it('are told from text that has a hash', () => {
    for (const text of [
      yaml('title: Post to #releases in C#\nissue: #31\nlink: https://example.org/#top'),
      yaml(`a: "x \\" # y"\nb: 'it''s # y'\nc: [x, "y # z"]\nd: "x\n  # y"\ne:\n  - "x: # y"`),
      yaml('notes:\n  - text: >-\n      # A heading\n\n      x # y'),
      `+++\nnote = """\n# A heading\n"""\n+++\n${BODY}`,
      '---\n# Use one carrier\n---\n\nUse one.',
      '---\n\n# Use one carrier\n\nStatus: Accepted\n\n---\n\n## Decision',
      `---\nstatus: accepted\n${BODY}\n---\n`,
    ])
      assert.equal(removeFrontMatterComments(text), text);
  });
});
