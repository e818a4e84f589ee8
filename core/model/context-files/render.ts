/**
 * Renders an entry as Markdown for its `.context` file (docs/reference/protocol/client-files.md#project-directory),
 * with no trailing newline.
 */

import type { EntryType } from '../entry/entry';
import { listTemplateFields } from '../fields/field-table';
import { renderField, toFieldKey } from '../fields/labels';
import { readBodyFields } from './body-fields';
import { renderIdComment } from './comments';
import type { EntryInput } from './model';
import { hasHeadingEntries } from './parse';

/** Escapes a trailing `#`, which Markdown would treat as the heading's closing sequence. */
export const escapeTitle = (title: string): string => title.replace(/(^|\s)(#+)$/, '$1\\$2');

export const unescapeTitle = (title: string): string => title.replace(/\\(#+)$/, '$1');

function renderHeadingEntry({ type, title, date, id, body, isWholeText, fields: inputFields }: EntryInput): string {
  const standardFields = listTemplateFields(type);
  const needsStatus =
    type === 'decision' &&
    isWholeText !== true &&
    !readBodyFields(type, body).some(({ name }) => toFieldKey(name) === 'status');
  const fields: Readonly<Record<string, string>> = needsStatus ? { status: 'Accepted', ...inputFields } : inputFields;
  const customFields = Object.keys(fields).filter((name) => !standardFields.includes(name));

  const paragraphs = [`## [${date}] ${escapeTitle(title)}`, renderIdComment(id)];
  if (body !== undefined) paragraphs.push(body);
  for (const name of [...standardFields, ...customFields]) {
    const value = fields[name];
    if (value !== undefined) paragraphs.push(renderField(name, value));
  }
  return paragraphs.join('\n\n');
}

function renderBullet({ type, title, date, id, body, priority }: EntryInput, bullet: string): string {
  const tags = [`#added:${date}`];
  if (priority !== undefined) tags.unshift(`#priority:${priority}`);

  const lineParts = type === 'task' ? [bullet, '[ ]', title, ...tags] : [bullet, title];
  const indentedBody = body === undefined ? '' : `\n\n${body.replaceAll(/^(?=.)/gm, '  ')}`;
  return [...lineParts, renderIdComment(id)].join(' ') + indentedBody;
}

/**
 * Renders an input.
 * @param bullet the marker used by the target list
 */
export function renderInput(input: EntryInput, bullet = '-'): string {
  return hasHeadingEntries(input.type) ? renderHeadingEntry(input) : renderBullet(input, bullet);
}

/**
 * Templates for new `.context` files. Each template explains the format inside a comment, so that its example isn't
 * parsed as an entry.
 */
const TEMPLATES: Readonly<Record<EntryType, string>> = {
  decision: `# Decisions

<!--
Decisions and their rationale, newest first. Run "ctx add decision", or use this format with --- between entries:

## [YYYY-MM-DD-HHMMSS] Title

**Status**: Accepted

**Context**: why a decision was needed

**Decision**: what was decided

**Rationale**: why this option was chosen

**Consequence**: the resulting benefits and drawbacks
-->
`,
  learning: `# Learnings

<!--
Lessons learned, newest first. Run "ctx add learning", or use this format:

## [YYYY-MM-DD-HHMMSS] Title

**Context**: what happened

**Lesson**: what you learned

**Application**: what to do differently from now on
-->
`,
  convention: `# Conventions

<!--
Project conventions, one list item each, under a "## Section" heading. Run "ctx add convention" to add one.
-->
`,
  task: `# Tasks

<!--
Tasks, one list item each, under a "### Section" heading. Run "ctx add task" to add one.
[ ] open, [x] done, [-] skipped. Tags such as #priority:high are not included when a task is shared.
-->
`,
};

export const getFileTemplate = (type: EntryType): string => TEMPLATES[type];
