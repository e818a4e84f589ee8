/**
 * Carries out the requests to hide, unhide, redact, flag, unflag or reply to something, and writes them to the audit
 * log. They come from sessions, the web UI and the hub's own machine.
 *
 * Each of these is a "mark". For an entry, it is a line in the hub's log. Guides aren't in the log, so a `GuideMarker`
 * handles theirs.
 */

import { HubError, onHubError } from '../../../core/base/errors';
import { entryKey, type EntryName, type StoredEntry } from '../../../core/model/entry/entry';
import { parseReplyText } from '../../../core/model/protocol/reply-text';
import type { MarkRequest } from '../../../core/model/protocol/requests';
import type { GuideMarkReport, MarkReport, NoteState } from '../../../core/model/protocol/responses';
import { checkReason } from '../../../core/model/protocol/secret-scanner';
import { findGuideMark, parseGuideMark } from '../../engine/guide-selection';
import { retractAgain } from '../../engine/lost-entries';
import { isClientOf, listUnhideNotes, markEntries, type MarkAuthor, OPERATOR } from '../../engine/mark-entries';
import { describePostedTitles, describePostedNote } from '../../engine/posted-titles';
import { checkNotes, resendNote } from '../../engine/returning-notes';
import { eraseOwnNote, type NewReply, type NoteContext, storeReply } from '../../engine/write-notes';
import { ALL_GUIDES, type GuideMark } from '../../state/guide-holds';
import { listErasedLines } from '../../withholding/comparable-lines';
import { type Identity, getAuditName } from '../common/authenticator';
import type { HubContext } from '../common/hub-context';
import { PerUserQueue } from '../common/per-user-queue';
import { findEntriesWith, type Match, toRepeats } from './find-repeats';

/**
 * The number of entries that one user can redact remotely per hour. The limit prevents an attacker with a stolen token
 * from wiping the log, even if the attacker creates additional users by issuing invitations.
 */
const MAX_REMOTE_REDACTIONS = 20;

export interface MarkedGuide {
  readonly guides: GuideMarkReport;
  readonly warning?: string | undefined;
  /** The lines that readers have lost. */
  readonly lines: readonly string[];
}

/** Hides and redacts guides. Guides aren't in the log, so the mirrors store these marks. */
export interface GuideMarker {
  readonly markGuide: (mark: GuideMark, actor: string) => Promise<MarkedGuide>;
  /** Finds the published guides that already have any of these lines, and lets those guides stay published. */
  readonly keepLines: (project: string, lines: ReadonlySet<string>) => Promise<readonly Match[]>;
  /** @returns undefined if the project has no guides */
  readonly markProject: (
    project: string,
    mark: 'hidden' | 'shown',
    actor: string,
  ) => Promise<GuideMarkReport | undefined>;
  /** Extends a failed mark's error with a warning and advice, if readers still receive the guides. */
  readonly explainFailure: (mark: GuideMark, error: HubError) => Promise<HubError>;
  /** Starts a mirror pass, and waits for it if it brings guides back. */
  readonly update: (mark: Omit<GuideMark, 'path'>) => Promise<void>;
  /** Resolves once the source files of all entries marked so far are no longer served as guides. */
  readonly settled: () => Promise<void>;
}

const NO_ENTRIES: MarkReport = { count: 0, entries: [], others: [] };

const mayReadGuides = ({ readFilter }: MarkAuthor, project: string): boolean =>
  readFilter.types === undefined && (readFilter.origins === undefined || readFilter.origins.has(project));

/** Whether the author is an operator who can read the project's guides. Only other authors have `ownership`. */
const mayMarkGuides = (author: MarkAuthor, project: string): boolean =>
  author.ownership === undefined && mayReadGuides(author, project);

/** @returns undefined unless the request hides or unhides a whole project */
function parseProjectMark({
  mark,
  of: { origin, id, type, person, since },
}: MarkRequest): (GuideMark & { readonly mark: 'hidden' | 'shown' }) | undefined {
  if (origin === undefined || [id, type, person, since].some((filter) => filter !== undefined)) return undefined;
  return mark === 'hidden' || mark === 'shown' ? { project: origin, path: ALL_GUIDES, mark } : undefined;
}

/** Whether a client is the caller, or belongs to the same user. */
export function isOwnClient(identity: Identity, client: string): boolean {
  if (identity.kind !== 'client' && identity.kind !== 'machine') return false;
  return client === identity.client || (identity.person !== undefined && isClientOf(client, identity.person));
}

export class EntryMarker {
  /**
   * Serializes each user's requests. A request may scan the whole log, and concurrent requests could exceed the
   * redaction limit or store the same flag twice, because both checks read the log.
   */
  private readonly userQueue = new PerUserQueue();

  constructor(
    private readonly context: HubContext,
    private readonly guides: GuideMarker,
  ) {}

  /**
   * Applies a mark. The caller must have checked permissions.
   * @throws HubError see {@link markEntries}
   */
  async mark(request: MarkRequest, identity: Identity): Promise<MarkReport> {
    checkReason(request.reason);
    const { origin: project } = request.of;
    if (project === undefined || !mayMarkGuides(this.toMarkAuthor(identity), project))
      return this.markInLog(request, identity);
    const guideMark = parseGuideMark(request) ?? parseProjectMark(request);
    return this.markWithGuides(project, request, identity).catch(
      onHubError(async (error) => {
        throw guideMark === undefined ? error : await this.guides.explainFailure(guideMark, error);
      }),
    );
  }

  /** @throws HubError see {@link storeReply} */
  async reply(version: EntryName, input: NewReply, identity: Identity): ReturnType<typeof storeReply> {
    const { audit } = this.context;
    const reply = { ...input, text: parseReplyText(input.text, input.stance) };
    const actor = getAuditName(identity);
    const store = () => storeReply(this.toNoteContext(identity), version, reply);
    const result = await this.userQueue.run(actor, store);
    audit.note('mark', { by: actor, mark: 'reply', count: 1, origin: version.origin, entry_id: version.id });
    return result;
  }

  listUnhideNotes(selection: MarkRequest['of'], identity: Identity): ReturnType<typeof listUnhideNotes> {
    const list = () => listUnhideNotes(this.context, selection, this.toMarkAuthor(identity));
    return this.userQueue.run(getAuditName(identity), list);
  }

  checkNotes(ids: readonly string[], identity: Identity): Promise<NoteState[]> {
    return checkNotes(this.context, ids, this.toMarkAuthor(identity).client);
  }

  /** @throws HubError see {@link resendNote} */
  async resendNote(id: string, text: string, identity: Identity): Promise<NoteState[]> {
    const { client } = this.toMarkAuthor(identity);
    // Whether a flag is overtaken depends on the other users' notes, so all resends share one queue.
    await this.userQueue.run('', () => resendNote(this.context, id, text, client));
    return this.checkNotes([id], identity);
  }

  /** @throws HubError see {@link eraseOwnNote} */
  async eraseOwnNote(sequence: number, identity: Identity): Promise<MarkReport> {
    const actor = getAuditName(identity);
    const erase = () => eraseOwnNote(this.toNoteContext(identity), sequence, (client) => isOwnClient(identity, client));
    const note_id = await this.userQueue.run(actor, erase);
    this.context.audit.note('mark', { by: actor, mark: 'redacted', count: 0, entry_id: `#${sequence}` });
    return {
      ...NO_ENTRIES,
      notes: 1,
      note_id,
      warning: describePostedNote(this.context.engine.clients.table, note_id),
    };
  }

  /** @throws HubError see {@link retractAgain} */
  async retractAgain({ id, type }: Omit<EntryName, 'origin'>, identity: Identity): Promise<MarkReport> {
    if (identity.kind !== 'client') throw new HubError('forbidden', 'Only a project can repeat its retractions.');
    const { engine, summary, audit } = this.context;
    const actor = getAuditName(identity);
    const origin = identity.project;
    const context = { engine, summary, author: this.toMarkAuthor(identity) };
    const retract = () => retractAgain(context, { origin, type, id }, (client) => isOwnClient(identity, client));
    const report = await this.userQueue.run(actor, retract);
    audit.note('mark', { by: actor, mark: 'retracted_again', count: report.count, origin, entry_id: id });
    await this.guides.settled();
    return report;
  }

  private toNoteContext(identity: Identity): NoteContext {
    const { engine, summary, hiddenEntries } = this.context;
    return { engine, summary, hiddenEntries, author: this.toMarkAuthor(identity) };
  }

  /** Marks a single guide, or a whole project's guides and entries. Any other request only concerns entries. */
  private async markWithGuides(project: string, request: MarkRequest, identity: Identity): Promise<MarkReport> {
    const guideMark = await findGuideMark(this.context.engine, request);
    if (guideMark !== undefined) {
      const { lines, ...report } = await this.guides.markGuide(guideMark, getAuditName(identity));
      return { ...NO_ENTRIES, ...report, ...(await this.findRepeats(project, lines, this.toMarkAuthor(identity))) };
    }

    const mark = parseProjectMark(request)?.mark;
    if (mark === undefined) return this.markInLog(request, identity);
    const guides = await this.guides.markProject(project, mark, getAuditName(identity));
    if (guides === undefined) return this.markInLog(request, identity);
    const report = await this.markInLog(request, identity).catch((error: unknown) => {
      // A project may have only guides.
      if (error instanceof HubError && error.subcode === 'unknown_entry') return NO_ENTRIES;
      throw error;
    });
    await this.guides.update({ project, mark });
    return { ...report, guides };
  }

  private async markInLog(request: MarkRequest, identity: Identity): Promise<MarkReport> {
    const { engine, hiddenEntries, summary, audit } = this.context;
    const actor = getAuditName(identity);
    const versions: StoredEntry[] = [];
    const author = { ...this.toMarkAuthor(identity), beforeWithhold: (version: StoredEntry) => versions.push(version) };
    const applyMark = () => markEntries(engine, hiddenEntries, request, author, summary);
    const report = this.warnOfPostedTitles(request, await this.userQueue.run(actor, applyMark));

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

    await this.guides.settled();
    const [first] = versions;
    if (first === undefined) return report;
    const lines = versions.flatMap(({ content }) => listErasedLines(content));
    const markedEntryKeys = await summary.findVersions(entryKey(first));
    return { ...report, ...(await this.findRepeats(first.origin, lines, author, markedEntryKeys)) };
  }

  private warnOfPostedTitles({ mark }: MarkRequest, report: MarkReport): MarkReport {
    if (mark !== 'redacted' && mark !== 'hidden') return report;
    const { engine, hiddenEntries } = this.context;
    // A long list is cut short, and a warning too many is better than none.
    const keys = report.entries.length < report.count ? hiddenEntries.keys : report.entries.map(entryKey);
    const warning = describePostedTitles(engine.clients.table, keys);
    if (warning === undefined) return report;
    return { ...report, warning: report.warning === undefined ? warning : `${warning} ${report.warning}` };
  }

  /** Lists the other entries and guides that still have the withheld lines, as far as the author may read them. */
  private async findRepeats(
    project: string,
    withheldLines: readonly string[],
    author: MarkAuthor,
    markedEntryKeys: ReadonlySet<string> = new Set(),
  ): Promise<Pick<MarkReport, 'repeats'>> {
    if (withheldLines.length === 0) return {};
    const lines = new Set(withheldLines);
    const guides = await this.guides.keepLines(project, lines);
    const entries = await findEntriesWith(this.context, project, lines, author.readFilter, markedEntryKeys);
    const readableGuides = mayReadGuides(author, project) ? guides : [];
    const repeats = toRepeats([...entries, ...readableGuides]);
    return repeats.length === 0 ? {} : { repeats };
  }

  private toMarkAuthor(identity: Identity): MarkAuthor {
    if (identity.kind === 'control') return OPERATOR;
    const readFilter = this.context.auth.getReadFilter(identity);
    const checkRedactions = (count: number): void => this.enforceRedactionLimit(identity, count);
    const client = 'client' in identity ? identity.client : identity.kind;
    if (identity.kind !== 'client' || identity.role === 'operator')
      return { client, readFilter, beforeRedact: checkRedactions };
    const { project } = identity;
    const isAuthor = (otherClient: string): boolean => isOwnClient(identity, otherClient);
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
