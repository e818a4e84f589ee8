/** The prompts for each entry type, in order. This module has no side effects. */
import type { EntryType } from '../../core/entry/entry';

/** `name` is `title` or a lowercase field name. */
type FieldStep = readonly [name: string, prompt: string, example: string];

/** The required fields for each entry type. Optional fields, such as section and priority, are edited in the file. */
export const FIELD_STEPS: Readonly<Record<EntryType, readonly FieldStep[]>> = {
  decision: [
    ['title', 'What was decided?', 'Store timestamps in UTC'],
    ['context', 'What problem prompted this?', 'Two services disagreed by an hour after a clock change'],
    ['rationale', 'Why this option?', 'UTC has no clock changes'],
    ['consequence', 'What are the consequences?', 'Local time is for display only'],
  ],
  learning: [
    ['title', 'What did you learn?', 'The build cache ignores environment variables'],
    ['context', 'What happened?', 'A release was built with the staging address'],
    ['lesson', 'What is the lesson?', 'Include every variable that affects the output in the cache key'],
    ['application', 'What will you do differently from now on?', 'New build steps declare their variables'],
  ],
  convention: [['title', 'What is the convention?', 'Error messages say what to do next']],
  task: [['title', 'What needs to be done?', 'Write the upgrade guide']],
};

/** Reads the field values that a keybinding or another extension passes to the command. Ignores any other data. */
export function parseFieldArguments(type: EntryType, argument: unknown): Readonly<Record<string, string>> {
  const names = [...FIELD_STEPS[type].map(([name]) => name), 'section', 'priority'];
  const pairs = Object.entries(argument ?? {}).filter(
    (pair): pair is [string, string] => names.includes(pair[0]) && typeof pair[1] === 'string',
  );
  return Object.fromEntries(pairs);
}
