/** All open sessions. Counts them per token, disconnects silent ones, and ends all of them when the hub stops. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { HEARTBEAT_INTERVAL_MS } from '../../core/base/limits';
import { CLOSE_TIMEOUT_MS, SHUTDOWN_DRAIN_MS, MAX_SESSIONS_PER_PERSON } from '../config/limits';
import type { SessionIdentity } from './authenticator';
import type { Session } from './session';

/** Checks run more often than pings, so that a silent session is cut after at most 30 s. */
const CHECKS_PER_BEAT = 3;
const CHECK_INTERVAL_MS = HEARTBEAT_INTERVAL_MS / CHECKS_PER_BEAT;

/** The second one is missing for tokens that belong to nobody. Ids are hexadecimal, so no name is one. */
const keysOf = ({ id, person }: SessionIdentity): readonly string[] =>
  person === undefined ? [id] : [id, `person:${person}`];

export class SessionTable {
  private readonly sessions = new Set<Session>();
  /** By token, and by person for all tokens of that person. */
  private readonly counts = new Map<string, number>();
  private readonly timer: NodeJS.Timeout;

  /** @param onBeat called with each heartbeat */
  constructor(log: Logger, onBeat: () => void) {
    let checks = 0;
    this.timer = setInterval(() => {
      const isBeat = ++checks % CHECKS_PER_BEAT === 0;
      for (const { identity, socket } of this.sessions) {
        const why = socket.checkLiveness(CHECK_INTERVAL_MS);
        if (why !== undefined) {
          log.info({ client_id: identity.id, why }, 'session cut');
          socket.ws.terminate();
        } else if (isBeat) socket.ws.ping();
      }
      if (!isBeat) return;
      onBeat();
      for (const session of this.sessions) session.recordSeen();
    }, CHECK_INTERVAL_MS).unref();
  }

  get size(): number {
    return this.sessions.size;
  }

  /** Whether the token or its person has as many sessions as they may have. */
  isFull(identity: SessionIdentity, perToken: number): boolean {
    const perPerson = Math.max(MAX_SESSIONS_PER_PERSON, perToken);
    const [ofToken = 0, ofPerson = 0] = keysOf(identity).map((key) => this.counts.get(key));
    return ofToken >= perToken || ofPerson >= perPerson;
  }

  add(session: Session): void {
    this.sessions.add(session);
    for (const key of keysOf(session.identity)) this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
  }

  remove(session: Session): void {
    if (!this.sessions.delete(session)) return;
    for (const key of keysOf(session.identity)) {
      const left = (this.counts.get(key) ?? 1) - 1;
      if (left === 0) this.counts.delete(key);
      else this.counts.set(key, left);
    }
  }

  /** Call this after tokens were revoked or replaced. */
  recheck(): void {
    for (const session of this.sessions) session.recheck();
  }

  /** Lets current requests end, tells the clients that the hub is going away, and waits until they have gone. */
  async drain(message: string): Promise<void> {
    const answered = Promise.all([...this.sessions].map((session) => session.whenIdle()));
    // A client that reads nothing would keep the hub from stopping.
    await Promise.race([answered, delay(SHUTDOWN_DRAIN_MS, undefined, { ref: false })]);
    for (const session of this.sessions) session.goAway(message);
    const deadline = performance.now() + CLOSE_TIMEOUT_MS;
    while (this.sessions.size > 0 && performance.now() < deadline) await delay(10);
    for (const { socket } of this.sessions) socket.ws.terminate();
    clearInterval(this.timer);
  }
}
