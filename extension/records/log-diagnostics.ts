/**
 * Shows in the Problems view the duplicate numbers and broken links that the user's branch adds to the project's ADRs,
 * which together are its decision log.
 */

import path from 'node:path';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { checkLogChange } from '../../core/client/review/check-log';
import { findCheckBase } from '../../core/machine/git/default-branch';
import { buildDiffArgs } from '../../core/machine/git/diff';
import { findHead } from '../../core/machine/git/revisions';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { describeLogFinding } from '../../core/reading/review/log-findings';
import { throttle } from '../common/throttle';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';

/** The shortest time between two checks, because each check runs Git several times. */
const THROTTLE_MS = 2_000;

async function listDiagnostics(project: Project): Promise<[vscode.Uri, vscode.Diagnostic[]][]> {
  const { root } = project.paths;
  if (project.records.all.length === 0 || (await findHead(root)) === undefined) return [];

  const base = (await findCheckBase(root)) ?? 'HEAD';
  const findings = await checkLogChange(project.openCatalog(), base, await buildDiffArgs(root, base));
  return findings.map((finding) => {
    const range = new vscode.Range(finding.line - 1, 0, finding.line - 1, Number.MAX_SAFE_INTEGER);
    const diagnostic = new vscode.Diagnostic(
      range,
      describeLogFinding(finding, toSingleLine),
      vscode.DiagnosticSeverity.Warning,
    );
    return [
      vscode.Uri.file(path.join(root, finding.file)),
      [Object.assign(diagnostic, { source: 'ctx', code: finding.kind })],
    ];
  });
}

export function watchDecisionLogs(projects: WorkspaceProjects, log: vscode.LogOutputChannel): vscode.Disposable {
  const collection = vscode.languages.createDiagnosticCollection('ctx decision log');
  const queue = new SerialQueue();

  const update = async (): Promise<void> => {
    // The check runs Git, so it needs trust.
    const results = await Promise.allSettled((vscode.workspace.isTrusted ? projects.all : []).map(listDiagnostics));
    collection.clear();
    for (const result of results) {
      if (result.status === 'fulfilled') collection.set(result.value);
      else log.warn(`can't check the decision log: ${getErrorMessage(result.reason)}`);
    }
  };

  // Don't queue another update if one is already waiting, because that one will see this change too.
  const updates = throttle(THROTTLE_MS, () => {
    if (queue.size <= 1) void queue.run(update);
  });
  return vscode.Disposable.from(
    projects.onDidChange(() => updates.changed()),
    vscode.workspace.onDidSaveTextDocument(() => updates.changed()),
    // Check again when the window gets the focus, because the user may have fetched in a terminal.
    vscode.window.onDidChangeWindowState(({ focused }) => focused && updates.changed()),
    { dispose: () => updates.close() },
    collection,
  );
}
