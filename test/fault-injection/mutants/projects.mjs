// Mutants of how a project starts, and of which of its files and rules count. See mutants.mjs for the format.

const CLI = 'test/integration/cli';

export const projectMutants = [
  {
    name: 'layout: a new project with a remote keeps each type in one file',
    tests: [`${CLI}/setup/one-file-per-entry.test.ts`],
    grep: 'is the default',
    edits: [['startsWithOneFilePerEntry', '.length > 0', '.length < 0']],
  },
  {
    name: 'names: two unrelated repositories become one project',
    tests: [`${CLI}/setup/projects.test.ts`],
    grep: 'its own name',
    edits: [['checkNameIsFree', "comparisons.includes('same')", 'true']],
  },
  {
    name: 'names: a shallow clone joins an unrelated repository',
    tests: [`${CLI}/setup/projects.test.ts`],
    grep: 'by their remotes',
    edits: [['checkNameIsFree', "comparisons.includes('other_remote')", 'false']],
  },
  {
    name: "names: a subfolder replaces another project's token",
    tests: [`${CLI}/setup/projects.test.ts`],
    grep: 'replace the repository token',
    edits: [['requestRepositoryToken', 'folder === undefined', 'true']],
  },
  {
    name: 'names: a second clone becomes a second project',
    tests: [`${CLI}/setup/projects.test.ts`],
    grep: 'joins the project of another clone',
    edits: [['listSameRemote', "match === 'remote'", 'false']],
  },
  {
    name: "names: the share job uses another repository's token",
    tests: [`${CLI}/sharing/job-checkout.test.ts`],
    grep: 'follows a rewrite and a move',
    edits: [['findForeignCheckout', 'if (accepted)', 'if (true)']],
  },
  {
    name: 'names: erased text returns under a new title',
    tests: ['test/unit/hub/engine/returning-text.test.ts'],
    grep: 'is rejected if it was',
    edits: [['listRemembered', "body !== ''", 'false']],
  },
  {
    name: 'import: a named file in a private folder is imported',
    tests: [`${CLI}/sharing/private-files.test.ts`],
    grep: 'imports no named file',
    edits: [['skipPrivateFiles', '!files.some(isInPrivatePlace)', 'true']],
  },
  {
    name: 'drafts: a single-branch clone shares nothing as a draft',
    tests: [`${CLI}/branches/draft-endings.test.ts`],
    grep: 'single-branch clone',
    edits: [['findDraftBranch', 'remote === undefined', 'true']],
  },
  {
    name: 'drafts: followers get the draft of a rule',
    tests: [`${CLI}/branches/rule-drafts.test.ts`],
    grep: 'while another branch has a draft',
    edits: [['isVersionInEffect', 'version.meta?.draft === undefined', 'true']],
  },
  {
    name: 'rules: a misread rule stays valid',
    tests: ['test/unit/core/rules/formats/misread-rules.test.ts'],
    grep: 'is invalid in any rule folder',
    edits: [['parseRuleFile', 'else if (isLenient)', 'else if (true)']],
  },
  {
    name: 'files: a main file is read in only one letter case',
    tests: [`${CLI}/writing/misnamed-files.test.ts`],
    grep: 'any letter case',
    edits: [['listSpellings', 'names.length === 0', 'true']],
  },
  {
    name: 'files: stray entries in a subfolder are ignored',
    tests: [`${CLI}/writing/misnamed-files.test.ts`],
    grep: 'are named by status',
    edits: [['listStrayCandidates', 'isKeptFolder(file)', 'true']],
  },
  {
    name: 'reach: a hidden entry is reported as visible',
    tests: [`${CLI}/sharing/reported-reach.test.ts`],
    grep: 'hidden or erased',
    edits: [['BatchPublisher.addWithheldMark', '!hiddenEntries.isWithheld(version)', 'true']],
  },
  {
    name: 'reach: a draft is said to clear a flag',
    tests: [`${CLI}/sharing/reported-reach.test.ts`],
    grep: 'a flag stays',
    edits: [['DraftMarker.mark', "step.clearsFlag === 'version'", 'false']],
  },
];
