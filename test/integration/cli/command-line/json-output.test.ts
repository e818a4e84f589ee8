/**
 * Every command's `--json` output is a single machine-readable line whose `kind` is documented in
 * docs/reference/protocol/command-output.md#command-output. If a command fails, it writes nothing to standard output.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ChatStandIn } from '../../../support/chat-stand-in';
import { commit, git } from '../../../support/git';
import { hubCommand } from '../../../support/hub-log';
import { startHub, type HubProcess } from '../../../support/hub-process';
import {
  CODE_AFTER_SIGTERM,
  ctx,
  removeTempDirs,
  tempDir,
  until,
  userEnv,
  type Finished,
  type RunOptions,
} from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, projectAt, succeeded, type CliProject } from '../../../support/projects';
import { assertAnswersKept } from '../../../support/released-interfaces';
import { runCommand } from '../../../support/run-command';
import { fullScale } from '../../../support/scale';
import { story } from '../../../support/story';

const LEARNING_FIELDS = ['--context', 'It happened', '--lesson', 'It is so', '--application', 'Do it so'] as const;

/** A hub, and a connected project with one local entry and one entry from another project. */
interface Place {
  readonly hub: HubProcess;
  readonly project: CliProject;
  /** A JSON line that can be published or imported. */
  readonly lines: string;
}

interface Row {
  /**
   * The `kind` of the result. Absent for cluster-only commands (tested in `test/integration/cluster`) and for
   * long-running commands (see below).
   */
  readonly kind?: string;
  /** Runs the command with --json, using arguments that make it succeed. */
  readonly run?: (place: Place) => Promise<Finished>;
  /**
   * Arguments that make the command fail. By default, the command fails because it runs in a folder with no project and
   * no hub.
   */
  readonly wrong?: readonly string[];
  /** Whether a failure is reported in the JSON result itself. */
  readonly reportsFailure?: true;
}

const spawnedCommands = new Set<string>();

/**
 * Runs a command in its own process, which also catches stray output. At small scale, only the first use of each
 * top-level command does, and the others run in this process to save time.
 */
function runJson(args: readonly string[], options: RunOptions): Promise<Finished> {
  const [command = ''] = args;
  const run = fullScale || !spawnedCommands.has(command) ? ctx : runCommand;
  spawnedCommands.add(command);
  return run([...args, '--json'], options);
}

const inProject =
  (...args: string[]) =>
  ({ project }: Place): Promise<Finished> =>
    runJson(args, { cwd: project.dir, env: project.env });
const jsonOf = (dataDir: string, ...args: readonly string[]): Promise<Finished> => {
  const home = path.dirname(dataDir);
  return runJson(['hub', ...args, '--data-dir', dataDir], { cwd: home, env: userEnv(home) });
};
const onHub =
  (...args: string[]) =>
  ({ hub }: Place): Promise<Finished> =>
    jsonOf(hub.dataDir, ...args);
const onFirstClient =
  (action: string, ...args: string[]) =>
  async (place: Place): Promise<Finished> => {
    const { stdout } = succeeded(await onHub('client', 'list')(place));
    const [client] = (JSON.parse(stdout) as { clients: { client_id: string }[] }).clients;
    return onHub('client', action, client?.client_id ?? '', ...args)(place);
  };

const decision: Row = { kind: 'added', run: inProject('add', 'decision', 'A new one', ...DECISION_FIELDS, '--share') };
const learning: Row = { kind: 'added', run: inProject('add', 'learning', 'A new one', ...LEARNING_FIELDS) };
const convention: Row = { kind: 'added', run: inProject('add', 'convention', 'A new one') };
const task: Row = { kind: 'added', run: inProject('add', 'task', 'A new one') };
const ofTask = (verb: string): Row => ({
  kind: 'task_state',
  run: async (place) => {
    succeeded(await inProject('add', 'task', `To ${verb}`)(place));
    return inProject('task', verb, `To ${verb}`)(place);
  },
  wrong: ['A new one'],
});
const ofCluster: Row = {};

/** Runs an offline command on a copy of a hub's data. */
async function offline({ hub }: Place, ...args: string[]): Promise<Finished> {
  const copy = path.join(tempDir('ctx-copy'), 'data');
  succeeded(await hubCommand(hub.dataDir, 'backup', copy));
  return jsonOf(copy, ...args);
}

/** The commands run in this order, because each one depends on the results of the previous ones. */
const ROWS: Readonly<Record<string, Row>> = {
  init: {
    kind: 'initialized',
    run: () => projectAt(tempDir('ctx-init')).ctx(['init', '--json']),
    wrong: ['--nonsense'],
  },
  'add decision': { ...decision, wrong: ['A new one', ...DECISION_FIELDS] },
  'add learning': { ...learning, wrong: ['A new one', ...LEARNING_FIELDS] },
  'add convention': { ...convention, wrong: ['A new one'] },
  'add task': { ...task, wrong: ['A new one'] },
  'add rule': { kind: 'rule_added', run: inProject('add', 'rule', 'a', 'A new one'), wrong: ['a', 'A new one'] },
  rules: { kind: 'rules', run: inProject('rules') },
  check: { kind: 'check', run: inProject('check') },
  'ci setup': {
    kind: 'ci_setup',
    run: () => {
      const dir = tempDir();
      fs.mkdirSync(path.join(dir, '.git'));
      const args = ['ci', 'setup', '--host', 'github', '--from', 'acme/ctx-hub', '--json'];
      return ctx(args, { cwd: dir, env: userEnv(tempDir()) });
    },
  },
  'rules follow': {
    kind: 'rules_followed',
    run: async (place) => {
      const source = await newProject('standards');
      await connect(source, place.hub);
      succeeded(await source.ctx(['add', 'rule', 'b', 'A shared one', '--share']));
      return inProject('rules', 'follow', 'standards')(place);
    },
  },
  'rules update': { kind: 'rules_updated', run: inProject('rules', 'update') },
  'rules off': { kind: 'rule_off', run: inProject('rules', 'off', 'b', 'Not here'), wrong: ['b', 'Not here'] },
  'rules on': { kind: 'rule_on', run: inProject('rules', 'on', 'b'), wrong: ['b'] },
  'rules adoption': { kind: 'rule_adoption', run: inProject('rules', 'adoption') },
  'rules unfollow': {
    kind: 'rules_unfollowed',
    run: inProject('rules', 'unfollow', 'standards'),
    wrong: ['standards'],
  },
  'decision add': { ...decision, wrong: ['A new one', ...DECISION_FIELDS] },
  'learning add': { ...learning, wrong: ['A new one', ...LEARNING_FIELDS] },
  'convention add': { ...convention, wrong: ['A new one'] },
  'task add': { ...task, wrong: ['A new one'] },
  'task done': ofTask('done'),
  'task skip': ofTask('skip'),
  'task reopen': ofTask('reopen'),
  import: {
    kind: 'imported',
    run: (place) => {
      fs.writeFileSync(path.join(place.project.dir, 'AGENTS.md'), '# Agents\n\n## Style\n\n- Two spaces\n');
      return inProject('import', 'AGENTS.md')(place);
    },
    wrong: ['AGENTS.md'],
  },
  list: { kind: 'entries', run: inProject('list') },
  'decision list': { kind: 'entries', run: inProject('decision', 'list') },
  'learning list': { kind: 'entries', run: inProject('learning', 'list') },
  'convention list': { kind: 'entries', run: inProject('convention', 'list') },
  'task list': { kind: 'entries', run: inProject('task', 'list') },
  show: { kind: 'entry', run: inProject('show', 'of-their-own'), wrong: ['nothing'] },
  history: { kind: 'history', run: inProject('history', 'of-others'), wrong: ['nothing'] },
  why: { kind: 'why', run: inProject('why', '.context/DECISIONS.md'), wrong: ['nothing'] },
  feed: { kind: 'feed', run: inProject('feed') },
  search: { kind: 'entries', run: inProject('search', 'words'), wrong: ['words'] },
  reply: { kind: 'replied', run: inProject('reply', '1', 'Thanks'), wrong: ['1', 'Thanks'] },
  flag: { kind: 'flagged', run: inProject('flag', '1', 'outdated'), wrong: ['1', 'outdated'] },
  review: { kind: 'review', run: inProject('review') },
  'review confirm': { kind: 'reviewed', run: inProject('review', 'confirm', 'of-their-own'), wrong: ['nothing'] },
  'review retire': { kind: 'reviewed', run: inProject('review', 'retire', 'of-their-own'), wrong: ['nothing'] },
  retire: { kind: 'reviewed', run: inProject('retire', 'of-their-own'), wrong: ['nothing'] },
  agent: { kind: 'agent_packet', run: inProject('agent', '--include-hub') },
  projects: { kind: 'projects', run: inProject('projects') },
  uninstall: { kind: 'uninstalled', run: inProject('uninstall', '--dry-run'), wrong: ['surplus'] },
  doctor: { kind: 'doctor', run: inProject('doctor'), reportsFailure: true },
  'agent install': { kind: 'agent_setup', run: inProject('agent', 'install', '--client', 'cursor') },
  // The output of this command is checked in help-and-completion.test.ts.
  'agent uninstall': {},
  'connection register': {
    kind: 'registered',
    run: (place) => {
      const { dataDir, address } = place.hub;
      const tokenFile = path.join(dataDir, 'admin.token');
      return inProject('connection', 'register', address, '--token-file', tokenFile)(place);
    },
    wrong: ['127.0.0.1:9', '--token', 'none'],
  },
  'connection subscribe': {
    kind: 'subscription',
    run: inProject('connection', 'subscribe', 'decision', 'learning'),
    wrong: ['decision'],
  },
  'connection guide-search': {
    kind: 'guide_search',
    run: inProject('connection', 'guide-search', 'off'),
    wrong: ['maybe'],
  },
  'connection semantic-search': {
    kind: 'semantic_search',
    run: inProject('connection', 'semantic-search', 'off'),
    wrong: ['maybe'],
  },
  'connection unsubscribe': {
    kind: 'subscription',
    run: inProject('connection', 'unsubscribe', 'learning'),
    wrong: ['decision'],
  },
  'connection publish': { kind: 'published', run: inProject('connection', 'publish') },
  edit: {
    kind: 'edited',
    run: async ({ project }) => {
      succeeded(await project.ctx(['add', 'convention', 'A draft', '--id', 'a-draft']));
      return runJson(['edit', 'a-draft'], {
        cwd: project.dir,
        env: { ...project.env, VISUAL: `"${process.execPath}" -e 0` },
      });
    },
    wrong: ['a-draft'],
  },
  accept: {
    kind: 'accepted',
    run: async (place) => {
      const proposal = ['Use queues', '-m', 'They absorb peaks', '--id', 'a-proposal', '--status', 'Proposed'];
      succeeded(await inProject('add', 'decision', ...proposal)(place));
      return inProject('accept', 'a-proposal')(place);
    },
    wrong: ['no-such-entry'],
  },
  withdraw: {
    kind: 'draft_withdrawn',
    run: async (place) => {
      const project = await newProject('drafting');
      git(project, 'init', '-q');
      await connect(project, place.hub);
      commit(project);
      git(project, 'switch', '-qc', 'try');
      succeeded(await project.ctx(['add', 'convention', 'An idea', '--id', 'an-idea', '--share']));
      return inProject('withdraw', 'an-idea')({ ...place, project });
    },
    wrong: ['no-such-entry'],
  },
  delete: { kind: 'deleted', run: inProject('delete', 'a-draft', '--yes'), wrong: ['a-draft'] },
  retract: {
    kind: 'retracted',
    run: async (place) => {
      succeeded(await inProject('add', 'convention', 'A secret', '--id', 'a-secret', '--share')(place));
      return inProject('retract', 'a-secret')(place);
    },
    wrong: ['a-secret'],
  },
  'connection sync': { kind: 'synced', run: inProject('connection', 'sync') },
  share: { kind: 'published', run: inProject('share') },
  // These commands share their implementation with the `ctx connection` commands.
  ...Object.fromEntries(['status', 'publish', 'sync', 'listen', 'register'].map((name) => [name, {}])),
  'connection status': { kind: 'connection_status', run: inProject('connection', 'status') },
  'connection listen': {
    kind: 'received',
    run: async ({ hub, project }) => {
      const other = await newProject('speaker');
      await connect(other, hub);
      const listener = project.start(['connection', 'listen', '--json']);
      await listener.says(/up to date/, 30_000);
      succeeded(await other.ctx(['add', 'decision', 'Ünsagbar', ...DECISION_FIELDS, '--share']));
      await until('it was received', () => listener.stdout().includes('"received"'), 30_000);
      listener.process.kill('SIGTERM');
      const finished = await listener.finished;
      return finished.code === CODE_AFTER_SIGTERM ? { ...finished, code: 0 } : finished;
    },
  },
  'connection move': { kind: 'connection_moved', run: inProject('connection', 'move') },
  'connection unregister': { kind: 'unregistered', run: inProject('connection', 'unregister') },
  'hub status': { kind: 'hub_status', run: onHub('status') },
  'hub redact': { kind: 'hub_marked', run: onHub('redact', 'beta/of-others'), wrong: ['beta/of-others'] },
  'hub hide': { kind: 'hub_marked', run: onHub('hide', '--project', 'beta'), wrong: ['--project', 'beta'] },
  'hub show': { kind: 'hub_marked', run: onHub('show', '--project', 'beta'), wrong: ['--project', 'beta'] },
  'hub unhide': { kind: 'hub_marked', run: onHub('unhide', '--project', 'beta'), wrong: ['--project', 'beta'] },
  'hub invite': { kind: 'hub_invitation', run: onHub('invite', 'ada'), wrong: ['Not a name'] },
  join: {
    kind: 'joined',
    run: async (place) => {
      const { stdout } = succeeded(await onHub('invite', 'bob')(place));
      return place.project.ctx(['join', (JSON.parse(stdout) as { line: string }).line, '--json']);
    },
    wrong: ['nothing'],
  },
  'hub address': { kind: 'hub_address', run: onHub('address') },
  'hub mirror': { kind: 'hub_mirrors', run: onHub('mirror'), wrong: ['--remove', 'nothing'] },
  'hub chat add': {
    kind: 'hub_chat_added',
    run: async (place) => {
      const chat = await ChatStandIn.start();
      return onHub(
        'chat',
        'add',
        'team',
        '--all-projects',
        '--url-file',
        chat.urlFile,
        '--yes',
      )(place).finally(() => chat.close());
    },
    wrong: ['team'],
  },
  'hub chat list': { kind: 'hub_chats', run: onHub('chat', 'list') },
  'hub chat user': { kind: 'hub_chat_user', run: onHub('chat', 'user', 'bob', 'U012AB3CD'), wrong: ['nobody', 'U1'] },
  'hub chat resume': { kind: 'hub_chat_resumed', run: onHub('chat', 'resume'), wrong: ['nothing'] },
  'hub chat remove': { kind: 'hub_chat_removed', run: onHub('chat', 'remove', 'team'), wrong: ['nothing'] },
  'hub link': { kind: 'hub_links', run: onHub('link') },
  // These need an OpenID issuer, so the sign-in tests run them.
  'hub unlink': { wrong: ['shop'] },
  'hub identity': { wrong: ['ada', 'subject'] },
  'hub people': { kind: 'hub_people', run: onHub('people') },
  'hub role': { kind: 'hub_person', run: onHub('role', 'bob', 'reader'), wrong: ['nobody', 'reader'] },
  'hub remove': { kind: 'hub_removed', run: onHub('remove', 'bob'), wrong: ['nobody'] },
  'hub audit': { kind: 'hub_audit', run: onHub('audit') },
  'hub client list': { kind: 'hub_clients', run: onHub('client', 'list') },
  'hub client approve': { kind: 'client_access', run: onFirstClient('approve'), wrong: ['nobody'] },
  'hub client grant': { kind: 'client_access', run: onFirstClient('grant', '--all'), wrong: ['nobody', '--all'] },
  'hub client revoke': { kind: 'client_revoked', run: onFirstClient('revoke'), wrong: ['nobody'] },
  'hub token rotate': { kind: 'admin_token', run: onHub('token', 'rotate') },
  'hub verify': { kind: 'hub_verify', run: onHub('verify') },
  'hub backup': {
    kind: 'hub_backup',
    run: (place) => onHub('backup', path.join(tempDir('ctx-backup'), 'copy'))(place),
    wrong: ['copy'],
  },
  'hub confirm-access': { kind: 'hub_access_confirmed', run: onHub('confirm-access') },
  'hub restore': {
    kind: 'hub_restored',
    run: async (place) => {
      const backup = path.join(tempDir('ctx-backup'), 'copy');
      succeeded(await onHub('backup', backup)(place));
      return offline(place, 'restore', backup, '--yes');
    },
    wrong: ['no-such-folder'],
  },
  'hub import': { kind: 'hub_import', run: (place) => onHub('import', place.lines)(place), wrong: ['no-such-file'] },
  // A successful run needs a database; see test/integration/postgres.
  'hub move': { wrong: ['--engine-url-file', 'no-such-file'] },
  'hub rejected': { kind: 'hub_rejected', run: onHub('rejected'), wrong: ['--nonsense'] },
  'hub repair': {
    kind: 'hub_repair',
    run: (place) => offline(place, 'repair', '--rebuild-meta', '--dry-run'),
    wrong: ['--quarantine'],
  },
  'hub start': {
    kind: 'hub_started',
    run: async () => {
      const home = tempDir('ctx-start');
      const dataDir = path.join(home, 'data');
      const args = ['hub', 'start', '--daemon', '--port', '0', '--data-dir', dataDir, '--json'];
      const started = await ctx(args, { cwd: home, env: userEnv(home) });
      succeeded(await hubCommand(dataDir, 'stop'));
      return started;
    },
    wrong: ['--port', 'none'],
  },
  'hub peer list': ofCluster,
  'hub peer add': { ...ofCluster, wrong: ['127.0.0.1:1'] },
  'hub peer remove': { ...ofCluster, wrong: ['127.0.0.1:1'] },
  'hub stepdown': ofCluster,
  'hub recover': { ...ofCluster, wrong: ['--force'] },
};

/** Commands that can also return a result of a different kind. */
const OTHER_ANSWERS: readonly Required<Pick<Row, 'kind' | 'run'>>[] = [
  {
    kind: 'shared',
    run: async (place) => {
      await connect(place.project, place.hub);
      return inProject('connection', 'publish', 'convention', 'Named here')(place);
    },
  },
  { kind: 'rule_sources', run: inProject('rules', 'follow') },
  { kind: 'questions', run: inProject('review', '--questions') },
  { kind: 'agent_setup', run: inProject('agent', '--install', '--client', 'cursor') },
];

/** Commands that print a different format or have no output. */
const WITHOUT_JSON = [
  'agent config',
  'ci check',
  'ci share',
  'ci update',
  'completion',
  'hub open',
  'hub stop',
  'lsp',
  'mcp',
  'open',
];

story('--json', () => {
  let place: Place;
  const answers: { readonly kind: string }[] = [];
  const answered = new Set<string>();

  before(async () => {
    const hub = await startHub();
    const project = await newProject('alpha');
    const other = await newProject('beta');
    await connect(project, hub);
    await connect(other, hub);
    succeeded(await other.ctx(['add', 'decision', 'Of others', ...DECISION_FIELDS, '--id', 'of-others', '--share']));
    // "ctx add" reports this entry as similar.
    succeeded(await other.ctx(['add', 'learning', 'A new one', ...LEARNING_FIELDS, '--share']));
    succeeded(await project.ctx(['add', 'convention', 'Own words', '--id', 'of-their-own']));
    succeeded(await project.ctx(['connection', 'sync']));
    const lines = path.join(tempDir('ctx-lines'), 'journal.jsonl');
    fs.copyFileSync(path.join(hub.dataDir, 'entries.jsonl'), lines);
    place = { hub, project, lines };
  });
  after(async () => {
    await place.hub.kill9();
    removeTempDirs();
  });

  /** Returns every command, including hidden ones, and whether it accepts --json. */
  async function commands(): Promise<ReadonlyMap<string, boolean>> {
    const { stdout } = succeeded(await place.project.ctx(['completion', 'bash']));
    const options = [...stdout.matchAll(/^ {8}'([^']+)'\) words='([^']*--help[^']*)' ;;$/gm)];
    const known = new Map(options.map(([, name = '', words = '']) => [name, words.split(' ').includes('--json')]));
    const groups = [...known.keys()].filter((name) => [...known.keys()].some((other) => other.startsWith(`${name} `)));
    for (const group of groups) if (known.get(group) === false) known.delete(group);
    return known;
  }

  it('every command either supports it and has a row here, or is listed as an exception', async () => {
    const all = await commands();
    assert.ok(all.size > 35, `only ${all.size} commands`);
    const having = [...all].flatMap(([name, json]) => (json ? [name] : []));
    assert.deepEqual(having.sort(), Object.keys(ROWS).sort());
    const lacking = [...all].flatMap(([name, json]) => (json ? [] : [name]));
    assert.deepEqual(lacking.sort(), WITHOUT_JSON);
  });

  for (const [name, { kind, run }] of Object.entries(ROWS)) {
    if (kind === undefined || run === undefined) continue;
    it(`${name}: one line of JSON of kind ${kind}`, async () => {
      const { stdout } = succeeded(await run(place));
      const lines = stdout.split('\n');
      assert.equal(lines.pop(), '', 'ends with its line');
      assert.ok(name === 'connection listen' ? lines.length > 0 : lines.length === 1, stdout);
      for (const line of lines) {
        const answer = JSON.parse(line) as { schemaVersion: unknown; kind: unknown };
        assert.deepEqual([answer.schemaVersion, answer.kind], [1, kind]);
        assert.match(line, /^[\x20-\x7e]*$/);
        answers.push({ ...answer, kind });
      }
      answered.add(name);
    });
  }

  for (const { kind, run } of OTHER_ANSWERS) {
    it(`also returns kind ${kind}`, async () => {
      const answer = JSON.parse(succeeded(await run(place)).stdout) as { kind: string };
      assert.equal(answer.kind, kind);
      answers.push(answer);
    });
  }

  it('no result has lost a field or changed its type', function () {
    // Skip this check if any command produced no result, because all of that command's fields would be reported as
    // missing.
    if (Object.entries(ROWS).some(([name, { run }]) => run !== undefined && !answered.has(name))) this.skip();
    assertAnswersKept('json-answers', answers);
  });

  it('an error leaves standard output empty, and is reported on standard error', async () => {
    const home = tempDir('ctx-nowhere');
    for (const [name, row] of Object.entries(ROWS)) {
      const { wrong = [], reportsFailure } = row;
      if (reportsFailure === true) continue;
      const place = name.startsWith('hub ') ? ['--data-dir', path.join(home, 'none')] : [];
      const args = [...name.split(' '), ...wrong, ...place, '--json'];
      const { code, stdout, stderr } = await runCommand(args, { cwd: home, env: userEnv(home) });
      assert.notEqual(code, 0, name);
      assert.equal(stdout, '', name);
      assert.match(stderr, /\S/, name);
    }
  });
});
