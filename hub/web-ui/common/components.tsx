/** Components and helpers shared by several screens: icons, internal links, compact entry lists and date formats. */

import type { ComponentChildren, JSX, RenderableProps } from 'preact';
import { DAY_MS } from '../../../core/base/units';
import { type EntryKind, getKindInfo } from '../../../core/model/entry/entry-kind';
import type { EntryLink, HighlightedText } from '../../../core/model/protocol/web-api';
import { entryHref, navigate } from '../state/state';

const SHIELD = 'M8 1.5 2.5 3.5v4.3c0 3.2 2.2 5.6 5.5 6.7 3.3-1.1 5.5-3.5 5.5-6.7V3.5ZM5.6 8l1.7 1.7 3.1-3.4';

/** SVG path data for each icon, drawn on a 16 × 16 grid. */
const ICONS = {
  decision: 'M8 2v12M4.5 14h7M3 4.5h10M3 4.5 1.2 9.3a2 2 0 0 0 3.6 0ZM13 4.5l-1.8 4.8a2 2 0 0 0 3.6 0Z',
  learning: 'M6 11.5a4.2 4.2 0 1 1 4 0V13H6ZM6.5 15h3',
  convention: 'M8 3.8C6.5 2.8 4 2.6 1.5 3v9.6c2.5-.4 5-.2 6.5.8 1.5-1 4-1.2 6.5-.8V3C12 2.6 9.5 2.8 8 3.8Zm0 0v9.6',
  task: 'm1.5 3.8 1 1 2-2M1.5 8.8l1 1 2-2M7 4h7.5M7 8.5h7.5M7 13h7.5M2 13h1.5',
  rule: SHIELD,
  guide: 'M3 1.5h6.5L13 5v9.5H3ZM9.5 1.5V5H13M5.5 8.5h5M5.5 11.3h5',
  entries: 'M2 3.5h12M2 8h12M2 12.5h8',
  'for-you': 'M1.5 9 3.5 3h9l2 6v4h-13ZM1.5 9H5l1 2h4l1-2h3.5',
  projects: 'M2.5 2.5h4.5v4.5H2.5ZM9 2.5h4.5v4.5H9ZM2.5 9h4.5v4.5H2.5ZM9 9h4.5v4.5H9Z',
  rules: SHIELD,
  hub: 'M2.5 2.5h11v4.5h-11ZM2.5 9h11v4.5h-11ZM5 4.8h.1M5 11.3h.1',
  search: 'M7 12A5 5 0 1 0 7 2a5 5 0 0 0 0 10Zm3.6-1.4L14.5 14.5',
  link: 'M6.5 9.5a2.8 2.8 0 0 0 4 0l2.7-2.7a2.8 2.8 0 0 0-4-4L8 4M9.5 6.5a2.8 2.8 0 0 0-4 0L2.8 9.2a2.8 2.8 0 0 0 4 4L8 12',
  copy: 'M5.5 5.5h8v8h-8ZM10.5 5.5v-3h-8v8h3',
  close: 'm4 4 8 8M12 4l-8 8',
  back: 'M10 3 5 8l5 5',
  hide: 'M1.5 8S4 3.8 8 3.8 14.5 8 14.5 8 12 12.2 8 12.2 1.5 8 1.5 8ZM3 13.5l10-11',
  warning: 'M8 2.2 1.5 13.5h13ZM8 6.5v3.2M8 11.6v.1',
  redact: 'M2 4h12M2 12h7M2.5 7h11v2h-11Z',
};

export const Icon = ({ name }: { readonly name: keyof typeof ICONS }): JSX.Element => (
  <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
    <path d={ICONS[name]} />
  </svg>
);

export const KindIcon = ({ kind }: { readonly kind: EntryKind }): JSX.Element => (
  <span class="type" role="img" aria-label={getKindInfo(kind).name}>
    <Icon name={kind} />
  </span>
);

export const Highlighted = ({ text }: { readonly text: HighlightedText }): JSX.Element => (
  <bdi>{text.map((part, index) => (index % 2 === 0 ? part : <mark key={index}>{part}</mark>))}</bdi>
);

/**
 * Shortens the long text before a search's first match by replacing its middle with "…". Its start stays, because that
 * names the section, such as "Rejected".
 */
const shortenLead = (lead: string): string => lead.replace(/^(.{14,32}) .{12,}? (.{0,20})$/u, '$1 … $2');

/** A search result's passage. It is shortened so that its first match falls within the two lines that are shown. */
export function Passage({ text }: { readonly text: HighlightedText }): JSX.Element {
  const [lead = '', ...rest] = text;
  return (
    <span class="passage quoted">
      <Highlighted text={[rest.length === 0 ? lead : shortenLead(lead), ...rest]} />
    </span>
  );
}

interface LinkProps {
  readonly href: string;
  readonly class?: string;
  readonly current?: boolean;
  readonly label?: string;
  readonly title?: string;
}

/** An internal link. Clicking it while holding a modifier key opens a new tab, as with any other link. */
export function Link({ href, current, label, ...props }: RenderableProps<LinkProps>): JSX.Element {
  const onClick = (event: MouseEvent): void => {
    if (event.metaKey || event.ctrlKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    navigate(href);
  };
  return <a {...props} href={href} aria-label={label} onClick={onClick} aria-current={current === true || undefined} />;
}

export interface EntryBriefProps<E extends EntryLink> {
  readonly entries: readonly E[];
  readonly renderDetails: (entry: E) => ComponentChildren;
}

export const EntryBrief = <E extends EntryLink>({ entries, renderDetails }: EntryBriefProps<E>): JSX.Element => (
  <ul class="brief">
    {entries.map((entry) => (
      <li key={entry.sequence}>
        <Link href={entryHref(entry.sequence)} class={entry.stage === 'obsolete' ? 'past' : ''}>
          <KindIcon kind={entry.kind} />
          <bdi>{entry.title}</bdi>
          <small>{renderDetails(entry)}</small>
        </Link>
      </li>
    ))}
  </ul>
);

/**
 * Parses a date in local time. By default, a date without a time is parsed as midnight UTC, which falls on the previous
 * day in the Americas.
 */
const parseLocalDate = (text: string): Date => new Date(text.includes('T') ? text : `${text}T00:00`);

const createFormat = (options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat =>
  new Intl.DateTimeFormat('en-US', options);
const timeFormat = createFormat({ hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
const shortDayFormat = createFormat({ day: 'numeric', month: 'short' });
const monthAndYearFormat = createFormat({ month: 'short', year: 'numeric' });
const fullDayFormat = createFormat({ day: 'numeric', month: 'short', year: 'numeric' });

/** Six months. Dates older than this are shown with the year instead of the day. */
const RECENT_MS = 182 * DAY_MS;

export const formatTime = (time: string | number): string => timeFormat.format(new Date(time));

/**
 * Formats a date according to its age: `15:33` or `today` for today, `Dec 16` for recent dates and `Mar 2025` for older
 * ones.
 */
export function formatShortDate(text: string): string {
  const date = parseLocalDate(text);
  if (date.toDateString() === new Date().toDateString()) return text.includes('T') ? timeFormat.format(date) : 'today';
  return Date.now() - date.getTime() < RECENT_MS ? shortDayFormat.format(date) : monthAndYearFormat.format(date);
}

export const formatFullDay = (text: string): string => fullDayFormat.format(parseLocalDate(text));
export const formatLongDate = (text: string): string =>
  text.includes('T') ? `${formatFullDay(text)}, ${formatTime(text)}` : formatFullDay(text);

/**
 * Drops a time of exactly noon UTC, because an entry that has only a date is shared with that time.
 * `2026-01-31T12:00:00Z` -> `2026-01-31`
 */
export const omitInventedTime = (timestamp: string): string => timestamp.replace(/T12:00:00(?:\.000)?Z$/, '');

/** Returns when an entry was written, which for a record is the day that it states. */
export const getWrittenTime = ({ date, written_at }: Pick<EntryLink, 'date' | 'written_at'>): string =>
  date ?? omitInventedTime(written_at);

export const formatNumber = (value: number): string => value.toLocaleString('en-US');
export const formatCount = (count: number, singular: string, plural = `${singular}s`): string =>
  `${formatNumber(count)} ${count === 1 ? singular : plural}`;
export const formatEntryCount = (count: number): string => formatCount(count, 'entry', 'entries');
/** Returns a text such as "3 entries", "3 entries and 2 guides" or "2 guides". */
export function formatContents(entries: number, guides = 0): string {
  if (guides === 0) return formatEntryCount(entries);
  return (entries === 0 ? '' : `${formatEntryCount(entries)} and `) + formatCount(guides, 'guide');
}
export const sumCounts = (counts: readonly number[]): number => counts.reduce((sum, count) => sum + count, 0);
