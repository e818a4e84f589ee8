/**
 * Replays the audit log's hides, unhides and redactions of guides, for a restore or a recovery.
 */

import { GUIDE_MARK, GUIDE_STATE } from '../../monitoring/audit-log';
import { applyGuideMark, getHoldKey, type GuideHold, guideMarkSchema } from '../../state/guide-holds';
import type { AuditHistory } from './audit-history';

/** @param lines oldest first */
export function replayGuideMarks(
  savedHolds: readonly GuideHold[],
  lines: AuditHistory['lines'],
  backupTime: string,
): readonly GuideHold[] {
  let holds = savedHolds;
  const hideTimes = new Map<string, string>();
  for (const line of lines) {
    if (![GUIDE_MARK, GUIDE_STATE].includes(line.event) || line.at < backupTime) continue;
    const mark = guideMarkSchema.safeParse(line).data;
    if (mark === undefined) continue;

    const guide = `${mark.project}/${mark.path}`;
    if (line.event === GUIDE_MARK && mark.mark === 'hidden') hideTimes.set(guide, line.at);

    // A node logs old unhides again at each start, so an unhide may come after a hide that is newer. That happens if
    // the node hasn't received the hide yet. Without this check, the restore would show the hidden guide.
    const revision = line['revision'];
    const lastHideMs = Date.parse(hideTimes.get(guide) ?? backupTime);
    const isOutdatedUnhide = mark.mark === 'shown' && typeof revision === 'number' && revision < lastHideMs;
    if (!isOutdatedUnhide) holds = applyGuideMark(holds, mark);
  }
  return holds;
}

/**
 * Completes the replayed holds, because a mark has neither a guide's lines nor the time of its redaction.
 * @param loggedHolds oldest first
 */
export function addLoggedHolds(holds: readonly GuideHold[], loggedHolds: readonly GuideHold[]): readonly GuideHold[] {
  const holdsByKey = new Map(holds.map((hold) => [getHoldKey(hold), hold]));
  for (const logged of loggedHolds) {
    const hold = holdsByKey.get(getHoldKey(logged));
    const wasUnhidden = logged.cause === 'hidden' && hold === undefined;
    // A node that was behind logs an earlier redaction at its start, for which an operator may have given a release.
    const isOutdated = (logged.at ?? '') < (hold?.at ?? '');
    if (!wasUnhidden && !isOutdated) holdsByKey.set(getHoldKey(logged), { ...hold, ...logged });
  }
  return [...holdsByKey.values()];
}
