/** Validates the manifest against VS Code's own extension manifest schema. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import Ajv, { type AnySchemaObject } from 'ajv';
import * as vscode from 'vscode';

describe('the manifest', () => {
  it('is valid for this version of the editor', async () => {
    const schema = await vscode.workspace.openTextDocument(vscode.Uri.parse('vscode://schemas/vscode-extensions'));
    const ajv = new Ajv({
      strict: false,
      validateSchema: false,
      validateFormats: false,
      logger: false,
      // The schema's external references apply only to setting defaults and tools, which this manifest doesn't use.
      loadSchema: () => Promise.resolve({}),
    });
    const validate = await ajv.compileAsync(JSON.parse(schema.getText()) as AnySchemaObject);
    const folder = vscode.extensions.getExtension('ctx-hub.ctx-hub')?.extensionPath ?? '';
    const manifest = JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8')) as { contributes: object };
    assert.ok(validate(manifest), ajv.errorsText(validate.errors));
    const wrong = { ...manifest, contributes: { ...manifest.contributes, commands: [{ title: 'No command' }] } };
    assert.ok(!validate(wrong), 'the schema checks what the extension contributes');
  });
});
