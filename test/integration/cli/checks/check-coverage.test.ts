/** Tests that `ctx check` either checks or names every changed file that a rule covers, in every kind of clone. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { Checkout } from '../../../../cli/ci/checkout';
import type { CodeHost } from '../../../../cli/ci/code-host';
import { checkProject } from '../../../../core/client/rules/check-project';
import { loadProjectRules } from '../../../../core/client/rules/load-rules';
import { listSelection, type SelectionOptions } from '../../../../core/client/rules/project-changes';
import { sha256Hex } from '../../../../core/machine/files/sha256';
import { clone, commit, git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import type { CliProject } from '../../../support/projects';
import { createRuleProject, writeFiles } from '../../../support/rule-project';

type Files = Parameters<typeof writeFiles>[1];

const OLD = 'one\ntwo\nfällig bad\nthree\nfour\nfive\n';
const BINARY = gzipSync(OLD);
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1');
const rule = (globs: string): Files => ({
  '.context/rules/no-bad.md': `---\nglobs: '${globs}'\nforbid: 'bad$'\nseverity: error\n---\n# No bad lines\n`,
});
const pointer = (content: string | Buffer): string =>
  `version https://git-lfs.github.com/spec/v1\noid sha256:${sha256Hex(content)}\nsize ${Buffer.byteLength(content)}\n`;

function createRepository(files: Files): CliProject {
  const project = createRuleProject({ ...rule('*'), ...files });
  git(project, 'init', '-q');
  commit(project);
  return project;
}

/** Returns the location of each violation, and the severity and file of each problem. */
async function check({ dir }: Pick<CliProject, 'dir'>, options: SelectionOptions = {}): Promise<string[]> {
  const { violations, problems } = await checkProject(dir, loadProjectRules(dir), options);
  return [
    ...violations.map(({ file, line }) => `${file}:${line}`),
    ...problems.map(({ file, severity }) => `${severity} ${file}`),
  ];
}

async function assertInEveryMode(project: CliProject, expected: readonly string[]): Promise<void> {
  assert.deepEqual(await check(project), expected);
  git(project, 'add', '-A');
  assert.deepEqual(await check(project, { staged: true }), expected);
  commit(project);
  assert.deepEqual(await check(project, { base: 'HEAD~' }), expected);
  assert.deepEqual(await check(project, { commit: git(project, 'rev-parse', 'HEAD').trim() }), expected);
}

describe('ctx check, coverage of changed files', () => {
  after(removeTempDirs);

  it('checks text with NUL bytes, names binary content where text belongs, and is quiet about binaries', async () => {
    const project = createRepository({ 'a.sql': OLD, 'b.sql': `\0${OLD}`, 'c.txt': 'text\n', 'd.dat': BINARY });
    writeFiles(project, {
      'a.sql': `${OLD}bad\n-- \0\n`,
      'b.sql': `\0${OLD}fine\n`,
      'c.txt': BINARY,
      'd.dat': Buffer.concat([BINARY, latin1('\nbad\n')]),
      'e.sql': '\0\nbad\n',
      'f.sql': '\0\u0001\u0002\nbad\n',
    });
    await assertInEveryMode(project, ['a.sql:7', 'e.sql:2', 'warning c.txt', 'warning f.sql']);
  });

  it('compares text across encodings and line endings', async () => {
    const project = createRepository({
      '.gitattributes': 'wide* working-tree-encoding=UTF-16LE\ndeclared* working-tree-encoding=ISO-8859-1\n',
      'declared.sql': latin1(OLD),
      'converted.sql': latin1(OLD),
      'cr.sql': OLD.replaceAll('\n', '\r'),
    });
    writeFiles(project, {
      'declared.sql': latin1(`${OLD}fine\n`),
      'converted.sql': OLD,
      'cr.sql': OLD,
      'new-cr.sql': 'one\rbad\rtwo\r',
      'wide.sql': Buffer.from(`${'日本語'.repeat(4000)}\nbad\n`, 'utf16le'),
    });
    await assertInEveryMode(project, ['new-cr.sql:2', 'wide.sql:2']);
  });

  it('checks the valid text of a file that has invalid bytes, and names the file', async () => {
    const project = createRepository({ 'a.sql': latin1(OLD) });
    writeFiles(project, { 'a.sql': latin1(`${OLD}später bad\n`), 'b.sql': 'It has a real \uFFFD.\n' });
    await assertInEveryMode(project, ['a.sql:7', 'warning a.sql']);
  });

  it("names a file whose encoding it can't read, and checks it once it is staged", async () => {
    const project = createRepository({ '.gitattributes': '*.sql working-tree-encoding=CP850\n' });
    writeFiles(project, { 'a.sql': 'bad\n' });
    assert.deepEqual(await check(project), ['warning a.sql']);
    git(project, 'add', '-A');
    assert.deepEqual(await check(project, { staged: true }), ['a.sql:1']);
  });

  it('checks files that only look like LFS pointers, and names text in LFS', async () => {
    const project = createRepository({ 'same.sql': pointer(OLD), 'edited.sql': pointer(OLD) });
    writeFiles(project, {
      '.gitattributes': '*.sql filter=lfs\n*.png filter=lfs\n',
      'header.sql': `${pointer(OLD)}bad\n`,
      'same.sql': OLD,
      'edited.sql': `${OLD}bad\n`,
      'pointer.sql': pointer('bad\n'),
      'logo.png': pointer(BINARY),
    });
    assert.deepEqual(await check(project), ['header.sql:4', 'warning edited.sql', 'warning pointer.sql']);
  });

  it('checks code in folders that only look generated', async () => {
    const project = createRepository({});
    const files = [
      '.context/followed/a.md',
      '.context/followed/a.sql',
      '.ruler/a.sql',
      'db/.context/followed/a.sql',
      'db/.context/hub/a.sql',
      'skills/team-knowledge/SKILL.md',
    ];
    const text = '<!-- ctx:agent begin -->\nbad\n<!-- ctx:agent end -->\n';
    writeFiles(project, Object.fromEntries(files.map((file) => [file, text])));
    writeFiles(project, {
      'web/.context/followed/std.md': "# Rules from `std`\n\nGenerated by `ctx rules update`. Don't edit.\nbad\n",
      '.claude/skills/team-knowledge/SKILL.md': '---\nname: team-knowledge\n---\nbad\n',
    });
    await assertInEveryMode(
      project,
      files.map((file) => `${file}:2`),
    );
  });

  it("reports a file that moves into a rule's scope, but not one that moves within it", async () => {
    const project = createRepository({
      ...rule('db/**'),
      '.context/rules.yml': "exceptions:\n  - { rule: no-bad, reason: Frozen, paths: ['db/legacy/**'] }\n",
      'db/a.sql': 'first bad\n',
      'db/legacy/b.sql': 'second bad\n',
      'drafts/c.sql': 'third bad\n',
    });
    for (const file of ['db/a.sql', 'db/legacy/b.sql', 'drafts/c.sql']) {
      fs.renameSync(path.join(project.dir, file), path.join(project.dir, `db/moved-${path.basename(file)}`));
    }
    await assertInEveryMode(project, ['db/moved-b.sql:1', 'db/moved-c.sql:1']);
  });

  it("doesn't report the old violations of a project that moves", async () => {
    const repository = createRepository({ 'a.sql': OLD });
    fs.mkdirSync(path.join(repository.dir, 'shop'));
    git(repository, 'mv', '.context', 'a.sql', 'shop');
    assert.deepEqual(await check({ dir: path.join(repository.dir, 'shop') }), []);
  });

  it("tells each changed file's status", async () => {
    const project = createRepository({ edited: 'one\n', deleted: 'two\n', old: OLD });
    fs.renameSync(path.join(project.dir, 'old'), path.join(project.dir, 'renamed'));
    fs.rmSync(path.join(project.dir, 'deleted'));
    writeFiles(project, { added: 'three\n', edited: 'four\n' });
    for (const staged of [false, true]) {
      const { files } = await listSelection(fs.realpathSync(project.dir), { staged });
      const statuses = files.map((file) => `${file.path} ${file.status} ${file.previousVersions[0]?.path ?? '-'}`);
      const expected = ['added added -', 'deleted deleted deleted', 'edited edited edited', 'renamed renamed old'];
      assert.deepEqual(statuses.sort(), expected);
      git(project, 'add', '-A');
    }
  });
});

describe('ctx check, in an incomplete clone', () => {
  let origin: CliProject;
  before(() => {
    origin = createRepository({ 'db/a.sql': OLD, 'db/b.sql': `${OLD}six\n` });
    git(origin, 'config', 'uploadpack.allowFilter', 'true');
    git(origin, 'checkout', '-qb', 'feature');
    git(origin, 'mv', 'db/b.sql', 'db/c.sql');
    writeFiles(origin, { 'db/a.sql': `${OLD}bad\n`, 'db/c.sql': `${OLD}seven\n` });
    commit(origin);
  });
  after(removeTempDirs);

  const clones = {
    blobless: ['--filter=blob:none'],
    treeless: ['--filter=tree:0'],
    'single-branch': ['--single-branch'],
    shallow: ['--depth=1'],
  };
  for (const [kind, words] of Object.entries(clones)) {
    it(`gives a command that completes a ${kind} clone`, async () => {
      const project = clone(origin, { words });
      const { code, stderr } = await project.ctx(['check', '--base', 'origin/main']);
      assert.equal(code, 78);
      git(project, ...(/"git ([^"]+)"/.exec(stderr)?.[1]?.split(' ') ?? assert.fail(stderr)));
      assert.deepEqual(await check(project, { base: 'origin/main' }), ['db/a.sql:7']);
    });
  }

  it('has the files that it needs once the check job has fetched the target branch', async () => {
    const project = clone(origin, { words: clones.blobless });
    const host = { gitUrl: origin.dir, fetchToken: '' } as CodeHost;
    const checkout = new Checkout(project.dir, host, { env: project.env, signal: new AbortController().signal });
    assert.deepEqual(await check(project, { base: await checkout.fetchToMergeBase('main') }), ['db/a.sql:7']);
  });

  it('accepts a short commit ID, and points to the remote branch if there is no local one', async () => {
    const project = clone(origin);
    const base = git(project, 'rev-parse', '--short', 'origin/main').trim();
    assert.deepEqual(await check(project, { base }), ['db/a.sql:7']);
    await assert.rejects(check(project, { base: 'main' }), /Use --base origin\/main/);
  });
});
