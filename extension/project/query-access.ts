/** Decides whether the editor may send a project's queries to its hub. */

import * as vscode from 'vscode';
import { type QueryAccess, readQueryAccess } from '../../core/client/catalog/query-access';
import type { QueryPurpose } from '../../core/client/state/query-consent';
import type { Project } from './project';

/** The extension doesn't contact a hub in Restricted Mode. */
export const readAccess = async (
  { paths }: Pick<Project, 'paths'>,
  purpose: QueryPurpose,
): Promise<QueryAccess | undefined> =>
  vscode.workspace.isTrusted ? readQueryAccess(paths, process.env, purpose) : undefined;
