/** An imported copy has the facts of its record, and an upgrade changes no copy. */

import assert from 'node:assert/strict';
import { createImportRecord } from '../../../../../core/client/project/import-history';
import { keepUnchangedCopies } from '../../../../../core/client/project/unchanged-copies';
import {
  convertSources,
  type InputFromSource,
  parseSource,
} from '../../../../../core/integrations/import/convert-sources';
import { predictContent } from '../../../../../core/integrations/import/match-entries';
import { suggestImports } from '../../../../../core/integrations/import/suggested-imports';
import { sha256 } from '../../../../../core/machine/files/sha256';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import { adr } from '../../../../support/record-trees';

const source = 'adr/adr-007-a.md';
const convert = (text: string): readonly InputFromSource[] =>
  convertSources([parseSource({ source, text }, () => false)], {
    now: '2024-01-01-000000',
    commitDates: new Map(),
    sha256,
  }).inputs;
const render = (inputs: readonly InputFromSource[]): string =>
  inputs.map(({ input }) => predictContent(input)).join('\n\n');

describe("a record's copy", () => {
  it('has its title, stage and scope', () => {
    const content = render(
      convert(`${adr('30 Day refunds', 'Accepted\n\n### Negative\n\nCosts.')}\n## Applies To\n\n- src/pay/\n`),
    );
    assert.match(content, /^30 Day refunds\n[^]*Costs[^]*\*\*About\*\*: `src\/pay\/`/);
    assert.equal(getDeclaredStage({ content }), 'current');
  });

  it('quotes an unknown status as its author wrote it', () => {
    const { notices } = parseSource({ source, text: adr('A', 'See [notes](notes.md)') }, () => true);
    assert.deepEqual(
      notices.map(({ text }) => /"(.*)" was not recognized/.exec(text)?.[1]),
      ['See [notes](notes.md)'],
    );
  });

  it('is one entry, even without sections or with a loose fence', () => {
    assert.equal(convert('# Printers\n\n- Desk printers\n- Hall printers\n').length, 1);
    assert.match(
      render(convert(adr('A', 'Accepted', '* Like this:\n  ```json\n  {\n}\n```\n\n## More\n\nThe end.'))),
      /The end/,
    );
  });

  it('stays as 0.7.0 made it until the record changes', () => {
    const released = `Day refunds\n\n**Status**: Accepted\n\n**Context**: It is slow.\n\n**Decision**: We switch in May.\n\n**Source**: ${source}`;
    const history = [createImportRecord('d-1', source, released)];
    assert.equal(render(keepUnchangedCopies(convert(adr('30 Day refunds')), history)), released);
    assert.match(render(keepUnchangedCopies(convert(adr('30 Day refunds', 'Rejected')), history)), /^30 Day/);
  });

  it("isn't suggested in a mirrored project, and neither are hundreds of conventions", () => {
    const [record, guideline] = [
      { type: 'decision', source },
      { type: 'convention', source: 'AGENTS.md' },
    ] as const;
    assert.deepEqual(suggestImports([record, guideline], true), [guideline]);
    assert.deepEqual(suggestImports([record, ...Array.from({ length: 400 }, () => guideline)], false), [record]);
  });
});
