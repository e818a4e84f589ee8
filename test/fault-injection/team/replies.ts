/**
 * The replies of the restore simulation. None is ever doubled, none is lost while a backup or the audit log has it, and
 * none that was erased is back once the hub can know of that.
 */

import { succeeded } from '../../support/projects';
import { formatBody } from './texts';
import { expectThat } from './violation';
import type { Folder, World } from './world';

interface Reply {
  readonly word: string;
  readonly entry: string;
}

export interface KnownReplies {
  readonly written: ReadonlySet<Reply>;
  readonly erased: ReadonlySet<Reply>;
}

export class Replies {
  private readonly all: Reply[] = [];
  private written = new Set<Reply>();
  private erased = new Set<Reply>();
  /** A restore may lose an erasure. The reply may then come back, or its writer may erase it again. */
  private readonly everErased = new Set<Reply>();
  private talkCount = 0;

  constructor(
    private readonly world: World,
    private readonly readServed: () => Promise<readonly { readonly content: string }[]>,
  ) {}

  get known(): KnownReplies {
    return { written: new Set(this.written), erased: new Set(this.erased) };
  }

  /** Shares an entry that nobody erases. */
  async startTalk(): Promise<string> {
    const id = `talk-${++this.talkCount}`;
    const args = ['add', 'learning', `Talk ${this.talkCount}`, '-m', 'Any views?', '--id', id, '--share'];
    succeeded(await this.world.ctx(this.world.getReaderFolder(), args));
    return `web/${id}`;
  }

  async write(folder: Folder, entry: string, eraser?: 'writer' | 'operator'): Promise<void> {
    const { world } = this;
    const reply = { word: world.model.createWord(), entry };
    const { stdout } = succeeded(await world.ctx(folder, ['reply', entry, formatBody(reply.word), '--json']));
    this.all.push(reply);
    this.written.add(reply);
    if (eraser === undefined) return;

    const number = String((JSON.parse(stdout) as { sequence: number }).sequence);
    succeeded(await (eraser === 'writer' ? world.ctx(folder, ['retract', number]) : world.operate('redact', number)));
    this.erased.add(reply);
    this.everErased.add(reply);
  }

  listWords(topic: string): string[] {
    return this.all.filter(({ entry }) => entry === `shop/${topic}`).map(({ word }) => word);
  }

  goBack(backup: KnownReplies, auditLog: KnownReplies | undefined): void {
    this.written = backup.written.union(auditLog?.written ?? new Set()).intersection(this.written);
    this.erased = backup.erased.union(auditLog?.erased ?? new Set());
  }

  check(servedWords: readonly string[]): void {
    for (const reply of this.all) {
      const count = servedWords.filter((word) => word === reply.word).length;
      expectThat(count <= 1, '8: a reply is doubled', reply.word);
      expectThat(count === 0 || !this.erased.has(reply), '8: an erased reply is back', reply.word);
    }
  }

  /** @param writers sync after the entries have come back */
  async checkNoneIsLost(writers: readonly Folder[]): Promise<void> {
    for (const folder of [this.world.getReaderFolder(), ...writers]) await this.world.ctx(folder, ['sync']);
    const served = await this.readServed();
    for (const { word, entry } of this.written.difference(this.everErased)) {
      const isServed = served.some(({ content }) => content === formatBody(word));
      expectThat(isServed || !entry.startsWith('web/'), '8: a reply is lost', `${entry} ${word}`);
    }
  }
}
