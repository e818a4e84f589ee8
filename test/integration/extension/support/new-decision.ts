import type { Driver } from './driver';

/** Types as the walkthrough says, without waiting for the file: a title, Tab and one sentence. */
export async function typeDecision({ page }: Driver, title: string, sentence: string): Promise<void> {
  await page.locator('.quick-input-widget:visible', { hasText: 'Enter a title' }).waitFor();
  await page.keyboard.insertText(title);
  await page.keyboard.press('Tab');
  await page.keyboard.type(sentence, { delay: 30 });
  await page.locator('.view-lines', { hasText: new RegExp(sentence.replaceAll(' ', String.raw`\s*`)) }).waitFor();
}

/** Runs New Decision in a project without ADRs, and fills in the template's first fields. */
export async function draftDecision(window: Driver, title: string, ...fields: readonly string[]): Promise<void> {
  await window.palette('New Decision');
  await window.answer([['Enter a title', title]]);
  await window.page
    .locator('.monaco-editor.focused .view-line', { hasText: /Why\?\sOne\ssentence/ })
    .first()
    .waitFor();
  await window.fillIn(...fields);
}
