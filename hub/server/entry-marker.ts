/** Marks entries for sessions, the hub's page and local control, and writes it to the audit log. */
import { changesFlag } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { checkReason } from '../../core/protocol/secret-scanner';
import type { MarkRequest } from '../../core/protocol/requests';
import type { MarkReport } from '../../core/protocol/responses';
import { PerUserQueue } from '../base/per-user-queue';
import { isClientOf, markEntries, type MarkAuthor, OPERATOR } from '../engine/mark-entries';
import { type Identity, getAuditName } from './authenticator';
import type { HubContext } from './hub-context';

/**
 * Number of entries that one person can take back per hour from another machine than the hub's. A stolen token must not
 * be able to empty the log, even with invitations in other people's names.
 */
const REMOTE_REDACTIONS = 20;

export class EntryMarker {
  /** For orders that may read the whole log, and because the limit for taking back counts the log. */
  private readonly turns = new PerUserQueue();

  constructor(private readonly context: HubContext) {}

  /** @throws HubError see {@link markEntries}. The caller has already checked who may send it. */
  async mark(order: MarkRequest, identity: Identity): Promise<MarkReport> {
    const { engine, hidden, summary, audit } = this.context;
    checkReason(order.reason);
    const by = getAuditName(identity);
    const apply = () => markEntries(engine, hidden.sequences, order, this.markerOf(identity), summary);
    const report = await (changesFlag(order.mark) ? apply() : this.turns.run(by, apply));
    const { origin, id, person, since } = order.of;
    const about = Object.entries({ origin, entry_id: id, person, since }).filter(([, value]) => value !== undefined);
    audit.note('mark', { by, mark: order.mark, count: report.count, ...(Object.fromEntries(about) as object) });
    return report;
  }

  private markerOf(identity: Identity): MarkAuthor {
    if (identity.kind === 'control') return OPERATOR;
    const readable = this.context.auth.readable(identity);
    const redacting = (count: number): void => this.limit(identity, count);
    const client = 'client' in identity ? identity.client : identity.kind;
    if (identity.kind !== 'client' || identity.role === 'operator') return { client, readable, redacting };
    const { person, project } = identity;
    const wrote = (other: string): boolean => other === client || (person !== undefined && isClientOf(other, person));
    // Its order names one entry, and takes back all versions of it.
    return { client, readable, own: { project, wrote }, redacting: () => redacting(1) };
  }

  /** Counts the log, so the limit holds for all nodes together. @throws HubError `forbidden` */
  private limit(identity: Identity, count: number): void {
    const name = getAuditName(identity);
    const lately = this.context.hidden.recentlyRedacted().filter(({ client }) => isClientOf(client, name));
    const done = lately.reduce((sum, { entries }) => sum + (identity.role === 'operator' ? entries : 1), 0);
    if (done + count <= REMOTE_REDACTIONS) return;
    throw new HubError(
      'forbidden',
      `A person can take back ${REMOTE_REDACTIONS} entries an hour from other machines. The hub's own machine has no limit: ctx hub redact`,
    );
  }
}
