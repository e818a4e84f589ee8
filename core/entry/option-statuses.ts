/** Tells the status of an option that an entry compares from the entry's own status. No I/O. */
import { blankFencedCode } from '../base/code-fence';

const HEADING = /^(#{2,6}) (.*)/;
const OPTION_TITLE =
  /^\W*(?:\d+\W+)?(?:(?:considered|other|rejected|pros and cons of the) )?(?:options?|alternatives?|candidates?|approach|variante?)(?!\p{L})/iu;
/** Excludes the statuses that ctx sets, which are always the entry's. */
const STATUS_LABEL = /^\*\*status(?:\*\*:|:\*\*)(?! (?:Retired(?: on |, )|Superseded by \())/i;
const LABEL_MASK = '**Option';

interface OptionStatuses {
  /** The text with the options' `**Status**` labels renamed. Offsets don't change. */
  readonly maskedText: string;
  /** Where the first option starts, if any option has a status. */
  readonly optionsStart?: number | undefined;
}

export function startsOption(line: string): boolean {
  const title = HEADING.exec(line)?.[2];
  return title !== undefined && OPTION_TITLE.test(title.slice(0, 100));
}

/** An option's status is the first one below its heading, or below a subheading of a section such as "Alternatives". */
export function maskOptionStatuses(text: string): OptionStatuses {
  if (!text.includes('\n##')) return { maskedText: text };
  const lines = text.split('\n');
  const statusLines: number[] = [];
  let optionLevel = 0;
  let firstOption = -1;
  let lastHeading = -1;
  for (const [index, line] of blankFencedCode(text).split('\n').entries()) {
    const level = HEADING.exec(line)?.[1]?.length;
    if (level !== undefined) {
      lastHeading = index;
      if (optionLevel === 0 || level <= optionLevel) optionLevel = index > 0 && startsOption(line) ? level : 0;
      if (optionLevel !== 0 && firstOption === -1) firstOption = index;
    } else if (optionLevel !== 0 && (statusLines.at(-1) ?? -1) < lastHeading && STATUS_LABEL.test(line))
      statusLines.push(index);
  }
  // ctx adds the entry's fields below its text, so a lone status in the last section may be the entry's.
  if ((statusLines[0] ?? Infinity) > lastHeading) return { maskedText: text };
  const optionsStart = lines.slice(0, firstOption).join('\n').length + 1;
  for (const index of statusLines) lines[index] = LABEL_MASK + (lines[index] ?? '').slice(LABEL_MASK.length);
  return { maskedText: lines.join('\n'), optionsStart };
}
