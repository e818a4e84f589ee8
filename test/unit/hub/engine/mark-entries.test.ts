/** Tests permissions for retracting, hiding and flagging entries (T08, T16). */

import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import { type ClientAccess, toReadFilter } from '../../../../core/model/protocol/read-access';
import type { MarkRequest } from '../../../../core/model/protocol/requests';
import type { MarkReport } from '../../../../core/model/protocol/responses';
import { HiddenEntries } from '../../../../hub/engine/hidden-entries';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { isClientOf, markEntries, type MarkAuthor, OPERATOR } from '../../../../hub/engine/mark-entries';
import { diskWith, openOn } from '../../../fault-injection/simulation/stopped-stores';
import { entry, publish } from '../../../support/entries';

const clientOf = (person: string, access?: ClientAccess): MarkAuthor => ({
  client: `${person}@laptop`,
  readFilter: toReadFilter(access, 'alpha'),
  ownership: { project: 'alpha', isAuthor: (client) => isClientOf(client, person) },
});

describe('permissions for marking entries', () => {
  let engine: LogEngine;
  let hidden: HiddenEntries;

  const mark = async (
    marker: MarkAuthor,
    kind: MarkRequest['mark'],
    of: MarkRequest['of'],
  ): Promise<MarkReport | string> => {
    try {
      return await markEntries(engine, hidden, { mark: kind, reason: '', of }, marker);
    } catch (error) {
      if (error instanceof HubError) return error.code;
      throw error;
    }
  };
  const counted = async (...asked: Parameters<typeof mark>): Promise<number | string> => {
    const report = await mark(...asked);
    return typeof report === 'string' ? report : report.count;
  };

  beforeEach(async () => {
    engine = await openOn(diskWith(new Map()));
    hidden = await HiddenEntries.follow(engine);
    await engine.propose(
      publish(
        entry('first'),
        entry('second', { supersedes: 'first', client: 'ada@server' }),
        entry('third', { supersedes: 'second', client: 'bob@laptop' }),
        entry('other', { client: 'bob@laptop' }),
        entry('foreign', { origin: 'beta', type: 'task', client: 'eve@laptop' }),
      ),
    );
  });
  afterEach(() => engine.close());

  const sendNote = (person: string, kind: MarkRequest['mark'], id: string, reason: string): Promise<MarkReport> =>
    markEntries(
      engine,
      hidden,
      { mark: kind, reason, of: { origin: 'alpha', type: entry(id).type, id } },
      clientOf(person),
    );
  const readLog = async (): Promise<string> =>
    (await engine.readAfter(0, Infinity)).map(({ bytes }) => Buffer.from(bytes).toString()).join('');

  it("erasing a note names the entry's other notes that have text, on any version", async () => {
    await sendNote('cy', 'wrong', 'first', 'A secret that its writer replaces');
    await sendNote('dan', 'wrong', 'third', '');
    await sendNote('dan', 'wrong', 'other', 'About another entry');
    await sendNote('cy', 'wrong', 'third', 'The same secret');
    const erase = (id: string) => markEntries(engine, hidden, { mark: 'redacted', reason: '', of: { id } }, OPERATOR);
    assert.deepEqual((await erase('#9')).other_notes, [{ sequence: 6, client: 'cy@laptop' }]);
    assert.equal((await erase('#6')).other_notes, undefined);
  });

  it('an erased answer is repeated without its text, so that its flag stays cleared', async () => {
    await sendNote('cy', 'wrong', 'other', 'Why?');
    await sendNote('bob', 'unflagged', 'other', 'A secret');
    await mark(OPERATOR, 'redacted', { id: '#7' });
    assert.match(await readLog(), /"kind":"unflagged"[^}]*"restates":{"sequence":7,/);
  });

  it('a retraction whose notes could not be erased succeeds, names them, and can be repeated', async () => {
    await sendNote('cy', 'wrong', 'other', 'A secret');
    const real = engine;
    engine = {
      ...real,
      propose: (command) =>
        command.kind === 'mark' && command.mark.mark.notes !== undefined
          ? Promise.reject(new HubError('no_leader', 'The cluster has no leader.'))
          : real.propose(command),
    };
    const report = await mark(clientOf('bob'), 'redacted', { origin: 'alpha', id: 'other' });
    assert.ok(typeof report !== 'string', JSON.stringify(report));
    assert.deepEqual([report.count, report.remaining_notes], [1, [6]]);
    assert.match(report.warning ?? '', /#6\. The cluster has no leader/);

    engine = real;
    await mark(clientOf('bob'), 'redacted', { origin: 'alpha', id: 'other' });
    assert.doesNotMatch(await readLog(), /A secret/);
  });

  it('a flag that is stored just after a retraction is erased and refused', async () => {
    const real = engine;
    const retraction = { mark: 'redacted', reason: '', of: { origin: 'alpha', id: 'other' } } as const;
    engine = {
      ...real,
      propose: async (command) => {
        const isFlag = command.kind === 'mark' && command.mark.mark.kind === 'wrong';
        if (isFlag) await markEntries(real, hidden, retraction, clientOf('bob'));
        return real.propose(command);
      },
    };
    await assert.rejects(sendNote('cy', 'wrong', 'other', 'A secret'), /hidden or retracted/);
    assert.doesNotMatch(await readLog(), /A secret/);
  });

  it('a user can retract their own versions of an entry from any machine, and is told about other versions', async () => {
    const report = await mark(clientOf('ada'), 'redacted', { origin: 'alpha', id: 'second' });
    assert.ok(typeof report !== 'string');
    assert.deepEqual(
      report.entries.map(({ id }) => id),
      ['first', 'second'],
    );
    assert.deepEqual(
      report.others.map(({ id, client }) => [id, client]),
      [['third', 'bob@laptop']],
    );
    const { sequence } = engine.head();
    assert.equal(await counted(clientOf('ada'), 'redacted', { origin: 'alpha', id: 'second' }), 2);
    assert.equal(engine.head().sequence, sequence, 'the same request again writes nothing');
  });

  it('a version that is shared during a retraction is retracted too', async () => {
    const real = engine;
    const late = entry('late', { supersedes: 'third', content: 'The same secret' });
    engine = {
      ...real,
      propose: async (command) => {
        if (command.kind === 'mark') await real.propose(publish(late));
        return real.propose(command);
      },
    };
    assert.equal(await counted(OPERATOR, 'redacted', { origin: 'alpha', id: 'first' }), 4);
    const lines = (await real.readAfter(0, Infinity)).map(({ bytes }) => Buffer.from(bytes).toString());
    assert.ok(lines.some((line) => line.includes('"id":"late"')));
    assert.ok(!lines.some((line) => line.includes('The same secret')));
  });

  it('a user who shares continuously does not delay the response', async () => {
    const real = engine;
    let count = 0;
    engine = {
      ...real,
      propose: async (command) => {
        if (command.kind === 'mark') await real.propose(publish(entry(`flood-${count++}`, { client: 'eve@laptop' })));
        return real.propose(command);
      },
    };
    assert.equal(typeof (await counted(OPERATOR, 'hidden', { person: 'eve' })), 'number');
    assert.ok(count < 20, `${count} marks`);
  });

  it("only an operator can redact or hide other users' entries", async () => {
    const ada = clientOf('ada');
    assert.equal(await counted(ada, 'redacted', { origin: 'alpha', id: 'other' }), 'forbidden');
    assert.equal(await counted(ada, 'redacted', { origin: 'beta', id: 'foreign' }), 'forbidden');
    assert.equal(await counted(ada, 'redacted', { origin: 'alpha' }), 'forbidden');
    assert.equal(await counted(ada, 'hidden', { origin: 'alpha', id: 'first' }), 'forbidden');
    assert.equal(await counted(ada, 'shown', { origin: 'alpha', id: 'first' }), 'forbidden');
    assert.equal(engine.head().sequence, 5, 'no mark was written');
    assert.equal(await counted(OPERATOR, 'redacted', { origin: 'alpha', id: 'first' }), 3);
  });

  it('a flag reveals nothing about entries that its author may not read', async () => {
    const of = { origin: 'beta', type: 'task', id: 'foreign' } as const;
    assert.equal(await counted(clientOf('ada'), 'outdated', of), 1);
    assert.equal(await counted(clientOf('ada'), 'wrong', { ...of, id: 'nothing' }), 'invalid');
    for (const access of [{ pending: true }, { types: ['decision'] }, { origins: ['gamma'] }] as const) {
      assert.equal(await counted(clientOf('ada', access), 'wrong', of), 'invalid', JSON.stringify(access));
    }
  });

  it('an operator can hide entries by user, project and time, and unhide them', async () => {
    assert.equal(await counted(OPERATOR, 'hidden', { person: 'bob' }), 2);
    assert.deepEqual([hidden.sequences.has(3), hidden.sequences.has(4), hidden.sequences.has(5)], [true, true, false]);
    assert.equal(await counted(OPERATOR, 'hidden', { origin: 'beta', since: '2999-01-01T00:00:00Z' }), 'invalid');
    assert.equal(await counted(OPERATOR, 'shown', { person: 'bob' }), 2);
    assert.equal(hidden.sequences.size, 0);
  });
});
