/** Tests how citations, `About` fields and paths tie a file to its entries. */

import assert from 'node:assert/strict';
import { findCitations, splitLines } from '../../../../../core/reading/code-links/citations';
import { createCandidateTest, FileLinker } from '../../../../../core/reading/code-links/file-links';
import { followLines } from '../../../../../core/reading/code-links/follow-lines';
import { type EntryView, describeRecord } from '../../../../../core/reading/view/entry-view';
import { Random } from '../../../../fault-injection/simulation/random';

const entry = (title: string, body: string, stage = 'current'): EntryView =>
  ({ id: title, kind: 'decision', title, stage, content: `${title}\n\n${body}` }) as EntryView;
function record(title: string, source: string, stage?: string): EntryView {
  const view = entry(title, `Text.\n\n**Source**: ${source}`, stage);
  return { ...view, ...describeRecord({ ...view, type: 'decision' }) };
}

const rejectWarning = (message: string): void => assert.fail(message);

describe('a citation', () => {
  const records = [
    record('Queue', 'docs/adr/0012-use-a-queue.md'),
    record('Cron', 'docs/adr/0004-cron/README.md', 'obsolete'),
    record('Web', 'apps/web/docs/decisions/0007-web.md'),
    record('Api', 'apps/api/docs/decisions/0007-api.md'),
    record('Pay', 'docs/adr/ADR-PAY-031.md'),
    record('Ship', 'docs/adr/ADR-SHIP-031.md'),
    record('Proposal', 'rfcs/0012-proposal.md'),
    record('First', 'docs/log.md'),
    record('Second', 'docs/log.md'),
  ];
  /** Also checks that the quick test keeps every cited record. */
  function listCited(text: string, file = 'src/a.ts'): string[] {
    const citations = findCitations(splitLines(text));
    const isCandidate = createCandidateTest(file, citations);
    const [all, narrowed] = [records, records.filter(({ content }) => isCandidate(content))].map((entries) =>
      new FileLinker(entries, rejectWarning).findCited(file, citations).map((link) => link.entry.title),
    );
    assert.deepEqual(narrowed, all);
    return all ?? [];
  }

  it('finds its record however it is written', () => {
    const spellings = [
      ...['ADR-12', '(adr 0012)', '@ADR(12)', 'ADR_012', 'ADR #12.', 'ADR0012', 'ADR\u00A012', "ADR-0012's"],
      ...['docs/adr/0012-use-a-queue.md', String.raw`..\adr\0012-Use-A-Queue.md`, 'See 0012-use-a-queue.md.'],
      ...['[why](../docs/adr/0012-use-a-queue.md#context)', 'https://example.org/adr/0012-use-a-queue/'],
    ];
    for (const text of spellings) assert.deepEqual(listCited(`// ${text}`), ['Queue'], text);
    assert.deepEqual(listCited('docs/adr/0004-cron/README.md\r\nRFC 12\rADR-PAY-031'), ['Cron', 'Proposal', 'Pay']);
    assert.deepEqual(listCited('ADRs 0012/0004, 12 times'), ['Queue', 'Cron']);
  });

  it('is not seen in other text', () => {
    const texts = [
      'ADR-99',
      'padr 12',
      'ADR12x',
      '/ADR12/',
      'ADR 12.5',
      'ADR-0012-01-05',
      'RFC 4',
      'log.md',
      'docs/log.md',
    ];
    for (const text of [...texts, 'notes/0012-use-a-queue.md']) assert.deepEqual(listCited(text), [], text);
    assert.deepEqual(listCited('# ADR 12', 'docs/adr/0012-use-a-queue.md'), []);
  });

  it('prefers the nearest folder if a number fits several records', () => {
    assert.deepEqual(listCited('ADR 7', 'apps/api/main.go'), ['Api']);
    assert.deepEqual(listCited('ADR 7', 'tools/build.go'), ['Web', 'Api']);
  });

  it('has the position of its text, in any input', () => {
    const parts = [...'ADR adr RFC s - _ ( ) / \\ . .md 0012 7 : , and 😀 https:// /e/ ? \n \r'.split(' '), ' '];
    const random = new Random(1);
    let count = 0;
    for (let round = 0; round < 3_000; round++) {
      const lines = splitLines(Array.from({ length: 30 }, () => random.oneOf(parts)).join(''));
      for (const { text, line, column } of findCitations(lines)) {
        assert.ok(text !== '' && lines[line - 1]?.startsWith(text, column), JSON.stringify(lines));
        count++;
      }
    }
    assert.ok(count > 100, String(count));
  });
});

describe('the About field', () => {
  const match = (about: string, file = 'src/a.ts', stage?: string): string =>
    new FileLinker([entry('Title', `**About**: ${about}`, stage)], rejectWarning)
      .findByAbout(file)
      .map(({ kind, lines }) => (lines === undefined ? kind : `${lines.start}-${lines.end}`))
      .join();

  it('names a file however its path is written', () => {
    const spellings = {
      file: [
        'src/a.ts',
        './src/a.ts',
        String.raw`src\a.ts`,
        '`src/a.ts`',
        'b.ts,src/a.ts',
        'b.ts src/a.ts',
        'Src/A.ts',
      ],
      folder: ['src', 'src/', 'b.ts; src/'],
      glob: ['src/*.ts', '*.ts', '**/a.*', 'src/*.{js,ts}, b.ts', String.raw`src\**`, '*.ts, !*.test.ts'],
      '10-20': ['src/a.ts:10-20', 'src/a.ts#L10-L20', 'src/a.ts:20–10'],
      '3-3': ['src/a.ts#L3', 'src/a.ts:3:14'],
    };
    for (const [kind, texts] of Object.entries(spellings))
      for (const text of texts) assert.equal(match(text), kind, text);
    assert.equal(match('`my docs/a, b.md`', 'my docs/a, b.md'), 'file');
    assert.equal(match('app/[id]/page.tsx', 'app/[id]/page.tsx'), 'file');
  });

  it("doesn't name other files, or suggest an obsolete entry", () => {
    const texts = [
      '',
      'a.ts',
      'sr',
      'src/a.tsx',
      'lib/src/a.ts',
      '/',
      'b.ts  c.ts',
      'lib/*.ts',
      'src/, !a.ts',
      '!b.ts',
    ];
    for (const about of texts) assert.equal(match(about), '', about);
    assert.equal(match('src/a.ts', 'src/a.ts', 'obsolete'), '');
  });

  it("marks the links of what doesn't apply yet", () => {
    const text = 'Title\n\n**About**: src/a.ts';
    const proposed = { title: 'Title', content: text, declaredStage: 'current' } as const;
    const entries = [
      ...['current', 'proposed', 'draft'].map((stage) => entry('Title', '**About**: src/a.ts', stage)),
      { ...entry('Title', 'Text.'), draft: { client: 'ada', branch: 'ideas' }, proposed },
      { ...entry('Title', 'Text.'), newer_version: { id: 'a', draft: 'ideas', content: text } },
    ];
    assert.deepEqual(
      new FileLinker(entries, rejectWarning).findByAbout('src/a.ts').map(({ pending }) => pending),
      [undefined, 'entry', 'entry', 'draft edit', 'draft edit'],
    );
  });

  it('is reported if its glob is invalid', () => {
    const warnings: string[] = [];
    const linker = new FileLinker([entry('Title', '**About**: *.{ts')], (message) => warnings.push(message));
    assert.deepEqual(linker.findByAbout('a.ts'), []);
    assert.match(warnings.join(), /"Title".*closing brace/);
  });
});

describe('named lines', () => {
  const follow = (before: string, start: number, end: number, after: string): string => {
    const range = followLines({ start, end }, before.split(' '), after.split(' '));
    return range === undefined ? 'unknown' : `${range.start}-${range.end}`;
  };

  it('follow the code as it moves or is edited', () => {
    assert.equal(follow('a b c d', 2, 3, 'x y a b c d'), '4-5');
    assert.equal(follow('a b c d', 2, 2, 'x a B c d'), '3-3');
    assert.equal(follow('a b c d', 2, 3, 'a b x c d'), '2-4');
    assert.equal(follow('a', 1, 1, 'A'), '1-1');
    assert.equal(follow('a } b } c', 4, 4, 'x a } b } c'), '5-5');
  });

  it('are unknown if they are gone, or could be in two places', () => {
    assert.equal(follow('a b c', 2, 2, 'a c'), 'unknown');
    assert.equal(follow('a } b } c', 4, 4, 'a } b c'), 'unknown');
    assert.equal(follow('a b c', 2, 2, 'x b y b z'), 'unknown');
    assert.equal(follow('a b c', 7, 7, 'a b c'), 'unknown');
  });
});
