/** Checks `$CTX_HOME`. A relative path is accepted, but it names a different folder in every working directory. */

import path from 'node:path';
import type { ProgramIo } from '../../base/program-io';
import { escapeLine } from '../../model/entry/untrusted-text';
import { ctxHome, type Env } from './platform';

export const ABSOLUTE_HOME_ADVICE = 'Set CTX_HOME to an absolute path.';

export function describeRelativeHome(env: Env): string | undefined {
  const { CTX_HOME: homePath = '' } = env;
  if (homePath === '' || path.isAbsolute(homePath)) return undefined;
  const problem = `CTX_HOME is the relative path "${homePath}", which here means ${ctxHome(env)}`;
  return escapeLine(`${problem}. Connections and entries saved from other folders won't be found`);
}

export function warnIfHomeIsRelative({ env, stderr }: Pick<ProgramIo, 'env' | 'stderr'>): void {
  const problem = describeRelativeHome(env);
  if (problem !== undefined) stderr(`ctx: warning: ${problem}. ${ABSOLUTE_HOME_ADVICE}\n`);
}
