/** The way from a project's written guidelines to rules. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { GuidelineSources } from '../../../../core/integrations/agent/draft-procedure';
import type { CliProject } from '../../../support/projects';
import { createRuleProject, readCheck, writeFiles } from '../../../support/rule-project';

const GUIDELINES =
  '# Style\n\n## Logging\n\n- Never use `console.log`.\n- Log errors once.\n\n## Python\n\n- Use four spaces.\n- Name things.\n';
const CURSOR_RULE = '---\nglobs: *.ts\n---\n- Every field has a label.\n';

const read = ({ dir }: CliProject, file: string): string => fs.readFileSync(path.join(dir, file), 'utf8');

async function run(project: CliProject, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await project.ctx(args);
  assert.equal(code, 0, stderr);
  return stdout + stderr;
}

describe('drafting rules from guidelines', () => {
  it('is suggested by init, import and rules until a rule has a check', async () => {
    const project = createRuleProject({ 'api/AGENTS.md': GUIDELINES });
    const commands = [['init'], ['import', '--yes'], ['import', 'api/AGENTS.md'], ['rules'], ['rules', 'api/a.ts']];
    for (const args of commands) assert.match(await run(project, ...args), /api\/AGENTS\.md[^]*ctx rules --draft/);
    await run(project, 'add', 'rule', 'no-console', 'Use the logger', '--forbid', 'console');
    for (const args of commands) assert.doesNotMatch(await run(project, ...args), /--draft/);
  });

  it("isn't suggested for the block that ctx wrote", async () => {
    const project = createRuleProject();
    await run(project, 'agent', 'install', '--client', 'codex');
    assert.doesNotMatch(await run(project, 'init'), /--draft/);
  });

  it('lists the guideline files, but not manual pages or samples', async () => {
    const files = ['AGENTS.md', 'web/claude.md', 'docs/AGENTS.md', 'CONTRIBUTING.md', 'web/.cursor/rules/forms.mdc'];
    const others = ['docs/agent.md', 'docs/agents.md', 'site/models/Claude.md', 'llm/gemini.md', 'fixtures/AGENTS.md'];
    const project = createRuleProject(Object.fromEntries([...files, ...others].map((file) => [file, GUIDELINES])));
    const { instructionFiles, guides, ruleFolders } = JSON.parse(
      await run(project, 'rules', '--draft', '--json'),
    ) as GuidelineSources;
    assert.deepEqual(instructionFiles, ['AGENTS.md', 'docs/AGENTS.md', 'web/claude.md']);
    assert.deepEqual([guides, ruleFolders], [['CONTRIBUTING.md'], ['web/.cursor/rules']]);
  });

  it('lists guides for reviewers, nested guides and skills, and a linked file once (needs POSIX symlinks)', async function () {
    if (process.platform === 'win32') this.skip();
    const guides = [
      'RELEASE.md',
      'REVIEW.md',
      'REVIEWS.md',
      'TESTING.md',
      'docs/contribute.md',
      'packages/ui/CONTRIBUTING.md',
    ];
    const skills = ['.agents/skills/tests/SKILL.md'];
    const others = [
      'docs/review.md',
      'docs/release.md',
      'RELEASES.md',
      'vendor/a/CONTRIBUTING.md',
      '.claude/skills/draft-rules/SKILL.md',
      'skills/a/SKILL.md',
    ];
    const files = ['CLAUDE.md', ...guides, ...skills, ...others];
    const project = createRuleProject(Object.fromEntries(files.map((file) => [file, GUIDELINES])));
    for (const link of ['AGENTS.md', 'GEMINI.md']) fs.symlinkSync('CLAUDE.md', path.join(project.dir, link));
    const sources = JSON.parse(await run(project, 'rules', '--draft', '--json')) as GuidelineSources;
    assert.deepEqual([sources.instructionFiles, sources.guides, sources.skills], [['CLAUDE.md'], guides, skills]);
  });

  it('shows only settings that are valid', async () => {
    const text = await run(createRuleProject(), 'rules', '--draft');
    const blocks = [...text.matchAll(/~~~yaml\n([^]*?)\n~~~/g)]
      .slice(0, 2)
      .flatMap(([, block = '']) => block.split('\n\n'));
    assert.ok(blocks.length > 10);
    const rules = blocks.map((block, index): [string, string] => [
      `.context/rules/r${index}.md`,
      `---\nchecks:\n${block.replaceAll(/^/gm, '  ')}\n---\n# Title\n`,
    ]);
    const output = JSON.parse(await run(createRuleProject(Object.fromEntries(rules)), 'rules', '--json')) as {
      rules: { checks: unknown[] }[];
      problems: unknown[];
    };
    assert.deepEqual([output.problems, output.rules.map(({ checks }) => checks.length)], [[], blocks.map(() => 1)]);
  });

  it('shows a rule file that works as written', async () => {
    const project = createRuleProject({ 'src/a.ts': '// console.log(1)\nconsole.log(2)\n' });
    const [, rule = ''] = /~~~markdown\n([^]*?)~~~/.exec(await run(project, 'rules', '--draft')) ?? [];
    writeFiles(project, { '.context/rules/no-console.md': rule });
    const { violations, problems } = await readCheck(project, '--all');
    assert.deepEqual([violations.map(({ line }) => line), problems], [[2], []]);
  });

  it('is installed as a skill, and removed again', async () => {
    const project = createRuleProject();
    await run(project, 'agent', 'install', '--client', 'claude', 'codex');
    for (const folder of ['.claude', '.agents'])
      assert.match(read(project, `${folder}/skills/draft-rules/SKILL.md`), /^---\nname: draft-rules\n[ -~\n]+$/);
    await run(project, 'agent', 'uninstall');
    assert.deepEqual(fs.readdirSync(project.dir), ['.context']);
  });

  it('is installed through a link to a folder that is missing (needs POSIX symlinks)', async function () {
    if (process.platform === 'win32') this.skip();
    const project = createRuleProject({ '.claude/settings.json': '{}' });
    fs.symlinkSync('../.agents/skills', path.join(project.dir, '.claude/skills'));
    await run(project, 'agent', 'install', '--client', 'claude');
    assert.match(read(project, '.claude/skills/draft-rules/SKILL.md'), /ctx rules --draft/);
  });
});

describe('importing guidelines', () => {
  it('offers to use a folder of rules in place, and imports it only by name', async () => {
    const project = createRuleProject({ '.cursor/rules/forms.mdc': CURSOR_RULE, 'AGENTS.md': GUIDELINES });
    assert.match(await run(project, 'import', '--yes'), /folders: \[\.cursor\/rules\]/);
    assert.doesNotMatch(read(project, '.context/CONVENTIONS.md'), /label/);
    writeFiles(project, { '.context/rules.yml': 'folders: [.cursor/rules]\n' });
    assert.doesNotMatch(await run(project, 'import', '--yes'), /folders:/);
    await run(project, 'import', '.cursor/rules');
    assert.match(read(project, '.context/CONVENTIONS.md'), /label/);
  });

  it('stops offering the folder in the list of rules once a rule has a check', async () => {
    const project = createRuleProject({ '.cursor/rules/forms.mdc': CURSOR_RULE });
    assert.match(await run(project, 'rules'), /folders: \[\.cursor\/rules\]/);
    writeFiles(project, { '.context/rules/labels.md': "---\nforbid: 'placeholder='\n---\n# Use labels\n" });
    const output = await run(project, 'rules');
    assert.match(output, /Use labels/);
    assert.doesNotMatch(output, /folders:/);
  });

  it('repeats a heading only if it limits where the guideline applies', async () => {
    const project = createRuleProject({ 'AGENTS.md': GUIDELINES });
    await run(project, 'import', '--yes');
    const text = read(project, '.context/CONVENTIONS.md');
    assert.deepEqual(text.match(/Section: .*/g), ['Section: Python', 'Section: Python']);
    // Version 0.2.0 repeated every heading, and its imports must not look out of date.
    writeFiles(project, { '.context/CONVENTIONS.md': text.replace(/Log errors once.*/, '$&\n\n  Section: Logging') });
    assert.match(await run(project, 'import', '--changed'), /Added 0 entries, 4 already imported\.\n$/);
  });

  it("reads an ADR's title and date whatever its number looks like", async () => {
    const numbers = ['ADR-XY-001:', 'PAY-ADR-002 -', '[ADR-OPS-3]', 'RFC_API_4.'];
    const records = numbers.map((number, index): [string, string] => [
      `docs/adr/${index}.md`,
      `# ${number} Keep ${index} logs\n\nDate accepted: 2023-11-17\n\n## Context\n\nLost.\n\n## Decision\n\nKeep ${index}.\n`,
    ]);
    const { entries } = JSON.parse(
      await run(createRuleProject(Object.fromEntries(records)), 'import', 'docs/adr', '--json'),
    ) as { entries: { title: string; date: string }[] };
    const found = entries.map(({ title, date }) => `${date.slice(0, 10)} ${title}`);
    assert.deepEqual(
      found.sort(),
      numbers.map((_, index) => `2023-11-17 Keep ${index} logs`),
    );
  });
});
