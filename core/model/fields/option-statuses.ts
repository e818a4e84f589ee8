/** Tells the status of an option that an entry compares from the entry's own status. */

import { blankFencedCode } from '../../base/code-fence';
import type { Field } from './fields';

const HEADING = /^(#{2,6}) (.*)/;
const OPTION_TITLE =
  /^\W*(?:\d+\W+)?(?:(?:considered|other|rejected|pros and cons of the) )?(?:options?|alternatives?|candidates?|approach|variante?)(?!\p{L})/iu;
/** The statuses that ctx sets are always the entry's. */
const VERDICT = /^(?:Retired(?: on |, )|Superseded by \()/i;

export const startsOption = (line: string): boolean => OPTION_TITLE.test(HEADING.exec(line)?.[2]?.slice(0, 100) ?? '');

/** An option's status is the first one below its heading, or below a subheading of a section such as "Alternatives". */
export function findOptionStatuses(text: string, fields: readonly Field[]) {
  const statuses = fields.filter(({ key, valueStart }) => key === 'status' && !VERDICT.test(text.slice(valueStart)));
  const headings = text.includes('\n##') ? [...blankFencedCode(text).matchAll(/(?<=\n)(#{2,6}) .*/g)] : [];

  const optionStatuses = new Set<Field>();
  let optionsStart: number | undefined;
  let optionLevel = 0;
  let next = 0;
  for (const [position, heading] of headings.entries()) {
    const [line, marks = ''] = heading;
    const { index } = heading;
    const level = marks.length;
    if (optionLevel === 0 || level <= optionLevel) optionLevel = startsOption(line) ? level : 0;
    if (optionLevel === 0) continue;

    optionsStart ??= index;
    while ((statuses[next]?.span.start ?? Infinity) < index) next++;
    const status = statuses[next];
    // ctx adds the entry's fields below its text, so a lone status in the last section may be the entry's.
    const end = headings[position + 1]?.index ?? (optionStatuses.size === 0 ? index : text.length);
    if (status !== undefined && status.span.start < end) optionStatuses.add(status);
  }

  return { optionStatuses, optionsStart: optionStatuses.size === 0 ? undefined : optionsStart };
}
