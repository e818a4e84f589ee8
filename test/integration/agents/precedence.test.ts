/** Tests that agents get this project's entries first, then the rules it follows, and little else. */

import assert from 'node:assert/strict';
import type { StoredEntry } from '../../../core/model/entry/entry';
import { type AgentClient, startAgent } from '../../support/agent-client';
import { runJson, writeProjectFile, writeRule } from '../../support/followed-rules';
import { type HubProcess, startHub } from '../../support/hub-process';
import { mirrorEntries } from '../../support/mirror';
import { removeTempDirs } from '../../support/processes';
import { type CliProject, connect, newProject, succeeded } from '../../support/projects';

let conversations = 0;

/** @returns the lines that list entries, and the whole text */
async function runHook(project: CliProject, prompt?: string): Promise<{ lines: string[]; text: string }> {
  const args = ['agent', '--hook', '--format', 'text', ...(prompt === undefined ? [] : ['--prompt'])];
  const input = JSON.stringify({ prompt, session_id: `conversation-${conversations++}` });
  const { stdout: text } = succeeded(await project.ctx(args, input));
  return { lines: /^````text\n([^]*)\n````$/m.exec(text)?.[1]?.split('\n') ?? [], text };
}

type Shared = Pick<StoredEntry, 'content'> & Partial<StoredEntry>;

async function createReader(entries: readonly Shared[]): Promise<CliProject> {
  const project = await newProject('shop');
  const common = {
    type: 'convention',
    origin: 'web',
    client: 'ada@laptop',
    timestamp: new Date().toISOString(),
  } as const;
  const stored = entries.map((entry, index) => ({ ...common, id: `e${index}`, sequence: index + 1, ...entry }));
  await mirrorEntries(project.dir, project.env, stored);
  return project;
}

describe('what agents are told', () => {
  after(removeTempDirs);

  describe("about another project's conventions", () => {
    const content = 'Never add `Co-Authored-By` to commits; use an Assisted-by trailer';
    const prompt = 'Add an Assisted-by trailer';

    it("labels one as that project's practice", async () => {
      const shop = await createReader([{ content }]);
      assert.match((await runHook(shop, prompt)).lines.join('\n'), /^1 {2}convention {2}web's practice {2}Never add/);
      assert.match(succeeded(await shop.ctx(['agent', '--for', prompt])).stdout, /convention · web's practice/);
    });

    const own = 'Every commit needs Co-Authored-By';
    for (const [file, text] of [
      ['.context/CONVENTIONS.md', `# Conventions\n\n## Git\n\n- ${own}\n`],
      ['.context/rules/credit.md', `# ${own}\n`],
      ['AGENTS.md', `# Git\r\n\r\n- Rebase often\r\n- ${own}\r\n`],
    ] as const) {
      it(`offers what ${file} says on the subject instead`, async () => {
        const shop = await createReader([{ content }]);
        writeProjectFile(shop, file, text);
        const { lines } = await runHook(shop, prompt);
        assert.equal(lines.length, 1);
        assert.ok(lines[0]?.replaceAll('\\', '/').startsWith(`${file}:`) && lines[0].endsWith(own), lines[0]);
      });
    }

    it("doesn't offer one that was imported, or is about that project's own files or commands", async () => {
      const details = ['`make manifests`', '`pkg/metrics/`', '`docs/api.md`'];
      const shop = await createReader([
        { id: `h1-${'0'.repeat(32)}`, content: 'Regenerate manifests often' },
        ...details.map((detail) => ({ content: `Regenerate manifests with ${detail}` })),
      ]);
      assert.equal((await runHook(shop, 'Regenerate the manifests')).text, '');
    });
  });

  it('puts a local entry before better matches from other projects', async () => {
    const decisions = Array.from({ length: 12 }, (_, index) => ({
      ...({ type: 'decision', origin: `p${index}` } as const),
      content: `Webhook retries use exponential backoff\n\n${'Details. '.repeat(40)}`,
    }));
    const shop = await createReader(decisions);
    succeeded(await shop.ctx(['add', 'convention', 'Webhook retries happen once a minute, with no further delay']));
    const query = 'webhook retries exponential backoff';
    const { lines } = await runHook(shop, query);
    assert.deepEqual(
      lines.map((line) => line.includes('CONVENTIONS.md')),
      [true, false, false],
    );
    assert.match(succeeded(await shop.ctx(['agent', '--for', query, '--budget', '250'])).stdout, /once a minute/);
    const agent = await startAgent(shop);
    const found = await agent.call('search_team_knowledge', { query, limit: 3 }).finally(agent.close);
    assert.match(found, /^3 entries[^]*````text\n\S+ · convention · this project/);
  });

  it('starts a session with at most five new decisions and learnings', async () => {
    const repeat = (count: number, entry: Shared): Shared[] => Array.from({ length: count }, () => entry);
    const shop = await createReader([
      { type: 'decision', origin: 'quiet', content: 'New decision\n\n**Source**: docs/adr/9.md' },
      ...repeat(7, { type: 'learning', content: 'New learning' }),
      ...repeat(4, { type: 'decision', origin: 'importer', content: 'Undated', meta: { tool: 'ctx-backlog' } }),
      { type: 'decision', content: 'Old', timestamp: '2020-01-01T00:00:00Z' },
      { type: 'task', content: 'Task' },
      { content: 'Convention' },
    ]);
    const titles = (await runHook(shop)).lines.map((line) => line.split('  ').at(-1));
    assert.deepEqual(titles.sort(), ['ADR-9: New decision', ...Array<string>(4).fill('New learning')]);
  });

  describe('about rules', () => {
    const QUERY = 'invoice rounding precision';
    let hub: HubProcess;
    let platform: CliProject;
    let shop: CliProject;
    let agent: AgentClient;

    before(async () => {
      hub = await startHub();
      platform = await newProject('platform');
      shop = await newProject('shop');
      for (const name of ['followed', 'disabled', 'replaced'])
        writeRule(platform, name, `# Invoice rounding precision: ${name} at platform\n`);
      writeRule(shop, 'replaced', '# Invoice rounding precision: ours\n');
      for (const project of [platform, shop]) {
        await connect(project, hub);
        succeeded(await project.ctx(['share', '--rules']));
      }
      succeeded(await shop.ctx(['rules', 'follow', 'platform']));
      succeeded(await shop.ctx(['rules', 'off', 'platform/disabled', 'Not here']));
      succeeded(await shop.ctx(['sync']));
      agent = await startAgent(shop);
    });
    after(async () => {
      await agent.close();
      await hub.kill9();
    });

    const listRules = (text: string): string[] => [...text.matchAll(/precision: (\w+)/g)].map(([, name = '']) => name);

    it('lists own rules, then followed rules, once each, and none that is turned off or replaced', async () => {
      for (const text of [
        (await runHook(shop, QUERY)).text,
        succeeded(await shop.ctx(['agent', '--for', QUERY])).stdout,
        await agent.call('search_team_knowledge', { query: QUERY }),
      ]) {
        assert.deepEqual(listRules(text), ['ours', 'followed'], text);
        assert.doesNotMatch(text, /practice/);
      }
      const { rules } = await runJson<{ rules: { id: string }[] }>(shop, 'agent', '--for', QUERY);
      assert.deepEqual(rules.map(({ id }) => id).sort(), ['platform/rule:followed', 'rule:replaced']);
      assert.deepEqual(listRules(succeeded(await shop.ctx(['agent', '--include-hub'])).stdout), []);
      assert.deepEqual(listRules(await agent.call('recent_team_knowledge', {})), []);
      for (const [project, name] of Object.entries({ shop: 'ours', platform: 'followed' }))
        assert.deepEqual(listRules(await agent.call('search_team_knowledge', { query: QUERY, project })), [name]);
    });

    it('reports a waiting update at session start, and serves the pinned text until it is accepted', async () => {
      assert.doesNotMatch((await runHook(shop)).text, /Rule updates|precision/);
      writeRule(platform, 'followed', '# Invoice rounding precision: changed\n');
      succeeded(await platform.ctx(['share', '--changed']));
      succeeded(await shop.ctx(['sync']));
      assert.match((await runHook(shop)).text, /Rule updates are waiting from platform \(1 rule\)/);
      const read = await agent.call('get_team_entries', { ids: ['platform/rule:followed', 'rule:replaced'] });
      assert.deepEqual(listRules(read), ['followed', 'ours']);
      assert.deepEqual(listRules((await runHook(shop, QUERY)).text), ['ours', 'followed']);
      succeeded(await shop.ctx(['rules', 'update']));
      assert.doesNotMatch((await runHook(shop)).text, /Rule updates/);
    });

    it('has no tool to follow a source or turn a rule off', async () => {
      assert.deepEqual(
        (await agent.tools()).filter(({ name }) => /rule|follow/.test(name)),
        [],
      );
    });
  });
});
