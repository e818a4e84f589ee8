/** Loads the `.context` files in test/support/fixtures. */

import fs from 'node:fs';
import path from 'node:path';
import type { EntryType } from '../../core/model/entry/entry';

export interface SampleFile {
  readonly name: string;
  readonly type: EntryType;
  readonly text: string;
}

function typeOf(name: string): EntryType {
  const lower = name.toLowerCase();
  if (lower.startsWith('decision')) return 'decision';
  if (lower.startsWith('learning')) return 'learning';
  return lower.startsWith('task') ? 'task' : 'convention';
}

function readAll(dir: string): SampleFile[] {
  return fs
    .readdirSync(dir)
    .filter((name) => name.endsWith('.md'))
    .sort()
    .map((name) => ({ name, type: typeOf(name), text: fs.readFileSync(path.join(dir, name), 'utf8') }));
}

export const fixtures = (): SampleFile[] => readAll('test/support/fixtures/context');

/**
 * Returns files with the clutter that months of use leave behind: indexes, templates in comments, headings in code
 * blocks, nested lists and wrapped lines. One task list is repeated until it has over 100 KB.
 */
export function longLivedFixtures(): SampleFile[] {
  const files = readAll('test/support/fixtures/long-lived-context');
  const tasks = files.find(({ type }) => type === 'task')?.text ?? '';
  const text = `${tasks}\n`.repeat(Math.ceil(100_000 / tasks.length));
  return [...files, { name: 'TASKS.md, repeated', type: 'task', text }];
}
