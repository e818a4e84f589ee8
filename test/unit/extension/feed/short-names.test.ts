import assert from 'node:assert/strict';
import { shortenNames } from '../../../../extension/feed/short-names';

describe('short project names', () => {
  const CASES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
    'keeps short names': { web: 'web', 'mobile-app': 'mobile-app', notification: 'notification' },
    'keeps the start of a long name': { 'notification-service': 'notificati…' },
    'keeps the last word of names that start alike': {
      'payments-api': 'paym…api',
      'payments-gateway': '…gateway',
      'payments-reconciliation': 'reconcili…',
    },
    'keeps the end of names that also share their last word': {
      'platform-eu-api': '…rm-eu-api',
      'platform-us-api': '…rm-us-api',
    },
    'keeps names whole if only their middle differs': {
      'platform-team-a-billing-worker': 'platform-team-a-billing-worker',
      'platform-team-b-billing-worker': 'platform-team-b-billing-worker',
    },
  };
  for (const [title, expected] of Object.entries(CASES))
    it(title, () => assert.deepEqual(Object.fromEntries(shortenNames(Object.keys(expected))), expected));
});
