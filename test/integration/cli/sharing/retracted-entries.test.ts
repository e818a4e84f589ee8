/** Entries removed by `ctx retract` or `ctx hub hide` stay hidden from readers, and do not block further sharing. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { useManualClock } from '../../../support/clocks';
import { clone, commit, edit, git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { type Finished, hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { connect, logOf, newProject, succeeded, type CliProject } from '../../../support/projects';

describe('a retracted entry (needs Git)', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let web: CliProject;
  let line: string;
  const stopClock = useManualClock();

  /** @returns the entry's sequence number */
  const share = async (title: string, project = shop): Promise<number> => {
    succeeded(await project.ctx(['add', 'convention', title, '--share']));
    return logOf(hub).at(-1)?.sequence ?? 0;
  };
  const idOf = (number: number): string => logOf(hub).find(({ sequence }) => sequence === number)?.id ?? '';
  const operator = async (...words: string[]): Promise<string> =>
    succeeded(await shop.ctx(['hub', ...words, '--data-dir', hub.dataDir, '--json'])).stdout;
  /** A row names an entry by its number or, in a clone that doesn't know that, by the start of its ID. */
  const nameRow = (number: number): string => `(?:#${number}|${idOf(number).slice(0, 13)})`;
  /** Runs a CI job in a fresh clone. */
  const job = async (home = tempDir('ctx-job')): Promise<Finished & { readonly clone: CliProject }> => {
    const fresh = clone(shop, { home });
    succeeded(await fresh.ctx(['join', line]));
    return { ...succeeded(await fresh.ctx(['publish', '--merged'])), clone: fresh };
  };
  const read = async (word: string): Promise<readonly string[]> => {
    const { stdout } = succeeded(await web.ctx(['list', 'convention', '--hub', '--json']));
    const { entries } = JSON.parse(stdout) as { entries: readonly { readonly title: string }[] };
    return entries.flatMap(({ title }) => (title.includes(word) ? [title] : []));
  };

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
    shop = await newProject('shop');
    web = await newProject('web');
    git(shop, 'init', '-q');
    await connect(shop, hub, ['--client', 'ada@desk']);
    await connect(web, hub, ['--client', 'eve@desk']);
    ({ line } = JSON.parse(await operator('invite', '--repository', 'shop')) as { line: string });
    // Share the example entries that come with a new project.
    commit(shop);
    await job();
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('is skipped by CI jobs, which share its correction only after a user has shared it', async () => {
    const door = await share('The door code is 1234');
    succeeded(await shop.ctx(['review', 'confirm', String(door)]));
    const alarm = await share('The alarm code is 99');
    for (const number of [door, alarm]) succeeded(await shop.ctx(['retract', String(number)]));
    commit(shop);
    const home = tempDir('ctx-runner');
    for (const jobHome of [home, home, undefined]) {
      const { stdout, stderr } = await job(jobHome);
      assert.match(stdout, /^Nothing to share/m);
      assert.match(stderr, new RegExp(`^Retracted[^]* ${nameRow(door)}$[^]* ${nameRow(alarm)}$`, 'm'));
      assert.doesNotMatch(stderr, /code is/);
    }

    edit(shop, 'CONVENTIONS.md', 'is 1234', 'is on paper');
    const { stdout, stderr } = succeeded(await shop.ctx(['publish', '--changed']));
    assert.match(stdout, /^No changes to share/);
    assert.match(stderr, new RegExp(`^Retracted.* ctx share --id \\S+\n.* ${nameRow(door)}$`, 'm'));
    succeeded(await shop.ctx(['publish', '--id', String(door)]));
    commit(shop);
    assert.doesNotMatch((await job()).stderr, new RegExp(`${nameRow(door)}$`, 'm'));
    edit(shop, 'CONVENTIONS.md', 'on paper', 'with Ada');
    commit(shop);
    for (const jobHome of [home, undefined]) {
      assert.match((await job(jobHome)).stdout, jobHome === home ? /^Shared 1 entry$/m : /^Nothing to share/m);
    }
    assert.deepEqual(await read('code'), ['The door code is with Ada']);
  });

  it('is not restored by a note, or by a clone that never had its text', async () => {
    const number = await share('The key is under the mat');
    succeeded(await shop.ctx(['retract', String(number)]));
    succeeded(await shop.ctx(['review', 'confirm', String(number)]));
    assert.deepEqual(await read('mat'), []);
    commit(shop);
    const bob = clone(shop);
    await connect(bob, hub, ['--client', 'bob@desk']);
    succeeded(await bob.ctx(['sync']));
    const refused = await bob.ctx(['publish', '--id', idOf(number)]);
    assert.equal(refused.code, 65, refused.stdout);
    assert.match(refused.stderr, /was retracted.*--replace/);
    edit(bob, 'CONVENTIONS.md', 'under the mat', 'in the safe');
    succeeded(await bob.ctx(['publish', '--id', idOf(number), '--replace']));
    assert.deepEqual(await read('The key'), ['The key is in the safe']);
    // Otherwise the hub would hold back the retracted line in later jobs.
    edit(shop, 'CONVENTIONS.md', 'under the mat', 'in the safe');
  });

  it('does not block a job while an operator hides it, and is shared again once unhidden', async () => {
    const number = await share('Prices are secret');
    succeeded(await shop.ctx(['review', 'confirm', String(number)]));
    await operator('hide', `shop/${idOf(number)}`);
    commit(shop);
    const hidden = await job();
    assert.match(hidden.stderr, new RegExp(`^Retracted.*\n[^]* ${nameRow(number)}$`, 'm'));
    await operator('show', `shop/${idOf(number)}`);
    edit(hidden.clone, 'CONVENTIONS.md', 'are secret', 'are public');
    assert.match(succeeded(await hidden.clone.ctx(['publish', '--merged'])).stdout, /^Shared 1 entry$/m);
    assert.deepEqual(await read('Prices'), ['Prices are public']);
  });

  it("stores a job's edit of a hidden entry for no reader, until it is unhidden", async () => {
    const number = await share('Margins are twelve percent for walruses');
    commit(shop);
    const { clone: checkout } = await job();
    await operator('hide', `shop/${idOf(number)}`);
    edit(checkout, 'CONVENTIONS.md', 'walruses', 'walruses and seals');
    assert.match(succeeded(await checkout.ctx(['publish', '--merged'])).stdout, /hidden|from readers/);
    assert.deepEqual(await read('Margins'), []);
    await operator('unhide', `shop/${idOf(number)}`);
    assert.deepEqual(await read('Margins'), ['Margins are twelve percent for walruses and seals']);
  });

  it("can be identified by a number that a teammate just received, or by another project's number", async () => {
    const bob = clone(shop, { name: path.basename(shop.dir) });
    await connect(bob, hub, ['--client', 'carl@desk']);
    const number = await share('Tea is served at four', bob);
    const others = await shop.ctx(['retract', String(number)]);
    assert.equal(others.code, 77, others.stderr);
    assert.match(others.stderr, /written by another user/);
    const elsewhere = await web.ctx(['retract', String(number)]);
    assert.equal(elsewhere.code, 65, elsewhere.stderr);
    assert.ok(elsewhere.stderr.includes(`ctx hub redact shop/${idOf(number)}`), elsewhere.stderr);
  });

  it('is reported by review, as is a flagged entry', async () => {
    const number = await share('Coffee is free');
    succeeded(await web.ctx(['flag', String(number), 'wrong', 'It costs a euro']));
    // A read waits only a second for the hub, which a busy machine can exceed.
    stopClock();
    assert.match(succeeded(await shop.ctx(['review'])).stdout, /Coffee is free[^]*It costs a euro/);
  });

  it('is not blamed on access alone when a reader asks for its number', async () => {
    const number = await share('The safe code is 42');
    succeeded(await shop.ctx(['retract', String(number)]));
    const { code, stderr } = await web.ctx(['show', String(number)]);
    assert.equal(code, 65);
    assert.match(stderr, /may have been retracted/);
  });
});
