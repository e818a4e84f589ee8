/** After a replacement is deleted or retired, offers to make the entries that it replaced current again. */

import type { ProgramIo } from '../../core/base/program-io';
import { shellCommand } from '../../core/base/shell-quote';
import type { Checkout } from '../../core/client/operations/checkout';
import type { Prompter } from '../../core/machine/terminal/prompter';
import { sanitizeTitle } from './output';

interface OfferOptions {
  /** Without one, the offer is a command to run. */
  readonly prompter: Prompter | undefined;
  readonly shouldShare: boolean;
}

/** @returns the IDs of the entries that stay superseded */
export async function offerToRestore(
  checkout: Checkout,
  replacementIds: readonly string[],
  { prompter, shouldShare }: OfferOptions,
  io: ProgramIo,
): Promise<readonly string[]> {
  const replacedEntries = await checkout.listSuperseded(replacementIds);
  if (replacedEntries.length === 0) return [];

  const titles = replacedEntries.map(({ entry }) => `"${sanitizeTitle(entry.title)}"`);
  const question = `It replaced ${titles.join(' and ')}. Make ${titles.length === 1 ? 'that' : 'those'} current again?`;
  if ((await prompter?.confirm(question)) !== true) {
    for (const [index, { id }] of replacedEntries.entries()) {
      const name = checkout.getArgument(await checkout.findItemToEdit(id));
      io.stderr(
        `${titles[index]} is still marked as replaced. To restore it: ${shellCommand`ctx review confirm ${name}`}\n`,
      );
    }
    return replacedEntries.map(({ id }) => id);
  }

  for (const { id, title, unshared } of await checkout.restore(replacementIds, !shouldShare)) {
    const name = checkout.getArgument(await checkout.findItemToEdit(id));
    const advice = unshared ? ` (to share it: ${shellCommand`ctx share --id ${name}`})` : '';
    io.stdout(`Current again: ${sanitizeTitle(title)}${advice}\n`);
  }
  return [];
}
