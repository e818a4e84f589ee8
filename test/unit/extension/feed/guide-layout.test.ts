/** The page of a guide. */

import assert from 'node:assert/strict';
import { toGuideView } from '../../../../core/documents/guides/guide';
import { layOutGuide } from '../../../../extension/feed/pages/page-layout';
import { printArticle } from '../../../support/print-html';

const render = (document: string, line: number, name = 'Jobs'): string =>
  printArticle(layOutGuide(toGuideView({ path: name, title: name, document, lineMap: [] }, name), {}, { line }));

describe("a guide's page", () => {
  const cases = [
    ['a paragraph', 'One\n\nTwo\nlines\n\nThree', 4, /"passage"><p>Two/],
    ['a repeated paragraph', 'Same\n\nOther\n\nSame\n\nSame', 5, /Other<\/p><div class="passage"><p>Same/],
    ['a paragraph after link definitions', '[a]\n\n[a]: one.md\n\nTwo\n\nThree', 5, /"passage"><p>Two/],
    ['a list item', '- One\n- Two\n  - Inner\n- Three', 3, /<li><div class="passage">Two/],
    ['a table row', '| A |\n| - |\n| One |\n| Two |\n| Three |', 4, /"passage"><td>Two/],
    ['the last block if the guide has become shorter', 'One\n\nTwo', 99, /"passage"><p>Two/],
  ] as const;
  for (const [name, document, line, expected] of cases)
    it(`marks ${name}`, () => assert.match(render(document, line), expected));

  it('says that a guide is deprecated, and names its owner as text', () => {
    const facts = { deprecated: true, owner: '[Ops](command:x)', last_reviewed: '2020-01-05' } as const;
    const guide = toGuideView({ path: 'a.md', title: 'Jobs', document: 'Text.', lineMap: [], facts }, 'shop');
    const html = printArticle(layOutGuide(guide, {}, {}));
    assert.match(html, /owner: \[Ops\]\(command:x\)reviewed .*2020/);
    assert.match(html, /This guide is deprecated/);
  });

  it('keeps a hostile title, project, path and text inert', () => {
    const hostile = '<script>1</script> <img src=x onerror=1> [a](command:x) ![b](x.png)';
    const html = render(hostile, 1, hostile);
    assert.match(html, /^&#60;script/);
    assert.doesNotMatch(html, /<(?:script|img|a)\b/);
  });
});
