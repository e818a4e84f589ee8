/**
 * What the log's `hidden` and `shown` marks say about each version, and the writing of such marks.
 *
 * A hide covers a version and all versions that follow it. Each of them gets a mark of its own, so the log always says
 * what is hidden, and a version that readers got before that rule existed stays readable.
 */

import { randomUUID } from 'node:crypto';
import { MAX_MARK_IDS } from '../../core/base/limits';
import { entryKey, type EntryName } from '../../core/model/entry/entry';
import { type HideDetails, hideDetailsSchema, toHideContent } from '../store/hide-details';
import type { MarkRecord } from '../store/mark-record';
import { executeCommand, type LogEngine } from './log-engine';

/** A version that was hidden or unhidden. The log may lack it, as after a restore. */
export interface Hide extends EntryName {
  readonly supersedes: string | undefined;
  /** False once it is unhidden. */
  readonly isHidden: boolean;
  /** When it was last hidden. One command's versions have the same time, and each later version a later one. */
  readonly at: string;
  readonly details: HideDetails;
}

/** Returns the time of a hide that follows others. It is later than theirs, even if the nodes' clocks differ. */
export function toLaterTime(now: string, earlier: readonly Pick<Hide, 'at'>[]): string {
  const timeMs = earlier.reduce((latestMs, { at }) => Math.max(latestMs, Date.parse(at) + 1), Date.parse(now));
  return new Date(timeMs).toISOString();
}

/** Returns the hide of a version that follows a hidden one. */
export function toLaterHide(version: EntryName & { readonly supersedes?: string }, hide: Hide, now: string): Hide {
  const { origin, type, id, supersedes } = version;
  return { origin, type, id, supersedes, isHidden: true, at: toLaterTime(now, [hide]), details: { cause: 'later' } };
}

/** Applies a mark to the hides, which are by entry key. Only a hide of a readable version changes its time and its reason. */
export function applyHideMark(hides: Map<string, Hide>, mark: MarkRecord): void {
  if (mark.kind !== 'hidden' && mark.kind !== 'shown') return;
  const isHidden = mark.kind === 'hidden';
  const state = { at: mark.counts_from ?? mark.received_at, details: hideDetailsSchema.parse(mark) };
  for (const [index, id] of mark.ids.entries()) {
    const key = entryKey({ origin: mark.origin, id });
    const known = hides.get(key);
    // An older audit log lacks the type. It only decides which readers with limits get the mark.
    const type = mark.type ?? known?.type ?? 'decision';
    const parent = mark.parents?.[index] ?? '';
    const supersedes = parent === '' ? known?.supersedes : parent;
    const keepsTime = known !== undefined && (known.isHidden || !isHidden);
    const { at, details } = keepsTime ? known : state;
    hides.set(key, { origin: mark.origin, type, id, supersedes, isHidden, at, details });
  }
}

export interface HideTarget extends Hide {
  /** Whether the log lacks its text, because it is lost, erased or not stored yet. Readers then ignore the mark. */
  readonly isAwaited: boolean;
}

interface HideStamp {
  readonly client: string;
  /** Only for a single version. A mark whose ID is taken isn't stored again. */
  readonly id?: string;
}

/** @throws HubError */
export async function appendHideMarks(
  engine: LogEngine,
  targets: readonly HideTarget[],
  stamp: HideStamp,
): Promise<void> {
  const toGroup = (target: HideTarget): string =>
    [target.origin, target.type, target.isHidden, target.at, target.isAwaited, JSON.stringify(target.details)].join(
      ' ',
    );

  for (const group of Map.groupBy(targets, toGroup).values()) {
    for (let start = 0; start < group.length; start += MAX_MARK_IDS) {
      const versions = group.slice(start, start + MAX_MARK_IDS);
      const [first] = versions;
      if (first === undefined) continue;

      const { origin, type } = first;
      const ids = versions.map(({ id }) => id);
      const names = first.isAwaited ? { ids: [], awaited: ids } : { ids };
      const parents = versions.map(({ supersedes = '' }) => supersedes);
      const kind = first.isHidden ? 'hidden' : 'shown';
      const content = toHideContent(kind, first.details);
      const { person } = first.details;
      const mark = { kind, origin, type, ...names, parents, ...(person !== undefined && { person }) } as const;
      const line = { id: randomUUID(), ...stamp, origin, timestamp: first.at, content, mark };
      await executeCommand(engine, { kind: 'mark', mark: line }, 'marked');
    }
  }
}
