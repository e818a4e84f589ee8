/** Listens for changes to the rules of hub projects, regardless of the follower's subscription. */

import { setTimeout as delay } from 'node:timers/promises';
import { getErrorMessage } from '../../core/base/errors';
import { type FetchContext, withReaderSession } from '../../core/client/follow/hub-source';
import type { HubSession } from '../../core/client/transport/hub-session';
import type { StoredEntry } from '../../core/model/entry/entry';
import { isRuleEntryId } from '../../core/model/entry/rule-id';
import { pickBackoffMs, HEALTHY_AFTER_MS } from '../../core/model/sync/reconnect-backoff';

export interface SourceListener {
  /** Called when a project's rules may have changed, which includes every time the connection is established. */
  readonly onChange: (project: string) => void;
  /** Called when the connection fails or is lost. */
  readonly onError: (message: string) => void;
}

/** Whether a line of the hub's log is a version of a rule, or a mark that redacts, hides or flags one. */
const affectsRules = ({ id, supersedes = '', mark }: StoredEntry): boolean =>
  [id, supersedes, ...(mark?.ids ?? [])].some(isRuleEntryId);

async function listenUntilClosed(
  session: HubSession,
  projects: readonly string[],
  { onChange }: SourceListener,
): Promise<never> {
  await session.listen(session.hello.head, { types: ['convention'], origins: [...projects] }, ({ entries }) => {
    const origins = new Set(entries.filter(affectsRules).map(({ mark, origin }) => mark?.origin ?? origin));
    for (const project of projects) if (origins.has(project)) onChange(project);
  });
  for (const project of projects) onChange(project);
  throw (await session.closed).error;
}

/** Reconnects after any failure, until the context's signal is aborted. */
export async function watchHubSources(
  context: FetchContext,
  projects: readonly string[],
  listener: SourceListener,
): Promise<void> {
  const { signal } = context;
  const listen = (session: HubSession): Promise<never> => {
    const closeSession = (): void => void session.close();
    if (signal.aborted) closeSession();
    signal.addEventListener('abort', closeSession);
    return listenUntilClosed(session, projects, listener).finally(() =>
      signal.removeEventListener('abort', closeSession),
    );
  };
  for (let failureCount = 0; !signal.aborted;) {
    const startMs = performance.now();
    await withReaderSession(context, listen).catch((error: unknown) => {
      if (!signal.aborted) listener.onError(getErrorMessage(error));
    });
    if (performance.now() - startMs >= HEALTHY_AFTER_MS) failureCount = 0;
    await delay(pickBackoffMs(failureCount++, Math.random), undefined, { signal }).catch(() => undefined);
  }
}
