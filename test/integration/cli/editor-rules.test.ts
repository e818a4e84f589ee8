/** Tests the editor's rule service and update checks against a real hub and the CLI, without starting VS Code. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { projectPaths } from '../../../core/client/project/project-directory';
import { createIgnoredCheck } from '../../../extension/project/ignored-check';
import { renderChanges } from '../../../extension/rules/changes-page-html';
import { mergeMatchLists } from '../../../extension/rules/match-lists';
import { MatchSearch } from '../../../extension/rules/match-search';
import { RuleOperations } from '../../../extension/rules/rule-operations';
import { RuleServiceClient } from '../../../extension/rules/service-client';
import { SourceChecks } from '../../../extension/rules/source-checks';
import { toDraftDefinition } from '../../../extension/rules/suggestions';
import { matchPickedEntries } from '../../../extension/share/unshared-entries';
import {
  listRuleTitles,
  newRepository,
  readProjectFile,
  snapshotRuleFiles,
  TIMESTAMP_RULE,
  writeProjectFile,
  writeRule,
} from '../../support/followed-rules';
import { commit } from '../../support/git';
import { type HubProcess, startHub } from '../../support/hub-process';
import { CTX, hasGit, removeTempDirs, tempDir, until } from '../../support/processes';
import { type CliProject, connect, logOf, newProject, projectAt, succeeded } from '../../support/projects';
import { story } from '../../support/story';

const operationsFor = ({ env }: CliProject): RuleOperations => new RuleOperations(env, new AbortController().signal);

describe('rules in the editor', function () {
  this.timeout(120_000);
  after(removeTempDirs);

  story('following a hub project', () => {
    let hub: HubProcess;
    let platform: CliProject;
    let shop: CliProject;
    let operations: RuleOperations;
    let checks: SourceChecks;
    let failNextCheck = false;

    async function share(title: string): Promise<void> {
      writeRule(platform, 'timestamptz', TIMESTAMP_RULE.replace(/^# .*/m, `# ${title}`));
      succeeded(await platform.ctx(['share', '--id', 'rule:timestamptz']));
    }
    const track = async (): Promise<void> => checks.track((await operations.load(shop.dir)).sources);
    const pendingWith = (text: string) =>
      until(
        `an update shows "${text}"`,
        () => checks.updates.find((update) => JSON.stringify(update).includes(text)),
        60_000,
      );

    before(async () => {
      hub = await startHub();
      [platform, shop] = [await newProject('platform'), await newProject('shop')];
      for (const project of [platform, shop]) await connect(project, hub);
      succeeded(await shop.ctx(['connection', 'subscribe', 'task']));
      operations = operationsFor(shop);
      checks = new SourceChecks({
        paths: projectPaths(shop.dir),
        env: shop.env,
        fetchUpdate: (source) => {
          if (!failNextCheck) return operations.checkSource(shop.dir, source);
          failNextCheck = false;
          return Promise.reject(new Error('timed out'));
        },
        mayFetchGit: () => true,
        onChange: () => undefined,
      });
    });

    after(async () => {
      checks.dispose();
      await hub.stop();
    });

    it('writes nothing before the review, and only the reviewed text after it', async () => {
      await share('First');
      const update = await operations.fetchSource(shop.dir, 'platform');
      assert.equal(update?.summary, '1 rule from platform');
      const { notes, rules } = operations.describeOffer(shop.dir, 'platform');
      assert.match(notes.join(), /working copy/);
      assert.equal(rules[0]?.title, 'First');
      assert.deepEqual(snapshotRuleFiles(shop), {});
      await share('Second');
      assert.ok(await operations.accept(shop.dir, update));
      assert.deepEqual(await listRuleTitles(shop), { 'platform/timestamptz': 'First' });
    });

    it('finds updates outside the subscription, and rejects a review that is out of date', async () => {
      const pinned = snapshotRuleFiles(shop);
      await track();
      const second = await pendingWith('# Second');
      assert.equal(second.summary, 'platform updated 1 rule');
      assert.match(second.changes[0]?.oldText ?? '', /# First/);
      failNextCheck = true;
      await share('Third');
      const third = await pendingWith('# Third');
      assert.equal(failNextCheck, false, 'the update was found although a check failed');
      assert.equal(await operations.accept(shop.dir, second), false);
      assert.deepEqual(snapshotRuleFiles(shop), pinned);

      await share('Fourth');
      succeeded(await shop.ctx(['rules', 'update']));
      assert.equal(await operations.accept(shop.dir, third), false);
      await track();
      assert.deepEqual(checks.updates, []);
    });

    it("shows a flag's reason as text, so that it can't become a link or an image", async () => {
      const reason = '` ![x](https://example.org/x.png) <b>';
      await share('Fourth!');
      const blog = await newProject('blog');
      await connect(blog, hub);
      succeeded(await blog.ctx(['flag', String(logOf(hub).at(-1)?.sequence), 'outdated', reason]));
      const update = await operations.fetchSource(shop.dir, 'platform');
      assert.ok(update);
      assert.match(renderChanges(update), /timestamptz was flagged: \S+ marked this outdated: ` !\[x\].* &#60;b&#62;/);
    });

    it('marks a deleted rule as deleted, and notices that a picked rule has changed', async () => {
      const list = async () => (await operationsFor(platform).findUnshared(platform.dir, 'platform')).entries;
      const shared = readProjectFile(platform, '.context/rules/timestamptz.md');
      writeRule(platform, 'timestamptz', `${shared}\nAn edit.\n`);
      const picked = await list();
      const again = await list();
      assert.deepEqual(
        picked.map(({ state }) => state),
        ['edited'],
      );
      assert.deepEqual(matchPickedEntries(picked, again), { unchanged: again, changed: [] });
      fs.rmSync(platform.file('rules/timestamptz.md'));
      const deleted = await list();
      writeRule(platform, 'timestamptz', shared);
      assert.deepEqual(
        deleted.map(({ state }) => state),
        ['deleted'],
      );
      assert.deepEqual(matchPickedEntries(picked, deleted), { unchanged: [], changed: deleted });
      assert.deepEqual(matchPickedEntries([], deleted), { unchanged: [], changed: [] });
    });

    it("warns about a retracted rule without showing the rule's text", async () => {
      succeeded(await platform.ctx(['retract', 'rule:timestamptz']));
      const update = await pendingWith('stays in your Git history');
      assert.deepEqual(update.withdrawn, ['platform/timestamptz']);
      assert.doesNotMatch(JSON.stringify(update), /Fourth/);
    });

    it('keeps the pinned rules and reports the failure while the hub is down', async () => {
      await hub.stop();
      await until('the check fails', () => checks.getStatus('platform').error);
      await operations.load(shop.dir);
      assert.deepEqual(
        operations.matchFile(shop.dir, 'db/a.sql').map(({ title }) => title),
        ['Fourth'],
      );
    });
  });

  it('follows two Git repositories that have the same name, with no hub', async function () {
    if (!hasGit) this.skip();
    const shop = await newProject('shop');
    const operations = operationsFor(shop);
    await assert.rejects(operations.listOffers(shop.dir), { code: 'config' });
    for (const title of ['One', 'Two']) {
      const source = await newRepository('standards');
      writeProjectFile(source, 'sql/a.md', `# ${title}\n`);
      commit(source);
      const update = await operations.fetchSource(shop.dir, source.dir, 'sql');
      assert.ok(update && (await operations.accept(shop.dir, update)));
      assert.equal(await operations.fetchSource(shop.dir, source.dir, 'sql'), undefined);
    }
    assert.deepEqual(await listRuleTitles(shop), { 'standards/a': 'One', 'standards-2/a': 'Two' });
  });

  it('follows only the chosen rules, and writes nothing to a new project before that', async function () {
    if (!hasGit) this.skip();
    const source = await newRepository('standards');
    writeRule(source, 'timestamptz', TIMESTAMP_RULE);
    writeRule(source, 'brief', '# Be brief\n');
    commit(source);
    const shop = projectAt(tempDir(), tempDir());
    writeProjectFile(shop, 'a.sql', 'at TIMESTAMP\n');
    const operations = operationsFor(shop);
    await assert.rejects(operations.listOffers(shop.dir), { code: 'config' });
    const update = await operations.fetchSource(shop.dir, source.dir);
    assert.ok(update);
    const counts = (await operations.countOfferMatches(shop.dir, 'standards')).map((matches) => matches?.count);
    const names = operations.describeOffer(shop.dir, 'standards').rules.map(({ name }) => name);
    assert.deepEqual(
      [names, counts],
      [
        ['brief', 'timestamptz'],
        [undefined, 1],
      ],
    );
    assert.deepEqual(fs.readdirSync(shop.dir), ['a.sql']);
    succeeded(await shop.ctx(['init']));
    assert.ok(await operations.accept(shop.dir, update, ['timestamptz']));
    assert.deepEqual(Object.keys(await listRuleTitles(shop)), ['standards/timestamptz']);
    assert.equal(await operations.checkSource(shop.dir, 'standards'), undefined, 'no update is pending');
  });

  it('counts the matches in unsaved text instead of those in the saved file', async () => {
    const shop = await newProject('shop');
    writeRule(shop, 'no-drop', "---\nglobs: '*.sql'\nforbid: DROP\n---\n# Never drop\n");
    for (const file of ['a.sql', 'b.sql']) writeProjectFile(shop, file, 'DROP\n');
    const unsaved = [
      { file: 'a.sql', text: '\nDROP\nDROP\n' },
      { file: 'notes.txt', text: 'DROP\n' },
    ];
    const operations = operationsFor(shop);
    const saved = await operations.findMatches(shop.dir, { id: 'no-drop' }, ['a.sql', 'notes.txt']);
    const edited = await operations.findUnsavedMatches(shop.dir, { id: 'no-drop' }, unsaved);
    assert.ok(saved && edited);
    const { count, listed } = mergeMatchLists(saved, edited);
    assert.deepEqual(
      [count, listed.map(({ file, line }) => `${file}:${line}`)],
      [3, ['a.sql:2', 'a.sql:3', 'b.sql:1']],
    );
  });

  it('counts the matches again after a change on disk, but only if the rule covers it', async function () {
    if (!hasGit) this.skip();
    const shop = await newRepository('shop');
    writeRule(shop, 'no-drop', "---\nglobs: '*.sql'\nforbid: DROP\n---\n# Never drop\n");
    writeProjectFile(shop, '.gitignore', 'build/\n');
    const operations = operationsFor(shop);
    let searchCount = 0;
    const call = (method: keyof RuleOperations, ...args: unknown[]): unknown => {
      if (method === 'findMatches') searchCount++;
      return Reflect.apply(operations[method].bind(operations), undefined, args);
    };
    const search = new MatchSearch({ call } as Pick<RuleServiceClient, 'call'>);
    const query = { root: shop.dir, reference: { id: 'no-drop' }, rule: { checks: [], globs: [] }, unsaved: [] };
    const countAfterChange = async (...files: string[]): Promise<unknown> => {
      for (const file of files) search.recordChange(path.join(shop.dir, file));
      return { matches: (await search.find(query))?.count, searches: searchCount };
    };
    assert.deepEqual(await countAfterChange(), { matches: 0, searches: 1 });

    for (const file of ['build/a.sql', 'server.log']) writeProjectFile(shop, file, 'DROP\n');
    assert.deepEqual(await countAfterChange('build/a.sql', 'server.log', '../other'), { matches: 0, searches: 1 });
    writeProjectFile(shop, 'db/a.sql', 'DROP\n');
    assert.deepEqual(await countAfterChange('db'), { matches: 1, searches: 2 });
    fs.rmSync(path.join(shop.dir, 'db'), { recursive: true });
    assert.deepEqual(await countAfterChange('db'), { matches: 0, searches: 3 });
    writeProjectFile(shop, '.gitignore', '');
    assert.deepEqual(await countAfterChange('.gitignore'), { matches: 1, searches: 4 });
  });

  it("shows a draft's matches without writing it, and lists a convention once after it has become a rule", async () => {
    const shop = await newProject('shop');
    const title = 'Never use `console.log`';
    const files = { 'AGENTS.md': `## Logging\n\n- ${title}\n`, 'a.ts': 'console.log(1)\n', 'b.py': 'console.log(1)\n' };
    for (const [file, text] of Object.entries(files)) writeProjectFile(shop, file, text);
    const operations = operationsFor(shop);
    const definition = toDraftDefinition({ title, body: '', globs: ['*.ts'], pattern: String.raw`console\.log` });
    const { matches, text } = await operations.previewDraft(shop.dir, definition, 'This project');
    assert.deepEqual([matches?.listed.map(({ file }) => file), fs.existsSync(shop.file('rules'))], [['a.ts'], false]);

    succeeded(await shop.ctx(['import', 'AGENTS.md']));
    assert.equal(fs.readFileSync(await operations.create(shop.dir, definition), 'utf8'), text);
    const { entries } = await operations.findUnshared(shop.dir, 'shop');
    assert.deepEqual(
      entries.map(({ kind }) => kind),
      ['rule'],
    );
  });

  it('warns once about a pattern that makes Git ignore the written files', async function () {
    if (!hasGit) this.skip();
    const shop = await newRepository('shop');
    const warnings: string[] = [];
    const check = createIgnoredCheck((message) => warnings.push(message));
    await check(projectPaths(shop.dir), ['.context/rules/a.md']);
    writeProjectFile(shop, '.gitignore', '.context/\n');
    for (const name of ['b', 'c']) await check(projectPaths(shop.dir), [`.context/rules/${name}.md`]);
    assert.deepEqual(warnings, [
      'Git ignores .context/rules/b.md, so it won\'t be committed. Remove or narrow the pattern ".context/" in .gitignore:1.',
    ]);
  });

  describe('the service process', () => {
    it('creates a rule without replacing another, and says why a rule is off for a file', async () => {
      const shop = await newProject('shop');
      writeRule(shop, 'use-utc', TIMESTAMP_RULE);
      succeeded(await shop.ctx(['rules', 'off', 'use-utc', 'Frozen schema', '--path', 'legacy/']));
      const service = new RuleServiceClient(path.join(path.dirname(CTX), 'rules-service.js'), (message) =>
        assert.fail(message),
      );
      try {
        const text = { title: 'Use UTC', body: '', scope: 'always', severity: 'warning' } as const;
        const definition = { ...text, globs: [], checks: [], examples: { pass: [], fail: [] } };
        assert.equal(await service.call('create', shop.dir, definition), shop.file('rules/use-utc-2.md'));
        assert.equal(readProjectFile(shop, '.context/rules/use-utc.md'), TIMESTAMP_RULE);
        await assert.rejects(
          service.call('create', shop.dir, { ...definition, checks: [{ kind: 'forbid', value: '(' }] }),
          { code: 'bad_data' },
        );
        const rules = await service.call('matchFile', shop.dir, 'legacy/a.sql');
        assert.deepEqual(
          rules.map(({ id, severity, off }) => [id, severity, off]),
          [
            ['use-utc-2', undefined, undefined],
            ['use-utc', 'error', 'Off for legacy/: Frozen schema'],
          ],
        );
      } finally {
        service.dispose();
      }
    });

    it('fails the waiting call when it crashes, and starts again for the next one', async () => {
      const script = path.join(tempDir(), 'service.js');
      fs.writeFileSync(
        script,
        "process.on('message', ({ id, args }) => args[0] === 'crash' ? process.exit(3) : process.send({ id, result: [] }));",
      );
      const service = new RuleServiceClient(script, (message) => assert.fail(message));
      try {
        await assert.rejects(service.call('listOffers', 'crash'), /exit code 3/);
        assert.deepEqual(await service.call('listOffers', 'shop'), []);
      } finally {
        service.dispose();
      }
    });
  });
});
