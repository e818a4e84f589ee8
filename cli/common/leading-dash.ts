/** Lets a command take a text that starts with a dash. */

import type { Command } from 'commander';

const OPTION = /^--?[a-z][\w-]*(?:=|$)/i;

/** Lets a text such as "-1, too early" start with a dash. A word that may be a mistyped option is still an error. */
export function allowLeadingDash(command: Command): Command {
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (args) => {
    const { operands, unknown } = parseOptions(args);
    if (unknown.some((word) => OPTION.test(word))) return { operands, unknown };
    return { operands: [...operands, ...unknown], unknown: [] };
  };
  return command;
}
