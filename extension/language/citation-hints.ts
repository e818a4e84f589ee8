/**
 * What a citation in code, such as "ADR-12" in a comment, shows on hover, and where it leads. VS Code and the language
 * server share this.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { Catalog } from '../../core/client/catalog/catalog';
import { getKindInfo } from '../../core/model/entry/entry-kind';
import { type EntryWarning, getWarnings } from '../../core/model/entry/entry-warnings';
import { getStateLabel } from '../../core/model/entry/stage';
import { listCredits } from '../../core/model/entry/stage-notes';
import { toSafeName, toSingleLine, toPlainTitle } from '../../core/model/entry/untrusted-text';
import type { Citation } from '../../core/reading/code-links/citations';
import { extractSummary } from '../../core/reading/search/excerpts';
import type { EntryView } from '../../core/reading/view/entry-view';

export interface CitationHint {
  readonly title: string;
  /** What the reader must know before relying on the entry. */
  readonly warnings: readonly EntryWarning[];
  /** The entry's sentence, as plain text. It may be empty. */
  readonly summary: string;
  /** Such as `ADR-12 · ada · 2025-03-04`. */
  readonly credits: string;
}

export function describeCitedEntry(entry: EntryView, project: string): CitationHint {
  const { kind, label, authors = [], stage, content, date, origin = project } = entry;
  // The user who imported an ADR isn't its author, so it is credited to the first author that it names.
  const isDocument = entry.imported === true || entry.path !== undefined;
  const [author] = isDocument ? authors.slice(0, 1).map((name) => toSingleLine(name)) : listCredits(entry);

  const credits = [label ?? getKindInfo(kind).name];
  if (stage !== 'current') credits.push(getStateLabel(entry) ?? stage);
  if (origin !== project) credits.push(toSafeName(origin));
  if (author !== undefined) credits.push(author);
  if (date !== undefined) credits.push(toSingleLine(date.slice(0, 'YYYY-MM-DD'.length)));

  const warnings = getWarnings(entry);
  const summary = extractSummary(content);
  return { title: toPlainTitle(entry.title), warnings, summary, credits: credits.join(' · ') };
}

export const isAtCitation = (
  { line, column, text }: Citation,
  position: { line: number; character: number },
): boolean => line === position.line + 1 && column <= position.character && position.character <= column + text.length;

/**
 * Finds where an entry is written: in its ADR's file if it has one, or else in `.context`.
 * @returns undefined if the checkout has no file with the entry
 */
export function findDefinition(entry: EntryView, { paths, project }: Pick<Catalog, 'paths' | 'project'>) {
  if (entry.origin !== undefined && entry.origin !== project) return undefined;
  const adrFile = path.resolve(paths.root, entry.path ?? '');
  const isFile = adrFile.startsWith(paths.root + path.sep) && fs.existsSync(adrFile) && fs.statSync(adrFile).isFile();
  if (isFile) return { file: adrFile, line: 1 };
  return entry.source === 'local' ? { file: entry.file, line: entry.line } : undefined;
}
