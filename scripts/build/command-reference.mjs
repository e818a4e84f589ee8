// Generates docs/reference/commands.md from the built CLI's help text. With --print, writes the page to standard output
// instead.

import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { root } from '../prepare.mjs';

const { run } = createRequire(import.meta.url)(path.join(root, 'dist/ctx.js'));

/** Commands that `ctx --help` omits, but that users need when they configure an agent or editor by hand. */
const SERVERS = ['mcp', 'lsp'];

/** Options that many commands have. The page describes them once, and a command that describes one differently keeps it. */
const COMMON_OPTIONS = [
  '--json  Print the result as JSON',
  '--no-input  Never prompt',
  '--data-dir <dir>  Data directory (default: ~/.ctx/hub-data)',
  '--addr <address>  Address of a remote hub, as host or host:port',
  "--token-file <file>  File with the remote hub's admin token (- for standard input)",
];
const HELP_OPTION = '-h, --help  Show help';

/** Commands whose help mostly repeats another command's. Their sections show only what differs. */
const SIMILAR_COMMANDS = new Map([
  ['add learning', 'add decision'],
  ['add convention', 'add decision'],
  ['add task', 'add decision'],
  ['task skip', 'task done'],
  ['task reopen', 'task done'],
]);

/** Commands that are another spelling of a command with its own section. */
const ALIASES = new Set(['task add', 'task list']);

const INTRODUCTION = `# Commands

<!-- Generated from the CLI's help. Don't edit this file: change the help text and run "npm run docs". -->

This page has the \`--help\` text of every command, except that it describes the [common options](#common-options) once.
See also [Settings and exit codes](settings.md).`;

const COMMON_OPTIONS_SECTION = `## Common options

Every command takes \`-h\` or \`--help\`, and lists which of these it also takes:

${COMMON_OPTIONS.map((option) => option.replace(/^(.+) {2}/, '- `$1`: ')).join('\n')}`;

const ALTERNATIVE_SPELLINGS = `## Alternative spellings

These spellings work too, but aren't listed in the help:

- \`publish\` and \`connection publish\` for \`share\`
- \`review retire\` for \`retire\`
- \`connection sync\` for \`sync\`
- \`register\` and \`listen\` for \`connection register\` and \`connection listen\`
- \`agent --install\`, \`--uninstall\` and \`--print\` for \`agent install\`, \`uninstall\` and \`config\`
- \`hub show\` for \`hub unhide\`
- \`<type> add\` and \`<type> list\` for \`add <type>\` and \`list <type>\``;

async function getHelp(commandPath) {
  let help = '';
  const code = await run([...commandPath, '--help'], {
    stdout: (text) => (help += text),
    stderr: (text) => process.stderr.write(text),
    env: {},
    cwd: root,
    signal: new AbortController().signal,
  });
  if (code !== 0) throw new Error(`The help for "${commandPath.join(' ')}" failed with exit code ${code}.`);
  return help.trimEnd();
}

/** Returns the subcommands that a help screen lists, in order. */
function findSubcommands(help) {
  if (!/^Usage: .*\[command\]/.test(help)) return [];
  const withoutArguments = help.replace(/^Arguments:\n(?:.+\n)+/m, '');
  const briefList = /^More commands:\n((?:.+\n)+)/m.exec(help)?.[1] ?? '';
  return [
    ...[...withoutArguments.matchAll(/^ {2}([a-z][a-z-]*) {2,}[A-Z]/gm)].map(([, name]) => name),
    ...[...briefList.matchAll(/(?: {2}|, )([a-z]+)/g)].map(([, name]) => name),
  ];
}

/** Returns a help screen's options, each with the lines that its description wraps onto. */
function findOptions(help) {
  return /^Options:\n((?:.+\n?)+)/m.exec(help)?.[1].match(/^ {2}-.*(?:\n {3,}.*)*/gm) ?? [];
}

/** Puts an option on one line, so that it compares equal however its help screen is aligned. */
function unwrap(option) {
  return option.trim().replaceAll(/\n +/g, ' ').replace(/ {2,}/, '  ');
}

/** Removes the given options from a help screen, and returns the rest and the names of those that it had. */
function removeOptions(help, unwrapped) {
  const removed = findOptions(help).filter((option) => unwrapped.includes(unwrap(option)));
  const rest = removed.reduce((text, option) => text.replace(`\n${option}`, ''), help);
  return {
    rest: rest.replace(/\n\nOptions:(?=\n\n|$)/, ''),
    names: removed.map((option) => /--[a-z-]+/.exec(option)[0]).filter((name) => name !== '--help'),
  };
}

/** Renders a command's help without the text that the page has elsewhere, followed by notes that point to that text. */
async function renderHelp(command, help) {
  const formatNames = (names) => names.map((name) => `\`${name}\``).join(', ');
  const common = removeOptions(help, [HELP_OPTION, ...COMMON_OPTIONS]);
  const notes = common.names.length > 0 ? [`Common options: ${formatNames(common.names)}`] : [];
  let text = common.rest;

  const similar = SIMILAR_COMMANDS.get(command);
  if (similar !== undefined) {
    const similarHelp = await getHelp(similar.split(' '));
    const repeated = new Set(similarHelp.split('\n\n'));
    const { rest, names } = removeOptions(text, findOptions(similarHelp).map(unwrap));
    text = rest
      .split('\n\n')
      .filter((paragraph) => !repeated.has(paragraph))
      .join('\n\n');
    const link = `[\`ctx ${similar}\`](#ctx-${similar.replaceAll(' ', '-')})`;
    notes.unshift(
      `Works like ${link}${names.length > 0 ? `, and shares these options with it: ${formatNames(names)}` : ''}.`,
    );
  }
  return [`\`\`\`text\n${text}\n\`\`\``, ...notes].join('\n\n');
}

/** Renders the section for a command, followed by a section for each subcommand. */
async function renderCommand(commandPath) {
  const command = commandPath.join(' ');
  const help = await getHelp(commandPath);
  const sections = [`${'#'.repeat(commandPath.length + 1)} ctx ${command}`, await renderHelp(command, help)];
  for (const name of findSubcommands(help)) {
    if (!ALIASES.has(`${command} ${name}`)) sections.push(await renderCommand([...commandPath, name]));
  }
  return sections.join('\n\n');
}

// Help text wraps at the terminal's width, so use a fixed width to keep the generated page the same everywhere.
process.stdout.columns = 80;
const overview = await getHelp([]);
const names = [...findSubcommands(overview), ...SERVERS];
const sections = [INTRODUCTION, `\`\`\`text\n${overview}\n\`\`\``];
sections.push(names.map((name) => `[${name}](#ctx-${name})`).join(' ·\n'), COMMON_OPTIONS_SECTION);
for (const name of names) sections.push(await renderCommand([name]));
const page = `${[...sections, ALTERNATIVE_SPELLINGS].join('\n\n')}\n`;

if (process.argv.includes('--print')) process.stdout.write(page);
else fs.writeFileSync(path.join(root, 'docs/reference/commands.md'), page);
