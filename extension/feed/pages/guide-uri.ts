/** The URIs of guides' pages. */

import * as vscode from 'vscode';
import { tryParseJson } from '../../../core/base/try-parse-json';
import type { GuideView, PagePlace } from '../../../core/documents/guides/guide';
import { toTabName } from '../../common/safe-text';
import type { SourceId } from '../entries/entry-actions';
import { setPlace } from './page-places';

const GUIDE_SCHEME = 'ctx-hub-guide';
export const GUIDE_PAGE_EDITOR = 'ctxHubGuidePage';

export interface GuideAddress extends Pick<GuideView, 'project' | 'path'> {
  readonly source: SourceId;
  /** Whether it is the file in the source's checkout, and not the hub's copy. */
  readonly isLocal: boolean;
}

/** What a row or a link passes to a command. */
export interface SelectedGuide extends GuideAddress, PagePlace {
  readonly title: string;
}

/** The address is in the query, because the path becomes the tab's title. VS Code adds the folder if titles repeat. */
export function guideUri({ source, project, path, title, isLocal }: SelectedGuide): vscode.Uri {
  const names = [project, ...path.split('/').slice(0, -1), title].map((name) => toTabName(name) || 'guide');
  const query = JSON.stringify({ source, id: `${project}/${path}`, isLocal });
  return vscode.Uri.from({ scheme: GUIDE_SCHEME, path: `/${names.join('/')}`, query });
}

/** @returns `undefined` if the URI doesn't identify a guide */
export function parseGuideUri(uri: vscode.Uri): GuideAddress | undefined {
  const { source, id, isLocal } = (tryParseJson(uri.query) ?? {}) as Readonly<Record<string, unknown>>;
  if (uri.scheme !== GUIDE_SCHEME || typeof source !== 'string' || typeof id !== 'string') return undefined;
  const [project = '', ...names] = id.split('/');
  return { source, project, path: names.join('/'), isLocal: isLocal === true };
}

/** Finds the guide in what a menu passes: a page's URI, or a row. */
export function toGuideAddress(argument: unknown): GuideAddress | undefined {
  if (argument instanceof vscode.Uri) return parseGuideUri(argument);
  return (argument as { readonly guide?: SelectedGuide } | null | undefined)?.guide;
}

export async function showGuide(guide: SelectedGuide, preserveFocus: boolean): Promise<void> {
  const uri = guideUri(guide);
  setPlace(uri, guide);
  await vscode.commands.executeCommand('vscode.openWith', uri, GUIDE_PAGE_EDITOR, { preview: true, preserveFocus });
}
