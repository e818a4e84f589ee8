/**
 * Makes every start keep the last start's protections, unless one is turned off by name. A "protection" is an option that
 * limits who can use the hub or protects their connections, such as `--approve-registrations`.
 */

import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand } from '../../core/base/shell-quote';
import {
  flagToEnvName,
  isProtection,
  type Protections,
  type SavedStart,
  toArguments,
} from '../../core/machine/local-hub/saved-start';
import { applyOptions, collectOptions, filterOptions, SECRET_FLAG, type StartOptions } from './start-options';

/** The ways to say who may sign in. */
const ADMISSION_FLAGS: readonly string[] = ['--sso-require', '--sso-require-any', '--sso-allow-everyone'];
/** The sign-in options that mean the same at every provider. */
const GENERAL_SIGN_IN_FLAGS: readonly string[] = ['--sso-required', '--sso-max-age'];

/** Whether a protection still makes sense on another machine. */
const isPortable = (flag: string): boolean => flag === '--approve-registrations' || flag.startsWith('--sso-');

const isInGroup = (flag: string, group: string): boolean => flag === group || flag.startsWith(`${group}-`);

/** Returns the protections that `--without` names. A name such as `sso` stands for all that start with it. */
function listTurnedOff(command: Command): readonly string[] {
  const protections = command.options.map(({ long = '' }) => long).filter(isProtection);
  const names = (command.getOptionValue('without') ?? []) as readonly string[];

  const turnedOff: string[] = [];
  for (const name of names.flatMap((text) => text.split(/[\s,]+/)).filter((text) => text !== '')) {
    const wanted = `--${name.toLowerCase().replace(/^-+/, '')}`;
    // `sso-require` is also the start of `sso-require-any`.
    const flags = protections.includes(wanted) ? [wanted] : protections.filter((flag) => isInGroup(flag, wanted));
    if (flags.length === 0)
      throw new HubError(
        'usage',
        `--without takes a protection, such as approve-registrations, sso or tls, not "${name}".`,
      );
    turnedOff.push(...flags);
  }
  return turnedOff;
}

/** Whether the new options take the place of one of the last start's. */
function isReplaced(flag: string, lastFlags: readonly string[], last: StartOptions, current: StartOptions): boolean {
  if (flag in current) return true;
  const isNewAdmission = (other: string): boolean => other in current && !lastFlags.includes(other);
  if (ADMISSION_FLAGS.includes(flag) && ADMISSION_FLAGS.some(isNewAdmission)) return true;

  // "Everyone" at the company's provider must not become everyone at a public one.
  const lastIssuer = last['--sso-issuer'];
  const hasNewIssuer = lastIssuer !== undefined && (current['--sso-issuer'] ?? lastIssuer) !== lastIssuer;
  return hasNewIssuer && flag.startsWith('--sso-') && !GENERAL_SIGN_IN_FLAGS.includes(flag);
}

function createMissingError(flags: readonly string[]): HubError {
  // A part of the sign-in or TLS options is of no use.
  const groups = new Set(flags.map((flag) => /^--(sso|tls)-/.exec(flag)?.[1] ?? flag.slice(2)));
  const problem = `The hub was not started, because it last ran with ${flags.join(', ')}, which ctx hasn't saved.`;
  const advice = `Pass the same options again, or set ${flags.map(flagToEnvName).join(', ')}. To turn that protection off, add: --without ${[...groups].join()}`;
  return new HubError('config', problem, { advice });
}

/**
 * Adds the last start's protections to `command`.
 * @param note receives what the user should know about the result
 * @returns the protections to record once the hub listens
 * @throws HubError `config` if a protection's value wasn't saved, and is missing now
 */
export function keepProtections(
  command: Command,
  last: Protections | undefined,
  { cwd }: Pick<ProgramIo, 'cwd'>,
  note: (message: string) => void,
): SavedStart {
  const given = filterOptions(collectOptions(command, 'cli', cwd), isProtection);
  const fromEnv = filterOptions(collectOptions(command, 'env', cwd), isProtection);
  const turnedOff = listTurnedOff(command);

  const { options = {}, not_saved = [], isCopy = false } = last ?? {};
  const lastFlags = [...Object.keys(options), ...not_saved];
  const current = { ...given, ...fromEnv };
  const open = lastFlags.filter((flag) => !turnedOff.includes(flag) && !isReplaced(flag, lastFlags, options, current));
  const needed = open.filter((flag) => !isCopy || isPortable(flag));

  const missing = needed.filter((flag) => !(flag in options));
  if (missing.length > 0) throw createMissingError(missing);
  const kept = filterOptions(options, (flag) => needed.includes(flag));
  applyOptions(command, kept);

  if (needed.length > 0)
    note(shellCommand`keeping these protections of the last start, unless you pass --without: ${toArguments(kept)}`);
  const dropped = open.filter((flag) => !needed.includes(flag));
  if (dropped.length > 0)
    note(
      `warning: the data directory was copied, moved or restored, so the hub now runs without ${dropped.join(', ')}. Add any that it still needs.`,
    );

  const unsaved = Object.keys(fromEnv);
  if (SECRET_FLAG in given) unsaved.push(SECRET_FLAG);
  return { options: filterOptions({ ...kept, ...given }, (flag) => flag !== SECRET_FLAG), not_saved: unsaved };
}
