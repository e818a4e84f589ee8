/** Tests the rules about changes and commits in the pull request job, in the editor, and when followed from a hub. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { FakeHost } from '../../../support/code-host/fake-host';
import { GITHUB_API } from '../../../support/code-host/github-api';
import { runGitHubJob } from '../../../support/code-host/github-runner';
import { assertJob, createHostedProject } from '../../../support/code-host/hosted-project';
import { newRepository } from '../../../support/followed-rules';
import { commit, git } from '../../../support/git';
import { startHub } from '../../../support/hub-process';
import { LspEditor } from '../../../support/lsp-editor';
import { removeTempDirs } from '../../../support/processes';
import { connect, succeeded } from '../../../support/projects';
import { createRuleProject, readCheck, writeFiles } from '../../../support/rule-project';

const rule = (settings: string): string => `---\n${settings}\nseverity: error\n---\n# A rule\n`;
const RULES = {
  '.context/rules/frozen.md': rule("globs: 'db/'\nforbidChange: [edit, delete]"),
  '.context/rules/note.md': rule("globs: 'db/'\nrequireChange: 'changes/*.md'"),
  '.context/rules/short.md': rule("globs: '*.sql'\nmaxLines: 2"),
  '.context/rules/no-wip.md': rule('forbidCommit: WIP'),
  '.context/rules/refs.md': rule("requireCommit: '^Refs: '"),
};

describe('rules about changes and commits', () => {
  after(removeTempDirs);

  it("appear in a pull request's comment and annotations, also from a nested project (needs Git and a POSIX shell)", async function () {
    if (process.platform === 'win32') this.skip();
    const host = await new FakeHost(GITHUB_API).start(false);
    try {
      const shop = createHostedProject(host, 'shop');
      const nested = Object.fromEntries(Object.entries(RULES).map(([file, text]) => [`api/${file}`, text]));
      shop.push({
        ...nested,
        '.context/CONVENTIONS.md': '# Conventions\n',
        'api/db/1.sql': '1\n',
        'api/db/2.sql': '2\n',
      });
      succeeded(await shop.ctx(['ci', 'setup', '--host', 'github', '--from', 'acme/ctx-hub@v1']));
      shop.push();
      shop.switchTo('orders', 'main');
      writeFiles(shop, { 'api/db/1.sql': '1\n2\n3\n' });
      commit(shop, 'WIP for @ada\n\nRefs: 1');
      writeFiles(shop, { 'api/db/2.sql': 'two\n' });
      commit(shop, 'Correct a typo\n\nRefs: 1\nctx-ignore frozen: only a typo');
      shop.push({ 'README.md': 'Outside the nested project\n' });
      const pull = shop.repository.openPull({ branch: 'orders' });
      const result = await runGitHubJob(host, shop.repository, { job: 'check', event: 'pull_request', pull });
      assertJob(result, 1, /^::error file=api\/db\/1\.sql,line=1,title=frozen::[^]*^::error title=no-wip::/m);
      const body = pull.comments[0]?.body ?? '';
      assert.match(body, /Rule check: 4 errors, 0 warnings/);
      assert.match(body, /^- \*\*Error\*\* in `api\/db\/1\.sql:1`.*`note`.*changes\/\*\.md/m);
      assert.match(body, /^- \*\*Error\*\* in commit `[0-9a-f]{7} WIP for @\u200Bada`.*`no-wip`/m);
      assert.match(body, /^- Note in commit `[0-9a-f]{7} Correct a typo`: `Ignores frozen: only a typo`/m);
    } finally {
      host.stop();
    }
  });

  it('show only maxLines in the editor, as a hint until the file grows', async () => {
    const project = createRuleProject({ ...RULES, 'db/1.sql': '1\n2\n3\n' });
    git(project, 'init', '-q');
    commit(project);
    const editor = await new LspEditor().initialize();
    try {
      const uri = await editor.open(path.join(project.dir, 'db/1.sql'));
      assert.deepEqual(await editor.summaries(uri), ['1:1 hint short']);
      await editor.replace(uri, '3\n', '3\n4\n');
      assert.deepEqual(await editor.summaries(uri), ['1:1 error short']);
      await editor.replace(uri, '3\n4\n', '');
      assert.deepEqual(await editor.summaries(uri), []);
    } finally {
      await editor.stop();
    }
  });

  it('keep their checks when they are shared through a hub', async () => {
    const hub = await startHub();
    try {
      const platform = await newRepository('platform');
      const shop = await newRepository('shop');
      for (const project of [platform, shop]) await connect(project, hub);
      writeFiles(platform, RULES);
      succeeded(await platform.ctx(['share', '--rules']));
      succeeded(await shop.ctx(['rules', 'follow', 'platform']));
      writeFiles(shop, { 'db/1.sql': '1\n' });
      commit(shop);
      writeFiles(shop, { 'db/1.sql': '1\n2\n3\n' });
      commit(shop, 'WIP');
      const { errors, violations } = await readCheck(shop, '--base', 'HEAD~1');
      const names = ['short', 'frozen', 'note'].map((name) => `platform/${name}`);
      assert.deepEqual([errors, violations.map((violation) => violation.rule)], [5, names]);
    } finally {
      await hub.stop();
    }
  });
});
