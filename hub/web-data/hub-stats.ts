/**
 * Hub statistics for the web UI: node status, and the last hour of samples, taken every few seconds. Samples are held
 * in a fixed-size memory buffer, so viewing them adds almost no load. Entry counts from before the hub started are
 * read from the log.
 */

import { onHubError } from '../../core/base/errors';
import { lazy } from '../../core/base/lazy';
import type { PersonInfo } from '../../core/model/protocol/responses';
import {
  type HubNode,
  type HubOverview,
  type PersonRow,
  SAMPLE_INTERVAL_MS,
  MAX_SAMPLES,
} from '../../core/model/protocol/web-api';
import type { PeerRow } from '../cluster/member-status';
import type { LogReader } from '../store/log-reader';
import { countRecentEntries } from './recent-counts';

export type NodeSample = Omit<HubNode, 'lane'>;

interface StatsSources {
  readonly nodes: () => Promise<readonly NodeSample[]>;
  readonly log: Pick<LogReader, 'head' | 'readAfter' | 'marks' | 'onCommit'>;
  readonly listeners: () => number;
}

/** The maximum number of latencies recorded between two samples, to bound memory use under heavy load. */
const MAX_LATENCIES = 4_096;

const STATE_LETTERS: Readonly<Record<HubNode['state'], string>> = { leads: 'l', follows: 'f', behind: 'b', away: '-' };

/** Returns the median and 99th percentile. */
function computePercentiles(latencies: readonly number[]): readonly [number, number] | null {
  const sortedLatencies = latencies.toSorted((a, b) => a - b);
  const getPercentile = (fraction: number): number =>
    Math.round((sortedLatencies[Math.floor(sortedLatencies.length * fraction)] ?? 0) * 10) / 10;
  return sortedLatencies.length === 0 ? null : [getPercentile(0.5), getPercentile(0.99)];
}

const appendSample = <T>(series: readonly T[], sample: T): readonly T[] => [...series, sample].slice(-MAX_SAMPLES);

export class HubStats {
  /** Each node's state history, by node name. See {@link HubNode.lane}. */
  private lanes = new Map<string, string>();
  private series: Pick<HubOverview, 'publish' | 'shared' | 'listening'> = { publish: [], shared: [], listening: [] };
  private latencies: number[] = [];
  private sampledAt = Date.now();
  /** The number of entries committed since the last sample. */
  private newEntryCount = 0;
  private readonly countsBeforeStart: () => Promise<readonly number[]>;
  private readonly unsubscribe: () => void;
  private readonly timer: NodeJS.Timeout;

  constructor(
    private readonly sources: StatsSources,
    crash: (error: unknown) => void,
  ) {
    const { log } = sources;
    const period = {
      headSequence: log.head().sequence,
      endMs: this.sampledAt,
      intervalMs: SAMPLE_INTERVAL_MS,
      intervalCount: MAX_SAMPLES,
    };
    this.countsBeforeStart = lazy(() => countRecentEntries(log, period).catch(onHubError(() => [])));
    this.unsubscribe = log.onCommit((lines) => {
      for (const { type } of lines) if (type !== 'mark') this.newEntryCount++;
    });
    this.timer = setInterval(() => void this.recordSample().catch(crash), SAMPLE_INTERVAL_MS).unref();
  }

  /** Records the latency of a publish request, whether it succeeded or was rejected. */
  readonly recordPublishLatency = (latencyMs: number): void => {
    if (this.latencies.length < MAX_LATENCIES) this.latencies.push(latencyMs);
  };

  async overview(): Promise<Omit<HubOverview, 'database' | 'problems' | 'people'>> {
    const nodes = await this.sources.nodes();
    const countsBeforeStart = this.series.shared.length < MAX_SAMPLES ? await this.countsBeforeStart() : [];
    return {
      head: this.sources.log.head().sequence,
      at: new Date(this.sampledAt).toISOString(),
      nodes: nodes.map((node) => ({ ...node, lane: this.lanes.get(node.name) ?? '' })),
      ...this.series,
      shared: [...countsBeforeStart, ...this.series.shared].slice(-MAX_SAMPLES),
    };
  }

  close(): void {
    clearInterval(this.timer);
    this.unsubscribe();
  }

  private async recordSample(): Promise<void> {
    const nodes = await this.sources.nodes();
    const { publish, shared: sharedCounts, listening: listenerCounts } = this.series;
    this.series = {
      publish: appendSample(publish, computePercentiles(this.latencies)),
      shared: appendSample(sharedCounts, this.newEntryCount),
      listening: appendSample(listenerCounts, this.sources.listeners()),
    };
    const extendLane = ({ name, state }: NodeSample): string => (this.lanes.get(name) ?? '') + STATE_LETTERS[state];
    this.lanes = new Map(nodes.map((node) => [node.name, extendLane(node).slice(-MAX_SAMPLES)]));
    this.latencies = [];
    this.newEntryCount = 0;
    this.sampledAt = Date.now();
  }
}

function describeRole(isLeader: boolean, isBehind: boolean): 'leads' | 'behind' | 'follows' {
  if (isLeader) return 'leads';
  return isBehind ? 'behind' : 'follows';
}

/** Converts the rows of `ctx hub peer list` to node samples. */
export function toNodeSamples(rows: readonly PeerRow[]): readonly NodeSample[] {
  const hosts = rows.map(({ address }) => address.replace(/:\d+$/, ''));
  const areUnique = new Set(hosts).size === hosts.length;
  return rows.map(({ address, reachable, role, lag = 0, free_bytes, sync_ms, round_trip_ms, why: reason }, index) => {
    const isBehind = role === 'learner' || reason !== undefined;
    return {
      name: areUnique ? (hosts[index] ?? address) : address,
      state: reachable ? describeRole(role === 'leader', isBehind) : 'away',
      behind: lag,
      free_bytes,
      write_ms: sync_ms,
      network_ms: round_trip_ms,
      why: reason,
    };
  });
}

/** Lists all users. Invitees who haven't joined yet come first, followed by the most recently active users. */
export function toPersonRows(
  people: readonly PersonInfo[],
  isInvited: (name: string) => boolean,
): readonly PersonRow[] {
  const rows: PersonRow[] = [];
  for (const { name, role, projects, last_seen, machines, open_invitations, removed_at } of people) {
    if (removed_at !== undefined) continue;
    const invitation = machines.length > 0 ? undefined : open_invitations.at(-1);
    rows.push({ name, role: isInvited(name) ? role : undefined, projects, last_seen, invited: invitation });
  }

  const AFTER_EVERY_DATE = '9';
  const getSortKey = ({ invited, last_seen = '' }: PersonRow): string =>
    invited === undefined ? last_seen : AFTER_EVERY_DATE;
  return rows.sort((a, b) => getSortKey(b).localeCompare(getSortKey(a)));
}
