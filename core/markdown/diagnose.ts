/** Finds problems in a `.context` file, for the editor and `ctx doctor`. Pure. */
import { typeFacts } from '../entry/entry-types';
import type { OpaqueBlock } from './blocks';
import { entryHeadings } from './entry-headings';
import { capitalized, fieldKey, isPlaceholder } from './fields';
import type { ContextDocument, ContextEntry, Problem } from './model';
import { notRead, problem, WELL_FORMED } from './unparsed-text';
import { type Outline, outlineOf } from './outline';
import { hasHeadingEntries } from './parse';

function entryProblems({ type, title, titleSpan, fields }: ContextEntry): Problem[] {
  const named = new Set(fields.map(({ name }) => fieldKey(name)));
  // An imported record is as complete as its authors wanted.
  const required = named.has('source') ? [] : typeFacts(type).required;
  const missing = required.filter((field) => !named.has(field));
  const texts = [
    { what: 'The title', value: title, span: titleSpan },
    ...fields.map(({ name, value, span }) => ({ what: `**${name}**`, value, span })),
  ];
  return [
    ...texts
      .filter(({ value }) => isPlaceholder(value))
      .map(({ what, value, span }) =>
        problem('placeholder', `${what} is ${value === '' ? 'empty' : `a placeholder ("${value}")`}.`, span),
      ),
    ...missing.map((field) => problem('missing-field', `This ${type} has no **${capitalized(field)}**.`, titleSpan)),
  ];
}

/** Entries that cannot be distinguished: they have the same id or, without ids, the same heading. */
function duplicates(entries: readonly ContextEntry[]): Problem[] {
  const seen = new Set<string>();
  return entries.flatMap(({ type, id, date, title, titleSpan }) => {
    const key = id === undefined ? `heading ${date ?? ''} ${title}` : `id ${id}`;
    if (!seen.has(key)) {
      seen.add(key);
      return [];
    }
    const what =
      id === undefined
        ? 'has the same heading, so both would be shared as one. Change one title.'
        : `has the id ${id}. Remove the comment from the copy.`;
    return [problem('duplicate-id', `Another ${type} here ${what}`, titleSpan)];
  });
}

/** Headings of entries whose date does not exist or is missing, so that nobody can order them. */
function undated({ type }: ContextDocument, text: string, outline: Outline): Problem[] {
  const headings = hasHeadingEntries(type) ? entryHeadings(text, type, outline) : [];
  return headings
    .filter(({ date }) => date === undefined)
    .map(({ heading, written }) => {
      const what = written === undefined ? 'This heading has no date.' : `The date ${written} does not exist.`;
      return problem('malformed-heading', `${what} Write ${WELL_FORMED[type]}.`, heading);
    });
}

const unclosed = (blocks: readonly OpaqueBlock[]): Problem[] =>
  blocks
    .filter(({ closed }) => !closed)
    .map((block) =>
      block.kind === 'code'
        ? problem('unclosed-fence', 'This code fence never ends: everything below it is code.', block)
        : problem('unclosed-comment', 'This comment never ends: everything below it is hidden.', block),
    );

const inOrder = (problems: readonly Problem[]): Problem[] => problems.toSorted((a, b) => a.span.start - b.span.start);

const CONFLICT = 'Two branches changed this. Keep what holds, and delete the lines with <<<<<<<, ======= and >>>>>>>.';

export function diagnose(document: ContextDocument, text: string, outline = outlineOf(text)): Problem[] {
  const { conflicts, entries } = document;
  return inOrder([
    ...conflicts.map(({ start }) => problem('conflict', CONFLICT, { start, end: start + '<<<<<<<'.length })),
    ...entries.flatMap(entryProblems),
    ...duplicates(entries),
    ...undated(document, text, outline),
    ...unclosed(outline.opaque),
    ...notRead(document, text, outline),
  ]);
}

/** The problems because of which readers miss something: {@link notRead}, and what never ends outside list items. */
export function hidingProblems(document: ContextDocument, text: string, outline: Outline): Problem[] {
  const open = unclosed(outline.opaque.filter(({ depth }) => depth === 0));
  return inOrder([...open, ...notRead(document, text, outline)]);
}
