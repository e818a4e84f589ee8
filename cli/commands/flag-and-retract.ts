/** Implements `ctx retract` and `ctx flag`. */
import path from 'node:path';
import type { Command } from 'commander';
import { describeQuotingEntries } from '../../core/client/retract/find-quoting-entries';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import { loadLocalEntries } from '../../core/client/query/load-entries';
import { REMAINING_COPIES_NOTICE, retractEntry } from '../../core/client/retract/flag-and-retract';
import { readVersions } from '../../core/client/outbox/entry-versions';
import { ENTRY_TYPES, isFlagKind } from '../../core/entry/entry';
import { getRuleEntryId, toRuleEntryId } from '../../core/entry/rule-id';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { sha256Hex } from '../../core/machine/files/sha256';
import { isRuleName } from '../../core/rules/formats/model';
import { shellQuote } from '../../core/base/shell-quote';
import { HubError, onHubError } from '../../core/base/errors';
import { promptConfirm } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import { addCommand, printResult, type JsonFlag, createNoticePrinter, pluralize, sanitizeLine } from '../common/output';
import { IDENTIFIER_HELP } from '../common/entry-options';
import { flagSharedEntry } from '../common/hub-operations';
import { type CommandContext, requireCurrentProject } from './command-context';
import { resolveEntry, resolveProjectName, stripProjectPrefix } from './entry-lookup';

/**
 * Resolves an ID prefix or hub-assigned number to the full ID of an entry in this project. The entry may no longer be
 * in its file, because users often delete a leaked entry before retracting it. Pending entries are resolved without
 * syncing, since a sync would send them.
 * @throws HubError `bad_data` for an entry from another project
 */
export async function resolveLocalId(
  reference: string,
  localIds: readonly string[],
  project: string,
  io: ProgramIo,
): Promise<string> {
  const idOrSequence = reference.replace(/^#/, '');
  const versions = await readVersions(ensureHubFolder(requireCurrentProject({ io }), io.env));
  const versionBySequence = [...versions.values()].flat().find(({ sequence }) => String(sequence) === idOrSequence);
  if (versionBySequence !== undefined) return versionBySequence.id;
  const ids = new Set([...versions.keys(), ...localIds]);
  const [matchingId, ...otherMatches] = ids.has(idOrSequence)
    ? [idOrSequence]
    : [...ids].filter((id) => id.startsWith(idOrSequence));
  if (otherMatches.length > 0)
    throw new HubError(
      'usage',
      `${otherMatches.length + 1} entries match the ID "${sanitizeLine(idOrSequence)}". Use a longer prefix.`,
    );
  if (matchingId !== undefined) return matchingId;
  const resolvedEntry = await resolveEntry(idOrSequence, { io }).catch(onHubError(() => undefined, 'bad_data'));
  const { id = idOrSequence, origin = project } = resolvedEntry ?? {};
  if (origin === project) return id;
  const advice = `Run "ctx retract" in that project, or "ctx hub redact ${origin}/${id}" on the hub's machine.`;
  throw new HubError('bad_data', `This entry belongs to ${origin}. ${advice}`);
}

const SHARE_RESTORED_HINT = ' (not shared yet: run "ctx share --changed")';
const FOLLOWERS_NOTICE =
  'Projects that follow this rule keep a copy until they run "ctx rules update", and it stays in their Git history.';

async function findRuleFile(paths: ProjectPaths, ruleId: string, io: ProgramIo): Promise<string | undefined> {
  const { readRuleVersions } = await import('../../core/client/changes/rule-versions');
  const file = (await readRuleVersions(ensureHubFolder(paths, io.env))).localRules.get(ruleId)?.rule.file;
  return file === undefined ? undefined : path.join(paths.root, file);
}

async function runRetract(idArgument: string, flags: JsonFlag, io: ProgramIo): Promise<void> {
  const paths = requireCurrentProject({ io });
  const project = await resolveProjectName(paths, { io });
  const entryPromises = ENTRY_TYPES.map((type) => loadLocalEntries(paths, type, project, createNoticePrinter(io)));
  const localEntries = (await Promise.all(entryPromises)).flat();
  const localIds = localEntries.map((entry) => entry.id);
  const localReference = stripProjectPrefix(idArgument, project);
  const ruleName = localReference.replace(/^rule:/, '');
  const reference =
    ruleName !== localReference && isRuleName(ruleName) ? toRuleEntryId(ruleName, sha256Hex) : localReference;
  const id = await resolveLocalId(reference, localIds, project, io);
  const ruleId = getRuleEntryId(id);
  const ruleFile = ruleId === undefined ? undefined : await findRuleFile(paths, ruleId, io);
  const sharedVersions = (await readVersions(ensureHubFolder(paths, io.env))).get(id);
  const versionIds = sharedVersions?.map((version) => version.id) ?? [id];
  const listLocations = (ids: readonly string[]): string[] => [
    ...localEntries.flatMap((entry) =>
      ids.includes(entry.id) ? [`${path.relative(io.cwd, entry.file)}:${entry.line}`] : [],
    ),
    ...(ruleFile === undefined ? [] : [`${path.relative(io.cwd, ruleFile)}:1`]),
  ];
  const [firstLocation] = listLocations(versionIds);
  if (firstLocation !== undefined && io.stdinIsTty && io.stderrIsTty && flags.json !== true) {
    const question = `The entry is still in your file: ${sanitizeLine(firstLocation)}. Retract it from all readers? [y/N] `;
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
    restored: restoredEntries,
  } = await retractEntry(paths.root, id, io).catch(
    onHubError(
      (cause) => {
        if (firstLocation === undefined || sharedVersions !== undefined) throw cause;
        const advice = `To delete it from your file, run "ctx delete ${id}".`;
        throw new HubError(cause.code, `${cause.message}\n${advice}`, { cause });
      },
      'invalid',
      'config',
    ),
  );
  const retractedIds = [id, ...entries.map((entry) => entry.id)];
  const localLocations = listLocations(retractedIds);
  const lines = [
    wasQueued && versionCount === 0
      ? `Entry ${sanitizeLine(id)} was never sent, and is no longer queued.`
      : `Retracted entry ${sanitizeLine(id)} (${pluralize(versionCount, 'version')}).`,
    ...otherAuthorsVersions.map(
      ({ sequence, client }) =>
        `Not retracted: #${sequence} by ${sanitizeLine(client)}. Ask its author or an operator to remove it.`,
    ),
    ...restoredEntries.map(
      ({ title, unshared: isUnshared }) =>
        `Current again: ${sanitizeLine(title)}${isUnshared ? SHARE_RESTORED_HINT : ''}`,
    ),
    ...localLocations.map((location) => `Still in your file: ${sanitizeLine(location)}`),
    ...unerasedFiles.map(
      (file) => `Still in ${sanitizeLine(path.relative(io.cwd, file))}, which ctx didn't erase. Remove it manually.`,
    ),
    ...(ruleId === undefined || versionCount === 0 ? [] : [FOLLOWERS_NOTICE]),
    describeQuotingEntries(quotingEntries) + REMAINING_COPIES_NOTICE,
  ];
  const fields = {
    id,
    count: versionCount,
    entries,
    others: otherAuthorsVersions,
    waited: wasQueued,
    local: localLocations,
    files: unerasedFiles,
    copies: quotingEntries,
    restored: restoredEntries,
  };
  printResult(flags, io, 'retracted', fields, lines.join('\n'));
}

/** The reason is often typed in place of the kind, so the message shows the complete command. */
function createFlagKindError(id: string, text: string): HubError {
  const problem = `The flag must be outdated, wrong or none${text === '' ? '' : `, not "${sanitizeLine(text)}"`}.`;
  const words = ['ctx', 'flag', id, 'wrong', text.includes(' ') ? text : 'The reason'];
  return new HubError('usage', `${problem} For example: ${sanitizeLine(words.map(shellQuote).join(' '))}`);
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
  const paths = requireCurrentProject({ io });
  const entry = await resolveEntry(idArgument, { io });
  const { id, type, origin = await resolveProjectName(paths, { io }) } = entry;
  // The hub may have a followed rule that this project doesn't subscribe to, so only the hub can tell.
  const explainMissingRule = (cause: HubError): never => {
    if (entry.kind !== 'rule' || entry.source !== 'local' || cause.subcode !== 'unknown_entry') throw cause;
    const advice =
      entry.origin === undefined ? `Run "ctx edit ${id}" to change it.` : 'Report it in its Git repository.';
    throw new HubError(cause.code, "This rule isn't on the hub, so it can't be flagged.", { cause, advice });
  };
  await flagSharedEntry(paths.root, { origin, type, id }, flagChange, reason, io).catch(
    onHubError(explainMissingRule, 'invalid'),
  );
  const text = `${kind === 'none' ? 'Cleared the flag:' : `Marked as ${kind}:`} ${sanitizeLine(entry.title)}\n`;
  printResult(flags, io, 'flagged', { id, type, origin, flag: kind }, text);
}

const RETRACT_HELP = `
Erases every version of the entry from the hub. Other projects delete their
copies immediately, or when they next connect. The entry stays in your .context
file. Any entry that it superseded becomes current again.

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
the entry, or change the rule. To answer a flag, run "ctx review confirm <id>".

Examples:
  $ ctx flag 12 outdated "The API has a new version"
  $ ctx flag web/no-console wrong "It fires in comments"
  $ ctx flag 12 none`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'retract', 'Remove an entry you shared', RETRACT_HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .option('--json', 'Print the result as JSON')
    .action((id: string, flags: JsonFlag) => runRetract(id, flags, io));
  addCommand(program, 'flag', 'Report an entry as outdated or wrong', FLAG_HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .argument('<flag>', 'outdated, wrong, or none to clear the flag')
    .argument('[reason]', 'One-line reason')
    .option('--json', 'Print the result as JSON')
    .action((id: string, kind: string, reason: string | undefined, flags: JsonFlag) =>
      runFlag(id, kind, reason ?? '', flags, io),
    );
}
