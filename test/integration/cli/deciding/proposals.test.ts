/** A proposal goes from a branch to its outcome, and everyone who was asked is told once. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { requireConnection } from '../../../../core/client/state/connection-file';
import { openSession } from '../../../../core/client/transport/hub-session';
import { describeTally, type Tally } from '../../../../core/model/entry/tally';
import { parseAccessString } from '../../../../core/model/protocol/invitation';
import type { EntryDetail, ForYouList, Overview } from '../../../../core/model/protocol/web-api';
import { startAgent } from '../../../support/agent-client';
import { commit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { operate } from '../../../support/people';
import { removeTempDirs, tempDir, userEnv } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { type Folder, joinTeam, mergeBranch, openFolder, startProject } from '../../../support/team';
import { hasTerminal, startOnTerminal } from '../../../support/terminal';
import { visitPage } from '../../../support/web-ui-client';

interface Feed {
  readonly mentions: readonly { readonly number: number }[];
  readonly results: readonly { readonly number: number; readonly result: string; readonly outcome?: string }[];
}

const ADR = 'docs/adr/0001-carrier.md';
const QUESTION = '@bob, @cleo and @dirk, what do you think? @nobody';

describe('a proposal', function () {
  this.timeout(240_000);
  let hub: HubProcess;
  let home: Folder;
  let ada: Folder;
  let bob: Folder;
  let cleo: Folder;
  let dirk: Folder;

  const show = async (folder: Folder, name: string) =>
    (await folder.json<{ entry: { number: number; tally?: Tally; stage: string } }>('show', name)).entry;
  const readTally = async (folder: Folder, name: string) => describeTally((await show(folder, name)).tally);
  const reply = async (folder: Folder, ...args: string[]) =>
    `${(await folder.json<{ sequence: number }>('reply', ...args)).sequence}`;
  const visit = async ({ cwd, env }: Folder) => {
    const { token, trust } = await requireConnection(projectPaths(cwd), env);
    return visitPage(hub.address, token, trust);
  };
  function findFile(id: string): string {
    const files = fs.readdirSync(path.join(ada.cwd, '.context'), { recursive: true, encoding: 'utf8' });
    return `.context/${files.find((file) => file.includes(id)) ?? 'DECISIONS.md'}`;
  }
  async function propose(id: string): Promise<string> {
    await ada.print(
      'add',
      'decision',
      `Try ${id}`,
      '-m',
      `On ${id}: ${QUESTION}`,
      '--status',
      'Proposed',
      '--id',
      id,
      '--share',
    );
    return `${(await show(ada, id)).number}`;
  }

  before(async function () {
    if (!hasTerminal) this.skip();
    hub = await startHub({ args: ['--no-rate-limit'] });
    home = await joinTeam(hub, 'ada');
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'api');
    cleo = await startProject(await joinTeam(hub, 'cleo'), 'app');
    dirk = await startProject(await joinTeam(hub, 'dirk'), 'ops');
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  for (const isMirrored of [false, true])
    for (const isRecord of [false, true])
      it(`is decided in a pull request, as ${isRecord ? 'an ADR' : 'an entry'} ${isMirrored ? 'with' : 'without'} a mirror`, async () => {
        const project = `p${Number(isMirrored)}${Number(isRecord)}`;
        const repository = await MirroredRepository.create(project);
        if (isMirrored) succeeded(await repository.add(hub));
        const author = await repository.connect(home);
        git(author, 'switch', '-qc', 'carrier');
        const file = isRecord ? ADR : '.context/DECISIONS.md';
        const name = isRecord ? 'ADR-1' : `carrier-${project}`;
        if (isRecord) {
          fs.mkdirSync(path.join(author.cwd, 'docs/adr'), { recursive: true });
          const sections = `## Status\n\nProposed\n\n## Context\n\n${QUESTION}\n\n## Decision\n\nAdd a carrier.\n`;
          fs.writeFileSync(path.join(author.cwd, ADR), `# 1. Carrier ${project}\n\n${sections}`);
          await author.print('share', name);
        } else {
          const fields = ['-m', QUESTION, '--status', 'Proposed', '--id', name];
          await author.print('add', 'decision', `Carrier ${project}`, ...fields, '--share');
        }
        commit(author);
        const number = `${(await show(author, name)).number}`;

        const asking = await bob.look('feed');
        assert.match(asking, /\[mentions you\] \[proposed\][^]*on the branch carrier/);
        assert.match(await bob.print('list', '--status', 'proposed'), new RegExp(`Carrier ${project}`));
        const page = await visit(dirk);
        const { proposals } = (await page.get('/v1/overview')).body as Overview;
        assert.equal(proposals[0]?.title, `Carrier ${project}`);

        await reply(bob, number, '--agree');
        await reply(cleo, number, '--object', 'It doubles the walrus formats.');
        assert.equal(await readTally(author, name), 'Agreed: bob · Objects: cleo · Waiting for: dirk');
        const { id, type, origin, tally } = (await page.get(`/v1/entries/${number}`)).body as EntryDetail;
        assert.deepEqual(tally?.waiting, ['dirk']);
        assert.equal(
          await page.order({ kind: 'reply', to: { id, type, origin }, text: '', stance: 'agree' }, '/v1/for-you'),
          200,
        );

        const before = fs.readFileSync(path.join(author.cwd, file), 'utf8');
        const { stderr } = succeeded(await author.run('accept', name, '-m', 'Billing moves last'));
        assert.match(stderr, /^1 open objection.*\n +cleo objected: It doubles.*\nAgreed: bob, dirk · Objects: cleo\n/);
        const outcome = 'Billing moves last. Agreed: bob, dirk. Objected: cleo.';
        const after = fs.readFileSync(path.join(author.cwd, file), 'utf8');
        const addition = isRecord ? `\n## Outcome\n\n${outcome}\n` : `\n\n**Outcome**: ${outcome}`;
        assert.equal(after.replace(addition, ''), before.replace('Proposed', 'Accepted'));
        assert.notEqual(after.replace(addition, ''), after);
        assert.match(await bob.look('feed'), /accepted, not merged yet/);
        assert.deepEqual((await bob.json<Feed>('feed')).results, []);

        mergeBranch(author);
        git(author, 'push', '-q', 'origin', 'main');
        if (isMirrored) await operate(hub, 'mirror', '--now');
        await author.print('sync');
        const { rows } = (await page.get('/v1/for-you')).body as ForYouList;
        assert.match(`${rows[0]?.summary}: ${rows[0]?.quote}`, /^Accepted by ada: Billing moves last/);
        for (const user of [bob, cleo, dirk]) {
          const feed = await user.look('feed');
          assert.match(feed, /Decided proposals\n.*Carrier p\d+\n +\[accepted\].*\n +Outcome: Billing moves last/);
          assert.equal(feed.match(/\[accepted\]/g)?.length, 1);
          const { results, mentions } = await user.json<Feed>('feed');
          assert.deepEqual([results, mentions], [[], []]);
        }
        assert.deepEqual(((await page.get('/v1/for-you')).body as ForYouList).rows, []);

        assert.equal(await readTally(bob, number), 'Agreed: bob, dirk · Objects: cleo');
        assert.match(await bob.print('search', 'carrier', project), /Billing moves last/);
        const agent = await startAgent({ dir: bob.cwd, env: bob.env });
        try {
          assert.match(
            await agent.call('search_team_knowledge', { query: `carrier ${project}` }),
            /Billing moves last/,
          );
          assert.match(await agent.call('get_team_entries', { ids: [number] }), /Objects: cleo/);
        } finally {
          await agent.close();
        }
      });

  it("counts each user's latest answer, and nothing once that is erased or hidden", async () => {
    const number = await propose('erasing');
    await reply(bob, number, '--agree');
    const objection = await reply(bob, number, '--object', 'No.');
    await reply(cleo, number, '--object', 'No.');
    await reply(cleo, number, '--agree');
    await reply(dirk, number, '--agree');
    await reply(dirk, number, '--object', 'No.');
    assert.equal(await readTally(ada, number), 'Agreed: cleo · Objects: bob, dirk');

    await bob.print('retract', objection, '--json');
    await operate(hub, 'hide', '--person', 'dirk');
    const newcomer = await startProject(await joinTeam(hub, 'eve'), 'web');
    for (const user of [ada, newcomer])
      assert.equal(await readTally(user, number), 'Agreed: cleo · Waiting for: bob, dirk');
    await operate(hub, 'unhide', '--person', 'dirk');
    assert.equal(await readTally(ada, number), 'Agreed: cleo · Objects: dirk · Waiting for: bob');

    // The notes move to the corrected version, and the first version stays hidden.
    await operate(hub, 'hide', number);
    replaceText(ada, findFile('erasing'), ' @nobody', '');
    await ada.run('share', '--id', 'erasing');
    await operate(hub, 'unhide', 'shop/erasing');
    const tally = 'Agreed: cleo (earlier text) · Objects: dirk (earlier text) · Waiting for: bob';
    assert.equal(await readTally(newcomer, number), tally);
    await ada.print('retire', number);
  });

  it('leaves an agreement to an earlier text out of the record, and writes no name without -m', async () => {
    const number = await propose('rewording');
    await reply(bob, number, '--object', 'The tapir way.');
    await reply(bob, number, '--agree', 'The ocelot way.');
    await reply(dirk, number, '--object');
    const name = findFile('rewording');
    replaceText(ada, name, 'Try rewording', 'Try rewording twice');
    await ada.print('share', '--changed');
    await reply(cleo, number, '--agree');
    assert.equal(await readTally(dirk, number), 'Agreed: bob (earlier text), cleo · Objects: dirk (earlier text)');

    const { stderr } = succeeded(await ada.run('accept', number));
    assert.match(stderr, /ocelot[^]*ctx accept \d+ -m/);
    assert.doesNotMatch(stderr, /tapir/);
    assert.doesNotMatch(fs.readFileSync(path.join(ada.cwd, name), 'utf8'), /Agreed/);
    await ada.print('accept', number, '-m', '<!-- Soon\n# now');
    const text = await dirk.print('show', number);
    assert.match(text, /\*\*Outcome\*\*: \\<!-- Soon # now\. Agreed: cleo\. Objected to an earlier text: dirk\.\n/);
    for (const again of ['Sooner', 'Now'])
      assert.match(await ada.print('accept', number, '-m', again), /Outcome: \w+\. Agreed: cleo\./);
    assert.match((await dirk.run('reply', number, '--agree')).stderr, /is current, and only a proposal/);
  });

  it('shows what has changed since a user read it, before it takes their answer', async () => {
    const number = await propose('changing');
    for (const user of [bob, cleo, dirk]) await user.look('show', number);
    replaceText(ada, findFile('changing'), 'On changing', 'At twice the price');
    await ada.print('share', '--changed');

    const asking = startOnTerminal(['reply', number, '--agree'], bob);
    await asking.says(
      /has changed since you read it[^]*- On changing[^]*\+ At twice the price[^]*Agree to the new text/,
    );
    asking.type('n\n');
    assert.match((await asking.finished).stdout, /Nothing was sent/);
    // A script isn't stopped.
    assert.match(succeeded(await cleo.run('reply', number, '--object')).stderr, /\+ At twice the price/);
    await dirk.look('show', number);
    assert.equal(succeeded(await dirk.run('reply', number, '--agree')).stderr, '');
    assert.equal(await readTally(ada, number), 'Agreed: dirk · Objects: cleo · Waiting for: bob');
    await ada.print('accept', number);
    for (const user of [bob, cleo, dirk]) await user.look('show', number);
  });

  it('is rejected, and then asks nobody', async () => {
    const number = await propose('rejecting');
    assert.match(await ada.look('retire', number, 'Too costly'), /^Rejected: /);
    const { mentions, results } = await dirk.json<Feed>('feed');
    assert.deepEqual([mentions, results[0]?.result], [[], 'rejected']);
    const feed = await dirk.look('feed');
    assert.match(feed, /\[rejected\] Try rejecting\n +Reason: Too costly/);
    assert.match(feed, /Try rewording twice\n +\[accepted\]/);
  });

  it('is a proposal again when its rejection is undone, even if it was never shared', async () => {
    await bob.print('add', 'decision', 'Use Nomad', '-m', 'It is small.', '--status', 'Proposed', '--id', 'nomad');
    await bob.print('retire', 'nomad');
    await bob.print('review', 'confirm', 'nomad');
    assert.equal((await show(bob, 'nomad')).stage, 'proposed');
  });

  it("isn't offered for withdrawal when it is rejected and its branch is deleted", async () => {
    const author = await (await MirroredRepository.create('closing')).connect(home);
    git(author, 'switch', '-qc', 'kafka');
    await author.print(
      'add',
      'decision',
      'Use Kafka',
      '-m',
      'It scales.',
      '--status',
      'Proposed',
      '--id',
      'k',
      '--share',
    );
    await author.print('retire', 'k', 'Too costly');
    commit(author);
    git(author, 'switch', '-q', 'main');
    git(author, 'branch', '-qD', 'kafka');
    const status = await author.print('status');
    assert.match(status, /Use Kafka.*\(rejected\)/);
    assert.doesNotMatch(status, /ctx withdraw/);
  });

  it("takes no reply that may be meant for another project's ADR", async () => {
    const user = await startProject(await joinTeam(hub, 'gus'), 'rfcs');
    const write = (file: string, title: string): void => {
      fs.mkdirSync(path.dirname(path.join(user.cwd, file)), { recursive: true });
      fs.writeFileSync(path.join(user.cwd, file), `# ${title}\n\n## Status\n\nAccepted\n\n## Context\n\nIt is slow.\n`);
    };
    write('rfcs/rfc-002-index.md', 'RFC 002: Index works');
    assert.match((await user.run('reply', 'ADR-1', 'Yes')).stderr, /<project>\/ADR-1/);
    write('rfcs/rfc-001-embed.md', 'RFC 001: Embed relations');
    await user.print('share', 'RFC-1');
    assert.match((await user.run('reply', 'ADR-1', 'Yes')).stderr, /ambiguous.*RFC-1, p\d+\/ADR-1/);
    assert.match(await user.print('reply', 'RFC-1', 'Yes'), /Replied to RFC-1/);
  });

  it("takes no stance from a reader's, an agent's or a repository's token", async () => {
    const number = await propose('tokens');
    const fay = await startProject(await joinTeam(hub, 'fay'), 'docs');
    await operate(hub, 'role', 'fay', 'reader');
    assert.equal((await fay.run('reply', number, '--agree')).code, 77);
    assert.equal(await readTally(fay, number), 'Waiting for: bob, cleo, dirk');

    const bot = openFolder(path.join(tempDir(), 'bot'), userEnv(tempDir()));
    await bot.print('join', (await operate<{ line: string }>(hub, 'invite', 'bot', '--agent')).line);
    assert.equal((await bot.run('reply', number, '--agree')).code, 77);

    const { line } = await operate<{ line: string }>(hub, 'invite', '--repository', 'shop');
    const { token } = parseAccessString(line) ?? assert.fail(line);
    const { trust } = await requireConnection(projectPaths(ada.cwd), ada.env);
    const session = await openSession({ address: hub.address, token, trust });
    const to = { origin: 'shop', type: 'decision', id: 'tokens' } as const;
    await assert.rejects(session.reply(to, '', undefined, undefined, 'agree'), { code: 'forbidden' });
    await session.close();
    assert.equal(await readTally(fay, number), 'Waiting for: bob, cleo, dirk');
  });

  it("doesn't tell a user with read limits who is awaited, and doesn't await one who can't read it", async () => {
    const number = await propose('limits');
    await reply(bob, number, '--agree');
    assert.equal(await readTally(cleo, number), 'Agreed: bob · Waiting for: cleo, dirk');
    await operate(hub, 'client', 'grant', 'cleo', '--origins', 'shop');
    await operate(hub, 'client', 'grant', 'dirk', '--origins', 'api');
    assert.equal(await readTally(cleo, number), 'Agreed: bob');
    assert.equal(
      describeTally(((await (await visit(cleo)).get(`/v1/entries/${number}`)).body as EntryDetail).tally),
      'Agreed: bob',
    );
    assert.equal(await readTally(ada, number), 'Agreed: bob · Waiting for: cleo');

    // Only a writer may learn that dirk can't read it.
    await operate(hub, 'role', 'bob', 'reader');
    for (const [user, waiting] of [
      [ada, ['cleo']],
      [bob, ['cleo', 'dirk']],
    ] as const) {
      const { tally } = (await (await visit(user)).get(`/v1/entries/${number}`)).body as EntryDetail;
      assert.deepEqual([tally?.waiting, (await show(user, number)).tally?.waiting], [waiting, waiting]);
    }
  });
});
