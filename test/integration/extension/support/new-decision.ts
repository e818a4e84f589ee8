import type { Driver } from './driver';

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
