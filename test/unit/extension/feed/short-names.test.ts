import assert from 'node:assert/strict';
import { shortenNames } from '../../../../extension/feed/short-names';

describe('short project names', () => {
  const CASES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
    'keeps short names': { web: 'web', 'mobile-apps': 'mobile-apps' },
    'keeps the start of a long name': { 'notification-service': 'notificati…' },
    'keeps both ends of names that start alike': {
      'acme-payments-api': 'acme-…s-api',
      'acme-payments-web': 'acme-…s-web',
    },
    'keeps the end of names whose ends are nearly alike': {
      'platform-team-eu-worker': '…-eu-worker',
      'platform-team-us-worker': '…-us-worker',
    },
    'keeps names whole if only their middle differs': {
      'platform-team-a-billing-worker': 'platform-team-a-billing-worker',
      'platform-team-b-billing-worker': 'platform-team-b-billing-worker',
    },
  };
  for (const [title, expected] of Object.entries(CASES))
    it(title, () => assert.deepEqual(Object.fromEntries(shortenNames(Object.keys(expected))), expected));
});
