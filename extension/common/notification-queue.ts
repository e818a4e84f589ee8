/** Shows notifications that the user didn't ask for one at a time. Does not import `vscode`. */

import { setTimeout as delay } from 'node:timers/promises';
import { SerialQueue } from '../../core/base/serial-queue';

/** VS Code hides an ignored notification within this time, but never reports that it did. */
const VISIBLE_MS = 20_000;

const queue = new SerialQueue();

/** @param show shows the notification, and resolves when the user has answered or dismissed it */
export const queueNotification = (show: () => Promise<void>, visibleMs = VISIBLE_MS): Promise<void> =>
  queue.run(() => Promise.race([show(), delay(visibleMs, undefined, { ref: false })]));
