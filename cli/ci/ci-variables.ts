/** Reads the environment variables of a CI job. Runners pass an unset secret as an empty string. */

import { HubError } from '../../core/base/errors';
import type { Env } from '../../core/machine/files/platform';

/** Returns the first variable that has a value. Trims it, because pasted secrets often end with a newline. */
export const readCiVariable = (env: Env, ...names: readonly string[]): string | undefined =>
  names.map((name) => env[name]?.trim() ?? '').find((value) => value !== '');

export function requireCiVariable(env: Env, ...names: readonly string[]): string {
  const value = readCiVariable(env, ...names);
  if (value !== undefined) return value;
  throw new HubError('config', `The CI runner didn't set ${names.join(' or ')}.`);
}
