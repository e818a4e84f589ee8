/**
 * Tests `ctx init`, `add`, `list`, `show` and `search` the way users and agents run them, checking exit codes, output
 * and files.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { parseContext } from '../../../../core/model/context-files/parse';
import { mirrorEntries } from '../../../support/mirror';
import { removeTempDirs, tempDir, userEnv, type Finished } from '../../../support/processes';
import { runCommand } from '../../../support/run-command';
import { shared } from '../../../support/shared-entry';

interface Place {
  readonly dir: string;
  readonly env: NodeJS.ProcessEnv;
  readonly run: (args: readonly string[], stdin?: string) => Promise<Finished>;
  readonly read: (name: string) => string;
}

async function project(): Promise<Place> {
  const dir = path.join(tempDir(), 'shop');
  fs.mkdirSync(dir);
  const env = userEnv(tempDir('home'));
  const run = (args: readonly string[], stdin = ''): Promise<Finished> => runCommand(args, { cwd: dir, env, stdin });
  const { code, stderr } = await run(['init']);
  assert.equal(code, 0, stderr);
  return { dir, env, run, read: (name) => fs.readFileSync(path.join(dir, '.context', name), 'utf8') };
}

const DECISION = ['--context', 'Clocks differ', '--rationale', 'Simple', '--consequence', 'Convert for display'];

function ok({ code, stdout, stderr }: Finished): string {
  assert.equal(code, 0, stderr);
  return stdout;
}

/**
 * Checks that a failed command returns the expected exit code, prints its error only to standard error, and says what
 * to do next.
 */
function fails({ code, stdout, stderr }: Finished, expected: number, message: RegExp): void {
  assert.equal(code, expected, stderr);
  assert.equal(stdout, '');
  assert.match(stderr, message);
}

interface Listed {
  readonly id: string;
  readonly title: string;
  readonly line: number;
  readonly file: string;
  readonly source: string;
}

const listed = (stdout: string): readonly Listed[] => {
  const answer = JSON.parse(stdout) as { schemaVersion: number; kind: string; entries: Listed[] };
  assert.deepEqual([answer.schemaVersion, answer.kind], [1, 'entries']);
  return answer.entries;
};

describe('ctx on local files', () => {
  let place: Place;
  before(async () => {
    place = await project();
  });
  after(removeTempDirs);

  it('init creates four files, makes no other change visible to Git, and is idempotent', async () => {
    const { dir, run, read } = await project();
    for (const name of ['DECISIONS.md', 'LEARNINGS.md', 'CONVENTIONS.md', 'TASKS.md']) assert.match(read(name), /^# /);
    assert.deepEqual(fs.readdirSync(dir), ['.context']);
    assert.equal(read('hub/.gitignore'), '*\n');
    ok(await run(['add', 'task', 'Keep me']));
    const before = read('TASKS.md');
    assert.match((await run(['init'])).stderr, /already exists/);
    assert.equal(read('TASKS.md'), before);
  });

  it('init uses the repository root, and other commands explain what to do outside a project', async () => {
    const dir = tempDir();
    const deep = path.join(dir, 'a', 'b');
    fs.mkdirSync(deep, { recursive: true });
    fs.mkdirSync(path.join(dir, '.git'));
    const env = userEnv(tempDir('home'));
    for (const args of [['list'], ['add', 'task', 'Some thing'], ['show', 'x'], ['search', 'x']]) {
      fails(await runCommand(args, { cwd: deep, env }), 78, /ctx init/);
    }
    ok(await runCommand(['init'], { cwd: deep, env }));
    assert.ok(fs.existsSync(path.join(dir, '.context', 'TASKS.md')));
    ok(await runCommand(['add', 'task', 'From below'], { cwd: deep, env }));
  });

  it('adds all four types with either command syntax', async () => {
    const { run, read } = place;
    const learning = ['--context', 'It hung', '--lesson', 'Sockets stay', '--application', 'Heartbeats'];
    const cases = [
      ['decision', ...DECISION],
      ['learning', ...learning],
      ['convention', '--section', 'Naming'],
      ['task', '--section', 'Security', '--priority', 'high'],
    ] as const;
    for (const [type, ...flags] of cases) {
      const file = {
        decision: 'DECISIONS.md',
        learning: 'LEARNINGS.md',
        convention: 'CONVENTIONS.md',
        task: 'TASKS.md',
      }[type];
      for (const [words, title] of [
        [['add', type], `Verb first ${type}`],
        [[type, 'add'], `Noun first ${type}`],
      ] as const) {
        const said = ok(await run([...words, title, ...flags]));
        const entry = parseContext(type, read(file)).entries.find((candidate) => candidate.title === title);
        assert.ok(entry?.id !== undefined);
        assert.ok(said.includes(entry.id) && said.includes(`.context/${file}:`.replaceAll('/', path.sep)), said);
        assert.match(entry.id, /^[0-9a-f]{8}-[0-9a-f]{4}-7/);
      }
    }
    assert.match(
      read('TASKS.md'),
      /\n### Security\n\n- \[ \] Verb first task #priority:high #added:\d{4}-\d{2}-\d{2}-\d{6} <!-- ctx:id=/,
    );
    assert.match(read('CONVENTIONS.md'), /\n## Naming\n\n- Verb first convention .*\n- Noun first convention /);
    const decisions = parseContext('decision', read('DECISIONS.md')).entries;
    assert.equal(decisions[0]?.title, 'Noun first decision', 'the newest is first');
  });

  it('rejects a title alone and placeholders, identifies the flag, and writes nothing', async () => {
    const { run, read } = place;
    const before = read('DECISIONS.md');
    fails(await run(['add', 'decision', 'No fields']), 65, /--context, --rationale, --consequence/);
    for (const empty of ['', '  ', 'TBD']) fails(await run(['decision', 'add', 'No text', '-m', empty]), 65, /-m/);
    for (const empty of ['TBD', 'n/a', '...', '[why]']) {
      const args = ['add', 'decision', 'With a gap', '--context', 'x y', '--rationale', empty, '--consequence', 'z w'];
      fails(await run(args), 65, /--rationale/);
    }
    fails(await run(['add', 'decision', 'tbd', ...DECISION]), 65, /title/);
    assert.equal(read('DECISIONS.md'), before);
  });

  it('reports invalid arguments and flags as usage errors', async () => {
    const { run } = place;
    fails(await run(['add', 'idea', 'x']), 64, /unknown command 'idea'/);
    fails(await run(['add', 'task', 'x y', '--lesson', 'no']), 64, /unknown option '--lesson'/);
    fails(await run(['add', 'task', 'x y', '--priority']), 64, /argument missing/);
    fails(await run(['add', 'task']), 64, /title/);
    fails(await run(['list', 'ideas']), 64, /decision, learning, convention, task/);
    fails(await run(['frobnicate']), 64, /unknown command/);
    fails(await run(['show']), 64, /missing required argument/);
    fails(await run([]), 64, /Usage: ctx/);
    fails(await run(['add', 'task', 'x y', '--priority', 'very high']), 65, /--priority/);
    fails(await run(['add', 'task', 'x y', '--id', 'no spaces']), 65, /--id must be/);
    fails(await run(['add', 'convention', 'x y', '--section', 'Themes']), 65, /Themes/);
  });

  it('reads entries from Markdown, JSON and standard input, with flags taking precedence', async () => {
    const { dir, run, read } = await project();
    fs.writeFileSync(
      path.join(dir, 'd.md'),
      '# From a file\n\n**Context**: one\n\n**Rationale**:\n- two\n\n**Consequence**: three\n',
    );
    ok(await run(['add', 'decision', '--file', 'd.md', '--consequence', 'four']));
    assert.match(read('DECISIONS.md'), /\] From a file\n[^]*\*\*Rationale\*\*:\n- two\n\n\*\*Consequence\*\*: four\n/);
    const json = { title: 'From JSON', context: 'a b', lesson: 'c d', application: 'e f', id: 'own-id' };
    fs.writeFileSync(path.join(dir, 'l.json'), JSON.stringify(json));
    ok(await run(['learning', 'add', '--json-file', 'l.json']));
    assert.match(read('LEARNINGS.md'), /From JSON\n\n<!-- ctx:id=own-id -->/);
    ok(await run(['add', 'task', '-', '--section', 'S'], 'From stdin\n\nwith more\n'));
    assert.match(read('TASKS.md'), /- \[ \] From stdin #added.*\n\n {2}with more\n/);
    ok(await run(['add', 'convention', 'Title given', '--file', '-'], 'all of it is body'));
    assert.match(read('CONVENTIONS.md'), /- Title given <!-- .*\n\n {2}all of it is body\n/);
    ok(await run(['add', 'task', '--json-file', '-'], '{"title":"JSON from stdin","priority":"low"}'));
    assert.match(read('TASKS.md'), /JSON from stdin #priority:low/);
  });

  it('reports errors in Markdown and JSON input', async () => {
    const { dir, run } = place;
    fails(await run(['add', 'task', '--file', 'missing.md']), 74, /missing\.md: no such file/);
    fails(await run(['add', 'task', '--json-file', '-'], '{"title":'), 65, /not valid JSON/);
    fails(await run(['add', 'task', '--json-file', '-'], '[]'), 65, /one JSON object/);
    fails(await run(['add', 'task', '--json-file', '-'], '{"title":"a b","lesson":"x"}'), 65, /no field "lesson"/);
    fails(await run(['add', 'task', '--json-file', '-'], '{"title":1}'), 65, /must be a string/);
    fails(await run(['add', 'task', '--json-file', 'x', '--file', 'y']), 64, /cannot be used with/);
    fails(await run(['add', 'task', '-', '--file', 'y']), 64, /standard input/);
    fs.writeFileSync(path.join(dir, 'latin1.md'), Buffer.from([0x61, 0xe9]));
    fails(await run(['add', 'task', '--file', 'latin1.md']), 65, /not UTF-8/);
    fails(await run(['add', 'task', 'Hides the rest', '--file', '-'], '<!-- open'), 65, /unclosed/);
  });

  it('prints one line for add --json, and the same location when an ID is repeated', async () => {
    const { run, read } = await project();
    const args = ['add', 'task', 'Same thing', '--id', 'same', '--json'];
    const first = JSON.parse(ok(await run(args))) as Record<string, unknown>;
    assert.equal(first['kind'], 'added');
    assert.equal(first['schemaVersion'], 1);
    assert.equal(first['added'], true);
    const text = read('TASKS.md');
    assert.deepEqual(JSON.parse(ok(await run(args))), { ...first, added: false });
    assert.equal(read('TASKS.md'), text);
    fails(await run(['add', 'task', 'Other thing', '--id', 'same']), 65, /different content/);
  });

  it('explains why it cannot write to a file, and leaves the file unchanged', async () => {
    const { dir, run } = await project();
    const file = path.join(dir, '.context', 'TASKS.md');
    fs.chmodSync(file, 0o444);
    fails(await run(['add', 'task', 'Some thing']), 73, /read-only/);
    fs.chmodSync(file, 0o644);
    fs.writeFileSync(file, Buffer.from([0xff, 0xfe, 0x41, 0x00]));
    fails(await run(['add', 'task', 'Some thing']), 65, /not UTF-8/);
    assert.deepEqual(fs.readFileSync(file), Buffer.from([0xff, 0xfe, 0x41, 0x00]));
    fs.rmSync(file);
    fs.mkdirSync(file);
    fails(await run(['add', 'task', 'Some thing']), 73, /folder/);
  });

  it('lists, shows and searches, as text and as JSON', async () => {
    const { run } = await project();
    ok(await run(['add', 'decision', 'Store times in UTC', ...DECISION, '--id', 'd-1']));
    ok(await run(['add', 'task', 'Rotate the key', '--section', 'Security', '--id', 't-1']));
    assert.match(
      ok(await run(['list'])),
      /^d-1 {2}decision .*Store times in UTC\nt-1 {2}task .*\[ \] Rotate the key\n$/,
    );
    assert.deepEqual(
      listed(ok(await run(['list', 'tasks', '--json']))).map(({ id }) => id),
      ['t-1'],
    );
    assert.equal(ok(await run(['task', 'list'])), ok(await run(['list', 'task'])));
    const shown = ok(await run(['show', 't-']));
    assert.match(shown, /section: +Security\n[^]*file: .*TASKS\.md:\d+\n\nRotate the key\n$/);
    const entry = JSON.parse(ok(await run(['show', 'd-1', '--json']))) as { entry: { content: string } };
    assert.match(entry.entry.content, /^Store times in UTC\n\n\*\*Status\*\*: Accepted/);
    assert.match(ok(await run(['search', 'UTC', 'clocks'])), /^d-1 /);
    assert.match(ok(await run(['search', 'security'])), /^t-1 /);
    assert.deepEqual(listed(ok(await run(['search', 'nothing like it', '--json']))), []);
    fails(await run(['show', 'nope']), 65, /No entry has the ID/);
    fails(await run(['search', ' ']), 64, /at least one word/);
    const empty = await (await project()).run(['list']);
    assert.deepEqual([empty.code, empty.stdout], [0, '']);
  });

  it('lists cached entries after local ones', async () => {
    const { dir, env, run } = await project();
    ok(await run(['add', 'decision', 'Own decision', ...DECISION]));
    const foreign = shared('f-1', { content: 'Foreign\n\nwords', timestamp: '2026-01-02T03:04:05Z' });
    await mirrorEntries(dir, env, [{ ...foreign, origin: 'other', client: 'ada@laptop', sequence: 7 }]);
    assert.match(ok(await run(['list'])), /Own decision\nf-1 {35}decision {4}2026-01-02 {2}other {2}Foreign\n$/);
    const whole =
      /^## Decision 7 · `other` · `ada@laptop` · 2026-01-02\n\n````text\nForeign\n\nwords\n````\n\nid: +f-1\nfile: .*decisions\.jsonl:1\n$/;
    for (const id of ['7', 'f-1']) assert.match(ok(await run(['show', id])), whole);
    assert.deepEqual(
      listed(ok(await run(['list', '--hub', '--json']))).map(({ id }) => id),
      ['f-1'],
    );
    assert.deepEqual(
      listed(ok(await run(['list', '--local', '--json']))).map(({ source }) => source),
      ['local'],
    );
    fails(await run(['list', '--local', '--hub']), 64, /cannot be used with/);
  });

  it('preserves CRLF, a byte order mark and a missing final newline', async () => {
    const { dir, run } = await project();
    const file = path.join(dir, '.context', 'TASKS.md');
    const text = '\uFEFF# Tasks\r\n\r\n### General\r\n\r\n- [ ] old';
    fs.writeFileSync(file, text);
    ok(await run(['add', 'task', 'New one', '--id', 'n']));
    const next = fs.readFileSync(file, 'utf8');
    assert.ok(next.startsWith(text));
    assert.match(next.slice(text.length), /^\r\n- \[ \] New one #added:[\d-]+ <!-- ctx:id=n -->$/);
  });

  it('saves locally, warns, and exits with 75 when an entry cannot be shared', async () => {
    const { run, read } = await project();
    const { code, stdout, stderr } = await run(['add', 'task', 'Share me', '--share', '--id', 's-1']);
    assert.equal(code, 75, stderr);
    assert.match(stdout, /^Added task to /);
    assert.match(stderr, /saved locally, not shared/);
    assert.match(read('TASKS.md'), /Share me/);
    const json = await run(['add', 'task', 'Share me too', '--share', '--json']);
    assert.equal(json.code, 75);
    const answer = JSON.parse(json.stdout) as { added: boolean; share: { state: string } };
    assert.equal(answer.added, true);
    assert.notEqual(answer.share.state, 'shared');
  });

  it('prints help with examples', async () => {
    const { run } = place;
    for (const args of [
      ['--help'],
      ['add', '--help'],
      ['add', 'decision', '--help'],
      ['task', 'add', '--help'],
      ['list', '--help'],
      ['help'],
      ['help', 'add', 'task'],
      ['help', 'hub', 'start'],
    ]) {
      assert.match(ok(await run(args)), /Usage: ctx/);
    }
    assert.match(ok(await run(['--help'])), /Examples:/);
    const alone = await run([]);
    assert.equal(alone.code, 64);
    assert.match(alone.stderr, /Usage: ctx/);
    assert.match(ok(await run(['add', 'learning', '--help'])), /--lesson[^]*Exit codes[^]*Example:/);
    assert.match(ok(await run(['--version'])), /^\d+\.\d+\.\d+\n$/);
    assert.equal(ok(await run(['-V'])), ok(await run(['--version'])));
  });

  it('searches a file with more entries than the maximum number of function arguments', async () => {
    const { dir, run } = await project();
    fs.writeFileSync(path.join(dir, '.context', 'TASKS.md'), `${'- [ ] one\n'.repeat(150_000)}- [ ] needle\n`);
    assert.match(ok(await run(['search', 'needle'])), /needle/);
  });
});
