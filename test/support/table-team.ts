/**
 * Clones of one project for table tests. Their files, Git history, ledgers and caches are real, but versions move
 * between them and the hub's log without a command or a session.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { CacheWriter } from '../../core/client/cache/cache-writer';
import { describeFileProvenance } from '../../core/client/history/provenance';
import { type Change, PERSON_POLICY, type Step } from '../../core/client/operations/change';
import { type Checkout, openCheckout } from '../../core/client/operations/checkout';
import { Outbox } from '../../core/client/outbox/outbox';
import { projectPaths } from '../../core/client/project/project-directory';
import { requireConnection, writeConnection } from '../../core/client/state/connection-file';
import { ensureHubFolder } from '../../core/client/state/hub-folder';
import type { PublishedEntry, StoredEntry } from '../../core/model/entry/entry';
import { TEST_KEY } from './certificates';
import { FakeHub } from './fake-hub';
import { clone, commit, edit, git } from './git';
import { removeTempDirs, tempDir } from './processes';
import { type CliProject, newProject, projectAt } from './projects';

const PROJECT = 'shop';

export type ItemKind = 'decision' | 'learning' | 'convention' | 'task' | 'rule';

export interface Item {
  readonly kind: ItemKind;
  readonly name: string;
  readonly id: string;
  /** Relative to `.context`. */
  readonly file: string;
}

export const toItem = (kind: ItemKind, name: string): Item =>
  kind === 'rule'
    ? { kind, name, id: `rule:${name}`, file: `rules/${name}.md` }
    : { kind, name, id: name, file: `${kind.toUpperCase()}S.md` };

export class Member {
  readonly outbox: Outbox;
  private receivedCount = 0;

  private constructor(
    readonly hub: FakeHub,
    readonly project: CliProject,
    private readonly client: string,
  ) {
    this.outbox = new Outbox(ensureHubFolder(projectPaths(project.dir), project.env));
  }

  static async connect(hub: FakeHub, project: CliProject, client: string): Promise<Member> {
    await writeConnection(projectPaths(project.dir), project.env, {
      hub_addr: hub.address,
      hub_id: hub.id,
      trust: TEST_KEY.trust,
      token: `${PROJECT}:${client}`,
      project: PROJECT,
      client,
    });
    return new Member(hub, project, client);
  }

  open(policy = PERSON_POLICY): Promise<Checkout> {
    return openCheckout(this.outbox.folder.project, { env: this.project.env, tool: 'ctx' }, policy);
  }

  /** Writes an item without sharing it. */
  async add({ kind, name, id, file }: Item, body: string): Promise<void> {
    const title = `About ${name}`;
    if (kind !== 'rule') return this.queue({ kind: 'add', entry: { id, type: kind, title, body } });
    fs.mkdirSync(this.project.file('rules'), { recursive: true });
    fs.writeFileSync(this.project.file(file), `# ${title}\n\n${body}\n`);
  }

  edit({ file }: Item, from: string, to: string): void {
    edit(this.project, file, from, to);
  }

  /** Makes independent changes as if the hub were unreachable, and declines every question. */
  async queue(...changes: readonly Change[]): Promise<void> {
    const checkout = await this.open();
    const steps: Step[] = [];
    for (const change of changes) steps.push(...(await checkout.plan(change)).steps);
    await checkout.apply({ steps: steps.map((step) => ({ ...step, version: undefined, refusal: undefined })) });
    const versions = steps.flatMap(({ version, question }) => (question === undefined ? (version ?? []) : []));
    if (versions.length === 0) return;
    const via = await describeFileProvenance(this.outbox.folder);
    const toQueued = (version: PublishedEntry): PublishedEntry => ({
      ...version,
      meta: { tool: 'ctx', via, ...version.meta },
      queued_from: false,
    });
    await this.outbox.add(versions.map(toQueued));
  }

  /** Makes a change, and moves the whole outbox to the hub. */
  async share(change: Change): Promise<void> {
    await this.queue(change);
    const sharedResults = (await this.outbox.listPending()).map((entry) => {
      const { length } = this.hub.log;
      this.hub.append(PROJECT, entry);
      const line = this.hub.log.find(({ id }) => id === entry.id) ?? assert.fail(entry.id);
      const duplicate = line.sequence <= length;
      if (!duplicate) this.hub.log[length] = { ...line, client: this.client };
      return { entry, sequence: line.sequence, duplicate };
    });
    assert.notEqual(sharedResults.length, 0, `${this.client} had nothing to share`);
    await this.outbox.applyBatchOutcome({ sharedResults, rejectedResults: [] });
  }

  /** Lists the hub's versions of an item, oldest first. */
  listVersions(item: Item): StoredEntry[] {
    const ids = new Set([item.id]);
    return this.hub.log.filter(({ id, supersedes = id }) => ids.has(supersedes) && ids.add(id));
  }

  /** Retracts the versions that this member has shared. Every member learns of it with the next `receive`. */
  retract(item: Item): void {
    const [first, ...others] = this.listVersions(item).filter(({ client }) => client === this.client);
    this.hub.mark('redacted', first ?? assert.fail('nothing to retract'), ...others);
  }

  async receive(): Promise<void> {
    const { hub, outbox } = this;
    if (this.receivedCount === hub.log.length) return;
    const { folder } = outbox;
    const connection = await requireConnection(folder.project, folder.env);
    const listener = { env: folder.env, log: () => undefined, onEntries: () => undefined };
    const writer = await CacheWriter.open({ folder, connection, outbox, ...listener });
    await writer.apply({ kind: 'entries', entries: hub.log.slice(this.receivedCount), cursor: hub.head });
    await writer.close();
    this.receivedCount = hub.log.length;
  }
}

const hubs: FakeHub[] = [];

/** Creates a hub and Ada's repository, in which she has shared and committed these items. */
export async function createAuthor(items: readonly Item[], toBody: (item: Item) => string): Promise<Member> {
  const hub = new FakeHub();
  hubs.push(hub);
  await hub.listen();
  const project = await newProject(PROJECT);
  git(project, 'init', '-q', '--template=');
  const ada = await Member.connect(hub, project, 'ada@laptop');
  for (const item of items) await ada.add(item, toBody(item));
  await ada.share({ kind: 'share', ids: items.map(({ id }) => id), isAddition: true });
  // Otherwise, a version that is shared within the same second would seem to be older than this commit.
  commit({ ...project, env: { ...project.env, GIT_COMMITTER_DATE: '2026-01-01T00:00:00Z' } });
  return ada;
}

/** Pushes the author's repository to a new remote, and creates Bob's clone of that. */
export async function createTeammate({ hub, project }: Member): Promise<Member> {
  const remote = projectAt(path.join(tempDir(), PROJECT));
  git(project, 'init', '-q', '--template=', '--bare', remote.dir);
  git(project, 'remote', 'add', 'origin', remote.dir);
  git(project, 'push', '-qu', 'origin', 'main');
  return Member.connect(hub, clone(remote, { words: ['--template='] }), 'bob@desk');
}

/** Call this function in an `after` hook. */
export async function removeTeams(): Promise<void> {
  await Promise.all(hubs.splice(0).map((hub) => hub.close()));
  removeTempDirs();
}
