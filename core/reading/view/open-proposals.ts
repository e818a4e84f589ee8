/** Orders open proposals, for every list of them. */

import { DAY_MS } from '../../base/units';
import { isOpenProposal } from '../../model/entry/stage';
import type { ReceivedView } from './entry-view';

const QUIET_DAYS = 90;

/** Returns when a proposal was last edited or replied to. An import's day says nothing about that. */
const getActivityMs = ({ news, createdAt, lastReplyAt }: ReceivedView): number =>
  Math.max(Date.parse(news?.at ?? createdAt), Date.parse(lastReplyAt ?? '') || 0);

/** Whether a list folds a proposal away, because nothing has happened to it for long. */
export const isQuietProposal = (entry: ReceivedView, nowMs: number): boolean =>
  nowMs - getActivityMs(entry) > QUIET_DAYS * DAY_MS;

/** Keeps the open proposals, and puts the one with the newest activity first. */
export const listOpenProposals = (entries: readonly ReceivedView[]): ReceivedView[] =>
  entries.filter(isOpenProposal).sort((a, b) => getActivityMs(b) - getActivityMs(a) || b.sequence - a.sequence);
