/** Finds problems in a `.context` file, for the extension and `ctx doctor`. */

import type { OpaqueBlock } from '../../base/blocks';
import { listTemplateFields } from '../fields/field-table';
import { parseEntryText } from '../fields/parse';
import { hasExplanation, omitGroupLabels } from './completeness';
import { findEntryHeadings } from './entry-headings';
import { parseContent } from './entry-input';
import { isPlaceholder } from './fields';
import { findEntryTails } from './loose-sections';
import type { ContextDocument, ContextEntry, Problem } from './model';
import { type Outline, buildOutline, isInside } from './outline';
import { hasHeadingEntries } from './parse';
import { formatJoinAdvice } from './section-notes';
import { findUnparsedText, createProblem, FORMAT_HINTS } from './unparsed-text';

/** Reports placeholders such as "TBD", and an entry that has only a title. */
function findEntryProblems({ type, title, titleSpan, fields, content }: ContextEntry): Problem[] {
  // Only the standard fields are checked. Under the author's own label, as in "**Cons**: none", a short answer is fine.
  const templateFields = omitGroupLabels(type, fields).filter(({ key }) =>
    [...listTemplateFields(type), 'questions'].includes(key),
  );
  const labeledValues = [
    { label: 'The title', value: title, span: titleSpan },
    ...templateFields.map(({ name, value, span }) => ({ label: `**${name}**`, value, span })),
  ];

  const problems = labeledValues
    .filter(({ value }) => isPlaceholder(value))
    .map(({ label, value, span }) =>
      createProblem('placeholder', `${label} is ${value === '' ? 'empty' : `a placeholder ("${value}")`}.`, span),
    );
  // A placeholder already shows where the sentence goes, so it isn't also reported as missing.
  if (problems.length > 0) return problems;

  if (!hasHeadingEntries(type) || hasExplanation({ type, ...parseContent(type, content) })) return [];
  return [createProblem('missing-field', `This ${type} has only a title. Add a sentence that explains it.`, titleSpan)];
}

/** Matches the keys of labels that people use for `Replaces`, such as `Supersedes`. */
const REPLACES_KEY = /^(?:replace|super[sc]ede)s?$/;
/** Matches an entry's ID in parentheses, which is how a reference starts: `(shop/0190f3c2)`. */
const REFERENCE_START = /^\([\w.:/-]+\)/;

/** Reports a reference to a replaced entry under a label that readers don't look for. */
function findLabelProblems({ content, titleSpan }: ContextEntry): Problem[] {
  const field = parseEntryText(content).fields.find(
    ({ name, key, value }) => name !== 'Replaces' && REPLACES_KEY.test(key) && REFERENCE_START.test(value),
  );
  if (field === undefined) return [];
  const message = `ctx ignores **${field.name}**, so the older entry stays current. Change the label to "Replaces".`;
  return [createProblem('misspelled-field', message, titleSpan)];
}

/** Reports duplicate entries: those that share an ID, and those that have no ID but share a heading. */
function findDuplicateProblems(entries: readonly ContextEntry[]): Problem[] {
  const seenKeys = new Set<string>();
  const problems: Problem[] = [];
  for (const { type, id, date, title, titleSpan } of entries) {
    const key = id === undefined ? `heading ${date ?? ''} ${title}` : `id ${id}`;
    if (!seenKeys.has(key)) {
      seenKeys.add(key);
      continue;
    }

    const detail =
      id === undefined
        ? 'has the same heading, so both would be shared as one entry. Change one of the titles.'
        : `has the ID ${id}. Remove the ID comment from the copy.`;
    problems.push(createProblem('duplicate-id', `Another ${type} in this file ${detail}`, titleSpan));
  }
  return problems;
}

/** Reports entry headings with a missing or invalid date, because those entries can't be sorted. */
function findDateProblems({ type }: ContextDocument, text: string, outline: Outline): Problem[] {
  const headings = hasHeadingEntries(type) ? findEntryHeadings(text, type, outline) : [];
  return headings
    .filter(({ date }) => date === undefined)
    .map(({ heading, writtenDate }) => {
      const detail =
        writtenDate === undefined ? 'This heading has no date.' : `The date ${writtenDate} does not exist.`;
      return createProblem('malformed-heading', `${detail} Use ${FORMAT_HINTS[type]}.`, heading);
    });
}

const findUnclosedBlockProblems = (blocks: readonly OpaqueBlock[]): Problem[] =>
  blocks
    .filter(({ isClosed }) => !isClosed)
    .map((block) =>
      block.kind === 'code'
        ? createProblem(
            'unclosed-fence',
            'This code fence is never closed, so everything below it is treated as code.',
            block,
          )
        : createProblem('unclosed-comment', 'This comment is never closed, so everything below it is hidden.', block),
    );

/**
 * Reports text that belongs to no entry. A section that was typed into an entry, but whose heading ends that entry,
 * gets advice of its own, in place of what {@link findUnparsedText} says about it.
 * @param headingProblems are reported too, unless they are in such a section
 */
function findUnreadText(
  document: ContextDocument,
  text: string,
  outline: Outline,
  headingProblems: readonly Problem[] = [],
): Problem[] {
  const tails = [...findEntryTails(document, text, outline).values()];
  const spans = tails.flatMap(({ sections }) => sections.map(({ heading, end }) => ({ start: heading.start, end })));
  const sectionProblems = tails.flatMap(({ level, sections }) => {
    const message = `This section isn't part of the ${document.type} above it, because its heading ends that entry. ${formatJoinAdvice(level, 1)}`;
    return sections.map(({ heading }) => createProblem('loose-section', message, heading));
  });

  const otherProblems = [...headingProblems, ...findUnparsedText(document, text, outline)].filter(
    ({ span }) => !isInside(span.start, spans),
  );
  return [...sectionProblems, ...otherProblems];
}

const sortByPosition = (problems: readonly Problem[]): Problem[] =>
  problems.toSorted((a, b) => a.span.start - b.span.start);

const CONFLICT_MESSAGE =
  'Unresolved merge conflict. Keep the correct text and delete the <<<<<<<, ======= and >>>>>>> lines.';

/** Returns all of a file's problems, from top to bottom. */
export function diagnose(document: ContextDocument, text: string, outline = buildOutline(text)): Problem[] {
  const { conflicts, entries } = document;
  return sortByPosition([
    ...conflicts.map(({ start, markerSize }) =>
      createProblem('conflict', CONFLICT_MESSAGE, { start, end: start + markerSize }),
    ),
    ...entries.flatMap(findEntryProblems),
    ...entries.flatMap(findLabelProblems),
    ...findDuplicateProblems(entries),
    ...findUnclosedBlockProblems(outline.opaqueBlocks),
    ...findUnreadText(document, text, outline, findDateProblems(document, text, outline)),
  ]);
}

/**
 * Returns the problems that hide text from readers: {@link findUnreadText} results and unclosed blocks outside list
 * items.
 */
export function findHiddenTextProblems(document: ContextDocument, text: string, outline: Outline): Problem[] {
  const unclosedBlockProblems = findUnclosedBlockProblems(outline.opaqueBlocks.filter(({ depth }) => depth === 0));
  return sortByPosition([...unclosedBlockProblems, ...findUnreadText(document, text, outline)]);
}
