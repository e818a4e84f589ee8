// Mutants of the recovery at a hub's start, and of what a restore adds to it. See mutants.mjs for the format.

const START = ['test/fault-injection/failure-modes/recovery-at-start.test.ts'];
const RECENT = ['test/unit/hub/store/recent-history.test.ts'];

const MUTANTS = [
  {
    name: 'a start misses a hide that the log has lost',
    tests: START,
    grep: 'quarantined by hand',
    edits: [['lacksMarks', 'return true', 'return false']],
  },
  {
    name: 'a repair leaves a lost hide to the next start',
    tests: START,
    grep: 'a repair has dropped',
    edits: [['repair', 'await recoverRepaired(run)', '']],
  },
  {
    name: "a single hub's older client table goes unnoticed",
    tests: START,
    grep: 'older files were put back',
    edits: [['LostAccess.find', 'isOlder ?', 'false ?']],
  },
  {
    name: 'a start with a corrupt list of holds forgets them',
    tests: START,
    grep: 'corrupt first',
    edits: [['prepareHub', 'recovery?.holds ?? []', '[]']],
  },
  {
    name: 'a hub becomes a cluster without its lost holds',
    tests: START,
    grep: 'becomes a cluster',
    edits: [['joinCluster', 'await options.beforeConversion?.();', '']],
  },
  {
    name: 'every start reads the whole audit log',
    tests: RECENT,
    grep: 'whole snapshot',
    edits: [['findLastStart', 'else if (snapshotOffset !== undefined) return;', '']],
  },
  {
    name: 'a start that failed hides the records before it',
    tests: RECENT,
    grep: 'a start that failed',
    edits: [['findLastStart', 'hasStarted = false', 'hasStarted = true']],
  },
];

export const recoveryMutants = MUTANTS.map((mutant) => ({ ...mutant, name: `recovery: ${mutant.name}` }));
