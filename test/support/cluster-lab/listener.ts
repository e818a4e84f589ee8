/**
 * A client that keeps listening across failovers. After a failover, the client resumes from its cursor on the next
 * node. Everything it receives is recorded for the history checker.
 */

import { openSession } from '../../../core/client/transport/hub-session';
import type { Cursor } from '../../../core/model/protocol/log-line';
import type { Listening } from '../history';

const TIMEOUT_MS = 4_000;
const OTHER_NODE_MS = 50;

export class Listener {
  readonly seen: { readonly sequence: number; readonly id: string }[] = [];
  private stopped = false;
  private end: (() => void) | undefined;
  private cursor: Cursor | undefined;
  private readonly running: Promise<void>;

  constructor(
    private readonly name: string,
    private readonly token: string,
    private readonly addresses: () => readonly string[],
    first: number,
  ) {
    this.running = this.run(first);
  }

  private async run(first: number): Promise<void> {
    for (let at = first; !this.stopped; at++) {
      const addresses = this.addresses();
      await this.listenAt(addresses[at % addresses.length] ?? '').catch(() => undefined);
      await new Promise((resolve) => setTimeout(resolve, OTHER_NODE_MS));
    }
  }

  /** Listens on one node until the session closes. */
  private async listenAt(address: string): Promise<void> {
    const session = await openSession({ address, token: this.token, timeoutMs: TIMEOUT_MS });
    this.end = () => session.terminate();
    if (this.stopped) session.terminate();
    try {
      await session.listen(this.cursor, undefined, ({ entries, cursor }) => {
        this.seen.push(...entries.map(({ sequence, id }) => ({ sequence, id })));
        this.cursor = cursor;
      });
      await session.closed;
    } finally {
      session.terminate();
    }
  }

  async stop(): Promise<Listening> {
    this.stopped = true;
    this.end?.();
    await this.running;
    return { client: this.name, after: 0, seen: this.seen };
  }
}
