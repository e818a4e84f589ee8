/** `ctx completion <shell>`: generates a static completion script from the command tree. The script never runs ctx. */
import type { Command } from 'commander';
import { ENTRY_TYPES } from '../core/entry/entry';
import { HubError } from '../core/base/errors';
import type { CommandContext } from './commands/command-context';
import { loadHubBundle } from './common/bundles';
import { addCommand } from './common/output';

interface Word {
  readonly word: string;
  readonly description: string;
}

/** The words and options that can follow a command. */
interface Place {
  /** The command, such as `connection register`. Empty for `ctx` itself. */
  readonly path: string;
  readonly words: readonly Word[];
  readonly options: readonly Word[];
}

/** Strips line breaks and characters that a shell would interpret. */
const plain = (text: string): string => text.replaceAll(/[`'"$\\[\]:\n]/g, '').trim();

function valuesOf(argument: string): readonly string[] {
  if (/^types?$/.test(argument)) return ENTRY_TYPES;
  return argument === 'shell' ? Object.keys(SCRIPTS) : [];
}

/**
 * Returns the completions for `command`, followed by those for its subcommands. A hidden command is never suggested,
 * but its options are suggested once the user has typed the command.
 * @param external commands from other bundles, which replace the placeholders of the same name
 */
function placesOf(command: Command, path = '', external: ReadonlyMap<string, Command> = new Map()): Place[] {
  const words = command
    .createHelp()
    .visibleCommands(command)
    .map((child) => ({ word: child.name(), description: plain(child.description()) }));
  const values = command.registeredArguments.slice(0, 1).flatMap((argument) => valuesOf(argument.name()));
  const options = command.options.flatMap(({ long, hidden, description }) =>
    hidden || !long ? [] : [{ word: long, description: plain(description) }],
  );
  const place = {
    path,
    words: words.length > 0 ? words : values.map((word) => ({ word, description: '' })),
    options: [...options, { word: '--help', description: 'Show help' }],
  };
  const children = command.commands.flatMap((child) =>
    placesOf(external.get(child.name()) ?? child, `${path} ${child.name()}`.trim()),
  );
  return [place, ...children];
}

const knownIn = (places: readonly Place[]): string[] => places.slice(1).map(({ path }) => `'${path}'`);

/** Shell code that finds the current command from the words before the cursor, skipping options and their values. */
const findPlace = (places: readonly Place[], words: string, start: string, end: string): string[] => [
  `  local place='' next i`,
  `  for ((i = ${start}; i < ${end}; i++)); do`,
  `    next="\${place:+$place }\${${words}[i]}"`,
  `    case "$next" in`,
  `      ${knownIn(places).join('|')}) place=$next ;;`,
  `    esac`,
  `  done`,
];

/** Builds a shell `case` branch for each command that has completions of the given `kind`. */
const cases = (places: readonly Place[], kind: 'words' | 'options', form: (words: readonly Word[]) => string) =>
  places.flatMap(({ path, [kind]: words }) => (words.length === 0 ? [] : [`'${path}') ${form(words)} ;;`]));

function bash(places: readonly Place[]): string[] {
  const offer = (words: readonly Word[]): string => `words='${words.map(({ word }) => word).join(' ')}'`;
  const indented = (kind: 'words' | 'options'): string[] => cases(places, kind, offer).map((line) => `        ${line}`);
  return [
    '# bash completion for ctx. Add to ~/.bashrc:  source <(ctx completion bash)',
    '_ctx() {',
    '  local cur=${COMP_WORDS[COMP_CWORD]} words=""',
    ...findPlace(places, 'COMP_WORDS', '1', 'COMP_CWORD'),
    '  case "$cur" in',
    '    -*)',
    '      case "$place" in',
    ...indented('options'),
    '      esac ;;',
    '    *)',
    '      case "$place" in',
    ...indented('words'),
    '      esac ;;',
    '  esac',
    '  COMPREPLY=($(compgen -W "$words" -- "$cur"))',
    '}',
    'complete -o default -F _ctx ctx',
  ];
}

function zsh(places: readonly Place[]): string[] {
  const described = ({ word, description }: Word): string => `'${word}${description === '' ? '' : `:${description}`}'`;
  const offer = (words: readonly Word[]): string => `found=(${words.map(described).join(' ')})`;
  const indented = (kind: 'words' | 'options'): string[] => cases(places, kind, offer).map((line) => `      ${line}`);
  return [
    '#compdef ctx',
    '# zsh completion for ctx. Add to ~/.zshrc:  source <(ctx completion zsh)',
    '_ctx() {',
    '  local -a found',
    ...findPlace(places, 'words', '2', 'CURRENT'),
    '  if [[ ${words[CURRENT]} == -* ]]; then',
    '    case "$place" in',
    ...indented('options'),
    '    esac',
    '  else',
    '    case "$place" in',
    ...indented('words'),
    '    esac',
    '  fi',
    '  if ((${#found})); then _describe ctx found; else _files; fi',
    '}',
    'if (($+functions[compdef])); then compdef _ctx ctx; fi',
  ];
}

function fish(places: readonly Place[]): string[] {
  const line = (path: string, { description }: Word, form: string): string =>
    `complete -c ctx -n "__ctx_at '${path}'" ${form}${description === '' ? '' : ` -d '${description}'`}`;
  return [
    '# fish completion for ctx. Add to ~/.config/fish/config.fish:  ctx completion fish | source',
    'function __ctx_at',
    "  set -l place ''",
    '  for word in (commandline -opc)[2..-1]',
    '    set -l next (string trim "$place $word")',
    `    if contains -- $next ${knownIn(places).join(' ')}`,
    '      set place $next',
    '    end',
    '  end',
    '  test "$place" = "$argv[1]"',
    'end',
    ...places.flatMap(({ path, words, options }) => [
      ...words.map((each) => line(path, each, `-f -a '${each.word}'`)),
      ...options.map((each) => line(path, each, `-l '${each.word.slice(2)}'`)),
    ]),
  ];
}

const SCRIPTS: Readonly<Record<string, (places: readonly Place[]) => string[]>> = { bash, zsh, fish };

const HELP = `
Examples:
  $ source <(ctx completion bash)    # in ~/.bashrc
  $ source <(ctx completion zsh)     # in ~/.zshrc
  $ ctx completion fish | source     # in ~/.config/fish/config.fish`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'completion', 'Print a shell completion script', HELP)
    .argument('<shell>', 'bash, zsh or fish')
    .action((shell: string) => {
      const script = Object.hasOwn(SCRIPTS, shell) ? SCRIPTS[shell] : undefined;
      if (script === undefined) {
        const known = Object.keys(SCRIPTS).join(', ');
        throw new HubError('usage', `"${shell}" is not a supported shell. Use one of: ${known}.`);
      }
      const external = new Map([['hub', loadHubBundle().commands(context.io)]]);
      context.io.stdout(`${script(placesOf(program, '', external)).join('\n')}\n`);
    });
}
