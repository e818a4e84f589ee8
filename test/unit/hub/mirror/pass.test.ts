/** What a pass publishes, retires and holds back, for real commits and a log in memory. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { deriveRecordId } from '../../../../core/documents/records/identity';
import { sha256 } from '../../../../core/machine/files/sha256';
import type { StoredEntry } from '../../../../core/model/entry/entry';
import { parseRecordContent } from '../../../../core/model/fields/record-content';
import { resolveHubRules } from '../../../../core/rules/following/hub-rules';
import { MAX_ITEMS } from '../../../../hub/mirror/limits';
import type { PassPlan } from '../../../../hub/mirror/messages';
import { inspectProject } from '../../../../hub/mirror/process/read-clone';
import { listTitles, Mirror } from '../../../support/mirror-passes';
import { removeTempDirs, tempDir } from '../../../support/processes';
import { secretSamples } from '../../../support/secret-samples';
import { type Files, formatAdr, newUpstream } from '../../../support/upstream';

const DECISIONS = '.context/DECISIONS.md';
const RULE = '.context/rules/tests.md';
const CRON = 'docs/adr/0001-cron.md';
const QUEUE = 'docs/adr/0002-queue.md';
const SECRET = secretSamples(1)[0]?.text ?? '';

const formatDecision = (title: string, id?: string, text = 'Everyone knows it.'): string =>
  `## [2025-01-05-101500] ${title}\n${id === undefined ? '' : `\n<!-- ctx:id=${id} -->\n`}\n${text}\n\n`;

describe("a mirror's pass", () => {
  after(removeTempDirs);

  describe('the tip always wins', () => {
    it('publishes entries, obsolete records and rules, and follows an edit, a revert and a force-push', async () => {
      const mirror = new Mirror({
        [DECISIONS]: formatDecision('Use REST', 'rest'),
        '.context/TASKS.md': '# Tasks\n\n- [x] Rotate the keys\n',
        [CRON]: formatAdr('Run jobs with cron', undefined, 'Deprecated'),
        [RULE]: 'Add a test for every bug fix\n',
      });
      assert.deepEqual((await mirror.pass()).found, { entries: 2, records: 1, rules: 1 });
      const first = mirror.listShown();
      assert.equal(Object.keys(first).length, 4);
      assert.deepEqual(listTitles((await mirror.pass({ [DECISIONS]: formatDecision('Use gRPC', 'rest') })).versions), [
        'Use gRPC',
      ]);
      const { retired } = await mirror.pass({ [DECISIONS]: '# Decisions\n', [RULE]: undefined });
      assert.deepEqual(retired.map(({ id }) => id).sort(), ['rest', 'rule:tests']);
      mirror.upstream.git('reset', '--hard', 'HEAD~2');
      await mirror.pass();
      assert.deepEqual(mirror.listShown(), first);
    });

    it('reads entry files in any letter case, and names other files with entries', async () => {
      const rest = formatDecision('Use REST', 'rest');
      const mirror = new Mirror({
        '.context/decisions.md': rest,
        '.context/Tasks.md': '# Tasks\n\n- [ ] Rotate the keys\n',
        '.context/learning.md': formatDecision('Walruses need ice'),
      });
      const { versions, problems } = await mirror.pass();
      assert.deepEqual(listTitles(versions).sort(), ['Rotate the keys', 'Use REST']);
      assert.deepEqual(problems, [
        { file: '.context/learning.md', message: 'It is not read. Move its entries to LEARNINGS.md.' },
      ]);

      mirror.upstream.git('mv', '.context/decisions.md', DECISIONS);
      assert.deepEqual((await mirror.pass({ 'README.md': 'Renamed\n' })).versions, []);
    });

    it('publishes no comments, and recognizes what was published or retracted with them', async () => {
      const files = {
        [DECISIONS]: formatDecision('Use REST', 'rest', 'Yes. <!-- walrus -->'),
        [RULE]: '# Test\n\nYes. <!-- walrus -->\n',
      };
      const { versions } = await new Mirror(files).pass();
      assert.equal(versions.length, 2);
      assert.doesNotMatch(JSON.stringify(versions), /walrus/);

      const mirror = new Mirror(files);
      for (const version of versions)
        mirror.store(
          { ...version, content: version.content.replace('Yes.', 'Yes. <!-- walrus -->') },
          'repository@@shop',
        );
      assert.deepEqual((await mirror.pass()).versions, []);
      mirror.retractAll();
      const plan = await mirror.pass();
      assert.deepEqual(plan.versions, []);
      assert.equal(plan.held.length, 2);
    });

    it('publishes an entry without the sections that follow it, and reports each of them', async () => {
      const rest = formatDecision('Use REST', 'rest', 'It is simple.\n\n## Notes\n\nSee the wiki.');
      const utc = formatDecision('Use UTC', 'utc', 'It is simple.\n\n# References\n\nISO 8601');
      const mirror = new Mirror({ [DECISIONS]: `${rest}---\n\n${utc}---\n\n${formatDecision('Use Go', 'go')}` });
      await mirror.pass();
      const { problems } = await mirror.pass({ [DECISIONS]: `${rest}---\n\n${utc}` });
      assert.deepEqual(Object.values(mirror.listShown()).sort(), ['Use REST', 'Use UTC']);
      assert.deepEqual(
        problems.map(({ message }) => /^Line (\d+): This section isn't part of the decision/.exec(message)?.[1]),
        ['7', '19'],
      );
    });

    it("restates a person's version and a merged draft under a new ID, and leaves other drafts alone", async () => {
      const mirror = new Mirror({ [DECISIONS]: formatDecision('Use REST', 'rest') + formatDecision('Use UTC', 'utc') });
      mirror.store({ id: 'rest', type: 'decision', content: 'Use REST\n\nEveryone knows it.' });
      mirror.store({ id: 'utc', type: 'decision', content: 'Use UTC\n\nEveryone knows it.', meta: { draft: 'utc' } });
      mirror.store({ id: 'kafka', type: 'task', content: 'Move to Kafka', meta: { draft: '' } });
      mirror.store({ id: 'old', type: 'learning', content: 'Never committed' });
      const { versions, retired, drafted } = await mirror.pass();
      assert.deepEqual(versions.map(({ supersedes }) => supersedes).sort(), ['old', 'rest', 'utc']);
      assert.deepEqual([retired, drafted], [[], [{ id: 'old', title: 'Never committed' }]]);
      assert.deepEqual(mirror.listShown(), { 1: 'Use REST', 2: 'Use UTC' });
    });

    it('retires a shared entry, ADR or rule only if the branch has deleted it', async () => {
      const kept = { [QUEUE]: formatAdr('Queue'), '.context/rules/kept.md': 'Keep it simple\n' };
      const deleted = {
        [DECISIONS]: formatDecision('Use REST', 'rest') + formatDecision('Use UTC'),
        [CRON]: formatAdr('Cron'),
        [RULE]: 'Add a test\n',
      };
      const { versions } = await new Mirror({ ...deleted, ...kept }).pass();
      for (const wasPushed of [true, false]) {
        const mirror = new Mirror(wasPushed ? { ...deleted, ...kept } : kept);
        for (const { id, type, content } of versions) mirror.store({ id, type, content });
        const { retired, drafted = [] } = await mirror.pass({
          [DECISIONS]: '# Decisions\n',
          [CRON]: undefined,
          [RULE]: undefined,
        });
        assert.deepEqual([retired.length, drafted.length], wasPushed ? [4, 0] : [0, 4]);
        for (const isReviewRequired of [true, false]) {
          const rules = resolveHubRules({ versions: mirror.log, flags: {} }, isReviewRequired);
          assert.equal(rules.get('rule:tests')?.currentVersion, undefined);
        }
      }
    });

    it("makes a draft of what was shared from a .context that isn't committed, until it is merged", async () => {
      const mirror = new Mirror({ [CRON]: formatAdr('Cron') });
      mirror.store({ id: 'rest', type: 'decision', content: 'Use REST\n\nEveryone knows it.' });
      assert.deepEqual([(await mirror.pass()).problems, mirror.listShown()], [[], { 2: 'Cron' }]);
      await mirror.pass({ [DECISIONS]: formatDecision('Use REST', 'rest') });
      assert.deepEqual(mirror.listShown(), { 1: 'Use REST', 2: 'Cron' });
    });

    it('keeps two entries of the tip apart that a draft has linked', async () => {
      const mirror = new Mirror({ [DECISIONS]: formatDecision('Use REST', 'rest') });
      await mirror.pass();
      mirror.store({ id: 'utc', supersedes: 'rest', type: 'decision', content: 'Use UTC', meta: { draft: '' } });
      await mirror.pass({ [DECISIONS]: formatDecision('Use UTC', 'utc') + formatDecision('Use REST', 'rest') });
      assert.deepEqual(mirror.listShown(), { 1: 'Use REST', 3: 'Use UTC' });
    });

    it('keeps the number of an entry without an ID comment when its title changes', async () => {
      const mirror = new Mirror({ [DECISIONS]: formatDecision('Use REST') });
      await mirror.pass();
      mirror.upstream.merge({ [DECISIONS]: formatDecision('Prefer HTTP') });
      await mirror.pass({ [DECISIONS]: formatDecision('Prefer plain JSON') });
      assert.deepEqual(mirror.listShown(), { 1: 'Prefer plain JSON' });
    });

    it('reports what the project follows, and when it stops', async () => {
      const source = newUpstream('platform', { [RULE]: 'Add a test for every bug fix\n' });
      const mirror = new Mirror({ [DECISIONS]: '# Decisions\n' });
      await mirror.ctx('rules', 'follow', source.dir);
      const [report] = (await mirror.pass({})).versions;
      assert.match(report?.id ?? '', /^adoption:platform:/);
      const [ending] = (await mirror.pass({ '.context/rules.yml': undefined })).versions;
      assert.equal(ending?.supersedes, report?.id);
    });
  });

  describe('records', () => {
    const long = 'It retries, and it shows us what is waiting. '.repeat(10);
    const moves: Readonly<Record<string, Files>> = {
      'a new title': { [QUEUE]: formatAdr('Queue all jobs', long) },
      'a new path and title': { [QUEUE]: undefined, 'docs/adr/0007-jobs.md': formatAdr('Queue all jobs', long) },
      'a new path and text': { [QUEUE]: undefined, 'docs/adr/0007-jobs.md': formatAdr('Use a queue', 'Yes.') },
      'a new folder': { docs: undefined, '.decisions/0002-queue.md': formatAdr('Use a queue', long) },
      'a folder that .adr-dir names': {
        docs: undefined,
        '.adr-dir': 'why',
        'why/0002-q.md': formatAdr('Use a queue', long),
      },
    };
    for (const [name, files] of Object.entries(moves)) {
      it(`keeps its number with ${name}`, async () => {
        const mirror = new Mirror({ [QUEUE]: formatAdr('Use a queue', long) });
        await mirror.pass();
        const { publishedIds, problems } = await mirror.pass(files);
        assert.deepEqual([publishedIds.length, problems, Object.keys(mirror.listShown())], [1, [], ['1']]);
      });
    }

    it('dates an undated record by its first commit, also in a folder and after a rename', async () => {
      const text = formatAdr('Use a queue', long).replace(/^Date: .*$/m, '');
      const mirror = new Mirror({ [`api/${QUEUE}`]: text }, { folder: 'api' });
      mirror.upstream.git('commit', '--amend', '--no-edit', '--date=2021-03-04T12:00:00Z');
      const { versions } = await mirror.pass({ [`api/${QUEUE}`]: undefined, [`api/${CRON}`]: text });
      assert.equal(versions[0]?.timestamp.slice(0, 10), '2021-03-04');
    });

    it('keeps the date and author that Git gave a record, without reading the history again', async () => {
      const text = formatAdr('Use a queue').replace(/^Date: .*$/m, '');
      const mirror = new Mirror({ [QUEUE]: text });
      const amend = (...args: string[]): string => mirror.upstream.git('commit', '--amend', '--no-edit', ...args);
      amend('--date=2021-03-04T12:00:00Z', '--author=Ada <ada@example.org>');
      await mirror.pass();
      amend('--reset-author');
      assert.deepEqual((await mirror.pass()).versions, []);
      const [edit] = (await mirror.pass({ [QUEUE]: `${text}\nMore.\n` })).versions;
      const { date, authors } = parseRecordContent(edit?.content ?? '') ?? {};
      assert.deepEqual([date, authors], ['2021-03-04', ['Ada']]);
    });

    for (const [change, file, title, decision] of [
      ['its number', 'docs/adr/0003-queue.md', 'Use a queue', 'Workers take the jobs.'],
      ['its number and title', 'docs/adr/0003-queue.md', 'Queue all jobs', 'Nothing runs inline.'],
      ['its file and text', 'docs/adr/0003-jobs.md', 'Use a queue', 'Nothing runs inline.'],
      ['its file and title', 'docs/adr/0003-jobs.md', 'Queue all jobs', 'Workers take the jobs.'],
    ] as const) {
      it(`continues a draft after a review has changed ${change}`, async () => {
        const branch = new Mirror({ [QUEUE]: formatAdr('Use a queue', 'Workers take the jobs.') });
        const content = (await branch.pass()).versions[0]?.content ?? '';
        const mirror = new Mirror({ 'docs/adr/0002-redis.md': formatAdr('Use Redis') });
        mirror.store({
          id: deriveRecordId({ path: QUEUE, key: '' }, sha256),
          type: 'decision',
          content,
          meta: { draft: '' },
        });
        await mirror.pass();
        await mirror.pass({ [file]: formatAdr(title, decision) });
        assert.deepEqual(mirror.listShown(), { 1: title, 2: 'Use Redis' });
      });
    }

    it('retires a record that is deleted along with its own folder', async () => {
      const mirror = new Mirror({
        'rfcs/0001-a/README.md': formatAdr('Cron'),
        'rfcs/0002-b/README.md': formatAdr('Queue'),
      });
      await mirror.pass();
      assert.deepEqual((await mirror.pass({ 'rfcs/0002-b': undefined })).problems, []);
      assert.deepEqual(mirror.listShown(), { 1: 'Cron' });
    });

    it('gives a new record at a former path an entry of its own', async () => {
      const mirror = new Mirror({ [QUEUE]: formatAdr('Use a queue', long) });
      await mirror.pass();
      await mirror.pass({ [QUEUE]: undefined, 'docs/adr/0003-queue.md': formatAdr('Use a queue', long) });
      await mirror.pass({ [QUEUE]: formatAdr('Use Redis') });
      assert.deepEqual(mirror.listShown(), { 1: 'Use a queue', 3: 'Use Redis' });
    });

    it('wins over a committed copy, which can be deleted unnoticed, and leaves imported guidelines out', async () => {
      const mirror = new Mirror({
        [CRON]: formatAdr('Run jobs with cron'),
        'AGENTS.md': '# Style\n\n- Never use tabs in SQL files\n',
      });
      for (const args of [['init'], ['import', '--yes']]) await mirror.ctx(...args);
      const copy = JSON.parse(await mirror.ctx('list', '--json')) as { entries: StoredEntry[] };
      assert.equal(copy.entries.length, 2);
      const { versions } = await mirror.pass({});
      const { id } = copy.entries.find(({ type }) => type === 'decision') ?? {};
      assert.deepEqual(
        versions.map((version) => version.id),
        [id],
      );
      await mirror.pass({ [CRON]: undefined, 'docs/adr/0001-jobs.md': formatAdr('Run jobs with cron', 'Hourly.') });
      assert.deepEqual(mirror.listShown(), { 1: 'Run jobs with cron' });
      assert.deepEqual((await mirror.pass({ '.context': undefined })).versions, []);
    });

    it('reads only its folder and --records, and skips nested projects', async () => {
      const files = {
        [CRON]: formatAdr('At the root'),
        'api/docs/adr/0001-a.md': formatAdr('Usual folder'),
        'api/why/0001-a.md': '# Named folder\n\nWe keep it.\n',
        'api/sdk/.context/DECISIONS.md': formatDecision('Nested entry'),
        'api/sdk/docs/adr/0001-a.md': formatAdr('Nested record'),
      };
      const { versions, notes } = await new Mirror(files, { folder: 'api' }).pass();
      assert.deepEqual(listTitles(versions), ['Usual folder']);
      assert.deepEqual(notes, [
        { file: 'sdk', message: 'It is a nested project, and is left out. To mirror it too, use --folder api/sdk.' },
      ]);
      const named = new Mirror(files, { folder: 'api', records: ['why'] });
      assert.deepEqual(listTitles((await named.pass()).versions), ['Named folder']);
      await assert.rejects(named.pass({ api: undefined }), /has no folder "api"/);
    });
  });

  describe('bad input is reported, and retires nothing', () => {
    const outside = (): { link: string } => {
      const folder = tempDir('ctx-outside');
      fs.writeFileSync(path.join(folder, '0001-cron.md'), formatAdr('From outside'));
      return { link: folder };
    };
    const rest = formatDecision('Use REST', 'rest');
    const faults: readonly (readonly [string, RegExp, () => Files])[] = [
      [
        DECISIONS,
        /Line 1: Unresolved merge conflict/,
        () => ({ [DECISIONS]: `<<<<<<< a\n${rest}=======\n>>>>>>> b\n` }),
      ],
      [DECISIONS, /never closed/, () => ({ [DECISIONS]: `${formatDecision('Use UTC', 'utc', '```sh')}${rest}` })],
      [DECISIONS, /not UTF-8/, () => ({ [DECISIONS]: Buffer.from(`${rest}café`, 'latin1') })],
      [DECISIONS, /same ID/, () => ({ [DECISIONS]: rest + formatDecision('A copy', 'rest') })],
      [DECISIONS, /larger than/, () => ({ [DECISIONS]: formatDecision('Use REST', 'rest', 'word '.repeat(250_000)) })],
      [DECISIONS, /symbolic link/, () => ({ [DECISIONS]: { link: '../README.md' } })],
      [
        '.context/entries/decision/a.md',
        /isn't read/,
        () => ({ [DECISIONS]: '', '.context/entries/decision/a.md': rest }),
      ],
      ['.context/decisions/api.md', /moved there/, () => ({ [DECISIONS]: '', '.context/decisions/api.md': rest })],
      ['.context', /missing/, () => ({ '.context': undefined })],
      ['.context', /symbolic link/, () => ({ '.context': outside() })],
      [RULE, /Line \d+/, () => ({ [RULE]: '---\nforbid: [\n---\nAdd a test\n' })],
      [RULE, /not UTF-8/, () => ({ [RULE]: Buffer.from('Add a café\n', 'latin1') })],
      [RULE, /symbolic link/, () => ({ [RULE]: { link: '/etc/hostname' } })],
      ['.context/rules.yml', /Line \d+/, () => ({ '.context/rules.yml': 'folders: [', [RULE]: undefined })],
      [CRON, /not UTF-8/, () => ({ [CRON]: Buffer.from(formatAdr('Café'), 'latin1') })],
      [CRON, /larger than/, () => ({ [CRON]: formatAdr('Cron', 'word '.repeat(250_000)) })],
      [CRON, /It is empty/, () => ({ [CRON]: '' })],
      [CRON, /merge conflict/, () => ({ [CRON]: formatAdr('Cron', '<<<<<<< a\nHourly.\n=======\nDaily.\n>>>>>>> b') })],
      [CRON, /symbolic link/, () => ({ [CRON]: { link: path.join(outside().link, '0001-cron.md') } })],
      ['docs/adr', /missing/, () => ({ docs: undefined })],
      ['docs/adr', /symbolic link/, () => ({ 'docs/adr': outside() })],
    ];
    for (const [file, message, createFiles] of faults) {
      it(`${file}: ${message.source}`, async () => {
        const mirror = new Mirror({ [DECISIONS]: rest, [RULE]: 'Add a test\n', [CRON]: formatAdr('Cron') });
        await mirror.pass();
        const { versions, problems } = await mirror.pass({
          ...createFiles(),
          '.decisions/0009-a.md': formatAdr('Unharmed', 'It resembles no other file. '.repeat(20)),
        });
        assert.deepEqual(listTitles(versions), ['Unharmed']);
        assert.ok(
          problems.some((problem) => problem.file === file && message.test(problem.message)),
          JSON.stringify(problems),
        );
      });
    }

    it('reads entry folders in any letter case, and reports entries elsewhere in .context', async () => {
      const { versions, problems } = await new Mirror({
        '.context/Entries/Decisions/a.md': rest,
        '.context/notes/DECISIONS.md': formatDecision('Use UTC', 'utc'),
        '.context/archive/decisions.md': formatDecision('Use SOAP', 'soap'),
      }).pass();
      assert.deepEqual(
        [listTitles(versions), problems.map(({ file }) => file)],
        [['Use REST'], ['.context/notes/DECISIONS.md']],
      );
    });

    it("reports a file whose name isn't recognized because of a control character", async function () {
      if (process.platform === 'win32') return;
      const files = ['.context/entries/decisions/a.md\r', 'docs/adr/0002-queue.md\r', 'docs/adr/0003-utc.m\u001bd'];
      const mirror = new Mirror({
        [CRON]: formatAdr('Cron'),
        'docs/adr/0004-a\nb.md': formatAdr('Logs'),
        'Icon\r': '',
      });
      const { versions, problems } = await mirror.pass(Object.fromEntries(files.map((file) => [file, rest])));
      assert.deepEqual(listTitles(versions), ['Cron', 'Logs']);
      assert.deepEqual(
        problems.map(({ file }) => file),
        files,
      );
    });

    it('retires the records of a folder that has only a README left', async () => {
      const mirror = new Mirror({ [CRON]: formatAdr('Cron') });
      await mirror.pass();
      assert.equal((await mirror.pass({ [CRON]: undefined, 'docs/adr/README.md': 'Moved.' })).retired.length, 1);
    });

    it('rejects a commit with too many files before it has listed them all', async () => {
      const mirror = new Mirror({});
      const { dir: cwd, env, git } = mirror.upstream;
      // Ten folders that are the same tree, six levels deep, have a million files.
      let tree = git('rev-parse', 'HEAD^{tree}').trim();
      for (let depth = 0; depth < 6; depth++) {
        const input = Array.from({ length: 10 }, (_, index) => `040000 tree ${tree}\t${'a'.repeat(30)}${index}\n`).join(
          '',
        );
        tree = execFileSync('git', ['mktree'], { cwd, env, input, encoding: 'utf8' }).trim();
      }
      git('update-ref', 'HEAD', git('commit-tree', '-m', 'many', tree).trim());
      await assert.rejects(mirror.pass(), /list of files is larger than 64 MiB/);
    });

    it('rejects a project with too many entries', async () => {
      const tasks = Array.from({ length: MAX_ITEMS + 1 }, (_, index) => `- [ ] Task ${index}\n`);
      await assert.rejects(new Mirror({ '.context/TASKS.md': tasks.join('') }).pass(), /more than 10000/);
    });
  });

  describe('holding back', () => {
    it('holds a suspected secret, and releases only the text that was allowed', async () => {
      const mirror = new Mirror({ [CRON]: formatAdr('Cron', SECRET) });
      const { versions, held } = await mirror.pass();
      assert.deepEqual([versions, held.map(({ reason, file }) => [reason, file])], [[], [['secret', CRON]]]);
      mirror.allowed.push(...held.map(({ key }) => key));
      assert.equal((await mirror.pass()).versions[0]?.allow_secret, true);
      assert.equal((await mirror.pass({ [CRON]: formatAdr('Cron', `${SECRET}\n\nMore.`) })).held.length, 1);
      mirror.retractAll();
      assert.equal((await mirror.pass({ [CRON]: formatAdr('Cron', SECRET) })).held[0]?.reason, 'withdrawn');
    });

    it("lists a secret in a record's path beside the one in its text, and none twice", async () => {
      const token = `ghp_${'aB3dE6gH9jK2mN5pQ8'.repeat(2)}`;
      const { held } = await new Mirror({
        [`docs/adr/0001-${token}.md`]: formatAdr('Cron', token.replace('aB3', 'zY7')),
      }).pass();
      assert.match(held[0]?.message ?? '', /on line 15, and 1 line that ctx can't locate\.$/);
    });

    it("lists a secret in a record's line of authors once", async () => {
      const text = formatAdr('Cron').replace('\n\n', `\n\nDeciders: ghp_${'aB3dE6gH9jK2mN5pQ8'.repeat(2)}\n\n`);
      const { held } = await new Mirror({ [CRON]: text }).pass();
      assert.match(held[0]?.message ?? '', /on line 3\.$/);
    });

    it("reports a suspect's line in the file", async () => {
      const text = formatAdr('Cron', '<!-- A\nnote -->\n\nLog in with the\npassword: `k9Xq2LmP`\nand wait.');
      const { held } = await new Mirror({ [CRON]: text.replaceAll('\n', '\r\n') }).pass();
      assert.match(held[0]?.message ?? '', /on line 19\.$/);
    });

    const text = 'The customer Initech pays late, so we check every invoice twice. '.repeat(5);
    const changes: Readonly<Record<string, readonly [Files, Files]>> = {
      'an edited entry': [
        { [DECISIONS]: formatDecision('Late', 'late') },
        { [DECISIONS]: formatDecision('Later', 'late') },
      ],
      'an entry that has no line left': [
        { [DECISIONS]: formatDecision('Late', 'late') },
        { [DECISIONS]: formatDecision('Prompt', 'late', 'The invoices show it.') },
      ],
      'an entry with a new heading': [
        { [DECISIONS]: formatDecision('Late') },
        { [DECISIONS]: formatDecision('Check twice') },
      ],
      'a renamed record': [
        { [CRON]: formatAdr('Late', text) },
        { [CRON]: undefined, [QUEUE]: formatAdr('Later', text) },
      ],
      'a renamed rule': [{ [RULE]: text }, { [RULE]: undefined, '.context/rules/late.md': `${text}\n` }],
    };
    for (const [name, [before, after]] of Object.entries(changes)) {
      it(`holds ${name} that was retracted, until it is allowed`, async () => {
        const mirror = new Mirror(before);
        await mirror.pass();
        mirror.retractAll();
        assert.deepEqual((await mirror.pass()).versions, []);
        const { versions, held } = await mirror.pass(after);
        assert.deepEqual([versions, held.map(({ reason }) => reason)], [[], ['withdrawn']]);
        mirror.allowed.push(...held.map(({ key }) => key));
        assert.equal((await mirror.pass()).versions.length, 1);
      });
    }

    /** Returns a mirror whose hub has a record as another parser would have laid it out. */
    async function mirrorWithOtherLayout(file: string): Promise<Mirror> {
      const [version] = (await new Mirror({ [CRON]: file }).pass()).versions;
      assert.ok(version);
      const mirror = new Mirror({ [CRON]: file });
      mirror.store({ ...version, content: version.content.replace('Fire Bob', '*Fire Bob*') }, 'repository@@shop');
      return mirror;
    }

    it('holds a retracted file that comes back, whatever text a parser had made of it', async () => {
      const file = formatAdr('Late', 'Fire Bob');
      const mirror = await mirrorWithOtherLayout(file);
      mirror.retractAll();
      mirror.allowed.push(...(await mirror.pass({ [CRON]: formatAdr('Late', 'Hire Ada') })).held.map(({ key }) => key));
      assert.equal((await mirror.pass()).versions.length, 1);
      const { versions, held } = await mirror.pass({ [CRON]: file.replaceAll('\n', '\r\n') });
      assert.deepEqual([versions, held.length], [[], 1]);
    });

    it("doesn't make news of an unchanged file that is parsed differently, but does of its replacement", async () => {
      const mirror = await mirrorWithOtherLayout(formatAdr('Late', 'Fire Bob'));
      const listTools = ({ versions }: PassPlan) => versions.map(({ meta }) => meta?.tool);
      assert.deepEqual(listTools(await mirror.pass()), ['ctx-mirror-record-reread-backlog']);
      const replacement = formatAdr('Early', 'Keep Bob', 'Accepted. Supersedes ADR 1.');
      assert.doesNotMatch(listTools(await mirror.pass({ [QUEUE]: replacement })).join(), /^$|reread/);
    });

    it("holds a retracted draft's text, but publishes the corrected one", async () => {
      const mirror = new Mirror({ [DECISIONS]: formatDecision('Late', 'late') });
      mirror.store({ id: 'late', type: 'decision', content: 'Late\n\nEveryone knows it.', meta: { draft: '' } });
      mirror.retractAll();
      assert.equal((await mirror.pass()).held.length, 1);
      assert.equal((await mirror.pass({ [DECISIONS]: formatDecision('Retitled', 'late') })).held.length, 1);
      const corrected = formatDecision('Late', 'late').replace('Everyone', 'Nobody');
      assert.deepEqual(listTitles((await mirror.pass({ [DECISIONS]: corrected })).versions), ['Late']);
    });
  });

  it("marks a project's first records as a backlog in any pass, but no later ones", async () => {
    const mirror = new Mirror({ [DECISIONS]: formatDecision('Late', 'late') });
    const listTools = async (count: number, decision: string): Promise<unknown[]> => {
      const names = Array.from({ length: count }, (_, index) => `00${10 + index}-way`);
      const files = Object.fromEntries(names.map((name) => [`docs/adr/${name}.md`, formatAdr(name, decision)]));
      return [...new Set((await mirror.pass(files)).versions.map(({ meta }) => meta?.tool))];
    };
    await mirror.pass();
    assert.deepEqual(await listTools(6, 'We do.'), ['ctx-mirror-record-backlog']);
    assert.deepEqual(await listTools(12, 'We really do.'), ['ctx-mirror-record', 'ctx-mirror-record-news']);
  });

  it('marks a first pass of any size as a backlog, and a record with an old date that is merged later as news', async () => {
    const mirror = new Mirror({ 'docs/adr/0001-new.md': formatAdr('New', 'We do.') });
    const listTools = async (files?: Record<string, string>): Promise<unknown[]> =>
      (await mirror.pass(files)).versions.map(({ meta }) => meta?.tool);
    assert.deepEqual(await listTools(), ['ctx-mirror-record-backlog']);
    assert.deepEqual(await listTools({ 'docs/adr/0002-slow.md': formatAdr('Slow', 'We do.') }), [
      'ctx-mirror-record-news',
    ]);
  });

  it("tells a fork's project file from the repository's own", async () => {
    const { dir } = newUpstream('shop', { '.context/project.yml': 'name: store\norigin: example.org/acme/shop\n' });
    const inspect = async (url: string) => {
      const { recordedName, isCopy } = await inspectProject({ clone: dir, url, folder: '' });
      return [recordedName, isCopy];
    };
    assert.deepEqual(await inspect('git@example.org:acme/shop.git'), ['store', false]);
    assert.deepEqual(await inspect('git@example.org:eve/shop.git'), ['store', true]);
  });
});
