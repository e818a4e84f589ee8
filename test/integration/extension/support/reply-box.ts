/** The reply box on an entry's page. */

import type { Locator } from 'playwright-core';
import type { Driver } from './driver';

export const focusedReplyBox = (window: Driver): Locator => window.webview.locator('.reply-box textarea:focus');

/** Waits until the box has the focus, and then types a reply and sends it. */
export async function writeReply(window: Driver, text: string): Promise<void> {
  await focusedReplyBox(window).waitFor();
  await window.page.keyboard.type(text);
  await window.page.keyboard.press('Control+Enter');
}
