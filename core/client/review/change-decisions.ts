/**
 * Finds the project's decisions that a change touches, for reviewers and for agents. A change touches a decision if it
 * edits code that the decision's `About` field names, or code that cites it, as a comment such as "see ADR-7" does.
 */

import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { type ChangedFile, readChangedLines, type DiffLine } from '../../machine/git/changed-lines';
import { findMatchingLines } from '../../machine/git/grep';
import { findRepositoryRoot } from '../../machine/git/repository';
import { mayHaveCitation, findCitations, buildCitationHint } from '../../reading/code-links/citations';
import {
  type ChangeLink,
  isContextPath,
  isCode,
  type LinkedEntry,
  groupByEntry,
  keepObsoleteCitations,
} from '../../reading/code-links/file-links';
import { overlaps } from '../../reading/code-links/follow-lines';
import type { EntryView } from '../../reading/view/entry-view';
import type { Catalog } from '../catalog/catalog';
import { CodeLinks } from '../catalog/code-links';
import { readCodeText } from '../project/code-file';
import { GENERATED_FILES, keepUnchangedEntries } from './unchanged-entries';

/** Most of the files that `isCode` rejects. They are full of citations, so `git grep` would spend its time on them. */
export const NOT_CODE = [...['md', 'mdx', 'rst', 'adoc'].map((extension) => `:!*.${extension}`), ':!.context'];

export type ChangedFiles = ReadonlyMap<string, ChangedFile>;

export const readChange = (root: string, diffArgs: readonly string[]): Promise<Map<string, ChangedFile>> =>
  readChangedLines(root, diffArgs, GENERATED_FILES, mayHaveCitation);

/** Reads a file's lines. An unreadable file has none, but entries can still be linked to it by its name. */
export function readLines(root: string, file: string): readonly string[] {
  try {
    return readCodeText(path.join(root, file)).lines;
  } catch (error) {
    if (error instanceof HubError) return [];
    throw error;
  }
}

/** Finds the current decisions whose `About` field names a changed file, or changed lines of it. */
export async function findAboutLinks(links: CodeLinks, root: string, files: ChangedFiles): Promise<ChangeLink[]> {
  const changeLinks: ChangeLink[] = [];
  for (const [file, { ranges, isUntracked }] of files) {
    const namedLinks = isContextPath(file) ? [] : links.linker.findByAbout(file);
    const hasLines = namedLinks.some(({ lines }) => lines !== undefined);
    for (const link of hasLines ? await links.findByAbout({ file, lines: readLines(root, file) }) : namedLinks) {
      const { lines } = link;
      const isTouched = lines === undefined || isUntracked === true || ranges.some((range) => overlaps(range, lines));
      if (isTouched && link.entry.kind === 'decision' && link.pending === undefined)
        changeLinks.push({ ...link, file });
    }
  }
  return changeLinks;
}

type NumberedLine = Pick<DiffLine, 'text' | 'line'>;

/** Resolves the citations in some lines of a file. The lines around them may say which record is meant. */
async function findCitedInLines(
  links: CodeLinks,
  file: string,
  citingLines: readonly NumberedLine[],
  contextLines: readonly NumberedLine[],
  changedFiles?: ChangedFiles,
): Promise<ChangeLink[]> {
  const lines: string[] = [];
  // Removed lines share a number.
  for (const { text, line } of contextLines) lines[line - 1] = `${lines[line - 1] ?? ''} ${text}`;
  const citations = citingLines.flatMap(({ text, line }) => findCitations([text], line));
  const citedLinks = await links.findCited(file, citations, { lines, ...(changedFiles && { changedFiles }) });
  return citedLinks.map((link) => ({ ...link, file }));
}

/** Drops ambiguous citations with a warning, because a wrong record in a review is worse than none. */
function dropAmbiguous(links: readonly ChangeLink[], catalog: Catalog): ChangeLink[] {
  for (const { isAmbiguous, text, file } of links)
    if (isAmbiguous === true)
      catalog.warn(`${text} in ${file} is ambiguous, so no ADR is listed for it. Add the ADR's path beside it.`);
  return links.filter(({ isAmbiguous }) => isAmbiguous !== true);
}

/**
 * Finds the current decisions that are cited at a changed line, and the obsolete ones that the change starts to cite.
 */
async function findCitationLinks(links: CodeLinks, root: string, files: ChangedFiles): Promise<ChangeLink[]> {
  const changeLinks: ChangeLink[] = [];
  const addedLinks: ChangeLink[] = [];
  const removedEntries = new Set<EntryView>();

  for (const [file, change] of files) {
    if (!isCode(file)) continue;
    const lines = change.isUntracked
      ? readLines(root, file).map((text, index): DiffLine => ({ sign: '+', text, line: index + 1 }))
      : change.lines;

    for (const [sign, signedLines] of Map.groupBy(lines, (line) => line.sign)) {
      const citedLinks = await findCitedInLines(links, file, signedLines, lines, files);
      for (const link of citedLinks) if (link.entry.stage === 'current') changeLinks.push(link);
      for (const link of keepObsoleteCitations(citedLinks)) {
        if (sign === '+') addedLinks.push(link);
        else if (sign === '-') removedEntries.add(link.entry);
      }
    }
  }

  // A citation that was only moved or reformatted isn't new.
  const newLinks = addedLinks.filter(({ entry }) => !removedEntries.has(entry));
  return [...newLinks, ...changeLinks].filter(({ entry }) => entry.kind === 'decision');
}

/** Leaves out the entries that the change adds or edits, in `.context` or in their records. */
export async function dropChangedEntries(
  links: readonly ChangeLink[],
  root: string,
  base: string,
  files: ChangedFiles,
): Promise<ChangeLink[]> {
  const entries = [...new Set(links.map(({ entry }) => entry))];
  const kept = new Set(await keepUnchangedEntries(entries, root, base, (file) => files.has(file)));
  return links.filter(({ entry }) => kept.has(entry) && !files.has(entry.path ?? ''));
}

/**
 * @param diffArgs see `buildDiffArgs`
 * @returns new citations of obsolete decisions first, and then the strongest links
 */
export async function findChangeDecisions(
  catalog: Catalog,
  diffArgs: readonly string[],
): Promise<LinkedEntry<ChangeLink>[]> {
  const { root } = catalog.paths;
  const files = await readChange(root, diffArgs);
  if (files.size === 0) return [];
  const links = await CodeLinks.load(catalog);
  // A path in a decision's text is left out, because most changes to that file have nothing to do with the decision.
  const allLinks = [
    ...(await findAboutLinks(links, root, files)),
    ...dropAmbiguous(await findCitationLinks(links, root, files), catalog),
  ];
  const decisions = groupByEntry(await dropChangedEntries(allLinks, root, diffArgs.at(-1) ?? '', files));
  return decisions.sort((a, b) => Number(b.entry.stage === 'obsolete') - Number(a.entry.stage === 'obsolete'));
}

/** Finds the obsolete decisions that the project's code still cites. It finds none without Git. */
export async function findObsoleteCitations(catalog: Catalog, links: CodeLinks): Promise<LinkedEntry<ChangeLink>[]> {
  const { root } = catalog.paths;
  if (findRepositoryRoot(root) === undefined) return [];
  if (!links.entries.some(({ kind, stage }) => kind === 'decision' && stage === 'obsolete')) return [];

  const labels = links.entries.map(({ label }) => label).filter((label) => label !== undefined);
  const hint = buildCitationHint(labels);
  const result = await findMatchingLines(root, hint, NOT_CODE).catch(
    onHubError(({ message }) => catalog.warn(`Skipped the citations in the code. ${message}`)),
  );
  if (result?.hasFailed === true) catalog.warn('Skipped the citations in the code, because "git grep" failed.');

  const allLines = result?.lines ?? [];
  const obsoleteLinks: ChangeLink[][] = [];
  for (const [file, lines] of Map.groupBy(allLines, (line) => line.file))
    if (isCode(file)) obsoleteLinks.push(keepObsoleteCitations(await findCitedInLines(links, file, lines, lines)));
  return groupByEntry(obsoleteLinks.flat());
}
