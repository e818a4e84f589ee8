/**
 * Reads a stored client. A repository's client was once called `repository@<project>`, which a user named `repository`
 * can be called too.
 *
 * No migration can replace this. A node replays the commands in its Raft log, and a restore compares a backup's clients
 * with hashes in the audit log, which were made from the new name. Neither log can be rewritten.
 */

import { repositoryClientName } from '../../../core/model/protocol/roles';

interface NamedClient {
  readonly project: string;
  readonly client: string;
  readonly person?: string;
  readonly access?: { readonly origins?: readonly string[] | undefined };
}

export function withCurrentName<Client extends NamedClient>(record: Client): Client {
  const { project, client, person, access } = record;
  const hasOldName = client === `repository@${project}` && person === undefined && access?.origins?.join() === project;
  return hasOldName ? { ...record, client: repositoryClientName(project) } : record;
}
