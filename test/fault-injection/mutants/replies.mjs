// Mutants of replies and mentions. See mutants.mjs for the format.

const PERMISSIONS = ['test/integration/conformance/permissions/one-node.test.ts'];
const WHO_REPLIES = { tests: PERMISSIONS, grep: 'a writer can reply to exactly' };
const ERASURE = { tests: ['test/security/erased-replies.test.ts'], grep: 'on one node' };

const MUTANTS = [
  {
    name: "a reply's line reaches the margin of a terminal, where it imitates another user's",
    tests: ['test/integration/cli/review/reply-text.test.ts'],
    grep: 'left margin',
    edits: [['breakLine', 'measure(line) <= width', 'true']],
  },
  {
    name: 'a reply has headings',
    tests: ['test/unit/core/reading/page/build-note.test.ts'],
    grep: 'has no heading',
    edits: [['lexReply', '!BLOCKS_SHOWN_AS_WRITTEN.has(token.type)', 'true']],
  },
  {
    name: "a user replies to an entry that they can't read",
    ...WHO_REPLIES,
    edits: [['checkTakesNotes', '!canRead(author.readFilter, version)', 'false']],
  },
  {
    name: "a user erases someone else's reply",
    ...WHO_REPLIES,
    edits: [['EntryMarker.eraseOwnNote', 'isOwnClient(identity, client)', 'true']],
  },
  {
    name: 'a user with read limits gets the names of users',
    tests: ['test/integration/cli/sharing/mentions.test.ts'],
    grep: 'with read limits|awaits approval',
    edits: [['listUserNames', 'auth.getReadFilter(caller)', '{}']],
  },
  {
    name: "a reader learns other users' read limits",
    tests: ['test/integration/cli/sharing/mentions.test.ts'],
    grep: "a reader can't ask",
    edits: [['listUserNames', "includesRole(caller.role, 'writer')", 'true']],
  },
  {
    name: 'a hidden entry stays among those outside the subscription',
    tests: ['test/integration/cli/reading/for-you.test.ts'],
    grep: 'keeps no copy',
    edits: [['CacheWriter.apply', "kind === 'hidden'", 'false']],
  },
  {
    name: "a hidden entry's replies are served",
    ...ERASURE,
    edits: [['HiddenEntries.applyMark', 'of keys) this.addNote(', "of keys) if (kind !== 'reply') this.addNote("]],
  },
  {
    name: "a retraction leaves the entry's replies in the log",
    ...ERASURE,
    edits: [['LogSummary.indexNote', 'note === undefined', "note === undefined || note.kind === 'reply'"]],
  },
  {
    name: 'an upgrade keeps the replies of an entry that 0.12.0 has retracted',
    tests: ['test/compat/notes-and-replies.test.ts'],
    grep: 'retracted or hidden without them',
    edits: [['eraseLeftoverReplies', 'versions.length === 0', 'true']],
  },
  {
    name: 'a position covers a new note with an old number',
    tests: ['test/unit/core/model/entry/positions.test.ts'],
    edits: [['covers', 'at <= position.at', 'true']],
  },
  {
    name: 'a failed write of positions is forgotten',
    tests: ['test/unit/hub/store/position-file.test.ts'],
    edits: [['PositionTable.flush', 'for (const change of changes) addTo(this.unsaved, change);', '']],
  },
  {
    name: 'Done closes a question that has only just arrived',
    tests: ['test/integration/cli/reading/for-you.test.ts'],
    grep: 'arrives during --done',
    edits: [['listShownMentions', 'firstUnseen === -1', 'true']],
  },
  {
    name: 'an unhide shows a reply that repeats the hidden text',
    ...ERASURE,
    edits: [['planNoteMove', 'reducedText.includes(hiddenLine)', 'false']],
  },
  {
    name: 'a writer resends a reply that an operator has erased',
    tests: ['test/fault-injection/failure-modes/erasures-after-restore.test.ts'],
    grep: 'a single hub.*later notes',
    edits: [['recordLostNotes', 'erasedKeys.has(entryKey(record))', 'false']],
  },
];

export const replyMutants = MUTANTS.map((mutant) => ({ ...mutant, name: `replies: ${mutant.name}` }));
