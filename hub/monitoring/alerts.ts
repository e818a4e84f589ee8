/**
 * Defines the hub's alerts. Status output, health checks, metrics, log messages and error responses all use these
 * definitions.
 */

import type { Logger } from 'pino';
import type { HubError } from '../../core/base/errors';

/** Every alert that a hub can raise, with the recommended action. A test triggers each alert on a real hub. */
export const ALERTS = {
  disk_full: 'Free up disk space. Writes will resume automatically.',
  disk_low: 'Free up space or use a larger disk.',
  disk_silent: 'Check the disk or network drive.',
  write_failed: 'Check the disk, then restart the hub.',
  log_damaged: 'Stop the hub and run: ctx hub repair --quarantine',
  hub_log: "Free up space or check the file's permissions. Buffered lines will then be written.",
  search_index: "Check the index file's permissions, or delete it and the hub will rebuild it from the log.",
  semantic_search: "The hub will restart the process. If it keeps stopping, check the hub's log and free memory.",
  mirror: "To see why, run this on the hub's machine: ctx hub mirror",
  chat: "To see why, run this on the hub's machine: ctx hub chat",
  certificate: 'Replace the certificate. The hub will load it within a minute.',
  sessions: 'Restart the hub with a higher --max-sessions.',
  loopback_only: 'Restart the hub with its current options and --host 0.0.0.0.',
  node_deleted: 'Restart the hub. Until then, mirrors and semantic search need another Node.js on its PATH.',
  database: 'Check the database and the network connection. The hub will reconnect automatically.',
  database_older:
    'Repeat any other removals, limits, hides and redactions that were lost. Then run "ctx hub status --dismiss". Any mirrors stay paused until you run: ctx hub mirror --resume',
  access_unconfirmed: 'Remove anyone who has left, and then run: ctx hub confirm-access',
  versions: 'Upgrade all of them to the same version.',
  no_leader: 'Start or reconnect the missing nodes.',
  node_unreachable: 'Start it or check the network. If it is lost for good, run: ctx hub peer remove <node>',
  node_lagging: 'Run "ctx hub status" on that node, and check its disk and network.',
  split_cluster: 'Stop the nodes of the old cluster. Empty their data directories before you add them again.',
  histories_differ:
    'Do not replace any node yet, because it may have the only complete copy. Stop all nodes, copy their data ' +
    'directories, and run "ctx hub recover --force" on a node that was not restored. Then add the others again, empty.',
  membership: 'Wait for the node to catch up.',
} as const;

export type AlertName = keyof typeof ALERTS;

export interface AlertCause {
  readonly name: AlertName;
  readonly what: string;
  /** Overrides the default recommended action. */
  readonly next?: string | undefined;
}

interface Alert extends AlertCause {
  readonly next: string;
  /** When the alert was raised, in RFC 3339 format. */
  readonly since: string;
}

export const toAlertCause = (name: AlertName, { problem, advice }: HubError): AlertCause => ({
  name,
  what: problem,
  next: advice,
});

/** Formats an alert as one human-readable line. */
export const formatAlert = ({ name, what, next = ALERTS[name] }: AlertCause): string => `${what} ${next}`;

/** The polling interval for alerts. Explicit queries always get the current state. */
const POLL_MS = 1_000;

export class Alerts {
  private readonly reportedCauses = new Map<string, AlertCause>();
  private readonly sources: (() => readonly AlertCause[])[] = [];
  private activeAlerts: ReadonlyMap<AlertName, Alert> = new Map();
  private readonly timer = setInterval(() => this.list(), POLL_MS).unref();

  constructor(private readonly log: Logger) {}

  /**
   * Raises an alert, or clears it if `cause` is undefined.
   * @param subject the component that the alert is about. Each component has at most one alert.
   */
  report(subject: string, cause: AlertCause | undefined): void {
    if (cause === undefined) this.reportedCauses.delete(subject);
    else this.reportedCauses.set(subject, cause);
  }

  addSource(source: () => readonly AlertCause[]): void {
    this.sources.push(source);
  }

  list(): readonly Alert[] {
    const previousAlerts = this.activeAlerts;
    const currentAlerts = new Map<AlertName, Alert>();
    for (const cause of [...this.sources.flatMap((source) => source()), ...this.reportedCauses.values()]) {
      const { name, what, next = ALERTS[name] } = cause;
      const existingAlert = currentAlerts.get(name);
      const since = previousAlerts.get(name)?.since ?? new Date().toISOString();
      currentAlerts.set(name, {
        name,
        what: existingAlert === undefined ? what : `${existingAlert.what} ${what}`,
        next,
        since,
      });
    }

    // Update `activeAlerts` before logging, because a logging failure calls back into this class.
    this.activeAlerts = currentAlerts;
    for (const alert of currentAlerts.values()) {
      if (previousAlerts.get(alert.name)?.next !== alert.next)
        this.log.warn({ trouble: alert.name }, formatAlert(alert));
    }
    for (const { name, what, since } of previousAlerts.values()) {
      if (!currentAlerts.has(name)) this.log.info({ trouble: name, since }, `over: ${what}`);
    }
    return [...currentAlerts.values()];
  }

  close(): void {
    clearInterval(this.timer);
  }
}
