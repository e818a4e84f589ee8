/** Serves a user's "For you": the names that mention them, what they are done with, and what a project doesn't get. */

import { MAX_FRAME_BYTES } from '../../../core/base/limits';
import { NOTHING_DONE } from '../../../core/model/entry/done-mentions';
import { listNamesOf } from '../../../core/model/entry/mentions';
import type { Recipient } from '../../../core/model/lifecycle/audience';
import type { Request } from '../../../core/model/protocol/requests';
import type { MentionState } from '../../../core/model/protocol/responses';
import { getPersonName, RESERVED_NAMES } from '../../../core/model/protocol/roles';
import { findTeamMentionStart } from '../../engine/team-mentions';
import { indexUsers } from '../../state/user-rows';
import { type LogLine, parseStoredEntry, streamLines } from '../../store/log-reader';
import type { IndexService } from '../../web-data/index-service';
import type { AdminResponse } from '../access/people-admin';
import type { Identity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';
import type { Feed } from '../entries/feed';
import { createLineFilter } from '../entries/line-filter';
import { findUserList, getMentionDirectory } from './mention-names';

export type UserContext = Pick<HubContext, 'auth' | 'engine'>;

export interface ForYouContext extends HubContext {
  readonly feed: Feed;
  readonly getSearchIndex: () => IndexService;
}

/** Leaves room in the frame for the rest of the response. */
const MAX_RESPONSE_BYTES = MAX_FRAME_BYTES / 2;

/** @returns undefined for a token that isn't a user's, such as an agent's or a repository's */
export function getUserName(caller: Identity): string | undefined {
  if (caller.kind !== 'client' && caller.kind !== 'machine') return undefined;
  if (!['client', 'machine', 'page'].includes(caller.credential)) return undefined;
  const name = caller.person ?? getPersonName(caller.client);
  // The reader token in hub.json can open the web UI too.
  return caller.credential === 'page' && RESERVED_NAMES.has(name) ? undefined : name;
}

/** Like {@link getUserName}, but undefined for a client whose name no operator has approved. */
export function findUserName({ auth }: UserContext, caller: Identity): string | undefined {
  return caller.kind === 'control' || auth.access(caller)?.pending === true ? undefined : getUserName(caller);
}

/** Returns what a client needs to work out its user's mentions from its cache. */
export function findMentionState(context: UserContext, caller: Identity): MentionState | undefined {
  const name = findUserName(context, caller);
  if (name === undefined) return undefined;
  const { table } = context.engine.clients;
  const { users, teams, digest } = getMentionDirectory(table);
  const since = findTeamMentionStart(table);
  const teamNames = [...teams].filter(([, members]) => members.has(name)).map(([team]) => team);
  const mayListUsers = findUserList(table, context.auth.getReadFilter(caller)) !== undefined;
  return {
    names: listNamesOf(name, (otherName) => users.has(otherName)),
    teams: since === undefined ? undefined : { names: teamNames, since },
    // A writer is told more than a reader.
    users_digest: mayListUsers ? `${digest} ${caller.role}` : undefined,
    done: NOTHING_DONE,
    positions_digest: context.engine.positions.of(name).digest,
  };
}

/** A user's projects are those that their machines have connected. */
export function findRecipient(context: UserContext, caller: Identity): Recipient | undefined {
  const name = findUserName(context, caller);
  const state = findMentionState(context, caller);
  if (name === undefined || state === undefined) return undefined;
  const { clients = [] } = indexUsers(context.engine.clients.table).get(name) ?? {};
  const positions = context.engine.positions.of(name).list();
  return {
    client: name,
    names: state.names,
    teams: state.teams,
    positions,
    projects: clients.map(({ project }) => project),
  };
}

/**
 * Reads the entries' lines in the order of the log, because the replies of many entries share each of its blocks. If they
 * don't fit into a response, the largest entries are left out whole.
 */
async function readEntryLines(
  { engine }: HubContext,
  sequencesByEntry: readonly (readonly number[])[],
): Promise<{ readonly lines: readonly LogLine[]; readonly isComplete: boolean }> {
  const entries = sequencesByEntry.map((sequences) => ({ sequences, lines: [] as LogLine[], bytes: 0 }));
  const entriesBySequence = new Map(entries.flatMap((entry) => entry.sequences.map((sequence) => [sequence, entry])));
  const sequences = new Set([...entriesBySequence.keys()].sort((a, b) => a - b));

  const keptEntries = new Set(entries);
  let bytes = 0;
  for await (const line of streamLines(engine, sequences)) {
    const entry = entriesBySequence.get(line.sequence);
    if (entry === undefined || !keptEntries.has(entry)) continue;
    entry.lines.push(line);
    entry.bytes += line.bytes.length;
    bytes += line.bytes.length;
    if (bytes <= MAX_RESPONSE_BYTES) continue;

    const largest = [...keptEntries].reduce((a, b) => (a.bytes > b.bytes ? a : b));
    keptEntries.delete(largest);
    for (const sequence of largest.sequences) sequences.delete(sequence);
    largest.lines = [];
    bytes -= largest.bytes;
  }

  const lines = [...keptEntries].flatMap((entry) => entry.lines).sort((a, b) => a.sequence - b.sequence);
  return { lines, isComplete: keptEntries.size === entries.length };
}

/** Responds with log lines, as `sync` does, so that the client stores and describes them like any others. */
export async function listUnsubscribed(
  context: ForYouContext,
  { types, origins, since }: Extract<Request, { kind: 'for_you' }>,
  caller: Identity,
): Promise<AdminResponse> {
  const { auth, feed } = context;
  const project = caller.kind === 'client' ? caller.project : undefined;
  const recipient = {
    client: '',
    names: [],
    projects: [],
    ...findRecipient(context, caller),
    positions: [],
  };
  const subscription = { types, origins, since, project };
  const found = await context.getSearchIndex().listUnsubscribed(recipient, subscription, auth.getReadFilter(caller));
  const { lines, isComplete } = await readEntryLines(context, found.sequencesByEntry);

  // Filter last, because an operator may have hidden an entry or changed the user's access meanwhile.
  const createFilter = () => createLineFilter({}, auth.getReadFilter(caller));
  const withheld = await feed.lineReader.findWithheldParents(createFilter(), lines);
  const entries = feed.lineReader.filterVisible(createFilter(), lines).map(parseStoredEntry);
  return { kind: 'for_you', entries, withheld, more: found.hasMore || !isComplete, indexing: found.isIncomplete };
}
