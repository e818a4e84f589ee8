/** A project's connection status, and how the feed and status bar describe it. This module has no side effects. */

import type { EntryType } from '../../core/model/entry/entry';
import type { Trust } from '../../core/model/protocol/token';
import type { SyncSnapshot } from '../../core/model/sync/sync-state';

/** Counting stops here, because each unread entry has to be read from the cache. */
export const MAX_UNREAD_COUNT = 10_000;

export const formatCount = (count: number): string => count.toLocaleString('en-US');

/** For example, "12 unread" or "9,999+ unread". */
export function formatUnreadCount(count: number): string {
  if (count < MAX_UNREAD_COUNT) return `${formatCount(count)} unread`;
  return `${formatCount(MAX_UNREAD_COUNT - 1)}+ unread`;
}

/** The sizes of the feed's first two groups. No entry is in both. */
export interface FeedCounts {
  readonly unreadCount: number;
  readonly forYouCount: number;
}

/** For example, "2 for you · 12 unread". Empty if there is neither. */
export function formatFeedCounts({ forYouCount, unreadCount }: FeedCounts): string {
  const parts: string[] = [];
  if (forYouCount > 0) parts.push(`${formatCount(forYouCount)} for you`);
  if (unreadCount > 0) parts.push(formatUnreadCount(unreadCount));
  return parts.join(' · ');
}

export interface ConnectionInfo {
  readonly address: string;
  readonly project: string;
  readonly client: string;
  readonly hubId: string;
  /** How the hub is verified. */
  readonly trust: Trust;
  /** Whether the hub runs on this machine, in which case the extension can start it. */
  readonly isLocal: boolean;
  readonly types: readonly EntryType[];
  readonly hasNarrowSubscription?: boolean;
}

export type ProjectStatus =
  | { readonly kind: 'noContext' }
  | { readonly kind: 'notConnected' }
  /** A connection file exists, but ctx doesn't trust it. */
  | { readonly kind: 'foreign'; readonly reason: string }
  | {
      readonly kind: 'connected';
      readonly connection: ConnectionInfo;
      readonly sync: SyncSnapshot;
      /** Whether the project uses the local hub, and that hub was shut down rather than having crashed. */
      readonly isHubShutDown?: boolean;
    };

/** Whether the client is trying to connect, or is waiting to try again. */
const isReconnecting = ({ phase }: SyncSnapshot): boolean => phase === 'connecting' || phase === 'waiting';

/** Whether the project is offline only because the local hub was stopped. That isn't an error. */
export const isLocalHubStopped = (status: ProjectStatus): boolean =>
  status.kind === 'connected' && status.isHubShutDown === true && isReconnecting(status.sync);

/**
 * Whether the project is offline because the sign-in has expired. The client keeps trying, because it works again as
 * soon as the user signs in, here or in a terminal.
 */
export const isSignInExpired = (status: ProjectStatus): boolean =>
  status.kind === 'connected' && isReconnecting(status.sync) && status.sync.lastError?.code === 'sign_in_expired';

/** Whether the project is offline until the hub is upgraded. The client keeps trying, and then connects by itself. */
const needsHubUpgrade = (status: ProjectStatus): boolean =>
  status.kind === 'connected' &&
  (status.sync.phase === 'stopped' || isReconnecting(status.sync)) &&
  status.sync.lastError?.subcode === 'hub_too_old';

/** Whether the project's pending entries are on their way, so that the user has nothing to do about them. */
export function isSending(status: ProjectStatus): boolean {
  if (status.kind !== 'connected' || isLocalHubStopped(status)) return false;
  const { phase, lastError, outboxError, isLeaderless } = status.sync;
  if (outboxError !== undefined || isLeaderless === true) return false;
  if (phase === 'live' || phase === 'replaying') return true;
  const isStarting = phase === 'idle' || phase === 'connecting';
  return isStarting && lastError === undefined;
}

/**
 * The feed states, from most to least healthy. The manifest chooses a welcome view by these names. Each state maps to
 * the reason, if any, that new entries can't arrive. `filling` means that the feed has rows or a message, and `foreign`
 * that the project's connection file isn't trusted.
 */
const OFFLINE_REASONS = {
  filling: undefined,
  empty: undefined,
  connecting: undefined,
  nothingSubscribed: 'No subscriptions',
  localStopped: 'The local hub is stopped',
  localUnreachable: 'The hub is unreachable',
  unreachable: 'The hub is unreachable',
  notStarted: "ctx Hub can't access its local files",
  signInExpired: 'Your sign-in has expired',
  hubTooOld: 'The hub needs an upgrade',
  refused: 'The hub denied access',
  foreign: 'Not connected',
  notConnected: 'Not connected',
  noContext: 'Not connected',
  noFolder: 'Not connected',
  untrusted: 'Restricted Mode',
} as const;
export type FeedState = keyof typeof OFFLINE_REASONS;
export const FEED_STATES = Object.keys(OFFLINE_REASONS) as readonly FeedState[];

/** The notice shown above cached entries while syncing is stopped. */
export const getCachedNotice = (state: FeedState): string | undefined =>
  OFFLINE_REASONS[state] && `${OFFLINE_REASONS[state]}. Showing cached entries.`;

/** The number of entries the client has yet to receive. */
export const getLag = ({ cursor, head }: SyncSnapshot): number =>
  Math.max(0, (head?.sequence ?? 0) - (cursor?.sequence ?? 0));

/** Whether the client failed to open its local files and therefore stopped before contacting any hub. */
const hasNotStarted = ({ phase, address }: SyncSnapshot): boolean => phase === 'stopped' && address === undefined;

function getFeedState(status: ProjectStatus): FeedState {
  if (status.kind !== 'connected') return status.kind;
  if (isLocalHubStopped(status)) return 'localStopped';
  if (isSignInExpired(status)) return 'signInExpired';
  if (needsHubUpgrade(status)) return 'hubTooOld';

  const { connection, sync } = status;
  const offlineState = connection.isLocal ? 'localUnreachable' : 'unreachable';
  if (sync.phase === 'live') return connection.types.length === 0 ? 'nothingSubscribed' : 'empty';
  const isRetrying = sync.phase === 'connecting' && sync.lastError?.codeInfo.retry === true;
  if (sync.phase === 'waiting' || isRetrying) return offlineState;
  if (sync.phase !== 'stopped') return 'connecting';
  if (hasNotStarted(sync)) return 'notStarted';
  return sync.lastError === undefined ? offlineState : 'refused';
}

/** Returns the state to show in an empty feed. If there are several projects, the healthiest state is used. */
export function computeFeedState(statuses: readonly ProjectStatus[], trusted: boolean): FeedState {
  const states = statuses.map(getFeedState);
  const healthiestState = FEED_STATES.find((state) => states.includes(state)) ?? 'noFolder';
  const hasNoProject = healthiestState === 'noContext' || healthiestState === 'noFolder';
  return trusted || hasNoProject ? healthiestState : 'untrusted';
}

interface StatusDisplay {
  /** One of VS Code's product icons. */
  readonly icon: string;
  readonly label: string;
  readonly problem?: true;
}

function getStatusDisplay(status: ProjectStatus): StatusDisplay {
  if (status.kind === 'noContext') return { icon: '', label: 'no .context folder' };
  if (status.kind === 'notConnected') return { icon: 'debug-disconnect', label: 'not connected to a hub' };
  if (status.kind === 'foreign')
    return { icon: 'warning', label: `connection file ignored. ${status.reason}`, problem: true };
  if (isLocalHubStopped(status)) return { icon: 'debug-pause', label: 'the local hub is stopped' };
  if (isSignInExpired(status)) return { icon: 'account', label: 'sign-in expired', problem: true };
  if (needsHubUpgrade(status)) return { icon: 'warning', label: 'the hub needs an upgrade', problem: true };

  const { sync } = status;
  switch (sync.phase) {
    case 'idle':
    case 'connecting':
      return { icon: 'sync~spin', label: 'connecting' };
    case 'replaying':
      return { icon: 'sync~spin', label: `catching up, ${getLag(sync)} remaining` };
    case 'live':
      if (sync.isLeaderless === true)
        return {
          icon: 'warning',
          label: 'the hub has no leader or has fallen behind, so newer entries may be missing',
          problem: true,
        };
      return {
        icon: 'broadcast',
        label: sync.isAwaitingApproval === true ? 'waiting for operator approval' : 'connected',
      };
    case 'waiting': {
      const seconds = Math.ceil((sync.retryInMs ?? 0) / 1000);
      return { icon: 'cloud', label: `unreachable, retrying in ${seconds}s`, problem: true };
    }
    case 'stopped': {
      const label = hasNotStarted(sync) ? "can't access local files" : 'access denied by the hub';
      return { icon: 'error', label, problem: true };
    }
  }
}

export const describePhase = (status: ProjectStatus): string => getStatusDisplay(status).label;

/**
 * Formats the status bar item, such as `ctx Hub · 2 for you · 12 unread`.
 * @returns `undefined` to hide the item
 */
export function formatStatusText(
  status: ProjectStatus | undefined,
  trusted: boolean,
  { unreadCount, forYouCount, pendingCount }: FeedCounts & { readonly pendingCount: number },
): { readonly text: string; readonly problem: boolean } | undefined {
  if (status === undefined || status.kind === 'noContext') return undefined;
  const { icon, problem = false } = trusted ? getStatusDisplay(status) : { icon: 'shield' };

  const parts = [`$(${icon}) ctx Hub`];
  if (isLocalHubStopped(status)) parts.push('stopped');
  else if (isSignInExpired(status)) parts.push('sign-in expired');
  else if (needsHubUpgrade(status)) parts.push('upgrade the hub');
  if (forYouCount + unreadCount > 0) parts.push(formatFeedCounts({ forYouCount, unreadCount }));
  if (pendingCount > 0) parts.push(`${pendingCount} queued`);
  return { text: parts.join(' · '), problem };
}

/** Says why nothing reaches the hub. The technical cause is in the status bar's tooltip and the log. */
export const getOfflineReason = (status: ProjectStatus): string | undefined =>
  status.kind === 'connected' && status.sync.phase === 'live' ? undefined : OFFLINE_REASONS[getFeedState(status)];
