/**
 * Tries every way to change an entry or rule, on every surface, against every state that has led to a leak or a lost
 * edit. The editor's rows make the calls that its commands make, and decline every question.
 *
 * Only the campaign tries every combination. Otherwise, most rows just show that their surface asks for the right
 * change, and the tables in `test/integration/modules/client/operations` cover the other states.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { getErrorMessage } from '../../../../core/base/errors';
import type { Change, ChangeKind } from '../../../../core/client/operations/change';
import { projectPaths } from '../../../../core/client/project/project-directory';
import { openEditorCheckout } from '../../../../extension/project/open-checkout';
import { type AgentClient, startAgent } from '../../../support/agent-client';
import { clone, commit, edit, git } from '../../../support/git';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../../../support/projects';
import { runCommand } from '../../../support/run-command';
import { fullScale } from '../../../support/scale';
import { TcpProxy } from '../../../support/tcp-proxy';
import { replacingEditor } from '../../../support/text-editor';

/** Bob hasn't received what Ada did in the first three. */
const CONDITIONS = ['retracted', 'behind', 'diverged', 'queued', 'private', 'missing', 'shared'] as const;
type Condition = (typeof CONDITIONS)[number];

/** What a row may do in Bob's folder. Each function adds what Bob is told to his output. */
interface Bob {
  /** The identifier of the entry or rule. */
  readonly id: string;
  readonly name: string;
  readonly cli: (...args: string[]) => Promise<void>;
  readonly mcp: (tool: string, args: Record<string, unknown>) => Promise<void>;
  readonly editor: (change: Change) => Promise<void>;
  /** Edits the file by hand. */
  readonly type: () => void;
  readonly writeFile: (name: string, text: string) => string;
}

interface Row {
  readonly name: string;
  readonly subject?: 'task' | 'rule';
  readonly run: (bob: Bob) => Promise<unknown>;
  /** What the hub's newest version has afterward, if nothing blocks the change. By default, the hub gets nothing. */
  readonly arrives?: RegExp;
  /** Whether the user asked to send the whole entry. */
  readonly sendsEdits?: true;
  /** Whether it drops the text that is queued. */
  readonly unqueues?: true;
  readonly needsHub?: true;
  /** Whether every run tries all conditions, offline and online. */
  readonly isExhaustive?: true;
}

/** Lists the conditions in which the options that a surface passes make a difference. */
function listBasicConditions({ arrives, sendsEdits }: Row): Condition[] {
  const conditions: Condition[] = ['private', 'shared'];
  if (arrives !== undefined || sendsEdits) conditions.unshift('retracted');
  // Only a whole text can be sent with the option that overwrites a teammate's edit.
  if (sendsEdits) conditions.unshift('behind');
  return conditions;
}

const CHANGED = /Changed/;
const SUPERSEDED = /Superseded by/;
const addSuccessor = ({ id, name }: Bob) => [
  'add',
  'decision',
  `After ${name}`,
  '-m',
  `New after ${name}.`,
  '--id',
  `new-${name}`,
  '--replaces',
  id,
];
const successorArguments = ({ id, name }: Bob) => ({
  type: 'decision',
  title: `After ${name}`,
  body: `New after ${name}.`,
  replaces: [id],
});
const typeThen =
  (run: Row['run']): Row['run'] =>
  (bob) => {
    bob.type();
    return run(bob);
  };
const forEntriesAndRules = (row: Row): Row[] => [row, { ...row, name: `${row.name}, for a rule`, subject: 'rule' }];

const ROWS: Readonly<Record<ChangeKind, readonly [Row, ...Row[]]>> = {
  add: [
    { name: 'ctx add --replaces', run: (bob) => bob.cli(...addSuccessor(bob)).then(() => bob.cli('share')) },
    { name: 'ctx add --replaces --share', run: (bob) => bob.cli(...addSuccessor(bob), '--share'), arrives: SUPERSEDED },
    {
      name: 'ctx add --replaces, then ctx share --id',
      run: (bob) => bob.cli(...addSuccessor(bob)).then(() => bob.cli('share', '--id', `new-${bob.name}`)),
      arrives: SUPERSEDED,
    },
    { name: 'add_team_entry', run: (bob) => bob.mcp('add_team_entry', successorArguments(bob)) },
    {
      name: 'add_team_entry with share',
      run: (bob) => bob.mcp('add_team_entry', { ...successorArguments(bob), share: true }),
      arrives: SUPERSEDED,
    },
  ],
  'add record': [
    {
      name: 'ctx add --adr --replaces --share',
      run: ({ cli, id, name }) =>
        cli('add', 'decision', `After ${name}`, '-m', `New after ${name}.`, '--adr', '--replaces', id, '--share'),
      arrives: SUPERSEDED,
    },
    {
      name: 'add_team_entry with adr',
      run: (bob) => bob.mcp('add_team_entry', { ...successorArguments(bob), adr: true }),
    },
  ],
  copy: [
    {
      name: "the editor's Copy into Project, of a replacement",
      run({ id, name, editor }) {
        const content = `After ${name}\n\nNew.\n\n**Replaces**: ${id}`;
        const source = { origin: 'web', client: 'eve@web', sequence: 1, timestamp: '2026-01-01T00:00:00Z' };
        return editor({ kind: 'copy', entry: { ...source, type: 'decision', content } });
      },
    },
  ],
  edit: [
    {
      name: 'ctx edit --share',
      isExhaustive: true,
      run: (bob) => bob.cli('edit', bob.id, '--share'),
      arrives: CHANGED,
      sendsEdits: true,
    },
    {
      name: 'ctx edit --share, for a rule',
      subject: 'rule',
      run: (bob) => bob.cli('edit', bob.id, '--share'),
      arrives: CHANGED,
      sendsEdits: true,
    },
  ],
  unqueue: [{ name: 'ctx edit', run: (bob) => bob.cli('edit', bob.id), unqueues: true }],
  'withdraw draft': [{ name: 'ctx withdraw without a draft', run: (bob) => bob.cli('withdraw', bob.id) }],
  update: [
    {
      name: 'ctx review confirm',
      run: (bob) => bob.cli('review', 'confirm', bob.id),
      arrives: /Confirmed/,
    },
    {
      name: 'ctx review retire',
      run: (bob) => bob.cli('review', 'retire', bob.id),
      arrives: /Retired/,
    },
    {
      name: 'ctx review --answers',
      run: (bob) => bob.cli('review', '--answers', bob.writeFile('answers.tsv', `${bob.id}\tWhy so?\n`)),
      arrives: /Why so/,
    },
    { name: 'ctx task done', subject: 'task', run: (bob) => bob.cli('task', 'done', bob.id) },
    {
      name: 'update_team_entry with a state',
      subject: 'task',
      run: (bob) => bob.mcp('update_team_entry', { id: bob.id, state: 'done' }),
      arrives: /Done/,
    },
    {
      name: 'update_team_entry with a correction',
      isExhaustive: true,
      run: (bob) => bob.mcp('update_team_entry', { id: bob.id, old_text: 'Body', new_text: 'Changed' }),
      arrives: CHANGED,
    },
    {
      name: 'update_team_entry with holds',
      run: (bob) => bob.mcp('update_team_entry', { id: bob.id, holds: true }),
      arrives: /Confirmed/,
    },
    {
      name: 'flag_team_entry',
      run: (bob) => bob.mcp('flag_team_entry', { id: bob.id, flag: 'wrong', reason: 'It is' }),
      arrives: /Retired/,
    },
    {
      name: "the editor's prompt for replaced entries",
      async run({ id, name, editor }) {
        const by = { id: `new-${name}` };
        await editor({
          kind: 'add',
          entry: { ...by, type: 'decision', title: `After ${name}`, body: `New after ${name}.` },
        });
        await editor({ kind: 'update', updates: [{ ...by, fields: { replaces: `(${id})` } }], isLocal: true });
        await editor({ kind: 'share', ids: [by.id], isDeliberate: true });
      },
      arrives: SUPERSEDED,
    },
  ],
  accept: [
    {
      name: 'ctx accept of a proposed replacement',
      run: (bob) =>
        bob
          .cli(...addSuccessor(bob), '--status', 'Proposed', '--share')
          .then(() => bob.cli('accept', `new-${bob.name}`)),
      arrives: SUPERSEDED,
    },
  ],
  promote: [{ name: 'ctx sync', run: (bob) => bob.cli('sync') }],
  restore: [
    {
      name: 'ctx retract of a replacement',
      run: (bob) => bob.cli(...addSuccessor(bob), '--share').then(() => bob.cli('retract', `new-${bob.name}`)),
      arrives: /Accepted/,
      needsHub: true,
    },
  ],
  warn: [{ name: 'the warning about deleted code', run: (bob) => bob.editor({ kind: 'warn' }) }],
  delete: [{ name: 'ctx delete', run: (bob) => bob.cli('delete', bob.id, '--yes'), unqueues: true }],
  'share deletion': [
    {
      name: "the editor's Delete",
      isExhaustive: true,
      run: ({ id, editor }) => editor({ kind: 'delete', id }).then(() => editor({ kind: 'share deletion', id })),
      arrives: /Retired/,
      unqueues: true,
    },
    ...forEntriesAndRules({
      name: 'ctx delete --share',
      run: (bob) => bob.cli('delete', bob.id, '--yes', '--share'),
      arrives: /Retired/,
      unqueues: true,
    }),
  ],
  share: [
    { name: 'ctx share --id without an edit', run: (bob) => bob.cli('share', '--id', bob.id), sendsEdits: true },
    ...forEntriesAndRules({
      name: 'ctx share --id',
      run: typeThen((bob) => bob.cli('share', '--id', bob.id)),
      arrives: CHANGED,
      sendsEdits: true,
    }),
    ...forEntriesAndRules({
      name: "the editor's Share",
      run: typeThen(({ id, editor }) => editor({ kind: 'share', ids: [id], isDeliberate: true })),
      arrives: CHANGED,
      sendsEdits: true,
    }),
  ],
  'share edits': [
    {
      name: 'ctx share --type',
      run: typeThen((bob) => bob.cli('share', '--type', 'decision')),
      arrives: CHANGED,
      sendsEdits: true,
    },
    ...forEntriesAndRules({
      name: 'ctx share --changed',
      run: typeThen((bob) => bob.cli('share', '--changed')),
      arrives: CHANGED,
      sendsEdits: true,
    }),
  ],
  'share merged': [
    {
      name: 'ctx share --merged',
      run: typeThen((bob) => bob.cli('share', '--merged')),
      arrives: CHANGED,
      sendsEdits: true,
      needsHub: true,
    },
  ],
  publish: [{ name: 'ctx share with text', run: (bob) => bob.cli('share', 'learning', 'Other text') }],
  resend: [
    {
      name: 'ctx share --from',
      run(bob) {
        const entry = {
          id: `resent-${bob.name}`,
          type: 'decision',
          content: `Changed ${bob.name} original`,
          supersedes: bob.id,
        };
        const line = JSON.stringify({ ...entry, timestamp: '2026-01-01T00:00:00Z' });
        return bob.cli('share', '--from', bob.writeFile('lost.jsonl', `${line}\n`));
      },
      arrives: CHANGED,
      unqueues: true,
    },
  ],
};

describe('every change, in every state (needs Git)', () => {
  let hub: HubProcess;
  let proxy: TcpProxy;
  let count = 0;

  before(async function () {
    if (!hasGit) this.skip();
    hub = await startHub();
    proxy = await TcpProxy.listen(hub.port);
  });
  after(async () => {
    await (proxy as TcpProxy | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  async function tryRow(row: Row): Promise<void> {
    const { subject, run, arrives, sendsEdits, unqueues, needsHub, isExhaustive = fullScale } = row;
    const conditions = isExhaustive ? CONDITIONS : listBasicConditions(row);
    const origin = `shop${++count}`;
    const networks = needsHub || !isExhaustive ? ['online'] : ['offline', 'online'];
    // An ID that another row's project also has would be ambiguous.
    const toName = (condition: Condition, network: string): string => `${condition}-${network}-${count}`;
    const toId = (name: string): string => (subject === 'rule' ? `rule:${name}` : name);
    const entryFile = subject === 'task' ? 'TASKS.md' : 'DECISIONS.md';
    const toFile = (name: string): string => (subject === 'rule' ? `rules/${name}.md` : entryFile);
    const rewrite = (project: CliProject, name: string, from: string, to: string): void =>
      edit(project, toFile(name), from.replace('@', name), to.replace('@', name));
    const change = async (project: CliProject, request: Change) =>
      (await openEditorCheckout(projectPaths(project.dir), project.env)).change(request, { ask: () => false });

    const ada = await newProject(origin);
    git(ada, 'init', '-q');
    await connect(ada, hub, ['--client', `ada@${origin}`]);
    const names = networks.flatMap((network) => conditions.map((condition) => toName(condition, network)));
    fs.mkdirSync(ada.file('rules'));
    for (const name of names) {
      const body = `Body ${name} original. Tail ${name} plain.`;
      if (subject === 'rule') fs.writeFileSync(ada.file(toFile(name)), `# About ${name}\n\n${body}\n`);
      else
        await change(ada, {
          kind: 'add',
          entry: { id: name, type: subject ?? 'decision', title: `About ${name}`, body },
        });
    }
    await change(ada, { kind: 'share', ids: names.map(toId) });
    commit({ ...ada, env: { ...ada.env, GIT_COMMITTER_DATE: '2026-01-01T00:00:00Z' } });
    const bob = clone(ada);
    await connect(bob, { ...hub, address: proxy.address }, ['--client', `bob@${origin}`]);
    succeeded(await bob.ctx(['sync']));

    const setUp = async (condition: Condition, name: string): Promise<void> => {
      if (condition === 'retracted') succeeded(await ada.ctx(['retract', toId(name)]));
      if (condition === 'behind' || condition === 'diverged') {
        rewrite(ada, name, '@ original', '@ corrected');
        await change(ada, { kind: 'share', ids: [toId(name)] });
      }
      if (condition === 'diverged' || condition === 'private') rewrite(bob, name, '@ plain', '@ confidential');
      if (condition === 'missing') await change(bob, { kind: 'delete', id: toId(name) });
      if (condition !== 'queued') return;
      rewrite(bob, name, '@ plain', '@ waiting');
      const wasOffline = proxy.refuses;
      proxy.refuses = true;
      assert.equal((await change(bob, { kind: 'share', ids: [toId(name)] })).outcomes[0]?.kind, 'pending');
      proxy.refuses = wasOffline;
    };

    const env = { ...bob.env, ...replacingEditor('Body', 'Changed') };
    for (const network of networks) {
      proxy.refuses = network === 'offline';
      const told = new Map<Condition, string>();
      let agent: Promise<AgentClient> | undefined;
      for (const condition of conditions) {
        const name = toName(condition, network);
        const tell = (text: string): void => void told.set(condition, `${told.get(condition) ?? ''}${text}\n`);
        await setUp(condition, name);
        await run({
          id: toId(name),
          name,
          async cli(...args) {
            const { code, stdout, stderr } = await runCommand(args, { cwd: bob.dir, env });
            assert.ok([0, 64, 65, 69, 75].includes(code ?? 1), `${name}: ${stderr}`);
            tell(stdout + stderr);
          },
          mcp: async (tool, args) => {
            agent ??= startAgent(bob);
            tell(await (await agent).call(tool, args).catch(getErrorMessage));
          },
          editor: async (request) =>
            tell(
              await change(bob, request).then(
                (result) =>
                  JSON.stringify(
                    result.steps.map(({ held, refusal, outcome }) => [
                      held,
                      refusal,
                      outcome?.kind === 'refused' && outcome.error.message,
                    ]),
                  ),
                getErrorMessage,
              ),
            ),
          type: () => (condition === 'missing' ? undefined : rewrite(bob, name, 'Body @', 'Changed @')),
          writeFile(file, text) {
            fs.writeFileSync(path.join(bob.dir, file), text);
            return file;
          },
        });
      }
      await (await agent)?.close();
      proxy.refuses = false;
      const { stdout, stderr } = await bob.ctx(['sync']);

      const lines = logOf(hub).filter((line) => line.origin === origin && line.mark === undefined);
      for (const condition of conditions) {
        const name = toName(condition, network);
        const ids = new Set([toId(name)]);
        const versions = lines.filter(({ id, supersedes = id }) => ids.has(supersedes) && ids.add(id));
        const texts = versions.map(({ content }) => content).join('\n');
        const newest = versions.at(-1)?.content ?? '';
        const output = `${told.get(condition) ?? ''}${stdout}${stderr}`;
        const context = `${name}\n--- on the hub\n${texts}\n--- Bob was told\n${output}`;
        const isRuleDeletion = subject === 'rule' && unqueues === true;
        if (condition === 'retracted') {
          assert.equal(texts.trim(), '', context);
          if (arrives !== undefined && unqueues !== true) assert.match(output, /retracted/i, context);
        } else if (condition === 'behind' || condition === 'diverged') {
          if (!isRuleDeletion) assert.match(newest, /corrected/, context);
          assert.doesNotMatch(texts, /confidential/, context);
          if (arrives?.test(newest) === false) assert.match(output, /newer version|edits that aren't shared/, context);
        } else if (condition === 'queued') {
          if (unqueues !== true) assert.match(newest, /waiting/, context);
        } else if (condition === 'private') {
          assert.equal(texts.includes('confidential'), sendsEdits === true, context);
          if (arrives !== undefined && !arrives.test(newest)) assert.match(output, /edits that aren't shared/, context);
        } else if (condition === 'missing') {
          // A rule's deletion counts as an edit.
          assert.match(newest, subject === 'rule' ? /original|Retired/ : /original/, context);
        } else if (arrives === undefined) assert.equal(versions.length, 1, context);
        else assert.ok(versions.length > 1 && arrives.test(newest), context);
      }
    }
  }

  for (const [kind, rows] of Object.entries(ROWS))
    for (const row of rows) it(`${kind}: ${row.name}`, () => tryRow(row));
});
