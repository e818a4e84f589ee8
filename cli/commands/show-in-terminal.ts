/**
 * Formats `ctx show` for a person. An entry's text is indented, so that it can't imitate the lines that say where it
 * comes from.
 */
import path from 'node:path';
import type { ProgramIo } from '../../core/base/program-io';
import { loadPathTargets, type PathReader } from '../../core/client/catalog/local-paths';
import { getTitle } from '../../core/entry/entry';
import { getKindInfo } from '../../core/entry/entry-kind';
import { getDisplayedBody } from '../../core/entry/entry-tokens';
import { formatWarning, getWarnings } from '../../core/entry/entry-warnings';
import { getStageLabel } from '../../core/entry/stage';
import { listCredits } from '../../core/entry/stage-notes';
import { formatAuthor, toPlainTitle } from '../../core/entry/untrusted-text';
import { printPaged } from '../../core/machine/terminal/pager';
import { sanitizeLine } from '../common/output';
import { indentLines, renderTerminalMarkdown, renderTerminalTitle } from '../common/terminal-markdown';
import { getTerminalStyle, paint, type TerminalStyle, wrapParts } from '../common/terminal-style';
import { type EntryView, getEntryNumber } from '../../core/view/entry-view';
import type { GuideView } from '../../core/guides/guide';

/** Longer lines are hard to read. */
const MAX_WIDTH = 100;
const INDENT = '  ';

const joinDetails = (details: readonly (string | false | undefined)[]): string =>
  sanitizeLine(details.filter((detail) => typeof detail === 'string' && detail !== '').join(' · '));

function renderVersion(content: string, header: string, notes: readonly string[], style: TerminalStyle): string[] {
  const title = getTitle(content);
  const innerStyle = { ...style, width: style.width - INDENT.length };
  const body = renderTerminalMarkdown(getDisplayedBody(content, title), innerStyle);
  return [
    ...wrapParts([[header, 'dim']], style),
    ...notes.flatMap((note) => indentLines(wrapParts([[sanitizeLine(note), 'yellow']], innerStyle), '! ', INDENT)),
    '',
    ...indentLines([...renderTerminalTitle(title, innerStyle), ...(body.length === 0 ? [] : ['', ...body])], INDENT),
    '',
  ];
}

function formatHeader(entry: EntryView, project: string): string {
  const { kind, origin = project, client, date, state, section, tags } = entry;
  const number = getEntryNumber(entry);
  const [author, ...edits] =
    entry.superseded_by === undefined ? listCredits(entry, new Date()) : [formatAuthor(client ?? '')];
  return joinDetails([
    `${entry.label ?? getKindInfo(kind).name + (number === undefined ? '' : ` #${number}`)} from ${origin}`,
    author,
    date?.slice(0, 'YYYY-MM-DD'.length),
    ...edits,
    section,
    state ?? getStageLabel(entry),
    tags.map((tag) => `#${tag}`).join(' '),
  ]);
}

/** Says how to open each path in an entry that leads somewhere. */
async function renderLinks(entry: EntryView, reader: PathReader, cwd: string, style: TerminalStyle) {
  const { origin = reader.project, id, content, newer_version: newerVersion } = entry;
  const texts = [content, newerVersion?.content ?? ''];
  const targets = await loadPathTargets(
    reader,
    { origin, id, content: texts.join('\n\n') },
    entry.source === 'local' ? entry.file : undefined,
  );
  const destinations = new Map(
    [...targets.values()].flatMap(({ path: name, line, record, file, url }) => {
      const location = file && path.relative(cwd, file) + (line === undefined ? '' : `:${line}`);
      const command = record && `ctx show ${record.sequence}  # ${toPlainTitle(getTitle(record.content), 60)}`;
      const destination = command ?? location ?? url;
      return destination === undefined || destination === name ? [] : [[name, destination] as const];
    }),
  );
  const lines = [...destinations].flatMap(([name, destination]) => [
    INDENT + paint(sanitizeLine(name), 'dim', style),
    INDENT + INDENT + sanitizeLine(destination),
  ]);
  return lines.length === 0 ? [] : [paint('Links', 'bold', style), ...lines, ''];
}

function getPageStyle(io: ProgramIo): TerminalStyle {
  const style = getTerminalStyle(io);
  return { ...style, width: Math.min(style.width, MAX_WIDTH) };
}

export async function showGuideInTerminal(guide: GuideView, io: ProgramIo): Promise<void> {
  const header = joinDetails([`Guide from ${guide.project}`, guide.path]);
  await printPaged(renderVersion(guide.content, header, [], getPageStyle(io)).join('\n'), io);
}

/** The newest text comes last, next to the prompt, because a long entry scrolls the rest out of view. */
export async function showInTerminal(
  entry: EntryView,
  olderVersion: EntryView | undefined,
  reader: PathReader,
  io: ProgramIo,
): Promise<void> {
  const style = getPageStyle(io);
  const { source, id, file, line, newer_version: newerVersion } = entry;
  const render = (version: EntryView, notes: readonly string[]): string[] =>
    renderVersion(version.content, formatHeader(version, reader.project), notes, style);
  const number = getEntryNumber(entry) ?? newerVersion?.sequence;
  const footer = joinDetails([
    source !== 'hub' ? `${path.relative(io.cwd, file)}:${line}` : undefined,
    `ID ${id}`,
    number !== undefined && `Link: ctx show ${number} --link`,
  ]);
  const lines = [
    ...(olderVersion === undefined
      ? []
      : render(olderVersion, ['This is an earlier version. The current one follows.'])),
    ...render(entry, getWarnings(entry).map(formatWarning)),
    // A rule is shown from the hub, so it is the newer version itself.
    ...(source !== 'hub' && newerVersion?.content !== undefined
      ? renderVersion(
          newerVersion.content,
          joinDetails(['Newer version', formatAuthor(newerVersion.client ?? '')]),
          [],
          style,
        )
      : []),
    ...(entry.draft && entry.proposed
      ? renderVersion(entry.proposed.content, "Proposed text, which doesn't count yet", [], style)
      : []),
    ...(await renderLinks(entry, reader, io.cwd, style)),
    ...(entry.draft?.url === undefined ? [] : [paint(`Branch: ${sanitizeLine(entry.draft.url)}`, 'dim', style)]),
    paint(footer, 'dim', style),
  ];
  await printPaged(`${lines.join('\n')}\n`, io);
}
