import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { removeExport, renderMarkdownExport } from '../../../../../core/client/cache/markdown-export';
import { projectPaths } from '../../../../../core/client/project/project-directory';
import { ENTRY_TYPES, META_KEYS, normalizeContent, type StoredEntry } from '../../../../../core/model/entry/entry';
import { HOSTILE_ENTRIES } from '../../../../support/hostile-entries';
import { blocksOf } from '../../../../support/markdown';
import { removeTempDirs, tempDir } from '../../../../support/processes';
import { scaled } from '../../../../support/scale';

const content: fc.Arbitrary<string> = fc
  .array(
    fc.oneof(
      fc.constantFrom(...HOSTILE_ENTRIES.map((hostile) => hostile.content)),
      fc.string({ unit: 'grapheme', maxLength: 30 }),
      fc.constantFrom('', ' ', '`'.repeat(9)),
    ),
    {
      minLength: 1,
      maxLength: 8,
    },
  )
  .map((lines) => normalizeContent(lines.join('\n').replaceAll('\0', '')))
  .filter((text) => text !== '' && text.isWellFormed());

const entry: fc.Arbitrary<StoredEntry> = fc.record(
  {
    id: fc.stringMatching(/^[A-Za-z0-9._:-]{1,40}$/),
    type: fc.constantFrom(...ENTRY_TYPES),
    content,
    origin: fc.constantFrom('beta', 'a--b', '0'),
    client: fc.constantFrom('ada@laptop', 'a--', '0@-'),
    timestamp: fc.constantFrom('2026-01-31T09:30:00Z', '2026-01-31t09:30:00.123456789+05:30'),
    received_at: fc.constant('2026-01-31T09:30:01.000Z'),
    sequence: fc.integer({ min: 1, max: 2 ** 40 }),
    meta: fc.dictionary(fc.constantFrom(...META_KEYS), fc.constantFrom('x', 'Ädä --> <!-- `', ' '), {
      noNullPrototype: true,
    }),
    supersedes: fc.stringMatching(/^[A-Za-z0-9._:-]{1,40}$/),
    digest: fc.constant('1.AAAAAAAAAAAAAAAAAAAAAA'),
  },
  {
    noNullPrototype: true,
    requiredKeys: ['id', 'type', 'content', 'origin', 'client', 'timestamp', 'received_at', 'sequence', 'digest'],
  },
);

describe('Markdown export', () => {
  after(removeTempDirs);

  it('is removed although a listener is still writing to it', async () => {
    const paths = projectPaths(tempDir());
    const dir = path.join(paths.hubDir, 'received');
    fs.mkdirSync(dir, { recursive: true });
    for (let index = 0; index < 20; index++) fs.writeFileSync(path.join(dir, `${index}.md`), '');
    const keepWriting = async (): Promise<void> => {
      for (let turn = 0; turn < 20; turn++) {
        await fs.promises.writeFile(path.join(dir, `${turn}.tmp`), '').catch(() => undefined);
      }
    };
    await Promise.all([keepWriting(), removeExport(paths)]);
    assert.ok(!fs.existsSync(dir));
  });

  it('parses as exactly one heading and one code fence per entry', async () => {
    await fc.assert(
      fc.property(fc.array(entry, { minLength: 1, maxLength: 5 }), (entries) => {
        const text = renderMarkdownExport('decision', entries).toString();
        assert.deepEqual(
          blocksOf(text).map(({ type }) => type),
          ['heading', 'paragraph', ...entries.flatMap(() => ['heading', 'code'])],
        );
      }),
      { numRuns: scaled(200, 5_000) },
    );
  });

  it('truncates a long entry', async () => {
    const [long] = (await fc.sample(entry, { numRuns: 1 })).map((sample) => ({
      ...sample,
      content: `Title\n\n${'x'.repeat(100_000)}`,
    }));
    assert.ok(long);
    assert.match(renderMarkdownExport(long.type, [long]).toString(), /\n82 KiB more: `ctx show \d+`\n\n$/);
  });
});
