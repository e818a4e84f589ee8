/** Feed and status bar text for each project state. */

import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import type { SyncPhase, SyncSnapshot } from '../../../../core/model/sync/sync-state';
import { classifyContextFile } from '../../../../extension/language/context-file';
import {
  getCachedNotice,
  FEED_STATES,
  computeFeedState,
  describePhase,
  formatStatusText,
  getOfflineReason,
  isSending,
  type ConnectionInfo,
  type ProjectStatus,
} from '../../../../extension/project/connection-status';

const digest = '0.AAAAAAAAAAAAAAAAAAAAAA';

function connected(
  phase: SyncPhase,
  more: Partial<SyncSnapshot> = {},
  facts: Partial<ConnectionInfo> = {},
): ProjectStatus {
  const sync = {
    phase,
    address: 'h:1',
    cursor: { sequence: 3, digest },
    head: { sequence: 10, digest },
    outbox: 0,
  };
  const types = ['decision'] as const;
  const connection = {
    address: 'h:1',
    project: 'alpha',
    client: 'ada@pc',
    hubId: 'x',
    trust: 'ca',
    isLocal: false,
    types,
    ...facts,
  };
  return { kind: 'connected', connection, sync: { ...sync, ...more } };
}

const foreign: ProjectStatus = { kind: 'foreign', reason: 'another key' };
const none: ProjectStatus = { kind: 'noContext' };
const NOTHING = { unreadCount: 0, forYouCount: 0, pendingCount: 0 };

describe('feed state', () => {
  it('maps each connection status to a state', () => {
    const cases: readonly (readonly [ProjectStatus[], string])[] = [
      [[], 'noFolder'],
      [[none], 'noContext'],
      [[{ kind: 'notConnected' }], 'notConnected'],
      [[foreign], 'foreign'],
      [[connected('connecting')], 'connecting'],
      [[connected('replaying')], 'connecting'],
      [[connected('live')], 'empty'],
      [[connected('live', {}, { types: [] })], 'nothingSubscribed'],
      [[connected('waiting')], 'unreachable'],
      // The notice must not vanish and return with each retry.
      [[connected('connecting', { lastError: new HubError('unreachable', 'TCP failed') })], 'unreachable'],
      [[connected('waiting', {}, { types: [] })], 'unreachable'],
      [[connected('waiting', {}, { isLocal: true })], 'localUnreachable'],
      [[connected('stopped', { lastError: new HubError('unauthenticated', 'revoked') })], 'refused'],
      [[connected('stopped', { address: undefined, lastError: new HubError('disk_full', 'full') })], 'notStarted'],
    ];
    for (const [statuses, state] of cases) assert.equal(computeFeedState(statuses, true), state);
  });

  it('is untrusted in Restricted Mode, unless there is no .context folder', () => {
    assert.equal(computeFeedState([{ kind: 'notConnected' }], false), 'untrusted');
    assert.equal(computeFeedState([none], false), 'noContext');
  });

  it('uses the healthiest of several projects', () => {
    assert.equal(computeFeedState([none, foreign, connected('live')], true), 'empty');
    assert.equal(computeFeedState([foreign, connected('waiting')], true), 'unreachable');
  });
});

describe('the note above cached entries', () => {
  it('is absent while syncing, and otherwise explains why syncing stopped', () => {
    const silent = FEED_STATES.filter((state) => getCachedNotice(state) === undefined);
    assert.deepEqual(silent, ['filling', 'empty', 'connecting']);
    assert.match(getCachedNotice('nothingSubscribed') ?? '', /No subscriptions/);
    assert.match(getCachedNotice('untrusted') ?? '', /Restricted Mode/);
    assert.match(getCachedNotice('localUnreachable') ?? '', /unreachable/);
  });
});

describe('the reason why entries stay queued', () => {
  it("is in the user's words, and absent while the hub answers", () => {
    const lastError = new HubError('unreachable', 'TCP failed: connection refused');
    assert.equal(getOfflineReason(connected('waiting', { lastError })), 'The hub is unreachable');
    assert.equal(getOfflineReason(connected('live', {}, { types: [] })), undefined);
  });
});

describe('status item', () => {
  it('is hidden without a .context folder', () => {
    assert.equal(formatStatusText(undefined, true, NOTHING), undefined);
    assert.equal(formatStatusText(none, true, NOTHING), undefined);
  });

  it('shows the status and the new and pending counts', () => {
    assert.equal(formatStatusText(connected('live'), true, NOTHING)?.text, '$(broadcast) ctx Hub');
    assert.equal(
      formatStatusText(connected('live'), true, { unreadCount: 3, forYouCount: 0, pendingCount: 0 })?.text,
      '$(broadcast) ctx Hub · 3 unread',
    );
    assert.equal(formatStatusText(connected('replaying'), true, NOTHING)?.text, '$(sync~spin) ctx Hub');
    assert.deepEqual(
      formatStatusText(connected('waiting'), true, { unreadCount: 1, forYouCount: 4, pendingCount: 2 }),
      {
        text: '$(cloud) ctx Hub · 4 for you · 1 unread · 2 queued',
        problem: true,
      },
    );
    assert.equal(describePhase(connected('waiting', { retryInMs: 1_200 })), 'unreachable, retrying in 2s');
    assert.match(describePhase(connected('live', { isAwaitingApproval: true })), /operator approval/);
    assert.match(describePhase(foreign), /another key/);
    assert.equal(describePhase(connected('stopped')), 'access denied by the hub');
    assert.match(describePhase(connected('stopped', { address: undefined })), /^can't access local files/);
  });
});

describe('a local hub that was stopped', () => {
  const lastError = new HubError('unreachable', 'TCP failed: connection refused');
  const shutDown = (phase: SyncPhase): ProjectStatus =>
    Object.assign(connected(phase, { lastError }, { isLocal: true }), { isHubShutDown: true });

  it('is reported as stopped rather than as a connection error, also during a retry', () => {
    for (const status of [shutDown('waiting'), shutDown('connecting')]) {
      assert.equal(describePhase(status), 'the local hub is stopped');
      assert.equal(getOfflineReason(status), 'The local hub is stopped');
      assert.match(getCachedNotice(computeFeedState([status], true)) ?? '', /^The local hub is stopped/);
      const expected = { text: '$(debug-pause) ctx Hub · stopped', problem: false };
      assert.deepEqual(formatStatusText(status, true, NOTHING), expected);
    }
    assert.equal(describePhase(shutDown('live')), 'connected');
  });
});

describe('a pending entry', () => {
  it('is on its way only while nothing has failed', () => {
    const error = new HubError('unreachable', 'TCP failed: connection refused');
    for (const phase of ['connecting', 'replaying', 'live'] as const) assert.ok(isSending(connected(phase)), phase);
    const blocked = [
      connected('waiting', { lastError: error }),
      connected('connecting', { lastError: error }),
      connected('stopped'),
      connected('live', { outboxError: error }),
      connected('live', { isLeaderless: true }),
    ];
    assert.deepEqual(blocked.filter(isSending), []);
  });
});

describe('context files', () => {
  it('are classified as source, mirror or archive', () => {
    assert.deepEqual(classifyContextFile('/p/.context/DECISIONS.md'), { root: '/p', type: 'decision', role: 'own' });
    assert.equal(classifyContextFile('/p/.context/hub/tasks.md')?.role, 'mirror');
    assert.equal(classifyContextFile('/p/.context/archive/decisions-2026.md')?.role, 'archive');
    assert.equal(classifyContextFile('C:\\p\\.context\\LEARNINGS.md')?.type, 'learning');
    const ownFile = classifyContextFile('/p/.context/entries/tasks/2026-03-16-080000-decisions-1a2b3c.md');
    assert.deepEqual(ownFile, { root: '/p', type: 'task', role: 'own' });
    assert.equal(classifyContextFile('/p/.context/entries/README.md'), undefined);
    assert.equal(classifyContextFile('/p/.context/NOTES.md'), undefined);
    assert.equal(classifyContextFile('/p/DECISIONS.md'), undefined);
  });
});

describe('a hub that is too old', () => {
  it('is named as the cause, also while the client tries again', () => {
    const lastError = new HubError('unsupported_version', 'Too old.', { subcode: 'hub_too_old' });
    for (const phase of ['stopped', 'connecting', 'waiting'] as const) {
      assert.equal(computeFeedState([connected(phase, { lastError })], true), 'hubTooOld');
      assert.equal(describePhase(connected(phase, { lastError })), 'the hub needs an upgrade');
    }
  });
});
