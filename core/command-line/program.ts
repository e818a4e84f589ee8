/** Creates the parser of every command line. Its messages make invisible characters in user input visible. */
import { Command } from 'commander';
import { HubError } from '../base/errors';
import { escapeInvisible } from '../entry/untrusted-text';
import type { ProgramIo } from '../base/program-io';

/** After a mistake, each command refers to its own help, unless it has a hint of its own. */
class HelpfulCommand extends Command {
  private hasHint = false;

  override createCommand(name?: string): Command {
    return new HelpfulCommand(name);
  }

  override showHelpAfterError(hint?: boolean | string): this {
    this.hasHint = true;
    return super.showHelpAfterError(hint);
  }

  override error(...[message, options]: Parameters<Command['error']>): never {
    const names = [this.name()];
    for (let above = this.parent; above !== null; above = above.parent) names.unshift(above.name());
    if (!this.hasHint) super.showHelpAfterError(`For the options, run ${names.join(' ')} --help.`);
    return super.error(message, options);
  }
}

/** @param name as shown in its help, `ctx` or `ctx hub` */
export function createProgram(name: string, description: string, io: Pick<ProgramIo, 'stdout' | 'stderr'>): Command {
  return new HelpfulCommand(name)
    .description(description)
    .exitOverride()
    .configureOutput({
      writeOut: io.stdout,
      writeErr: io.stderr,
      outputError: (text, write) => write(escapeInvisible(text.replace(/^error: /, 'ctx: '))),
    })
    .helpCommand(false);
}

/** @param help below the options: details and examples */
export const addCommand = (program: Command, name: string, description: string, help: string): Command =>
  program.command(name).description(description).addHelpText('after', help);

/** The flag of every command that has an answer. */
export interface JsonFlag {
  readonly json?: boolean;
}

/** Every `--json` answer has this form, on one line of ASCII: terminals and readers of lines may misread the rest. */
export function formatJsonOutput(kind: string, members: object): string {
  const code = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return `${JSON.stringify({ schemaVersion: 1, kind, ...members }).replaceAll(/[\u007f-\uffff]/g, code)}\n`;
}

/** Prints a result: as text, or with `--json` as one line of JSON. */
export function printResult(
  { json }: JsonFlag,
  io: Pick<ProgramIo, 'stdout'>,
  kind: string,
  members: object,
  text: string,
) {
  io.stdout(json === true ? formatJsonOutput(kind, members) : text);
}

const EXIT_USAGE = 64;
const EXIT_INTERNAL = 70;
/** The exit code that shells report for a program ended by SIGINT. */
const EXIT_INTERRUPTED = 130;

/** Prints what went wrong to standard error. @returns the exit code */
export function printError(error: unknown, io: ProgramIo): number {
  if (error instanceof HubError) {
    io.stderr(`ctx: ${escapeInvisible(error.message)}\n`);
    return error.codeInfo.exit;
  }
  const { code, exitCode } = (error ?? {}) as { readonly code?: unknown; readonly exitCode?: unknown };
  // The parser has already printed its message about wrong arguments, or the help.
  if (typeof code === 'string' && code.startsWith('commander.')) return exitCode === 0 ? 0 : EXIT_USAGE;
  if (io.signal.aborted) return EXIT_INTERRUPTED;
  const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
  io.stderr(`ctx: this is a bug, please report it: ${what}\n`);
  return EXIT_INTERNAL;
}
