/** Plans a new entry. Sharing it is a change of its own, so that the local write never waits for the hub. */

import { v7 as uuid } from 'uuid';
import { shellCommand } from '../../base/shell-quote';
import { overrideBodyFields } from '../../model/context-files/body-fields';
import {
  checkInput,
  cleanInput,
  cleanText,
  copyEntryToInput,
  formatLocalDate,
  getParsedTitle,
} from '../../model/context-files/entry-input';
import { addMetadataFields } from '../../model/context-files/metadata-fields';
import type { EntryInput } from '../../model/context-files/model';
import { nestInput } from '../../model/context-files/nest-body';
import { hasHeadingEntries } from '../../model/context-files/parse';
import { renderInput } from '../../model/context-files/render';
import { isRuleEntryId } from '../../model/entry/rule-id';
import { getDeclaredStage } from '../../model/entry/status';
import { type CustomFieldName, listTextFields, type PlacementFieldName } from '../../model/fields/field-table';
import { type EntryReference, formatReference } from '../../model/lifecycle/references';
import { getLayout } from '../project/context-file';
import type { Change, EntryUpdate, NewEntry, Plan, Policy, Step } from './change';
import { fitFields } from './fit-fields';
import type { LoadedProject } from './loaded-project';

/** Returns the body, with its status in the field that readers use. */
async function normalizeBodyStatus({ type, title, body = '', fields = {}, source }: NewEntry): Promise<string> {
  // A plain text without headings isn't a document. If it mentions a status, it may only be quoting one.
  const hasHeading = /^#{1,6} /m.test(body);
  const isDocument = source !== undefined || hasHeading;
  if (!hasHeadingEntries(type) || !isDocument) return body;
  const { readStatedStatus, removeStatements, settleStatus } =
    await import('../../documents/authoring/document-status');
  const text = cleanText(body);
  if (fields['status'] !== undefined) return removeStatements(text);

  const stated = readStatedStatus(type, cleanText(source?.text ?? `# ${title}\n\n${text}`), source?.file);
  return settleStatus({ type, title, body: text }, stated);
}

/** Cleans the input, fits it below an entry's heading, and gives it an ID and a date. */
function buildInput(entry: NewEntry): EntryInput {
  const { type, title, body, isWholeText, id = uuid() } = entry;
  const placement = { section: entry.section, priority: entry.priority } satisfies Record<PlacementFieldName, unknown>;
  const metadata = {
    questions: (entry.questions ?? []).join(' '),
    about: (entry.about ?? []).join(', '),
    replaces: (entry.replaces ?? []).map(formatReference).join('; '),
  } satisfies Record<Exclude<CustomFieldName, PlacementFieldName>, string>;

  // A list item has its fields in its body. Any that its type doesn't take stay in `fields`, and are rejected later.
  const bodyNames = hasHeadingEntries(type) ? [] : listTextFields(type);
  const givenFields = Object.entries(entry.fields ?? {});
  const fields = Object.fromEntries(givenFields.filter(([name]) => !bodyNames.includes(name)));
  const bodyFields = Object.fromEntries(givenFields.filter(([name]) => bodyNames.includes(name)));

  const parts = { type, id, title, body, isWholeText, fields, ...placement, date: formatLocalDate(new Date()) };
  const input = addMetadataFields(parts, { ...bodyFields, ...metadata });
  return nestInput(cleanInput(overrideBodyFields(input)));
}

/** @throws HubError `invalid` if the entry is incomplete or malformed */
export async function planAddition(
  loaded: LoadedProject,
  { entry: givenEntry, formatLabel }: Change<'add'>,
  policy: Policy,
): Promise<Plan> {
  const { entry, notes } = fitFields(givenEntry, givenEntry.type);
  const replaces = await Promise.all((entry.replaces ?? []).map((reference) => loaded.addTitle(reference)));
  const input = buildInput({ ...entry, body: await normalizeBodyStatus(entry), replaces });
  checkInput(input, formatLabel);
  const { id, type, title } = input;
  const addition: Step = { id, type, title, edit: { kind: 'add', input, notes } };

  const replacedEntries: EntryReference[] = [];
  // A proposal replaces nothing until it is accepted.
  const isProposal = getDeclaredStage({ type, content: renderInput(input) }) === 'proposed';
  for (const reference of isProposal ? [] : replaces) {
    // Another project's entry still applies there, and a rule or an entry that has no file here can't be marked.
    const item = reference.origin === undefined ? await loaded.findItem(reference.id) : undefined;
    // A mirror retires its record when the replacement is merged, whatever the record's file says.
    if (item?.record !== undefined && item.isMirrored === true)
      loaded.options.onNotice?.(
        shellCommand`To mark the ADR's file as replaced too: ctx retire ${item.record.path} --by ${id}`,
      );
    else if (item?.location !== undefined && !isRuleEntryId(item.id)) replacedEntries.push(reference);
  }

  // Repeating the command with the same ID has no effect.
  if (replacedEntries.length === 0 || (await loaded.findItem(id))?.location !== undefined) return { steps: [addition] };
  const updates = replacedEntries.map((replaced): EntryUpdate => ({
    id: replaced.id,
    verdict: { kind: 'retire', by: { id, title: getParsedTitle(input) } },
  }));
  const { planUpdates } = await import('./plan-update');
  const { steps } = await planUpdates(loaded, { updates }, policy);
  return { steps: [addition, ...steps] };
}

/**
 * @returns the plan, with the text and the file for a preview
 * @throws HubError `invalid` if it would break the file
 */
export async function planCopy(
  { paths }: LoadedProject,
  { entry }: Change<'copy'>,
): Promise<Plan & Readonly<Record<'text' | 'file', string>>> {
  const input = copyEntryToInput(entry, { id: uuid(), date: formatLocalDate(new Date()) });
  const { id, type, title } = input;
  const file = (await getLayout(paths, type)).getNewFile(input);
  return { steps: [{ id, type, title, edit: { kind: 'add', input } }], text: renderInput(input), file };
}
