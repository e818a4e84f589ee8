/**
 * A "demotion" is the draft with which a new mirror says that an entry was shared, but never pushed. It is the one draft
 * that changes what readers get as current: the final versions before it no longer count.
 */

import type { EntryMeta } from '../entry/entry';
import { MIRROR_TOOL_PREFIX } from '../entry/mirror-meta';
import { isRepositoryClient } from '../entry/untrusted-text';

export const DEMOTION_TOOL = `${MIRROR_TOOL_PREFIX}-unpushed`;

interface SentVersion {
  readonly client?: string | undefined;
  readonly meta?: EntryMeta | undefined;
}

/** Any writer can name the tool, so only the repository's version counts. */
export const isDemotion = ({ client = '', meta }: SentVersion): boolean =>
  meta?.draft !== undefined && meta.tool?.startsWith(DEMOTION_TOOL) === true && isRepositoryClient(client);

/** Leaves out the final versions that a demotion has taken out of effect. */
export function dropDemoted<V extends SentVersion>(versions: readonly V[]): readonly V[] {
  const demotionIndex = versions.findLastIndex(isDemotion);
  if (demotionIndex === -1) return versions;
  return versions.filter(({ meta }, index) => index > demotionIndex || meta?.draft !== undefined);
}
