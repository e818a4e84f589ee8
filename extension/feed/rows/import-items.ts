/** The feed's one row for everything that was imported, and the row for each import below it. */

import * as vscode from 'vscode';
import { pluralize } from '../../../core/base/units';
import { escapeLine } from '../../../core/model/entry/untrusted-text';
import { formatShortAge } from '../entries/relative-time';
import type { ImportRow } from '../model/feed-rows';

export interface AllImportsRow {
  readonly kind: 'allImports';
  readonly nodes: readonly ImportRow[];
}

const { Collapsed } = vscode.TreeItemCollapsibleState;

const formatCount = (count: number): string => pluralize(count, 'entry', 'entries');

/** Its arrow takes the place of an icon. With both, VS Code would indent all of its siblings. */
export function createAllImportsItem({ nodes }: AllImportsRow): vscode.TreeItem {
  const total = nodes.reduce((sum, { count }) => sum + count, 0);
  const projects = [...new Set(nodes.map(({ origin }) => escapeLine(origin)))];
  return Object.assign(new vscode.TreeItem(`${formatCount(total)} imported`, Collapsed), {
    id: 'allImports',
    description: projects.length === 1 ? projects.join() : pluralize(projects.length, 'project'),
  });
}

export function createImportItem({ key, origin, count, received_at }: ImportRow): vscode.TreeItem {
  const project = escapeLine(origin);
  const summary = `${formatCount(count)} imported into ${project}`;
  return Object.assign(new vscode.TreeItem(project, Collapsed), {
    id: key,
    description: `${formatCount(count)} · ${formatShortAge(received_at, Date.now(), vscode.env.language)}`,
    tooltip: summary,
    accessibilityInformation: { label: summary },
    contextValue: 'import',
  });
}
