/** After a flagged entry has been corrected, offers to clear the flag. An edit alone doesn't, because it may be unrelated. */
import { onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { ShareOutcome } from '../../core/client/publish/share';
import { findFlaggedEdits } from '../../core/client/retract/flagged-edits';
import { formatFlag } from '../../core/entry/untrusted-text';
import { flagSharedEntry, trySync } from './hub-operations';
import { createNoticePrinter, sanitizeTitle } from './output';
import { createPrompter, type InputFlags } from './prompts';

const SYNC_TIMEOUT_MS = 1_000;

export async function offerToClearFlags(
  paths: ProjectPaths,
  outcomes: readonly ShareOutcome[],
  flags: InputFlags,
  io: ProgramIo,
): Promise<void> {
  const warn = onHubError(({ message }) => createNoticePrinter(io)(message));
  const sync = (): Promise<unknown> => trySync(paths.root, io, SYNC_TIMEOUT_MS, true);
  const flaggedEdits = (await findFlaggedEdits(paths, io.env, outcomes, sync).catch(warn)) ?? [];
  const prompter = flaggedEdits.length === 0 ? undefined : createPrompter(flags, io);
  for (const { entry, title, flag, isSent } of flaggedEdits) {
    io.stderr(`"${sanitizeTitle(title)}" is still flagged. ${formatFlag(flag)}\n`);
    if (isSent && (await prompter?.confirm('Does this version fix that? Clear the flag?')) === true)
      await flagSharedEntry(paths.root, entry, 'unflagged', '', io).then(
        () => io.stdout('The flag is cleared.\n'),
        warn,
      );
    else io.stderr(`If this version fixes that, clear the flag: ctx flag ${entry.sequence} none\n`);
  }
}
