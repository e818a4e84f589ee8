import type { Locator } from 'playwright-core';
import type { Driver } from './driver';

/** The prompt in which Enter shares an entry. */
export const lastPrompt = ({ page }: Driver): Locator =>
  page.locator('.quick-input-widget:visible', { hasText: /It will be shared with|isn't connected yet/ });

async function typeTitle({ page }: Driver, title: string): Promise<void> {
  await page.locator('.quick-input-widget:visible', { hasText: 'Enter a title' }).waitFor();
  await page.keyboard.insertText(title);
  await page.keyboard.press('Enter');
}

/** Types a title, Enter and a reason, without waiting for the second prompt. */
export async function typeEntry(window: Driver, title: string, reason: string): Promise<void> {
  await typeTitle(window, title);
  await window.page.keyboard.type(reason, { delay: 30 });
  await lastPrompt(window).waitFor();
}

/** Answers both prompts, which shares the entry. */
export async function shareEntry(window: Driver, title: string, reason: string): Promise<void> {
  await typeEntry(window, title, reason);
  await window.page.keyboard.press('Enter');
}

/** Types a title, Enter and one sentence, without waiting for the ADR to open. */
export async function typeRecord(window: Driver, title: string, sentence: string): Promise<void> {
  const { page } = window;
  await typeTitle(window, title);
  await page.keyboard.type(sentence, { delay: 30 });
  await page.locator('.view-lines', { hasText: new RegExp(sentence.replaceAll(' ', String.raw`\s*`)) }).waitFor();
}

/** Leaves the last prompt for the entry's own document. */
export async function continueInEditor(window: Driver): Promise<void> {
  await lastPrompt(window).waitFor();
  // The oldest supported VS Code has no key for it.
  if ((await lastPrompt(window).innerText()).includes('Shift+Enter')) await window.page.keyboard.press('Shift+Enter');
  else await lastPrompt(window).locator('[aria-label="Continue in the Editor"]').dispatchEvent('click');
  await window.writesIn('New ');
}

/** Starts a decision in a project without ADRs, and continues in its document. */
export async function draftDecision(window: Driver, title: string, text: string): Promise<void> {
  await window.palette('Share a Decision');
  await typeEntry(window, title, '');
  await continueInEditor(window);
  await window.page.keyboard.insertText(text);
}
