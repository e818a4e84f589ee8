/** A question at the end of a long ADR, which a user answers with indented code. The editor and the browser run it. */

import assert from 'node:assert/strict';
import type { FrameLocator, Locator, Page } from 'playwright-core';
import { until } from './processes';

export const LONG_TEXT = ['Options', 'Risks', 'Rollout']
  .map((name) => `## ${name}\n\n${'The queue holds each order until a worker has confirmed it.\n\n'.repeat(30)}`)
  .join('');

const ANSWER = 'Like this:\n```go\nif ok {\n\tx := 1\n\tdeploy()\n}\n```';

export const isInView = (target: Locator): Promise<boolean> =>
  target.evaluate((element: { getBoundingClientRect(): { top: number; bottom: number } }) => {
    const { top, bottom } = element.getBoundingClientRect();
    return top >= 0 && bottom <= (globalThis as unknown as { innerHeight: number }).innerHeight;
  });

interface Scene {
  readonly keyboard: Page['keyboard'];
  readonly page: Page | FrameLocator;
  /** Replies "One more thing", and flags the entry with "It has moved". */
  readonly disturb: () => Promise<unknown>;
  /** Is called while the question is in view, and again while the answer is written. */
  readonly look: (name: string) => Promise<unknown>;
}

/** Starts once the page is opening at a question that has the word "walrus". */
export async function answerQuestion({ keyboard, page, disturb, look }: Scene): Promise<void> {
  const question = page.locator('.remark.marked', { hasText: 'walrus' });
  await question.getByRole('button', { name: 'Done' }).waitFor();
  await until('the question is in view', () => isInView(question));
  assert.equal(await question.locator('.mention').count(), 1);
  assert.doesNotMatch(await question.innerText(), /note \d/);
  assert.match(await page.locator('article .facts').innerText(), /\d repl(?:y|ies)/);
  await look('question');

  await question.and(page.locator(':focus')).waitFor();
  await keyboard.press('Tab');
  await keyboard.press('Enter');
  const box = page.locator('.reply-box textarea:focus');
  await box.waitFor();
  await keyboard.type('Like this:\n```go\nif ok {\n');
  await keyboard.press('Tab');
  await keyboard.type('x := 1\n');

  await disturb();
  await page.locator('.remark', { hasText: 'One more thing' }).waitFor();
  await page.locator('.remark', { hasText: 'It has moved' }).waitFor();
  await until('the box is in view', () => isInView(box));
  await keyboard.press('Tab');
  await keyboard.type('deploy()\n');
  // The second Shift+Tab has nothing to remove, and must not reach Done either.
  for (const key of ['Tab', 'Shift+Tab', 'Shift+Tab']) await keyboard.press(key);
  await keyboard.type('}');
  await look('answer');

  // Outside the box, no key acts while there is a draft, but R leads back to it.
  await keyboard.press('Escape');
  await keyboard.press('Tab');
  await page.locator('.reply-box button:focus').waitFor();
  await keyboard.type('djkgfr');
  await box.waitFor();
  await keyboard.type('\n```');
  assert.equal(await box.inputValue(), ANSWER);
  assert.equal(await question.getByRole('button', { name: 'Done', exact: true }).count(), 1);

  await keyboard.press('Control+Enter');
  const code = page.locator('.remark pre');
  assert.equal(await code.innerText(), 'if ok {\n\tx := 1\n\tdeploy()\n}');
  assert.equal(await code.locator('.code-keyword').innerText(), 'if');
  await question.getByRole('button', { name: 'Done' }).waitFor({ state: 'detached' });
}
