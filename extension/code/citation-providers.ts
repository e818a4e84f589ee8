/** Hovers and Go to Definition for citations. Unlike the language server's, they can open an entry's page. */
import * as vscode from 'vscode';
import { findCitations } from '../../core/code-links/citations';
import type { EntryView } from '../../core/view/entry-view';
import { escapeMarkdown } from '../feed/entry-markdown';
import { describeCitedEntry, isAtCitation, findDefinition } from '../language/citation-hints';
import type { Project } from '../project/project';
import { toCitationRange } from './citation-decorations';
import { type DocumentLinks, isShownInCode } from './document-links';
import { toSingleLine } from '../../core/entry/untrusted-text';

/** Returns a command without arguments that opens an entry's page. */
type GetOpenCommand = (project: Project, entry: EntryView) => string;

function formatHover(project: Project, entry: EntryView, command: string, showsPath: boolean): vscode.MarkdownString {
  const { title, paragraphs, credits } = describeCitedEntry(entry, project.origin);
  const details = showsPath ? `${credits} · ${toSingleLine(entry.path ?? '')}` : credits;
  const footer = `${escapeMarkdown(details)} · [Open](command:${command})`;
  const hover = new vscode.MarkdownString(
    [`**${escapeMarkdown(title)}**`, ...paragraphs.map(escapeMarkdown), footer].join('\n\n'),
  );
  hover.isTrusted = { enabledCommands: [command] };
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
          const contents = entries.map((entry) =>
            formatHover(project, entry, getOpenCommand(project, entry), isAmbiguous),
          );
          const notice = `${document.getText(range)} is ambiguous. Add the record's path beside it.`;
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
