/**
 * The alerts and the metrics for mirrors. None names a project, because users with read limits see alerts too.
 *
 * A mirror is the hub's copy of a repository, and a "pass" is one update of it, which publishes what was merged. A pass
 * reports the entries that it has `held` back, for example because they may have a secret.
 */

import { pluralize } from '../../core/base/units';
import type { MirrorService } from '../mirror/mirror-service';
import type { OrganizationService } from '../mirror/organization/organization-service';
import type { Alerts } from '../monitoring/alerts';
import type { ClientDirectory } from '../state/client-directory';
import { describeMirror } from '../state/mirrors';
import type { Metrics } from './metrics';

export function watchMirrors(
  clients: ClientDirectory,
  service: MirrorService,
  organizations: OrganizationService,
  alerts: Alerts,
  metrics: Metrics,
): void {
  // This comes from the replicated state, so any node reports a mirror whose own node is down.
  const countStale = (): number =>
    clients.listMirrors().filter((record) => describeMirror(record, Date.now()).stale).length;

  alerts.addSource(() => {
    const count = countStale();
    const what = `${pluralize(count, 'mirror is', 'mirrors are')} stale, so readers may lack what was merged.`;
    return count === 0 ? [] : [{ name: 'mirror', what }];
  });
  alerts.addSource(() => {
    const count = organizations.describe().filter(({ failure }) => failure !== undefined).length;
    const what = `${pluralize(count, "organization isn't", "organizations aren't")} being followed, so readers may lack new repositories.`;
    return count === 0 ? [] : [{ name: 'mirror', what }];
  });

  const countFindings = (kind: 'held' | 'problems'): number =>
    service.passes.listPasses().reduce((count, pass) => count + pass[kind].length, 0);
  metrics.addMetric('mirrors', 'Mirrored projects.', () => clients.listMirrors().length);
  metrics.addMetric('mirrors_stale', 'Mirrors that have failed, are paused or have stopped.', countStale);
  metrics.addMetric('mirror_held_entries', "Entries that this node's mirrors hold back.", () => countFindings('held'));
  metrics.addMetric('mirror_problems', "Files and folders that this node's mirrors can't read.", () =>
    countFindings('problems'),
  );
}
