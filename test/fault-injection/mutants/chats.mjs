// Mutants of what the hub posts to a chat. `mutants.mjs` describes the fields.

const NEWS = ['test/integration/hub/chat/news.test.ts'];
const FAILURES = ['test/fault-injection/failure-modes/chats.test.ts'];

export const chatMutants = [
  {
    name: 'chat: a post ignores the limits of the chat',
    tests: NEWS,
    grep: 'only the projects and types',
    edits: [['findNews', 'toReadFilter(chat)', 'toReadFilter({})']],
  },
  {
    name: "chat: a post names a user who can't read the entry",
    tests: NEWS,
    grep: 'newly mentioned',
    edits: [['addressNews', 'canUserRead(user, entry)', 'true']],
  },
  {
    name: "chat: a post doesn't wait for a retraction",
    tests: ['test/unit/hub/chat/messages.test.ts'],
    grep: 'between 30 and 45',
    edits: [['HoldingTime.findEnd', 'nowMs - seenAtMs >= HOLD_MS', 'true']],
  },
  {
    name: 'chat: what a client resends is posted again',
    tests: FAILURES,
    grep: 'clients and mirrors resend',
    edits: [['Outbox.refillFromLedger', 'addResentMark(entry)', 'entry']],
  },
  {
    name: 'chat: what a resumed mirror resends is posted again',
    tests: FAILURES,
    grep: 'clients and mirrors resend',
    edits: [['MirrorService.add', 'previous?.paused === true', 'false']],
  },
  {
    name: 'chat: a restored hub keeps posting',
    tests: FAILURES,
    grep: 'clients and mirrors resend',
    edits: [['pauseItem', 'paused: true', 'paused: false']],
  },
];
