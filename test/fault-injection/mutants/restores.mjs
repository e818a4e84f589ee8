// Mutants that bring back what was erased, hidden or removed, after a restore or a failover. See mutants.mjs for the format.

const RESTORES = ['test/fault-injection/failure-modes/erasures-after-restore.test.ts'];
const ENTRANCE = ['test/fault-injection/failure-modes/entrance.test.ts'];
const REPLAY = ['test/unit/hub/engine/replay-marks.test.ts'];
const HIDES = ['test/unit/hub/engine/hides.test.ts'];
const HIDE_REPORTS = ['test/integration/cli/sharing/hidden-entries.test.ts'];
const LINES = ['test/fault-injection/failure-modes/lines-after-restore.test.ts'];
const LIMITS = ['test/security/user-management-single-node.test.ts'];
const OLDER_DATABASE = ['test/integration/postgres/older-database.test.ts'];
const LOSSES = ['test/unit/hub/runtime/database-loss.test.ts'];

const MUTANTS = [
  {
    name: 'a redacted entry that the backup lacks can be resent',
    tests: RESTORES,
    grep: 'resending a redacted entry that only the audit log',
    edits: [['withholdLost', 'lostEntries.size === 0', 'true']],
  },
  {
    name: 'an edit of a lost version counts as an edit of its correction',
    tests: RESTORES,
    grep: 'edit of a lost version.*with nothing',
    edits: [['VersionHistory.addUnseenVersions', '!chain.some(({ redacted }) => redacted === true)', 'true']],
  },
  {
    name: 'withheld versions: a hide that arrives before the acknowledgment counts as a retraction',
    tests: RESTORES,
    grep: 'single hub.*never take a hide',
    edits: [['buildLedger', 'earlier.retracted !== true', 'false']],
  },
  {
    name: 'withheld versions: a hide that 0.12.0 took for a retraction is repeated as one',
    tests: ['test/compat/retractions.test.ts'],
    grep: 'repeated after a restore',
    edits: [['getErasure', 'retracted === true && ', '']],
  },
  {
    name: "withheld versions: a folder forgets the text of a retraction that it hasn't seen",
    tests: RESTORES,
    grep: 'single hub.*has missed its retraction',
    edits: [['LedgerUpdater.applyMissedRetractions', 'ids.length > 0', 'false']],
  },
  {
    name: 'entrance: the text of an erased version reaches the engine',
    tests: ENTRANCE,
    grep: 'single hub.*repair has dropped',
    edits: [['ErasureCheck.findResult', 'this.log.hiddenEntries.isRedacted(version)', 'false']],
  },
  {
    name: 'entrance: an edit passes if a file has it before the rejected one',
    tests: ENTRANCE,
    grep: 'single hub.*imports and replays',
    edits: [['ErasureCheck.check', 'previous !== undefined', 'false']],
  },
  {
    name: 'entrance: an earlier version brings back erased text',
    tests: ENTRANCE,
    grep: 'single hub.*earlier versions',
    edits: [['wouldErase', 'eraser === undefined', 'true']],
  },
  {
    name: 'entrance: an earlier version brings back hidden text',
    tests: ENTRANCE,
    grep: 'single hub.*earlier versions',
    edits: [['hideLostVersions', 'hidden.size === 0', 'true']],
  },
  {
    name: 'entrance: a discarded edit keeps erased text',
    tests: ENTRANCE,
    grep: 'single hub.*discarded edits',
    edits: [['findUncommittedEdits', 'edits.push(version);', '']],
  },
  {
    name: 'entrance: the state machine stores an edit that an erasure has overtaken',
    tests: ['test/integration/conformance/engine'],
    grep: 'an erasure has overtaken',
    edits: [['findOvertakenEdits', 'erasures.size === 0', 'true']],
  },
  {
    name: 'withheld versions: a user can send the erased text',
    tests: RESTORES,
    grep: 'single hub.*has missed the entry',
    edits: [['hasSameText', 'stored.contentHash === hashContent(sha256, content)', 'false']],
  },
  {
    name: 'entrance: another parser brings back an erased file',
    tests: ENTRANCE,
    grep: 'single hub.*imports and replays',
    edits: [['hasSameText', 'stored.sourceHash !== undefined', 'false']],
  },
  {
    name: 'withheld versions: a later version that is queued again counts as retracted',
    tests: RESTORES,
    grep: 'single hub.*queued again',
    edits: [['Outbox.eraseIds', 'retractedIds.has(record.id)', 'idsToErase.has(record.id)']],
  },
  {
    name: "the replaced log's marks are ignored",
    tests: RESTORES,
    grep: 'resending a redacted entry that only the replaced log',
    edits: [['replayMarks', 'of replacedWithheldEntries', 'of []']],
  },
  {
    name: 'hides: a new version ends a hide',
    tests: HIDES,
    grep: 'covers later versions',
    edits: [['hideLaterVersions', 'hiddenEntries.hides.size === 0', 'true']],
  },
  {
    name: 'hides: readers get the reason',
    tests: HIDE_REPORTS,
    grep: 'reported to its author',
    edits: [['LineReader.filterVisible', 'this.hiddenEntries.toPublicLines', '']],
  },
  {
    name: 'hides: a teammate is told the reason',
    tests: HIDE_REPORTS,
    grep: 'reported to its author',
    edits: [['findNotice', '!isOwnClient(caller, version.client)', 'false']],
  },
  {
    name: "hides: a cache keeps a user's hidden notes",
    tests: HIDE_REPORTS,
    grep: 'replies, flags and answers',
    edits: [['needsResync', ' || note_ids !== undefined', '']],
  },
  {
    name: "hides: a restore brings a user's hidden notes back",
    tests: HIDE_REPORTS,
    grep: 'replies, flags and answers',
    edits: [['replayNoteHides', '!logged.has(id)', 'false']],
  },
  {
    name: 'hides: a version overtakes the hide',
    tests: HIDES,
    grep: 'before it had seen the hide',
    edits: [['HiddenEntries.applyVersion', 'this.coveredProjects.size > 0', 'false']],
  },
  {
    name: 'hides: a correction that readers got is hidden',
    tests: HIDES,
    grep: 'leaves the correction',
    edits: [['HiddenEntries.applyHide', ' && parents !== undefined', '']],
  },
  {
    name: 'hides: an unhide shows the hidden text in the history',
    tests: HIDES,
    grep: 'covers later versions',
    edits: [['listOutgrown', 'Date.parse(at) < newestMs', 'false']],
  },
  {
    name: 'hides: a restore hides the version that was released',
    tests: RESTORES,
    grep: 'single hub.*unhides before the restore, and the backup has',
    edits: [['replayHides', 'if (target.isAwaited) targets.push(target);', '']],
  },
  {
    name: 'hides: a lost version that another hub has just accepted stays readable',
    tests: REPLAY,
    grep: 'hidden if another hub accepts it',
    edits: [['replayHides', 'await appendHideMarks(engine, arrived, AUTOMATIC_HIDE);', '']],
  },
  {
    name: 'a hidden entry is pushed when it arrives',
    tests: RESTORES,
    grep: 'hidden that only the audit log',
    edits: [['HiddenEntries.withholdIfAwaited', 'this.hiddenSequences.add(sequence);', '']],
  },
  {
    name: 'a hidden entry that has arrived gets no mark of its own',
    tests: RESTORES,
    grep: 'hidden that only the audit log',
    edits: [['markArrivedEntries', 'hiddenEntries.listArrived()', '[]']],
  },
  {
    name: 'a mirror publishes a lost hidden entry together with its copies',
    tests: LINES,
    grep: 'copies of a hidden ADR that',
    edits: [['planClone', 'isRunner && awaited.length > 0', 'false']],
  },
  {
    name: 'a lost hidden ADR counts as new after a rename',
    tests: LINES,
    grep: 'copies of a hidden ADR with a new name',
    edits: [['assignRecordIds', 'awaitedIds.size > 0 ? records : []', '[]']],
  },
  {
    name: 'a lost hidden entry counts as new with another heading',
    tests: LINES,
    grep: 'copies of a hidden entry with a new heading',
    edits: [['assignEntryIds', ' || awaitedIds.has(id)', '']],
  },
  {
    name: 'a second restore forgets a hidden entry that has not arrived',
    tests: RESTORES,
    grep: 'through a second restore',
    edits: [['summarizeMark', '[...ids, ...awaited]', 'ids']],
  },
  {
    name: 'a placeholder rejects the correction',
    tests: RESTORES,
    grep: 'keep its correction',
    edits: [['retractAgain', 'countsFrom: UNKNOWN_TIME', 'countsFrom: new Date().toISOString()']],
  },
  {
    name: 'an entry that another hub has just accepted stays readable',
    tests: REPLAY,
    grep: 'accepts it at the same moment',
    edits: [['withholdLost', 'await withholdAgain(engine, lostEntries, findTime);', '']],
  },
  {
    name: 'a folder forgets its retractions',
    tests: RESTORES,
    grep: 'never let its author share.*backup has, with nothing',
    edits: [['Outbox.refillFromLedger', 'erased !== undefined', 'false']],
  },
  {
    name: "a folder doesn't hand back a retraction after another project has resynced",
    tests: RESTORES,
    grep: 'noticed the restore first',
    edits: [['mayBeLost', 'record.sequence > confirmedSequence', 'false']],
  },
  {
    name: 'a refused retraction is not tried again',
    tests: RESTORES,
    grep: 'and try again',
    edits: [
      [
        'handBackRetractions',
        'if (await retractAgain(session, record, options))',
        'if ((await retractAgain(session, record, options)) || true)',
      ],
    ],
  },
  {
    name: "a repeated retraction erases another user's version",
    tests: RESTORES,
    grep: "another user's version",
    edits: [['retractAgain', '!isOwnClient(client)', 'false']],
  },
  {
    name: "a user isn't told of lost notes",
    tests: RESTORES,
    grep: 'notes are lost',
    edits: [['describeLostNotes', 'notes.length === 0', 'true']],
  },
  {
    name: 'a lost entry can be retracted beyond the hourly limit',
    tests: LIMITS,
    grep: 'repeated after a restore count',
    edits: [['retractAgain', 'author.beforeRedact?.(1);\n    await redactAgain', 'await redactAgain']],
  },
  {
    name: 'a stored entry can be retracted again beyond the hourly limit',
    tests: LIMITS,
    grep: 'repeated after a restore count',
    edits: [['retractAgain', 'author.beforeRedact?.(1);\n  const hashWarning', 'const hashWarning']],
  },
  {
    name: 'a restore ignores the erased lines in the audit log',
    tests: LINES,
    grep: 'copy of an entry that the backup lacks',
    edits: [['recover', 'await repeatErasedLines(engine, logged, recovery);', '']],
  },
  {
    name: "a hidden guide's lines aren't in the audit log",
    tests: LINES,
    grep: 'copy of a guide after "hide"',
    edits: [['WithheldRecorder.recordHolds', 'this.write({ hold })', 'void 0']],
  },
  {
    name: 'a restore hides a guide that was unhidden',
    tests: LINES,
    grep: 'guide that was unhidden',
    edits: [['addLoggedHolds', '!wasUnhidden && ', '']],
  },
  {
    name: "a restore doesn't report erased lines that it can't read",
    tests: LINES,
    grep: 'hub key has been replaced',
    edits: [['readLoggedWithheld', 'isIncomplete = true', 'isIncomplete = false']],
  },
  {
    name: 'a used invitation works again',
    tests: OLDER_DATABASE,
    grep: 'invitation that was used',
    edits: [['findLostRestrictions', '...endedInvitations, ', '']],
  },
  {
    name: 'an open invitation is ended',
    tests: OLDER_DATABASE,
    grep: 'invitation that was used',
    edits: [['findEndedInvitations', ' || stillOpenIds.has(id)', '']],
  },
  {
    name: "a redaction that can't be repeated isn't reported",
    tests: OLDER_DATABASE,
    grep: 'exact record is damaged',
    edits: [['repeatMarks', 'of redoItems', 'of []']],
  },
  {
    name: 'an older database goes unnoticed',
    tests: OLDER_DATABASE,
    grep: 'gone or damaged',
    edits: [['hasPosition', 'position === undefined', 'true']],
  },
  {
    name: 'a revoked token works again',
    tests: OLDER_DATABASE,
    grep: 'before they serve anyone',
    edits: [['findRevocation', '!wasRevoked', 'true']],
  },
  {
    name: 'a removed user gets back in',
    tests: OLDER_DATABASE,
    grep: 'before they serve anyone',
    edits: [['findRemovals', 'lastRow?.removed_at !== undefined', 'false']],
  },
  {
    name: 'a removed machine gets back in',
    tests: OLDER_DATABASE,
    grep: 'only the old machine',
    edits: [['findRemovals', '!lastIds.has(id)', 'false']],
  },
  {
    name: 'a user who was invited again is removed',
    tests: OLDER_DATABASE,
    grep: 'only the old machine',
    edits: [['findRemovals', 'tokenIds.every((id) => knownIds.has(id))', 'true']],
  },
  {
    name: 'a demoted user has their old role again',
    tests: OLDER_DATABASE,
    grep: 'before they serve anyone',
    edits: [['findDemotion', 'includesRole(role, person.role)', 'true']],
  },
  {
    name: 'a lost promotion is repeated',
    tests: OLDER_DATABASE,
    grep: 'before they serve anyone',
    edits: [['findDemotion', 'includesRole(role, person.role)', 'role === person.role']],
  },
  {
    name: 'narrowed limits are wide again',
    tests: OLDER_DATABASE,
    grep: 'before they serve anyone',
    edits: [['findNarrowing', 'isWithin(limits, lastLimits)', 'true']],
  },
  {
    name: "a limit that can't be repeated isn't reported",
    tests: OLDER_DATABASE,
    grep: 'without granting',
    edits: [['findNarrowing', '!isWithin(value, lastLimits)', 'false']],
  },
  {
    name: 'a late hub undoes what an operator has changed since',
    tests: OLDER_DATABASE,
    grep: 'even days later',
    edits: [['isSettingLost', 'settings === undefined', 'true']],
  },
  {
    name: 'a late hub undoes a change to a user for whom nothing was repeated',
    tests: OLDER_DATABASE,
    grep: 'changes were not lost',
    edits: [['LostAccess.repeat', 'await saveSettings(', 'if (Object.keys(settings).length > 0) await saveSettings(']],
  },
  {
    name: "the simulated team's hubs don't repair an older database",
    tests: ['test/fault-injection/team/restores.test.ts'],
    grep: 'undo no later change',
    edits: [['LostAccess.find', 'isIntact ?', 'true ?']],
  },
  {
    name: 'a hub that was only stopped repeats a demotion',
    tests: OLDER_DATABASE,
    grep: 'only stopped',
    edits: [['LostAccess.find', 'item === undefined', 'true']],
  },
  {
    name: 'repair turns: hubs repair at the same time',
    tests: LOSSES,
    grep: 'can be stopped meanwhile',
    edits: [['waitForTurn', 'performance.now() < awaited.deadline', 'false']],
  },
  {
    name: 'repair turns: a hub keeps its turn',
    tests: LOSSES,
    grep: 'can be stopped meanwhile',
    edits: [['repairInTurn', 'TURN_KEY, undefined, revision', 'TURN_KEY, true, revision']],
  },
  {
    name: 'repair turns: a hub repeats what it found before its turn',
    tests: LOSSES,
    grep: 'start at once',
    edits: [
      ['LostAccess.repeat', 'await recordLoss(', 'const found = this.findRestrictions(); await recordLoss('],
      [
        'LostAccess.repeat',
        'settings = await repeatChanges(engine, this.findRestrictions()',
        'settings = await repeatChanges(engine, found',
      ],
    ],
  },
  {
    name: "an older database's erased entries are served",
    tests: OLDER_DATABASE,
    grep: 'before they serve anyone',
    edits: [['recover', 'else if (mayLackMarks)', 'else if (restore !== undefined)']],
  },
  {
    name: 'several losses: only the last is recorded',
    tests: LOSSES,
    grep: 'stopped through two losses',
    edits: [['recordLoss', '[...losses, loss]', '[loss]']],
  },
  {
    name: 'several losses: a promotion between them is undone',
    tests: LOSSES,
    grep: 'promotion between losses',
    edits: [['isSettingLost', 'losses.every(', 'losses.slice(-1).every(']],
  },
  {
    name: 'several losses: the second hides what the first left undone',
    tests: LOSSES,
    grep: 'after a second loss',
    edits: [['reportLoss', '...(earlierLoss?.failed ?? []), ', '']],
  },
  {
    name: 'several losses: one that 0.12.0 has seen is found again',
    tests: LOSSES,
    grep: 'has run 0.12.0',
    edits: [['LostAccess.find', 'lastRecord?.at ?? new Date().toISOString()', "''"]],
  },
];

export const restoreMutants = MUTANTS.map((mutant) => ({
  ...mutant,
  name: `restores: ${mutant.name}`,
}));
