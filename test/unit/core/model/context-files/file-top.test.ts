import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { parseText } from '../../../../../core/model/context-files/add-inputs';
import { parseFileTop } from '../../../../../core/model/context-files/file-top';
import { findEntryTails } from '../../../../../core/model/context-files/loose-sections';
import type { ContextEntry } from '../../../../../core/model/context-files/model';
import { DECISION_FILES } from '../../../../support/entry-file-texts';
import { scaled } from '../../../../support/scale';

const NEWEST = '## [2027-01-04] Queue emails\n\nSee [the spec].\n\n---\n\n';
const OLDER = '## [2026-11-20] Use PostgreSQL\n\nIt has transactions.\n\n';

const listTexts = (entries: readonly ContextEntry[]) =>
  entries.map(({ id, title, date, content, legacyContent }) => ({ id, title, date, content, legacyContent }));

describe('parseFileTop', () => {
  it('parses the introduction and the first entry, despite unrelated links and a finished index', () => {
    const introduction = '# Decisions\n\n<!-- INDEX:START -->\n| Queue emails |\n<!-- INDEX:END -->\n\n';
    const top = parseFileTop('decision', `${introduction}${NEWEST}${OLDER}[other]: https://example.org\n`);
    assert.equal(top?.text, introduction + NEWEST);
    assert.equal(top.entry.title, 'Queue emails');
  });

  const dependentFiles = {
    'the entry uses a definition from below': `${NEWEST}${OLDER}[The  Spec]: https://example.org\n`,
    'the entry has a definition': NEWEST.replace('---', '[a]: https://example.org\n\n---') + OLDER,
    'the entry is in a managed region': `<!-- INDEX:START -->\n\n${NEWEST}${OLDER}<!-- INDEX:END -->\n`,
    'the file has a merge conflict': `<<<<<<< ours\n${NEWEST}=======\n${OLDER}>>>>>>> theirs\n`,
    'the next heading has only a date': `${NEWEST}## [2026-11-20] #\n\n### Use PostgreSQL\n`,
    'the next heading is in code': NEWEST.replace('---', '```\n---') + OLDER,
    'a section follows the entry': NEWEST.replace('---', '## Rollout\n\n---') + OLDER,
  };
  for (const [situation, text] of Object.entries(dependentFiles))
    it(`gives no result if ${situation}`, () => assert.equal(parseFileTop('decision', text), undefined));

  it('gives the first entry of the whole file, on which the others never depend, or nothing', async () => {
    let resultCount = 0;
    await fc.assert(
      fc.property(DECISION_FILES, (text) => {
        const top = parseFileTop('decision', text);
        if (top === undefined) return;
        resultCount++;

        const { document, outline } = parseText('decision', text);
        const [firstEntry, ...otherEntries] = document.entries;
        assert.deepEqual(top.entry, firstEntry);
        assert.equal(findEntryTails(document, text, outline).has(firstEntry ?? top.entry), false);

        const textWithoutEntry = text.slice(0, top.entry.span.start) + text.slice(top.text.length);
        assert.deepEqual(listTexts(parseText('decision', textWithoutEntry).document.entries), listTexts(otherEntries));
      }),
      { numRuns: scaled(1_000, 50_000) },
    );
    assert.ok(resultCount > 50, `only ${resultCount} results`);
  });
});
