/**
 * Commands and options that users guess, often from Git, gh, npm, ESLint or adr-tools, and what to tell them. The table
 * is consulted only after a command has failed, and the first matching row wins.
 *
 * A pattern is a list of words. `a|b` matches either word, `*` matches any word, and a last word that starts with a dash
 * matches the option that was rejected. In the advice, `$1` and `$2` stand for the matched words, and `<id>`, `<rule>`,
 * `<source>` and `<user>` are filled in with the next word that the user typed.
 */

/** @param error the errors that the row explains. The default is an unknown command or a surplus argument. */
export type Guess = readonly [pattern: string, advice: string, error?: RegExp];

const ANY_ERROR = /./;

const TYPE = 'decision|learning|convention|task';
const ENTRY = `${TYPE}|decisions|learnings|conventions|tasks|entry|entries|adr|adrs|note|notes|issue|issues`;
const RULE = 'rule|rules';
const PROJECT = 'project|projects|repo|repos';
const USER = 'user|users|member|members|people|team';
const ADD = 'add|new|create|record|write|save|capture|remember';
const LIST = 'list|ls';
const SHOW = 'show|view|get|cat|read|describe|explain|info';
const EDIT = 'edit|change|modify|amend|correct|reword|set';
const DELETE = 'delete|remove|rm|del|drop|forget';
const RENAME = 'rename|mv|move';
const OFF = 'disable|ignore|mute|silence|suppress|skip|exclude|allow';
const HISTORY = 'history|log|blame|versions';
const REVERT = 'revert|rollback|undo|reset|restore|downgrade|pin|checkout';
const STATS = 'stats|statistics|metrics|report|count';
const READERS = 'list|search|feed';

const TO_ADD = 'To record something: ctx add decision "Title" -m "Why" (or learning, convention, task, rule)';
const TO_ADD_RULE = `To add a rule: ctx add rule <name> "Title" --globs 'src/**' --forbid '<pattern>'`;
const TO_EDIT = 'To change an entry or rule: ctx edit <id>';
const TO_DELETE = 'To delete an entry or rule: ctx delete <id>. To erase shared text from the hub: ctx retract <id>';
const TO_REPLACE = 'To replace an entry with a new one: ctx add decision "Title" -m "Why" --replaces <id>';
const TO_TURN_OFF =
  'To turn a rule off: ctx rules off <rule> "<reason>". For one line, add the comment: ctx-ignore <rule>: <reason>';
const TO_CATCH_UP = 'To see what is new: ctx feed';
const TO_UNINSTALL = 'To remove ctx from this project: ctx uninstall. To only disconnect: ctx connection unregister';
const TO_CONNECT = 'To connect this project to a hub: ctx init --share';
const TO_SET_UP_AGENTS = 'To set up your AI agents and their hooks: ctx agent install';
const TO_FIX = 'To apply the fixes that rules offer: ctx check --fix';
const TO_SEE_USERS = 'To list users: ctx hub people';
const TO_SHARE =
  'To share one entry: ctx share --id <id>. Edits: ctx share --changed. Everything on the default branch: ctx share --merged';
const TO_SEE_HISTORY = 'To see who changed an entry, and how: ctx history <id>';
const TO_SEE_RULE_HISTORY =
  'For the shared versions of a rule: ctx history <rule>. For its files: git log -p -- .context/rules .context/followed';
const TO_ACCEPT =
  'To accept a proposal or a draft: ctx accept <id>. To confirm that an entry still applies: ctx review confirm <id>';
const NO_RULE_REVERT =
  "ctx can't go back to an earlier version of a rule. Git can: git restore --source <commit> .context/followed .context/rules. " +
  'To turn a rule off instead: ctx rules off <name> "<reason>"';
const NO_STATS =
  "ctx can't count violations over time. For today's code and recent commits: ctx rules --try. " +
  'For who follows which rules: ctx rules adoption. For entries per project: ctx projects';
const NO_RENAME =
  "ctx can't rename a project on the hub, and a project keeps its name when its repository is renamed. " +
  'To start a second project, without the followers of this one: ctx connection register --project <name>';
const NO_ARCHIVE =
  'ctx can\'t archive or delete a project. To retire an entry: ctx retire <number> "<reason>". ' +
  "An operator can hide all of a project's entries from readers: ctx hub hide --project <name>";
const ONE_AT_A_TIME = `Entries are retired one at a time. ${NO_ARCHIVE}`;
const TO_GIVE_REASON = 'Put the reason after the ID: ctx retire <id> "<reason>"';
const NO_LEAVING =
  "To remove ctx from this project: ctx uninstall. You can't remove yourself from a hub, but an operator can: ctx hub remove <name>";

export const GUESSES: readonly Guess[] = [
  // Options
  ['add rule --files|--file|--glob|--path|--paths|--include', "To choose the files, use --globs 'src/**'."],
  ['add rule --pattern|--regex|--match|--ban|--deny', "To forbid a pattern, use --forbid '<pattern>'."],
  ['add rule --level|--error|--warn|--warning', 'Use --severity error or --severity warning.'],
  [
    'add rule --exclude|--ignore',
    "To leave out files, add a glob that starts with an exclamation mark: --globs '!test/**'",
  ],
  ['add rule --why|--reason|--description|--rationale', 'To explain the rule, use --body "Why".'],
  ['add --supersedes|--supersede|--replace|-s', TO_REPLACE],
  ['add --title|-t|--name|--type', TO_ADD],
  ['add decision --why|--reason|--because', 'To give the reason, use -m "Why", or --rationale "Why".'],
  ['add --why|--reason|--because|--body|-b|--description|-d|--text|--content', 'To add text, use -m "Text".'],
  ['add --editor|--interactive|-i', 'To write it in your editor, use --edit.'],
  ['add --publish|--push|--public', 'To share it, use --share.'],
  ['add --tag|--tags|--label|-l', 'Entries have no labels. To help others find one, use --question or --about.'],
  ['add --amend|--update', TO_EDIT],
  [
    'edit -m|--message|--title|--body|--status|--severity|--globs|--forbid',
    '"ctx edit" changes an entry only in your editor. Set $EDITOR to choose it.',
  ],
  ['delete|uninstall -f|--force', 'To skip the question, use --yes.'],
  ['import --force|-f|--all', 'To import everything without a question: ctx import --yes'],
  [`${READERS}|status --new|--unread|--recent|--latest`, TO_CATCH_UP],
  [`${READERS} -n|-L|--max|--max-count|--top|--last|--count`, 'To see fewer or more, use --limit <n>.'],
  [`${READERS} --repo|-R|--from|--origin|-p`, 'To choose a project, use --project <name>.'],
  [`${READERS} --after|--days|--date|--week|--today`, 'To choose a period, use --since 7d.'],
  [
    `${READERS} --author|--user|--by|--assignee|--mine`,
    "ctx can't filter by author. For this project: ctx list --local",
  ],
  ['feed --all|-a|--read', 'To see entries that you have read too: ctx feed --since 30d. For all of them: ctx list'],
  ['feed --mark-read|--clear', 'In a terminal, "ctx feed" marks the entries that it shows as read.'],
  ['list --search|-S|--grep|--query|-q|--label|--tag', 'To search: ctx search <words>'],
  ['list --type|-t|--kind', 'Name the type instead: ctx list decision'],
  ['list --state|--status|-a', "ctx can't filter by status. To include older versions: ctx list --all"],
  ['status -s|--short|-v|--verbose|--all', 'It has one form: ctx status. For the connection: ctx connection status'],
  ['status --since', 'To see what is new: ctx feed --since 7d'],
  ['show --history|--versions|--diff', TO_SEE_HISTORY],
  ['show --web|-w', "To open an entry in the hub's web UI: ctx open <id>"],
  ['show --url|--permalink', 'To get a link to an entry: ctx show <id> --link'],
  ['list|search|feed --web|-w', "To open the hub's web UI: ctx open"],
  ['share|publish|sync --all|-a|--new|--everything', TO_SHARE],
  ['share|publish --force|-f', 'To overwrite a newer shared version: ctx share --id <id> --replace'],
  ['flag --reason|-m|--message|--outdated|--wrong', 'To flag an entry: ctx flag <id> wrong "<reason>" (or outdated)'],
  [
    'flag --resolve|--clear|--dismiss|--remove',
    'To answer a flag: ctx review confirm <id>. To clear your own: ctx flag <id> none',
  ],
  ['review confirm -m|--message|--reason', 'Confirming takes no text. To explain, add it to the entry: ctx edit <id>'],
  ['retire --all|--project', ONE_AT_A_TIME],
  ['review retire --all|--project', ONE_AT_A_TIME],
  ['retire --reason|-m|--message', TO_GIVE_REASON],
  ['review retire --reason|-m|--message', TO_GIVE_REASON],
  [
    'retract --reason|-m|--yes|-y|--force|-f',
    'It needs only the ID: ctx retract <id>. In a terminal, it may ask you to confirm, unless you pass --json.',
  ],
  ['rules off --reason|-m|--message|--because', 'Put the reason after the rule: ctx rules off <rule> "<reason>"'],
  ['rules update|follow --to|--version|--pin|--revert', NO_RULE_REVERT],
  ['rules update --dry-run', 'To see whether there are updates: ctx rules update --check'],
  ['rules --list|--all|-a|-l', 'To list all rules: ctx rules'],
  [`check|rules --${STATS.replaceAll('|', '|--')}`, NO_STATS],
  ['check --write|--fix-dry-run|--autofix|--apply', `${TO_FIX}. Without --fix, no file changes.`],
  ['check --max-warnings|--deny-warnings', 'To fail on warnings too: ctx check --strict'],
  ['check --quiet|-q|--silent', "ctx can't hide warnings, but they fail the check only with --strict."],
  ['check --cached', 'To check the staged changes: ctx check --staged'],
  ['check --since|--diff|--branch|--from', 'To check everything since a branch or commit: ctx check --base <ref>'],
  ['check --changed', '"ctx check" checks your uncommitted changes by default.'],
  ['check --watch|-w', "ctx can't watch files. The VS Code extension checks as you type."],
  [
    'check --config|-c|--print-config|--rulesdir',
    'Rules are in .context/rules. To see those for a file: ctx rules <path>',
  ],
  ['check --ignore|--ignore-pattern|--exclude|--disable|--skip', TO_TURN_OFF],
  ['check --init', TO_ADD_RULE],
  [
    'check -f|--reporter|--output|-o|--output-file',
    'Choose a format with --format or --json, and redirect the output.',
  ],
  ['init --remove|--uninstall|--undo|--delete|--reset', TO_UNINSTALL],
  ['init --name', 'To name the project: ctx init --share --project <name>'],
  ['init --hub|--connect|--remote', `${TO_CONNECT}. For a team's hub, first run: ctx join <invitation>`],
  ['init -y|--yes|--force|-f', '"ctx init" asks nothing and overwrites nothing, so leave that option out.'],
  ['uninstall -g|--global|--all|--purge', 'To remove ctx from this machine, see: ctx uninstall --help'],
  ['hub invite --admin|--operator', 'To invite an administrator, use --role operator.'],
  ['hub start -d|--detach|--background', 'To run the hub in the background, use --daemon.'],
  ['* --format|--output|--porcelain|--jq', 'For output that a program can read, use --json.'],
  ['-C|--cwd|--dir|--prefix', 'ctx works on the current folder, so change to that folder first.'],
  ['-v', 'To see the version: ctx --version'],
  ['--init', 'To set up this project: ctx init'],
  ['--fix', TO_FIX],

  // Valid commands with mistaken arguments
  ['hub invite|role', 'An administrator has the role operator.', /"(?:admin|administrator|owner|maintainer)"/],
  ['hub remove', `This command removes users. ${NO_ARCHIVE}`, /is not a user/],
  [
    'show|edit|delete|flag|retract',
    'To find an ID: ctx list. Write a number without #, which starts a comment in a shell.',
    /argument 'id'/,
  ],
  ['rules off', TO_TURN_OFF, /argument 'reason'/],
  [
    'search',
    'To search for a word that starts with a dash, put -- before the words: ctx search -- git push --force',
    /unknown option(?![^]*Did you mean)/,
  ],
  [
    'reply',
    'To send a text that starts with a dash, put -- before it: ctx reply 12 -- "--force"',
    /unknown option(?![^]*Did you mean)/,
  ],
  [`list ${PROJECT}`, 'To list projects: ctx projects', ANY_ERROR],
  [`list ${USER}`, TO_SEE_USERS, ANY_ERROR],
  ['list flags|flagged', 'To see what was flagged: ctx review', ANY_ERROR],
  [`share|publish ${RULE}`, 'To share all rules: ctx share --rules. For one: ctx share --id rule:<name>', ANY_ERROR],
  ['share|publish all|everything|.', TO_SHARE, ANY_ERROR],
  [`show|edit|delete|retract ${ENTRY}|rule`, 'Leave out the type: ctx $1 <id>'],
  [
    `show|sync|status ${RULE}`,
    'To list rules: ctx rules. To get the latest followed rules: ctx rules update',
    ANY_ERROR,
  ],
  [`${DELETE}|archive ${PROJECT}`, NO_ARCHIVE, ANY_ERROR],
  ['uninstall *', 'To remove ctx from an AI agent only: ctx agent uninstall'],
  ['check fix', TO_FIX, ANY_ERROR],
  [`check ${LIST}`, 'To list all rules: ctx rules', ANY_ERROR],
  [`check ${RULE}|all`, 'To check your changes: ctx check. To check every file: ctx check --all', ANY_ERROR],

  // Rules
  [`${RULE} ${ADD}|init`, TO_ADD_RULE],
  [`${ADD} ${RULE}`, TO_ADD_RULE, /unknown command/],
  [`${RULE} ${EDIT}|open`, 'To change a rule: ctx edit <rule>'],
  [
    `${RULE} ${DELETE}|uninstall`,
    'To delete a rule: ctx delete <rule>. To turn it off: ctx rules off <rule> "<reason>"',
  ],
  [`${RULE} ${OFF}`, TO_TURN_OFF],
  [`${RULE} enable|unignore|unmute`, 'To turn a rule back on: ctx rules on <rule>'],
  [
    `${RULE} ${RENAME}`,
    'To rename a rule, rename its file in .context/rules. Then, if it is shared: ctx share --changed',
  ],
  [`${RULE} ${HISTORY}`, TO_SEE_RULE_HISTORY],
  [`${RULE} ${REVERT}`, NO_RULE_REVERT],
  [`${RULE} ${STATS}`, NO_STATS],
  [`${RULE} check|lint|run|verify`, 'To check your changes: ctx check'],
  [`${RULE} fix`, TO_FIX],
  [`${RULE} test|try|validate`, "To try rules on today's code and recent commits: ctx rules --try"],
  [`${RULE} draft|generate|suggest|import`, 'To turn guidelines into rules, have your AI agent run: ctx rules --draft'],
  [`${RULE} share|publish|push`, 'To share your rules: ctx share --rules'],
  [`${RULE} pull|fetch|sync|upgrade|refresh`, 'To get the latest followed rules: ctx rules update'],
  [`${RULE} outdated|status|diff`, 'To see whether followed rules have changed: ctx rules update --check'],
  [`${RULE} install|subscribe|use|extend`, "To follow another project's rules: ctx rules follow <source>"],
  [`${RULE} unsubscribe`, 'To stop following rules: ctx rules unfollow <source>'],
  [
    `${RULE} followers|sources`,
    'To see who follows your rules: ctx rules adoption. For what you can follow: ctx rules follow',
  ],
  [`${RULE} flag`, 'To report a rule to its owner: ctx flag <rule> wrong "<reason>"'],
  [`${RULE} search|find`, 'To search rules: ctx search --type rule <words>'],
  [`${RULE} help`, 'See: ctx rules --help'],
  ['rule follow|unfollow|update|adoption|off|on', 'Use: ctx rules $2'],
  ['rule', 'To list rules: ctx rules. To add one: ctx add rule'],
  [`follow|unfollow ${RULE}`, 'Use: ctx rules $1 <source>'],
  ['follow|unfollow', 'Use: ctx rules $1 <source>'],
  [`off|${OFF} ${RULE}`, TO_TURN_OFF],
  ['on|enable|unignore', 'To turn a rule back on: ctx rules on <name>'],
  [`update|upgrade|pull|fetch ${RULE}`, 'To get the latest followed rules: ctx rules update'],
  ['outdated', 'For followed rules: ctx rules update --check. For entries: ctx review'],
  ['lint|test|run|verify|validate|scan|audit', 'To check your changes against the rules: ctx check'],
  ['fix|format|fmt', TO_FIX],
  [STATS, NO_STATS],

  // Projects
  [`${PROJECT}|hub|connection ${RENAME}`, NO_RENAME],
  [`${PROJECT}|hub archive|delete`, NO_ARCHIVE],
  [`${PROJECT} ${DELETE}`, NO_ARCHIVE],
  [`${PROJECT} ${ADD}|init|connect|clone`, TO_CONNECT],
  [`${PROJECT}|origins`, 'To list projects: ctx projects'],
  [`hub ${PROJECT}`, 'To list projects: ctx projects'],
  [RENAME, `${NO_RENAME}. After moving the folder: ctx connection move. To change an entry's title: ctx edit <id>`],
  ['archive', NO_ARCHIVE],
  ['clone', 'Clone the repository with Git, then run this in it: ctx init --share'],
  ['remote|remotes', `To see this project's hub: ctx connection status. ${TO_CONNECT}`],
  ['connection connect|add|create|set', TO_CONNECT],
  ['connection list|show|info|test', "To see this project's hub: ctx connection status"],
  [`connection disconnect|${DELETE}`, 'To disconnect this project: ctx connection unregister'],
  ['connect', `${TO_CONNECT}. For a team's hub, first run: ctx join <invitation>`],
  ['disconnect|unregister|unlink', TO_UNINSTALL],
  [
    'subscribe|unsubscribe|watch',
    "To choose what you receive: ctx connection subscribe. For a project's rules: ctx rules follow",
  ],
  ['deinit|eject|clean|purge|destroy|teardown', TO_UNINSTALL],

  // Users and hubs
  ['auth status', 'To see who you are on the hub, run this in a connected project: ctx status'],
  ['whoami|me', 'To see who you are on the hub, run this in a connected project: ctx status'],
  ['auth|hub logout|leave', NO_LEAVING],
  ['logout|signout|leave|quit', NO_LEAVING],
  ['hub login|join|connect', 'To join a hub: ctx join <invitation>'],
  ['login|signin|sign-in|auth|adduser', "To join a hub or sign in: ctx join <invitation or the hub's public address>"],
  [`${USER} ${ADD}|invite`, 'To invite a user: ctx hub invite <user>'],
  [`${ADD}|invite ${USER}`, 'To invite a user: ctx hub invite <user>'],
  ['invite', 'To invite a user: ctx hub invite <user>'],
  [`${USER} ${DELETE}`, 'To remove a user: ctx hub remove <user>'],
  [`${DELETE} ${USER}`, 'To remove a user: ctx hub remove <user>'],
  [`hub ${USER}`, `${TO_SEE_USERS}. To add one: ctx hub invite <name>`],
  [`${USER}|who`, TO_SEE_USERS],
  [`hub ${LIST}`, `${TO_SEE_USERS}. To list projects: ctx projects`],
  ['hub add|adduser', 'To invite a user: ctx hub invite <user>'],
  ['hub kick|ban|revoke|rm|uninvite', 'To remove a user: ctx hub remove <user>'],
  ['hub promote|demote|grant', "To change a user's role: ctx hub role <user> operator (or writer, reader)"],
  ['hub init|create|run|serve|up', 'To start a hub: ctx hub start --daemon'],
  ['hub down|kill', 'To stop the hub: ctx hub stop'],
  ['hub restart', 'Run "ctx hub stop", then start it with the same options: ctx hub start --daemon'],
  ['hub log|logs', 'To see who did what: ctx hub audit'],
  ['hub info|health|stats|ping', "To see the hub's health: ctx hub status"],
  ['hub export|dump', "To copy the hub's data: ctx hub backup <folder>"],
  ['serve|server|daemon', 'To start a hub: ctx hub start --daemon'],
  ['start|stop|backup|role|hide|unhide|redact', 'Use: ctx hub $1'],

  // Setup
  ['install|setup ci|workflow|actions', 'To set up CI jobs: ctx ci setup'],
  ['ci init|install|add|enable', 'To set up CI jobs: ctx ci setup'],
  [`ci uninstall|disable|${DELETE}`, 'Delete the workflow file. To remove all of ctx from this project: ctx uninstall'],
  [`agent ${DELETE}|disable`, 'To remove ctx from your AI agents: ctx agent uninstall'],
  ['agent list|ls|status', 'To see which agents are set up: ctx doctor'],
  ['agent *', TO_SET_UP_AGENTS, /too many arguments for 'agent'/],
  ['agents|hook|hooks', TO_SET_UP_AGENTS],
  ['install|setup|i', `To set up this project: ctx init --share. ${TO_SET_UP_AGENTS}`],
  [
    'config|settings|configure',
    'ctx has no settings command. See: ctx help environment. Settings for rules are in .context/rules.yml.',
  ],
  ['version', 'To see the version: ctx --version'],
  [
    'upgrade|self-update',
    "ctx can't update itself: install the new version as you did this one. For followed rules: ctx rules update",
  ],
  ['ping|health|diagnose|debug', 'To diagnose your setup: ctx doctor'],
  ['browse|web|ui|dashboard', "To open the hub's web UI: ctx open"],
  ['docs|man|manual|commands', 'See: ctx --help'],

  // Entries
  ['task complete|finish|close|check', 'To complete a task: ctx task done <id>'],
  ['done|complete|finish', 'To complete a task: ctx task done <id>'],
  ['reopen', 'To reopen a task: ctx task reopen <id>'],
  ['todo|todos', 'To list tasks: ctx list task. To add one: ctx add task "Title"'],
  [`off|${OFF}`, TO_TURN_OFF],
  [`${TYPE} ${ADD}`, 'Use: ctx add $1 "Title" -m "Why"'],
  [`${ADD} ${TYPE}`, 'Use: ctx add $2 "Title" -m "Why"'],
  [`${ENTRY} ${ADD}`, TO_ADD],
  [`${ENTRY} ${SHOW}`, 'To read an entry: ctx show <id>'],
  [`${ENTRY} ${EDIT}|update`, TO_EDIT],
  [`${ENTRY} ${DELETE}`, TO_DELETE],
  [`${ENTRY} supersede|replace`, TO_REPLACE],
  [`${ENTRY} search|find`, 'To search: ctx search <words>'],
  [`${ENTRY} share|publish`, TO_SHARE],
  ['decisions|learnings|conventions|tasks', 'To list them: ctx list $1'],
  [`${ENTRY}|ls|toc|index`, `To list entries: ctx list. ${TO_ADD}`],
  [`${ADD}|commit|decide|learn`, TO_ADD],
  [SHOW, 'To read an entry: ctx show <id>'],
  [EDIT, TO_EDIT],
  ['update', `${TO_EDIT}. To get the latest followed rules: ctx rules update`],
  [DELETE, TO_DELETE],
  ['unshare|unpublish|erase', 'To erase a shared entry from the hub: ctx retract <id>'],
  ['supersede|replace', TO_REPLACE],
  ['link', `ctx can't link entries, except when one replaces another. ${TO_REPLACE}`],
  ['close', 'To complete a task: ctx task done <id>. To retire an entry: ctx retire <id> "<reason>"'],
  ['propose|suggest|rfc', 'To propose a decision: ctx add decision "Title" -m "Why" --status Proposed --share'],
  ['drafts|proposals', 'To list them: ctx list --status draft, or ctx list --status proposed'],
  ['approve', TO_ACCEPT],
  ['review accept|approve', TO_ACCEPT],
  ['deprecate|obsolete|reject', 'To retire an entry: ctx retire <id> "<reason>"'],
  ['confirm|resolve|dismiss|unflag', 'To confirm that an entry still applies: ctx review confirm <id>'],
  ['review resolve|dismiss|keep|ok', 'To confirm that an entry still applies: ctx review confirm <id>'],
  ['review reject|close|deprecate|archive', 'To retire an entry: ctx retire <id> "<reason>"'],
  [
    'review *',
    'To list what needs review: ctx review. Then: ctx review confirm <id>, ctx retire <id> or ctx edit <id>',
    /for 'review'/,
  ],
  ['flags|flagged|stale', 'To see what was flagged or may be out of date: ctx review'],
  ['comment', 'To comment on an entry: ctx reply <id> "<text>". To report a problem: ctx flag <id> wrong "<reason>"'],
  ['find|grep|query|ask|why', 'To search: ctx search <words>'],
  ['digest', 'For a digest to post to a chat: ctx feed --markdown --since 7d'],
  ['log *', 'To see who changed an entry, and how: ctx history $2'],
  ['news|whatsnew|whats-new|inbox|unread|recent|latest|activity|updates|notifications|log|catchup', TO_CATCH_UP],
  [HISTORY, TO_SEE_HISTORY],
  [REVERT, `ctx can't undo a change. Restore the file in .context with Git, then share it: ctx share --changed`],
  ['diff|changes|pending|outbox', "To see what hasn't been shared: ctx status"],
  ['push|send|upload', TO_SHARE],
  ['pull|fetch|refresh', `To send and receive entries: ctx sync. ${TO_CATCH_UP}`],
  [
    'export|dump|generate',
    'Entries are Markdown files in .context. For JSON, run "ctx list --json". For a digest: ctx feed --markdown',
  ],
  [
    'branch|merge|stash|tag|rebase|switch',
    'ctx has no such command. Entries and rules are files in .context, so use Git.',
  ],
];
