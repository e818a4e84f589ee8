/**
 * Decides which options a hub that starts in the background (`--daemon`) reuses from its last start, and which it saves
 * for the next. A "protection" is an option that limits who can use the hub or protects their connections, such as
 * `--approve-registrations`.
 */

import path from 'node:path';
import type { Command, Option } from 'commander';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand } from '../../core/base/shell-quote';
import { findLastStart } from '../../core/machine/local-hub/hub-history';
import {
  findMissingFlags,
  flagToEnvName,
  isProtection,
  readSavedStartOrCopy,
  type SavedStart,
  savedStartPath,
  toArguments,
  ONE_TIME_FLAGS,
} from '../../core/machine/local-hub/saved-start';

/** These flags say how to run the command, not how the hub behaves. */
const COMMAND_FLAGS: ReadonlySet<string> = new Set(['--daemon', '--daemon-child', '--data-dir', '--json']);
/** These flags change one thing about the last start, and keep its other options. */
const ADJUSTING_FLAGS: ReadonlySet<string> = new Set([
  '--port',
  '--semantic-search',
  '--no-semantic-search',
  '--semantic-model',
]);
const SECRET_FLAG = '--sso-desktop-secret';
/** The database URL has a variable but no flag. */
const DATABASE_URL = '--engine-url';

export interface BackgroundStart {
  /** What to record once the hub listens. */
  readonly saved: SavedStart;
  /** Whether `--host` comes from the last start, so that it applies only if the hub has teammates. */
  readonly isHostReused: boolean;
}

const isUnsavable = (flag: string): boolean => flag === SECRET_FLAG || ONE_TIME_FLAGS.includes(flag);
const getFlag = (option: Option): string => option.long ?? '';

/** Returns the options from one source, in their saved form. */
function collectOptions(command: Command, source: 'cli' | 'env', cwd: string): SavedStart['options'] {
  const options: Record<string, SavedStart['options'][string]> = {};
  for (const option of command.options) {
    const name = option.attributeName();
    if (command.getOptionValueSource(name) !== source || COMMAND_FLAGS.has(getFlag(option))) continue;

    const value = command.getOptionValue(name) as boolean | string | readonly string[];
    if (typeof value === 'boolean') {
      // A flag and its negation share a value.
      if (value !== option.negate) options[getFlag(option)] = true;
      continue;
    }

    // An empty variable is usually an unused line of a template, and must not replace a saved protection.
    if (source === 'env' && String(value).trim() === '') continue;
    const isPath = /<(?:file|dir)>/.test(option.flags);
    options[getFlag(option)] = isPath ? path.resolve(cwd, String(value)) : value;
  }
  return options;
}

function applyOptions(command: Command, options: SavedStart['options'], dataDir: string): void {
  for (const [flag, value] of Object.entries(options)) {
    const option = command.options.find(({ long }) => long === flag);
    if (option === undefined) {
      const problem = `${savedStartPath(dataDir)} has the option ${flag}, which this version of ctx doesn't know.`;
      throw new HubError('config', problem, { advice: 'Upgrade ctx, or start the hub with all of its options.' });
    }
    command.setOptionValueWithSource(option.attributeName(), option.negate ? false : value, 'config');
  }
}

function requireUnsavedFlags(previous: SavedStart, env: ProgramIo['env']): void {
  const missingFlags = findMissingFlags(previous, env);
  if (missingFlags.length === 0) return;
  const names = missingFlags.map((flag) => (flag === DATABASE_URL ? 'a database URL' : flag)).join(', ');
  const problem = `The hub was not started, because it last ran with ${names}, and ctx doesn't save secrets or environment variables.`;
  const advice = `Set ${missingFlags.map(flagToEnvName).join(', ')} and try again, or start the hub with all of its options.`;
  throw new HubError('config', problem, { advice });
}

const filterOptions = (options: SavedStart['options'], keep: (flag: string) => boolean): SavedStart['options'] =>
  Object.fromEntries(Object.entries(options).filter(([flag]) => keep(flag)));

/** Returns the protections that a copy of the data directory keeps: those that don't depend on the old machine. */
function selectPortableOptions(original: SavedStart, givenFlags: readonly string[], env: ProgramIo['env']) {
  const isSignIn = (flag: string): boolean => flag.startsWith('--sso-');
  // Keep the sign-in options only as a whole. A part of them, or a mix of old and new, could admit the wrong people.
  const hasNewSignInFlag = givenFlags.some((flag) => isSignIn(flag) && !original.not_saved.includes(flag));
  const isSignInFlagMissing = (): boolean =>
    findMissingFlags(original, env).some((flag) => isSignIn(flag) && !givenFlags.includes(flag));
  const keepsSignIn = !hasNewSignInFlag && !isSignInFlagMissing();

  return filterOptions(original.options, (flag) => {
    if (givenFlags.includes(flag)) return false;
    return isSignIn(flag) ? keepsSignIn : flag === '--approve-registrations';
  });
}

/** Names the protections of the last start that this one lacks. The audit log also has those of a foreground start. */
export async function warnAboutLostProtections(
  dataDir: string,
  protections: readonly string[],
  note: (message: string) => void,
): Promise<void> {
  const { options = {}, not_saved = [] } = (await readSavedStartOrCopy(dataDir))?.start ?? {};
  const { protections: loggedFlags = '' } = (await findLastStart(dataDir)) ?? {};
  const previousFlags = new Set(
    [...Object.keys(options), ...not_saved, ...loggedFlags.split(' ')].filter(isProtection),
  );
  const lostFlags = [...previousFlags].filter((flag) => !protections.includes(flag));
  if (lostFlags.length > 0)
    note(
      `warning: unlike its last start, the hub now runs without ${lostFlags.join(', ')}. Add any that it still needs.`,
    );
}

/** Lists the flags that this start uses but can't save: secrets, one-time flags, and those from the environment. */
function listUnsavedFlags(command: Command, given: SavedStart['options'], fromEnv: SavedStart['options']): string[] {
  const { engine, engineUrlFile } = command.opts<Partial<Record<'engine' | 'engineUrlFile', string>>>();
  const flags = [...Object.keys(given).filter(isUnsavable), ...Object.keys(fromEnv)];
  if (engine !== undefined && engineUrlFile === undefined) flags.push(DATABASE_URL);
  return flags;
}

/**
 * Adds the last start's options to `command`. There are three cases:
 * 1. The data directory is a copy: only its portable protections are kept.
 * 2. The command line has no options, or only adjusting ones such as `--port`: the saved options are reused.
 * 3. The command line has other options: they replace the saved ones.
 * @param note receives what the user should know about the result
 * @throws HubError `config` if the hub would start without a protection or its storage
 */
export async function planBackgroundStart(
  command: Command,
  dataDir: string,
  { env, cwd }: ProgramIo,
  note: (message: string) => void,
): Promise<BackgroundStart> {
  const given = collectOptions(command, 'cli', cwd);
  const fromEnv = collectOptions(command, 'env', cwd);
  const isAbsent = (flag: string): boolean => !(flag in given || flag in fromEnv);
  const isTurnedOff = (flag: string): boolean =>
    flag.includes('-semantic-') && command.getOptionValue('semanticSearch') === false;
  const noteIgnored = (reason: string): void =>
    note(`warning: ignoring the options saved in ${savedStartPath(dataDir)}, because ${reason}.`);

  const { start, isCopy = false } = (await readSavedStartOrCopy(dataDir, noteIgnored)) ?? {};
  const previous = isCopy ? undefined : start;

  // Case 1: carry over what is portable, and tell the user about the rest.
  const carried = start && isCopy ? selectPortableOptions(start, Object.keys({ ...given, ...fromEnv }), env) : {};
  applyOptions(command, carried, dataDir);
  if (Object.keys(carried).length > 0)
    note(
      shellCommand`the data directory was copied or moved, so the hub keeps only these options: ${toArguments(carried)}`,
    );
  else if (isCopy) noteIgnored('the data directory was copied or moved');

  // Lost protections get a warning of their own.
  const isDropped = (flag: string): boolean => isCopy && isAbsent(flag) && !isProtection(flag);
  const dropped = toArguments(filterOptions(start?.options ?? {}, isDropped));
  if (dropped.length > 0)
    note(shellCommand`the original also had these options, which you may need to add: ${dropped}`);

  // Cases 2 and 3: reuse the saved options, or replace them.
  const isReusing = previous !== undefined && Object.keys(given).every((flag) => ADJUSTING_FLAGS.has(flag));
  const reused = isReusing ? filterOptions(previous.options, (flag) => isAbsent(flag) && !isTurnedOff(flag)) : {};
  if (isReusing) {
    requireUnsavedFlags(previous, env);
    applyOptions(command, reused, dataDir);
    const words = toArguments(reused);
    if (words.length > 0) note(shellCommand`reusing the options of the last start: ${words}`);

    const unsetFlags = previous.not_saved.filter(
      (flag) => isAbsent(flag) && ![...ONE_TIME_FLAGS, DATABASE_URL].includes(flag),
    );
    if (unsetFlags.length > 0)
      note(`warning: the last start also had ${unsetFlags.map(flagToEnvName).join(', ')}, which this one doesn't.`);
  } else if (previous !== undefined) {
    const flag = '--semantic-search';
    const hadSemanticSearch = flag in previous.options || previous.not_saved.includes(flag);
    if (hadSemanticSearch && isAbsent(flag) && !isTurnedOff(flag))
      note(`warning: these options replace those of the last start, so the hub now runs without ${flag}.`);
  }

  // Choose what to save for the next start.
  const options = { ...(isReusing && previous.options), ...carried, ...given };
  const saved = {
    options: filterOptions(options, (flag) => !isUnsavable(flag) && !isTurnedOff(flag)),
    not_saved: listUnsavedFlags(command, given, fromEnv),
  };
  return { saved, isHostReused: '--host' in reused };
}
