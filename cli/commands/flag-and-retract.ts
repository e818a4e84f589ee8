/** `ctx retract` and `ctx flag`. */
import path from 'node:path';
import type { Command } from 'commander';
import { describeQuotingEntries } from '../../core/client/retract/find-quoting-entries';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import { loadLocalEntries } from '../../core/client/query/load-entries';
import { REMAINING_COPIES_NOTICE, retractEntry } from '../../core/client/retract/flag-and-retract';
import { readVersions } from '../../core/client/publish/entry-versions';
import { ENTRY_TYPES, isFlagKind } from '../../core/entry/entry';
import { HubError, onHubError } from '../../core/base/errors';
import { promptConfirm } from '../../core/machine/terminal/process-io';
import type { ProgramIo } from '../../core/base/program-io';
import { addCommand, printResult, type JsonFlag, createNoticePrinter, pluralize, sanitizeLine } from '../common/output';
import { flagSharedEntry } from '../common/hub-operations';
import { type CommandContext, requireCurrentProject } from './command-context';
import { resolveEntry, resolveProjectName, stripProjectPrefix } from './entry-lookup';

/**
 * Finds the id of an own entry by its beginning or by the entry's number on the hub. It may be missing in the local
 * file, because people delete a leaked entry there first. What waits is found without the hub, which would get it.
 * @throws HubError `bad_data` for an entry of another project
 */
export async function resolveLocalId(
  named: string,
  own: readonly string[],
  project: string,
  io: ProgramIo,
): Promise<string> {
  const wanted = named.replace(/^#/, '');
  const versions = await readVersions(ensureHubFolder(requireCurrentProject({ io }), io.env));
  const numbered = [...versions.values()].flat().find(({ sequence }) => String(sequence) === wanted);
  if (numbered !== undefined) return numbered.id;
  const ids = new Set([...versions.keys(), ...own]);
  const [found, ...more] = ids.has(wanted) ? [wanted] : [...ids].filter((id) => id.startsWith(wanted));
  if (more.length > 0)
    throw new HubError('usage', `${more.length + 1} entries match the id "${sanitizeLine(wanted)}".`);
  if (found !== undefined) return found;
  const known = await resolveEntry(wanted, { io }).catch(onHubError(() => undefined, 'bad_data'));
  const { id = wanted, origin = project } = known ?? {};
  if (origin === project) return id;
  const how = `To take it back, run "ctx retract" there, or "ctx hub redact ${origin}/${id}" on the hub's machine.`;
  throw new HubError('bad_data', `This is an entry of ${origin}. ${how}`);
}

async function retract(wanted: string, flags: JsonFlag, io: ProgramIo): Promise<void> {
  const paths = requireCurrentProject({ io });
  const project = await resolveProjectName(paths, { io });
  const read = ENTRY_TYPES.map((type) => loadLocalEntries(paths, type, project, createNoticePrinter(io)));
  const own = (await Promise.all(read)).flat();
  const ids = own.map((entry) => entry.id);
  const id = await resolveLocalId(stripProjectPrefix(wanted, project), ids, project, io);
  const versions = (await readVersions(ensureHubFolder(paths, io.env))).get(id)?.map((version) => version.id) ?? [id];
  const placesOf = (ids: readonly string[]): string[] =>
    own.flatMap((entry) => (ids.includes(entry.id) ? [`${path.relative(io.cwd, entry.file)}:${entry.line}`] : []));
  const [place] = placesOf(versions);
  if (place !== undefined && io.stdinIsTty && io.stderrIsTty && flags.json !== true) {
    const question = `It is still in your own file: ${sanitizeLine(place)}. Take it back from all readers? [y/N] `;
    if (!(await promptConfirm(question, io.signal))) {
      io.stdout('Nothing was taken back.\n');
      return;
    }
  }
  const { count, entries, others, waited, files, copies } = await retractEntry(paths.root, id, io);
  const taken = [id, ...entries.map((entry) => entry.id)];
  const local = placesOf(taken);
  const lines = [
    waited && count === 0
      ? `Entry ${sanitizeLine(id)} was never sent, and will not be.`
      : `Took back the text of entry ${sanitizeLine(id)} (${pluralize(count, 'version')}).`,
    ...others.map(
      ({ sequence, client }) =>
        `Left: #${sequence} by ${sanitizeLine(client)}. That person, or an operator, can take it back.`,
    ),
    ...local.map((each) => `Still in your own file: ${sanitizeLine(each)}`),
    ...files.map(
      (file) => `Still in ${sanitizeLine(path.relative(io.cwd, file))}, which ctx didn't erase. Remove it there.`,
    ),
    describeQuotingEntries(copies) + REMAINING_COPIES_NOTICE,
  ];
  printResult(flags, io, 'retracted', { id, count, entries, others, waited, local, files, copies }, lines.join('\n'));
}

async function flag(wanted: string, kind: string, reason: string, flags: JsonFlag, io: ProgramIo): Promise<void> {
  const change = kind === 'none' ? 'unflagged' : kind;
  if (change !== 'unflagged' && !isFlagKind(change)) {
    throw new HubError(
      'usage',
      `Say whether the entry is outdated, wrong or none of these, not "${sanitizeLine(kind)}".`,
    );
  }
  const paths = requireCurrentProject({ io });
  const entry = await resolveEntry(wanted, { io });
  const { id, type, origin = await resolveProjectName(paths, { io }) } = entry;
  await flagSharedEntry(paths.root, { origin, type, id }, change, reason, io);
  const text = `${kind === 'none' ? 'Took back the flag of' : `Marked as ${kind}:`} ${sanitizeLine(entry.title)}\n`;
  printResult(flags, io, 'flagged', { id, type, origin, flag: kind }, text);
}

const RETRACT_HELP = `
Takes back the text of an entry that you shared, in all its versions. It disappears from the hub and from the files that ctx keeps
in other projects, at once or when they connect again. Your own .context files stay as they are.

If a secret was shared, change the secret first: somebody may have read it.

Exit codes: 0 taken back; 65 this project has shared no such entry; 69 the hub cannot be reached: try again

Examples:
  $ ctx retract 0198a2
  $ ctx retract 12`;

const FLAG_HELP = `
Says beside an entry of any project that it is outdated or wrong. Everybody who may read the entry sees that, and searches list it
after others.

Examples:
  $ ctx flag 12 outdated "The API has a new version"
  $ ctx flag 0198a2 wrong`;

export function addTo(program: Command, { io }: CommandContext): void {
  addCommand(program, 'retract', 'take back the text of an entry that you shared', RETRACT_HELP)
    .argument('<id>', 'its id, the beginning of its id, or its number on the hub')
    .option('--json', 'print one line of JSON')
    .action((id: string, flags: JsonFlag) => retract(id, flags, io));
  addCommand(program, 'flag', 'say that a shared entry is outdated or wrong', FLAG_HELP)
    .argument('<id>', 'its id, the beginning of its id, or its number')
    .argument('<flag>', 'outdated, wrong, or none to take the flag back')
    .argument('[reason]', 'why, in one line')
    .option('--json', 'print one line of JSON')
    .action((id: string, kind: string, reason: string | undefined, flags: JsonFlag) =>
      flag(id, kind, reason ?? '', flags, io),
    );
}
