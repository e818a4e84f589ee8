/**
 * The original `ctx` hub's data directory is never modified. `ctx hub import` imports each entry from that directory
 * exactly once (FM-45).
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { isValidEntry } from '../../../core/model/sync/validate-incoming';
import { endedStart, hubCommand, logEntries, snapshot } from '../../support/hub-log';
import { registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs, tempDir } from '../../support/processes';

const ADMIN_TOKEN = `ctx_adm_${'0123456789abcdef'.repeat(4)}`;
const CLIENT = { id: 'c1', project_name: 'My App', token: `ctx_cli_${'fedcba9876543210'.repeat(4)}` };

/**
 * Entries in the original hub's format, which has no client or digest, uses the local time zone, and allows unvalidated
 * text.
 */
const ENTRIES: readonly (readonly [id: string, origin: string, content: string])[] = [
  ['2f6b0c9e-1f0a-4a57-9b1e-0d8a5a3f7c11', 'shop', 'Store timestamps in UTC'],
  ['a-2', 'My App', 'Use LF\r\n\r\nSome files had CRLF.\r\n'],
  ['a-3', 'My App', '\n\n  An indented title\n'],
  ['a-4', '.context', '## [2026-01-31-093000] A heading\n\n**Context**: "quotes" & <tags>\n'],
  ['a-5', '_tools', 'Tabs\tin it, and \u0007 a bell'],
  ['a-6', 'org/repo', 'A NUL\u0000 in it'],
  ['a-7', 'v1..2', ''],
  ['a-8', 'Café', ' \n\t'],
  ['', 'My App', 'It has no id'],
  ['', 'My App', 'Nor has this'],
  ['', 'My App', 'It has no id'],
  ['entry 12/ä', 'shop', 'An id with other letters'],
  ['x'.repeat(200), 'shop', 'A long id'],
  ['a-14', 'shop', 'First version'],
  ['a-14', 'shop', 'Second version'],
  ['a-14', 'My App', 'The same id in another project'],
  ['a-17', 'an origin with "quotes" and \\', 'Last but one   '],
  ['a-18', '日本', 'A name without any letter that we allow'],
];

function originalLog(): string {
  const lines = ENTRIES.map(([id, origin, content], i) => {
    const more = i === 0 ? { author: 'ada' } : { meta: { host: 'build-1' } };
    const entry = { id, type: 'decision', content, origin, timestamp: '2026-01-31T09:30:00+01:00', sequence: i + 1 };
    return `${JSON.stringify({ ...entry, ...more })}\n`;
  });
  return lines.join('');
}

const FILES: Readonly<Record<string, string>> = {
  'admin.token': ADMIN_TOKEN,
  'clients.json': JSON.stringify([CLIENT], undefined, 2),
  'entries.jsonl': originalLog(),
  'meta.json': JSON.stringify({ sequence_counter: ENTRIES.length, created_at: '2026-01-01T00:00:00Z' }, undefined, 2),
};

function originalDirectory(names = Object.keys(FILES)): string {
  const dataDir = path.join(tempDir('ctx-original'), 'hub-data');
  fs.mkdirSync(dataDir, { mode: 0o700 });
  for (const name of names) fs.writeFileSync(path.join(dataDir, name), FILES[name] ?? '', { mode: 0o644 });
  return dataDir;
}

const counts = (stdout: string): unknown[] => {
  const { stored, duplicate, refused } = JSON.parse(stdout) as Record<string, number>;
  return [stored, duplicate, refused];
};

describe('data directory of the original hub', () => {
  after(removeTempDirs);

  for (const [what, names] of [
    ['with entries', undefined],
    ['before its first entry', ['admin.token', 'clients.json']],
    ['before its first client', ['admin.token']],
  ] as const) {
    it(`${what}: start leaves it unchanged and suggests ctx hub import`, async () => {
      const dataDir = originalDirectory(names === undefined ? undefined : [...names]);
      const before = [snapshot(dataDir), fs.statSync(dataDir).mtimeMs];
      for (const args of [[], ['--daemon']]) {
        const { code, stderr } = await endedStart(dataDir, ['--port', '0', ...args]);
        assert.equal(code, 78, stderr);
        assert.match(stderr, /original ctx hub.*ctx hub import \S+entries\.jsonl/s);
      }
      assert.deepEqual([snapshot(dataDir), fs.statSync(dataDir).mtimeMs], before);
    });
  }

  it('is also rejected by verify and repair, and as an import destination', async () => {
    const dataDir = originalDirectory();
    const before = snapshot(dataDir);
    const log = path.join(dataDir, 'entries.jsonl');
    for (const command of [['verify'], ['repair', '--rebuild-meta'], ['import', log]]) {
      const { code, stderr } = await hubCommand(dataDir, ...command);
      assert.equal(code, 78, stderr);
      assert.match(stderr, /original ctx hub/);
    }
    assert.deepEqual(snapshot(dataDir), before);
  });

  it('import converts every entry to a form that all clients can show, reports its changes, and is idempotent', async () => {
    const log = path.join(originalDirectory(), 'entries.jsonl');
    const hub = await startHub();
    const first = await hubCommand(hub.dataDir, 'import', log);
    assert.equal(first.code, 0, first.stderr);
    assert.match(first.stdout, /^Imported 17 entries, 1 already present, 0 rejected\.$/m);
    assert.match(first.stdout, /"My App" is now my-app/);
    const again = await hubCommand(hub.dataDir, 'import', log, '--json');
    assert.deepEqual(counts(again.stdout), [0, 18, 0]);

    const { token } = await registerClient(hub, 'reader');
    const session = await openSession({ address: hub.address, token });
    const { entries } = await session.syncPage({});
    await session.close();
    await hub.stop();
    assert.deepEqual([entries.length, entries.filter((entry) => !isValidEntry(entry))], [17, []]);
  });

  it('import normalizes names, invalid or reused IDs, whitespace, NUL characters and empty text', async () => {
    const hub = await startHub();
    await hub.stop();
    const { stdout } = await hubCommand(
      hub.dataDir,
      'import',
      path.join(originalDirectory(), 'entries.jsonl'),
      '--json',
    );
    const { changed } = JSON.parse(stdout) as { changed: unknown };
    const entries = logEntries(hub.dataDir);
    assert.deepEqual(
      entries.map(({ origin, content }) => [origin, content]),
      [
        ['shop', 'Store timestamps in UTC'],
        ['my-app', 'Use LF\n\nSome files had CRLF.'],
        ['my-app', '  An indented title'],
        ['context', '## [2026-01-31-093000] A heading\n\n**Context**: "quotes" & <tags>'],
        ['tools', 'Tabs\tin it, and \u0007 a bell'],
        ['org-repo', 'A NUL in it'],
        ['v1.2', '(no text)'],
        ['cafe', '(no text)'],
        ['my-app', 'It has no id'],
        ['my-app', 'Nor has this'],
        ['shop', 'An id with other letters'],
        ['shop', 'A long id'],
        ['shop', 'First version'],
        ['shop', 'Second version'],
        ['my-app', 'The same id in another project'],
        ['an-origin-with-quotes-and', 'Last but one'],
        ['project', 'A name without any letter that we allow'],
      ],
    );
    assert.deepEqual(
      entries.slice(0, 2).map(({ id, client, timestamp, meta }) => [id, client, timestamp, meta]),
      [
        [ENTRIES[0]?.[0], 'original', '2026-01-31T09:30:00+01:00', { display_name: 'ada' }],
        ['a-2', 'original', '2026-01-31T09:30:00+01:00', { host: 'build-1' }],
      ],
    );
    assert.equal(new Set(entries.map(({ id }) => id)).size, 17);
    assert.deepEqual(
      entries.map(({ supersedes }) => supersedes).filter((id) => id !== undefined),
      ['a-14'],
      'a later text of the same project is a new version',
    );
    assert.deepEqual(changed, {
      projects: [
        ['My App', 'my-app'],
        ['.context', 'context'],
        ['_tools', 'tools'],
        ['org/repo', 'org-repo'],
        ['v1..2', 'v1.2'],
        ['Café', 'cafe'],
        ['an origin with "quotes" and \\', 'an-origin-with-quotes-and'],
        ['日本', 'project'],
      ].map(([from, to]) => ({ from, to })),
      ids: 7,
      contents: 7,
    });
  });
});
