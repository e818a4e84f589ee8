/**
 * `ctx review` uses Git history, replacements and age to find entries that may be stale. Users and agents confirm or
 * retire those entries, and readers in other projects see the result.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { clone, git } from '../../../support/git';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../../../support/projects';
import { story } from '../../../support/story';

interface Listed {
  readonly id: string;
  readonly title: string;
  readonly content: string;
  readonly standing: string;
  readonly why?: readonly string[];
  readonly flag?: { readonly kind: string };
  readonly replaced_for?: readonly { readonly project: string }[];
}

const DECISIONS = `# Decisions

## [2026-03-01] Payments are retried in one place

**Status**: Accepted

**Context**: Three services retried on their own.

**Rationale**: One place can be tuned.

**Consequence**: New callers use \`src/http/retry.ts\`.

---

## [2026-02-01] Errors have codes

**Context**: \`src/old-errors.ts\` had only texts.

**Rationale**: Codes can be searched.

**Consequence**: Every error in \`src/errors.ts\` has one.

---

## [2026-01-01] Remove the legacy client

**Context**: Nobody calls it.

**Rationale**: Less code.

**Consequence**: We delete \`src/legacy.ts\`.
`;
const timeOf = (date: string): string => `${date.includes('T') ? date : `${date}T12:00:00`}Z`;

const CONVENTIONS = `# Conventions

## Code

- Dates are written by \`src/dates.ts\`
- Names are in English
`;

story('ctx review (needs Git)', () => {
  let hub: HubProcess;
  let shop: CliProject;
  let web: CliProject;

  const answer = async (project: CliProject, ...args: readonly string[]): Promise<readonly Listed[]> =>
    (JSON.parse(succeeded(await project.ctx([...args, '--json'])).stdout) as { entries: Listed[] }).entries;
  const titlesOf = (entries: readonly Listed[]): readonly string[] => entries.map(({ title }) => title);
  /** @param date `YYYY-MM-DD`, optionally followed by `THH:MM:SS` */
  const commit = (date: string, change: () => void): void => {
    change();
    const dated = { ...shop, env: { ...shop.env, GIT_COMMITTER_DATE: timeOf(date), GIT_AUTHOR_DATE: timeOf(date) } };
    git(dated, 'add', '-A', 'src', '.context/DECISIONS.md', '.context/CONVENTIONS.md');
    git(dated, 'commit', '-qm', 'change');
  };
  const write = (file: string, text: string): void => {
    fs.mkdirSync(path.dirname(path.join(shop.dir, file)), { recursive: true });
    fs.writeFileSync(path.join(shop.dir, file), text);
  };

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
    shop = await newProject('shop');
    web = await newProject('web');
    for (const project of [shop, web]) await connect(project, hub);
    git(shop, 'init', '-q');
    commit('2026-03-02', () => {
      for (const name of ['http/retry', 'errors', 'old-errors', 'legacy', 'dates']) {
        write(`src/${name}.ts`, `export const ${name.replace(/\W/g, '')} = '${name.repeat(20)}';\n`);
      }
      write('.context/DECISIONS.md', DECISIONS);
      write('.context/CONVENTIONS.md', CONVENTIONS);
    });
    commit('2026-04-01', () => {
      for (const name of ['http/retry', 'old-errors', 'legacy']) fs.rmSync(path.join(shop.dir, `src/${name}.ts`));
      fs.renameSync(path.join(shop.dir, 'src/dates.ts'), path.join(shop.dir, 'src/time.ts'));
    });
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('finds only entries whose code was deleted or moved', async () => {
    const found = await answer(shop, 'review');
    assert.deepEqual(
      found.map(({ title, why }) => [title, why]),
      [
        ['Payments are retried in one place', ['Referenced file deleted on 2026-04-01: src/http/retry.ts.']],
        ['Dates are written by `src/dates.ts`', ['Referenced file moved: src/dates.ts, now src/time.ts.']],
      ],
    );
  });

  it('stops reporting a confirmed entry, and shows a retired one as obsolete to readers', async () => {
    const [payments, dates] = await answer(shop, 'review');
    assert.ok(payments && dates);
    succeeded(await shop.ctx(['connection', 'publish', '--id', payments.id]));
    assert.match(succeeded(await shop.ctx(['review', 'confirm', dates.id])).stdout, /^Confirmed: Dates are written/);
    const { stdout } = succeeded(await shop.ctx(['review', 'retire', payments.id, 'The gateway: it retries now']));
    assert.match(stdout, /^Retired: Payments .*The change was shared\.$/m);
    assert.deepEqual(await answer(shop, 'review'), []);
    assert.match(shop.read('CONVENTIONS.md'), /^- Dates are .*\n\n {2}\*\*Confirmed\*\*: 20\d\d-\d\d-\d\d\n- Names/m);
    assert.match(shop.read('DECISIONS.md'), /^\*\*Status\*\*: Retired on 20.*: The gateway: it retries now$/m);
    succeeded(await web.ctx(['connection', 'sync']));
    const [received] = await answer(web, 'list', 'decision', '--hub');
    assert.deepEqual([received?.title, received?.standing], ['Payments are retried in one place', 'past']);
  });

  it("warns readers in other projects that an entry's code was deleted, until the entry is confirmed", async () => {
    const title = 'Connections come from `src/pool.ts`';
    const file = shop.file('CONVENTIONS.md');
    commit('2026-05-01', () => {
      write('src/pool.ts', 'export const pool = [];\n');
      fs.appendFileSync(file, `- ${title}\n`);
    });
    const own = (await answer(shop, 'list', 'convention', '--local')).find((entry) => entry.title === title);
    assert.ok(own);
    succeeded(await shop.ctx(['connection', 'publish', '--id', own.id]));
    commit('2026-06-01', () => fs.rmSync(path.join(shop.dir, 'src/pool.ts')));
    const publish = ['connection', 'publish', '--changed'];
    const doubt = 'Referenced file deleted on 2026-06-01: src/pool.ts.';
    assert.ok(succeeded(await shop.ctx([...publish, '--dry-run'])).stderr.includes(doubt));
    assert.match(succeeded(await shop.ctx(publish)).stdout, /pool\.ts` \(not confirmed\)$/m);
    const read = async (): Promise<Listed | undefined> => {
      succeeded(await web.ctx(['connection', 'sync']));
      return (await answer(web, 'list', 'convention', '--hub')).find((entry) => entry.title === title);
    };
    const doubted = await read();
    assert.equal(doubted?.standing, 'holds');
    assert.equal(doubted.content, `${title}\n\n**Not confirmed**: ${doubt}`);
    assert.match(succeeded(await web.ctx(['show', doubted.id])).stdout, /^## Convention .* · not confirmed$/m);
    assert.match(succeeded(await web.ctx(['list', 'convention'])).stdout, /\[not confirmed\] Connections/);
    assert.match(succeeded(await shop.ctx(publish)).stdout, /^No changes to share/);
    succeeded(await shop.ctx(['review', 'confirm', own.id]));
    assert.match((await read())?.content ?? '', /^Connections.*\n\n\*\*Confirmed\*\*: \d{4}-\d\d-\d\d$/);
  });

  it('detects code deleted later on the same day that an entry was written or confirmed', async () => {
    const file = shop.file('CONVENTIONS.md');
    const names = ['before', 'after', 'confirmed', 'together', 'timed', 'late'];
    const remove = (name: string): void => fs.rmSync(path.join(shop.dir, `src/${name}.ts`));
    const decision = (time: string, name: string): string =>
      `\n## [2026-07-01${time}] Day: \`src/${name}.ts\`\n\n**Rationale**: It works.\n`;
    const before = [shop.read('DECISIONS.md'), shop.read('CONVENTIONS.md')] as const;
    commit('2026-06-30', () => names.forEach((name) => write(`src/${name}.ts`, `export const ${name} = 1;\n`)));
    commit('2026-07-01T08:00:00', () => {
      remove('before');
      fs.appendFileSync(file, '- Day: `src/before.ts`\n- Day: `src/after.ts`\n');
      fs.appendFileSync(file, '- Day: `src/confirmed.ts`\n\n  **Confirmed**: 2026-07-01\n');
      fs.appendFileSync(shop.file('DECISIONS.md'), decision('', 'together') + decision('-000001', 'timed'));
    });
    commit('2026-07-01T09:00:00', () => {
      ['after', 'confirmed', 'together', 'timed', 'late'].forEach(remove);
      fs.appendFileSync(shop.file('DECISIONS.md'), decision('-235959', 'late'));
    });
    const found = titlesOf(await answer(shop, 'review')).filter((title) => title.startsWith('Day: '));
    assert.deepEqual(
      found.toSorted(),
      ['after', 'confirmed', 'timed', 'together'].map((name) => `Day: \`src/${name}.ts\``),
    );
    commit('2026-07-02', () => {
      write('.context/DECISIONS.md', before[0]);
      write('.context/CONVENTIONS.md', before[1]);
    });
  });

  it('marks replaced local entries in their file, and only annotates replaced entries from other projects', async () => {
    succeeded(await shop.ctx(['add', 'decision', 'Use moment.js', ...DECISION_FIELDS, '--share']));
    succeeded(await web.ctx(['connection', 'sync']));
    const [foreign] = (await answer(web, 'list', 'decision', '--hub')).filter(({ title }) => title === 'Use moment.js');
    assert.ok(foreign);
    succeeded(
      await web.ctx(['add', 'decision', 'Use date-fns', ...DECISION_FIELDS, '--replaces', foreign.id, '--share']),
    );
    const [own] = await answer(web, 'list', 'decision', '--local');
    assert.ok(own);
    succeeded(await web.ctx(['add', 'decision', 'Use Temporal', ...DECISION_FIELDS, '--replaces', own.id, '--share']));
    const standings = (await answer(web, 'list', 'decision')).map(({ title, standing }) => [title, standing]);
    assert.deepEqual(standings.toSorted(), [
      ['Payments are retried in one place', 'past'],
      ['Use Temporal', 'holds'],
      ['Use date-fns', 'past'],
      ['Use moment.js', 'holds'],
    ]);
    succeeded(await shop.ctx(['connection', 'sync']));
    const [moment] = (await answer(shop, 'list', 'decision', '--local')).filter(
      ({ title }) => title === 'Use moment.js',
    );
    assert.deepEqual([moment?.standing, moment?.replaced_for?.map(({ project }) => project)], ['holds', ['web']]);
    const [doubt] = await answer(shop, 'review');
    assert.match(doubt?.why?.join() ?? '', /^web switched to a different entry on 20\d\d-\d\d-\d\d: "Use date-fns"\.$/);
  });

  it('shows the owner a flag on an edited entry, and lets them resolve it', async () => {
    succeeded(await shop.ctx(['add', 'decision', 'Logs are JSON', ...DECISION_FIELDS, '--share']));
    const flagOf = async (project: CliProject): Promise<string | undefined> =>
      (await answer(project, 'list', 'decision')).find(({ title }) => title === 'Logs are JSON')?.flag?.kind;
    const [first] = (await answer(shop, 'list', 'decision')).filter(({ title }) => title === 'Logs are JSON');
    assert.ok(first);
    succeeded(await shop.ctx(['review', 'confirm', first.id]));
    succeeded(await web.ctx(['connection', 'sync']));
    // The first version's ID resolves to the newest version.
    succeeded(await web.ctx(['flag', first.id, 'wrong', 'They are text']));
    assert.equal(await flagOf(web), 'wrong', 'it shows at once');
    succeeded(await shop.ctx(['connection', 'sync']));
    const [doubt] = await answer(shop, 'review');
    assert.deepEqual([doubt?.id, doubt?.why?.length], [first.id, 1]);
    assert.match(doubt?.why?.[0] ?? '', /^Flagged: \S+ marked this wrong: They are text\.$/);
    succeeded(await shop.ctx(['review', 'confirm', first.id]));
    assert.equal(await flagOf(shop), undefined);
    succeeded(await web.ctx(['connection', 'sync']));
    assert.equal(await flagOf(web), undefined);
  });

  it("does not change another project's entry, and explains who owns it and what to do", async () => {
    const [foreign] = await answer(web, 'list', 'decision', '--hub');
    assert.ok(foreign);
    const answers = ['review', '--questions', '--answers', '-'];
    for (const [args, input] of [
      [['review', 'confirm', foreign.id]],
      [['review', 'retire', foreign.id.slice(0, -2), 'Not ours']],
      [answers, `${foreign.id}\tWhy?\n`],
    ] as const) {
      const { code, stderr } = await web.ctx(args, input);
      assert.equal(code, 64, stderr);
      assert.match(stderr, /This (?:entry|decision) belongs to shop.*To tell its owner: ctx /);
      if (args[1] === 'confirm') assert.match(stderr, /ctx reply/);
      if (args[1] === 'retire') assert.match(stderr, /ctx flag/);
    }
    assert.match((await web.ctx(['review', 'confirm', 'none'])).stderr, /No entry has the ID "none"/);
  });

  it('lets an agent review entries, and changes only the ones it specifies', async () => {
    const agent = await startAgent(shop);
    const text = await agent.call('review_team_knowledge', {});
    assert.match(text, /^Entries 1 to \d of \d\. 1 may be stale/);
    const errors = (await answer(shop, 'list', 'decision')).find(({ title }) => title === 'Errors have codes');
    assert.ok(errors !== undefined && text.includes(errors.id));
    assert.match(text, /\n\nAlready marked as obsolete:\n[^]*Payments are retried/);
    const before = shop.read('DECISIONS.md');
    await agent.call('update_team_entry', {
      id: errors.id,
      questions: ['How do I name a failure?', 'Numbers for faults?'],
    });
    const added = '\n\n**Questions**: How do I name a failure? Numbers for faults?';
    const at = before.indexOf('\n\n---', before.indexOf('Errors have codes'));
    assert.equal(shop.read('DECISIONS.md'), before.slice(0, at) + added + before.slice(at));
    assert.match(await agent.refusal('update_team_entry', { id: errors.id }), /Nothing to update/);
    await agent.close();
  });

  it('search questions match an entry, can be added in batches, and are hidden from agents', async () => {
    const missing = await answer(shop, 'review', '--questions');
    const names = missing.find(({ title }) => title === 'Names are in English');
    assert.ok(names && !titlesOf(missing).includes('Errors have codes'));
    const lines = `${names.id}\tWhich tongue do identifiers use?\tMay I write German?\n`;
    succeeded(await shop.ctx(['review', '--questions', '--answers', '-'], lines));
    const [hit] = await answer(shop, 'search', 'German identifiers tongue');
    assert.deepEqual(
      [hit?.title, hit?.content.includes('**Questions**: Which tongue')],
      ['Names are in English', true],
    );
    assert.doesNotMatch(succeeded(await shop.ctx(['agent'])).stdout, /Which tongue|\*\*Questions/);
    const wrong = await shop.ctx(['review', '--questions', '--answers', '-'], `${names.id}\n`);
    assert.equal(wrong.code, 65);
    assert.match(wrong.stderr, /line 1, has no question/);
  });

  it('ctx add writes questions, files and replacements to entries of every type', async () => {
    const notes = ['--question', 'Who calls?', '--question', 'Which client?', '--about', 'src/errors.ts'];
    for (const type of ['task', 'convention', 'learning']) {
      const fields =
        type === 'learning' ? ['--context', 'It broke', '--lesson', 'Look first', '--application', 'Look'] : [];
      succeeded(await web.ctx(['add', type, `A ${type} with notes`, ...fields, ...notes]));
      const [entry] = (await answer(web, 'list', type, '--local')).filter(({ title }) => title.endsWith('notes'));
      assert.match(
        entry?.content ?? '',
        /\n\n\*\*Questions\*\*: Who calls\? Which client\?\n\n\*\*About\*\*: src\/errors\.ts$/,
      );
    }
  });

  it('shows the owner and readers that another project replaced an entry, even an edited one', async () => {
    succeeded(await shop.ctx(['add', 'decision', 'Amounts are integers', ...DECISION_FIELDS, '--share']));
    const owned = await answer(shop, 'list', 'decision', '--local');
    const first = owned.find(({ title }) => title === 'Amounts are integers')?.id ?? '';
    succeeded(await shop.ctx(['review', '--questions', '--answers', '-'], `${first}\tCents or euros?\n`));
    succeeded(await web.ctx(['connection', 'sync']));
    const [foreign] = (await answer(web, 'list', 'decision', '--hub')).filter(
      ({ title }) => title === 'Amounts are integers',
    );
    assert.notEqual(foreign?.id, first);
    const other = ['add', 'decision', 'Amounts are decimals', ...DECISION_FIELDS, '--replaces', foreign?.id ?? ''];
    succeeded(await web.ctx([...other, '--share']));
    succeeded(await shop.ctx(['connection', 'sync']));
    const doubts = (await answer(shop, 'review')).filter(({ title }) => title === 'Amounts are integers');
    assert.match(doubts[0]?.why?.join() ?? '', /^web switched to a different entry/);
    for (const [project, id] of [
      [shop, first],
      [web, foreign?.id ?? ''],
    ] as const) {
      const { stdout } = succeeded(await project.ctx(['list', 'decision']));
      assert.match(stdout, /\[replaced by web\] Amounts are integers/);
      assert.match(succeeded(await project.ctx(['show', id])).stdout, /^note: +web switched to a different entry on/m);
    }
    succeeded(await shop.ctx(['review', 'confirm', first]));
    assert.ok(!titlesOf(await answer(shop, 'review')).includes('Amounts are integers'), 'its owner has answered');
  });

  it('confirming undoes a retirement, but is rejected for an entry that is obsolete for another reason', async () => {
    const project = await newProject('alone');
    succeeded(await project.ctx(['add', 'decision', 'Use UTC', ...DECISION_FIELDS, '--id', 'utc']));
    succeeded(await project.ctx(['add', 'convention', 'Use tabs', '--id', 'tabs']));
    for (const id of ['utc', 'tabs']) succeeded(await project.ctx(['review', 'retire', id, 'A slip']));
    succeeded(await project.ctx(['review', 'confirm', 'utc', 'tabs']));
    assert.deepEqual(
      (await answer(project, 'list')).map(({ standing }) => standing),
      ['holds', 'holds'],
    );
    assert.match((await project.ctx(['review', 'retire', 'utc', '--by', 'utc'])).stderr, /cannot replace itself/);
    succeeded(await project.ctx(['add', 'decision', 'Use TAI', ...DECISION_FIELDS, '--replaces', 'utc']));
    const before = project.read('DECISIONS.md');
    const { code, stderr } = await project.ctx(['review', 'confirm', 'utc']);
    assert.deepEqual([code, project.read('DECISIONS.md')], [65, before]);
    assert.match(stderr, /"Use UTC" is retired or replaced/);
  });

  it('changes nothing if a questions file has an invalid line', async () => {
    const [entry] = await answer(shop, 'review', '--questions');
    const { code } = await shop.ctx(['review', '--questions', '--answers', '-'], `${entry?.id}\tWhy?\nnone\tHow?\n`);
    assert.equal(code, 65);
    assert.equal((await answer(shop, 'review', '--questions'))[0]?.id, entry?.id);
  });

  it('follows a file through its history, and ignores test data and files that Git now ignores', async () => {
    const named = ['src/twice.ts', 'src/moved.ts', 'settings.xml', 'src/fixtures/order.json', 'src/local.json'];
    const move = (from: string, to: string): void => void git(shop, 'mv', `src/${from}.ts`, `src/${to}.ts`);
    commit('2026-08-01', () => {
      for (const file of named) write(file.includes('/') ? file : `src/testdata/${file}`, `${file}\n`.repeat(9));
      fs.appendFileSync(shop.file('CONVENTIONS.md'), named.map((file) => `- Look: \`${file}\`\n`).join(''));
    });
    commit('2026-08-02', () => ['twice', 'moved'].forEach((name) => move(name, `${name}-2`)));
    commit('2026-08-03', () => {
      move('twice-2', 'twice-3');
      git(shop, 'rm', '-q', 'src/moved-2.ts', 'src/testdata/settings.xml', 'src/fixtures/order.json');
      git(shop, 'rm', '-q', '--cached', 'src/local.json');
      write('src/.gitignore', 'local.json\n');
    });
    const found = (await answer(shop, 'review')).filter(({ title }) => title.startsWith('Look: '));
    assert.deepEqual(
      found.flatMap(({ why }) => why),
      [
        'Referenced file deleted on 2026-08-03: src/moved.ts.',
        'Referenced file deleted on 2026-08-03: src/fixtures/order.json.',
        'Referenced file moved: src/twice.ts, now src/twice-3.ts.',
      ],
    );
  });

  it('detects deleted code in a partial clone without old file contents', async () => {
    commit('2026-09-01', () => {
      write('src/queue.ts', 'export const queue = [];\n');
      fs.appendFileSync(shop.file('DECISIONS.md'), '\n## [2026-09-01] Jobs wait in `src/queue.ts`\n\nIn order.\n');
    });
    commit('2026-09-03', () => {
      fs.rmSync(path.join(shop.dir, 'src/queue.ts'));
      write('src/jobs.ts', 'export function run() {}\n');
    });
    git(shop, 'config', 'uploadpack.allowFilter', 'true');
    const partial = clone(shop, { words: ['--filter=blob:none'] });
    assert.match(git(partial, 'rev-list', '--objects', '--missing=print', 'HEAD'), /^\?/m);
    assert.ok(titlesOf(await answer(partial, 'review')).includes('Jobs wait in `src/queue.ts`'));
  });
});
