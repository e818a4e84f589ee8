/** However its label is spelled, a change to a field has the same effect. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import * as fc from 'fast-check';
import { parseText } from '../../../../core/model/context-files/add-inputs';
import type { MetadataFields } from '../../../../core/model/context-files/metadata-fields';
import { updateEntry } from '../../../../core/model/context-files/update-entry';
import { toStanding } from '../../../../core/model/entry/standing';
import { getDeclaredStage } from '../../../../core/model/entry/status';
import { setField, setStatusField } from '../../../../core/model/fields/edit';
import { METADATA_FIELD_NAMES } from '../../../../core/model/fields/field-table';
import { renderField } from '../../../../core/model/fields/labels';
import { getField } from '../../../../core/model/fields/parse';
import { buildRetiredFields, isRemoval, REMOVED_STATUS } from '../../../../core/model/lifecycle/verdicts';
import { removeTempDirs } from '../../../support/processes';
import { newProject, succeeded } from '../../../support/projects';

const listSpellings = (name: string): string[] => [
  `**${name}**: `,
  `**${name.toLowerCase()}:** `,
  `**${name.toUpperCase()}** : `,
  `**${name}: **`,
];
const STATUS_LABELS =
  'Status State Stand Statut État Etat Estado Situação Stato Staat Stan ステータス 状態 状态 狀態 Статус 상태'
    .split(' ')
    .flatMap(listSpellings);

const CHANGES = [
  ['Accepted', buildRetiredFields('', '2026-03-20', 'Too slow').status, 'past'],
  ['Proposed', buildRetiredFields('', '2026-03-20', '', { id: 'next', title: 'Use events' }).status, 'past'],
  ['Accepted', REMOVED_STATUS, 'past'],
  ['Proposed', 'Accepted', 'holds'],
  ['Retired on 2026-03-20', 'Accepted', 'holds'],
  ['Retired on 2026-03-20', '', 'holds'],
] as const;

/** Text that looks like a status, or that a careless writer would take for a part of one. */
const NEIGHBORS = [
  'Stock changes slowly.  ',
  '**Context**: One line,\nand another.',
  '**State**: kept in Redis',
  '```\n**Status**: Rejected\n```',
  '- A queue\n\n  **Status**: slow',
];
const LAYOUT = fc.record({
  type: fc.constantFrom('decision', 'convention'),
  above: fc.shuffledSubarray(NEIGHBORS),
  below: fc.shuffledSubarray(NEIGHBORS),
  lineEnding: fc.constantFrom('\n', '\r\n'),
});
type Layout = typeof LAYOUT extends fc.Arbitrary<infer T> ? T : never;

function render({ type, above, below, lineEnding }: Layout, field: string, title = 'Poll'): string {
  const body = [...above, field, ...below]
    .filter(Boolean)
    .map((paragraph) => `\n\n${paragraph}`)
    .join('');
  const entry =
    type === 'decision' ? `## [2026-03-04] ${title}${body}` : `- ${title}${body.replaceAll(/^(?=.)/gm, '  ')}`;
  return `${entry}\n\n`.replaceAll('\n', lineEnding);
}

function change({ type }: Layout, text: string, fields: MetadataFields) {
  const source = parseText(type, text);
  const [entry] = source.document.entries;
  assert.ok(entry);
  const changed = updateEntry({ source, entry }, { fields });
  return { oldContent: entry.content, content: changed.entry.content, text: changed.source.text };
}

describe('a change to a field', () => {
  after(removeTempDirs);

  it('gives the requested stage for every spelling of the status, and keeps all other bytes', async () => {
    const project = await newProject('shop');
    const files = { decision: '', convention: '' };
    const expected = new Map<string, string>();
    for (const label of STATUS_LABELS)
      for (const [oldStatus, status = '', standing] of CHANGES) {
        const property = fc.property(LAYOUT, (layout) => {
          const title = `Poll ${expected.size}`;
          const { text, content, oldContent } = change(layout, render(layout, label + oldStatus, title), { status });
          assert.equal(text, render(layout, status && renderField('status', status), title));
          const sharedText =
            standing === 'past' ? setStatusField(oldContent, status) : setField(oldContent, 'status', status);
          for (const result of [content, sharedText])
            assert.equal(toStanding(getDeclaredStage({ content: result })), standing, result);
          files[layout.type] += text;
          files.decision += `## [2026-03-04] Shared ${sharedText}\n\n`;
          expected.set(title, standing).set(`Shared ${title}`, standing);
        });
        await fc.assert(property, { numRuns: 1 });
      }
    fs.writeFileSync(project.file('DECISIONS.md'), files.decision);
    fs.writeFileSync(project.file('CONVENTIONS.md'), files.convention);
    const { stdout } = succeeded(await project.ctx(['list', '--json', '--limit', '5000']));
    const { entries } = JSON.parse(stdout) as { entries: { title: string; standing: string }[] };
    assert.deepEqual(new Map(entries.map(({ title, standing }) => [title, standing])), expected);
  });

  it('replaces or removes every spelling of the other fields', async () => {
    for (const key of METADATA_FIELD_NAMES.filter((name) => name !== 'status'))
      for (const label of listSpellings(key)) {
        const property = fc.property(LAYOUT, fc.constantFrom('new', ''), (layout, value) => {
          const { text, content } = change(layout, render(layout, `${label}old`), { [key]: value });
          assert.equal(text, render(layout, value && renderField(key, value)));
          assert.equal(getField(content, key) ?? '', value);
        });
        await fc.assert(property, { numRuns: 10 });
      }
  });

  it("leaves a list item's title alone, and lines up with its text", () => {
    const layout: Layout = { type: 'convention', above: [], below: [], lineEnding: '\n' };
    const item = '-   Poll\n    **Status**: hourly';
    assert.equal(change(layout, item, { status: 'Retired' }).text, `${item}\n\n    **Status**: Retired`);
  });

  it('marks shared text as removed, even with a second status or an unclosed code block', () => {
    for (const body of ['**State**: Accepted\n\n**Status**: Accepted', '**Status**: Accepted\n\n```\npoll()']) {
      const content = setStatusField(`Poll\n\n${body}`, REMOVED_STATUS);
      assert.deepEqual([getDeclaredStage({ content }), isRemoval(content)], ['obsolete', true], content);
    }
  });

  it("fails and writes nothing if the entry wouldn't get the requested stage", async () => {
    const project = await newProject('shop');
    const body = '**Status**: Retired on 2026-03-20\n\n**Superseded by**: 12';
    const text = `## [2026-03-04] Poll\n\n<!-- ctx:id=poll -->\n\n${body}\n`;
    fs.writeFileSync(project.file('DECISIONS.md'), text);
    const { code, stderr } = await project.ctx(['review', 'confirm', 'poll']);
    assert.equal(code, 65, stderr);
    assert.match(stderr, /ctx edit poll/);
    assert.equal(project.read('DECISIONS.md'), text);
  });

  it('is requested by ctx doctor if a replacement has a label that ctx ignores', async () => {
    const project = await newProject('shop');
    const fields = ['**Replaces:** (a)', '**replaces**: (a)', '**Supersedes**: (shop/a)', '**replaces**: the old job'];
    fs.writeFileSync(
      project.file('CONVENTIONS.md'),
      fields.map((field, index) => `- Poll ${index}\n\n  ${field}\n`).join(''),
    );
    const { stdout } = await project.ctx(['doctor']);
    assert.deepEqual(stdout.match(/(?<=CONVENTIONS\.md:)\d+(?=: .*ignores)/g), ['4', '7']);
  });
});
