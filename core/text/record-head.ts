/** Finds the parts of a record in which it speaks about itself, and not about its subject. No I/O. */
import { blankFencedCode } from '../base/code-fence';
import { classifyStatusText } from './status';

const MAX_PART_LENGTH = 3_000;
const STATUS_HEADING =
  /^#{1,6} [^a-z\n]{0,9}(?:(?:current|decision) )?(?:status|state|statut|estado|stato)\W{0,4}(?::.*)?$/im;
const NOTICE_HEADING =
  /^#{1,6} \W{0,9}(?:(?:notes?|notice|warning|update|important|metadata|date|authors?|deciders|rejected|deprecated|obsolete)(?:[^a-z]*$|[:,]| [(–—-]| (?:by|in|on|as|because|due|since|\w+ \d{4})\b)|super[sc]e|withdrawn|deprecation not|this \w+ (?:is|was|has)\b)/i;

const getHeading = (section: string): string => section.slice(0, 300).split('\n', 1).join();

/** Returns the text above the first ordinary section, and the status section wherever it is. */
export function getRecordHead(document: string): string {
  const sections = blankFencedCode(document)
    .replaceAll(/(?<=^|\n\n)(\w.{0,80})\n[-=]{3,}(?=\n)/g, '## $1')
    .split(/^(?=#{1,6} )/m);
  const isStatus = (section: string): boolean => STATUS_HEADING.test(getHeading(section));
  const end = sections.findIndex(
    (section) => section.startsWith('#') && !isStatus(section) && !NOTICE_HEADING.test(getHeading(section)),
  );
  const head = end === -1 ? sections : sections.slice(0, end);
  const parts = head.some(isStatus) ? head : [...head, sections.find(isStatus) ?? ''];
  return parts
    .map((part) => part.slice(0, MAX_PART_LENGTH))
    .join('\n')
    .slice(0, 2 * MAX_PART_LENGTH);
}

/** Whether a line lists the statuses that a template offers, with none of them chosen. */
export function isStatusMenu(line: string): boolean {
  const menu = line.replace(/^[^:]{0,40}:\**/, '');
  const choices = menu.split(/[|/,·]| or /);
  if (choices.length < 3 || /[1-9→]|\[x\]|~~|\*\*|\b(?:then|now|later|but|was)\b/i.test(menu)) return false;
  const stages = choices.map(classifyStatusText);
  const isList = /[|/·]| or /.test(menu) || stages.filter((stage) => stage === 'past').length > 1;
  return isList && stages.includes('proposed') && stages.includes('past');
}
