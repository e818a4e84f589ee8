/** The procedure with which the user's own agent turns written guidelines into rules. ctx itself calls no model. */

export const DRAFT_SKILL_NAME = 'draft-rules';

export const DRAFT_SUMMARY = "Turn this project's written guidelines into rules that ctx can check";

/**
 * The skill is committed to the user's repository and outlives the ctx version that wrote it, so it leaves the
 * reference to `ctx rules --draft`. It is ASCII, because agents' files are edited as bytes.
 */
export const DRAFT_SKILL = `---
name: ${DRAFT_SKILL_NAME}
description: Turn a project's written guidelines (AGENTS.md, CLAUDE.md, CONTRIBUTING.md, Cursor or Copilot rules) into ctx rules that ctx check enforces. Use when the user asks to turn guidelines, conventions or instructions into rules or checks.
---

# Draft ctx rules from guidelines

Run \`ctx rules --draft\` first, and follow what it prints. It lists this project's guideline files, the settings that the installed version supports, and the details of these steps:

1. Read the guidelines. Pick the statements that a check can verify, and that no formatter, linter or compiler already enforces.
2. Write one rule for each in \`.context/rules/\`, with the author's reason, the narrowest globs, and a passing and a failing example.
3. Run \`ctx rules --try <name>\` and read the matches. Refine the rule until nine in ten are real violations, or drop it.
4. Leave the severity at warning. Tell the user which guidelines now have a check and which don't.
`;

/** Where a project keeps its guidelines. Paths are relative to the project. */
export interface GuidelineSources {
  /** Instruction files for agents, such as `AGENTS.md`. */
  readonly instructionFiles: readonly string[];
  /** Guides for people, such as `CONTRIBUTING.md`. */
  readonly guides: readonly string[];
  /** Folders of Cursor, Copilot or Claude Code rules. */
  readonly ruleFolders: readonly string[];
}

const DRAFT_STEPS = `## Steps

1. **Read** those files and the guides that they link to. Run "ctx rules" to see the rules that already exist, and
   "ctx init" if there is no .context folder. List every statement that a setting below can verify, in whole or in
   part: banned or preferred calls and imports, required headers, file names and locations, generated or frozen files,
   files that change together, file size, commit messages. Skip what the project's formatter, linter or compiler
   already enforces: look at their configuration.
2. **Write** one file for each statement, .context/rules/<name>.md, as shown below. Use the author's own reason and the
   narrowest globs. A guideline in a nested file applies only to that folder. Never make a rule stricter than its
   guideline: keep the stated exceptions, and don't turn "consider" or "where it helps" into a ban.
3. **Try** the rules. "ctx rules --try" prints one line for each rule. For each one that has matches, run "ctx rules
   --try <name>" and read them (it prints a sample), opening the file if the line alone doesn't settle it. Existing
   code is mostly right, so suspect a wrong pattern or a missed exception before you conclude that the code is old.
   Judge a rule about changes or commits by the past commits that it flags. Refine the rule until at least nine in ten
   matches are ones that the guideline's author would ask to change. If you can't get there, narrow the rule to the
   part that is certain, or drop it. A rule with no matches is fine if its failing example is caught and its globs
   match files.
4. **Finish** with "ctx rules update --offline", which lists the rules for agents, and "ctx check". Leave every
   severity at warning, and don't fix existing violations: only new ones count. Tell the user which guidelines now have
   a check, which don't and why, and offer to remove the prose that the rules now repeat. Don't share or commit
   anything unless asked.`;

const RULE_FORMAT = String.raw`## A rule file

~~~markdown
---
globs: ['src/**/*.ts', '!src/cli/**']
checks:
  forbid:
    pattern: '\bconsole\.log\('
    skip: [tests, generated, comments, strings]
examples:
  pass: ['logger.info(message)']
  fail: ['console.log(message)']
---

# Use the logger instead of console.log

Console output never reaches the log service.
~~~

A bare name such as "*.sql" or "db/" matches at any depth, "/db/" only at the top, and "!" excludes. Patterns use RE2
syntax, which has no lookaround or backreferences. Put them in single quotes, and start one with (?i) to ignore case.

## Settings

Put these under "checks", so that teammates with an older ctx see no errors.

~~~yaml
forbid: '\bTIMESTAMP\b'           # no line may match; also a list, or a mapping:
forbid:
  pattern: '\bunsafe \{'
  unless: 'SAFETY:'               # allowed if this matches the line, or the comment lines directly above it
  skip: [tests, generated, comments, strings]
  message: Explain why this is safe   # replaces the title, if a rule has several patterns
  fix: 't.Setenv('                # replaces the match ($1 is a group); only if that is always correct
require: 'SPDX-License-Identifier'    # each file must contain this; it can span lines
require: { pattern: 'Close\(', when: 'sql\.Open\(', skip: [tests] }   # only in files that match "when"
forbidChange: [edit, delete]      # files in the globs must not change; [add] bans a file name or location
requireChange: 'changes/*.md'     # if a file in the globs changes, one of these must be added or edited too
maxLines: 500                     # a file must not cross this limit, or grow while it is over it
forbidCommit: '(?i)^co-authored-by:'  # no commit message may match
requireCommit: '(?i)^signed-off-by:'  # each commit message must match; \A is the start of the subject
~~~

- Most false matches are in tests, generated files, comments and strings, so start with all four in "skip". Leave out
  the ones that the guideline is about. A match is skipped if it starts inside a comment or a string.
- "forbid" sees one line at a time. To ban everything except a few forms, match broadly and list those in "unless".
- For a naming convention, use forbidChange: [add] with globs that match only the wrong names.
- Don't use forbidChange for generated files that are meant to be regenerated and committed. Use requireChange to ask
  for a change to their source.
- "examples" test forbid and require. Take them from the guideline or from real code.
- A guideline that needs judgment can stay where it is. If it applies to only some files, a rule with globs and no check
  puts it on the reviewer's checklist, "ctx rules --changed".`;

const MAX_LISTED_PATHS = 40;

function formatSourceList({ instructionFiles, guides, ruleFolders }: GuidelineSources): string {
  const paths = [...instructionFiles, ...ruleFolders.map((folder) => `${folder}/`), ...guides];
  if (paths.length === 0) return 'ctx found no instruction files here. Ask the user where the guidelines are.';
  const lines = paths.slice(0, MAX_LISTED_PATHS).map((path) => `- ${JSON.stringify(path)}`);
  const overflowLines =
    paths.length > MAX_LISTED_PATHS ? [`- and ${paths.length - MAX_LISTED_PATHS} more with similar names`] : [];
  return ['The guidelines are in:', '', ...lines, ...overflowLines].join('\n');
}

export const formatDraftProcedure = (sources: GuidelineSources): string =>
  [`# ${DRAFT_SUMMARY}`, formatSourceList(sources), DRAFT_STEPS, RULE_FORMAT].join('\n\n') + '\n';
