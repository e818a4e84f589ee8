import assert from 'node:assert/strict';
import { listRelativeLinks, replaceRelativeLinks } from '../../../../../core/documents/authoring/relative-links';

const move = (text: string): string => replaceRelativeLinks(text, ({ file }) => `/jobs/${file}`);

describe("a document's relative links", () => {
  const ROWS: readonly (readonly [text: string, expected: string])[] = [
    ['[a](a.md)', '[a](/jobs/a.md)'],
    ['[a.md](a.md#setup "Title")', '[a.md](/jobs/a.md#setup "Title")'],
    ['![A chart](<my chart (1).png>)', '![A chart](</jobs/my%20chart%20%281%29.png>)'],
    ['![](my%20chart.png) ![](my chart.png)', '![](/jobs/my%20chart.png) ![](/jobs/my%20chart.png)'],
    ['[![a](a.png)](b.md)', '[![a](/jobs/a.png)](/jobs/b.md)'],
    ['![a][one]\n\n[one]: a.png "Title"', '![a][one]\n\n[one]: /jobs/a.png "Title"'],
    ['<img width=9 src="a.png"> <a href=b.md>b</a>', '<img width=9 src="/jobs/a.png"> <a href=/jobs/b.md>b</a>'],
    ['![[Pasted image.png|Chart]]', '![Chart](/jobs/Pasted%20image.png)'],
  ];
  for (const [text, expected] of ROWS) it(`move in ${JSON.stringify(text)}`, () => assert.equal(move(text), expected));

  it("don't include addresses, anchors, paths from the root or code", () => {
    const text =
      '[a](https://example.org/a) [b](#b) [c](/c.md) [d](mailto:d@example.org) `[e](e.md)`\n\n```\n![f](f.png)\n```';
    assert.equal(move(text), text);
    assert.deepEqual(listRelativeLinks(`${text}\n\n![g](g.png)`), [{ file: 'g.png', isImage: true }]);
  });
});
