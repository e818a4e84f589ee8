/** The help of `ctx add`, and the options that only one type of entry has. `field-table.ts` has those for fields. */

import { hasHeadingEntries } from '../../../core/model/context-files/parse';
import type { EntryType } from '../../../core/model/entry/entry';
import { renderField } from '../../../core/model/fields/labels';

interface TypeHelp {
  readonly description: string;
  readonly flags?: readonly (readonly [flag: string, help: string])[];
  readonly example: string;
}

export const TYPE_HELP: Readonly<Record<EntryType, TypeHelp>> = {
  decision: {
    description: 'Record a decision and its rationale',
    flags: [
      [
        '--adr',
        'Write it as the next ADR (default if there are ADRs and no .context). A whole document is only numbered and linked',
      ],
      ['--no-adr', 'Write it in .context'],
      ['--adr-folder <folder>', 'Write it as the next ADR in this folder'],
    ],
    example: '"Store timestamps in UTC" -m "UTC has no clock changes"',
  },
  learning: {
    description: 'Record a lesson learned',
    example: `"A closed laptop keeps its sockets open" \\
      -m "Only a missed heartbeat reveals a dead peer" --share`,
  },
  convention: {
    description: 'Record a convention that the project follows',
    example: '"End duration names with the unit" --section Naming',
  },
  task: {
    description: 'Add a task',
    example: '"Rotate the signing key" --section Security --priority high',
  },
};

const SENTENCE_HELP = `
A title and one sentence are enough: use -m, or any one field. With only a
title, asks for the fields in a terminal. In .context, headings move down to fit
below the entry's own, so "## Rollout" becomes "### Rollout".
`;

const COMMON_HELP = `
Input formats (options override fields from the file):
  --file       Markdown: "# Title", then any text. Sections, and labeled
               paragraphs such as "${renderField('context', '…')}", are optional
  --json-file  {"title": "…", "context": "…"} (keys match the option names)

Exit codes:
  0   Saved
  64  Invalid options
  65  The text is missing or a placeholder, the editor was canceled, or the
      entry wasn't shared because it may contain a secret
  73  The file can't be written
  75  Saved and queued, but not shared yet`;

/** @param commandLine the words that start the command, such as `ctx add decision` */
export function formatAddHelp(type: EntryType, commandLine: string): string {
  const intro = hasHeadingEntries(type) ? SENTENCE_HELP : '';
  return `${intro}${COMMON_HELP}\n\nExample:\n  $ ${commandLine} ${TYPE_HELP[type].example}`;
}
