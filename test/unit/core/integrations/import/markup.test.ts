/** AsciiDoc and reStructuredText become the Markdown that shows the same words, code and links. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import { convertToMarkdown } from '../../../../../core/documents/records/formats/markup-to-markdown';

const convert = (extension: string, text: string): string => convertToMarkdown(`a.${extension}`, text).markdown;

const CASES: Record<string, readonly (readonly [source: string, markdown: string])[]> = {
  adoc: [
    ['= A\n:status: old\n\n== B\n\n* Status: up', '# A\n\nstatus: old\n\n## B\n\n* Status: up'],
    ['== A\n\ntoc::[]\n:host: no', '## A'],
    ['= A\n:status: draft\n\n* Status: approved', '# A\n\n* Status: approved'],
    ['= A\n:toc: left\n:v: 2\n\n== B {v}\n\nTitle\n-----', '# A\n\n## B 2\n\n## Title'],
    ['a\n// no\nb\n\n/////\nno\n/////\n\n[comment]\nno\n\n[comment]\n--\nno\n\nno\n--\nc', 'a\nb\n\nc'],
    ['ifdef::internal[]\nno\nendif::[]\nifndef::internal[a]\nifeval::[1 > 2]\nno\nendif::[]', 'a'],
    ['[source,js]\n-----\n// kept\n```\n-----\n\n x  = *y*', '````js\n// kept\n```\n````\n\n```\nx  = *y*\n```'],
    ['[source]\na\n// kept\n\n// no', '```\na\n// kept\n```'],
    [
      '* a\n** b\n+\n----\nc\n----\n* d\n\n//\n\ntext\n\n. e\n. f',
      '* a\n  * b\n\n    ```\n    c\n    ```\n\n* d\n\ntext\n\n1. e\n2. f',
    ],
    ['a +\nb', 'a\n\nb'],
    ['Status:: Draft\nOwner::\n  Ada', '- Status: Draft\n- Owner: Ada'],
    ['[WARNING]\n====\nSlow.\n====\n\nNOTE: Fast.', '> **WARNING:** Slow.\n\n> NOTE: Fast.'],
    [
      'https://a.example[A^] link:b(1).pdf[B] xref:c.adoc#d[C] <<e.adoc#,E>>',
      '[A](https://a.example) [B](b%281%29.pdf) [C](c.adoc#d) [E](e.adoc)',
    ],
    [':imagesdir: img\n\nimage::a.png[Flow,200]\n\n[[x]]\n== Why\n\n<<x>>', '![Flow](img/a.png)\n\n## Why\n\nWhy'],
    [
      '`+{a} *b*+` +__init__+ 8*1024*1024 [.line-through]#old# C# and F#',
      '`{a} *b*` `__init__` `8*1024*1024` ~~old~~ C# and F#',
    ],
    ['|===\n|A |B\n\n.2+|c |d \\| e\n// |no\n|f\n|===', '| A | B |\n| --- | --- |\n| c | d \\| e |\n|  | f |'],
    ['[cols="1,1a"]\n|===\n|a\n|\n----\nb\n----\n|===', '- a\n\n  ```\n  b\n  ```'],
    [':status: draft\n\n* Status: {status}', '* Status: draft'],
  ],
  rst: [
    ['a_\n\n.. _a: https://a.example\n\n..\n   .. _a: https://no.example', '[a](https://a.example)'],
    ['.. rst-class:: lead\n\n   a\n\n.. ifconfig:: x\n\n   no\n\n.. only:: html and x\n\n   no', 'a'],
    ['===\n A\n===\n\nBee\n===\n\n# c', '# A\n\n## Bee\n\n\\# c'],
    ['a\n\n.. no\n   no\n\n   no\n\n..\n   no\n\n..\n\n   b\n\n- c\n\n  .. no', 'a\n\n> b\n\n- c'],
    [
      'Run::\n\n  a *b*\n    .. c\n\n.. code-block:: sh\n   :linenos:\n\n   d',
      'Run:\n\n```\na *b*\n  .. c\n```\n\n```sh\nd\n```',
    ],
    ['.. warning:: Slow\n   today.\n\n   Very.', '> **Warning:** Slow\n> today.\n>\n> Very.'],
    [
      '`A <https://a.example>`_ B_ `C\nD`_ e__ f_\n\n.. _b: https://b.example/\n   x\n.. _c d: B_\n__ e.rst',
      '[A](https://a.example) [B](https://b.example/x) [C D](https://b.example/x) [e](e.rst) f_',
    ],
    ['.. _why:\n\nWhy\n===\n\n:ref:`why` :doc:`B <../b>` :class:`~a.B`', '# Why\n\nWhy [B](../b.rst) `a.B`'],
    ['|v| [#]_\n\n.. |v| replace:: *2*\n.. [#] Note', '*2* [1]\n\n[1] Note'],
    ['.. figure:: a.png\n   :alt: Flow\n\n   Caption', '![Flow](a.png)\n\nCaption'],
    ['``*a*`` __init__.py (8*1024*1024) snake_case', '``*a*`` `__init__.py` (`8*1024*1024`) snake_case'],
    ['| a\n  b\n| c\n\n.. only:: internal\n\n   no\n\n.. only:: html\n\n   d', 'a\nb\n\nc\n\nd'],
    ['#. a\n#. b\n\nB. c', '1. a\n2. b\n\n- B. c'],
    [
      '+---+----+\n| A | 名 |\n+===+====+\n| b | c  |\n|   | d  |\n+---+----+',
      '| A | 名 |\n| --- | --- |\n| b | c d |',
    ],
    ['==  ==\nA   B\n==  ==\nc   d\n    e\n==  ==', '| A | B |\n| --- | --- |\n| c | d e |'],
    ['.. csv-table::\n   :header: A, B\n\n   "c, d", e', '| A | B |\n| --- | --- |\n| c, d | e |'],
    ['.. list-table::\n\n   * - a\n     - b|c', '|  |  |\n| --- | --- |\n| a | b\\|c |'],
  ],
};

const repeat = (count: number, toLine: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => toLine(index)).join('\n');

describe('converting markup', () => {
  for (const [extension, cases] of Object.entries(CASES)) {
    it(`keeps what a reader of .${extension} sees`, () => {
      for (const [source, markdown] of cases) assert.equal(convert(extension, source), markdown);
    });

    it(`converts or clearly rejects any mix of .${extension} lines`, async () => {
      const lines = cases.flatMap(([source]) => source.split('\n'));
      const line = fc
        .tuple(fc.constantFrom('', '', '', '  '), fc.constantFrom(...lines))
        .map((parts) => parts.join(''));
      await fc.assert(
        fc.property(fc.array(line, { maxLength: 30, size: 'max' }), (parts) => {
          try {
            assert.doesNotMatch(convert(extension, parts.join('\n')), /undefined|NaN|\0/);
          } catch (error) {
            if (!(error instanceof HubError)) throw error;
          }
        }),
        { seed: 1, numRuns: 2_000 },
      );
    });
  }

  it('reports the text that it leaves out', () => {
    for (const [file, text] of [
      ['a.adoc', '// no\n:toc: left\n\ninclude::b.adoc[]'],
      ['a.rst', '.. no\n\n.. contents::\n\n.. include:: b.rst'],
    ] as const)
      assert.deepEqual(
        convertToMarkdown(file, text).skippedTexts.map(({ description }) => description),
        ['comments', 'settings for other tools', 'the text of included files'],
      );
  });

  it('rejects text that is malformed or would grow without bounds', () => {
    for (const [extension, text, message] of [
      ['adoc', 'a\n\n////\nb', /comment on line 3 is never closed/],
      ['adoc', '----\nb', /code block on line 1 is never closed/],
      ['adoc', `:a0: x\n${repeat(40, (index) => `:a${index + 1}: {a${index}}{a${index}}`)}`, /expand to more than/],
      ['adoc', '[cols="999999999*"]\n|===\n|a\n|===', /more than 100 columns/],
      ['adoc', repeat(99, (index) => '='.repeat(index + 4)), /nested more than/],
      ['rst', '- '.repeat(9_999), /nested more than/],
      ['rst', `.. |a| replace:: ${'x'.repeat(9_999)}\n\n${'|a| '.repeat(999)}`, /expand to more than/],
      ['rst', '.. csv-table::\n\n   "a', /CSV table is invalid/],
    ] as const)
      assert.throws(() => convert(extension, text), { name: 'HubError', message });
  });
});
