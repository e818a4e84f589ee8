/** Replays what operators did to guides after a backup. */

import { GUIDE_MARK, GUIDE_STATE } from '../../monitoring/audit-log';
import { applyGuideMark, type GuideHold, guideMarkSchema } from '../../state/guide-holds';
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
    // Each start logs old unhides again. Nodes don't share a hide during a rollback, so that may be the newer one.
    const revision = line['revision'];
    const isOutdated = typeof revision === 'number' && revision < Date.parse(hideTimes.get(guide) ?? backupTime);
    if (mark.mark !== 'shown' || !isOutdated) holds = applyGuideMark(holds, mark);
  }
  return holds;
}
