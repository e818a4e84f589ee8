/** Catching up, answering flags, and the identifiers and filters that the reading commands share. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { measureWidth } from '../../../../cli/common/terminal-style';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { getClientId, requireConnection } from '../../../../core/client/state/connection-file';
import { readJoinedHubs } from '../../../../core/client/state/joined-hubs';
import type { EntryList } from '../../../../core/model/protocol/web-api';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { operate } from '../../../support/people';
import { removeTempDirs } from '../../../support/processes';
import { story } from '../../../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../../../support/team';
import { hasTerminal } from '../../../support/terminal';
import { visitPage } from '../../../support/web-ui-client';

interface Listing {
  readonly entries: readonly {
    readonly id: string;
    readonly title: string;
    readonly sequence: number;
    number: number;
    readonly origin?: string;
  }[];
}

const listTitles = async (folder: Folder, ...args: string[]): Promise<string[]> =>
  (await folder.json<Listing>(...args)).entries.map(({ title }) => title);

const share = async (folder: Folder, title: string, ...args: string[]): Promise<string> =>
  /#(\d+)/.exec(await folder.print('add', 'decision', title, '-m', 'It is cheaper.', '--share', ...args))?.[1] ?? '';

const shareRule = (folder: Folder, title: string): Promise<string> =>
  folder.print('add', 'rule', 'no-console', title, '--globs', '*.ts', '--forbid', 'console', '--force', '--share');

async function assertOutcome(folder: Folder, args: readonly string[], code: number, message: RegExp): Promise<void> {
  const finished = await folder.run(...args);
  assert.match(finished.stderr, message);
  assert.equal(finished.code, code);
}

describe("a team's day (needs a terminal)", () => {
  let hub: HubProcess;
  let web: Folder;
  let billing: Folder;
  /** A user who has joined, but has no project. */
  let nora: Folder;

  before(async function () {
    if (!hasTerminal) this.skip();
    hub = await startHub();
    web = await startProject(await joinTeam(hub, 'lena'), 'web');
    await share(web, 'Decided before the others joined');
    await shareRule(web, 'Use the logger');
    billing = await startProject(await joinTeam(hub, 'dev'), 'billing');
    await billing.print('rules', 'follow', 'web');
    nora = await joinTeam(hub, 'nora');
  });
  after(async () => {
    if (hasTerminal) await hub.stop();
    removeTempDirs();
  });

  story('reading', () => {
    let stripe: string;

    it('starts with nothing unread, and shows the latest entries instead', async () => {
      assert.match(await nora.print('feed'), /^Nothing unread\. These are the latest[^]*Decided before the others/);
      assert.deepEqual(await listTitles(billing, 'feed'), []);
    });

    it('leaves entries unread for scripts and agents, and marks them in a terminal', async () => {
      stripe = await share(web, 'Use Stripe');
      const queue = await share(web, 'Use a queue');
      for (const args of [['feed'], ['feed', '--markdown'], ['list'], ['show', queue]]) await billing.print(...args);
      await billing.look('list');
      assert.match(await billing.print('status'), /^Unread: +ctx feed\n {2}2 decisions from web$/m);
      await billing.look('show', queue);
      assert.deepEqual(await listTitles(billing, 'feed'), ['Use Stripe']);
      assert.match(
        await billing.look('feed'),
        new RegExp(`^Today\n {2}#${stripe} {2}decision {2}web {2}lena {2}Use Stripe$`, 'm'),
      );
      assert.match(await billing.print('feed'), /^Nothing new since you last looked/);
      assert.doesNotMatch(await billing.print('status'), /Unread/);
      assert.deepEqual(await listTitles(web, 'feed'), [], "the author's own entries are not news");
    });

    it("shares the read state between a user's folders, and counts teammates in the same project", async () => {
      assert.deepEqual(await listTitles(openFolder(path.join(billing.cwd, '..', 'other'), billing.env), 'feed'), []);
      await share(await startProject(await joinTeam(hub, 'omar'), 'billing'), 'Round half to even');
      assert.deepEqual(await listTitles(billing, 'feed'), ['Round half to even']);
    });

    it('shows a replacement as one row', async () => {
      await share(web, 'Use Adyen', '--replaces', stripe);
      const output = await billing.look('feed', '--project', 'web');
      assert.match(output, /Use Adyen \(replaces #\d+\)/);
      assert.doesNotMatch(output, /Stripe/);
      assert.deepEqual(await listTitles(billing, 'feed'), ['Round half to even'], 'a filter marks only what it shows');
    });

    it('continues where a limit stopped, without losing or repeating an entry', async () => {
      for (const title of ['First', 'Second']) await share(web, title);
      assert.match(await billing.look('feed', '--limit', '2'), /Second\n.*First\n[^]*There are more/);
      const rest = await billing.look('feed');
      assert.match(rest, /Round half to even/);
      assert.doesNotMatch(rest, /First|Second/);
    });

    it('shows a followed rule only once it has changed, and status says that the project is behind', async () => {
      assert.deepEqual(await listTitles(billing, 'feed', 'rule', '--since', '7d'), []);
      await shareRule(web, 'Use the logger, never console');
      assert.match(await billing.look('feed'), /rule {2}web .*never console \(run "ctx rules update"\)/);
      assert.match(await billing.print('status'), /: connected\n[^]*behind: +ctx rules update\n {2}web: 1 change/);
      await billing.print('rules', 'update');
      assert.doesNotMatch(await billing.print('status'), /behind/);
    });

    it("keeps other people's text as text in a digest", async () => {
      await share(web, '@here <!channel> [x](https://example.org) [y][z] `code` ``');
      const digest = await nora.print('feed', '--markdown', '--since', '7d', '--limit', '1');
      assert.match(
        digest,
        /^- Decision: `@\u200Bhere \uFF1C!channel\uFF1E x \[y\]\[z\][^`]*` · `\w+` · `ctx show \d+`$/m,
      );
      assert.equal(await nora.print('feed', '--markdown', '--since', '2099-01-01'), '');
    });

    it('takes the same filters in feed, list and search, in any folder', async () => {
      for (const folder of [nora, billing]) {
        for (const command of [['feed'], ['list'], ['search', 'cheaper'], ['search', '*']]) {
          const find = (...args: string[]): Promise<string[]> => listTitles(folder, ...command, ...args);
          assert.deepEqual(await find('--project', 'Billing', '--since', '1 week'), ['Round half to even']);
          assert.equal((await find('--since', 'yesterday', '--limit', '2')).length, 2);
          assert.deepEqual(await find('--since', '2099-01-01'), []);
        }
      }
      // A heading's time has no fraction, so the rule that was shared in the same second can be newer.
      assert.match((await listTitles(nora, 'list', 'decision', '--limit', '1'))[0] ?? '', /^@here/);
      await assertOutcome(nora, ['list', 'web'], 64, /ctx list --project web/);
      await assertOutcome(nora, ['show', 'stripe'], 65, /ctx search stripe/);
    });

    it('syncs, shows the status and opens the web UI outside a project', async () => {
      assert.match(await nora.print('sync'), /^Up to date/);
      assert.match(await nora.print('status'), /^Outside a project[^]*Unread:/);
      await assertOutcome(nora, ['open', '--no-browser'], 0, /[0-9A-Z]{5}-[0-9A-Z]{5}/);
      const [machine] = await readJoinedHubs(nora.env);
      const page = await visitPage(hub.address, machine?.token ?? '', machine?.trust);
      assert.match(JSON.stringify(await page.get('/v1/entries')), /Use Adyen/);
      assert.equal((await page.get('/v1/hub')).status, 404, 'only operators see the dashboard');
    });

    it("doesn't let a script believe that it has synced a project that was never connected", async () => {
      const clone = openFolder(path.join(nora.cwd, '..', 'clone'), nora.env);
      await clone.print('init');
      await assertOutcome(clone, ['sync'], 78, /Received the hub's entries[^]*not connected.*ctx init --share/);
      for (const command of ['status', 'share'])
        await assertOutcome(clone, [command], 78, /not connected.*ctx init --share/);
      assert.match(await clone.print('feed', '--since', '1d'), /Use Adyen/);
    });

    it("gives a machine's web UI session only its user's access, until the machine or user is removed", async () => {
      for (const name of ['omar', 'pia']) {
        const { cwd, env } = await startProject(await joinTeam(hub, name), name);
        const [machine = assert.fail()] = await readJoinedHubs(env);
        const page = await visitPage(hub.address, machine.token, machine.trust);
        const listProjects = async (): Promise<string[]> =>
          ((await page.get('/v1/entries')).body as EntryList).projects.map(([project]) => project).sort();
        assert.deepEqual(await listProjects(), ['billing', 'web']);
        const clientId = getClientId(await requireConnection(projectPaths(cwd), env));
        await operate(hub, 'client', 'grant', clientId, '--origins', 'billing');
        assert.deepEqual(await listProjects(), ['billing']);
        assert.equal(await page.order({ kind: 'person_remove', name: 'nora' }), 404);
        await operate(hub, 'remove', name === 'omar' ? name : machine.client);
        assert.equal((await page.get('/v1/entries')).status, 401);
      }
    });

    it('fits a long list to the terminal, with identifiers that work', async () => {
      const titles = Array.from({ length: 50 }, (_, index) => `- ${'長い'.repeat(30)} ${index}\n`);
      fs.appendFileSync(path.join(billing.cwd, '.context', 'CONVENTIONS.md'), `\n## Style\n\n${titles.join('')}`);
      const lines = (await billing.look('list')).trimEnd().split('\n');
      assert.match(lines.pop() ?? '', /^Showing 40 of \d+\. Add --limit \d+/);
      assert.deepEqual(
        lines.filter((line) => measureWidth(line) > 80),
        [],
      );
      const ids = lines.map((line) => line.split(' ')[0] ?? '');
      for (const id of [ids[0] ?? '', ids.at(-1) ?? '']) {
        assert.ok(id.length < 12, id);
        await billing.print('show', id);
      }
      assert.ok((await billing.print('list')).split('\n').length > 50, 'piped output is complete');
      const colorful = openFolder(billing.cwd, { ...billing.env, NO_COLOR: '', TERM: 'xterm' });
      assert.ok((await colorful.look('list', '--limit', '1')).includes('\u001B[33m'));
    });
  });

  story('flags and identifiers', () => {
    const findRule = async (): Promise<Listing['entries'][number]> => {
      const [rule] = (await billing.json<Listing>('list', 'rule', '--project', 'web')).entries;
      assert.ok(rule);
      return rule;
    };

    it('accepts every identifier of a rule in every command', async () => {
      const { id, sequence, title } = await findRule();
      const identifiers = [
        'web/no-console',
        'rule:no-console',
        'web/rule:no-console',
        'no-console',
        `#${sequence}`,
        `${sequence}`,
        id,
      ];
      for (const identifier of identifiers) {
        for (const folder of [web, billing]) {
          assert.equal((await folder.json<{ entry: { id: string } }>('show', identifier)).entry.id, id, identifier);
          assert.match(await folder.print('rules', identifier), /no-console: Use the logger/, identifier);
          await folder.print('check', '--rule', identifier);
        }
        assert.match(await billing.print('rules', 'off', identifier, 'Later'), /Turned off web\/no-console/);
        assert.match(await billing.print('rules', 'on', identifier), /Removed 1 exception/);
        assert.match(await billing.print('rules', 'adoption', identifier), /no-console/);
        assert.equal(await billing.print('flag', identifier, 'none'), `There was no flag to clear: ${title}\n`);
        const { entries } = await operate<Listing>(hub, 'unhide', identifier);
        assert.equal(entries[0]?.id, 'rule:no-console', identifier);
      }
    });

    it('accepts every identifier of an entry', async () => {
      const number = await share(web, 'Use UTC');
      const { id } = (await billing.json<{ entry: { id: string } }>('show', number)).entry;
      for (const identifier of [`#${number}`, `web #${number}`, `(web/${id})`, `WEB/${id.slice(0, -4)}`, id.slice(-8)])
        for (const folder of [web, nora]) assert.match(await folder.print('show', identifier), /Use UTC/, identifier);
      await assertOutcome(billing, ['rules', 'off', number, 'Later'], 64, /is a decision, not a rule/);
      await assertOutcome(
        billing,
        ['flag', 'web/no-console', 'fires in comments'],
        64,
        /ctx flag web\/no-console wrong 'fires in comments'/,
      );
    });

    it('shows a flag to the owner until one command answers it', async () => {
      const targets = [String((await findRule()).number), await share(web, 'Cache for an hour')];
      for (const number of targets) {
        await billing.print('flag', number, 'wrong', 'It fires in comments');
        await web.look('feed');
        for (const command of ['feed', 'status', 'review']) {
          const output = await web.print(command);
          assert.equal(output.match(/dev marked this wrong: It fires in comments/g)?.length, 1, command);
          assert.ok(output.includes(`ctx review confirm ${number}`), command);
          assert.doesNotMatch(await billing.print(command), /ctx review confirm/);
        }
        assert.match(await web.print('review', 'confirm', number), /The flag is cleared/);
        for (const command of ['feed', 'status', 'review'])
          assert.doesNotMatch(await web.print(command), /marked this/);
      }
    });

    it('counts a changed rule as an answer', async () => {
      await billing.print('flag', 'web/no-console', 'outdated');
      await assertOutcome(web, ['review', 'retire', 'no-console'], 64, /ctx delete rule:no-console/);
      await shareRule(web, 'Use the logger in production code');
      assert.deepEqual((await web.json<{ flags: object[] }>('status')).flags, []);
    });

    it('names every project that has shared the same rule, and never guesses between them', async () => {
      await shareRule(billing, 'Use the logger in production code');
      const { entries } = await nora.json<Listing>('search', 'logger', 'production');
      assert.deepEqual(entries.map(({ origin }) => origin ?? '').sort(), ['billing', 'web']);
      await assertOutcome(nora, ['show', 'rule:no-console'], 64, /web\/no-console/);
      const { code, stderr } = await nora.run('hub', 'hide', 'rule:no-console', '--data-dir', hub.dataDir);
      assert.notEqual(code, 0);
      assert.match(stderr, /nothing was marked.*billing\/rule:no-console/);
    });

    it('lets the author find and retire an entry that was sent without a file', async () => {
      const [, number = ''] = /#(\d+)/.exec(await billing.print('share', 'learning', 'Retries need jitter')) ?? [];
      for (const args of [
        ['search', 'jitter'],
        ['list', 'learning'],
        ['search', 'jitter', '--project', 'billing'],
      ])
        assert.deepEqual(await listTitles(billing, ...args), ['Retries need jitter']);
      assert.match(await billing.print('review', 'retire', number, 'No longer true'), /The change was shared/);
      assert.match(await nora.print('show', number), /Retired on \S+ No longer true/);
    });
  });
});
