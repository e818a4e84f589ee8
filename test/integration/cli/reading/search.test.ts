/**
 * `ctx search`, `ctx agent --for`, `ctx agent --diff` and `ctx add` all surface relevant entries from other projects.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../../../support/projects';

interface Found {
  readonly id: string;
  readonly type: string;
  readonly title: string;
  readonly origin?: string;
  readonly match: string;
  readonly score: number;
}

const SHARED: readonly (readonly [type: string, content: string])[] = [
  [
    'decision',
    'Store timestamps in UTC\n\n**Context**: Clocks of two services differed by an hour.\nTime zones are for display.',
  ],
  ['learning', 'The payment provider repeats callbacks\n\n**Lesson**: Give every request an idempotency key.'],
  ['convention', 'Dates in names are written YYYY-MM-DD'],
];

describe('searching entries from other projects', () => {
  let hub: HubProcess;
  let own: CliProject;

  before(async () => {
    hub = await startHub();
    const other = await newProject('shop');
    own = await newProject('billing');
    await connect(other, hub);
    await connect(own, hub);
    for (const [type, content] of SHARED) succeeded(await other.ctx(['connection', 'publish', type, '-'], content));
    succeeded(await own.ctx(['connection', 'sync']));
    succeeded(await own.ctx(['add', 'task', 'Show the time of payments']));
    await hub.stop();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.kill9();
    removeTempDirs();
  });

  const search = async (...words: string[]): Promise<readonly Found[]> => {
    const { stdout } = succeeded(await own.ctx(['search', '--json', ...words]));
    return (JSON.parse(stdout) as { readonly entries: readonly Found[] }).entries;
  };
  const titles = async (...words: string[]): Promise<string[]> => (await search(...words)).map(({ title }) => title);

  it('matches any word, ranks by relevance, and shows the matching line', async () => {
    const [first] = await search('In which time zone do our services keep a timestamp?');
    assert.deepEqual([first?.title, first?.origin], ['Store timestamps in UTC', 'shop']);
    assert.equal(first?.match, 'Time zones are for display.');
    const { stdout } = succeeded(await own.ctx(['search', 'idempotency', 'of', 'callbacks']));
    assert.match(stdout, /^\S+ +learning .* shop .*The payment provider repeats callbacks\n {4}Give every /);
  });

  it('requires a quoted phrase to match exactly, and every word with --all-words', async () => {
    assert.deepEqual(await titles('"time zones"'), ['Store timestamps in UTC']);
    assert.deepEqual(await titles('"zones time"'), []);
    assert.deepEqual(await titles('--all-words', 'stamp', 'utc'), ['Store timestamps in UTC']);
    assert.deepEqual(await titles('--all-words', 'stamp', 'payment'), []);
  });

  it('says that it corrected a word, and keeps such results out of the JSON entries', async () => {
    const { stdout, stderr } = succeeded(await own.ctx(['search', 'timestmaps']));
    assert.match(stdout, /Store timestamps in UTC\n.*Clocks of two services/);
    assert.match(stderr, /^Including results for "timestamps" \(you typed "timestmaps"\)\.$/m);
    const output = JSON.parse(succeeded(await own.ctx(['search', 'timestmaps', 'callbacks', '--json'])).stdout) as {
      readonly entries: readonly Found[];
      readonly related: readonly (Found & { readonly via: string })[];
      readonly order: readonly string[];
      readonly corrections: unknown;
    };
    assert.deepEqual(
      output.entries.map(({ title }) => title),
      await titles('callbacks'),
    );
    assert.deepEqual(
      output.related.map(({ title, via }) => [title, via]),
      [['Store timestamps in UTC', 'spelling']],
    );
    assert.deepEqual(output.order, [output.entries[0]?.id, output.related[0]?.id]);
    assert.deepEqual(output.corrections, [{ word: 'timestmaps', kind: 'spelling', spellings: ['timestamps'] }]);
  });

  it('never lets other results push a keyword match out of the JSON entries', async () => {
    const args = ['search', 'timestmaps', 'clokcs', 'servcies', 'key', '--limit', '1'];
    assert.match(succeeded(await own.ctx(args)).stdout, /Store timestamps in UTC/);
    const { entries, related, order } = JSON.parse(succeeded(await own.ctx([...args, '--json'])).stdout) as Record<
      'entries' | 'related',
      readonly Found[]
    > & { readonly order: readonly string[] };
    assert.deepEqual(
      entries.map(({ title }) => title),
      ['The payment provider repeats callbacks'],
    );
    assert.deepEqual(order, [related[0]?.id, entries[0]?.id]);
  });

  it('warns about an unknown --project, also with --json', async () => {
    const getStderr = async (project: string): Promise<string> =>
      succeeded(await own.ctx(['search', 'camera', '--json', '--project', project])).stderr;
    assert.match(await getStderr('shopp'), /warning: No entries from a project named "shopp".*Did you mean "shop"\?/);
    for (const project of ['shop', 'billing']) assert.doesNotMatch(await getStderr(project), /project named/);
  });

  it('filters by --type, --project, --since and --limit', async () => {
    const all = await titles('time date payment');
    assert.equal(all.length, 4);
    assert.deepEqual(await titles('time date payment', '--type', 'learning'), [
      'The payment provider repeats callbacks',
    ]);
    assert.deepEqual(await titles('time date payment', '--project', 'billing'), ['Show the time of payments']);
    assert.equal((await titles('time date payment', '--project', 'shop')).length, 3);
    assert.equal((await titles('time date payment', '--since', '1d')).length, 4);
    assert.deepEqual(await titles('time date payment', '--since', '2999-01-01'), []);
    assert.deepEqual(await titles('time date payment', '--limit', '2'), all.slice(0, 2));
  });

  it('reports when nothing matches, and rejects invalid flags', async () => {
    const nothing = await own.ctx(['search', 'camera', 'calibration']);
    assert.deepEqual([nothing.code, nothing.stdout], [0, '']);
    assert.match(nothing.stderr, /Nothing found/);
    const misspelled = await own.ctx(['search', 'timestamps', '--project', 'shopp']);
    assert.match(misspelled.stderr, /^Nothing found in the project "shopp"\./m);
    const limited = async (limit: string): Promise<string> =>
      succeeded(await own.ctx(['search', 'idempotency', 'timestamps', '--limit', limit])).stderr;
    assert.match(await limited('1'), /^Showing the top 1 result\. Raise --limit to see more\.$/m);
    assert.doesNotMatch(await limited('2'), /Showing the top/, 'there are no more');
    for (const wrong of [
      ['--since', 'soon'],
      ['--since', '2026-13-01'],
      ['--since', '2026-09-31'],
      ['--limit', '0'],
      ['--limit', 'x'],
      ['--type', 'idea'],
    ]) {
      const { code, stdout, stderr } = await own.ctx(['search', 'time', ...wrong]);
      assert.deepEqual([code, stdout], [64, ''], wrong.join(' '));
      assert.ok(stderr.includes(wrong[1] ?? ''), stderr);
    }
  });

  it('skips a file that is not UTF-8 with one warning, and searches the rest', async () => {
    const file = own.file('LEARNINGS.md');
    const before = fs.readFileSync(file);
    fs.writeFileSync(file, Buffer.from('# Learnings\n\n## [2026-01-01] Caf\xe9\n', 'latin1'));
    try {
      for (const args of [
        ['search', 'timestamps'],
        ['agent', '--include-hub'],
        ['agent', '--for', 'store timestamps'],
      ]) {
        const { stdout, stderr } = succeeded(await own.ctx(args));
        assert.match(stdout, /timestamps/i, args.join(' '));
        assert.equal(stderr.match(/LEARNINGS\.md is not UTF-8 text and was skipped/g)?.length, 1, stderr);
      }
    } finally {
      fs.writeFileSync(file, before);
    }
  });

  it('gives an agent the entries relevant to its task, after the local entries', async () => {
    const { stdout } = succeeded(
      await own.ctx(['agent', '--for', 'add a date column with a time zone', '--budget', '2000']),
    );
    assert.match(stdout, /Show the time of payments[^]*# Shared by other projects/);
    assert.match(stdout, /## Decision 1 · `shop` [^]*Clocks of two services/);
    const id = (await search('UTC'))[0]?.id ?? 'none';
    assert.ok(stdout.includes(`\n${id} · decision · shop · `), 'its id is there');
    assert.equal((await own.ctx(['agent', '--for', ' '])).code, 64);
  });

  it('searches by the names and contents of changed files, and runs no programs configured by the repository (needs Git)', async function () {
    if (!hasGit) this.skip();
    const ran = path.join(own.dir, 'ran');
    git(own, 'init', '-q');
    git(own, 'commit', '-q', '--allow-empty', '-m', 'first');
    fs.writeFileSync(path.join(own.dir, 'payment-callback.ts'), 'export const idempotencyKey = 1;\n');
    git(own, 'add', '-N', 'payment-callback.ts');
    // This file makes the diff far larger than ctx's size limit for diffs.
    fs.writeFileSync(path.join(own.dir, 'zz-dump.sql'), 'x'.repeat(20 << 20));
    git(own, 'add', '-N', 'zz-dump.sql');
    for (const name of ['diff.external', 'core.fsmonitor']) git(own, 'config', name, `touch '${ran}'; false`);
    const { stdout } = succeeded(await own.ctx(['agent', '--diff', '--budget', '2000']));
    const [, shared = ''] = stdout.split('# Shared by other projects');
    assert.match(shared, /^[^]*?The payment provider repeats callbacks/);
    assert.ok(!fs.existsSync(ran), 'a program of the repository ran');
    const { code, stderr } = await own.ctx(['agent', '--diff', 'no-such-branch']);
    assert.equal(code, 78);
    assert.match(stderr, /no-such-branch/);
    assert.equal((await own.ctx(['agent', '--diff=--output=x'])).code, 64);
  });

  it('add mentions a similar existing entry, and nothing if there is none', async () => {
    const again = succeeded(await own.ctx(['add', 'decision', 'Store timestamps in UTC', ...DECISION_FIELDS]));
    assert.match(
      again.stdout,
      /^Added decision .*\nSimilar entries \(1\):\n {2}\S+ {2}shop {2}Store timestamps in UTC\n$/,
    );
    const fresh = succeeded(await own.ctx(['add', 'task', 'Water the plants in the office', '--json']));
    assert.deepEqual((JSON.parse(fresh.stdout) as { like: unknown[] }).like, []);
    const named = async (...words: string[]): Promise<unknown[]> => {
      const { stdout } = succeeded(await own.ctx(['add', ...words, '--json']));
      return (JSON.parse(stdout) as { like: { title: string }[] }).like.map(({ title }) => title);
    };
    assert.deepEqual(await named('convention', 'Service ports start at 7000'), []);
    assert.deepEqual(await named('convention', 'Service ports start at 8000'), ['Service ports start at 7000']);
    assert.deepEqual(await named('convention', 'Each service logs on which port it listens'), []);
    const short = ['add', 'task', 'Show payments'];
    assert.doesNotMatch(succeeded(await own.ctx(short)).stdout, /Similar entries/);
    assert.match(
      succeeded(await own.ctx(short)).stdout,
      /^Similar entries \(1\):\n {2}\S+ {2}this project {2}Show payments$/m,
    );
  });
});
