/** Hovers and Go to Definition for citations. Unlike the language server's, they can open an entry's page. */

import * as vscode from 'vscode';
import { toPlainTitle, toSingleLine } from '../../core/model/entry/untrusted-text';
import { findCitations } from '../../core/reading/code-links/citations';
import type { EntryView } from '../../core/reading/view/entry-view';
import { escapeMarkdown } from '../feed/pages/hover-markdown';
import { describeCitedEntry, isAtCitation, findDefinition } from '../language/citation-hints';
import type { Project } from '../project/project';
import { toCitationRange } from './citation-decorations';
import { type DocumentLinks, isShownInCode } from './document-links';

/** An entry that has no `origin` is the project's own. */
export type OpenedEntry = Pick<EntryView, 'id' | 'type' | 'title' | 'origin' | 'number' | 'first_id'>;

/** Returns a command without arguments that opens an entry's page. */
type GetOpenCommand = (project: Project, entry: OpenedEntry) => string;

function formatHover(
  project: Project,
  entry: EntryView,
  getOpenCommand: GetOpenCommand,
  showsPath: boolean,
): vscode.MarkdownString {
  const { title, warnings, summary, credits } = describeCitedEntry(entry, project.origin);

  const enabledCommands: string[] = [];
  const toOpenLink = (label: string, target: OpenedEntry): string => {
    const command = getOpenCommand(project, target);
    enabledCommands.push(command);
    return `[${escapeMarkdown(label)}](command:${command})`;
  };

  const notes = warnings.map(({ text, replacement }) => {
    if (replacement === undefined) return escapeMarkdown(text);
    const link = toOpenLink(toPlainTitle(replacement.title), { ...replacement, origin: replacement.project });
    return `${escapeMarkdown(text)}: ${link}`;
  });
  const details = showsPath ? `${credits} · ${toSingleLine(entry.path ?? '')}` : credits;
  const footer = `${escapeMarkdown(details)} · ${toOpenLink('Open', entry)}`;
  const paragraphs = [`**${escapeMarkdown(title)}**`, ...notes, escapeMarkdown(summary), footer];

  const hover = new vscode.MarkdownString(paragraphs.filter((text) => text !== '').join('\n\n'));
  hover.isTrusted = { enabledCommands };
  return hover;
}

export function registerCitationProviders(links: DocumentLinks, getOpenCommand: GetOpenCommand): vscode.Disposable {
  const findCitedAt = async (document: vscode.TextDocument, position: vscode.Position) => {
    const [citation] = findCitations([document.lineAt(position).text], position.line + 1).filter((candidate) =>
      isAtCitation(candidate, position),
    );
    // The editor waits for every provider, so read no entries unless there is a citation.
    const linked = citation && isShownInCode() ? await links.get(document) : undefined;
    const citedLinks = linked?.links.filter((link) => link.citation && isAtCitation(link.citation, position)) ?? [];
    const entries = citedLinks.map(({ entry }) => entry);
    return citation && linked && entries.length > 0
      ? { ...linked, entries, range: toCitationRange(citation) }
      : undefined;
  };
  return vscode.Disposable.from(
    vscode.languages.registerHoverProvider(
      { scheme: 'file' },
      {
        async provideHover(document, position) {
          const cited = await findCitedAt(document, position);
          if (cited === undefined) return undefined;
          const { project, entries, range } = cited;
          const isAmbiguous = entries.length > 1;
          const contents = entries.map((entry) => formatHover(project, entry, getOpenCommand, isAmbiguous));
          const notice = `${document.getText(range)} is ambiguous. Add the ADR's path beside it.`;
          if (isAmbiguous) contents.unshift(new vscode.MarkdownString(escapeMarkdown(notice)));
          return new vscode.Hover(contents, range);
        },
      },
    ),
    vscode.languages.registerDefinitionProvider(
      { scheme: 'file' },
      {
        async provideDefinition(document, position) {
          const cited = await findCitedAt(document, position);
          return cited?.entries.flatMap((entry): vscode.LocationLink[] => {
            const target = findDefinition(entry, { paths: cited.project.paths, project: cited.project.origin });
            if (target === undefined) return [];
            const targetRange = new vscode.Range(target.line - 1, 0, target.line - 1, 0);
            return [{ originSelectionRange: cited.range, targetUri: vscode.Uri.file(target.file), targetRange }];
          });
        },
      },
    ),
  );
}
