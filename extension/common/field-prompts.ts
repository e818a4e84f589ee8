/** The prompts for each entry type, in order. This module has no side effects. */

import type { EntryType } from '../../core/model/entry/entry';
import { mapEntryTypes } from '../../core/model/entry/entry-types';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { INPUT_FIELDS, listInputFields, listTextFields } from '../../core/model/fields/field-table';

/** `name` is `title` or a lowercase field name. */
type FieldStep = readonly [name: string, prompt: string, example?: string];

const TITLE_STEPS: Readonly<Record<EntryType, FieldStep>> = {
  decision: ['title', 'What was decided?'],
  learning: ['title', 'What did you learn?'],
  convention: ['title', 'What is the convention?', 'Error messages say what to do next'],
  task: ['title', 'What needs to be done?', 'Write the upgrade guide'],
};

/** The title, and the fields that have a prompt in `field-table.ts`. Other fields are edited in the file. */
export const FIELD_STEPS = mapEntryTypes((type): readonly FieldStep[] => {
  const steps = [TITLE_STEPS[type]];
  for (const { name, prompt } of listInputFields(type)) {
    if (prompt !== undefined) steps.push([name, prompt]);
  }
  return steps;
});

export const getQuestion = (type: EntryType, field: string): string =>
  FIELD_STEPS[type].find(([name]) => name === field)?.[1] ?? '';

/** The placeholder for the Questions field, which a quick fix adds. */
export const QUESTIONS_PROMPT = 'What question does this entry answer?';

interface FieldArguments {
  readonly values: Readonly<Record<string, string>>;
  /** Names the arguments that weren't used. */
  readonly warning: string | undefined;
}

/** Reads the field values that a keybinding or another extension passes to the command. */
export function parseFieldArguments(type: EntryType, argument: unknown): FieldArguments {
  const placements = INPUT_FIELDS.filter(({ role }) => role === 'placement').map(({ name }) => name);
  const acceptedNames = ['title', ...listTextFields(type), ...placements];
  const values: Record<string, string> = {};
  const ignoredNames: string[] = [];
  for (const [name, value] of Object.entries(argument ?? {})) {
    if (acceptedNames.includes(name) && typeof value === 'string') values[name] = value;
    else if (value !== undefined) ignoredNames.push(name);
  }

  // A menu passes its row or its file, which isn't meant as an entry's text.
  const isPartOfEntry = (name: string): boolean =>
    name === 'title' || name === 'body' || INPUT_FIELDS.some((field) => field.name === name);
  const isForEntry = Object.keys(argument ?? {}).some(isPartOfEntry);
  if (!isForEntry || ignoredNames.length === 0) return { values, warning: undefined };
  const ignored = toSingleLine(ignoredNames.join(', '));
  return { values, warning: `Ignored arguments: ${ignored}. This command takes text for ${acceptedNames.join(', ')}.` };
}
