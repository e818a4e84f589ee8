/** Handles mark requests from sessions, the web UI and local control, and records them in the audit log. */
import { HubError } from '../../core/base/errors';
import { checkReason } from '../../core/protocol/secret-scanner';
import type { MarkRequest } from '../../core/protocol/requests';
import type { MarkReport } from '../../core/protocol/responses';
import { PerUserQueue } from './per-user-queue';
import { isClientOf, markEntries, type MarkAuthor, OPERATOR } from '../engine/mark-entries';
import { type Identity, getAuditName } from './authenticator';
import type { HubContext } from './hub-context';

/**
 * The number of entries that one user can redact remotely per hour. The limit prevents an attacker with a stolen token
 * from wiping the log, even if the attacker creates additional users by issuing invitations.
 */
const MAX_REMOTE_REDACTIONS = 20;

export class EntryMarker {
  /**
   * Serializes each user's requests. A request may scan the whole log, and concurrent requests could exceed the
   * redaction limit or store the same flag twice, because both checks read the log.
   */
  private readonly userQueue = new PerUserQueue();

  constructor(private readonly context: HubContext) {}

  /** Applies a mark. The caller must have checked permissions. @throws HubError see {@link markEntries} */
  async mark(request: MarkRequest, identity: Identity): Promise<MarkReport> {
    const { engine, hiddenEntries, summary, audit } = this.context;
    checkReason(request.reason);
    const actor = getAuditName(identity);
    const applyMark = () => markEntries(engine, hiddenEntries.sequences, request, this.toMarkAuthor(identity), summary);
    const report = await this.userQueue.run(actor, applyMark);
    const { origin, id, person, since } = request.of;
    const selectionFields = Object.entries({ origin, entry_id: id, person, since }).filter(
      ([, value]) => value !== undefined,
    );
    audit.note('mark', {
      by: actor,
      mark: request.mark,
      count: report.count,
      ...(Object.fromEntries(selectionFields) as object),
    });
    return report;
  }

  private toMarkAuthor(identity: Identity): MarkAuthor {
    if (identity.kind === 'control') return OPERATOR;
    const readFilter = this.context.auth.getReadFilter(identity);
    const checkRedactions = (count: number): void => this.enforceRedactionLimit(identity, count);
    const client = 'client' in identity ? identity.client : identity.kind;
    if (identity.kind !== 'client' || identity.role === 'operator')
      return { client, readFilter, beforeRedact: checkRedactions };
    const { person, project } = identity;
    const isAuthor = (otherClient: string): boolean =>
      otherClient === client || (person !== undefined && isClientOf(otherClient, person));
    // A client's request selects one entry, so all of its versions count as one redaction.
    return { client, readFilter, ownership: { project, isAuthor }, beforeRedact: () => checkRedactions(1) };
  }

  /**
   * Enforces the redaction limit. Usage is computed from the log, so the limit applies across all nodes.
   * @throws HubError `forbidden`
   */
  private enforceRedactionLimit(identity: Identity, count: number): void {
    const name = getAuditName(identity);
    const recentRedactions = this.context.hiddenEntries
      .listRecentRedactions()
      .filter(({ client }) => isClientOf(client, name));
    const redactionCount = recentRedactions.reduce(
      (sum, { entryCount }) => sum + (identity.role === 'operator' ? entryCount : 1),
      0,
    );
    if (redactionCount + count <= MAX_REMOTE_REDACTIONS) return;
    throw new HubError(
      'forbidden',
      `Each user can remotely retract or redact at most ${MAX_REMOTE_REDACTIONS} entries per hour. To remove more, run this on the hub's machine: ctx hub redact`,
    );
  }
}
