// Mutants of the hashes that readers see, and of those that recognize a file. See mutants.mjs for the format.

const GUESSING = 'test/security/guessing-erased-text.test.ts';
const PASS = 'test/unit/hub/mirror/pass.test.ts';

export const guessingMutants = [
  {
    name: "guessing: an edit's ID has no salt",
    tests: [GUESSING],
    edits: [['addSalt', 'salt === undefined', 'true']],
  },
  {
    name: "guessing: a line's digest has no nonce",
    tests: [GUESSING],
    edits: [['BatchPlanner.append', 'this.seed === undefined', 'true']],
  },
  {
    name: 'guessing: a user who only reads gets the salt',
    tests: [GUESSING],
    edits: [['RunningHub.buildHello', "hasPermission(identity, 'publish')", 'true']],
  },
  {
    name: 'source hashes: a retracted file comes back after a change to the parser',
    tests: [PASS],
    grep: 'whatever text a parser had made',
    edits: [['WithheldText.findSource', 'sourceHash === undefined', 'true']],
  },
  {
    name: 'source hashes: a replacement passes for a change to the parser',
    tests: [PASS],
    grep: 'parsed differently',
    edits: [['isOnlyReparsed', "isSameField('Status')", 'true']],
  },
];
