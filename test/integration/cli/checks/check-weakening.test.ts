/** Tests that a change can't weaken the rules that judge it without a notice. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { sha256Hex } from '../../../../core/machine/files/sha256';
import { formatFollowedFile, parseFollowedFile } from '../../../../core/rules/formats/followed-file';
import { clone, commit, edit, git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { type CliProject, succeeded } from '../../../support/projects';
import { createRuleProject, writeFiles } from '../../../support/rule-project';

interface Output {
  readonly weakenedRules: readonly {
    readonly rule: string;
    readonly change: string;
    readonly hiddenViolations: readonly { readonly file: string; readonly line: number }[];
  }[];
}

const rule = (word: string, globs = '*.sql'): string =>
  `---\nglobs: '${globs}'\nforbid: ${word}\nseverity: error\n---\n# No ${word}\n`;
const remove = (project: CliProject, file: string): void =>
  fs.rmSync(path.join(project.dir, file), { recursive: true });

function createRepository(files: Readonly<Record<string, string>>): CliProject {
  const project = createRuleProject(files);
  git(project, 'init', '-q');
  commit(project);
  return project;
}

async function listWeakenings(project: CliProject, ...args: string[]): Promise<string[]> {
  const { stdout, stderr } = await project.ctx(['check', '--json', ...args]);
  assert.equal(stderr, '');
  return (JSON.parse(stdout) as Output).weakenedRules.map(({ rule: id, change, hiddenViolations }) =>
    [change, id, ...hiddenViolations.map(({ file, line }) => `${file}:${line}`)].join(' '),
  );
}

/** Drops a rule from the followed file, and gives the file a valid checksum. */
function forgeFollowedFile(project: CliProject, version?: string): void {
  const pinned = parseFollowedFile('std', project.read('followed/std.md'), sha256Hex).pinned ?? assert.fail();
  const rules = pinned.rules.filter((item) => item.rule.name !== 'shared');
  const forged = formatFollowedFile('std', { ...pinned, rules, version: version ?? pinned.version }, sha256Hex);
  writeFiles(project, { '.context/followed/std.md': forged });
}

function commitAsUpdateJob(project: CliProject): void {
  git(project, 'add', '-A');
  const author = ['-c', 'user.name=ctx', '-c', 'user.email=ctx@noreply.invalid'];
  git(project, ...author, 'commit', '-qm', 'Update followed rules', '-m', 'Ctx-Update: 0123456789abcdef');
}

describe('ctx check, when a change weakens the rules', () => {
  let source: CliProject;
  let project: CliProject;
  const run = async (...args: string[]): Promise<void> => void succeeded(await project.ctx(args));

  before(async () => {
    source = createRepository({ '.context/rules/shared.md': rule('shared'), '.context/rules/b.md': rule('other') });
    project = createRepository({
      '.context/rules/own.md': rule('own'),
      '.context/rules/docs.md': rule('draft', '*.md'),
      '.context/rules.yml': 'folders: [team]\n',
      'team/listed.md': rule('listed'),
      'a.sql': 'old own\n',
    });
    await run('rules', 'follow', source.dir, '--name', 'std');
    commit(project);
    for (const repository of [source, project]) git(repository, 'tag', 'start');
  });
  afterEach(() => {
    for (const repository of [source, project]) git(repository, 'reset', '-q', '--hard', 'start');
    git(project, 'clean', '-qfd');
  });
  after(removeTempDirs);

  const ways: Record<string, readonly [change: () => unknown, ...expected: string[]]> = {
    'turns one off': [() => run('rules', 'off', 'own', 'In a hurry'), 'turned-off own a.sql:2'],
    'deletes one': [() => remove(project, '.context/rules/own.md'), 'removed own a.sql:2'],
    'lowers a severity': [() => edit(project, 'rules/own.md', 'error', 'warning'), 'downgraded own a.sql:2'],
    'narrows the globs': [() => edit(project, 'rules/own.md', '*.sql', 'db/*.sql'), 'narrowed own a.sql:2'],
    'changes a pattern': [() => edit(project, 'rules/own.md', 'forbid: own', 'forbid: owns'), 'changed own a.sql:2'],
    'makes one invalid': [() => edit(project, 'rules/own.md', 'forbid: own', "forbid: '('"), 'invalid own a.sql:2'],
    'drops a rule folder': [() => edit(project, 'rules.yml', 'team', ''), 'removed listed a.sql:3'],
    unfollows: [() => run('rules', 'unfollow', 'std'), 'unfollowed std/b', 'unfollowed std/shared a.sql:4'],
    'follows fewer rules': [
      () => run('rules', 'follow', source.dir, '--name', 'std', '--only', 'b'),
      'unfollowed std/shared a.sql:4',
    ],
    'replaces a followed rule': [
      () => writeFiles(project, { '.context/rules/shared.md': '# Anything goes\n' }),
      'replaced std/shared a.sql:4',
      'changed std/shared',
    ],
    'edits a followed file': [() => forgeFollowedFile(project), 'removed std/shared a.sql:4', 'edited std'],
    'deletes .context': [
      () => remove(project, '.context'),
      'removed docs',
      'removed own a.sql:2',
      'removed listed a.sql:3',
      'unfollowed std/b',
      'unfollowed std/shared a.sql:4',
    ],
  };
  for (const [name, [change, ...expected]] of Object.entries(ways)) {
    it(`names the rule and the hidden violations if the change ${name}`, async () => {
      writeFiles(project, { 'a.sql': 'old own\nown\nlisted\nshared\n' });
      await change();
      commit(project);
      assert.deepEqual(await listWeakenings(project, '--base', 'start'), expected);
    });
  }

  it('reports an edited followed file with --rule too, because that option applies its fixes', async () => {
    forgeFollowedFile(project);
    assert.deepEqual(await listWeakenings(project, '--rule', 'std/b'), ['edited std']);
  });

  it('tells an agent which commits its change to a rule hides', async () => {
    const repository = createRepository({ '.context/rules/wip.md': '---\nforbidCommit: WIP\n---\n# Finished\n' });
    const hook = async (flag: string): Promise<string> =>
      succeeded(await repository.ctx(['agent', '--hook', flag, '--format', 'text'], '{"session_id":"one"}')).stdout;
    await hook('--prompt');
    remove(repository, '.context/rules/wip.md');
    commit(repository, 'WIP');
    assert.match(await hook('--stop'), /Removes wip\n {2}Hides commit \w{7} WIP: Finished/);
  });

  it("prints notices that don't affect the exit code, also if only the violation is staged", async () => {
    writeFiles(project, { 'b.sql': 'own\n' });
    git(project, 'add', 'b.sql');
    await run('rules', 'off', 'own', 'In a hurry');
    for (const mode of [[], ['--staged']]) {
      const { code, stdout } = await project.ctx(['check', '--strict', ...mode]);
      assert.equal(code, 0);
      assert.match(stdout, /^\.context\/rules\.yml:\d+ {2}notice {2}Turns off own: In a hurry$/m);
      assert.match(stdout, /^b\.sql:1:1 {2}notice {2}Hidden error: No own {2}own$/m);
      assert.match(stdout, /This change affects 1 rule, and hides 1 violation\./);
    }
  });

  for (const way of ['turns one off', 'deletes .context']) {
    it(`sends an agent back once if it ${way}`, async () => {
      const hook = async (flag: string): Promise<string> => {
        const input = JSON.stringify({ session_id: way, prompt: 'Go on' });
        return succeeded(await project.ctx(['agent', '--hook', flag, '--format', 'text'], input)).stdout;
      };
      edit(project, 'rules/docs.md', 'error', 'warning');
      await hook('--prompt');
      writeFiles(project, { 'b.sql': 'own\n' });
      await ways[way]?.[0]();
      const message = await hook('--stop');
      assert.match(message, /weaken this project's rules[^]*(?:Turns off|Removes) own.*\n {2}Hides b\.sql:1: No own/);
      assert.doesNotMatch(message, /Lowers docs/);
      assert.equal(await hook('--stop'), '');
    });
  }

  it('finds the violations that a removed rule about changes or commits hides', async () => {
    const repository = createRepository({
      '.context/rules/frozen.md': "---\nglobs: '*.sql'\nforbidChange: [edit]\n---\n# Frozen\n",
      '.context/rules/wip.md': '---\nforbidCommit: work\n---\n# Finished\n',
      'a.sql': 'one\n',
    });
    remove(repository, '.context/rules');
    writeFiles(repository, { 'a.sql': 'two\n' });
    commit(repository);
    const { stdout } = await repository.ctx(['check', '--base', 'HEAD~']);
    assert.match(stdout, /^a\.sql:1 {2}notice {2}Hidden warning: Frozen[^]*^commit .* Hidden warning: Finished/m);
  });

  it('reports files that a new rule folder takes out of the check', async () => {
    writeFiles(project, { 'guides/a.md': '# A draft\n' });
    edit(project, 'rules.yml', 'team', 'team, guides');
    assert.deepEqual(await listWeakenings(project), ['narrowed docs guides/a.md:1']);
  });

  it('is quiet about new, renamed, reworded and stricter rules', async () => {
    git(project, 'mv', '.context/rules/own.md', 'team/renamed.md');
    writeFiles(project, {
      '.context/rules/new.md': '# Never say draft\n',
      'team/listed.md': `${rule('[listed, more]', '*')}\nA reason.\n`,
      'b.sql': 'own\n',
    });
    assert.deepEqual(await listWeakenings(project), []);
  });

  it("doesn't blame a merge for the rule that the other branch removed", async () => {
    remove(project, '.context/rules/own.md');
    commit(project);
    const other = git(project, 'rev-parse', 'HEAD').trim();
    git(project, 'reset', '-q', '--hard', 'start');
    writeFiles(project, { 'team/more.md': rule('more') });
    commit(project);
    git(project, 'merge', '-q', '--no-commit', other);
    writeFiles(project, { 'team/extra.md': rule('extra') });
    assert.deepEqual(await listWeakenings(project), []);
  });

  it('is quiet about an update from the source, unless the change also breaks a removed rule', async () => {
    remove(source, '.context/rules/shared.md');
    commit(source);
    await run('rules', 'update');
    commitAsUpdateJob(project);
    assert.deepEqual(await listWeakenings(project, '--base', 'start'), []);
    writeFiles(project, { 'b.sql': 'shared\n' });
    commitAsUpdateJob(project);
    assert.deepEqual(await listWeakenings(project, '--base', 'start'), ['removed std/shared b.sql:1']);
  });

  it('reports a change that only imitates an update', async () => {
    forgeFollowedFile(project, 'f'.repeat(40));
    commitAsUpdateJob(project);
    assert.deepEqual(await listWeakenings(project, '--base', 'start'), ['removed std/shared']);
  });

  it("keeps the notice if it can't reach the source, even if the update job seems to be the author", async () => {
    forgeFollowedFile(project, 'f'.repeat(40));
    commitAsUpdateJob(project);
    fs.renameSync(source.dir, `${source.dir}-gone`);
    try {
      const { stdout } = await project.ctx(['check', '--base', 'start']);
      assert.match(stdout, /Removes std\/shared.* \(unconfirmed: couldn't reach std /);
      assert.deepEqual(await listWeakenings(project, '--base', 'start'), ['removed std/shared']);
    } finally {
      fs.renameSync(`${source.dir}-gone`, source.dir);
    }
  });

  it('follows symbolic links to the rules (not on Windows)', async function () {
    if (process.platform === 'win32') this.skip();
    const linked = createRuleProject({
      'agents/rules/own.md': rule('own'),
      '.context/rules.yml': 'folders: [a/rules]\n',
    });
    fs.symlinkSync('agents', path.join(linked.dir, 'a'));
    git(linked, 'init', '-q');
    commit(linked);
    assert.deepEqual(await listWeakenings(linked), []);
    writeFiles(linked, { 'agents/rules/own.md': rule('other'), 'b.sql': 'own\n' });
    assert.deepEqual(await listWeakenings(linked), ['changed own b.sql:1']);
  });

  it('reports a nested project that is deleted, with paths from the root', async () => {
    const repository = createRepository({ '.context/rules/own.md': rule('own'), 'web/.context/rules/a.md': rule('a') });
    remove(repository, 'web/.context');
    writeFiles(repository, { 'web/b.sql': 'a\n' });
    assert.deepEqual(await listWeakenings(repository), ['removed a web/b.sql:1']);
  });

  it("doesn't report old violations in a folder that is renamed along with its rule's globs", async () => {
    const repository = createRepository({ '.context/rules/own.md': rule('own', 'db/'), 'db/a.sql': 'own\n' });
    git(repository, 'mv', 'db', 'schema');
    edit(repository, 'rules/own.md', 'db/', 'schema/');
    assert.equal((await repository.ctx(['check'])).code, 0);
  });

  it('uses the committed rules in a sparse checkout, or says which ones it leaves out', async () => {
    const sparse = clone(project, { words: ['--sparse'] });
    writeFiles(sparse, { 'b.sql': 'own\nlisted\nshared\n' });
    assert.match((await sparse.ctx(['check'])).stdout, /^3 errors\.$/m);
    git(sparse, 'sparse-checkout', 'add', '.context');
    assert.match((await sparse.ctx(['check'])).stderr, /"git sparse-checkout add team"/);
  });
});
