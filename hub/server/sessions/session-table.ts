/** Tracks open sessions: counts them per token, disconnects unresponsive ones and closes them all on shutdown. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { HEARTBEAT_INTERVAL_MS } from '../../../core/base/limits';
import { CLOSE_TIMEOUT_MS, SHUTDOWN_DRAIN_MS, MAX_SESSIONS_PER_PERSON } from '../../config/limits';
import type { UserPositions } from '../../store/position-table';
import type { SessionIdentity } from '../common/authenticator';
import type { Session } from './session';

/**
 * The number of liveness checks per ping interval, chosen so that an unresponsive session is disconnected within 30 s.
 */
const CHECKS_PER_HEARTBEAT = 3;
const CHECK_INTERVAL_MS = HEARTBEAT_INTERVAL_MS / CHECKS_PER_HEARTBEAT;

/**
 * Returns the keys that a session is counted under: its token ID and its user, if any. Token IDs are hexadecimal, so
 * they don't collide with user keys.
 */
const getCountKeys = ({ id, person }: SessionIdentity): readonly string[] =>
  person === undefined ? [id] : [id, `person:${person}`];

export class SessionTable {
  private guideProjects = '';
  private readonly sessions = new Set<Session>();
  /** Session counts per token and per user. */
  private readonly counts = new Map<string, number>();
  private readonly timer: NodeJS.Timeout;

  /** @param onHeartbeat called with each heartbeat */
  constructor(log: Logger, onHeartbeat: () => void) {
    let checkCount = 0;
    this.timer = setInterval(() => {
      const isHeartbeat = ++checkCount % CHECKS_PER_HEARTBEAT === 0;
      for (const { identity, socket } of this.sessions) {
        const reason = socket.checkLiveness(CHECK_INTERVAL_MS);
        if (reason !== undefined) {
          log.info({ client_id: identity.id, why: reason }, 'session disconnected');
          socket.ws.terminate();
        } else if (isHeartbeat) socket.ws.ping();
      }
      if (!isHeartbeat) return;
      onHeartbeat();
      for (const session of this.sessions) session.recordSeen();
    }, CHECK_INTERVAL_MS).unref();
  }

  get size(): number {
    return this.sessions.size;
  }

  /** Whether the token or its user has reached the session limit. */
  isFull(identity: SessionIdentity, maxPerToken: number): boolean {
    const maxPerUser = Math.max(MAX_SESSIONS_PER_PERSON, maxPerToken);
    const [tokenSessions = 0, userSessions = 0] = getCountKeys(identity).map((key) => this.counts.get(key));
    return tokenSessions >= maxPerToken || userSessions >= maxPerUser;
  }

  add(session: Session): void {
    this.sessions.add(session);
    for (const key of getCountKeys(session.identity)) this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
  }

  remove(session: Session): void {
    if (!this.sessions.delete(session)) return;
    for (const key of getCountKeys(session.identity)) {
      const remainingCount = (this.counts.get(key) ?? 1) - 1;
      if (remainingCount === 0) this.counts.delete(key);
      else this.counts.set(key, remainingCount);
    }
  }

  /** Revalidates all sessions. Call this after tokens are revoked or replaced. */
  recheck(): void {
    for (const session of this.sessions) session.recheck();
  }

  reportLeader(isLeaderless: boolean): void {
    for (const session of this.sessions) session.reportLeader(isLeaderless);
  }

  reportArchived(): void {
    for (const session of this.sessions) session.reportArchived();
  }

  reportMentions(moved?: UserPositions): void {
    for (const session of this.sessions) session.reportMentions(moved);
  }

  reportHeld(): void {
    for (const session of this.sessions) session.reportHeld();
  }

  /**
   * Tells listeners about new guides, but only if the list of projects has changed.
   *
   * @param projects the projects whose mirrors publish guides
   */
  reportGuides(projects: readonly string[]): void {
    if (projects.join() === this.guideProjects) return;
    this.guideProjects = projects.join();
    for (const session of this.sessions) session.reportGuides();
  }

  reportGuideChange(project: string, hasRemoved: boolean): void {
    for (const session of this.sessions) session.reportGuideChange(project, hasRemoved);
  }

  closeExpired(): void {
    for (const session of this.sessions) session.checkExpiry();
  }

  /** Finishes in-flight requests, notifies clients of the shutdown and waits for them to disconnect. */
  async drain(message: string): Promise<void> {
    const idlePromise = Promise.all([...this.sessions].map((session) => session.whenIdle()));
    // Use a timeout, because a client that never reads would block shutdown.
    await Promise.race([idlePromise, delay(SHUTDOWN_DRAIN_MS, undefined, { ref: false })]);
    for (const session of this.sessions) session.goAway(message);
    const deadline = performance.now() + CLOSE_TIMEOUT_MS;
    while (this.sessions.size > 0 && performance.now() < deadline) await delay(10);
    for (const { socket } of this.sessions) socket.ws.terminate();
    clearInterval(this.timer);
  }
}
