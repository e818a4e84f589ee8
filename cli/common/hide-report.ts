/** Tells the user which of their entries an operator has hidden. */

import { listHideNotices, markHideNotices } from '../../core/client/cache/read-marks';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import type { Env } from '../../core/machine/files/platform';
import { describeHideNotice, HIDE_EFFECT } from '../../core/model/protocol/hide-messages';
import type { HideNotice } from '../../core/model/protocol/responses';

/**
 * Returns the notices that a command has to show.
 * @param until `announced` for a command that shows each only once
 * @param marksAs what showing them does. Output for a program should change nothing.
 */
export async function takeHideNotices(
  paths: ProjectPaths,
  env: Env,
  { until, marksAs }: { readonly until: 'announced' | 'read'; readonly marksAs: 'announced' | 'read' | undefined },
): Promise<readonly HideNotice[]> {
  const notices = await listHideNotices(paths, env, until);
  if (marksAs !== undefined) await markHideNotices(paths, env, notices, marksAs);
  return notices;
}

export function formatHideNotices(notices: readonly HideNotice[], indent = ''): string[] {
  if (notices.length === 0) return [];
  return [...notices.map(describeHideNotice), HIDE_EFFECT].map((line) => indent + line);
}
