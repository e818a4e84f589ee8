/** MCP tools for reviewing and updating local entries. */

import path from 'node:path';
import * as z from 'zod';
import { COLOR_CODES_NOTICE, hasColorCodes } from '../../core/base/color-codes';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { type EntryUpdate, type StepResult, type Verdict, WITHHELD_NOTES } from '../../core/client/operations/change';
import type { Checkout } from '../../core/client/operations/checkout';
import { reviewProject } from '../../core/client/review/review';
import { READ_ONLY } from '../../core/integrations/agent/tool-definitions';
import { utf8Length } from '../../core/model/entry/entry';
import { compareNewestFirst } from '../../core/model/entry/entry-time';
import { getShareNote } from '../../core/model/entry/share-notes';
import { formatBranch, formatDraftName } from '../../core/model/entry/stage-notes';
import { isRetiredButNotSuperseded, getDeclaredStage } from '../../core/model/entry/status';
import { escapeLine, wrapInFence, renderFencedEntry, toSingleLine } from '../../core/model/entry/untrusted-text';
import { RELEASED_WORDING } from '../../core/model/entry/wording';
import { removeQuestions } from '../../core/model/fields/edit';
import { getField } from '../../core/model/fields/parse';
import { describeSecrets, findSecret, locateSecrets } from '../../core/model/protocol/secret-scanner';
import type { EntryView } from '../../core/reading/view/entry-view';
import type { KnowledgeBase } from './knowledge-base';
import { openAgentCheckout, requireMatch, type ToolArgs, requireEntry } from './register-tool';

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

function renderForReview(entry: EntryView, reasons: readonly string[]): string {
  const { id, name = id, type, date = '', content, state = 'open' } = entry;
  const details = [name, type, date.slice(0, 10) || 'no date'];
  if (state !== 'open') details.push(state);

  const reasonText = reasons.length === 0 ? '' : `${reasons.join('\n')}\n\n`;
  return renderFencedEntry(details.join(' · '), reasonText + removeQuestions(content), id, MAX_RESULT_BYTES / 4);
}

function listShareNotes(entry: EntryView): string[] {
  const note = getShareNote(entry, RELEASED_WORDING);
  return note === undefined ? [] : [note.text];
}

/** Renders as many entries as fit in a result, and at least one. */
function renderPage(entries: readonly EntryView[], reasonsById: ReadonlyMap<string, readonly string[]>): string[] {
  const parts: string[] = [];
  let remainingBytes = MAX_RESULT_BYTES;
  for (const entry of entries) {
    const text = renderForReview(entry, reasonsById.get(entry.id) ?? listShareNotes(entry));
    remainingBytes -= utf8Length(text);
    if (remainingBytes < 0 && parts.length > 0) break;
    parts.push(text);
  }
  return parts;
}

const compareOldestFirst = (a: EntryView, b: EntryView): number => compareNewestFirst(b, a);

export async function runReviewTool(
  { questions: onlyWithoutQuestions, after: skipCount, folder }: ToolArgs<typeof REVIEW_INPUT>,
  knowledgeBase: KnowledgeBase,
): Promise<string> {
  knowledgeBase.requireWritableProject(folder);
  const { catalog } = await knowledgeBase.open(folder);
  const findings = await reviewProject(catalog, new Date());
  const reasonsById = new Map(findings.map(({ entry, why: reasons }) => [entry.id, reasons]));

  const { entries: localEntries } = await catalog.list({ source: 'local' });
  const activeEntries = localEntries.filter(({ stage }) => stage !== 'obsolete').toSorted(compareOldestFirst);
  const reviewEntries = onlyWithoutQuestions
    ? activeEntries.filter(({ content }) => getField(content, 'questions') === undefined)
    : [...findings.map(({ entry }) => entry), ...activeEntries.filter(({ id }) => !reasonsById.has(id))];

  const parts = renderPage(reviewEntries.slice(skipCount), reasonsById);
  if (parts.length === 0) return onlyWithoutQuestions ? 'Every entry has questions.' : 'There are no more entries.';

  const endIndex = skipCount + parts.length;
  const remainingCount = reviewEntries.length - endIndex;
  let heading = `Entries ${skipCount + 1} to ${endIndex} of ${reviewEntries.length}.`;
  if (!onlyWithoutQuestions) heading += ` ${reasonsById.size} may be stale; the reason appears above each one.`;
  if (remainingCount > 0) heading += ` ${remainingCount} more: call this again with after = ${endIndex}.`;
  const paragraphs = [heading, parts.join('\n').trimEnd()];

  const obsoleteEntries = localEntries.filter(
    (entry) => getDeclaredStage(entry) === 'obsolete' && !reasonsById.has(entry.id),
  );
  if (!onlyWithoutQuestions && skipCount === 0 && obsoleteEntries.length > 0) {
    const titles = obsoleteEntries.map(({ title }) => toSingleLine(title));
    paragraphs.push(`Already marked as obsolete:\n${wrapInFence(titles.join('\n'))}`);
  }
  return paragraphs.join('\n\n');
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
  state: z
    .enum(['done', 'skipped', 'open', 'accepted', 'withdrawn'])
    .optional()
    .describe('new state of a task, proposed ADR or draft'),
  old_text: z.string().min(1).max(100_000).optional().describe('incorrect text to replace'),
  new_text: z.string().max(100_000).optional().describe('replacement for old_text'),
  holds: z.boolean().optional().describe('true confirms a possibly stale entry; false retires the entry'),
  reason: z.string().max(300).optional().describe('why the entry no longer applies, in one line'),
  replaced_by: z.string().max(200).optional().describe('ID of the entry that replaces this one'),
  questions: QUESTIONS_INPUT.optional().describe('two short questions the entry answers, worded differently from it'),
};
type UpdateArgs = ToolArgs<typeof UPDATE_INPUT>;

async function buildUpdate(args: UpdateArgs, checkout: Checkout): Promise<Omit<EntryUpdate, 'id'>> {
  const { state, old_text: oldText, new_text: newText, questions = [], holds, reason } = args;
  const replacement =
    args.replaced_by === undefined ? undefined : requireMatch(await checkout.findReference(args.replaced_by));
  if (holds === true && replacement !== undefined) {
    throw new HubError('bad_data', 'A replaced entry cannot be confirmed. Omit either holds or replaced_by.');
  }
  const hasOldText = oldText !== undefined;
  const hasNewText = newText !== undefined;
  if (hasOldText !== hasNewText) {
    throw new HubError('bad_data', 'A correction needs both old_text and new_text.');
  }

  const retirement: Verdict | undefined =
    holds === false || replacement !== undefined ? { kind: 'retire', reason, by: replacement } : undefined;
  const update = {
    state: state === 'accepted' || state === 'withdrawn' ? undefined : state,
    verdict: holds === true ? ({ kind: 'confirm' } as const) : retirement,
    correction: hasOldText && hasNewText ? { oldText, newText } : undefined,
    fields: questions.length === 0 ? undefined : { questions: questions.join(' ') },
  };

  if (Object.values(update).some((part) => part !== undefined)) return update;
  throw new HubError(
    'bad_data',
    'Nothing to update. Pass holds, replaced_by, state, questions, or old_text and new_text.',
  );
}

const STILL_FLAGGED_NOTICE =
  'The entry is still flagged. If this edit fixes the problem, call this again with holds = true.';

function assertOnlyState(args: UpdateArgs, action: string): void {
  const otherArgs = [args.holds, args.replaced_by, args.old_text, args.questions];
  if (otherArgs.some((value) => value !== undefined))
    throw new HubError('usage', `${action} in a call of its own, with only id and state.`);
}

async function withdrawDraft(checkout: Checkout, id: string, args: UpdateArgs): Promise<string> {
  assertOnlyState(args, 'Withdraw the draft');
  await checkout.receive();
  const plan = await checkout.plan({ kind: 'withdraw draft', id });
  await checkout.withdrawDraft(plan);
  return `Withdrew ${formatDraftName(plan.draft)}. ${RELEASED_WORDING.withdrawal}`;
}

/** Accepts a proposed ADR. An agent may not accept a draft, because that would make it current without a review. */
async function acceptRecord(checkout: Checkout, id: string, args: UpdateArgs): Promise<string> {
  assertOnlyState(args, 'Accept the ADR');
  const { record, content = '' } = requireMatch(await checkout.findItem(id));
  if (record === undefined || getDeclaredStage({ content }) !== 'proposed')
    throw new HubError('usage', 'Only a proposed ADR can be accepted with this tool.');
  const { steps } = await checkout.change({ kind: 'accept', id });
  const lines = steps.map((step, index) => {
    // The first step changes the ADR itself, and the others change the ADRs that it replaces.
    const action = index === 0 ? 'Accepted' : 'Superseded';
    return `${action}: ${escapeLine(step.location?.file ?? step.id)}.${describeSharing(step)}`;
  });
  return lines.join('\n');
}

export async function runUpdateTool(args: UpdateArgs, knowledgeBase: KnowledgeBase, io: ProgramIo): Promise<string> {
  const entry = await requireEntry(knowledgeBase, args);
  const checkout = await openAgentCheckout(knowledgeBase, args.folder, io);
  const isFromOtherProject = entry.origin !== undefined && entry.origin !== checkout.project;
  if (isFromOtherProject) {
    const otherRoot = await checkout.findOwnerFolder(entry);
    const advice =
      otherRoot === undefined
        ? 'Use "ctx flag" to report it as outdated or wrong.'
        : `That project is in ${escapeLine(otherRoot)}, so edit it there.`;
    throw new HubError('usage', `This entry belongs to ${entry.origin ?? ''}, so you can't edit it.`, { advice });
  }
  if (args.state === 'accepted') return acceptRecord(checkout, entry.id, args);
  if (args.state === 'withdrawn') return withdrawDraft(checkout, entry.id, args);

  const update = await buildUpdate(args, checkout);
  const paragraphs = [await updateAndDescribe(checkout, { id: entry.id, ...update })];
  if (hasColorCodes(args.new_text ?? '')) paragraphs.push(COLOR_CODES_NOTICE);
  const resolvesFlag = args.holds !== undefined || args.replaced_by !== undefined || (args.state ?? 'open') !== 'open';
  if (entry.flag !== undefined && !resolvesFlag) paragraphs.push(STILL_FLAGGED_NOTICE);
  return paragraphs.join('\n\n');
}

/**
 * Explains to an agent why an entry was rejected. Omits the `--allow-secret` hint, because an agent might use that
 * option without asking the user.
 */
export function describeRejection(
  { code, message }: HubError,
  { version, secretSource, location }: Partial<StepResult> = {},
): string {
  if (code !== 'secret_found')
    return message.includes('--replace') ? `${message} (use --replace only if the user asks for that)` : message;
  const { secrets, source } = locateSecrets(version?.content ?? '', secretSource ?? location);
  const kind = secrets.length === 0 ? 'an unknown kind' : `${describeSecrets(secrets)} of ${path.basename(source)}`;
  return `it seems to contain a secret (${kind}). Tell the user and let them decide what to do.`;
}

/**
 * Tells an agent why a change wasn't sent to the hub. The step's `held` message, which says why ctx kept the change
 * back, may suggest a command that shares the user's private edit. So the agent is told not to run one unasked.
 * @returns a sentence that starts with a space, or '' if nothing kept the change back
 */
export function describeUnsent(step: StepResult): string {
  const { outcome, held } = step;
  if (outcome?.kind === 'refused') return ` Not shared: ${describeRejection(outcome.error, step)}`;
  return held === undefined ? '' : ` ${held} (tell the user, and run no command unless they ask)`;
}

export function describeDraft({ version, warning }: StepResult): string {
  // A draft is marked with its branch, or with an empty string if the branch has no name that can be shared.
  const branch = version?.meta?.draft;
  const warningText = warning === undefined ? '' : ` ${warning}`;
  if (branch === undefined) return warningText;
  return ` It is a draft until ${branch === '' ? 'it' : formatBranch(branch)} is merged.${warningText}`;
}

/** @returns undefined unless the hub keeps the shared version from readers */
export function describeWithheld({ outcome }: StepResult): string | undefined {
  if (outcome?.kind !== 'shared' || outcome.withheld === undefined) return undefined;
  return ` It was shared, ${WITHHELD_NOTES[outcome.withheld]}.`;
}

function describeSharing(step: StepResult): string {
  const unsentText = describeUnsent(step);
  if (unsentText !== '') return unsentText;
  return (
    describeWithheld(step) ??
    (step.outcome === undefined ? '' : ` Readers will receive the change.${describeDraft(step)}`)
  );
}

/** Updates an entry, and says what changed, where the entry is, and whether the change was shared. */
export async function updateAndDescribe(checkout: Checkout, update: EntryUpdate): Promise<string> {
  const { steps, sourceNotes = [] } = await checkout.change({ kind: 'update', updates: [update] });
  const step = requireMatch(steps[0]);
  const { id, type, location, contents, isChanged } = step;
  const sharingText = (step.notice === undefined ? '' : ` ${step.notice}`) + describeSharing(step);
  if (location === undefined || contents === undefined) return `Confirmed.${sharingText}`;
  const place = `${location.file}:${location.line}`;
  if (!isChanged) return `${place} is already up to date.${sharingText}`;

  const { formatLineDiff } = await import('../common/line-diff');
  const diff = formatLineDiff(`${contents.before}\n`, `${contents.after}\n`).trimEnd();

  const replacedEntries = isRetiredButNotSuperseded({ type, content: contents.after })
    ? await checkout.listSuperseded([id])
    : [];
  const restoreHints = replacedEntries.map(
    (replaced) =>
      `\n\nIt replaced entry ${replaced.id}, which is still superseded. If that applies again, update it with holds = true.`,
  );
  const sourceText = sourceNotes.map((note) => ` ${note}`).join('');
  const diffText = findSecret(diff) === undefined ? `\n\n${wrapInFence(diff, 'diff')}` : '';
  return `Updated: ${place}, id ${id}.${sourceText}${sharingText}${diffText}${restoreHints.join('')}`;
}
