/**
 * Operations on mirrors in the client table. A mirror lets the hub itself publish a repository's branch as a project.
 *
 * A project has at most one active "repository client", which publishes for its repository: a CI token, a link, or a
 * mirror, which has a `mirror` field. These functions are pure, so every node gets the same result.
 */

import { HubError } from '../../core/base/errors';
import type { MirrorInfo, MirrorSource, ReaderNote } from '../../core/model/protocol/mirror';
import { isRepositoryClient, repositoryClientName } from '../../core/model/protocol/roles';
import type { ClientTable } from './client-table';
import type { CommandFields } from './commands';
import { LINK_DIGEST } from './links';
import type { ClientRecord, SharedPass } from './records';
import { MIRROR_PREFIX, type SharedItem } from './shared-items';

/** How often an idle mirror's success is stored. Storing it rewrites the whole client table. */
export const PASS_REPORT_INTERVAL_MS = 5 * 60_000;
/** A mirror that has been silent for this long has stopped, or its node has. */
const STALE_AFTER_MS = 3 * PASS_REPORT_INTERVAL_MS;

export type MirrorRecord = ClientRecord & { readonly mirror: MirrorSource };

export const isActiveMirror = (record: ClientRecord): record is MirrorRecord =>
  record.mirror !== undefined && record.revoked_at === undefined;

const findMirror = ({ records }: ClientTable, project: string): MirrorRecord | undefined =>
  records.filter(isActiveMirror).find((record) => record.project === project);

export function describeMirror(record: MirrorRecord, nowMs: number): MirrorInfo {
  const { project, mirror, last_pass, created_at, archived_at } = record;
  const { commit, succeeded_at, has_failed } = last_pass ?? {};
  const info = { project, ...mirror, commit, checked_at: succeeded_at };
  if (archived_at !== undefined) return { ...info, stale: false, archived: true };

  const silentMs = nowMs - Date.parse(succeeded_at ?? created_at);
  return { ...info, stale: has_failed === true || silentMs > STALE_AFTER_MS };
}

/** Mirrors a project, and revokes its repository token, link or previous mirror. A mirror has no token. */
export function withMirror(table: ClientTable, command: CommandFields<'mirror'>): ClientTable {
  const { id, project, source, at: timestamp } = command;
  // A command may be delivered twice after a leader change.
  if (table.records.some((record) => record.id === id)) return table;

  const mirrorRecord: ClientRecord = {
    id,
    project,
    client: repositoryClientName(project),
    token_digest: LINK_DIGEST,
    created_at: timestamp,
    access: { origins: [project] },
    mirror: source,
    ...(command.remote !== undefined && { remote: command.remote }),
  };

  const isReplaced = (record: ClientRecord): boolean =>
    record.project === project && isRepositoryClient(record) && record.revoked_at === undefined;
  const records = table.records.map((record) => (isReplaced(record) ? { ...record, revoked_at: timestamp } : record));
  return { version: table.version + 1, records: [...records, mirrorRecord], people: table.people };
}

export const createOldEpochError = (): HubError =>
  new HubError('forbidden', 'The mirror was removed, or replaced on another node.');

/** Whether a mirror still has this epoch. The epoch is the ID of its publisher, which changes with every takeover. */
export const isCurrentEpoch = ({ records }: ClientTable, epoch: string): boolean =>
  records.some((record) => record.id === epoch && isActiveMirror(record));

/**
 * Moves a mirror to another node, and keeps its last pass. Success depends only on the client records, which are the
 * same on every node. The shared items may differ.
 */
export function withClaim(table: ClientTable, command: CommandFields<'mirror_claim'>): ClientTable | HubError {
  const { project, epoch, id, node } = command;
  const mirror = findMirror(table, project);
  // A command may be delivered twice after a leader change.
  if (mirror?.id === id) return table;
  if (mirror?.id !== epoch)
    return new HubError('id_conflict', `Another node has just taken over ${project}. Try again.`);

  // The mirror gets a new ID, which ends the old node's epoch. Its shared settings get that ID and the new node too.
  const moveItem = (item: SharedItem): SharedItem => {
    if (item.key !== `${MIRROR_PREFIX} ${project}` || typeof item.value !== 'object') return item;
    return { ...item, revision: item.revision + 1, by: node, value: { ...item.value, publisher: id, runner: node } };
  };
  return {
    ...table,
    version: table.version + 1,
    records: table.records.map((record) => (record === mirror ? { ...record, id } : record)),
    sharedItems: table.sharedItems?.map(moveItem),
  };
}

/**
 * Archives a mirror. The command names the publisher, so a late duplicate can't archive a mirror that was added again.
 */
export function withArchived(table: ClientTable, { clientId, at }: CommandFields<'archive'>): ClientTable {
  const mirror = table.records.filter(isActiveMirror).find(({ id }) => id === clientId);
  if (mirror === undefined || mirror.archived_at !== undefined) return table;
  const records = table.records.map((record) => (record === mirror ? { ...record, archived_at: at } : record));
  return { version: table.version + 1, records, people: table.people };
}

const formatNotes = (notes: readonly ReaderNote[]): string => notes.map(({ id, state }) => `${id} ${state}`).join();

export const hasSameNotes = ({ last_pass }: MirrorRecord, notes: readonly ReaderNote[]): boolean =>
  formatNotes(last_pass?.held ?? []) === formatNotes(notes);

export const hasSameSharing = ({ last_pass }: MirrorRecord, shared: SharedPass | undefined): boolean =>
  JSON.stringify(last_pass?.shared) === JSON.stringify(shared);

/** Stores how a pass (one update of a mirror) ended. A failure keeps the time of the last success. */
export function withPass(table: ClientTable, command: CommandFields<'mirror_pass'>): ClientTable | HubError {
  const mirror = findMirror(table, command.project);
  if (mirror === undefined) return table;
  if (command.epoch !== undefined && command.epoch !== mirror.id) return createOldEpochError();

  const commit = command.commit ?? mirror.last_pass?.commit;
  const { held = [] } = command;
  // `has_guides`, `held` and `shared` come only from this command, even if the pass has failed.
  const { has_guides: _guides, held: _held, shared: _shared, ...previous } = mirror.last_pass ?? {};
  const result = command.ok ? { succeeded_at: command.at } : { ...previous, has_failed: true as const };
  const last_pass = {
    ...result,
    ...(commit !== undefined && { commit }),
    ...(command.guides === true && { has_guides: true as const }),
    ...(held.length > 0 && { held }),
    ...(command.shared && { shared: command.shared }),
  };

  const records = table.records.map((record) => (record === mirror ? { ...record, last_pass } : record));
  return { version: table.version + 1, records, people: table.people };
}

/** Rejects a command that would give a mirrored project another publisher, or take its publisher away. */
export function validateNotMirrored(table: ClientTable, project: string | undefined): HubError | undefined {
  if (project === undefined || findMirror(table, project) === undefined) return undefined;
  return new HubError(
    'forbidden',
    `${project} is mirrored, so only the hub publishes for its repository. To change that, first run this on the hub's machine: ctx hub mirror --remove ${project}`,
  );
}
