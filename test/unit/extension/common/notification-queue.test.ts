/** Notifications that the user didn't ask for appear one at a time. */

import assert from 'node:assert/strict';
import { queueNotification } from '../../../../extension/common/notification-queue';
import { until } from '../../../support/processes';

describe('the notification queue', () => {
  it('shows the next notification after the previous one is dismissed or has timed out', async () => {
    const dismissers: (() => void)[] = [];
    const show = (): Promise<void> => new Promise((resolve) => dismissers.push(resolve));
    const all = Promise.all([queueNotification(show), queueNotification(show, 1), queueNotification(show)]);
    await until('the first is shown', () => dismissers.length > 0);
    assert.equal(dismissers.length, 1);
    dismissers[0]?.();
    await until('the ignored second one makes way', () => dismissers.length === 3);
    dismissers[2]?.();
    await all;
  });
});
