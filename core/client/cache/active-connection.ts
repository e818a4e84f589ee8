/** The connection that a sync client is using, kept in step with the connection file and with what the hub reports. */

import { onHubError } from '../../base/errors';
import { asHubError } from '../../machine/files/file-errors';
import { getPersonName } from '../../model/protocol/roles';
import { listConnectedProjects } from '../state/connected-projects';
import { type Connection, filterOtherUsers, requireConnection, updateConnection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { isSameTarget } from '../state/worktree-link';
import { saveAdvertisedAddresses } from '../transport/address-failover';
import type { HubSession } from '../transport/hub-session';

/** Returns the fields that identify a connection. Any other field can change without a reconnect. */
export const getConnectionKey = ({
  hub_addr,
  hub_id,
  token,
  trust,
  project,
  types,
  origins,
  days,
}: Connection): string => JSON.stringify([hub_addr, hub_id, token, trust, project, types, origins, days]);

export class ActiveConnection {
  /** Undefined before the first attempt to connect, and after the project has been disconnected. */
  value: Connection | undefined;

  constructor(private readonly folder: HubFolder) {}

  /**
   * Returns the connection to use for the next attempt.
   * @throws HubError if the project isn't connected
   */
  readForAttempt(): Promise<Connection> {
    return requireConnection(this.folder.project, this.folder.env).catch((error: unknown) => {
      // The connection file may be temporarily unreadable even though the project is still connected.
      if (this.value !== undefined && asHubError(error).code !== 'config') return this.value;
      this.value = undefined;
      throw error;
    });
  }

  /** Whether the connection file still describes the connection that is in use. */
  async matchesFile(): Promise<boolean> {
    const { value: connection, folder } = this;
    const savedConnection = await requireConnection(folder.project, folder.env).catch(
      onHubError(() => undefined, 'config'),
    );
    if (connection === undefined || savedConnection === undefined) return false;
    return getConnectionKey(savedConnection) === getConnectionKey(connection);
  }

  async save(changes: Partial<Connection>): Promise<void> {
    const { project, env } = this.folder;
    if (this.value !== undefined) this.value = await updateConnection(project, env, this.value, changes);
  }

  async saveAddresses(session: HubSession): Promise<void> {
    const { project, env } = this.folder;
    if (this.value !== undefined) this.value = await saveAdvertisedAddresses(project, env, this.value, session);
  }

  /** Records whether the hub mirrors the project. */
  async saveMirrored({ hello }: HubSession): Promise<void> {
    // The connection file has this field only while it is true.
    const mirrored = hello.mirrored === true ? true : undefined;
    if (this.value?.mirrored !== mirrored) await this.save({ mirrored });
  }

  /**
   * Records the users who share under this project's name. Project names aren't reserved, so one of them may be working
   * on another project.
   * @returns a message for the user if someone has joined them, once for each person
   */
  async saveSharingUsers({ hello: { sharing: users } }: HubSession): Promise<string | undefined> {
    if (users === undefined || this.value === undefined) return undefined;
    const { value: connection } = this;
    const { project, sharing: previousUsers } = connection;

    const listNewPeople = (earlierUsers: readonly string[]): string[] => {
      const earlierPeople = new Set(earlierUsers.map(getPersonName));
      const people = new Set(filterOtherUsers(users, connection).map(getPersonName));
      return [...people].filter((name) => !earlierPeople.has(name));
    };
    if (previousUsers !== undefined && listNewPeople(previousUsers).length === 0) return undefined;

    // The user's other clones of the project may have reported them already.
    const projects = await listConnectedProjects(this.folder.env);
    const clones = projects.map((other) => other.connection).filter((other) => isSameTarget(other, connection));
    const reportedUsers = [connection, ...clones].flatMap(({ sharing = [] }) => sharing);
    const newPeople = listNewPeople(reportedUsers);

    // Keep those who have left, so that they aren't reported again when they come back.
    await this.save({ sharing: [...new Set([...(previousUsers ?? []), ...users])] });
    // On the first connection, there is no earlier list of users to compare against.
    if (previousUsers === undefined || newPeople.length === 0) return undefined;
    return `${newPeople.join(' and ')} joined ${project}, and can now share entries under that name.`;
  }
}
