/** Says who will get a change, before it is shared. */

import type { Plan } from '../../core/client/operations/change';
import type { EntryType } from '../../core/model/entry/entry';
import { formatDraftNote } from '../../core/model/entry/stage-notes';
import type { HubService } from '../hub/hub-service';
import type { ConnectionInfo } from '../project/connection-status';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';

/** @param draft the branch, if the change is a draft */
async function nameAudience(
  hub: HubService,
  { address, isLocal }: ConnectionInfo,
  draft: string | undefined,
): Promise<string> {
  const isPrivate = isLocal && !(await hub.isShared());
  const readers = isPrivate ? 'your projects on this machine' : `everyone on the hub at ${address}`;
  return draft === undefined ? readers : `${readers}, ${formatDraftNote(draft)}`;
}

/** @returns undefined if the project isn't connected */
export async function nameNewAudience(
  hub: HubService,
  { connection, paths }: Project,
  type: EntryType,
): Promise<string | undefined> {
  return connection && nameAudience(hub, connection, await (await openEditorCheckout(paths)).predictDraft(type));
}

export async function describeNewAudience(hub: HubService, project: Project, type: EntryType): Promise<string> {
  const readers = await nameNewAudience(hub, project, type);
  return readers === undefined
    ? "This project isn't connected yet. You will be asked before other users can read the entry."
    : `It will be shared with ${readers}.`;
}

export async function describePlanAudience(hub: HubService, { connection }: Project, { steps }: Plan): Promise<string> {
  const versions = steps.map(({ version }) => version).filter((version) => version !== undefined);
  if (connection === undefined || versions.length === 0) return 'This changes only your files.';
  const draft = versions.map(({ meta }) => meta?.draft).find((branch) => branch !== undefined);
  return `The change will be shared with ${await nameAudience(hub, connection, draft)}.`;
}
