/** Tests the editor's operations on rules and its update checks against a real hub and the CLI, without starting VS Code. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { mock } from 'node:test';
import { RE2JS } from 're2js';
import { CancellationTokenSource } from 'vscode-languageserver';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { OPERATION_REQUEST, RULES_CHANGED_NOTIFICATION } from '../../../../extension/language/rules/editor-protocol';
import { WatchedProjects } from '../../../../extension/language/rules/watched-projects';
import { createIgnoredCheck } from '../../../../extension/project/ignored-check';
import { RuleOperationsClient } from '../../../../extension/rules/operations-client';
import { layOutChanges } from '../../../../extension/rules/rule-layout';
import { type OperationContext, RuleOperations } from '../../../../extension/rules/rule-operations';
import { SourceChecks } from '../../../../extension/rules/source-checks';
import { toRuleDefinition } from '../../../../extension/rules/suggestions';
import { matchPickedEntries } from '../../../../extension/share/unshared-entries';
import {
  listRuleTitles,
  newRepository,
  readProjectFile,
  snapshotRuleFiles,
  TIMESTAMP_RULE,
  writeProjectFile,
  writeRule,
} from '../../../support/followed-rules';
import { commit } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { LspEditor } from '../../../support/lsp-editor';
import { printArticle } from '../../../support/print-html';
import { hasGit, removeTempDirs, tempDir, until } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, projectAt, succeeded } from '../../../support/projects';
import { story } from '../../../support/story';

const projects = new WatchedProjects({ rulesChanged: () => undefined, gitChanged: () => undefined });
const { signal } = new AbortController();
const usedRoots = new Set<string>();
function operationsFor({ dir, env }: CliProject, overrides: Partial<OperationContext> = {}): RuleOperations {
  usedRoots.add(dir);
  return new RuleOperations({ projects, env, signal, trusts: () => true, isBusy: () => false, ...overrides });
}
const NO_DROP = "---\nglobs: '*.sql'\nforbid: DROP\n---\n# Never drop\n";

describe('rules in the editor', function () {
  this.timeout(120_000);
  after(() => {
    // Wine can't delete a folder that is being watched.
    for (const root of usedRoots) projects.release(root);
    projects.keepOnly(() => false);
    removeTempDirs();
  });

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
      platform = await newProject('platform');
      shop = await newProject('shop');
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

    it("reads the share states of a project's rules without compiling them again, and sees an edit", async () => {
      const readStates = async (): Promise<unknown[]> =>
        Object.values(await operationsFor(platform).readShares(platform.dir)).map((share) => share?.state);
      await operationsFor(platform).load(platform.dir);
      const compile = mock.method(RE2JS, 'compile');
      try {
        assert.deepEqual([await readStates(), compile.mock.callCount()], [['shared'], 0]);
        writeRule(platform, 'timestamptz', TIMESTAMP_RULE);
        assert.deepEqual(await readStates(), ['edited']);
        assert.ok(compile.mock.callCount() > 0);
      } finally {
        compile.mock.restore();
      }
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
      assert.match(
        printArticle(layOutChanges(update)),
        /timestamptz was flagged: \S+ marked this outdated: ` !\[x\].* &#60;b&#62;/,
      );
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
      assert.deepEqual(update.withheld, ['platform/timestamptz']);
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

  it('follows two Git repositories that have the same name, with no hub (needs Git)', async function () {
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

  it('follows only the chosen rules, and writes nothing to a new project before that (needs Git)', async function () {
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

  it('counts the matches in the files that ctx check reads (needs Git)', async function () {
    if (!hasGit) this.skip();
    const shop = await newRepository('shop');
    writeRule(shop, 'no-drop', NO_DROP.replace('DROP', '{ pattern: DROP, skip: [generated] }'));
    const files = { '.gitignore': 'build/\n', '.gitattributes': 'made.sql linguist-generated\n' };
    for (const [file, text] of Object.entries(files)) writeProjectFile(shop, file, text);
    for (const file of ['b.sql', 'build/a.sql', 'made.sql', 'a.txt']) writeProjectFile(shop, file, 'DROP\n');
    writeProjectFile(shop, 'db/a.sql', '\n  DROP\n'.repeat(300));
    const matches = await operationsFor(shop).findMatches(shop.dir, { id: 'no-drop' });
    assert.deepEqual([matches?.count, matches?.isComplete, matches?.listed.length], [301, true, 200]);
    assert.deepEqual(matches?.listed[1], { file: 'db/a.sql', line: 2, column: 3, endColumn: 7, text: 'DROP' });
  });

  it('pauses a search while diagnostics are due, and stops it when it is canceled', async () => {
    const shop = await newProject('shop');
    writeRule(shop, 'no-drop', NO_DROP);
    writeProjectFile(shop, 'a.sql', '');
    let isBusy = true;
    let askCount = 0;
    const operations = operationsFor(shop, { isBusy: () => ++askCount > 0 && isBusy });
    const cancellation = new CancellationTokenSource();
    const searches = [undefined, cancellation.token].map((token) =>
      operations.findMatches(shop.dir, { id: 'no-drop' }, token),
    );
    await until('the searches wait', () => askCount > 6);
    // A search that hadn't waited would have read the file already.
    writeProjectFile(shop, 'a.sql', 'DROP\n');
    cancellation.cancel();
    isBusy = false;
    const [finished, canceled] = await Promise.all(searches);
    assert.deepEqual([finished?.count, canceled], [1, undefined]);
  });

  it('deletes a rule with its exceptions and its index line, unless its file changed during the question', async () => {
    const shop = await newProject('shop');
    writeRule(shop, 'no-drop', NO_DROP);
    succeeded(await shop.ctx(['rules', 'off', 'no-drop', 'Frozen', '--path', 'legacy/']));
    assert.match(readProjectFile(shop, 'AGENTS.md'), /\*\.sql/);
    const operations = operationsFor(shop);
    const deleteRule = async (editMeanwhile: () => void): Promise<readonly string[]> => {
      const plan = await operations.plan(shop.dir, { kind: 'delete', id: 'rule:no-drop' });
      editMeanwhile();
      return (await operations.delete(shop.dir, plan)).warnings;
    };
    await assert.rejects(
      deleteRule(() => writeRule(shop, 'no-drop', `${NO_DROP}\nData is lost.\n`)),
      /was changed/,
    );
    assert.deepEqual(await deleteRule(() => undefined), []);
    const { rules, problems } = await operations.load(shop.dir);
    assert.deepEqual([rules, problems], [[], []]);
  });

  it("shows a new rule's matches without writing it, and lists a convention once after it has become a rule", async () => {
    const shop = await newProject('shop');
    const title = 'Never use `console.log`';
    const files = { 'AGENTS.md': `## Logging\n\n- ${title}\n`, 'a.ts': 'console.log(1)\n', 'b.py': 'console.log(1)\n' };
    for (const [file, text] of Object.entries(files)) writeProjectFile(shop, file, text);
    const operations = operationsFor(shop);
    const definition = toRuleDefinition({ title, body: '', globs: ['*.ts'], pattern: String.raw`console\.log` });
    const { matches, text } = await operations.previewNewRule(shop.dir, definition, 'This project');
    assert.deepEqual([matches?.listed.map(({ file }) => file), fs.existsSync(shop.file('rules'))], [['a.ts'], false]);

    succeeded(await shop.ctx(['import', 'AGENTS.md']));
    assert.equal(fs.readFileSync(await operations.create(shop.dir, definition), 'utf8'), text);
    const { entries } = await operations.findUnshared(shop.dir, 'shop');
    assert.deepEqual(
      entries.map(({ kind }) => kind),
      ['rule'],
    );
  });

  it('warns once about a pattern that makes Git ignore the written files (needs Git)', async function () {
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

  describe('in the language server', () => {
    let editor: LspEditor;
    let operations: RuleOperationsClient;
    before(async () => {
      editor = await new LspEditor().initialize({ initializationOptions: { extension: { trustedFolders: [] } } });
      operations = new RuleOperationsClient((request) => editor.connection.sendRequest(OPERATION_REQUEST, request));
    });
    after(() => editor.stop());

    it('creates a rule without replacing another, says why a rule is off for a file, and turns it on if trusted', async () => {
      const shop = await newProject('shop');
      writeRule(shop, 'use-utc', TIMESTAMP_RULE);
      succeeded(await shop.ctx(['rules', 'off', 'use-utc', 'Frozen schema', '--path', 'legacy/']));
      const definition = toRuleDefinition({ title: 'Use UTC', body: '', globs: [], pattern: '' });
      assert.equal(await operations.call('create', shop.dir, definition), shop.file('rules/use-utc-2.md'));
      assert.equal(readProjectFile(shop, '.context/rules/use-utc.md'), TIMESTAMP_RULE);
      await assert.rejects(
        operations.call('create', shop.dir, { ...definition, checks: [{ kind: 'forbid', value: '(' }] }),
        { code: 'bad_data' },
      );
      const rules = await operations.call('matchFile', shop.dir, 'legacy/a.sql');
      assert.deepEqual(
        rules.map(({ id, severity, off }) => [id, severity, off]),
        [
          ['use-utc-2', undefined, undefined],
          ['use-utc', 'error', 'Off for legacy/: Frozen schema'],
        ],
      );
      await assert.rejects(operations.call('turnOn', shop.dir, 'use-utc'), { code: 'forbidden' });
      assert.equal((await operations.call('getRule', shop.dir, 'use-utc'))?.hasException, true);
      assert.deepEqual(await operationsFor(shop).turnOn(shop.dir, 'use-utc'), []);
      assert.equal((await operations.call('getRule', shop.dir, 'use-utc'))?.hasException, false);
      assert.equal(await operations.call('getRule', shop.dir, 'other'), undefined);
    });

    it('reports a change to the rules of a loaded project that has no open file', async () => {
      const shop = await newProject('shop');
      writeRule(shop, 'no-drop', NO_DROP);
      await operations.call('load', shop.dir);
      await editor.open(path.join(shop.dir, 'a.sql'), '');
      await editor.closeAll();
      // The answer shows that the server has handled the close.
      await operations.call('findRule', { file: path.join(tempDir(), 'none.md'), line: 1 });
      writeRule(shop, 'brief', '# Be brief\n');
      const isReported = ({ method, params }: LspEditor['received'][number]): boolean =>
        method === RULES_CHANGED_NOTIFICATION && (params as { root: string }).root === shop.dir;
      await until('the change is reported', () => editor.received.some(isReported));
      assert.equal((await operations.call('load', shop.dir)).rules.length, 2);
    });

    it("doesn't search a project that isn't trusted", async () => {
      const shop = await newProject('shop');
      writeRule(shop, 'no-drop', NO_DROP);
      const { token } = new CancellationTokenSource();
      await assert.rejects(operations.findMatches(shop.dir, { id: 'no-drop' }, token), { code: 'forbidden' });
    });
  });
});
