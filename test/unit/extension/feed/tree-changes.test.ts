import assert from 'node:assert/strict';
import { TreeChanges } from '../../../../extension/feed/rows/tree-changes';

interface Node {
  readonly id: string;
  readonly label?: string;
  readonly children?: readonly Node[];
}

const TODAY: Node = { id: 'today', children: [{ id: 'a', label: 'A' }, { id: 'b' }] };
const OLDER: Node = { id: 'older', children: [{ id: 'c' }] };

/** Shows a tree with only its first group expanded, and then replaces its content. */
function change(next: readonly Node[]): { readonly tree: TreeChanges<Node>; readonly shown: readonly Node[] } {
  let roots: readonly Node[] = [TODAY, OLDER];
  const tree = new TreeChanges<Node>({
    getChildren: (parent) => structuredClone([...(parent === undefined ? roots : (parent.children ?? []))]),
    getTreeItem: ({ id, label }) => ({ id, label }),
  });
  const groups = tree.getChildren();
  const shown = [...groups, ...tree.getChildren(groups[0])];
  roots = next;
  return { tree, shown };
}

describe('tree changes', () => {
  const CASES: readonly (readonly [title: string, next: readonly Node[], refreshed: readonly string[] | undefined])[] =
    [
      ['nothing if nothing changed', [TODAY, OLDER], []],
      ['only a row that changed', [{ ...TODAY, children: [{ id: 'a', label: 'New' }, { id: 'b' }] }, OLDER], ['a']],
      ['a group whose rows moved', [{ ...TODAY, children: [{ id: 'b' }, { id: 'a', label: 'A' }] }, OLDER], ['today']],
      ['a group whose heading changed', [TODAY, { ...OLDER, label: '1 unread' }], ['older']],
      ['nothing for rows that were never shown', [TODAY, { ...OLDER, children: [] }], []],
      ['everything if the groups changed', [OLDER], undefined],
    ];
  for (const [title, next, refreshed] of CASES) {
    it(`refreshes ${title}`, () => {
      const { tree, shown } = change(next);
      const changed = tree.findChanged();
      assert.deepEqual(
        changed?.map(({ id }) => id),
        refreshed,
      );
      assert.ok(changed?.every((node) => shown.includes(node)) ?? true, 'the view knows these objects');
      if (changed !== undefined) assert.deepEqual(tree.findChanged(), [], 'a change is reported once');
    });
  }

  it('gives a collapsed group its current rows when it is expanded', () => {
    const { tree, shown } = change([TODAY, { ...OLDER, children: [{ id: 'd' }] }]);
    tree.findChanged();
    assert.deepEqual(tree.getChildren(shown[1]), [{ id: 'd' }]);
  });

  it("drops the fields that a node doesn't have any more", () => {
    let node: { readonly label: string; readonly origin?: string } = { label: 'Unread', origin: 'shop' };
    const changes = new TreeChanges<typeof node>({
      getChildren: (parent) => (parent === undefined ? [{ ...node }] : []),
      getTreeItem: (item) => item,
    });
    changes.getChildren();
    node = { label: 'Unread' };
    assert.deepEqual(changes.findChanged(), [node]);
  });
});
