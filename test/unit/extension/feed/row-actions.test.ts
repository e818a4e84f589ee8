/** The actions that a card takes from its row's menu in the manifest. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { type MenuManifest, RowActions } from '../../../../extension/feed/rows/row-actions';

const manifest = JSON.parse(fs.readFileSync('package.json', 'utf8')) as MenuManifest;
const actions = new RowActions(manifest);
const READING = ['Copy Link', 'Copy as Markdown', 'Turn into Rule…', 'Hide Project from Feed'];

const ROWS: readonly (readonly [contextValue: string, buttons: string[], menu: string[]])[] = [
  ['entry', ['Reply…'], ['Reply…', 'Flag…', ...READING]],
  ['entry.task', ['Reply…'], ['Reply…', 'Flag…', 'Copy Link', 'Copy as Markdown', 'Hide Project from Feed']],
  ['entry.obsolete', ['Reply…'], ['Reply…', 'Copy Link', 'Copy as Markdown', 'Hide Project from Feed']],
  [
    'entry.hasOwnNotes.hasVersions.clearable',
    ['Reply…'],
    ['Reply…', 'Flag…', 'Clear Flag for Everyone', 'Show History', ...READING, 'Erase Your Reply or Flag…'],
  ],
  [
    'entry.flagged.editable.clearable.retire',
    ['Reply…', 'Answer…', 'Edit'],
    ['Reply…', 'Answer…', 'Edit', ...READING, 'Remove…', 'Retract…'],
  ],
  [
    'entry.toDecide.editable.mirrored.accept.retire',
    ['Reply…', 'Accept…', 'Edit'],
    ['Reply…', 'Accept…', 'Edit', ...READING, 'Remove…'],
  ],
  [
    'unshared.editable.canRetire.keepable',
    ['Share…', 'Keep Without Sharing'],
    ['Share…', 'Keep Without Sharing', 'Edit', 'Turn into Rule…', 'Remove…'],
  ],
  ['conflict.editable', ['Compare'], ['Share…', 'Edit', 'Compare', 'Remove…']],
  ['abandoned.withdrawable', ['Withdraw Draft…'], ['Remove…']],
  ['pending', ['Retry'], ['Retry']],
];

describe("a row's actions", () => {
  for (const [contextValue, buttons, menu] of ROWS)
    it(contextValue, () => {
      const lists = [actions.listButtons(contextValue), actions.listMenu(contextValue)];
      assert.deepEqual(
        lists.map((list) => list.map(({ title }) => title)),
        [buttons, menu],
      );
    });

  it('understands every condition in the manifest', () => {
    const { commands, menus } = manifest.contributes;
    const items = menus['view/item/context'].flatMap((item) =>
      item.when.split(' && ').map((when) => ({ ...item, when })),
    );
    const single = new RowActions({ contributes: { commands, menus: { 'view/item/context': items } } });
    assert.ok(single.listButtons('').length > 0 && single.listMenu('').length > 0);
  });
});
