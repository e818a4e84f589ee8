/** The tools with which agents check whether what a project has written down still holds. */
import * as z from 'zod';
import { getMetadataField, type MetadataFields, withoutQuestions } from '../../core/markdown/metadata-fields';
import { getSharedContent } from '../../core/markdown/parse';
import { utf8Length } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { wrapInFence, renderFencedEntry, toSingleLine } from '../../core/entry/untrusted-text';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { requireLocalEntry, readLocalEntries } from '../../core/client/project/local-entries';
import type { KnowledgeBase } from '../../core/client/query/knowledge-base';
import { isActiveEntry, reviewProject } from '../../core/client/query/review';
import type { ProgramIo } from '../../core/base/program-io';
import { findSecret } from '../../core/protocol/secret-scanner';
import { getEntryStatus } from '../../core/entry/status';
import { buildConfirmedFields, buildRetiredFields } from '../../core/review/verdicts';
import {
  editLocalEntry,
  type LocalEditResult,
  type LocalEdit,
  type LocalEntryLocation,
  getToday,
} from '../common/edit-local-entry';
import { formatLineDiff } from '../common/output';
import { READ_ONLY } from '../../core/agent/tool-definitions';
import { type ToolArgs, requireEntry } from './register-tool';

/** Leaves an agent room to look at the code. */
const MAX_BYTES = 20_000;

const REVIEW_HELP = `Hand over this project's own entries, so that you can check whether they hold: first those with a reason for doubt \
(code that is gone, a flag, an entry that replaces them, an old task), then the others, oldest first. Compare each with the code and the other \
entries: names, versions, numbers, dates that have passed. Then call update_team_entry for those that no longer hold, and for those with a reason \
for doubt that proved wrong. An entry that holds needs nothing else: leave it as it is. "questions" hands over only entries that lack the \
questions they answer.`;

export const REVIEW_TOOL = { title: "Check this project's entries", description: REVIEW_HELP, annotations: READ_ONLY };

export const REVIEW_INPUT = {
  questions: z.boolean().default(false).describe('only entries without questions'),
  after: z.int().min(0).default(0).describe('continue after this many entries'),
};

export async function runReviewTool(
  { questions, after, folder }: ToolArgs<typeof REVIEW_INPUT>,
  knowledge: KnowledgeBase,
  io: ProgramIo,
): Promise<string> {
  const { paths, project } = await knowledge.place(folder);
  const entries = await knowledge.newest(folder);
  const wanted = { project, env: io.env, note: () => undefined };
  const found = await reviewProject(paths, wanted, new Date());
  const doubts = new Map(found.map(({ entry, why }) => [entry.id, why]));
  const local = entries.filter(({ source }) => source === 'local');
  const own = local.filter(isActiveEntry).toSorted((a, b) => (a.date ?? '').localeCompare(b.date ?? ''));
  const all = questions
    ? own.filter(({ content }) => getMetadataField(content, 'questions') === undefined)
    : [...found.map(({ entry }) => entry), ...own.filter(({ id }) => !doubts.has(id))];
  const parts: string[] = [];
  let room = MAX_BYTES;
  for (const { id, name = id, type, date = '', content, state = 'open' } of all.slice(after)) {
    const heading = [name, type, date.slice(0, 10) || 'no date', ...(state === 'open' ? [] : [state])].join(' · ');
    const why = (doubts.get(id) ?? []).map((reason) => `${reason}\n`).join('');
    const text = renderFencedEntry(
      heading,
      `${why}${why === '' ? '' : '\n'}${withoutQuestions(content)}`,
      id,
      MAX_BYTES / 4,
    );
    room -= utf8Length(text);
    if (room < 0 && parts.length > 0) break;
    parts.push(text);
  }
  const end = after + parts.length;
  if (parts.length === 0) return questions ? 'Every entry has questions.' : 'There are no more entries.';
  const more = end < all.length ? ` ${all.length - end} more: call this again with after = ${end}.` : '';
  const reasons = questions ? '' : ` ${doubts.size} have a reason for doubt, which is above their text.`;
  const past = local.filter((entry) => getEntryStatus(entry) === 'past' && !doubts.has(entry.id));
  const over =
    questions || after > 0 || past.length === 0
      ? ''
      : `\n\nAlready marked as past:\n${wrapInFence(past.map(({ title }) => toSingleLine(title)).join('\n'))}`;
  return `Entries ${after + 1} to ${end} of ${all.length}.${reasons}${more}\n\n${parts.join('\n').trimEnd()}${over}`;
}

export const QUESTIONS_INPUT = z.array(z.string().min(1).max(300)).max(5);

export const UPDATE_TOOL = {
  title: "Keep this project's entries true",
  description: `Change an entry of this project: finish a task, correct its text, or say that it was checked and still holds, that it no longer \
holds, which entry replaces it, or which questions it answers. Check the facts first, for example in the code. The answer shows what changed.`,
  annotations: { readOnlyHint: false, destructiveHint: false, idempotentHint: true, openWorldHint: true },
};

export const UPDATE_INPUT = {
  id: z.string().min(1).max(200).describe('the id that the other tools return'),
  state: z.enum(['done', 'skipped', 'open']).optional().describe('of a task'),
  old_text: z.string().min(1).max(100_000).optional().describe('a part of its text that is not right'),
  new_text: z.string().max(100_000).optional().describe('what to write instead of old_text'),
  holds: z.boolean().optional().describe('true = there was a doubt, and it holds; false = holds no longer'),
  reason: z.string().max(300).optional().describe('why it holds no longer, in one line'),
  replaced_by: z.string().max(200).optional().describe('id of the entry that replaces it'),
  questions: QUESTIONS_INPUT.optional().describe('two short questions that it answers, in other words than its text'),
};
type UpdateAsked = ToolArgs<typeof UPDATE_INPUT>;

async function editFor(asked: UpdateAsked, entry: ProjectEntry, knowledge: KnowledgeBase): Promise<LocalEdit> {
  const { state, old_text: part, new_text: text, questions = [] } = asked;
  const newer =
    asked.replaced_by === undefined ? undefined : await requireEntry(knowledge, asked.replaced_by, asked.folder);
  if (asked.holds === true && newer !== undefined) {
    throw new HubError('bad_data', 'An entry that was replaced does not hold: leave out holds, or replaced_by.');
  }
  if (state !== undefined && entry.type !== 'task') throw new HubError('bad_data', 'Only a task has a state.');
  if ((part === undefined) !== (text === undefined)) {
    throw new HubError('bad_data', 'A correction needs both old_text and new_text.');
  }
  const isRetired = asked.holds === false || newer !== undefined;
  const notes: MetadataFields = {
    ...(questions.length === 0 ? {} : { questions: questions.join(' ') }),
    ...(isRetired
      ? buildRetiredFields(getToday(), asked.reason, newer)
      : asked.holds === true
        ? buildConfirmedFields(getToday())
        : {}),
  };
  if (Object.keys(notes).length === 0 && state === undefined && part === undefined) {
    throw new HubError('bad_data', 'Say whether the entry holds, or give a state, a correction or questions.');
  }
  return { notes, state, ...(part === undefined || text === undefined ? {} : { correction: { part, text } }) };
}

export async function runUpdateTool(asked: UpdateAsked, knowledge: KnowledgeBase, io: ProgramIo): Promise<string> {
  const place = await knowledge.place(asked.folder);
  const entry = await requireEntry(knowledge, asked.id, asked.folder);
  const edit = await editFor(asked, entry, knowledge);
  return describeUpdate(entry, await editLocalEntry(place, entry, edit, io), place);
}

/** For an agent. The message for people names the option that allows a secret: an agent might use it without asking. */
export function describeRejection({ code, message }: HubError, { content }: Pick<ProjectEntry, 'content'>): string {
  if (message.endsWith('--replace')) return `${message} (only if the user asks for that)`;
  if (code !== 'secret_found') return message;
  const kind = findSecret(content)?.kind ?? 'an unknown kind';
  return `it seems to contain a secret (${kind}). Tell the user; the user has to decide what happens next.`;
}

/** What changed, where, and who gets it. */
export async function describeUpdate(
  before: ProjectEntry,
  { id, file, line, changed, outcome }: LocalEditResult,
  { paths, project }: LocalEntryLocation,
): Promise<string> {
  const after = requireLocalEntry(id, await readLocalEntries(paths, project), file).entry;
  const lines = formatLineDiff(`${getSharedContent(before)}\n`, `${getSharedContent(after)}\n`).trimEnd();
  const told = outcome === undefined ? '' : ' Its readers get the change.';
  const readers = outcome?.kind === 'refused' ? ` Not shared: ${describeRejection(outcome.error, after)}` : told;
  if (!changed) return `${file}:${line} says so already.${readers}`;
  return `Updated: ${file}:${line}, id ${id}.${readers}\n\n${wrapInFence(lines, 'diff')}`;
}
