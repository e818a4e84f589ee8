/** The entries that a user left unfinished in the editor of 0.11.0 are still there, and can be finished. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { DocumentStore, hasUserText, type SavedDocument } from '../../extension/share/document-store';
import { removeTempDirs, tempDir, userEnv } from '../support/processes';
import { unpackReleased } from '../support/released';
import { runCommand } from '../support/run-command';

const ROOT = '/srv/sample/released-be4bf72/billing';
const EDITED_ID = '01a2d9fc-a3d6-75a8-a40c-e605b59b5a94';

describe("the editor's unfinished documents of 0.11.0", () => {
  let documents: SavedDocument[];
  let project: string;

  async function ctx(args: readonly string[], env: Record<string, string> = {}): Promise<void> {
    const { code, stderr } = await runCommand(args, { cwd: project, env: userEnv(path.dirname(project), env) });
    assert.equal(code, 0, stderr);
  }

  before(async () => {
    documents = await new DocumentStore(unpackReleased('be4bf72').path('documents')).list();
    project = path.join(tempDir('ctx-documents'), 'billing');
    fs.mkdirSync(project);
    await ctx(['init']);
  });
  after(removeTempDirs);

  it('are listed with their project, type and entry', () => {
    assert.deepEqual(
      documents.map(({ file, root, type, original }) => [path.basename(file), root, type, original?.id]),
      [
        ['New - Refunds take a week.md', ROOT, 'learning', undefined],
        ['Edit - Bill in cents.md', ROOT, 'decision', EDITED_ID],
      ],
    );
    for (const document of documents) assert.ok(hasUserText(document, document.text), document.file);
  });

  it('become a new entry with all of their text', async () => {
    await ctx(['add', 'learning', '--file', documents[0]?.file ?? '']);

    const learnings = fs.readFileSync(path.join(project, '.context/LEARNINGS.md'), 'utf8');
    assert.match(learnings, /^## \[[\d-]+\] Refunds take a week$/m);
    assert.match(learnings, /^### What happened\n\nThe bank batches them, and$/m);
  });

  it('change only the edited lines of an entry', async () => {
    const { file, original } = documents[1] ?? assert.fail('The edit is missing');
    const decisions = path.join(project, '.context/DECISIONS.md');
    fs.writeFileSync(decisions, `# Decisions\n\n${original?.text}\n`);
    const editor = path.join(path.dirname(project), 'editor.cjs');
    fs.writeFileSync(editor, `require('node:fs').copyFileSync(${JSON.stringify(file)}, process.argv[2]);`);

    await ctx(['edit', EDITED_ID], { VISUAL: `"${process.execPath}" "${editor}"` });

    assert.equal(fs.readFileSync(decisions, 'utf8'), `# Decisions\n\n${original?.text}\n\nReceipts follow in\n`);
  });
});
