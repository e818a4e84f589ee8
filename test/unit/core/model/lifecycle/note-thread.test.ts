import assert from 'node:assert/strict';
import type { FlagChange } from '../../../../../core/model/entry/entry';
import { keepNewestNotes } from '../../../../../core/model/entry/notes';
import { NoteThread, type StoredNote } from '../../../../../core/model/lifecycle/note-thread';

const KINDS: Readonly<Record<string, FlagChange>> = { wrong: 'wrong', outdated: 'outdated', none: 'unflagged' };
const EDITS: Readonly<Record<string, string>> = {
  edit: 'Title\n\nOther text.',
  confirm: 'Title\n\nText.\n\n**Confirmed**: 2026-02-01',
  retire: 'Title\n\nText.\n\n**Status**: Retired on 2026-02-01',
  restore: 'Title\n\nText.',
};

/** A step is `<user> <flag or edit> [text]`. */
function replay(log: string) {
  const first = { id: 'v', type: 'decision' as const, content: 'Title\n\nText.', sequence: 0, client: 'ada@laptop' };
  const versions = [first];
  const marks: StoredNote[] = [];
  for (const [index, step] of log.split(', ').entries()) {
    const [user = '', action = '', text = ''] = step.split(' ');
    const stamp = { sequence: index + 1, client: `${user}@machine${index}` };
    const kind = KINDS[action];
    if (kind === undefined) versions.push({ ...first, ...stamp, id: `v${index}`, content: EDITS[action] ?? '' });
    else marks.push({ ...stamp, kind, text, at: '', versionId: versions.at(-1)?.id ?? '' });
  }
  return new NoteThread(versions, marks);
}

/** The notes' texts, with `!` for an open flag, and what bob is told. */
const CASES: readonly (readonly [title: string, log: string, notes: string, answer?: string])[] = [
  ['two flags', 'bob wrong a, cy outdated b', 'a! b!'],
  ['an answer to both', 'bob wrong a, cy outdated b, ada none c', 'a b c', 'cleared c'],
  ['a second flag of one user', 'bob wrong a, cy wrong b, bob outdated c', 'b! c!'],
  ['a withdrawn flag', 'bob wrong a, bob none b', 'b'],
  ["a reader's clearing", 'bob wrong a, cy wrong b, cy none c', 'a c', 'cleared c'],
  ['a flag after its answer', 'bob wrong a, ada none b, bob wrong c', 'a b c!'],
  ["another's flag after the answer", 'bob wrong a, ada none b, cy wrong c', 'a b c!', 'cleared b'],
  ['a corrected answer', 'bob wrong a, ada none b, ada none c', 'a c', 'cleared c'],
  ['a second clearing without text', 'bob wrong a, ada none b, ada none', 'a b', 'cleared b'],
  ['an edit', 'bob wrong a, ada edit, cy wrong b', 'a! b!'],
  ['an edit and an answer', 'bob wrong a, ada edit, ada none b', 'a b', 'corrected b'],
  ['a confirmation', 'bob wrong a, cy wrong b, ada confirm', 'a b', 'confirmed'],
  ['a confirmation with a note', 'bob wrong a, ada confirm, ada none b', 'a b', 'confirmed b'],
  ['an answer to a later flag', 'bob wrong a, ada confirm, cy wrong b, ada none c', 'a b c', 'confirmed'],
  ['a flag after a confirmation', 'bob wrong a, ada confirm, bob wrong b', 'a b!'],
  ['a retirement', 'bob wrong a, ada retire', 'a', 'retired'],
  ['a restore', 'bob wrong a, ada retire, ada restore', 'a!'],
];

describe("an entry's notes", () => {
  for (const [title, log, expectedNotes, expectedAnswer] of CASES) {
    it(`follow ${title}`, () => {
      const thread = replay(log);
      const notes = thread.list().map(({ text, isOpen }) => (isOpen ? `${text}!` : text));
      assert.equal(notes.join(' '), expectedNotes);
      const answer = thread.findAnswer('bob@desk');
      assert.equal(answer && `${answer.answer} ${answer.note}`.trim(), expectedAnswer);
    });
  }

  it('are limited to the newest 20', () => {
    const log = Array.from({ length: 23 }, (_, index) => `user${index} wrong ${index}`).join(', ');
    const { notes, omitted } = keepNewestNotes(replay(log).list());
    assert.deepEqual([notes.length, notes[0]?.text, notes.at(-1)?.text, omitted], [20, '3', '22', 3]);
  });
});
