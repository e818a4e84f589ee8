/** FM-37, hub side: importing a journal preserves IDs, projects, clients and timestamps, and adds each entry once. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { entry as createEntry } from '../../support/entries';
import { expectHealth } from '../../support/hub-health';
import { filledData, hubCommand, logEntries, logFile, readJson } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { removeTempDirs, tempDir } from '../../support/processes';

const facts = (dataDir: string): unknown[] =>
  logEntries(dataDir).map(({ id, type, content, origin, client, timestamp, meta, supersedes }) => ({
    id,
    type,
    content,
    origin,
    client,
    timestamp,
    meta,
    supersedes,
  }));

const counts = (stdout: string): unknown[] => {
  const { stored, duplicate, refused } = JSON.parse(stdout) as Record<string, number>;
  return [stored, duplicate, refused];
};

describe('FM-37: import', () => {
  after(removeTempDirs);

  it('counts an edited entry once when it is hidden or redacted, and says why it leaves those lines out', async () => {
    const hub = await startHub();
    const journal = path.join(tempDir('ctx-import'), 'journal.jsonl');
    const versions = [createEntry('door'), createEntry('door-2', { supersedes: 'door' }), createEntry('gate')];
    fs.writeFileSync(journal, versions.map((version) => `${JSON.stringify(version)}\n`).join(''));
    const print = async (...args: string[]): Promise<string> => (await hubCommand(hub.dataDir, ...args)).stdout;
    await print('import', journal);
    assert.match(await print('hide', '--project', 'alpha'), /^Hid 2 entries/);
    assert.match(await print('unhide', '1'), /^Unhid 1 entry/);
    assert.match(await print('redact', '1'), /^Redacted 1 entry/);
    await hub.stop();

    const { stderr } = await hubCommand(await filledData(1), 'import', logFile(hub.dataDir));
    assert.match(stderr, /line 1 was not imported: its text was erased/);
    // A hide or an erasure is applied to the file's entries, and isn't imported itself.
    assert.doesNotMatch(stderr, /line 4 /);
  });

  it('imports each entry once, whether the hub is running or stopped and the import is repeated or interrupted', async () => {
    const source = await filledData(200);
    const journal = logFile(source);
    const half = path.join(tempDir('ctx-import'), 'half.jsonl');
    fs.writeFileSync(half, fs.readFileSync(journal, 'utf8').split('\n').slice(0, 90).join('\n'));

    const hub = await startHub();
    const first = await hubCommand(hub.dataDir, 'import', half, '--json');
    assert.equal(first.code, 0, first.stderr);
    assert.deepEqual(counts(first.stdout), [90, 0, 0]);
    await expectHealth(hub, { alerts: [], ready: true, metrics: { log_sequence: 90 } });
    assert.deepEqual(counts((await hubCommand(hub.dataDir, 'import', journal, '--json')).stdout), [110, 90, 0]);
    await expectHealth(hub, { alerts: [], ready: true, metrics: { log_sequence: 200 } });
    await hub.stop();
    assert.deepEqual(counts((await hubCommand(hub.dataDir, 'import', journal, '--json')).stdout), [0, 200, 0]);
    assert.deepEqual(facts(hub.dataDir), facts(source));
    assert.equal((await hubCommand(hub.dataDir, 'verify')).code, 0);
  });

  it('preserves meta, supersedes, and content that grows sixfold when escaped', async () => {
    const hub = await startHub();
    const journal = path.join(tempDir('ctx-import'), 'journal.jsonl');
    const common = { type: 'learning', origin: 'beta', client: 'bob@server', timestamp: '2026-01-31T09:30:00+01:00' };
    const entries = [
      { id: 'a', content: `a${'\u0001'.repeat(500_000)}b`, ...common, meta: { display_name: 'Bob' } },
      { id: 'b', content: 'B', ...common, supersedes: 'a' },
    ];
    fs.writeFileSync(journal, entries.map((entry) => `${JSON.stringify(entry)}\n`).join(''));
    const { code, stderr } = await hubCommand(hub.dataDir, 'import', journal);
    assert.equal(code, 0, stderr);
    await hub.stop();
    const [a, b] = logEntries(hub.dataDir);
    assert.deepEqual(
      [a?.meta, a?.content.length, a?.origin, a?.client, b?.supersedes],
      [{ display_name: 'Bob' }, 500_002, 'beta', 'bob@server', 'a'],
    );
  });

  it('reports the first invalid lines of a non-journal file, and counts the rest', async () => {
    const dataDir = await filledData(1);
    const file = path.join(tempDir('ctx-import'), 'notes.txt');
    fs.writeFileSync(file, 'a note\n'.repeat(1_000));
    const { code, stdout, stderr } = await hubCommand(dataDir, 'import', file, '--json');
    assert.deepEqual([code, counts(stdout)], [65, [0, 0, 1_000]]);
    const told = stderr.trimEnd().split('\n');
    assert.equal(told.length, 21);
    assert.match(told.at(19) ?? '', /line 20 was not imported: /);
    assert.match(told.at(-1) ?? '', /notes\.txt: 980 more lines were not imported\.$/);
  });

  it('reports invalid lines, imports the rest, and exits with 65', async () => {
    const dataDir = await filledData(1);
    const journal = path.join(tempDir('ctx-import'), 'journal.jsonl');
    const line = (more: object): string =>
      JSON.stringify({
        id: 'x',
        type: 'task',
        content: 'T',
        origin: 'a',
        client: 'c',
        timestamp: '2026-01-31T09:30:00Z',
        ...more,
      });
    fs.writeFileSync(
      journal,
      [
        '{"half',
        line({ id: 'bad id' }),
        line({ id: 'ok-1' }),
        line({ id: 'e-1', origin: 'alpha', content: 'Other' }),
        line({ id: 'q', origin: 'a"b' }),
        line({ id: 'r', content: '   ' }),
        line({ id: 'ok-2' }),
      ].join('\n'),
    );
    const { code, stdout, stderr } = await hubCommand(dataDir, 'import', journal, '--json');
    assert.deepEqual([code, counts(stdout)], [65, [2, 0, 5]]);
    for (const lineNumber of [1, 2, 4, 5, 6])
      assert.match(stderr, new RegExp(`line ${lineNumber} was not imported: \\S`));
    assert.deepEqual(
      logEntries(dataDir).map((entry) => entry.id),
      ['e-1', 'ok-1', 'ok-2'],
    );
  });

  it('handles files saved by an editor and arbitrary garbage, and never alters the text', async () => {
    const dataDir = await filledData(1);
    const journal = path.join(tempDir('ctx-import'), 'journal.jsonl');
    const line = (id: string): string =>
      `{"id":"${id}","type":"task","content":"T","origin":"a","client":"c","timestamp":"2026-01-31T09:30:00Z"}`;
    const parts: readonly (string | Uint8Array)[] = [
      `\ufeff${line('after-bom')}\r\n`,
      line('broken').replace('"T"', '"caf'),
      Uint8Array.of(0xe9),
      '"}\n',
      Buffer.alloc(9 * 1024 * 1024, 'x'),
      '\n\u001b]0;title\u0007\n',
      line('after-garbage').replace('"T"', '"a\u2028b"'),
    ];
    fs.writeFileSync(journal, Buffer.concat(parts.map((part) => Buffer.from(part))));
    const { code, stdout, stderr } = await hubCommand(dataDir, 'import', journal, '--json');
    assert.deepEqual([code, counts(stdout)], [65, [2, 0, 3]]);
    assert.match(stderr, /line 2 was not imported: it is not valid UTF-8/);
    assert.match(stderr, /line 3 was not imported: it is 9437184 bytes long, which exceeds the maximum/);
    assert.match(stderr, /line 4 was not imported: \S/);
    assert.ok(!stderr.includes('\u001b'), 'what would steer a terminal is shown instead');
    assert.deepEqual(
      logEntries(dataDir).map((entry) => [entry.id, entry.content]),
      [
        ['e-1', logEntries(dataDir)[0]?.content],
        ['after-bom', 'T'],
        ['after-garbage', 'a\u2028b'],
      ],
    );
  });

  it('rejects a missing file, and a folder that is not a data directory', async () => {
    const dataDir = await filledData(1);
    assert.equal((await hubCommand(dataDir, 'import', 'nowhere.jsonl')).code, 64);
    assert.equal((await hubCommand(path.join(dataDir, 'x'), 'import', logFile(dataDir))).code, 64);
    assert.equal(readJson(path.join(dataDir, 'meta.json'))['closed'], true);
  });
});
