import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { nodeDisk } from '../../../../hub/data-dir/disk';
import { openFileEngine } from '../../../../hub/engine/file-engine';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import type { Command } from '../../../../hub/state/commands';
import { entry, publish, record } from '../../../support/entries';
import { removeTempDirs, tempDir } from '../../../support/processes';

describe('file engine', () => {
  after(removeTempDirs);

  const warnings: string[] = [];
  const open = (folder: string): Promise<LogEngine> =>
    openFileEngine({ folder, warn: (message) => warnings.push(message) });
  const lines = (folder: string): string[] =>
    fs.readFileSync(path.join(folder, 'entries.jsonl'), 'utf8').split('\n').slice(0, -1);

  it('persists entries and clients across a restart, and returns the original sequence number for a known ID', async () => {
    const folder = path.join(tempDir(), 'hub-data');
    const first = await open(folder);
    const [a, b] = await Promise.all([
      first.propose(publish(entry('e-1'), entry('e-1'), entry('e-1', { content: 'Other' }))),
      first.propose(publish(entry('e-2'))),
    ]);
    assert.deepEqual(
      a.kind === 'published' && a.entries.map((result) => [result.kind, 'sequence' in result && result.sequence]),
      [
        ['stored', 1],
        ['duplicate', 1],
        ['refused', false],
      ],
    );
    assert.deepEqual(b, { kind: 'published', entries: [{ kind: 'stored', id: 'e-2', sequence: 2 }] });
    await first.propose({ kind: 'register', record: record('1') });
    await first.close();

    const second = await open(folder);
    assert.equal(second.head().sequence, 2);
    assert.deepEqual(second.clients.find(record('1').id), record('1'));
    const again = await second.propose(publish(entry('e-2'), entry('e-3')));
    assert.deepEqual(again, {
      kind: 'published',
      entries: [
        { kind: 'duplicate', id: 'e-2', sequence: 2 },
        { kind: 'stored', id: 'e-3', sequence: 3 },
      ],
    });
    const read = await second.readAfter(1, 10);
    assert.deepEqual(
      read.map((line) => Buffer.from(line.bytes).toString()),
      [lines(folder)[1]],
    );
    assert.deepEqual(
      await Promise.all([second.hasCursor(second.head()), second.hasCursor({ sequence: 9, digest: '1.x' })]),
      [true, false],
    );
    await second.close();
    assert.deepEqual(warnings, []);
    if (process.platform === 'win32') return; // Windows has no permission modes.
    assert.equal(fs.statSync(folder).mode & 0o777, 0o700);
    for (const name of fs.readdirSync(folder)) assert.equal(fs.statSync(path.join(folder, name)).mode & 0o777, 0o600);
  });

  it('truncates and saves a torn tail, but rejects corruption before it', async () => {
    const folder = path.join(tempDir(), 'hub-data');
    const opened = await open(folder);
    for (const id of ['e-1', 'e-2', 'e-3']) await opened.propose(publish(entry(id)));
    // Leave the engine open, to simulate a crash.
    const file = path.join(folder, 'entries.jsonl');
    const whole = fs.readFileSync(file);
    fs.appendFileSync(file, whole.subarray(0, 100));
    const again = await open(folder);
    assert.match(warnings.join(), /truncated 100 bytes at byte \d+/);
    assert.deepEqual(fs.readFileSync(file), whole);
    await again.close();
    whole[60] = (whole[60] ?? 0) ^ 1;
    fs.writeFileSync(file, whole);
    await assert.rejects(open(folder), /line 1 at byte 0: .*\n.*\n\s+ctx hub repair --quarantine/);
    // Windows can't delete a folder that has open files.
    await opened.close();
  });

  it("takes all of a hub's listeners without Node.js warning of a leak", async () => {
    const engine = await open(path.join(tempDir(), 'hub-data'));
    const names: string[] = [];
    const onWarning = ({ name }: Error) => names.push(name);
    process.on('warning', onWarning);
    for (let count = 0; count < 20; count++) engine.onClients(() => undefined);
    await engine.close();
    process.off('warning', onWarning);
    assert.deepEqual(names, []);
  });

  describe('when it erases text', () => {
    const redact = (id: string): Command => {
      const { origin, type, client, timestamp } = entry(id);
      const mark = { kind: 'redacted', origin, type, ids: [id] } as const;
      return { kind: 'mark', mark: { id: `mark-${id}`, origin, client, timestamp, content: 'redacted', mark } };
    };

    function saveOldLog(folder: string, name: string, text: string): string {
      const file = path.join(folder, name, 'entries.jsonl');
      fs.mkdirSync(path.dirname(file));
      fs.writeFileSync(file, text);
      return file;
    }

    it('gives the listeners every line before it can be read, because they decide what is withheld', async () => {
      const folder = path.join(tempDir(), 'hub-data');
      let onList = (): void => undefined;
      const list = (name: string) => {
        onList();
        return nodeDisk.list(name);
      };
      const engine = await openFileEngine({
        folder,
        warn: (message) => assert.fail(message),
        disk: { ...nodeDisk, list },
      });
      let heardCount = 0;
      engine.onCommit((committed) => (heardCount += committed.length));
      const unheardCounts = new Set<number>();
      onList = () => unheardCounts.add(engine.head().sequence - heardCount);

      await engine.propose(publish(entry('e-1')));
      await engine.propose(redact('e-1'));
      await engine.close();
      assert.deepEqual([...unheardCounts], [0]);
    });

    it('skips an archive of an old log, and warns of an old log that it cannot change', async () => {
      const folder = path.join(tempDir(), 'hub-data');
      const messages: string[] = [];
      const options = { folder, warn: (message: string) => messages.push(message) };
      const engine = await openFileEngine(options);
      await engine.propose(publish(entry('e-1', { content: 'walrus' })));
      for (const name of ['before-restore-1.tgz', 'before-recover-1.tgz'])
        fs.writeFileSync(path.join(folder, name), '');
      fs.mkdirSync(path.join(folder, 'before-restore-2', 'entries.jsonl'), { recursive: true });
      const oldLog = saveOldLog(folder, 'before-restore-3', `${lines(folder).join('\n')}\n`);

      await engine.propose(redact('e-1'));
      assert.doesNotMatch(lines(folder).join() + fs.readFileSync(oldLog, 'utf8'), /walrus/);
      await engine.close();
      await (await openFileEngine(options)).close();
      assert.equal(messages.length, 2);
      for (const message of messages) assert.match(message, /before-restore-2.* may still have erased text/);
    });

    it('erases the edits that only an old log has, but not a correction that followed the erasure', async () => {
      const replacedFolder = path.join(tempDir(), 'hub-data');
      const replaced = await open(replacedFolder);
      await replaced.propose(publish(entry('a-1'), entry('b-1')));
      await replaced.propose(redact('b-1'));
      await replaced.propose(
        publish(
          entry('a-2', { supersedes: 'a-1', content: 'walrus' }),
          entry('a-3', { supersedes: 'a-2', content: 'walrus again' }),
          entry('a-2', { supersedes: 'a-1', content: 'Of another project', origin: 'beta' }),
          entry('b-2', { supersedes: 'b-1', content: 'A correction' }),
        ),
      );
      await replaced.close();

      const folder = path.join(tempDir(), 'hub-data');
      const engine = await open(folder);
      const oldLog = saveOldLog(folder, 'before-restore-1', `${lines(replacedFolder).join('\n')}\n`);
      await engine.propose(publish(entry('a-1'), entry('b-1')));
      for (const id of ['a-1', 'b-1']) await engine.propose(redact(id));
      await engine.close();
      assert.doesNotMatch(fs.readFileSync(oldLog, 'utf8'), /walrus/);
      assert.match(fs.readFileSync(oldLog, 'utf8'), /Of another project[^]*A correction/);
    });
  });
});
