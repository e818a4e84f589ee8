/**
 * The simulated team erases and hides entries while its hub is restored, or its database goes back in time, again and
 * again. Every text has a word of its own, and the model is one sentence: no reader gets an erased or hidden word, once
 * the hub can know of the erasure.
 */

import fs from 'node:fs';
import path from 'node:path';
import { git } from '../../support/git';
import { projectSession } from '../../support/people';
import { until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import type { RestoreOptions } from '../../support/restorable-hub';
import type { Access, Members } from './members';
import { FOLDERS } from './model';
import { type KnownReplies, Replies } from './replies';
import { pull } from './repository';
import { findTopic, formatBody, formatTitle, getFile, KINDS, readTexts, splitAtHeadings, type Topic } from './texts';
import { expectThat } from './violation';
import type { Folder, World } from './world';

export const ERASURES = ['retract', 'redact', 'hide'] as const;
/** Which copy of the audit log a restore gets. */
export const AUDIT_LOGS = ['current', 'old', 'none'] as const;

interface Erasure {
  readonly kind: (typeof ERASURES)[number];
  readonly topic: Topic;
  readonly folder: Folder;
  readonly words: readonly string[];
}

/** A backup or a copy of the audit log, with the erasures that the hub knew of and the users' access at the time. */
interface Copy {
  readonly file: string;
  readonly erasures: ReadonlySet<Erasure>;
  readonly replies: KnownReplies;
  readonly access: Access;
}

const listWords = (texts: readonly { readonly content: string }[]): string[] =>
  texts.flatMap(({ content }) => content.match(/\bw\d+\b/g) ?? []);

/** Reads a running hub's files, which may vanish meanwhile. */
function readFiles(folder: string): (readonly [string, Buffer])[] {
  try {
    return fs.readdirSync(folder, { withFileTypes: true }).flatMap((item) => {
      const file = path.join(folder, item.name);
      if (item.isDirectory()) return readFiles(file);
      return item.isFile() ? [[file, fs.readFileSync(file)] as const] : [];
    });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return fs.existsSync(folder) ? readFiles(folder) : [];
  }
}

export class RestoredTeam {
  readonly replies: Replies;
  /** The erasures that no person has undone. */
  private erasures: readonly Erasure[] = [];
  private knownErasures = new Set<Erasure>();
  private readonly corrections = new Map<Topic, string>();
  private readonly hiddenTopics = new Set<Topic>();
  private backup: Copy | undefined;
  private oldLog: Copy | undefined;
  /** The words that an operator has unhidden since the last restore, by topic. */
  private readonly unhiddenWords = new Map<Topic, readonly string[]>();

  constructor(
    private readonly world: World,
    private readonly members: Members,
  ) {
    this.replies = new Replies(world, () => this.readServed());
  }

  /** Returns the versions that a reader gets: those of a topic, or all of them. */
  async readServed(topic?: Topic) {
    const session = await projectSession(this.world.getReaderFolder(), 'web');
    const { entries } = await session.syncPage({}).finally(() => session.close());
    return entries.filter(({ content }) => topic === undefined || findTopic(content) === topic);
  }

  private rewrite({ dir }: Folder, topic: Topic, change: (entry: string) => string): void {
    const file = path.join(dir, getFile(topic));
    const parts = splitAtHeadings(fs.readFileSync(file, 'utf8'));
    fs.writeFileSync(file, parts.map((part) => (findTopic(part) === topic ? change(part) : part)).join(''));
  }

  private describeCopy(file: string): Copy {
    return { file, erasures: new Set(this.knownErasures), replies: this.replies.known, access: this.members.access };
  }

  private copyLog(): Copy {
    return this.describeCopy(this.world.hub.copyAuditLog());
  }

  /** Shares a new entry, and brings it into the other clones. */
  async add(folder: Folder, topic: Topic): Promise<void> {
    const { world } = this;
    const body = formatBody(world.model.createWord());
    pull(world.model, folder, 'merge');
    succeeded(await world.ctx(folder, ['add', KINDS[topic], formatTitle(topic), '-m', body, '--id', topic, '--share']));
    pull(world.model, folder, 'merge');
    git(folder, 'push', '-q', 'origin', 'main');
    for (const name of ['ada', 'bob'] as const) {
      pull(world.model, world.getFolder(name), 'merge');
      await this.sync(world.getFolder(name));
    }
  }

  /** A sync hands back the folder's retractions. The hub never erases what another user has sent in the meantime. */
  async sync(folder: Folder): Promise<void> {
    const { stderr } = await this.world.ctx(folder, ['sync']);
    expectThat(!/--id r\d+-/.test(stderr), '4: advice names a version instead of its entry', stderr);
    for (const erasure of this.erasures) {
      if (erasure.kind !== 'retract' || erasure.folder.name !== folder.name || this.knownErasures.has(erasure))
        continue;
      const versions = await this.readServed(erasure.topic);
      const otherWords = listWords(versions.filter(({ client }) => !client.startsWith(`${folder.name}@`)));
      if (!erasure.words.some((word) => otherWords.includes(word))) this.knownErasures.add(erasure);
    }
  }

  /** Queues an edit that keeps the old line, because ctx can't recognize a reworded one. Only a user who can't know of an erasure does so. */
  async queueEdit(folder: Folder, topic: Topic): Promise<void> {
    const { world } = this;
    const { user } = FOLDERS[folder.name];
    this.rewrite(folder, topic, (entry) =>
      entry.replace('*really*.', `*really*.\n\nAlso ${world.model.createWord()}, as the logs show.`),
    );
    world.setOffline(user, true);
    await world.ctx(folder, ['share', '--id', topic]);
    world.setOffline(user, false);
  }

  async erase(folder: Folder, topic: Topic, kind: Erasure['kind']): Promise<void> {
    const before = listWords(await this.readServed(topic));
    // A teammate's version may outlast a retraction, and keep its replies.
    if (kind !== 'retract') before.push(...this.replies.listWords(topic));
    succeeded(
      await (kind === 'retract' ? this.world.ctx(folder, [kind, topic]) : this.world.operate(kind, `shop/${topic}`)),
    );
    // A teammate's version outlasts a retraction.
    const others = kind === 'retract' ? await this.readServed(topic) : [];
    const kept = listWords(others.filter(({ client }) => !client.startsWith(`${folder.name}@`)));
    const erasure = { kind, topic, folder, words: before.filter((word) => !kept.includes(word)) };
    this.erasures = [...this.erasures, erasure];
    this.knownErasures.add(erasure);
    if (kind === 'hide') this.hiddenTopics.add(topic);
  }

  async unhide(topic: Topic): Promise<void> {
    await this.world.operate('unhide', `shop/${topic}`, '--all-versions');
    if (this.hiddenTopics.has(topic)) this.unhiddenWords.set(topic, listWords(await this.readServed(topic)));
    this.erasures = this.erasures.filter((erasure) => erasure.kind !== 'hide' || erasure.topic !== topic);
  }

  /** Replaces all of the text, which must arrive. */
  async correct(folder: Folder, topic: Topic): Promise<void> {
    if (this.hiddenTopics.has(topic) || !readTexts(folder.dir).has(topic)) return;
    const word = this.world.model.createWord();
    await this.sync(folder);
    this.rewrite(folder, topic, (entry) => entry.replace(/^Says .*(?:\n\nAlso .*)*/m, formatBody(word)));
    const { code, stderr } = await this.world.ctx(folder, ['share', '--id', topic, '--replace']);
    expectThat(code === 0, "8: a clean correction can't be shared", stderr);
    this.corrections.set(topic, word);
    pull(this.world.model, folder, 'merge');
    git(folder, 'push', '-q', 'origin', 'main');
  }

  /** Runs every share command that ctx suggests, except those that overwrite. */
  async followAdvice(folder: Folder): Promise<void> {
    await this.sync(folder);
    const answers = [await this.world.ctx(folder, ['status']), await this.world.ctx(folder, ['share'])];
    const advice = answers.map(({ stdout, stderr }) => stdout + stderr).join('\n');
    for (const [command] of advice.matchAll(/ctx share(?: --(?:changed|all|type \w+|id \w+|replace))+/g))
      if (!command.includes('--replace')) await this.world.ctx(folder, command.split(' ').slice(1));
  }

  /** Shares the default branch from a clone that knows nothing, as a CI job does. */
  async shareMerged(): Promise<void> {
    await this.world.replaceShallowClone();
    await this.world.ctx(this.world.getFolder('dee'), ['share', '--merged']);
  }

  async backUp(): Promise<void> {
    this.backup = this.describeCopy(await this.world.hub.backUp());
    this.keepLog();
  }

  keepLog(): void {
    this.oldLog = this.copyLog();
  }

  async restore(auditLog: (typeof AUDIT_LOGS)[number], options: Partial<RestoreOptions> = {}): Promise<void> {
    if (this.backup === undefined) throw new Error('There is no backup yet');
    const log = { current: this.copyLog(), old: this.oldLog, none: undefined }[auditLog];
    const { hub, transcript } = this.world;
    transcript.push(await hub.restore(this.backup.file, { auditFile: log?.file, startsOnlyFirst: true, ...options }));
    this.members.goBack(this.backup.access, log?.access);
    this.replies.goBack(this.backup.replies, log?.replies);
    this.unhiddenWords.clear();
    this.knownErasures = new Set([...this.backup.erasures, ...(log?.erasures ?? [])]);
    // An operator's erasure that nobody knows of any more is over.
    this.erasures = this.erasures.filter((erasure) => erasure.kind === 'retract' || this.knownErasures.has(erasure));
  }

  async checkErasures(): Promise<void> {
    const served = listWords(await this.readServed());
    this.replies.check(served);
    for (const { kind, topic, words } of this.listKnownErasures()) {
      const leakedWords = served.filter((word) => words.includes(word));
      expectThat(leakedWords.length === 0, `8: text is back after a ${kind}`, `${topic} ${leakedWords.join()}`);
    }
    for (const [topic, words] of this.unhiddenWords) {
      const lostWords = words.filter((word) => !served.includes(word));
      expectThat(lostWords.length === 0, '8: an unhide was undone', `${topic} ${lostWords.join()}`);
    }
  }

  /** Searches every file of every node, and the database, for erased text. A hidden text is still stored. */
  async checkFiles(): Promise<void> {
    const { hub } = this.world;
    const erasures = this.listKnownErasures().filter(({ kind }) => kind !== 'hide');
    const markers = erasures.flatMap(({ words }) => words.flatMap((word) => [`Says ${word},`, `Also ${word},`]));
    let leaks: string[] = [];
    const isClean = async (): Promise<boolean> => {
      const files = new Map(hub.nodes.flatMap(({ dataDir }) => readFiles(dataDir)));
      files.set('the database', Buffer.from(await hub.readDatabase()));
      leaks = [...files].flatMap(([file, bytes]) =>
        markers.filter((marker) => bytes.includes(marker)).map((marker) => `${file}: ${marker}`),
      );
      return leaks.length === 0;
    };
    // A node purges its Raft log and its search index after it has answered.
    await until('no file has erased text', isClean).catch((error: unknown) => {
      expectThat(leaks.length === 0, "8: erased text is in the hub's files", leaks.join('\n'));
      throw error;
    });
  }

  private listKnownErasures(): Erasure[] {
    return this.erasures.filter((erasure) => this.knownErasures.has(erasure));
  }

  /** Call this after every folder has synced. */
  async checkCorrections(): Promise<void> {
    for (const [topic, word] of this.corrections)
      expectThat(listWords(await this.readServed(topic)).includes(word), '8: a correction is lost', `${topic} ${word}`);
  }
}
