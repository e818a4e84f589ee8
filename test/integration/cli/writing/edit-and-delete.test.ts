/** `ctx add --edit`, `ctx edit`, `ctx delete`, and what `ctx share` and `ctx sync` say, without a terminal. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { type Finished, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';
import { TcpProxy } from '../../../support/tcp-proxy';
import { replacingEditor, scriptEditor } from '../../../support/text-editor';

function assertFails({ code, stdout, stderr }: Finished, expectedCode: number, message: RegExp): void {
  assert.equal(code, expectedCode, stdout + stderr);
  assert.match(stderr, message);
}

describe('editing and deleting (needs a POSIX shell)', () => {
  let hub: HubProcess;
  let project: CliProject;
  let projectCount = 0;
  const runIn = ({ dir, env }: CliProject, editor: NodeJS.ProcessEnv, ...args: string[]): Promise<Finished> =>
    runCommand(args, { cwd: dir, env: { ...env, VISUAL: undefined, EDITOR: undefined, ...editor } });
  const runWith = (editor: NodeJS.ProcessEnv, ...args: string[]): Promise<Finished> => runIn(project, editor, ...args);
  const print = async (...args: string[]): Promise<string> => succeeded(await project.ctx(args)).stdout;
  const listShared = (): string[] =>
    logOf(hub).flatMap(({ origin, content }) => (origin === path.basename(project.dir) ? [content] : []));
  const addDecision = (id: string, ...args: string[]): Promise<string> =>
    print('add', 'decision', `Use ${id}`, '-m', 'It is cheap.', '--id', id, ...args);
  const addRule = (...args: string[]): Promise<string> =>
    print('add', 'rule', 'no-eval', 'Never call eval', '--globs', '*.js', '--forbid', 'eval', ...args);

  before(async function () {
    if (process.platform === 'win32') this.skip();
    hub = await startHub();
  });
  beforeEach(async () => {
    project = await newProject(`shop${++projectCount}`);
    git(project, 'init', '-q');
    await connect(project, hub);
  });
  after(async () => {
    if (process.platform !== 'win32') await hub.stop();
    removeTempDirs();
  });

  it('adds from a template, drops its empty fields, and cancels on an empty or unchanged file', async () => {
    const before = project.read('DECISIONS.md');
    const args = ['add', 'decision', '--edit'];
    for (const script of ['touch "$1"', ': > "$1"']) {
      const editor = scriptEditor(script);
      assertFails(await runWith(editor, ...args), 65, /empty or unchanged/);
      assert.deepEqual(fs.readdirSync(editor['TMPDIR'] ?? ''), ['my editor']);
    }
    assertFails(await runWith(replacingEditor('^..Context..:', '$& Fees rose'), ...args), 65, /needs a title/);
    assertFails(await runWith(scriptEditor('exit 3'), ...args), 78, /exited with 3/);
    for (const editor of [{}, { EDITOR: 'vim' }]) assertFails(await runWith(editor, ...args), 64, /-m or --file/);
    assert.equal(project.read('DECISIONS.md'), before);

    succeeded(await runWith(replacingEditor('^..Rationale..:', '$& Cheap'), ...args, 'Use Stripe', '--share'));
    assert.deepEqual(listShared(), ['Use Stripe\n\n**Rationale**: Cheap']);
  });

  it('keeps the draft if the text is invalid, the editor fails, or the entry changes meanwhile', async () => {
    await addDecision('stripe');
    const file = project.file('DECISIONS.md');
    const failures: readonly (readonly [script: string, code: number, message: RegExp])[] = [
      ['echo \'```\' >> "$1"', 65, /never closed/],
      [String.raw`printf 'f\374r' >> "$1"`, 65, /UTF-8/],
      ['exit 1', 78, /exited with 1/],
      [`echo Meanwhile. >> '${file}'`, 73, /changed in the meantime/],
    ];
    for (const [script, code, message] of failures) {
      const result = await runWith(scriptEditor(`echo Precious. >> "$1"; ${script}`), 'edit', 'stripe');
      assertFails(result, code, message);
      assert.match(fs.readFileSync(/Your text is in (.*)\.$/m.exec(result.stderr)?.[1] ?? '', 'utf8'), /Precious/);
      assert.doesNotMatch(project.read('DECISIONS.md'), /Precious/);
    }
  });

  it('shares an edit only with --share, and sync and share mention it until then', async () => {
    const [, number = ''] = /(#\d+)/.exec(await addDecision('stripe', '--share')) ?? [];
    const { stderr } = succeeded(await runWith(replacingEditor('cheap', 'fast'), 'edit', number));
    assert.match(stderr, /ctx share --id stripe/);
    for (const command of ['sync', 'share']) {
      assert.match(await print(command), /1 edit is not shared.*ctx share --changed/);
      assert.match(await print(command, '--json'), /"unshared_edits":1/);
    }
    assert.equal(listShared().length, 1);
    succeeded(await runWith(replacingEditor('Use stripe$', 'Pay by card'), 'edit', 'stripe', '--share'));
    assert.match(listShared().at(-1) ?? '', /^Pay by card\n\nIt is fast/);
    assert.equal(logOf(hub).at(-1)?.supersedes, 'stripe');
    assert.doesNotMatch((await print('sync')) + (await print('share')), /not shared/);
  });

  it('shares nothing if the edit is canceled', async () => {
    await addDecision('private');
    for (const script of [': > "$1"', 'true']) {
      const { stdout } = succeeded(await runWith(scriptEditor(script), 'edit', 'private', '--share'));
      assert.match(stdout, /Nothing was changed or shared/);
    }
    assert.deepEqual(listShared(), []);
  });

  it('keeps the ID of a hand-written entry that gets a new title', async () => {
    fs.appendFileSync(project.file('CONVENTIONS.md'), '\n## Style\n\n- Indent with tabs\n');
    await print('share', '--type', 'convention');
    const id = logOf(hub).at(-1)?.id ?? '';
    succeeded(await runWith(replacingEditor('Indent with tabs', 'Two spaces everywhere'), 'edit', id, '--share'));
    assert.equal(logOf(hub).at(-1)?.supersedes, id);
    assert.equal(await print('share'), 'The outbox is empty\n');
  });

  it('edits a rule by name, rejects an invalid one, and repairs a broken one', async () => {
    await addRule('--share');
    assertFails(await runWith(replacingEditor('^forbid.*', 'forbid: (eval'), 'edit', 'no-eval'), 65, /Line \d/);
    succeeded(await runWith(replacingEditor('Never call', 'Avoid'), 'edit', 'rule:no-eval', '--share'));
    assert.match(listShared().at(-1) ?? '', /Avoid eval/);
    fs.writeFileSync(project.file('rules/broken.md'), '---\nglobs: "*.js"\nforbid: (x\n---\n# Broken\n');
    succeeded(await runWith(replacingEditor('[(]x', 'x'), 'edit', 'broken'));
    assert.match(project.read('rules/broken.md'), /forbid: x/);
  });

  it("needs --yes only for text that Git doesn't have", async () => {
    const before = project.read('DECISIONS.md');
    await addDecision('stripe');
    await addDecision('adyen');
    assertFails(await project.ctx(['delete', 'stripe']), 64, /--yes/);
    commit(project);
    edit(project, 'DECISIONS.md', 'Use adyen', 'Use Adyen');
    assertFails(await project.ctx(['delete', 'adyen']), 64, /--yes/);
    assertFails(await project.ctx(['retract', 'stripe']), 65, /ctx delete stripe/);
    assert.equal(succeeded(await project.ctx(['delete', 'stripe'])).stderr, '');
    await print('delete', 'adyen', '--yes');
    assert.equal(project.read('DECISIONS.md'), before);
    assertFails(await project.ctx(['delete', 'adyen']), 65, /No entry has the ID/);
  });

  it("doesn't take a mistyped number or a word for the start of an ID", async () => {
    await addDecision('999-nines');
    await addDecision('paypal-for-cards');
    await addRule('--share');
    commit(project);
    for (const word of ['999', '#999', 'paypal', 'rule', 'rule:no-ev'])
      assertFails(await project.ctx(['delete', word, '--yes']), 64, /only the start of the ID/);
    assert.equal(git(project, 'status', '--porcelain'), '');
    await print('delete', 'paypal-f');
    await print('delete', 'rule:no-eval');
  });

  it("deletes an entry's own file", async () => {
    await print('init', '--one-file-per-entry');
    await addDecision('stripe');
    await print('delete', 'stripe', '--yes');
    assert.deepEqual(fs.readdirSync(project.file('entries/decisions')), []);
  });

  it('retires with the shared text, at once or later, and only once', async () => {
    await addDecision('stripe', '--share');
    edit(project, 'DECISIONS.md', 'It is cheap.', 'A private remark.');
    commit(project);
    assert.match(succeeded(await project.ctx(['delete', 'stripe'])).stderr, /ctx delete stripe --share.*ctx retract/s);
    assert.equal(listShared().length, 1);
    assert.match(await print('sync'), /not shared.*ctx status/);
    await print('delete', 'stripe', '--share');
    assert.match(await print('delete', 'stripe', '--share'), /nothing to retire/);
    commit(project);
    await print('share', '--merged');
    assert.match(listShared().slice(1).join('|'), /^Use stripe\n\nIt is cheap\.[^|]*Retired[^|]*$/);
    assert.doesNotMatch(await print('status'), /Deleted locally/);
  });

  it("deletes a rule for its followers, and refuses another project's rule or entry", async () => {
    await addRule('--share');
    await addDecision('theirs', '--share');
    const owner = path.basename(project.dir);
    const follower = await newProject('follower');
    await connect(follower, hub);
    succeeded(await follower.ctx(['rules', 'follow', owner]));
    assertFails(await follower.ctx(['delete', `${owner}/no-eval`, '--yes']), 64, /ctx rules off no-eval/);
    assertFails(await runIn(follower, scriptEditor('true'), 'edit', 'theirs'), 64, /belongs to shop.*ctx flag/);

    await print('rules', 'off', 'no-eval', 'Legacy code', '--path', 'old/');
    await print('delete', 'no-eval', '--yes', '--share');
    assert.doesNotMatch(project.read('rules.yml'), /no-eval/);
    assert.ok(!fs.existsSync(project.file('rules/no-eval.md')));
    assert.match(succeeded(await follower.ctx(['rules', 'update'])).stdout, /removed +no-eval/);
  });

  it('never sends a deleted entry that was queued, or text that a teammate retracted during an outage', async () => {
    await addDecision('leak', '--share');
    await addDecision('spill', '--share');
    commit(project);
    const proxy = await TcpProxy.listen(hub.port);
    try {
      const teammate = clone(project);
      await connect(teammate, { ...hub, address: proxy.address }, ['--client', 'bob@desk']);
      succeeded(await teammate.ctx(['sync']));
      proxy.cuts = Array.from({ length: 100 }, () => 1);
      for (const id of ['leak', 'spill']) await print('retract', id);
      assert.equal((await teammate.ctx(['delete', 'leak', '--share'])).code, 75);
      assert.equal((await runIn(teammate, replacingEditor('cheap', 'fast'), 'edit', 'spill', '--share')).code, 75);
      assert.equal((await teammate.ctx(['add', 'task', 'Use a draft', '--id', 'draft', '--share'])).code, 75);
      proxy.cuts = [];
      assert.match(succeeded(await teammate.ctx(['delete', 'draft', '--yes'])).stdout, /will not be sent/);
      await teammate.ctx(['sync']);
      assertFails(await runIn(teammate, replacingEditor('fast', 'safe'), 'edit', 'spill', '--share'), 65, /retracted/);
      assert.deepEqual(
        listShared().filter((content) => content.includes('Use ')),
        [],
      );
    } finally {
      await proxy.close();
    }
  });

  it('warns that only the last value of a repeated option is used', async () => {
    const ids = ['stripe', 'kafka', 'redis'].flatMap((id) => ['--id', id]);
    const { stdout, stderr } = succeeded(await project.ctx(['add', 'task', 'Rotate the key', ...ids]));
    assert.match(stderr, /--id takes one value, so only the last one is used/);
    assert.match(stdout, /Rotate the key \(redis\)/);
  });

  it('names what was never shared, shares it by type, and warns about an uncommitted rule', async () => {
    await addDecision('stripe');
    await print('add', 'task', 'Rotate the key');
    await addRule();
    assert.match(await print('share'), /3 entries were never shared.*ctx share --type decision,task,rule/);
    assertFails(await project.ctx(['share', 'decision']), 64, /ctx share --type decision/);
    assertFails(await project.ctx(['share', '--changed', '--replace']), 64, /requires --id/);
    await print('share', '--type', 'Decisions, learning');
    assert.match(listShared().join('|'), /^Use stripe[^|]*$/);

    commit(project);
    fs.writeFileSync(project.file('rules/idea.md'), '# Half an idea\n');
    const { stderr } = succeeded(await project.ctx(['share', '--rules']));
    assert.match(stderr, /^ctx: warning: \S+idea\.md has never been committed[^\n]*\n$/);
    assert.match(succeeded(await project.ctx(['share', 'learning', 'No file'])).stderr, /ctx add learning/);
  });

  it('still knows a deleted entry by its number and short ID, and fails if it does nothing', async () => {
    for (const [id, name] of [
      ['0198a2b4-stripe', (sequence: number) => `#${sequence}`],
      ['0198a2b5-adyen', () => '0198a2b5'],
    ] as const) {
      await print('add', 'decision', `Use ${id}`, '-m', `${id} is cheap.`, '--id', id, '--share');
      commit(project);
      const reference = name(logOf(hub).length);
      await print('delete', reference);
      assertFails(await project.ctx(['delete', reference]), 65, /--share/);
      assert.match(await print('delete', reference, '--share'), /Retired as/);
      await print('retract', reference);
    }
  });
});
