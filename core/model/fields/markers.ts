/**
 * Pieces of field labels, such as `**Replaces`. Looking for one is a cheap way to rule out an entry without parsing it,
 * in SQL or in code. Indexes and vectors on users' disks were built with some of these, so those can't change.
 */

/** The cache has an index on this, so no other spelling of the label is recognized. */
export const REPLACES_MARKER = '**Replaces';

// These find only what ctx itself has written.
export const STATUS_MARKER = '**Status**: ';
export const SOURCE_MARKER = '**Source**: ';
export const RECORD_MARKER = '**Record**: ';
export const COPY_MARKER = '**Copied from';

/** A status can have many names, so only parsing rules it out. */
export const mayHaveField = (text: string, fieldName: string): boolean =>
  fieldName === 'replaces'
    ? text.includes(REPLACES_MARKER)
    : fieldName === 'status' || new RegExp(`\\*\\*${fieldName}`, 'i').test(text);

export const mayHaveAbout = (text: string): boolean => mayHaveField(text, 'about');

/** Finds the line that search indexes store with the title. */
export const findQuestionsLine = (text: string): string | undefined =>
  text.includes('**Questions**') ? /^\*\*Questions\*\*:.*$/m.exec(text)?.[0] : undefined;

// Stored vectors were computed with exactly these patterns.
export const EMBEDDED_FIELD_LABEL = /^\s*\*\*[^*\n]{1,60}(?::\*\*|\*\*:)/;
export const EMBEDDED_METADATA_LABEL = /^\s*\*\*(?:status|date|about|replaces|(?:not )?confirmed)(?::\*\*|\*\*:)/i;
export const EMBEDDED_SECTION_START = /^(?=\*\*[^*\n]{1,60}(?::\*\*|\*\*:)|#{2,6} )/m;
export const EMBEDDED_SOURCE_LABEL = /^\*\*Source/;
