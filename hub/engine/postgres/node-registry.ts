/**
 * The registry of hub processes that share a database. Each process updates its own row periodically. The same update
 * is used to validate a new connection: the commit waits for the standbys, so it fails on a former primary that has
 * restarted without standbys. A process that is making a backup has no row, so it writes a WAL message instead.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { QueryResultRow } from 'pg';
import { NODE_ID_LENGTH } from '../../data-dir/node-id';
import type { AlertCause } from '../../monitoring/alerts';
import { describeClockOffset } from '../../monitoring/notes';
import { COMMAND_VERSION } from '../../state/commands';
import { CONFIRM_TIMEOUT_MS } from '../freshness';
import type { EngineStatus, RunningNode } from '../log-engine';
import type { HubProcesses } from '../shared-log/shared-engine';
import type { PgConnection, PgConnectionPool } from './connection';

const REFRESH_MS = 5_000;
/** The handover timeout, which lets a hub stop even when its database is unreachable. */
const HAND_OVER_TIMEOUT_MS = 1_000;
/** How long a killed process remains listed. */
const LIVE_MS = 20_000;
/**
 * The number of missed notifications that indicates a delivery problem. A single missing notification may just be in
 * transit.
 */
const MAX_MISSED_NOTIFICATIONS = 3;
/** The end of the status text for a connection that drops notifications, such as PgBouncer in transaction mode. */
const NO_NOTIFICATIONS_WARNING =
  "; notifications are not arriving, so other hubs' entries are delayed by up to a second";
/** The age at which rows left behind by dead processes are deleted. */
const STALE_NODE_AGE_SQL = "interval '1 day'";

const CONFIRM_POLL_MS = 20;

interface NodeRow extends QueryResultRow {
  readonly id: string;
  readonly version: string;
  readonly address: string | null;
  /** The time since the process's last heartbeat. */
  readonly silent_ms: number;
  /** The database's clock. */
  readonly now_ms: number;
}

const getNodeName = ({ address, id }: NodeRow): string => address ?? `hub process ${id.slice(0, 8)}`;

export interface LocalNode {
  readonly id: string;
  readonly version: string;
  /** The address that clients use to reach this process. If absent, the process isn't advertised. */
  readonly address: string | undefined;
}

export class NodeRegistry implements HubProcesses {
  /** Identifies this process. It starts with the node's ID, which outlasts a restart. */
  readonly id: string;
  readonly nodeId: string | undefined;
  private liveNodes: readonly NodeRow[] = [];
  /** Like `liveNodes`, but includes processes that were killed or are cut off. A clean shutdown deletes its row. */
  private allNodes: readonly NodeRow[] = [];
  /** The version of the client table that each process has last announced. */
  private readonly clientVersions = new Map<string, number>();
  /**
   * The notification that this process sends: `<process ID> <client table version>`. Every heartbeat repeats it, for
   * processes that have started or reconnected since the last change.
   */
  private announcement: string;
  /** How far this process's clock is ahead of the database's. */
  private clockOffsetMs = 0;
  private pool: PgConnectionPool | undefined;
  private timer: NodeJS.Timeout | undefined;
  /** The number of test notifications that this process has sent since it last received a notification. */
  private missedNotifications = 0;
  refresh = (): Promise<void> => Promise.resolve();
  private serverDescription = '';

  constructor(
    private readonly schema: string,
    private readonly localNode: LocalNode | undefined,
  ) {
    this.nodeId = localNode?.id;
    this.id = `${localNode?.id ?? ''}${randomUUID()}`;
    this.announcement = this.id;
  }

  async recordHeartbeat(connection: PgConnection): Promise<void> {
    const { schema, localNode } = this;
    // The write may never finish, and the description then shows the standbys that it waits for.
    this.serverDescription = connection.description;
    if (localNode !== undefined) {
      await connection.query(
        `insert into ${schema}.nodes (id, version, command_version, address, seen) values ($1, $2, $3, $4, now())
         on conflict (id) do update set seen = excluded.seen`,
        [this.id, localNode.version, COMMAND_VERSION, localNode.address ?? null],
      );
    } else await connection.query(`select pg_logical_emit_message(true, 'ctx-hub', '')`);
    this.allNodes = await connection.query<NodeRow>(
      `select id, version, address, extract(epoch from now() - seen)::float8 * 1000 as silent_ms,
       extract(epoch from now())::float8 * 1000 as now_ms from ${schema}.nodes order by address, id`,
    );
    this.liveNodes = this.allNodes.filter(({ silent_ms }) => silent_ms < LIVE_MS);
    const [row] = this.allNodes;
    if (row !== undefined) this.clockOffsetMs = Date.now() - row.now_ms;
  }

  startHeartbeat(pool: PgConnectionPool): void {
    this.pool = pool;
    // Errors can be ignored here: every other read would also fail and report the problem.
    const refresh = async (connection: PgConnection): Promise<void> => {
      await this.recordHeartbeat(connection);
      await connection.query(`select pg_notify('${this.schema}', $1)`, [this.announcement]);
      this.missedNotifications++;
    };
    this.refresh = () => pool.read(refresh).catch(() => undefined);
    this.timer = setInterval(() => void this.refresh(), REFRESH_MS).unref();
  }

  /** Refreshes the process list before clients are redirected, because another process may have just started. */
  async handOver(): Promise<void> {
    await Promise.race([this.refresh(), delay(HAND_OVER_TIMEOUT_MS, undefined, { ref: false })]);
  }

  /**
   * Handles a notification.
   * @returns whether it only tests delivery or announces a version; any other notification signals a write
   */
  handleNotification(payload = ''): boolean {
    this.missedNotifications = 0;
    const [id = '', version] = payload.split(' ');
    if (version !== undefined) this.clientVersions.set(id, Number(version));
    return payload !== '';
  }

  /**
   * Tells the other processes which version of the client table this one has applied. Errors are ignored, because a
   * lost announcement only makes the others report this process as unconfirmed.
   */
  announceClients(version: number): void {
    this.announcement = `${this.id} ${version}`;
    const query = `select pg_notify('${this.schema}', $1)`;
    this.pool?.read((connection) => connection.query(query, [this.announcement])).catch(() => undefined);
  }

  /**
   * Waits briefly for the other processes to apply a version of the client table, and names those that haven't.
   *
   * @param maxAuthAgeMs a process that has been silent for longer is left out, because it rejects all tokens anyway
   */
  async findUnconfirmedNodes(version: number, maxAuthAgeMs: number): Promise<readonly string[]> {
    const deadline = performance.now() + CONFIRM_TIMEOUT_MS;
    await Promise.race([this.refresh(), delay(CONFIRM_TIMEOUT_MS, undefined, { ref: false })]);

    const isUnconfirmed = ({ id }: NodeRow): boolean => (this.clientVersions.get(id) ?? -1) < version;
    const others = this.listOtherProcesses().filter(({ silent_ms }) => silent_ms < maxAuthAgeMs + LIVE_MS);
    const liveOthers = others.filter((node) => this.liveNodes.includes(node));
    while (liveOthers.some(isUnconfirmed) && performance.now() < deadline) await delay(CONFIRM_POLL_MS);
    return others.filter(isUnconfirmed).map(getNodeName);
  }

  listOtherProcessNames(): readonly string[] {
    return this.listOtherProcesses().map(getNodeName);
  }

  /** Lists the newest process of each other node. That leaves out the rows of killed processes that have restarted. */
  private listOtherProcesses(): readonly NodeRow[] {
    const newestLast = this.allNodes.toSorted((a, b) => b.silent_ms - a.silent_ms);
    const processesByNode = new Map(newestLast.map((node) => [node.id.slice(0, NODE_ID_LENGTH), node]));
    processesByNode.delete(this.id.slice(0, NODE_ID_LENGTH));
    return [...processesByNode.values()];
  }

  notes(): readonly string[] {
    const note = describeClockOffset('this hub', this.clockOffsetMs, "the database's");
    return note === undefined ? [] : [note];
  }

  async leave(pool: PgConnectionPool): Promise<void> {
    clearInterval(this.timer);
    const deleteQuery = `delete from ${this.schema}.nodes where id = $1 or seen < now() - ${STALE_NODE_AGE_SQL}`;
    await pool.read((connection) => connection.query(deleteQuery, [this.id])).catch(() => undefined);
  }

  /** Lists each live address once. A hub that restarts after a crash has two rows for a while. */
  addresses(): readonly string[] {
    const addresses = this.liveNodes.map(({ address }) => address);
    return [...new Set(addresses.filter((address) => typeof address === 'string'))];
  }

  otherAddresses(): readonly string[] {
    return this.addresses().filter((address) => address !== this.localNode?.address);
  }

  listRunningNodes(): readonly RunningNode[] {
    return this.liveNodes.map((node) => ({
      id: node.id.slice(0, NODE_ID_LENGTH),
      isLive: true,
      address: getNodeName(node),
    }));
  }

  /** Raises an alert while a hub of another version runs, or for a moment after it was locked out. */
  alerts(): readonly AlertCause[] {
    const { localNode } = this;
    const mismatchedNodes = this.liveNodes.filter(
      ({ version }) => localNode !== undefined && version !== localNode.version,
    );
    if (localNode === undefined || mismatchedNodes.length === 0) return [];
    const versionList = mismatchedNodes.map((node) => `${getNodeName(node)} runs ctx ${node.version}`).join(', ');
    const message = `The hubs on this database have different versions: this one runs ctx ${localNode.version}, ${versionList}.`;
    return [{ name: 'versions', what: message }];
  }

  describe(): Pick<EngineStatus, 'engine' | 'database'> {
    const count = Math.max(1, this.liveNodes.length);
    const deliveryWarning = this.missedNotifications >= MAX_MISSED_NOTIFICATIONS ? NO_NOTIFICATIONS_WARNING : '';
    const noun = count === 1 ? 'hub process' : 'hub processes';
    const database = `${this.serverDescription}; ${count} ${noun}${deliveryWarning}`;
    return { engine: 'postgres', database };
  }
}
