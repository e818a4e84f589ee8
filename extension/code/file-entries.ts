/** Shows the titles of the entries that are about a file above its first line, or above the lines that they name. */

import * as vscode from 'vscode';
import { getTypeInfo } from '../../core/model/entry/entry-types';
import { getStateLabel } from '../../core/model/entry/stage';
import { toPlainTitle } from '../../core/model/entry/untrusted-text';
import { groupByEntry } from '../../core/reading/code-links/file-links';
import { describeLinks, formatLabeledTitle } from '../../core/reading/code-links/link-text';
import { extractSummary } from '../../core/reading/search/excerpts';
import type { EntryView } from '../../core/reading/view/entry-view';
import { toQuickPickText, withoutIcons } from '../common/safe-text';
import { showInfo } from '../common/vscode-helpers';
import type { SelectedEntry } from '../feed/entries/entry-actions';
import { entryUri, showEntry } from '../feed/entries/entry-uri';
import { createOpenCommand } from '../feed/rows/entry-item';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import { registerCitationCompletion } from './citation-completion';
import { CitationDecorations } from './citation-decorations';
import { type OpenedEntry, registerCitationProviders } from './citation-providers';
import { DocumentLinks, isShownInCode } from './document-links';
import { groupLensEntries } from './lens-entries';

const MAX_TITLES_PER_LINE = 2;
const MAX_TITLE_LENGTH = 60;
const SHOW_ALL_COMMAND = 'ctxHub.showFileEntries';

const toSelected = ({ id, origin }: Project, entry: OpenedEntry): SelectedEntry => ({
  source: id,
  entry: { ...entry, origin: entry.origin ?? origin },
});

const getOpenCommand = (project: Project, entry: OpenedEntry): string =>
  createOpenCommand(toSelected(project, entry)).command;

export class FileEntries implements vscode.Disposable {
  private readonly links: DocumentLinks;
  private readonly subscriptions: vscode.Disposable[];

  constructor(projects: WorkspaceProjects) {
    this.links = new DocumentLinks(projects);
    const provider = {
      onDidChangeCodeLenses: this.links.onDidChange,
      provideCodeLenses: (document: vscode.TextDocument) => this.buildLenses(document),
    };
    this.subscriptions = [
      this.links,
      vscode.languages.registerCodeLensProvider({ scheme: 'file' }, provider),
      new CitationDecorations(this.links),
      registerCitationCompletion(projects),
      registerCitationProviders(this.links, getOpenCommand),
    ];
  }

  /** Opens the active file's only entry, or asks which one to open. */
  async show(): Promise<void> {
    const document = vscode.window.activeTextEditor?.document;
    const linked = document && (await this.links.get(document));
    if (linked === undefined || linked.links.length === 0) return showInfo('No entries are about this file.');
    const items = groupByEntry(linked.links).map(({ entry, links }) => ({
      label: toQuickPickText(formatLabeledTitle(entry)),
      description: withoutIcons([getStateLabel(entry) ?? [], describeLinks(links)].flat().join(', ')),
      detail: withoutIcons(extractSummary(entry.content)),
      iconPath: new vscode.ThemeIcon(getTypeInfo(entry.type).icon),
      entry,
    }));
    const placeHolder = 'Select an entry about this file';
    const item = items.length === 1 ? items[0] : await vscode.window.showQuickPick(items, { placeHolder });
    if (item !== undefined) await showEntry(entryUri(linked.project.id, toSelected(linked.project, item.entry).entry));
  }

  dispose(): void {
    for (const subscription of this.subscriptions) subscription.dispose();
  }

  private async buildLenses(document: vscode.TextDocument): Promise<vscode.CodeLens[]> {
    const linked = isShownInCode() ? await this.links.get(document) : undefined;
    if (linked === undefined) return [];

    const toCommand = (entry: EntryView): vscode.Command => {
      const note = getStateLabel(entry) ?? entry.flag?.kind;
      const label = note === undefined ? '' : `${note}: `;
      return {
        // A lens swallows a plain space after an icon.
        title: `$(${getTypeInfo(entry.type).icon})\u00A0${label}${withoutIcons(toPlainTitle(formatLabeledTitle(entry), MAX_TITLE_LENGTH))}`,
        tooltip: extractSummary(entry.content),
        command: getOpenCommand(linked.project, entry),
      };
    };

    const lenses: vscode.CodeLens[] = [];
    for (const [line, entries] of groupLensEntries(linked.file, linked.links)) {
      const commands = entries.slice(0, MAX_TITLES_PER_LINE).map(toCommand);
      const moreCount = entries.length - MAX_TITLES_PER_LINE;
      if (moreCount > 0) commands.push({ title: `${moreCount} more`, command: SHOW_ALL_COMMAND });
      for (const command of commands)
        lenses.push(new vscode.CodeLens(new vscode.Range(line - 1, 0, line - 1, 0), command));
    }
    return lenses;
  }
}
