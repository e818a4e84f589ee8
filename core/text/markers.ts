/** The substrings by which SQL and fast paths narrow their candidates, without parsing them. */

/** The cache has a released index on this, so no other spelling of the label counts. */
export const REPLACES_MARKER = '**Replaces';

// These find only what ctx itself has written.
export const STATUS_MARKER = '**Status**: ';
export const SOURCE_MARKER = '**Source**: ';
export const RECORD_MARKER = '**Record**: ';
export const COPY_MARKER = '**Copied from';

export const mayHaveAbout = (text: string): boolean => /\*\*about/i.test(text);
