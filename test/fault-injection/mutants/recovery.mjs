// Mutants of the recovery at a hub's start, and of what a restore adds to it. See mutants.mjs for the format.

const START = ['test/fault-injection/failure-modes/recovery-at-start.test.ts'];
const RECENT = ['test/unit/hub/store/recent-history.test.ts'];
const ACCESS = ['test/security/access-after-restore.test.ts'];
const REPLACED = ['test/fault-injection/failure-modes/replaced-logs.test.ts'];

const MUTANTS = [
  {
    name: 'a start misses a hide that the log has lost',
    tests: START,
    grep: 'an older log was put back',
    edits: [['lacksMarks', '!storedIds.has(id)', 'false']],
  },
  {
    name: 'a withheld entry that a repair has dropped can be resent',
    tests: START,
    grep: 'dropped only the entry',
    edits: [['findDroppedKeys', 'isMissing && !isAwaited', 'false']],
  },
  {
    name: 'a repair leaves a lost hide to the next start',
    tests: START,
    grep: 'a repair has dropped',
    edits: [['repair', 'await recoverRepaired(run)', '']],
  },
  {
    name: 'a blank entry gets no new mark',
    tests: START,
    grep: 'tells readers again',
    edits: [['replayMarks', 'await markBlankLines(engine, keptEntries, findTime)', '0']],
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
  {
    name: 'a restore into an empty directory lets everyone in',
    tests: ACCESS,
    grep: 'on a single hub',
    edits: [['planRestore', 'withUnconfirmedAccess(clients)', 'clients']],
  },
  {
    name: 'a client gives up while access waits',
    tests: ACCESS,
    grep: 'on a single hub',
    edits: [['findUnconfirmedError', "'no_leader'", "'unauthenticated'"]],
  },
  {
    name: '--yes confirms access',
    tests: ACCESS,
    grep: 'on a single hub',
    edits: [['isAccessConfirmed', 'flags.confirmAccess === true', 'flags.yes === true']],
  },
  {
    name: 'a second restore ends the wait',
    tests: ACCESS,
    grep: 'second restore',
    edits: [['hasIntactAuditLog', '!isAccessUnconfirmed(survivingClients)', 'true']],
  },
  {
    name: 'a damaged audit log counts as intact',
    tests: ACCESS,
    grep: 'a damaged line',
    edits: [['hasIntactAuditLog', 'at >= backup.time', 'false']],
  },
  {
    name: 'a copied directory lets everyone in',
    tests: ACCESS,
    grep: 'copy of the data directory',
    edits: [['isCopiedDirectory', 'protections?.isCopy === true', 'false']],
  },
  {
    name: 'a repair hides that a directory is a backup',
    tests: ACCESS,
    grep: 'repaired backup',
    edits: [['applyRepair', 'plan.isCopy ?', 'false ?']],
  },
  {
    name: 'an edit of clients.json ends the wait',
    tests: ACCESS,
    grep: 'edited by hand',
    edits: [['openClients', 'isAccessUnconfirmed(referenceTable ?? table)', 'false']],
  },
  {
    name: 'a CI job signs in while access waits',
    tests: ACCESS,
    grep: 'every kind of token',
    edits: [['signIn', 'requireConfirmedAccess(context.engine.clients.table);', '']],
  },
  {
    name: 'a note on a later entry is lost',
    tests: REPLACED,
    grep: 'give back',
    edits: [['storeLaterNotes', "await storeMissingVersions(log, later, entryKey({ origin, id: ids[0] ?? '' }));", '']],
  },
  {
    name: 'a corrupt note is kept',
    tests: REPLACED,
    grep: 'give back',
    edits: [['addLine', 'hashContent(sha256, encodeJsonString(line.content)) !== line.content_sha256', 'false']],
  },
  {
    name: 'an erasure misses a replaced log',
    tests: REPLACED,
    grep: 'erased later, with a single hub',
    edits: [['Store.redact', 'this.eraseInOldLogs(allLocations)', 'this.eraseInOldLogs([])']],
  },
  {
    name: 'an erasure misses the Raft log that "ctx hub recover" has saved',
    tests: ['test/integration/cluster/recovered-copy.test.ts'],
    edits: [['eraseInOldLogs', '[...replacedFolders, ...recoveredFolders]', 'replacedFolders']],
  },
  {
    name: "an erasure misses a replaced node's Raft log",
    tests: REPLACED,
    grep: 'erased later, with Raft',
    edits: [['eraseInOldLogs', '[...replacedFolders, ...recoveredFolders]', 'recoveredFolders']],
  },
  {
    name: 'a start leaves erased text in a replaced log',
    tests: REPLACED,
    grep: 'at a start',
    edits: [['Store.redactMarked', 'listErasedNames(marks)', '[]']],
  },
  {
    name: 'an erasure on PostgreSQL misses the moved log',
    tests: REPLACED,
    grep: 'erased in the database',
    edits: [['eraseInFiles', 'dataDir, otherFiles, warn', 'dataDir, warn']],
  },
];

export const recoveryMutants = MUTANTS.map((mutant) => ({ ...mutant, name: `recovery: ${mutant.name}` }));
