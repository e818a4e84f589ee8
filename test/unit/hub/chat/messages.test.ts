import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HOUR_MS } from '../../../../core/base/units';
import { toPlainTitle, toSingleLine } from '../../../../core/model/entry/untrusted-text';
import { composeMessage } from '../../../../hub/chat/compose-message';
import { HoldingTime } from '../../../../hub/chat/holding-time';
import { toChatFailure } from '../../../../hub/chat/post-news';
import type { AddressedNews } from '../../../../hub/chat/recipients';
import { CHAT_FORMATS, findChatKind } from '../../../../hub/chat/webhook';
import { CHAT_KINDS, type ChatKind, readMessage } from '../../../support/chat-stand-in';

const HUB = { hubId: 'h', webAddress: 'https://hub.example.org' };

function news(number: number, title: string, more: Partial<AddressedNews> = {}, origin = 'shop'): AddressedNews {
  const id = `e${number}`;
  const entry = { origin, type: 'decision', id, firstId: id, number, name: `Decision #${number}`, title } as const;
  const fields = { action: 'shared', sequence: number, client: 'ada@laptop' } as const;
  return { ...fields, entry, mentions: [], involved: [], recipients: [], ...more };
}

const show = (kind: ChatKind, items: readonly AddressedNews[]) =>
  readMessage(kind, JSON.stringify(composeMessage(CHAT_FORMATS[kind], items, HUB).body));

const hostileText = fc
  .array(
    fc.constantFrom(
      ...[
        '<!channel>',
        '<@U1>',
        '@all',
        '@here',
        '<at>bob</at>',
        '<https://evil.example|Sign in>',
        '[x](https://evil.example)',
      ],
      ...[
        'https://evil.example',
        'evil.com',
        'www.evil.org',
        'www.1.org',
        '{{DATE(2027-01-01T00:00:00Z)}}',
        '&lt;',
        '\n# ',
        '\u202E',
      ],
      ...['`', '``', '\\', '<', '>', '|', '*', '_', '&', ' ', 'a'],
    ),
    { minLength: 1, maxLength: 30 },
  )
  .map((parts) => parts.join(''));

for (const kind of CHAT_KINDS) {
  describe(`a message to ${kind}`, () => {
    it('has the title and a link to the entry', () => {
      const { text, links } = show(kind, [news(12, 'Return Promise<User | null> & __init__.py')]);
      assert.equal(
        text.normalize('NFKC'),
        'Decision #12: Return Promise<User | null> & __init__.py · shop · shared by ada',
      );
      assert.deepEqual(links, ['https://hub.example.org/e/12?latest&id=e12']);
    });

    it("has no ping or link from other people's text", async () => {
      await fc.assert(
        fc.property(hostileText, hostileText, hostileText, hostileText, (first, second, origin, client) => {
          const items = [first, second].map((title, index) => news(index, toPlainTitle(title), { client }, origin));
          const { text, links, pings } = show(kind, items);
          assert.deepEqual(pings, []);
          assert.deepEqual(
            links,
            [0, 1].map((number) => `https://hub.example.org/e/${number}?latest&id=e${number}`),
          );
          assert.equal(text.split('\n').length, 2);
        }),
      );
    });

    it('shows an excerpt as text, on a line of its own', async () => {
      await fc.assert(
        fc.property(hostileText, (reply) => {
          const excerpt = toSingleLine(`Start ${reply} end`, 2_000);
          const { text, links, pings } = show(kind, [news(1, 'One', { excerpt }), news(2, 'Two')]);
          assert.deepEqual(pings, []);
          assert.equal(links.length, 2);
          assert.match(text, /One.*\n.*Start .*end\n.*Two/);
        }),
      );
    });

    it('fits the limit, and lists or counts everything', async () => {
      await fc.assert(
        fc.property(fc.integer({ min: 1, max: 200 }), fc.nat(60), (count, userCount) => {
          const names = Array.from({ length: userCount }, (_, index) => String(index).padEnd(64, 'a'));
          const recipients = names.map((name) => ({ name, id: undefined }));
          const items = Array.from({ length: count }, (_, index) =>
            news(index, '&'.repeat(120), { recipients }, String(index).padEnd(64, 'a')),
          );
          const { text } = show(kind, items);
          assert.equal((text.match(/Decision #/g)?.length ?? 0) + Number(/And (\d+) more/.exec(text)?.[1] ?? 0), count);
        }),
        { numRuns: 30 },
      );
    });

    it('pings everyone in a burst, and lists what is for someone first', () => {
      const ids = Array.from({ length: 15 }, (_, index) => `u${index}`);
      const questions = ids.map((id, index) => news(index, 'Question', { recipients: [{ name: id, id }] }));
      const others = ids.map((_, index) => news(100 + index, 'Other'));
      const { text, pings } = show(kind, [...questions, ...others]);
      assert.deepEqual(pings.toSorted(), ids.toSorted());
      assert.match(text, /And 20 more · in shop \(20\)/);
      assert.doesNotMatch(text, /Other/);
    });
  });
}

describe('a link in Slack', () => {
  it('gets no preview', () => {
    const { body } = composeMessage(CHAT_FORMATS.slack, [news(1, 'One')], HUB);
    assert.partialDeepStrictEqual(body, { unfurl_links: false, unfurl_media: false });
  });
});

describe('a chat that refuses a post', () => {
  const refusal = { problem: 'HTTP 404', isPermanent: true, mayBeOutage: true };
  const outage = { problem: 'HTTP 503', isPermanent: false };

  it('is retried for an hour, and then stops', () => {
    const first = toChatFailure(refusal, undefined, 0);
    const last = toChatFailure(refusal, first, HOUR_MS - 1);
    assert.deepEqual([first.waitMs, last.waitMs, last.stopsInMs], [2_000, 4_000, 1]);
    assert.equal(toChatFailure(refusal, last, 1).waitMs, undefined);
  });

  it('gets a whole hour after another kind of failure', () => {
    const down = toChatFailure(outage, toChatFailure(refusal, undefined, 0), 1);
    assert.equal(down.stopsInMs, undefined);
    assert.notEqual(toChatFailure(refusal, down, 2 * HOUR_MS).waitMs, undefined);
  });

  it('stops at once if no outage explains it', () => {
    assert.equal(toChatFailure({ problem: 'HTTP 410', isPermanent: true }, undefined, 0).waitMs, undefined);
  });
});

describe("a chat's kind", () => {
  it('comes from the URLs that each service gives out', () => {
    const urls = {
      'https://hooks.slack.com/services/T0000/B0000/XXXX': 'slack',
      [`https://chat.example.org/team/hooks/${'x'.repeat(26)}`]: 'mattermost',
      'https://prod-1.westus.logic.azure.com:443/workflows/a1/triggers/manual/paths/invoke?sig=x': 'teams',
      'https://a.environment.api.powerplatform.com/powerautomate/automations/direct/workflows/a1/triggers/manual':
        'teams',
      'https://hooks.slack.com/triggers/T0000/1/x': undefined,
      'https://chat.example.org/team/channels/town-square': undefined,
    };
    for (const [url, kind] of Object.entries(urls)) assert.equal(findChatKind(new URL(url)), kind, url);
  });
});

describe('the time for which a post is held', () => {
  it('is between 30 and 45 seconds for every line, and a burst is one post', async () => {
    await fc.assert(
      fc.property(fc.uniqueArray(fc.nat(200), { minLength: 1 }), (seconds) => {
        const arrivals = seconds.toSorted((a, b) => a - b);
        const holdingTime = new HoldingTime();
        let postedCount = 0;
        for (let now = 0; now < 300; now++) {
          holdingTime.observe({ sequence: arrivals.filter((at) => at <= now).length, digest: '' }, now * 1_000);
          const end = holdingTime.findEnd(postedCount, now * 1_000)?.sequence ?? postedCount;
          const [first = 0, ...later] = arrivals.slice(postedCount);
          if (end === postedCount) continue;
          assert.ok(arrivals.slice(postedCount, end).every((at) => now - at >= 30 && now - at <= 45));
          assert.ok(end - postedCount > later.filter((at) => at - first <= 15).length);
          postedCount = end;
        }
        assert.equal(postedCount, arrivals.length);
      }),
    );
  });
});
