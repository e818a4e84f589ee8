/**
 * Pins the output of the frozen readers. Hubs and projects store hashes of it, so if an expected value here has to
 * change, erased text may be published again. Fix the code instead.
 */

import assert from 'node:assert/strict';
import { toSearchableText } from '../../core/documents/guides/guide';
import { parseGuide } from '../../core/documents/guides/parse-guide';
import { listRecordContents } from '../../core/documents/records/content';
import { parseContext } from '../../core/model/context-files/parse';
import { renderInput } from '../../core/model/context-files/render';
import { splitPageByLines } from '../../core/stored-forms/front-matter-lines';
import { toHashedForm } from '../../core/stored-forms/hashed-form';
import { toLegacyInput } from '../../core/stored-forms/legacy-input';
import { getTextForms } from '../../core/stored-forms/shares/legacy-text';
import { ERASED_READING, readReleasedText } from '../../hub/stored-forms/guide-readings';
import { createLegacyLayout } from '../../hub/stored-forms/legacy-layout';
import { adr, readFiles } from '../support/record-trees';
import { listSourceFiles } from '../support/source-files';

const GUIDE = `---
title: "Deploy" # draft
description: How we ship
tags: [a, "b"]
---

# Deploy ![logo](a.png) {#top}

Ask <%= link_to "Kim", "/kim" %> first. <!-- private -->

{% comment %}Never on Fridays.{% endcomment %}

Then press the button.
`;

const RECORDS: Readonly<Record<string, string>> = {
  'docs/adr/0001-menu.md': adr('Menu', '{proposed | rejected | accepted | superseded by ADR-0123}'),
  'docs/adr/0002-comment.md': `---\nstatus: accepted # or rejected\n---\n\n# Comment\n\n## Decision\n\nWe switch.\n`,
  'docs/adr/0003-month.md': adr('Month', 'Rejected April 2022'),
  'docs/adr/0004-part.md': adr('Part', 'Superseded by ADR-2, but only where jobs overlap'),
  'docs/adr/historic/0005-old.md': '# Old\n\n## Context\n\nIt is slow.\n\n## Decision\n\nWe wait.\n',
};

describe('the frozen readers', () => {
  it('are a closed set', () => {
    assert.deepEqual(
      listSourceFiles()
        .filter((file) => file.includes('/stored-forms/'))
        .sort(),
      [
        'core/stored-forms/front-matter-lines.ts',
        'core/stored-forms/hashed-form.ts',
        'core/stored-forms/imported-forms.ts',
        'core/stored-forms/legacy-input.ts',
        'core/stored-forms/record-readings.ts',
        'core/stored-forms/rule-settings-block.ts',
        'core/stored-forms/shares/commented-rule.ts',
        'core/stored-forms/shares/legacy-text.ts',
        'core/stored-forms/shares/overshared-text.ts',
        'core/stored-forms/status-menus.ts',
        'core/stored-forms/whole-line-status.ts',
        'hub/state/stored-forms/repository-client.ts',
        'hub/stored-forms/baseline.ts',
        'hub/stored-forms/guide-readings.ts',
        'hub/stored-forms/guide-releases.ts',
        'hub/stored-forms/legacy-entries.ts',
        'hub/stored-forms/legacy-layout.ts',
      ],
    );
  });

  it('keep the form that imported.jsonl hashes', () => {
    const text = [
      '**Replaces**: (a) "Old"',
      '> * _Use_ <https://example.org>\n>   and `a_b`\\.',
      '3) | a  | b |\n   |:---|--:|',
      '~~~ts\nrun( "a", 1 );\n~~~',
      "```yaml\na:   'b'\n  c: d\n```",
    ].join('\n\n');
    assert.deepEqual(
      toHashedForm(text),
      '**Replaces**: (a) - *Use* https://example.org and `a_b`. 1.|a|b||-|-|\n```tsruna1```\n\n```yaml\na:b\n  c:d\n```\n',
    );
  });

  it('keep the fields of front matter that is read line by line', () => {
    assert.deepEqual(
      [...splitPageByLines(GUIDE).fields],
      [
        ['title', 'Deploy'],
        ['description', 'How we ship'],
        ['tags', 'a, b'],
      ],
    );
  });

  it("keep an input's legacy form", () => {
    const fields = { context: 'It is slow.' };
    const input = { type: 'decision', id: 'a', title: 'Use UTC', date: '2026-01-02-120000', fields } as const;
    assert.deepEqual(
      parseContext('decision', renderInput(toLegacyInput(input))).entries[0]?.content,
      'Use UTC\n\n**Status**: Accepted\n\n**Context**: It is slow.\n\n**Decision**: Use UTC',
    );
  });

  it("keep a shared entry's legacy form", () => {
    const text = '## [2026-01-02] New\n\n**Replaces**: (a) "Old"\n\n<!--\n## [2026-01-01] Hidden\n\nText.\n-->\n';
    assert.deepEqual(parseContext('decision', text).entries.map(getTextForms), [
      {
        content: 'New\n\n**Replaces**: (a)',
        legacyContents: ['New\n\n**Replaces**: (a) "Old"\n\n<!--\n## [2026-01-01] Hidden\n\nText.\n-->'],
      },
    ]);
  });

  it("keep a shared entry's form with its comments", () => {
    const text = '## [2026-01-02] New\n\n**Replaces**: (a) "Old"\n\n<!-- Why? -->\n\nText. <!-- Sure? -->\n';
    assert.deepEqual(parseContext('decision', text).entries.map(getTextForms), [
      {
        content: 'New\n\n**Replaces**: (a)\n\nText.',
        legacyContents: [
          'New\n\n**Replaces**: (a) "Old"\n\n<!-- Why? -->\n\nText. <!-- Sure? -->',
          'New\n\n**Replaces**: (a)\n\n<!-- Why? -->\n\nText. <!-- Sure? -->',
        ],
      },
    ]);
  });

  it("keep a guide's erased and released forms", () => {
    const bytes = Buffer.from(GUIDE);
    const guide = parseGuide('docs/deploy.html.md.erb', bytes, ERASED_READING);
    assert.ok(guide);
    assert.deepEqual(
      toSearchableText(guide).content,
      'Deploy\n\nHow we ship\n\nAsk [Kim](/kim) first. \n\n\n\nThen press the button.\n\nTags: a, b',
    );
    assert.deepEqual(
      readReleasedText('docs/deploy.html.md.erb', bytes),
      'Deploy\n\nAsk [Kim](/kim) first. \n\n{% comment %}Never on Fridays.{% endcomment %}\n\nThen press the button.',
    );
  });

  it("keep an ADR's former readings", async () => {
    const { records } = await readFiles(RECORDS);
    const listStatuses = (contents: readonly string[]): (string | undefined)[] =>
      contents.map((content) => /^\*\*Status\*\*: (.*)/m.exec(content)?.[1]);
    const contents = records.map((record) => listRecordContents(record, ({ path }) => path));
    assert.deepEqual(contents.map(listStatuses), [
      [undefined, 'Rejected', 'Rejected', 'Rejected', 'Rejected'],
      ['Accepted', 'Accepted', 'Accepted'],
      ['Rejected', undefined],
      [
        'Superseded by ADR-2 (in part), but only where jobs overlap',
        'Superseded by (docs/adr/0002-comment.md)',
        'Superseded by (docs/adr/0002-comment.md)',
      ],
      ['Archived', undefined, undefined, undefined],
    ]);
    assert.deepEqual(
      contents[1]?.at(-1),
      'Comment\n\n**Status**: Accepted\n\n**Replaces**: (docs/adr/0004-part.md)\n\n**Record**: ADR-2\n\n**Date**: 2020-01-02\n\n**Authors**: Kim\n\n**Decision**: We switch.\n\n**Document**:\n> ---\n> status: accepted # or rejected\n> ---\n>\n> ## Decision\n>\n> We switch.\n\n**Source**: docs/adr/0002-comment.md',
    );
  });

  it("keep an ADR's legacy layout", async () => {
    const { records } = await readFiles(RECORDS);
    const items = records.map(
      (record, index) =>
        ({ kind: 'record', id: `r${index}`, type: 'decision', content: '', file: record.path, record }) as const,
    );
    const listContents = createLegacyLayout(
      items,
      (file) => RECORDS[file],
      (file) => file in RECORDS,
    );
    assert.deepEqual(items.slice(1, 4).flatMap(listContents), [
      'Comment\n\n**Status**: Accepted\n\n**Decision**: We switch.\n\n**Source**: docs/adr/0002-comment.md',
      'Month\n\n**Status**: Rejected April 2022\n\n**Context**: It is slow.\n\n**Decision**: We switch in May.\n\n**Source**: docs/adr/0003-month.md',
      'Part\n\n**Status**: Superseded by ADR-2, but only where jobs overlap\n\n**Context**: It is slow.\n\n**Decision**: We switch in May.\n\n**Source**: docs/adr/0004-part.md',
    ]);
  });
});
