/** `ctx history`: lists an entry's shared versions, what it replaced, and what replaced it. */

import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellQuote } from '../../../core/base/shell-quote';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { formatLocalDay } from '../../../core/model/context-files/entry-input';
import type { EntryType } from '../../../core/model/entry/entry';
import { formatEntryName, formatKindAndName } from '../../../core/model/entry/entry-name';
import { HELD_LABELS } from '../../../core/model/entry/held-files';
import { type RelatedEntry, getStateLabel } from '../../../core/model/entry/stage';
import { isDocument, listCredits } from '../../../core/model/entry/stage-notes';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { chooseWording } from '../../../core/model/entry/wording';
import { describeVersionChange, type VersionChange } from '../../../core/model/lifecycle/version-history';
import { pickLifecycleFields } from '../../../core/reading/view/entry-json';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { formatChangedLines, MAX_CHANGED_LINES } from '../../common/changed-lines';
import { findUsableLabel, formatHeadingName } from '../../common/command-names';
import { IDENTIFIER_HELP } from '../../common/entry-options';
import { addCommand, type JsonFlag, printResult, sanitizeLine } from '../../common/output';
import { formatRow, getTerminalStyle } from '../../common/terminal-style';
import type { CommandContext } from '../common/command-context';
import { resolveEntryOrLink } from '../common/entry-lookup';

function formatChange(version: VersionChange, type: EntryType, io: ProgramIo): string {
  const day = formatLocalDay(new Date(version.received_at));
  const row = formatRow(
    [[`${day}  `, 'dim'], [describeVersionChange(version, type, chooseWording(io))]],
    getTerminalStyle(io),
  );
  return row + formatChangedLines(version, 'Add --json to see all.');
}

/** Shows an ADR's references by title, as `ctx show` does, because their IDs are only hashes that start with `h1-`. */
async function nameReferences(
  version: VersionChange,
  entry: EntryView,
  catalog: Catalog,
  io: ProgramIo,
): Promise<VersionChange> {
  const nameLine = async (line: string): Promise<string> => {
    if (!isDocument(entry) || !line.includes('(h1-')) return line;
    // An entry's first line is its title, and never a field.
    const [named] = await catalog.resolveTitles([{ ...entry, content: `Title\n\n${line}` }], io.stdoutIsTty);
    return named?.content.split('\n').at(-1) ?? line;
  };
  const nameLines = async (lines: readonly string[]): Promise<string[]> => [
    ...(await Promise.all(lines.slice(0, MAX_CHANGED_LINES).map(nameLine))),
    ...lines.slice(MAX_CHANGED_LINES),
  ];
  return { ...version, removed: await nameLines(version.removed), added: await nameLines(version.added) };
}

async function formatRelated(
  verb: string,
  entries: readonly RelatedEntry[],
  catalog: Catalog,
  io: ProgramIo,
): Promise<string> {
  let text = '';
  for (const entry of io.stdoutIsTty ? await catalog.withUsableRelatives(entries) : entries) {
    const isQualified = io.stdoutIsTty && entry.label !== undefined && entry.project !== catalog.project;
    const name = isQualified ? `${entry.project}/${entry.label}` : `${formatEntryName(entry)} from ${entry.project}`;
    text += `${verb} ${name}: ${toPlainTitle(entry.title)}\n`;
  }
  return text;
}

async function runHistory(reference: string, options: JsonFlag, { io }: CommandContext): Promise<void> {
  const { entry, catalog } = await resolveEntryOrLink(reference, { io });
  const { origin = catalog.project, id, first_id: firstId = id, kind } = entry;
  const result = await catalog.history({ origin, id: firstId });
  if (result === undefined) {
    const target = entry.source === 'record' ? `--follow -- ${shellQuote(entry.path ?? entry.file)}` : '-- .context';
    const advice = `For the history of its file, run: git log -p ${sanitizeLine(target)}`;
    throw new HubError('bad_data', `This machine has no shared version of "${sanitizeLine(reference)}".`, { advice });
  }

  const { entry: fields, changes: history, shown } = result;
  const title = fields.title;
  const style = getTerminalStyle(io);
  // The heading has a word of its own for an archived project.
  const state = io.stdoutIsTty ? getStateLabel({ ...fields, type: shown.type, archived: undefined }) : undefined;
  const name = io.stdoutIsTty
    ? formatHeadingName(kind, { ...fields, label: await findUsableLabel(catalog, entry) }, origin, catalog.project)
    : `${formatKindAndName(kind, fields)} from ${origin}`;
  const heading = [name, state ?? fields.stage];
  if (fields.archived === true) heading.push('archived');
  if (fields.held !== undefined) heading.push(HELD_LABELS[fields.held]);
  for (const credit of listCredits(fields)) heading.push(credit);

  const versions = await Promise.all(history.versions.map((version) => nameReferences(version, entry, catalog, io)));
  const sections = [
    formatRow([[heading.join(' · '), 'dim']], style) + formatRow([[`  ${toPlainTitle(title)}`, 'bold']], style),
    versions.map((version) => formatChange(version, shown.type, io)).join(''),
    (await formatRelated('Replaces', history.replaces, catalog, io)) +
      (await formatRelated('Replaced by', history.replaced_by, catalog, io)),
  ];
  const json = { origin, type: shown.type, title, ...pickLifecycleFields(fields), ...history };
  printResult(options, io, 'history', json, sections.filter((section) => section !== '').join('\n'));
}

const HELP = `
Lists the shared versions, oldest first, with who shared each one and the lines
that it changed. Retracted and hidden versions are left out.

Examples:
  $ ctx history 12
  $ ctx history web/no-console`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'history', 'Show how an entry has changed', HELP)
    .argument('<id>', IDENTIFIER_HELP)
    .option('--json', 'Print the result as JSON')
    .action((id: string, options: JsonFlag) => runHistory(id, options, context));
}
