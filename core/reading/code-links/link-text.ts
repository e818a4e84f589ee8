/** The wording of a link between a file and an entry, for the CLI, agents, pull requests and editors. */

import { pluralize } from '../../base/units';
import { getStateLabel } from '../../model/entry/stage';
import { toPlainTitle, toSingleLine } from '../../model/entry/untrusted-text';
import type { EntryView } from '../view/entry-view';
import type { FileLink, ChangeLink } from './file-links';
import type { LineRange } from './follow-lines';

const MAX_LISTED_LINES = 5;

const formatRange = ({ start, end }: LineRange): string => (start === end ? String(start) : `${start}–${end}`);

function formatLines(links: readonly FileLink[]): string {
  const lineRanges = links.map(({ lines }) => lines).filter((lines) => lines !== undefined);
  const ranges = [...new Set(lineRanges.map(formatRange))];

  const overflow = ranges.length > MAX_LISTED_LINES ? ` and ${ranges.length - MAX_LISTED_LINES} more` : '';
  const noun = /^\d+$/.test(ranges.join()) ? 'line' : 'lines';
  return `${noun} ${ranges.slice(0, MAX_LISTED_LINES).join(', ')}${overflow}`;
}

function describeLinksOfKind({ kind, text }: FileLink, links: readonly FileLink[]): string {
  switch (kind) {
    case 'lines':
      return `about ${formatLines(links)}`;
    case 'file':
      return 'about this file';
    case 'folder':
    case 'glob':
      return `about ${toSingleLine(text)}`;
    case 'citation':
      return links.every(({ isAmbiguous }) => isAmbiguous)
        ? `possibly cited on ${formatLines(links)}, where ${toSingleLine(text)} is ambiguous`
        : `cited on ${formatLines(links)}`;
    case 'text':
      return 'mentions this file';
  }
}

/** Says why an entry applies to a file, such as `about this file; cited on lines 3, 10`. */
export function describeLinks(links: readonly FileLink[]): string {
  const reasons: string[] = [];
  for (const linksOfKind of Map.groupBy(links, ({ kind }) => kind).values()) {
    const [firstLink] = linksOfKind;
    if (firstLink !== undefined) reasons.push(describeLinksOfKind(firstLink, linksOfKind));
  }
  const isOnlyInDraft = links.length > 0 && links.every(({ pending }) => pending === 'draft edit');
  return reasons.join('; ') + (isOnlyInDraft ? ', in a draft edit' : '');
}

/** Puts a record's label before its title, as in `ADR-41: Use a queue`. */
export const formatLabeledTitle = ({ label, title }: Pick<EntryView, 'label' | 'title'>): string =>
  label === undefined || title.startsWith(label) ? title : `${label}: ${title}`;

/** Labels a citation with its entry's title. An obsolete entry gives way to its successor, unless that was retired. */
export function formatCitedTitle(entry: EntryView, maxLength?: number): string {
  const { stage, title, successor } = entry;
  if (stage === 'obsolete' && successor !== undefined && entry.isSuccessorRetired !== true)
    return `replaced → ${toPlainTitle(successor.title, maxLength)}`;
  const label = getStateLabel(entry);
  return (label === undefined ? '' : `${label}: `) + toPlainTitle(title, maxLength);
}

const MAX_LISTED_PLACES = 3;

/** Lists where an entry's links are, such as `src/pool.ts:5`. Each file is listed once. */
function formatPlaces(links: readonly ChangeLink[], quote = (text: string): string => toSingleLine(text, 200)): string {
  const places = [...Map.groupBy(links, ({ file }) => file)].map(([file, [firstLink]]) => {
    const line = firstLink?.lines?.start ?? 0;
    return line < 1 ? file : `${file}:${line}`;
  });

  const listed = places
    .slice(0, MAX_LISTED_PLACES)
    .map((place) => quote(place))
    .join(', ');
  if (places.length <= MAX_LISTED_PLACES) return listed;
  return `${listed} and ${pluralize(places.length - MAX_LISTED_PLACES, 'more file')}`;
}

/** Says why an entry applies to a change, by its strongest kind of link, such as `Cited in src/pool.ts:5`. */
export function describeChangeLinks(links: readonly ChangeLink[], quote?: (text: string) => string): string {
  const getVerb = ({ kind }: ChangeLink): string => (kind === 'citation' ? 'Cited in' : 'About');
  const [strongestGroup] = Map.groupBy(links, getVerb);
  const [verb, strongestLinks] = strongestGroup ?? ['', []];
  return `${verb} ${formatPlaces(strongestLinks, quote)}`;
}
