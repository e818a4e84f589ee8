/** Which images a page shows, and which files they mean. */

import assert from 'node:assert/strict';
import { ImageFinder } from '../../../../../core/reading/page/image-finder';
import { listImages, mayHaveImage } from '../../../../../core/reading/page/list-images';

/** The file is the only one that may be found, of those that the rows with the same page have. */
const IMAGES: readonly (readonly [name: string, page: string, markdown: string, file: string | undefined])[] = [
  ['beside the page', 'docs/a.md', '![](./img/a.png?raw=true#gh-dark-mode-only)', 'docs/img/a.png'],
  ['with spaces and another letter case', 'docs/a.md', '![](<IMG/a%20b (1).PNG>)', 'docs/img/a b (1).png'],
  ['by a definition', 'docs/a.md', '![One][1]\n\n[1]: ../b.png', 'b.png'],
  ["from the repository's root", 'docs/a.md', '<img src="/shop/art/c.png" width=20>', 'art/c.png'],
  ['MkDocs, from the served page', 'docs/ops/b.md', '<img src="../d.png">', 'docs/ops/d.png'],
  ['Docusaurus', 'site/docs/c.md', '![](/img/a.png)', 'site/static/img/a.png'],
  ['Docusaurus, with an alias', 'site/docs/c.md', '![](@site/static/b.png)', 'site/static/b.png'],
  ['Docusaurus, beside the pages', 'docs/j.md', '![](/img/a.png)', 'website/static/img/a.png'],
  ['MDX', 'docs/j.md', "<img src={require('./b.png').default} />", 'docs/b.png'],
  ['Hugo', 'content/k.md', '{{< figure src="/a.png" caption="The flow" >}}', 'static/a.png'],
  ['Hugo, with percent signs', 'content/k.md', '{{%figure src="/b.png" %}}', 'static/b.png'],
  ['below the name of the site', 'site/docs/c.md', '![](/manual/img/c.png)', 'site/static/img/c.png'],
  ['VitePress', 'docs/guide/d.md', '![](/a.png)', 'docs/public/a.png'],
  ['Jekyll', 'docs/e.md', '![]({{ site.baseurl }}/assets/a.png)', 'docs/assets/a.png'],
  ['Middleman', 'source/ops/f.md', '![](a.png)', 'source/images/a.png'],
  ['Antora', 'docs/modules/ops/pages/g.adoc', '![](a.png)', 'docs/modules/ops/images/a.png'],
  ['Antora, from a module', 'docs/modules/ops/pages/g.adoc', '![](ROOT:b.png)', 'docs/modules/ROOT/images/b.png'],
  ['MyST', 'docs/h.md', '```{figure} /images/a.png\nA caption\n```', 'docs/images/a.png'],
  ['MyST, between colons', 'docs/h.md', '::: {image} /images/b.png\n:::', 'docs/images/b.png'],
  ['Obsidian', 'notes/i.md', '![[a.png|200]]', 'attachments/a.png'],
  ['not by its name alone', 'notes/i.md', '![](a.png)', undefined],
  ['not outside the project', 'docs/a.md', '![](../../../b.png)', undefined],
];

describe('the images of a page', () => {
  for (const [name, page, markdown, file] of IMAGES) {
    it(`are found: ${name}`, () => {
      const files = IMAGES.flatMap(([, other, , path]) => (other === page ? (path ?? []) : []));
      const finder = new ImageFinder(files, 'shop');
      assert.deepEqual(
        listImages(markdown).map((src) => finder.find(src, page)),
        [file],
      );
    });
  }

  it("leave out links, comments, code and other sites' images", () => {
    const markdown = [
      '[A](a.png) <!-- ![](b.png) --> `![](c.png)`',
      '```\n![](d.png)\n```',
      '![](https://example.org/e.png) ![](//example.org/f.png) ![](data:image/png;base64,AAAA)',
      '[![](g.png)](h.png)',
    ];
    assert.deepEqual(listImages(markdown.join('\n\n')), ['g.png']);
  });

  it('are not looked for in a page that only talks about images', () => {
    assert.equal(mayHaveImage('Build the image, and figure out its tag.\n\n```yaml\nimage: shop\n```'), false);
  });
});
