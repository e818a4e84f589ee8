/** Tells the status of an option that an entry compares from the entry's own status. */

import { blankFencedCode } from '../../base/code-fence';
import type { Field } from './fields';
import { isRejection } from './status-kinds';

const HEADING = /^(#{2,6}) (.*)/;
const OPTION_TITLE =
  /^\W*(?:\d+\W+)?(?:(?:considered|other|rejected|pros and cons of the) )?(?:options?|alternatives?|candidates?|approach|variante?)(?!\p{L})/iu;
/** The statuses that ctx sets are always the entry's. */
const VERDICT = /^(?:Retired(?: on |, )|Superseded by \()/i;

export const startsOption = (line: string): boolean => OPTION_TITLE.test(HEADING.exec(line)?.[2]?.slice(0, 100) ?? '');

/** Matches the title of a section that lists several options. */
const PLURAL_TITLE = /(?:option|alternative|candidate)s\b/i;

/** An option's status is the first one below its heading, or below a subheading of a section such as "Alternatives". */
export function findOptionStatuses(text: string, fields: readonly Field[]) {
  const statuses = fields.filter(({ key, valueStart }) => key === 'status' && !VERDICT.test(text.slice(valueStart)));
  const headings = text.includes('\n##') ? [...blankFencedCode(text).matchAll(/(?<=\n)(#{2,6}) .*/g)] : [];

  const optionStatuses = new Set<Field>();
  let optionsStart: number | undefined;
  let optionLevel = 0;
  let optionCount = 0;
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
    const isOneOption = !PLURAL_TITLE.test(line);
    if (isOneOption) optionCount++;
    const end = headings[position + 1]?.index;
    if (status === undefined || status.span.start >= (end ?? text.length)) continue;

    // An entry's fields are usually below its text, so a lone status in the last section may be the entry's. It isn't
    // if it opens the section, or rejects the only option.
    const isOptionStatus =
      end !== undefined ||
      optionStatuses.size > 0 ||
      text.slice(index + line.length, status.span.start).trim() === '' ||
      (isOneOption && optionCount === 1 && isRejection(status.value.split('\n', 1).join('')));
    if (isOptionStatus) optionStatuses.add(status);
  }

  return { optionStatuses, optionsStart: optionStatuses.size === 0 ? undefined : optionsStart };
}
