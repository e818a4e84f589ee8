/** `ctx rules --try`, the dry runs, and the checklist of `ctx rules --changed`. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { clone, commit, git } from '../../../support/git';
import { type CliProject, projectAt } from '../../../support/projects';
import { createRuleProject, writeFiles } from '../../../support/rule-project';

const rule = (settings: string, title = 'A rule'): string => `---\n${settings}\n---\n# ${title}\n`;

const RULES = {
  '.context/rules/no-todo.md': rule(
    'forbid: { pattern: TODO, skip: [tests, strings] }\nexamples: { pass: [done], fail: [TODO] }',
  ),
  '.context/rules/notes.md': rule('globs: src/\nrequireChange: NOTES.txt'),
  '.context/rules/no-wip.md': rule("forbidCommit: '^WIP'"),
  '.context/rules/money.md': `${rule('globs: src/', 'Use cents')}\nFloats lose pennies.\n`,
  '.context/rules/reviews.md': '# Explain why\n',
};

async function run(project: CliProject, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await project.ctx(args);
  assert.equal(code, 0, stderr);
  return stdout;
}

interface ListedRule {
  readonly id: string;
  readonly files: readonly string[];
  readonly flaggedCommits: readonly { readonly subject: string }[];
}

const readRules = async (project: CliProject, ...args: string[]): Promise<ListedRule[]> =>
  (JSON.parse(await run(project, 'rules', ...args, '--json')) as { rules: ListedRule[] }).rules;

/** Three commits on main. The last merges a branch whose second commit meets `requireChange`. */
function createHistory(): CliProject {
  const project = createRuleProject({ ...RULES, 'NOTES.txt': '', 'src/a.ts': '"TODO"\n', 'a.test.ts': 'TODO\n' });
  git(project, 'init', '-q');
  commit(project, 'Start');
  writeFiles(project, { 'src/b.ts': 'ok\nTODO(b)\n' });
  commit(project, 'Add b');
  git(project, 'switch', '-qc', 'topic');
  writeFiles(project, { 'src/c.zig': '"TODO"\n' });
  commit(project, 'WIP c');
  writeFiles(project, { 'NOTES.txt': 'c\n' });
  commit(project, 'Describe c');
  git(project, 'switch', '-q', 'main');
  git(project, 'merge', '-q', '--no-ff', '-m', 'Merge c', 'topic');
  return project;
}

describe('trying rules', () => {
  let project: CliProject;
  before(() => {
    project = createHistory();
  });
  afterEach(() => assert.equal(git(project, 'status', '--porcelain'), '', 'nothing is written'));

  it('shows the examples, the matches, what was skipped and the flagged commits', async () => {
    const text = await run(project, 'rules', '--try', 'No-Todo');
    assert.match(text, /^Examples: 2 of 2 as expected$/m);
    assert.match(text, /^Today: 2 matches in 2 of 5 files \(skipped: 1 in tests, 1 in strings\)$/m);
    assert.match(text, /unknown languages: \.txt, \.zig\n {2}src\/b\.ts:2 +TODO\(b\)\n/);
    assert.match(text, /flagged 2 of the last 3 commits\n {2}\w+ Merge c .*\n +src\/c\.zig:1.*\n {2}\w+ Add b /);
    assert.match(text, /Merge c \(merged by ada, [^]*Add b \(ada, \d{4}-\d\d-\d\d\)\n/);
  });

  it('judges a merged branch as one change, and each of its commit messages', async () => {
    const rules = await readRules(project, '--try', 'notes', 'no-wip');
    const subjects = rules.map(({ flaggedCommits }) => flaggedCommits.map(({ subject }) => subject));
    assert.deepEqual(subjects, [['Add b'], ['Merge c']]);
  });

  it('leaves out the commits from before a required file existed, and says so', async () => {
    const repository = createRuleProject({
      'app/.context/rules/renamed.md': rule('globs: src/\nrequireChange: /NEWS.md'),
      'app/.context/rules/added.md': rule('globs: src/\nalsoChange: { files: NEWS.md, on: add }'),
      'app/.context/rules/existing.md': rule('globs: src/\nrequireChange: /README.md'),
      'app/.context/rules/mistyped.md': rule('globs: src/\nrequireChange: /NWES.md'),
      'app/.context/rules/two.md': rule(
        'globs: src/\nalsoChange: [{ files: NEWS.md, on: add }, { files: README.md, on: add }]',
      ),
      'app/README.md': '',
      'NEWS.md': '',
    });
    git(repository, 'init', '-q');
    commit(repository, 'Start');
    writeFiles(repository, { 'app/src/a.ts': '', 'app/CHANGES.md': 'a\n' });
    commit(repository, 'Add a');
    git(repository, 'switch', '-qc', 'topic');
    git(repository, 'mv', 'app/CHANGES.md', 'app/NEWS.md');
    writeFiles(repository, { 'app/README.md': 'See the news.\n' });
    commit(repository);
    git(repository, 'switch', '-q', 'main');
    git(repository, 'merge', '-q', '--no-ff', '-m', 'Rename the changelog', 'topic');
    writeFiles(repository, { 'app/src/b.ts': 'b\n' });
    commit(repository, 'Add b');
    const app = projectAt(path.join(repository.dir, 'app'));
    const text = await run(app, 'rules', '--try', '--commits', '3');
    assert.match(
      text,
      /^added .*flagged 1 of.*\nexisting .*flagged 2 of.*\nmistyped .*flagged 2 of.*\nrenamed .*flagged 1 of/,
    );
    assert.match(text, /^renamed .* 3 commits \(skipped 1 from before \/NEWS\.md existed\)$/m);
    assert.doesNotMatch(await run(app, 'rules', '--try', 'renamed'), /Add a/);
    assert.match(await run(app, 'rules', '--try', 'two'), /Add a .*\n.*: README\.md$/m);
    assert.match(
      await run(app, 'rules', '--try', 'renamed', '--json'),
      /"Add b","predatesRequiredFiles":false.*"Add a","predatesRequiredFiles":true/,
    );
  });

  it('still flags commits after a release has emptied a folder of required notes', async () => {
    const notes = createRuleProject({
      '.context/rules/notes.md': rule("globs: src/\nrequireChange: 'changes/*.md'"),
      'changes/a.md': 'a\n',
    });
    git(notes, 'init', '-q');
    commit(notes);
    git(notes, 'rm', '-q', 'changes/a.md');
    commit(notes, 'Release');
    for (const file of ['src/b.ts', 'changes/c.md']) {
      writeFiles(notes, { [file]: 'new\n' });
      commit(notes);
    }
    assert.match(await run(notes, 'rules', '--try', '--commits', '2'), /flagged 1 of the last 2 commits$/m);
  });

  it('prints one line for each rule', async () => {
    const lines = (await run(project, 'rules', '--try')).split('\n');
    assert.deepEqual(
      lines.slice(0, 5).map((line) => line.split(' ')[0]),
      ['money', 'no-todo', 'no-wip', 'notes', 'reviews'],
    );
    assert.match(lines[3] ?? '', /applies to 3 files; would have flagged 1 of the last 3 commits$/);
  });

  it('says when the history is cut off', async () => {
    const text = await run(clone(project, { words: ['--depth', '1'] }), 'rules', '--try', 'no-todo');
    assert.match(text, /History: no commits to try\n.*shallow clone/);
  });

  it('tries a draft and a source without saving them', async () => {
    const draft = await run(project, 'add', 'rule', 'no-ok', 'No ok', '--forbid', '^ok', '--dry-run');
    assert.match(draft, /src\/b\.ts:1 +ok\n[^]*flagged 1 of[^]*Nothing was written/);
    const source = createRuleProject({ '.context/rules/no-ok.md': rule("forbid: '^ok'") });
    git(source, 'init', '-q');
    commit(source);
    const followed = await run(project, 'rules', 'follow', source.dir, '--name', 'team', '--dry-run');
    assert.match(followed, /^team\/no-ok: A rule\nToday: 1 match in 1 of 5 files\n[^]*flagged 1 of/);
  });

  it('samples every folder', async () => {
    const many = createRuleProject({
      ...RULES,
      'a/a.ts': 'TODO\n'.repeat(500),
      'b/b.ts': 'TODO\n',
      'c/c.ts': 'TODO\n',
    });
    const text = await run(many, 'rules', '--try', 'no-todo');
    assert.match(text, /b\/b\.ts:1.*\n.*c\/c\.ts:1.*\n {2}… and 492 more[^]*isn't in a Git repository/);
  });

  it('fails for a wrong example, an invalid rule and an unknown name', async () => {
    const broken = createRuleProject({
      '.context/rules/a.md': rule('forbid: a\nexamples: { fail: [b] }'),
      '.context/rules/b.md': rule("forbid: '('"),
    });
    const example = await broken.ctx(['rules', '--try', 'a']);
    const invalid = await broken.ctx(['rules', '--try', 'b']);
    assert.deepEqual([example.code, invalid.code, (await broken.ctx(['rules', '--try'])).code], [1, 65, 1]);
    assert.match(example.stdout, /Examples: 0 of 1 as expected/);
    assert.match(invalid.stderr, /rules\/b\.md:2[^]*no valid rule named "b"/);
  });

  it('tries as many commits as asked for, and takes "all" for every rule', async () => {
    assert.match(await run(project, 'rules', '--try', 'all', '--commits', '2'), /^notes .* 1 of the last 2 commits$/m);
  });

  it("prints a rule's message instead of its pattern", async () => {
    const messages = createRuleProject({
      '.context/rules/a.md': rule("globs: '*.ts'\nrequire: { pattern: 'x{3}', message: Add the header }"),
      '.context/rules/b.md': rule("requireCommit: 'x{3}'\nmessage: Name the ticket"),
    });
    git(messages, 'init', '-q');
    commit(messages);
    writeFiles(messages, { 'a.ts': 'a\n' });
    commit(messages);
    for (const args of [
      ['rules', '--try', 'a', 'b'],
      ['check', '--base', 'HEAD^'],
    ]) {
      const text = await run(messages, ...args);
      assert.match(text, /Add the header[^]*Name the ticket/);
      assert.doesNotMatch(text, /x\{3\}/);
    }
  });

  it('quotes the line of a commit message in which a match becomes visible', async () => {
    const trailers = createRuleProject({ '.context/rules/a.md': rule(String.raw`forbidCommit: '\n+Ticket:'`) });
    git(trailers, 'init', '-q');
    commit(trailers, 'Start\n\nTicket: 7');
    assert.match(await run(trailers, 'rules', '--try', 'a'), /The message contains: Ticket: 7$/m);
  });

  it('shows every line of a match', async () => {
    const imports = createRuleProject({
      '.context/rules/a.md': rule(String.raw`multilineForbid: 'import \{[^}]*old\s*'`),
      'a.ts': '  import {\n    fine,\n    old\n  }\n',
    });
    assert.match(await run(imports, 'rules', '--try', 'a'), /a\.ts:1 {4}import \{\n +fine,\n +old\nHistory/);
    assert.match(await run(imports, 'check'), /\n {4}import \{\n {4}\^{8}\n {6}fine,\n {6}old\n1 warning/);
  });

  it('tells a correct ban on a path from a mistyped glob', async () => {
    const bans = createRuleProject({
      '.context/rules/right.md': rule('globs: .env\nforbidChange: add\nexamples: { fail: [add api/.env] }'),
      '.context/rules/typo.md': rule('globs: .evn\nforbidChange: add\nexamples: { fail: [add api/.env] }'),
      '.context/rules/untested.md': rule('globs: .env\nforbidChange: add'),
    });
    const { stdout } = await bans.ctx(['rules', '--try']);
    assert.match(
      stdout,
      /^right +no file has such a path;.*examples pass\ntypo .*1 example gives the wrong result\nuntested .*add a path/,
    );
  });

  it('says why the rule of "check --rule" is invalid, and leaves out the index', async () => {
    const drafts = createRuleProject({ '.context/rules/a.md': rule('forbid: zzz') });
    await run(drafts, 'rules', 'update', '--offline');
    writeFiles(drafts, { '.context/rules/b.md': rule('forbid: zzz', 'Another rule') });
    assert.match(await run(drafts, 'check'), /index is out of date/);
    assert.match(await run(drafts, 'check', '--rule', 'b', '--strict'), /^No violations/);
    writeFiles(drafts, { '.context/rules/api/c.md': rule("forbid: '('") });
    const { code, stderr } = await drafts.ctx(['check', '--rule', 'api-c']);
    assert.equal(code, 64);
    assert.match(stderr, /api\/c\.md:2: Invalid forbid pattern/);
  });

  it("doesn't follow skills", async () => {
    const skill = '---\nname: pdf\ndescription: Fill in forms\n---\n# PDF\n';
    const source = createRuleProject({
      'agents/skills/pdf/SKILL.md': skill,
      'agents/skills/pdf/references/forms.md': '# Forms\n',
      'agents/style.md': '# Keep it short\n',
    });
    git(source, 'init', '-q');
    commit(source);
    const follow = (folder: string) =>
      project.ctx(['rules', 'follow', source.dir, '--name', 'team', '--folder', folder, '--dry-run']);
    const skills = await follow('agents/skills');
    const mixed = await follow('agents');
    assert.deepEqual([skills.code, mixed.code], [65, 0]);
    assert.match(skills.stderr, /Skills aren't rules/);
    assert.match(mixed.stdout, /^team\/style: /m);
    assert.match(mixed.stdout + mixed.stderr, /Skipped 1 skill/);
  });

  it('lists the rules without a check for the changed files', async () => {
    const rules = await readRules(project, '--changed', '--base', 'HEAD^');
    const items = rules.map(({ id, files }) => [id, files]);
    assert.deepEqual(items.sort(), [
      ['money', ['src/c.zig']],
      ['reviews', ['NOTES.txt', 'src/c.zig']],
    ]);
    const text = await run(project, 'rules', '--changed', '--base', 'HEAD^', 'src');
    assert.match(text, /\[ \] money: Use cents\n +Floats lose pennies\.\n +- src\/c\.zig\n/);
    assert.match(await run(project, 'check', '--base', 'HEAD^'), /2 rules .* "ctx rules --changed --base 'HEAD\^'"/);
    assert.match(await run(project, 'rules', '--changed'), /^No files have changed/);
  });

  it('rejects options that contradict each other', async () => {
    for (const args of [
      ['--try', '--changed'],
      ['--base', 'main'],
      ['--commits', '5'],
      ['--try', '--commits', '0'],
      ['--draft', 'src'],
      ['--try', 'unfollow', 'x'],
    ])
      assert.equal((await project.ctx(['rules', ...args])).code, 64, args.join(' '));
  });
});
