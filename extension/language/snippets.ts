/** Entry templates, as snippets with a tab stop for each missing value. This module has no side effects. */

import { isPlaceholder } from '../../core/model/context-files/fields';
import type { ContextEntry, EntryInput, Splice } from '../../core/model/context-files/model';
import { listTemplateFields, listAskedFields } from '../../core/model/fields/field-table';
import { renderField } from '../../core/model/fields/labels';
import { STATUS_MARKER } from '../../core/model/fields/markers';
import { FIELD_STEPS } from '../common/field-prompts';

/** Private-use characters that mark the position of a field's tab stop. These characters don't occur in real files. */
const STOP_START = '\uE000';
const STOP_END = '\uE001';
const TAB_STOP = new RegExp(`${STOP_START}(\\w+)${STOP_END}`, 'g');

/** Creates an input with placeholders for missing values. {@link toSnippet} turns its rendered text into a snippet. */
export function createEmptyInput(
  base: Pick<EntryInput, 'type' | 'id' | 'date'>,
  values: Readonly<Record<string, string>>,
): EntryInput {
  const fieldValues = Object.fromEntries(
    FIELD_STEPS[base.type].map(([name]) => [name, values[name] ?? `${STOP_START}${name}${STOP_END}`]),
  );
  const { title = '', ...fields } = fieldValues;
  return { ...base, title, fields };
}

const escapeSnippet = (text: string): string => text.replaceAll(/[$}\\]/g, String.raw`\$&`);

/**
 * Returns a field's prompt in brackets. The brackets mark the text as a placeholder, so it can't be shared by mistake.
 */
function formatFieldPrompt(type: ContextEntry['type'], name: string): string {
  const [, prompt = name] = FIELD_STEPS[type].find(([field]) => field === name) ?? [];
  return `[${prompt}]`;
}

/** @returns a snippet in VS Code and Language Server Protocol syntax */
export function toSnippet(type: ContextEntry['type'], rendered: string): string {
  let stopCount = 0;
  const snippet = escapeSnippet(rendered).replaceAll(
    TAB_STOP,
    (_, name: string) => `\${${++stopCount}:${escapeSnippet(formatFieldPrompt(type, name))}}`,
  );
  // The status is the last stop, because it rarely changes.
  return snippet.replace(`\n${STATUS_MARKER}Accepted`, `\n${STATUS_MARKER}\${${stopCount + 1}:Accepted}`);
}

/** Converts a rendered input to plain text, for editors that don't support snippets. */
export const toPlainTemplate = (type: ContextEntry['type'], rendered: string): string =>
  rendered.replaceAll(TAB_STOP, (_, name: string) => formatFieldPrompt(type, name));

/** Lists required fields that are missing or still contain a placeholder. */
export function findIncompleteFields(entry: ContextEntry): readonly string[] {
  const filledFields = new Set(entry.fields.filter(({ value }) => !isPlaceholder(value)).map(({ key }) => key));
  return listAskedFields(entry.type).filter((name) => !filledFields.has(name));
}

export const renderEmptyField = (name: string): string => renderField(name, STOP_START + name + STOP_END);

/** Builds edits that insert each missing required field in its usual position. */
export function findMissingFields(entry: ContextEntry): Splice[] {
  const fieldOrder = listTemplateFields(entry.type);
  const names = entry.fields.map(({ key }) => key);
  const insertions = new Map<number, string[]>();
  for (const name of listAskedFields(entry.type).filter((field) => !names.includes(field))) {
    const previousField = entry.fields.findLast(
      (_, index) => fieldOrder.indexOf(names[index] ?? '') < fieldOrder.indexOf(name),
    );
    const offset = previousField?.span.end ?? entry.span.end;
    insertions.set(offset, [...(insertions.get(offset) ?? []), name]);
  }
  return [...insertions].map(([offset, missing]) => ({
    span: { start: offset, end: offset },
    text: missing.map((name) => `\n\n${renderEmptyField(name)}`).join(''),
  }));
}
