/** Runs `ctx review`: lists own entries that may no longer hold, and writes what people or agents say about them. */
import path from 'node:path';
import { noteIn, type Notes } from '../../core/markdown/metadata-fields';
import { ENTRY_TYPES } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { isOpen, reviewChange, reviewProject } from '../../core/client/query/review';
import { entryMeant, type KnownEntry } from '../../core/client/query/load-entries';
import { changeText } from '../../core/review/diff-relevance';
import type { Finding } from '../../core/review/findings';
import { confirmed, retired } from '../../core/review/verdicts';
import { changeOwn, type OwnChange, today } from '../common/edit-local-entry';
import { parseLimit } from '../common/entry-options';
import { withStanding } from '../common/entry-output';
import { fetchFirst } from '../common/sync-before-read';
import { answer, jsonAnswer, type JsonFlag, noticeTo, plural, shown, shownBlock } from '../common/output';
import { readSource } from './add-input';
import { type CommandContext, projectOf } from './command-context';
import { entryNamed, gather, projectName } from './entry-lookup';
import { reportShares } from './share-report';

export interface ReviewOptions extends JsonFlag {
  readonly questions?: boolean;
  readonly answers?: string;
  /** `true` when no commit or branch was given. */
  readonly diff?: string | true;
  readonly markdown?: boolean;
  readonly limit: string;
}

/** A CI job has received nothing yet, and nobody waits for it. */
const RECEIVE_MS = 60_000;

const ownOf = (context: CommandContext): Promise<KnownEntry[]> => gather(ENTRY_TYPES, { local: true }, false, context);

/** Also finds an entry of others. Who wants to change it is told whose it is. */
const find = async (own: readonly KnownEntry[], id: string, context: CommandContext): Promise<KnownEntry> =>
  entryMeant(own, id) ?? entryNamed(id, context);

type Placed = Pick<KnownEntry, 'file' | 'line' | 'sequence'>;

const placeOf = ({ file, line, sequence }: Placed, { io }: CommandContext): string =>
  sequence === undefined ? shown(`${path.relative(io.cwd, file)}:${line}`) : `ctx show ${sequence}`;

export async function review(options: ReviewOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  const limit = parseLimit(options.limit);
  if (options.answers !== undefined) return takeAnswers(options.answers, options, context);
  if (options.questions === true) return withoutQuestions(limit, options, context);
  const paths = projectOf(context);
  const { diff, markdown } = options;
  if (diff === undefined && markdown === true) throw new HubError('usage', '--markdown goes with --diff.');
  const reader = await fetchFirst(paths, io, diff === undefined ? undefined : RECEIVE_MS);
  const wanted = { project: await projectName(paths, context), reader, env: io.env, note: noticeTo(io) };
  const found =
    diff === undefined
      ? await reviewProject(paths, wanted, new Date())
      : await reviewChange(paths, diff === true ? 'HEAD' : diff, wanted);
  if (markdown !== true) report(found, limit, options, context);
  else io.stdout(changeText(found.map(({ entry, about }) => ({ ...entry, about, place: placeOf(entry, context) }))));
}

function report(all: readonly Finding<KnownEntry>[], limit: number, flags: JsonFlag, context: CommandContext): void {
  const { io } = context;
  const found = all.slice(0, limit);
  if (flags.json === true) {
    const entries = found.map(({ entry, why }) => ({ ...withStanding(entry), why }));
    io.stdout(jsonAnswer('review', { entries, left: all.length - found.length }));
    return;
  }
  for (const { entry, why } of found) {
    const from = entry.origin === undefined ? '' : `${entry.origin}  `;
    io.stdout(`${entry.id}  ${entry.type}  ${from}${shown(entry.title)}\n    ${placeOf(entry, context)}\n`);
    for (const reason of why) if (reason !== '') io.stdout(`    ${shown(reason)}\n`);
  }
  if (found.length === 0) io.stderr('Nothing needs a second look.\n');
  else if (all.length > found.length) io.stderr(`${all.length - found.length} more; --limit shows them.\n`);
}

/** Entries that still hold and that nobody has given questions yet. */
async function withoutQuestions(limit: number, { json }: ReviewOptions, context: CommandContext): Promise<void> {
  const { io } = context;
  const all = (await ownOf(context)).filter((each) => isOpen(each) && noteIn(each.content, 'questions') === undefined);
  const found = all.slice(0, limit);
  if (json === true) {
    const entries = found.map(({ id, type, title, content }) => ({ id, type, title, content }));
    io.stdout(jsonAnswer('questions', { entries, left: all.length - found.length }));
    return;
  }
  for (const { id, content } of found) io.stdout(`${id}\n${shownBlock(content)}\n\n`);
  if (all.length === 0) io.stderr('Every entry has questions.\n');
  else io.stderr(`${found.length} of ${all.length} entries without questions.\n`);
}

/** Each line has an id and its questions, separated by tabs. */
async function takeAnswers(source: string, flags: JsonFlag, context: CommandContext): Promise<void> {
  const { io } = context;
  const lines = (await readSource(source, io)).split(/\r?\n/).filter((line) => line.trim() !== '');
  const own = await ownOf(context);
  const answers: [KnownEntry, string][] = [];
  for (const [at, line] of lines.entries()) {
    const [id = '', ...questions] = line.split('\t').map((part) => part.trim());
    const text = questions.filter((question) => question !== '').join(' ');
    if (text === '') {
      const what = 'has no question. Write the id, a tab, and the questions with tabs between them.';
      throw new HubError('bad_data', `${source}, line ${at + 1}, ${what}`);
    }
    answers.push([await find(own, id, context), text]);
  }
  const ids: string[] = [];
  for (const [entry, questions] of answers) ids.push((await change(entry, { questions }, context)).id);
  answer(flags, io, 'answered', { ids }, `Wrote questions into ${plural(ids.length, 'entry', 'entries')}.\n`);
}

/** What its readers do not get is reported, and ends nothing else. */
async function change(entry: KnownEntry, notes: Notes, context: CommandContext): Promise<OwnChange> {
  const { io, exit } = context;
  const paths = projectOf(context);
  const changed = await changeOwn({ paths, project: await projectName(paths, context) }, entry, { notes }, io);
  if (changed.outcome?.kind === 'refused') exit.code = reportShares([changed.outcome], io);
  return changed;
}

const READERS = {
  shared: ' Readers in other projects get this.',
  pending: ' Readers in other projects get this when the hub answers.',
  refused: ' Readers in other projects do not get this.',
};

/** Writes into own entries that they hold or, with a retirement, why they no longer do and what replaces them. */
export async function judge(
  ids: readonly string[],
  retirement: { readonly reason: string | undefined; readonly by?: string } | undefined,
  flags: JsonFlag,
  context: CommandContext,
): Promise<void> {
  const own = await ownOf(context);
  const { reason, by } = retirement ?? {};
  const newer = by === undefined ? undefined : await find(own, by, context);
  const [what, notes] = retirement ? ['Retired', retired(today(), reason, newer)] : ['Confirmed', confirmed(today())];
  const changes: OwnChange[] = [];
  for (const entry of await Promise.all(ids.map((id) => find(own, id, context)))) {
    changes.push(await change(entry, notes, context));
  }
  const lines = changes.map((each) => {
    const readers = each.outcome === undefined ? '' : READERS[each.outcome.kind];
    return `${what}: ${shown(each.title)} (${placeOf(each, context)}).${readers}\n`;
  });
  const entries = changes.map(({ outcome, ...each }) => ({ ...each, shared: outcome?.kind }));
  answer(flags, context.io, 'reviewed', { entries }, lines.join(''));
}
