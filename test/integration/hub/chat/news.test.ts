/** What a hub posts to a chat, and what it never posts. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { PublishedEntry } from '../../../../core/model/entry/entry';
import { addChat, fresh, skipWait, untilChatsAreIdle } from '../../../support/chat-hub';
import { ChatStandIn, type ShownMessage } from '../../../support/chat-stand-in';
import { RemoteClock } from '../../../support/clocks';
import { git } from '../../../support/git';
import { hubCommand, publishEach } from '../../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../../support/hub-process';
import { MirroredRepository, replaceText } from '../../../support/mirrored-repository';
import { invited, operate } from '../../../support/people';
import { removeTempDirs } from '../../../support/processes';
import { succeeded } from '../../../support/projects';
import { type Folder, joinTeam, mergeBranch, startBranch, startProject } from '../../../support/team';

describe('the news in a chat', () => {
  const clock = new RemoteClock();
  let hub: HubProcess;
  let chat: ChatStandIn;
  let ada: Folder;
  let bob: Folder;
  let markerCount = 0;

  const share = (folder: Folder, type: string, id: string, title: string, ...flags: string[]) => {
    const body = type === 'task' || flags.includes('-m') ? [] : ['-m', `The walrus knows why ${id} matters.`];
    return folder.print('add', type, title, '--id', id, ...body, ...flags, '--share');
  };

  async function edit(folder: Folder, from: string, to: string): Promise<void> {
    const file = path.join(folder.cwd, '.context/DECISIONS.md');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(from, to));
    await folder.print('publish', '--changed');
  }

  /** Shares a marker, so that there is a message even if nothing else is news, and returns the other lines. */
  async function readNews(): Promise<ShownMessage & { lines: string[] }> {
    await share(ada, 'learning', `marker-${++markerCount}`, `Marker ${markerCount}`);
    await skipWait(clock);
    const message = await chat.next();
    await untilChatsAreIdle(hub);
    assert.match(message.text, new RegExp(`Marker ${markerCount} `));
    assert.doesNotMatch(message.text, /walrus/);
    const lines = message.text.split('\n').filter((line) => !line.includes('Marker'));
    const shorten = (line: string): string =>
      line
        .replace(/^• /, '')
        .replace(/ #\d+:/, ':')
        .replace(/#\d+/, '#')
        .replace(/ · ctx show \d+$/, '');
    return { ...message, lines: lines.map(shorten) };
  }

  before(async () => {
    hub = await startHub({ env: clock.env, args: ['--no-rate-limit'] });
    chat = await ChatStandIn.start();
    ada = await startProject(await joinTeam(hub, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub, 'bob'), 'web');
    await invited(hub, 'cy');
    await invited(hub, 'dee');
    await operate(hub, 'client', 'grant', 'dee', '--origins', 'web');
    await share(ada, 'decision', 'old', 'From before', '-m', 'Ask @bob.');
    await addChat(hub, chat, 'team');
    for (const name of ['ada', 'bob', 'dee']) await operate(hub, 'chat', 'user', name, `U0${name.toUpperCase()}`);
  });

  after(async () => {
    await hub.stop();
    chat.close();
    removeTempDirs();
  });

  it('has a new entry, but no task, plain edit or entry from before the chat', async () => {
    await share(ada, 'decision', 'utc', 'Store UTC');
    await share(ada, 'task', 'chore', 'Sweep the floor');
    await edit(ada, 'Ask @bob.', 'Ask @bob.\n\nSoon.');
    const { lines, pings } = await readNews();
    assert.deepEqual(lines, ['Decision: Store UTC · shop · shared by ada']);
    assert.deepEqual(pings, []);
  });

  it('has each change of stage', async () => {
    await share(ada, 'decision', 'rest', 'Use REST');
    await readNews();
    await share(ada, 'decision', 'grpc', 'Use gRPC', '--status', 'Proposed', '--replaces', 'rest');
    assert.deepEqual((await readNews()).lines, ['Decision: Use gRPC · shop · proposed by ada']);
    await ada.print('accept', 'grpc');
    assert.deepEqual((await readNews()).lines.toSorted(), [
      'Decision: Use REST · shop · replaced with # by ada',
      'Decision: Use gRPC · shop · accepted by ada',
    ]);
    await ada.print('review', 'retire', 'grpc', 'The walrus left.');
    assert.deepEqual((await readNews()).lines, ['Decision: Use gRPC · shop · retired by ada']);
  });

  it('credits a change of stage to who made it, and not to a later editor', async () => {
    const publish = async (client: string, entry: PublishedEntry): Promise<void> =>
      publishEach(hub, (await registerClient(hub, 'infra', client)).token, [entry]);
    await publish('eve@laptop', fresh('v1', 'Use IPv6\n\n**Status**: Proposed'));
    await readNews();
    await publish('eve@laptop', fresh('v2', 'Use IPv6\n\n**Status**: Accepted', { supersedes: 'v1' }));
    await publish('finn@laptop', fresh('v3', 'Use IPv6\n\n**Status**: Accepted\n\nA typo.', { supersedes: 'v2' }));
    assert.deepEqual((await readNews()).lines, ['Decision: Use IPv6 · infra · accepted by eve']);
  });

  it("has no edit of an entry that a restore has lost, but a retracted entry's correction", async () => {
    const { token } = await registerClient(hub, 'infra', 'eve@laptop');
    await publishEach(hub, token, [fresh('edit', 'Old news\n\n@bob', { supersedes: 'lost' }), fresh('leak', 'Leak')]);
    await operate(hub, 'redact', 'infra/leak');
    await publishEach(hub, token, [fresh('fixed', 'Corrected', { supersedes: 'leak' })]);
    assert.deepEqual((await readNews()).lines, ['Decision: Corrected · infra · shared by eve']);
  });

  it('has a draft and its merge, and pings for its mention once', async () => {
    startBranch(bob, 'fonts');
    await share(bob, 'decision', 'fonts', 'Host fonts', '-m', 'Fine with you, @ada?');
    assert.deepEqual((await readNews()).lines, ['Decision: Host fonts · web · drafted by bob · for @U0ADA']);
    mergeBranch(bob);
    await bob.print('sync');
    assert.deepEqual((await readNews()).lines, ['Decision: Host fonts · web · merged by bob']);
  });

  it('has a proposal, its answers and its result once each, and a plain draft only when it is merged', async () => {
    git(bob, 'switch', '-qc', 'icons');
    await share(bob, 'decision', 'icons', 'Draw icons', '--status', 'Proposed');
    await share(bob, 'convention', 'sizes', 'Sizes differ');
    assert.deepEqual((await readNews()).lines, ['Decision: Draw icons · web · proposed by bob']);
    await ada.print('reply', 'web/icons', '--object', 'The walrus disagrees.');
    await ada.print('reply', 'web/icons', '--agree');
    await bob.print('accept', 'icons', '-m', 'Soon.');
    assert.deepEqual((await readNews()).lines, [
      'Decision: Draw icons · web · objected by ada · for @U0BOB',
      'Decision: Draw icons · web · agreed by ada · for @U0BOB',
    ]);
    mergeBranch(bob);
    await bob.print('sync');
    assert.deepEqual((await readNews()).lines.toSorted(), [
      'Convention: Sizes differ · web · merged by bob',
      'Decision: Draw icons · web · accepted by bob',
    ]);
  });

  it("pings a project's linked users, and nobody for @everyone", async () => {
    await share(ada, 'decision', 'freeze', 'Freeze', '-m', 'No deploys, @web.');
    await share(ada, 'task', 'all', 'Read it, @everyone');
    const { lines, pings } = await readNews();
    assert.deepEqual(lines, [
      'Decision: Freeze · shop · shared by ada · for @U0BOB',
      'Task: Read it, @everyone · shop · mention by ada',
    ]);
    assert.deepEqual(pings, ['U0BOB']);
  });

  it('pings who is newly mentioned and may read the entry, and names those without a chat ID', async () => {
    await share(ada, 'decision', 'keys', 'Rotate keys', '-m', 'Ask @bob, @cy, @dee, @ada and @nobody.');
    assert.deepEqual((await readNews()).lines, ['Decision: Rotate keys · shop · shared by ada · for @U0BOB, cy']);

    await share(ada, 'decision', 'logs', 'Keep logs', '-m', 'Ask @cy about logs.');
    await readNews();
    await edit(ada, 'Ask @cy about logs.', 'Ask @cy about logs.\n\nAnd @bob too.');
    await share(ada, 'task', 'renew', 'Renew it, @bob');
    await share(ada, 'task', 'unreadable', 'Only for @dee');
    assert.deepEqual((await readNews()).lines, [
      'Decision: Keep logs · shop · mention by ada · for @U0BOB',
      'Task: Renew it, @bob · shop · mention by ada · for @U0BOB',
    ]);
  });

  it("pings for a question in a new project's first ADRs, although they are an import", async () => {
    const depot = await startProject(ada, 'depot');
    fs.mkdirSync(path.join(depot.cwd, 'docs/adr'), { recursive: true });
    const write = (name: string, title: string, text: string): void =>
      fs.writeFileSync(
        path.join(depot.cwd, 'docs/adr', name),
        `# ${title}\n\n## Status\n\nProposed\n\n## Context\n\n${text}\n`,
      );
    write('0001-postgres.md', 'Use Postgres', '@bob, can you review it?');
    write('0002-queue.md', 'Use a queue', 'Jobs overlap.');
    const { stderr } = await depot.run('share', '--id', 'ADR-1', '--id', 'ADR-2');
    assert.match(stderr, /Mentions bob/);
    assert.match(await bob.print('feed'), /can you review it/);
    assert.match((await readNews()).lines.join('\n'), /^.*Use Postgres · depot · mention by ada · for @U0BOB$/);
  });

  it('brings a reply to the author, and the answer to who asked', async () => {
    await share(ada, 'decision', 'cache', 'Cache prices');
    await ada.print('reply', 'cache', 'A note to myself');
    assert.deepEqual((await readNews()).lines, ['Decision: Cache prices · shop · shared by ada']);

    await bob.print('reply', 'shop/cache', 'For how long, walrus? @cy may know.');
    assert.deepEqual((await readNews()).lines, ['Decision: Cache prices · shop · reply by bob · for @U0ADA, cy']);
    await ada.print('reply', 'cache', 'An hour');
    assert.deepEqual((await readNews()).lines, ['Decision: Cache prices · shop · reply by ada · for @U0BOB']);
    await bob.print('flag', 'shop/cache', 'outdated', 'See @cy');
    assert.deepEqual((await readNews()).lines, ['Decision: Cache prices · shop · mention by bob · for cy']);
  });

  it('has nothing that is retracted, hidden or erased within 30 seconds', async () => {
    await share(ada, 'decision', 'oops', 'Oops', '-m', 'For @bob.');
    await share(ada, 'decision', 'rude', 'Rude');
    await bob.print('reply', 'shop/rude', 'Very');
    const { sequence } = await bob.json<{ sequence: number }>('reply', 'shop/old', 'Never mind');
    await clock.advance(29_000);
    const retraction = await ada.run('retract', 'oops');
    await operate(hub, 'hide', 'shop/rude');
    await operate(hub, 'redact', String(sequence));
    await clock.resume();
    assert.doesNotMatch(succeeded(retraction).stderr, /chat/);
    assert.deepEqual((await readNews()).lines, []);
  });

  it('says that the title was posted when an entry is retracted or hidden later', async () => {
    await share(ada, 'decision', 'late', 'Too late');
    await share(ada, 'decision', 'later', 'Much too late');
    await readNews();
    const notice = /title was already posted to the chat "team"/;
    assert.match(succeeded(await ada.run('retract', 'late')).stderr, notice);
    assert.match(succeeded(await hubCommand(hub.dataDir, 'hide', 'shop/later')).stderr, notice);
  });

  it('has the title and the text as they are when the post is sent', async () => {
    const withText = await ChatStandIn.start();
    await addChat(hub, withText, 'text', '--with-text');
    await share(ada, 'decision', 'bank', 'Drop Seal Bank', '-m', 'Seal Bank pays late.');
    await clock.jump(1_000);
    await clock.jump(20_000);
    await clock.advance(0);
    await edit(ada, 'Drop Seal Bank', 'Drop a customer');
    await edit(ada, 'Seal Bank pays', 'It pays');
    await clock.resume();
    await clock.jump(1_000);
    await clock.jump(24_000);
    assert.match((await chat.next()).text, /^Decision #\d+: Drop a customer ·[^\n]*$/);
    assert.match((await withText.next()).text, /Drop a customer.*\n> It pays late\.$/);
    await operate(hub, 'chat', 'remove', 'text');
    withText.close();
    await readNews();
  });

  it('has excerpts with --with-text, but none of what is hidden, erased or beyond its limits', async () => {
    const withText = await ChatStandIn.start();
    await addChat(hub, withText, 'text', '--projects', 'shop', '--with-text');
    await share(
      ada,
      'decision',
      'plain',
      'Plain',
      '-m',
      `Use **bold** words. ${'They are easier to find. '.repeat(30)}\n\n<!-- unseen -->`,
    );
    await share(ada, 'decision', 'hidden', 'Hidden', '-m', 'An unseen text.');
    await share(bob, 'decision', 'beyond', 'Beyond', '-m', 'An unseen project.');
    const posted = await bob.json<{ sequence: number }>('reply', 'shop/plain', 'A *good* idea');
    const erased = await bob.json<{ sequence: number }>('reply', 'shop/plain', 'An unseen reply');
    await bob.print('flag', 'shop/plain', 'outdated', 'Ask @cy why');
    assert.doesNotMatch(succeeded(await bob.run('retract', String(erased.sequence))).stderr, /chat/);
    await operate(hub, 'hide', 'shop/hidden');
    await readNews();

    const { text } = await withText.next();
    assert.match(text, /Plain.*\n> Use bold words\. They.{100,180}…\n.*\n> A good idea\n.*\n> Ask @cy why\n/);
    assert.doesNotMatch(text, /unseen/);
    const { stderr } = succeeded(await bob.run('retract', String(posted.sequence)));
    assert.match(stderr, /excerpt was already posted to the chat "text"\./);
    await operate(hub, 'chat', 'remove', 'text');
    withText.close();
  });

  it("has the entry's number although its first version is hidden", async () => {
    const { token } = await registerClient(hub, 'infra', 'eve@laptop');
    await publishEach(hub, token, [fresh('n1', 'First words')]);
    await publishEach(hub, token, [fresh('n2', 'Second words', { supersedes: 'n1' })]);
    await readNews();
    await bob.print('sync');
    const { entry } = await bob.json<{ entry: { number: number } }>('show', 'infra/n2');
    await operate(hub, 'hide', 'infra/n1');
    await publishEach(hub, token, [fresh('n3', 'Third words', { supersedes: 'n2' })]);
    await operate(hub, 'unhide', 'infra/n3', '--yes');
    await bob.print('reply', 'infra/n3', 'Why, @ada?');
    assert.match((await readNews()).text, new RegExp(`#${entry.number}: Third words.*ctx show ${entry.number}\n`));
  });

  it('has only the projects and types that the chat may read', async () => {
    const limited = await ChatStandIn.start();
    await addChat(hub, limited, 'limited', '--projects', 'Web', '--types', 'Decisions');
    await share(ada, 'decision', 'other', 'Other project', '-m', 'Only for @bob.');
    await share(bob, 'learning', 'lesson', 'Other type', '-m', 'For @ada.');
    await bob.print('reply', 'shop/other', 'A reply from web');
    await share(bob, 'decision', 'within', 'Within limits');
    await readNews();
    assert.match((await limited.next()).text, /^Decision #\d+: Within limits · web · shared by bob · ctx show \d+$/);
    await operate(hub, 'chat', 'remove', 'limited');
    limited.close();
  });

  it('has a new ADR although a mirror converts it right away, and calls a rejection that', async () => {
    const repository = await MirroredRepository.create('jobs');
    const clone = await repository.connect(ada);
    await clone.print(
      'add',
      'decision',
      'Use a queue',
      '-m',
      'Jobs overlap.',
      '--adr',
      '--adr-folder',
      'docs/adr',
      '--status',
      'Proposed',
      '--share',
    );
    repository.push(clone);
    succeeded(await repository.add(hub));
    assert.deepEqual((await readNews()).lines, ['ADR-1: Use a queue · jobs · proposed by ada']);

    replaceText(clone, 'docs/adr/0001-use-a-queue.md', 'Proposed', 'Rejected');
    await repository.merge(hub, clone);
    assert.deepEqual((await readNews()).lines, ['ADR-1: Use a queue · jobs · rejected']);
  });

  it("has no import and nothing from a new mirror's 500 ADRs, but what is merged afterward", async () => {
    const line = { id: 'i1', type: 'decision', content: 'Imported\n\n@bob', origin: 'legacy', client: 'x@y' };
    const file = path.join(ada.cwd, '..', 'import.jsonl');
    fs.writeFileSync(file, `${JSON.stringify({ ...line, timestamp: new Date().toISOString() })}\n`);
    await operate(hub, 'import', file);

    const repository = await MirroredRepository.create('platform');
    const folder = path.join(repository.maintainer.cwd, 'docs/adr');
    fs.mkdirSync(folder, { recursive: true });
    const writeAdr = (number: number): void => {
      const text = `# ${number}. Choice ${number}\n\n## Status\n\nAccepted\n\n## Decision\n\nTake option ${number}, @bob.\n`;
      fs.writeFileSync(path.join(folder, `${String(number).padStart(4, '0')}-choice.md`), text);
    };
    for (let number = 1; number <= 500; number++) writeAdr(number);
    repository.push();
    succeeded(await repository.add(hub));
    assert.deepEqual((await readNews()).lines, []);

    writeAdr(501);
    await repository.merge(hub);
    assert.deepEqual((await readNews()).lines, ['ADR-501: Choice 501 · platform · shared · for @U0BOB']);
  });
});
