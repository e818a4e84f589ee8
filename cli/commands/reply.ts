/** `ctx reply`: answers or comments on an entry, without judging it. */

import type { Command } from 'commander';
import { onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { getShortName } from '../../core/reading/view/entry-view';
import { IDENTIFIER_HELP } from '../common/entry-options';
import { openCommandCheckout } from '../common/open-checkout';
import { addCommand, type JsonFlag, printResult, sanitizeLine, sanitizeTitle } from '../common/output';
import { explainUnsentNote, lookUpQuietly } from '../common/unsent-note';
import type { CommandContext } from './command-context';
import { resolveEntryOrLink } from './entry-lookup';
import { reportMentions } from './share-report';

async function runReply(reference: string, text: string, flags: JsonFlag, io: ProgramIo): Promise<void> {
  const lookup = await lookUpQuietly(io, (quietIo) => resolveEntryOrLink(reference, { io: quietIo, willWrite: true }));
  const { entry, catalog } = lookup.result;
  const checkout = await openCommandCheckout(catalog.reader, io);
  const explain = onHubError((cause) => explainUnsentNote(cause, 'Replies', ['ctx', 'reply', reference, text]));
  const { sequence, isRepeated } = await checkout.reply(entry, text).catch(explain);
  lookup.printWarnings();

  const { id, type, origin = catalog.project, number } = entry;
  const action = isRepeated ? 'You have already sent this reply to' : 'Replied to';
  const summary = `${action} ${sanitizeLine(getShortName(entry, catalog.project))}: ${sanitizeTitle(entry.title)}\n`;
  printResult(flags, io, 'replied', { id, type, origin, number, sequence, repeated: isRepeated }, summary);
  await reportMentions(checkout, [text], io);
}

const HELP = `
Everyone who can read the entry sees the reply in "ctx show". It is in the feed
of the entry's author, of everyone who has replied to the entry or flagged it,
and of anyone whom it mentions with @ and their name. It changes nothing about
the entry, and searches and agents' context leave it out.

To erase a reply, run "ctx retract" with the note number that "ctx show" prints.

Examples:
  $ ctx reply 12 "Yes, since Monday"
  $ ctx reply shop/ADR-41 "@ada, does this cover refunds?"`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'reply', 'Reply to an entry', HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .argument('<text...>', 'Plain text of up to 1,000 characters')
    .option('--json', 'Print the result as JSON')
    .action((id: string, words: readonly string[], flags: JsonFlag) => runReply(id, words.join(' '), flags, io));
}
