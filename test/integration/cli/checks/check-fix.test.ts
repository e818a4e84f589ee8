/** Tests `ctx check --fix`, `ctx check --rule`, and the options of `ctx add rule` that write checks. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { readProjectFile, runJson, updateSource } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { createRuleProject, readCheck, writeFiles } from '../../../support/rule-project';

type Files = Parameters<typeof writeFiles>[1];

const rule = (name: string, settings: string): Files => ({
  [`.context/rules/${name}.md`]: `---\n${settings}\nseverity: error\n---\n# About ${name}\n`,
});
const FIX = rule('env', String.raw`forbid: { pattern: 'os\.(\w+)', skip: strings, fix: 't.$1' }`);

function createRepository(files: Files): CliProject {
  const project = createRuleProject(files);
  git(project, 'init', '-q', '-b', 'main');
  commit(project);
  return project;
}

/** Asserts that `--fix` names exactly these files, and leaves them as they are. */
async function assertSkips(project: CliProject, files: readonly string[], reason: RegExp): Promise<void> {
  const readFiles = (): Buffer[] => files.map((file) => fs.readFileSync(path.join(project.dir, file)));
  const contents = readFiles();
  const { code, stderr } = await project.ctx(['check', '--all', '--fix']);
  const notices = [...stderr.matchAll(/Didn't fix (\S+)\. (.*)/g)];
  assert.deepEqual([code, notices.map(([, file = '']) => file).sort(), readFiles()], [1, files, contents]);
  for (const [, , text = ''] of notices) assert.match(text, reason);
}

describe('ctx check --fix', () => {
  after(removeTempDirs);

  it('fixes new violations, and old ones only with --all', async () => {
    const project = createRepository({ ...FIX, 'a.go': 'os.Old\n' });
    writeFiles(project, { 'a.go': 'os.Old\nos.A("os.B", os.C)\nos.D // ctx-ignore env: needed\n' });
    assert.match((await project.ctx(['check'])).stdout, /To fix 1 violation, add --fix/);
    assert.equal((await project.ctx(['check', '--fix', '--staged'])).code, 64);
    const { fixed } = await runJson<{ fixed: unknown }>(project, 'check', '--fix');
    assert.deepEqual(fixed, [{ file: 'a.go', line: 2, rule: 'env' }]);
    assert.equal(readProjectFile(project, 'a.go'), 'os.Old\nt.A("os.B", t.C)\nos.D // ctx-ignore env: needed\n');
    assert.match(succeeded(await project.ctx(['check', '--fix', '--all'])).stdout, /^Fixed 1 violation in 1 file/);
    assert.match(readProjectFile(project, 'a.go'), /^t\.Old/);
  });

  it('says what it fixed in the GitHub format', async () => {
    const project = createRuleProject({ ...FIX, 'a.go': 'os.A\n' });
    const { stdout } = succeeded(await project.ctx(['check', '--fix', '--format', 'github']));
    assert.match(stdout, /^Fixed 1 violation in 1 file/);
  });

  it('keeps encodings, line endings and permissions', async () => {
    const encode = (name: string): Record<string, Buffer> => {
      const text = `${name}.A é\r\n\r${name}.B\n${name}.C`;
      return {
        'plain.txt': Buffer.from(text),
        'mark.txt': Buffer.from(`\uFEFF😀${text}`),
        'little.txt': Buffer.from(`\uFEFF${text}`, 'utf16le'),
        'big.txt': Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
      };
    };
    const project = createRuleProject({ ...FIX, ...encode('os') });
    const script = path.join(project.dir, 'plain.txt');
    fs.chmodSync(script, 0o755);
    const { mode } = fs.statSync(script);
    succeeded(await project.ctx(['check', '--fix']));
    for (const [name, bytes] of Object.entries(encode('t')))
      assert.deepEqual(fs.readFileSync(path.join(project.dir, name)), bytes, name);
    assert.equal(fs.statSync(script).mode, mode);
  });

  it('skips a file that a second run would change again', async () => {
    const project = createRuleProject({
      ...rule('grow', "forbid: [{ pattern: a, fix: aa }, { pattern: '^ ', fix: '  ' }, { pattern: p, fix: q }]"),
      ...rule('next', "forbid: [{ pattern: q, fix: r }, { pattern: 'x(?P<digit>\\d)', fix: '$$${digit}' }]"),
      ...rule('wake', 'forbid: [{ pattern: m, fix: n }, { pattern: k, when: n, fix: l }]'),
      'good.txt': 'q x1\n',
      'grow.txt': 'a\n',
      'indent.txt': ' z\n',
      'chain.txt': 'p\n',
      'when.txt': 'm\nk\n',
    });
    await assertSkips(project, ['chain.txt', 'grow.txt', 'indent.txt', 'when.txt'], /would change line \d again/);
    assert.equal(readProjectFile(project, 'good.txt'), 'r $1\n');
  });

  const exception = (text: string): Files => ({
    '.context/rules.yml': `exceptions:\n  - reason: Theirs\n    ${text}\n`,
  });
  const OBSTACLES: Record<string, [Files, RegExp]> = {
    'invalid YAML': [exception('rule: env\n - x'), /error in \.context\/rules\.yml/],
    'a misspelled exception': [exception('rule: evn\n    paths: [a.go]'), /names no existing rule/],
    'an invalid rule': [rule('frozen', 'forbidChange: edti'), /error in .*frozen/],
    'a misspelled forbidChange': [rule('frozen', "globs: '*.go'\nforbidChnage: edit"), /error in .*frozen/],
    'an invalid onlyChangedBy': [rule('frozen', 'onlyChangedBy: { author: bot }'), /error in .*frozen/],
    'a misspelled onlyChangedBy': [rule('frozen', "globs: '*.go'\nonlyChnagedBy: bot"), /error in .*frozen/],
    'a misspelled forbidChange beside another check': [rule('frozen', 'forbid: x\nforbidChnage: edit'), /frozen/],
    'a PostScript file': [{ 'a.go': '%!PS-Adobe-3.0\nos.A\n' }, /binary/],
    'a failing example': [rule('env', 'forbid: { pattern: os, fix: t }\nexamples: { pass: cost }'), /examples/],
    'conflict markers': [{ 'a.go': '<<<<<<<<<< ours\r\nos.A\r\n==========\r\n>>>>>>>>>> theirs\r\n' }, /conflict/],
    'a PDF': [{ 'a.go': '%PDF-1.4\nos.A\n' }, /binary/],
    'a NUL byte': [{ 'a.go': `${'text\n'.repeat(2000)}\0os.A\n` }, /binary/],
    'invalid bytes': [{ 'a.go': Buffer.from('os.A é\n', 'latin1') }, /Save it as UTF-8/],
    'ISO-2022 text': [{ 'a.go': '\x1B$Bos.A\x1B(B\n' }, /encoding/],
  };
  for (const [name, [files, reason]] of Object.entries(OBSTACLES))
    it(`skips a file because of ${name}`, () =>
      assertSkips(createRuleProject({ ...FIX, 'a.go': 'os.A\n', ...files }), ['a.go'], reason));

  it('fixes nothing with a rule that it may have misread', async () => {
    for (const mistake of ['exlude: a.go', "globs: ['*', '!.go']"]) {
      const files = rule('env', `${mistake}\nforbid: { pattern: os, fix: t }`);
      const project = createRuleProject({ ...files, 'a.go': 'os.A\n' });
      assert.equal((await project.ctx(['check', '--all', '--fix'])).code, 1);
      assert.equal(readProjectFile(project, 'a.go'), 'os.A\n');
    }
  });

  it('fixes a file despite mistakes that have nothing to do with it', async () => {
    const project = createRuleProject({
      ...rule('env', "globs: '*.go'\nforbid: { pattern: os, fix: t }\nmessage: Use t"),
      ...rule('broken', "forbid: '('"),
      ...rule('prose', 'exlude: docs'),
      ...rule('frozen', 'globs: db/\nforbidChange: edit'),
      ...exception('rule: broken'),
      'a.go': 'os.A\n',
    });
    const { stderr } = await project.ctx(['check', '--all', '--fix']);
    assert.equal(readProjectFile(project, 'a.go'), 't.A\n', stderr);
  });

  it('writes other characters than ASCII only if it knows the encoding', async () => {
    const project = createRepository({
      ...rule('accent', 'forbid: { pattern: Cafe, fix: Café }'),
      '.gitattributes': 'git.txt working-tree-encoding=ISO-8859-1\nviewer.txt encoding=cp1252\n',
      '.editorconfig': 'root = true\n[*]\ncharset = utf-8\n[*.{ini,cfg}]\ncharset = latin1\n',
    });
    writeFiles(project, {
      ...Object.fromEntries(['git.txt', 'viewer.txt', 'plain.txt', 'a/b.ini'].map((file) => [file, 'Cafe'])),
      'a.py': '# -*- coding: latin-1 -*-\nCafe',
      'a.xml': '<?xml version="1.0" encoding="windows-1252"?>Cafe',
    });
    await assertSkips(project, ['a.py', 'a.xml', 'a/b.ini', 'viewer.txt'], /declared encoding/);
    assert.equal(fs.readFileSync(path.join(project.dir, 'git.txt'), 'latin1'), 'Café');
    assert.equal(readProjectFile(project, 'plain.txt'), 'Café');
  });

  it('skips links, and files that belong to another repository', async () => {
    const project = createRepository({ ...FIX, 'linked/a.go': '', 'nested/a.go': 'os.A', 'hard.go': 'os.A' });
    const outside = createRuleProject({ 'a.go': 'os.A' });
    fs.rmSync(path.join(project.dir, 'linked'), { recursive: true });
    fs.symlinkSync(outside.dir, path.join(project.dir, 'linked'), 'junction');
    fs.linkSync(path.join(project.dir, 'hard.go'), path.join(outside.dir, 'hard.go'));
    git(project, 'init', '-q', 'nested');
    await assertSkips(project, ['hard.go', 'linked/a.go', 'nested/a.go'], /link|another repository/);
  });

  it('skips a read-only file', async () => {
    const project = createRuleProject({ ...FIX, 'a.go': 'os.A' });
    fs.chmodSync(path.join(project.dir, 'a.go'), 0o444);
    await assertSkips(project, ['a.go'], /read-only/);
  });

  it('skips a conflicted file that has no markers', async () => {
    const project = createRepository({ ...FIX, 'a.go': 'one\n' });
    git(project, 'switch', '-qc', 'side');
    git(project, 'rm', '-q', 'a.go');
    commit(project);
    git(project, 'switch', '-q', 'main');
    writeFiles(project, { 'a.go': 'os.A\n' });
    commit(project);
    assert.throws(() => git(project, 'merge', 'side'));
    await assertSkips(project, ['a.go'], /conflict/);
  });

  it('leaves alone the merged files that forbidChange protects', async () => {
    const project = createRepository({ ...FIX, ...rule('frozen', 'globs: db/\nforbidChange: edit'), 'db/1': 'os.A' });
    git(project, 'switch', '-qc', 'work');
    writeFiles(project, { 'db/2': 'os.B' });
    commit(project);
    writeFiles(project, { 'db/3': 'os.C' });
    const { code, stderr } = await project.ctx(['check', '--all', '--fix', '--rule', 'env']);
    assert.deepEqual(
      [code, ...['db/1', 'db/2', 'db/3'].map((file) => readProjectFile(project, file))],
      [1, 'os.A', 't.B', 't.C'],
    );
    assert.match(stderr, /Didn't fix db\/1\. The rule frozen forbids editing it/);
  });

  it("applies a followed rule's fix only by name, and marks an update that changes the fix", async () => {
    const source = createRepository(FIX);
    const project = createRepository({ 'a.go': '' });
    succeeded(await project.ctx(['rules', 'follow', source.dir, '--name', 'team']));
    writeFiles(project, { 'a.go': 'os.A' });
    assert.match((await project.ctx(['check', '--fix'])).stdout, /add --fix --rule team\/env/);
    assert.equal(readProjectFile(project, 'a.go'), 'os.A');
    succeeded(await project.ctx(['check', '--fix', '--rule', 'team/env']));
    assert.equal(readProjectFile(project, 'a.go'), 't.A');

    const file = '.context/rules/env.md';
    for (const [from, to, expected] of [
      ['About', 'On', false],
      ['t.$1', 'u.$1', true],
      ['os', 'is', true],
    ] as const) {
      writeFiles(source, { [file]: readProjectFile(source, file).replace(from, () => to) });
      commit(source);
      assert.deepEqual(
        (await updateSource(project)).changes.map((change) => 'changes_fix' in change),
        [expected],
        to,
      );
    }
  });
});

describe('ctx check --rule', () => {
  after(removeTempDirs);

  it('checks only the named rules, and rejects an unknown name', async () => {
    const project = createRepository({
      ...rule('a', 'forbid: one'),
      ...rule('b', 'forbid: two'),
      ...rule('c', 'forbidChange: add'),
    });
    writeFiles(project, { 'x.txt': 'one\ntwo\ntwo # ctx-ignore b: fine\n' });
    const listRules = async (...names: string[]): Promise<unknown> => {
      const { violations, ignores } = await readCheck(project, ...names.flatMap((name) => ['--rule', name]));
      return [violations.map((violation) => violation.rule).sort(), ignores.length];
    };
    assert.deepEqual(await listRules('A'), [['a'], 0]);
    assert.deepEqual(await listRules('b', 'c'), [['b', 'c'], 1]);
    const { code, stderr } = await project.ctx(['check', '--rule', 'd']);
    assert.equal(code, 64);
    assert.match(stderr, /no rule named "d"/);
  });
});

describe('the checks that ctx add rule writes', () => {
  after(removeTempDirs);

  it('can be of any kind', async () => {
    const project = createRuleProject();
    const options = [
      '--forbid a --require b --when c --unless d --unless e --skip tests,comments --message Hello --fix f',
      '--max-lines 9 --forbid-change edit,delete --require-change x/ --require-change y/ --forbid-commit g --forbid-commit h --require-commit i',
    ];
    succeeded(await project.ctx(['add', 'rule', 'all', 'Title', ...options.join(' ').split(' ')]));
    const { rules } = await runJson<{ rules: { checks: { kind: string; value: unknown }[] }[] }>(project, 'rules');
    const shared = { when: 'c', unless: ['d', 'e'], skip: ['tests', 'comments'], message: 'Hello' };
    assert.deepEqual(
      rules[0]?.checks.map(({ kind, value }) => [kind, value]),
      [
        ['forbid', { pattern: 'a', ...shared, fix: 'f' }],
        ['require', { pattern: 'b', ...shared }],
        ['maxLines', '9'],
        ['forbidChange', ['edit', 'delete']],
        ['requireChange', ['x/', 'y/']],
        ['forbidCommit', 'g'],
        ['forbidCommit', 'h'],
        ['requireCommit', 'i'],
      ],
    );
  });

  it('are rejected if an option has no pattern or is invalid', async () => {
    const project = createRuleProject();
    for (const [options, code] of [
      ['--skip tests', 64],
      ['--require a --fix b', 64],
      ['--forbid a --skip docs', 65],
      ['--max-lines many', 65],
    ] as const)
      assert.equal((await project.ctx(['add', 'rule', 'a', 'Title', ...options.split(' ')])).code, code, options);
    assert.equal(fs.existsSync(path.join(project.dir, '.context/rules/a.md')), false);
  });
});
