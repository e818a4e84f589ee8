/**
 * Polls the cluster's members. Every report of their health, from `ctx hub status` to the metrics, comes from the
 * latest poll.
 */

import type { AlertCause } from '../monitoring/alerts';
import type { MemberDirectory } from './member-directory';
import { findHighest, type MemberInfo, type MemberResponse, type PeerRow, toPeerRows } from './member-status';

const POLL_INTERVAL_MS = 2_000;

export class PeerMonitor {
  alerts: readonly AlertCause[] = [];
  private timer: NodeJS.Timeout | undefined;
  private startedPollCount = 0;
  private latestPollNumber = 0;
  private latestResponses: readonly MemberResponse[] = [];
  /** The responses at the last two intervals, so that the older ones are at least one interval old. */
  private history: readonly (readonly MemberResponse[])[] = [[], []];

  constructor(
    private readonly directory: Pick<MemberDirectory, 'requestMembers'>,
    private readonly getLocalInfo: () => Promise<MemberInfo>,
    private readonly crash: (error: unknown) => void,
  ) {}

  start(): void {
    this.timer = setInterval(() => {
      this.history = [...this.history.slice(1), this.latestResponses];
      this.pollInBackground();
    }, POLL_INTERVAL_MS).unref();
    this.pollInBackground();
  }

  close(): void {
    clearInterval(this.timer);
    this.timer = undefined;
  }

  /** Whether the member answered the latest poll. A stalled one keeps its connections, but doesn't. */
  hasAnswered(uid: string | undefined): boolean {
    return this.latestResponses.some(({ info }) => info !== undefined && info.uid === uid);
  }

  pollInBackground(): void {
    if (this.timer !== undefined) this.poll().catch(this.crash);
  }

  async poll(): Promise<readonly PeerRow[]> {
    const pollNumber = ++this.startedPollCount;
    const localInfo = await this.getLocalInfo();
    const responses = await this.directory.requestMembers(localInfo);
    const [earlierResponses = []] = this.history;
    const rows = toPeerRows(responses, localInfo, earlierResponses);
    // A poll that waited for a timeout can finish after a newer one.
    if (pollNumber < this.latestPollNumber) return rows;
    this.latestPollNumber = pollNumber;
    this.latestResponses = responses;
    this.alerts = rows.flatMap((row) => toPeerAlert(row, responses, earlierResponses, localInfo) ?? []);
    return rows;
  }
}

function toPeerAlert(
  { node, address, reachable, why }: PeerRow,
  responses: readonly MemberResponse[],
  earlierResponses: readonly MemberResponse[],
  localInfo: MemberInfo,
): AlertCause | undefined {
  if (why === undefined) return undefined;
  const describe = (state: string): string => `Node ${node} (${address}) is ${state}: ${why.replace(/\.$/, '')}.`;
  const info = responses.find(({ id }) => id === node)?.info;
  if (!reachable || info === undefined) return { name: 'node_unreachable', what: describe('unreachable') };
  // A node's own full disk has its own alert.
  if (info.write_fault !== undefined && node === localInfo.node) return undefined;
  // Under load, a healthy node is always some entries behind. It keeps up if it has what the others had a moment ago.
  const isKeepingUp = earlierResponses.length > 0 && info.applied >= findHighest(earlierResponses, 'applied');
  return isKeepingUp && info.write_fault === undefined
    ? undefined
    : { name: 'node_lagging', what: describe('falling behind') };
}
