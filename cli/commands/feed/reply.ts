/** `ctx reply`: answers or comments on an entry, without judging it. */

import type { Command } from 'commander';
import { COLOR_CODES_NOTICE, hasColorCodes } from '../../../core/base/color-codes';
import { HubError, onHubError } from '../../../core/base/errors';
import { REPLY_INPUT } from '../../../core/base/input-limits';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import { readFileOrStdin } from '../../../core/machine/files/read-input';
import { createPrompter } from '../../../core/machine/terminal/prompts';
import { editText, writeDraftFile } from '../../common/draft-file';
import { IDENTIFIER_HELP } from '../../common/entry-options';
import { allowLeadingDash } from '../../common/leading-dash';
import { openCommandCheckout } from '../../common/open-checkout';
import {
  addCommand,
  createNoticePrinter,
  type JsonFlag,
  printResult,
  sanitizeLine,
  sanitizeTitle,
} from '../../common/output';
import { explainUnsentNote, lookUpQuietly } from '../../common/unsent-note';
import type { CommandContext } from '../common/command-context';
import { resolveEntryOrLink } from '../common/entry-lookup';
import { reportMentions } from '../common/share-report';

const DRAFT_NAME = 'reply.md';

interface ReplyFlags extends JsonFlag {
  readonly file?: string;
}

/** @returns undefined if the user will write the text in their editor */
async function readText(words: readonly string[], { file }: ReplyFlags, io: ProgramIo): Promise<string | undefined> {
  if (file !== undefined && words.length > 0) throw new HubError('usage', 'Pass either a text or --file, not both.');
  const text = words.join(' ');
  const readsStdin = text === '-' || (words.length === 0 && io.stdinIsRedirected === true);
  if (file !== undefined || readsStdin) return readFileOrStdin(file ?? '-', REPLY_INPUT, io);
  return words.length === 0 ? undefined : text;
}

/** Returns the arguments that send a text again. One that doesn't suit a command line is saved in a file. */
function keepText(text: string, file: string | undefined): string[] {
  if (file !== undefined && file !== '-') return ['--file', file];
  if (text !== sanitizeLine(text)) return ['--file', writeDraftFile(DRAFT_NAME, text)];
  return text.startsWith('-') ? ['--', text] : [text];
}

async function writeInEditor<T>(
  reference: string,
  save: (text: string) => Promise<T>,
  flags: ReplyFlags,
  io: ProgramIo,
): Promise<T> {
  const alternative = 'Pass the text as an argument, or with --file.';
  const describeDraft = (file: string): string =>
    `Your text is kept. To send it, run: ${shellCommand`ctx reply ${reference} --file ${file}`}`;
  const session = { fileName: DRAFT_NAME, text: '', alternative, describeDraft, save };
  const result = await editText(session, flags, io, createPrompter(flags, io));
  if (result === undefined) throw new HubError('invalid', 'The reply is empty. Nothing was sent.');
  return result;
}

async function runReply(reference: string, words: readonly string[], flags: ReplyFlags, io: ProgramIo): Promise<void> {
  const givenText = await readText(words, flags, io);
  const lookup = await lookUpQuietly(io, (quietIo) => resolveEntryOrLink(reference, { io: quietIo, willWrite: true }));
  const { entry, catalog } = lookup.result;
  const checkout = await openCommandCheckout(catalog.reader, io);

  const send = async (text: string) => ({ ...(await checkout.reply(entry, text)), text });
  const sendOrExplain = (text: string): ReturnType<typeof send> =>
    send(text).catch(
      onHubError((cause) => {
        // A text that the hub has refused, perhaps for a secret, must not be left in a file.
        if (!cause.codeInfo.retry) throw cause;
        return explainUnsentNote(cause, 'Replies', ['ctx', 'reply', reference, ...keepText(text, flags.file)]);
      }),
    );
  const { sequence, isRepeated, text } =
    givenText === undefined ? await writeInEditor(reference, send, flags, io) : await sendOrExplain(givenText);
  lookup.printWarnings();
  if (hasColorCodes(text)) createNoticePrinter(io)(COLOR_CODES_NOTICE);

  const { id, type, origin = catalog.project, number } = entry;
  const action = isRepeated ? 'You have already sent this reply to' : 'Replied to';
  const summary = `${action} ${sanitizeLine(await catalog.getShortId(entry))}: ${sanitizeTitle(entry.title)}\n`;
  printResult(flags, io, 'replied', { id, type, origin, number, sequence, repeated: isRepeated }, summary);
  await reportMentions(checkout, [{ content: text, type, origin }], io);
}

const HELP = `
A reply is Markdown of up to 10,000 characters, in which a newline is a line
break. Without a text, ctx reads a pipe or opens your editor.

Everyone who can read the entry sees the reply in "ctx show". It is in the feed
of the entry's author, of everyone who has replied to the entry or flagged it,
and of anyone whom it mentions with @ and their name. It changes nothing about
the entry. Searches match it, and agents that read the entry get its newest
replies.

To erase a reply, run "ctx retract" with the note number that "ctx show" prints.

Examples:
  $ ctx reply 12 "Yes, since Monday"
  $ ctx reply shop/ADR-41 "@ada, does this cover refunds?"
  $ ctx reply 12 --file answer.md`;

export function addTo(program: Command, { io }: CommandContext): void {
  allowLeadingDash(addCommand(program, 'reply', 'Reply to an entry', HELP))
    .argument('<id>', IDENTIFIER_HELP)
    .argument('[text...]', 'The reply, or - for standard input')
    .option('--file <path>', 'Read the reply from a file')
    .option('--json', 'Print the result as JSON')
    .action((id: string, words: readonly string[], flags: ReplyFlags) => runReply(id, words, flags, io));
}
