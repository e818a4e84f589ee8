/**
 * Tests that the extension installs and activates in a real extension host, and registers everything in its manifest.
 */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import * as z from 'zod';

const contributes = z.looseObject({
  contributes: z.looseObject({ commands: z.array(z.looseObject({ command: z.string() })) }),
});

describe('activation', () => {
  it('is automatic in a workspace with a .context folder', async () => {
    const extension = vscode.extensions.getExtension('ctx-hub.ctx-hub');
    assert.ok(extension, 'the extension is installed');
    const deadline = Date.now() + 20_000;
    while (!extension.isActive && Date.now() < deadline) await new Promise((resolve) => setTimeout(resolve, 50));
    assert.ok(extension.isActive);
  });

  it('registers every command of the manifest, and no other', async () => {
    const extension = vscode.extensions.getExtension('ctx-hub.ctx-hub');
    const declared = contributes
      .parse(extension?.packageJSON)
      .contributes.commands.map((contribution) => contribution.command);
    const registered = (await vscode.commands.getCommands(true)).filter((name) => name.startsWith('ctxHub.'));
    // VS Code adds its own commands for views (focus, open, …).
    const viewCommand = /^ctxHub(\.\w+)?\.(focus|open|removeView|resetViewLocation|toggleVisibility)$/;
    const ours = registered.filter((name) => declared.includes(name) || !viewCommand.test(name));
    assert.deepEqual(ours.sort(), [...declared].sort());
  });
});
