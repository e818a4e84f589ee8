/** New records join their series, and `ctx review` keeps the log sound without any setup. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { connectAgent, startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { registerClient, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { removeTempDirs } from '../../../support/processes';
import { createRepository, formatAdr, writeFiles } from '../../../support/record-repository';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { visitPage } from '../../../support/web-ui-client';

const toRecords = (...names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.map((name, index) => [`docs/adr/${name}`, formatAdr(`Choice ${'ABCDEFGH'[index]}`)]));

async function review(shop: Folder, ...args: readonly string[]): Promise<string[]> {
  const { log = [] } = await shop.json<{ log?: { kind: string; file: string; line: number }[] }>('review', ...args);
  return log.map(({ kind, file, line }) => `${kind} ${file}:${line}`);
}

describe('a decision log', () => {
  after(removeTempDirs);

  describe('a new record', () => {
    const TEAMS = ['web/WEB-001-a.md', 'web/WEB-002-b.md', 'ops/OPS-001-c.md'];
    const CASES: readonly (readonly [expected: string, names: string[], cwd: string, ...args: string[]])[] = [
      ['ops/OPS-002-new.md', TEAMS, '.', '--replaces', 'OPS-1'],
      ['ops/OPS-002-new.md', TEAMS, 'docs/adr/ops'],
      ['OPS-002-new.md', TEAMS.map((name) => name.slice(4)), '.', '--replaces', 'OPS-1'],
      ['auth/0004-new.md', ['0001-a.md', 'auth/0002-b.md', 'data/sql/0003-c.md'], 'docs/adr/auth'],
      ['news/0003-new.md', ['0001-a.md', 'auth/0002-b.md'], '.', '--adr-folder', 'docs/adr/news'],
      ['auth/0002-new.md', ['0001-a.md', '0002-b.md', '0003-c.md', 'auth/0001-d.md'], 'docs/adr/auth'],
      ['auth/0102-new.md', ['0001-a.md', 'auth/0101-b.md', 'data/0201-c.md'], 'docs/adr/auth'],
      [
        'db/0006-new.md',
        ['api/0001-a.md', 'api/0002-b.md', 'api/0005-c.md', 'db/0001-d.md', 'db/0003-e.md'],
        'docs/adr/db',
      ],
      ['0003-new.md', ['0001-a.md', 'superseded/0002-b.md'], 'docs/adr/superseded'],
      ['0003-new.md', ['0001-a.md', '0002-no-extension'], '.'],
      ['core/0003-new.md', ['core/0001-a.md', 'core/0002-b.md'], '.'],
      ['core/0007-new.md', ['0001-a.md', ...[2, 3, 4, 5, 6].map((number) => `core/000${number}-b.md`)], '.'],
      ['core/active/0003-new.md', ['core/active/0001-a.md', 'core/rejected/0002-b.md'], '.'],
      [`${new Date().getFullYear()}/0003-new.md`, ['2023/0001-a.md', '2024/0002-b.md'], '.'],
    ];
    for (const [expected, names, cwd, ...args] of CASES) {
      it(`is ${expected} beside ${names.join(', ')}, from ${cwd}`, async () => {
        const shop = createRepository(toRecords(...names));
        await openFolder(path.join(shop.cwd, cwd), shop.env).print('add', 'decision', 'New', '-m', 'Why not.', ...args);
        assert.equal(git(shop, 'ls-files', '--others').trim(), `docs/adr/${expected}`);
      });
    }

    const SHARED_RUN = [
      'network/001-a.md',
      'storage/002-b.md',
      'network/003-c.md',
      'storage/004-d.md',
      'network/005-e.md',
    ];
    const OWN_RUNS = [
      'network/001-a.md',
      'network/002-b.md',
      'network/003-c.md',
      'storage/001-d.md',
      'storage/002-e.md',
    ];
    for (const [expected, files] of [
      ['storage/006-new.md', SHARED_RUN],
      ['storage/003-new.md', OWN_RUNS],
    ] as const) {
      it(`is ${expected} beside ${files.join(', ')} at the root`, async () => {
        const toText = (file: string): string => formatAdr(`ADR ${file.replaceAll(/\D/g, '')}: Choice ${file.at(-4)}`);
        const shop = createRepository(Object.fromEntries(files.map((file) => [file, toText(file)])));
        await shop.print('add', 'decision', 'New', '-m', 'Why not.', '--adr-folder', path.dirname(expected));
        assert.equal(git(shop, 'ls-files', '--others', '--exclude=.context').trim(), expected);
      });
    }

    async function add(shop: Folder): Promise<readonly [file: string, text: string]> {
      const { path: file } = await shop.json<{ path: string }>('add', 'decision', 'New', '-m', 'Why not.', '--adr');
      return [file, fs.readFileSync(path.join(shop.cwd, file), 'utf8')];
    }

    it('asks for its topic if the latest records are in several', async () => {
      const shop = createRepository(toRecords('api/0001-a.md', 'db/0002-b.md'));
      await assert.rejects(add(shop), /several folders: docs\/adr\/api, docs\/adr\/db/);
    });

    it("doesn't go to a folder that only has a record's pictures", async () => {
      const shop = createRepository({ ...toRecords('0001-a.md'), 'diagrams/ADR-0001/README.md': '# ADR-0001 Images' });
      assert.equal((await add(shop))[0], 'docs/adr/0002-new.md');
    });

    it('gets a number that the others have only in their titles', async () => {
      const shop = createRepository({
        'adr/cron.md': formatAdr('ADR-01: Cron'),
        'adr/mail.md': formatAdr('ADR-02: Mail'),
      });
      assert.match((await add(shop)).join('\n'), /^adr\/new\.md\n# ADR-03: New\n/);
    });

    it('is dated if the team has stopped numbering', async () => {
      const dated = ['06', '07', '08'].map(
        (day) => [`docs/adr/2025-02-${day}-a.md`, formatAdr(`Day ${day}`).replace('01-05', `02-${day}`)] as const,
      );
      const shop = createRepository({
        ...toRecords('01-a.md', '02-b.md', '03-c.md', '04-d.md'),
        ...Object.fromEntries(dated),
      });
      assert.match((await add(shop))[0], /^docs\/adr\/\d{4}-\d\d-\d\d-new\.md$/);
    });

    it('follows a record 0 that is the template', async () => {
      const shop = createRepository({
        'adr/adr_0000.md': `${formatAdr('ADR-0000: Choice', 'Draft | Final')}\n## Cost\n`,
      });
      assert.match((await add(shop)).join('\n'), /^adr\/adr_0001\.md\n# ADR-0001: New\n[^]*## Cost/);
    });

    it('has the sections of records in another format, and says that it is Markdown', async () => {
      const shop = createRepository({
        'adr/0001-a.adoc': '= ADR-1: Cron\n\n== Problem\n\nLate.\n\n== Decision\n\nCron.\n',
      });
      const { stdout, stderr } = await shop.run('add', 'decision', 'New', '-m', 'Why not.');
      assert.match(stdout + stderr, /only Markdown/);
      assert.match(fs.readFileSync(path.join(shop.cwd, 'adr/0002-new.md'), 'utf8'), /^# ADR-2: New\n[^]*## Problem/);
    });

    it('gets the number that the checks call free', async () => {
      const shop = createRepository(toRecords('0001-a.md'));
      git(shop, 'switch', '-qc', 'other');
      writeFiles(shop, toRecords('0002-b.md'));
      commit(shop);
      git(shop, 'switch', '-q', 'main');
      writeFiles(shop, toRecords('0001-c.md', '0001-d.md', '0003-no-extension'));
      for (const args of [[], ['--diff', 'main']])
        assert.match(await shop.print('review', ...args), /free number is 4\.[^]*free number is 5\./);
      assert.equal((await add(shop))[0], 'docs/adr/0004-new.md');
    });

    it("avoids the number of another worktree's uncommitted record", async () => {
      const shop = createRepository(toRecords('0001-a.md'));
      git(shop, 'worktree', 'add', '-q', '../other');
      writeFiles(shop, { '../other/docs/adr/0002-b.md': formatAdr('Other') });
      await shop.print('add', 'decision', 'New', '-m', 'Why not.');
      assert.equal(git(shop, 'ls-files', '--others').trim(), 'docs/adr/0003-new.md');
    });
  });

  it('reports a number that one series has twice, but no appendix, translation or other series', async () => {
    const names = ['0001-a.md', '0001a-b.md', '0001-a.de.md', '0002-c.md', '0003-d.md', 'auth/0003-12-factor.js.md'];
    const shop = createRepository(toRecords(...names, 'app/0001-f.md', 'OPS-002-g.md'));
    assert.deepEqual(await review(shop), ['duplicate_number docs/adr/auth/0003-12-factor.js.md:1']);
    assert.match(
      await shop.print('review'),
      /ADR-3 is also the number of docs\/adr\/0003-d\.md\. The next free number is 4/,
    );
  });

  it('reports links and cited paths that lead nowhere, except in tests and to other repositories', async () => {
    const shop = createRepository({
      'docs/adr/0001-a.md': formatAdr('A', 'Accepted', 'See [B](0002-b.md), [C](0003-gone.md) and [a note](notes.md).'),
      'docs/adr/0002-b.md': formatAdr('B'),
      'src/a.ts': '// ../docs/adr/0002-b.md\n// See docs/adr/0002-old-name.md.\n// docs/adr/0009-like-...md',
      'src/b.ts': '// https://example.org/web/docs/adr/0007-x.md\n// billing/docs/adr/0007-x.md',
      'test/a.test.ts': '// docs/adr/0008-fixture.md',
    });
    assert.deepEqual(await review(shop), ['broken_link docs/adr/0001-a.md:15', 'broken_link src/a.ts:2']);
    assert.match(await shop.print('review'), /Did you mean docs\/adr\/0002-b\.md\?/);
  });

  it('never suggests the record that has the broken link', async () => {
    const shop = createRepository({
      'docs/adr/0001-mail.md': formatAdr('A', 'Accepted', 'See [C](0003-mail.md) and [the draft](0001-draft.md).'),
      'docs/adr/0003-mial.md': formatAdr('C'),
    });
    assert.deepEqual((await shop.print('review')).match(/Did you mean .*/g), ['Did you mean docs/adr/0003-mial.md?']);
  });

  it('reports a link to a record whose folder was renamed', async () => {
    const shop = createRepository({
      'docs/adr/0001-a.md': formatAdr('A', 'Accepted', 'See [B](old/0002-b.md) and [the notes](../notes/0003-c.md).'),
      'docs/adr/rejected/0002-b.md': formatAdr('B'),
    });
    assert.deepEqual(await review(shop), ['broken_link docs/adr/0001-a.md:15']);
    assert.match(await shop.print('review'), /Did you mean docs\/adr\/rejected\/0002-b\.md\?/);
  });

  it("lists only what a change adds, also against the base's newest commit", async () => {
    const shop = createRepository({
      ...toRecords('0001-a.md', '0001-old-duplicate.md', '0002-b.md', '0003-c.md'),
      'a.ts': '// docs/adr/0002-b.md\n// docs/adr/0009-always-missing.md\n',
    });
    git(shop, 'branch', 'work');
    writeFiles(shop, toRecords('0004-theirs.md'));
    git(shop, 'mv', 'docs/adr/0003-c.md', 'docs/adr/0003-renamed.md');
    commit(shop);
    git(shop, 'switch', '-q', 'work');
    assert.deepEqual(await review(shop, '--diff', 'main'), []);
    git(shop, 'mv', 'docs/adr/0002-b.md', 'docs/adr/0002-better.md');
    writeFiles(shop, { 'docs/adr/0004-ours.md': formatAdr('Ours', 'Accepted', 'As in [C](0003-c.md).') });
    const expected = [
      'duplicate_number docs/adr/0004-ours.md:1',
      'broken_link docs/adr/0004-ours.md:15',
      'broken_link a.ts:1',
    ];
    assert.deepEqual(await review(shop, '--diff', 'main'), expected);
    commit(shop);
    assert.deepEqual(await review(shop, '--diff', 'main'), expected);
    assert.match(await shop.print('review', '--diff', 'main', '--markdown'), /`docs\/adr\/0004-theirs\.md`.* is 5/);
  });

  it('asks the readers of a mirror about a forgotten proposal too', async () => {
    const shop = createRepository({
      'docs/adr/0001-old.md': formatAdr('Old', 'Proposed'),
      ...toRecords('0002-a.md', '0003-b.md', '0004-c.md'),
    });
    const question = /3 later records are accepted\. Is it in force\?/;
    const hub = await startHub();
    try {
      await operate(hub, 'mirror', shop.dir, '--yes');
      const reader = await startProject(await joinTeam(hub, 'ada'), 'web');
      assert.match(await reader.print('show', 'shop/ADR-1'), question);
      const { token } = await registerClient(hub, 'remote');
      for (const start of [
        () => startAgent({ dir: reader.cwd, env: reader.env }),
        () => connectAgent(hub.address, token),
      ]) {
        const agent = await start();
        assert.match(
          await agent.call('get_team_entries', { ids: ['shop/ADR-1'] }).finally(() => agent.close()),
          question,
        );
      }
      const page = await visitPage(hub.address, token);
      assert.match(JSON.stringify((await page.get('/v1/entries?q=ADR-1')).body), /3 later ADRs are accepted/);
    } finally {
      await hub.stop();
    }
  });

  it('asks about a proposal that was merged 30 days ago, once three later records are accepted', async () => {
    const shop = createRepository(toRecords('0001-a.md'));
    const proposal = { 'docs/adr/0002-old.md': formatAdr('Old', 'Proposed') };
    writeFiles(shop, proposal);
    const date = new Date(Date.now() - 77.5 * 86_400_000).toISOString();
    commit({ ...shop, env: { ...shop.env, GIT_COMMITTER_DATE: date } });
    writeFiles(shop, { 'docs/adr/0003-new.md': formatAdr('New', 'Proposed'), ...toRecords('0004-a.md', '0005-b.md') });
    commit(shop);
    assert.deepEqual(await review(shop), []);
    writeFiles(shop, toRecords('0006-c.md'));
    assert.deepEqual(await review(shop), ['forgotten_proposal docs/adr/0002-old.md:1']);
    assert.match(
      await shop.print('show', 'ADR-2'),
      /Proposed for 77 days, and 3 later records are accepted\. Is it in force\?/,
    );
    assert.doesNotMatch(await shop.print('show', 'ADR-3'), /in force/);
    assert.deepEqual([fs.readFileSync(path.join(shop.cwd, 'docs/adr/0002-old.md'), 'utf8')], Object.values(proposal));
    writeFiles(shop, { 'docs/adr/0002-old.md': formatAdr('Old', 'Postponed') });
    assert.deepEqual(await review(shop), []);
    assert.doesNotMatch(await shop.print('show', 'ADR-2'), /in force/);
  });
});
