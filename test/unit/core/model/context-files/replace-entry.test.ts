import assert from 'node:assert/strict';
import { parseText } from '../../../../../core/model/context-files/add-inputs';
import { replaceEntry } from '../../../../../core/model/context-files/replace-entry';
import type { EntryType } from '../../../../../core/model/entry/entry';

const HEADING = '## [2026-01-02] Title';
const ID = '<!-- ctx:id=x -->';
const wrapDecision = (text: string): string => `# D\n\n${text}\n\n---\n\n## [2026-01-01] Old\n\n**Context**: TBD\n`;
const wrapItem = (text: string): string => `## S\n\n${text}\n- b\n`;

function replaceFirst(type: EntryType, text: string, editedText: string): string {
  const source = parseText(type, text);
  const [entry] = source.document.entries;
  assert.ok(entry);
  return replaceEntry(source, entry, 'x', editedText);
}

describe('replaceEntry', () => {
  const DECISION = `${HEADING}\n\n${ID}\n\nWhy.`;

  it("keeps the other text and the file's line endings, and ignores problems in other entries", () => {
    const edited = `${DECISION}\n\n### More\n\nText.`;
    const toCrlf = (text: string): string => text.replaceAll('\n', '\r\n');
    assert.equal(
      replaceFirst('decision', toCrlf(wrapDecision(DECISION)), `\n${edited}\n`),
      toCrlf(wrapDecision(edited)),
    );
  });

  it('stores the ID if its comment is removed, or if a new title would change a derived ID', () => {
    const withoutId = `${HEADING}\n\nWhy.`;
    assert.equal(replaceFirst('decision', wrapDecision(DECISION), withoutId), wrapDecision(DECISION));
    assert.equal(
      replaceFirst('decision', wrapDecision(withoutId), `${withoutId} More.`),
      wrapDecision(`${withoutId} More.`),
    );
    assert.equal(replaceFirst('convention', wrapItem('- a'), '- c\n\n  Why.'), wrapItem(`- c ${ID}\n\n  Why.`));
  });

  it('rejects text that is incomplete, changes the ID, or is not exactly one entry', () => {
    const rows: readonly (readonly [EntryType, editedText: string, message: RegExp])[] = [
      ['decision', `${HEADING}\n\n${ID}`, /only a title/],
      ['decision', `${DECISION}\n\n**Context**: TBD`, /placeholder/],
      ['decision', DECISION.replace('=x', '=y'), /ID can't change/],
      ['decision', 'X\n\nWhy.', /first line/],
      ['decision', `Intro\n\n${DECISION}`, /first line/],
      ['decision', `${DECISION}\n\n\`\`\`js`, /never closed/],
      ['decision', `${DECISION}\n\n<!-- open`, /never closed/],
      ['decision', `${DECISION}\n\n## [2026-01-03] Second\n\nWhy.`, /single decision/],
      ['decision', `${DECISION}\n\n## Notes\n\nText.`, /./],
      ['decision', `${DECISION} ${'x'.repeat(1_100_000)}`, /bytes/],
      ['convention', '- a\n- second', /single convention/],
      ['convention', '- a\n\nNot indented.', /./],
    ];
    for (const [type, editedText, message] of rows) {
      const text = type === 'decision' ? wrapDecision(DECISION) : wrapItem('- a');
      assert.throws(() => replaceFirst(type, text, editedText), { name: 'HubError', message }, editedText.slice(0, 80));
    }
  });
});
