/** The prompts for each entry type, in order. This module has no side effects. */

import type { EntryType } from '../../core/model/entry/entry';

/** `name` is `title` or a lowercase field name. */
type FieldStep = readonly [name: string, prompt: string, example?: string];

/**
 * The template's fields for each entry type. Other fields, such as section and priority, are edited in the file.
 */
export const FIELD_STEPS: Readonly<Record<EntryType, readonly FieldStep[]>> = {
  decision: [
    ['title', 'What was decided?'],
    ['context', 'Why? One sentence is enough'],
    ['decision', 'What exactly will you do? Optional'],
    ['rationale', 'Why this option? Optional'],
    ['consequence', 'What are the consequences? Optional'],
  ],
  learning: [
    ['title', 'What did you learn?'],
    ['context', 'What happened? One sentence is enough'],
    ['lesson', 'What is the lesson? Optional'],
    ['application', 'What will you do differently? Optional'],
  ],
  convention: [['title', 'What is the convention?', 'Error messages say what to do next']],
  task: [['title', 'What needs to be done?', 'Write the upgrade guide']],
};

export const getQuestion = (type: EntryType, field: string): string =>
  FIELD_STEPS[type].find(([name]) => name === field)?.[1] ?? '';

/** The placeholder for the Questions field, which a quick fix adds. */
export const QUESTIONS_PROMPT = 'What question does this entry answer?';

/** Reads the field values that a keybinding or another extension passes to the command. Ignores any other data. */
export function parseFieldArguments(type: EntryType, argument: unknown): Readonly<Record<string, string>> {
  const names = [...FIELD_STEPS[type].map(([name]) => name), 'section', 'priority'];
  const pairs = Object.entries(argument ?? {}).filter(
    (pair): pair is [string, string] => names.includes(pair[0]) && typeof pair[1] === 'string',
  );
  return Object.fromEntries(pairs);
}
