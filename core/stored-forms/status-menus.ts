/** Removes a template's choices from an ADR's status as versions 0.9.0 to 0.12.0 did. See `record-readings.ts`. */

import { classifyStatusText } from '../model/fields/status';

/** Matches a sign that a status was chosen, such as `[x]`, or that a line tells a history, such as a date or "then". */
const CHOICE_OR_HISTORY = /[1-9→]|\[x\]|~~|\*\*|\b(?:then|now|later|but|was)\b/i;

/** Whether those versions took a line for a template's choices. */
function wasTakenForMenu(line: string): boolean {
  const menu = line.replace(/^[^:]{0,40}:\**/, '');
  const choices = menu.split(/[|/,·]| or /);
  if (choices.length < 3 || CHOICE_OR_HISTORY.test(menu)) return false;

  const stages = choices.map(classifyStatusText);
  // With only commas, "Proposed, Accepted, Deprecated" may be a history. Two obsolete statuses suggest a menu.
  const isList = /[|/·]| or /.test(menu) || stages.filter((stage) => stage === 'obsolete').length > 1;
  return isList && stages.includes('proposed') && stages.includes('obsolete');
}

export const removeMenusAsReleased = (text: string): string =>
  text
    .split('\n')
    .filter((line) => !wasTakenForMenu(line))
    .join('\n');
