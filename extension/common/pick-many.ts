/** Shows a quick pick with checkboxes. */
import * as vscode from 'vscode';

interface PickManyOptions<Item> {
  readonly title?: string;
  readonly placeholder?: string;
  readonly onHighlight?: (item: Item | undefined) => unknown;
}

/**
 * Starts with the `picked` items selected. `showQuickPick` opens before it has its items, and would take an early Enter
 * to mean that the user has cleared them all.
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
