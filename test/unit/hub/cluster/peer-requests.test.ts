/** Peer messages are validated like client messages before they enter this node's log. */

import assert from 'node:assert/strict';
import { encodeBatch } from '../../../../hub/cluster/command-batch';
import { IncomingEntryCheck } from '../../../../hub/cluster/peer-requests';
import { EMPTY_CONFIGURATION } from '../../../../hub/cluster/raft/configuration';
import type { RaftEntry, Message } from '../../../../hub/cluster/raft/message';
import type { StateMachine } from '../../../../hub/cluster/state-machine';
import type { Command } from '../../../../hub/state/commands';
import { entry, publish, record } from '../../../support/entries';

const AT = '2026-02-01T00:00:00.000Z';
const LEADER = 2;
const APPLIED = 5;

const bytes = (value: unknown): Uint8Array => Buffer.from(typeof value === 'string' ? value : JSON.stringify(value));
const data = (index: number, value: unknown): RaftEntry => ({ kind: 'data', term: 1, index, data: bytes(value) });
const batch = (...commands: readonly unknown[]): unknown => ({ v: 1, at: AT, commands });
const append = (...entries: readonly RaftEntry[]): Message => {
  const previous = { term: 1, index: (entries[0]?.index ?? 1) - 1 };
  return { kind: 'append', from: LEADER, to: 1, term: 1, previous, commit: 0, entries };
};
const snapshot = (value: unknown): Message => ({
  kind: 'snapshot',
  from: LEADER,
  to: 1,
  term: 1,
  snapshot: { term: 1, index: 9, configuration: EMPTY_CONFIGURATION, data: bytes(value) },
});

describe('a peer message', () => {
  function newCheck(): { check: IncomingEntryCheck; warned: string[]; remembered: number[] } {
    const warned: string[] = [];
    const remembered: number[] = [];
    const machine = {
      clusterState: { index: APPLIED },
      cacheBatch: (index: number) => void remembered.push(index),
    } as unknown as StateMachine;
    return {
      check: new IncomingEntryCheck(machine, (message) => void warned.push(message)),
      warned,
      remembered,
    };
  }
  const good = (...commands: readonly Command[]): string => {
    return Buffer.from(encodeBatch({ receivedAt: AT, commands })).toString();
  };

  it('is accepted if it is valid, and decoded only once', () => {
    const { check, warned, remembered } = newCheck();
    const commands: Command[] = [
      publish(entry('e-1', { meta: { host: 'here' } })),
      { kind: 'register', record: record('1') },
      { kind: 'revoke', clientId: 'whatever a client asked for', at: AT },
    ];
    assert.ok(check.accepts(append(data(APPLIED, good(...commands)), data(APPLIED + 1, good(...commands))), LEADER));
    assert.ok(check.accepts(append({ kind: 'no-op', term: 1, index: 6 }), LEADER));
    assert.deepEqual([warned, remembered, check.findError(LEADER)], [[], [APPLIED + 1], undefined]);
  });

  const stored = { ...entry('e-1') };
  const bad: readonly (readonly [string, Message, RegExp])[] = [
    ['no JSON', append(data(6, 'nonsense')), /Raft entry 6: A Raft entry is not valid JSON/],
    ['no commands', append(data(6, { v: 1, at: AT })), /Raft entry 6: .*commands/],
    ['an unknown command', append(data(6, batch({ kind: 'drop' }))), /commands\[0\]\.kind/],
    ['an unknown type', append(data(6, batch({ kind: 'publish', entries: [{ ...stored, type: 'x' }] }))), /type/],
    [
      'a forged origin that would break the line',
      append(data(6, batch({ kind: 'publish', entries: [{ ...stored, origin: 'a","sequence":9,"x":"' }] }))),
      /origin: is not a valid name/,
    ],
    [
      'a time that is none',
      append(data(6, { v: 1, at: '","x":"', commands: [publish(entry('e-1'))] })),
      /at: is not a valid time/,
    ],
    [
      'a client whose file would not be read again',
      append(data(6, batch({ kind: 'register', record: { ...record('1'), token_digest: 'short' } }))),
      /token_digest: must be 64 hex digits/,
    ],
    ['a newer version', append(data(6, { v: 99, at: AT, commands: [] })), /newer version of ctx\. Upgrade this node/],
    [
      'a change that names no member',
      append({
        kind: 'configuration',
        term: 1,
        index: 6,
        change: { kind: 'add-voter', node: 4, context: bytes('{}') },
      }),
      /Raft entry 6: .*has no valid member/,
    ],
    ['a snapshot that is none', snapshot('{'), /A snapshot is not valid JSON/],
    ['a snapshot of something else', snapshot({ members: [] }), /Invalid snapshot/],
  ];
  for (const [what, message, why] of bad) {
    it(`is rejected, reported once and not stored: ${what}`, () => {
      const { check, warned } = newCheck();
      assert.equal(check.accepts(message, LEADER), false);
      assert.equal(check.accepts(message, LEADER), false);
      assert.equal(warned.length, 1);
      assert.match(warned[0] ?? '', why);
      assert.match(check.findError(LEADER) ?? '', /^Rejected a message from node 2: /);
      assert.equal(check.findError(3), undefined, 'another one leads');
      assert.ok(check.accepts(append(data(6, good(publish(entry('e-1'))))), LEADER));
      assert.equal(check.findError(LEADER), undefined);
    });
  }
});
