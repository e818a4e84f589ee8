/** A choice that may be followed by another prompt. */

import * as vscode from 'vscode';

export interface StepItem extends vscode.QuickPickItem {
  /**
   * Keeps the list open until the next prompt replaces it. If it closed first, VS Code would give the focus back to the
   * open page. A page takes the focus only after a delay, and by then it would take it from the next prompt.
   */
  readonly opensPrompt?: boolean;
}

/** Runs `next` with the picked item, unless the user cancels. */
export async function pickStep<Item extends StepItem>(
  items: readonly Item[],
  { title, placeholder }: { readonly title: string; readonly placeholder: string },
  next: (item: Item) => PromiseLike<unknown>,
): Promise<void> {
  const quickPick = vscode.window.createQuickPick<Item>();
  // A page that is still loading takes the focus.
  Object.assign(quickPick, { items, title, placeholder, ignoreFocusOut: true });
  try {
    const item = await new Promise<Item | undefined>((resolve) => {
      quickPick.onDidAccept(() => quickPick.selectedItems[0] && resolve(quickPick.selectedItems[0]));
      quickPick.onDidHide(() => resolve(undefined));
      quickPick.show();
    });
    if (item === undefined) return;

    if (item.opensPrompt === true) quickPick.busy = true;
    else quickPick.hide();
    await next(item);
  } finally {
    quickPick.dispose();
  }
}
