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
  /** The `SKILL.md` files of the project's own skills. */
  readonly skills: readonly string[];
  /** Folders of Cursor, Copilot or Claude Code rules. */
  readonly ruleFolders: readonly string[];
}

const DRAFT_STEPS = `## Steps

1. **List** the guidelines. Run "ctx init" if there is no .context folder, or else "ctx rules" to see the existing
   rules. Read each of those files to its end, and the guides that they link to. In a scratch file outside the project,
   number every statement that ANY program could check, even one with a syntax tree. Don't ask yet whether ctx can.
   Include banned or preferred calls and imports, naming, code structure, doc comments, the wording and markup of docs
   and changelogs, headers, versions and other fixed values, file names and locations, frozen files, files that only a
   bot edits, files that change together, release steps, sizes, commit messages, and pull request titles if they are
   squashed. Split a sentence that asks for several things. Leave out a statement only if you find the setting with
   which a formatter, linter or compiler enforces all of it.
2. **Write** one file for each statement, .context/rules/<name>.md, as shown below. A long guide can need a hundred.
   Use the author's own reason and the narrowest globs. A guideline in a nested file applies only to that folder. Never
   make a rule stricter than its guideline: keep the stated exceptions, and don't turn "consider" or "where it helps"
   into a ban. For "prefer X to Y" and "avoid Y", flag the forms of Y that X can always replace.
3. **Try** the rules. "ctx rules --try" prints one line for each rule. For each one that has matches, run "ctx rules
   --try <name>" and read them (it prints a sample), opening the file if the line alone doesn't settle it. Refine the
   rule until at least nine in ten matches break the guideline as it is written. Look for a wrong pattern or a missed
   exception, but never narrow a rule because old code breaks it often: ctx reports only new violations. If you can't
   get there, narrow the rule to the part that is certain, and drop it only if no such part exists. A rule with no
   matches is fine if it catches its "fail" example. Each run also replays the last 100 commits, so add --commits 1
   while you refine a pattern, and name several rules in one run instead of starting runs in parallel.
4. **Replay** the rules about changes and commits: "ctx rules --try <name> --commits 500". Those commits passed review,
   so most of the flagged ones are probably innocent. Open them with "git show". A commit deserves the flag only if you
   can quote the sentence that it breaks. Add the condition, excluded glob or exempt author that sets the innocent ones
   apart, and replay until only deserved flags are left. Then think of the innocent changes that this history happens to
   lack: a renamed or split file, a private helper, a dependency update, a release, or a test in another folder. If no
   condition sets them apart, remove the check, and keep the rule for the reviewer's checklist.
5. **Account for every line** of your list. A first draft usually gives up on one statement in five that ctx can check.
   - Reread the guidelines beside the list. Checklists, "never" lists, good and bad examples, folder layouts, and the
     sections on tests, docs, CI and releases are easy to overlook.
   - Beside each statement, write the name of its rule, or the pattern that you tried and its false matches. "Needs
     judgment", "needs a parser" and "the code often breaks it" don't count: write down the most common violation, and
     try a check of that one form. Only facts outside the files and commits, such as labels, need no trial.
   - For each rule, ask how a newcomer would break the guideline in other code, and add that as a second "fail" example.
     A rule that catches only the guide's own example, or a rare spelling, protects nothing.
6. **Finish** with "ctx rules update --offline", which indexes the rules in the agents' instructions, and "ctx check".
   Leave every severity at warning, and don't fix existing violations: only new ones count. Tell the user which
   guidelines now have a check, which don't and why, and offer to remove the prose that the rules now repeat. Mention
   that "ctx-ignore <rule>: <reason>" makes an exception, in a comment or, for a check of a change, in the commit
   message. Don't share or commit anything unless asked.`;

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

Every check below goes under "checks". A bare name such as "*.sql" or "db/" matches at any depth, "/db/" only at the
top, and "!" excludes, whatever the order. A name with a wildcard matches only files, unless it ends with a slash: for
the files in such folders, write "*legacy*/". Patterns use RE2 syntax, which has no lookaround or backreferences. Start
one with (?i) to ignore case. Put every pattern, glob and author in single quotes. For several checks of one kind, write
a list. A pattern can have up to 1,000 characters.

## Checks of a file's text

~~~yaml
forbid: '\bTIMESTAMP\b'             # no line may match

forbid:
  pattern: '\bunsafe \{'
  unless: 'SAFETY:'                 # allowed if this matches the line, or the comment lines directly above it
  skip: [tests, generated, comments, strings]
  message: Explain why this is safe # replaces the title, if a rule has several patterns
  fix: 't.Setenv('                  # replaces the match ($1 is a group); only if that is always correct

multilineForbid: 'catch \(\w+\) \{\s*\}'  # like forbid, but sees 5 lines at a time; \s and \n cross lines, "." doesn't

multilineForbid:
  pattern: 'catch \(Throwable\b'
  unless: '\brethrow'               # may also match in the lines below, up to the next match
  lines: 2                          # the matching line and the next one; from 2 to 20

require: 'SPDX-License-Identifier'  # each file must contain this; it can span lines

require:
  pattern: 'Close\('
  when: 'sql\.Open\('               # only in files that contain this; forbid takes "when" too
  message: Close the database       # shown instead of the pattern

maxLines: 500                       # a file must not cross this limit, or grow while it is over it
~~~

- Most false matches are in tests, generated files, comments and strings, so start with all four in "skip". Leave out
  the ones that the guideline is about. A match is skipped if it starts inside a comment or a string. Quoted import
  paths count as strings, and so do Python's docstrings and Markdown's code fences and code spans.
- To ban everything except a few forms, match broadly and list those in "unless".
- Use multilineForbid if a formatter may wrap the call, or if the next lines decide: "X must be followed by Y" is the
  pattern X, unless Y. Keep "lines" small, so that unrelated code below can't meet "unless". It can't have a fix.

## Guidelines that seem to need a parser

Formatted code is regular, so a pattern usually catches the way that people really break a guideline. A check of that
one form is worth having, and so is a check of one folder. Before you call a guideline uncheckable, write down a typical
violation, and look for it here:

- **"Only at the top level"** (imports, constants, compiled patterns): forbid the indented form, '^\s+import '.
- **Naming**: forbid the declaration, unless it has the right name. Or forbid the wrong shape, such as '--\w+_\w'.
- **"Needs a comment, a reason or a link"**: forbid the construct, unless the comment. For a doc comment above it,
  use multilineForbid on a blank line or closing brace that is followed directly by the declaration.
- **"X belongs only in one place"**: forbid X everywhere, and exclude that place in the globs.
- **"Use X, not Y"**: forbid Y in its usual spellings, with multilineForbid if Y takes a few lines.
- **"Code that does X must also do Y"** in the same file: require Y, when X.
- **Signatures, defaults and literals** ("no boolean parameters", "off by default", "no magic numbers", "no secrets"):
  forbid the wrong type or value where it is usually written, such as in a public declaration or as a timeout.
- **"No X inside Y"** and **"X before Y"**: multilineForbid from the start of Y to X, without leaving the block:
  '^func Create.*\n(?:\t.*\n|\n)*?\t.*Sleep\(' with "lines: 20".
- **Fixed values** ("never raise this limit", a supported version): forbid the setting, unless it has that value.
- **Prose** ("short", "imperative", "no jargon"): forbid the measurable sign, such as a length, a first word that ends
  in "ed", or the words that the guide lists. The same goes for commit messages.
- **Folder layouts**: forbidChange: [add] for the folder, with the allowed names excluded.
- **Manifests, workflows and docs** are text too: forbid the wrong value, or require the right one.
- **"A new X needs a test, docs or another file"**: alsoChange. Write a rule for each step of a checklist.

## Checks of a change

The rule's globs select the files whose change is checked. A rename counts as a delete and an add.

~~~yaml
forbidChange: [edit, delete]        # these files are frozen; [add] bans a file name or location

onlyChangedBy: ['release-bot', '*[bot]']  # only these commit authors may change the files (names or addresses)

onlyChangedBy:
  authors: ['release-bot']
  on: [edit, delete]                # anyone may add one

requireChange: 'changes/*.md'       # ANY change to the files needs one of these to be added or edited too

alsoChange:                         # like requireChange, but only under the conditions that you set
  files: 'docs/docs.json'
  on: [add]                         # "a new page must be listed"; any of add, edit and delete

alsoChange:
  files: ['test/**', '*.test.ts']
  addedLine: '\.option\(.(?P<name>[\w-]+)'  # "a new option needs a test"; removedLine works the same way
  skip: [tests, comments]           # where those lines don't count
  exceptAuthors: ['renovate[bot]']  # this author's commits need nothing

forbidCommit: '(?i)^co-authored-by:'  # no commit message may match

requireCommit: '\A(feat|fix|docs): '  # each message must match, except a bot's; \A is the start of the subject
message: 'Start the subject with feat, fix or docs'  # shown instead of the pattern
~~~

- A later commit can still meet requireChange and alsoChange, so plain "ctx check" gives only a notice for them. They
  count with "ctx check --base <default branch>", and in a pull request's job.
- Plain requireChange fits only if every change needs it, even a typo fix or a refactoring. Otherwise, find what the
  guideline is really about (a new file, a new option, route or export, a version number), and use alsoChange with that
  condition. List in "files" every place that can meet it, and exclude tests and docs from the globs. Any one of
  them is enough, so to require several files, write a list of checks.
- addedLine fires if an added or edited line matches, but not for a line that only moved. If the guideline is about NEW
  things, capture the identifier as (?P<name>...): then a name that the file already has doesn't count.
- addedLine can't see the section or class that a line is in. Search today's files for the pattern, and make sure that
  adding ANY of those lines would need the other file. If it also finds test dependencies or internal names, narrow it.
- For a naming convention, use forbidChange: [add] with globs that match only the wrong names, such as
  ['db/*.sql', '!db/[0-9][0-9][0-9][0-9]_*.sql']. Take bots' names from "git log --format='%an <%ae>'".
- "Don't edit generated files" usually can't be checked if people regenerate and commit them. They also change with the
  generator or a dependency, and many edits to their source change nothing. Use onlyChangedBy if a bot commits them, or
  alsoChange on the source with an addedLine that always alters the output. Otherwise, write no check.

## Examples

Give every rule a "pass" and a "fail" example, from the guideline or from real code. Don't mix checks of text, of
changes and of commits in one rule, because the examples differ:

~~~yaml
fail: ['console.log(x)', "try {\n} catch (e) {\n}"]   # text: a snippet; in double quotes, \n is a line break
fail: ['add src/Utils.ts']                            # change: paths, each with add, edit or delete
pass: ['add docs/faq.md, edit docs/docs.json']
fail: ["edit src/cli.ts\n+  .option('--dry-run')"]    # lines with + or - below a path test addedLine and removedLine
fail: ['WIP']                                         # commit: a message
~~~

A change example without any + or - line meets addedLine and removedLine.

A guideline that needs judgment can stay where it is. If it applies to only some files, a rule with globs and no check
puts it on the reviewer's checklist, "ctx rules --changed".`;

const MAX_LISTED_PATHS = 40;

function formatPathList(heading: string, paths: readonly string[]): string[] {
  const lines = paths.slice(0, MAX_LISTED_PATHS).map((path) => `- ${JSON.stringify(path)}`);
  const overflowLines =
    paths.length > MAX_LISTED_PATHS ? [`- and ${paths.length - MAX_LISTED_PATHS} more with similar names`] : [];
  return paths.length === 0 ? [] : [[heading, '', ...lines, ...overflowLines].join('\n')];
}

function formatSourceList({ instructionFiles, guides, ruleFolders, skills }: GuidelineSources): string {
  const paths = [...instructionFiles, ...ruleFolders.map((folder) => `${folder}/`), ...guides];
  const lists = [
    ...formatPathList('The guidelines are in:', paths),
    ...formatPathList("Skills aren't rules, but these may state conventions for the code among their steps:", skills),
  ];
  return lists.join('\n\n') || 'ctx found no instruction files here. Ask the user where the guidelines are.';
}

export const formatDraftProcedure = (sources: GuidelineSources): string =>
  [`# ${DRAFT_SUMMARY}`, formatSourceList(sources), DRAFT_STEPS, RULE_FORMAT].join('\n\n') + '\n';
