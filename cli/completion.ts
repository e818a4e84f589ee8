/** `ctx completion <shell>`: generates a static completion script from the command tree. The script never runs ctx. */

import type { Command } from 'commander';
import { HubError } from '../core/base/errors';
import { ENTRY_TYPES } from '../core/model/entry/entry';
import { ENTRY_KINDS } from '../core/model/entry/entry-kind';
import type { CommandContext } from './commands/common/command-context';
import { loadHubBundle } from './common/bundles';
import { addCommand } from './common/output';

interface Completion {
  readonly word: string;
  readonly description: string;
}

/** The words and options that can follow a command. */
interface CommandCompletions {
  /** The command, such as `connection register`. Empty for `ctx` itself. */
  readonly path: string;
  readonly words: readonly Completion[];
  readonly options: readonly Completion[];
}

/** Strips line breaks and characters that a shell would interpret. */
const stripShellCharacters = (text: string): string => text.replaceAll(/[`'"$\\[\]:\n]/g, '').trim();

function listArgumentValues(path: string, argument: string): readonly string[] {
  if (path === 'list') return ENTRY_KINDS;
  if (/^types?$/.test(argument)) return ENTRY_TYPES;
  return argument === 'shell' ? Object.keys(SCRIPT_BUILDERS) : [];
}

/**
 * Returns the completions for `command`, followed by those for its subcommands. A hidden command is never suggested,
 * but its options are suggested once the user has typed the command.
 * @param externalCommands commands from other bundles, which replace the placeholders of the same name
 */
function collectCompletions(
  command: Command,
  path = '',
  externalCommands: ReadonlyMap<string, Command> = new Map(),
): CommandCompletions[] {
  const words = command
    .createHelp()
    .visibleCommands(command)
    .map((child) => ({ word: child.name(), description: stripShellCharacters(child.description()) }));
  const values = command.registeredArguments
    .slice(0, 1)
    .flatMap((argument) => listArgumentValues(path, argument.name()));
  const options: Completion[] = [];
  for (const { long, hidden, description } of command.options) {
    if (long && !hidden) options.push({ word: long, description: stripShellCharacters(description) });
  }

  const completions = {
    path,
    words: words.length > 0 ? words : values.map((word) => ({ word, description: '' })),
    options: [...options, { word: '--help', description: 'Show help' }],
  };

  const children = command.commands.flatMap((child) =>
    collectCompletions(externalCommands.get(child.name()) ?? child, `${path} ${child.name()}`.trim()),
  );
  return [completions, ...children];
}

const listQuotedPaths = (commands: readonly CommandCompletions[]): string[] =>
  commands.slice(1).map(({ path }) => `'${path}'`);

/** Shell code that finds the current command from the words before the cursor, skipping options and their values. */
const buildCommandLookup = (
  commands: readonly CommandCompletions[],
  wordsVariable: string,
  start: string,
  end: string,
): string[] => [
  `  local place='' next i`,
  `  for ((i = ${start}; i < ${end}; i++)); do`,
  `    next="\${place:+$place }\${${wordsVariable}[i]}"`,
  `    case "$next" in`,
  `      ${listQuotedPaths(commands).join('|')}) place=$next ;;`,
  `    esac`,
  `  done`,
];

/** Builds a shell `case` branch for each command that has completions of the given `kind`. */
function buildCaseBranches(
  commands: readonly CommandCompletions[],
  kind: 'words' | 'options',
  formatWords: (words: readonly Completion[]) => string,
): string[] {
  return commands
    .filter((command) => command[kind].length > 0)
    .map((command) => `'${command.path}') ${formatWords(command[kind])} ;;`);
}

function buildBashScript(commands: readonly CommandCompletions[]): string[] {
  const formatWords = (words: readonly Completion[]): string => `words='${words.map(({ word }) => word).join(' ')}'`;
  const buildIndentedBranches = (kind: 'words' | 'options'): string[] =>
    buildCaseBranches(commands, kind, formatWords).map((line) => `        ${line}`);
  return [
    '# bash completion for ctx. Add to ~/.bashrc:  source <(ctx completion bash)',
    '_ctx() {',
    '  local cur=${COMP_WORDS[COMP_CWORD]} words=""',
    ...buildCommandLookup(commands, 'COMP_WORDS', '1', 'COMP_CWORD'),
    '  case "$cur" in',
    '    -*)',
    '      case "$place" in',
    ...buildIndentedBranches('options'),
    '      esac ;;',
    '    *)',
    '      case "$place" in',
    ...buildIndentedBranches('words'),
    '      esac ;;',
    '  esac',
    '  COMPREPLY=($(compgen -W "$words" -- "$cur"))',
    '}',
    'complete -o default -F _ctx ctx',
  ];
}

function buildZshScript(commands: readonly CommandCompletions[]): string[] {
  const formatCompletion = ({ word, description }: Completion): string =>
    `'${word}${description === '' ? '' : `:${description}`}'`;
  const formatWords = (words: readonly Completion[]): string => `found=(${words.map(formatCompletion).join(' ')})`;
  const buildIndentedBranches = (kind: 'words' | 'options'): string[] =>
    buildCaseBranches(commands, kind, formatWords).map((line) => `      ${line}`);
  return [
    '#compdef ctx',
    '# zsh completion for ctx. Add to ~/.zshrc:  source <(ctx completion zsh)',
    '_ctx() {',
    '  local -a found',
    ...buildCommandLookup(commands, 'words', '2', 'CURRENT'),
    '  if [[ ${words[CURRENT]} == -* ]]; then',
    '    case "$place" in',
    ...buildIndentedBranches('options'),
    '    esac',
    '  else',
    '    case "$place" in',
    ...buildIndentedBranches('words'),
    '    esac',
    '  fi',
    '  if ((${#found})); then _describe ctx found; else _files; fi',
    '}',
    'if (($+functions[compdef])); then compdef _ctx ctx; fi',
  ];
}

function buildFishScript(commands: readonly CommandCompletions[]): string[] {
  const formatLine = (path: string, { description }: Completion, flags: string): string =>
    `complete -c ctx -n "__ctx_at '${path}'" ${flags}${description === '' ? '' : ` -d '${description}'`}`;
  return [
    '# fish completion for ctx. Add to ~/.config/fish/config.fish:  ctx completion fish | source',
    'function __ctx_at',
    "  set -l place ''",
    '  for word in (commandline -opc)[2..-1]',
    '    set -l next (string trim "$place $word")',
    `    if contains -- $next ${listQuotedPaths(commands).join(' ')}`,
    '      set place $next',
    '    end',
    '  end',
    '  test "$place" = "$argv[1]"',
    'end',
    ...commands.flatMap(({ path, words, options }) => [
      ...words.map((completion) => formatLine(path, completion, `-f -a '${completion.word}'`)),
      ...options.map((completion) => formatLine(path, completion, `-l '${completion.word.slice(2)}'`)),
    ]),
  ];
}

const SCRIPT_BUILDERS: Readonly<Record<string, (commands: readonly CommandCompletions[]) => string[]>> = {
  bash: buildBashScript,
  zsh: buildZshScript,
  fish: buildFishScript,
};

const HELP = `
Examples:
  $ source <(ctx completion bash)    # in ~/.bashrc
  $ source <(ctx completion zsh)     # in ~/.zshrc
  $ ctx completion fish | source     # in ~/.config/fish/config.fish`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'completion', 'Print a shell completion script', HELP)
    .argument('<shell>', 'bash, zsh or fish')
    .action((shell: string) => {
      const buildScript = Object.hasOwn(SCRIPT_BUILDERS, shell) ? SCRIPT_BUILDERS[shell] : undefined;
      if (buildScript === undefined) {
        const shellNames = Object.keys(SCRIPT_BUILDERS).join(', ');
        throw new HubError('usage', `"${shell}" is not a supported shell. Use one of: ${shellNames}.`);
      }
      const externalCommands = new Map([['hub', loadHubBundle().commands(context.io)]]);
      context.io.stdout(`${buildScript(collectCompletions(program, '', externalCommands)).join('\n')}\n`);
    });
}
