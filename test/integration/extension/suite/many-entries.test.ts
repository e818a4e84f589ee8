/**
 * Measures extension host latency with 10,000 entries from 30 projects. The best of several runs is used, because the
 * machine may be busy.
 */

import assert from 'node:assert/strict';
import path from 'node:path';
import { v7 as uuid } from 'uuid';
import { Catalog } from '../../../../core/client/catalog/catalog';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { readProjectName } from '../../../../core/client/state/connection-file';
import { openSession } from '../../../../core/client/transport/hub-session';
import { ENTRY_TYPES } from '../../../../core/model/entry/entry';
import { parseQuery } from '../../../../core/reading/search/search';
import { registerClient, startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs, until } from '../../../support/processes';
import { connect, projectAt, succeeded } from '../../../support/projects';
import { makeProject } from '../support/fixture';
import { shareAs } from '../support/team-hub';
import { closeOpened, extensionApi, homeDir, isLive, openProject, project, run } from './host';
import { say } from './say';

const PROJECTS = 30;
const ENTRIES_OF_EACH = 334;
const TRIES = 5;
const PAGE_SIZE = 50;
const ROWS_PER_BURST = 5;
/** A burst also takes the row that folds it. */
const BURSTS_PER_PAGE = Math.ceil(PAGE_SIZE / (ROWS_PER_BURST + 1));
const SEARCH_GOAL_MS = 100;

const bodyOf = (project: number, at: number): string =>
  [
    `Rule ${at} of service ${project}`,
    '**Context**: Two teams had solved this in two ways, and customers noticed the difference',
    `**Rationale**: ${at % 7 === 0 ? 'Retry webhooks with exponential backoff' : 'One way is easier to explain'}`,
  ].join('\n\n');

async function fastest(work: () => unknown): Promise<number> {
  const times: number[] = [];
  for (let tries = 0; tries < TRIES; tries++) {
    // Measure CPU time, because the machine may be busy.
    const began = process.cpuUsage();
    await work();
    const { user, system } = process.cpuUsage(began);
    times.push((user + system) / 1000);
  }
  return Math.min(...times);
}

describe('10,000 entries of 30 projects', () => {
  let hub: HubProcess;
  let dir: string;

  before(async () => {
    hub = await startHub();
    for (let of = 0; of < PROJECTS; of++) {
      const entries = Array.from({ length: ENTRIES_OF_EACH }, (_, at) => ({
        type: ENTRY_TYPES[at % ENTRY_TYPES.length] ?? 'decision',
        content: bodyOf(of, at),
      }));
      await shareAs(hub, `service-${of}`, entries);
    }
    dir = makeProject(path.join(path.dirname(project('alpha').root), 'many'));
    const own = projectAt(dir, homeDir());
    await connect(own, hub);
    succeeded(await own.ctx(['connection', 'sync']));
    const { listRows } = await extensionApi();
    const began = performance.now();
    await openProject(dir);
    await until('the feed has them', () => listRows().some(({ entry }) => entry.origin.startsWith('service-')));
    say(`from opening the folder to the entries: ${(performance.now() - began).toFixed(0)} ms`);
    await until('the project is live', () => isLive('many'), 20_000);
  });

  after(async () => {
    await closeOpened();
    await hub.stop();
    removeTempDirs();
  });

  it('loads only one page of the feed, and of a group in the Projects view', async () => {
    const { feed, projectsTree } = await extensionApi();
    assert.equal(
      feed.getPage(dir).items.length,
      BURSTS_PER_PAGE * ROWS_PER_BURST + PAGE_SIZE,
      'the bursts and the folded tasks',
    );
    const projects = (await projectsTree.getChildren()).filter((node) => node.kind === 'project');
    const services = projects.filter(({ origin }) => origin.startsWith('service-'));
    assert.deepEqual([services.length, services[0]?.count], [PROJECTS, ENTRIES_OF_EACH]);
    const [decisions] = await projectsTree.getChildren(services[0]);
    const kinds = (await projectsTree.getChildren(decisions)).map(({ kind }) => kind);
    assert.deepEqual(kinds, [...Array.from({ length: PAGE_SIZE }, () => 'entry'), 'more']);
  });

  it('keeps entries that arrive during a refresh', async () => {
    const { listRows } = await extensionApi();
    const { token } = await registerClient(hub, 'late');
    const session = await openSession({ address: hub.address, token });
    for (let at = 0; at < 10; at++) {
      const content = `Arrives during refresh ${at}`;
      const refreshed = run('refreshFeed');
      const entry = { id: uuid(), type: 'decision', content, timestamp: new Date().toISOString() } as const;
      await Promise.all([refreshed, session.publish([entry])]);
      await until(content, () => listRows().some((row) => row.entry.title === content));
    }
    await session.close();
  });

  it('returns search results within 100 ms once the entries are loaded', async () => {
    const paths = projectPaths(dir);
    const project = await readProjectName(paths, process.env, say);
    const open = (): Catalog => new Catalog({ paths, project, env: process.env, onWarning: say });
    for (const question of ['r', 'backoff', 'which backoff for a webhook']) {
      const ms = await fastest(() => open().search(parseQuery(question), { limit: 50 }));
      say(`the hits for "${question}": ${ms.toFixed(1)} ms`);
      assert.ok(ms < SEARCH_GOAL_MS, `${ms} ms`);
    }
    assert.equal((await open().search(parseQuery('backoff'), { limit: 50 })).length, 50);
  });
});
