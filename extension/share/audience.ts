/** Says who will get a change, before it is shared. */
import type { Plan } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import type { EntryType } from '../../core/entry/entry';
import { formatDraftNote } from '../../core/entry/stage-notes';
import type { ConnectionInfo } from '../project/connection-status';
import type { Project } from '../project/project';

/** @param draft the branch, if the change is a draft */
async function nameReaders(
  checkout: Checkout,
  { address }: ConnectionInfo,
  draft: string | undefined,
): Promise<string> {
  const readers = (await checkout.usesPrivateHub())
    ? 'your projects on this machine'
    : `everyone on the hub at ${address}`;
  return draft === undefined ? readers : `${readers}, ${formatDraftNote(draft)}`;
}

export async function describeNewAudience(
  { connection }: Project,
  checkout: Checkout,
  type: EntryType,
): Promise<string> {
  if (connection === undefined)
    return "This project isn't connected yet. You will be asked before other people can read the entry.";
  return `It will be shared with ${await nameReaders(checkout, connection, await checkout.predictDraft(type))}.`;
}

export async function describePlanAudience(
  { connection }: Project,
  checkout: Checkout,
  { steps }: Plan,
): Promise<string> {
  const versions = steps.flatMap(({ version }) => version ?? []);
  if (connection === undefined || versions.length === 0) return 'This changes only your files.';
  const draft = versions.map(({ meta }) => meta?.draft).find((branch) => branch !== undefined);
  return `The change will be shared with ${await nameReaders(checkout, connection, draft)}.`;
}
