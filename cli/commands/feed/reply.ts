/** `ctx reply`: answers or comments on an entry, without judging it. */

import { type Command, Option } from 'commander';
import { COLOR_CODES_NOTICE, hasColorCodes } from '../../../core/base/color-codes';
import { HubError, onHubError } from '../../../core/base/errors';
import { REPLY_INPUT } from '../../../core/base/input-limits';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { readFileOrStdin } from '../../../core/machine/files/read-input';
import { createPrompter } from '../../../core/machine/terminal/prompts';
import type { Stance } from '../../../core/model/entry/entry';
import { listStances } from '../../../core/model/entry/tally';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { formatChangedLines } from '../../common/changed-lines';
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
import { SUMMARIES } from '../common/summaries';

const DRAFT_NAME = 'reply.md';
const ACTIONS = { reply: 'Replied to', agree: 'Agreed to', object: 'Objected to' } as const;

interface ReplyFlags extends JsonFlag {
  readonly file?: string;
  readonly agree?: boolean;
  readonly object?: boolean;
}

function getStance({ agree, object }: ReplyFlags): Extract<Stance, 'agree' | 'object'> | undefined {
  if (agree === true) return 'agree';
  return object === true ? 'object' : undefined;
}

/** @returns undefined if the user will write the text in their editor */
async function readText(words: readonly string[], flags: ReplyFlags, io: ProgramIo): Promise<string | undefined> {
  const { file } = flags;
  // A stance needs no text, so a script's input is left alone.
  if (getStance(flags) !== undefined && file === undefined && words.length === 0) return '';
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

/**
 * Prints how a proposal has changed since the user read it. A script isn't stopped by that.
 * @throws HubError `usage` if the user then declines
 */
async function showUnreadChange(catalog: Catalog, entry: EntryView, flags: ReplyFlags, io: ProgramIo): Promise<void> {
  if (!listStances(entry).includes('agree')) return;
  const { findUnreadChange } = await import('../../../core/client/catalog/user-feed');
  const change = await findUnreadChange(catalog, entry);
  if (change === undefined) return;
  const advice = `To read the whole text: ctx show ${entry.number}`;
  io.stderr(`${sanitizeTitle(entry.title)} has changed since you read it:\n${formatChangedLines(change, advice)}`);

  const question = `${flags.agree === true ? 'Agree' : 'Object'} to the new text?`;
  if ((await createPrompter(flags, io)?.confirm(question)) === false) throw new HubError('usage', 'Nothing was sent.');
}

async function runReply(reference: string, words: readonly string[], flags: ReplyFlags, io: ProgramIo): Promise<void> {
  const givenText = await readText(words, flags, io);
  const lookup = await lookUpQuietly(io, (quietIo) => resolveEntryOrLink(reference, { io: quietIo, willWrite: true }));
  const { entry, catalog } = lookup.result;
  const checkout = await openCommandCheckout(catalog.reader, io);

  const stance = getStance(flags);
  if (stance !== undefined) await showUnreadChange(catalog, entry, flags, io);
  const command = ['ctx', 'reply', reference, stance === undefined ? '' : `--${stance}`];
  const send = async (text: string) => ({ ...(await checkout.reply(entry, text, stance)), text });
  const sendOrExplain = (text: string): ReturnType<typeof send> =>
    send(text).catch(
      onHubError((cause) => {
        // A text that the hub has refused, perhaps for a secret, must not be left in a file.
        if (!cause.codeInfo.retry) throw cause;
        return explainUnsentNote(cause, 'Replies', [...command, ...keepText(text, flags.file)]);
      }),
    );
  const { sequence, isRepeated, text } =
    givenText === undefined ? await writeInEditor(reference, send, flags, io) : await sendOrExplain(givenText);
  lookup.printWarnings();
  if (hasColorCodes(text)) createNoticePrinter(io)(COLOR_CODES_NOTICE);

  const { id, type, origin = catalog.project, number } = entry;
  const action = isRepeated ? 'You have already sent this reply to' : ACTIONS[stance ?? 'reply'];
  const summary = `${action} ${sanitizeLine(await catalog.getShortId(entry))}: ${sanitizeTitle(entry.title)}\n`;
  printResult(flags, io, 'replied', { id, type, origin, number, sequence, stance, repeated: isRepeated }, summary);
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

On a proposal, --agree or --object says where you stand, and the text is
optional. Your latest answer counts. "ctx show" lists who has answered, and who
is still awaited. If the proposal has changed since you read it, ctx shows how,
and in a terminal asks whether to go on.

To erase a reply, run "ctx retract" with the note number that "ctx show" prints.

Examples:
  $ ctx reply 12 "Yes, since Monday"
  $ ctx reply shop/ADR-41 "@ada, does this cover refunds?"
  $ ctx reply 12 --file answer.md
  $ ctx reply 12 --agree
  $ ctx reply 12 --object "It doubles the label formats."`;

export function addTo(program: Command, { io }: CommandContext): void {
  allowLeadingDash(addCommand(program, 'reply', SUMMARIES.reply, HELP))
    .argument('<id>', IDENTIFIER_HELP)
    .argument('[text...]', 'The reply, or - for standard input')
    .option('--agree', 'Agree to the proposal')
    .addOption(new Option('--object', 'Object to the proposal').conflicts('agree'))
    .option('--file <path>', 'Read the reply from a file')
    .option('--json', 'Print the result as JSON')
    .action((id: string, words: readonly string[], flags: ReplyFlags) => runReply(id, words, flags, io));
}
