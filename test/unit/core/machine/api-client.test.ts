import assert from 'node:assert/strict';
import { ApiClient } from '../../../../core/machine/api-client';
import { type ApiReply, FakeHost } from '../../../support/code-host/fake-host';
import { removeTempDirs } from '../../../support/processes';

/** The server's clock is far from ours. */
const NOW = Date.UTC(2001, 0, 1);
const toEpoch = (minutes: number): string => String(NOW / 1000 + minutes * 60);

describe("a code host's rate limit", () => {
  let host: FakeHost;

  function post([status, body, headers]: ApiReply): Promise<void> {
    host.writes.length = 0;
    host.failures.push([status, body, { ...headers, date: new Date(NOW).toUTCString() }]);
    const options = { baseUrl: host.apiUrl, token: '', permissionAdvice: '', signal: AbortSignal.timeout(30_000) };
    return new ApiClient(options).call('POST', '/comments');
  }

  before(async () => (host = await new FakeHost(() => [201, {}]).start(false)));
  after(() => {
    host.stop();
    removeTempDirs();
  });

  for (const message of [
    'You have exceeded a secondary rate limit.',
    'You have triggered an abuse detection mechanism.',
  ]) {
    it(`recognizes "${message}" without a header`, async () => {
      // The last attempt is reported without a wait.
      for (let attempt = 1; attempt <= 3; attempt++) host.failures.push([429, {}, { 'retry-after': '0' }]);
      const reply: ApiReply = [403, { message }, { 'x-ratelimit-remaining': '9', 'x-ratelimit-reset': toEpoch(55) }];
      await assert.rejects(post(reply), { code: 'rate_limited', retryAfterMs: 60_000 });
    });
  }

  const replies: Record<string, (minutes: number) => ApiReply> = {
    "GitHub's reset time": (minutes) => [
      403,
      {},
      { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': toEpoch(minutes) },
    ],
    "GitLab's reset time": (minutes) => [429, {}, { 'ratelimit-reset': toEpoch(minutes) }],
    'Retry-After as a date': (minutes) => [429, {}, { 'retry-after': new Date(NOW + minutes * 60_000).toUTCString() }],
    'Retry-After while quota is left': (minutes) => [
      403,
      {},
      { 'retry-after': String(minutes * 60), 'x-ratelimit-remaining': '9', 'x-ratelimit-reset': toEpoch(55) },
    ],
  };
  for (const [name, createReply] of Object.entries(replies)) {
    it(`follows ${name}, and reports a long wait instead of retrying early`, async () => {
      await post(createReply(0));
      assert.equal(host.writes.length, 2);
      await assert.rejects(post(createReply(40)), /Run the job again in 40 minutes/);
      assert.equal(host.writes.length, 1);
    });
  }
});
