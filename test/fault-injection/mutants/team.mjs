// Mutants that mislead a team. See mutants.mjs for the format.

/** The team simulation must catch these by itself. */
const MUTANTS = [
  {
    name: 'a stale copy counts as an edit',
    edits: [['getShareState', "match === 'older' ? 'behind'", "match === 'older' ? 'edited'"]],
  },
  {
    name: 'the editor offers to share a stale copy',
    edits: [['lensTitle', 'behind: `', 'behind: `Share again · ']],
  },
  {
    name: 'the context packet has outdated text without a note',
    edits: [
      ['formatShareNote', "note === undefined ? ''", "true ? ''"],
      ['renderNewerVersion', 'version?.content === undefined', 'true'],
    ],
  },
  {
    name: 'a deletion is shared without asking',
    edits: [['runDelete', 'canRetire && (flags.share === true ||', 'canRetire && (true ||']],
  },
  {
    name: "an edit overwrites a teammate's newer version",
    edits: [['planWholeText', 'if (shouldReplace || !isOutdated) return step;', 'if (step) return step;']],
  },
];

const PLANS = 'test/integration/modules/client/operations/plans.test.ts';
const LATE_SENDING = 'test/integration/modules/client/operations/late-sending.test.ts';
const HISTORIES = 'test/integration/modules/client/share-states/histories.test.ts';
const VIEWS = 'test/unit/core/reading/view/entry-view.test.ts';

/** The table tests must catch these. */
const TABLE_MUTANTS = [
  {
    name: 'plan table: a change sends a private edit',
    tests: [PLANS],
    grep: 'an agent corrects',
    edits: [['guardPartialChange', '!differsApartFrom(fields, item, sharedTexts)', 'true']],
  },
  {
    name: 'plan table: an edit shares a retracted entry again',
    tests: [PLANS],
    grep: 'as part of the edit',
    edits: [['planAfterRetraction', 'isDeliberate && (shouldReplace || isOwn)', 'true']],
  },
  {
    name: 'plan table: an outdated edit is sent without a question',
    tests: [PLANS],
    grep: 'just edited',
    edits: [['planWholeText', 'shouldReplace || !isOutdated', 'true']],
  },
  {
    name: 'sending table: a queued edit repeats retracted text',
    tests: [LATE_SENDING],
    grep: 'an edit arrives',
    edits: [['OutdatedVersions.applyNewRetractions', 'ledger.get(id)?.redacted === true', 'true']],
  },
  {
    name: 'state table: an edit overwrites a correction in a stash',
    tests: [HISTORIES],
    grep: 'earlier stash',
    edits: [
      ['VersionHistory.findBaseAfterOwnVersion', 'listStashCommits(project.root, this.askGit)', 'Promise.resolve([])'],
    ],
  },
  {
    name: "state table: undoing a deletion overwrites a teammate's edit",
    tests: [HISTORIES],
    grep: 'undoing its deletion',
    edits: [['VersionHistory.findBase', 'if (isOwnRemoval &&', 'if (false &&']],
  },
  {
    name: 'view table: readers get the text of a draft edit',
    tests: [VIEWS],
    grep: 'a draft edit',
    edits: [['describeReceived', 'isNewest ? shown :', 'isNewest ? version :']],
  },
  {
    name: 'view table: a replaced entry stays current in its checkout',
    tests: [VIEWS],
    grep: 'a shared replacement',
    edits: [['gatherStageFacts', 'isReplacedOnHub(facts)', 'false']],
  },
];

const SHARING = 'test/integration/cli/sharing';

/** Few seeds of the simulation reach these, so tests with two clones must catch them. */
const CLONE_MUTANTS = [
  {
    name: 'clones: a share is silent about a rejected entry that was queued earlier',
    tests: [`${SHARING}/queued-earlier.test.ts`],
    edits: [['describeEarlierRejections', '!ownIds.has(entry.id)', 'false']],
  },
  {
    name: 'clones: a longer title passes for a deleted entry',
    tests: [`${SHARING}/deleted-elsewhere.test.ts`],
    grep: 'later commits refer|later title contains',
    edits: [['listAdditionsAndDeletions', 'readTitle(line) === title', 'readTitle(line) !== undefined']],
  },
  {
    name: 'clones: a new clone loses an entry whose middle version was retracted',
    tests: [`${SHARING}/retracted-middle-version.test.ts`],
    grep: 'in a new clone',
    edits: [['selectProjectEntries', "typeof supersedes === 'string'", 'false']],
  },
  {
    name: 'clones: a revert brings back retracted text that came through Git',
    tests: [`${SHARING}/retracted-elsewhere.test.ts`],
    grep: 'does not take a return',
    edits: [['recognizeUnseenVersion', 'versions.length < 2', 'true']],
  },
  {
    name: 'clones: an edit of the second of two retracted versions is shared',
    tests: [`${SHARING}/retracted-elsewhere.test.ts`],
    grep: 'rejects an edit of',
    edits: [['hasUnseenSuccessor', 'texts.slice(0, baseIndex)', '[]']],
  },
  {
    name: "clones: making a teammate's draft count is enough to share it after a retraction",
    tests: [`${SHARING}/retracted-elsewhere.test.ts`],
    grep: 'made the draft count',
    edits: [['isOwnRetraction', ' && old.received_at === undefined', '']],
  },
  {
    name: 'clones: a retracted line that Git has merged into the correction is shared',
    tests: [`${SHARING}/retracted-elsewhere.test.ts`],
    grep: 'Git has merged it into',
    edits: [['StateResolver.repeatsRetractedLine', 'addedLines.has(line)', 'false']],
  },
  {
    name: "clones: an edit can't have the status of a retracted text",
    tests: [`${SHARING}/retracted-elsewhere.test.ts`],
    grep: 'repeat its status',
    edits: [['StateResolver.repeatsRetractedLine', ' && !isBookkeepingField(readLabelKey(line))', '']],
  },
  {
    name: "clones: an edit can't have a line that a retracted text shared with an earlier version",
    tests: [`${SHARING}/retracted-elsewhere.test.ts`],
    grep: 'repeat its status',
    edits: [['StateResolver.repeatsRetractedLine', ' && !sharedLines.has(line)', '']],
  },
  {
    name: "clones: the merge driver ignores the length of Git's markers",
    tests: ['test/integration/cli/branches/branches.test.ts'],
    grep: 'writes and recognizes markers',
    edits: [['runMergeDriver', 'args[4] ?? ', '']],
  },
];

export const teamMutants = [
  ...MUTANTS.map((mutant) => ({
    ...mutant,
    name: `team: ${mutant.name}`,
    tests: ['test/fault-injection/team/team.test.ts'],
  })),
  ...TABLE_MUTANTS,
  ...CLONE_MUTANTS,
];
