/**
 * The hub processes that share a database. Each has a row that it updates regularly. Writing this row also tests a new
 * connection: the commit waits for the standbys, so an old primary that came back alone fails the test. A process without a row,
 * which makes a backup, writes a message to the server's log for the same reason.
 */
import type { AlertCause } from '../../monitoring/alerts';
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { QueryResultRow } from 'pg';
import { COMMAND_VERSION } from '../../state/commands';
import type { RunningNode } from '../batch';
import type { EngineStatus } from '../log-engine';
import type { HubProcesses } from '../shared-log/shared-engine';
import type { PgConnection, PgConnectionPool } from './connection';

const REFRESH_MS = 5_000;
/** A hub also stops while its database is not reached. */
const HAND_OVER_MS = 1_000;
/** A killed process is listed for this long. */
const LIVE = "interval '20 seconds'";
/** A single notification may still be on its way. */
const MISSING = 3;
/** For example, behind PgBouncer in transaction mode. */
const NO_NOTIFICATIONS = '; no notifications arrive, so entries of other hubs come up to a second later';
/** After this time, the rows of processes that did not remove them are deleted. */
const FORGOTTEN = "interval '1 day'";

interface NodeRow extends QueryResultRow {
  readonly id: string;
  readonly version: string;
  readonly command_version: number;
  readonly address: string | null;
}

const nameOf = ({ address, id }: NodeRow): string => address ?? `hub process ${id.slice(0, 8)}`;

export interface LocalNode {
  readonly version: string;
  /** The address at which clients reach this process. If absent, clients do not learn of it. */
  readonly address: string | undefined;
}

export class NodeRegistry implements HubProcesses {
  readonly id = randomUUID();
  private live: readonly NodeRow[] = [];
  private timer: NodeJS.Timeout | undefined;
  /** How many of this process's own notifications are missing since the last one that arrived. */
  private unheard = 0;
  refresh = (): Promise<void> => Promise.resolve();
  private server = '';

  constructor(
    private readonly schema: string,
    private readonly own: LocalNode | undefined,
  ) {}

  async note(link: PgConnection): Promise<void> {
    const { schema, own } = this;
    if (own !== undefined) {
      await link.query(
        `insert into ${schema}.nodes (id, version, command_version, address, seen) values ($1, $2, $3, $4, now())
         on conflict (id) do update set seen = excluded.seen`,
        [this.id, own.version, COMMAND_VERSION, own.address ?? null],
      );
    } else await link.query(`select pg_logical_emit_message(true, 'ctx-hub', '')`);
    this.server = link.description;
    this.live = await link.query<NodeRow>(
      `select id, version, command_version, address from ${schema}.nodes where seen > now() - ${LIVE} order by address, id`,
    );
  }

  follow(links: PgConnectionPool): void {
    // If this fails, all other reads fail too, and they report it.
    const refresh = async (link: PgConnection): Promise<void> => {
      await this.note(link);
      await link.query(`select pg_notify('${this.schema}', $1)`, [this.id]);
      this.unheard++;
    };
    this.refresh = () => links.read(refresh).catch(() => undefined);
    this.timer = setInterval(() => void this.refresh(), REFRESH_MS).unref();
  }

  /** Before this process sends its clients to the others: one of them may have started just now. */
  async handOver(): Promise<void> {
    await Promise.race([this.refresh(), delay(HAND_OVER_MS, undefined, { ref: false })]);
  }

  /** @returns whether this notification is only a test of the delivery; all others report a write */
  heard(text = ''): boolean {
    this.unheard = 0;
    return text !== '';
  }

  async leave(links: PgConnectionPool): Promise<void> {
    clearInterval(this.timer);
    const gone = `delete from ${this.schema}.nodes where id = $1 or seen < now() - ${FORGOTTEN}`;
    await links.read((link) => link.query(gone, [this.id])).catch(() => undefined);
  }

  addresses(): readonly string[] {
    return this.live.flatMap(({ address }) => address ?? []);
  }

  otherAddresses(): readonly string[] {
    return this.live.flatMap(({ id, address }) => (id === this.id ? [] : (address ?? [])));
  }

  running(): readonly RunningNode[] {
    return this.live.map((node) => ({ address: nameOf(node), commandVersion: node.command_version }));
  }

  /** During a rolling update this is temporary. Otherwise somebody has forgotten a hub. */
  alerts(): readonly AlertCause[] {
    const { own } = this;
    const others = this.live.filter(({ version }) => own !== undefined && version !== own.version);
    if (own === undefined || others.length === 0) return [];
    const list = others.map((node) => `${nameOf(node)} runs ctx ${node.version}`).join(', ');
    const what = `The hubs on this database have different versions: this one runs ctx ${own.version}, ${list}.`;
    return [{ name: 'versions', what }];
  }

  describe(): Pick<EngineStatus, 'engine' | 'database'> {
    const count = Math.max(1, this.live.length);
    const missing = this.unheard >= MISSING ? NO_NOTIFICATIONS : '';
    const database = `${this.server}; ${count} ${count === 1 ? 'hub process' : 'hub processes'}${missing}`;
    return { engine: 'postgres', database };
  }
}
