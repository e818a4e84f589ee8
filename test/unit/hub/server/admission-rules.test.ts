/** Tests the server's admission checks: rate limits, token guessing, browser origins, roles and frames. */

import assert from 'node:assert/strict';
import { BlockList } from 'node:net';
import * as fc from 'fast-check';
import { type ClientAccess, toReadFilter, type ReadLimits } from '../../../../core/model/protocol/read-access';
import type { RequestKind } from '../../../../core/model/protocol/requests';
import {
  isFromThisMachine,
  type ReceivedRequest,
  findGuardViolation,
  getSender,
  type OriginGuard,
} from '../../../../hub/network/origin-guard';
import type { SessionIdentity } from '../../../../hub/server/common/authenticator';
import { RateLimiter } from '../../../../hub/server/common/rate-limiter';
import { DailyQuota } from '../../../../hub/server/entries/daily-quota';
import {
  filterLines,
  createLineFilter,
  findLastBefore,
  matchesLine,
  type LineFilter,
} from '../../../../hub/server/entries/line-filter';
import { encodeEntriesFrame, encodePageFrame, encodeTextFrame } from '../../../../hub/server/entries/session-socket';
import { requirePermission } from '../../../../hub/server/sessions/permissions';
import { ClientDirectory } from '../../../../hub/state/client-directory';
import { NO_CLIENTS } from '../../../../hub/state/client-table';
import { type LogLine, StoredLine } from '../../../../hub/store/log-reader';
import { lineText } from '../../../support/line-text';
import { MemoryLog, payloadOf } from '../../../support/memory-log';
import { sha256 } from '../../../support/sha256';

const EVERYTHING = createLineFilter({});

describe('publish rate limit', () => {
  it('allows a burst, then returns an accurate retry time', () => {
    const rate = new RateLimiter(100, 10);
    assert.equal(rate.tryConsume('a', 64, 0), 0);
    assert.equal(rate.tryConsume('a', 36, 0), 0);
    const wait = rate.tryConsume('a', 5, 0);
    assert.equal(wait, 500);
    assert.ok(rate.tryConsume('a', 5, wait - 1) > 0);
    assert.equal(rate.tryConsume('a', 5, wait), 0);
  });

  it('limits each account separately', () => {
    const rate = new RateLimiter(100, 10);
    rate.tryConsume('a', 100, 0);
    assert.ok(rate.tryConsume('a', 1, 0) > 0);
    assert.equal(rate.tryConsume('b', 1, 0), 0);
  });

  it('never allows more than the burst plus the rate', async () => {
    const tries = fc.array(fc.tuple(fc.integer({ min: 1, max: 64 }), fc.nat(2_000)), { maxLength: 200 });
    await fc.assert(
      fc.property(tries, (all) => {
        const rate = new RateLimiter(100, 10);
        let now = 0;
        let passed = 0;
        for (const [entries, pause] of all) {
          now += pause;
          if (rate.tryConsume('a', entries, now) === 0) passed += entries;
          assert.ok(passed <= 100 + (now / 1_000) * 10 + 1e-6);
        }
      }),
    );
  });

  it("counts a user's daily total across restarts and machines", async () => {
    const log = new MemoryLog();
    const ada = { name: 'ada', role: 'writer', created_at: '', machines: [], invitations: [] } as const;
    const clients = new ClientDirectory({ ...NO_CLIENTS, people: [ada] });
    const source = Object.assign(log, { clients });
    let now = Date.parse('2026-01-31T20:00:00Z');
    const open = (): DailyQuota => new DailyQuota(source, 10_000, () => now);
    const first = open();
    log.commit([2_000, 2_000]);
    log.commit([4_000]);
    for (const bytes of [first, open()]) {
      await bytes.assertAvailable('ada', 1_000);
      await assert.rejects(bytes.assertAvailable('ada', 2_000), { code: 'rate_limited', retryAfterMs: 4 * 3_600_000 });
      await bytes.assertAvailable('bob', 10_000);
    }
    now += 4 * 3_600_000;
    // A new cluster node receives all entries from earlier days in one batch.
    log.commit([9_000]);
    await first.assertAvailable('ada', 10_000);
    await open().assertAvailable('ada', 10_000);
  });

  it('is disabled by a burst of 0', () => {
    const rate = new RateLimiter(0, 10);
    for (let i = 0; i < 1_000; i++) assert.equal(rate.tryConsume('a', 64, 0), 0);
  });
});

/** Builds a request for the guard to check. */
function received(headers: Record<string, string>, from = '127.0.0.1', to = '127.0.0.1'): ReceivedRequest {
  return { headers, socket: { remoteAddress: from, localAddress: to } };
}

function guardOf(...proxies: readonly string[]): OriginGuard {
  const list = new BlockList();
  for (const proxy of proxies) list.addAddress(proxy);
  return { proxies: list, origins: new Set(['https://ok.example.org']) };
}

describe('web guard', () => {
  const why = (headers: Record<string, string>, from?: string): string | undefined =>
    findGuardViolation(guardOf('10.0.0.9'), received(headers, from));

  it('accepts plain HTTP from this machine with a loopback hostname', () => {
    for (const host of ['localhost', 'localhost:9900', '127.0.0.1:1', '[::1]:9900', 'ctx-hub.localhost:9900']) {
      assert.equal(why({ host }), undefined, host);
    }
    for (const host of [
      ...['', 'rebind.evil', '127.0.0.1.nip.io', 'localhost.evil', 'hub.example.org@evil', '127.0.0.1:9900:1'],
      ...['localhost:', '[::1', '192.168.7.7', 'evil\\@localhost', '.localhost'],
    ]) {
      assert.equal(why({ host }), 'host', host);
    }
    assert.equal(why({}), 'host');
  });

  it('rejects remote plain HTTP, except through a trusted proxy', () => {
    assert.equal(why({ host: 'localhost' }, '10.0.0.8'), 'plain');
    assert.equal(why({ host: 'hub.example.org' }, '10.0.0.9'), undefined);
    assert.equal(why({ host: 'hub.example.org' }, '::ffff:10.0.0.9'), undefined);
  });

  it('accepts the admin token over plain HTTP, but never a client token', () => {
    assert.equal(why({ host: 'localhost', authorization: 'Bearer ctx_cli_1' }), 'plain');
    assert.equal(why({ host: 'localhost', authorization: 'Bearer ctx_adm_1' }), undefined);
  });

  it("allows an origin only if it is absent, listed exactly, or the web UI's own", () => {
    assert.equal(why({ host: 'localhost', origin: 'https://ok.example.org' }), undefined);
    assert.equal(why({ host: 'ctx-hub.localhost:9900', origin: 'http://ctx-hub.localhost:9900' }), undefined);
    assert.equal(why({ host: 'evil.example', origin: 'http://evil.example' }), 'origin');
    for (const origin of [
      ...['https://evil', 'null', '', 'https://ok.example.org.evil', 'https://OK.example.org', 'http://localhost:9'],
      ...['https://ok.example.org.', 'https://ok.example.org:443', 'http://ok.example.org', 'http://127.0.0.1:9900'],
    ]) {
      assert.equal(why({ host: 'localhost', origin }), 'origin', origin);
    }
  });

  it('accepts a forwarded client address only from a trusted proxy', () => {
    const forwarded = { 'x-forwarded-for': '6.6.6.6, 1.2.3.4' };
    const sender = (from: string, headers = forwarded): string =>
      getSender(guardOf('10.0.0.9'), received(headers, from)).from;
    assert.equal(sender('10.0.0.9'), '1.2.3.4');
    assert.equal(sender('10.0.0.8'), '10.0.0.8');
    assert.equal(sender('10.0.0.9', { 'x-forwarded-for': 'nonsense' }), '10.0.0.9');
  });
});

describe('permissions', () => {
  it('T08: depend on the token kind and the role', () => {
    const reads: readonly RequestKind[] = ['listen', 'sync', 'status'];
    const manages: readonly RequestKind[] = [
      ...(['client_list', 'client_revoke', 'person_invite', 'person_list'] as const),
      ...(['person_role', 'person_remove', 'audit'] as const),
    ];
    const kinds: readonly RequestKind[] = ['publish', ...reads, 'join', 'register', ...manages];
    const may = (identity: SessionIdentity): string[] =>
      kinds.filter((kind) => {
        try {
          requirePermission(identity, kind);
          return true;
        } catch {
          return false;
        }
      });
    const admin = {
      kind: 'admin',
      credential: 'admin',
      id: 'a',
      digest: 'd',
      person: undefined,
      role: 'operator',
    } as const;
    assert.deepEqual(may(admin), ['status', 'register', ...manages]);
    const client = {
      kind: 'client',
      credential: 'client',
      id: 'a',
      project: 'p',
      client: 'c',
      digest: 'd',
      person: 'ada',
    } as const;
    assert.deepEqual(may({ ...client, role: 'reader' }), reads);
    assert.deepEqual(may({ ...client, role: 'writer' }), ['publish', ...reads]);
    assert.deepEqual(may({ ...client, role: 'operator' }), ['publish', ...reads, ...manages]);
    const machine = {
      kind: 'machine',
      credential: 'machine',
      id: 'a',
      digest: 'd',
      client: 'ada@laptop',
      person: 'ada',
    } as const;
    assert.deepEqual(may({ ...machine, role: 'writer' }), ['listen', 'sync', 'status', 'register']);
    assert.deepEqual(may({ ...machine, role: 'operator' }), ['listen', 'sync', 'status', 'register', ...manages]);
    assert.deepEqual(may({ ...machine, kind: 'invitation', credential: 'invitation', role: 'reader' }), ['join']);
    assert.deepEqual(may({ ...machine, credential: 'agent', role: 'operator' }), ['listen', 'sync', 'status']);
    assert.deepEqual(may({ ...client, credential: 'page', role: 'operator' }), ['listen']);
  });
});

/**
 * Builds a line filter.
 * @param access the access that the operator granted
 */
const filterFor = (asked: ReadLimits, access?: ClientAccess, project?: string): LineFilter =>
  createLineFilter(asked, toReadFilter(access, project), project);

describe('frames and filters', () => {
  it('frames are complete text frames at every length', () => {
    for (const length of [0, 1, 125, 126, 127, 65_535, 65_536, 70_000]) {
      assert.equal(payloadOf(encodeTextFrame('é'.repeat(length / 2))).length, Math.floor(length / 2));
      assert.equal(payloadOf(encodeTextFrame('x'.repeat(length))), 'x'.repeat(length));
    }
  });

  it('frames contain lines exactly as stored on disk', () => {
    const log = new MemoryLog();
    log.commit([1, 200, 70_000]);
    const cursor = log.cursorAt(3);
    const parsed = JSON.parse(payloadOf(encodeEntriesFrame(log.lines, cursor))) as unknown;
    const entries = log.lines.map((line) => JSON.parse(Buffer.from(line.bytes).toString()) as unknown);
    assert.deepEqual(parsed, { kind: 'entries', cursor, entries });
    const page = JSON.parse(payloadOf(encodePageFrame(7, log.lines.slice(0, 1), cursor, true))) as unknown;
    assert.deepEqual(page, { kind: 'page', request: 7, cursor, more: true, entries: entries.slice(0, 1) });
    assert.deepEqual(JSON.parse(payloadOf(encodeEntriesFrame([], cursor))), { kind: 'entries', cursor, entries: [] });
  });

  it('a filter excludes other types, but sends a mark to anyone who may read its entries, regardless of subscription', () => {
    const log = new MemoryLog();
    log.commit([1, 1, 1, 1]);
    assert.deepEqual(filterFor({}), EVERYTHING);
    assert.deepEqual(filterFor({ types: ['decision', 'learning', 'convention', 'task'] }), EVERYTHING);
    assert.deepEqual(
      filterLines(filterFor({ types: ['task', 'decision'] }), log.lines, new Set()).map((line) => line.type),
      ['task', 'decision'],
    );
    const mark = { kind: 'redacted', origin: 'alpha', type: 'decision', ids: ['e-1'] };
    const place = { id: 'm-1', origin: 'hub', sequence: 5, digest: '' };
    const line = { ...place, type: 'mark', bytes: Buffer.from(JSON.stringify({ mark })) } as const;
    assert.ok(matchesLine(filterFor({}), line));
    assert.ok(matchesLine(filterFor({ types: ['task'] }), line));
    assert.ok(matchesLine(filterFor({ types: ['task'] }, { types: ['task', 'decision'], origins: ['alpha'] }), line));
    assert.ok(!matchesLine(filterFor({}, { types: ['task'] }), line));
    assert.ok(!matchesLine(filterFor({}, { origins: ['gamma'] }), line));
    assert.ok(matchesLine(filterFor({ origins: ['gamma'] }), line), 'the reader may still have it');
  });

  it('finds the last entry before a time in a few reads, even next to a gap', async () => {
    const received = [1, 2, 3, 10, 11, 12, 13, 20, 21, 22].map((sequence, day) => ({ sequence, day }));
    const lines = received.map(({ sequence, day }): LogLine => {
      const at = new Date(Date.UTC(2026, 0, 1 + day)).toISOString();
      const times = { timestamp: '2026-01-01T00:00:00Z', received_at: at };
      const entry = { id: 'e-1', origin: 'alpha', client: 'ada@laptop', type: 'task', content: 'x', sequence } as const;
      return new StoredLine(Buffer.from(lineText(sha256, { ...entry, ...times }, '', sequence).text));
    });
    let reads = 0;
    const reader = {
      head: () => ({ sequence: 22, digest: '1.22' }),
      readAfter: (after: number) => {
        reads++;
        return Promise.resolve(lines.filter(({ sequence }) => sequence > after).slice(0, 1));
      },
    };
    for (const [at, { day }] of received.entries()) {
      const found = await findLastBefore(reader, new Date(Date.UTC(2026, 0, 1 + day)).toISOString());
      assert.equal(found?.sequence, lines[at - 1]?.sequence, `day ${day}`);
    }
    assert.equal((await findLastBefore(reader, '2027-01-01T00:00:00Z'))?.sequence, 22);
    assert.ok(reads <= 6 * (lines.length + 1), `${reads} reads`);
  });

  it("a filter never exceeds the granted access, and always includes the project's own entries of granted types", () => {
    const log = new MemoryLog();
    log.commit([1, 1, 1, 1, 1, 1, 1, 1]);
    const left = (...filter: Parameters<typeof filterFor>): readonly string[] =>
      filterLines(filterFor(...filter), log.lines, new Set()).map((line) => `${line.type} of ${line.origin}`);
    assert.deepEqual(left({}, { types: ['task'] }), ['task of beta', 'task of alpha']);
    assert.deepEqual(left({ types: ['decision'] }, { types: ['task'] }), []);
    assert.deepEqual(left({ types: ['task'] }, { origins: ['beta'] }, 'gamma'), ['task of beta']);
    assert.deepEqual(left({ types: ['task'] }, { origins: ['gamma'] }, 'alpha'), ['task of alpha']);
    assert.deepEqual(left({}, { origins: ['gamma'] }, 'gamma'), []);
    assert.deepEqual(left({ types: ['task'], origins: ['beta'] }, {}, 'gamma'), ['task of beta']);
    assert.deepEqual(left({ types: ['task'], origins: ['beta'] }, { origins: ['alpha'] }, 'gamma'), []);
    assert.deepEqual(left({ types: ['task'], origins: ['gamma'] }, { origins: ['gamma'] }, 'alpha'), ['task of alpha']);
  });

  it('the origin comes from the log line, not from its content', () => {
    const text = 'a","origin":"beta","client":"b","timestamp":"t\\","origin":"beta","x":"';
    const fields = { id: 'e-1', type: 'task', content: text, origin: 'alpha', client: 'a', sequence: 1 } as const;
    const times = { timestamp: '2026-01-31T09:30:00Z', received_at: '2026-01-31T09:30:00.000Z' };
    const { text: line } = lineText(sha256, { ...fields, ...times }, '0.x', 1);
    const logLine = new StoredLine(Buffer.from(line));
    assert.ok(matchesLine(filterFor({}, { origins: ['alpha'] }), logLine));
    assert.ok(!matchesLine(filterFor({}, { origins: ['beta'] }), logLine));
  });

  it('equivalent access shares frames, and different access never does', () => {
    const key = (...filter: Parameters<typeof filterFor>): string => filterFor(...filter).key;
    assert.equal(
      key({ types: ['task', 'decision'] }, { origins: ['b', 'a'] }, 'c'),
      key({ types: ['decision', 'task'] }, { origins: ['c', 'a'] }, 'b'),
    );
    assert.notEqual(key({}, { origins: ['a'] }, 'b'), key({}));
    assert.notEqual(key({}, { origins: ['a'] }, 'b'), key({}, { origins: ['a'] }, 'c'));
  });
});

describe('the control secret', () => {
  it('is accepted only from the same machine: over loopback, or from the address that the hub listens on', () => {
    const isHere = (from: string, to: string, ...proxies: string[]): boolean =>
      isFromThisMachine(guardOf(...proxies), received({}, from, to));
    for (const address of ['127.0.0.1', '127.8.8.8', '::1', '::ffff:127.0.0.1', '10.0.0.1']) {
      assert.ok(isHere(address, address), address);
    }
    assert.ok(!isHere('10.0.0.2', '10.0.0.1'));
    assert.ok(!isHere('128.0.0.1', '127.0.0.1'));
    assert.ok(!isHere('127.0.0.1', '127.0.0.1', '127.0.0.1'), 'a proxy speaks for others');
  });
});
