/** `ctx why`: lists the entries that apply to a file or to some of its lines. */

import path from 'node:path';
import type { Command } from 'commander';
import { HubError } from '../../../core/base/errors';
import { getAt } from '../../../core/base/get-at';
import { pluralize } from '../../../core/base/units';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { type CodeFile, findFileEntries } from '../../../core/client/catalog/code-links';
import { readCodeText } from '../../../core/client/project/code-file';
import { isMirrored } from '../../../core/client/state/connection-file';
import { type JsonFlag, formatJsonOutput, addCommand } from '../../../core/machine/command-line/program';
import { capitalize } from '../../../core/model/fields/labels';
import { findCitations } from '../../../core/reading/code-links/citations';
import { type FileLink, isCode, groupByEntry } from '../../../core/reading/code-links/file-links';
import { toLinkedJson } from '../../../core/reading/code-links/link-json';
import { describeLinks } from '../../../core/reading/code-links/link-text';
import { extractSummary } from '../../../core/reading/search/excerpts';
import type { EntryView } from '../../../core/reading/view/entry-view';
import { resolveCodeLocation } from '../../common/code-location';
import { formatEntryLines } from '../../common/entry-output';
import { openCatalog } from '../../common/open-catalog';
import { sanitizeLine, createNoticePrinter } from '../../common/output';
import { syncBeforeRead } from '../../common/sync-before-read';
import { getTerminalStyle, formatRow } from '../../common/terminal-style';
import type { CommandContext } from '../common/command-context';
import { SUMMARIES } from '../common/summaries';

/**
 * Lists the ADR numbers that a file cites but no entry has. Other citations are ignored, because an RFC is usually the
 * IETF's, and a path may be any document.
 */
function formatUnknownCitations({ file, lines }: CodeFile, links: readonly FileLink[]): string {
  const linkedTexts = new Set(links.map(({ citation }) => citation?.text));
  const unknown = findCitations(isCode(file) ? lines : []).filter(
    ({ text, target }) => target.kind === 'number' && target.number.series === 'adr' && !linkedTexts.has(text),
  );
  const names = [...new Set(unknown.map(({ text }) => text))];
  return names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${names.length - 3} more` : '');
}

/**
 * Returns a name for each entry. Records with the same label get their paths, because a path is what resolves an
 * ambiguous citation.
 */
async function listNames(catalog: Catalog, entries: readonly EntryView[]): Promise<string[]> {
  const shortIds = await catalog.listShortIds(entries);
  const byLabel = Map.groupBy(entries, ({ label }) => label);
  return entries.map(({ label, path: file }, index) =>
    label !== undefined && file !== undefined && byLabel.get(label)?.length !== 1
      ? sanitizeLine(file)
      : getAt(shortIds, index),
  );
}

async function runWhy(typedPath: string, flags: JsonFlag, { io }: CommandContext): Promise<void> {
  const { paths, file, lines: range } = await resolveCodeLocation(typedPath, [io.cwd], io.env, createNoticePrinter(io));
  const { lines, problem } = readCodeText(path.join(paths.root, file));
  const name = sanitizeLine(file);
  if (problem !== undefined) createNoticePrinter(io)(`${file} ${problem}, so it wasn't searched for citations.`);
  const lineCount = lines.at(-1) === '' ? lines.length - 1 : lines.length;
  if (range !== undefined && problem === undefined && range.start > lineCount)
    throw new HubError('usage', `${name} has ${pluralize(lineCount, 'line')}, so there is no line ${range.start}.`);

  const readerPaths = await syncBeforeRead(paths, io);
  const catalog = await openCatalog(paths, io, { reader: readerPaths, needsLineNumbers: flags.json === true });
  const { allLinks, linked } = await findFileEntries(catalog, { file, lines }, range);
  if (flags.json === true) {
    io.stdout(formatJsonOutput('why', { file, entries: linked.map(toLinkedJson) }));
    return;
  }

  const entries = linked.map(({ entry }) => entry);
  const style = getTerminalStyle(io);
  const rows = formatEntryLines(entries, true, io, await listNames(catalog, entries));
  for (const [index, { entry, links }] of linked.entries()) {
    // An obsolete entry's row names its successor, and its summary is outdated.
    const details = [entry.stage === 'obsolete' ? '' : extractSummary(entry.content), capitalize(describeLinks(links))];
    const detailRows = details.filter((text) => text !== '').map((text) => formatRow([[`    ${text}`, 'dim']], style));
    io.stdout(getAt(rows, index) + detailRows.join(''));
  }

  if (linked.length === 0) io.stderr(`No entries are about ${range === undefined ? name : `this part of ${name}`}.\n`);
  const omittedCount = groupByEntry(allLinks).length - linked.length;
  if (omittedCount > 0)
    io.stderr(`${pluralize(omittedCount, 'more entry is', 'more entries are')} about other lines of this file.\n`);
  if (lines.length === 0 && problem === undefined) io.stderr("This is a folder, so its files weren't searched.\n");

  const unknownCitations = formatUnknownCitations({ file, lines }, allLinks);
  if (unknownCitations === '') return;
  await catalog.warnAboutDoubts();
  const advice = (await isMirrored(paths, io.env))
    ? 'An ADR appears once it is merged, unless the mirror holds it back.'
    : 'If ctx misses a folder of ADRs, list it under "records" in .context/project.yml.';
  io.stderr(`No entry matches ${unknownCitations}. ${advice}\n`);
}

const HELP = `
Lists the entries whose About field names the file, its lines, its folder or a
glob. Then lists the ADRs that the file cites, as in ADR-12, and the entries
whose text has its path. Proposals and drafts come last. It works without a hub.

Examples:
  $ ctx why src/db/pool.ts
  $ ctx why src/db/pool.ts:12`;

export function addTo(program: Command, context: CommandContext): void {
  addCommand(program, 'why', SUMMARIES.why, HELP)
    .argument('<file>', 'A file or folder, optionally followed by :line or :line-line')
    .option('--json', 'Print the result as JSON')
    .action((file: string, options: JsonFlag) => runWhy(file, options, context));
}
