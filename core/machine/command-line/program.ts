/** Argument parsing, help layout and output helpers shared by `ctx` and `ctx hub`. */

import { Command, Help, type Option } from 'commander';
import { HubError } from '../../base/errors';
import type { ProgramIo } from '../../base/program-io';
import { escapeInvisible } from '../../model/entry/untrusted-text';
import { findGuessAdvice } from './guesses';

const HELP_WIDTH = 80;

/** Wraps help at 80 columns, and lists subcommands by name only. */
class CompactHelp extends Help {
  override minWidthToWrap = 20;

  override prepareContext(options: Parameters<Help['prepareContext']>[0]): void {
    super.prepareContext({ ...options, helpWidth: Math.min(options.helpWidth ?? HELP_WIDTH, HELP_WIDTH) });
  }

  /** Omits Commander's implicit `help` subcommand, which duplicates `--help`. */
  override visibleCommands(command: Command): Command[] {
    return super.visibleCommands(command).filter((child) => command.commands.includes(child));
  }

  override subcommandTerm(command: Command): string {
    return command.name();
  }
}

const takesOneValue = (option: Option): boolean =>
  (option.required || option.optional) && !option.variadic && option.parseArg !== collectValues;

/** A command that warns about dropped values. Its usage errors point to its own `--help`, unless it has a custom hint. */
class HelpfulCommand extends Command {
  private hasCustomHint = false;

  override createCommand(name?: string): Command {
    return new HelpfulCommand(name);
  }

  override addOption(option: Option): this {
    if (takesOneValue(option)) this.warnIfRepeated(option);
    return super.addOption(option);
  }

  /**
   * Warns if an option gets two different values. It isn't an error, because scripts may rely on the last one winning.
   * The warning shows no value, because one may be a secret.
   */
  private warnIfRepeated(option: Option): void {
    const values = new Set<unknown>();
    const warning = `ctx: warning: ${option.long ?? option.flags} takes one value, so only the last one is used.\n`;
    this.on(`option:${option.name()}`, (value: unknown) => {
      if (values.size === 1 && !values.has(value)) this.configureOutput().writeErr?.(warning);
      values.add(value);
    });
  }

  override createHelp(): Help {
    return Object.assign(new CompactHelp(), this.configureHelp());
  }
  override showHelpAfterError(hint?: boolean | string): this {
    this.hasCustomHint = true;
    return super.showHelpAfterError(hint);
  }

  override error(...[message, options]: Parameters<Command['error']>): never {
    const commandPath = [this.name()];
    for (let ancestor = this.parent; ancestor !== null; ancestor = ancestor.parent)
      commandPath.unshift(ancestor.name());
    if (!this.hasCustomHint) super.showHelpAfterError(`For usage, run ${commandPath.join(' ')} --help.`);
    return super.error(message, options);
  }
}

/** Adds the advice for a known guess. It replaces Commander's suggestion, which only compares spellings. */
function addGuessAdvice(message: string, args: readonly string[]): string {
  const advice = findGuessAdvice(args, message);
  return advice === undefined ? message : `${message.replace(/\n\(Did you mean .*/, '').trimEnd()}\n${advice}\n`;
}

/**
 * Creates a root command whose error messages escape invisible characters in user input.
 * @param name `ctx` or `ctx hub`, as shown in the usage line
 * @param args everything after `ctx`
 */
export function createProgram(
  name: string,
  description: string,
  io: Pick<ProgramIo, 'stdout' | 'stderr'>,
  args: readonly string[],
): Command {
  return new HelpfulCommand(name)
    .description(description)
    .exitOverride()
    .configureOutput({
      writeOut: io.stdout,
      writeErr: io.stderr,
      outputError: (text, write) => write(escapeInvisible(addGuessAdvice(text.replace(/^error: /, 'ctx: '), args))),
    })
    .helpOption('-h, --help', 'Show help')
    .helpCommand(false);
}

/** Maps each help heading to the commands listed under it, in display order. */
export type CommandGroups = Readonly<Record<string, readonly string[]>>;

/**
 * Lists the subcommands of `parent` under headings. A command that isn't in any group still works, but is hidden from
 * help and completion. Call this after adding the subcommands.
 * @param briefGroups commands that are listed by name only, with one line for each group
 */
export function groupCommands(parent: Command, groups: CommandGroups, briefGroups: CommandGroups = {}): void {
  const findCommands = (names: readonly string[]): Command[] =>
    names
      .map((name) => parent.commands.find((command) => command.name() === name))
      .filter((command) => command !== undefined);
  const describedCommands = Object.entries(groups).flatMap(([heading, names]) =>
    findCommands(names).map((command) => command.helpGroup(`${heading}:`)),
  );
  const briefCommands = findCommands(Object.values(briefGroups).flat());

  parent.configureHelp({
    visibleCommands: () => [...describedCommands, ...briefCommands],
    // By default, Commander orders the groups by when their first command was added.
    groupItems: (_allItems, visibleItems, getGroup) => {
      const items = visibleItems.filter((item) => !(item instanceof Command && briefCommands.includes(item)));
      return new Help().groupItems(items, items, getGroup);
    },
  });

  const briefLines = Object.entries(briefGroups).map(([label, names]) => `  ${label.padEnd(15)}${names.join(', ')}`);
  if (briefLines.length > 0) parent.addHelpText('after', `\nMore commands:\n${briefLines.join('\n')}`);
}

/**
 * Adds a subcommand.
 * @param extraHelp details and examples to show below the options, wrapped at 80 columns
 */
export const addCommand = (program: Command, name: string, description: string, extraHelp: string): Command =>
  program.command(name).description(description).addHelpText('after', extraHelp.trimEnd());

/** Collects the values of a repeatable option. */
export const collectValues = (value: string, values: readonly string[] = []): readonly string[] => [...values, value];

/** The `--json` option, which is accepted by every command that prints a result. */
export interface JsonFlag {
  readonly json?: boolean;
}

/**
 * Formats `--json` output as one line of ASCII, because terminals and line readers may misinterpret other characters.
 * Also escapes sequences such as `##[name]`, which CI runners treat as commands wherever they appear in a log line.
 */
export function formatJsonOutput(kind: string, fields: object): string {
  const escapeCharacter = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const json = JSON.stringify({ schemaVersion: 1, kind, ...fields });
  return `${json.replaceAll(/[\u007f-\uffff]|#(?=#[a-zA-Z]*\[)/g, escapeCharacter)}\n`;
}

/** Prints a result as text, or as one line of JSON with `--json`. */
export function printResult(
  { json }: JsonFlag,
  io: Pick<ProgramIo, 'stdout'>,
  kind: string,
  fields: object,
  text: string,
) {
  io.stdout(json === true ? formatJsonOutput(kind, fields) : text);
}

const EXIT_USAGE = 64;
const EXIT_INTERNAL = 70;
/** The exit code that shells report for a program killed by SIGINT. */
const EXIT_INTERRUPTED = 130;

/**
 * Prints an error to standard error.
 * @param args everything after `ctx`, if the user typed it
 * @returns the exit code
 */
export function printError(error: unknown, io: ProgramIo, args: readonly string[] = []): number {
  if (error instanceof HubError) {
    io.stderr(escapeInvisible(addGuessAdvice(`ctx: ${error.message}\n`, args)));
    return error.codeInfo.exit;
  }
  const { code, exitCode } = (error ?? {}) as { readonly code?: unknown; readonly exitCode?: unknown };
  // Commander has already printed the usage error or the help.
  if (typeof code === 'string' && code.startsWith('commander.')) return exitCode === 0 ? 0 : EXIT_USAGE;
  if (io.signal.aborted) return EXIT_INTERRUPTED;
  const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
  io.stderr(`ctx: this is a bug, please report it: ${details}\n`);
  return EXIT_INTERNAL;
}
