/** Hovers and definitions for the citations in code, in editors other than VS Code. */

import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { type Hover, type Location, MarkupKind, type Position, Range } from 'vscode-languageserver/node';
import { Catalog } from '../../core/client/catalog/catalog';
import { CodeLinks } from '../../core/client/catalog/code-links';
import { findReadableProject } from '../../core/client/records/find-project';
import { resolveReaderProject } from '../../core/client/setup/reader-project';
import { readProjectName } from '../../core/client/state/connection-file';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { formatWarning } from '../../core/model/entry/entry-warnings';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { splitLines, findCitations } from '../../core/reading/code-links/citations';
import { createCandidateTest } from '../../core/reading/code-links/file-links';
import { isAtCitation, describeCitedEntry, findDefinition } from './citation-hints';
import { getDocumentPath } from './rules/document-projects';

/** Reads no entries unless there is a citation at the position. */
async function findCitedAt(document: TextDocument | undefined, position: Position) {
  const file = document && getDocumentPath(document.uri);
  const { env } = process;
  const [line = ''] = splitLines(document?.getText(Range.create(position.line, 0, position.line + 1, 0)) ?? '');
  const citation = findCitations([line], position.line + 1).find((candidate) => isAtCitation(candidate, position));
  const paths = citation && file !== undefined ? await findReadableProject(path.dirname(file), env) : undefined;
  if (citation === undefined || file === undefined || paths === undefined) return undefined;
  const project = await readProjectName(paths, env, () => undefined);
  const readerPaths = await resolveReaderProject(paths, env);
  const catalog = new Catalog({ paths, project, reader: readerPaths, env });
  const name = toRelativePath(paths.root, file);
  const codeLinks = await CodeLinks.load(catalog, { isCandidate: createCandidateTest(name, [citation]) });
  const links = await codeLinks.findCited(name, [citation], { lines: splitLines(document?.getText() ?? '') });
  return { citation, catalog, entries: links.map(({ entry }) => entry) };
}

export async function getCitationHover(document: TextDocument | undefined, position: Position): Promise<Hover | null> {
  const cited = await findCitedAt(document, position);
  if (cited === undefined || cited.entries.length === 0) return null;
  const { column, text } = cited.citation;
  const isAmbiguous = cited.entries.length > 1;
  const sections = cited.entries.map((entry) => {
    const { title, warnings, summary, credits } = describeCitedEntry(entry, cited.catalog.project);
    const place = isAmbiguous ? toSingleLine(entry.path ?? '') : '';
    return [title, ...warnings.map(formatWarning), summary, credits, place].filter((line) => line !== '').join('\n');
  });
  if (isAmbiguous) sections.unshift(`${text} is ambiguous. Add the ADR's path beside it.`);
  // Editors differ in how they escape Markdown, and the text is other people's.
  const contents = { kind: MarkupKind.PlainText, value: sections.join('\n\n') };
  return { contents, range: Range.create(position.line, column, position.line, column + text.length) };
}

export async function getCitationDefinitions(
  document: TextDocument | undefined,
  position: Position,
): Promise<Location[]> {
  const cited = await findCitedAt(document, position);
  if (cited === undefined) return [];

  return cited.entries
    .map((entry) => findDefinition(entry, cited.catalog))
    .filter((definition) => definition !== undefined)
    .map(({ file, line }) => ({ uri: pathToFileURL(file).href, range: Range.create(line - 1, 0, line - 1, 0) }));
}
