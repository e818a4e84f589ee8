/** A hub of 0.7.0 is upgraded and rereads its mirror, while a reader stays on 0.7.0. */

import assert from 'node:assert/strict';
import { isTeamHub } from '../../core/machine/local-hub/private-hub';
import { git } from '../support/git';
import { hubCommand, logEntries } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { freePort } from '../support/ports';
import { removeTempDirs } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { story } from '../support/story';
import { type Folder, joinTeam, openFolder, startProject } from '../support/team';
import { formatAdr, newUpstream, type Upstream } from '../support/upstream';

interface Listed {
  readonly title: string;
  readonly stage: string;
  readonly number: number;
  readonly first_id: string;
  readonly archived?: true;
  readonly flag?: object;
  readonly edited?: object;
  readonly successor?: { readonly title: string };
}

const PARTS = ['Bill monthly', 'Chase Initech', 'Round up'].map(
  (title, index) => `## Decision ${index + 1}: ${title}\n\n**Context**: It is late.\n\n**Decision**: ${title}.\n`,
);
const SPLIT = 'docs/adr/0002-billing-decisions.md';

story('a mirror that is upgraded from 0.7.0', () => {
  let hub: HubProcess;
  let upstream: Upstream;
  let oldClone: Folder;
  let reader: Folder;

  const operate = async (...args: readonly string[]): Promise<string> =>
    succeeded(await hubCommand(hub.dataDir, ...args)).stdout;
  const list = async (folder: Folder): Promise<Listed[]> => {
    await folder.print('sync');
    return (await folder.json<{ entries: Listed[] }>('list')).entries;
  };
  const find = async (folder: Folder, text: string): Promise<Listed> =>
    (await list(folder)).find(({ title }) => title.includes(text)) ?? assert.fail(text);

  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('publishes nothing, and suggests a reread', async function () {
    this.timeout(400_000);
    const program = unpackReleasedProgram('ca7918b');
    const args = ['--port', String(await freePort())];
    upstream = newUpstream('shop', {
      'docs/adr/0001-cron.md': formatAdr('1. Run jobs with cron'),
      [SPLIT]: `# Billing decisions\n\n${PARTS.join('\n')}`,
      'src/jobs.ts': '',
    });
    hub = await startHub({ program, args });
    await operate('mirror', upstream.dir, '--yes');
    assert.equal(await isTeamHub(hub.dataDir), false, 'a mirror is not a teammate');
    assert.match((await hubCommand(hub.dataDir, 'mirror', '--reread', '--yes')).stderr, /older version/);
    const user = await joinTeam(hub, 'ada', program);
    git(user, 'clone', '-q', upstream.dir, '../shop');
    oldClone = openFolder(`${user.cwd}/../shop`, user.env, program);
    await oldClone.print('init');
    await oldClone.print('connection', 'register', '--project', 'shop', '--no-input');
    reader = await startProject(await joinTeam(hub, 'bob'), 'web');
    await reader.print('flag', String((await find(reader, 'cron')).number), 'outdated', 'Jobs overlap');
    await operate('redact', String((await find(reader, 'Initech')).number));
    await hub.stop();
    const log = logEntries(hub.dataDir);
    hub = await startHub({ dataDir: hub.dataDir, args });
    assert.match(await operate('mirror', '--now'), /ctx hub mirror --reread/);
    assert.match(await operate('mirror', '--reread', '--dry-run'), /1 converted/);
    assert.match((await hubCommand(hub.dataDir, 'mirror', '--reread')).stderr, /pass --yes/);
    await operate('mirror', '--now');
    assert.deepEqual(logEntries(hub.dataDir), log);
  });

  it('keeps numbers and flags in a reread, and redacted text out', async () => {
    const before = await find(reader, 'cron');
    const { stdout, stderr } = succeeded(await hubCommand(hub.dataDir, 'mirror', '--reread', '--yes'));
    assert.match(stderr + stdout, /Held back[^]*0002-billing[^]*Published 1, retired 0/);
    for (const folder of [reader, oldClone]) {
      const { number, first_id, flag } = await find(folder, 'cron');
      assert.deepEqual([number, first_id, flag], [before.number, before.first_id, before.flag ?? assert.fail()]);
    }
    assert.equal((await find(reader, 'cron')).edited, undefined);
    assert.doesNotMatch(JSON.stringify(logEntries(hub.dataDir)), /Initech/);
    await operate('mirror', '--allow', SPLIT);
    assert.deepEqual((await list(reader)).map(({ title }) => title).sort(), [
      'Billing decisions',
      'Run jobs with cron',
    ]);
  });

  it('gives a client of 0.7.0 the title, stage, successor and code links', async () => {
    const decision = 'Workers run [the jobs](../../src/jobs.ts).\n\n## Options\n\n### Threads\n\n**Status**: Rejected';
    upstream.merge({ 'docs/adr/0003-queue.md': formatAdr('3. Use a queue', decision, 'Accepted\n\nSupersedes ADR-1') });
    assert.doesNotMatch(await operate('mirror', '--now'), /--reread/);
    const cron = await find(oldClone, 'cron');
    const queue = await find(oldClone, 'queue');
    assert.deepEqual([cron.stage, cron.successor?.title], ['obsolete', 'Use a queue']);
    assert.deepEqual([queue.stage, queue.title], ['current', 'Use a queue']);
    assert.match(await oldClone.print('why', 'src/jobs.ts'), /Use a queue/);
  });

  it('names a doubtful folder, with a command that adds it to the others', async () => {
    upstream.merge({ 'hr/hiring-decisions/2025-01-05-tester.md': '# Hire a tester\n\n## Decision\n\nYes.\n' });
    const [, options = ''] =
      /To add it: ctx hub mirror .* (--project .*)/.exec(await operate('mirror', '--now')) ?? assert.fail();
    assert.match(await operate('mirror', upstream.dir, ...options.split(' '), '--yes'), /Published 1, retired 0/);
  });

  it('labels an archived project for a new client, although a client of 0.7.0 has synced their cache first', async () => {
    const listArchived = async (folder: Folder) =>
      new Set((await folder.json<{ entries: Listed[] }>('list')).entries.map(({ archived }) => archived));
    const oldReader = openFolder(reader.cwd, reader.env, unpackReleasedProgram('ca7918b'));
    await operate('mirror', '--archive', 'shop', '--yes');
    // The second command records that the cache is up to date.
    for (let round = 0; round < 2; round++) assert.deepEqual(await listArchived(oldReader), new Set([undefined]));
    assert.deepEqual(await listArchived(reader), new Set([true]));
    assert.deepEqual(await listArchived(oldReader), new Set([undefined]));
  });
});
