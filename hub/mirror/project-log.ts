/**
 * Copies a project's lines out of the hub's log, along with what is withheld from readers. A pass sends this to the
 * mirror process, which can't read the log itself.
 */

import { HubError } from '../../core/base/errors';
import type { LineCounts } from '../engine/project-lines';
import type { HubContext } from '../server/common/hub-context';
import { concatLines, type LogLine } from '../store/log-reader';
import { listHashGroups } from '../withholding/erased-hashes';
import { MAX_PROJECT_LOG_BYTES, MIB } from './limits';
import type { ProjectLog } from './messages';

export async function readProjectLog(hub: HubContext, project: string, counts: LineCounts): Promise<ProjectLog> {
  const lines: Pick<LogLine, 'bytes'>[] = [];
  const withheldIds: string[] = [];
  let totalBytes = 0;
  for await (const line of hub.lines.listVersions(project, counts)) {
    totalBytes += line.bytes.length;
    if (totalBytes > MAX_PROJECT_LOG_BYTES)
      throw new HubError('too_large', `The versions of ${project} take more than ${MAX_PROJECT_LOG_BYTES / MIB} MiB.`);
    // A copy, because the line would keep its whole page in memory.
    lines.push({ bytes: new Uint8Array(line.bytes) });
    if (hub.hiddenEntries.sequences.has(line.sequence)) withheldIds.push(line.id);
  }
  return {
    lines: concatLines(lines),
    withheldIds,
    awaitedIds: hub.hiddenEntries.listAwaitedIds(project),
    erasedLines: listHashGroups(hub.engine.clients.table, project),
    salt: hub.getSalt(project),
    guideHolds: hub.listGuideHolds(project),
  };
}
