// Mutants that mislead a team, which the team simulation must catch by itself. See mutants.mjs for the format.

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

export const teamMutants = MUTANTS.map((mutant) => ({
  ...mutant,
  name: `team: ${mutant.name}`,
  tests: ['test/fault-injection/team/team.test.ts'],
}));
