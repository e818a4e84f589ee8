// Mutants that hide a cluster's failures, or weaken a hub's sign-in and backups. See mutants.mjs for the format.

const MUTANTS = [
  {
    name: 'notes: an upgraded cache never gets those that it lacks',
    tests: ['test/integration/cli/connection/missing-notes.test.ts'],
    edits: [['fetchMissingNotes', 'replaceNotes(progress, marks)', 'replaceNotes(progress, [])']],
  },
  {
    name: 'notes: they outlive their entry',
    tests: ['test/security/erased-notes.test.ts'],
    grep: 'go with their entry',
    edits: [['eraseNotesOf', 'notes.length === 0', 'true']],
  },
  {
    name: 'notes: an erased answer revives its flag',
    tests: ['test/unit/hub/engine/mark-entries.test.ts'],
    grep: 'an erased answer is repeated',
    edits: [['eraseNote', 'await decidesFlag(eraser, note)', 'false']],
  },
  {
    name: 'a backup is enough to forge a session',
    tests: ['test/security/restore-access.test.ts'],
    grep: 'nothing in a backup',
    edits: [['RunningHub.getSigningKey', 'config.cluster?.secret ?? this.adminToken.digest', "''"]],
  },
  {
    name: 'a node without a quorum is ready',
    tests: ['test/integration/cluster/failure-modes.test.ts'],
    grep: 'if a majority hangs',
    edits: [
      ['NodeHealth.findWriteFailure', 'if (isCutOff) return', 'if (isCutOff) return undefined; if (false) return'],
    ],
  },
  {
    name: 'a proxy that reaches the hub over TLS counts as local',
    tests: ['test/integration/hub/load-balancers.test.ts'],
    grep: 'any forwarding header',
    edits: [['isFromProxy', 'FORWARDING_HEADER.test(name)', 'false']],
  },
  {
    name: 'an authenticated request in flight is evicted',
    tests: ['test/integration/hub/load-balancers.test.ts'],
    grep: 'never evicts',
    edits: [['UnauthenticatedConnections.markAuthenticated', 'this.dequeue(connection);', '']],
  },
  {
    name: 'a lost node raises no alert',
    tests: ['test/fault-injection/failure-modes/alerts.test.ts'],
    grep: 'node_unreachable',
    edits: [['NodeHealth.listPeerAlerts', 'return peerMonitor.alerts', 'return []']],
  },
  {
    name: "a recovered cluster's old nodes keep working",
    tests: ['test/integration/cluster/lost-majority.test.ts'],
    grep: 'recovers a single survivor',
    edits: [['SplitCheck.handleRecovery', 'this.replacedBy = address;', '']],
  },
  {
    name: 'an old node forgets the recovery when it restarts',
    tests: ['test/integration/cluster/lost-majority.test.ts'],
    grep: 'recovers a single survivor',
    edits: [['SplitCheck.handleRecovery', 'this.saveReplacement(address)', 'Promise.resolve()']],
  },
  {
    name: 'a server without the secret can claim a recovery',
    tests: ['test/unit/hub/cluster/peers/peer-link.test.ts'],
    grep: 'believes who refused',
    edits: [['PeerLink.checkHandshakeResponse', 'isProved(refuser.mac, refuser.identity)', 'true']],
  },
  {
    name: 'a list of repositories takes over a project',
    tests: ['test/integration/cli/ci/ci-sign-in.test.ts'],
    grep: 'takes over an existing project',
    edits: [['checkLink', '!mayTakeOver', 'false']],
  },
  {
    name: 'an exit loses the new refresh token',
    tests: ['test/integration/cli/connection/sign-in.test.ts'],
    grep: 'being exchanged',
    edits: [['exitWhenSafe', 'pendingTasks.size === 0', 'true']],
  },
  {
    name: 'an expired sign-in empties the cache',
    tests: ['test/integration/cli/connection/sign-in.test.ts'],
    grep: 'leaves what the agent found',
    edits: [['CacheWriter.saveAuthorizedPosition', 'if (this.isAuthorized)', 'if (false)']],
  },
  {
    name: 'an expired sign-in keeps its web UI session',
    tests: ['test/integration/cli/connection/sign-in.test.ts'],
    grep: 'then loses the feed',
    edits: [['WebUiSignIn.identify', 'hasExpired(session.identity.expiresAt)', 'false']],
  },
  {
    name: 'an unreachable source confirms an update',
    tests: ['test/integration/cli/checks/check-weakening.test.ts'],
    grep: 'keeps the notice',
    edits: [['confirmUpdate', "return 'unreachable'", "return 'confirmed'"]],
  },
];

export const operationsMutants = MUTANTS.map((mutant) => ({ ...mutant, name: `operations: ${mutant.name}` }));
