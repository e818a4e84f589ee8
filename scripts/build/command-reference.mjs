// Generates docs/commands.md from the built CLI's help text. With --print, writes the page to standard output instead.
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { root } from '../prepare.mjs';

const { run } = createRequire(import.meta.url)(path.join(root, 'dist/ctx.js'));

/** Commands that `ctx --help` omits, but that users need when they configure an agent or editor by hand. */
const SERVERS = ['mcp', 'lsp'];

const INTRODUCTION = `# Commands

<!-- Generated from the CLI's help. Don't edit this file: change the help text and run "npm run docs". -->

This page contains the \`--help\` output of every command. See also [Settings and exit codes](settings.md).`;

const ALTERNATIVE_SPELLINGS = `## Alternative spellings

These spellings work too, but aren't listed in the help:

- \`publish\` and \`connection publish\` for \`share\`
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

/** Renders the section for a command, followed by a section for each subcommand. */
async function renderCommand(commandPath) {
  const help = await getHelp(commandPath);
  const sections = [
    `${'#'.repeat(commandPath.length + 1)} ctx ${commandPath.join(' ')}\n\n\`\`\`text\n${help}\n\`\`\``,
  ];
  for (const name of findSubcommands(help)) sections.push(await renderCommand([...commandPath, name]));
  return sections.join('\n\n');
}

// Help text wraps at the terminal's width, so use a fixed width to keep the generated page the same everywhere.
process.stdout.columns = 80;
const overview = await getHelp([]);
const names = [...findSubcommands(overview), ...SERVERS];
const sections = [INTRODUCTION, `\`\`\`text\n${overview}\n\`\`\``];
sections.push(names.map((name) => `[${name}](#ctx-${name})`).join(' ·\n'));
for (const name of names) sections.push(await renderCommand([name]));
const page = `${[...sections, ALTERNATIVE_SPELLINGS].join('\n\n')}\n`;

if (process.argv.includes('--print')) process.stdout.write(page);
else fs.writeFileSync(path.join(root, 'docs/commands.md'), page);
