/** `ctx list` and `ctx show`: print local and received entries. */
import path from 'node:path';
import type { Command } from 'commander';
import { describeDuplicateId, findDuplicateIds } from '../../core/client/project/duplicate-ids';
import { describeUnreadEntryFiles } from '../../core/client/project/entry-files';
import { requireReadableProject } from '../../core/client/query/reader-project';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { resolveTitles } from '../../core/client/query/reference-titles';
import { loadRuleEntries, withUnlistedRules } from '../../core/client/query/rule-entries';
import { markEntriesRead } from '../../core/client/query/unread-entries';
import { ENTRY_TYPES, isEntryType } from '../../core/entry/entry';
import { ENTRY_KINDS, type EntryKind, toEntryType } from '../../core/entry/entry-kind';
import { formatWarning, getWarnings } from '../../core/entry/entry-warnings';
import { formatFlag, renderUntrustedEntry } from '../../core/entry/untrusted-text';
import { addSourceOptions, type BrowseOptions, parseKind, toKindFilter } from '../common/entry-options';
import { formatEntryLines, toEntryJson } from '../common/entry-output';
import {
  addCommand,
  createNoticePrinter,
  printResult,
  formatJsonOutput,
  type JsonFlag,
  sanitizeLine,
  sanitizeBlock,
} from '../common/output';
import { requireCurrentProject, type CommandContext } from './command-context';
import { collectListing, resolveEntryVersions, resolveProjectName } from './entry-lookup';
import { warnIfNeverConnected } from '../common/sync-before-read';
import { warnAboutThemes } from '../import/unimported-themes';

type IoContext = Pick<CommandContext, 'io'>;

/** Rules are in their own files, so a listing of entries has only the shared ones. */
async function addProjectRules(
  sharedRules: readonly ProjectEntry[],
  { local: isLocalOnly, hub: isHubOnly }: BrowseOptions,
  context: IoContext,
): Promise<readonly ProjectEntry[]> {
  if (isHubOnly === true) return sharedRules;
  const paths = requireCurrentProject(context);
  const rules = await loadRuleEntries(paths.root, await resolveProjectName(paths, context));
  return withUnlistedRules(sharedRules, rules, isLocalOnly === true);
}

/** Warns about entry files that were copied with their ID, or moved to a folder that isn't read. */
function warnAboutEntryFiles(entries: readonly ProjectEntry[], context: IoContext): void {
  const duplicateGroups = findDuplicateIds(entries.filter(({ source }) => source === 'local'));
  const messages = [
    ...duplicateGroups.map(describeDuplicateId),
    ...describeUnreadEntryFiles(requireCurrentProject(context)),
  ];
  const [firstMessage, ...otherMessages] = messages;
  const moreHint = otherMessages.length === 0 ? '' : ` (and ${otherMessages.length} more: run "ctx doctor")`;
  if (firstMessage !== undefined) createNoticePrinter(context.io)(firstMessage + moreHint);
}

async function runList(kind: EntryKind | undefined, options: BrowseOptions, { io }: IoContext): Promise<void> {
  const warnings: string[] = [];
  const stderr = (text: string): void => {
    warnings.push(text);
    io.stderr(text);
  };
  // The archive can be very large, so only `--all` reads it.
  const context = { io: { ...io, stderr } };
  const types = kind === undefined ? ENTRY_TYPES : [toEntryType(kind)];
  const { entries, isPartial } = await collectListing(types, options, options.all === true, context);
  const matchingEntries = entries.filter((entry) => entry.kind === (toKindFilter(kind, options) ?? entry.kind));
  const listedEntries = kind === 'rule' ? await addProjectRules(matchingEntries, options, context) : matchingEntries;
  if (options.hub === true) await warnIfNeverConnected(requireCurrentProject(context), context.io);
  else warnAboutEntryFiles(entries, context);
  if (options.hub !== true) await warnAboutThemes(requireCurrentProject(context), context.io);
  if (options.json === true) io.stdout(formatJsonOutput('entries', { entries: listedEntries.map(toEntryJson) }));
  else {
    io.stdout(formatEntryLines(listedEntries, types.length > 1).join(''));
    await markEntriesRead(requireCurrentProject({ io }), io.env, matchingEntries);
  }
  if (isPartial) stderr('Older entries from other projects are not shown. Add --all to see them.\n');
  // If there were warnings, some entries may have failed to parse.
  if (options.json !== true && listedEntries.length === 0 && warnings.length === 0)
    io.stderr(`There are no ${kind === undefined ? 'entries' : `${kind}s`} yet. To add one, see "ctx add --help".\n`);
}

/** Formats one `name: value` line for each defined field. */
function formatFieldLines(fields: Readonly<Record<string, string | undefined>>): string {
  const lines = Object.entries(fields).map(
    ([name, value]) => value && `${`${name}:`.padEnd(10)}${sanitizeLine(value)}\n`,
  );
  return lines.join('');
}

function formatEntry(entry: ProjectEntry, requestedEntry: ProjectEntry, cwd: string): string {
  const {
    type,
    kind,
    id,
    date,
    section,
    state,
    tags,
    content,
    flag,
    replaced_for,
    supersedes,
    superseded_by: newerId,
  } = entry;
  const note = getWarnings({ replaced_for }).map(formatWarning).join('; ');
  const location = `${path.relative(cwd, entry.file)}:${entry.line}`;
  if (entry.source === 'local') {
    const tagList = tags.map((tag) => `#${tag}`).join(' ') || undefined;
    const fields = {
      type: kind,
      id,
      date,
      section,
      state,
      flag: flag && formatFlag(flag),
      note,
      tags: tagList,
      file: location,
    };
    return `${formatFieldLines(fields)}\n${sanitizeBlock(content)}\n`;
  }
  const { origin = '', client = '', sequence = 0 } = entry;
  const fields = {
    id,
    replaces: supersedes,
    replaced: newerId && `by ${newerId}`,
    asked: requestedEntry.id === id ? undefined : `for ${requestedEntry.id}, an older version that is shown below`,
    note,
    file: entry.line === 0 ? undefined : location,
  };
  return (
    renderUntrustedEntry({ type, kind, content, timestamp: date ?? '', origin, client, sequence, flag }) +
    formatFieldLines(fields)
  );
}

async function runShow(id: string, options: JsonFlag, { io }: IoContext): Promise<void> {
  const { requestedEntry, newestEntry, paths, scope } = await resolveEntryVersions(id, { io });
  const fields = {
    entry: toEntryJson(newestEntry),
    ...(requestedEntry === newestEntry ? {} : { asked: toEntryJson(requestedEntry) }),
  };
  const titledEntries = await resolveTitles([...new Set([newestEntry, requestedEntry])], paths, scope);
  const texts = titledEntries.map((entry) => formatEntry(entry, requestedEntry, io.cwd));
  printResult(options, io, 'entry', fields, texts.join('\n'));
  if (options.json !== true)
    await markEntriesRead(await requireReadableProject(io.cwd, io.env), io.env, [newestEntry, requestedEntry]);
}

export function addTo(program: Command, context: CommandContext): void {
  const help = '\nExamples:\n  $ ctx list\n  $ ctx list rule\n  $ ctx list decision --json';
  addSourceOptions(addCommand(program, 'list', 'List entries from this project and others', help))
    .argument('[type]', ENTRY_KINDS.join(', '))
    .action((type: string | undefined, options: BrowseOptions) =>
      runList(type === undefined ? undefined : parseKind(type), options, context),
    );
  for (const typeCommand of program.commands) {
    const type = typeCommand.name();
    if (!isEntryType(type)) continue;
    const listCommand = addCommand(typeCommand, 'list', `List ${type}s`, `\nExample:\n  $ ctx ${type} list --json`);
    addSourceOptions(listCommand).action((options: BrowseOptions) => runList(type, options, context));
  }
  const examples = '\nExamples:\n  $ ctx show 0198a2\n  $ ctx show 12\n  $ ctx show shop/0198a2';
  addCommand(program, 'show', 'Show an entry', examples)
    .argument('<id>', 'Entry ID, ID prefix or the number assigned by the hub')
    .option('--json', 'Print the result as JSON')
    .action((id: string, options: JsonFlag) => runShow(id, options, context));
}
