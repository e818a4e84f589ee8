/** The questions for each type of entry, in order. Pure. */
import type { EntryType } from '../../core/entry';

/** The name is `title`, or that of a field in the file in lower case. */
type FieldStep = readonly [name: string, prompt: string, example: string];

/** The texts that readers need. People write a section or a priority in the file. */
export const FIELD_STEPS: Readonly<Record<EntryType, readonly FieldStep[]>> = {
  decision: [
    ['title', 'What was decided?', 'Store timestamps in UTC'],
    ['context', 'Why was a decision necessary?', 'Two services disagreed by an hour after a clock change'],
    ['rationale', 'Why this and not something else?', 'UTC has no clock changes'],
    ['consequence', 'What follows from it?', 'Local time is for display only'],
  ],
  learning: [
    ['title', 'What was learned?', 'The build cache ignores environment variables'],
    ['context', 'What happened?', 'A release was built with the staging address'],
    ['lesson', 'What is the lesson?', 'Name every variable that changes the output in the cache key'],
    ['application', 'What will you do differently from now on?', 'New build steps declare their variables'],
  ],
  convention: [['title', 'What is the convention?', 'Error messages say what to do next']],
  task: [['title', 'What is there to do?', 'Write the upgrade guide']],
};

/** Reads the values that a keybinding or another extension passes to the command. Ignores everything else. */
export function givenValues(type: EntryType, argument: unknown): Readonly<Record<string, string>> {
  const names = [...FIELD_STEPS[type].map(([name]) => name), 'section', 'priority'];
  const pairs = Object.entries(argument ?? {}).filter(
    (pair): pair is [string, string] => names.includes(pair[0]) && typeof pair[1] === 'string',
  );
  return Object.fromEntries(pairs);
}
