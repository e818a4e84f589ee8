/**
 * Finds the entry or rule that a command changes. Only the current project's own entries can be changed, so if the
 * identifier names another project's, the error says where to run the command, or how to tell the owner.
 */

import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand, shellQuote } from '../../../core/base/shell-quote';
import type { Checkout } from '../../../core/client/operations/checkout';
import { findReadableProject } from '../../../core/client/records/find-project';
import { getRuleEntryId, getRuleKey } from '../../../core/model/entry/rule-id';
import type { EntryReference } from '../../../core/model/lifecycle/references';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { formatCommandInFolder } from '../../common/folder-command';
import { openCommandCheckout } from '../../common/open-checkout';
import { sanitizeLine, sanitizeTitle } from '../../common/output';
import { warnIfNeverConnected } from '../../common/sync-before-read';
import { type CommandContext, requireCurrentProject } from './command-context';
import { createUnknownIdError } from './entry-lookup';

/** Opens the project, which may be a repository that has only ADRs. */
export async function openCurrentCheckout({ io }: Pick<CommandContext, 'io'>, needsHub?: boolean): Promise<Checkout> {
  const paths = (await findReadableProject(io.cwd, io.env)) ?? requireCurrentProject({ io }, needsHub);
  return openCommandCheckout(paths, io);
}

/** The words of the command, before the identifier. */
type OwnCommand =
  | 'accept'
  | 'withdraw'
  | 'edit'
  | 'delete'
  | 'retract'
  | 'share --id'
  | 'review confirm'
  | 'retire'
  | `task ${string}`;

/** A flag warns every reader, so it fits only if the user has tried to correct or remove the entry. */
function suggestNote(name: string, command: OwnCommand): string {
  const isCorrection = command === 'edit' || command === 'delete' || command === 'retire';
  return isCorrection ? `ctx flag ${name} outdated "<reason>"` : `ctx reply ${name} "<text>"`;
}

async function createOwnerError(checkout: Checkout, entry: EntryView, command: OwnCommand): Promise<HubError> {
  const { id, kind, origin = '', number } = entry;
  // These commands were released with this exit code.
  const code = /^(?:retract|share|task)/.test(command) ? 'bad_data' : 'usage';
  const verb = /^(?:review|retire|task)/.test(command) ? 'edit' : command.replace(/ .*/, '');
  const noun = kind === 'rule' || command === 'edit' || command === 'delete' ? kind : 'entry';
  const problem = `This ${noun} belongs to ${sanitizeLine(origin)}, so you can't ${verb} it`;

  const ruleId = getRuleEntryId(id);
  const name = sanitizeLine(String(number ?? shellQuote(`${origin}/${ruleId ?? id}`)));
  const redaction =
    command === 'retract' ? ` An operator can run "ctx hub redact ${sanitizeLine(`${origin}/${id}`)}".` : '';

  const otherRoot = await checkout.findOwnerFolder(entry);
  if (otherRoot !== undefined) {
    const advice = sanitizeLine(`Run: ${formatCommandInFolder(otherRoot, `ctx ${command} ${name}`)}`);
    return new HubError(code, `${problem} here.${redaction}`, { advice });
  }

  const advice =
    ruleId === undefined
      ? `To tell its owner: ${suggestNote(name, command)}`
      : `To stop applying it here: ctx rules off ${getRuleKey(ruleId)} "<reason>". To tell its owner: ctx flag ${name} wrong "<reason>"`;
  return new HubError(code, `${problem}.${redaction}`, { advice });
}

/**
 * @returns undefined if nothing matches
 * @throws HubError if it belongs to another project, or several entries match
 */
export async function findOwnId(
  checkout: Checkout,
  reference: string,
  command: OwnCommand,
): Promise<string | undefined> {
  const identity = await checkout.identify(reference);
  if (identity?.owner === 'another project') throw await createOwnerError(checkout, identity.entry, command);
  // Only `delete` refuses a loose match, such as the start of an ID. The other commands show what they have found, and
  // can be undone.
  if (identity?.isLoose !== true || command !== 'delete') return identity?.id;
  const item = await checkout.findItemToEdit(identity.id);
  const problem = `"${sanitizeLine(reference)}" is only the start of the ID of "${sanitizeTitle(item.title)}".`;
  throw new HubError('usage', problem, { advice: `To delete it: ctx delete ${checkout.getArgument(item)}` });
}

/** Throws a more helpful error if an identifier that matches nothing is a file's path. */
export async function rejectFile(checkout: Checkout, reference: string, command: OwnCommand): Promise<void> {
  const kind = await checkout.identifyFile(reference);
  const name = sanitizeLine(reference);
  const isShare = command === 'share --id';
  const addCommand = sanitizeLine(shellCommand`ctx add learning --file ${reference} --share`);
  const listAdvice = 'Run "ctx list" to see all IDs.';
  const fail = (problem: string, advice: string): never => {
    throw new HubError('bad_data', problem, { advice });
  };

  if (kind === 'guide') {
    const mirrorAdvice = "On the hub's machine, run: ctx hub mirror <repository URL> --guides";
    const shareAdvice = `Only a mirror publishes guides, once they are merged. ${mirrorAdvice}`;
    fail(`${name} is a guide, not an entry.`, isShare ? shareAdvice : 'Change the file itself.');
  }
  if (kind === 'entry file') fail(`${name} is a file. Name an entry by its ID instead.`, listAdvice);
  if (kind === 'other file')
    fail(`${name} is neither an entry nor an ADR.`, isShare ? `To share its text: ${addCommand}` : listAdvice);
  if (kind === 'missing ADR' && isShare) fail(`This project has no ADR at ${name}.`, listAdvice);
}

/**
 * Like {@link findOwnId}.
 * @throws HubError `bad_data` if nothing matches
 */
export async function requireOwnId(
  checkout: Checkout,
  reference: string,
  command: OwnCommand,
  io: ProgramIo,
): Promise<string> {
  const id = await findOwnId(checkout, reference, command);
  if (id !== undefined) return id;
  await rejectFile(checkout, reference, command);
  await warnIfNeverConnected(checkout.paths, io);
  throw createUnknownIdError(reference);
}

/**
 * Resolves an identifier of an entry in any project.
 * @throws HubError `bad_data` if nothing matches
 */
export async function requireReference(
  checkout: Checkout,
  ...args: Parameters<Checkout['findReference']>
): Promise<EntryReference> {
  const reference = await checkout.findReference(...args);
  if (reference === undefined) throw createUnknownIdError(args[0]);
  return reference;
}
