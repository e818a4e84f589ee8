/** Tracks unauthenticated connections and limits their number, so that they can't crowd out real clients. */

import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { MAX_UNAUTHENTICATED, UNAUTHENTICATED_GRACE_MS } from '../config/limits';

interface Connection {
  readonly socket: Socket;
  /** Its authenticated requests that are in flight. A WebSocket upgrade stays in flight until the connection closes. */
  readonly requests: Set<IncomingMessage>;
  /** Whether a trusted proxy has used it, and so may reuse it for any of its clients. */
  isPooled: boolean;
}

/**
 * Returns a key that identifies a connection. The socket object can't be the key, because a TLS connection has separate
 * socket objects for TCP and TLS.
 */
const getConnectionKey = ({ remoteAddress = '', remotePort }: Socket): string => `${remoteAddress} ${remotePort ?? ''}`;

export class UnauthenticatedConnections {
  private readonly connections = new Map<string, Connection>();
  /** When each unauthenticated connection was opened or last used, oldest first. A Map preserves insertion order. */
  private readonly waitingSince = new Map<Connection, number>();
  /** Like `waitingSince`, for a proxy's pool. Closing one just as the proxy reuses it fails a user's request. */
  private readonly pooled = new Set<Connection>();

  constructor(private readonly hardLimit: number) {}

  get count(): number {
    return this.waitingSince.size + this.pooled.size;
  }

  add(socket: Socket): void {
    const key = getConnectionKey(socket);
    const connection: Connection = { socket, requests: new Set(), isPooled: false };
    this.connections.set(key, connection);
    socket.once('close', () => {
      this.dequeue(connection);
      if (this.connections.get(key) === connection) this.connections.delete(key);
    });
    this.enqueue(connection);
  }

  /** Gives a request on a reused connection as long to authenticate as one on a new connection. */
  startRequest(request: IncomingMessage, isFromProxy: boolean): void {
    const connection = this.find(request);
    if (connection === undefined) return;
    connection.isPooled = isFromProxy;
    this.enqueue(connection);
  }

  markAuthenticated(request: IncomingMessage): void {
    const connection = this.find(request);
    if (connection === undefined) return;
    connection.requests.add(request);
    this.dequeue(connection);
  }

  endRequest(request: IncomingMessage): void {
    const connection = this.find(request);
    if (connection?.requests.delete(request) === true) this.enqueue(connection);
  }

  destroyAll(): void {
    for (const connection of [...this.waitingSince.keys(), ...this.pooled]) this.evict(connection);
  }

  private find({ socket }: IncomingMessage): Connection | undefined {
    return this.connections.get(getConnectionKey(socket));
  }

  private enqueue(connection: Connection): void {
    this.dequeue(connection);
    if (connection.requests.size > 0 || connection.socket.destroyed) return;
    if (connection.isPooled) this.pooled.add(connection);
    else this.waitingSince.set(connection, performance.now());
    this.evictExcess();
  }

  private dequeue(connection: Connection): void {
    this.waitingSince.delete(connection);
    this.pooled.delete(connection);
  }

  private evictExcess(): void {
    for (const oldest of this.pooled) {
      if (this.pooled.size <= Math.max(this.hardLimit, MAX_UNAUTHENTICATED)) break;
      this.evict(oldest);
    }

    for (const [oldest, since] of this.waitingSince) {
      const { size } = this.waitingSince;
      const isInGracePeriod = performance.now() - since < UNAUTHENTICATED_GRACE_MS && size <= this.hardLimit;
      if (size <= MAX_UNAUTHENTICATED || isInGracePeriod) break;
      this.evict(oldest);
    }
  }

  private evict(connection: Connection): void {
    this.dequeue(connection);
    connection.socket.destroy();
  }
}
