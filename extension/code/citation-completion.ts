/** Completes `ADR-` in a comment with one of the project's records, which the user can find by its title. */

import * as vscode from 'vscode';
import { MAX_CODE_BYTES } from '../../core/client/project/code-file';
import { formatWarning } from '../../core/model/entry/entry-warnings';
import { getStateLabel } from '../../core/model/entry/stage';
import { findCommentsAndStrings } from '../../core/rules/syntax/lexer';
import { withoutIcons } from '../common/safe-text';
import { describeCitedEntry } from '../language/citation-hints';
import type { WorkspaceProjects } from '../project/projects';
import type { ProjectRecord } from '../project/read-records';
import { isShownInCode } from './document-links';

/**
 * Matches a series such as `ADR-`, and what has been typed of a number or a title. It doesn't match `shop/ADR-`, which
 * cites another project's record.
 */
const TYPED_CITATION = /(?<![\p{L}\d_-]|\w\/)(\p{L}{2,12}-)[\p{L}\d-]{0,60}$/u;
/** Matches a path that is safe to insert into a comment. Other characters could end the comment. */
const PLAIN_PATH = /^[\p{L}\d ._@/-]+$/u;

/**
 * Whether a position is in a comment. In a language that ctx doesn't know, any text may be one, so the answer is yes.
 */
function isInComment(document: vscode.TextDocument, position: vscode.Position): boolean {
  const text = document.getText();
  if (text.length > MAX_CODE_BYTES) return false;
  const offset = document.offsetAt(position);
  const spans = findCommentsAndStrings(document.uri.path, text);
  return spans?.some(({ kind, start, end }) => kind === 'comment' && start <= offset && offset < end) ?? true;
}

function listItems(records: readonly ProjectRecord[], project: string, range: vscode.Range): vscode.CompletionItem[] {
  const recordsByLabel = Map.groupBy(records, ({ entry }) => entry.label);
  return records.map(({ entry, path }, index) => {
    const { label = '', stage } = entry;
    const { title, warnings, summary } = describeCitedEntry(entry, project);
    const isAmbiguous = recordsByLabel.get(label)?.length !== 1;
    return {
      label: { label: withoutIcons(`${label}: ${title}`), description: getStateLabel(entry) ?? '' },
      kind: vscode.CompletionItemKind.Reference,
      tags: stage === 'obsolete' ? [vscode.CompletionItemTag.Deprecated] : [],
      documentation: [...warnings.map(formatWarning), summary].join('\n\n'),
      // In order of their numbers, so that Enter after `ADR-1` doesn't choose `ADR-10`.
      sortText: String(index).padStart(6, '0'),
      insertText: isAmbiguous && PLAIN_PATH.test(path) ? `${label} (${path})` : label,
      range,
    };
  });
}

export const registerCitationCompletion = (projects: WorkspaceProjects): vscode.Disposable =>
  vscode.languages.registerCompletionItemProvider(
    { scheme: 'file' },
    {
      provideCompletionItems(document, position) {
        const project = projects.findByUri(document.uri);
        const [typed, series = ''] =
          TYPED_CITATION.exec(document.lineAt(position).text.slice(0, position.character)) ?? [];
        if (project === undefined || typed === undefined || !isShownInCode()) return undefined;
        const records = project.records.all.filter(({ entry }) => entry.label?.startsWith(series));
        const range = new vscode.Range(position.translate(0, -typed.length), position);
        return records.length > 0 && isInComment(document, range.start)
          ? listItems(records, project.origin, range)
          : undefined;
      },
    },
    '-',
  );
