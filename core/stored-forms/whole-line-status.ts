/** Recognizes the removals that 0.14.0 and earlier shared, which knew only one field on a line. */

import { setStatusField } from '../model/fields/edit';
import { readSharedText } from '../model/fields/parse';

/** Returns the texts that setting a status may have given, today's first. */
export const listTextsWithStatus = (content: string, status: string): string[] => [
  setStatusField(content, status),
  setStatusField(content, status, (text) => readSharedText(text, { isOnePerLine: true })),
];
