/**
 * What is known of the whole log: which entries are versions of one another, and who has written for which project. It
 * reads the log once, when first asked, and then only what is new, so no request makes the hub read everything again.
 */
import { entryKey, isEntryType } from '../../core/entry';
import { SerialQueue } from '../../core/serial-queue';
import { type LogReader, pagesOf, tailOf } from '../store/log-reader';

export class LogSummary {
  /** Keys of the versions directly before and after an entry, by its key. */
  private readonly near = new Map<string, string[]>();
  private readonly clients = new Map<string, Set<string>>();
  private last = 0;
  private readonly reads = new SerialQueue();

  constructor(private readonly log: Pick<LogReader, 'head' | 'readAfter'>) {}

  /**
   * Keys of the entry and of all versions before and after it.
   * @throws HubError if the log cannot be read
   */
  async versionsOf(key: string): Promise<ReadonlySet<string>> {
    await this.catchUp();
    const versions = new Set([key]);
    // The set grows during this loop.
    for (const each of versions) for (const next of this.near.get(each) ?? []) versions.add(next);
    return versions;
  }

  /** The clients that have published entries of a project. @throws HubError if the log cannot be read */
  async clientsOf(project: string): Promise<ReadonlySet<string>> {
    await this.catchUp();
    return this.clients.get(project) ?? new Set();
  }

  private catchUp(): Promise<void> {
    return this.reads.run(() => this.read());
  }

  private async read(): Promise<void> {
    for await (const lines of pagesOf(this.log, { after: this.last })) {
      for (const line of lines) {
        const { type, origin, id } = line;
        if (!isEntryType(type)) continue;
        const { client, supersedes } = tailOf(line);
        this.clients.set(origin, (this.clients.get(origin) ?? new Set()).add(client));
        if (supersedes !== undefined) this.join(entryKey({ origin, id }), entryKey({ origin, id: supersedes }));
      }
      this.last = lines.at(-1)?.sequence ?? this.last;
    }
  }

  private join(newer: string, older: string): void {
    for (const [key, next] of [
      [newer, older],
      [older, newer],
    ] as const) {
      const known = this.near.get(key);
      if (known === undefined) this.near.set(key, [next]);
      else known.push(next);
    }
  }
}
