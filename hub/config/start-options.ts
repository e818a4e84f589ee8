/** Converts between the options of `ctx hub start` and the form in which they are saved. */

import path from 'node:path';
import type { Command, Option } from 'commander';
import { HubError } from '../../core/base/errors';
import type { SavedStart } from '../../core/machine/local-hub/saved-start';

export type StartOptions = SavedStart['options'];

/** These flags say how to run the command, not how the hub behaves. */
const COMMAND_FLAGS: ReadonlySet<string> = new Set(['--daemon', '--daemon-child', '--data-dir', '--json', '--without']);
export const SECRET_FLAG = '--sso-desktop-secret';

const getFlag = (option: Option): string => option.long ?? '';

/** Returns the options from one source, in their saved form. */
export function collectOptions(command: Command, source: 'cli' | 'env', cwd: string): StartOptions {
  const options: StartOptions = {};
  for (const option of command.options) {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) !== source || COMMAND_FLAGS.has(getFlag(option))) continue;

    const value = command.getOptionValue(name) as boolean | string | readonly string[];
    if (typeof value === 'boolean') {
      // A flag and its negation share a value.
      if (value !== option.negate) options[getFlag(option)] = true;
      continue;
    }

    // An empty value is usually an unused line of a template, and must not replace a saved protection.
    if (String(value).trim() === '') continue;
    const isPath = /<(?:file|dir)>/.test(option.flags);
    options[getFlag(option)] = isPath ? path.resolve(cwd, String(value)) : value;
  }
  return options;
}

export function applyOptions(command: Command, options: StartOptions): void {
  for (const [flag, value] of Object.entries(options)) {
    const option = command.options.find(({ long }) => long === flag);
    if (option === undefined) {
      const problem = `The hub last ran with the option ${flag}, which this version of ctx doesn't know.`;
      throw new HubError('config', problem, { advice: 'Upgrade ctx, or start the hub with all of its options.' });
    }
    command.setOptionValueWithSource(option.attributeName(), option.negate ? false : value, 'config');
  }
}

export const filterOptions = (options: StartOptions, keep: (flag: string) => boolean): StartOptions =>
  Object.fromEntries(Object.entries(options).filter(([flag]) => keep(flag)));
