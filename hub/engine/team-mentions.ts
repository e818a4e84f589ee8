/**
 * Records since when a hub takes `@shop` and `@everyone` for mentions. An earlier text may have those words without
 * meaning anyone, so an upgrade must not tell users of it.
 */

import type { ClientTable } from '../state/client-table';
import { findSharedItem } from '../state/shared-items';
import type { LogEngine } from './log-engine';
import { updateSharedItem } from './shared-store';

const KEY = 'team mentions since';

export const findTeamMentionStart = (table: ClientTable): string | undefined =>
  findSharedItem(table, KEY)?.value as string | undefined;

/** @param startedAt when this node started, which is before it took any entry */
export async function startTeamMentions(engine: LogEngine, startedAt: string): Promise<true> {
  await updateSharedItem(engine, KEY, (value) => value ?? startedAt);
  return true;
}
