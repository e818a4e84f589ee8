/**
 * Tests the main use case: an entry shared in one project appears in another project's feed. The tests run the
 * extension's commands in one window with two projects.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { v7 as uuid } from 'uuid';
import * as vscode from 'vscode';
import { flagEntry, retractVersions } from '../../../../core/client/operations/flag-and-retract';
import type { ShareOutcome } from '../../../../core/client/operations/queue-and-send';
import { deriveVersionId } from '../../../../core/client/outbox/build-version';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { readSalts } from '../../../../core/client/state/connection-file';
import { formatLocalDay } from '../../../../core/model/context-files/entry-input';
import { parseContext } from '../../../../core/model/context-files/parse';
import { formatToken } from '../../../../core/model/protocol/token';
import type { ExtensionParts } from '../../../../extension/extension';
import { until } from '../../../support/processes';
import { secretSamples } from '../../../support/secret-samples';
import { shareEntry } from '../../../support/send-entries';
import { story } from '../../../support/story';
import { makeProject } from '../support/fixture';
import { readHub, stopHub } from '../support/hub';
import {
  answerUntilDone,
  closeOpened,
  connectBoth,
  extensionApi,
  homeDir,
  isLive,
  openProject,
  project,
  run,
  show,
  statusOf,
} from './host';

const DECISION = {
  title: 'Prefer boring technology',
  context: 'Three services run on three databases',
  rationale: 'One that we know well has fewer surprises',
  consequence: 'New services use PostgreSQL',
};

/** The row that the other project received. */
const rowOf = (title: string) =>
  until(`"${title}" is in the feed`, async () =>
    (await extensionApi()).listReceived().find(({ entry }) => entry.title === title),
  );

const isUnread = async (title: string): Promise<boolean> =>
  (await extensionApi()).listRows().some(({ entry, unread }) => entry.title === title && unread);

function shared(outcome: unknown): Extract<ShareOutcome, { kind: 'shared' }> {
  const it = outcome as ShareOutcome;
  assert.equal(it.kind, 'shared', JSON.stringify(outcome));
  return it;
}

/** Waits for a failed reconnect that keeps the share state. New state makes the feed search for unshared entries. */
async function reconnectsWithoutReloading(name: string): Promise<void> {
  const extension = vscode.extensions.getExtension<ExtensionParts>('ctx-hub.ctx-hub');
  const projects = extension?.exports.projects;
  const watched = projects?.byId(project(name).root);
  assert.ok(projects && watched);
  const states: unknown[] = [];
  let wasWaiting = true;
  const listener = projects.onDidChange(() => {
    const isWaiting = watched.status.kind === 'connected' && watched.status.sync.phase === 'waiting';
    if (isWaiting && !wasWaiting) states.push(watched.shares);
    wasWaiting = isWaiting;
  });
  await until('three attempts in a row keep the state', () => {
    watched.syncNow();
    return states.length >= 3 && new Set(states.slice(-3)).size === 1;
  }).finally(() => void listener.dispose());
}

/** The argument that an entry's CodeLens passes to the command. */
const placeIn = (document: vscode.TextDocument, title: string): unknown => ({
  uri: document.uri.toString(),
  offset: document.getText().indexOf(title),
});

story('sharing', () => {
  before(connectBoth);

  it('writes the local file first, then the entry arrives in the other project, already read', async () => {
    await show(project('alpha').files.decision);
    const { id, sequence } = shared(await run('newDecision', DECISION));
    const text = fs.readFileSync(project('alpha').files.decision, 'utf8');
    assert.match(text, new RegExp(`## \\[[\\d-]+\\] ${DECISION.title}\\n\\n<!-- ctx:id=${id} -->`));
    assert.ok(text.indexOf(DECISION.title) < text.indexOf('Use UTC everywhere'), 'the newest comes first');
    const row = await rowOf(DECISION.title);
    assert.equal(row.entry.origin, 'alpha');
    assert.equal(row.entry.sequence, sequence);
    assert.equal(row.source, project('beta').root);
    assert.equal(await isUnread(DECISION.title), false, "the user's own share isn't news in the same window");
  });

  it('rejects a placeholder and writes nothing', async () => {
    const before = fs.readFileSync(project('alpha').files.decision, 'utf8');
    assert.equal(await run('newDecision', { ...DECISION, rationale: 'tbd' }), undefined);
    assert.equal(fs.readFileSync(project('alpha').files.decision, 'utf8'), before);
  });

  it('shares a new entry although its file has a merge conflict elsewhere', async () => {
    const file = project('alpha').files.task;
    const conflict = '\n### Later\n\n<<<<<<< HEAD\n- [ ] Ours\n=======\n- [ ] Theirs\n>>>>>>> topic\n';
    fs.appendFileSync(file, conflict);
    try {
      shared(await run('shareTask', { title: 'Resolve the conflict later' }));
    } finally {
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace(/\n### Later\n[^]*?>{7} topic\n/, ''));
    }
  });

  it('preserves unsaved changes in the target file', async () => {
    const editor = await show(project('alpha').files.learning);
    await editor.edit((edit) => edit.insert(new vscode.Position(1, 0), '\nTyped, not saved.\n'));
    assert.equal(editor.document.isDirty, true);
    shared(
      await run('newLearning', {
        title: 'Dirty files are kept',
        context: 'An editor had unsaved text',
        lesson: 'Write through the editor then',
        application: 'Nothing typed is lost',
      }),
    );
    const text = fs.readFileSync(project('alpha').files.learning, 'utf8');
    assert.match(text, /Typed, not saved\./);
    assert.match(text, /Dirty files are kept/);
    assert.equal(editor.document.isDirty, false);
  });

  it('shares an existing entry, and supersedes it after an edit', async () => {
    const file = project('alpha').files.decision;
    const editor = await show(file);
    const offset = (): number => editor.document.getText().indexOf('Use UTC everywhere');
    const place = (): unknown => ({ uri: editor.document.uri.toString(), offset: offset() });
    const first = shared(await run('shareEntry', place()));
    const { id, sequence } = shared(await run('shareEntry', place()));
    assert.deepEqual({ id, sequence }, { id: first.id, sequence: first.sequence }, 'sharing twice is idempotent');
    const { createdAt } = (await rowOf('Use UTC everywhere')).entry;
    assert.match(createdAt, /^2026-01-02/, 'the entry keeps the date in its heading');
    const at = editor.document.positionAt(editor.document.getText().indexOf('Local time is for display only'));
    await editor.edit((edit) => edit.insert(at, 'Always: '));
    const second = shared(await run('shareEntry', place()));
    assert.ok(second.sequence > first.sequence);
    // The ID is deterministic, so `ctx` on another machine would generate the same ID for the same change.
    const text = editor.document.getText();
    const { entries } = parseContext('decision', text);
    const content = entries.find(({ title }) => title === 'Use UTC everywhere')?.content ?? '';
    assert.match(content, /Always: Local time/);
    const salts = await readSalts({
      project: projectPaths(editor.document.fileName.replace(/.\.context.*/, '')),
      env: process.env,
    });
    assert.equal(second.id, deriveVersionId({ id: first.id, type: 'decision', content }, first.id, salts));
    const row = await rowOf('Use UTC everywhere');
    assert.equal(row.entry.origin, 'alpha');
  });

  it('shares an entry while Auto Save is still saving its file', async () => {
    const title = 'Wait for a running save';
    const editor = await show(project('alpha').files.convention);
    const { document } = editor;
    await editor.edit((edit) => edit.insert(document.positionAt(document.getText().length), `\n- ${title}\n`));
    let sharing: Promise<unknown> | undefined;
    // Like a slow formatter, this holds up the save until VS Code stops waiting for it.
    const listener = vscode.workspace.onWillSaveTextDocument((event) => {
      listener.dispose();
      sharing = run('shareEntry', placeIn(document, title));
      event.waitUntil(sharing.then(() => []));
    });
    await document.save();
    shared(await sharing);
  });

  it('shares the entry that the user chose, even if saving the file moves it', async () => {
    const title = 'Formatters may move entries';
    const editor = await show(project('beta').files.convention);
    const { document } = editor;
    await editor.edit((change) => change.insert(document.lineAt(document.lineCount - 1).range.end, `- ${title}\n`));
    const formatter = vscode.workspace.onWillSaveTextDocument((event) => {
      if (event.document !== document) return;
      const formatted = vscode.TextEdit.insert(new vscode.Position(1, 0), '\n'.repeat(10));
      event.waitUntil(Promise.resolve([formatted]));
    });
    const { id } = shared(await run('shareEntry', placeIn(document, title)));
    formatter.dispose();
    assert.equal((await rowOf(title)).entry.id, id);
  });

  it('shares nothing if the file cannot be saved', async () => {
    const file = project('beta').files.convention;
    const editor = await show(file);
    const { document } = editor;
    await editor.edit((change) => change.insert(document.lineAt(document.lineCount - 1).range.end, '- Never saved\n'));
    fs.appendFileSync(file, '- Written by another program\n');
    assert.equal(await run('shareEntry', placeIn(document, 'Never saved')), undefined);
    assert.equal(document.isDirty, true);
    await vscode.commands.executeCommand('workbench.action.files.revert');
  });

  it('shares an entry of the project although the window shows only a subfolder', async () => {
    const root = makeProject(path.join(path.dirname(project('alpha').root), 'monorepo'));
    const folder = path.join(root, 'packages', 'web');
    fs.mkdirSync(folder, { recursive: true });
    await openProject(folder);
    await until('the project is known', async () =>
      (await extensionApi()).projects().some((candidate) => candidate.root === root),
    );
    const { document } = await show(path.join(root, '.context', 'DECISIONS.md'));
    await run('startSharing');
    shared(await run('shareEntry', placeIn(document, 'Use UTC everywhere')));
    await closeOpened();
  });

  it('does not share an entry with a missing title or sentence', async () => {
    const { document } = await show(project('alpha').files.decision);
    const title = 'A decision without its reasons';
    await run('shareEntry', placeIn(document, title));
    const tasks = await show(project('alpha').files.task);
    const end = tasks.document.lineAt(tasks.document.lineCount - 1).range.end;
    await tasks.edit((change) => change.insert(end, '- [ ] [What needs to be done?]\n'));
    await run('shareEntry', placeIn(tasks.document, '[What needs to'));
    shared(await run('shareTask', { title: 'Come after it' }));
    await rowOf('Come after it');
    const { listRows } = await extensionApi();
    const titles = listRows().map(({ entry }) => entry.title);
    assert.deepEqual(
      titles.filter((heading) => heading === title || heading.startsWith('[')),
      [],
    );
  });

  it('requires confirmation to share a secret, and never shares a hub token (T15)', async () => {
    const [sample] = secretSamples(6);
    // Don't await this: the confirmation prompt is never answered in this test.
    void run('shareTask', { title: `Retire ${sample?.text ?? ''}` });
    const token = formatToken({ kind: 'cli', id: 'a1'.repeat(8), secret: 'b2'.repeat(32) });
    const refused = (await run('shareTask', { title: `Retire ${token}` })) as ShareOutcome;
    assert.equal(refused.kind === 'refused' && refused.error.code, 'secret_found');
    shared(await run('shareTask', { title: 'Come after the secrets' }));
    await rowOf('Come after the secrets');
    const { listRows } = await extensionApi();
    assert.deepEqual(
      listRows().filter(({ entry }) => entry.title.startsWith('Retire')),
      [],
    );
    assert.ok(fs.readFileSync(project('alpha').files.task, 'utf8').includes(sample?.text ?? ''));
  });

  it('opens an entry with a command that has no arguments, which VS Code would forget during a refresh', async () => {
    const content = 'Innocent title\n\nIt has a page.';
    const id = uuid();
    const entry = { id, type: 'decision', content, timestamp: new Date().toISOString() } as const;
    shared(await shareEntry(project('alpha').root, entry, { env: process.env }));
    const row = await rowOf(content.split('\n')[0] ?? '');
    const { feedTree, listRows } = await extensionApi();
    const { command } = feedTree.getTreeItem(listRows().find((shown) => shown.entry.id === id) ?? assert.fail());
    assert.equal(command?.arguments, undefined);
    await vscode.commands.executeCommand(command?.command ?? '');
    assert.equal(await isUnread(row.entry.title), false);
    const tab = vscode.window.tabGroups.activeTabGroup.activeTab;
    assert.equal(tab?.input instanceof vscode.TabInputCustom && tab.input.viewType, 'ctxHubEntryPage');
  });

  it('updates the feed when an entry is flagged or retracted (T16)', async () => {
    const title = 'The gate opens at noon';
    const id = uuid();
    const env = process.env;
    const entry = { id, type: 'convention', content: title, timestamp: new Date().toISOString() } as const;
    shared(await shareEntry(project('alpha').root, entry, { env }));
    await rowOf(title);
    const name = { origin: 'alpha', type: entry.type, id };
    await flagEntry(project('beta').root, name, 'outdated', 'It opens at nine', { env });
    await until('the feed says so', async () => (await rowOf(title)).entry.flag?.kind === 'outdated');
    await retractVersions(project('alpha').root, id, { env });
    const { listRows } = await extensionApi();
    await until('it is gone from the feed', () => !listRows().some((candidate) => candidate.entry.title === title));
  });

  it("shows a flag in the author's file, keeps it through an edit, and clears it on request", async () => {
    const { root, files } = project('alpha');
    const title = 'The shop closes at six';
    const id = uuid();
    const env = process.env;
    const entry = { id, type: 'convention', content: title, timestamp: new Date().toISOString() } as const;
    const before = fs.readFileSync(files.convention, 'utf8');
    fs.appendFileSync(files.convention, `- ${title} <!-- ctx:id=${id} -->\n`);
    shared(await shareEntry(root, entry, { env }));
    await flagEntry(project('beta').root, { origin: 'alpha', type: entry.type, id }, 'wrong', 'At seven', { env });
    const edited = { ...entry, id: uuid(), supersedes: id, content: `${title} sharp` };
    shared(await shareEntry(root, edited, { env }));
    const row = await rowOf(edited.content);
    const { document } = await show(files.convention);
    const flags = (): readonly vscode.Diagnostic[] =>
      vscode.languages.getDiagnostics(document.uri).filter(({ code }) => code === 'flagged');
    const { range, message } = await until('the file shows the flag', () => flags()[0]);
    assert.match(message, /^\S+ marked this wrong: At seven$/);
    assert.match(document.getText(range), /The shop closes at six/);
    await until('the new version is flagged', async () => (await rowOf(edited.content)).entry.flag?.kind === 'wrong');
    await run('feed.clearFlag', row);
    await until(
      'the flag is gone',
      async () => flags().length === 0 && (await rowOf(edited.content)).entry.flag === undefined,
    );
    fs.writeFileSync(files.convention, before);
  });

  it('copies a feed entry into the current project after a preview, and records its source (T21)', async () => {
    const file = project('beta').files.decision;
    await show(file);
    const before = fs.readFileSync(file, 'utf8');
    await run('feed.loadMore', `${formatLocalDay(new Date())} in alpha`);
    const row = await rowOf(DECISION.title);
    /** @param answer the command that responds to the confirmation prompt */
    const copy = async (answer: string): Promise<string> => {
      const copying = run('feed.copyIntoProject', row);
      const text = await until('the text is shown', () => {
        const document = vscode.window.activeTextEditor?.document;
        return document?.uri.scheme === 'ctx-hub-copy' && document.getText();
      });
      assert.equal(fs.readFileSync(file, 'utf8'), before);
      await answerUntilDone(copying, answer);
      return text;
    };
    await copy('closeQuickOpen');
    assert.equal(fs.readFileSync(file, 'utf8'), before);
    await show(file);
    const shownText = await copy('acceptSelectedQuickOpenItem');
    const text = fs.readFileSync(file, 'utf8');
    assert.ok(text.includes(shownText));
    assert.match(text, new RegExp(`\\] ${DECISION.title}\\n`));
    assert.match(text, /\*\*Rationale\*\*: One that we know well has fewer surprises/);
    assert.match(text, new RegExp(`^\\*\\*Copied from\\*\\*: alpha #${row.entry.sequence} \\(`, 'm'));
    assert.doesNotMatch(text, new RegExp(row.entry.id));
  });

  it('keeps what is typed into a document while it is being shared, as an edit of the new entry', async () => {
    const { files } = project('alpha');
    await show(files.task);
    await run('newDecision', { title: 'Keep every key', context: 'Typing is fast.' });
    const { document } = vscode.window.activeTextEditor ?? assert.fail();
    // Unsaved text in the entry's file is saved after the document was read, and before it is closed.
    const target = await vscode.workspace.openTextDocument(files.decision);
    const insert = (into: vscode.TextDocument, text: string): Thenable<boolean> => {
      const edit = new vscode.WorkspaceEdit();
      edit.insert(into.uri, into.positionAt(into.getText().length), text);
      return vscode.workspace.applyEdit(edit);
    };
    await insert(target, '\n');
    const listener = vscode.workspace.onWillSaveTextDocument((event) => {
      if (event.document === target) event.waitUntil(insert(document, '\nTyped later.\n'));
    });
    shared(await run('document.share', document.uri).finally(() => void listener.dispose()));
    assert.doesNotMatch(fs.readFileSync(files.decision, 'utf8'), /Typed later/);
    await run('document.keep', document.uri);
    const text = fs.readFileSync(files.decision, 'utf8');
    assert.deepEqual(text.match(/Keep every key|Typed later/g), ['Keep every key', 'Typed later']);
    assert.equal(fs.existsSync(document.uri.fsPath), false);
  });

  it("shares a document that can't be deleted, and adds it only once", async () => {
    const title = 'Scanners lock new files';
    const { files } = project('alpha');
    await show(files.task);
    await run('newDecision', { title, context: 'They read each one.' });
    const { uri } = vscode.window.activeTextEditor?.document ?? assert.fail();
    // Permissions don't stop root, so fail as Windows does.
    const { rmSync } = fs;
    fs.rmSync = (target, options) => {
      if (target === path.dirname(uri.fsPath)) throw Object.assign(new Error('locked'), { code: 'EBUSY' });
      rmSync(target, options);
    };
    shared(await run('document.share', uri).finally(() => (fs.rmSync = rmSync)));
    assert.equal(fs.existsSync(uri.fsPath), true);

    await run('document.keep', uri);
    assert.equal(fs.readFileSync(files.decision, 'utf8').split(title).length, 2);
    assert.equal(fs.existsSync(uri.fsPath), false);
  });

  it('marks everything as read', async () => {
    await run('markAllRead');
    assert.ok((await extensionApi()).listRows().every((row) => !row.unread));
  });

  it('queues an entry during an outage and sends it automatically afterward', async () => {
    await show(project('alpha').files.convention);
    const stopped = await stopHub(homeDir());
    await until('the outage is noticed', async () => {
      const { status } = await statusOf('alpha');
      return status.kind === 'connected' && status.sync.phase === 'waiting';
    });
    await reconnectsWithoutReloading('alpha');
    const title = 'Entries survive an outage';
    const outcome = (await run('shareConvention', { title, section: 'Sharing' })) as ShareOutcome;
    assert.equal(outcome.kind, 'pending');
    assert.match(
      fs.readFileSync(project('alpha').files.convention, 'utf8'),
      /## Sharing\n\n- Entries survive an outage/,
    );
    await until('it is counted', async () => (await statusOf('alpha')).pending === 1);
    const { listRows, listNeedsYou, feedTree, statusBarText } = await extensionApi();
    assert.match(statusBarText(), /1 queued/);
    const waiting = await until('it is in the feed', () =>
      listNeedsYou().find((row) => row.kind === 'unshared' && row.entry.title === title),
    );
    const { description, iconPath } = feedTree.getTreeItem(waiting);
    assert.match(String(description), /^queued/);
    assert.equal((iconPath as vscode.ThemeIcon).id, 'clock', 'a long title leaves no room for the word');
    assert.ok(listRows().length > 0, 'cached entries remain');
    await run('startLocalHub');
    assert.notEqual(readHub(homeDir())?.pid, stopped.pid);
    assert.equal(readHub(homeDir())?.port, stopped.port, 'the address that projects know');
    await rowOf(title);
    for (const name of ['alpha', 'beta'] as const) await until(`${name} is live`, () => isLive(name));
    await until('nothing is pending', async () => (await statusOf('alpha')).pending === 0);
  });
});
