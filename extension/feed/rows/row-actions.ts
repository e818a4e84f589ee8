/**
 * Lists the actions of a row in the feed, for its card on the What's New page. They come from the manifest's menu, so
 * that a row and its card can't differ. Does not import `vscode`.
 */

export interface RowAction {
  readonly command: string;
  readonly title: string;
}

interface MenuItem {
  readonly command: string;
  readonly when: string;
  /** The group's name and the item's position in it, such as `0_act@2`. */
  readonly group: string;
}

export interface MenuManifest {
  readonly contributes: {
    readonly commands: readonly RowAction[];
    readonly menus: { readonly 'view/item/context': readonly MenuItem[] };
  };
}

const INLINE_GROUP = 'inline@';

/** Matches a condition such as `view == ctxHub.feed` or `viewItem =~ /unread/`, and captures its three parts. */
const CONDITION = /^(view|viewItem) (==|=~) (\S+)$/;

/** @throws if the manifest has a form of condition that isn't supported here, which a test would show */
function meetsCondition(condition: string, contextValue: string): boolean {
  const negated = /^!\((.+)\)$/.exec(condition)?.[1];
  if (negated !== undefined) return !meetsCondition(negated, contextValue);

  const [, variable, operator, operand] = CONDITION.exec(condition) ?? [];
  if (operand === undefined) throw new Error(`Unsupported condition in a row's menu: ${condition}`);
  const value = variable === 'view' ? 'ctxHub.feed' : contextValue;
  return operator === '==' ? value === operand : new RegExp(operand.slice(1, -1)).test(value);
}

export class RowActions {
  constructor(private readonly manifest: MenuManifest) {}

  /** Lists the buttons on a row. The first is the next step. */
  listButtons(contextValue: string): RowAction[] {
    return this.list(contextValue, true);
  }

  /** Lists the items of a row's context menu. */
  listMenu(contextValue: string): RowAction[] {
    return this.list(contextValue, false);
  }

  private list(contextValue: string, isInline: boolean): RowAction[] {
    const { commands, menus } = this.manifest.contributes;
    return menus['view/item/context']
      .filter(({ group }) => group.startsWith(INLINE_GROUP) === isInline)
      .filter(({ when }) => when.split(' && ').every((condition) => meetsCondition(condition, contextValue)))
      .sort((a, b) => a.group.localeCompare(b.group))
      .map(({ command }) => ({
        command,
        title: commands.find((declared) => declared.command === command)?.title ?? '',
      }));
  }
}
