/** Tests `ctx add rule` and `ctx rules` without a hub. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { RuleProblem } from '../../../../core/rules/formats/model';
import { removeTempDirs, tempDir } from '../../../support/processes';
import type { CliProject } from '../../../support/projects';
import { createRuleProject, writeFiles } from '../../../support/rule-project';

interface RulesOutput {
  readonly rules: readonly { readonly id: string; readonly off: boolean; readonly forbid: readonly string[] }[];
  readonly skipped: readonly { readonly file: string }[];
  readonly problems: readonly RuleProblem[];
}

async function readRules(project: CliProject, ...paths: string[]): Promise<RulesOutput & { code: number | null }> {
  const { code, stdout } = await project.ctx(['rules', '--json', ...paths]);
  return { ...(JSON.parse(stdout) as RulesOutput), code };
}

describe('ctx add rule', () => {
  after(removeTempDirs);

  it('writes a rule, and counts its violations', async () => {
    const project = createRuleProject({ 'a.js': "log('a')\nlog('b')\n", 'b.js': '', 'c.md': "log('c')" });
    const args = [
      'add',
      'rule',
      'no-log',
      "Don't call log('…')",
      '--globs',
      '*.{js,ts}',
      '--forbid',
      "log\\('",
      '--json',
    ];
    const add = async (...more: string[]) => {
      const { added, violations, checkedFiles } = JSON.parse((await project.ctx([...args, ...more])).stdout) as Record<
        string,
        unknown
      >;
      return [added, violations, checkedFiles];
    };
    assert.deepEqual(await add(), [true, 2, 2]);
    assert.deepEqual(await add(), [false, 2, 2]);
    assert.equal((await project.ctx([...args, '--forbid', 'x'])).code, 73);
    assert.deepEqual((await readRules(project)).rules[0]?.forbid, ["log\\('"]);
    assert.deepEqual(await add('--globs', '*.md', '--force'), [true, 3, 4]);
  });

  it('writes nothing for invalid input', async () => {
    const project = createRuleProject();
    const cases = [
      [64, '../escape', 'Title'],
      [64, 'readme', 'Title'],
      [64, 'a', ' '],
      [64, 'a', 'Title', '--globs', ''],
      [64, 'a', 'Title', '--fail', 'x'],
      [65, 'a', 'Title', '--forbid', '('],
      [65, 'a', 'Title', '--globs', '{a'],
      [65, 'a', 'Title', '--forbid', 'x', '--pass', 'x'],
    ] as const;
    for (const [code, ...args] of cases)
      assert.equal((await project.ctx(['add', 'rule', ...args])).code, code, args.join(' '));
    assert.deepEqual(fs.readdirSync(project.dir, { recursive: true }), ['.context']);
  });

  it('prints the pattern that it saved, which a shell may have changed', async () => {
    const { stdout } = await createRuleProject().ctx(['add', 'rule', 'a', 'Title', '--forbid', '^import']);
    assert.match(stdout, /^ {2}Forbids: \^import$/m);
  });

  it("doesn't write or read through a link that leaves the repository (needs POSIX symlinks)", async function () {
    if (process.platform === 'win32') this.skip();
    const project = createRuleProject();
    const outside = tempDir();
    writeFiles({ dir: outside }, { 'private.md': 'Private' });
    fs.symlinkSync(outside, path.join(project.dir, '.context/rules'));
    assert.equal((await project.ctx(['add', 'rule', 'a', 'Title'])).code, 73);
    assert.deepEqual(fs.readdirSync(outside), ['private.md']);
    const { code, rules } = await readRules(project);
    assert.deepEqual([code, rules], [1, []]);
  });
});

describe('ctx rules', () => {
  after(removeTempDirs);

  const FILES = {
    '.context/rules/changelog.md': 'Update the changelog.',
    '.cursor/rules/react.mdc':
      '---\ndescription: React: hooks\nglobs: *.tsx,*.jsx\nalwaysApply: false\n---\nUse hooks.',
    '.cursor/rules/release.mdc': '---\ndescription: How to release\nglobs:\nalwaysApply: false\n---\nTag it.',
    '.cursor/rules/notes.txt': '',
    '.github/instructions/go.instructions.md': '---\napplyTo: "**/*.go"\n---\n# Wrap errors',
    '.claude/rules/api/errors.md': '---\npaths:\n  - "api/**"\n---\n# Return problem details',
    'web/app.tsx': '',
  };
  const CONFIG = 'folders: [.cursor/rules, .github/instructions, .claude/rules]\n';

  it("reads other tools' folders in place, and selects rules by path", async () => {
    const project = createRuleProject(FILES);
    assert.ok((await project.ctx(['rules'])).stdout.includes(CONFIG));
    writeFiles(project, {
      '.context/rules.yml': `${CONFIG}exceptions: [{ rule: go, reason: Vendored, paths: vendor/ }]`,
    });
    const list = async (...paths: string[]) =>
      (await readRules(project, ...paths)).rules.map(({ id, off }) => (off ? `${id} off` : id));
    assert.deepEqual(await list(), ['changelog', 'react', 'release', 'go', 'api-errors']);
    assert.deepEqual(await list('api/new.go'), ['changelog', 'go', 'api-errors']);
    assert.deepEqual(await list('vendor/a.go'), ['changelog', 'go off']);
    assert.deepEqual(await list('release'), ['release', 'changelog']);
    assert.deepEqual(await list('web'), ['changelog', 'react']);
    assert.deepEqual(await list('api/'), ['changelog', 'api-errors']);
    assert.deepEqual(
      (await readRules(project)).skipped.map(({ file }) => file),
      ['.cursor/rules/notes.txt'],
    );
    assert.match((await project.ctx(['rules', 'a.tsx'])).stdout, /Use hooks\./);
  });

  it('tells an existing file from a folder, and accepts the native path separator', async () => {
    const project = createRuleProject({
      '.context/rules/inside.md': "---\nglobs: '*/*'\n---\n# For files in folders",
      Makefile: '',
    });
    const count = async (file: string): Promise<number> => (await readRules(project, file)).rules.length;
    assert.deepEqual([await count('Makefile'), await count(`new${path.sep}`)], [0, 1]);
  });

  it('follows links inside the project, and survives loops and broken links (needs POSIX symlinks)', async function () {
    if (process.platform === 'win32') this.skip();
    const project = createRuleProject({ 'docs/style.md': 'Be brief.', '.env': 'KEY=1', '.context/rules/a.md': 'A' });
    const links = { 'style.md': '../../docs/style.md', loop: '.', 'broken.md': 'missing', 'env.md': '../../.env' };
    for (const [name, target] of Object.entries(links))
      fs.symlinkSync(target, path.join(project.dir, '.context/rules', name));
    const { code, rules, problems } = await readRules(project);
    assert.deepEqual(
      [code, rules.map(({ id }) => id), problems.map(({ file }) => file)],
      [1, ['a', 'style'], ['.context/rules/broken.md', '.context/rules/env.md']],
    );
  });
});
