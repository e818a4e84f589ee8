/** A real hub that mirrors a real repository, three laptops with clones of it, and two readers in other repositories. */

import assert from 'node:assert/strict';
import path from 'node:path';
import { git } from '../../support/git';
import { hubCommand, logEntries } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { projectSession } from '../../support/people';
import { freePort } from '../../support/ports';
import { type Finished, tempDir, userEnv } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { type Folder, joinTeam, openFolder, startProject } from '../../support/team';
import type { Random } from '../simulation/random';
import { Markers, type ServedVersion } from './markers';
import { type LogFacts, Model } from './model';
import { findKey, findTopic, getKey, type Kind, listRevisions, type Text, type Tree, writeTree } from './texts';

export const REPOSITORY = 'repository@@shop';

export interface Laptop {
  readonly name: string;
  readonly folder: Folder;
  /** The commit that its work started from. */
  base: Tree;
  files: Tree;
}

interface Commit {
  readonly id: string;
  readonly tree: Tree;
}

interface LoggedVersion {
  readonly id: string;
  readonly client: string;
  readonly topic: string;
  /** Undefined if ctx has changed the status, so that no file has this text. */
  readonly key: string | undefined;
  readonly revisions: readonly string[];
  readonly isErased: boolean;
}

interface Backup {
  readonly dir: string;
  readonly model: Model;
  readonly log: readonly LoggedVersion[];
  /** The topics that an operator has redacted since. */
  readonly redactedTopics: string[];
}

export class World {
  readonly transcript: string[] = [];
  model = new Model();
  readonly markers = new Markers(() => this.readServed());
  /** The first-parent history of the default branch. The mirror sees it only after {@link push}. */
  commits: Commit[] = [];
  /** The keys of all texts that the remote's default branch has ever had. */
  readonly pushedKeys = new Set<string>();
  /** The number by which readers know each topic. */
  readonly numbers = new Map<string, number>();
  /** The texts that the last pass had to hold back. */
  held: readonly { readonly text: Text; readonly id: string }[] = [];
  /** The topics of which any version was ever erased. */
  readonly erasedTopics = new Set<string>();
  /** The versions that the hub had when the last pass was checked. */
  checkedIds: ReadonlySet<string> = new Set();
  pushedTip: Tree = new Map();
  backup: Backup | undefined;
  readonly laptops: Laptop[] = [];
  readonly readers: Folder[] = [];
  readonly remote = path.join(tempDir('ctx-remote'), 'shop.git');
  /** The clone in which the code host merges. */
  readonly host = openFolder(path.join(path.dirname(this.remote), 'shop'), userEnv(tempDir('ctx-host')));
  private readonly loggedTexts = new Map<string, Pick<LoggedVersion, 'topic' | 'key' | 'revisions'>>();
  private readonly proposals = new Set<string>();
  private counter = 0;

  private constructor(
    readonly random: Random,
    public hub: HubProcess,
  ) {}

  static async start(random: Random): Promise<World> {
    const args = ['--port', String(await freePort()), '--no-rate-limit'];
    return new World(random, await startHub({ args }));
  }

  async setUp(): Promise<void> {
    this.git(this.host, 'init', '-q', '--bare', this.remote);
    this.git(this.host, 'init', '-q');
    this.git(this.host, 'remote', 'add', 'origin', this.remote);
    await this.host.print('init', '--one-file-per-type');
    const kinds = [
      'record',
      'rule',
      'decision',
      'record',
      'task',
      'learning',
      'record',
      'record',
      'record',
      'record',
    ] as const;
    this.commit(new Map(kinds.map((kind) => this.createText(kind)).map((text) => [text.topic, text])));
    this.push();
    succeeded(await this.operate('mirror', `file://${this.remote}`, '--yes'));
    this.model.runPass(this.tip, this.readLogFacts());
    this.checkedIds = new Set(this.readLog().map(({ id }) => id));
    for (const name of ['ada', 'bob', 'cy']) {
      const user = await joinTeam(this.hub, name);
      this.git(user, 'clone', '-q', this.remote, '../shop');
      const folder = this.record(name, openFolder(path.join(user.cwd, '..', 'shop'), user.env));
      await folder.print('connection', 'register', '--project', 'shop', '--no-input');
      this.laptops.push({ name, folder, base: this.tip, files: this.tip });
    }
    for (const name of ['web', 'docs'])
      this.readers.push(this.record(name, await startProject(await joinTeam(this.hub, name), name)));
  }

  get tip(): Tree {
    return this.commits.at(-1)?.tree ?? new Map();
  }

  createText(kind: Kind): Text {
    return this.revise({ topic: `topic${++this.counter}`, kind, revision: '', stage: 'current', name: 0 });
  }

  revise(text: Text, changes: Partial<Text> = {}): Text {
    const revised = { ...text, ...changes, revision: `rev${++this.counter}` };
    if (revised.stage === 'proposed') this.proposals.add(revised.revision);
    return revised;
  }

  git(folder: Folder, ...args: readonly string[]): string {
    return git(folder, ...args).trim();
  }

  commitFiles(folder: Folder, tree: Tree): string {
    writeTree(folder.cwd, tree);
    this.git(folder, 'add', '-A');
    this.git(folder, 'commit', '-q', '--allow-empty', '-m', `Change ${++this.counter}`);
    return this.git(folder, 'rev-parse', 'HEAD');
  }

  commit(tree: Tree): void {
    this.commits.push({ id: this.commitFiles(this.host, tree), tree });
    this.transcript.push(`main has ${[...tree.values()].map((text) => `${text.topic}=${getKey(text)}`).join(', ')}`);
  }

  /** A pass may start at any time, so the simulation pushes only when it is about to wait for one. */
  push(): void {
    this.git(this.host, 'push', '-qf', 'origin', 'main');
    this.pushedTip = this.tip;
    for (const { tree } of this.commits) for (const text of tree.values()) this.pushedKeys.add(getKey(text));
  }

  async operate(...args: readonly string[]): Promise<Finished> {
    return this.note('hub', args, await hubCommand(this.hub.dataDir, ...args));
  }

  async restartHub(): Promise<void> {
    const { dataDir, port } = this.hub;
    this.hub = await startHub({ dataDir, args: ['--port', String(port), '--no-rate-limit'] });
  }

  /** Reads the project's versions. An erased one keeps the topic and key that it had when it was last read. */
  readLog(): readonly LoggedVersion[] {
    const lines = logEntries(this.hub.dataDir).filter(({ origin, mark }) => origin === 'shop' && mark === undefined);
    return lines.map(({ id, client, content }) => {
      const isErased = content.trim() === '';
      const wasAccepted = this.proposals.has(listRevisions(content)[0] ?? '') && !content.includes('Proposed');
      const key = wasAccepted || /Removed|Retired|Deleted/.test(content) ? undefined : findKey(content);
      if (!isErased)
        this.loggedTexts.set(id, { topic: findTopic(`${id} ${content}`), key, revisions: listRevisions(content) });
      return { topic: '', key: undefined, revisions: [], ...this.loggedTexts.get(id), id, client, isErased };
    });
  }

  /** Leaves out what the repository has published since the last check. */
  readLogFacts(): LogFacts {
    const versions = this.readLog().filter(({ id, client }) => client !== REPOSITORY || this.checkedIds.has(id));
    const newest = [...new Map(versions.map((version) => [version.topic, version])).values()];
    return {
      readableLines: new Set(versions.flatMap(({ revisions, isErased }) => (isErased ? [] : revisions))),
      erasedNewestKeys: new Map(newest.filter(({ isErased }) => isErased).map(({ topic, key = '' }) => [topic, key])),
    };
  }

  /** Tells the model which texts are erased now, and weren't in an earlier log. */
  noteErasures(earlierLog: readonly LoggedVersion[]): void {
    const knownIds = new Set(earlierLog.filter(({ isErased }) => isErased).map(({ id }) => id));
    for (const { topic, key, revisions, client } of this.readLog().filter(
      ({ id, isErased }) => isErased && !knownIds.has(id),
    )) {
      if (key !== undefined) this.model.erase(topic, key, client === REPOSITORY);
      for (const revision of revisions) this.model.erasedLines.add(revision);
      this.erasedTopics.add(topic);
      this.numbers.delete(topic);
    }
  }

  private async readServed(): Promise<readonly ServedVersion[]> {
    const session = await projectSession(this.readers[0] ?? assert.fail(), 'web');
    const { entries, more } = await session.syncPage({}).finally(() => session.close());
    assert.ok(!more);
    return entries
      .filter(({ origin, mark }) => origin === 'shop' && mark === undefined)
      .map(({ id, client, content }) => ({
        id,
        client,
        topic: findTopic(`${id} ${content}`),
        markers: listRevisions(content),
      }));
  }

  private note(name: string, args: readonly string[], result: Finished): Finished {
    this.transcript.push(`${name}$ ctx ${args.join(' ')} (exit ${result.code})\n${result.stdout}${result.stderr}`);
    return result;
  }

  private record(name: string, folder: Folder): Folder {
    const run: Folder['run'] = async (...args) => this.note(name, args, await folder.run(...args));
    const print: Folder['print'] = async (...args) => succeeded(await run(...args)).stdout;
    const json = async <T>(...args: readonly string[]): Promise<T> => JSON.parse(await print(...args, '--json')) as T;
    return { ...folder, run, print, json };
  }
}
