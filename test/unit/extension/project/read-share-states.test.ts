/** The share state of local entries that have several versions. */

import assert from 'node:assert/strict';
import crypto from 'node:crypto';
import fs from 'node:fs';
import { mock } from 'node:test';
import { HubError } from '../../../../core/base/errors';
import { Outbox } from '../../../../core/client/outbox/outbox';
import type { PublishedEntry } from '../../../../core/model/entry/entry';
import { readShares } from '../../../../extension/project/read-share-states';
import { removeTempDirs } from '../../../support/processes';
import { makeProject } from '../../../support/test-project';

const entry = (id: string, supersedes?: string): PublishedEntry => ({
  id,
  type: 'decision',
  content: `Version ${id}`,
  timestamp: `2026-01-0${id.length}T00:00:00Z`,
  ...(supersedes === undefined ? {} : { supersedes }),
});

describe('local entry share states', () => {
  after(removeTempDirs);

  it('follow the latest version, whether it is shared, pending or rejected', async () => {
    const { folder } = makeProject();
    const outbox = new Outbox(folder);
    const [first, second, third, fourth] = [
      entry('a'),
      entry('bb', 'a'),
      entry('ccc', 'bb'),
      entry('dddd', 'bb'),
    ] as const;
    /** The entry's state and share date, looked up by its ID in the file. */
    const now = async (): Promise<readonly unknown[]> => {
      const { state, newest } = (await readShares(folder)).states['a'] ?? {};
      return [state, newest?.sentAt?.slice(0, 10)];
    };
    const save = ({ content }: PublishedEntry): void =>
      fs.writeFileSync(
        folder.project.files.decision,
        `# Decisions\n\n## [2026-01-01-120000] ${content}\n<!-- ctx:id=a -->\n`,
      );
    const share = (published: PublishedEntry, sequence: number): Promise<void> =>
      outbox.applyBatchOutcome({
        sharedResults: [{ entry: published, sequence, duplicate: false }],
        rejectedResults: [],
      });
    await share(first, 1);
    await share(second, 2);
    save(second);
    assert.deepEqual(await now(), ['shared', '2026-01-02']);
    save(third);
    assert.deepEqual(await now(), ['edited', '2026-01-02']);
    await outbox.add([third]);
    assert.deepEqual(await now(), ['pending', '2026-01-03']);
    await outbox.applyBatchOutcome({
      sharedResults: [],
      rejectedResults: [{ entry: third, error: new HubError('invalid', 'No.') }],
    });
    assert.deepEqual(await now(), ['rejected', '2026-01-02']);
    // A corrected version replaces the rejected one.
    save(fourth);
    await share(fourth, 3);
    assert.deepEqual(await now(), ['shared', '2026-01-04']);
  });

  it('take no hash of an entry that is shared as it is, and still have its hash and number', async () => {
    const { folder } = makeProject();
    const entries = Array.from({ length: 100 }, (_, index) => ({
      ...entry(`e${index}`),
      timestamp: entry('a').timestamp,
    }));
    const sections = entries.map(({ id, content }) => `## [2026-01-01-120000] ${content}\n<!-- ctx:id=${id} -->\n`);
    fs.writeFileSync(folder.project.files.decision, `# Decisions\n\n${sections.join('\n---\n\n')}`);
    await new Outbox(folder).applyBatchOutcome({
      sharedResults: entries.map((published, index) => ({ entry: published, sequence: index + 1, duplicate: false })),
      rejectedResults: [],
    });
    await readShares(folder);

    const hash = mock.method(crypto, 'hash');
    const { states, fileIds } = await readShares(folder).finally(() => hash.mock.restore());
    assert.ok(hash.mock.callCount() < 20, `${hash.mock.callCount()} hashes`);
    const { state, number, sha256 } = states['e7'] ?? {};
    assert.deepEqual([state, number, sha256], ['shared', 8, crypto.hash('sha256', 'Version e7')]);
    assert.equal(fileIds.size, 100);
  });
});
