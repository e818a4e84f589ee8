/**
 * Finds the smallest parts of a tree view to refresh. While VS Code refreshes a node, it forgets the node's children, so
 * a click or a menu item on one of them is lost. This module does not import `vscode`.
 */

import { isDeepStrictEqual } from 'node:util';

interface TreeItem {
  readonly id?: string | undefined;
  readonly label?: unknown;
}

interface TreeSource<Node> {
  getChildren(parent?: Node): Node[];
  getTreeItem(node: Node): TreeItem;
}

interface ShownNode<Node> {
  /** VS Code recognizes a node by identity, so this object is updated in place. */
  readonly node: Node;
  readonly key: unknown;
  appearance: string;
}

export class TreeChanges<Node extends object> {
  /** The children that the view has asked for, by parent. */
  private readonly shownChildren = new Map<Node | undefined, readonly ShownNode<Node>[]>();

  constructor(private readonly source: TreeSource<Node>) {}

  /** Returns the children for the view, and remembers how they look. */
  getChildren(parent?: Node): Node[] {
    this.forget(parent);
    const children = this.describeChildren(parent);
    this.shownChildren.set(parent, children);
    return children.map(({ node }) => node);
  }

  /** @returns the nodes to refresh, or `undefined` for the whole tree */
  findChanged(parent?: Node): Node[] | undefined {
    const shown = this.shownChildren.get(parent);
    // The view hasn't asked for these children, so nothing below a parent needs a refresh. The root always does.
    if (shown === undefined) return parent === undefined ? undefined : [];

    const current = this.describeChildren(parent);
    const listKeys = (nodes: typeof shown): unknown[] => nodes.map(({ key }) => key);
    if (!isDeepStrictEqual(listKeys(shown), listKeys(current))) {
      this.forget(parent);
      return undefined;
    }

    return shown.flatMap((child, index) => {
      const { node, appearance } = current[index] ?? child;
      for (const field of Object.keys(child.node)) if (!(field in node)) Reflect.deleteProperty(child.node, field);
      Object.assign(child.node, node);
      const changed = appearance === child.appearance ? this.findChanged(child.node) : undefined;
      child.appearance = appearance;
      if (changed === undefined) this.forget(child.node);
      return changed ?? [child.node];
    });
  }

  private describeChildren(parent: Node | undefined): ShownNode<Node>[] {
    return this.source.getChildren(parent).map((node) => {
      const item = this.source.getTreeItem(node);
      return { node, key: item.id ?? item.label, appearance: JSON.stringify(item) };
    });
  }

  private forget(parent: Node | undefined): void {
    for (const { node } of this.shownChildren.get(parent) ?? []) this.forget(node);
    this.shownChildren.delete(parent);
  }
}
