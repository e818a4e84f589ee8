/** Marks a line as test suite output, to distinguish it from the editor's output in the same console. */
export const SUITE_LINE = '@@suite ';
