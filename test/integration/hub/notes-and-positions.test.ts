/** What every engine does with a note's ID, a user's positions and a job's checkout, whichever node gets the request. */

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { readJoinedHubs } from '../../../core/client/state/joined-hubs';
import { type HubSession, openSession, withSession } from '../../../core/client/transport/hub-session';
import { toNoteId } from '../../../core/model/entry/note-id';
import type { ConversationPositions } from '../../../core/model/entry/positions';
import { withTrust } from '../../../core/model/protocol/token';
import { onEachLayout } from '../../support/deployments';
import { backupTarget, published } from '../../support/hub-log';
import { type HubProcess, registerClient } from '../../support/hub-process';
import { joined, operate } from '../../support/people';
import { until } from '../../support/processes';
import { fullScale } from '../../support/scale';

const DOOR = { origin: 'shop', type: 'decision', id: 'door' } as const;
const place = (sequence: number) => ({ sequence, at: `2026-01-01T00:00:0${sequence}.000Z` });

onEachLayout('notes and positions', (getLayout) => {
  const tokens = new Map<string, string>();
  const first = (): HubProcess => getLayout().hubs[0];
  const last = (): HubProcess => getLayout().hubs.at(-1) ?? first();

  async function as<T>(name: string, { address }: HubProcess, use: (session: HubSession) => Promise<T>): Promise<T> {
    const token = tokens.get(name) ?? (await registerClient(first(), 'shop', `${name}@desk`)).token;
    tokens.set(name, token);
    return withSession(openSession({ address, token }), use);
  }
  const add = (name: string, hub: HubProcess, positions: readonly ConversationPositions[]) =>
    as(name, hub, (session) => session.request({ kind: 'positions_add', positions }, 'positions_added'));
  const get = async (name: string, hub: HubProcess) =>
    (await as(name, hub, (session) => session.request({ kind: 'positions_get' }, 'positions'))).positions;
  async function assertEverywhere(name: string, expected: readonly ConversationPositions[]): Promise<void> {
    for (const hub of getLayout().hubs)
      await until('the node has them', async () => JSON.stringify(await get(name, hub)) === JSON.stringify(expected));
  }

  it('stores a note once, however many nodes get it, and whatever has come since', async () => {
    await as('ada', first(), (session) => session.publish([{ ...published('door'), type: 'decision' }]));
    const reply = (hub: HubProcess, id: string) =>
      as('ada', hub, (session) => session.reply(DOOR, 'Yes', undefined, id));
    const id = toNoteId(randomUUID());
    const attempts = await Promise.all([first(), ...getLayout().hubs].map((hub) => reply(hub, id)));
    const other = await as('ada', last(), (session) => session.reply(DOOR, 'No'));
    const repeat = await reply(last(), id);
    assert.deepEqual([...new Set([...attempts, repeat].map(({ sequence }) => sequence)), other.sequence], [2, 3]);
  });

  it("only moves a user's positions forward, keeps them, and tells no other user", async function () {
    this.timeout(180_000);
    // A node that has the positions below then also knows this user.
    await get('bob', first());
    await add('ada', first(), [{ entry: 'shop/door', read: place(3) }]);
    await add('ada', last(), [
      { entry: 'shop/door', read: place(2), done: place(2) },
      { entry: 'shop/future', read: { sequence: 1, at: '2999-01-01T00:00:00.000Z' } },
    ]);
    const expected = [{ entry: 'shop/door', read: place(3), done: place(2) }];
    await assertEverywhere('ada', expected);
    assert.deepEqual(await get('bob', last()), []);

    await getLayout().restart();
    await assertEverywhere('ada', expected);
    // Each new node of a cluster starts from a snapshot.
    if (fullScale || getLayout().hubs.length === 3) await getLayout().move([]);
    await assertEverywhere('ada', expected);
  });

  it("backs up a user's positions until the user is removed", async () => {
    const { env } = await joined(first(), 'cy');
    const [machine] = await readJoinedHubs(env);
    tokens.set('cy', withTrust(machine?.token ?? '', machine?.trust ?? ''));
    await add('cy', first(), [{ entry: 'shop/of-cy', read: place(1) }]);
    const isBackedUp = async (): Promise<boolean> => {
      const backup = backupTarget();
      await operate(last(), 'backup', backup, ...getLayout().backupFlags);
      const file = path.join(backup, 'positions.jsonl');
      return fs.existsSync(file) && fs.readFileSync(file, 'utf8').includes('of-cy');
    };
    await until('a backup has them', isBackedUp, 30_000);
    await operate(first(), 'remove', 'cy');
    await until('no backup has them', async () => !(await isBackedUp()), 30_000);
  });

  it('ties a repository token to the first checkout that it shows', async () => {
    const { line: token } = await operate<{ line: string }>(first(), 'invite', '--repository', 'ledger');
    const check = ({ address }: HubProcess, digit: string) =>
      withSession(openSession({ address, token: token.slice(token.indexOf('/') + 1) }), async (session) => {
        const checkout = { repository: digit.repeat(16), remote: digit.repeat(16) };
        return (await session.request({ kind: 'checkout_check', checkout }, 'checkout_checked')).accepted;
      });
    assert.deepEqual(
      [await check(first(), 'a'), await check(last(), 'b'), await check(last(), 'a')],
      [true, false, true],
    );
  });
});
