/** A change that was planned offline, or before a sync, neither undoes a teammate's edit nor repeats retracted text. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../../core/base/errors';
import type { Change } from '../../../../../core/client/operations/change';
import { hasGit } from '../../../../support/processes';
import { shared } from '../../../../support/shared-entry';
import {
  createAuthor,
  createTeammate,
  type Item,
  type ItemKind,
  type Member,
  removeTeams,
  toItem,
} from '../../../../support/table-team';

/** The changes that Bob makes to an item. */
type Action = (item: Item, bob: Member) => readonly Change[];

const edit: Action = (item, bob) => {
  bob.edit(item, `Body ${item.name}`, `Changed ${item.name}`);
  return [{ kind: 'share', ids: [item.id], isDeliberate: true }];
};
const confirm: Action = ({ id }) => [{ kind: 'update', updates: [{ id, verdict: { kind: 'confirm' } }] }];
const remove: Action = ({ id }) => [
  { kind: 'delete', id },
  { kind: 'share deletion', id },
];
const replace: Action = ({ id }) => [
  { kind: 'add', entry: { id: `new-${id}`, type: 'decision', title: `After ${id}`, body: 'New.', replaces: [{ id }] } },
  { kind: 'share', ids: [`new-${id}`], isAddition: true },
];
const resend: Action = ({ id }) => [
  { kind: 'resend', entries: [shared(`resent-${id}`, { content: `Resent ${id}`, supersedes: id })] },
];

const ROWS: readonly (readonly [title: string, kind: ItemKind, action: Action, text: RegExp])[] = [
  ['an edit', 'decision', edit, /Changed/],
  ["a task's edit", 'task', edit, /Changed/],
  ["a rule's edit", 'rule', edit, /Changed/],
  ['a confirmation', 'decision', confirm, /Confirmed/],
  ['a deletion', 'decision', remove, /Retired/],
  ["a rule's deletion", 'rule', remove, /Retired/],
  ['a retirement in favor of a replacement', 'decision', replace, /Superseded by/],
  ['a resent version', 'decision', resend, /Resent/],
];

describe('a change that is sent late (needs Git)', () => {
  before(function () {
    if (!hasGit) this.skip();
  });
  after(removeTeams);

  for (const [title, kind, action, text] of ROWS)
    it(`${title} arrives only if the item was neither corrected nor retracted`, async () => {
      const items = [toItem(kind, 'untouched'), toItem(kind, 'corrected'), toItem(kind, 'erased')] as const;
      const [untouched, corrected, erased] = items;
      const ada = await createAuthor(items, ({ name }) => `Body ${name} original.`);
      const bob = await createTeammate(ada);
      await bob.receive();
      ada.edit(corrected, 'corrected original', 'corrected anew');
      await ada.share({ kind: 'share edits' });
      ada.retract(erased);

      for (const item of items) for (const change of action(item, bob)) await bob.queue(change);
      const { totals } = await (await bob.open()).apply({ steps: [] }, { sendsQueued: true, timeoutMs: 60_000 });

      const senders = items.map((item) => bob.listVersions(item).map(({ client }) => client));
      assert.deepEqual(senders, [['ada@laptop', 'bob@desk'], ['ada@laptop', 'ada@laptop'], ['ada@laptop']]);
      assert.match(bob.listVersions(untouched).at(-1)?.content ?? '', text);
      const messages = totals?.rejections.map(({ error }) => error.message).join('\n') ?? '';
      assert.match(messages, /newer version of entry \S*corrected/);
      assert.match(messages, /erased was retracted/);
      assert.equal(totals?.pendingCount, 0);
    });

  for (const [title, kind, action] of ROWS.filter((row) => row[2] !== resend && row[2] !== replace))
    it(`${title} is rejected if another process has just found the queued text before it outdated`, async () => {
      const item = toItem(kind, 'corrected');
      const ada = await createAuthor([item], () => 'Body corrected original, and more.');
      const bob = await createTeammate(ada);
      await bob.receive();
      ada.edit(item, 'original', 'anew');
      await ada.share({ kind: 'share edits' });
      bob.edit(item, 'more', 'less');
      await bob.queue({ kind: 'share edits' });

      const changes = action(item, bob);
      for (const change of changes.slice(0, -1)) await bob.queue(change);
      const checkout = await bob.open();
      const plan = await checkout.plan(changes.at(-1) ?? assert.fail());
      await (await bob.open()).apply({ steps: [] }, { sendsQueued: true, timeoutMs: 60_000 });
      const { outcomes } = await checkout.apply(plan, { timeoutMs: 60_000 });

      assert.deepEqual(
        ada.hub.log.map(({ client }) => client),
        ['ada@laptop', 'ada@laptop'],
      );
      const [outcome] = outcomes;
      assert.match(outcome?.kind === 'refused' ? outcome.error.message : '', /newer version of entry \S*corrected/);
      assert.equal(await bob.outbox.count(), 0);
    });

  it('an edit has to be shared again if the hub has just rejected the queued text before it', async () => {
    const item = toItem('decision', 'refused');
    const ada = await createAuthor([item], () => 'Body refused original.');
    ada.edit(item, 'original', 'anew');
    await ada.queue({ kind: 'share edits' });
    const [change = assert.fail()] = edit(item, ada);
    const checkout = await ada.open();
    const plan = await checkout.plan(change);
    const [entry = assert.fail()] = await ada.outbox.listPending();
    await ada.outbox.applyBatchOutcome({
      sharedResults: [],
      rejectedResults: [{ entry, error: new HubError('invalid', 'No.') }],
    });

    const [outcome] = (await checkout.apply(plan, { timeoutMs: 60_000 })).outcomes;
    assert.match(outcome?.kind === 'refused' ? outcome.error.message : '', /Share it again/);
    await (await ada.open()).change(change, { timeoutMs: 60_000 });
    assert.deepEqual(ada.listVersions(item), ada.hub.log);
    assert.match(ada.hub.log.at(-1)?.content ?? '', /Changed refused anew/);
  });
});
