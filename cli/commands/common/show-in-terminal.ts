/**
 * Formats `ctx show` for a person. An entry's text is indented, so that it can't imitate the lines that say where it
 * comes from.
 */

import path from 'node:path';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellCommand } from '../../../core/base/shell-quote';
import type { Catalog } from '../../../core/client/catalog/catalog';
import { loadCheckoutPages, loadHubPages } from '../../../core/client/catalog/guide-pages';
import {
  loadGuideTargets,
  loadPathTargets,
  type LocalPathTarget,
  type LocalPathTargets,
} from '../../../core/client/catalog/local-paths';
import { readQueryAccess } from '../../../core/client/catalog/query-access';
import { type GuideView, listGuideDetails, type ProjectPages } from '../../../core/documents/guides/guide';
import { toPlaceId } from '../../../core/documents/guides/guide-link';
import { printPaged } from '../../../core/machine/terminal/pager';
import { formatLocalDay } from '../../../core/model/context-files/entry-input';
import { getTitle, type StoredEntry } from '../../../core/model/entry/entry';
import { getDisplayedBody } from '../../../core/model/entry/entry-tokens';
import { formatWarning, getWarnings } from '../../../core/model/entry/entry-warnings';
import { describeNote, type EntryNotes, getNotesHeading, type Note } from '../../../core/model/entry/notes';
import { getStateLabel } from '../../../core/model/entry/stage';
import { isDocument, listCredits } from '../../../core/model/entry/stage-notes';
import { describeTally } from '../../../core/model/entry/tally';
import { formatUser, toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { type EntryView, getEntryNumber } from '../../../core/reading/view/entry-view';
import { findCommandName, findUsableLabel, formatHeadingName, loadCommandNames } from '../../common/command-names';
import { describeOmittedInShow } from '../../common/flag-report';
import { breakLines, toWrittenLines } from '../../common/note-lines';
import { sanitizeLine } from '../../common/output';
import {
  indentLines,
  renderTerminalMarkdown,
  renderTerminalReply,
  renderTerminalTitle,
} from '../../common/terminal-markdown';
import { getTerminalStyle, paint, type TerminalStyle, wrapParts } from '../../common/terminal-style';

/** Longer lines are hard to read. */
const MAX_WIDTH = 100;
const INDENT = '  ';

const joinDetails = (details: readonly (string | false | undefined)[]): string =>
  sanitizeLine(details.filter((detail) => typeof detail === 'string' && detail !== '').join(' · '));

function renderVersion(
  content: string,
  header: string,
  warnings: readonly string[],
  style: TerminalStyle,
  isDocument = parseRecordContent(content) !== undefined,
): string[] {
  const title = getTitle(content);
  const innerStyle = { ...style, width: style.width - INDENT.length };
  const body = renderTerminalMarkdown(getDisplayedBody(content, title), innerStyle, isDocument);
  const titleLines = renderTerminalTitle(title, innerStyle);
  const textLines = body.length === 0 ? titleLines : [...titleLines, '', ...body];

  return [
    ...wrapParts([[header, 'dim']], style),
    ...warnings.flatMap((warning) =>
      indentLines(wrapParts([[sanitizeLine(warning), 'yellow']], innerStyle), '! ', INDENT),
    ),
    '',
    ...indentLines(textLines, INDENT),
    '',
  ];
}

function formatNoteTime({ at }: Note): string | undefined {
  const time = new Date(at);
  return Number.isNaN(time.getTime()) ? undefined : `${formatLocalDay(time)} ${time.toTimeString().slice(0, 5)}`;
}

/**
 * Renders an entry's replies, flags and answers. A note's text is indented, so that it can't imitate the line that says who
 * wrote another.
 */
function renderNotes({ notes, omitted }: EntryNotes, io: ProgramIo): string[] {
  if (notes.length === 0) return [];

  const style = getPageStyle(io);
  const textIndent = INDENT + INDENT;
  const textStyle = { ...style, width: style.width - textIndent.length };
  // Code may use the whole terminal.
  const codeWidth = getTerminalStyle(io).width - textIndent.length;
  const lines = [paint(getNotesHeading(notes), 'bold', style)];
  if (omitted > 0) lines.push(INDENT + paint(describeOmittedInShow(omitted), 'dim', style));

  for (const note of notes) {
    const heading = joinDetails([
      describeNote(note),
      formatNoteTime(note),
      note.sequence > 0 && `note ${note.sequence}`,
      note.isOpen && 'open',
    ]);
    lines.push(INDENT + paint(heading, note.isOpen ? 'yellow' : 'dim', style));
    if (note.text === '') continue;
    const textLines =
      note.format === 'markdown'
        ? breakLines(renderTerminalReply(note.text, textStyle), codeWidth)
        : toWrittenLines(note.text, textStyle.width);
    lines.push(...indentLines(textLines, textIndent));
  }
  return [...lines, ''];
}

function formatHeader(entry: EntryView, label: string | undefined, project: string): string {
  const { kind, origin = project, client, date, state, section, tags } = entry;
  const number = getEntryNumber(entry);
  const [author, ...edits] =
    entry.superseded_by === undefined ? listCredits(entry, new Date()) : [formatUser(client ?? '')];
  return joinDetails([
    formatHeadingName(kind, { label, number }, origin, project),
    author,
    date?.slice(0, 'YYYY-MM-DD'.length),
    ...edits,
    section,
    state ?? getStateLabel(entry),
    tags.map((tag) => `#${tag}`).join(' '),
  ]);
}

function getPageStyle(io: ProgramIo): TerminalStyle {
  const style = getTerminalStyle(io);
  return { ...style, width: Math.min(style.width, MAX_WIDTH) };
}

function loadEntryTargets(entry: EntryView, { notes }: EntryNotes, catalog: Catalog): Promise<LocalPathTargets> {
  const { origin = catalog.project, id, content, newer_version: newerVersion } = entry;
  const loadPages = async (): Promise<ProjectPages> =>
    origin === catalog.project
      ? loadCheckoutPages(catalog)
      : loadHubPages(await readQueryAccess(catalog.reader, catalog.options.env, 'guide-search'), origin);
  const text = {
    origin,
    id,
    notes,
    content: newerVersion?.content ? `${content}\n\n${newerVersion.content}` : content,
  };
  return loadPathTargets(catalog.options, text, entry.source === 'local' ? entry.file : undefined, loadPages);
}

/** Returns a function that suggests a command for a linked record. An index page may link to every record of a project. */
async function createRecordDescriber(targets: LocalPathTargets, catalog: Catalog) {
  // A text links only to the records of its own project.
  const origin = [...targets.values()].find(({ record }) => record !== undefined)?.record?.origin;
  const names = origin === undefined ? undefined : await loadCommandNames(catalog, origin);
  return ({ sequence, content }: StoredEntry): string => {
    const name = names?.get(sequence) ?? sequence;
    return `ctx show ${name}  # ${toPlainTitle(getTitle(content), 60)}`;
  };
}

/** @param project the project that the linked guides belong to, or undefined if they are in the checkout */
function describeDestination(target: LocalPathTarget, project: string | undefined, cwd: string): string | undefined {
  const { line, guide, file, url } = target;
  const localPath = file && path.relative(cwd, file);
  if (guide === undefined) {
    if (localPath === undefined) return url;
    return line === undefined ? localPath : `${localPath}:${line}`;
  }

  const id = project === undefined ? (localPath ?? guide.path) : `${project}/${guide.path}`;
  return `${shellCommand`ctx show ${toPlaceId(id, target)}`}  # ${toPlainTitle(guide.title, 60)}`;
}

/** Says how to open each path in a text that leads somewhere. */
async function renderLinks(
  targets: LocalPathTargets,
  project: string | undefined,
  catalog: Catalog,
  io: ProgramIo,
): Promise<string[]> {
  const style = getPageStyle(io);
  const describeRecord = await createRecordDescriber(targets, catalog);
  const destinations = new Map<string, string>();
  for (const [text, target] of targets) {
    // Show the link as it is written if it doesn't contain the file's name. A site's link may look nothing like its
    // file.
    const name =
      (target.guide ?? target.record) && !text.includes(path.posix.basename(target.path)) ? text : target.path;
    const destination =
      target.record === undefined ? describeDestination(target, project, io.cwd) : describeRecord(target.record);
    if (destination !== undefined && destination !== name) destinations.set(destination, name);
  }

  const lines = [...destinations].flatMap(([destination, name]) => [
    INDENT + paint(sanitizeLine(name), 'dim', style),
    INDENT + INDENT + sanitizeLine(destination),
  ]);
  return lines.length === 0 ? [] : [paint('Links', 'bold', style), ...lines, ''];
}

interface GuideDetails {
  readonly catalog: Catalog;
  readonly pages: ProjectPages;
  readonly sourceUrl: string | undefined;
  readonly warnings: readonly string[];
}

export async function showGuideInTerminal(guide: GuideView, details: GuideDetails, io: ProgramIo): Promise<void> {
  const { catalog, pages, sourceUrl, warnings } = details;
  const style = getPageStyle(io);
  const header = joinDetails([`Guide from ${guide.project}`, guide.path, ...listGuideDetails(guide)]);
  const footer = [`Link: ${shellCommand`ctx show ${guide.id} --link`}`];
  if (sourceUrl) footer.unshift(`Source: ${sourceUrl}`);

  const targets = await loadGuideTargets(catalog.options, guide, pages);
  const linkLines = await renderLinks(targets, guide.origin, catalog, io);
  const lines = [
    ...renderVersion(guide.content, header, warnings, style, true),
    ...linkLines,
    ...footer.map((line) => paint(sanitizeLine(line), 'dim', style)),
  ];
  await printPaged(`${lines.join('\n')}\n`, io);
}

/** Leaves out the ID of an entry that has a number. A record's ID is only a hash of its path. */
async function formatFooterName(entry: EntryView, catalog: Catalog): Promise<string | undefined> {
  if (isDocument(entry)) return catalog.getShortId(entry);
  return getEntryNumber(entry) === undefined ? `ID ${entry.id}` : undefined;
}

/**
 * Prints an entry. The newest text comes last, next to the prompt, because a long entry scrolls the rest out of view.
 */
export async function showInTerminal(
  entry: EntryView,
  olderVersion: EntryView | undefined,
  entryNotes: EntryNotes,
  catalog: Catalog,
  io: ProgramIo,
): Promise<void> {
  const style = getPageStyle(io);
  const { source, file, line, newer_version: newerVersion } = entry;
  const label = await findUsableLabel(catalog, entry);
  const render = (version: EntryView, warnings: readonly string[]): string[] =>
    renderVersion(version.content, formatHeader(version, label, catalog.project), warnings, style);

  const number = getEntryNumber(entry) ?? newerVersion?.sequence;
  const commandName = getEntryNumber(entry) === undefined ? number : await findCommandName(catalog, entry);
  const targets = await loadEntryTargets(entry, entryNotes, catalog);
  const otherProject = entry.origin === catalog.project ? undefined : entry.origin;
  const linkLines = await renderLinks(targets, otherProject, catalog, io);
  const footer = joinDetails([
    source !== 'hub' ? `${path.relative(io.cwd, file)}:${line}` : undefined,
    await formatFooterName(entry, catalog),
    number !== undefined && `Link: ctx show ${commandName} --link`,
  ]);

  const blocks: string[][] = [];
  if (olderVersion !== undefined)
    blocks.push(render(olderVersion, ['This is an earlier version. The current one follows.']));
  const named = await catalog.withUsableLabels(entry);
  blocks.push(render(entry, getWarnings(named).map(formatWarning)));
  // A rule is shown from the hub, so it is the newer version itself.
  if (source !== 'hub' && newerVersion?.content !== undefined) {
    const header = joinDetails(['Newer version', formatUser(newerVersion.client ?? '')]);
    blocks.push(renderVersion(newerVersion.content, header, [], style));
  }
  if (entry.draft && entry.proposed) {
    blocks.push(renderVersion(entry.proposed.content, "Draft text, which isn't current yet", [], style));
  }
  const tally = describeTally(entry.tally);
  const tallyLines = tally === undefined ? [] : [...wrapParts([[tally, 'bold']], style), ''];
  blocks.push(renderNotes(entryNotes, io), tallyLines, linkLines);

  const lines = blocks.flat();
  if (entry.draft?.url !== undefined) lines.push(paint(`Branch: ${sanitizeLine(entry.draft.url)}`, 'dim', style));
  lines.push(paint(footer, 'dim', style));
  await printPaged(`${lines.join('\n')}\n`, io);
}
