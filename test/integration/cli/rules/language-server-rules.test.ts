/** Tests rules in the language server, over standard input and output and in a real Neovim. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { CodeLens, CompletionItem, Diagnostic, Location } from 'vscode-languageserver';
import { TIMESTAMP_RULE } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { LspEditor, summarizeDiagnostic } from '../../../support/lsp-editor';
import { CTX, removeTempDirs, run, tempDir, until } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { createRuleProject, readCheck, writeFiles } from '../../../support/rule-project';

const RULE_FILE = '.context/rules/timestamptz.md';
const BAD = 'at TIMESTAMP\n';
const ERROR = '1:4 error timestamptz';
const HINT = '1:4 hint timestamptz';
const hasNeovim = spawnSync('nvim', ['--version']).status === 0;

type Files = Parameters<typeof writeFiles>[1];

function createRepository(files: Files = {}): CliProject {
  const project = createRuleProject({ [RULE_FILE]: TIMESTAMP_RULE, ...files });
  git(project, 'init', '-q');
  commit(project);
  return project;
}

const at = ({ dir }: CliProject, file: string): string => path.join(dir, file);
const messagesOf = (diagnostics: readonly Diagnostic[]): string[] =>
  diagnostics.map(({ message }) => (typeof message === 'string' ? message : message.value));

async function resolveLens(editor: LspEditor, uri: string): Promise<CodeLens['command']> {
  const [lens] = await editor.connection.sendRequest<CodeLens[]>('textDocument/codeLens', { textDocument: { uri } });
  return lens && (await editor.connection.sendRequest<CodeLens>('codeLens/resolve', lens)).command;
}

describe('rules in the language server', () => {
  after(removeTempDirs);

  describe('in any editor', () => {
    let editor: LspEditor;
    before(async () => (editor = await new LspEditor().initialize()));
    afterEach(() => editor.closeAll());
    after(() => editor.stop());

    it('reports a violation as it is typed, with its reason and a link, and an old one as a hint', async () => {
      const project = createRepository({ 'a.sql': BAD });
      const uri = await editor.open(at(project, 'a.sql'));
      assert.deepEqual(await editor.summaries(uri), [HINT]);
      for (const character of '😀 timestamp') await editor.replace(uri, '', character);
      const [added, old] = await editor.diagnostics(uri);
      assert.deepEqual(added, {
        range: { start: { line: 1, character: 3 }, end: { line: 1, character: 12 } },
        severity: 1,
        code: 'timestamptz',
        codeDescription: { href: `${pathToFileURL(at(project, RULE_FILE)).href}#L1` },
        source: 'ctx Hub',
        message: 'Use TIMESTAMPTZ, never TIMESTAMP\nTwo regions disagreed by an hour.\nProject rule.',
      });
      assert.equal(old && summarizeDiagnostic(old), HINT);
      await editor.replace(uri, '', 'tz');
      assert.deepEqual(await editor.summaries(uri), [HINT]);
    });

    it('finds the same new violations as ctx check', async () => {
      const long = `${'SELECT 1;\n'.repeat(20)}${BAD}`;
      const project = createRepository({
        '.context/rules/owner.md': "---\nglobs: '*.tf'\nrequire: owner\n---\n# Name an owner",
        '.context/rules/no-todo.md': '---\nforbid: TODO\n---\n# No TODO',
        '.context/rules.yml': "exceptions:\n  - { rule: timestamptz, reason: Frozen, paths: ['legacy/**'] }\n",
        '.gitignore': 'build/\n',
        '.gitattributes': 'secret.sql filter=crypt\n',
        'secret.sql': '',
        'old-name.sql': long,
        'indented.sql': BAD,
        'was-ignored.sql': `-- ctx-ignore timestamptz: local\n${BAD}`,
        'lost.tf': 'owner',
        'never.tf': 'a',
      });
      fs.rmSync(at(project, 'old-name.sql'));
      const files = {
        'moved.sql': long + BAD,
        'indented.sql': `BEGIN\r\n  at TIMESTAMP\r\n`,
        'was-ignored.sql': BAD,
        'ignored-line.sql': `-- ctx-ignore timestamptz: local\n${BAD}${BAD}`,
        'wide ü.sql': `\uFEFFa\r\n𝒳😀 TIMESTAMP\r\n`,
        'lost.tf': 'a',
        'never.tf': 'b',
        'legacy/a.sql': BAD,
        'build/a.sql': BAD,
        'binary.sql': `\0${BAD}`,
        'secret.sql': BAD,
        'AGENTS.md': '<!-- ctx:agent begin -->\nTODO\n<!-- ctx:agent end -->\nTODO\n',
        '.claude/skills/team-knowledge/SKILL.md': 'TODO',
        '.context/LEARNINGS.md': '# Learnings TODO\n',
        '.context/rules/quotes.md': '# Never write TODO',
      };
      writeFiles(project, files);
      const found: string[] = [];
      const uris = await Promise.all(Object.keys(files).map((file) => editor.open(at(project, file))));
      for (const [index, file] of Object.keys(files).entries()) {
        const summaries = await editor.summaries(uris[index] ?? '');
        found.push(...summaries.filter((text) => /(?:error|warning) /.test(text)).map((text) => `${file}:${text}`));
      }
      const { violations } = await readCheck(project);
      const expected = violations.map((violation) => {
        const { file, line, column, severity, rule } = violation as typeof violation & Record<string, string>;
        return `${file}:${line}:${column ?? ''} ${severity ?? ''} ${rule}`;
      });
      assert.equal(expected.length, 9, expected.join('\n'));
      assert.deepEqual(found.sort(), expected.sort());
    });

    it('checks files that were never saved, and underlines the right text after a lone carriage return', async () => {
      const project = createRuleProject({ [RULE_FILE]: TIMESTAMP_RULE });
      assert.deepEqual(await editor.summaries(await editor.open(at(project, 'new/a.sql'), BAD)), [ERROR]);
      const untitled = await editor.open(at(project, 'b.sql'), `a\rb\n${BAD}`, 'untitled');
      assert.deepEqual(await editor.summaries(untitled), ['3:4 error timestamptz']);
      for (const file of ['a.txt', 'node_modules/a.sql', '../outside.sql']) {
        assert.deepEqual(await editor.summaries(await editor.open(at(project, file), BAD)), [], file);
      }
    });

    it('refreshes when HEAD, a rule file or rules.yml changes', async () => {
      const project = createRepository();
      writeFiles(project, { 'a.sql': BAD });
      const uri = await editor.open(at(project, 'a.sql'));
      await editor.waitFor(uri, [ERROR]);
      commit(project);
      await editor.waitFor(uri, [HINT]);
      git(project, 'reset', '-q', 'HEAD~');
      await editor.waitFor(uri, [ERROR]);
      writeFiles(project, { [RULE_FILE]: TIMESTAMP_RULE.replace('error', 'warning') });
      await editor.waitFor(uri, ['1:4 warning timestamptz']);
      writeFiles(project, { '.context/rules.yml': 'exceptions:\n  - { rule: timestamptz, reason: Frozen }\n' });
      await editor.waitFor(uri, []);
      writeFiles(project, { '.context/rules/db/at.md': '---\nforbid: ^at\n---\n# Name the event' });
      await editor.waitFor(uri, ['1:1 warning db-at']);
    });

    it('shows the source of a followed rule, and refreshes when the followed file changes', async () => {
      const source = createRepository();
      const project = createRuleProject();
      const uri = await editor.open(at(project, 'a.sql'), BAD);
      await editor.waitFor(uri, []);
      succeeded(await project.ctx(['rules', 'follow', source.dir, '--name', 'platform']));
      await editor.waitFor(uri, ['1:4 error platform/timestamptz']);
      const diagnostics = await editor.diagnostics(uri);
      assert.match(messagesOf(diagnostics).join(), /\nRule from platform\.$/);
      assert.match(diagnostics[0]?.codeDescription?.href ?? '', /followed\/platform\.md#L\d\d/);
      writeFiles(source, { [RULE_FILE]: TIMESTAMP_RULE.replace('error', 'warning') });
      commit(source);
      succeeded(await project.ctx(['rules', 'update']));
      await editor.waitFor(uri, ['1:4 warning platform/timestamptz']);
    });

    it('applies the rules of nested projects once each', async () => {
      const project = createRepository({
        '.context/rules/outer.md': "---\nglobs: 'api/*.sql'\nforbid: ^at\n---\n# Outer",
        [`api/${RULE_FILE}`]: TIMESTAMP_RULE,
        'api/.context/rules/inner.md': "---\nglobs: '/*.sql'\nforbid: MP\n---\n# Inner",
      });
      const uri = await editor.open(at(project, 'api/a.sql'), BAD);
      assert.deepEqual(await editor.summaries(uri), [ERROR, '1:11 warning inner', '1:1 warning outer']);
      await editor.replace(uri, '\n', ' -- ctx-ignore inner, outer, typo: why');
      assert.deepEqual(await editor.summaries(uri), [ERROR, '1:17 warning ctx-ignore']);
    });

    it('stops watching a project when its last file closes (Linux only), and resumes when one opens', async function () {
      if (process.platform !== 'linux') this.skip();
      const descriptors = `/proc/${editor.server.process.pid ?? 0}/fdinfo`;
      const project = createRepository();
      const watched = ['.context/rules', '.git'].map(
        (name) => ` ino:${fs.statSync(at(project, name)).ino.toString(16)} `,
      );
      const countWatched = (): number => {
        const info = spawnSync('grep', ['-rsh', '^inotify', descriptors], { encoding: 'utf8' }).stdout;
        return watched.filter((inode) => info.includes(inode)).length;
      };
      for (let round = 0; round < 2; round++) {
        await editor.open(at(project, 'a.sql'), BAD);
        await until('the rules and Git are watched', () => countWatched() === watched.length, 60_000);
        await editor.closeAll();
        await until('nothing is watched', () => countWatched() === 0, 60_000);
      }
    });

    it('limits the diagnostics in a file, and keeps the new ones', async () => {
      const project = createRepository({ 'a.sql': BAD.repeat(1000) });
      const uri = await editor.open(at(project, 'a.sql'), `${BAD.repeat(1000)}b TIMESTAMP\n`);
      const summaries = await editor.summaries(uri);
      assert.deepEqual([summaries[0], summaries.length], ['1001:3 error timestamptz', 400]);
      await editor.replace(uri, '', 'c TIMESTAMP\n'.repeat(401));
      assert.match(messagesOf(await editor.diagnostics(uri))[0] ?? '', /^2 more violations not shown/);
    });

    it('drafts an ignore comment or an exception, which takes effect once it has a reason', async () => {
      const project = createRuleProject({ [RULE_FILE]: TIMESTAMP_RULE, '.context/rules.yml': '# Ours\n' });
      const uri = await editor.open(at(project, 'a.sql'), BAD);
      await editor.runFix(uri, /^Open Rule timestamptz$/);
      assert.match(JSON.stringify(editor.last('window/showMessage')), /timestamptz\.md:1/);

      const config = await editor.open(at(project, '.context/rules.yml'));
      await editor.runFix(uri, /^Turn Off timestamptz for This Project$/);
      assert.match(
        editor.document(config).getText(),
        /^# Ours\n+exceptions:\n {2}- rule: timestamptz\n {4}reason: \n$/,
      );
      assert.deepEqual(messagesOf(await editor.diagnostics(config)), ['The exception needs a reason.']);
      await editor.replace(config, 'timestamptz\n    reason: ', 'typo\n    reason: Frozen');
      assert.match(messagesOf(await editor.diagnostics(config)).join(), /^Unused exception/);

      await editor.runFix(uri, /^Ignore timestamptz on This Line$/);
      assert.deepEqual(await editor.summaries(uri), ['2:4 error timestamptz', '1:4 warning ctx-ignore']);
      await editor.replace(uri, ': ', ': local time');
      assert.deepEqual(await editor.summaries(uri), []);
    });

    it('underlines the invalid value in a rule file', async () => {
      const project = createRuleProject({ [RULE_FILE]: TIMESTAMP_RULE });
      const cases = [
        ["forbid:\n  - 'ok'\n  - '(unclosed'", "4 '(unclosed'"],
        ['globs:\n  - src/**\n  - ../outside', '4 ../outside'],
        ["globs: ['*.ts', '{a']", "2 '{a'"],
        ["forbid: bad\nexamples:\n  pass: ['good']\n  fail:\n    - 'bad'\n    - 'good'", "7 'good'"],
        ['forbid: bad\nseverity: fatal', '3 severity: fatal'],
        ['forbit: bad', '2 forbit: bad'],
      ] as const;
      for (const [index, [settings, expected]] of cases.entries()) {
        const uri = await editor.open(at(project, `.context/rules/r${index}.md`), `---\n${settings}\n---\n# Title\n`);
        const found = (await editor.diagnostics(uri)).map(
          ({ range }) => `${range.start.line + 1} ${editor.document(uri).getText(range)}`,
        );
        assert.deepEqual(found, [expected]);
      }
      const twin = await editor.open(at(project, '.context/rules/timestamptz.mdc'), TIMESTAMP_RULE);
      assert.match(messagesOf(await editor.diagnostics(twin)).join(), /has the same name/);
    });

    it("prefers the quick fix that applies the rule's fix", async () => {
      const rule =
        "---\nforbid: { pattern: 'os\\.(\\w+)', skip: strings, fix: 't.$1', message: 'Use **only** `t`' }\n---\n# Title";
      const project = createRepository({ '.context/rules/env.md': rule });
      const uri = await editor.open(at(project, 'a.go'), '\r\nf("😀 os.A", os.Setenv)\r\n');
      assert.match(messagesOf(await editor.diagnostics(uri)).join(), /^Use only `t`\n/);
      const preferred = (await editor.fixes(uri)).filter(({ isPreferred }) => isPreferred);
      assert.deepEqual(
        preferred.map(({ title }) => title),
        ['Replace with "t.Setenv" (env)'],
      );
      await editor.runFix(uri, /^Replace/);
      assert.equal(editor.document(uri).getText(), '\r\nf("😀 os.A", t.Setenv)\r\n');
    });

    it('says why a fix is unsafe, instead of offering it', async () => {
      const project = createRepository({
        '.context/rules/a.md': '---\nforbid: [{ pattern: old, fix: new }, { pattern: sleep, fix: t.sleep }]\n---\n# A',
        '.context/rules/frozen.md': '---\nglobs: merged.go\nforbidChange: edit\n---\n# Frozen',
        '.gitattributes': '*.dat binary\n',
        'merged.go': '',
      });
      for (const [file, text, reason] of [
        ['a.go', 'sleep\n', /again/],
        ['b.go', 'old\n<<<<<<< HEAD\n', /conflict/],
        ['c.go', 'old \uFFFD\n', /encoding/],
        ['a.dat', 'old\n', /binary/],
        ['merged.go', 'old\n', /frozen forbids/],
      ] as const) {
        const uri = await editor.open(at(project, file), text);
        await editor.diagnostics(uri);
        const [fix] = await editor.fixes(uri);
        assert.match(fix?.disabled?.reason ?? '', reason);
        assert.equal(fix?.edit, undefined);
      }
    });

    it('skips the same tests and generated files as ctx check', async () => {
      const long = `${'one\n'.repeat(20)}bad\n`;
      const project = createRepository({
        '.context/rules/bad.md': '---\nforbid: { pattern: bad, skip: [tests, generated] }\n---\n# Title',
        '.gitattributes': 'old*.go linguist-generated\n',
        'old.go': '',
        'marked.go': '',
        'a_test.go': long,
      });
      fs.rmSync(at(project, 'a_test.go'));
      const files = { 'b_test.go': 'bad', 'marked.go': 'bad', 'moved.go': long, 'old.go': 'bad', 'old-too.go': 'bad' };
      writeFiles(project, { ...files, '.gitattributes': 'old*.go linguist-generated\nmarked.go linguist-generated\n' });
      const flagged: string[] = [];
      for (const file of Object.keys(files)) {
        const summaries = await editor.summaries(await editor.open(at(project, file)));
        if (summaries.some((summary) => summary.includes('warning'))) flagged.push(file);
      }
      const { violations } = await readCheck(project);
      assert.deepEqual(flagged, ['marked.go', 'moved.go']);
      assert.deepEqual(
        violations.map(({ file }) => file),
        flagged,
      );
    });

    it('completes a rule file', async () => {
      const uri = await editor.open(at(createRuleProject(), RULE_FILE), '');
      const complete = (line: number, character: number): Promise<CompletionItem[]> =>
        editor.connection.sendRequest('textDocument/completion', {
          textDocument: { uri },
          position: { line, character },
        });
      const labels = async (line: number, character: number): Promise<string> =>
        (await complete(line, character)).map(({ label }) => label).join();
      const [template] = await complete(0, 0);
      await editor.replace(uri, '', template?.textEdit?.newText ?? '');
      assert.match(editor.document(uri).getText(), /^---\nglobs: \['\*\*\/\*\.sql'\]\n/);
      assert.deepEqual(await editor.summaries(uri), []);
      await editor.replace(uri, 'severity: warning', 'severity: \nre\nexamples:\n  ');
      assert.deepEqual(
        [await labels(3, 10), await labels(4, 2), await labels(6, 2), await labels(8, 0)],
        [
          'error,warning',
          'multilineForbid,require,maxLines,forbidChange,onlyChangedBy,requireChange,alsoChange,forbidCommit,requireCommit,exclude,alwaysApply',
          'pass,fail',
          '',
        ],
      );
      await editor.replace(uri, "forbid: 'pattern'", 'forbid:\n  - pattern: a\n    \n    skip: [tests, ');
      assert.deepEqual(
        [await labels(4, 4), await labels(5, 18)],
        ['pattern,when,unless,skip,message,fix', 'tests,generated,comments,strings'],
      );
    });

    it('counts and lists what the unsaved rule matches', async () => {
      const project = createRepository({ 'a.sql': BAD + BAD, 'db/b.sql': BAD, 'c.txt': BAD, '.gitignore': 'x.sql' });
      writeFiles(project, { 'x.sql': BAD });
      const uri = await editor.open(at(project, RULE_FILE));
      const command = await resolveLens(editor, uri);
      assert.equal(command?.title, 'Matches 3 places');
      await editor.execute(command);
      assert.match(JSON.stringify(editor.last('window/showMessageRequest')), /a\.sql:1:4.*a\.sql:2:4.*b\.sql:1:4/);
      await editor.replace(uri, '**/*.sql', 'db/**');
      assert.equal((await resolveLens(editor, uri))?.title, 'Matches 1 place');
      const params = { textDocument: { uri }, position: { line: 0, character: 0 }, context: {} };
      const [match] = await editor.connection.sendRequest<Location[]>('textDocument/references', params);
      assert.equal(match?.uri, pathToFileURL(at(project, 'db/b.sql')).href);
      await editor.replace(uri, 'forbid', 'require');
      assert.equal((await resolveLens(editor, uri))?.title, 'Missing in 0 files');
      await editor.replace(uri, '(?i)', '(');
      assert.equal(await resolveLens(editor, uri), undefined);
    });
  });

  describe('in the extension', () => {
    let editor: LspEditor;
    let gitLog: string;
    const trust = (...trustedFolders: string[]): Promise<void> =>
      editor.connection.sendNotification('ctxHub/trust', { trustedFolders });
    before(async () => {
      gitLog = path.join(tempDir(), 'git.log');
      const initializationOptions = { extension: { trustedFolders: [] } };
      editor = await new LspEditor({ GIT_TRACE: gitLog }).initialize({ initializationOptions });
    });
    afterEach(() => editor.closeAll());
    after(() => editor.stop());

    it('runs no Git and offers no writes until the folder is trusted', async () => {
      const project = createRepository();
      writeFiles(project, { 'a.sql': BAD });
      const uri = await editor.open(at(project, 'a.sql'), `${BAD}b TIMESTAMP`);
      assert.deepEqual(await editor.summaries(uri), ['2:3 error timestamptz', HINT]);
      assert.deepEqual(
        (await editor.fixes(uri)).map(({ title }) => title),
        ['Open Rule timestamptz', 'Ignore timestamptz on This Line…'],
      );
      assert.equal((await editor.diagnostics(uri))[0]?.message, 'Use TIMESTAMPTZ, never TIMESTAMP');
      const rule = await editor.open(at(project, RULE_FILE));
      await trust(tempDir());
      assert.equal(await resolveLens(editor, rule), undefined);
      assert.ok(!fs.existsSync(gitLog));
      await trust(project.dir);
      await editor.waitFor(uri, [ERROR, '2:3 error timestamptz']);
      assert.ok(fs.existsSync(gitLog));
    });

    it('asks for a reason, and changes nothing without one', async () => {
      const project = createRuleProject({ [RULE_FILE]: TIMESTAMP_RULE });
      await trust(project.dir);
      const uri = await editor.open(at(project, 'a.sql'), `  ${BAD}`);
      editor.reason = null;
      for (const title of [/^Ignore/, /^Turn Off/]) await editor.runFix(uri, title);
      assert.equal(editor.document(uri).version, 1);
      assert.ok(!fs.existsSync(project.file('rules.yml')));

      editor.reason = '--local: time';
      await editor.runFix(uri, /^Ignore/);
      assert.equal(editor.document(uri).getText(), `  -- ctx-ignore timestamptz: --local: time\n  ${BAD}`);
      await editor.replace(uri, '', BAD);
      const config = await editor.open(project.file('rules.yml'), '# Unsaved');
      await editor.runFix(uri, /^Turn Off/);
      assert.match(JSON.stringify(editor.last('window/showMessage')), /unsaved changes/);
      await editor.replace(config, '# Unsaved', '');
      await editor.runFix(uri, /^Turn Off/);
      assert.match(project.read('rules.yml'), /rule: timestamptz\n {4}reason: '?--local: time/);
      await editor.waitFor(uri, []);
    });

    it('turns a rule off for a file that has no comments', async () => {
      const project = createRuleProject({ [RULE_FILE]: TIMESTAMP_RULE.replace('sql', 'json') });
      await trust(project.dir);
      const uri = await editor.open(at(project, '[a].json'), BAD);
      const other = await editor.open(at(project, 'a.json'), BAD);
      editor.reason = 'Vendor schema';
      await editor.runFix(uri, /^Turn Off timestamptz for This File…$/);
      await editor.waitFor(uri, []);
      await editor.replace(other, '', '\n');
      assert.deepEqual(await editor.summaries(other), [ERROR]);
      assert.match(fs.readFileSync(at(project, 'AGENTS.md'), 'utf8'), /\*\.json/);
    });
  });

  it(`works in Neovim with the documented setup${hasNeovim ? '' : ' (not run: nvim is not installed)'}`, async function () {
    if (!hasNeovim || process.platform === 'win32') this.skip();
    const project = createRepository({ 'a.sql': BAD });
    const dir = tempDir();
    const setup = /```lua\n([^]*?)```/.exec(fs.readFileSync('docs/using/rules-in-the-editor.md', 'utf8'))?.[1] ?? '';
    const script = `
      local function report(count)
        vim.wait(90000, function() return #vim.diagnostic.get(0) == count end, 20)
        for _, item in ipairs(vim.diagnostic.get(0)) do
          local before = vim.api.nvim_buf_get_lines(0, item.lnum, item.lnum + 1, true)[1]:sub(1, item.end_col)
          io.stdout:write(string.format('%d %d %s %s\\n', item.lnum + 1, item.severity, item.code, before:sub(item.col + 1)))
        end
      end
      report(1)
      vim.api.nvim_buf_set_lines(0, 1, 1, true, { '😀 timestamp,' })
      report(2)
      vim.ui.select = function(items, _, choose) choose(items[2]) end
      vim.api.nvim_win_set_cursor(0, { 2, 6 })
      vim.lsp.buf.code_action()
      vim.wait(90000, function() return vim.api.nvim_buf_line_count(0) == 3 end, 20)
      io.stdout:write(vim.fn.getline(2) .. '\\n')
      vim.cmd('qall!')`;
    writeFiles({ dir }, { 'init.lua': setup, 'test.lua': script });
    fs.writeFileSync(path.join(dir, 'ctx'), `#!/bin/sh\nexec "${process.execPath}" "${CTX}" "$@"\n`, { mode: 0o755 });
    const env = { ...project.env, PATH: `${dir}${path.delimiter}${process.env['PATH'] ?? ''}` };
    const args = ['--headless', '-n', '-i', 'NONE', '-u', path.join(dir, 'init.lua'), 'a.sql'];
    const neovim = run(['nvim', ...args, '-S', path.join(dir, 'test.lua'), '-c', 'cquit'], { cwd: project.dir, env });
    const { stdout, stderr } = await neovim.finished;
    const expected = ['1 4 timestamptz TIMESTAMP', '2 1 timestamptz timestamp', '1 4 timestamptz TIMESTAMP'];
    assert.deepEqual(stdout.split('\n'), [...expected, '-- ctx-ignore timestamptz: ', ''], stderr);
  });
});
