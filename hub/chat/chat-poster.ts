/**
 * Decides when this node posts to each chat. Every node runs this. The node that posted last goes first, and another
 * takes over if a post is due and the chat's stored state doesn't change for a while.
 */

import { getErrorMessage, HubError } from '../../core/base/errors';
import type { Cursor } from '../../core/model/protocol/log-line';
import { updateChatAtOnce } from '../engine/chat-store';
import { listChats, type StoredChat } from '../state/chats';
import type { ClientTable } from '../state/client-table';
import type { ChatContext } from './chat-context';
import { HoldingTime } from './holding-time';
import { type Outcome, postNews } from './post-news';
import { POST_TIMEOUT_MS } from './webhook';

const CHECK_MS = 1_000;
/** Slack takes one message a second. */
const MIN_GAP_MS = 1_000;
const TAKEOVER_MS = 5_000;
/** A post that is under way is finished if it can be, so that a restart doesn't repeat it. */
const CLOSE_GRACE_MS = 5_000;
/** An election or the first indexing counts as a failure only if it lasts this long. */
const REPORT_AFTER_MS = 60_000;

/** What this node knows about a chat besides its stored state. */
interface Activity {
  revision: number;
  /** When this node first saw that revision. */
  changedAtMs: number;
  dueSinceMs?: number | undefined;
  attempt?: Promise<void> | undefined;
  /** Nothing more is posted until this is stored, or the same message would be posted again and again. */
  unsaved?: Outcome | undefined;
  /** What keeps this node from posting, if it isn't the chat itself. */
  blocker?: { readonly problem: string; readonly sinceMs: number } | undefined;
}

export class ChatPoster {
  private readonly holdingTime = new HoldingTime();
  private readonly activities = new Map<string, Activity>();
  private readonly closing = new AbortController();
  private parsed: { readonly table: ClientTable; readonly chats: readonly StoredChat[] } | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly context: ChatContext) {}

  get signal(): AbortSignal {
    return this.closing.signal;
  }

  start(): void {
    this.timer = setInterval(() => this.check(), CHECK_MS).unref();
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    const graceTimer = setTimeout(() => this.closing.abort(), CLOSE_GRACE_MS);
    for (const { attempt } of this.activities.values()) await attempt;
    clearTimeout(graceTimer);
    this.closing.abort();
  }

  listChats(): readonly StoredChat[] {
    const { table } = this.context.engine.clients;
    if (this.parsed?.table !== table) this.parsed = { table, chats: listChats(table) };
    return this.parsed.chats;
  }

  /** Says what has kept this node from posting for too long. */
  findBlocker(name: string): string | undefined {
    const { problem, sinceMs = Infinity } = this.activities.get(name)?.blocker ?? {};
    return performance.now() - sinceMs >= REPORT_AFTER_MS ? problem : undefined;
  }

  private check(): void {
    const nowMs = performance.now();
    this.holdingTime.observe(this.context.engine.head(), nowMs);
    for (const chat of this.listChats()) {
      const activity = this.followChat(chat, nowMs);
      if (activity.attempt !== undefined) continue;
      const end = this.findDueEnd(chat, activity, nowMs);
      if (end === undefined && activity.unsaved === undefined) {
        activity.blocker = undefined;
        continue;
      }
      activity.attempt = this.attempt(chat, activity, end).finally(() => (activity.attempt = undefined));
    }
  }

  private followChat({ name, revision }: StoredChat, nowMs: number): Activity {
    const activity = this.activities.get(name) ?? { revision, changedAtMs: nowMs };
    this.activities.set(name, activity);
    if (activity.revision !== revision)
      Object.assign(activity, { revision, changedAtMs: nowMs, dueSinceMs: undefined });
    return activity;
  }

  /** @returns up to where this node should post now, if at all */
  private findDueEnd(
    { paused, failure, cursor, runner, isPosting }: StoredChat,
    activity: Activity,
    nowMs: number,
  ): Cursor | undefined {
    const waitMs = failure === undefined ? MIN_GAP_MS : failure.waitMs;
    if (paused === true || waitMs === undefined || nowMs - activity.changedAtMs < waitMs) return undefined;
    const end = this.holdingTime.findEnd(cursor.sequence, nowMs);
    const { nodeId } = this.context.engine;
    if (end === undefined || nodeId === undefined || runner === nodeId) return end;

    activity.dueSinceMs ??= nowMs;
    const takeoverMs = isPosting === true ? POST_TIMEOUT_MS + TAKEOVER_MS : TAKEOVER_MS;
    return nowMs - activity.dueSinceMs >= takeoverMs ? end : undefined;
  }

  private async attempt(chat: StoredChat, activity: Activity, end: Cursor | undefined): Promise<void> {
    try {
      if (activity.unsaved === undefined && end !== undefined) {
        const waitedMs = Math.round(performance.now() - activity.changedAtMs);
        const outcome = await postNews(this.context, chat, end, waitedMs, this.signal);
        if (outcome === 'outdated') return;
        activity.unsaved = outcome;
      }
      // Another node repeats the post unless it learns of the outcome soon.
      if (activity.unsaved !== undefined) await updateChatAtOnce(this.context.engine, chat.name, activity.unsaved);
      activity.unsaved = undefined;
      activity.blocker = undefined;
    } catch (error) {
      // Another node has taken the post over.
      if (error instanceof HubError && error.code === 'id_conflict') return;
      this.block(chat, activity, error instanceof HubError ? error.problem : `${getErrorMessage(error)}.`);
    }
  }

  private block({ name }: StoredChat, activity: Activity, problem: string): void {
    if (activity.blocker?.problem !== problem) this.context.log.info({ chat: name }, `a post has to wait: ${problem}`);
    activity.blocker = { problem, sinceMs: activity.blocker?.sinceMs ?? performance.now() };
  }
}
