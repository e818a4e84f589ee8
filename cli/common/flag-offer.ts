/** After a flagged entry has been corrected, offers to clear the flag. An edit alone doesn't, because it may be unrelated. */

import { onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import type { ShareOutcome } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { createPrompter, type InputFlags } from '../../core/machine/terminal/prompts';
import { formatFlag } from '../../core/model/entry/untrusted-text';
import { createNoticePrinter, sanitizeTitle } from './output';

export async function offerToClearFlags(
  checkout: Checkout,
  outcomes: readonly ShareOutcome[],
  flags: InputFlags,
  io: ProgramIo,
): Promise<void> {
  const warn = onHubError(({ message }) => createNoticePrinter(io)(message));
  const flaggedEdits = (await checkout.listFlaggedEdits(outcomes).catch(warn)) ?? [];
  const prompter = flaggedEdits.length === 0 ? undefined : createPrompter(flags, io);
  for (const { entry, isSent } of flaggedEdits) {
    const { title, flag, number } = entry;
    io.stderr(`"${sanitizeTitle(title)}" is still flagged. ${formatFlag(flag)}\n`);
    if (isSent && (await prompter?.confirm('Does this version fix that? Clear the flag?')) === true)
      await checkout.flag(entry, 'unflagged').then(() => io.stdout('The flag is cleared.\n'), warn);
    else io.stderr(`If this version fixes that, clear the flag: ctx flag ${number} none\n`);
  }
}
