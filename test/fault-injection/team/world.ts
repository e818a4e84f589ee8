/** The real things that the simulation drives: a hub, four users with their own network links, a reader, and Git repositories. */

import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { startAgent } from '../../support/agent-client';
import { git } from '../../support/git';
import { hubCommand } from '../../support/hub-log';
import { operate } from '../../support/people';
import { PostgresServer } from '../../support/postgres-server';
import { CTX, type Finished, removeTempDirs, tempDir, userEnv } from '../../support/processes';
import { logOf, succeeded } from '../../support/projects';
import { type Deployment, needsPostgres, RestorableHub } from '../../support/restorable-hub';
import { runCommand } from '../../support/run-command';
import { TcpProxy } from '../../support/tcp-proxy';
import { FOLDER_NAMES, type FolderName, FOLDERS, Model, type User } from './model';
import { Reader } from './reader';
import { History } from './repository';
import { readTexts } from './texts';
import { expectThat } from './violation';

export interface Folder {
  readonly name: FolderName;
  readonly dir: string;
  readonly env: NodeJS.ProcessEnv;
}

/** A folder in which ctx runs. The reader's has no entries of its own, so the model doesn't know it. */
export interface Place extends Omit<Folder, 'name'> {
  readonly name: FolderName | 'reader';
}

const USERS: readonly User[] = ['ada', 'bob', 'cy', 'dee'];
const GIT_CONFIG = `[user]
name = dev
email = dev@example.org
[init]
defaultBranch = main
[maintenance]
auto = false
[core]
editor = true
`;
/** The script that `ctx edit` runs as its editor. */
const EDITOR_SCRIPT = '#!/bin/sh\nsed "s/Says w[0-9]*/Says $NEW_WORD/" "$1" > "$1.new" && mv "$1.new" "$1"\n';
/** Success, and the expected ways to refuse or postpone something. */
const EXPECTED_EXIT_CODES = new Set<number | null>([0, 65, 69, 75, 77]);

/** The outcome of a command or an agent's tool call. */
export interface Answer {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export class World {
  readonly model: Model;
  readonly reader = new Reader(this);
  /** The commands that have run, with their output, for a failure's report. */
  readonly transcript: string[] = [];
  private readonly root = tempDir('ctx-team');
  private readonly links = new Map<User, TcpProxy>();
  private readonly envs = new Map<User, NodeJS.ProcessEnv>();
  hub!: RestorableHub;
  private database: PostgresServer | undefined;
  private worktreeCount = 0;
  private shallowCloneCount = 0;
  private branchCount = 0;

  constructor() {
    this.model = new Model((name, topic) => new History(this.getFolder(name)).readMerged(topic));
  }

  async start(deployment: Deployment = 'a single hub'): Promise<void> {
    if (needsPostgres(deployment)) this.database = await PostgresServer.start();
    this.hub = await RestorableHub.start(deployment, this.database);
    const hub = this.hub.first;
    const { port } = hub;
    const editor = path.join(this.root, 'set-word');
    const gitConfig = path.join(this.root, 'gitconfig');
    fs.writeFileSync(editor, EDITOR_SCRIPT, { mode: 0o755 });
    fs.writeFileSync(gitConfig, GIT_CONFIG);
    for (const user of USERS) {
      const home = path.join(this.root, user);
      fs.mkdirSync(home);
      const link = await TcpProxy.listen(port);
      this.links.set(user, link);
      this.envs.set(user, userEnv(home, { VISUAL: editor, GIT_CONFIG_GLOBAL: gitConfig, GIT_CONFIG_NOSYSTEM: '1' }));
      const { line } = await operate<{ line: string }>(hub, 'invite', user, '--address', link.address);
      succeeded(await this.ctx({ ...this.getFolder(user), dir: home }, ['join', line]));
    }
    const reader = this.getReaderFolder();
    fs.mkdirSync(reader.dir, { recursive: true });
    git(reader, 'init', '-q', '--template=');
    const { line } = await operate<{ line: string }>(hub, 'invite', 'eve', '--address', `127.0.0.1:${port}`);
    succeeded(await this.ctx({ ...reader, dir: path.dirname(reader.dir) }, ['join', line]));
    succeeded(await this.ctx(reader, ['init', '--share']));
  }

  async stop(): Promise<void> {
    await (this.hub as RestorableHub | undefined)?.stop('kill9');
    await this.database?.stop();
    for (const link of this.links.values()) await link.close();
    removeTempDirs();
  }

  /** Stops the hub. The next restore brings it back as another deployment. */
  async switchTo(deployment: Deployment): Promise<void> {
    if (needsPostgres(deployment)) this.database ??= await PostgresServer.start();
    await this.hub.switchTo(deployment, needsPostgres(deployment) ? this.database : undefined);
  }

  async restartHub(how: 'stop' | 'kill9'): Promise<void> {
    await this.hub.stop(how);
    await this.hub.startMissing();
  }

  /** Runs a command as the hub's operator. */
  async operate(...args: readonly string[]): Promise<Finished> {
    const done = await hubCommand(this.hub.dataDir, ...args);
    this.transcript.push(`operator$ ctx hub ${args.join(' ')}\n${done.stdout}${done.stderr}`);
    return done;
  }

  setOffline(user: User, isOffline: boolean): void {
    const link = this.links.get(user);
    if (link !== undefined) link.refuses = isOffline;
    this.model.offlineUsers[isOffline ? 'add' : 'delete'](user);
  }

  getFolder(name: FolderName): Folder {
    const { user, project } = FOLDERS[name];
    const parent = this.model.isShallow(name) ? `clone-${this.shallowCloneCount}` : '';
    const dir = path.join(this.root, user, parent, name === 'task' ? `task-${this.worktreeCount}` : project);
    return { name, dir, env: this.envs.get(user) ?? {} };
  }

  getReaderFolder(): Place {
    const home = path.join(this.root, 'eve');
    return { name: 'reader', dir: path.join(home, 'web'), env: userEnv(home) };
  }

  createBranchName(): string {
    return `branch-${++this.branchCount}`;
  }

  /** Clones the project's repository, which the first clone creates, and connects the clone. */
  async clone(name: FolderName): Promise<void> {
    const folder = this.getFolder(name);
    const remote = path.join(this.root, `${FOLDERS[name].project}.git`);
    const outside = { dir: this.root, env: folder.env };
    if (!fs.existsSync(remote)) git(outside, 'init', '-q', '--bare', '--template=', remote);
    // Git ignores the depth for a plain path.
    const source = this.model.isShallow(name) ? ['--depth=1', pathToFileURL(remote).href] : [remote];
    git(outside, 'clone', '-q', '--template=', ...source, folder.dir);
    succeeded(await this.ctx(folder, ['init', '--share', '--one-file-per-type']));
  }

  /** Replaces the shallow clone with a new one, which lacks all the history up to now. */
  async replaceShallowClone(): Promise<void> {
    fs.rmSync(this.getFolder('dee').dir, { recursive: true });
    this.shallowCloneCount++;
    await this.clone('dee');
  }

  /** Erases every version of an entry as the hub's operator, so that no user's machine knows of it yet. */
  async redact(sequence: number): Promise<void> {
    await operate(this.hub.first, 'redact', String(sequence));
  }

  /** Removes the worktree with all its uncommitted work, and creates a new one without any setup, as an agent does. */
  replaceWorktree(): void {
    const clone = this.getFolder('ada');
    if (this.worktreeCount > 0) {
      const worktree = this.getFolder('task');
      const branch = git(worktree, 'branch', '--show-current').trim();
      git(clone, 'worktree', 'remove', '--force', worktree.dir);
      git(clone, 'branch', '-qD', branch);
    }
    this.worktreeCount++;
    git(
      clone,
      'worktree',
      'add',
      '-q',
      '--no-track',
      '-b',
      this.createBranchName(),
      this.getFolder('task').dir,
      'origin/main',
    );
  }

  async ctx({ name, dir, env }: Place, args: readonly string[], moreEnv: NodeJS.ProcessEnv = {}): Promise<Finished> {
    if (name !== 'reader') this.model.activate(name);
    const done = await runCommand(args, { cwd: dir, env: { ...env, ...moreEnv } });
    const record = `${name}$ ctx ${args.join(' ')}\n${done.stdout}${done.stderr}[exit code ${String(done.code)}]`;
    this.transcript.push(record);
    if (name !== 'reader') this.model.recordRejections(name, done.stderr);
    expectThat(EXPECTED_EXIT_CODES.has(done.code), `ctx ${args[0]} failed with exit code ${String(done.code)}`, record);
    return done;
  }

  /** Calls a tool of `ctx mcp`, which runs only for this call. A tool's error counts as exit code 65. */
  async callTool(folder: Folder, tool: string, args: Record<string, unknown>): Promise<Answer> {
    this.model.activate(folder.name);
    const agent = await startAgent(folder, undefined, { command: [process.execPath, CTX] });
    const { text, isError } = await agent.attempt(tool, args).finally(agent.close);
    this.transcript.push(`${folder.name}$ MCP ${tool} ${JSON.stringify(args)}\n${text}${isError ? '\n[error]' : ''}`);
    return { code: isError ? 65 : 0, stdout: text, stderr: '' };
  }

  /** Tells the model what is now in the files and in the hub's log. */
  observe(): void {
    for (const name of FOLDER_NAMES) this.model.files.set(name, readTexts(this.getFolder(name).dir));
    this.model.receive(logOf(this.hub));
  }
}
