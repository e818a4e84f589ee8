/** Drafts from selected code, and sharing existing entries through the checklist, in a multi-root workspace. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as vscode from 'vscode';
import { createContextFiles } from '../../../../core/client/project/context-file';
import { projectPaths, type ProjectPaths } from '../../../../core/client/project/project-directory';
import { parseContext } from '../../../../core/model/context-files/parse';
import { ENTRY_TYPES } from '../../../../core/model/entry/entry';
import { parseQuery } from '../../../../core/reading/search/search';
import { entryUri } from '../../../../extension/feed/entries/entry-uri';
import { createEntryLoader } from '../../../../extension/feed/pages/entry-renderer';
import { toUnsharedRow } from '../../../../extension/feed/rows/needs-you-items';
import { printText } from '../../../support/print-html';
import { until } from '../../../support/processes';
import { logOf } from '../../../support/projects';
import { story } from '../../../support/story';
import { makeProject } from '../support/fixture';
import { hubDataDir } from '../support/hub';
import {
  activateExtension,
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
} from './host';

const CODE = 'if err != nil {\n\tlog("${1:x} \\\\ ```")\n}';

const sharedTitles = (): string[] =>
  logOf({ dataDir: hubDataDir(homeDir()) })
    .filter(({ origin }) => origin === 'ledger')
    .map(({ content }) => content.split('\n', 1)[0] ?? '');

/** Runs a command and answers each of its quick picks with another command. */
const runAndAnswer = (answer: string, command: string, ...args: unknown[]): Promise<void> =>
  answerUntilDone(run(command, ...args), answer);

story('capturing and sharing entries', () => {
  let paths: ProjectPaths;

  /** Waits until exactly these entries of the project are unshared, given as `state: title`. */
  async function unsharedRows(...expected: readonly string[]): Promise<unknown[]> {
    const { rules, projects } = await activateExtension();
    const ledger = projects.byId(paths.root) ?? assert.fail();
    // The window's other projects have so many unshared entries that the feed folds them into one row.
    return until(`the unshared entries are ${expected.join(', ')}`, async () => {
      const entries = (await rules.findUnshared(ledger)).entries.filter(({ kind }) => kind !== 'rule');
      const names = entries.map(({ state, isUnfinished, title }) => `${isUnfinished ? 'draft' : state}: ${title}`);
      return names.join('\n') === expected.join('\n') && entries.map((entry) => toUnsharedRow(ledger, entry, true));
    });
  }

  before(async () => {
    await connectBoth();
    paths = projectPaths(path.join(path.dirname(project('alpha').root), 'ledger'));
    fs.mkdirSync(path.join(paths.root, 'docs/adr'), { recursive: true });
    await createContextFiles(paths);
    fs.writeFileSync(path.join(paths.root, 'pay.go'), `func pay() {\n${CODE.replaceAll(/^/gm, '\t')}\n}\n`);
    fs.writeFileSync(path.join(paths.root, '.clinerules'), '- Run make before you push\n');
    await openProject(paths.root);
    await until('the project is known', async () =>
      (await extensionApi()).projects().some(({ root }) => root === paths.root),
    );
    await run('startSharing', paths.root);
    await until('the project is live', () => isLive('ledger'), 20_000);
  });

  after(async () => {
    await vscode.commands.executeCommand('workbench.action.closeAllEditors');
    await closeOpened();
  });

  it('writes and shares nothing for a selection if its prompt is closed, for every type', async () => {
    const readFiles = (): string[] => ENTRY_TYPES.map((type) => fs.readFileSync(paths.files[type], 'utf8'));
    const before = readFiles();
    for (const type of ENTRY_TYPES) {
      const editor = await show(path.join(paths.root, 'pay.go'));
      editor.selection = new vscode.Selection(1, 1, 4, 0);
      await runAndAnswer('closeQuickOpen', 'shareSelection', type);
    }
    assert.deepEqual([readFiles(), sharedTitles()], [before, []]);
  });

  it('adds the selected code, without its indentation, to an entry that a keybinding has started', async () => {
    const editor = await show(path.join(paths.root, 'pay.go'));
    editor.selection = new vscode.Selection(1, 1, 4, 0);
    await run('newLearning', { title: 'Pay once' });
    const content = vscode.window.activeTextEditor?.document.getText().trimEnd() ?? '';
    assert.ok(content.endsWith(`\`pay.go\`, lines 2–4\n\n\`\`\`\`go\n${CODE}\n\`\`\`\``), content);
    assert.match(content, /\*\*About\*\*: `pay.go`/);
    await vscode.commands.executeCommand('workbench.action.closeActiveEditor');
  });

  it("ends an import by sharing the decisions but not the repository's guidelines", async () => {
    for (const [index, title] of ['Book in cents', 'Close books monthly'].entries()) {
      const record = `# ${index + 1}. ${title}\n\nDate: 4 May 2020\n\n## Decision\n\nWe do.\n`;
      fs.writeFileSync(path.join(paths.root, `docs/adr/000${index + 1}-record.md`), record);
    }
    await runAndAnswer('acceptSelectedQuickOpenItem', 'importEntries', paths.root);
    assert.deepEqual(sharedTitles().sort(), ['Book in cents', 'Close books monthly']);
    await unsharedRows('local: Run make before you push');
    const { listNeedsYou } = await extensionApi();
    await until('many unshared entries are one row', () => listNeedsYou().some(({ kind }) => kind === 'summary'));
  });

  it("doesn't mark the old decisions unread for readers, and shows their number and age", async () => {
    const { listRows, feedTree } = await extensionApi();
    const row = await until('it is in the feed', () => listRows().find(({ entry }) => entry.title === 'Book in cents'));
    assert.equal(row.unread, false);
    const { label, description } = feedTree.getTreeItem(row);
    assert.equal(label, 'Book in cents');
    assert.match(String(description), / · ADR-1 · written \d+y$/);
  });

  it('shares one row after showing it, and only if the user confirms', async () => {
    const [row] = await unsharedRows('local: Run make before you push');
    await runAndAnswer('closeQuickOpen', 'feed.shareEntry', row);
    assert.equal(vscode.window.tabGroups.activeTabGroup.activeTab?.label, 'Run make before you push');
    assert.equal(sharedTitles().length, 2);
    await runAndAnswer('acceptSelectedQuickOpenItem', 'feed.shareEntry', row);
    assert.equal(sharedTitles().at(-1), 'Run make before you push');
    await unsharedRows();
  });

  it('lists edits and drafts, and shares only the edits', async () => {
    const text = fs.readFileSync(paths.files.decision, 'utf8');
    fs.writeFileSync(paths.files.decision, text.replace('We do.', 'We always do.'));
    fs.appendFileSync(paths.files.task, '\n- [ ] [What needs to be done?]\n');
    const title = parseContext('decision', text).entries[0]?.title ?? '';
    await run('refreshFeed');
    await unsharedRows(`edited: ${title}`, 'draft: [What needs to be done?]');
    await show(paths.files.decision);
    await runAndAnswer('acceptSelectedQuickOpenItem', 'publishChanged');
    assert.deepEqual(sharedTitles().slice(3), [title]);
    await unsharedRows('draft: [What needs to be done?]');
  });

  it("doesn't share a copied entry that still has the original's ID", async () => {
    const copy = path.join(paths.entryFolders.decision, 'copy.md');
    fs.mkdirSync(paths.entryFolders.decision, { recursive: true });
    fs.writeFileSync(copy, fs.readFileSync(paths.files.decision, 'utf8').replace('Book in cents', 'Queue all mail'));
    const before = sharedTitles();
    try {
      await show(copy);
      await runAndAnswer('acceptSelectedQuickOpenItem', 'publishChanged');
      assert.deepEqual(sharedTitles(), before);
    } finally {
      await vscode.commands.executeCommand('workbench.action.closeActiveEditor');
      fs.rmSync(copy);
    }
  });

  it('shares nothing if the user cancels the prompt about replaced entries', async () => {
    const title = 'Run make lint before you push';
    const { document } = await show(paths.files.convention);
    const edit = new vscode.WorkspaceEdit();
    edit.insert(document.uri, document.lineAt(document.lineCount - 1).range.end, `\n- ${title}\n`);
    await vscode.workspace.applyEdit(edit);
    const location = { uri: document.uri.toString(), offset: document.getText().indexOf(title) };
    await runAndAnswer('closeQuickOpen', 'shareEntry', location);
    assert.ok(!sharedTitles().includes(title));
    await runAndAnswer('acceptSelectedQuickOpenItem', 'shareEntry', location);
    assert.equal(sharedTitles().at(-1), title);
  });

  it('retires what a new entry replaces, in its file too, when the entry is shared from its row', async () => {
    const [old] = parseContext('decision', fs.readFileSync(paths.files.decision, 'utf8')).entries;
    const text = `## [2026-01-02] Book in units\n\n<!-- ctx:id=units -->\n\nYen have no cents.\n\n**Replaces**: (${old?.id ?? ''})\n`;
    fs.writeFileSync(path.join(paths.entryFolders.decision, 'units.md'), text);
    await runAndAnswer('acceptSelectedQuickOpenItem', 'feed.shareEntry', {
      source: paths.root,
      entry: { id: 'units' },
    });
    assert.match(fs.readFileSync(paths.files.decision, 'utf8'), /Superseded by \(units\)/);
    assert.deepEqual(sharedTitles().slice(-2), ['Book in units', old?.title]);
  });

  it('shares a rule from another folder once it is saved, and offers Follow only if a project could', async () => {
    const [config, file] = ['.context/rules.yml', 'docs/rules/cents.md'].map((name) => path.join(paths.root, name)) as [
      string,
      string,
    ];
    fs.mkdirSync(path.dirname(file));
    for (const [name, text] of [
      [file, '# Use cents\n'],
      [config, 'folders: [docs/rules]\n'],
    ] as const) {
      fs.writeFileSync(name, '');
      const editor = await show(name);
      await editor.edit((edit) => edit.insert(new vscode.Position(0, 0), text));
      await editor.document.save();
    }
    const { rules, projects } = await activateExtension();
    const ledger = projects.byId(paths.root);
    assert.ok(ledger);
    const { id } = await until('the rule can be shared', async () =>
      (await rules.findUnshared(ledger)).entries.find(({ title }) => title === 'Use cents'),
    );
    await unsharedRows('draft: [What needs to be done?]');
    await runAndAnswer('acceptSelectedQuickOpenItem', 'feed.shareEntry', { source: paths.root, entry: { id } });
    const { listRows, feedTree } = await extensionApi();
    const row = await until('the rule is in the feed', () =>
      listRows().find(({ entry }) => entry.title === 'Use cents'),
    );
    const { iconPath, contextValue = '' } = feedTree.getTreeItem({ ...row, unread: false });
    assert.equal((iconPath as vscode.ThemeIcon).id, 'shield');
    assert.match(contextValue, /followable/);
    const [alpha, beta] = ['alpha', 'beta'].map((name) => projects.byId(project(name).root));
    assert.deepEqual(projects.listPeers(paths.root, 'ledger'), [alpha, beta]);
  });

  it('creates no files until the user confirms, and opens what it imported', async () => {
    const { root, contextDir, files } = projectPaths(path.join(path.dirname(paths.root), 'fresh'));
    fs.mkdirSync(root);
    fs.writeFileSync(path.join(root, 'AGENTS.md'), '# Agents\n\n- Run make before you push\n');
    await openProject(root);
    await until('the project is known', async () =>
      (await extensionApi()).projects().some((open) => open.root === root),
    );
    await show(path.join(root, 'AGENTS.md'));
    for (const command of ['importEntries', 'connect', 'shareConvention']) {
      await runAndAnswer('closeQuickOpen', command);
      assert.equal(fs.existsSync(contextDir), false, command);
    }
    await runAndAnswer('acceptSelectedQuickOpenItem', 'importEntries');
    assert.equal(vscode.window.activeTextEditor?.document.uri.fsPath, files.convention);
  });

  it("opens an entry without an ID in an unconnected project, whatever its folder's name", async () => {
    const root = makeProject(path.join(path.dirname(paths.root), 'My App'));
    await openProject(root);
    const { projects } = await activateExtension();
    const app = await until('the project is loaded', () =>
      projects.all.find((open) => open.id === root && open.status.kind === 'notConnected'),
    );
    const [hit] = await app.openCatalog().search(parseQuery('UTC everywhere'), { limit: 1 });
    const uri = entryUri(root, { ...(hit ?? assert.fail()).entry, origin: app.origin });
    const view = { model: { findOpenMentions: () => [] }, onDidDraw: () => vscode.Disposable.from() };
    const loader = createEntryLoader({ projects, view }, { uri, redraw: () => undefined });
    const page = await loader.load(undefined);
    vscode.Disposable.from(...loader.subscriptions).dispose();
    const { title, actions = [] } = typeof page === 'string' ? assert.fail(page) : page.article;
    assert.equal(printText(title), 'Use UTC everywhere');
    assert.match(printText(actions), /^Share.*Edit/);
  });

  it('uses shortcuts that no default shortcut uses', async () => {
    await vscode.commands.executeCommand('workbench.action.openDefaultKeybindingsFile');
    const text = await until('the shortcuts are listed', () => {
      const listed = vscode.window.activeTextEditor?.document.getText();
      return listed?.includes('ctxHub.searchSelection') === true && listed;
    });
    for (const command of ['searchSelection', 'share']) {
      const [, key = ''] = new RegExp(`"key": "([^"]+)",\\s*"command": "ctxHub\\.${command}"`).exec(text) ?? [];
      const bindings = text.split(`"key": "${key}`).slice(1);
      const commands = bindings.map((binding) => /"command": "(.+?)"/.exec(binding)?.[1]);
      assert.deepEqual([...new Set(commands)], [`ctxHub.${command}`], key);
    }
  });
});
