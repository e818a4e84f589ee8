/** Asks the user once whether a hub may see their queries. */

import type { ProgramIo } from '../../core/base/program-io';
import { getQueryAccess, type QueryAccess, readQueryAccess } from '../../core/client/catalog/query-access';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import {
  CONSENT_COMMANDS,
  explainConsent,
  type QueryPurpose,
  saveConsent,
} from '../../core/client/state/query-consent';
import type { InputFlags } from '../../core/machine/terminal/prompts';
import { escapeLine } from '../../core/model/entry/untrusted-text';

/** Like `readQueryAccess`, but a user who hasn't decided is asked, if there is a terminal. */
export async function requestQueryAccess(
  readerPaths: ProjectPaths,
  purpose: QueryPurpose,
  flags: InputFlags,
  io: ProgramIo,
): Promise<QueryAccess | undefined> {
  const access = await readQueryAccess(readerPaths, io.env, purpose);
  if (access?.state !== 'unanswered') return access;
  const prompter = (await import('../../core/machine/terminal/prompts')).createPrompter(flags, io);
  if (prompter === undefined) return access;
  io.stderr(`${escapeLine(explainConsent(access.connection, purpose))}\n`);
  const isAllowed = await prompter.confirm('Send your search queries to this hub?');
  await saveConsent(io.env, access.connection, purpose, isAllowed);
  io.stderr(`To change this later: ${CONSENT_COMMANDS[purpose]} ${isAllowed ? 'off' : 'on'}\n`);
  return getQueryAccess(access.connection, io.env, purpose);
}
