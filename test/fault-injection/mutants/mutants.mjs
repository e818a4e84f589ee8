// Mutants: bugs that the tests must catch, one per guarantee. `npm run test:mutants` builds with one at a time.
//   name   what the mutated code does wrong
//   tests  the files or folders that must catch it; `grep` selects tests in them by title
//   edits  [function or Class.method, text to find, replacement]; the function is looked up by name in all files

import { chatMutants } from './chats.mjs';
import { guessingMutants } from './guessing.mjs';
import { mirrorPassMutants } from './mirrors.mjs';
import { operationsMutants } from './operations.mjs';
import { projectMutants } from './projects.mjs';
import { recoveryMutants } from './recovery.mjs';
import { replyMutants } from './replies.mjs';
import { restoreMutants } from './restores.mjs';
import { signInMutants } from './sign-in.mjs';
import { teamMutants } from './team.mjs';

/** The Raft unit tests. Exported so that canaries.mjs can select the Raft mutants. */
export const RAFT = ['test/unit/hub/cluster/raft'];
const ENGINE = ['test/unit/hub/cluster/raft-engine.test.ts'];
const FILES = [
  'model/context-files/insert',
  'client/project/context-file',
  'machine/files/atomic-file',
  'machine/files/file-lock',
].map((name) => `test/unit/core/${name}.test.ts`);
const PEOPLE = ['test/security/user-management.test.ts'];
const SHARED = ['test/fault-injection/simulation/shared-log.test.ts'];
const EXTENSION = ['feed/feed-model', 'project/connection-status'].map((name) => `test/unit/extension/${name}.test.ts`);

export const mutants = [
  ...signInMutants,
  ...operationsMutants,
  ...mirrorPassMutants,
  ...projectMutants,
  ...chatMutants,
  ...guessingMutants,
  ...teamMutants,
  ...recoveryMutants,
  ...restoreMutants,
  ...replyMutants,
  {
    name: 'merge driver: an addition ends up under a renamed heading',
    tests: ['test/unit/core/model/context-files/merge-model.test.ts'],
    grep: 'misfiles nothing',
    edits: [['FileMerge.isMisfiled', 'own.path !== path', 'false']],
  },
  {
    name: 'merge driver: a deletion silently discards an edit',
    tests: ['test/unit/core/model/context-files/merge-model.test.ts'],
    grep: 'misfiles nothing',
    edits: [['FileMerge.findContradiction', 'pieces.length === 1', 'false']],
  },
  {
    name: 'outbox: a version is sent in one batch with its base',
    tests: ['test/unit/core/model/sync/outbox-batches.test.ts'],
    grep: 'whose base is in the batch',
    edits: [['takeIndependent', 'ids.has(supersedes)', 'false']],
  },
  {
    name: "drafts: a branch's decision counts if Git can't run",
    tests: ['test/integration/cli/branches/without-git.test.ts'],
    grep: 'counts only on the default branch',
    edits: [['findDraftBranch', 'failure !== undefined', 'false']],
  },
  {
    name: 'stalled nodes: a node counts as current without having applied what is committed',
    tests: ['test/fault-injection/failure-modes/stalled-nodes.test.ts'],
    grep: 'a full disk',
    edits: [['CommitWatch.confirmApplied', 'if (index <= applied)', 'if (index >= 0)']],
  },
  {
    name: 'stalled nodes: an unapplied revocation counts as harmless',
    tests: ['test/fault-injection/failure-modes/stalled-nodes.test.ts'],
    grep: 'a full disk',
    edits: [['CommitWatch.isHarmless', 'restrictsNothing(command, this.clients)', 'true']],
  },
  {
    name: 'stalled nodes: time without CPU counts as lag',
    tests: ['test/unit/hub/engine/freshness.test.ts'],
    edits: [['Freshness.tick', 'MAX_TICK_MS', 'Infinity']],
  },
  {
    name: 'a restart gives a node that is behind a new --max-auth-age',
    tests: ['test/integration/cluster/failure-modes.test.ts'],
    grep: 'a node without a majority',
    edits: [['TrustFile.load', '!fs.existsSync(this.file)', 'true']],
  },
  {
    name: 'guides: a node whose index is behind records its lines as kept',
    tests: ['test/fault-injection/failure-modes/mirror-node-behind.test.ts'],
    edits: [['keepGuideLines', 'isBehind || ', '']],
  },
  {
    name: "host: the reader token has a joined machine's permissions",
    tests: ['test/integration/cli/setup/first-hour.test.ts'],
    grep: 'nothing else',
    edits: [['Authenticator.findIdentity', '...HOST_READER,', "...HOST_READER, credential: 'machine',"]],
  },
  {
    name: "records: a document isn't quoted",
    tests: ['test/unit/core/documents/records/content.test.ts'],
    edits: [['formatRecordContent', '...quotedLines', 'record.document']],
  },
  {
    name: 'records: a bulk share sends what was only read',
    tests: ['test/integration/cli/records/write-records.test.ts'],
    grep: 'only on request',
    edits: [
      [
        'planEditShare',
        '...additions, ...retirements',
        '...additions, ...retirements, ...(await loaded.readRecords().then((all) => all.collection.records.map((record) => all.toFacts(record))))',
      ],
    ],
  },
  {
    name: 'shares the comments of an AsciiDoc record',
    tests: ['test/unit/core/integrations/import/markup.test.ts'],
    edits: [['Preprocessor.readText', 'this.hiddenLines.push(line)', 'this.lines.push(line)']],
  },
  {
    name: 'drops the asterisks of a command in a terminal',
    tests: ['test/unit/cli/terminal-markdown.test.ts'],
    edits: [['toTokenParts', '(token, isLabel,', '(token, true,']],
  },
  {
    name: 'sends an unshared edit along with a confirmation',
    tests: ['test/integration/modules/client/operations/plans.test.ts'],
    edits: [['applyToSharedText', 'let content = original;', 'let content = after.content;']],
  },
  {
    name: 'sends queued text that its author has removed since',
    tests: ['test/integration/cli/sharing/changed-since-queued.test.ts'],
    edits: [['selectTouched', 'if (hash !== source.sha256) touched.push(version);', '']],
  },
  {
    name: 'sends a queued retirement although its replacement is held',
    tests: ['test/integration/cli/sharing/changed-since-queued.test.ts'],
    grep: 'takes the retirement',
    edits: [['rejectOrphanedRetirements', 'return rejections;', 'return [];']],
  },
  {
    name: 'outbox: a retirement is sent in the batch of its replacement',
    tests: ['test/integration/cli/sharing/changed-since-queued.test.ts'],
    grep: 'the hub rejects its replacement',
    edits: [['endBeforeRetirement', 'return earlierVersions;', 'return batch;']],
  },
  {
    name: 'outbox: a version without a source is sent as it was queued',
    tests: ['test/integration/cli/sharing/changed-since-queued.test.ts'],
    grep: 'without a source',
    edits: [['lacksSource', 'version.queued_from === undefined', 'false']],
  },
  {
    name: "shares an entry's comments",
    tests: ['test/integration/cli/sharing/comments.test.ts'],
    edits: [['removeEntryComments', 'if (marked === content) return content;', "if (marked !== '') return content;"]],
  },
  {
    name: 'forgets that an entry was shared or retracted with its comments',
    tests: ['test/integration/cli/sharing/comments.test.ts'],
    edits: [['getTextForms', ', getContentWithComments(entry)]', ']']],
  },
  {
    name: 'shares a commented-out entry along with its neighbor',
    tests: ['test/unit/core/model/context-files/entry-bounds.test.ts'],
    edits: [
      [
        'findComments',
        'if (!followsEntry && !hidesEntry(text.slice(comment.start, comment.end))) continue;',
        'if (!followsEntry) continue;',
      ],
    ],
  },
  {
    name: "ends an entry at its document's first section",
    tests: ['test/unit/core/documents/authoring/entry-document.test.ts'],
    edits: [['moveHeadingsDown', 'endingHeadings.length === 0', 'endingHeadings.length >= 0']],
  },
  {
    name: 'drops the section below a field that an option replaces',
    tests: ['test/unit/core/documents/authoring/entry-document.test.ts'],
    edits: [['endAtHeadings', 'heading === undefined', 'heading === undefined || maxLevel > 2']],
  },
  {
    name: 'rewrites an entry whose document is unchanged',
    tests: ['test/unit/core/documents/authoring/entry-document.test.ts'],
    edits: [
      [
        'fromEntryDocument',
        'normalizeContent(documentText) === normalizeContent(toEntryDocument(type, entryText))',
        "text === ''",
      ],
    ],
  },
  {
    name: 'commits an entry from an older term by counting replicas',
    tests: RAFT,
    edits: [['advanceCommit', '.termAt(index) !== state.term) return', '.termAt(index) === undefined) return']],
  },
  {
    name: 'votes twice in a term',
    tests: RAFT,
    edits: [['handleVoteRequest', 'const maySupport = state.vote === candidateId ||', 'const maySupport = true ||']],
  },
  {
    name: 'requires one vote too few for a majority',
    tests: RAFT,
    edits: [['getMajority', 'Math.floor(size / 2) + 1', 'Math.ceil(size / 2)']],
  },
  {
    name: 'accepts a second configuration change while one is pending',
    tests: RAFT,
    edits: [['admit', 'state.pendingConfigurationIndex > state.log.appliedIndex', 'false']],
  },
  {
    name: 'commits past what an append verified',
    tests: RAFT,
    edits: [['handleAppend', 'Math.min(commit, matchIndex)', 'Math.min(commit, log.lastIndex)']],
  },
  {
    name: 'does not check the term of the previous entry',
    tests: RAFT,
    edits: [
      [
        'MemoryLog.tryAppend',
        'if (!this.matches(previous)) return undefined;',
        'if (previous.index > this.lastIndex) return undefined;',
      ],
    ],
  },
  {
    name: 'starts a term without a no-op',
    tests: RAFT,
    edits: [['becomeLeader', "appendAsLeader(state, { kind: 'no-op' });", '']],
  },
  {
    name: 'remains a candidate although its term has a leader',
    tests: RAFT,
    edits: [
      ['handleLeaderMessage', "if (state.role !== 'follower') becomeFollower(state, message.term, message.from);", ''],
    ],
  },
  {
    name: 'accepts a stale snapshot',
    tests: RAFT,
    edits: [
      ['restoreSnapshot', 'if (snapshot.index <= log.commitIndex) return false;', ''],
      ['MemoryLog.restore', 'invariant(index > this.commitIndex,', 'invariant(true,'],
    ],
  },
  {
    name: 'serves reads before committing an entry in its own term',
    tests: RAFT,
    edits: [['handleReadIndex', 'log.termAt(log.commitIndex) === state.term ?', 'true ?']],
  },
  {
    name: 'does not sync a write',
    tests: ['test/unit/hub/cluster/raft-log'],
    edits: [['RaftLog.append', "shouldSync ? undefined : 'lazily'", "'lazily'"]],
  },
  {
    name: 'mistakes corruption for a torn tail',
    tests: ['test/unit/hub/cluster/raft-log'],
    edits: [['truncateTornWrite', 'if (record.durableBytes > end) throwCorrupt(file, end);', '']],
  },
  {
    name: 'I2 a torn write commits the entries that it should have replaced',
    tests: ['test/unit/hub/cluster/raft-log'],
    edits: [
      [
        'toRecords',
        'const commit = Math.min(hardState.commit, lastRetainedIndex);',
        'const commit = hardState.commit;',
      ],
    ],
  },
  {
    name: 'accepts a log that ends before the commit index',
    tests: ['test/unit/hub/cluster/raft-log'],
    edits: [['Replay.result', 'Math.max(commit, this.lastIndex)', 'this.lastIndex']],
  },
  {
    name: 'P5 reports that nothing was stored although the leader has the command',
    tests: ENGINE,
    edits: [['RaftEngine.forward', 'for (const openCommand of batch) openCommand.unconfirmedAttempts++;', '']],
  },
  {
    name: 'P5 forgets that an earlier attempt was lost',
    tests: ENGINE,
    edits: [
      [
        'RaftEngine.handleForwardFailure',
        "if (outcome === 'refused') openCommand.unconfirmedAttempts--;",
        'openCommand.unconfirmedAttempts = 0;',
      ],
    ],
  },
  {
    name: 'FM-30 abandons a publish during a leadership change',
    tests: ENGINE,
    edits: [
      [
        'RaftEngine.handleForwardFailure',
        "if (code === 'no_leader' || code === 'going_away') {",
        "if (code === 'going_away') {",
      ],
    ],
  },
  {
    name: 'P10 does not retry an election after a split vote',
    tests: ['test/unit/hub/cluster/election-timeout.test.ts'],
    edits: [
      [
        'LeaderlessElection.scheduleAttempt',
        'if (attempt + 1 < FAST_ELECTION_ATTEMPTS) this.scheduleAttempt(attempt + 1);',
        '',
      ],
    ],
  },
  {
    name: 'FM-23 votes although applied entries are missing from its log',
    tests: ['test/integration/modules/hub/cluster/lost-log.test.ts'],
    edits: [['openNodeData', 'await requireLines(disk, folder, raftLog, watermark.index);', '']],
  },
  {
    name: 'P1 acknowledges without fdatasync',
    tests: ['test/integration/conformance/engine/file-engine.test.ts'],
    edits: [['LogFile.flush', 'await this.file.sync();', '']],
  },
  {
    name: 'P2 reuses a sequence number',
    tests: ['test/integration/conformance/engine/file-engine.test.ts'],
    edits: [
      ['HubState.plan', 'this.nextSequence = head.sequence + 1;', 'this.nextSequence = previousHead.sequence + 1;'],
    ],
  },
  {
    name: 'logs content in an encoding that JSON.stringify does not produce',
    tests: ['test/unit/core/model/protocol/log-line.test.ts'],
    edits: [['decodeJsonString', ' && JSON.stringify(text) === quotedText', '']],
  },
  {
    name: 'P3 stores the same ID twice in one batch',
    tests: ['test/integration/conformance/engine/file-engine.test.ts'],
    edits: [
      [
        'BatchPlanner.find',
        'return this.newEntries.get(key) ?? this.lookUpEntry(key);',
        'return this.lookUpEntry(key);',
      ],
    ],
  },
  {
    name: 'T16 redacted text remains in the files next to the log',
    tests: ['test/fault-injection/simulation/offline-crash-points.test.ts'],
    edits: [['Store.redact', 'this.files, allLocations, (', 'this.files, [], (']],
  },
  {
    name: 'T16 startup does not finish a partial redaction',
    tests: ['test/fault-injection/simulation/offline-crash-points.test.ts'],
    edits: [['resumeRedaction', 'await blankTexts(log, validLocations);', 'void validLocations;']],
  },
  {
    name: 'T16 startup does not erase text that is only marked as redacted',
    tests: ['test/fault-injection/simulation/offline-crash-points.test.ts'],
    edits: [
      [
        'Store.redactMarked',
        'if (unblankedSequences.length > 0) await this.redact(unblankedSequences);',
        'void unblankedSequences;',
      ],
    ],
  },
  {
    name: 'T16 the Raft log keeps redacted text',
    tests: ['test/security/redaction-crash-recovery.test.ts'],
    grep: 'leader is killed when all is done',
    edits: [['ApplyQueue.purge', 'this.compact(machine.durableIndex)', 'Promise.resolve(0)']],
  },
  {
    name: 'T16 a redaction waits for entries that a new leader discarded',
    tests: ['test/unit/hub/cluster/replica-redact.test.ts'],
    edits: [['ApplyQueue.isPurgeDue', 'core.status().last.index', 'Infinity']],
  },
  {
    name: 'T16 a backup copies text that is redacted while it runs',
    tests: ['test/fault-injection/simulation/offline-crash-points.test.ts'],
    grep: 'backup: omits',
    edits: [['redactCopy', 'if (redactedSequences.size === 0) return;', 'if (redactedSequences.size >= 0) return;']],
  },
  {
    name: 'T16 sends hidden entries to clients that read from the start',
    tests: ['test/integration/hub/publish-listen.test.ts'],
    grep: 'hidden entries',
    edits: [['filterLines', 'hiddenSequences.size === 0 ? lines', 'hiddenSequences.size >= 0 ? lines']],
  },
  {
    name: 'T16 stores a queued version after its entry was redacted',
    tests: ['test/integration/hub/publish-listen.test.ts'],
    grep: 'written before a redaction',
    edits: [['ErasureCheck.findRejection', 'repeatError ?? earlyEditError', 'repeatError']],
  },
  {
    name: "T08 a client can retract other users' entries",
    tests: ['test/unit/hub/engine/mark-entries.test.ts'],
    edits: [['redactAllVersions', 'selectPermitted(entries, author)', 'entries']],
  },
  {
    name: 'P4 delivers a batch to listeners out of order',
    tests: ['test/integration/conformance/engine/file-engine.test.ts'],
    edits: [
      ['FileEngine.runBatch', "this.loop.emit('lines', lines);", "this.loop.emit('lines', [...lines].reverse());"],
    ],
  },
  {
    name: 'P5 commits a plan whose write failed',
    tests: ['test/integration/conformance/engine/file-engine.test.ts'],
    edits: [
      [
        'FileEngine.runBatch',
        'if (plan.lines.length > 0)',
        'plan.commit();\n      plan = { ...plan, commit: () => undefined };\n      if (plan.lines.length > 0)',
      ],
    ],
  },
  {
    name: 'P6 truncates a torn tail without saving it',
    tests: ['test/fault-injection/simulation/offline-crash-points.test.ts'],
    edits: [['cutTornTail', '(copy) => copyRange(file, tailOffset, fileBytes, copy, 0)', '() => Promise.resolve()']],
  },
  {
    name: 'P7 does not check digests',
    tests: ['test/fault-injection/simulation/mutations.test.ts'],
    edits: [
      ['ChainChecker.check', 'if (!hasBytesAt(bytes, parts.digestStart, Buffer.from(digest)))', 'if (digest === "")'],
    ],
  },
  {
    name: 'P7 serves data that changed after it was verified',
    tests: ['test/unit/hub/store/corruption-while-running.test.ts'],
    edits: [['LogRanges.checkBlock', 'if (crc32(block.bytes) !== block.crc)', 'if (block.crc < 0)']],
  },
  {
    name: 'P8/FM-20 leaves a partial line when the disk is full',
    tests: ['test/integration/conformance/engine/file-engine.test.ts'],
    edits: [['LogFile.append', 'await this.rollBack(error);', '']],
  },
  {
    name: 'FM-21 retries a failed fsync',
    tests: ['test/integration/conformance/engine/file-engine.test.ts'],
    edits: [
      [
        'LogFile.flush',
        "throw this.fail('fdatasync failed', error);",
        "await this.file.sync().catch((again: unknown) => {\n        throw this.fail('fdatasync failed', again ?? error);\n      });",
      ],
    ],
  },
  {
    name: 'FM-23 truncates at the first bad line regardless of what follows',
    tests: ['test/fault-injection/simulation/mutations.test.ts'],
    edits: [['LogScanner.checkLine', 'this.hasLaterBatch = true;', 'this.hasLaterBatch = false;']],
  },
  {
    name: 'FM-26 mistakes a truncated log for a crash',
    tests: ['test/fault-injection/simulation/mutations.test.ts'],
    edits: [['classifyLog', 'if (isTruncated)', 'if (fileBytes < 0)']],
  },
  {
    name: 'FM-29 completes a backup before its log is synced',
    tests: ['test/fault-injection/simulation/offline-crash-points.test.ts'],
    edits: [['createFile', 'await newFile.sync();', '']],
  },
  {
    name: "an agent's context packet exceeds its budget",
    tests: ['test/unit/core/integrations/agent/context-packet.test.ts'],
    grep: 'a little over the budget',
    edits: [
      ['selectWithinBudget', 'if (bytes > remainingBytes) continue;', 'if (bytes > remainingBytes + 400) continue;'],
    ],
  },
  {
    name: "one project can hide another project's entry",
    tests: ['test/integration/cli/sharing/changed-entries.test.ts'],
    grep: 'claims to supersede',
    edits: [
      ['linkVersions', 'head from entries where +origin = ?1', 'head from entries where (origin = ?1 or 1)'],
      ['linkVersions', 'sequence from entries where +origin = ?', 'sequence from entries where (origin = ? or 1)'],
      ['linkVersions', 'newest = ? where +origin = ? and id = ?', 'newest = ? where (origin = ? or 1) and id = ?'],
    ],
  },
  {
    name: 'sends an edited entry under its old ID',
    tests: ['test/integration/cli/sharing/changed-entries.test.ts'],
    edits: [
      ['buildVersion', 'if (newest === undefined) return firstVersion;', 'if (newest !== null) return firstVersion;'],
    ],
  },
  {
    name: 'does not resend lost entries to a restored hub',
    tests: ['test/fault-injection/failure-modes/restored-hub.test.ts'],
    edits: [['Outbox.refillFromLedger', 'await this.folder.outbox.append(entriesToResend);', '']],
  },
  {
    name: 'a restore undoes access changes',
    tests: ['test/security/restore-access.test.ts'],
    grep: 'with the audit log$',
    edits: [['replayUpTo', 'if (newestRecord === undefined) return', 'if (newestRecord !== null) return']],
  },
  {
    name: 'a restore keeps tokens that a missing change could affect',
    tests: ['test/security/restore-audit-log.test.ts'],
    grep: 'disables',
    edits: [['failClosed', 'disableUnverified(table, verifiedIds)', 'table']],
  },
  {
    name: 'keeps the writes of a killed transaction',
    tests: ['test/unit/core/machine/database/database.test.ts'],
    grep: 'partly written transaction',
    edits: [
      ['runInTransaction', 'pragma secure_delete = on;', 'pragma secure_delete = on; pragma journal_mode = memory;'],
    ],
  },
  {
    name: 'reports all entries again when one is unhidden',
    tests: ['test/integration/modules/client/cache/sync-client.test.ts'],
    grep: 'reports no entry twice',
    edits: [['CacheWriter.notifyListener', 'sequence > this.reportedSequence', 'sequence > 0']],
  },
  {
    name: 'reports a resent entry twice',
    tests: ['test/fault-injection/failure-modes/no-duplicates.test.ts'],
    edits: [['CacheWriter.notifyListener', 'sequence > this.reportedSequence', 'sequence > 0']],
  },
  {
    name: 'stores a resent entry twice',
    tests: ['test/unit/core/client/cache/project-cache.test.ts'],
    edits: [['insertEntry', "sql.all('select 1 from entries where sequence = ?', sequence).length > 0", 'false']],
  },
  {
    name: 'mistakes a lagging node for a diverged history',
    tests: ['test/integration/modules/client/cache/sync-client.test.ts'],
    grep: 'that lags behind a local entry',
    edits: [
      ['assertNoLostEntries', 'lastSequence > head.sequence && cluster.length === 0', 'lastSequence > head.sequence'],
    ],
  },
  {
    name: 'FM-44 keeps entries cached under previous permissions',
    tests: ['test/fault-injection/failure-modes/cache-respects-read-access.test.ts'],
    edits: [['CacheWriter.applyAccess', 'accessKey(connection.access) !== accessKey(access)', 'false']],
  },
  {
    name: 'does not find entries that are too old for the Markdown export',
    tests: ['test/integration/cli/command-line/warnings.test.ts'],
    grep: 'too old for the Markdown export',
    edits: [['selectNewestEntries', "includesOlder ? 'entries' : EXPORTED_ENTRIES", 'EXPORTED_ENTRIES']],
  },
  {
    name: "accepts another user's signature",
    tests: ['test/security/untrusted-working-tree.test.ts'],
    edits: [['Signer.verify', '!== `${LINE_PREFIX}${this.computeSignature(file, fields)}",`', "=== ''"]],
  },
  {
    name: 'writes shared entries next to files that Git tracks',
    tests: ['test/security/cache-ignored-by-git.test.ts'],
    edits: [['assertNotTracked', 'if (trackedFile === undefined) return;', 'return;']],
  },
  {
    name: 'T13 the newest entries crowd out other projects',
    tests: ['test/unit/core/model/entry/fair-share.test.ts'],
    edits: [['selectFairShare', '.toSorted((a, b) => a.cumulativeSize - b.cumulativeSize)', '']],
  },
  {
    name: 'T20 untrusted text can close its fence',
    tests: ['test/unit/core/model/entry/untrusted-text.test.ts'],
    edits: [['chooseFence', 'run.length + 1', 'run.length']],
  },
  {
    name: 'T21 copies a nested comment',
    tests: ['test/security/copied-entry.test.ts'],
    edits: [['stripAllComments', ".replaceAll('<!--', '<! --')", '']],
  },
  {
    name: 'splice: drops the byte after the insertion point',
    tests: FILES,
    edits: [['applySplices', 'text.slice(offset);', 'text.slice(offset + 1);']],
  },
  {
    name: 'splice: does not reparse the text before writing it',
    tests: FILES,
    edits: [['applyVerifiedSplices', 'if (misparsedInput === undefined)', 'if (misparsedInput !== null)']],
  },
  {
    name: "file: overwrites an editor's concurrent save",
    tests: FILES,
    edits: [['assertUnchanged', 'if (hasSameStats(currentStats, options.expected.stats)) return;', 'return;']],
  },
  {
    name: 'atomic write: renames before the new text is on disk',
    tests: FILES,
    edits: [['writeTemporaryFile', 'await handle.sync();', '']],
  },
  {
    name: 'lock: steals the lock from a live holder',
    tests: FILES,
    edits: [['isDead', 'if (!isProcessAlive(holder.pid)) return true;', 'return true;']],
  },
  {
    name: 'lock: removes a lock that another process has since acquired',
    tests: FILES,
    edits: [['removeDeadLock', 'if (currentHolder?.nonce === deadHolder.nonce) await', 'await']],
  },
  {
    name: 'serves plain HTTP to remote clients',
    tests: ['test/security/plain-http.test.ts'],
    edits: [['findGuardViolation', "remoteAddress ?? ''))) return 'plain'", "remoteAddress ?? ''))) return undefined"]],
  },
  {
    name: 'T01 accepts any key as the hub key',
    tests: ['test/security/hub-identity.test.ts'],
    edits: [['verifyHub', 'getPeerKeyPin(socket) === trust', 'trust.length > 0']],
  },
  {
    name: 'T03 an invitation admits a second machine',
    tests: PEOPLE,
    grep: 'one node T03',
    edits: [['withJoined', 'if (previousRedemption !== undefined) {', 'if (previousRedemption?.at === "") {']],
  },
  {
    name: "T03 a machine joins with another machine's ID",
    tests: ['test/security/user-management-single-node.test.ts'],
    grep: 'T03',
    edits: [['withJoined', '({ id }) => id === machine.id)', '() => false)']],
  },
  {
    name: 'T09 a removed user keeps an open connection',
    tests: PEOPLE,
    grep: 'one node T09',
    edits: [['RunningHub.constructor', 'engine.onClients(() => sessions.recheck());', '']],
  },
  {
    name: 'T09 invitees remain when they should be removed with their inviter',
    tests: PEOPLE,
    grep: 'one node T09',
    edits: [['findInvitees', 'removed_at === undefined && matchesTarget(target, invited_by)', 'false']],
  },
  {
    name: 'accepts requests from any web origin',
    tests: ['test/security/cross-origin-requests.test.ts'],
    edits: [
      [
        'findGuardViolation',
        'origin !== undefined && !guard.origins.has(origin) && !isSameOrigin(origin, host)',
        'guard.origins.size < 0',
      ],
    ],
  },
  {
    name: 'accepts any secret for a known token',
    tests: ['test/security/authentication.test.ts'],
    edits: [['Authenticator.authenticateEvenIfExpired', 'token !== undefined && isMatch', 'token !== undefined']],
  },
  {
    name: 'trusts the origin that an entry claims',
    tests: ['test/security/roles.test.ts'],
    edits: [
      ['stampEntry', 'if (entry.origin !== undefined && entry.origin !== identity.project) {', 'if (false) {'],
      [
        'stampEntry',
        'const { project: origin, client } = identity;',
        'const origin = entry.origin ?? identity.project, client = identity.client;',
      ],
    ],
  },
  {
    name: 'a revoked token keeps working in open sessions',
    tests: ['test/integration/hub/lifecycle.test.ts'],
    edits: [['Session.closeIfUnauthorized', 'owner?.digest === this.identity.digest', 'true']],
  },
  {
    name: 'buffers without limit for a lagging listener',
    tests: ['test/unit/hub/server/feed.test.ts'],
    edits: [['Feed.deliver', 'socket.offer(frame, MAX_UNSENT_FEED_BYTES)', 'socket.offer(frame, Infinity)']],
  },
  {
    name: 'ignores read limits on origins',
    tests: ['test/security/read-access.test.ts'],
    edits: [['canRead', 'origins.has(entry.origin)', 'true']],
  },
  {
    name: 'a user with read limits can read a project by registering under its name',
    tests: ['test/integration/conformance/permissions/one-node.test.ts'],
    edits: [['Authenticator.getReadFilter', 'record.is_guest === true', 'record.id === undefined']],
  },
  {
    name: "Git runs a repository's filters",
    tests: ['test/security/git-config-execution.test.ts'],
    edits: [['buildNoProgramArgs', 'DISABLING_SETTINGS[section] ?? []', '[]']],
  },
  {
    name: 'a guest can read more than the operator who invited them',
    tests: ['test/security/access-bypass.test.ts'],
    edits: [
      ['PeopleAdmin.getInheritedLimits', 'isWithin(limits, callerLimits)', 'isWithin(callerLimits, callerLimits)'],
    ],
  },
  {
    name: 'FM-41 approves a client that re-registers an approved name',
    tests: ['test/fault-injection/failure-modes/stolen-admin-token.test.ts'],
    edits: [
      [
        'withRegistered',
        '{ ...previousAccess, ...record.access }',
        '{ ...record.access, ...previousAccess, pending: undefined }',
      ],
    ],
  },
  {
    name: 'FM-30 closes sessions with responses still in flight',
    tests: ['test/integration/hub/lifecycle.test.ts'],
    edits: [
      [
        'SessionTable.drain',
        'await Promise.race([idlePromise, delay(SHUTDOWN_DRAIN_MS, undefined, { ref: false })]);',
        '',
      ],
    ],
  },
  {
    name: 'FM-32 discards entries before saving them',
    tests: ['test/unit/hub/cluster/replica-reject.test.ts'],
    edits: [
      [
        'Replica.persist',
        'await this.diskFullRetry.run(() => this.deps.saveRejected(replacedEntries));',
        'void this.deps.saveRejected(replacedEntries);',
      ],
    ],
  },
  {
    name: 'accepts a replayed proof',
    tests: ['test/security/peer-authentication.test.ts'],
    edits: [['computeProof', 'const nonces = [dialNonce, acceptNonce];', 'const nonces = [dialNonce];']],
  },
  {
    name: 'FM-36 sessions on other nodes survive a revocation',
    tests: ['test/integration/cluster/three-nodes.test.ts'],
    edits: [['StateMachine.applyBatch', "this.emit('clients');", '']],
  },
  {
    name: 'FM-31 never replaces a killed leader',
    tests: ['test/integration/cluster/three-nodes.test.ts'],
    grep: 'kill -9',
    edits: [
      [
        'Replica.tick',
        'this.act((core) => core.tick());',
        "if (this.deps.machine.clusterState.index < 8 || this.role === 'leader') this.act((core) => core.tick());",
      ],
      ['Replica.constructor', '() => this.act((core) => core.campaign()),', '() => undefined,'],
    ],
  },
  {
    name: 'feed: rows move while the user is working in the list',
    tests: EXTENSION,
    edits: [['FeedModel.listShownRows', '!this.isDeferred(row)', 'true']],
  },
  {
    name: 'feed: refreshes rows that did not change, which loses clicks on them',
    tests: ['test/unit/extension/feed/tree-changes.test.ts'],
    edits: [['TreeChanges.findChanged', 'appearance === child.appearance', 'false']],
  },
  {
    name: "editor page: renders any of an author's elements",
    tests: ['test/security/untrusted-markdown.test.ts'],
    edits: [['parseAttributes', 'ELEMENTS.has(name) && isPlain', 'isPlain']],
  },
  {
    name: 'editor page: a repeated image makes it grow without limit',
    tests: ['test/unit/extension/feed/page-images.test.ts'],
    edits: [['createImageReader', 'remainingBytes -= bytes.length', 'remainingBytes -= 0']],
  },
  {
    name: 'feed: grows without limit',
    tests: ['test/integration/cli/reading/editor-feed.test.ts'],
    edits: [['pickRows', 'getBatchLimit(layout, batch)', 'Infinity']],
  },
  {
    name: 'feed: counts an entry as both for you and unread',
    tests: ['test/unit/extension/feed/feed-model.test.ts'],
    edits: [['FeedSources.listCountedUnread', '!isForYou(entry)', 'true']],
  },
  {
    name: 'feed: a row leaves Unread while the user reads it',
    tests: ['test/unit/extension/feed/feed-model.test.ts'],
    edits: [['FeedModel.isUnderUnread', ' || this.heldRows.has(row.key)', '']],
  },
  {
    name: 'read marks: a project that receives only decisions marks learnings as read',
    tests: ['test/unit/core/client/cache/read-marks.test.ts'],
    edits: [['isInRange', 'range.types !== undefined', 'false']],
  },
  {
    name: 'feed: marking many entries as read also marks older ones',
    tests: ['test/unit/core/client/cache/read-marks.test.ts'],
    edits: [['markManyAsRead', 'unread.entries.slice(-1)', '[]']],
  },
  {
    name: 'For you: keeps an answer that was read',
    tests: ['test/unit/extension/feed/feed-model.test.ts'],
    edits: [['FeedSources.findReadMoves', 'select(answers)', '[]']],
  },
  {
    name: "What's New: says that the user is caught up beside an open flag",
    tests: ['test/unit/extension/feed/whats-new-list.test.ts'],
    edits: [['layOutWhatsNew', 'groups.length === 0', 'groups.length <= 1']],
  },
  {
    name: "What's New: keeps a retracted entry",
    tests: ['test/unit/extension/feed/whats-new-list.test.ts'],
    edits: [['WhatsNewList.dropRemoved', 'this.cardsByKey.delete(key)', 'void key']],
  },
  {
    name: "document: takes a repository's file for one that Share publishes at once",
    tests: ['test/unit/extension/share/document-store.test.ts'],
    edits: [['DocumentStore.find', "path.relative(this.folder, path.dirname(folder)) !== ''", 'false']],
  },
  {
    name: 'state: a rejection looks like an outage',
    tests: EXTENSION,
    edits: [['getFeedState', "sync.lastError === undefined ? offlineState : 'refused'", 'offlineState']],
  },
  {
    name: 'lens: an edited entry counts as shared',
    tests: ['test/unit/extension/language/share-states.test.ts'],
    edits: [['getCurrentState', 'share.sha256 === sha256', 'true']],
  },
  {
    name: 'treats an append that lost a race in a shared log as successful',
    tests: SHARED,
    edits: [
      [
        'SharedEngine.tryStore',
        'if (!(await statements.append(this.state.head, lines, redactedSequences))) return false;',
        'await statements.append(this.state.head, lines, redactedSequences);',
      ],
    ],
  },
  {
    name: 'does not notice that a shared log was restored to an older state',
    tests: SHARED,
    edits: [['SharedEngine.applyRemoteChanges', '!isSameHistory || head.sequence < state.head.sequence ||', '']],
  },
  {
    name: 'reports a rejection when a lost connection may have completed the write',
    tests: SHARED,
    edits: [['SharedEngine.rejectBatch', "mayHaveSucceeded ? 'unknown' : error.outcome", 'error.outcome']],
  },
  {
    name: 'trusts an old PostgreSQL primary that came back alone',
    tests: ['test/integration/postgres/failover.test.ts'],
    edits: [
      ['NodeRegistry.recordHeartbeat', 'if (localNode !== undefined)', 'if (false)'],
      ['NodeRegistry.recordHeartbeat', '} else await', '} else if (false) await'],
    ],
  },
  {
    name: 'uses a built-in SQLite that has no full-text search',
    tests: ['test/integration/cli/command-line/old-node.test.ts'],
    edits: [['loadSqlite', 'probe.exec(FEATURE_PROBE);', '']],
  },
  {
    name: 'finds nothing instead of reporting a cache that cannot be opened',
    tests: ['test/integration/cli/connection/unusable-cache.test.ts'],
    edits: [['requireUsableCache', '|| wasCacheSearched', '|| true']],
  },
  ...[
    ['reopens a hub that nobody was invited to', 'stays private', ['chooseHost', '|| isNeeded', '|| true']],
    [
      'reopens a hub without a protection from the environment',
      'saves no secret',
      ['requireUnsavedFlags', 'missingFlags.length === 0', 'true'],
    ],
    [
      'opens a copy of a hub to the network',
      'pass its options',
      ['readSavedStartOrCopy', 'place !== identifyDirectory(dataDir)', 'false'],
    ],
  ].map(([name, grep, edit]) => ({
    name,
    tests: ['test/integration/hub/background-start.test.ts'],
    grep,
    edits: [edit],
  })),
  {
    name: 'stays healthy with an unusable search index',
    tests: ['test/fault-injection/failure-modes/alerts.test.ts'],
    grep: 'search_index',
    edits: [['IndexService.alertOnFailure', 'error instanceof HubError &&', 'false &&']],
  },
  ...[
    [
      "the admin token registers under a job's name",
      'under their names',
      'ClientAdmin.register',
      'checkNotRepositoryName(registration.project, client);',
      '',
    ],
    [
      'the admin token creates a token',
      'become an operator',
      'checkRepositoryTokenIssuer',
      "caller.credential !== 'machine'",
      'false',
    ],
    [
      'the admin token revokes a token',
      'become an operator',
      'checkRevocation',
      '!revokedClients.some(isRepositoryClient)',
      'true',
    ],
    [
      "the admin token's client invites an operator",
      'become an operator',
      'PeopleAdmin.invite',
      '!reliesOnAdminToken(caller, engine.clients)',
      'true',
    ],
    [
      'a token widens read limits',
      'cannot read the project',
      'checkRepositoryTokenIssuer',
      'isWithin({ origins: [project] }, readLimits)',
      'true',
    ],
    [
      "a token's creator isn't audited",
      'audit record',
      'PeopleAdmin.inviteRepository',
      'getAuditName(caller)',
      "'admin'",
    ],
    [
      "a writer gets an operator's project limit",
      '40 new projects',
      'ClientAdmin.proposeRegistration',
      "?.role === 'operator'",
      ' !== undefined',
    ],
    [
      'a failed invitation rotates a token',
      'failed invitation',
      'PeopleAdmin.inviteRepository',
      'userOptions.some((option) => option !== undefined)',
      'false',
    ],
    [
      'a retracted draft blocks a merged rule',
      'retracted draft',
      'planMergedRules',
      'isBlocked || isWithheldRule',
      'isWithheld || isWithheldRule',
    ],
    [
      'a job publishes retracted text',
      'retracted draft',
      'isWithheldRuleText',
      '!withheldVersions.has(ruleId)',
      'true',
    ],
    [
      "a working copy overrides a job's report",
      'adoption report',
      'selectAdoptionVersions',
      '!reviewedProjects.has(version.origin)',
      'true',
    ],
  ].map(([name, grep, ...edit]) => ({
    name: `reviewed: ${name}`,
    tests: ['test/integration/conformance/permissions/one-node.test.ts'],
    grep,
    edits: [edit],
  })),
  ...[
    ['a copy replaces the original', 'by a copy', 'readLocalEntries', 'blockDuplicates(localEntries)', 'localEntries'],
    ['the editor shares a copy', 'by a copy', 'planWholeText', 'blocker !== undefined &&', 'false &&'],
    ['a moved entry is retired', 'when moved, with an', 'compareEntries', ', ...moveMessages.keys()', ''],
  ].map(([name, grep, ...edit]) => ({
    name: `entry files: ${name}`,
    tests: ['test/integration/cli/sharing/copied-and-moved-entries.test.ts'],
    grep,
    edits: [edit],
  })),
  {
    name: 'talks to a node of another version',
    tests: ['test/integration/conformance/engine/raft-cluster.test.ts'],
    grep: 'its own version',
    edits: [['findVersionMismatch', 'local.commandVersion === peer.commandVersion', 'true']],
  },
  {
    name: 'lets an older hub start in a data directory that this one has used',
    tests: ['test/integration/hub/data-format.test.ts'],
    edits: [['openStore', 'meta.format < DATA_FORMAT', 'false']],
  },
  {
    name: 'omits the read limits of agents from the client list',
    tests: ['test/integration/hub/mcp-endpoint-limits.test.ts'],
    edits: [['listAgents', 'is_agent === true', 'false']],
  },
  {
    name: 'lets an older hub keep using its database',
    tests: ['test/integration/postgres/database-outages.test.ts'],
    grep: 'locks out older hubs',
    edits: [['connectFirstTime', 'opened.isOlder', 'false']],
  },
  {
    name: 'sends the full history to a new client that requests recent entries',
    tests: ['test/integration/hub/publish-listen.test.ts'],
    edits: [['findLastBefore', 'lastMatch === undefined ?', 'true ?']],
  },
  {
    name: "a new node counts earlier days' entries toward today's quota",
    tests: ['test/unit/hub/server/admission-rules.test.ts'],
    edits: [['DailyQuota.countLines', 'if (!received_at.startsWith(this.day)) continue;', '']],
  },
  {
    name: 'pads a short answer with poor results',
    tests: ['test/unit/core/reading/search/answer.test.ts'],
    edits: [['selectResults', 'relevance >= minRelevance', 'true']],
  },
  {
    name: 'shows a part of a script as if it were all of it',
    tests: ['test/unit/core/reading/search/passages.test.ts'],
    edits: [['layOut', 'splitsCode(end) ?', 'false ?']],
  },
  {
    name: 'leaves the row that a query names out of a passage',
    tests: ['test/unit/core/reading/search/passages.test.ts'],
    edits: [['TableCompleter.complete', 'named.every((row) => shown.includes(row))', 'true']],
  },
  {
    name: 'shows some rows of a table as if they were all of it',
    tests: ['test/unit/core/reading/search/passages.test.ts'],
    edits: [['markGaps', 'return isCut ?', 'return false ?']],
  },
  {
    name: "hides a sentence in the argument of a site's tag",
    tests: ['test/unit/core/reading/lexer/constructs.test.ts'],
    edits: [['isLayout', 'LAYOUT_KEY.test(key) && WORD.test(value)', 'LAYOUT_KEY.test(key)']],
  },
  {
    name: "compares a query with guides that its reader can't read",
    tests: ['test/unit/hub/semantic/guide-vectors.test.ts'],
    edits: [['GuideVectors.findSimilar', 'this.listPages(projects)', 'this.listPages([...this.projects.keys()])']],
  },
  {
    name: 'keeps the vectors of a redacted guide',
    tests: ['test/integration/semantic/guides.test.ts'],
    edits: [['GuideStore.write', 'this.onWrite?.(', 'changes.removed.length > 0 || this.onWrite?.(']],
  },
  {
    name: "dates a shallow clone's guides by its first commit",
    tests: ['test/integration/cli/reading/guides.test.ts'],
    edits: [
      ['readLooseHead', "if (fs.existsSync(path.join(commonDir, 'shallow'))) return NO_HISTORY;", ''],
      ['readLastChanges', "!== 'false'", '=== undefined'],
    ],
  },
  {
    name: "takes a spelling from an entry that the reader can't see",
    tests: ['test/unit/core/reading/search/corrections.test.ts'],
    edits: [['Search.listVisibleTexts', 'matchesFilter(entry, [], this.filter)', 'true']],
  },
  {
    name: 'sends a query to a hub on another machine without consent',
    tests: ['test/integration/hub/semantic-fallbacks.test.ts'],
    edits: [['getQueryAccess', ' && isOnThisMachine(connection, purpose)', '']],
  },
  {
    name: "takes one consent for another, and sends an agent's query to the hub",
    tests: ['test/integration/cli/reading/hub-guides.test.ts'],
    edits: [['getConsentPath', 'env, purpose,', "env, 'guide-search',"]],
  },
  {
    name: 'finds an accented word only if the query has the accent',
    tests: ['test/unit/core/reading/search/search.test.ts'],
    edits: [['foldWord', 'stripAccents(', '(']],
  },
  {
    name: "an upgrade doesn't index the cache's entries",
    tests: ['test/unit/core/machine/cache-db/rebuild-cache.test.ts'],
    grep: 'is then like a new one',
    edits: [['rebuildCache', 'select sequence from entries', 'select sequence from entries limit 0']],
  },
  {
    name: "the feed's stored counts miss a new import",
    tests: ['test/unit/core/machine/cache-db/partial-indexes.test.ts'],
    edits: [['selectCountedSequence', "=== state['added']", '!== null']],
  },
  {
    name: 'the status skips its sync although the hub has changed',
    tests: ['test/integration/cli/connection/not-modified-check.test.ts'],
    edits: [['loadLastSync', 'etag === hello.etag', 'true']],
  },
  {
    name: "a retraction leaves an entry's term counts in the cache",
    tests: ['test/unit/core/machine/cache-db/term-counts.test.ts'],
    edits: [['removeFromIndex', 'delete from term_counts where sequence = ?', 'select ?']],
  },
  {
    name: 'a command forgets the addresses that a hub advertises',
    tests: ['test/fault-injection/failure-modes/advertised-addresses.test.ts'],
    edits: [['saveAdvertisedAddresses', 'filterUsableAddresses(hello.cluster)', '[]']],
  },
  {
    name: 'does not log an alert',
    tests: ['test/fault-injection/failure-modes/alerts.test.ts'],
    grep: 'certificate',
    edits: [['Alerts.list', 'this.log.warn(', 'void (']],
  },
  {
    name: 'does not notice that a full disk has space again',
    tests: ['test/fault-injection/failure-modes/alerts.test.ts'],
    grep: 'disk_full$',
    edits: [['openFileEngine', '!loop.isClosing', 'false']],
  },
  {
    name: 'silently replaces a lost hub key',
    tests: ['test/fault-injection/failure-modes/lost-hub-key.test.ts'],
    edits: [['rejectNewKey', 'clientCount === 0', 'clientCount >= 0']],
  },
  {
    name: 'shares the title in a reference',
    tests: ['test/integration/cli/writing/entry-references.test.ts'],
    grep: 'only to users',
    edits: [['readContents', 'removeReferenceTitles(', 'String(']],
  },
  {
    name: 'shows the title of a referenced entry to a user who may not read it',
    tests: ['test/integration/cli/writing/entry-references.test.ts'],
    grep: 'only to users',
    edits: [['selectReferencedEntry', ' and ${READABLE_CONDITION}`', '`']],
  },
  {
    name: 'shares an entry without the section that was typed below it',
    tests: ['test/integration/cli/sharing/local-changes.test.ts'],
    grep: 'holds back only that entry',
    edits: [['requireWholeEntry', 'step.version === undefined', 'true']],
  },
  {
    name: 'a new clone shares a retracted first version again after a revert',
    tests: ['test/integration/cli/sharing/retracted-elsewhere.test.ts'],
    grep: 'back in the file after a revert',
    edits: [['StateResolver.isUnseenFirstVersion', 'isUnseen && ', 'false && ']],
  },
  {
    name: 'does not list the entries that copied a retracted title',
    tests: ['test/compat/retractions.test.ts'],
    grep: 'until they are cleaned',
    edits: [['LogSummary.readNewLines', 'this.indexCopies(line);', '']],
  },
  {
    name: 'lists copies in projects that the user may not read',
    tests: ['test/integration/cli/writing/entry-references.test.ts'],
    grep: 'full copy',
    edits: [['findCopiesOnHub', ' && isVisible(author, entry)', '']],
  },
  {
    name: 'shares an edit from a branch that lacks the newest version',
    tests: ['test/integration/cli/sharing/outdated-versions.test.ts'],
    grep: 'no command or tool',
    edits: [['VersionHistory.findBaseAfterOwnVersion', '.some(isNewer)', '.some(() => false)']],
  },
  {
    name: 'lets a branch from before a revert undo it',
    tests: ['test/integration/cli/sharing/outdated-versions.test.ts'],
    grep: 'a revert is shared',
    edits: [['containsNewestVersion', '!hashes.includes(hash) ||', 'true ||']],
  },
  {
    name: 'lets publish --merged on an old branch undo a correction',
    tests: ['test/integration/cli/sharing/outdated-versions.test.ts'],
    grep: 'shallow clone',
    edits: [
      [
        'isBehindDefaultBranch',
        'if (defaultBranch === undefined) return ',
        'if (defaultBranch === undefined) return false && ',
      ],
    ],
  },
  {
    name: 'sends a queued version after a newer one has reached the hub',
    tests: ['test/integration/cli/sharing/outdated-versions.test.ts'],
    grep: 'queued offline',
    edits: [['sendNextBatch', 'rejections.length === 0', 'true']],
  },
  {
    name: 'leaves a resent old version as the newest one',
    tests: ['test/integration/cli/sharing/outdated-versions.test.ts'],
    grep: 'a resend',
    edits: [['OutdatedVersions.resolveConflicts', 'of gaps)', 'of gaps.slice(0, 0))']],
  },
  {
    name: 'truncates an intact last line that lacks a trailing newline',
    tests: ['test/fault-injection/failure-modes/corrupt-log.test.ts'],
    grep: 'without a trailing newline',
    edits: [
      [
        'appendMissingNewline',
        'if ((await log.size()) !== length - 1) return false;',
        'if (Date.now() > 0) return false;',
      ],
    ],
  },
  {
    name: 'cache: an abandoned database keeps retracted text',
    tests: ['test/compat/caches.test.ts'],
    grep: 'another subscription',
    edits: [['pruneCaches', '!usedFileNames.has(name)', 'false']],
  },
  {
    name: "cache: other projects' databases keep retracted text",
    tests: ['test/security/retracted-copies.test.ts'],
    grep: 'after sync',
    edits: [['EntryCache.erase', '!fs.existsSync(this.file)', 'true']],
  },
  {
    name: "cache: other projects' exports keep retracted text",
    tests: ['test/security/retracted-copies.test.ts'],
    grep: 'after sync',
    edits: [['eraseFromExport', 'types.length === 0', 'true']],
  },
  {
    name: 'cache: the files of version 0.1 keep their text',
    tests: ['test/unit/core/client/cache/project-cache.test.ts'],
    grep: 'version 0.1 stored',
    edits: [['removeReceivedFiles', 'NAMES.has(name)', 'false']],
  },
  {
    name: "cache: other clones' ledgers keep retracted text",
    tests: ['test/security/retracted-copies.test.ts'],
    grep: 'other clones',
    edits: [['eraseFromLedger', 'files.length === 0', 'true']],
  },
  {
    name: 'cache: a late upgrade restores retracted text',
    tests: ['test/compat/caches.test.ts'],
    grep: 'upgrades later',
    edits: [['addUnlessRetracted', '!retractedKeys.has(entryKey(entry))', 'true']],
  },
  {
    name: 'cache: retract omits a journal that holds the text',
    tests: ['test/security/retracted-copies.test.ts'],
    grep: 'are listed',
    edits: [['journalContains', 'return true', 'return false']],
  },
  {
    name: 'cache: a revoked project reads the shared cache',
    tests: ['test/integration/cli/connection/shared-cache.test.ts'],
    grep: 'revoked',
    edits: [
      ['SyncConnector.connect', "(isTokenRejected || result.code === 'sign_in_expired') && !signal.aborted", 'false'],
    ],
  },
  {
    name: 'cache: an unapproved project reads the shared cache',
    tests: ['test/integration/cli/connection/shared-cache.test.ts'],
    grep: 'approves',
    edits: [['SyncSession.listen', 'await writer.freeze()', 'void 0']],
  },
  {
    name: 'cache: a new subscription starts with an empty cache',
    tests: ['test/integration/cli/connection/shared-cache.test.ts'],
    grep: 'subscription',
    edits: [['copySubscribedEntries', 'targetCache.file === sourceCache.file', 'true']],
  },
  ...[
    ['reports old violations as new', 'findAddedFindings', 'previousByKey.get(key) ?? []', '[]'],
    ['blames the wrong one of two identical lines', 'CONTEXT_WINDOWS', '[32, 16, 8, 4, 2, 1]', '[0]'],
    ['accepts an ignore comment without a reason', 'applyIgnores', "reason !== ''", 'true'],
    ['applies an expired exception', 'createRuleSet', 'exception.until < today', 'false'],
    ['applies a shadowed rule', 'createRuleSet', 'localRule === undefined', 'true'],
    ['applies an on-demand rule everywhere', 'resolveScope', '!isOnDemandByDefault(file)', 'true'],
    ['ignores excluding globs', 'compileGlobs', '!isExcluded(path)', 'true'],
    ['compiles huge repetitions', 'estimateSize', 'lastAtomSize * (repeatCount - 1)', '0'],
    ['lets a skipped match hide a later one', 'findUnskippedMatch', 'span.end - offset', 'text.length'],
    ['lets a change mark its own file as generated', 'isGeneratedCode', '[text, ...previousTexts]', '[text]'],
    ['confuses combined patterns', 'createPatternFilter', 'simplePatterns[index]', 'simplePatterns[index + 1]'],
  ].map(([name, ...edit]) => ({ name: `rules: ${name}`, tests: ['test/unit/core/rules'], edits: [edit] })),
  ...[
    ['skips text with a NUL byte', 'coverage', 'NUL bytes', 'looksBinary', 'BINARY_SIGNATURE.test(sample)', 'true'],
    [
      'excuses a file that moves into scope',
      'coverage',
      'moves into',
      'findNewlyAppliedRules',
      '!previousRuleIds.has(id)',
      'false',
    ],
    [
      'misses a changed rule',
      'weakening',
      'lowers a severity',
      'areRulesCommitted',
      'isSameOnDisk(repository, entry)',
      'true',
    ],
    ['accepts an imitated update', 'weakening', 'only imitates', 'agreesWithSource', '!differingIds.has(id)', 'true'],
  ].map(([name, file, grep, ...edit]) => ({
    name: `rules: check ${name}`,
    tests: [`test/integration/cli/checks/check-${file}.test.ts`],
    grep,
    edits: [edit],
  })),
  ...[
    ['treats an unstaged move as a new file', 'addUntrackedFiles', '[...moves, ...deletedFiles]', 'deletedFiles'],
    [
      'reads the working tree for --staged',
      'listChangedFiles',
      "selection.staged === true ? '--cached'",
      "false ? '--cached'",
    ],
    ['ignores the index of a pre-commit hook', 'buildGitEnvironment', 'findHookIndex(repository, env)', 'undefined'],
    ['passes when Git fails', 'streamGit', 'reason !== undefined', 'false'],
    [
      'passes with an invalid rule',
      'listRuleProblems',
      '...rules.problems.filter(',
      '...rules.problems.slice(0, 0).filter(',
    ],
    ['lets a file name forge a workflow command', 'formatCheckAnnotations', '/[%\\n]/g', '/%/g'],
  ].map(([name, ...edit]) => ({
    name: `rules: check ${name}`,
    tests: ['test/integration/cli/checks/check.test.ts'],
    edits: [edit],
  })),
  {
    name: 'following: followers get drafts that are not on the main branch',
    tests: ['test/integration/cli/rules/share-rules.test.ts'],
    grep: 'count only',
    edits: [['isVersionInEffect', 'isReviewRequired ? isReviewed', 'false ? isReviewed']],
  },
  {
    name: 'following: a source that the token cannot read looks empty',
    tests: ['test/integration/cli/rules/share-rules.test.ts'],
    grep: 'loses access',
    edits: [['readRuleLogs', 'assertReadable(session, project)', 'void 0']],
  },
  {
    name: 'following: an old CI job rolls rules back',
    tests: ['test/integration/cli/rules/share-rules.test.ts'],
    grep: 'old job',
    edits: [['planMergedRules', 'return !isOutdated;', 'return true;']],
  },
  {
    name: 'following: a rule file with a typo is shared as deleted',
    tests: ['test/integration/cli/rules/share-rules.test.ts'],
    grep: 'by a typo',
    edits: [['listRuleItems', 'errors.length > 0', 'false']],
  },
  {
    name: 'following: a typo in a Git source deletes the pinned rule',
    tests: ['test/integration/cli/rules/follow-git-rules.test.ts'],
    grep: 'because of a typo',
    edits: [['planSourceUpdate', 'if (pinnedVersion !== undefined) rules.push', 'if (false) rules.push']],
  },
  {
    name: 'following: any Git transport is accepted',
    tests: ['test/integration/cli/rules/follow-git-rules.test.ts'],
    grep: 'other transports',
    edits: [['classifyGitAddress', 'URL_ADDRESS.test(address)', 'true']],
  },
  {
    name: 'following: an edited followed file is trusted',
    tests: ['test/unit/core/rules/generated-files.test.ts'],
    grep: 'damaged',
    edits: [['parseFollowedFile', "readHeaderField('checksum') !==", "false && readHeaderField('checksum') !=="]],
  },
  {
    name: 'following: a glob can end the block in AGENTS.md',
    tests: ['test/unit/core/rules/generated-files.test.ts'],
    grep: 'the index fits',
    edits: [['toCodeSpan', ': neutralizeMarkers(text)', ': text']],
  },
  {
    name: 'change rules: the branch accuses a file that it added',
    tests: ['test/unit/core/rules/evaluate-change.test.ts'],
    grep: 'lets the branch excuse',
    edits: [['selectChanges', 'branch.get(path) === type', 'branch.has(path)']],
  },
  {
    name: "change rules: a bot's commit exempts a person's change to the same file",
    tests: ['test/integration/cli/checks/check-change-conditions.test.ts'],
    grep: 'only the bot has changed it',
    edits: [['findExemptFiles', '!exemptChangeSets.has(changeSet)', 'false']],
  },
  {
    name: "stop hook: the agent is blamed for moving the user's violation",
    tests: ['test/integration/agents/stop-hook.test.ts'],
    grep: 'blame the agent for moving',
    edits: [['selectNewFindings', '[...poolsByLocation.values()].flat()', 'knownFindings.slice(0, 0)']],
  },
  {
    name: 'fixes: a fix rewrites bytes that were not decoded',
    tests: ['test/integration/cli/checks/fix-property.test.ts'],
    edits: [['encodeFix', '.equals(bytes)', '']],
  },
  {
    name: 'fixes: a second run changes the file again',
    tests: ['test/integration/cli/checks/fix-property.test.ts'],
    edits: [['findRepeatedFix', '&& isFixable(violation)', '&& false']],
  },
  {
    name: 'move: a proof that another server relays is accepted',
    tests: ['test/security/hub-behind-proxy.test.ts'],
    grep: 'merely claims',
    edits: [['identifyServer', 'proof?.addresses.includes(address) === true', 'proof !== undefined']],
  },
  {
    name: 'diagrams: the worker can send requests',
    tests: ['test/integration/web/record-text.test.ts'],
    grep: 'hostile diagram',
    edits: [['serveDiagramScript', `"default-src 'none'"`, `'default-src *'`]],
  },
  {
    name: "links: a symbolic link leads out of an entry's project",
    tests: ['test/integration/web/entry-links.test.ts'],
    grep: 'lists where its paths lead',
    edits: [['findInCheckouts', 'isInside && ', '']],
  },
  {
    name: "web UI: a restricted reader gets another reader's index of a project",
    tests: ['test/integration/web/project-pages.test.ts'],
    grep: 'shows no trace',
    edits: [['ProjectIndex.load', '[project, toLimitParams(view.reader)]', '[project]']],
  },
  {
    name: 'failover: a client stays on a node that has no leader',
    tests: ['test/integration/cluster/partitioned-clients.test.ts'],
    edits: [['openFirstReachable', '!session.isLeaderless', 'true']],
  },
  {
    name: 'erasure: a mirror publishes an erased line',
    tests: ['test/integration/hub/erased-lines.test.ts'],
    grep: 'any markup',
    edits: [['listWithheldLines', 'withheld.isEmpty', 'true']],
  },
  {
    name: "erasure: the hub doesn't remember what it erases",
    tests: ['test/integration/hub/erased-lines.test.ts'],
    grep: 'share job',
    edits: [['rememberLines', 'texts.length > 0', 'false']],
  },
  {
    name: "secrets: any value after a request's label is harmless",
    tests: ['test/unit/core/model/protocol/harmless-values.test.ts'],
    grep: 'resembles a request',
    edits: [['isIdentifier', 'UUID_VALUE.test(text)', 'true']],
  },
  {
    name: 'postgres: a hub creates tables that exist',
    tests: ['test/integration/postgres/managed-database.test.ts'],
    grep: 'no CREATE privilege',
    edits: [['addMissingTables', 'await hasTable(connection, `${schema}.${table}`)', 'false']],
  },
  {
    name: "sign-in: a client's secret is sent in only one way",
    tests: ['test/security/web-client.test.ts'],
    grep: 'keeps the code',
    edits: [['requestTokens', '!mayBeWrongMethod(rejection)', 'true']],
  },
];
