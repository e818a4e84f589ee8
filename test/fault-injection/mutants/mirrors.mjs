// Mutants for a mirror's pass. mutants.mjs explains their fields.
const tests = ['test/unit/hub/mirror/pass.test.ts'];

export const mirrorPassMutants = [
  {
    name: 'mirror: a pass follows a symbolic link as if it were text',
    tests,
    grep: 'symbolic link',
    edits: [['TipFiles.read', 'if (this.isLink(file))', 'if (false)']],
  },
  {
    name: "mirror: a pass retires the entries of a file that it can't read",
    tests,
    grep: 'bad input',
    edits: [['planPass', 'doubt !== undefined', 'false']],
  },
  {
    name: 'mirror: a pass publishes a retracted entry again',
    tests,
    grep: 'holding back',
    edits: [['createHoldFinder', 'withheldIds.length > 0', 'false']],
  },
  {
    name: 'mirror: a restored hub keeps publishing',
    tests: ['test/fault-injection/failure-modes/mirrors.test.ts'],
    grep: 'FM-73',
    edits: [['pauseMirror', 'paused: true', 'paused: false']],
  },
];
