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

interface Section {
  readonly line: string;
  readonly start: number;
  readonly level: number;
  /** The first status between the heading and the next one. */
  readonly status: Field | undefined;
}

function listSections(text: string, fields: readonly Field[]): Section[] {
  const statuses = fields.filter(({ key, valueStart }) => key === 'status' && !VERDICT.test(text.slice(valueStart)));
  const headings = text.includes('\n##') ? [...blankFencedCode(text).matchAll(/(?<=\n)(#{2,6}) .*/g)] : [];
  let next = 0;
  return headings.map(({ 0: line, 1: marks = '', index: start }, position) => {
    while ((statuses[next]?.span.start ?? Infinity) < start) next++;
    const isInSection = (statuses[next]?.span.start ?? Infinity) < (headings[position + 1]?.index ?? text.length);
    return { line, start, level: marks.length, status: isInSection ? statuses[next] : undefined };
  });
}

/**
 * Selects the sections with a title such as "Option B" or "Alternatives", and their subsections. Without such titles,
 * sections of one level that each have a status are options too, as "Kafka" and "SQS" may be.
 */
function selectOptions(sections: readonly Section[]): Section[] {
  let optionLevel = 0;
  const titled = sections.filter(({ line, level }) => {
    if (optionLevel === 0 || level <= optionLevel) optionLevel = startsOption(line) ? level : 0;
    return optionLevel !== 0;
  });
  if (titled.length > 0) return titled;

  const withStatus = sections.filter(({ status }) => status !== undefined);
  const siblings = withStatus.filter(({ level }) => level === withStatus[0]?.level);
  return siblings.length > 1 ? siblings : [];
}

/** An option's status is the first one in its section. */
export function findOptionStatuses(text: string, fields: readonly Field[]) {
  const sections = listSections(text, fields);
  const options = selectOptions(sections);
  const singleOptions = options.filter(({ line }) => !PLURAL_TITLE.test(line));

  const optionStatuses = new Set<Field>();
  for (const option of options) {
    const { line, start, status } = option;
    if (status === undefined) continue;
    // An entry's fields are usually below its text, so a lone status in the last section may be the entry's. It isn't
    // if it opens the section, follows another field on its line, or rejects the only option.
    const isOptionStatus =
      option !== sections.at(-1) ||
      optionStatuses.size > 0 ||
      status.gapBefore !== undefined ||
      text.slice(start + line.length, status.span.start).trim() === '' ||
      (option === singleOptions[0] && isRejection(status.value.split('\n', 1).join('')));
    if (isOptionStatus) optionStatuses.add(status);
  }

  return { optionStatuses, optionsStart: optionStatuses.size === 0 ? undefined : options[0]?.start };
}
