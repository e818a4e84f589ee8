/**
 * Decides which options a hub that starts in the background (`--daemon`) reuses from its last start, and which it saves
 * for the next. Protections are left to `keep-protections.ts`.
 */

import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand } from '../../core/base/shell-quote';
import {
  findMissingFlags,
  flagToEnvName,
  isProtection,
  readSavedStartOrCopy,
  type SavedStart,
  savedStartPath,
  selectsStorage,
  toArguments,
  ONE_TIME_FLAGS,
} from '../../core/machine/local-hub/saved-start';
import { applyOptions, collectOptions, filterOptions, SECRET_FLAG } from './start-options';

/** These flags change one thing about the last start, and keep its other options. */
const ADJUSTING_FLAGS: ReadonlySet<string> = new Set([
  '--port',
  '--semantic-search',
  '--no-semantic-search',
  '--semantic-model',
]);
/** The database URL has a variable but no flag. */
const DATABASE_URL = '--engine-url';

export interface BackgroundStart {
  /** What to record once the hub listens. */
  readonly saved: SavedStart;
  /** Whether `--host` comes from the last start, so that it applies only if the hub has teammates. */
  readonly isHostReused: boolean;
}

const isUnsavable = (flag: string): boolean => flag === SECRET_FLAG || ONE_TIME_FLAGS.includes(flag);

function requireUnsavedFlags(previous: SavedStart, env: ProgramIo['env']): void {
  const missingFlags = findMissingFlags(previous, env).filter(selectsStorage);
  if (missingFlags.length === 0) return;
  const names = missingFlags.map((flag) => (flag === DATABASE_URL ? 'a database URL' : flag)).join(', ');
  const problem = `The hub was not started, because it last ran with ${names}, and ctx doesn't save secrets or environment variables.`;
  const advice = `Set ${missingFlags.map(flagToEnvName).join(', ')} and try again, or start the hub with all of its options.`;
  throw new HubError('config', problem, { advice });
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
 * 1. The data directory is a copy: nothing is reused.
 * 2. The command line has no options, or only adjusting ones such as `--port`: the saved options are reused.
 * 3. The command line has other options: they replace the saved ones.
 * @param note receives what the user should know about the result
 * @throws HubError `config` if the hub would start without its storage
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

  // Case 1: tell the user what the original had.
  if (isCopy) noteIgnored('the data directory was copied or moved');
  const isDropped = (flag: string): boolean => isCopy && isAbsent(flag) && !isProtection(flag);
  const dropped = toArguments(filterOptions(start?.options ?? {}, isDropped));
  if (dropped.length > 0)
    note(shellCommand`the original also had these options, which you may need to add: ${dropped}`);

  // Cases 2 and 3: reuse the saved options, or replace them.
  const isReusing = previous !== undefined && Object.keys(given).every((flag) => ADJUSTING_FLAGS.has(flag));
  const isReused = (flag: string): boolean => isAbsent(flag) && !isTurnedOff(flag) && !isProtection(flag);
  const reused = isReusing ? filterOptions(previous.options, isReused) : {};
  if (isReusing) {
    requireUnsavedFlags(previous, env);
    applyOptions(command, reused);
    const words = toArguments(reused);
    if (words.length > 0) note(shellCommand`reusing the options of the last start: ${words}`);

    const unsetFlags = previous.not_saved.filter(
      (flag) => isAbsent(flag) && !isProtection(flag) && ![...ONE_TIME_FLAGS, DATABASE_URL].includes(flag),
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
  const options = { ...(isReusing && previous.options), ...given };
  const saved = {
    options: filterOptions(options, (flag) => !isUnsavable(flag) && !isTurnedOff(flag) && !isProtection(flag)),
    not_saved: listUnsavedFlags(command, given, fromEnv),
  };
  return { saved, isHostReused: '--host' in reused };
}
