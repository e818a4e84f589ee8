import type { Locator } from 'playwright-core';
import type { Driver } from './driver';

/** The prompt in which Enter shares an entry. */
export const lastPrompt = ({ page }: Driver): Locator =>
  page.locator('.quick-input-widget:visible', { hasText: 'goes with it' });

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

export const continueInEditor = (window: Driver): Promise<void> =>
  lastPrompt(window).locator('[aria-label="Continue in the Editor"]').click();

/** Runs New Decision in a project without ADRs, moves it into the editor, and fills in the template's first fields. */
export async function draftDecision(window: Driver, title: string, ...fields: readonly string[]): Promise<void> {
  await window.palette('New Decision');
  await typeEntry(window, title, '');
  await continueInEditor(window);
  await window.page
    .locator('.monaco-editor.focused .view-line', { hasText: /Why\?\sOne\ssentence/ })
    .first()
    .waitFor();
  await window.fillIn(...fields);
}
