/**
 * An in-process TCP proxy that can stall connections, reset them, leave them half-open, or cut them after a given
 * number of bytes.
 */

import net, { type AddressInfo } from 'node:net';

interface Pair {
  readonly client: net.Socket;
  readonly hub: net.Socket;
  /** Bytes that were sent from the hub to the client. */
  sent: number;
}

const TRICKLE_BYTES = 1_024;
const TRICKLE_MS = 250;

export class TcpProxy {
  /** Connections accepted so far. */
  accepted = 0;
  /** The number of faults actually injected. */
  faults = 0;
  /**
   * Byte limits for new connections. Each connection takes the next limit and is cut after that many bytes from the
   * hub. Once the list is empty, connections are no longer cut.
   */
  cuts: number[] = [];
  /** Whether new connections are accepted without being forwarded. */
  mute = false;
  /** Whether new connections are reset at once. */
  refuses = false;
  /** Whether large responses only trickle through, slowly enough to take minutes without ever looking idle. */
  trickles = false;
  /** Modifies the client's bytes in place. */
  rewrite: (bytes: Buffer) => void = () => undefined;
  private readonly target: number;
  private readonly server: net.Server;
  private readonly pairs = new Set<Pair>();
  private readonly lost = new Set<net.Socket>();

  private constructor(target: number) {
    this.target = target;
    this.server = net.createServer((client) => this.accept(client));
  }

  static async listen(targetPort: number): Promise<TcpProxy> {
    const proxy = new TcpProxy(targetPort);
    await new Promise<void>((resolve) => proxy.server.listen(0, '127.0.0.1', resolve));
    return proxy;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  /** The number of open connections. */
  get open(): number {
    return this.pairs.size;
  }

  private accept(client: net.Socket): void {
    this.accepted++;
    client.on('error', () => undefined);
    if (this.refuses) {
      this.faults++;
      client.resetAndDestroy();
      return;
    }
    if (this.mute) {
      this.faults++;
      this.lost.add(client);
      return;
    }
    const hub = net.connect(this.target, '127.0.0.1');
    hub.on('error', () => undefined);
    const pair: Pair = { client, hub, sent: 0 };
    this.pairs.add(pair);
    const cutAt = this.cuts.shift();
    hub.on('data', (bytes: Buffer) => this.forward(pair, bytes, cutAt));
    client.on('data', (bytes: Buffer) => this.rewrite(bytes));
    client.pipe(hub);
    hub.once('close', () => this.end(pair));
    client.once('close', () => this.end(pair));
  }

  private forward(pair: Pair, bytes: Buffer, cutAt: number | undefined): void {
    if (this.trickles && bytes.length > TRICKLE_BYTES) return this.trickle(pair, bytes);
    const room = cutAt === undefined ? bytes.length : cutAt - pair.sent;
    pair.sent += bytes.length;
    if (bytes.length <= room) {
      if (!pair.client.write(bytes)) {
        pair.hub.pause();
        pair.client.once('drain', () => pair.hub.resume());
      }
      return;
    }
    this.faults++;
    // Sends FIN after exactly the allowed bytes.
    pair.client.end(bytes.subarray(0, room));
    pair.hub.destroy();
  }

  private trickle({ client, hub }: Pair, bytes: Buffer): void {
    this.faults++;
    hub.pause();
    hub.unshift(bytes.subarray(TRICKLE_BYTES));
    client.write(bytes.subarray(0, TRICKLE_BYTES));
    setTimeout(() => hub.resume(), TRICKLE_MS);
  }

  private end(pair: Pair): void {
    this.pairs.delete(pair);
    pair.client.destroySoon();
    pair.hub.destroy();
  }

  /** Sends RST to both sides. */
  reset(): void {
    for (const { client, hub } of this.pairs) {
      this.faults++;
      client.resetAndDestroy();
      hub.resetAndDestroy();
    }
  }

  /** Blocks traffic in both directions without notifying either side, leaving the connections half-open. */
  stall(): void {
    for (const { client, hub } of this.pairs) {
      this.faults++;
      client.unpipe(hub);
      client.pause();
      hub.removeAllListeners('data');
      hub.pause();
    }
  }

  async close(): Promise<void> {
    for (const { client, hub } of this.pairs) {
      client.destroy();
      hub.destroy();
    }
    for (const socket of this.lost) socket.destroy();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
