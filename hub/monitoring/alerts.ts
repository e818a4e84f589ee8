/** The one list of a hub's troubles. Status, health, metrics, the log and answers to clients are made from it. */
import type { Logger } from 'pino';
import type { HubError } from '../../core/base/errors';

/** Everything that can be wrong with a running hub, and what to do then. A test makes each of them on a real hub. */
export const ALERTS = {
  disk_full: 'Free space there. Writing then goes on by itself.',
  disk_low: 'Free space or use a larger disk.',
  disk_silent: 'Check the disk, or the network drive.',
  write_failed: 'Check the disk, then restart the hub.',
  log_damaged: 'Stop the hub and run: ctx hub repair --quarantine',
  hub_log: 'Free space, or check who owns the file. The missing lines then follow.',
  search_index: 'Check the permissions of the index file, or delete it: the hub rebuilds it from the log.',
  certificate: 'Replace it: the hub uses the new one within a minute.',
  sessions: 'Start the hub with a larger --max-sessions.',
  database: 'Check the database and the way there. The hub goes on by itself.',
  versions: 'Update them all.',
  no_leader: 'Start or reconnect the missing nodes.',
  membership: 'Wait until it has caught up.',
} as const;

export type AlertName = keyof typeof ALERTS;

export interface AlertCause {
  readonly name: AlertName;
  readonly what: string;
  /** If the usual advice does not fit. */
  readonly next?: string | undefined;
}

interface Alert extends AlertCause {
  readonly next: string;
  /** RFC 3339. */
  readonly since: string;
}

export const toAlertCause = (name: AlertName, { fact, advice }: HubError): AlertCause => ({
  name,
  what: fact,
  next: advice,
});

/** For people, on one line. */
export const formatAlert = ({ name, what, next = ALERTS[name] }: AlertCause): string => `${what} ${next}`;

/** How often to look. Somebody who asks gets the state of that moment. */
const LOOK_MS = 1_000;

export class Alerts {
  private readonly reported = new Map<string, AlertCause>();
  private readonly sources: (() => readonly AlertCause[])[] = [];
  private known: ReadonlyMap<AlertName, Alert> = new Map();
  private readonly timer = setInterval(() => this.list(), LOOK_MS).unref();

  constructor(private readonly log: Logger) {}

  /** @param subject each has at most one fault; `undefined` ends it */
  report(subject: string, fault: AlertCause | undefined): void {
    if (fault === undefined) this.reported.delete(subject);
    else this.reported.set(subject, fault);
  }

  follow(source: () => readonly AlertCause[]): void {
    this.sources.push(source);
  }

  list(): readonly Alert[] {
    const before = this.known;
    const now = new Map<AlertName, Alert>();
    for (const fault of [...this.sources.flatMap((source) => source()), ...this.reported.values()]) {
      const { name, what, next = ALERTS[name] } = fault;
      const same = now.get(name);
      const since = before.get(name)?.since ?? new Date().toISOString();
      now.set(name, { name, what: same === undefined ? what : `${same.what} ${what}`, next, since });
    }
    // First, because a log that fails reports that here.
    this.known = now;
    for (const trouble of now.values()) {
      if (before.get(trouble.name)?.next !== trouble.next)
        this.log.warn({ trouble: trouble.name }, formatAlert(trouble));
    }
    for (const { name, what, since } of before.values()) {
      if (!now.has(name)) this.log.info({ trouble: name, since }, `over: ${what}`);
    }
    return [...now.values()];
  }

  close(): void {
    clearInterval(this.timer);
  }
}
