/**
 * Stores in the client table that a project is mirrored, archived or no longer mirrored, and how each pass (update) of
 * its mirror ended. Only code on the hub's machine can call this.
 *
 * A mirror writes to the log as a client, its "publisher". That client's ID is also called the "epoch", because it
 * changes whenever the mirror is replaced or moves to another node.
 */

import { randomBytes } from 'node:crypto';
import type { MirrorSource, ReaderNote } from '../../../core/model/protocol/mirror';
import { isRepositoryClient } from '../../../core/model/protocol/roles';
import { executeCommand } from '../../engine/log-engine';
import { hasSameNotes, hasSameSharing, PASS_REPORT_INTERVAL_MS } from '../../state/mirrors';
import type { ClientRecord, SharedPass } from '../../state/records';
import type { ClientIdentity } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';

interface PassReport {
  readonly project: string;
  /** The report is dropped if the mirror has another publisher by now. */
  readonly publisher: string;
  readonly ok: boolean;
  /** The commit that is published in full. */
  readonly commit?: string | undefined;
  /** What readers are told about the entries that the pass couldn't publish. If missing, the last pass's notes stay. */
  readonly held?: readonly ReaderNote[];
  /** Missing unless the nodes share their mirrors. */
  readonly shared: SharedPass | undefined;
}

type PublisherKind = 'token' | 'link' | 'mirror';

export const createPublisherId = (): string => randomBytes(8).toString('hex');

export class MirrorAdmin {
  constructor(
    private readonly context: Pick<HubContext, 'engine' | 'audit'>,
    private readonly publishesGuides: (project: string) => boolean,
  ) {}

  /**
   * Makes a new mirror the project's only publisher.
   */
  async set(
    { project, remote, ...source }: MirrorSource & { readonly project: string; readonly remote?: string },
    id = createPublisherId(),
  ) {
    const { engine, audit } = this.context;
    await engine.catchUp();
    const previous = this.findRepositoryClient(project);
    const replaced = this.findPublisherKind(project);
    await executeCommand(
      engine,
      { kind: 'mirror', id, project, source, remote, at: new Date().toISOString() },
      'applied',
    );
    if (previous !== undefined) audit.note('revoke', { client_id: previous.id, by: 'control' });
    audit.note('mirror', { by: 'control', client_id: id, project, branch: source.branch });
    return { client_id: id, replaced };
  }

  /**
   * Makes this node run a mirror. The mirror gets a new publisher ID, so the previous node can store nothing more.
   *
   * @throws HubError `id_conflict` if the mirror's epoch has changed
   */
  async claim(project: string, epoch: string): Promise<void> {
    const { engine, audit } = this.context;
    const id = createPublisherId();
    await executeCommand(engine, { kind: 'mirror_claim', project, epoch, id, node: engine.nodeId ?? '' }, 'applied');
    audit.note('mirror_claim', { by: 'control', client_id: id, project });
  }

  /** Says how a project's repository publishes, if it does. */
  findPublisherKind(project: string): PublisherKind | undefined {
    const record = this.findRepositoryClient(project);
    if (record === undefined) return undefined;
    if (record.mirror !== undefined) return 'mirror';
    return record.link === undefined ? 'token' : 'link';
  }

  /** Returns the identity that a mirror publishes as, unless it was removed, or replaced on another node. */
  findPublisher(project: string, clientId: string): ClientIdentity | undefined {
    const record = this.context.engine.clients.findMirror(project);
    if (record?.id !== clientId) return undefined;
    const { id, client, token_digest: digest } = record;
    return { kind: 'client', credential: 'repository', id, digest, project, client, person: undefined, role: 'writer' };
  }

  /** Stops mirroring a project, so that what people share becomes current again, instead of a draft. */
  async remove(project: string): Promise<{ readonly removed: boolean }> {
    const { engine, audit } = this.context;
    await engine.catchUp();
    const clientId = engine.clients.findMirror(project)?.id;
    if (clientId === undefined) return { removed: false };
    await executeCommand(engine, { kind: 'unmirror', clientId, at: new Date().toISOString() }, 'applied');
    audit.note('unmirror', { by: 'control', client_id: clientId, project });
    return { removed: true };
  }

  /**
   * Labels the project's entries as archived for all readers. The project stays mirrored, so people's shares stay
   * drafts. {@link set} and {@link remove} undo this.
   * @returns `archived: false` if the project isn't mirrored
   */
  async archive(project: string): Promise<{ readonly archived: boolean }> {
    const { engine, audit } = this.context;
    await engine.catchUp();
    const mirror = engine.clients.findMirror(project);
    if (mirror === undefined) return { archived: false };
    if (mirror.archived_at !== undefined) return { archived: true };
    await executeCommand(engine, { kind: 'archive', clientId: mirror.id, at: new Date().toISOString() }, 'applied');
    // If another node took the mirror over in the meantime, the command named an old ID and had no effect.
    if (engine.clients.findMirror(project)?.id !== mirror.id) return this.archive(project);
    audit.note('archive', { by: 'control', client_id: mirror.id, project });
    return { archived: true };
  }

  /** Stores a pass's outcome, unless clients would see no change. Call this after every check of the repository. */
  async report({ project, publisher: epoch, ok, commit, held: readerNotes, shared }: PassReport): Promise<void> {
    const { engine } = this.context;
    const mirror = engine.clients.findMirror(project);
    if (mirror?.id !== epoch) return;
    const { has_failed = false, succeeded_at = '', commit: lastCommit, has_guides = false } = mirror.last_pass ?? {};
    const isRecent = Math.abs(Date.now() - Date.parse(succeeded_at)) < PASS_REPORT_INTERVAL_MS;
    const guides = this.publishesGuides(project);
    const held = readerNotes ?? mirror.last_pass?.held ?? [];

    const hasSameContent =
      (commit === undefined || commit === lastCommit) &&
      guides === has_guides &&
      hasSameNotes(mirror, held) &&
      hasSameSharing(mirror, shared);
    // A success is stored again from time to time, because a mirror that reports nothing is shown as stale.
    const isOutcomeStored = ok ? !has_failed && isRecent : has_failed;
    if (hasSameContent && isOutcomeStored) return;

    await executeCommand(
      engine,
      { kind: 'mirror_pass', project, ok, commit, guides, held, shared, epoch, at: new Date().toISOString() },
      'applied',
    );
  }

  /** Tells the other nodes between two passes whether a mirror publishes guides, by repeating its last report. */
  reportGuides(project: string, publisher: string): void {
    const { engine } = this.context;
    const { id, last_pass } = engine.clients.findMirror(project) ?? {};
    if (id !== publisher || last_pass === undefined) return;

    const {
      has_failed = false,
      has_guides = false,
      held,
      shared,
      succeeded_at: at = new Date().toISOString(),
    } = last_pass;
    const guides = this.publishesGuides(project);
    if (guides === has_guides) return;

    // If this fails, the next report makes up for it.
    executeCommand(
      engine,
      { kind: 'mirror_pass', project, ok: !has_failed, guides, held, shared, epoch: publisher, at },
      'applied',
    ).catch(() => undefined);
  }

  private findRepositoryClient(project: string): ClientRecord | undefined {
    return this.context.engine.clients
      .list()
      .find((record) => record.project === project && isRepositoryClient(record) && record.revoked_at === undefined);
  }
}
