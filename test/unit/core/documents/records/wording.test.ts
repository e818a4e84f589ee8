import assert from 'node:assert/strict';
import { getRecordStage } from '../../../../../core/documents/records/record';
import { editStatus, removeSupersedes } from '../../../../../core/documents/records/writing/edit-status';
import { LANGUAGES } from '../../../../../core/documents/records/writing/languages';
import { outlineRecord } from '../../../../../core/documents/records/writing/outline';
import { describeEnglishStatus, wordStatus } from '../../../../../core/documents/records/writing/status-wording';
import {
  describeEnglishWords,
  type NewRecord,
  renderRecord,
} from '../../../../../core/documents/records/writing/template';
import { getStatusKind } from '../../../../../core/model/fields/status-kinds';
import { readFiles } from '../../../../support/record-trees';

const RECORD: NewRecord = {
  title: 'Queue',
  digits: '0008',
  day: '2026-03-01',
  author: 'ada',
  about: [],
  replaces: [],
  fields: {},
  body: 'Cron overlaps.',
};
const CRON = { markdown: '[Cron](0007-cron.md)', plain: 'ADR-0007' };
const QUEUE = { markdown: '[Queue](0008-queue.md)', plain: 'ADR-0008' };
const SECTIONS = '## Context\n\nCron overlaps.\n\n## Decision\n\nQueue.\n';

/** Writes a record beside three others, in whose text `@` stands for their number. */
function follow(text: string, changes: Partial<NewRecord> = {}): string {
  const neighbors = ['7', '6', '5'].map((number) => ({
    ...outlineRecord(text.replaceAll('@', number)),
    digits: `000${number}`,
  }));
  return renderRecord({ ...RECORD, ...changes }, undefined, neighbors);
}

const withStatuses = (statuses: string) =>
  statuses.split('; ').map((status) => outlineRecord(`# T\n\nStatus: ${status}\n\n${SECTIONS}`));

describe('the words of a status', () => {
  for (const [statuses, kind, expected] of [
    ['zaakceptowany', 'accepted', 'zaakceptowany'],
    ['zaakceptowany', 'superseded', 'zastąpiony przez @'],
    ['PRZYJĘTA', 'accepted', 'PRZYJĘTA'],
    ['Przyjęta', 'rejected', 'Odrzucona'],
    ['Przyjęty; Nieaktualny', 'deprecated', 'Nieaktualny'],
    ['Przyjęty; Proposed | Accepted | Deprecated', 'deprecated', 'Wycofany'],
    ['Wdrożony', 'accepted', 'Zaakceptowany'],
    ['Aprobada', 'superseded', 'Reemplazada por @'],
    ['En vigueur depuis mai', 'accepted', 'En vigueur'],
    ['Angenommen; Abgelöst', 'superseded', 'Abgelöst durch @'],
    ['Approvato; Respinto', 'deprecated', 'Deprecato'],
    ['Approvato; Respinto', 'rejected', 'Respinto'],
    ['Goedgekeurd', 'proposed', 'Voorgesteld'],
    ['Утверждено', 'superseded', 'Заменено на @'],
    ['已采纳', 'superseded', '已被 @ 取代'],
    ['承認; [ADR-3](3.md) により置換', 'superseded', '@ により置換'],
    ['채택됨', 'deprecated', '폐기됨'],
    ['Ratified; Draft', 'proposed', 'Draft'],
    ['Draft; Draft; Proposed', 'proposed', 'Proposed'],
    ['On hold; TBD; Awaiting review', 'proposed', 'Proposed'],
    ['Accepted; Replaced By [3](3.md)', 'superseded', 'Replaced By @'],
    ['Accepted; Not accepted; No longer valid', 'deprecated', 'Deprecated'],
    ['Approved; Approved; Approved; Accepted; Accepted; Accepted; Accepted', 'accepted', 'Approved'],
    ['✅ Accepted; ❌ Declined', 'rejected', '❌ Declined'],
    ['on hold', 'accepted', 'accepted'],
    ['Accepterad', 'accepted', 'Accepterad'],
  ] as const)
    it(`are "${expected}" beside ${statuses}`, () => {
      assert.equal(wordStatus(kind, withStatuses(statuses)), expected);
      assert.equal(describeEnglishStatus(kind, withStatuses(statuses)), undefined);
    });

  it('are English with a notice in a language that has no table', () => {
    assert.equal(wordStatus('accepted', withStatuses('godkänd')), 'accepted');
    assert.match(describeEnglishStatus('accepted', withStatuses('godkänd')) ?? '', /"Accepted".* in English/);
    assert.match(describeEnglishStatus('superseded', withStatuses('Accepterad')) ?? '', /"Superseded"/);
    assert.ok(describeEnglishStatus('accepted', [outlineRecord('# T\n\n## Kontext\n\n## Beslut\n')]));
  });

  it('follow the headings if there is no status, and the template if there is no record', () => {
    const text = '# T\n\n## Contexte\n\n## Décision\n';
    assert.match(editStatus(text, { kind: 'deprecated' }, [outlineRecord(text)]) ?? '', /^Statut: Déprécié$/m);
    const template = '# T\n\nStatus: [Vorgeschlagen | Angenommen | Veraltet]\n\n## Kontext\n';
    assert.match(renderRecord(RECORD, template, []), /^Status: Angenommen$/m);
  });

  it('differ between the front matter and the text, if they do in the neighbors', () => {
    const text = '---\nstatus: active\n---\n# T\n\n## Status\n\nAngenommen\n\n## Kontext\n\n## Entscheidung\n';
    const listStatuses = (record = '') => /^status: (.*)[^]*## Status\n\n(.*)/m.exec(record)?.slice(1);
    assert.deepEqual(listStatuses(follow(text)), ['active', 'Angenommen']);
    assert.deepEqual(listStatuses(follow(text, { fields: { status: 'Proposed' } })), ['proposed', 'Vorgeschlagen']);
    const document = {
      isDocument: true,
      body: text,
      fields: { status: 'Rejected' },
    };
    assert.deepEqual(listStatuses(follow(text, document)), ['rejected', 'Abgelehnt']);
    const edited = editStatus(text, { kind: 'superseded', successor: QUEUE }, [outlineRecord(text)]);
    assert.deepEqual(listStatuses(edited), ['superseded', `Ersetzt durch ${QUEUE.markdown}`]);
  });

  for (const [text, expected] of [
    ['# T\n\n## État\n\nAccepté\n\n## Contexte\n\n## Décision\n', '"Supersedes" and "Applies to"'],
    ['# T\n\n- Статус: Принято\n\n## Контекст\n\n## Решение\n', '"Supersedes" and "Applies to"'],
    ['# T\n\n- Status: Accepted\n\n## Kontext\n\n## Beslut\n', '"Supersedes" and "Applies to"'],
    ['# T\n\n- Status: Akzeptiert\n\n## Kontext\n\n## Entscheidung\n', '"Applies to"'],
    ['# T\n\n- Status: Akzeptiert\n- Applies to: `a`\n\n## Kontext\n\n## Entscheidung\n', undefined],
    ['---\nstatus: akzeptiert\n---\n# T\n\n## Kontext\n\n## Entscheidung\n', undefined],
    [`# T\n\nStatus: Accepted\n\n${SECTIONS}`, undefined],
  ] as const)
    it(`come with a notice about ${expected ?? 'no label'} beside ${JSON.stringify(text)}`, () => {
      const record = { ...RECORD, replaces: [CRON], about: ['src'] };
      const neighbors = [{ ...outlineRecord(text), digits: '0007' }];
      const notices = describeEnglishWords(record, renderRecord(record, undefined, neighbors), neighbors);
      assert.equal(/wrote (".*") in English/.exec(notices.join('\n'))?.[1], expected);
    });

  for (const { code, statuses, endings, names } of LANGUAGES)
    it(`are read back as they were meant in ${code}`, async () => {
      for (const ending of endings) {
        for (const [kind, form] of Object.entries(statuses))
          assert.equal(getStatusKind(form.replace('*', ending).replace('@', 'ADR-1')), kind);

        const accepted = statuses.accepted.replace('*', ending);
        const rest = `## ${names.Context}\n\nA.\n\n## ${names.Decision}\n\nB.\n`;
        for (const head of [
          `# Cron\n\n## ${names.Status}\n\n${accepted}`,
          `# Cron\n\n- **${names.Status}:** ${accepted}`,
          `# Cron\n\n## ${names.Status}: ${accepted}`,
          `---\nstatus: ${accepted}\n---\n# Cron`,
        ]) {
          const cron = `${head}\n\n${rest}`;
          const queue = follow(cron, { replaces: [CRON] });
          const edited = editStatus(cron, { kind: 'superseded', successor: QUEUE }, [outlineRecord(cron)]) ?? '';
          if (code !== 'en') assert.doesNotMatch(queue + edited, /accepted|superseded/i);
          assert.doesNotMatch(removeSupersedes(queue, CRON), /0007/);

          // Either record's words are enough to link the two.
          for (const [oldText, newText] of [
            [cron, queue],
            [edited, follow(cron)],
          ]) {
            const { records } = await readFiles({
              'adr/0007-cron.md': oldText ?? '',
              'adr/0008-queue.md': newText ?? '',
            });
            const readings = records.map((record) => `${getRecordStage(record)} ${record.replacedBy.length}`);
            assert.deepEqual(readings, ['obsolete 1', 'current 0'], `${oldText}\n${newText}`);
          }
        }
      }
    });

  it('replace a list of choices, a placeholder or a translation whole', () => {
    for (const status of ['Proposed | Accepted | Rejected', '{Status}', 'Approved (Accepted)'])
      assert.equal(editStatus(`# T\n\nStatus: ${status}`, { kind: 'deprecated' }, []), '# T\n\nStatus: Deprecated');
  });
});

describe("a new record's head", () => {
  for (const prefix of [
    'ADR-000@：',
    'ADR-000@： ',
    'ADR @ | ',
    'ADR-@—',
    'ADR-00@ -- ',
    'ADR-@ · ',
    'ADR-@:',
    '000@_',
    '@、',
    '@．',
    '【ADR-00@】',
    '(ADR-@) ',
    '**ADR-@**: ',
    '📝 ADR №@. ',
    '决策00@：',
    '第@号：',
    'K8S-ADR-@: ',
    'ADR：',
  ])
    it(`starts its title with ${prefix}`, () => {
      assert.equal(follow(`# ${prefix}Step\n\n${SECTIONS}`), `# ${prefix.replace('@', '8')}Queue\n\n${SECTIONS}`);
    });

  it('ends its title with the number if the others do', () => {
    assert.equal(follow(`# Step (ADR-00@)\n\n${SECTIONS}`), `# Queue (ADR-008)\n\n${SECTIONS}`);
  });

  it("doesn't take a title's first mark for a part of the number", () => {
    for (const title of ['`cron` jobs', '"Cron"', '🚀 Cron', '.NET', '3 replicas'])
      assert.equal(follow(`# @. ${title}\n\n${SECTIONS}`), `# 8. Queue\n\n${SECTIONS}`);
  });

  it("numbers a document that has guessed its number in the team's form", () => {
    const text = follow(`# ADR-000@：甲\n\n${SECTIONS}`, { body: `# ADR-0001：乙\n\n${SECTIONS}`, isDocument: true });
    assert.match(text, /^# ADR-0008：乙\n/);
  });

  for (const layout of [
    '- **Kontekst:** $1\n\n## Decyzja\n\n$2',
    '**Problem**: $1\n\n## Decision\n\n$2',
    '- 背景：$1\n\n## 决策\n\n$2',
    '| Key | Value |\n|-|-|\n| Context | $1 |\n\n## Decision\n\n$2',
    '**Context:** $1\n\n**Decision:** $2',
    '- Decision: $2\n- Why: $1',
    '## Status\n\nAccepted\n\n**Context:** $1\n\n## Decision\n\n$2',
    '## Metadata\n\n- Status: Accepted\n- Context: $1\n\n## Decision\n\n$2',
    '| Status | Context |\n|-|-|\n| Accepted | $1 |\n\n## Decision\n\n$2',
    '- Decision: $2\n\n## Context\n\n$1',
  ])
    it(`has the reason and the decision in ${JSON.stringify(layout)}`, () => {
      const fill = (reason: string, decision: string): string => layout.replace('$1', reason).replace('$2', decision);
      assert.equal(follow(`# Step\n\n${fill('Old @.', 'Do @.')}`), `# Queue\n\n${fill('Cron overlaps.', 'Queue.')}\n`);
    });

  it('keeps a long reason in its list item, and out of a field for tickets', () => {
    const text = follow('# T\n\n- Issue: #@\n- Context: Old.\n\n## Decision\n', { body: 'One.\n\n- Two' });
    assert.match(text, /^- Issue:\n- Context: One\.\n\n {2}- Two\n\n## Decision/m);
  });

  it('has the reason in front matter only if the others have a sentence there', () => {
    const write = (value: string): string => follow(`---\ncontext: ${value}\n---\n# T\n\n## Decision\n`);
    assert.match(write('The jobs were late.'), /^context: Cron overlaps\.$/m);
    assert.match(write('billing'), /^context: billing$/m);
  });

  it("names a missing section in the neighbors' language", () => {
    const text = follow('# T\n\n## Kontekst\n\n## Decyzja\n', { fields: { consequence: 'Koszt.' } });
    assert.match(text, /## Konsekwencje\n\nKoszt\.\n$/);
  });

  const LOGO = '<p align="center">\n  <a href="../README.md"><img src="logo.svg" /></a>\n</p>';
  for (const head of [
    `<!-- Header -->\n${LOGO}\n\n<p>\n  Home: <a href="a.md">Manual</a>\n</p>\n\n---\n<!-- /Header -->\n# $`,
    `# $\n\n${LOGO}`,
    '<div align="center">\n\n![Logo](logo.svg)\n\n# $\n\n</div>',
    '![Logo](logo.svg)\n[Manual](a.md) · [Home](b.md)\n\n# $',
  ])
    it(`has all of ${JSON.stringify(head)}`, () => {
      const text = `${head}\n\n${SECTIONS}`;
      assert.equal(follow(text.replace('$', 'Step')), text.replace('$', 'Queue'));
      const onWindows = (lines: string): string => lines.replaceAll('\n', '\r\n');
      assert.equal(follow(onWindows(text.replace('$', 'Step'))), onWindows(text.replace('$', 'Queue')));
    });

  for (const head of [
    `${LOGO}\n\n<p>\n  <a href="@.md">Previous</a>\n</p>\n\n---\n\n# Step`,
    '<div id="adr-@">\n\n# Step\n\n</div>',
    '# Step\n\n<table>\n<tr><td>Status</td><td>Accepted</td></tr>\n</table>',
    '# Step\n\n![Status](accepted.svg)',
  ])
    it(`has none of ${JSON.stringify(head)}`, () => {
      assert.equal(follow(`${head}\n\n${SECTIONS}`), `# Queue\n\n${SECTIONS}`);
    });
});
