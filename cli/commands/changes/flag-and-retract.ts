/**
 * Implements `ctx retract`, which erases an entry's text from the hub, and `ctx flag`, which reports an entry as
 * outdated or wrong. A "note" is the text of a flag or of its answer.
 */

import path from 'node:path';
import type { Command } from 'commander';
import { HubError, onHubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellQuote } from '../../../core/base/shell-quote';
import {
  describeQuotingEntries,
  describeRepeats,
  REMAINING_COPIES_NOTICE,
} from '../../../core/client/operations/find-quoting-entries';
import type { LocalEntry } from '../../../core/client/project/local-entries';
import { parseIdentifier } from '../../../core/machine/lookup/find-entry';
import { promptConfirm } from '../../../core/machine/terminal/process-io';
import { isFlagKind } from '../../../core/model/entry/entry';
import { formatEntryName } from '../../../core/model/entry/entry-name';
import { getRuleEntryId } from '../../../core/model/entry/rule-id';
import { getFirstNumber } from '../../../core/model/entry/shared-versions';
import { toSafeName } from '../../../core/model/entry/untrusted-text';
import { getNewestSequence } from '../../../core/reading/view/entry-view';
import { IDENTIFIER_HELP } from '../../common/entry-options';
import { allowLeadingDash } from '../../common/leading-dash';
import { addCommand, printResult, type JsonFlag, pluralize, sanitizeLine } from '../../common/output';
import { explainUnsentNote, lookUpQuietly } from '../../common/unsent-note';
import type { CommandContext } from '../common/command-context';
import { resolveEntry } from '../common/entry-lookup';
import { findOwnId, openCurrentCheckout } from '../common/own-item';
import { reportMentions } from '../common/share-report';
import { retractNote } from './retract-note';

const SHARE_RESTORED_HINT = ' (not shared yet: run "ctx share --changed")';
const FOLLOWERS_NOTICE =
  'Projects that follow this rule keep a copy until they run "ctx rules update", and it stays in their Git history.';

async function runRetract(idArgument: string, flags: JsonFlag, io: ProgramIo): Promise<void> {
  if (await retractNote(idArgument, flags, io)) return;
  const checkout = await openCurrentCheckout({ io }, true);
  // If no entry here has the ID, pass it on as it is: the hub may have an entry that this machine can't read.
  const id = (await findOwnId(checkout, idArgument, 'retract')) ?? parseIdentifier(idArgument).id;
  const ruleId = getRuleEntryId(id);
  // A broken file must not keep anyone from retracting a secret.
  const { versions = [], location, record } = (await checkout.findItem(id).catch(onHubError(() => undefined))) ?? {};
  const localEntries: Pick<LocalEntry, 'id' | 'location'>[] = [...(await checkout.listEntries())];
  const isRuleOrRecord = ruleId !== undefined || record !== undefined;
  if (isRuleOrRecord && location) localEntries.push({ id, location });
  const listLocations = (ids: readonly string[]): string[] =>
    localEntries
      .filter((entry) => ids.includes(entry.id))
      .map(({ location: { file, line } }) => `${path.relative(io.cwd, file)}:${line}`);

  const [firstLocation] = listLocations([id, ...versions.map((version) => version.id)]);
  if (firstLocation !== undefined && io.stdinIsTty && io.stderrIsTty && flags.json !== true) {
    const question = `The entry is still in your file: ${sanitizeLine(firstLocation)}. Retracting can't be undone. Retract it from all readers? [y/N] `;
    if (!(await promptConfirm(question, io.signal, '--json'))) {
      io.stdout('Nothing was retracted.\n');
      return;
    }
  }

  const {
    count: versionCount,
    entries,
    others: otherAuthorsVersions,
    waited: wasQueued,
    files: unerasedFiles,
    copies: quotingEntries,
    repeats,
    restored: restoredEntries,
    notes: noteCount,
    remaining_notes: remainingNotes,
    images,
    warning,
  } = await checkout.retract(id).catch(
    onHubError(
      (cause) => {
        if (firstLocation === undefined || versions.length > 0) throw cause;
        const advice = `To delete it from your file, run "ctx delete ${id}".`;
        throw new HubError(cause.code, `${cause.message}\n${advice}`, { cause });
      },
      'invalid',
      'config',
    ),
  );
  if (warning !== undefined) io.stderr(`ctx: warning: ${sanitizeLine(warning)}\n`);

  const retractedIds = [id, ...entries.map((entry) => entry.id)];
  const localLocations = listLocations(retractedIds);
  const noteLabel = noteCount === undefined ? '' : ` and ${pluralize(noteCount, 'note')}`;
  // Scripts may look for the ID that they passed.
  const name = sanitizeLine(io.stdoutIsTty ? formatEntryName({ number: getFirstNumber(versions) }, id) : id);
  const lines = [
    wasQueued && versionCount === 0
      ? `Entry ${sanitizeLine(id)} was never sent, and is no longer queued.`
      : `Retracted entry ${name} (${pluralize(versionCount, 'version')}${noteLabel}).`,
    ...otherAuthorsVersions.map(
      ({ sequence, client }) =>
        `Not retracted: #${sequence} by ${toSafeName(client)}. Ask its author or an operator to remove it.`,
    ),
    ...restoredEntries.map(
      ({ title, unshared: isUnshared }) =>
        `Current again: ${sanitizeLine(title)}${isUnshared ? SHARE_RESTORED_HINT : ''}`,
    ),
    ...localLocations.map((location) => `Still in your file: ${sanitizeLine(location)}`),
    ...images.map(
      (image) => `Its image is still in the project, and in Git if you committed it: ${sanitizeLine(image)}`,
    ),
    ...unerasedFiles.map(
      (file) => `Still in ${sanitizeLine(path.relative(io.cwd, file))}, which ctx didn't erase. Remove it manually.`,
    ),
  ];
  if (ruleId !== undefined && versionCount > 0) lines.push(FOLLOWERS_NOTICE);
  lines.push(describeQuotingEntries(quotingEntries) + describeRepeats(repeats) + REMAINING_COPIES_NOTICE);

  const fields = {
    id,
    count: versionCount,
    entries,
    others: otherAuthorsVersions,
    waited: wasQueued,
    local: localLocations,
    files: unerasedFiles,
    images,
    copies: quotingEntries,
    repeats,
    restored: restoredEntries,
    notes: noteCount,
    remaining_notes: remainingNotes,
    warning,
  };
  printResult(flags, io, 'retracted', fields, lines.join('\n'));
}

/**
 * Creates the error for an invalid flag. People often type the reason in its place, so the error shows a whole command.
 */
function createFlagKindError(id: string, text: string): HubError {
  const problem = `The flag must be outdated, wrong or none${text === '' ? '' : `, not "${sanitizeLine(text)}"`}.`;
  const words = ['ctx', 'flag', id, 'wrong', text.includes(' ') ? text : 'The reason'];
  return new HubError('usage', `${problem} For example: ${sanitizeLine(words.map(shellQuote).join(' '))}`);
}

/**
 * Rethrows an error with an explanation. A user can read from any folder, so it isn't obvious that flagging needs a
 * project.
 */
function explainNeedForProject(cause: HubError): never {
  const reason = 'A flag is sent in the name of a project, and any that you have connected will do.';
  throw new HubError(cause.code, `${cause.message}\n${reason}`, { cause });
}

async function runFlag(
  idArgument: string,
  kindArgument: string,
  reason: string,
  flags: JsonFlag,
  io: ProgramIo,
): Promise<void> {
  const kind = kindArgument.toLowerCase();
  const flagChange = kind === 'none' ? 'unflagged' : kind;
  if (flagChange !== 'unflagged' && !isFlagKind(flagChange)) throw createFlagKindError(idArgument, kindArgument);
  const checkout = await openCurrentCheckout({ io }, true).catch(onHubError(explainNeedForProject, 'config'));
  const lookup = await lookUpQuietly(io, (quietIo) => resolveEntry(idArgument, { io: quietIo, willWrite: true }));
  const { entry } = lookup.result;
  const { id, type, origin = checkout.project } = entry;
  // The hub may have a followed rule that this project doesn't subscribe to, so only the hub can tell.
  const explainMissingRule = (cause: HubError): never => {
    if (entry.kind !== 'rule' || entry.source !== 'local' || cause.subcode !== 'unknown_entry') throw cause;
    const advice =
      entry.origin === undefined ? `Run "ctx edit ${id}" to change it.` : 'Report it in its Git repository.';
    throw new HubError(cause.code, "This rule isn't on the hub, so it can't be flagged.", { cause, advice });
  };
  await checkout
    .flag({ origin, type, id, first_id: entry.first_id }, flagChange, reason)
    .catch(onHubError(explainMissingRule, 'invalid'))
    .catch(onHubError(explainNeedForProject, 'config'))
    .catch(
      onHubError((cause) => explainUnsentNote(cause, 'Flags and answers', ['ctx', 'flag', idArgument, kind, reason])),
    );
  lookup.printWarnings();

  // Only an up-to-date copy of the hub's entry shows that there was no flag.
  const hadNoFlag = entry.flag === undefined && getNewestSequence(entry) !== undefined && !lookup.hasWarnings;
  const noteRemark = reason.trim() === '' ? '' : ', but your note was shared';
  const clearedLabel = hadNoFlag ? `There was no flag to clear${noteRemark}:` : 'Cleared the flag:';
  const name = entry.label === undefined ? '' : ` (${await lookup.result.catalog.getShortId(entry)})`;
  const text = `${kind === 'none' ? clearedLabel : `Marked as ${kind}:`} ${sanitizeLine(entry.title)}${name}\n`;
  printResult(flags, io, 'flagged', { id, type, origin, flag: kind }, text);
  await reportMentions(checkout, [{ content: reason, type, origin }], io);
}

const RETRACT_HELP = `
Erases every version of the entry from the hub, with its replies and the notes
of its flags. Other projects delete their copies immediately, or when they next
connect. The entry stays in your .context file. Any entry that it replaced
becomes current again.

With a note's number, which "ctx show" prints, erases your own reply, or the
text of your flag or answer. The flag itself stays.

If the entry contained a secret, rotate the secret first. It may already have
been read.

Exit codes:
  0   Retracted
  65  This project hasn't shared that entry
  69  The hub is unreachable. Try again later

Examples:
  $ ctx retract 0198a2
  $ ctx retract 12`;

const FLAG_HELP = `
You can flag an entry or rule from any project. Everyone who can read it sees
the flag, and it ranks lower in search results. Its owner sees the flag in
"ctx status", "ctx feed" and "ctx review" until they confirm, retire or replace
the entry, or change the rule.

To answer the flags on an entry, clear them with "none" and a note. Everyone
whose flag you clear gets the answer in "ctx feed". "ctx show" lists an entry's
flags and answers. Your later flag replaces your own unanswered one.

Examples:
  $ ctx flag 12 outdated "The API has a new version"
  $ ctx flag web/no-console wrong "It fires in comments"
  $ ctx flag 12 none "The old version is supported until 2030"`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'retract', 'Remove an entry or reply you shared', RETRACT_HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .option('--json', 'Print the result as JSON')
    .action((id: string, flags: JsonFlag) => runRetract(id, flags, io));
  allowLeadingDash(addCommand(program, 'flag', 'Report an entry as outdated or wrong', FLAG_HELP))
    .argument('<id>', IDENTIFIER_HELP)
    .argument('<flag>', 'outdated, wrong, or none to clear the flag')
    .argument('[reason]', 'A note of up to 1,000 characters')
    .option('--json', 'Print the result as JSON')
    .action((id: string, kind: string, reason: string | undefined, flags: JsonFlag) =>
      runFlag(id, kind, reason ?? '', flags, io),
    );
}
