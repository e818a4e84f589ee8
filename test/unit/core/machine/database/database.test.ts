/** The database survives failures, kills and other processes. */

import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { HubError } from '../../../../../core/base/errors';
import { Database } from '../../../../../core/machine/database/database';
import { type Sqlite, toSqliteUri } from '../../../../../core/machine/database/sqlite';
import { isSuspended } from '../../../../../core/machine/files/platform';
import { removeTempDirs, tempDir, until } from '../../../../support/processes';
import { scaled } from '../../../../support/scale';

const SCHEMA = {
  version: 1,
  statements: 'create table notes (id integer primary key, text); create table sums (total)',
};

const notesIn = (file: string, onCorrupt?: () => void): Database =>
  new Database({ file, resourceName: 'the notes', schema: SCHEMA, onCorrupt });

/** Updates two tables, which must change atomically. */
function add(sql: Sqlite): void {
  sql.run('insert into notes (text) values (?)', 'x'.repeat(3_000));
  sql.run('delete from sums');
  sql.run('insert into sums select count(*) from notes');
}

async function totals(database: Database): Promise<readonly number[]> {
  const rows = await database.read((sql) => sql.all('select count(*) n, (select total from sums) total from notes'));
  return Object.values(rows?.[0] ?? {}).map(Number);
}

/**
 * Writes more data than SQLite's page cache can hold, so that the file changes before the commit. The process then
 * dies.
 */
function rewriteAndDie(sql: Sqlite): void {
  sql.exec("pragma cache_size = 1; update notes set text = replace(text, 'x', 'y')");
  process.kill(process.pid, 'SIGKILL');
}

/** The child process workload: adds notes and prints a dot for each, or dies during a transaction. */
async function work(file: string, times: number): Promise<void> {
  const notes = notesIn(file);
  if (times === 0) await notes.write(rewriteAndDie);
  for (let done = 0; done < times; done++) {
    await notes.write(add);
    fs.writeSync(1, '.');
  }
}

const [asked, file = '', times = '0'] = (process.env['CTX_TEST_NOTES'] ?? '').split('|');
if (asked === 'add') {
  void work(file, Number(times)).then(
    () => process.exit(0),
    (error: unknown) => {
      fs.writeSync(2, String(error));
      process.exit(1);
    },
  );
} else {
  describe('database', () => {
    const started: ChildProcess[] = [];
    const adding = (at: string, often: number): ChildProcess => {
      const env = { ...process.env, CTX_TEST_NOTES: ['add', at, often].join('|') };
      const child = spawn(process.execPath, [__filename], { env, stdio: ['ignore', 'pipe', 'pipe'] });
      started.push(child);
      return child;
    };
    after(() => {
      for (const child of started) child.kill('SIGKILL');
      removeTempDirs();
    });

    it('is empty before the first write, and then reads what was written', async () => {
      // Windows doesn't allow a question mark in a name.
      const at = path.join(tempDir(), process.platform === 'win32' ? 'ä folder #1' : 'ä folder #1?', 'notes 100%.db');
      assert.equal(await notesIn(at).read(() => 'something'), undefined);
      await notesIn(at).write(add);
      assert.deepEqual(await totals(notesIn(at)), [1, 1]);
      assert.deepEqual(fs.readdirSync(path.dirname(at)), ['notes 100%.db']);
      if (process.platform !== 'win32') assert.equal(fs.statSync(at).mode & 0o777, 0o600);
    });

    it('keeps the server of a Windows network path out of the host part of the URI, which SQLite rejects', () => {
      assert.equal(toSqliteUri('\\\\files\\home\\José\\a#1.db', path.win32), 'file:////files/home/José/a%231.db');
      assert.equal(toSqliteUri('C:\\Users\\100%\\a.db', path.win32), 'file:///C:/Users/100%25/a.db');
    });

    it('rolls back and rethrows when the callback fails', async () => {
      const folder = tempDir();
      const notes = notesIn(path.join(folder, 'notes.db'));
      await notes.write(add);
      const failing = notes.write((sql) => {
        add(sql);
        throw new TypeError('a bug');
      });
      await assert.rejects(failing, TypeError);
      const refused = notes.write((sql) => {
        add(sql);
        sql.run('insert into notes (id) values (1)');
      });
      await assert.rejects(refused, HubError);
      assert.deepEqual(fs.readdirSync(folder), ['notes.db'], 'the file was closed');
      assert.deepEqual(await totals(notes), [1, 1]);
    });

    it('migrates an older file, and rejects a file from a newer version', async () => {
      const at = path.join(tempDir(), 'notes.db');
      await notesIn(at).write(add);
      const later = new Database({
        file: at,
        resourceName: 'the notes',
        schema: { version: 2, statements: '', upgrade: (sql) => sql.exec('alter table notes add by') },
      });
      await later.write((sql) => sql.run("update notes set by = 'ada'"));
      await assert.rejects(totals(notesIn(at)), (error) => error instanceof HubError && error.code === 'config');
    });

    it('reads a read-only file', async () => {
      const file = path.join(tempDir(), 'notes.db');
      await notesIn(file).write(add);
      // File modes don't restrict root.
      const { openSync } = fs;
      mock.method(fs, 'openSync', (...given: Parameters<typeof openSync>) => {
        if (given[0] === file && given[1] === 'a') throw Object.assign(new Error('denied'), { code: 'EACCES' });
        return openSync(...given);
      });
      try {
        assert.deepEqual(await totals(notesIn(file)), [1, 1]);
        await assert.rejects(notesIn(file).write(add), /permission denied/);
      } finally {
        mock.restoreAll();
      }
    });

    it('replaces a corrupt file with an empty one', async () => {
      const at = path.join(tempDir(), 'notes.db');
      let told = 0;
      const notes = notesIn(at, () => told++);
      for (let count = 0; count < 20; count++) await notes.write(add);
      const whole = fs.readFileSync(at);
      const damages = [
        Buffer.from('x'.repeat(9_000)),
        Buffer.concat([whole.subarray(0, 4_096), whole.subarray(9_000)]),
      ];
      for (const damage of damages) {
        fs.writeFileSync(at, damage);
        await notes.write(add);
        assert.deepEqual(await totals(notes), [1, 1]);
        assert.deepEqual(fs.readdirSync(path.dirname(at)), ['notes.db']);
      }
      assert.equal(told, damages.length);
    });

    it('loses and duplicates nothing when sixteen processes write concurrently', async () => {
      const at = path.join(tempDir(), 'notes.db');
      const often = scaled(4, 30);
      const all = Array.from({ length: 16 }, () => adding(at, often));
      const wrong: string[] = [];
      for (const { stderr } of all) stderr?.on('data', (data: Buffer) => wrong.push(data.toString('utf8')));
      await Promise.all(all.map((child) => once(child, 'close')));
      assert.deepEqual(wrong, []);
      assert.deepEqual(await totals(notesIn(at)), [16 * often, 16 * often]);
    });

    it('keeps a transaction atomic when the process is killed at any time', async () => {
      const at = path.join(tempDir(), 'notes.db');
      let said = 0;
      for (let kills = 0; kills < scaled(6, 60); kills++) {
        const child = adding(at, 1_000);
        child.stdout?.on('data', (data: Buffer) => (said += data.length));
        await once(child.stdout ?? child, 'data');
        await delay((kills * 7) % 31);
        child.kill('SIGKILL');
        await once(child, 'close');
        const [notes = 0, sum] = await totals(notesIn(at));
        assert.equal(notes, sum);
        assert.ok(notes >= said && notes <= said + kills + 1, `${said} were confirmed, ${notes} are there`);
      }
    });

    it("rolls back a killed process's partly written transaction", async () => {
      const at = path.join(tempDir(), 'notes.db');
      await notesIn(at).write((sql) => Array.from({ length: 50 }, () => add(sql)));
      await once(adding(at, 0), 'close');
      assert.ok(fs.readFileSync(at).includes('yyy'), 'the kill came after a write');
      const changed = await notesIn(at).read((sql) => sql.all("select id from notes where text like '%y%'"));
      assert.deepEqual(changed, []);
    });

    it('times out on a process that is suspended in a transaction, and explains how to recover (needs /proc)', async function () {
      if (process.platform !== 'linux') this.skip();
      const at = path.join(tempDir(), 'notes.db');
      const child = adding(at, 100_000);
      await once(child.stdout ?? child, 'data');
      const isHeld = async (): Promise<boolean> => {
        child.kill('SIGCONT');
        await delay(1);
        child.kill('SIGSTOP');
        await until('it is suspended', () => isSuspended(child.pid ?? 0));
        return fs.existsSync(`${at}-lock`);
      };
      await until('it was suspended in a transaction', isHeld);
      // The clock stops after 10 s, so a database that waited for its usual timeout would never give up.
      const uptime = process.uptime.bind(process);
      const end = uptime() + 10;
      const clock = mock.method(process, 'uptime', () => Math.min(uptime(), end));
      const isTold = ({ message }: Error): boolean =>
        new RegExp(`Process ${child.pid} was suspended .*the notes.*kill -CONT ${child.pid}`).test(message);
      await assert.rejects(totals(notesIn(at)), isTold).finally(() => clock.mock.restore());
      child.kill('SIGKILL');
      const [notes, sum] = await totals(notesIn(at));
      assert.equal(notes, sum);
    });

    it('reports a full disk, keeps its data, and resumes when space is available (needs root on Linux)', async function () {
      const disk = tempDir();
      const isRoot = process.getuid?.() === 0;
      if (!isRoot || spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', disk]).status !== 0)
        return this.skip();
      try {
        const at = path.join(disk, 'notes.db');
        const notes = notesIn(at);
        await notes.write(add);
        const ballast = path.join(disk, 'ballast');
        fs.writeFileSync(ballast, '');
        try {
          for (;;) fs.appendFileSync(ballast, 'x'.repeat(4_096));
        } catch {
          // The disk is now full.
        }
        const isFull = (error: unknown): boolean => error instanceof HubError && error.code === 'disk_full';
        await assert.rejects(notes.write(add), isFull);
        assert.deepEqual(await totals(notes), [1, 1], 'reading needs no space');
        const whole = fs.readFileSync(at);
        fs.writeFileSync(at, 'damaged', { flag: 'r+' });
        await assert.rejects(totals(notes), HubError);
        fs.writeFileSync(at, whole, { flag: 'r+' });
        fs.rmSync(ballast);
        await notes.write(add);
        assert.deepEqual(await totals(notes), [2, 2]);
      } finally {
        spawnSync('umount', [disk]);
      }
    });
  });
}
