/**
 * Polls the cluster's members. Every report of their health, from `ctx hub status` to the metrics, comes from the
 * latest poll.
 */

import type { AlertCause } from '../monitoring/alerts';
import { describeClockOffset, describeRejectedEntries } from '../monitoring/notes';
import { findHistoryAlert, type HistoryCheck, listDifferingNodes } from './history-check';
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
    private readonly directory: Pick<MemberDirectory, 'requestMembers' | 'requestOtherMembers'>,
    private readonly getLocalInfo: () => Promise<MemberInfo>,
    private readonly historyCheck: Pick<HistoryCheck, 'update'>,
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

  /** The answers to the latest poll. A suspended member is missing here, although its connections stay open. */
  get latestInfos(): readonly MemberInfo[] {
    return listInfos(this.latestResponses);
  }

  /** Whether the member answered the latest poll, and keeps up with the log. */
  isLive(uid: string): boolean {
    return this.latestInfos.some((info) => info.uid === uid && !info.stalled);
  }

  /** Asks the members now, and leaves the alerts as they are. */
  async requestInfos(): Promise<readonly MemberInfo[]> {
    return listInfos(await this.directory.requestMembers(await this.getLocalInfo()));
  }

  /** Asks only the other members, because this node's own answer would wait for its disk. */
  async requestOtherInfos(): Promise<readonly MemberInfo[]> {
    return listInfos(await this.directory.requestOtherMembers());
  }

  listNotes(): readonly string[] {
    const usualOffsetMs = findUsualOffset(this.latestResponses);
    const notes: string[] = [];
    for (const { id, address, info, clockOffsetMs = usualOffsetMs } of this.latestResponses) {
      const node = `node ${id} (${address})`;
      const clockNote = describeClockOffset(node, clockOffsetMs - usualOffsetMs, 'the rest of the cluster');
      if (clockNote !== undefined) notes.push(clockNote);
      const { rejected = 0 } = info ?? {};
      if (rejected > 0) notes.push(describeRejectedEntries(node, rejected));
    }
    return notes;
  }

  pollInBackground(): void {
    if (this.timer !== undefined) this.poll().catch(this.crash);
  }

  async poll(): Promise<readonly PeerRow[]> {
    const pollNumber = ++this.startedPollCount;
    const localInfo = await this.getLocalInfo();
    const responses = await this.directory.requestMembers(localInfo);
    const [earlierResponses = []] = this.history;
    const infos = listInfos(responses);
    await this.historyCheck.update(localInfo, infos);
    const rows = toPeerRows(responses, localInfo).map((row) => withHistory(row, infos));

    // A poll that waited for a timeout can finish after a newer one.
    if (pollNumber < this.latestPollNumber) return rows;
    this.latestPollNumber = pollNumber;
    this.latestResponses = responses;
    this.alerts = rows
      .map((row) => toPeerAlert(row, responses, earlierResponses, localInfo))
      .filter((alert) => alert !== undefined);
    const historyAlert = findHistoryAlert(infos);
    // The node that seems to lag may be the only one that has everything.
    if (historyAlert !== undefined)
      this.alerts = [historyAlert, ...this.alerts.filter(({ name }) => name !== 'node_lagging')];
    return rows;
  }
}

const listInfos = (responses: readonly MemberResponse[]): readonly MemberInfo[] =>
  responses.map(({ info }) => info).filter((info) => info !== undefined);

function withHistory(row: PeerRow, infos: readonly MemberInfo[]): PeerRow {
  const info = infos.find(({ node }) => node === row.node);
  const others = info === undefined ? [] : listDifferingNodes(info, infos);
  if (others.length === 0) return row;
  return { ...row, why: `its history differs from ${others.map(({ node }) => `node ${node}'s`).join(' and ')}` };
}

/** Returns the median clock offset. Comparing with it keeps a node whose own clock is wrong from blaming the others. */
function findUsualOffset(responses: readonly MemberResponse[]): number {
  const offsets = responses.map(({ clockOffsetMs }) => clockOffsetMs).filter((offset) => offset !== undefined);
  return offsets.sort((a, b) => a - b)[Math.floor(offsets.length / 2)] ?? 0;
}

function toPeerAlert(
  { node, address, reachable, why }: PeerRow,
  responses: readonly MemberResponse[],
  earlierResponses: readonly MemberResponse[],
  localInfo: MemberInfo,
): AlertCause | undefined {
  if (why === undefined) return undefined;
  const describe = (state: string): string => `Node ${node} (${address}) is ${state}: ${why.replace(/\.$/, '')}.`;
  const { info, hasOtherVersion } = responses.find(({ id }) => id === node) ?? {};
  // That has an alert of its own.
  if (hasOtherVersion === true) return undefined;
  if (!reachable || info === undefined) return { name: 'node_unreachable', what: describe('unreachable') };
  // A node's own full disk or stall has its own alert.
  if ((info.write_fault !== undefined || info.stalled) && node === localInfo.node) return undefined;
  // Under load, a healthy node is always some entries behind. It keeps up if it has what the others had a moment ago.
  const isKeepingUp = earlierResponses.length > 0 && info.applied >= findHighest(earlierResponses, 'applied');
  return isKeepingUp && info.write_fault === undefined
    ? undefined
    : { name: 'node_lagging', what: describe('falling behind') };
}
