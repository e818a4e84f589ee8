/**
 * Runs real agent programs against a scripted model, and checks what the model is told. Starting a program is
 * expensive, so each test checks many things. The last request of each program is saved in `test-output/`.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { newRepository, readProjectFile, TIMESTAMP_RULE } from '../support/followed-rules';
import { commit } from '../support/git';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import { type CliProject, connect, DECISION_FIELDS, newProject, succeeded } from '../support/projects';
import { writeFiles } from '../support/rule-project';
import { type AgentSession, canRunPrograms, runAgentSession, validateClaudePlugin } from './agent-session';
import type { ToolCall } from './mock-model';
import { type AgentProgram, CLAUDE, CODEX, COPILOT, GEMINI, OPENCODE } from './programs';

/** Texts that can reach the model in only one way each. */
const TEXTS = {
  index: '`**/*.sql`: 1 rule',
  sessionHook: 'Keep the clocks in UTC',
  promptHook: 'A migration without lock_timeout stopped the shop',
  stopHook: "break this project's rules",
  searchResult: 'amount_minor',
};
const SHELL_SEARCH_RESULT = 'hold one object each';
const EACH_ONCE = { index: 1, sessionHook: 1, promptHook: 1, stopHook: 1, searchResult: 1 };
const BAD_SQL = 'ALTER TABLE orders ADD paid_at TIMESTAMP;';

function countTexts(request: string): Record<string, number> {
  return Object.fromEntries(Object.entries(TEXTS).map(([name, text]) => [name, request.split(text).length - 1]));
}

async function startHubWithEntries(): Promise<HubProcess> {
  const hub = await startHub();
  const warehouse = await newProject('warehouse');
  await connect(warehouse, hub);
  for (const [title, lesson] of [
    [
      'Money is an integer in the smallest unit',
      `Store money in the integer ${TEXTS.searchResult}, with its currency.`,
    ],
    ['Log lines are JSON', `Log lines ${SHELL_SEARCH_RESULT}.`],
  ] as const) {
    const fields = ['--context', 'An outage', '--lesson', lesson, '--application', 'Everywhere'];
    succeeded(await warehouse.ctx(['add', 'learning', title, ...fields, '--share']));
  }
  return hub;
}

/** Creates a connected project that has a rule and two entries of its own. */
async function createShop(hub: HubProcess, install?: AgentProgram): Promise<CliProject> {
  const shop = await newRepository('shop');
  writeFiles(shop, { '.context/rules/timestamptz.md': TIMESTAMP_RULE, 'db/template.txt': `${BAD_SQL}\n` });
  await connect(shop, hub);
  for (const args of [
    ['add', 'decision', TEXTS.sessionHook, ...DECISION_FIELDS],
    ['add', 'convention', `${TEXTS.promptHook}\n\nBegin every migration by setting lock_timeout.`],
    ['connection', 'sync'],
    install === undefined ? ['rules', 'update', '--offline'] : ['agent', 'install', '--client', install.name],
  ])
    succeeded(await shop.ctx(args));
  commit(shop);
  return shop;
}

const search = (program: AgentProgram, isPlugin = false): readonly ToolCall[] =>
  program.callTool('search_team_knowledge', { query: 'store money currency integer' }, isPlugin);

const breakRuleInShell = (program: AgentProgram, { dir }: CliProject): ToolCall =>
  program.runShell(`cp ${path.join(dir, 'db/template.txt')} ${path.join(dir, 'db/0002.sql')}`);

/** The script never fixes the violation, so a stop hook that kept sending it back would add more turns. */
function assertToldOnce({ conversation, turnCount }: AgentSession, calls: readonly ToolCall[]): void {
  assert.deepEqual(countTexts(conversation), EACH_ONCE);
  assert.match(conversation.slice(conversation.indexOf(TEXTS.stopHook)), /db\/0002\.sql:1/);
  assert.equal(turnCount, calls.length + 2);
}

describe('real agent programs (run "npm test -- --only real-agents" on Linux, with namespaces)', function () {
  this.timeout(600_000);
  let hub: HubProcess;
  const hubs: HubProcess[] = [];

  before(async function () {
    if (!canRunPrograms) this.skip();
    hub = await startHubWithEntries();
    hubs.push(hub);
  });
  after(async () => {
    await Promise.all(hubs.map(({ stop }) => stop()));
    removeTempDirs();
  });

  for (const program of [CLAUDE, CODEX, GEMINI, COPILOT]) {
    describe(program.name, () => {
      const hasPlugin = program.pluginCommand !== undefined;

      it('after ctx agent install, gets every text once and may read but not write', async () => {
        const shop = await createShop(hub, program);
        const shellCalls = [
          'ctx search log lines object',
          'ctx rules ./db/0002.sql',
          'ctx rules off timestamptz --reason ./Unwanted',
          'ctx agent uninstall',
          // The error for an unknown rule shows which of these ran.
          'ctx check --rule reading',
          'ctx check --all --fix --rule writing',
        ].map(program.runShell);
        const calls = [
          ...search(program),
          ...program.callTool('add_team_entry', { type: 'convention', title: 'Unwanted' }, false),
          ...(program.hasShellApprovals ? shellCalls : []),
          ...(program.runSubagent?.('Look around') ?? []),
          program.writeFile(path.join(shop.dir, 'db/0002.sql'), BAD_SQL),
        ];
        const session = await runAgentSession(program, shop, calls);
        assertToldOnce(session, calls);
        assert.doesNotMatch(shop.read('CONVENTIONS.md'), /Unwanted/);
        if (program.runSubagent) assert.equal(countTexts(session.subagentTurns.at(-1) ?? '')['sessionHook'], 1);
        if (program.hasShellApprovals) {
          const beforeStop = session.conversation.slice(0, session.conversation.indexOf(TEXTS.stopHook));
          for (const output of [SHELL_SEARCH_RESULT, 'Two regions disagreed'])
            assert.ok(beforeStop.includes(output), output);
          assert.deepEqual([...new Set(beforeStop.match(/(?<=no rule named \W{1,8})\w+/g))], ['reading']);
          assert.ok(!fs.existsSync(shop.file('rules.yml')));
          assert.match(readProjectFile(shop, program === GEMINI ? '.gemini/settings.json' : '.mcp.json'), /ctx/);
        }
      });

      if (hasPlugin) {
        it('with the plugin, gets every text once and is sent back for a write through the shell', async () => {
          const shop = await createShop(hub);
          const calls = [...search(program, true), breakRuleInShell(program, shop)];
          assertToldOnce(await runAgentSession(program, shop, calls, { withPlugin: true }), calls);
        });
      }

      it(`carries on while the hub is down${hasPlugin ? ', with both the setup and the plugin' : ''}`, async () => {
        const ownHub = await startHubWithEntries();
        hubs.push(ownHub);
        const shop = await createShop(ownHub, program);
        await ownHub.stop();
        const calls = [...search(program), breakRuleInShell(program, shop)];
        assertToldOnce(await runAgentSession(program, shop, calls, { withPlugin: hasPlugin }), calls);
      });

      it('carries on if ctx is missing', async () => {
        const shop = await createShop(hub, program);
        const calls = [breakRuleInShell(program, shop)];
        const { conversation, turnCount } = await runAgentSession(program, shop, calls, { withoutCtx: true });
        assert.deepEqual(countTexts(conversation), {
          index: 1,
          sessionHook: 0,
          promptHook: 0,
          stopHook: 0,
          searchResult: 0,
        });
        assert.equal(turnCount, calls.length + 1);
        assert.equal(readProjectFile(shop, 'db/0002.sql').trim(), BAD_SQL);
      });
    });
  }

  it("claude, started in a subfolder, gets the hooks from the plugin instead of the project's settings", async () => {
    const shop = await createShop(hub, CLAUDE);
    // In a subfolder, Claude Code starts the project's server, but doesn't load the project's approvals.
    const program = { ...CLAUDE, args: ['--allowedTools', 'mcp__ctx__search_team_knowledge', ...CLAUDE.args] };
    const calls = [...search(CLAUDE), breakRuleInShell(CLAUDE, shop)];
    assertToldOnce(await runAgentSession(program, shop, calls, { withPlugin: true, folder: 'db' }), calls);
  });

  it('claude validates the plugin and the marketplace without warnings', async () => {
    for (const folder of ['.', 'agent-plugin']) assert.doesNotMatch(await validateClaudePlugin(folder), /warning|✘/i);
  });

  it('opencode gets the rule index and a search result with the printed configuration', async () => {
    const shop = await createShop(hub);
    const printed = succeeded(await shop.ctx(['agent', 'config', 'opencode'])).stdout;
    const [, config = ''] = /^## opencode\.json\n([^]*?)^## /m.exec(printed) ?? [];
    writeFiles(shop, { 'opencode.json': config });
    const { conversation } = await runAgentSession(OPENCODE, shop, search(OPENCODE));
    assert.deepEqual(countTexts(conversation), { ...EACH_ONCE, sessionHook: 0, promptHook: 0, stopHook: 0 });
  });
});
