/** Shows a quick pick with checkboxes. */

import * as vscode from 'vscode';

interface PickManyOptions<Item> {
  readonly title?: string;
  readonly placeholder?: string;
  readonly onHighlight?: (item: Item | undefined) => unknown;
}

/**
 * Use this instead of `showQuickPick`, which opens before it has its items, and takes an early Enter to mean that the
 * user has cleared them all. The `picked` items start out selected.
 * @returns `undefined` if the user canceled
 */
export function pickMany<Item extends vscode.QuickPickItem>(
  items: readonly Item[],
  { title, placeholder, onHighlight }: PickManyOptions<Item>,
): Promise<readonly Item[] | undefined> {
  const quickPick = vscode.window.createQuickPick<Item>();
  quickPick.title = title;
  quickPick.placeholder = placeholder;
  quickPick.canSelectMany = true;
  quickPick.ignoreFocusOut = true;
  quickPick.items = items;
  quickPick.selectedItems = items.filter(({ picked }) => picked === true);
  quickPick.onDidChangeActive(([item]) => onHighlight?.(item));
  return new Promise<readonly Item[] | undefined>((resolve) => {
    quickPick.onDidAccept(() => resolve(quickPick.selectedItems));
    quickPick.onDidHide(() => resolve(undefined));
    quickPick.show();
  }).finally(() => quickPick.dispose());
}
