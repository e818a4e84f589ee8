import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { editStatus, omitStatus, removeSupersedes } from '../../../../../core/documents/records/writing/edit-status';
import { outlineRecord } from '../../../../../core/documents/records/writing/outline';
import { takeStatus } from '../../../../../core/documents/records/writing/template';
import { parseText } from '../../../../../core/model/context-files/add-inputs';
import { overrideBodyFields } from '../../../../../core/model/context-files/body-fields';
import type { MetadataFields } from '../../../../../core/model/context-files/metadata-fields';
import { updateEntry } from '../../../../../core/model/context-files/update-entry';
import type { EntryType } from '../../../../../core/model/entry/entry';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import { omitFields, removeField, setField, setStatusField } from '../../../../../core/model/fields/edit';
import { getField, getSourcePath, parseEntryText } from '../../../../../core/model/fields/parse';
import { isRemoval, REMOVED_STATUS } from '../../../../../core/model/lifecycle/verdicts';
import { listTextsWithStatus } from '../../../../../core/stored-forms/whole-line-status';

const toEntry = (line: string): string => `Sign labels\n\n${line}\n\n## Decision\n\nWe sign them.`;
const listNames = (line: string): string[] => parseEntryText(toEntry(line)).fields.map(({ name }) => name);

function update(type: EntryType, text: string, fields: MetadataFields) {
  const source = parseText(type, text);
  const [entry = assert.fail()] = source.document.entries;
  const result = updateEntry({ source, entry }, { fields });
  return { text: result.source.text, content: result.entry.content };
}

describe('a line with several fields', () => {
  const SEPARATORS = [
    ' | ',
    '|',
    ' · ',
    ' • ',
    ' — ',
    ' - ',
    ' / ',
    ', ',
    '; ',
    '  ',
    '\t',
    ' ',
    '<br>',
    ' &nbsp;|&nbsp; ',
  ];
  const VERDICT = 'Retired on 2027-01-09: the `a | b` test was too slow, and nobody on the team has run it since May.';
  const LINES = SEPARATORS.flatMap((separator) =>
    [
      ['**Status:** @', '**Date:** 2026-04-03', '**Team:** Web'],
      ['**Date**: 2026-04-03', '**Status**: @', '**Team**: Web'],
      ['**Owner:** Ada Lovelace', '**Date:** 3 April 2026', '**Status:** @'],
    ].map((fields) => fields.join(separator)),
  );
  const WITH_OTHER_TEXT = [
    '**Status:** @ | Date: 2026-04-03 | **Owner:** Ada',
    '**Status:** @ · __Date:__ 2026-04-03',
    '**Status:** @ | **Date: 2026-04-03**',
    '**Status:** @, Owner: Ada',
    '**Status:** @ | 2026-04-03 | Ada',
    '**Owner:** | **Status:** @  \n**Team:** Web',
    '**Owner:** Ada\nLovelace | **Status:** @ |\n**Date:** 2026-04-03',
  ];

  it('gives an entry its stage, and keeps the rest when the status changes', () => {
    for (const line of [...LINES, ...WITH_OTHER_TEXT]) {
      const [proposed = '', retired = '', accepted = ''] = ['Proposed', VERDICT, 'Accepted'].map((status) =>
        toEntry(line.replace('@', status)),
      );
      const stages = [proposed, retired, accepted].map((content) => getDeclaredStage({ content }));
      assert.deepEqual(stages, ['proposed', 'obsolete', 'current'], line);
      assert.equal(getField(proposed, 'status'), 'Proposed', line);
      assert.equal(setField(proposed, 'status', VERDICT), retired);
      assert.equal(setField(retired, 'status', 'Accepted'), accepted);
      assert.equal(removeField(proposed, 'status'), removeField(retired, 'status'));

      const removal = setStatusField(proposed, REMOVED_STATUS);
      assert.ok(isRemoval(removal), removal);
      assert.equal(removeField(removal, 'status'), removeField(proposed, 'status'));
    }
  });

  it("changes only the value in a decision's, a convention's and a task's file", () => {
    const layouts = [
      ['decision', '## [2026-04-03] Sign labels\n\n#\n\nWe sign them.\n', ''],
      ['convention', '- Sign labels\n\n  #\n- Other\n', '  '],
      ['task', '- [ ] Sign labels\n\n  #\n', '  '],
    ] as const;
    for (const [type, layout, indent] of layouts) {
      for (const line of [...LINES, ...WITH_OTHER_TEXT]) {
        for (const lineEnding of ['\n', '\r\n']) {
          const render = (status: string): string =>
            layout
              .replace(/#(?=\n)/, line.replace('@', status).replaceAll('\n', `\n${indent}`))
              .replaceAll('\n', lineEnding);
          assert.equal(update(type, render('Proposed'), { status: 'Accepted' }).text, render('Accepted'));
        }
      }
    }
  });

  it('loses one separator with each field that is removed', () => {
    const CASES = [
      ['**Not confirmed**: gone | **Confirmed**: 2025 | **Owner**: Ada', '**Confirmed**: 2027 | **Owner**: Ada'],
      ['**Confirmed**: 2025 · **Not confirmed**: gone · **About**: a.ts', '**Confirmed**: 2027'],
      ['**About**: a.ts | **Not confirmed**: gone | **Confirmed**: 2025', '**Confirmed**: 2027'],
    ] as const;
    for (const [before, after] of CASES) {
      const fields = { confirmed: '2027', 'not confirmed': '', about: '' };
      assert.equal(update('convention', `- Sign\n\n  ${before}\n`, fields).text, `- Sign\n\n  ${after}\n`);
    }
    const content = toEntry('**Status:** Draft | **Date:** 2026');
    assert.equal(omitFields(content, parseEntryText(content).findAll('status')), toEntry('**Date:** 2026'));
  });

  it("doesn't share the title of a successor", () => {
    for (const line of ['**Status:** Draft | **Date:** 2026', '**Date:** 2026 | **Status:** Draft']) {
      const status = 'Superseded by (abc) "Private plan | **Owner:** Eve" on 2027-01-09';
      const { content } = update('decision', `## [2026-04-03] Sign\n\n${line}\n`, { status });
      assert.equal(content, `Sign\n\n${line.replace('Draft', 'Superseded by (abc) on 2027-01-09')}`);
    }
  });

  it('keeps the rest when an option overrides the status', () => {
    for (const line of ['**Date**: 2026 | **Status**: @ | **Team**: Web', '**Status**: @ | Date: 2026\n\nWe sign.']) {
      const input = { type: 'decision', isWholeText: true, body: line.replace('@', 'Draft') } as const;
      assert.equal(
        overrideBodyFields({ ...input, fields: { status: 'Accepted' } }).body,
        line.replace('@', 'Accepted'),
      );
    }
  });

  const PROSE = [
    '**Context**: The old header was Date | **Status:** Rejected, which nobody read.',
    '**Decision**: Wildcard domain for apps: **Decision:** deprecate it',
    '**Lesson**: It is slow, **Status**: Rejected is what we see',
    '**Note**: Set the **Status**: Rejected in the tracker',
    '**Note**: There are three **Primitive Types**: a, b and c',
    '**Owner**: whoever sets the **Status**: Rejected',
    '**Example**: `**Date:** 2026 | **Status:** Rejected`',
    '**Example**: "Date | **Status:** Rejected" (or a | **Status:** Rejected)',
    '**Date**: 2026 <!-- | **Status:** Rejected -->',
    '**Date**: 2026\n| **Status:** Rejected | b |\n|-|-|',
    '**Date**: 2026\nWe have two kinds, **Status**: Rejected and others.',
    '**Command**: ls | grep **foo** | sort: twice',
    '**ALT-001**: **Description**: Each observation',
    '**Status**: Accepted with one **Caveat**: only for jobs',
  ];
  for (const line of PROSE)
    it(`isn't seen in ${JSON.stringify(line)}`, () => {
      assert.equal(listNames(line).length, 1);
      assert.equal(getDeclaredStage({ content: toEntry(line) }), 'current');
    });

  it("isn't seen in a status that only has a reason or choices", () => {
    for (const status of ['**Rejected**: too slow', 'Proposed | Accepted | Rejected', 'Retired: we use a | b now'])
      assert.equal(setField(toEntry(`**Status**: ${status}`), 'status', 'Done'), toEntry('**Status**: Done'));
  });

  it("doesn't give an entry an option's status, or make it an import", () => {
    const content =
      'Queue\n\nWe use SQS.\n\n### Option B\n\n**Cost:** High | **Status:** Deprecated | **Source**: Chat';
    assert.equal(getDeclaredStage({ content }), 'current');
    assert.equal(getSourcePath(content), undefined);
  });

  it('yields to a verdict that an earlier release has added below it', () => {
    const line = '**Date:** 2026 | **Status:** Proposed';
    const content = `${toEntry(line)}\n\n**Status**: Retired on 2026-05-01`;
    assert.equal(getDeclaredStage({ content }), 'obsolete');
    assert.equal(setField(content, 'status', 'Accepted'), `${toEntry(line)}\n\n**Status**: Accepted`);
    assert.equal(listTextsWithStatus(toEntry(line), 'Retired on 2026-05-01')[1], content);
  });

  it("changes only the status in an ADR's line", () => {
    const OTHER_FORMS = [
      '- Date: 2026-04-03 | Status: @ | Team: Web',
      '> **Date: 2026** · **Status: @**',
      '*Status: @ · Date: 2026-04-03*',
      '**Date:** 2026 · **Status:** @ ·\n**Owner:** Ada',
    ];
    for (const line of [...LINES, ...OTHER_FORMS, '**Date: 2026 | Status: @**', 'Status: @, Date: 2026-04-03']) {
      const render = (status: string): string => `# T\n\n${line.replace('@', status)}\n\n## Context\n\nSlow.`;
      assert.equal(editStatus(render('Accepted'), { kind: 'deprecated' }, []), render('Deprecated'));
      assert.equal(omitStatus(render('Accepted')), omitStatus(render('Deprecated')));
      assert.match(omitStatus(render('Accepted')), /2026/);
    }
  });

  it("keeps the rest of an ADR's line when one field goes", () => {
    const mention = { markdown: '[A](0001-a.md)', plain: 'ADR-1' };
    for (const line of ['Supersedes: [A](0001-a.md) | Date: 2026', 'Date: 2026 | Supersedes: [A](0001-a.md)'])
      assert.equal(removeSupersedes(`# T\n\n${line}\n`, mention), '# T\n\nDate: 2026\n');
    assert.deepEqual(takeStatus('- Status: Draft | Owner: Ada'), { body: '- Owner: Ada', status: 'Draft' });
  });

  it('has fields that never overlap, whatever the text', async () => {
    const pieces = [
      '**Status:**',
      '**Date**:',
      'Owner:',
      '**A: ',
      '**',
      'Draft',
      'x',
      '`',
      '(',
      ')',
      '\n',
      '\\',
      ...SEPARATORS,
    ];
    const lines = fc.array(fc.constantFrom(...pieces), { maxLength: 20 }).map((parts) => `**Owner:**${parts.join('')}`);
    const assertInOrder = (spans: readonly { start: number; end: number }[]): void => {
      const offsets = spans.flatMap(({ start, end }) => [start, end]);
      assert.deepEqual(
        offsets,
        offsets.toSorted((a, b) => a - b),
      );
    };
    await fc.assert(
      fc.property(lines, (line) => {
        assertInOrder(parseEntryText(toEntry(line)).fields.map(({ span }) => span));
        assertInOrder(outlineRecord(`# T\n\n${line}`).fields.map((field) => field.part ?? field));
        assert.match(setField(toEntry(line), 'status', 'Done'), /^Sign labels\n\n\*\*Owner:\*\*[^]*Done/);
      }),
      { seed: 1, numRuns: 500 },
    );
  });
});
