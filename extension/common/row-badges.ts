/** Shows a badge at the end of a tree row, where it stays visible when a narrow side bar cuts off the description. */

import * as vscode from 'vscode';

const SCHEME = 'ctx-hub-badge';
/** VS Code allows two characters in a badge. */
const MAX_BADGE_COUNT = 99;

/**
 * Returns the resource that gives a row its badge. The URI contains the badge and its color, so a decoration never has
 * to be refreshed.
 * @param color the ID of a theme color for the whole row
 */
export const getBadgeUri = (badge: string, color = ''): vscode.Uri =>
  vscode.Uri.from({ scheme: SCHEME, path: `/${badge}`, query: color });

export const getCountUri = (count: number): vscode.Uri => getBadgeUri(count > MAX_BADGE_COUNT ? '++' : String(count));
export const UNSHARED_URI = getBadgeUri('↑');

export function provideRowBadges(): vscode.Disposable {
  return vscode.window.registerFileDecorationProvider({
    provideFileDecoration({ scheme, path, query }) {
      if (scheme !== SCHEME) return undefined;
      const badge = path === '/' ? undefined : path.slice(1);
      const color = query === '' ? undefined : new vscode.ThemeColor(query);
      return new vscode.FileDecoration(badge, undefined, color);
    },
  });
}
