/** A program that reads the JSON of entries notices no guide, except in how a search ranks and corrects. */

import assert from 'node:assert/strict';
import { commit } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { createRepository, formatAdr, writeFiles } from '../../../support/record-repository';
import { type Folder, joinTeam, startProject } from '../../../support/team';

const GUIDES = {
  'README.md': '# Queue\n\nEvery job waits in the queue.\n',
  'docs/jobs.md': '# Use a queue for each job\n\n**Status**: Accepted\n\nThe job queue is in `src/jobs.ts`.\n',
};
const CODE = { 'src/jobs.ts': '// See ADR-1.\n' };
const COMMANDS = [
  'list',
  'list --local',
  'list decision --all',
  'show ADR-1',
  'show 1',
  'show docs/missing.md',
  'history 1',
  'feed --since 7d',
  'projects',
  'status',
  'review',
  'why src/jobs.ts',
  'agent',
  'check',
  'doctor',
];
const SEARCHES = [
  'search zebra',
  'search job --type learning',
  'search job queue',
  'search job queue --limit 3',
  'search queue --all-words',
  'search queue --hub',
];
const RANKING_FIELDS = ['order', 'score', 'corrections', 'weak', 'missing_words'];

/** Keeps the fields that the result without guides has. */
function keepKnown(value: unknown, known: unknown): unknown {
  if (Array.isArray(value) && Array.isArray(known)) return value.map((item, index) => keepKnown(item, known[index]));
  if (!(value instanceof Object && known instanceof Object)) return value;
  return Object.fromEntries(
    Object.entries(known).map(([name, field]) => [name, keepKnown(Reflect.get(value, name), field)]),
  );
}

async function run(folder: Folder, command: string): Promise<unknown> {
  const { code, stdout } = await folder.run(...command.split(' '), '--json');
  const toKey = (item: { id?: string }): string => JSON.stringify(item.id ?? item);
  const normalize = (name: string, value: unknown): unknown => {
    // These have the version, the free disk space and the time of the last sync.
    if ((command === 'doctor' && name === 'message') || name.includes('synced')) return undefined;
    if (name === 'guides') return undefined;
    if (!command.startsWith('search')) return value;
    if (RANKING_FIELDS.includes(name)) return undefined;
    return Array.isArray(value) ? (value as object[]).toSorted((a, b) => toKey(a).localeCompare(toKey(b))) : value;
  };
  return { code, output: JSON.parse(stdout || 'null', normalize) as unknown };
}

async function compare(folder: Folder, commands: readonly string[]): Promise<void> {
  const expected = new Map<string, unknown>();
  for (const command of commands) expected.set(command, await run(folder, command));
  writeFiles(folder, GUIDES);
  commit(folder);
  assert.equal((await folder.json<{ guides: unknown[] }>('search', 'job queue')).guides.length, 2);
  for (const [command, result] of expected)
    assert.deepEqual({ [command]: keepKnown(await run(folder, command), result) }, { [command]: result });
}

describe('commands with and without guides', () => {
  let hub: HubProcess;
  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('give the same results in a connected project', async () => {
    const web = await startProject(await joinTeam(hub, 'bob'), 'web');
    await web.print('add', 'learning', 'A queue can fill up', '-m', 'One job blocked it.', '--share');
    const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    writeFiles(shop, { ...CODE, 'docs/adr/0001-queue.md': formatAdr('1. Use a queue') });
    await shop.print('add', 'learning', 'A job can run twice', '-m', 'The queue retries it.');
    commit(shop);
    await compare(shop, [...COMMANDS, ...SEARCHES]);
  });

  it("fail in the same way in a repository that isn't a project", () => compare(createRepository(CODE), COMMANDS));
});
