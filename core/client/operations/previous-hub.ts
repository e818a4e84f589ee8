/**
 * Finds what a project leaves behind when it connects to another hub, such as its team's after a private one. Nothing
 * moves by itself, because the new hub has other readers.
 */

import { onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { Env } from '../../machine/files/platform';
import { getRuleEntryId } from '../../model/entry/rule-id';
import { readVersions } from '../outbox/entry-versions';
import type { ProjectPaths } from '../project/project-directory';
import { readPreviousConnection } from '../setup/registration';
import type { ProjectItem } from '../share-states/project-item';
import { isNewAndCurrent } from '../share-states/project-states';
import { readConnection } from '../state/connection-file';
import { ensureHubFolder } from '../state/hub-folder';
import type { Checkout } from './checkout';

export interface PreviousHub {
  readonly id: string;
  readonly address: string;
  /** The entries and rules that its readers have. A retracted one must not be offered to new readers. */
  readonly sharedIds: readonly string[];
}

/** Call this before registering, which archives the ledger. */
export async function readPreviousHub(paths: ProjectPaths, env: Env): Promise<PreviousHub | undefined> {
  const connection = await readPreviousConnection(paths, env);
  if (connection === undefined) return undefined;

  // Registering is also how a user recovers from damaged files.
  const versions = await readVersions(ensureHubFolder(paths, env)).catch(onHubError(() => undefined));
  const sharedIds: string[] = [];
  for (const chain of new Set(versions?.values())) {
    const [first] = chain;
    if (first?.sequence === undefined || chain.at(-1)?.redacted === true) continue;
    sharedIds.push(getRuleEntryId(first.id) ?? first.id);
  }
  return { id: connection.hub_id, address: connection.hub_addr, sharedIds };
}

/** Whether the project now uses another hub, and has shared something with the previous one. */
export async function hasLeftHub(previousHub: PreviousHub, paths: ProjectPaths, env: Env): Promise<boolean> {
  return previousHub.sharedIds.length > 0 && (await readConnection(paths, env))?.hub_id !== previousHub.id;
}

/** Lists what is still in the files, still applies, and isn't on the new hub */
export async function listLeftBehind({ sharedIds }: PreviousHub, checkout: Checkout): Promise<ProjectItem[]> {
  // A teammate may have shared the same files there already.
  await checkout.receive(REQUEST_TIMEOUT_MS);
  const items: ProjectItem[] = [];
  for (const id of sharedIds) {
    const item = await checkout.findItem(id);
    if (item !== undefined && isNewAndCurrent(item) && item.privateFile === undefined) items.push(item);
  }
  return items;
}
