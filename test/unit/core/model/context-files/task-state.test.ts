import assert from 'node:assert/strict';
import { HubError } from '../../../../../core/base/errors';
import {
  applySplice,
  findTask,
  type IdentifiedTask,
  setTaskState,
} from '../../../../../core/model/context-files/insert';
import { parseContext } from '../../../../../core/model/context-files/parse';

const TEXT = [
  '# Tasks',
  '',
  '- [ ] Write the guide #added:2026-01-01 <!-- ctx:id=a-1 -->',
  '  - [ ] its first page',
  '* [x] Write the guide for agents <!-- ctx:id=a-2 -->',
  '- [-] Rotate [the] key <!-- ctx:id=b-1 -->',
].join('\r\n');

const tasks: readonly IdentifiedTask[] = parseContext('task', TEXT).entries.map((entry) => ({
  entry,
  id: entry.id ?? '',
}));

const idOf = (wanted: string, state: 'open' | 'done' | 'skipped' = 'done'): string => findTask(tasks, wanted, state).id;

describe('task state', () => {
  it('is set on the task that matches an ID, an ID prefix or title words', () => {
    assert.deepEqual(
      ['a-1', 'b', 'rotate', 'WRITE THE GUIDE', 'agents'].map((query) => idOf(query)),
      ['a-1', 'b-1', 'b-1', 'a-1', 'a-2'],
    );
    // If two tasks match, the unfinished one is chosen.
    assert.deepEqual([idOf('guide'), idOf('guide', 'open')], ['a-1', 'a-2']);
  });

  it('is unchanged if no task or several tasks match, and the matches are listed', () => {
    const fails = (wanted: string, code: string, words: RegExp): void => {
      assert.throws(
        () => findTask(tasks, wanted, 'skipped'),
        (error: unknown) => error instanceof HubError && error.code === code && words.test(error.message),
      );
    };
    fails(
      'guide',
      'usage',
      /2 tasks match "guide"[\s\S]*a-1 {2}Write the guide\n {2}a-2 {2}Write the guide for agents$/,
    );
    fails('nothing', 'bad_data', /No task matches "nothing"/);
    fails(' ', 'bad_data', /No task matches/);
  });

  it('changes exactly one character in the file', () => {
    for (const [id, state, mark] of [
      ['a-1', 'done', '[x]'],
      ['a-2', 'open', '[ ]'],
      ['b-1', 'done', '[x]'],
      ['a-2', 'skipped', '[-]'],
    ] as const) {
      const { entry } = findTask(tasks, id, state);
      const next = applySplice(TEXT, setTaskState(TEXT, entry, state));
      const at = TEXT.indexOf('[', entry.span.start);
      assert.equal(next, TEXT.slice(0, at) + mark + TEXT.slice(at + 3));
      assert.equal(parseContext('task', next).entries.find((candidate) => candidate.id === id)?.state, state);
    }
  });
});
