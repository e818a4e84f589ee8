/** `ctx hub redact`, `hide` and `unhide`: moderation commands for operators. */

import fs from 'node:fs/promises';
import type { Command } from 'commander';
import { parsePeriodStart } from '../../core/base/duration';
import { ERROR_CODE_INFO, HubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import {
  REMAINING_COPIES_NOTICE,
  describeQuotingEntries,
  describeRepeats,
} from '../../core/client/operations/find-quoting-entries';
import { normalizeProjectName } from '../../core/machine/lookup/typed-names';
import { promptConfirm } from '../../core/machine/terminal/process-io';
import { entryKey, isEntryId, isTimestamp } from '../../core/model/entry/entry';
import { escapeInvisible, escapeLine, toSafeName } from '../../core/model/entry/untrusted-text';
import type { MarkRequest } from '../../core/model/protocol/requests';
import type { MarkReport } from '../../core/model/protocol/responses';
import { resolveDataDir } from '../config/config';
import { dataFiles } from '../data-dir/data-directory';
import { nodeDisk } from '../data-dir/disk';
import { GUIDE_HOLDS } from '../data-dir/guide-holds';
import { readListFile, writeListFile } from '../data-dir/list-file';
import { findGuideMark, parseGuidePath } from '../engine/guide-selection';
import { HiddenEntries } from '../engine/hidden-entries';
import type { LogEngine } from '../engine/log-engine';
import { ANY_PROJECT, markEntries, OPERATOR } from '../engine/mark-entries';
import { getGuideFolder } from '../guides/guide-store';
import { removeVectors } from '../semantic/vector-file';
import { applyGuideMark } from '../state/guide-holds';
import { addHubCommand, type HubCommandContext, CommandRun } from './command-helpers';
import { requestHub, type HubFlags, addRemoteFlags } from './hub-request';

type MarkFlags = HubFlags<'in' | 'reason' | 'project' | 'person' | 'since', 'allVersions' | 'withoutNotes' | 'yes'>;

/**
 * Parses a period (`7d`), a date or a timestamp.
 * @throws HubError `usage`
 */
function parseSince(text: string): string {
  const periodStart = parsePeriodStart(text, new Date());
  if (periodStart !== undefined) return periodStart.toISOString();
  const time = /^\d{4}-\d{2}-\d{2}$/.test(text) ? `${text}T00:00:00Z` : text;
  if (isTimestamp(time)) return time;
  const requirement = '--since must be a time such as 2026-01-31, 2026-01-31T09:30:00Z or 7d';
  throw new HubError('usage', `${requirement}, not "${escapeLine(text)}".`);
}

/** Matches `12` and `#12`. */
const ENTRY_NUMBER = /^#?[1-9]\d*$/;

/**
 * Parses an argument that names one entry or guide. In the result, `origin` is the project, and `id` is whatever names
 * the entry or guide: a number, an ID or a path. The hub works out which it is.
 */
function parseReference(reference: string): MarkRequest['of'] | undefined {
  if (ENTRY_NUMBER.test(reference)) return { id: reference.replace(/^#?/, '#') };

  // `shop/0198a2c4`, `shop/README.md` or `shop/docs/deploy.md`
  const [project = '', ...parts] = reference.split('/');
  const idOrPath = parts.join('/');
  const isOnePart = parts.length === 1 && idOrPath !== '';
  if (project !== '' && (isOnePart || parseGuidePath(idOrPath) !== undefined)) return { origin: project, id: idOrPath };

  // `0198a2c4`, which may be in any project
  return isEntryId(reference) ? { id: ANY_PROJECT + reference } : undefined;
}

/**
 * Works out which entries a command selects. The argument names one entry (`12`, `shop/0198a2c4` or `0198a2c4`) or one
 * guide (`shop/docs/deploy.md`). Without an argument, `--project` or `--person` selects entries, and `--since` narrows
 * them.
 */
function parseSelection(entryRef: string | undefined, { project, person, since }: MarkFlags): MarkRequest['of'] {
  if (entryRef === undefined) {
    const selection = {
      origin: project && normalizeProjectName(project),
      person,
      since: since === undefined ? undefined : parseSince(since),
    };
    if (project !== undefined || person !== undefined) return selection;
    throw new HubError('usage', 'Specify the entries with a number, PROJECT/ID, --project <name> or --person <name>.');
  }

  const hasFlags = project !== undefined || person !== undefined || since !== undefined;
  const selection = hasFlags ? undefined : parseReference(entryRef);
  if (selection !== undefined) return selection;
  throw new HubError(
    'usage',
    'Specify one entry by its number or as PROJECT/ID, such as 12 or shop/0198a2c4, or a guide as PROJECT/PATH, without --project, --person or --since.',
  );
}

/** Sends a mark request. The timeout is long because the hub may have to scan the whole log. */
export const requestMark = (run: CommandRun<HubFlags>, request: MarkRequest): Promise<MarkReport> =>
  requestHub(run, { kind: 'mark', ...request }, 'marked', 60_000);

/** Redacts directly in the data directory of a stopped hub, or in a backup. */
async function redactInFolder(engine: LogEngine, dataDir: string, request: MarkRequest): Promise<MarkReport> {
  const guideMark = await findGuideMark(engine, request);
  if (guideMark === undefined) return markEntries(engine, await HiddenEntries.follow(engine), request, OPERATOR);
  const { project, path } = guideMark;
  if (engine.clients.findMirror(project) === undefined)
    throw new HubError('invalid', `${escapeLine(project)} isn't mirrored, so it has no guides. Write PROJECT/PATH.`);
  const items = await readListFile(GUIDE_HOLDS, nodeDisk, dataDir);
  await writeListFile(
    GUIDE_HOLDS,
    nodeDisk,
    dataDir,
    applyGuideMark(items, guideMark, { at: new Date().toISOString() }),
  );
  const notice =
    "The hub isn't running, so the path wasn't checked, and the guide's lines aren't remembered. For an ADR, give its number instead.";
  return { count: 0, entries: [], others: [], guides: { path, notice } };
}

const GUIDE_COPIES_NOTICE =
  "The repository and the hub's clone of it still have the text. If it is a secret, rotate it.\n";

const NOTE_COPIES_NOTICE = `If it contained a secret, rotate it. Copies may remain in backups, journals, PostgreSQL's old rows,
and on machines that haven't synced yet.
`;

function describeOtherNotes(notes: MarkReport['other_notes'] = [], omittedCount = 0): string {
  if (notes.length === 0) return '';
  const lines = notes.map(({ sequence, client }) => `  #${sequence} by ${toSafeName(client)}\n`);
  const rest = omittedCount === 0 ? '' : `  and ${omittedCount} more\n`;
  const heading = `The entry's other notes keep their text, even those that "ctx show" doesn't list. Redact any that may repeat it:`;
  return `${heading}\n${lines.join('')}${rest}`;
}

function describeStillHidden({ still_hidden: count, kept_notes: kept, hidden_notes: hidden }: MarkReport): string {
  const sentences: string[] = [];
  if (kept !== undefined) sentences.push(`Readers have ${pluralize(kept, 'note')} again.`);
  if (hidden !== undefined) sentences.push(`${pluralize(hidden, 'note stays', 'notes stay')} hidden.`);
  if (count !== undefined) {
    const subject = pluralize(count, 'earlier version stays', 'earlier versions stay');
    sentences.push(`${subject} hidden. To show the whole history, add --all-versions.`);
  }
  return sentences.length === 0 ? '' : `${sentences.join(' ')}\n`;
}

/**
 * Lists the notes on the versions that stay hidden, because they may quote those in other words. A script isn't stopped.
 * @returns whether readers may get them
 */
async function reviewNotes(run: CommandRun<MarkFlags>, selection: MarkRequest['of']): Promise<boolean> {
  const { io, flags } = run;
  if (flags.withoutNotes === true) return false;
  if (flags.allVersions === true) return true;
  const { notes, count } = await requestHub(run, { kind: 'unhide_notes', of: selection }, 'unhide_notes', 60_000);
  if (count === 0) return true;

  const lines = [`An earlier version stays hidden, and may be quoted in its ${pluralize(count, 'note')}:`];
  for (const { sequence, client, text } of notes)
    lines.push(`  #${sequence} by ${toSafeName(client)}`, escapeInvisible(text).replaceAll(/^/gm, '    '));
  if (count > notes.length) lines.push(`  and ${count - notes.length} more`);
  lines.push('To erase one, run: ctx hub redact <number>');
  io.stderr(`${lines.join('\n')}\n`);

  const canAsk = io.stdinIsTty && io.stderrIsTty && flags.yes !== true && flags.json !== true;
  return !canAsk || promptConfirm('Show these notes to readers too? [y/N] ', io.signal);
}

const PAST_TENSE = { redacted: 'Redacted', hidden: 'Hid', shown: 'Unhid' } as const;

type Mark = keyof typeof PAST_TENSE;

/** Sends the request to the running hub. With `--in`, carries it out in that data directory instead. */
async function applyMark(run: CommandRun<MarkFlags>, request: MarkRequest): Promise<MarkReport> {
  const folder = run.flags.in;
  if (folder === undefined) return requestMark(run, request);

  const clusterAdvice = 'Start the node and run the command without --in.';
  const report = await new CommandRun(run, { dataDir: folder }).withStoppedHub(clusterAdvice, (engine) =>
    redactInFolder(engine, resolveDataDir(folder, run.io), request),
  );

  // A stopped hub has no workers that could erase single vectors or guides, so delete all of them.
  if (request.mark === 'redacted') {
    const dataDir = resolveDataDir(folder, run.io);
    removeVectors(dataFiles(dataDir).vectors);
    await fs.rm(getGuideFolder(dataDir), { recursive: true, force: true });
  }
  return report;
}

/** Says what was marked: one guide, one note, or a number of entries. */
function describeResult(
  mark: Mark,
  selection: MarkRequest['of'],
  report: MarkReport,
  entryRef: string | undefined,
): string {
  const { count, entries, copies, repeats, guides, notes, other_notes, omitted_notes } = report;
  const repeatNotice = describeRepeats(repeats, mark === 'hidden' ? 'hide' : 'redact');

  if (guides?.path !== undefined) {
    const text = `${PAST_TENSE[mark]} the guide ${escapeLine(`${selection.origin}/${guides.path}`)}.\n${repeatNotice}`;
    return mark === 'redacted' ? text + GUIDE_COPIES_NOTICE : text;
  }

  const isOnlyNote = mark === 'redacted' && count === 0 && notes !== undefined;
  if (isOnlyNote) {
    const otherNotes = describeOtherNotes(other_notes, omitted_notes);
    return `Redacted the note ${escapeLine(selection.id ?? '')}.\n${otherNotes}${NOTE_COPIES_NOTICE}`;
  }

  const noteLabel = notes === undefined ? '' : ` and ${pluralize(notes, 'note')}`;
  const guideLabel = guides === undefined || guides.unchanged === true ? '' : " and the project's guides";
  const notices = mark === 'redacted' ? describeQuotingEntries(copies ?? []) + REMAINING_COPIES_NOTICE : '';
  // A mistyped number still selects an entry, so show which one it was.
  const isNumberOrBareId = entryRef !== undefined && !entryRef.includes('/');
  const [firstEntry] = isNumberOrBareId ? entries : [];
  const entryLabel = firstEntry === undefined ? '' : ` (${escapeLine(entryKey(firstEntry))})`;
  const marked = `${pluralize(report.entry_count ?? count, 'entry', 'entries')}${entryLabel}${noteLabel}${guideLabel}`;
  return `${PAST_TENSE[mark]} ${marked}.\n${describeStillHidden(report)}${repeatNotice}${notices}`;
}

/** Picks the fields that `--json` prints. */
function toJson(mark: Mark, report: MarkReport) {
  const { count, entries, copies, repeats, guides, warning, notes, remaining_notes, other_notes, omitted_notes } =
    report;
  const { kept_notes, hidden_notes } = report;
  const noteFields = { notes, remaining_notes, other_notes, omitted_notes, kept_notes, hidden_notes };
  return { mark, count, entries, still_hidden: report.still_hidden, copies, repeats, guides, warning, ...noteFields };
}

const createMarkAction =
  (mark: Mark) =>
  async (run: CommandRun<MarkFlags>, entryRef: string | undefined): Promise<void> => {
    const { reason = '', allVersions } = run.flags;
    const request = { mark, reason, of: parseSelection(entryRef, run.flags), all_versions: allVersions };
    const keepsNotesHidden = mark === 'shown' && !(await reviewNotes(run, request.of));
    const report = await applyMark(run, { ...request, ...(keepsNotesHidden && { without_notes: true }) });

    const { warning, guides } = report;
    if (warning !== undefined) run.io.stderr(`ctx: warning: ${escapeLine(warning)}\n`);
    if (guides?.notice !== undefined) run.io.stderr(`ctx: ${escapeLine(guides.notice)}\n`);
    // The guides couldn't be hidden, for example because another node mirrors them. Readers can still see them, so the
    // command fails, even if it has hidden the entries.
    if (guides?.unchanged === true && mark === 'hidden') run.exit.code = ERROR_CODE_INFO.config.exit;

    run.printResult('hub_marked', toJson(mark, report), describeResult(mark, request.of, report, entryRef));
  };

const HIDE_HELP = `
Hides the matching entries, with all their later versions, until you unhide
them. Clients delete their copies. It also takes a mirrored guide's path, and
--project alone hides all of a project's guides. --person also hides that user's
replies, flags and answers. Authors see the reason, and other readers don't.

Examples:
  $ ctx hub hide 12
  $ ctx hub hide shop/0198a2c4
  $ ctx hub hide shop/docs/deploy.md
  $ ctx hub hide --project shop --since 7d
  $ ctx hub hide --person mallory`;

const UNHIDE_HELP = `
If an entry was edited after you hid it, readers get only its newest version, so
that its history doesn't show the hidden text. The entry keeps its number,
author and notes, except for notes that repeat a hidden line. Other notes may
quote the hidden text in other words, so ctx lists them first, and asks in a
terminal.

Examples:
  $ ctx hub unhide shop/0198a2c4
  $ ctx hub unhide shop/0198a2c4 --all-versions`;

const REDACT_HELP = `
Erases the text of every version of an entry, regardless of its author. This
can't be undone. Clients delete their copies immediately, or when they next
connect. A mirrored guide stays unpublished until it is cleaned, and you release
it with "ctx hub mirror --allow <project>/<path>".

The notes of an entry's flags and answers are erased with it. To erase only one
note, pass its number, which "ctx show" lists.

Examples:
  $ ctx hub redact shop/0198a2c4
  $ ctx hub redact shop/docs/deploy.md
  $ ctx hub redact 14
  $ ctx hub redact shop/0198a2c4 --in /backups/monday`;

export function addMarkCommands(hub: Command, context: HubCommandContext): void {
  const description = "Permanently erase an entry's text";
  addRemoteFlags(addHubCommand(hub, context, 'redact <entry>', description, REDACT_HELP, createMarkAction('redacted')))
    .option('--in <dir>', "Redact in a backup or a stopped hub's data directory")
    .option('--reason <text>', 'Reason for this action');
  for (const [name, mark, summary, help] of [
    ['hide', 'hidden', 'Hide entries from all readers', HIDE_HELP],
    ['unhide', 'shown', 'Make hidden entries visible again', UNHIDE_HELP],
    // The original name of `unhide`, which still works.
    ['show', 'shown', 'Make hidden entries visible again', UNHIDE_HELP],
  ] as const) {
    const command = addHubCommand(hub, context, `${name} [entry]`, summary, help, createMarkAction(mark));
    addRemoteFlags(command)
      .option('--project <name>', 'Select entries from this project')
      .option('--person <name>', 'Select entries written by this user or client')
      .option('--since <time>', 'Only entries received since this time, such as 2026-01-31 or 7d')
      .option('--reason <text>', 'Reason for this action');
    if (mark !== 'shown') continue;
    command
      .option('--all-versions', 'Also unhide the versions before the newest one')
      .option('--without-notes', 'Keep the notes on those versions hidden')
      .option('--yes', "Don't ask before showing those notes");
  }
}
