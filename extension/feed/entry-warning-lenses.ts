/** Shows flags and replacements on the entries in a project's own `.context` files, as lenses and diagnostics. */

import * as vscode from 'vscode';
import { getLocalId } from '../../core/client/project/local-entries';
import { parseContext } from '../../core/model/context-files/parse';
import type { EntryName } from '../../core/model/entry/entry';
import { type EntryWarning, formatWarning, getWarnings } from '../../core/model/entry/entry-warnings';
import { getDeclaredStage } from '../../core/model/entry/status';
import { getField } from '../../core/model/fields/parse';
import { withoutIcons } from '../common/safe-text';
import { toStableCommand } from '../common/stable-command';
import { throttle } from '../common/throttle';
import { CONTEXT_SELECTOR, isContextFile } from '../common/vscode-helpers';
import { classifyContextFile } from '../language/context-file';
import type { WorkspaceProjects } from '../project/projects';
import type { SourceId } from './entries/entry-actions';
import { createOpenCommand } from './rows/entry-item';

const REFRESH_MS = 300;

interface LocatedWarning extends EntryWarning {
  readonly source: SourceId;
  readonly entry: EntryName;
  /** The entry's first line. */
  readonly range: vscode.Range;
}

function findWarnings(projects: WorkspaceProjects, document: vscode.TextDocument): readonly LocatedWarning[] {
  const file = classifyContextFile(document.uri.fsPath);
  const project = file === undefined ? undefined : projects.findByUri(document.uri);
  if (file === undefined || file.role === 'mirror' || project === undefined) return [];

  const { reported, shares } = project;
  const reportsById = new Map(reported.map((entry) => [shares.fileIds.get(entry.id) ?? entry.first_id, entry]));
  const locatedWarnings: LocatedWarning[] = [];
  for (const localEntry of parseContext(file.type, document.getText()).entries) {
    const entry = { origin: project.origin, type: localEntry.type, id: getLocalId(localEntry, project.origin) };
    const { flag, replaced_for: replacements = [] } = reportsById.get(entry.id) ?? {};
    if (flag === undefined && replacements.length === 0) continue;

    // As in `ctx review`, confirming or retiring an entry dismisses earlier replacements.
    const confirmedDate = getField(localEntry.content, 'confirmed') ?? '';
    const isObsolete = getDeclaredStage(localEntry) === 'obsolete';
    const openReplacements = replacements.filter(({ date }) => !isObsolete && date > confirmedDate);

    const { range } = document.lineAt(document.positionAt(localEntry.span.start));
    for (const warning of getWarnings({ flag, replaced_for: openReplacements })) {
      locatedWarnings.push({ ...warning, source: project.id, entry, range });
    }
  }
  return locatedWarnings;
}

function toLenses(warning: LocatedWarning): vscode.CodeLens[] {
  const { range, source, entry, replacement } = warning;
  const title = `$(warning) ${withoutIcons(formatWarning(warning))}`;
  if (replacement !== undefined) {
    const command = createOpenCommand({ source, entry: { ...replacement, origin: replacement.project } });
    return [new vscode.CodeLens(range, { ...command, title })];
  }
  const answerCommand = {
    ...toStableCommand('Answer…', 'ctxHub.feed.answer', { source, entry }),
    tooltip: 'Clear the flag, and say whether this is fixed or still applies',
  };
  // The action comes first, because a long reason would push it out of view.
  return [new vscode.CodeLens(range, answerCommand), new vscode.CodeLens(range, { title, command: '' })];
}

function toDiagnostic(warning: LocatedWarning): vscode.Diagnostic {
  const { Warning, Information } = vscode.DiagnosticSeverity;
  const [severity, code] = warning.replacement === undefined ? [Warning, 'flagged'] : [Information, 'replaced'];
  return Object.assign(new vscode.Diagnostic(warning.range, formatWarning(warning), severity), {
    source: 'ctx Hub',
    code,
  });
}

export function provideEntryWarnings(projects: WorkspaceProjects): vscode.Disposable {
  const diagnostics = vscode.languages.createDiagnosticCollection('ctx Hub flags');
  const changeEmitter = new vscode.EventEmitter<void>();

  const refreshThrottle = throttle(REFRESH_MS, () => {
    diagnostics.clear();
    for (const document of vscode.workspace.textDocuments.filter(isContextFile))
      diagnostics.set(document.uri, findWarnings(projects, document).map(toDiagnostic));
    changeEmitter.fire();
  });
  const refreshFor = (document: vscode.TextDocument): void => {
    if (isContextFile(document)) refreshThrottle.changed();
  };

  return vscode.Disposable.from(
    new vscode.Disposable(() => refreshThrottle.close()),
    diagnostics,
    changeEmitter,
    projects.onFeedEvent(([, { kind }]) => {
      if (kind === 'marked' || kind === 'gone') refreshThrottle.changed();
    }),
    vscode.workspace.onDidOpenTextDocument(refreshFor),
    vscode.workspace.onDidCloseTextDocument(refreshFor),
    vscode.workspace.onDidChangeTextDocument(({ document }) => refreshFor(document)),
    vscode.languages.registerCodeLensProvider(CONTEXT_SELECTOR, {
      onDidChangeCodeLenses: changeEmitter.event,
      provideCodeLenses: (document) => findWarnings(projects, document).flatMap(toLenses),
    }),
  );
}
