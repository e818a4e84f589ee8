/** Finds problems in a `.context` file, for the extension and `ctx doctor`. No I/O. */
import { getTypeInfo } from '../entry/entry-types';
import type { OpaqueBlock } from './blocks';
import { findEntryHeadings } from './entry-headings';
import { capitalize, fieldKey, isPlaceholder } from './fields';
import type { ContextDocument, ContextEntry, Problem } from './model';
import { findUnparsedText, createProblem, WELL_FORMED } from './unparsed-text';
import { type Outline, buildOutline } from './outline';
import { hasHeadingEntries } from './parse';

function entryProblems({ type, title, titleSpan, fields }: ContextEntry): Problem[] {
  const named = new Set(fields.map(({ name }) => fieldKey(name)));
  // Don't require fields in imported records.
  const required = named.has('source') ? [] : getTypeInfo(type).required;
  const missing = required.filter((field) => !named.has(field));
  const texts = [
    { what: 'The title', value: title, span: titleSpan },
    ...fields.map(({ name, value, span }) => ({ what: `**${name}**`, value, span })),
  ];
  return [
    ...texts
      .filter(({ value }) => isPlaceholder(value))
      .map(({ what, value, span }) =>
        createProblem('placeholder', `${what} is ${value === '' ? 'empty' : `a placeholder ("${value}")`}.`, span),
      ),
    ...missing.map((field) =>
      createProblem('missing-field', `This ${type} has no **${capitalize(field)}**.`, titleSpan),
    ),
  ];
}

/** Reports duplicate entries: those that share an ID, and those that have no ID but share a heading. */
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
        ? 'has the same heading, so both would be shared as one entry. Change one of the titles.'
        : `has the ID ${id}. Remove the ID comment from the copy.`;
    return [createProblem('duplicate-id', `Another ${type} in this file ${what}`, titleSpan)];
  });
}

/** Reports entry headings with a missing or invalid date, because those entries can't be sorted. */
function undated({ type }: ContextDocument, text: string, outline: Outline): Problem[] {
  const headings = hasHeadingEntries(type) ? findEntryHeadings(text, type, outline) : [];
  return headings
    .filter(({ date }) => date === undefined)
    .map(({ heading, written }) => {
      const what = written === undefined ? 'This heading has no date.' : `The date ${written} does not exist.`;
      return createProblem('malformed-heading', `${what} Use ${WELL_FORMED[type]}.`, heading);
    });
}

const unclosed = (blocks: readonly OpaqueBlock[]): Problem[] =>
  blocks
    .filter(({ closed }) => !closed)
    .map((block) =>
      block.kind === 'code'
        ? createProblem(
            'unclosed-fence',
            'This code fence is never closed, so everything below it is treated as code.',
            block,
          )
        : createProblem('unclosed-comment', 'This comment is never closed, so everything below it is hidden.', block),
    );

const inOrder = (problems: readonly Problem[]): Problem[] => problems.toSorted((a, b) => a.span.start - b.span.start);

const CONFLICT = 'Unresolved merge conflict. Keep the correct text and delete the <<<<<<<, ======= and >>>>>>> lines.';

export function diagnose(document: ContextDocument, text: string, outline = buildOutline(text)): Problem[] {
  const { conflicts, entries } = document;
  return inOrder([
    ...conflicts.map(({ start }) => createProblem('conflict', CONFLICT, { start, end: start + '<<<<<<<'.length })),
    ...entries.flatMap(entryProblems),
    ...duplicates(entries),
    ...undated(document, text, outline),
    ...unclosed(outline.opaque),
    ...findUnparsedText(document, text, outline),
  ]);
}

/**
 * Returns the problems that hide text from readers: {@link findUnparsedText} results and unclosed blocks outside list
 * items.
 */
export function findHiddenTextProblems(document: ContextDocument, text: string, outline: Outline): Problem[] {
  const open = unclosed(outline.opaque.filter(({ depth }) => depth === 0));
  return inOrder([...open, ...findUnparsedText(document, text, outline)]);
}
