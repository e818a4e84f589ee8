/** MCP tools for reviewing and updating local entries. */
import * as z from 'zod';
import { getMetadataField, type MetadataFields, removeQuestions } from '../../core/markdown/metadata-fields';
import { getSharedContent } from '../../core/markdown/parse';
import { utf8Length } from '../../core/entry/entry';
import { findSuperseded, isRetiredWithoutSuccessor } from '../../core/client/publish/superseded-entries';
import { HubError } from '../../core/base/errors';
import { wrapInFence, renderFencedEntry, toSingleLine } from '../../core/entry/untrusted-text';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { requireLocalEntry, readLocalEntries } from '../../core/client/project/local-entries';
import type { KnowledgeBase } from '../../core/client/query/knowledge-base';
import { isActiveEntry, reviewProject } from '../../core/client/query/review';
import type { ProgramIo } from '../../core/base/program-io';
import { findSecret } from '../../core/protocol/secret-scanner';
import { getShareNote } from '../../core/entry/share-notes';
import { getEntryStatus } from '../../core/entry/status';
import { buildConfirmedFields, buildRetiredFields } from '../../core/review/verdicts';
import {
  editLocalEntry,
  type LocalEditResult,
  type LocalEdit,
  type TargetProject,
  getToday,
} from '../common/edit-local-entry';
import { formatLineDiff } from '../common/output';
import { READ_ONLY } from '../../core/agent/tool-definitions';
import { type ToolArgs, requireEntry } from './register-tool';
import { compareNewestFirst } from '../../core/entry/entry-time';

/** The maximum size of a tool result. The limit leaves enough of the agent's context window free for reading code. */
const MAX_RESULT_BYTES = 20_000;

const REVIEW_DESCRIPTION = `List this project's entries so you can check that they still apply. Possibly stale entries come first \
(deleted code, a flag, a replacement, an old task), then the rest, oldest first. Compare each with the code and the other \
entries: names, versions, numbers and past dates. Call update_team_entry to retire an obsolete entry, or to confirm a possibly stale one \
that is still valid. Leave all other entries unchanged. Set "questions" to list only entries that have no search questions.`;

export const REVIEW_TOOL = {
  title: "Review this project's entries",
  description: REVIEW_DESCRIPTION,
  annotations: READ_ONLY,
};

export const REVIEW_INPUT = {
  questions: z.boolean().default(false).describe('only entries without questions'),
  after: z.int().min(0).default(0).describe('number of entries to skip'),
};

export async function runReviewTool(
  { questions: onlyWithoutQuestions, after: skipCount, folder }: ToolArgs<typeof REVIEW_INPUT>,
  knowledgeBase: KnowledgeBase,
  io: ProgramIo,
): Promise<string> {
  const { paths, project } = await knowledgeBase.resolveWritableProject(folder);
  const { entries } = await knowledgeBase.loadRecentEntries(folder);
  const scope = { project, env: io.env, onWarning: () => undefined };
  const findings = await reviewProject(paths, scope, new Date());
  const reasonsById = new Map(findings.map(({ entry, why: reasons }) => [entry.id, reasons]));
  const localEntries = entries.filter(({ source }) => source === 'local');
  const activeEntries = localEntries.filter(isActiveEntry).toSorted((a, b) => compareNewestFirst(b, a));
  const reviewEntries = onlyWithoutQuestions
    ? activeEntries.filter(({ content }) => getMetadataField(content, 'questions') === undefined)
    : [...findings.map(({ entry }) => entry), ...activeEntries.filter(({ id }) => !reasonsById.has(id))];
  const parts: string[] = [];
  let remainingBytes = MAX_RESULT_BYTES;
  for (const entry of reviewEntries.slice(skipCount)) {
    const { id, name = id, type, date = '', content, state = 'open' } = entry;
    const heading = [name, type, date.slice(0, 10) || 'no date', ...(state === 'open' ? [] : [state])].join(' · ');
    const reasons = reasonsById.get(id) ?? [getShareNote(entry)?.text ?? []].flat();
    const reasonLines = reasons.map((reason) => `${reason}\n`).join('');
    const text = renderFencedEntry(
      heading,
      `${reasonLines}${reasonLines === '' ? '' : '\n'}${removeQuestions(content)}`,
      id,
      MAX_RESULT_BYTES / 4,
    );
    remainingBytes -= utf8Length(text);
    if (remainingBytes < 0 && parts.length > 0) break;
    parts.push(text);
  }
  const endIndex = skipCount + parts.length;
  if (parts.length === 0) return onlyWithoutQuestions ? 'Every entry has questions.' : 'There are no more entries.';
  const moreHint =
    endIndex < reviewEntries.length
      ? ` ${reviewEntries.length - endIndex} more: call this again with after = ${endIndex}.`
      : '';
  const staleNote = onlyWithoutQuestions ? '' : ` ${reasonsById.size} may be stale; the reason appears above each one.`;
  const obsoleteEntries = localEntries.filter(
    (entry) => getEntryStatus(entry) === 'past' && !reasonsById.has(entry.id),
  );
  const obsoleteSection =
    onlyWithoutQuestions || skipCount > 0 || obsoleteEntries.length === 0
      ? ''
      : `\n\nAlready marked as obsolete:\n${wrapInFence(obsoleteEntries.map(({ title }) => toSingleLine(title)).join('\n'))}`;
  return `Entries ${skipCount + 1} to ${endIndex} of ${reviewEntries.length}.${staleNote}${moreHint}\n\n${parts.join('\n').trimEnd()}${obsoleteSection}`;
}

export const QUESTIONS_INPUT = z.array(z.string().min(1).max(300)).max(5);

export const UPDATE_TOOL = {
  title: 'Update an entry in this project',
  description: `Update an entry in this project: complete a task, correct its text, confirm that it still applies, retire it, \
record its replacement, or add search questions. Verify the facts first, for example in the code. Returns a diff.`,
  annotations: { readOnlyHint: false, destructiveHint: false, idempotentHint: true, openWorldHint: true },
};

export const UPDATE_INPUT = {
  id: z.string().min(1).max(200).describe('entry ID returned by another tool'),
  state: z.enum(['done', 'skipped', 'open']).optional().describe('new state of a task'),
  old_text: z.string().min(1).max(100_000).optional().describe('incorrect text to replace'),
  new_text: z.string().max(100_000).optional().describe('replacement for old_text'),
  holds: z.boolean().optional().describe('true confirms a possibly stale entry; false retires the entry'),
  reason: z.string().max(300).optional().describe('why the entry no longer applies, in one line'),
  replaced_by: z.string().max(200).optional().describe('ID of the entry that replaces this one'),
  questions: QUESTIONS_INPUT.optional().describe('two short questions the entry answers, worded differently from it'),
};
type UpdateArgs = ToolArgs<typeof UPDATE_INPUT>;

async function buildEdit(args: UpdateArgs, entry: ProjectEntry, knowledgeBase: KnowledgeBase): Promise<LocalEdit> {
  const { state, old_text: oldText, new_text: newText, questions = [] } = args;
  const replacement =
    args.replaced_by === undefined ? undefined : await requireEntry(knowledgeBase, args.replaced_by, args.folder);
  if (args.holds === true && replacement !== undefined) {
    throw new HubError('bad_data', 'A replaced entry cannot be confirmed. Omit either holds or replaced_by.');
  }
  if (state !== undefined && entry.type !== 'task') throw new HubError('bad_data', 'Only tasks have a state.');
  if ((oldText === undefined) !== (newText === undefined)) {
    throw new HubError('bad_data', 'A correction needs both old_text and new_text.');
  }
  const isRetired = args.holds === false || replacement !== undefined;
  const metadata: MetadataFields = {
    ...(questions.length === 0 ? {} : { questions: questions.join(' ') }),
    ...(isRetired
      ? buildRetiredFields(getToday(), args.reason, replacement)
      : args.holds === true
        ? buildConfirmedFields(getToday())
        : {}),
  };
  if (Object.keys(metadata).length === 0 && state === undefined && oldText === undefined) {
    throw new HubError(
      'bad_data',
      'Nothing to update. Pass holds, replaced_by, state, questions, or old_text and new_text.',
    );
  }
  return {
    metadata,
    state,
    ...(oldText === undefined || newText === undefined ? {} : { correction: { oldText, newText } }),
  };
}

const STILL_FLAGGED_NOTICE =
  'The entry is still flagged. If this edit fixes the problem, call this again with holds = true.';

export async function runUpdateTool(args: UpdateArgs, knowledgeBase: KnowledgeBase, io: ProgramIo): Promise<string> {
  const targetProject = await knowledgeBase.resolveWritableProject(args.folder);
  const entry = await requireEntry(knowledgeBase, args.id, args.folder);
  const edit = await buildEdit(args, entry, knowledgeBase);
  const result = await describeUpdate(entry, await editLocalEntry(targetProject, entry, edit, io), targetProject);
  const resolvesFlag = args.holds !== undefined || args.replaced_by !== undefined || (args.state ?? 'open') !== 'open';
  return entry.flag === undefined || resolvesFlag ? result : `${result}\n\n${STILL_FLAGGED_NOTICE}`;
}

/**
 * Explains to an agent why an entry was rejected. Omits the `--allow-secret` hint, because an agent might use that
 * option without asking the user.
 */
export function describeRejection({ code, message }: HubError, { content }: Pick<ProjectEntry, 'content'>): string {
  if (code === 'id_conflict') return `${message} (overwrite another version only if the user asks for that)`;
  if (code !== 'secret_found') return message;
  const kind = findSecret(content)?.kind ?? 'an unknown kind';
  return `it seems to contain a secret (${kind}). Tell the user and let them decide what to do.`;
}

/** Describes an update: what changed, where the entry is, and whether the change was shared. */
export async function describeUpdate(
  oldEntry: ProjectEntry,
  { id, file, line, changed: isChanged, outcome }: LocalEditResult,
  { paths, project }: TargetProject,
): Promise<string> {
  const newEntry = requireLocalEntry(id, await readLocalEntries(paths, project), file).entry;
  const diff = formatLineDiff(`${getSharedContent(oldEntry)}\n`, `${getSharedContent(newEntry)}\n`).trimEnd();
  const successNote = outcome === undefined ? '' : ' Readers will receive the change.';
  const sharingNote =
    outcome?.kind === 'refused' ? ` Not shared: ${describeRejection(outcome.error, newEntry)}` : successNote;
  if (!isChanged) return `${file}:${line} is already up to date.${sharingNote}`;
  const replacedEntries = isRetiredWithoutSuccessor(newEntry) ? await findSuperseded(paths, project, [id]) : [];
  const restoreNotes = replacedEntries.map(
    (replaced) =>
      `\n\nIt replaced entry ${replaced.id}, which is still superseded. If that applies again, update it with holds = true.`,
  );
  return `Updated: ${file}:${line}, id ${id}.${sharingNote}\n\n${wrapInFence(diff, 'diff')}${restoreNotes.join('')}`;
}
