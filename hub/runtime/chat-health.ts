/** The alert and the metrics for chats. */

import { pluralize } from '../../core/base/units';
import type { ChatAdmin } from '../chat/chat-admin';
import type { Alerts } from '../monitoring/alerts';
import type { Metrics } from './metrics';

export function watchChats(chats: ChatAdmin, alerts: Alerts, metrics: Metrics): void {
  const countFailing = (): number => chats.list().filter(({ state }) => state !== 'ok').length;

  alerts.addSource(() => {
    const count = countFailing();
    return count === 0 ? [] : [{ name: 'chat', what: `${pluralize(count, 'chat gets', 'chats get')} no posts.` }];
  });
  metrics.addMetric('chats', 'Chats that the hub posts to.', () => chats.list().length);
  metrics.addMetric('chats_failing', 'Chats that are failing, stopped or paused.', countFailing);
}
