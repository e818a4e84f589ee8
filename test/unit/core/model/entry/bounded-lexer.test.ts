import assert from 'node:assert/strict';
import type { Tokens } from 'marked';
import { lexEntry } from '../../../../../core/model/entry/entry-tokens';

describe('lexEntry', () => {
  it('leaves a paragraph with too many emphasis marks as text, and reads the next one', () => {
    const paragraphs = lexEntry(`${'_a*'.repeat(300)} \`code\`\n\n**Bold**`).filter(({ type }) => type === 'paragraph');
    assert.deepEqual(
      (paragraphs as Tokens.Paragraph[]).map(({ tokens }) => tokens.map(({ type }) => type)),
      [['text'], ['strong']],
    );
  });
});
