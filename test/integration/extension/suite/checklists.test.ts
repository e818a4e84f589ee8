/** A checklist has its items and their check marks from the moment that it accepts input. */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { SHOW_ALL } from '../../../../extension/feed/model/feed-filter';
import { activateExtension, answerUntilDone, run } from './host';

describe('a checklist', () => {
  it('keeps its selection when Enter is pressed as soon as it opens', async () => {
    const { model } = (await activateExtension()).view;
    const filter = { ...SHOW_ALL, unreadOnly: true };
    model.setFilter(filter);
    try {
      const filtering = run('filterFeed');
      await vscode.commands.executeCommand('workbench.action.acceptSelectedQuickOpenItem');
      await answerUntilDone(filtering, 'acceptSelectedQuickOpenItem');
      assert.notEqual(model.filter, filter, 'the command has set a filter');
      assert.deepEqual(model.filter, filter);
    } finally {
      await run('showAllEntries');
    }
  });
});
